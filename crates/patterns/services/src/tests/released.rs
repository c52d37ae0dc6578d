//! The settings of version 0.1.0 can still be built field by field, and mean what they did.

use faultlab_core::engine::{Rate, Span};
use faultlab_scenario::{AnyPattern, RunOptions};
use faultlab_services::graph::config::calls::{Breaker, Limit};
use faultlab_services::{Services, graph};

const HEAD: &str = "title = 'A test'\npattern = 'services'\nduration = '1s'\n";

#[test]
fn released_settings_have_no_new_fields() {
    assert_eq!(Breaker { failures: 5, rest: Span::from_secs(5) }, Breaker::default());
    assert_eq!(Limit { rate: Rate::per_second(100), burst: 10 }, Limit::default());
    let graph::config::Config { services, calls: _, zones: _, mesh: _, tracing: _, on_call: _, bug: _ } =
        Default::default();
    assert_eq!(services["service"].places(), 1);
}

#[test]
fn the_released_pattern_runs_like_the_present_one() {
    let services = "[config.services]\nshop = { instances = 2, errors = '20%', calls = [{ to = 'db', breaker = 2 }] }\ndb.limit = '50/s'";
    let text = format!("{HEAD}{services}\n[config.calls]\nretries = 1\neject = 2\nbalancer = 'least'");
    let run = |pattern: &dyn AnyPattern| {
        pattern.load("test.toml", &text).unwrap().run(&RunOptions { seed: Some(1), trace: false }).digest
    };
    assert_eq!(run(&graph::Services), run(&Services));
}

#[test]
fn the_released_pattern_refuses_what_it_cannot_hold() {
    for setting in ["services.shop.cores = 2", "calls.balancer = 'maglev'", "calls.limit = { kind = 'leaky-bucket' }"] {
        let error = graph::Services.load("test.toml", &format!("{HEAD}[config]\n{setting}")).err().unwrap();
        assert!(error.to_string().contains("newer than"), "{error}");
    }
}
