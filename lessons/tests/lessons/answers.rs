//! Answers that readers write. Wrong ones are refused with advice for their mistake, right ones pass, however they are written.
//!
//! `tests/tries/` has further answers for each lesson. Each begins with a comment that says what is expected, and
//! has only the functions in which it differs from the reference:
//!
//! ```text
//! // wrong second-attempt: recognises no request
//! // right: compares with the last number of the client
//! ```
//!
//! To these come the references with one token changed. What passes all checks then is either as right as the reference, or a hole in
//! the checks. A line `// equivalent: CODE` among the tries says that it is right.

use crate::compiled::Answers;
use crate::{exercises, home};
use faultlab_lessons::folder::Folder;
use faultlab_lessons::region;

/// An answer, and what should come of it.
struct Try {
    about: String,
    text: String,
    /// What breaks; none for right answers.
    breaks: Option<String>,
}

/// Puts functions in the place of those that have the same names.
fn with(reference: &str, functions: &str) -> String {
    let name = |line: &str| line.trim_start().strip_prefix("fn ")?.split('(').next().map(str::to_owned);
    let lines: Vec<&str> = functions.lines().collect();
    let starts: Vec<usize> = (0..lines.len()).filter(|place| lines[*place].starts_with("fn ")).collect();
    let mut text = reference.to_owned();
    for (place, start) in starts.iter().enumerate() {
        let end = starts.get(place + 1).copied().unwrap_or(lines.len());
        let function = lines[*start..end].join("\n");
        let named = name(lines[*start]).unwrap();
        let old: Vec<&str> = text.lines().collect();
        let begin = old.iter().position(|line| line.starts_with("    fn ") && name(line).as_ref() == Some(&named));
        let begin = begin.unwrap_or_else(|| panic!("there is no function {named}"));
        let length = old[begin..].iter().position(|line| *line == "    }").unwrap();
        text = [&old[..begin], &[function.as_str()], &old[begin + length + 1..]].concat().join("\n");
    }
    text
}

/// A lesson's file in `tests/tries`; empty if it has none.
fn tries_file(lesson: &Folder) -> String {
    let path = home().join("tests/tries").join(lesson.lesson.module()).with_extension("rs");
    std::fs::read_to_string(path).unwrap_or_default()
}

/// The answers in that file.
fn tries(lesson: &Folder, reference: &str) -> Vec<Try> {
    let text = tries_file(lesson);
    let mut blocks: Vec<(String, String)> = Vec::new();
    for line in text.lines() {
        match line.strip_prefix("// ").filter(|rest| rest.starts_with("right: ") || rest.starts_with("wrong ")) {
            Some(head) => blocks.push((head.to_owned(), String::new())),
            None => {
                if let Some((_, code)) = blocks.last_mut() {
                    *code += &format!("{line}\n");
                }
            }
        }
    }
    let answer = |(about, code): (String, String)| {
        let breaks = about.strip_prefix("wrong ").map(|rest| rest.split(": ").next().unwrap().to_owned());
        Try { text: with(reference, &code), about, breaks }
    };
    blocks.into_iter().map(answer).collect()
}

