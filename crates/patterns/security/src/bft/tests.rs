//! Tendermint's published numbers, its refusals, and its single steps.

use crate::{assert_agrees, predicted, refusal};
use faultlab_search::testing::conversations::Conversations;
use faultlab_security::bft::validator_set::ValidatorSet;
use faultlab_security::bft::{Bft, Config};

#[test]
fn formulas_give_the_known_numbers() {
    assert_eq!(predicted(&Bft, "bft-height", &[]), [150.0, 27.0]);
    assert_eq!(predicted(&Bft, "bft-height", &["validators=100"])[1], 19_899.0);
    assert_eq!(predicted(&Bft, "bft-dead-proposers", &[]), [4_250.0, 9_350.0, 15_450.0]);
    assert_eq!(predicted(&Bft, "bft-twins", &[]), [0.0, 6.0, 8.0]);
}

#[test]
fn runs_agree_with_the_formulas() {
    assert_agrees(&Bft, "bft-height", &["validators=9", "latency=7ms"], 1);
    assert_agrees(&Bft, "bft-dead-proposers", &["propose=800ms", "delta=70ms"], 1);
    assert_agrees(&Bft, "bft-twins", &[], 1);
    assert_agrees(&Bft, "bft-twins", &["validators=5"], 1);
}

#[test]
fn validators_propose_in_proportion_to_their_power() {
    let config: Config = toml::from_str("validators = 3\npowers = [3, 2]").unwrap();
    let set = ValidatorSet::new(&config);
    let proposers: Vec<_> = (0..7).map(|round| set.proposer(1, round).0).collect();
    assert_eq!(proposers, [0, 1, 0, 2, 1, 0, 0]);
}

#[test]
fn impossible_validator_sets_are_refused() {
    for (settings, cause) in [
        ("twins = 5", "each twin copies the key of a validator"),
        ("twins = 4", "no honest chain"),
        ("twins = 2\nsilent = 3", "more than the 4 there are"),
        ("powers = [1, 1, 1, 1, 1]", "5 entries for 4 validators"),
        ("powers = [0]", "has no vote"),
        ("powers = [4294967295, 4294967295]", "more than 10000"),
    ] {
        assert!(refusal(&Bft, settings).contains(cause), "{settings}");
    }
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Bft, "src/bft/conversations").check();
}
