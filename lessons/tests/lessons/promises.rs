//! What every lesson promises: the reference passes, every mistake is refused where it says, and gets its own advice.

use crate::{exercises, lessons};
use faultlab_check::Verdict;
use faultlab_lessons::cases::Cases;
use faultlab_lessons::folder::Folder;
use faultlab_lessons::generated::GENERATED;
use faultlab_lessons::job::Broke;
use faultlab_lessons::part::REFERENCE;
use faultlab_lessons::syllabus::Check;
use std::collections::BTreeSet;

/// The first check that a version fails, of those with cases or of those with runs, and what breaks in it.
fn first_failure<'a>(folder: &'a Folder, version: &str, cases: bool) -> Option<(&'a Check, Broke)> {
    folder.syllabus.check.iter().filter(|check| check.cases.is_empty() != cases).find_map(|check| {
        let finding = folder.trial(check, version, 0..check.seeds).and_then(|trial| trial.run(folder.lesson));
        let finding = finding.unwrap_or_else(|error| panic!("{} {}: {error}", folder.name(), check.name));
        let unknown = || Broke { seed: 0, what: "a limit".into(), story: "".into(), again: None };
        (finding.verdict != Verdict::Pass).then(|| (check, finding.broke.unwrap_or_else(unknown)))
    })
}

/// What breaks in one check. A mistake that a case refuses anyway may need as many seeds as a grade has.
fn failure_in<'a>(folder: &'a Folder, version: &str, check: &str) -> Option<(&'a Check, Broke)> {
    let check = folder.syllabus.check.iter().find(|known| known.name == check)?;
    let trial = folder.trial(check, version, 0..check.seeds.max(check.hidden)).unwrap();
    Some((check, trial.run(folder.lesson).unwrap().broke?))
}

#[test]
fn references_pass_under_all_seeds() {
    for folder in lessons() {
        for check in &folder.syllabus.check {
            let has_seeds = check.cases.is_empty() && !check.every_order;
            assert!(!has_seeds || check.seeds.min(check.hidden) > 0, "{} {}: no seeds", folder.name(), check.name);
            let hidden = has_seeds.then_some(1_000_000..1_000_000 + check.hidden);
            for seeds in std::iter::once(0..check.seeds).chain(hidden) {
                let finding = folder.trial(check, REFERENCE, seeds).and_then(|trial| trial.run(folder.lesson));
                let finding = finding.unwrap_or_else(|error| panic!("{} {}: {error}", folder.name(), check.name));
                let story = finding.broke.map(|broke| broke.story).unwrap_or_default();
                assert_eq!(finding.verdict, Verdict::Pass, "{} {}\n{story}", folder.name(), check.name);
            }
        }
    }
}

#[test]
fn mistakes_are_refused_where_they_say_and_get_their_advice() {
    let mut missed = Vec::new();
    for folder in exercises() {
        let mistakes = folder.mistakes();
        let naive = mistakes.iter().find(|mistake| mistake.name == "naive");
        assert!(naive.is_some_and(|naive| naive.fails.is_some()), "{}: no `naive` that fails a run", folder.name());
        assert!(mistakes.len() >= 5, "{}: fewer than five mistakes", folder.name());
        for mistake in mistakes {
            let mut miss = |what: String| missed.push(format!("{} {}: {what}", folder.name(), mistake.name));
            // Generated inputs come last, so a run may find the mistake before them.
            let is_found_earlier = |(_, broke): &(_, Broke)| broke.what == GENERATED && mistake.case.is_none();
            let case = first_failure(&folder, mistake.name, true).filter(|case| !is_found_earlier(case));
            if case.as_ref().map(|(_, broke)| broke.what.as_str()) != mistake.case {
                miss(format!("its first case is {:?}", case.as_ref().map(|(_, broke)| (&broke.what, &broke.story))));
            }
            let run = match (&case, mistake.fails) {
                (None, _) => first_failure(&folder, mistake.name, false),
                (Some(_), fails) => fails.and_then(|(check, _)| failure_in(&folder, mistake.name, check)),
            };
            let fails = run.as_ref().map(|(check, broke)| (check.name.as_str(), broke.what.as_str()));
            if fails != mistake.fails {
                miss(format!("it fails {fails:?}"));
            }
            let advice = case.or(run).and_then(|(check, broke)| folder.advice(check, &broke)).map(|advice| advice.name);
            if advice.is_none() || mistake.look.is_some() && advice.as_deref() != Some(mistake.name) {
                miss(format!("it gets the advice {advice:?}"));
            }
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn every_case_has_a_check_and_advice() {
    for folder in exercises() {
        let (name, part) = (folder.name(), folder.lesson.part.unwrap());
        let mut cases = Cases::default();
        part.try_cases(part.find(REFERENCE).unwrap(), &mut cases);
        assert_eq!(cases.miss, None, "{name}");
        let mut unchecked: BTreeSet<&str> = cases.tried.into_iter().collect();
        for check in &folder.syllabus.check {
            for case in &check.cases {
                assert!(unchecked.remove(case.as_str()), "{name}: no case `{case}`, or two checks have it");
                let broke = Broke { seed: 0, what: case.clone(), story: "".into(), again: None };
                assert!(folder.advice(check, &broke).is_some(), "{name}: no mistake has advice for the case {case}");
            }
        }
        assert!(unchecked.is_empty(), "{name}: no check has {unchecked:?}");
        let listed = folder.syllabus.advice.iter().map(|advice| (advice.name.as_str(), advice.hints.len()));
        let own = folder.mistakes().into_iter().filter(|it| it.look.is_some()).map(|it| (it.name, it.hints.len()));
        let mut names = BTreeSet::new();
        for (advice, hints) in listed.chain(own) {
            assert!(hints >= 3, "{name}: {advice} has no three hints");
            assert!(names.insert(advice), "{name}: two pieces of advice are called {advice}");
        }
    }
}

#[test]
fn questions_have_one_right_choice() {
    for folder in lessons() {
        for question in &folder.syllabus.question {
            let answer = folder.answer(question).unwrap_or_else(|error| panic!("{}: {error}", folder.name()));
            let right = question.choices.iter().filter(|choice| question.accepts(choice, &answer)).count();
            assert_eq!(right, 1, "{}: {answer} is not one of the choices: {}", folder.name(), question.asks);
        }
    }
}
