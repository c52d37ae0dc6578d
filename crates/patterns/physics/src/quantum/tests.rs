//! The formulas against independent computations, and the conversations.

use faultlab_physics::quantum::bb84::entropy;
use faultlab_physics::quantum::{Quantum, werner};
use faultlab_scenario::{AnyPattern, Pattern};
use faultlab_search::testing::conversations::Conversations;

/// The density matrix of a Werner state. It is real, and its rows are |00>, |01>, |10>, |11>.
fn density(w: f64, row: usize, column: usize) -> f64 {
    let bell = if row.is_multiple_of(3) && column.is_multiple_of(3) { 0.5 } else { 0.0 };
    w * bell + if row == column { (1.0 - w) / 4.0 } else { 0.0 }
}

/// The probability of a branch and the fidelity in it, from its density matrix before normalisation.
fn measure(matrix: impl Fn(usize, usize) -> f64) -> (f64, f64) {
    let trace: f64 = (0..4).map(|row| matrix(row, row)).sum();
    (trace, (matrix(0, 0) + matrix(0, 3) + matrix(3, 0) + matrix(3, 3)) / 2.0 / trace)
}

#[test]
fn swaps_and_purifications_agree_with_density_matrices() {
    for (a, b) in [(werner::parameter(0.9), werner::parameter(0.9)), (0.3, 0.95), (0.0, 1.0)] {
        // The inner qubits are projected on |00> + |11>.
        let (_, swapped) = measure(|row, column| {
            let term = |i: usize, j: usize| {
                density(a, (row & 2) | i, (column & 2) | j) * density(b, (2 * i) | (row & 1), (2 * j) | (column & 1))
            };
            term(0, 0) + term(0, 1) + term(1, 0) + term(1, 1)
        });
        assert!((swapped - werner::fidelity(a * b)).abs() < 1e-12);
        // Both ends apply a CNOT from the kept to the spent pair, and measure 00 or 11 there.
        let (success, purified) = measure(|row, column| {
            density(a, row, column) * (density(b, row, column) + density(b, row ^ 3, column ^ 3))
        });
        assert!((success - werner::purification_success(a, b)).abs() < 1e-12);
        assert!((purified - werner::fidelity(werner::purified(a, b))).abs() < 1e-12);
    }
}

#[test]
fn the_markov_chain_gives_the_published_delivery_times() {
    let model = <Quantum as Pattern>::models().iter().find(|model| model.name == "repeater-chain").unwrap();
    for case in (model.cases)(&model.at([]).unwrap()) {
        let [computed, printed] = case.published[..] else { panic!("{case:?}") };
        assert!((computed.value - printed.value).abs() < 1e-5, "{case:?}");
    }
}

#[test]
fn no_key_remains_above_eleven_percent() {
    assert!(2.0 * entropy(0.1100) < 1.0 && 2.0 * entropy(0.1101) > 1.0);
}

#[test]
fn a_fidelity_below_a_quarter_is_refused_with_the_reason() {
    let text = "title = 'T'\npattern = 'quantum'\nduration = '1s'\nconfig.fidelity = 0.2";
    let error = AnyPattern::load(&Quantum, "test.toml", text).map(|_| ()).unwrap_err();
    assert!(format!("{error:?}").contains("even pure noise has a fidelity of a quarter"), "{error:?}");
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Quantum, "src/quantum/conversations").check();
}
