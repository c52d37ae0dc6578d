//! A test that is tested: a reader's own property, graded by the mistakes that it finds.
//!
//! A lesson may leave a property to its reader, and let `[config] judge` say whose property judges a run. A check that lists what
//! it `catches` then runs other versions in place of the reader's, and the reader's property judges them. It must hold for the
//! reference, and break for each version with a mistake. The first that gets away is shown by the lesson's own properties.

use crate::Lesson;
use crate::job::{Broke, Finding, Scene, Trial};
use crate::part::REFERENCE;
use faultlab_check::Verdict;
use serde::{Deserialize, Serialize};

/// A version with a mistake that a property must find.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Culprit {
    pub name: String,
    /// What it does wrong.
    pub about: String,
}

impl Trial {
    /// Lets the property of the version in question judge the reference and all culprits.
    pub(crate) fn hunt(&self, lesson: &Lesson) -> Result<Finding, String> {
        let mut finding = self.judged(REFERENCE).run_seeds(lesson)?;
        if let Some(broke) = &mut finding.broke {
            let alarm = "A false alarm: this is the reference, and nothing is wrong with it.";
            broke.story = format!("{alarm}\n\n{}", broke.story).into();
            broke.again = None;
        }
        for culprit in &self.catches {
            if finding.verdict != Verdict::Pass {
                break;
            }
            let found = Self { page: None, ..self.judged(&culprit.name) }.run_seeds(lesson)?;
            finding.ran += found.ran;
            (finding.verdict, finding.broke) = match found.verdict {
                Verdict::Fail => continue,
                Verdict::Unknown => (Verdict::Unknown, found.broke),
                Verdict::Pass => (Verdict::Fail, Some(self.got_away(culprit, found.ran, lesson)?)),
            };
        }
        Ok(finding)
    }

    /// The same seeds with another version, judged by the property of the one in question.
    fn judged(&self, version: &str) -> Self {
        let scene = Scene { version: version.to_owned(), ..self.scene.clone() };
        Self { scene, judge: Some(self.scene.version.clone()), ..self.clone() }
    }

    /// What a culprit does that the property did not see.
    fn got_away(&self, culprit: &Culprit, ran: u64, lesson: &Lesson) -> Result<Broke, String> {
        let Culprit { name, about } = culprit;
        let scene = Scene { version: name.clone(), ..self.scene.clone() };
        let shown = Self { scene, ..self.clone() }.run_seeds(lesson)?.broke;
        let shown = shown.ok_or_else(|| format!("{}: `{name}` does nothing wrong in it", self.scene.name))?;
        let story = format!(
            "`{name}` got away: it {about}.\nYour property held in all {ran} runs. This is one that it should have refused:\n\n{}",
            shown.story
        );
        Ok(Broke { what: name.clone(), story: story.into(), again: Some(name.clone()), ..shown })
    }
}
