//! The terms of a challenge, and the grade of an answer.

use super::request::Source;
use super::source::NAME;
use super::with_templates;
use super::{Progress, Simulator};
use crate::api::challenge::Challenge;
use crate::api::refusal::{Refusal, Result};
use serde_json::json;

impl Simulator<'_> {
    pub(super) fn challenge(&self, file: &str, answer: Option<&str>, progress: Progress<'_>) -> Result {
        if file.len().max(answer.map_or(0, str::len)) > self.limits.bytes {
            let message = format!("the text is larger than {} KiB", self.limits.bytes >> 10);
            return Err(Refusal::new(message, "start the challenge again"));
        }
        let challenge = Challenge::read("challenge.toml", file).map_err(|error| Refusal::of(file, &error))?;
        // The challenge comes with the request, so its scenario is checked like any other source.
        let start = challenge.start();
        self.load(&Source { text: start.clone(), variant: None, set: Vec::new(), seed: None, class: None }, &[])?;
        let Some(answer) = answer else {
            let brief = challenge.brief(self.patterns).map_err(|error| Refusal::of(&start, &error))?;
            return Ok(with_templates(&brief, &brief.budget));
        };
        // Part of a grade is worth nothing, so the caller hears of each run but cannot end the grading.
        let mut before_run = |seed: u64| {
            progress(&json!({ "seed": seed }).to_string());
        };
        let grade = challenge.grade(self.patterns, NAME, answer, &mut before_run);
        let grade = grade.map_err(|error| Refusal::of(answer, &error))?;
        Ok(with_templates(&grade, grade.goals.iter().map(|goal| &goal.actual).chain([&grade.headline])))
    }
}
