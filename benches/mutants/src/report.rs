//! Turns results into rows of the book's table and lines of `survivors.tsv`. Subjects without results keep what they have there.

use crate::arguments::Arguments;
use crate::at;
use crate::harmless::Harmless;
use std::fs;
use std::path::Path;

/// The first line of the table.
pub const HEAD: &str = "| pattern | seeds | mutants | change runs | found | by lookahead | harmless | properties | conversations | either |";

/// What became of the mutants of a pattern or a suite.
#[derive(Default)]
pub struct Results {
    /// The most seeds that a mutant got. The tests of a suite choose their own, and this is 0.
    seeds: usize,
    /// Those that changed no run, which count in no score.
    idle: usize,
    found: usize,
    /// Those of them that a rule of `Lookahead` found first.
    by_lookahead: usize,
    /// Those that changed a run and that a conversation notices.
    pinned: usize,
    /// Those of them that no property found.
    only_pinned: usize,
    harmless: usize,
    /// Those that no property found, and that are not known to be harmless.
    missed: usize,
    /// File, line and change of those that no conversation notices either.
    survivors: Vec<String>,
    /// How many mutants were not run with this version of the product.
    untried: usize,
}

impl Results {
    /// Reads a file of results. Today's `harmless.tsv` decides which mutants are harmless, so a new reason needs no new run.
    pub fn read(path: &Path, harmless: &Harmless) -> Result<Self, String> {
        let text = fs::read_to_string(path).map_err(at(path))?;
        Self::parse(&text, harmless).map_err(|line| format!("{}: `{line}` is no result", path.display()))
    }

    fn parse<'a>(text: &'a str, harmless: &Harmless) -> Result<Self, &'a str> {
        let mut results = Self::default();
        for line in text.lines().skip(1).filter(|line| !line.starts_with('#')) {
            let fields: Vec<&str> = line.split('\t').collect();
            let [result, file, row, _, change, property, ref counts @ ..] = fields[..] else { return Err(line) };
            let pinned = counts.get(1) == Some(&"true") && !matches!(result, "same runs" | "not reached");
            if let [seed, _, tried, reached, _] = *counts {
                results.pinned += usize::from(pinned);
                results.only_pinned += usize::from(pinned && result != "found");
                results.by_lookahead += usize::from(property.starts_with("lookahead "));
                let needed = seed.parse().map_or(0, |seed: usize| seed + 1);
                results.seeds = results.seeds.max(needed).max(tried.parse().map_err(|_| line)?);
                results.untried += usize::from(tried == "0" && reached == "0");
            }
            match result {
                "found" => results.found += 1,
                "same runs" | "not reached" => results.idle += 1,
                "harmless" | "survives" if harmless.reason(file, change).is_some() => results.harmless += 1,
                "harmless" | "survives" => {
                    results.missed += 1;
                    if !pinned {
                        results.survivors.push(format!("{}\t{row}\t{change}", file.trim_start_matches("crates/patterns/")));
                    }
                }
                _ => return Err(line),
            }
        }
        Ok(results)
    }

    /// Its row of the table.
    pub fn row(&self, subject: &str) -> String {
        let Self { seeds, idle, found, by_lookahead, pinned, only_pinned, harmless, .. } = *self;
        let judged = found + harmless + self.missed;
        let counts = [idle + judged, judged, found, by_lookahead, harmless].map(grouped).join(" | ");
        let score = |noticed: usize| format!("{:.0} %", 100.0 * noticed as f64 / judged.max(1) as f64);
        match seeds {
            // A suite has neither seeds nor conversations.
            0 => format!("| `{subject}` | – | {counts} | {} | – | – |", score(found)),
            _ => {
                let scores = [found, pinned, found + only_pinned].map(score).join(" | ");
                format!("| `{subject}` | {} | {counts} | {scores} |", grouped(seeds))
            }
        }
    }
}

/// A number with commas between its thousands.
fn grouped(number: usize) -> String {
    if number < 1_000 { number.to_string() } else { format!("{},{:03}", grouped(number / 1_000), number % 1_000) }
}

