//! What a test names stays as it is, in a shrunk failure and in a kept one.

use faultlab::against::lock::*;
use faultlab::testing::TestFailure;

fn counting(scenario: &str) -> Test {
    Test::of(&Lock).scenario(scenario).seeds(50).always("counts", "Each write adds one", |world: &World<Msg>| {
        ensure!(world.storage().number == world.storage().writes);
        Ok(())
    })
}

#[test]
fn shrinking_keeps_them() {
    let scenario = "config.fencing = false\nworkload.clients = 7\nnetwork.latency = '3ms'";
    let broken = counting(scenario).must_break("counts");
    for setting in ["fencing = false", "clients = 7", "latency = \"3ms\""] {
        assert!(broken.scenario.contains(setting), "{}", broken.scenario);
    }
}

#[test]
fn a_regression_follows_a_setting_that_is_mended_or_removed() {
    let folder = tempfile::tempdir().unwrap();
    let run = |scenario: &str| counting(scenario).regressions(folder.path()).run();
    assert!(run("config.fencing = false").is_err());
    assert!(run("config.fencing = false").unwrap_err().to_string().contains("found before"));
    run("config.fencing = true").unwrap();
    run("").unwrap();
}

#[test]
fn the_name_of_a_built_in_property_is_refused() {
    let result = counting("").always("tokens-ascend", "", |_: &World<Msg>| Ok(())).run();
    assert!(matches!(result, Err(TestFailure::Scenario(text)) if text.contains("another name")));
}
