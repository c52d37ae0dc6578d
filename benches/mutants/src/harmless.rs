//! Changes that were looked at and do no harm, each with the reason. They run under a few seeds only.

use std::collections::BTreeMap;
use std::path::Path;

/// `harmless.tsv`: file (without `crates/patterns/`), change, reason. A change that a file contains several times is meant everywhere in it.
pub struct Harmless(BTreeMap<(String, String), String>);

impl Harmless {
    /// Reads the table.
    pub fn read(path: &Path) -> Result<Self, String> {
        let text = std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
        Self::parse(&text).map_err(|line| format!("{}: `{line}` is no file, change and reason", path.display()))
    }

    pub fn parse(text: &str) -> Result<Self, String> {
        let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        let entries = lines.map(|line| match line.split('\t').collect::<Vec<_>>()[..] {
            [file, change, reason] => Ok(((file.to_owned(), change.to_owned()), reason.to_owned())),
            _ => Err(line.to_owned()),
        });
        entries.collect::<Result<_, _>>().map(Self)
    }

    /// Why this change of a file of the product does no harm.
    pub fn reason(&self, file: &str, change: &str) -> Option<&String> {
        self.0.get(&(file.trim_start_matches("crates/patterns/").to_owned(), change.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_holds_for_a_change_in_one_file() {
        let harmless = Harmless::parse("# why\na/b.rs\tleft out: x()\tonly a hint\n").ok().unwrap();
        assert_eq!(harmless.reason("crates/patterns/a/b.rs", "left out: x()").unwrap(), "only a hint");
        assert_eq!(harmless.reason("crates/patterns/a/c.rs", "left out: x()"), None);
        assert!(Harmless::parse("a/b.rs\tleft out: x()").is_err(), "the reason is missing");
    }
}
