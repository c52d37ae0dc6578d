//! `hint`, `solution`, `reset`: when the reader is stuck, or done.

use super::{Exit, Lab, Result, text};
use crate::language::Language;
use crate::{exercises, region};
use std::fs;
use std::io::{self, IsTerminal};

impl Lab<'_> {
    pub(super) fn hint(&mut self, named: Option<&str>) -> Result {
        let chosen = self.choose(named)?;
        let standing = self.progress.of(chosen.name());
        if standing.at.is_empty() {
            return Err(self.tr("no check has failed yet: run `faultlab lab check` first"));
        }
        // The first release wrote down which check failed, and not why.
        let advice = chosen.advice_named(&standing.at);
        let steps = advice.ok_or("what failed last is not known any more: run `faultlab lab check` first")?.hints;
        for (number, text) in (1..).zip(steps.iter().take(standing.step + 1)) {
            self.say(text::wrap(&format!("{number}. {}", self.worded(&chosen, text))));
        }
        self.say(text::faint(&if standing.step + 1 < steps.len() {
            self.tr("`faultlab lab hint` again says more.")
        } else {
            self.tr("That was the last hint. `faultlab lab solution --give-up` shows the answer.")
        }));
        if standing.step < steps.len() {
            self.note(&chosen, |standing| {
                standing.step += 1;
                standing.hints += 1;
            })?;
        }
        Ok(Exit::Passed)
    }

    pub(super) fn solution(&mut self, named: Option<&str>, give_up: bool) -> Result {
        let chosen = self.choose(named)?;
        if chosen.lesson.part.is_none() {
            let parts = chosen.lesson.parts.join(", ");
            return Err(format!("it has no solution of its own: `faultlab lab solution` knows those of {parts}"));
        }
        if !self.progress.of(chosen.name()).passed {
            if !give_up {
                return Err(self.tr(
                    "your answer has not passed yet: `faultlab lab hint` helps, `--give-up` shows it all the same",
                ));
            }
            self.note(&chosen, |standing| standing.gave_up = true)?;
        }
        let language = chosen.language().unwrap_or(Language::Rust);
        match chosen.solution(language) {
            Some(functions) => self.say(functions),
            None => self.say(region::solution(&chosen.text("reference.rs")?)),
        }
        Ok(Exit::Passed)
    }

    pub(super) fn reset(&mut self, named: Option<&str>, yes: bool) -> Result {
        let chosen = self.choose(named)?;
        if chosen.lesson.part.is_none() {
            return Err(format!("it has no exercise of its own: reset one of {}", chosen.lesson.parts.join(", ")));
        }
        self.prepare(&chosen)?;
        let answer = &chosen.answers[0];
        // An earlier reset may have left an answer too.
        let kept = |number: u32| {
            let number = if number == 1 { String::new() } else { number.to_string() };
            answer.path.with_extension(format!("old{number}.{}", answer.language.extension()))
        };
        let old = (1..).map(kept).find(|path| !path.exists()).unwrap_or_default();
        let (file, copy) = (self.shown(&answer.path), self.shown(&old));
        if !yes && !self.confirms(&format!("Put {file} back as it was? What is there now goes to {copy}. [y/N] ")) {
            return Err("nothing was changed; --yes answers for you".into());
        }
        let fresh = self.exercises.fresh(chosen.lesson, answer.language)?;
        fs::copy(&answer.path, &old).map_err(|error| format!("{copy} cannot be written: {error}"))?;
        exercises::write(&answer.path, &fresh)?;
        self.say(self.fill("{1} is as it was; what you had written is in {2}.", &[&file, &copy]));
        Ok(Exit::Passed)
    }

    /// Asks the user a question. Without a terminal, the answer is no.
    fn confirms(&self, question: &str) -> bool {
        io::stdin().is_terminal() && self.console.ask(question).is_some_and(|it| matches!(it.trim(), "y" | "Y" | "yes"))
    }
}
