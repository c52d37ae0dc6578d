//! A run in plain words: the value of each replica, whether they agree, and which updates are lost.

use super::message::Msg;
use super::properties::merged;
use super::replica::Replica;
use super::types::Dot;
use super::{Answer, Config, HELD_BACK, Op, UPDATES};
use crate::keyspace::narrator::{CLIENTS, Clients};
use crate::keyspace::{self, Guarantee, Key, Load};
use crate::narration::{Once, after_arrivals};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange, has_wrong_clock};

const VALUES: &str = "What each replica would answer";
const MOST_ROWS: usize = 7;
const SHOWN_KEYS: usize = 4;
const COMPARED_KEYS: usize = 32;
const SHOWN_LETTERS: usize = 24;

#[derive(Default)]
pub(super) struct Values {
    config: Config,
    /// Stale reads are the price of this design. They are damage only if the clients rely on fresh ones.
    needs_fresh_reads: bool,
    clients: Clients,
    /// The reads by which replicas are compared. The first ones are shown.
    queries: Vec<Op>,
    /// How many updates each running replica had after the last step.
    counts: OrderedMap<NodeId, u32>,
    /// The update whose acknowledgement was last sent to each client.
    replies: OrderedMap<NodeId, Dot>,
    /// The number of each client's last request that was applied, and its update.
    applied: OrderedMap<NodeId, (u64, Dot)>,
    /// The additions of each item to a set, each with the first removal that has seen it.
    additions: OrderedMap<Key, Vec<(Dot, Option<Dot>)>>,
    acknowledged: Vec<Dot>,
    lost: usize,
    /// The lost updates that a delayed copy could still save.
    savable: Vec<Dot>,
    /// How many acknowledged writes have lost to earlier ones with later timestamps.
    overruled: usize,
    /// When to count what a crash has destroyed.
    count_at: Option<Time>,
    /// Two replicas that a partition has made differ.
    parted: Option<(NodeId, NodeId)>,
    has_diverged: bool,
    has_reused_dot: bool,
    once: Once,
}

impl Values {
    pub(super) fn new(config: &Config, load: &Load) -> Self {
        let needs_fresh_reads = load.relies_on.iter().any(|guarantee| *guarantee != Guarantee::NoWriteIsLost);
        Self { config: config.clone(), needs_fresh_reads, ..Self::default() }
    }

