//! Conversations, refusals, and the studies away from their defaults.

use faultlab_edge::twin::Twin;
use faultlab_scenario::Pattern;
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Twin, "src/twin/conversations").check();
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_reason() {
    for (settings, reason) in [
        ("config.qos = 3", "not between 0 and 2"),
        ("config.period = '0s'", "less than 1ms"),
        ("config.inertia = 1.5", "not between 0 and 1"),
        ("operation = [{ at = '0s', client = 'app', ask = 'Desire(3, 20)' }]", "there is no d3"),
        ("operation = [{ at = '0s', client = 'app', ask = 'Save' }]", "saves on request"),
    ] {
        let said = crate::refusal(&Twin, settings);
        assert!(said.contains(reason), "{settings}: {said}");
    }
}

#[test]
fn a_broker_delivers_what_fits_its_queue_and_was_saved() {
    crate::assert_agrees(Twin::models(), "twin-broker-queue", &["sent=70", "queue=50", "before_stop=60"], 1);
}

#[test]
#[ignore = "long"]
fn age_and_error_follow_their_formulas() {
    crate::assert_agrees(Twin::models(), "twin-age-with-loss", &["period=2s", "loss=40%", "delay=3s"], 6);
    crate::assert_agrees(Twin::models(), "twin-age-in-a-queue", &["busy=30%", "service=50ms"], 6);
    crate::assert_agrees(Twin::models(), "twin-kalman", &["process=0.5", "sensor=4", "loss=50%"], 6);
    crate::assert_agrees(Twin::models(), "twin-dead-band", &["band=4"], 12);
}
