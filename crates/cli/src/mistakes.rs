//! Mistakes in a scenario file: each with the lines around it, a pointer to its place, and what to do.

use super::layout::broken;
use super::output::{BAD, BOLD, DIM, styled};
use faultlab_scenario::{Excerpt, Problem, ScenarioError};
use std::fmt::Write as _;
use unicode_width::UnicodeWidthStr as _;

/// How long a line may be. It does not follow the terminal, because a quoted line cannot be broken anyway.
const WIDTH: usize = 100;

/// All mistakes of a file.
pub(super) fn render(error: &ScenarioError) -> String {
    let mut text = String::new();
    let count = error.problems().count() + error.more();
    if count > 1 {
        text = format!("{}: {} has {count} mistakes\n\n", styled(BAD, "error"), error.name());
    }
    let each: Vec<String> = error.mistakes().map(|(problem, excerpt)| one(problem, excerpt)).collect();
    text.push_str(&each.join("\n"));
    if error.more() > 0 {
        let _ = write!(text, "\nand {} more", error.more());
    }
    text.trim_end().to_owned()
}

fn one(problem: &Problem, excerpt: &Excerpt) -> String {
    let (line, column) = excerpt.place;
    let lines: Vec<(usize, &str)> = excerpt.lines().collect();
    let digits = lines.last().map_or(1, |(number, _)| number.to_string().len());
    let gutter = " ".repeat(digits + 1);
    let mut out = format!("  {} {}\n", styled(BAD, "×"), broken(&problem.message, "  │ ", WIDTH));
    let _ = writeln!(out, "{gutter} ╭─[{}:{line}:{column}]", excerpt.name);
    for (number, text) in lines {
        let _ = writeln!(out, " {} │ {text}", styled(DIM, &format!("{number:digits$}")));
        if number == line {
            let (before, marked) = excerpt.mark();
            let pointer = if marked.is_empty() { "▲".to_owned() } else { "─".repeat(marked.width().max(1)) };
            let _ = writeln!(out, "{gutter} · {}{}", " ".repeat(before.width()), styled(BAD, &pointer));
        }
    }
    let _ = writeln!(out, "{gutter} ╰────");
    if let Some(help) = &problem.help {
        let _ = writeln!(out, "  {} {}", styled(BOLD, "help:"), broken(help, "        ", WIDTH));
    }
    out
}
