//! How the lessons' patterns hang together: what requires what, what goes together, what excludes and what replaces each other.
//!
//! The graph is read from the lessons' own metadata. It must have no names that lead nowhere and no circles among what is required;
//! learning paths are walks through it, each lesson after those that it builds on.

use crate::folder::{Files, Folder};
use crate::{ALL, Lesson};
use faultlab_core::engine::ordered::Sorting;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

/// What one lesson's pattern is to another's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bond {
    /// The second builds on the first.
    Required,
    /// They are used together.
    Composes,
    /// They solve the same problem in ways that do not go together.
    Conflicts,
    /// The first makes the second unnecessary.
    Replaces,
}

impl Bond {
    /// As a word, and how its line is drawn.
    fn look(self) -> (&'static str, &'static str) {
        match self {
            Self::Required => ("requires", ""),
            Self::Composes => ("composes with", "2 4"),
            Self::Conflicts => ("conflicts with", "8 3"),
            Self::Replaces => ("replaces", "8 3 2 3"),
        }
    }
}

/// The lessons and their bonds.
pub struct Graph {
    /// All lessons in reading order: by topic, and each after those that it requires.
    pub lessons: Vec<Folder>,
}

/// The lessons to which a lesson has each bond.
fn bonds(folder: &Folder) -> [(Bond, &[String]); 4] {
    let syllabus = &folder.syllabus;
    [
        (Bond::Required, &syllabus.requires),
        (Bond::Composes, &syllabus.composes_with),
        (Bond::Conflicts, &syllabus.conflicts_with),
        (Bond::Replaces, &syllabus.replaces),
    ]
}

impl Graph {
    /// Reads the metadata of all lessons.
    ///
    /// # Errors
    /// If a file has a mistake, a name leads nowhere, or lessons require each other in a circle.
    pub fn read(files: &Files) -> Result<Self, String> {
        let mut waiting = ALL.iter().map(|lesson| Folder::open(files, lesson)).collect::<Result<Vec<_>, _>>()?;
        for folder in &waiting {
            let mut names = bonds(folder).into_iter().flat_map(|(_, names)| names);
            if let Some(name) = names.find(|name| Lesson::named(name).is_none()) {
                return Err(format!("{}: there is no lesson `{name}`", folder.name()));
            }
        }
        waiting.order_by_key(|folder| folder.syllabus.topic);
        let mut lessons: Vec<Folder> = Vec::new();
        while let Some(first) = waiting.first() {
            let is_read = |name: &String| lessons.iter().any(|folder| folder.name() == name);
            let next = waiting.iter().position(|folder| folder.syllabus.requires.iter().all(is_read));
            let next = next.ok_or_else(|| format!("{}: what it requires forms a circle", first.name()))?;
            lessons.push(waiting.remove(next));
        }
        Ok(Self { lessons })
    }

    /// Each learning path with its lessons: those that name it, and all that these require.
    pub fn paths(&self) -> BTreeMap<&str, Vec<&Folder>> {
        let names = self.lessons.iter().flat_map(|folder| &folder.syllabus.paths);
        names.map(|path| (path.as_str(), self.path(path))).collect()
    }

    fn path(&self, path: &String) -> Vec<&Folder> {
        let mut required = BTreeSet::new();
        let mut lessons = Vec::new();
        // What a lesson requires comes before it, so one pass from the end finds everything.
        for folder in self.lessons.iter().rev() {
            if folder.syllabus.paths.contains(path) || required.contains(folder.name()) {
                required.extend(folder.syllabus.requires.iter().map(String::as_str));
                lessons.push(folder);
            }
        }
        lessons.reverse();
        lessons
    }

    /// A line for each lesson.
    pub fn table(&self) -> String {
        let mut out = String::new();
        for folder in &self.lessons {
            let said = bonds(folder).into_iter().filter(|(_, names)| !names.is_empty());
            let said: Vec<String> =
                said.map(|(bond, names)| format!("{} {}", bond.look().0, names.join(", "))).collect();
            let _ = writeln!(out, "{}", format!("  {:<18} {}", folder.name(), said.join("; ")).trim_end());
        }
        out
    }

    /// A picture whose lessons lead to their pages in the book. Columns are how much has to be known before.
    pub fn svg(&self) -> String {
        let mut rows: BTreeMap<usize, usize> = BTreeMap::new();
        let mut cells: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
        for folder in &self.lessons {
            let column = folder.syllabus.requires.iter().map(|name| cells[name.as_str()].0 + 1).max().unwrap_or(0);
            let row = rows.entry(column).or_default();
            cells.insert(folder.name(), (column, *row));
            *row += 1;
        }
        let place = |name: &str| cells.get(name).map_or((0, 0), |(column, row)| (20 + column * 210, 20 + row * 60));
        let width = 210 * rows.len();
        let height = 50 + 60 * rows.values().max().copied().unwrap_or(1);
        let mut out = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" font-family=\"sans-serif\" font-size=\"15\" style=\"background:#fff\">\n\
             <title>Which lesson builds on which</title>\n\
             <style>rect{{fill:#fff;stroke:#4a6785}}text{{fill:#1c2733}}path{{fill:none;stroke:#7d93a8}}a:hover rect{{fill:#e8f0f8}}</style>\n"
        );
        for folder in &self.lessons {
            let from = folder.name();
            for (bond, to) in bonds(folder).into_iter().flat_map(|(bond, names)| names.iter().map(move |to| (bond, to)))
            {
                let ((x1, y1), (x2, y2)) = (place(from), place(to));
                let (word, dashes) = bond.look();
                let (x1, x2) = if x1 < x2 { (x1 + 170, x2) } else { (x1, x2 + if x1 == x2 { 0 } else { 170 }) };
                let middle = if x1 == x2 { x1 - 18 } else { (x1 + x2) / 2 };
                let line = format!("M{x1} {0}C{middle} {0} {middle} {1} {x2} {1}", y1 + 22, y2 + 22);
                let _ = writeln!(
                    out,
                    "<path d=\"{line}\" stroke-dasharray=\"{dashes}\"><title>{from} {word} {to}</title></path>"
                );
            }
        }
        for name in self.lessons.iter().map(Folder::name) {
            let (x, y) = place(name);
            let _ = writeln!(
                out,
                "<a href=\"{name}.html\" target=\"_top\"><rect x=\"{x}\" y=\"{y}\" width=\"170\" height=\"44\" rx=\"6\"/>\
                 <text x=\"{}\" y=\"{}\" text-anchor=\"middle\">{name}</text></a>",
                x + 85,
                y + 27
            );
        }
        let legend = "solid: requires; dotted: composes with; dashed: conflicts with or replaces";
        let _ = writeln!(out, "<text x=\"20\" y=\"{}\" font-size=\"12\">{legend}</text>\n</svg>", height - 14);
        out
    }
}
