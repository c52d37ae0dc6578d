//! What `faultlab challenge` prints.

use super::Entry;
use crate::Context;
use crate::layout::{Cell, FACT, Table, columns, fact, first_hints, one_line, wrapped};
use crate::output::{BAD, BOLD, DIM, GOOD, styled};
use faultlab_ops::api::challenge::{Brief, Goal, Grade, Outcome};
use faultlab_render::text::Dictionary;
use std::fmt::Write as _;

pub(super) fn list(cx: &Context, all: &[Entry], words: &Dictionary) -> String {
    let mut rows = Vec::new();
    let mut unsolved = Vec::new();
    for entry in all {
        let is_solved = entry.grade(cx).is_ok_and(|grade| grade.solved);
        let state = match (is_solved, entry.file.exists()) {
            (true, _) => Cell::styled(GOOD, words.tr("solved")),
            (false, true) => words.tr("started").into(),
            (false, false) => Cell::default(),
        };
        if !is_solved {
            unsolved.push(&entry.name);
        }
        let level = Cell::styled(DIM, words.tr(entry.challenge.level.word()));
        rows.push([Cell::from(&entry.name), level, state, words.tr(&entry.challenge.title).into()]);
    }
    let mut out = Table::list().widths(&[0, 6, 7]).rows(rows).to_string();
    let [solved, count] = [all.len() - unsolved.len(), all.len()].map(|count| count.to_string());
    let _ = write!(out, "\n{}", words.fill("{1} of {2} are solved in this folder.", &[&solved, &count]));
    if let Some(next) = unsolved.first() {
        let _ = write!(out, " {}", words.fill("Next: faultlab challenge start {1}", &[next]));
    }
    out + "\n"
}

pub(super) fn brief(entry: &Entry, brief: &Brief, is_new: bool, words: &Dictionary) -> String {
    let Entry { name, challenge, .. } = entry;
    let file = entry.file.display().to_string();
    let mut out = format!("{} ({})\n\n", styled(BOLD, &words.tr(&challenge.title)), words.tr(challenge.level.word()));
    out += &format!("{}\n\n", paragraph(&words.tr(&challenge.story)));
    let settings = brief.settings.iter().map(|setting| format!("{}: {}", setting.key, words.tr(&setting.about)));
    out += &facts(&words.tr("Change"), settings);
    out += &facts(&words.tr("Budget"), brief.budget.iter().map(|budget| words.say(budget)));
    out += &facts(&words.tr("Goals"), brief.goals.iter().map(|it| goal(it, words)));
    let next = match is_new {
        true => words.fill("Wrote {1}. Edit it, and then:", &[&file]),
        false => words.fill("{1} is here already and stays as it is. Delete it to begin again.", &[&file]),
    };
    let _ = writeln!(out, "\n{next}");
    let commands = [
        (format!("faultlab challenge check {name}"), words.tr("grade your settings")),
        (format!("faultlab challenge hint {name}"), words.tr("get a hint")),
        (format!("faultlab run {file}"), words.tr("see what happens")),
        (format!("faultlab explain {}", challenge.page), words.tr("read about the pattern")),
    ];
    out + &Table::list()
        .indent(2)
        .rows(commands.map(|(command, about)| [command.into(), Cell::styled(DIM, about)]))
        .to_string()
}

fn goal(goal: &Goal, words: &Dictionary) -> String {
    let situation = if goal.situation.is_empty() { String::new() } else { format!(" ({})", words.tr(&goal.situation)) };
    let wanted = if goal.wanted.is_empty() { String::new() } else { format!(": {}", goal.wanted) };
    format!("{}{situation}{wanted}", words.tr(&goal.about))
}

pub(super) fn grade(entry: &Entry, grade: &Grade, words: &Dictionary) -> String {
    let Entry { name, challenge, .. } = entry;
    let mut out = format!("{}\n\n", styled(BOLD, &words.tr(&challenge.title)));
    if let Some(cost) = &grade.cost {
        let (spent, most, unit) = (cost.spent.to_string(), cost.most.to_string(), words.tr(&cost.unit));
        out += &line(cost.spent <= cost.most, &words.fill("Budget: {1} of {2} {3}", &[&spent, &most, &unit]), words);
    }
    let mut situation = "";
    for outcome in &grade.goals {
        if outcome.goal.situation != situation {
            situation = &outcome.goal.situation;
            let _ = writeln!(out, "{}:", words.tr(situation));
        }
        out += &line(outcome.met, &result(outcome, words), words);
    }
    let _ =
        writeln!(out, "\n{}", styled(if grade.solved { GOOD } else { BAD }, &wrapped(&words.say(&grade.headline), "")));
    if grade.solved {
        let _ = writeln!(out, "{}\n", paragraph(&words.tr(&challenge.lesson)));
        out += &fact(&words.tr("Read"), &format!("faultlab explain {}", challenge.page));
        return out + &fact(&words.tr("Go on"), "faultlab challenge");
    }
    if let Some(seed) = grade.seed {
        out += &fact(&words.tr("See why"), &format!("faultlab run {} --seed {seed}", entry.file.display()));
    }
    out + &fact(&words.tr("Hint"), &format!("faultlab challenge hint {name}"))
}

fn result(Outcome { goal, actual, .. }: &Outcome, words: &Dictionary) -> String {
    let about = words.tr(&goal.about);
    match (goal.wanted.is_empty(), actual.is_empty()) {
        (false, _) => words.fill("{1}: {2} (goal: {3})", &[&about, actual, &goal.wanted]),
        (true, false) => format!("{about}: {}", one_line(actual)),
        (true, true) => about,
    }
}

fn line(met: bool, text: &str, words: &Dictionary) -> String {
    let (style, word) = if met { (GOOD, words.tr("met")) } else { (BAD, words.tr("MISSED")) };
    let mark = styled(style, &padded(&word, 6));
    format!("  {mark}  {}\n", wrapped(text, "          "))
}

pub(super) fn hints(entry: &Entry, number: usize, words: &Dictionary) -> String {
    let hints: Vec<String> = entry.challenge.hints.iter().map(|hint| words.tr(hint)).collect();
    let more = if number < hints.len() { format!("--number {}", number + 1) } else { "--solution".to_owned() };
    first_hints(&hints, number, words)
        + &fact(&words.tr("More"), &format!("faultlab challenge hint {} {more}", entry.name))
}

pub(super) fn solution(entry: &Entry, words: &Dictionary) -> String {
    let changes = entry.challenge.solution.iter().map(|change| change.replacen('=', " = ", 1));
    facts(&words.tr("A solution"), changes) + "\n" + &paragraph(&words.tr(&entry.challenge.lesson)) + "\n"
}

fn padded(word: &str, width: usize) -> String {
    word.to_owned() + &" ".repeat(width.saturating_sub(columns(word)))
}

/// A text of several lines, broken anew for this terminal.
fn paragraph(text: &str) -> String {
    wrapped(&one_line(text), "")
}

/// Several items under one name.
fn facts(name: &str, items: impl Iterator<Item = String>) -> String {
    let indent = format!("{FACT}  ");
    let items: Vec<String> = items.map(|item| wrapped(&item, &indent)).collect();
    fact(name, &items.join(&format!("\n{FACT}")))
}
