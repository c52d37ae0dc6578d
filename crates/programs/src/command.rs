//! A command as a file writes it: a list of words, or a line as one would type it into a shell.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// Outside quotes these need a shell.
const OPERATORS: &str = "|&;<>()$`*#~\n";

/// a line such as "redis-server --port 7000", or a list of words
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(untagged, expecting = "a line such as \"redis-server --port 7000\", or a list of words")]
#[schemars(rename = "ProgramCommand")]
pub(crate) enum Command {
    Line(String),
    Words(Vec<String>),
}

/// A word of a line, without its quotes.
struct Word {
    text: String,
    span: Range<usize>,
}

impl Command {
    /// The program and its arguments.
    pub(super) fn words(&self) -> Vec<String> {
        self.resolved(&|_, _| None)
    }

    /// The same with the paths of the words that name files. `path_of` gets each word, and whether it is the name of a program.
    ///
    /// A line with shell operators becomes a script for `sh`. Its files are arguments of that script, so all paths stay words.
    pub(super) fn resolved(&self, path_of: &dyn Fn(&str, bool) -> Option<String>) -> Vec<String> {
        let resolve = |(index, word): (usize, String)| path_of(&word, index == 0).unwrap_or(word);
        let line = match self {
            Self::Words(words) => return words.iter().cloned().enumerate().map(resolve).collect(),
            Self::Line(line) => line,
        };
        let (words, needs_shell) = split(line).unwrap_or((Vec::new(), true));
        if !needs_shell && words.first().is_none_or(|word| !word.text.contains('=')) {
            return words.into_iter().map(|word| word.text).enumerate().map(resolve).collect();
        }
        let mut script = String::new();
        let mut paths = Vec::new();
        let mut copied = 0;
        for Word { text, span } in words {
            let is_output = line[..span.start].trim_end().ends_with('>');
            if let Some(path) = path_of(&text, false).filter(|_| !is_output) {
                paths.push(path);
                script += &format!("{}\"${{{}}}\"", &line[copied..span.start], paths.len());
                copied = span.end;
            }
        }
        script += &line[copied..];
        // With `-e` a script of several lines stops at the first that fails.
        ["sh", "-ec", &script, "sh"].map(String::from).into_iter().chain(paths).collect()
    }

    /// The command with more words at its end, or why they would not reach its last program.
    pub(super) fn with_args(&self, args: &Self) -> Result<Self, &'static str> {
        let args = match args {
            Self::Line(line) => words_of(line).ok_or("a quote is not closed")?,
            Self::Words(words) => words.clone(),
        };
        if self.ends_with_a_script() {
            return Err("`command` ends with a script for a shell, which would take the first of them for its name");
        }
        let line = match self {
            Self::Words(words) => return Ok(Self::Words([words.clone(), args].concat())),
            Self::Line(line) => line.trim_end(),
        };
        let last_line = line.rfind('\n').map_or(0, |index| index + 1);
        let is_comment = |word: &Word| word.span.start >= last_line && line[word.span.start..].starts_with('#');
        if line.contains("<<") || split(line).is_some_and(|(words, _)| words.iter().any(is_comment)) {
            return Err("`command` has a here-document or ends with a comment");
        }
        let ends_a_block = matches!(line.rsplit([' ', '\n', ';']).next(), Some("fi" | "esac" | "}"))
            || line.strip_suffix("done").is_some_and(|before| before.trim_end_matches(' ').ends_with([';', '\n']));
        if line.ends_with([';', '&', ')', '\\']) || ends_a_block {
            return Err("`command` ends with an operator or a keyword of the shell");
        }
        let quoted = args.iter().map(|word| format!(" '{}'", word.replace('\'', r"'\''")));
        Ok(Self::Line(line.to_owned() + &quoted.collect::<String>()))
    }

    /// Whether it ends as `sh -c SCRIPT` does.
    fn ends_with_a_script(&self) -> bool {
        let words = match self {
            Self::Line(line) => words_of(line).unwrap_or_default(),
            Self::Words(words) => words.clone(),
        };
        let is_shell = |word: &String| matches!(word.rsplit('/').next(), Some("sh" | "bash" | "dash" | "ksh" | "zsh"));
        let Some(shell) = words.iter().rposition(is_shell) else { return false };
        let mut has_script = false;
        let mut rest = words[shell + 1..].iter();
        while let Some(word) = rest.next() {
            let Some(flags) = word.strip_prefix('-') else { return has_script && rest.len() == 0 };
            has_script |= !flags.starts_with('-') && flags.contains('c');
            if flags.ends_with('o') {
                rest.next();
            }
        }
        false
    }

    pub(super) fn mistake(&self) -> Option<&'static str> {
        match self {
            // A document within a script has rules of its own, which are left to the shell.
            Self::Line(line) if split(line).is_none() && !line.contains('\n') => Some("a quote is not closed"),
            _ => self.words().first().is_none_or(|word| word.trim().is_empty()).then_some("it names no program"),
        }
    }
}

