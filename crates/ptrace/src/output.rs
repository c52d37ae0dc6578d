//! From the bytes that a program writes to the lines of a step, within the limits.

use crate::folder::check_room;
use crate::{Limits, Step, Trouble};
use std::mem;

/// The output of one step may be as large as this many lines of the greatest length.
const LONGEST_LINES: u64 = 256;

/// Collects the next step.
pub(crate) struct Output {
    pub(crate) step: Step,
    pub(crate) limits: Limits,
    /// The beginnings of lines whose ends have not come yet.
    partial_output: Vec<u8>,
    partial_log: Vec<u8>,
    /// How many bytes of that line of the log earlier steps have had.
    told: usize,
    printed: u64,
    logged: u64,
}

impl Output {
    pub(crate) fn new(limits: Limits) -> Self {
        Self {
            step: Step::default(),
            limits,
            partial_output: Vec::new(),
            partial_log: Vec::new(),
            told: 0,
            printed: 0,
            logged: 0,
        }
    }

    /// Takes bytes of standard output.
    pub(crate) fn print(&mut self, bytes: &[u8]) -> Result<(), Trouble> {
        let (lines, limits) = (&mut self.step.output, self.limits);
        let before = lines.len();
        self.printed += bytes.len() as u64;
        split(bytes, &mut self.partial_output, lines);
        let longest = lines[before..].iter().map(String::len).fold(self.partial_output.len(), usize::max);
        let trouble = if longest as u64 > limits.line {
            Trouble::LongLine
        } else if lines.len() as u64 > limits.lines || self.printed / LONGEST_LINES > limits.line {
            Trouble::Flood
        } else {
            return Ok(());
        };
        lines.clear();
        Err(trouble)
    }

    /// Takes bytes of standard error.
    pub(crate) fn log(&mut self, bytes: &[u8]) -> Result<(), Trouble> {
        let before = self.step.log.len();
        split(bytes, &mut self.partial_log, &mut self.step.log);
        // An empty line takes memory too.
        self.logged += bytes.len().max((self.step.log.len() - before) * size_of::<String>()) as u64;
        if self.logged > self.limits.log { Err(Trouble::LongLog) } else { Ok(()) }
    }

    /// Ends the step, with the time of the next one or with a trouble.
    pub(crate) fn finish(&mut self, wake: Result<Option<u64>, Trouble>) -> Step {
        if wake.is_err() && !self.partial_log.is_empty() {
            split(b"\n", &mut self.partial_log, &mut self.step.log);
        }
        let told = if self.step.log.is_empty() { self.told } else { 0 };
        self.step.unfinished_log =
            String::from_utf8_lossy(self.partial_log.get(told..).unwrap_or_default()).into_owned();
        self.told = self.partial_log.len();
        match wake {
            Ok(wake) => self.step.wake = wake,
            // The program may have ended because the real disk is full.
            Err(trouble) => self.step.trouble = Some(check_room().map_or_else(Trouble::from, |()| trouble)),
        }
        self.printed = 0;
        mem::take(&mut self.step)
    }
}

fn split(bytes: &[u8], partial: &mut Vec<u8>, lines: &mut Vec<String>) {
    for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
        partial.extend_from_slice(piece);
        if piece.ends_with(b"\n") {
            lines.push(String::from_utf8_lossy(partial.trim_ascii_end()).into_owned());
            partial.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    const LIMITS: Limits = Limits { time: Duration::ZERO, line: 8, lines: 4, log: 100 };

    #[test]
    fn lines_are_those_of_the_standard_library_wherever_a_write_ends() {
        let text = "one\r\n\ngrüße\nlast\n";
        for size in 1..=text.len() {
            let mut output = Output::new(LIMITS);
            let mut lines = Vec::new();
            for piece in text.as_bytes().chunks(size) {
                output.print(piece).unwrap();
                lines.extend(output.finish(Ok(None)).output);
            }
            assert_eq!(lines, text.lines().collect::<Vec<_>>(), "in writes of {size} bytes");
        }
    }

    #[test]
    fn a_step_has_only_its_own_part_of_an_unfinished_line() {
        let mut output = Output::new(LIMITS);
        for (written, expected) in [(".", "."), ("F", "F"), ("", ""), ("\nnext", "next"), ("\n", "")] {
            output.log(written.as_bytes()).unwrap();
            assert_eq!(output.finish(Ok(None)).unfinished_log, expected);
        }
    }

    #[test]
    fn each_limit_is_the_most_that_is_allowed() {
        let print = |text: &str| Output::new(LIMITS).print(text.as_bytes());
        assert_eq!(print("12345678\n\n\n\n"), Ok(()));
        assert_eq!(print("123456789"), Err(Trouble::LongLine));
        assert_eq!(print("\n\n\n\n\n"), Err(Trouble::Flood));
        let mut output = Output::new(LIMITS);
        assert_eq!(output.log(&[b'x'; 100]), Ok(()));
        assert_eq!(output.log(b"x"), Err(Trouble::LongLog));
        // The last words of a program often lack the end of their line.
        assert_eq!(output.finish(Err(Trouble::LongLog)).log, ["x".repeat(101)]);
    }
}
