//! Chinese names in `explain`, and `--lang zh-CN`.

use crate::support::{Place, code};

fn has_chinese(text: &str) -> bool {
    text.contains(|letter| ('\u{4e00}'..='\u{9fff}').contains(&letter))
}

#[test]
fn a_chinese_name_finds_its_page_and_the_option_chooses_the_language() {
    let place = Place::new();
    let english = place.run(&["explain", "熔断"]).exits(code::PASSED);
    assert_eq!(english.out, place.run(&["explain", "breaker"]).out);
    assert!(english.err.contains("--lang zh-CN"), "{}", english.err);

    let chinese = place.run(&["explain", "熔断", "--lang", "zh-CN"]).exits(code::PASSED).out;
    assert!(chinese.starts_with("熔断") && chinese.contains("faultlab run services/slow_calls"), "{chinese}");
    assert_eq!(place.run_with(&["explain", "breaker"], &[("FAULTLAB_LANG", "zh_CN")]).out, chinese);

    for (question, page) in [
        ("脑裂", "failover"),
        ("半开", "circuit-breaker"),
        ("服务一直起不来", "stays-down"),
        ("用户被重复扣款了怎么办", "charged-twice"),
    ] {
        let found = place.run(&["explain", question]).exits(code::PASSED).out;
        assert!(found.contains(page), "{question}: {found}");
    }
}

#[test]
fn a_subject_without_a_page_is_not_answered_by_one_that_shares_two_characters() {
    let place = Place::new();
    let said = |question| place.run(&["explain", question]).exits(code::PASSED).out;
    assert!(said("读写分离").starts_with("Read replicas"), "{}", said("读写分离"));
    assert!(said("事件溯源").starts_with("No page or symptom matches"), "{}", said("事件溯源"));
    place.run(&["explain", "事件溯源", "--json"]).exits(code::BAD_INPUT);
}

#[test]
fn output_for_scripts_stays_in_english() {
    let place = Place::new();
    let english = place.run(&["explain", "熔断", "--json"]).exits(code::PASSED);
    assert_eq!(place.run(&["explain", "熔断", "--json", "--lang", "zh-CN"]).out, english.out);
    assert_eq!(english.err, "");
}

#[test]
fn another_language_is_refused_with_the_choices() {
    let place = Place::new();
    assert!(place.run(&["explain", "raft", "--lang", "fr"]).exits(code::BAD_INPUT).err.contains("`en` or `zh-CN`"));
    assert!(place.run_with(&["lab"], &[("FAULTLAB_LANG", "fr")]).exits(code::BAD_INPUT).err.contains("FAULTLAB_LANG"));
    assert!(place.run(&["lab", "start", "ping", "--lang", "go"]).exits(code::BAD_INPUT).err.contains("--language"));
}

#[test]
#[ignore = "needs Python"]
fn the_lab_gives_its_texts_in_chinese_and_remembers_that() {
    let place = Place::new();
    let started = place.run(&["lab", "start", "rate-limiting", "--language", "python", "--lang", "zh-CN"]);
    assert!(started.exits(code::VIOLATED).out.starts_with("限流"));
    assert!(has_chinese(&place.read("exercises/rate-limiting.zh-CN.md")));
    assert!(place.read("exercises/rate-limiting.py").contains("原地修改 `bucket`"));
    let hint = place.run(&["lab", "hint"]).exits(code::PASSED).out;
    assert!(hint.lines().filter(|line| !line.is_empty()).all(has_chinese), "{hint}");
    assert!(!has_chinese(&place.run(&["lab", "hint", "--lang", "en"]).out));
}

#[test]
fn a_page_carries_the_chinese_of_its_own_run() {
    let place = Place::new();
    place.run(&["run", "lock/stories/two_holders", "--lang", "zh-CN"]).exits(code::PASSED);
    let page = place.read(place.tree().iter().find(|file| file.ends_with("two_holders/report.html")).unwrap());
    assert!(page.contains("<html lang=\"zh-CN\">"));
    // A button, a role, a caption, a sentence of the pattern and a cause, each before its translation.
    for english in
        ["Apply the cure", "storage", "prepares to write 1.", "so an addition is lost.", "its lease has ended"]
    {
        let key = format!("{english}\",\"");
        let mut translations = page.split(&key).skip(1).filter_map(|rest| rest.split('"').next());
        assert!(translations.any(has_chinese), "{english}");
    }
    assert!(!page.contains("becomes the leader for term"));
}
