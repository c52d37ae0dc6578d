//! Variables of compose files: `image: "shop:${TAG:-latest}"`.
//!
//! Docker takes their values from the shell and from the file `.env` beside the compose file. Here only the file counts, so that the same
//! files give the same scenario on every machine. The files that `env_file` names look alike; their settings are those of a service.

use crate::declared::Settings;
use faultlab_core::engine::ordered::OrderedMap;
use std::cell::Cell;
use std::rc::Rc;

/// Variables that refer to each other can multiply. These are the most bytes that one text may grow to, and that all values together add.
const LONGEST: usize = 1 << 16;
const MOST_ADDED: usize = 1 << 26;

/// How deep defaults may lie in each other.
const DEEPEST: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Variables {
    values: OrderedMap<String, String>,
    /// Those of the project that includes this one. They count more.
    outer: Option<Rc<Variables>>,
    /// How many bytes values have added to texts.
    added: Rc<Cell<usize>>,
    /// Whether a value was left out because it was too much.
    pub(super) were_cut: Rc<Cell<bool>>,
}

impl Variables {
    /// The variables of `.env`. Later ones may use those before them.
    pub(super) fn read(text: &str, outer: Option<Rc<Self>>) -> Self {
        let (added, were_cut) = outer.as_ref().map(|it| (it.added.clone(), it.were_cut.clone())).unwrap_or_default();
        let mut variables = Self { values: OrderedMap::new(), outer, added, were_cut };
        lines(text).into_iter().for_each(|(name, value)| _ = variables.set(name, value));
        variables
    }

    /// The settings of a file that a service names. They may use the `earlier` ones of its other files, and each other.
    pub(super) fn settings(self: &Rc<Self>, text: &str, earlier: Settings) -> Settings {
        let mut own = Self::read("", Some(Rc::clone(self)));
        own.values.extend(earlier);
        lines(text).into_iter().map(|(name, value)| (name.to_owned(), own.set(name, value))).collect()
    }

    fn set(&mut self, name: &str, written: &str) -> String {
        let value = self.value(written);
        self.values.insert(name.to_owned(), value.clone());
        value
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        let scopes = std::iter::successors(Some(self), |variables| variables.outer.as_deref());
        let value = scopes.filter_map(|variables| variables.values.get(name)).last()?;
        self.added.set(self.added.get().saturating_add(value.len()));
        self.fits(self.added.get() <= MOST_ADDED).then_some(value)
    }

    /// Passes on whether something is within its bound, and remembers if it is not.
    fn fits(&self, fits: bool) -> bool {
        self.were_cut.set(self.were_cut.get() || !fits);
        fits
    }

    /// What stands behind `=` in such a file: text in quotes, or up to a comment.
    fn value(&self, text: &str) -> String {
        let text = text.trim();
        for quote in ['\'', '"'] {
            if let Some(inner) = text.strip_prefix(quote) {
                let inner = &inner[..inner.find(quote).unwrap_or(inner.len())];
                return if quote == '"' { self.fill(inner) } else { inner.to_owned() };
            }
        }
        let comment = text.match_indices('#').find(|(at, _)| text[..*at].ends_with([' ', '\t']) || *at == 0);
        self.fill(text[..comment.map_or(text.len(), |(at, _)| at)].trim_end())
    }

    /// A text with the values of its variables: `${PORT:-80}` is `80` if there is no `PORT`, and `$PORT` is nothing then.
    pub(super) fn fill(&self, text: &str) -> String {
        self.fill_at(text, 0)
    }

    fn fill_at(&self, text: &str, depth: usize) -> String {
        let mut out = String::with_capacity(text.len());
        let mut rest = text;
        while let Some(at) = rest.find('$') {
            if !self.fits(out.len() <= LONGEST.max(text.len()) && depth <= DEEPEST) {
                return String::new();
            }
            out.push_str(&rest[..at]);
            rest = &rest[at + 1..];
            if let Some(after) = rest.strip_prefix('$') {
                (out, rest) = (out + "$", after);
            } else if let Some(inner) = rest.strip_prefix('{') {
                let end = closing(inner);
                out.push_str(&self.expression(&inner[..end], depth + 1));
                rest = inner.get(end + 1..).unwrap_or_default();
            } else {
                let name = &rest[..rest.find(|letter| !is_name(letter)).unwrap_or(rest.len())];
                out.push_str(self.get(name).unwrap_or_default());
                rest = &rest[name.len()..];
            }
        }
        out + rest
    }

