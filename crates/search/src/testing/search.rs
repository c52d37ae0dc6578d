//! From a scenario to its first failure, and from there to a small one that is kept and told.

use super::drive::{self, ASSERTIONS};
use super::outcome::{Broken, Found, Passed, TestFailure};
use super::regressions::{self, Regressions};
use super::{EVENTS, MOST_SEEDS, SEEDS, Test, again, page, repeat};
use crate::explore::outcome::Outcome;
use crate::explore::parallel::{cores, stop_if};
use crate::explore::shrink::{self, Budget, ShrinkError, Shrunk};
use crate::explore::sweep::Sweep;
use crate::explore::tally::Tally;
use crate::explore::varied;
use faultlab_check::exhaustive::replay::FOLLOWED;
use faultlab_check::{NO_PANIC, Verdict, migrate};
use faultlab_scenario::{AnyPattern, AnyScenario, Class, FOUND_BY_TEST, Orders, RunOptions};
use std::ops::Range;
use std::path::{Path, PathBuf};

impl Test {
    /// Runs the plans of `count` seeds, or of as many as a test runs that does not say, and shrinks the first failure.
    pub(super) fn search(
        &self,
        from: u64,
        count: Option<u64>,
        kept: Option<&Regressions>,
    ) -> Result<Passed, TestFailure> {
        let seeds = seeds(from, count.unwrap_or(MOST_SEEDS))?;
        let scenario = self.scenario_of_this_test()?;
        self.know_properties(&*scenario)?;
        repeat::verify(&*scenario, self.shares(), seeds.clone().take(self.repeats as usize))?;
        let sweep = Sweep { scenario: &*scenario, mix: self.shares(), orders: Orders::default(), jobs: cores() };
        let (mut tally, mut failed, mut unknown) = (Tally::default(), None, None);
        let counts = |name: &str| self.counts(name);
        // The first failure ends the sweep; a run that could not be judged is reported only if nothing fails.
        sweep.judge(seeds, count.unwrap_or(MOST_SEEDS), &counts, &mut |outcome| {
            tally.add(&outcome);
            if outcome.violated().any(counts) {
                failed = Some(outcome);
            } else if outcome.verdict == Verdict::Unknown || outcome.unknown.iter().any(|name| counts(name)) {
                unknown.get_or_insert(outcome);
            }
            let is_enough = count.is_none() && tally.verdicts().seeds >= SEEDS && tally.events() >= EVENTS.into();
            stop_if(failed.is_some() || is_enough)
        });
        if let Some(failed) = failed {
            return Err(self.missed(&*scenario, &failed).unwrap_or_else(|| self.tell(&*scenario, &failed, kept)));
        }
        if let Some(doubt) = unknown {
            if let Some(said) = doubt.our_fault {
                return Err(TestFailure::Ours { seed: doubt.seed, class: doubt.class, said });
            }
            if let Some(explained) = self.file.as_ref().and_then(|_| explain_unknown(&*scenario, &doubt)) {
                return Err(TestFailure::Scenario(explained));
            }
            return Err(TestFailure::Unknown { seed: doubt.seed, class: doubt.class, properties: doubt.unknown });
        }
        let seeds = tally.verdicts().seeds;
        if let Some(claim) = tally.never_happened().find(|claim| counts(claim)) {
            return Err(TestFailure::Vacuous { claim: claim.into(), seeds });
        }
        // Actors that check themselves with assertions need no other guarantee, if the test says so.
        if let Some(gap) = tally.gap().filter(|_| self.only != [NO_PANIC.name]) {
            return Err(TestFailure::Scenario(format!("these runs prove too little: {gap}")));
        }
        for note in tally.notes() {
            eprintln!("note in {} of {seeds} seeds: {}", note.seeds, note.text);
        }
        Ok(Passed { seeds: from..from + seeds, events: tally.events() as u64 })
    }

