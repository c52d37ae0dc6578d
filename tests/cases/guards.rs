//! Tests of the runner: a false fact and a mistake in a case must fail.

use crate::case::{Case, Files};
use crate::fact;
use libtest_mimic::Trial;
use serde_json::json;

pub(crate) fn trials() -> Vec<Trial> {
    let tests: [(&str, fn()); 2] = [
        ("runner/only-true-facts-hold", only_true_facts_hold),
        ("runner/a-mistake-in-a-case-fails-it", a_mistake_in_a_case_fails_it),
    ];
    let trial = |(name, test): (&str, fn())| {
        Trial::test(name, move || {
            test();
            Ok(())
        })
    };
    tests.map(trial).into()
}

fn only_true_facts_hold() {
    let result = json!({
        "rows": [{ "name": "zone 1", "lost": 5, "cure": null }, { "name": "db", "lost": 9 }],
        "notes": ["one\n two", "three"],
    });
    for (holds, fails) in [
        ("rows[name=zone 1].lost is 5", "rows[name=db].lost is 5"),
        ("rows[-1].lost is not 5", "rows[0].lost is not 5"),
        ("rows.*.lost is [5, 9]", "rows.*.lost is [9, 5]"),
        ("rows[0].lost between [5, 5.5]", "rows[1].lost between [5, 8.5]"),
        ("rows[1].lost between [9, 9]", "rows[0].lost between [6, 9]"),
        ("rows[0].lost >= 5", "rows[0].lost > 5"),
        ("rows[0].lost <= 5", "rows[0].lost < 5"),
        ("rows[0].lost < @rows[1].lost", "rows[0].lost is not @rows[2]"),
        ("rows counts 2", "rows[0] counts 2"),
        ("rows has { name = 'db', lost = 9 }", "rows has { name = 'db', lost = 5 }"),
        ("** lacks { lost = 7 }", "** lacks { lost = 9 }"),
        ("rows[0].cure is absent", "rows[0].lost is absent"),
        ("rows[0].lost is present", "rows[0].cure is present"),
        ("notes mentions ['one two', 'two']", "notes mentions ['one', 'three']"),
        ("notes omits 'four'", "notes omits 'three'"),
        ("notes[0] mentions in order ['one', 'two']", "notes[0] mentions in order ['two', 'one']"),
        // Mistakes in a fact.
        ("rows[name=web] is absent", "rows[name=web].lost is absent"),
        ("rows lacks 1", "row lacks 1"),
        ("rows[0].lost > 1", "rows[0].name > 1"),
        ("rows[0] lacks { a = 1 }", "rows[0] lacks 'a'"),
        ("notes mentions ['one']", "notes mentions []"),
        ("rows[1].name is 'db'", "rows[1].name is db"),
        ("rows[1].lost is 9", "rows[1].lost equals 9"),
    ] {
        fact::check(holds, &result).unwrap_or_else(|error| panic!("{holds}: {error}"));
        assert!(fact::check(fails, &result).is_err(), "{fails}");
    }
}

fn a_mistake_in_a_case_fails_it() {
    let files = Files::from([("a.yml".to_owned(), "services: {web: {image: a}}".to_owned())]);
    let check = |text: &str| Case::parse(text).and_then(|case| case.check(&files)).map_err(|error| error.to_string());
    let good = "why = ''\ncommand = 'import a.yml'\nfacts = ['config is present']\n[[variant]]\n";
    assert_eq!(check(good), Ok(()));
    for (old, new, named) in [
        ("facts", "fact", "`fact`"),
        ("why = ''", "", "`why`"),
        ("why", "ignore = 'broken'\nwhy", "`ignore`"),
        ("'config is present'", "", "no facts"),
        ("config is", "conifg is", "matches nothing"),
        ("a.yml", "b.yml", "b.yml"),
        ("a.yml", "a.yml --cures 0", "--cures"),
        ("]]\n", "]]\nfact = []", "`fact`"),
        ("]]\n", "]]\nappend.'b.yml' = 'x'", "b.yml"),
        ("]]\n", "]]\nreplace.'a.yml' = [['db', 'x']]", "`db`"),
        ("]]\n", "]]\n[[variant]]\nfacts = ['config is absent']", "variant 2"),
        ("present']\n[[variant]]", "absent']\n[[variant]]\nwrite.'a.yml' = '['", "refused"),
    ] {
        let error = check(&good.replacen(old, new, 1)).expect_err(new);
        assert!(error.contains(named), "{new}: {error}");
    }
}
