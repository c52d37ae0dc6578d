//! Which entries a leader sends to a follower, and what a follower does with those that come early. The test plays the other servers.

use faultlab_consensus::raft::disk::{Content, Entries, Entry, Index, Position, RaftWrite};
use faultlab_consensus::raft::message::{Appending, CoreTimer, Message};
use faultlab_consensus::raft::server::Serial;
use faultlab_consensus::raft::{Command, Config, Disk, Key, Msg, Op, Server, Store, Timer, Value, Write};
use faultlab_core::actor::{Durable, Effect, FirstChoice, Input, Node};
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// One server of three.
struct One(Node<Msg>);

fn entries(term: u64, count: usize) -> Entries<Command> {
    Entries::from(&vec![Entry { term, content: Content::Empty }; count][..])
}

impl One {
    /// Its log has so many entries of term 1.
    fn new(config: &Config, log: usize) -> Self {
        let mut disk = Disk::default();
        disk.apply(&Write::Raft(RaftWrite::Term { term: 1, vote: None }));
        if log > 0 {
            disk.apply(&Write::Raft(RaftWrite::Append { after: Position::default(), entries: entries(1, log) }));
        }
        let config = Config { nodes: 3, ..config.clone() };
        let mut node = Node::new(NodeId(0), Server::new((0..3).map(NodeId), &config));
        node.begin_with(disk);
        let mut one = Self(node);
        one.handle(Input::Start);
        one
    }

    /// A leader of term 2 that has appended its first entry.
    fn leader(config: &Config, log: usize) -> Self {
        let mut one = Self::new(&Config { pre_vote: false, ..config.clone() }, log);
        one.handle(Input::Timer(Timer::Raft(CoreTimer::Election)));
        one.tell(2, Message::Vote { term: 2, granted: true, pre: false });
        assert_eq!(one.0.role(), "leader");
        one
    }

    fn handle(&mut self, input: Input<Msg>) -> Vec<(u32, Message<Store>)> {
        let mut effects = Vec::new();
        self.0.handle(LocalTime::default() + Span::from_secs(1), input, &mut FirstChoice, &mut effects);
        let sent = |effect| match effect {
            Effect::Send { to, message: Msg::Raft(message) } => Some((to.0, message)),
            _ => None,
        };
        effects.into_iter().filter_map(sent).collect()
    }

    fn tell(&mut self, from: u32, message: Message<Store>) -> Vec<(u32, Message<Store>)> {
        self.handle(Input::Message { from: NodeId(from), message: Msg::Raft(message) })
    }

    /// What the second server is sent when it gives this answer: after which entry, and how many.
    fn answer(&mut self, outcome: Appending) -> Vec<(Index, usize)> {
        appends(self.tell(1, Message::Appended { term: 2, round: 0, outcome }))
    }

    /// What the second server is sent when heartbeats are due.
    fn beat(&mut self) -> Vec<(Index, usize)> {
        appends(self.handle(Input::Timer(Timer::Raft(CoreTimer::Heartbeat))))
    }

    /// A leader of this term sends empty entries after an index. Returns up to where the log agrees now.
    fn append(&mut self, term: u64, after: Index, count: usize) -> Option<Index> {
        let prev = Position { term: if after == 0 { 0 } else { term }, index: after };
        let message = Message::Append { term, prev, entries: entries(term, count), commit: 0, round: 0 };
        self.tell(1, message).into_iter().find_map(|(_, message)| match message {
            Message::Appended { outcome: Appending::Matched { index }, .. } => Some(index),
            _ => None,
        })
    }
}

fn appends(sent: Vec<(u32, Message<Store>)>) -> Vec<(Index, usize)> {
    let append = |(to, message)| match message {
        Message::Append { prev, entries, .. } if to == 1 => Some((prev.index, entries.len())),
        _ => None,
    };
    sent.into_iter().filter_map(append).collect()
}

fn shorter(prev: Index, end: Index) -> Appending {
    Appending::Conflict { prev, term: None, first: end + 1 }
}

#[test]
fn a_probe_follows_the_hint_once_and_ignores_old_answers() {
    let mut leader = One::leader(&Config { max_batch: 8, ..Config::default() }, 49);
    assert_eq!(leader.answer(shorter(49, 19)), [(19, 8)]);
    assert_eq!(leader.answer(shorter(49, 19)), [], "the same refusal again");
    assert_eq!(leader.answer(Appending::Matched { index: 3 }), [], "it says nothing about what is being probed");
    let sent = leader.answer(Appending::Matched { index: 27 });
    assert_eq!(sent.first(), Some(&(27, 8)));
    assert!(sent.len() > 1, "many appends are under way now: {sent:?}");
}

#[test]
fn a_follower_that_lost_what_it_had_confirmed_is_found_again() {
    let mut leader = One::leader(&Config::default(), 4);
    assert_eq!(leader.answer(Appending::Matched { index: 5 }), []);
    assert_eq!(leader.answer(shorter(5, 1)), [], "it may have come early");
    leader.beat();
    leader.beat();
    assert_eq!(leader.answer(shorter(5, 1)), [(1, 4)]);
}

#[test]
fn nothing_else_is_sent_while_a_snapshot_is_under_way() {
    let mut leader = One::leader(&Config { snapshot_after: 4, snapshot_keep: 0, ..Config::default() }, 20);
    let request = |number| {
        let op = Op::Change(Command::Put { key: Key(1), value: Value(number) });
        Input::Message { from: NodeId(9), message: Msg::Request { serial: Serial { boot: 1, number }, op } }
    };
    // Another server confirms one entry after the other, so the leader puts the first ones into a snapshot.
    for index in [21, 22] {
        leader.handle(request(index as u32));
        leader.tell(2, Message::Appended { term: 2, round: 0, outcome: Appending::Matched { index } });
    }
    let end = leader.0.disk().raft.snapshot().expect("there is a snapshot").last.index;
    let sent = leader.tell(1, Message::Appended { term: 2, round: 0, outcome: shorter(20, 0) });
    assert!(sent.iter().any(|(to, message)| *to == 1 && matches!(message, Message::InstallSnapshot { .. })));
    assert_eq!(appends(leader.handle(request(23))), []);
    assert_eq!(leader.answer(shorter(20, 0)), []);
    assert_eq!(leader.answer(Appending::Matched { index: end - 1 }), [], "it does not have the snapshot yet");
    let more = (leader.0.disk().raft.last_index() - end) as usize;
    assert_eq!((leader.answer(Appending::Matched { index: end }), more > 0), (vec![(end, more)], true));
}

#[test]
fn what_came_early_is_taken_up_when_its_time_has_come() {
    let mut follower = One::new(&Config::default(), 0);
    assert_eq!(follower.append(2, 5, 2), None);
    assert_eq!(follower.append(2, 3, 1), None);
    assert_eq!(follower.append(2, 0, 2), Some(2));
    assert_eq!(follower.append(2, 2, 2), Some(4), "the entry that came second is known");
    assert_eq!(follower.append(2, 4, 2), Some(7), "and half of what came first");
}

#[test]
fn what_another_leader_sent_is_forgotten_and_there_is_a_limit() {
    let config = Config { max_inflight: 2, ..Config::default() };
    let mut follower = One::new(&config, 0);
    assert_eq!(follower.append(2, 2, 2), None);
    assert_eq!(follower.append(2, 4, 2), None, "one is kept");
    assert_eq!(follower.append(2, 0, 2), Some(4));
    assert_eq!(follower.append(2, 6, 1), None);
    assert_eq!(follower.append(3, 0, 6), Some(6), "what follows is of another term");
}