#[test]
fn answers_of_readers_are_judged_rightly() {
    let mut missed = Vec::new();
    for lesson in &exercises() {
        let reference = lesson.text("reference.rs").unwrap();
        let tries = tries(lesson, &reference);
        let mut texts: Vec<String> = tries.iter().map(|answer| answer.text.clone()).collect();
        texts.push(region::exercise(&reference));
        let answers = Answers::compile("answers", lesson, &texts);
        assert_eq!(answers.known.len(), texts.len(), "{}: compiles: {:?}", lesson.name(), answers.known);
        assert!(answers.first_failure(tries.len(), lesson).is_some(), "{}: nothing is left to write", lesson.name());
        for (number, answer) in tries.iter().enumerate() {
            let failure = answers.first_failure(number, lesson);
            let broke = failure.as_ref().map(|(_, broke)| broke.what.clone());
            if broke != answer.breaks {
                let story = failure.map_or_else(String::new, |(_, broke)| broke.story.into());
                missed.push(format!("{}: {}\n  but {broke:?}: {story}", lesson.name(), answer.about));
            } else if let Some((check, broke)) = failure
                && lesson.advice(&check, &broke).is_none()
            {
                missed.push(format!("{}: {}: no advice for {}", lesson.name(), answer.about, broke.what));
            }
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

/// What a token may be changed into.
const TOKENS: &[(&str, &str)] = &[
    (" == ", " != "),
    (" != ", " == "),
    (" > ", " >= "),
    (" > ", " < "),
    (" >= ", " > "),
    (" < ", " <= "),
    (" < ", " > "),
    (" <= ", " < "),
    (" && ", " || "),
    (" || ", " && "),
    (" + ", " - "),
    (" * ", " / "),
    (" / ", " * "),
    (" + 1", ""),
    ("_or(0)", "_or(1)"),
    ("(0)", "(1)"),
    (" 2", " 3"),
    (" 2", " 1"),
    ("(2)", "(1)"),
    ("(2)", "(3)"),
    (" 1", " 2"),
    ("true", "false"),
    ("false", "true"),
    (".rev()", ""),
    (".max(", ".min("),
    (".min(", ".max("),
    ("max_by", "min_by"),
    ("min_by", "max_by"),
    (".all(", ".any("),
    (".any(", ".all("),
    ("!log", "log"),
    ("!turned", "turned"),
    ("!moved_out", "moved_out"),
    ("!calls", "calls"),
    ("free", "reserved"),
    ("is_none_or", "is_some_and"),
    ("-=", "+="),
    ("+=", "-="),
    ("Some(me)", "None"),
    ("Some(candidate)", "None"),
    ("Yes", "No"),
    ("No)", "Yes)"),
    ("Commit", "Abort"),
    ("Abort", "Commit"),
    ("Reserved", "Confirmed"),
    ("Reserved", "Cancelled"),
    ("Confirmed", "Cancelled"),
    ("Cancelled", "Reserved"),
    ("Line::Done", "Line::Undone"),
    ("Line::Undone", "Line::Done"),
    ("Line::Silent", "Line::Refused"),
    ("Line::Refused", "Line::Silent"),
    ("Delivered", "Cancelled"),
    ("Cancelled", "Delivered"),
    ("Next::Do", "Next::Undo"),
    ("Next::Undo", "Next::Do"),
    ("Step::Ignore", "Step::Apply"),
    ("Step::Ignore", "Step::AskForAll"),
    ("Step::Apply", "Step::Ignore"),
    ("Step::AskForAll", "Step::Ignore"),
    ("Step::AskForAll", "Step::Apply"),
    ("Payments", "Photos"),
    ("Decision::Ignore", "Decision::Take"),
    ("Decision::Take", "Decision::Ignore"),
    ("Expiry::Ask", "Expiry::Wait"),
    ("Told::Unknown", "Told::Done"),
    ("Phase::Try", "Phase::Confirm"),
    ("Phase::Confirm", "Phase::Cancel"),
    ("Relay::Publish", "Relay::Remove"),
    ("Relay::Remove", "Relay::Publish"),
    ("AcceptWithEvent", "Accept"),
];

/// The reference with one token changed in what the reader writes, each with the changed line.
fn changed(reference: &str) -> Vec<(String, String)> {
    let lines: Vec<&str> = reference.lines().collect();
    let (mut answer, mut changed) = (false, Vec::new());
    for (number, line) in lines.iter().enumerate() {
        let code = line.trim_start();
        match code {
            _ if code.starts_with("//<") => answer = true,
            "//>" => answer = false,
            _ if !answer || code.starts_with("//") => {}
            _ => {
                for (from, to) in TOKENS {
                    for (place, _) in line.match_indices(from) {
                        let new = format!("{}{to}{}", &line[..place], &line[place + from.len()..]);
                        let all = [&lines[..number], &[new.as_str()], &lines[number + 1..]].concat().join("\n");
                        changed.push((new.trim().to_owned(), all));
                    }
                }
            }
        }
    }
    changed
}

#[test]
fn one_wrong_token_is_noticed() {
    let (mut passed, mut all, mut silent) = (Vec::new(), 0, Vec::new());
    for lesson in &exercises() {
        let changed = changed(&lesson.text("reference.rs").unwrap());
        let texts: Vec<String> = changed.iter().map(|(_, text)| text.clone()).collect();
        let answers = Answers::compile("tokens", lesson, &texts);
        all += answers.known.len();
        for number in &answers.known {
            let line = &changed[*number].0;
            if tries_file(lesson).contains(&format!("// equivalent: {line}\n")) {
                continue;
            }
            match answers.first_failure(*number, lesson) {
                None => passed.push(format!("{}: // equivalent: {line}", lesson.name())),
                Some((check, broke)) if lesson.advice(&check, &broke).is_none() => {
                    silent.push(format!("{}: no advice for {} in {}: {line}", lesson.name(), broke.what, check.name));
                }
                Some(_) => {}
            }
        }
    }
    println!("{all} answers with one changed token, {} pass", passed.len());
    assert!(silent.is_empty(), "{}", silent.join("\n"));
    assert!(passed.is_empty(), "these changes are not noticed:\n{}", passed.join("\n"));
}
