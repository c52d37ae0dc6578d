//! `cargo xtask`: the one entry for contributors. `tasks.rs` has the table of what it can run.
#![allow(clippy::disallowed_types, reason = "it measures how long tasks take")]

mod run;
mod task;
mod tasks;

use run::{Options, Run};
use std::process::ExitCode;

const USAGE: &str = "\
Usage: cargo xtask [--keep-going] [--sample] TASK [ARGUMENT]...

  --keep-going   goes on after a failed step, to show all failures
  --sample       runs only the sample of a suite, as the gate does

  check          format, clippy and quick: what one runs while working
  gate           every suite, or its sample if it has one: what a change must pass
  full           every suite whole: nightly, and before a release";

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    if words.first().is_none_or(|word| ["help", "--help", "-h"].contains(&word.as_str())) {
        print_tasks();
        return ExitCode::SUCCESS;
    }
    let result = parse(words).and_then(|(chosen, options)| {
        let logs = task::target().join("xtask");
        let run = Run::new(tasks::all(), chosen, options, logs.clone());
        run.execute().map_err(|error| format!("cannot keep logs in {}: {error}", logs.display()))
    });
    match result {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(message) => {
            eprintln!("error: {message}");
            ExitCode::from(2)
        }
    }
}

/// The names of the tasks to run, and how to run them.
fn parse(mut words: Vec<String>) -> Result<(Vec<&'static str>, Options), String> {
    let mut take = |flag: &str| words.extract_if(.., |word| word == flag).count() > 0;
    let keep_going = take("--keep-going");
    let sample = take("--sample");
    let (name, arguments) = words.split_first().ok_or("name a task; `cargo xtask` lists them")?;
    let chosen = match name.as_str() {
        "check" => tasks::CHECK.to_vec(),
        "gate" | "full" => tasks::SUITES.iter().map(|task| task.name).collect(),
        _ => vec![tasks::named(name).ok_or(format!("there is no task `{name}`; `cargo xtask` lists them"))?.name],
    };
    if !arguments.is_empty() && !takes_arguments(name) {
        return Err(format!("`{name}` takes no arguments, but got `{}`", arguments.join(" ")));
    }
    Ok((chosen, Options { sample: sample || name == "gate", keep_going, arguments: arguments.to_vec() }))
}

fn takes_arguments(name: &str) -> bool {
    tasks::named(name).is_some_and(|task| ["$@", "${@", "$1"].iter().any(|form| task.script.contains(form)))
}

fn print_tasks() {
    println!("{USAGE}");
    for (heading, tasks) in [("Suites, whose arguments choose a part", tasks::SUITES), ("Chores", tasks::CHORES)] {
        println!("\n{heading}:");
        for task in tasks {
            println!("  {:15}{}", task.name, task.about);
            if !task.sample.is_empty() {
                println!("  {:15}  sample: {}", "", task.sample.replace(" --", &format!("\n{:27}--", "")));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    fn parsed(line: &str) -> Result<(Vec<&'static str>, Options), String> {
        parse(line.split(' ').map(String::from).collect())
    }

    #[test]
    fn gate_and_full_differ_only_in_their_samples() {
        let (gate, sampled) = parsed("gate").unwrap();
        let (full, whole) = parsed("full --keep-going").unwrap();
        assert_eq!(gate, full);
        assert!(sampled.sample && !sampled.keep_going);
        assert!(!whole.sample && whole.keep_going);
    }

    #[test]
    fn a_word_that_would_have_no_effect_is_refused() {
        assert_eq!(parsed("demos --record raft").unwrap().1.arguments, ["--record", "raft"]);
        for line in ["gat", "--sample", "gate raft", "clippy --fix"] {
            assert!(parsed(line).is_err(), "{line}");
        }
    }

    #[test]
    fn the_table_is_sound() {
        let names: Vec<&str> = tasks::all().map(|task| task.name).collect();
        assert!(tasks::CHECK.iter().all(|name| names.contains(name)));
        for (index, task) in tasks::all().enumerate() {
            let name = task.name;
            assert!(!names[..index].contains(&name), "{name} is there twice");
            // So no task can wait for itself.
            assert!(task.needs.iter().all(|need| names[..index].contains(need)), "{name} needs no earlier task");
            assert!(task.sample.is_empty() || takes_arguments(name), "{name} ignores its sample");
            let script = format!("set -- {}\n{}", task.sample, task.script);
            let syntax = Command::new("bash").args(["-O", "extglob", "-n", "-c", &script]).status().unwrap();
            assert!(syntax.success() && !task.script.is_empty(), "{name}");
        }
    }
}