    fn follow_clients(&mut self, world: &World<Msg>, step: &mut Step) {
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { op, .. } if self.queries.len() < COMPARED_KEYS => {
                    self.queries.extend(Some(op.query()).filter(|query| !self.queries.contains(query)));
                }
                HistoryEvent::Return { client, ret: Some(Answer::DONE), .. } => {
                    self.acknowledged.extend(self.replies.get(client));
                }
                _ => {}
            }
        }
        for success in self.clients.follow(world, step) {
            let Some(sentence) = success.stale else { continue };
            if self.needs_fresh_reads {
                step.harm(sentence);
            } else if self.parted.is_some() {
                let sentence = text!("{} reads an old value, although a newer write was acknowledged.", success.client);
                self.once.key(world, step, sentence);
            } else {
                step.routine(sentence);
            }
        }
    }

    fn follow_replica(&mut self, world: &World<Msg>, node: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        let Some(replica) = world.actor::<Replica>(node) else { return };
        for (client, message) in exchange.sent() {
            if let (Msg::Reply(_, Answer::DONE), Some((_, dot))) = (message, replica.sessions.get(&client)) {
                self.replies.insert(client, *dot);
            }
        }
        let count = replica.document.seen().len();
        let gained = count.saturating_sub(self.counts.insert(node, count).unwrap_or(0));
        if matches!(exchange.input, Input::Message { message: Msg::Changes(_), .. }) {
            self.regain(node, replica, step);
        }
        match exchange.input {
            Input::Start if world.incarnation(node) > 0 && !self.config.durable => {
                step.key(text!("{node} restarts empty, because it has kept its data only in memory."));
            }
            Input::Message { from, message: Msg::Request(number, op) } if exchange.has_counted(UPDATES) => {
                let Some(&(_, dot)) = replica.sessions.get(&from) else { return };
                let earlier = self.applied.insert(from, (number, dot)).filter(|old| old.0 == number && old.1 != dot);
                let survives = |(_, old)| world.running::<Replica>().any(|(_, it)| it.document.seen().contains(old));
                if earlier.is_some_and(survives) {
                    step.harm(text!(
                        "{node} has forgotten a request of {from} in its restart, and applies it a second time."
                    ));
                } else {
                    step.routine(text!("{node} applies an update of {from}, without asking the other replicas."));
                }
                self.on_update(world, node, dot, step);
                self.note_set_update(replica, op, dot);
            }
            Input::Message { from, .. } if gained > 1 && self.parted.is_some() => {
                step.key(text!("{node} gets {gained} updates from {from}, and merges them into its own value."));
            }
            Input::Message { from, .. } if exchange.has_counted(HELD_BACK) => {
                step.routine(text!("{node} holds back a change from {from}, because it lacks an earlier update."));
            }
            _ => {}
        }
    }

    fn regain(&mut self, node: NodeId, replica: &Replica, step: &mut Step) {
        let saved = self.savable.extract_if(.., |dot| replica.document.seen().contains(*dot)).count();
        if saved > 0 {
            self.lost -= saved;
            step.key(text!(
                "A late message brings {node} what seemed to be lost in the crash. So that is not lost after all."
            ));
            self.show_totals(step);
        }
    }

    fn note_set_update(&mut self, replica: &Replica, op: Op, dot: Dot) {
        match op {
            Op::Add(key) => self.additions.entry(key).or_default().push((dot, None)),
            Op::Remove(key) => {
                for (addition, removal) in self.additions.entry(key).or_default() {
                    if removal.is_none() && replica.document.seen().contains(*addition) {
                        *removal = Some(dot);
                    }
                }
            }
            _ => {}
        }
    }

    /// Whether a replica has an item, although it knows of a removal for each addition that it has seen.
    fn has_returned(&self, replica: &Replica, query: Op, answer: &Answer) -> bool {
        let (Op::Contains(key), Answer::Contains(true)) = (query, answer) else { return false };
        let seen = replica.document.seen();
        let additions = self.additions.get(&key).into_iter().flatten().rev();
        let mut known = additions.filter(|(addition, _)| seen.contains(*addition)).peekable();
        known.peek().is_some() && known.all(|(_, removal)| removal.is_some_and(|dot| seen.contains(dot)))
    }

    fn on_update(&mut self, world: &World<Msg>, node: NodeId, dot: Dot, step: &mut Step) {
        // If a new update has the number of a lost one, having that number no longer shows that the lost one has arrived.
        self.savable.retain(|lost| *lost != dot);
        let peers = || world.running::<Replica>().filter(|(peer, _)| *peer != node);
        if let Some((peer, _)) = peers().find(|(_, peer)| peer.document.seen().contains(dot))
            && !std::mem::replace(&mut self.has_reused_dot, true)
        {
            step.harm(text!("{node} gives a new update the number of an old one, so {peer} takes it for a duplicate."));
        }
        if let Some((peer, _)) = peers().find(|(peer, _)| self.parted.is_none() && world.is_cut(node, *peer)) {
            self.parted = Some((node, peer));
            step.key(text!("{node} cannot reach {peer}, and applies an update anyway. The replicas drift apart."));
        }
    }

    fn count_losses(&mut self, world: &World<Msg>, step: &mut Step) {
        let all = merged(world);
        self.savable = self.acknowledged.iter().copied().filter(|dot| !all.seen().contains(*dot)).collect();
        let lost = self.savable.len();
        match lost.saturating_sub(self.lost) {
            0 => {}
            1 => step.harm("An acknowledged update is lost: the crash has destroyed its last copy."),
            more => {
                step.harm(text!("{more} acknowledged updates are lost: the crash has destroyed their last copies."))
            }
        }
        self.lost = self.lost.max(lost);
    }

    /// With a wrong clock, a replica can have every acknowledged update and still keep an older value.
    fn count_overruled(&mut self, world: &World<Msg>, step: &mut Step) {
        if self.config.replicas().all(|node| !has_wrong_clock(world, node)) {
            return;
        }
        let documents = world.running::<Replica>().map(|(_, replica)| &replica.document);
        let Some(document) = documents.max_by_key(|document| document.seen().len()) else { return };
        let mut writes = Vec::new();
        for query in &self.queries {
            if let (Op::Map(op), Answer::Store(answer)) = (query, document.read(*query)) {
                writes.extend(self.clients.newer_than(op.key(), answer.values()));
            }
        }
        writes.retain(|(place, _)| !self.clients.is_lost(*place));
        if writes.is_empty() || !self.acknowledged.iter().all(|dot| document.seen().contains(*dot)) {
            return;
        }
        let sentence =
            "A clock is wrong, so an earlier write has a later timestamp. The merge keeps the earlier write.";
        self.once.key(world, step, sentence.into());
        self.overruled += self.clients.lose(writes, step).len();
        self.show_totals(step);
    }

    /// Says whether the running replicas agree.
    fn compare(&mut self, world: &World<Msg>, step: &mut Step) -> Cell {
        let replicas: Vec<_> = world.running::<Replica>().map(|(node, replica)| (node, &replica.document)).collect();
        let changed = replicas.iter().filter(|(node, _)| world.changed().contains(node));
        for (node, own) in changed.filter(|_| !self.has_diverged).collect::<Vec<_>>() {
            let Some((peer, twin)) = replicas.iter().find(|(peer, it)| peer != node && it.seen() == own.seen()) else {
                continue;
            };
            if let Some(place) = self.queries.iter().position(|query| own.read(*query) != twin.read(*query)) {
                self.queries.swap(0, place);
                self.has_diverged = true;
                step.harm(text!("{node} and {peer} count the same updates as received, but their values differ."));
            }
        }
        let mut pairs = replicas.windows(2).map(|pair| (pair[0].1, pair[1].1));
        if pairs.clone().any(|(one, other)| one.seen() != other.seen()) {
            return Cell::new("have different updates", Ink::Pending);
        }
        if self.has_diverged && pairs.any(|(one, other)| self.queries.iter().any(|it| one.read(*it) != other.read(*it)))
        {
            return Cell::new("same updates, different values", Ink::Wrong);
        }
        if self.parted.take_if(|(one, other)| !world.is_cut(*one, *other)).is_some() {
            step.key("The running replicas have the same updates again, and so the same value.");
        }
        Cell::new("agree", Ink::Done)
    }

    fn show_replicas(&mut self, world: &World<Msg>, step: &mut Step) {
        let verdict = self.compare(world, step);
        step.show(VALUES, "replicas", if self.counts.len() > 1 { vec![verdict] } else { Vec::new() });
        let queries = self.queries.iter().take(SHOWN_KEYS);
        let answers = |replica: &Replica| queries.clone().map(|query| replica.document.read(*query)).collect();
        let running: Vec<(NodeId, Vec<Answer>)> = world.running().map(|(node, it)| (node, answers(it))).collect();
        for node in self.config.replicas().take(MOST_ROWS) {
            let mut cells = vec![Cell::new("down", Ink::Quiet)];
            if let Some((_, own)) = running.iter().find(|(replica, _)| *replica == node) {
                let cell = |(place, (query, answer)): (usize, (&Op, &Answer))| {
                    if world.actor(node).is_some_and(|replica| self.has_returned(replica, *query, answer)) {
                        return Cell::new(words(*query, answer), Ink::Wrong);
                    }
                    let agrees = running.iter().all(|(_, other)| other.get(place) == Some(answer));
                    Cell::new(words(*query, answer), if agrees { Ink::Plain } else { Ink::Pending })
                };
                cells = queries.clone().zip(own).enumerate().map(cell).collect();
            }
            step.show(VALUES, node.to_string(), cells);
        }
    }

    fn show_totals(&self, step: &mut Step) {
        let mut updates = vec![Cell::new(text!("{} acknowledged", self.acknowledged.len()), Ink::Plain)];
        if self.lost > 0 {
            updates.push(Cell::new(text!("{} lost", self.lost), Ink::Wrong));
        }
        if self.overruled > 0 {
            updates.push(Cell::new(text!("{} lost to a wrong clock", self.overruled), Ink::Wrong));
        }
        step.show(CLIENTS, "updates", updates);
        self.clients.show_reads(if self.needs_fresh_reads { Ink::Wrong } else { Ink::Pending }, step);
    }
}

