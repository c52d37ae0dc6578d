//! The captions of a story, and its cure. Whether their moments come is known only after the run.

use super::{Collector, Locate};
use crate::file::Scenario;
use crate::file::write::as_table;
use crate::reading::diagnostic::{Problem, help_for};
use crate::tables::expect::Limit;
use crate::tables::story::{CaptionTable, Number};

/// No reader follows more, and the page searches the run for each.
const MOST_CAPTIONS: usize = 30;

pub(super) fn captions(file: &Scenario, found: &mut Collector) {
    let Some(story) = &file.story else { return };
    if story.step.is_empty() {
        found.add(&["story", "step"], "the story has no step", "write [[story.step]], and below it say = \"..\"");
    }
    if story.cure.is_none() && !story.cured.is_empty() {
        found.add(&["story", "cured"], "the story has no cure", "name a variant below [story]: cure = \"..\"");
    }
    for (list, captions) in [("step", &story.step), ("cured", &story.cured)] {
        if captions.len() > MOST_CAPTIONS {
            found.add(
                &["story", list],
                format!("there are {} steps", captions.len()),
                format!("keep {MOST_CAPTIONS} at most"),
            );
        }
        for (index, one) in captions.iter().take(MOST_CAPTIONS).enumerate() {
            caption(one, &["story", list, &index.to_string()], found);
        }
    }
}

fn caption(caption: &CaptionTable, place: &[&str], found: &mut Collector) {
    let CaptionTable { say, event, cell, fault, violation, service, when, .. } = caption;
    for (key, text) in [("say", Some(say)), ("event", event.as_ref()), ("cell", cell.as_ref())] {
        if text.is_some_and(|text| text.trim().is_empty()) {
            found.add(&[place, &[key]].concat(), format!("`{key}` is empty"), "write a few words");
        }
    }
    let moments = [event.is_some(), cell.is_some(), fault.is_some(), violation.is_some(), !when.is_empty()];
    if moments.iter().filter(|is_given| **is_given).count() > 1 {
        found.add(
            place,
            "this step has several moments",
            "keep one of `event`, `cell`, `fault`, `violation` and `when`",
        );
    }
    if service.is_some() && when.is_empty() {
        let help = "add such as when = { failed = \"> 50%\" }, or point at it with `look`";
        found.add(&[place, &["service"]].concat(), "nothing is asked of this service", help);
    }
    for (number, bound) in when {
        let (fits, example) = match number {
            Number::Failed | Number::Busy => (matches!(bound.limit, Limit::Share(_) | Limit::Count(0)), "> 50%"),
            Number::P99 => (matches!(bound.limit, Limit::Time(_)), "> 200ms"),
            Number::Requests | Number::Queue | Number::Instances => (matches!(bound.limit, Limit::Count(_)), "> 10"),
        };
        if !fits {
            let (message, help) = (format!("`{bound}` has the wrong unit"), format!("write such as \"{example}\""));
            found.add(&[place, &["when"]].concat(), message, help);
        }
    }
}

/// What is wrong with the cure of a file that has these variants.
pub(crate) fn cure(file: &Scenario, variants: &[(&str, &Scenario)], locate: Locate<'_>) -> Option<Problem> {
    let cure = file.story.as_ref()?.cure.as_deref()?;
    let wrong = |message: String, help: String| Some(Problem::new(locate(&["story", "cure"]), message, help));
    let Some((_, cured)) = variants.iter().find(|(name, _)| *name == cure) else {
        let help = match variants {
            [] => {
                format!("write [variants], and below it \"{cure}\" = {{ .. }} with the settings that mend the system")
            }
            _ => help_for("variants", cure, variants.iter().map(|(name, _)| *name)),
        };
        return wrong(format!("there is no variant \"{cure}\""), help);
    };
    let (before, after) = (as_table(file), as_table(cured));
    let changed = ["seed", "fault", "nemesis"].into_iter().find(|key| before.get(*key) != after.get(*key))?;
    let help = "a cure changes the system and meets the same faults: choose another variant";
    wrong(format!("the variant \"{cure}\" changes `{changed}`"), help.into())
}
