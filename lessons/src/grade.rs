//! The grade of an answer: all checks, under seeds that the reader has not seen.

use crate::folder::Folder;
use crate::job::{Finding, Trial};
use crate::part::YOURS;
use crate::syllabus::Kind;
use faultlab_check::Verdict;
use serde::Serialize;

/// Where hidden seeds begin: far from those of `check`.
const HIDDEN: u64 = 1_000_000;

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Grade {
    pub(crate) lesson: &'static str,
    pub(crate) verdict: Verdict,
    /// Of 100: the share of checks that passed.
    pub(crate) score: u32,
    /// By kind of check: how many passed, of how many.
    pub(crate) safety: [u32; 2],
    pub(crate) liveness: [u32; 2],
    pub(crate) cost: [u32; 2],
    pub(crate) runs: u64,
    /// The first thing that went wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) note: Option<String>,
    /// The reader's files that were graded.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) files: Vec<String>,
}

impl Folder {
    /// The trial of each check.
    pub(crate) fn hidden_trials(&self, version: &str) -> Result<Vec<Trial>, String> {
        self.syllabus.check.iter().map(|check| self.trial(check, version, HIDDEN..HIDDEN + check.hidden)).collect()
    }

    /// Has `run` try a version with every check.
    pub fn grade(&self, version: &str, mut run: impl FnMut(Trial) -> Result<Finding, String>) -> Result<Grade, String> {
        let mut grade = Grade::new(self.name());
        for (check, trial) in self.syllabus.check.iter().zip(self.hidden_trials(version)?) {
            let passed = match run(trial) {
                Ok(Finding { verdict, ran, broke }) => {
                    grade.runs += if check.every_order { 0 } else { ran };
                    let what = broke.map_or_else(|| "a limit was reached".into(), |broke| broke.what);
                    grade.spoil(verdict, &format!("{}: {what}", check.name));
                    verdict == Verdict::Pass
                }
                // An interpreter finds only now what a compiler would have found before.
                Err(why) if version == YOURS => {
                    grade.spoil(Verdict::Fail, &why);
                    false
                }
                Err(why) => return Err(why),
            };
            let [passes, all] = grade.of(check.kind);
            (*passes, *all) = (*passes + u32::from(passed), *all + 1);
        }
        let [passed, all] =
            Kind::ALL.map(|kind| *grade.of(kind)).iter().fold([0, 0], |sum, kind| [sum[0] + kind[0], sum[1] + kind[1]]);
        grade.score = passed * 100 / all.max(1);
        Ok(grade)
    }
}

impl Grade {
    pub(crate) fn new(lesson: &'static str) -> Self {
        Self {
            lesson,
            verdict: Verdict::Pass,
            score: 0,
            safety: [0; 2],
            liveness: [0; 2],
            cost: [0; 2],
            runs: 0,
            note: None,
            files: Vec::new(),
        }
    }

    fn of(&mut self, kind: Kind) -> &mut [u32; 2] {
        match kind {
            Kind::Safety => &mut self.safety,
            Kind::Liveness => &mut self.liveness,
            Kind::Cost => &mut self.cost,
        }
    }

    /// Takes a worse verdict, and the first reason for one.
    pub(crate) fn spoil(&mut self, verdict: Verdict, why: &str) {
        if verdict != Verdict::Pass {
            self.note.get_or_insert_with(|| why.split_whitespace().collect::<Vec<_>>().join(" "));
            // A failure is sure, whatever else is unknown.
            self.verdict = if self.verdict == Verdict::Fail { Verdict::Fail } else { verdict };
        }
    }
}
