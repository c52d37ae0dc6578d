//! Layouts, refusals and conversations.

use faultlab_physics::spiking::Spiking;
use faultlab_scenario::{AnyPattern, Pattern, RunOptions};
use faultlab_search::testing::conversations::Conversations;

fn file(config: &str) -> String {
    format!("title = 'T'\npattern = 'spiking'\nduration = '40ms'\n[config]\nslowdown = 1\n{config}")
}

/// A free-running core never asks for spikes, so only right routes keep it equal to one core.
#[test]
fn every_mesh_carries_every_spike_once() {
    for (per_core, per_router, reach) in [(100, 4, 100), (15, 1, 100), (9, 1, 7), (11, 2, 20), (3, 3, 0)] {
        let config = format!(
            "neurons = 100\nsync = 'free'\nneurons_per_core = {per_core}\ncores_per_router = {per_router}\nreach = {reach}"
        );
        let report = AnyPattern::load(&Spiking, "test.toml", &file(&config)).unwrap().run(&RunOptions::default());
        assert_eq!(
            report.verdict,
            faultlab_check::Verdict::Pass,
            "{config}: {:?}",
            report.violations().collect::<Vec<_>>()
        );
    }
}

#[test]
fn one_neuron_fires_as_often_as_in_nest() {
    let model = <Spiking as Pattern>::models().iter().find(|model| model.name == "one-neuron").unwrap();
    let count = |case| (model.trial)(&model.at([]).unwrap(), case, 1)[0].as_nanos() / 1_000_000;
    assert_eq!([0, 1, 2].map(count), [19, 41, 97]);
}

#[test]
fn networks_that_cannot_be_are_refused_with_a_reason() {
    for (config, reason) in [
        ("delay = '250us'", "no whole number of steps"),
        ("step = '0s'", "`step` is 0s"),
        ("reset = 20", "never stop firing"),
        ("neurons_per_core = 1", "1250 cores"),
        ("core_shares = [1, 0]", "a share of 0"),
    ] {
        let error = AnyPattern::load(&Spiking, "test.toml", &file(config)).map(|_| ()).unwrap_err();
        assert!(format!("{error:?}").contains(reason), "{config}: {error:?}");
    }
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Spiking, "src/spiking/conversations").check();
}