/// The words of a line that no shell will read. Only spaces part them. `None` if a quote is not closed.
pub(super) fn words_of(line: &str) -> Option<Vec<String>> {
    Some(split_at(line, "")?.0.into_iter().map(|word| word.text).collect())
}

/// The words of a line, and whether it needs a shell. `None` if a quote is not closed.
fn split(line: &str) -> Option<(Vec<Word>, bool)> {
    split_at(line, "|&;<>()")
}

/// The same where spaces and these `separators` end a word.
fn split_at(line: &str, separators: &str) -> Option<(Vec<Word>, bool)> {
    let line = line.trim_end();
    let mut words: Vec<Word> = Vec::new();
    let mut needs_shell = false;
    let mut quote = None;
    let mut characters = line.char_indices();
    while let Some((start, character)) = characters.next() {
        let mut end = start + character.len_utf8();
        let kept = match (quote, character) {
            (Some(open), _) if open == character => {
                quote = None;
                None
            }
            (None, '\'' | '"') => {
                quote = Some(character);
                None
            }
            (None | Some('"'), '\\') => {
                let (_, escaped) = characters.next()?;
                end += escaped.len_utf8();
                needs_shell |= escaped == '\n' || quote.is_some() && !"\"\\".contains(escaped);
                Some(escaped)
            }
            (None, _) if character.is_whitespace() || OPERATORS.contains(character) => {
                needs_shell |= OPERATORS.contains(character) && !words.is_empty() || !character.is_whitespace();
                if character.is_whitespace() || separators.contains(character) {
                    continue;
                }
                Some(character)
            }
            _ => {
                needs_shell |= quote == Some('"') && "$`".contains(character);
                Some(character)
            }
        };
        match words.last_mut().filter(|word| word.span.end == start) {
            Some(word) => {
                word.text.extend(kept);
                word.span.end = end;
            }
            None => words.push(Word { text: kept.into_iter().collect(), span: start..end }),
        }
    }
    quote.is_none().then_some((words, needs_shell))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_has_the_words_that_a_shell_would_give_it_or_goes_to_a_shell() {
        let path_of = |word: &str, _| word.ends_with(".sql").then(|| format!("/app/{word}"));
        for (line, words) in [
            ("\n  postgres -D data -k '' \n", &["postgres", "-D", "data", "-k", ""][..]),
            (r#"shop --db 'pg://db?a=1&b=2' "é \"x\""y a\ b"#, &["shop", "--db", "pg://db?a=1&b=2", "é \"x\"y", "a b"]),
            ("psql -f a.sql", &["psql", "-f", "/app/a.sql"]),
            ("init && psql <a.sql >b.sql", &["sh", "-ec", "init && psql <\"${1}\" >b.sql", "sh", "/app/a.sql"]),
            ("PORT=80 shop", &["sh", "-ec", "PORT=80 shop", "sh"]),
            ("shop \"$HOME\"", &["sh", "-ec", "shop \"$HOME\"", "sh"]),
            ("init\nrun", &["sh", "-ec", "init\nrun", "sh"]),
        ] {
            assert_eq!(Command::Line(line.into()).resolved(&path_of), words, "{line}");
        }
        assert_eq!(Command::Line("shop 'a".into()).mistake(), Some("a quote is not closed"));
        assert_eq!(Command::Line(" ".into()).mistake(), Some("it names no program"));
    }

    #[test]
    fn args_reach_the_last_program_as_they_are_written() {
        let line = |text: &str| Command::Line(text.into());
        let args = line(r#"-v "it's $5" a|b"#);
        for command in [line("shop\n"), Command::Words(vec!["shop".into()])] {
            assert_eq!(command.with_args(&args).unwrap().words(), ["shop", "-v", "it's $5", "a|b"]);
        }
        let script = line("# first\nrm lock && exec db").with_args(&line("-x")).unwrap();
        assert_eq!(script.words()[2], "# first\nrm lock && exec db '-x'");
        let scripts = ["sh -c 'exec shop'", "rm lock && /bin/bash -l -ec shop", "bash -eo pipefail -c -- shop"];
        let endings =
            ["shop # the server", "psql <<END\nselect 1\nEND", "shop;", "shop \\\n", "while :; do shop; done"];
        for command in endings.into_iter().chain(scripts) {
            assert!(line(command).with_args(&args).is_err(), "{command}");
        }
        for command in [r#"sh -c 'shop "$@"' sh"#, "sh run.sh -c shop.conf", "python3 -c 'import shop'"] {
            assert!(line(command).with_args(&args).is_ok(), "{command}");
        }
    }
}
