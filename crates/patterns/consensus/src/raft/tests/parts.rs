//! The parts of a server that hosts and observers may use by themselves, and its settings.

use faultlab_consensus::raft::disk::{Content, Entry, Index, Position, Proposal, RaftDisk, RaftWrite, Term};
use faultlab_consensus::raft::snapshot::Replica;
use faultlab_consensus::raft::{
    Changes, Command, Config, Key, Output, Profile, Raft, Reconfigure, Store, Value, workload::Load,
};
use faultlab_core::actor::Durable;
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_scenario::Pattern;

type Write = RaftWrite<Store>;

fn append(term: Term, after: (Term, Index)) -> Write {
    let after = Position { term: after.0, index: after.1 };
    Write::Append { after, entries: Entry { term, content: Content::Empty }.into() }
}

/// What a crash may leave of writes that were not durable: any of them, in their order.
#[test]
fn recovery_drops_entries_that_would_follow_others_than_they_did() {
    let mut disk = RaftDisk::<Store>::default();
    let term = |term| Write::Term { term, vote: None };
    [term(2), append(1, (0, 0)), append(2, (1, 1))].iter().for_each(|write| disk.apply(write));
    assert_eq!(disk.last(), Position { term: 2, index: 2 });
    // The second entry was to be replaced by one of term 3, and a third to follow that.
    let (replacement, third) = (append(3, (1, 1)), append(3, (3, 2)));
    assert!(!disk.fits(&replacement), "nothing is known of term 3");
    disk.apply(&term(3));
    assert!(disk.fits(&replacement));
    assert!(!disk.fits(&third), "the entry of term 2 is not the one that it followed");
    disk.apply(&replacement);
    assert!(disk.fits(&third));
}

#[test]
fn a_copy_changes_nothing_and_gets_the_first_answer() {
    let mut replica = Replica::new(Store::default());
    let swap = |sequence, expected, value| Proposal {
        client: NodeId(7),
        sequence,
        command: Command::CompareAndSet { key: Key(1), expected, value: Value(value) },
    };
    assert_eq!(replica.apply(1, &swap(1, None, 5)), Some((Output::Swapped(true), 1)));
    assert_eq!(replica.apply(2, &swap(1, None, 5)), Some((Output::Swapped(true), 1)));
    assert_eq!(replica.apply(3, &swap(2, None, 6)), Some((Output::Swapped(false), 3)));
    assert_eq!(replica.apply(4, &swap(1, None, 5)), None, "the client has moved on");
}

#[test]
fn the_faster_clocks_may_drift_the_shorter_is_a_lease() {
    let lease = |ppm| Config { clock_drift: Share::from_ppm(ppm), ..Config::default() }.settings().lease();
    assert_eq!(lease(0), Span::from_millis(150));
    assert_eq!(lease(200_000), Span::from_millis(100));
    assert_eq!(lease(1_000_000), Span::ZERO);
}

#[test]
fn the_defaults_have_no_problems_and_nonsense_has() {
    assert_eq!(Config::default().problems(), []);
    let nonsense = Config { nodes: 0, max_batch: 0, heartbeat: Span::from_millis(150), ..Config::default() }.problems();
    let fields: Vec<_> = nonsense.into_iter().map(|problem| problem.path[1].clone()).collect();
    assert_eq!(fields, ["nodes", "election_timeout", "max_batch"]);
}

/// What is wrong with a change of the members in `[workload]`.
fn problem(reconfigure: Reconfigure, changes: Changes) -> Option<String> {
    let load = Load { reconfigure: vec![reconfigure], ..Load::default() };
    Raft::problems(&Config { changes, ..Config::default() }, &load).first().map(|problem| problem.message.clone())
}

#[test]
fn changes_of_the_members_are_read_and_nonsense_is_refused() {
    let add = |name: &str| Reconfigure { add: Some(name.into()), ..Reconfigure::default() };
    assert_eq!(problem(add("n5"), Changes::Single), None);
    assert!(problem(add("n6"), Changes::Joint).unwrap().contains("no server named `n6`"));
    assert!(problem(add("n05"), Changes::Joint).is_some());
    assert!(problem(Reconfigure::default(), Changes::Joint).unwrap().contains("exactly one"));
    assert!(problem(Reconfigure { remove: Some("n1".into()), ..add("n2") }, Changes::Joint).is_some());
    let all = |names: &[&str]| Reconfigure {
        members: Some(names.iter().map(|name| (*name).to_owned()).collect()),
        ..Reconfigure::default()
    };
    assert_eq!(problem(all(&["n1", "n2"]), Changes::Joint), None);
    assert!(problem(all(&["n1", "n2"]), Changes::Single).unwrap().contains("several voters"));
    assert!(problem(all(&[]), Changes::Joint).unwrap().contains("no voter"));
}

#[test]
fn what_is_written_counts_and_the_rest_is_the_profiles() {
    let read = |text| toml::from_str::<Config>(text).unwrap();
    assert_eq!(read(""), Config::default());
    let config = read("profile = \"hashicorp\"\nmax_inflight = 8");
    assert_eq!(config, Config { max_inflight: 8, ..Config::of(Some(Profile::Hashicorp)) });
    assert_eq!(read("profile = \"etcd\"\nelection_timeout = \"150ms..300ms\"").heartbeat, Span::from_millis(100));
    assert!(toml::from_str::<Config>("profile = \"zookeeper\"").is_err());
    assert!(toml::from_str::<Config>("no_such_setting = 1").is_err());
}

#[test]
fn profiles_have_no_problems() {
    for profile in [Profile::Etcd, Profile::Hashicorp] {
        assert_eq!(Config::of(Some(profile)).problems(), []);
    }
}