    /// What stands in braces: a name, perhaps with a text for the case that it has no value, or that it has one.
    fn expression(&self, text: &str, depth: usize) -> String {
        let name = &text[..text.find(|letter| !is_name(letter)).unwrap_or(text.len())];
        let rest = &text[name.len()..];
        // With a colon an empty value counts as none.
        let value = self.get(name).filter(|value| !value.is_empty() || !rest.starts_with(':'));
        let rest = rest.trim_start_matches(':');
        match (value, rest.strip_prefix('+')) {
            (Some(_), Some(other)) => self.fill_at(other, depth),
            (None, Some(_)) => String::new(),
            (Some(value), None) => value.to_owned(),
            (None, None) => rest.strip_prefix('-').map(|default| self.fill_at(default, depth)).unwrap_or_default(),
        }
    }
}

fn is_name(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || letter == '_'
}

/// The lines that set something: the name, and what stands behind its `=` or `:`. A value in quotes may have more lines.
fn lines(text: &str) -> Vec<(&str, &str)> {
    let fits = |letter: char| is_name(letter) || matches!(letter, '.' | '-');
    let mut found = Vec::new();
    let mut rest = text;
    while let Some(line) = rest.split_inclusive('\n').next() {
        let mut end = line.len();
        if let Some((name, value)) = line.split_once(['=', ':']) {
            let name = name.trim();
            let name =
                name.strip_prefix("export").filter(|it| it.starts_with([' ', '\t'])).unwrap_or(name).trim_start();
            if !name.is_empty() && name.chars().all(fits) {
                let start = line.len() - value.trim_start().len();
                let quote = value.trim_start().chars().next().filter(|it| matches!(it, '"' | '\''));
                let closed = quote.and_then(|quote| rest[start + 1..].find(quote));
                end = end.max(closed.map_or(0, |at| start + at + 2));
                found.push((name, &rest[start..end]));
            }
        }
        rest = &rest[end..];
    }
    found
}

/// Where the brace closes that was opened before the text.
fn closing(text: &str) -> usize {
    let mut depth = 0_usize;
    for (at, letter) in text.char_indices() {
        match letter {
            '{' => depth += 1,
            '}' if depth == 0 => return at,
            '}' => depth -= 1,
            _ => {}
        }
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The values are those of `docker compose config`.
    #[test]
    fn a_file_has_several_forms_of_lines() {
        let variables = Variables::read("A: 6\nexport\tB=3\nC=\"x\nA=4\n\"\nD=http://d:1\nE : e=1\n", None);
        assert_eq!(variables.fill("$A $B $C $D $E"), "6 3 x\nA=4\n http://d:1 e=1");
    }

    /// The forms of the Compose Specification, which are those of a POSIX shell. The expected values are what `sh` prints.
    #[test]
    fn interpolation_is_that_of_a_shell() {
        let variables = Variables::read("SET=a\nEMPTY=\nexport LATER=\"$SET b\" # remark\nRAW='$SET'\n", None);
        let expected = [
            ("${SET:-x} ${EMPTY:-x} ${UNSET:-x}", "a x x"),
            ("${SET-x} ${EMPTY-x} ${UNSET-x}", "a  x"),
            ("${SET:+x} ${EMPTY:+x} ${UNSET:+x}", "x  "),
            ("${SET+x} ${EMPTY+x} ${UNSET+x}", "x x "),
            ("${UNSET:-${EMPTY:-$SET}}/$SET.$UNSET", "a/a."),
            ("$LATER $RAW", "a b $SET"),
        ];
        for (text, value) in expected {
            assert_eq!(variables.fill(text), value, "{text}");
        }
    }

    #[test]
    fn variables_that_double_each_other_are_cut() {
        let doubling: String = (1..64).map(|number| format!("V{number}=$V{0}$V{0}$V{0}\n", number - 1)).collect();
        let variables = Variables::read(&format!("V0=xx\n{doubling}"), None);
        assert!(variables.were_cut.get());
        assert!(variables.fill("$V63").len() <= LONGEST);
    }
}