fn words(query: Op, answer: &Answer) -> Text {
    match (query, answer) {
        (Op::Contains(key), Answer::Contains(true)) => text!("has {key}"),
        (Op::Contains(key), _) => text!("no {key}"),
        (Op::Map(op), Answer::Store(keyspace::Answer::Value(Some(value)))) => text!("{} = {value}", op.key()),
        (Op::Map(op), _) => text!("no {}", op.key()),
        (_, Answer::Text(text)) if text.chars().nth(SHOWN_LETTERS).is_some() => {
            text!("\"{}…\"", String::from_iter(text.chars().take(SHOWN_LETTERS)))
        }
        (_, Answer::Count(count)) => text!("count {count}"),
        _ => answer.to_string().into(),
    }
}

impl Narrator<Msg> for Values {
    const TABLES: &[&str] = &[VALUES, CLIENTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        self.follow_clients(world, step);
        let mut has_changed = false;
        if let Some((node, exchange)) = finished_exchange(world) {
            self.follow_replica(world, node, exchange, step);
            let merges = matches!(exchange.input, Input::Start | Input::Message { message: Msg::Changes(_), .. });
            has_changed = merges || exchange.has_counted(UPDATES);
        }
        for node in world.changed().iter().filter(|node| !world.is_up(**node)) {
            if self.counts.remove(node).is_some() {
                self.count_at = Some(after_arrivals(world));
                // A removal that the crash has undone may pass its number on to another update.
                self.additions.values_mut().flatten().for_each(|(_, removal)| *removal = None);
                has_changed = true;
            }
        }
        if has_changed {
            self.show_replicas(world, step);
        }
        if has_changed || !world.history().is_empty() {
            self.count_overruled(world, step);
        }
        let counts = self.count_at.take_if(|time| *time <= world.now()).is_some();
        if counts {
            self.count_losses(world, step);
        }
        if counts || !world.history().is_empty() {
            self.show_totals(step);
        }
    }
}
