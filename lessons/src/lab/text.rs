//! How the lab says things.

use anstyle::{AnsiColor, Style};
use faultlab_render::text::broken;
use std::io::{self, Write};
use std::sync::Mutex;

/// How texts name the lab's command.
const COMMAND: &str = "faultlab lab";

pub struct Console {
    /// How the reader calls the lab.
    pub(super) command: &'static str,
    /// Reads the gettext files with the lessons' texts in Chinese.
    pub(super) chinese: Box<dyn Fn() -> Vec<String> + Sync>,
    /// Standard output and standard error, if they are kept and not printed.
    kept: Option<Mutex<[String; 2]>>,
}

impl Console {
    /// The terminal of a reader who calls the lab by this command.
    pub fn new(command: &'static str) -> Self {
        Self { command, chinese: Box::new(Vec::new), kept: None }
    }

    /// The same for a reader who may ask for Chinese. The function reads the gettext files.
    #[must_use]
    pub fn with_chinese(self, chinese: impl Fn() -> Vec<String> + Sync + 'static) -> Self {
        Self { chinese: Box::new(chinese), ..self }
    }

    /// A console that keeps the output, without colours.
    pub fn kept() -> Self {
        Self { kept: Some(Mutex::default()), ..Self::new(COMMAND) }
    }

    /// What it has kept of standard output and of standard error.
    pub fn into_output(self) -> [String; 2] {
        self.kept.and_then(|kept| kept.into_inner().ok()).unwrap_or_default()
    }

    /// A text with the command as the reader calls it.
    pub(super) fn respell(&self, text: &str) -> String {
        text.replace(COMMAND, self.command)
    }

    /// A line of the result.
    pub(super) fn say(&self, text: impl AsRef<str>) {
        self.write(0, text.as_ref());
    }

    /// A line for standard error.
    pub(super) fn note(&self, text: impl AsRef<str>) {
        self.write(1, text.as_ref());
    }

    fn write(&self, stream: usize, text: &str) {
        let line = self.respell(text) + "\n";
        match self.kept.as_ref().and_then(|kept| kept.lock().ok()) {
            Some(mut kept) => kept[stream] += &anstream::adapter::strip_str(&line).to_string(),
            // A reader of the output that has gone, such as `head`, is no error.
            None if stream == 0 => drop(anstream::stdout().write_all(line.as_bytes())),
            None => drop(anstream::stderr().write_all(line.as_bytes())),
        }
    }

    /// Asks for a line; none at the end of the input.
    pub(super) fn ask(&self, question: &str) -> Option<String> {
        if self.kept.is_some() {
            return None;
        }
        let _ = write!(io::stdout(), "{question}").and_then(|()| io::stdout().flush());
        io::stdin().lines().next()?.ok()
    }
}

fn styled(style: Style, text: &str) -> String {
    format!("{style}{text}{style:#}")
}

/// What one should see first.
pub(super) fn strong(text: &str) -> String {
    styled(Style::new().bold(), text)
}

/// What went well.
pub(super) fn good(text: &str) -> String {
    styled(AnsiColor::Green.on_default().bold(), text)
}

/// What did not.
pub(super) fn bad(text: &str) -> String {
    styled(AnsiColor::Red.on_default().bold(), text)
}

/// What one need not read.
pub(super) fn faint(text: &str) -> String {
    styled(Style::new().dimmed(), text)
}

/// A word with spaces up to so many columns. A Chinese character takes two.
pub(super) fn padded(word: &str, columns: usize) -> String {
    let width: usize = word.chars().map(|letter| if letter.is_ascii() { 1 } else { 2 }).sum();
    word.to_owned() + &" ".repeat(columns.saturating_sub(width))
}

/// Breaks paragraphs into lines of at most 96 columns.
pub(super) fn wrap(text: &str) -> String {
    let lines = |paragraph: &str| broken(&paragraph.split_whitespace().collect::<Vec<_>>().join(" "), "", 96) + "\n";
    text.trim().split("\n\n").map(lines).collect::<Vec<_>>().join("\n")
}
