//! Characters that look like those of TOML and are others.
//!
//! Word processors, web pages and keyboards for other scripts write curly quotes, no-break spaces and full-width punctuation. Within
//! quotes they are text; elsewhere the TOML reader stops at them with a message that does not name them. A semicolon at the
//! end of a line is the habit of another language. Each kind is reported once, at its first place.

use super::diagnostic::Problem;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::ops::Range;

/// Characters of a kind, what they are called, and what TOML has in their place.
const KINDS: [(&str, &str, &str); 7] = [
    ("“”„‟«»″〝〞", "a typographic quote", "write straight quotes: \""),
    ("‘’‚‛′`´", "a typographic single quote", "write straight quotes: \" or '"),
    (
        "\u{a0}\u{202f}\u{2000}\u{2001}\u{2002}\u{2003}\u{2004}\u{2005}\u{2006}\u{2007}\u{2008}\u{2009}\u{200a}\u{205f}\u{3000}",
        "a no-break space or another special space",
        "write an ordinary space",
    ),
    ("\u{200b}\u{200c}\u{200d}\u{2060}\u{feff}\u{ad}", "an invisible character", "delete it"),
    ("：＝，；．［］｛｝＂＃－", "full-width punctuation", "write the ASCII character: = , . [ ] { } \" # or -"),
    ("–—−‐‑", "a typographic dash", "write an ordinary hyphen: -"),
    (";", "a semicolon", "write the setting without `;`: it ends with its line"),
];

/// Names such characters in lines with syntax errors. The lines that they explain come with the problems.
pub(crate) fn problems(text: &str, lines: &[Range<usize>]) -> (Vec<Problem>, OrderedSet<usize>) {
    let mut first: OrderedMap<usize, (Range<usize>, char, usize)> = OrderedMap::new();
    let mut explained = OrderedSet::new();
    for line in lines {
        let found = outside_quotes(&text[line.clone()]).find_map(|(at, letter)| Some((at, letter, kind(letter)?)));
        if let Some((at, letter, kind)) = found {
            let at = line.start + at;
            first.entry(kind).or_insert((at..at + letter.len_utf8(), letter, 0)).2 += 1;
            explained.insert(line.start);
        }
    }
    let problem = |(kind, (at, letter, lines)): (usize, (Range<usize>, char, usize))| {
        let (_, name, help) = KINDS[kind];
        let shown = if letter.is_whitespace() || "\u{200b}\u{200c}\u{200d}\u{2060}\u{feff}\u{ad}".contains(letter) {
            format!("U+{:04X}", u32::from(letter))
        } else {
            format!("`{letter}`")
        };
        let more = match lines {
            1 => String::new(),
            lines => format!(", in {lines} lines"),
        };
        Problem::new(at, format!("{shown} is {name}, which TOML does not know{more}"), help.to_string())
    };
    (first.into_iter().map(problem).collect(), explained)
}

fn kind(letter: char) -> Option<usize> {
    KINDS.iter().position(|(letters, ..)| letters.contains(letter))
}

/// The characters of a line that stand neither between straight quotes nor in a comment.
fn outside_quotes(line: &str) -> impl Iterator<Item = (usize, char)> {
    let mut quote = None;
    let mut escaped = false;
    let outside = move |(_, letter): &(usize, char)| {
        let plain = quote.is_none();
        match (quote, *letter) {
            (None, '"' | '\'') => quote = Some(*letter),
            (Some('"'), '\\') if !escaped => {
                escaped = true;
                return false;
            }
            (Some(open), close) if open == close && !escaped => quote = None,
            _ => {}
        }
        escaped = false;
        plain
    };
    line.char_indices().filter(outside).take_while(|(_, letter)| *letter != '#')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(line: &str) -> String {
        let (problems, _) = problems(line, std::slice::from_ref(&(0..line.len())));
        problems.iter().map(|problem| problem.message.as_str()).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn only_what_stands_outside_quotes_is_meant() {
        assert_eq!(said("title = \"it’s “fine”\" # “”"), "");
        assert_eq!(said("title = \"a \\\" “b”\" = 3"), "");
        assert_eq!(said("title = “x”"), "`“` is a typographic quote, which TOML does not know");
        assert_eq!(
            said("seed\u{a0}= 3"),
            "U+00A0 is a no-break space or another special space, which TOML does not know"
        );
    }

    #[test]
    fn a_kind_is_reported_once() {
        let text = "a = “x”\nb = “y”\nc ： 3\n";
        let (problems, explained) = problems(text, &[0..text.find('\n').unwrap(), 12..23, 24..text.len()]);
        assert_eq!(problems.len(), 2);
        assert!(problems[0].message.ends_with("in 2 lines"), "{problems:?}");
        assert_eq!(explained.len(), 3);
    }
}
