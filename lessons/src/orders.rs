//! A check in every order: a model checker runs the reader's part, within the bounds of the scenario's `[check]` table.

use crate::job::{Finding, Trial};
use crate::{Lesson, answer};
use faultlab_check::Verdict;
use faultlab_check::exhaustive::{Coverage, Ending, Options};

/// Where a search gives up: many times the states of any reference.
const STATES: u64 = 1_000_000;

impl Trial {
    /// Visits all states, and tells the shortest run that breaks a property.
    pub(crate) fn try_every_order(&self, lesson: &Lesson) -> Result<Finding, String> {
        let scenario = self.scene.load(lesson, None)?;
        answer::begin(&format!("the scenario {} in every order", self.scene.name));
        // An answer in another language is connected to this thread only, and a browser has no other.
        let mut options = Options::default();
        options.jobs = 1;
        let report = scenario.check(&options, &mut |progress| progress.states < STATES);
        let report = report.map_err(|error| error.to_string())?;
        let ran = report.explored.progress.states;
        let Some(found) = report.counterexample else {
            // These checks are about safety. Earlier ones have refused a version that does nothing.
            let decided = report.explored.properties.iter().all(|(_, coverage)| *coverage != Coverage::Undecided);
            let verdict =
                if decided && report.explored.ending == Ending::Complete { Verdict::Pass } else { Verdict::Unknown };
            return Ok(Finding { verdict, ran, broke: None });
        };
        let run = lesson.pattern.load("the counterexample", &found.document.text(&[]));
        let mut broke = self.tell(lesson, run.map_err(|error| error.to_string())?, scenario.seed());
        broke.story = format!("The shortest order that fails\n{found}\n{}", broke.story).into();
        broke.again = None;
        Ok(Finding { verdict: Verdict::Fail, ran, broke: Some(broke) })
    }
}
