//! `list`, `graph`: the lessons, the paths through them, and how far the reader is.

use super::{Exit, Lab, Result, text};
use crate::Lesson;
use crate::exercises::write;
use crate::folder::Folder;
use crate::graph::Graph;
use std::fs;
use std::path::Path;

impl Lab<'_> {
    pub(super) fn list(&mut self, path: Option<&str>) -> Result {
        let graph = Graph::read(self.files)?;
        let paths = graph.paths().into_keys().collect::<Vec<_>>().join(", ");
        if let Some(path) = path {
            if path != "all" && !graph.paths().contains_key(path) {
                return Err(format!("there is no path `{path}`: choose `all`, or one of {paths}"));
            }
            self.progress.path = (path != "all").then(|| path.to_owned());
            self.progress.save()?;
        }
        let mut topic = None;
        for folder in self.followed(&graph) {
            let syllabus = &folder.syllabus;
            if topic.replace(syllabus.topic) != Some(syllabus.topic) {
                self.say(text::strong(&self.tr(&format!("{:?}", syllabus.topic))));
            }
            let standing = self.progress.of(folder.name());
            let state = match (standing.passed, standing.attempts) {
                (true, _) => text::good(&self.tr("passed")),
                (_, 0) => text::faint(&text::padded(&self.tr("new"), 6)),
                _ => text::strong(&text::padded(&self.tr("begun"), 6)),
            };
            self.say(format!(
                "  {:<18} {state}  {:>3} min  {}",
                folder.name(),
                syllabus.minutes,
                self.tr(&syllabus.summary)
            ));
        }
        match &self.progress.path {
            Some(path) => self.say(format!(
                "\n{}",
                self.fill("This is the path {1}. `faultlab lab list all` has all lessons.", &[path])
            )),
            None => self.say(format!("\n{}", self.fill("Paths, for `faultlab lab list PATH`: {1}", &[&paths]))),
        }
        self.say(self.tr("To test a whole node of your own: `faultlab glomers --help`"));
        self.say_next()?;
        Ok(Exit::Passed)
    }

    /// The lessons of the path that the reader follows, or all.
    fn followed<'g>(&self, graph: &'g Graph) -> Vec<&'g Folder> {
        let path = self.progress.path.as_deref().and_then(|path| graph.paths().remove(path));
        path.unwrap_or_else(|| graph.lessons.iter().collect())
    }

    /// The first of them that the reader has not passed.
    pub(super) fn next(&self) -> Result<Option<&'static Lesson>> {
        let graph = Graph::read(self.files)?;
        let mut lessons = self.followed(&graph).into_iter().map(|folder| folder.lesson);
        Ok(lessons.find(|lesson| !self.progress.of(lesson.name()).passed))
    }

    pub(super) fn say_next(&self) -> Result<()> {
        match self.next()? {
            Some(next) => {
                let chosen = self.choose(Some(next.name()))?;
                let choice =
                    if chosen.answers.is_empty() { " --language go    (or java, python, javascript)" } else { "" };
                self.say(self.fill("Next: {1}", &[&format!("faultlab lab start {}{choice}", next.name())]));
            }
            None if self.progress.path.is_some() => self.say(self.tr("You have passed all lessons of this path.")),
            None => self.say(
                self.tr("You have passed all lessons. In `faultlab store` you can build a whole replicated store."),
            ),
        }
        Ok(())
    }

    pub(super) fn graph(&self, svg: Option<&Path>) -> Result {
        let graph = Graph::read(self.files)?;
        if let Some(path) = svg {
            let (file, text) = (self.here.join(path), graph.svg());
            if fs::read(&file).is_ok_and(|old| !old.is_empty() && old != text.as_bytes()) {
                return Err(format!("{} exists: delete it, or choose another name", path.display()));
            }
            write(&file, &text)?;
            return Ok(Exit::Passed);
        }
        self.say(text::strong("Each lesson, and what it builds on"));
        self.say(graph.table());
        self.say(text::strong("Learning paths"));
        for (name, lessons) in graph.paths() {
            let minutes: u32 = lessons.iter().map(|folder| folder.syllabus.minutes).sum();
            let names: Vec<&str> = lessons.into_iter().map(Folder::name).collect();
            self.say(format!("  {name:<18} {}  ({} h {:02} min)", names.join(" -> "), minutes / 60, minutes % 60));
        }
        Ok(Exit::Passed)
    }
}
