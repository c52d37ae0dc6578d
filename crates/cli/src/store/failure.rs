//! A run that has failed: shrunk, told in Raft's terms, and with the advice for its mistake.

use super::check::{Checker, SCENARIO, folder_of, save};

use crate::layout::{FACT, fact, wrapped};
use crate::output::{self, BAD, BOLD, DIM, styled};
use crate::{Exit, Result, progress, text};
use faultlab_core::engine::Time;
use faultlab_ops::Loaded;
use faultlab_ops::store::{Diagnosis, Event, Stage};

/// The most lines of a story, and how many of them may be routine.
const MOST_LINES: usize = 24;
const MOST_ROUTINE: usize = 8;

impl Checker<'_> {
    pub(super) fn tell(&self, stage: &Stage, loaded: &Loaded) -> Result {
        let words = self.words;
        let Diagnosis { plan, report, violated_at, mistake, seen, story, servers, log } =
            Diagnosis::of(loaded, self.shrinks.then(|| progress::counting_runs(None)).as_mut());
        let seen = seen.or_else(|| text::doubt(&report)).unwrap_or_else(|| "it does not repeat".into());
        let mut out = told(&story);
        out.extend(servers.iter().map(|(name, parts)| fact(name, &wrapped(&parts.join(", "), FACT))));
        out.extend((!servers.is_empty()).then_some('\n'));
        out += &fact(&words.tr("Seen"), &wrapped(&seen, FACT));
        out += &fact(&words.tr("Its log"), &log.join(&format!("\n{FACT}")));
        out += &fact(&words.tr("Mistake"), &styled(BAD, &mistake));
        for paragraph in self.track.advice(&mistake, words) {
            out += &format!("{FACT}{}\n", wrapped(&paragraph, FACT));
        }
        out += &fact(&words.tr("Note"), &wrapped(&Vec::from_iter(report.stats.note_texts()).join("; "), FACT));
        output::result(&(out + "\n"))?;

        let folder = folder_of(stage);
        let page = save(self.cx, &*plan, &folder, violated_at.unwrap_or(Time::ZERO))?;
        let pointers = [
            (words.tr("Page"), page),
            (words.tr("Messages"), folder.join("story.txt").display().to_string()),
            (words.tr("Replay"), text::replay(self.cx, &folder.join(SCENARIO), "")),
            (words.tr("Hint"), format!("faultlab store hint {}", stage.name)),
        ];
        output::result(&pointers.map(|(name, text)| fact(&name, &text)).concat())?;
        Ok(if violated_at.is_some() { Exit::Violated } else { Exit::Unknown })
    }
}

/// The last events of a story, with few of the routine ones.
fn told(story: &[Event]) -> String {
    let recent = story.len().saturating_sub(MOST_ROUTINE);
    let line = |Event { time, text, is_fault, .. }: &Event| {
        let millis = time.as_nanos() / 1_000_000;
        let text = if *is_fault { &styled(BOLD, text) } else { text };
        format!("{}  {text}\n", styled(DIM, &format!("{:>6}.{:03}", millis / 1_000, millis % 1_000)))
    };
    let told: Vec<String> =
        story[..recent].iter().filter(|event| !event.is_routine).chain(&story[recent..]).map(line).collect();
    match told.len().saturating_sub(MOST_LINES) {
        _ if told.is_empty() => String::new(),
        0 => told.concat() + "\n",
        earlier => format!("{FACT}({earlier} earlier events)\n{}\n", told[earlier..].concat()),
    }
}