    /// The failure of a seed that has missed an objective and broken no property. It is neither shrunk nor kept, because a
    /// bound is about the whole scenario.
    pub(super) fn missed(&self, scenario: &dyn AnyScenario, outcome: &Outcome) -> Option<TestFailure> {
        let bound =
            outcome.missed.iter().find(|bound| self.counts(&bound.property) && self.broken(outcome).is_none())?;
        Some(TestFailure::Broken(Box::new(Broken {
            found: Found::Now { seed: outcome.seed, class: outcome.class },
            property: bound.property.clone(),
            card: bound.seen.clone(),
            scenario: scenario.draw(outcome.class, Orders::default(), outcome.seed).document().text(&[]),
            file: None,
        })))
    }

    /// What the test says, as text and as values.
    pub(super) fn scenario_of_this_test(&self) -> Result<Box<dyn AnyScenario>, TestFailure> {
        let name = self.file.as_ref().map_or("the test's scenario".into(), |file| file.path.to_string_lossy());
        let refused = |problem: String| TestFailure::Scenario(format!("{name}: {problem}"));
        let said: toml::Table = self.text.parse().map_err(|error: toml::de::Error| refused(error.to_string()))?;
        let mut values = toml::Table::new();
        for (section, value) in &self.values {
            if said.contains_key(*section) || values.contains_key(*section) {
                return Err(refused(format!("`{section}` is said twice: say it in the text or as a value, and once")));
            }
            let value = value.clone().map_err(|error| refused(format!("the value for `{section}`: {error}")))?;
            values.insert((*section).to_owned(), value);
        }
        self.load(&name, &format!("{}\n{values}", self.text))
    }

    /// Reads a scenario of this test's pattern.
    pub(super) fn load(&self, name: &str, text: &str) -> Result<Box<dyn AnyScenario>, TestFailure> {
        let text = self.complete(text).map_err(|error| TestFailure::Scenario(format!("{name}: {error}")))?;
        self.pattern.load(name, &text).map_err(|error| TestFailure::Scenario(error.to_string()))
    }

    /// A property that does not exist would count for nothing, silently. Of two with one name, either could satisfy `must_break`.
    fn know_properties(&self, scenario: &dyn AnyScenario) -> Result<(), TestFailure> {
        let of_pattern = self.pattern.claims();
        let is_taken = |(index, name): &(usize, &&str)| {
            self.own[..*index].contains(name) || of_pattern.iter().any(|claim| claim.name == **name)
        };
        if let Some((_, name)) = self.own.iter().enumerate().find(is_taken) {
            return Err(TestFailure::Scenario(format!(
                "there is a property `{name}` already: give yours another name"
            )));
        }
        if self.only.is_empty() {
            return Ok(());
        }
        let report = scenario.run(&RunOptions::default());
        let mut known: Vec<_> = report.properties.iter().map(|property| property.judged.claim.name).collect();
        known.extend(report.expectations.iter().map(|bound| bound.name.as_str()));
        match self.only.iter().find(|only| !known.iter().any(|property| self.means(only, property))) {
            None => Ok(()),
            Some(only) => {
                let known = known.join(", ");
                Err(TestFailure::Scenario(format!("there is no property `{only}`; the properties are: {known}")))
            }
        }
    }

    /// With what goes without saying here. They stand in front of the text.
    fn complete(&self, text: &str) -> Result<String, toml::de::Error> {
        let table: toml::Table = text.parse()?;
        let mut head = Vec::new();
        if !table.contains_key("title") {
            head.push("title = \"A property test\"".to_owned());
        }
        if !table.contains_key("pattern") {
            head.push(format!("pattern = {:?}", self.pattern.name()));
        }
        if !table.contains_key("duration") {
            head.push("duration = \"5s\"".to_owned());
        }
        // Messages name the lines of a complete file as they are.
        if head.is_empty() && self.file.is_some() {
            return Ok(text.to_owned());
        }
        Ok(head.join("\n") + "\n" + text)
    }

