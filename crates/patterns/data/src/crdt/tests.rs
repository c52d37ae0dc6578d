//! Replicated data types: the laws of their merge, their rules for conflicts, conversations, and the formula for convergence.

use faultlab_core::engine::LocalTime;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_data::crdt::{Crdt, Document, Identity, Update};
use faultlab_scenario::Pattern;
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;

/// The clock of a replica shows its number.
fn edit(document: &mut Document, replica: u32, op: &str) -> Update {
    let update =
        document.prepare(op.parse().unwrap(), Identity::new(replica, 1), LocalTime::from_nanos(replica.into()));
    document.apply(&update);
    update
}

fn merged(one: &Document, other: &Document) -> Document {
    let mut both = one.clone();
    both.merge(other);
    both
}

#[test]
fn a_merge_is_commutative_associative_and_idempotent_and_a_delta_equals_its_operation() {
    let ops =
        ["increment #", "decrement #", "add k#", "remove k#", "put k1=#", "delete k#", "insert # at #", "erase #"];
    for seed in 0..30 {
        let (mut rng, mut replicas) = (Stream::new(seed, Domain::Client, 0), <[Document; 3]>::default());
        for _ in 0..40 {
            let [one, other, number] = [(); 3].map(|()| rng.below(3) as usize);
            let before = merged(&replicas[one], &replicas[other]);
            replicas[one] = before.clone();
            let update = edit(&mut replicas[one], one as u32, &rng.one_of(&ops).replace('#', &number.to_string()));
            assert_eq!(merged(&before, &replicas[one].delta(&update)), replicas[one], "seed {seed}");
            let [a, b, c] = &replicas;
            assert_eq!(merged(a, b), merged(b, a), "seed {seed}");
            assert_eq!(merged(&merged(a, b), c), merged(a, &merged(b, c)), "seed {seed}");
            assert_eq!(merged(a, a), *a, "seed {seed}");
        }
    }
}

#[test]
fn concurrent_updates_are_resolved_as_documented() {
    for (common, left, right, read, value) in [
        ("increment 5", "increment 2", "decrement 1", "count", "6"),
        ("add k1", "add k1", "remove k1", "contains k1", "yes"),
        ("add k1", "add k2", "remove k1", "contains k1", "no"),
        ("put k1=1", "put k1=3", "put k1=2", "get k1", "2"),
        ("put k1=1", "put k1=3", "delete k1", "get k1", "3"),
        ("insert a at 0", "insert b at 1", "erase 0", "text", "\"b\""),
        ("insert a at 0", "insert b at 1", "insert c at 1", "text", "\"acb\""),
    ] {
        let mut one = Document::default();
        edit(&mut one, 2, common);
        let mut other = one.clone();
        edit(&mut one, 0, left);
        edit(&mut other, 1, right);
        assert_eq!(merged(&one, &other).read(read.parse().unwrap()).to_string(), value, "{left} and {right}");
    }
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Crdt, "src/crdt/conversations").check();
}

#[test]
fn convergence_takes_as_long_as_the_formula_says() {
    let model = &Crdt::models()[0];
    for case in 0..2 {
        let measured = measure_at(model, &model.at(["nodes=3", "period=300ms"]).unwrap(), case, 500, 1);
        assert!(measured.comparisons[0].agrees, "{measured:?}");
    }
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_reason() {
    for (settings, cause) in [
        ("copies = 4", "only 3 replicas"),
        ("data = 'set'\n[workload]\nrelies_on = ['linearizable']", "only for a map"),
        ("[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'count'", "it needs data ="),
        ("[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'insert ab at 0'", "not a single letter"),
    ] {
        crate::assert_refused("crdt", settings, cause);
    }
}