/// Replaces the lines that begin with `key`. If there are none, the new ones come last.
fn replace(text: &str, key: &str, new: impl IntoIterator<Item = String>) -> String {
    let before = text.lines().take_while(|line| !line.starts_with(key)).count();
    let mut lines: Vec<String> = text.lines().filter(|line| !line.starts_with(key)).map(str::to_owned).collect();
    lines.splice(before..before, new);
    lines.join("\n") + "\n"
}

/// The page with this row in its table of scores, if it has that table.
fn with_row(page: &str, subject: &str, row: String) -> Option<String> {
    let (before, rest) = page.split_at(page.find(HEAD)?);
    let (table, after) = rest.split_once("\n\n")?;
    Some(format!("{before}{}\n{after}", replace(table, &format!("| `{subject}`"), [row])))
}

/// Writes the results in the folder `out` into the book and `survivors.tsv`.
pub fn publish(product: &Path, arguments: &Arguments, harmless: &Harmless) -> Result<(), String> {
    let (book, list) = (product.join("book/src/results/mutants.md"), product.join("benches/mutants/survivors.tsv"));
    let mut page = fs::read_to_string(&book).map_err(at(&book))?;
    let mut survivors = fs::read_to_string(&list).map_err(at(&list))?;
    let measured: Vec<_> = arguments.subjects.iter().filter(|subject| arguments.results(subject).exists()).collect();
    if measured.is_empty() {
        return Err(format!("{} has no results to report", arguments.out.display()));
    }
    for subject in measured {
        let results = Results::read(&arguments.results(subject), harmless)?;
        if results.untried > 0 {
            eprintln!("{subject}: the last run did not try {} of the mutants: run it with --again", results.untried);
        }
        let row = results.row(subject);
        println!("{row}");
        page = with_row(&page, subject, row).ok_or_else(|| format!("{} has no table `{HEAD}`", book.display()))?;
        let key = format!("{subject}\t");
        survivors = replace(&survivors, &key, results.survivors.iter().map(|survivor| format!("{key}{survivor}")));
    }
    fs::write(&book, page).map_err(at(&book))?;
    fs::write(&list, survivors).map_err(at(&list))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mutant_is_harmless_only_while_it_has_a_reason() {
        let harmless = Harmless::parse("a.rs\tnever: y\tonly a hint").unwrap();
        let text = "head\n\
            found\tcrates/patterns/a.rs\t1\t1\tnever: x\tlookahead safe\t7\tfalse\t0\t0\t0\n\
            survives\tcrates/patterns/a.rs\t2\t1\tnever: y\t\t\tfalse\t3000\t9\t9\n\
            harmless\tcrates/patterns/a.rs\t3\t1\tnever: z\twithdrawn\t\ttrue\t30\t9\t9\n\
            survives\tcrates/patterns/a.rs\t4\t1\tnever: w\t\t\tfalse\t30\t9\t9\n\
            # version 1\n";
        let results = Results::parse(text, &harmless).unwrap();
        assert_eq!(results.row("a"), "| `a` | 3,000 | 4 | 4 | 1 | 1 | 1 | 25 % | 25 % | 50 % |");
        assert_eq!((results.survivors, results.untried), (vec!["a.rs\t4\tnever: w".to_owned()], 1));
        assert!(Results::parse("head\nfound\ta.rs", &harmless).is_err());
    }

    #[test]
    fn other_rows_and_other_tables_stay() {
        let page = |rows: &str| format!("text\n\n{HEAD}\n{rows}\n\n| `a` | other |\n");
        let old = page("| `a` † | 1 |\n| `b` | 2 |");
        assert_eq!(with_row(&old, "a", "new".into()), Some(page("new\n| `b` | 2 |")));
        assert_eq!(with_row(&old, "c", "new".into()), Some(page("| `a` † | 1 |\n| `b` | 2 |\nnew")));
    }
}