    /// Whether this property counts.
    fn counts(&self, property: &str) -> bool {
        self.only.is_empty()
            || [NO_PANIC.name, ASSERTIONS.name].contains(&property)
            || self.only.iter().any(|only| self.means(only, property))
    }

    /// Whether a name that the test gives, perhaps a former one, means this property.
    pub(super) fn means(&self, name: &str, property: &str) -> bool {
        migrate::means(self.pattern.former_properties(), name, property)
    }

    /// The first property that counts and broke. The author knows the test's own ones best, so these come before the pattern's.
    pub(super) fn broken<'o>(&self, outcome: &'o Outcome) -> Option<&'o str> {
        let counting = || outcome.broken().filter(|property| self.counts(property));
        counting().find(|property| self.own.contains(property)).or_else(|| counting().next())
    }

    /// Plays a failure that was found before.
    pub(super) fn replay(&self, file: PathBuf, text: &str) -> Result<(), TestFailure> {
        let updated = self.with_present_settings(text)?;
        let name = file.display().to_string();
        let scenario = self.load(&name, updated.as_deref().unwrap_or(text)).map_err(|failure| match updated {
            Some(_) => TestFailure::Scenario(format!(
                "{failure}\n{name} was kept under other settings of the test, and does not fit these: delete it"
            )),
            None => failure,
        })?;
        let outcome = Outcome::of(&*scenario, Class::Written, Orders::default(), scenario.seed());
        // The scenario may have become too short for the assertions, unless it was kept because of one.
        let judges = |property: &str| {
            property != ASSERTIONS.name || scenario.violates().iter().any(|violated| violated == property)
        };
        // A schedule no longer fits once its bug is mended.
        let judges = |property: &str| judges(property) && property != FOLLOWED.name;
        let first = || outcome.broken().find(|property| self.counts(property) && judges(property));
        let Some(property) =
            outcome.broken().find(|property| self.own.contains(property) && self.counts(property)).or_else(first)
        else {
            return Ok(());
        };
        let name = page_name(&file);
        Err(TestFailure::Broken(Box::new(Broken {
            found: Found::Before,
            property: property.to_owned(),
            card: card(&*scenario, property, &again(), Some(&name)),
            scenario: text.to_owned(),
            file: Some(Ok(file)),
        })))
    }

    /// Shrinks a failure, keeps it, and tells it.
    fn tell(&self, scenario: &dyn AnyScenario, failed: &Outcome, kept: Option<&Regressions>) -> TestFailure {
        let plan = scenario.draw(failed.class, Orders::default(), failed.seed);
        let property = self.broken(failed).unwrap_or_default();
        let budget = Budget { runs: self.candidates, cancellation: None };
        let shrunk = self.shrink(&*plan, failed, property, budget);
        let mut small = shrunk.as_ref().ok().map(|shrunk| shrunk.document.clone()).unwrap_or_else(|| plan.document());
        let mut comment = vec![format!(
            "{FOUND_BY_TEST}{} under seed {} of class `{}`, and made small.",
            regressions::test_name().unwrap_or_else(|| "of a program".into()),
            failed.seed,
            failed.class
        )];
        comment.extend(self.list_of_fixed_settings());
        let read = self.pattern.load("the shrunk scenario", &small.text(&comment));
        // If the folder cannot be created, `keep` reports that.
        if let Some(file) = &self.file
            && let Some(Ok(folder)) = kept.map(Regressions::create_folder)
        {
            (file.relocate)(&mut small, &folder);
        }
        let text = small.text(&comment);
        let file = kept.map(|kept| kept.keep(property, &text));
        // What is kept is played first when the test is run again.
        let replay = match &file {
            None | Some(Ok(_)) => again(),
            Some(Err(_)) => format!("FAULTLAB_FROM={} FAULTLAB_SEEDS=1 {}", failed.seed, again()),
        };
        let name = file.as_ref().map(|file| page_name(file.as_ref().unwrap_or_else(|(place, _)| place)));
        let shown = read.as_deref().unwrap_or(&*plan);
        let drawn = vec![("Drawn", varied::still_drawn(scenario, &*plan, shown).join(", "))];
        TestFailure::Broken(Box::new(Broken {
            found: Found::Now { seed: failed.seed, class: failed.class },
            property: property.to_owned(),
            card: card_with(shown, property, drawn, &replay, name.as_deref()),
            scenario: text,
            file,
        }))
    }

    /// The search for a smaller failure. If the test drives, what it does must come at the same moments, so runs stay as long as they are.
    /// An assertion such as "the write succeeds in the end" relies on the load, too: without it, it would fail for another reason.
    fn shrink(
        &self,
        plan: &dyn AnyScenario,
        failed: &Outcome,
        property: &str,
        budget: Budget,
    ) -> Result<Shrunk, ShrinkError> {
        let fixed: &[&'static str] = match (self.drives, property == ASSERTIONS.name) {
            (false, _) => &[],
            (true, false) => &["duration"],
            (true, true) => &["duration", "config", "workload", "operation"],
        };
        // A failure under other settings than the test has chosen would be one of another system.
        let settings = self.fixed_settings().into_iter().map(|(section, key)| (section, Some(key)));
        let fixed = fixed.iter().map(|section| (*section, None)).chain(settings);
        let pattern = self.pattern.with_fixed(&plan.document().0, fixed);
        // A scenario of programs refuses the candidates under which a correct program would fail too.
        let stricter = plan.shrinking_pattern();
        let pattern = stricter.as_deref().unwrap_or(&pattern);
        // The search must not slip to another assertion.
        let assertion = failed.first.as_ref().filter(|first| first.property == property && property == ASSERTIONS.name);
        let place = assertion.map_or("", |assertion| drive::place(&assertion.seen));
        let found = shrink::shrink_to(cores(), pattern, plan, (Some(property), place), budget, &mut |_| true);
        found.map(|(shrunk, _)| shrunk)
    }
}

