//! The control plane and its operator: message by message, under drawn faults, and counted.

use faultlab_operations::operator::ControlPlane;
use faultlab_scenario::Pattern;
use faultlab_scenario::study::Values;
use faultlab_search::testing::Test;
use faultlab_search::testing::conversations::Conversations;

/// One situation each, message by message.
#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&ControlPlane, "src/operator/conversations").check();
}

/// With so short a memory, whoever misses something must list everything again.
#[test]
fn who_misses_a_change_lists_again_and_loses_nothing() {
    Test::of(&ControlPlane).scenario("duration = '10s'\n[config]\nhistory = 2").seeds(20).check();
}

#[test]
fn an_operator_writes_and_retries_as_often_as_the_formulas_say() {
    for name in ["operator-writes", "operator-retries"] {
        let model = ControlPlane::models().iter().find(|model| model.name == name).unwrap();
        let values = Values::of(model.parameters);
        for (case, prediction) in (model.cases)(&values).iter().enumerate() {
            let measured: Vec<f64> =
                (model.trial)(&values, case, 1).iter().map(|count| count.as_nanos() as f64 / 1e6).collect();
            assert_eq!(measured, [prediction.published[0].value], "{name}: {}", prediction.case);
        }
    }
}
