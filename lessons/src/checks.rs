//! A lesson's checks in their order, up to the first that fails. The command and the lesson's page in the book both use this.

use crate::folder::Folder;
use crate::generated::GENERATED;
use crate::job::{Broke, Finding, Trial};
use crate::language::Language;
use crate::part::YOURS;
use crate::syllabus::{Advice, Check};
use faultlab_check::Verdict;
use faultlab_core::engine::Text;
use faultlab_scenario::Class;

/// The first check that an answer does not pass.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure<'a> {
    pub check: &'a Check,
    /// What broke; none if the run was stopped.
    pub broke: Option<Broke>,
    pub advice: Option<Advice>,
}

impl Failure<'_> {
    /// The name of what fails. Hints begin anew when it changes.
    pub fn name(&self) -> &str {
        self.advice.as_ref().map_or(&self.check.name, |advice| &advice.name)
    }

    /// The version with which `lab run` shows the failure again. Only a scenario as it is written runs again from its name and its seed.
    pub fn again(&self) -> Option<&str> {
        self.broke.as_ref()?.again.as_deref().filter(|_| self.check.class == Class::Written)
    }

    /// Whether a run of a scenario broke. An answer that throws or hangs has ended none.
    pub fn is_run(&self) -> bool {
        self.broke.as_ref().is_some_and(|broke| broke.again.is_some() || self.check.every_order)
    }

    /// Whether a case broke. Its story is prose, and that of a run has columns.
    pub fn is_case(&self) -> bool {
        self.broke.as_ref().is_some_and(|broke| self.check.cases.contains(&broke.what))
    }
}

impl Folder {
    /// Has `run` try the reader's answer, and tells `passed` of each check that passes, with how much was tried: `3 cases`.
    ///
    /// # Errors
    /// If the answer cannot be loaded, or the lesson has a mistake.
    pub fn run_checks(
        &self,
        mut run: impl FnMut(Trial) -> Result<Finding, String>,
        mut passed: impl FnMut(&Check, Text),
    ) -> Result<Option<Failure<'_>>, String> {
        for check in &self.syllabus.check {
            let Finding { verdict, ran, broke } = run(self.trial(check, YOURS, 0..check.seeds)?)?;
            if verdict != Verdict::Pass {
                let advice = broke.as_ref().and_then(|broke| self.any_advice(check, broke));
                return Ok(Some(Failure { check, broke, advice }));
            }
            passed(check, check.counted(ran));
        }
        Ok(None)
    }

    /// Whether the advice for a case is that of its usual mistakes, although the answer has given another wrong result.
    pub fn is_guess(&self, failure: &Failure<'_>) -> bool {
        let Some(broke) = failure.broke.as_ref().filter(|_| failure.is_case()) else { return false };
        let is_for_any_result = failure.advice.as_ref().is_some_and(|advice| advice.yours.is_empty());
        let mut usual = self.mistakes();
        usual.retain(|it| it.name == failure.name() || broke.what != GENERATED && it.case == Some(&broke.what));
        is_for_any_result && !usual.is_empty() && !usual.iter().any(|mistake| self.is_alike(mistake, broke))
    }

    /// A run in which an answer does harm, after a case has refused it. The checks come in the order of their ideas, so the first
    /// that fails is the simplest, unless the lesson knows the mistake and names another.
    pub fn find_harm(
        &self,
        refused: &Failure<'_>,
        mut run: impl FnMut(Trial) -> Result<Finding, String>,
    ) -> Option<Failure<'_>> {
        let mistake = self.mistakes().into_iter().find(|mistake| mistake.name == refused.name());
        let is_named = |check: &&Check| mistake.and_then(|it| it.fails).is_some_and(|(name, _)| name == check.name);
        // The checks before the refusal have passed.
        let later = self.syllabus.check.iter().skip_while(|check| check.name != refused.check.name);
        let (named, others): (Vec<&Check>, Vec<&Check>) =
            later.filter(|check| check.cases.is_empty()).partition(is_named);
        // These two kinds take long, and the reader waits.
        let others = others.into_iter().filter(|check| !check.every_order && check.catches.is_empty());
        for check in named.into_iter().chain(others) {
            let Finding { verdict, ran, broke } = self.trial(check, YOURS, 0..check.seeds).and_then(&mut run).ok()?;
            // An answer that throws or hangs ends no run, and the reader has a mistake to mend first.
            if ran == 0 {
                return None;
            }
            if verdict == Verdict::Fail {
                return Some(Failure { check, broke, advice: None });
            }
        }
        None
    }

    /// The smallest input for which an answer is wrong, after a run has refused it. None while a later function fails its chosen
    /// cases: the reader may not have written it yet.
    pub fn find_input(
        &self,
        refused: &Failure<'_>,
        mut run: impl FnMut(Trial) -> Result<Finding, String>,
    ) -> Option<Failure<'_>> {
        let later = self.syllabus.check.iter().skip_while(|check| check.name != refused.check.name);
        for check in later.filter(|check| !check.cases.is_empty()) {
            if let Some(broke) = self.trial(check, YOURS, 0..0).and_then(&mut run).ok()?.broke {
                let advice = self.advice(check, &broke).filter(|advice| advice.name != GENERATED);
                return (broke.what == GENERATED).then_some(Failure { check, broke: Some(broke), advice });
            }
        }
        None
    }

    /// A text of the lesson, with the names that a language has.
    pub fn respell_in(&self, language: Language, text: &str) -> String {
        let parts = self.lesson.exercises().into_iter().filter_map(|lesson| lesson.part);
        let interfaces: Vec<_> = parts.map(|part| part.interface()).collect();
        language.respell(text, &interfaces)
    }

    /// The story of a case, with the values and the fields that a language has.
    pub fn values_in(&self, language: Language, story: &Text) -> Text {
        let types = self.lesson.part.map(|part| part.interface().types()).unwrap_or_default();
        story.map_values(&|value| match value {
            "None" => language.nothing().into(),
            _ => language.fields(&language.values(value), &types),
        })
    }
}
