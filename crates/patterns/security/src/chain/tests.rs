//! The published numbers of proof of work, its refusals, and its single steps.

use crate::{assert_agrees, predicted, refusal};
use faultlab_check::Verdict;
use faultlab_scenario::AnyPattern;
use faultlab_search::testing::conversations::Conversations;
use faultlab_security::chain::Chain;

#[test]
fn formulas_give_the_known_numbers() {
    for (model, settings, known) in [
        ("chain-double-spend", &[][..], &[0.056, 0.0095][..]),
        ("chain-double-spend", &["attacker=30%", "confirmations=6"], &[0.156, 0.089]),
        ("chain-selfish-mining", &[], &[25.0]),
        ("chain-selfish-mining", &["attacker=40%", "followers=0%"], &[48.37]),
        ("chain-stale-blocks", &[], &[8.66]),
    ] {
        for (value, known) in predicted(&Chain, model, settings).iter().zip(known) {
            assert!((value / known - 1.0).abs() < 0.005, "{model} {settings:?}: {value}");
        }
    }
}

#[test]
#[ignore = "long"]
fn runs_agree_with_the_formulas() {
    assert_agrees(&Chain, "chain-double-spend", &["attacker=25%", "confirmations=3"], 1_000);
    assert_agrees(&Chain, "chain-selfish-mining", &["attacker=35%", "followers=20%"], 8);
    assert_agrees(&Chain, "chain-stale-blocks", &["miners=10", "delay=2s"], 6);
}

#[test]
fn impossible_miners_are_refused() {
    for (settings, cause) in [
        ("miners = 1\npowers = [1, 2]", "2 entries for 1 miners"),
        ("miners = 1\npowers = [0]", "no honest miner has any hash power"),
        ("attacker_power = '100%'", "more than 99%"),
        ("pause_if_slower = 0", "not between 1 and 1000"),
    ] {
        assert!(refusal(&Chain, settings).contains(cause), "{settings}");
    }
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Chain, "src/chain/conversations").check();
}

/// The model checker keeps one message for each hash. It tries few values of a choice, so blocks with other contents get the same name.
#[test]
fn the_model_checker_tells_a_block_with_a_payment_from_one_without() {
    let text = "title = 'A test'\npattern = 'chain'\nduration = '1h'\n\
                config = { miners = 1, confirmations = 1 }\ncheck = { choices = 2, timers = 2 }";
    let scenario = Chain.load("test.toml", text).unwrap();
    let report = scenario.check(&Default::default(), &mut |_| true).unwrap();
    assert_eq!(report.verdict, Verdict::Pass, "the merchant must accept a payment in some run");
}