/// Why a run of programs could not be judged. Usually its test has checked nothing, and higher limits would not help.
fn explain_unknown(scenario: &dyn AnyScenario, doubt: &Outcome) -> Option<String> {
    let report = scenario.draw(doubt.class, Orders::default(), doubt.seed).run(&RunOptions::default());
    let reason = doubt.unknown.iter().find_map(|property| report.why_unknown(property))?;
    Some(format!("seed {} of class `{}` could not be judged: {reason}", doubt.seed, doubt.class))
}

/// What the page of a kept failure is called.
pub(super) fn page_name(file: &Path) -> String {
    file.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

/// So many seeds from here on.
fn seeds(from: u64, count: u64) -> Result<Range<u64>, TestFailure> {
    match (count, from.checked_add(count)) {
        (0, _) => Err(TestFailure::Scenario("a test of no seeds tests nothing: choose 1 or more".into())),
        (_, None) => Err(TestFailure::Scenario(format!("FAULTLAB_FROM={from} leaves no room for {count} seeds"))),
        (_, Some(end)) => Ok(from..end),
    }
}

/// Explains how a property broke in a scenario, for readers who did not see the run.
///
/// A failure that is kept has a page of this name, too.
pub(super) fn card(scenario: &dyn AnyScenario, property: &str, replay: &str, page: Option<&str>) -> String {
    card_with(scenario, property, Vec::new(), replay, page)
}

fn card_with(
    scenario: &dyn AnyScenario,
    property: &str,
    facts: Vec<(&'static str, String)>,
    replay: &str,
    page: Option<&str>,
) -> String {
    let report = scenario.run(&RunOptions { trace: true, ..RunOptions::default() });
    let failure = report.failures.iter().find(|failure| failure.property == property);
    let card = failure
        .or(report.failures.first())
        .map(|failure| scenario.card_with(failure, facts, replay))
        .unwrap_or_default();
    card + &page.map(|name| page::line(scenario, &report, name)).unwrap_or_default()
}
