//! A run in plain words: who holds the lock, who believes so, and what that does to the number in the storage.

use super::client::{Client, Stage};
use super::message::{LOCK, Msg, STORAGE, Timer, Token};
use super::server::{LockService, State};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange, has_drifted};

const SERVICE: &str = "The lock";
const CLIENTS: &str = "What the clients believe";
const NUMBER: &str = "The number that the lock guards";

#[derive(Default)]
pub(super) struct Holders {
    /// Who held the lock after the last step, and with which token.
    holder: Option<(NodeId, Token)>,
    /// Whether the lock service was waiting for earlier leases to end.
    is_closed: bool,
    /// The largest token that its disk has ever confirmed.
    newest_token: Token,
    /// The number in the storage after the last step, and how often it had been written.
    number: u64,
    writes: u64,
    /// How many writes the storage's disk had confirmed, and how many additions among them crashes have taken back.
    confirmed: u64,
    forgotten: usize,
    /// The additions that the storage has acknowledged, by client, token and number. Each has the count of writes after it.
    written: OrderedMap<(NodeId, Token, u64), u64>,
    /// The client and the token of the last write that the storage has made, and of the last request that it has rejected.
    last_write: Option<(NodeId, Token)>,
    last_rejected: Option<(NodeId, Token)>,
}

/// Each client has a colour of its own.
fn ink(client: NodeId) -> Ink {
    Ink::Series(client.index() - STORAGE.index() - 1)
}

impl Holders {
    fn follow_lock(&mut self, world: &World<Msg>, step: &mut Step) {
        let service = world.actor::<LockService>(LOCK).expect("the first node is the lock service");
        let before = self.holder.take();
        self.is_closed = service.state() == State::Closed;
        let cells = match service.state() {
            _ if !world.is_up(LOCK) => vec![Cell::new("unknown: the lock service is down", Ink::Quiet)],
            State::Free => vec![Cell::new("nobody", Ink::Quiet)],
            State::Closed => vec![Cell::new("nobody, until all earlier leases have surely ended", Ink::Pending)],
            State::Held { client, token, .. } => {
                self.holder = Some((client, token));
                let lease = Cell::new("lease", Ink::Plain);
                let lease =
                    world.timers(LOCK).find_map(|(_, due)| due).map_or(lease.clone(), |end| lease.expiring(end));
                vec![Cell::new(client.to_string(), ink(client)), Cell::new(text!("token {token}"), Ink::Plain), lease]
            }
        };
        step.show(SERVICE, "holder", cells);
        let Some((LOCK, exchange)) = finished_exchange(world) else { return };
        let is_awaited = |(client, op)| world.actor::<Client>(client).is_some_and(|it| it.op() == Some(op));
        match (before, self.holder) {
            (None, Some((client, token))) if token <= self.newest_token && world.rollbacks(LOCK) > 0 => {
                step.key(text!(
                    "The lock service has lost its count of tokens in a crash, and gives {client} token {token} again."
                ));
            }
            (None, Some((client, token))) if token <= self.newest_token => {
                step.harm(text!("{client} gets the lock with token {token}, which has been granted before."));
            }
            (None, Some((client, token))) if !service.holder().is_some_and(is_awaited) => {
                step.routine(text!("The lock service grants a late request of {client}, with token {token}."))
            }
            (None, Some((client, token))) => step.routine(text!("{client} gets the lock, with token {token}.")),
            (Some((client, _)), None) if exchange.input == Input::Timer(Timer::Expire) => {
                step.key(match has_drifted(world, LOCK) {
                    false => text!("The lease of {client} runs out, so the lock service takes the lock back."),
                    true => text!("By its own clock, the lock service finds that the lease of {client} has run out. It takes the lock back."),
                });
            }
            (Some((client, _)), None) => match exchange.input {
                Input::Message { from, .. } if from != client => {
                    step.harm(text!("{from} releases the lock, which belongs to {client}."));
                }
                _ => step.routine(text!("{client} releases the lock.")),
            },
            _ => {}
        }
        if let (None, Some((holder, _))) = (before, self.holder) {
            let trusts =
                |node, client: &Client| client.holds(world.local_clock(node), world.steady_clock(node)).is_some();
            let mut others = world.actors::<Client>().filter(|(node, _)| *node != holder && world.is_up(*node));
            if let Some((other, _)) = others.find(|(node, client)| trusts(*node, client)) {
                step.key(text!("The lock goes to {holder}, but by its own clock {other} still has its lease."));
            }
        }
    }

    fn show_client(&self, node: NodeId, client: &Client, world: &World<Msg>, step: &mut Step) {
        let mut cells = Vec::new();
        // A paused client still acts on its lease when it wakes up, so what counts is its memory and not its clock.
        if let Some(token) = client.token() {
            // A lock service that has restarted does not know the holder, but respects its lease.
            let is_respected =
                self.is_closed && client.holds(world.local_clock(node), world.steady_clock(node)).is_some();
            cells.push(match self.holder == Some((node, token)) || is_respected || !world.is_up(LOCK) {
                true => Cell::new(text!("holds the lock, token {token}"), ink(node)),
                false => Cell::new(text!("still thinks it holds the lock, token {token}"), Ink::Wrong),
            });
        }
        cells.push(match client.stage() {
            _ if !world.is_up(node) => Cell::new("down", Ink::Quiet),
            None => Cell::new("idle", Ink::Quiet),
            Some(Stage::Acquiring) => Cell::new("waits for the lock", Ink::Quiet),
            Some(Stage::Reading) => Cell::new("reads the number", Ink::Plain),
            Some(Stage::Working { number }) => Cell::new(text!("has read {number}"), Ink::Plain),
            Some(Stage::Writing { number }) if world.timers(node).any(|(timer, _)| timer == Timer::Write) => {
                Cell::new(text!("is about to write {}", number + 1), Ink::Plain)
            }
            Some(Stage::Writing { number }) => Cell::new(text!("has sent its write of {}", number + 1), Ink::Plain),
        });
        if world.is_paused(node) {
            cells.push(Cell::new("paused", Ink::Pending));
        }
        step.show(CLIENTS, node.to_string(), cells);
    }

    fn tell_request(&mut self, world: &World<Msg>, exchange: &Exchange<Msg>, step: &mut Step) {
        let Input::Message { from: client, message } = &exchange.input else { return };
        let disk = world.node(STORAGE).disk();
        let (before, fence) = (self.number, disk.fence);
        let is_awaited = |token| world.actor::<Client>(*client).is_some_and(|it| it.token() == Some(token));
        let mut is_copy = false;
        if let (&Msg::Write(token, number), Some((_, Msg::Written(_)))) = (message, exchange.sent().next()) {
            let addition = (*client, token, number);
            is_copy = self.written.contains_key(&addition);
            self.written.entry(addition).or_insert(disk.writes);
        }
        // Who has written last, if that was with an older token than this write has.
        let mut intruder = None;
        if let Msg::Write(token, _) = *message
            && disk.writes > self.writes
        {
            intruder = self.last_write.replace((*client, token)).filter(|(_, last)| *last < token);
        }
        let has_lost_lock = |token| world.is_up(LOCK) && !self.is_closed && self.holder != Some((*client, token));
        match (message, exchange.sent().next()) {
            (_, Some((_, &Msg::Rejected(token)))) if self.last_rejected == Some((*client, token)) => {}
            (_, Some((_, &Msg::Rejected(token)))) => {
                self.last_rejected = Some((*client, token));
                step.key(text!(
                    "The storage rejects {client}: its token {token} is older than token {fence}, which the storage has seen."
                ));
            }
            (Msg::Read(token), _) if is_awaited(*token) => step.routine(text!("{client} reads the number {before}.")),
            (Msg::Write(..), _) if disk.writes == self.writes && is_copy => {}
            (Msg::Write(token, _), _) if disk.writes == self.writes => step.harm(text!(
                "Token {token} was granted twice, so the storage takes the write of {client} for a repeat. It acknowledges the write without making it, and an addition is lost."
            )),
            (Msg::Write(_, number), _) if is_copy && *number <= before => step.harm(text!(
                "A late copy of a write of {client} sets the number to {number} again. The number was {before} already, so an addition is lost."
            )),
            (Msg::Write(_, number), _) if is_copy => {
                step.key(text!("A late copy of a write of {client} sets the number to {number} again."));
            }
            (Msg::Write(_, number), _) if *number <= before => step.harm(match intruder {
                Some((other, _)) => text!(
                    "{client} writes {number}. But since it read the number, {other} has written {before} with an older token, so an addition is lost."
                ),
                None => text!(
                    "{client} writes {number}, based on a number that it read too long ago. The number was {before} already, so an addition is lost."
                ),
            }),
            (Msg::Write(token, number), _) if has_lost_lock(*token) => {
                step.key(text!("{client} no longer holds the lock, but the storage accepts its write of {number}."));
            }
            (Msg::Write(_, number), _) => step.routine(text!("{client} adds 1, and writes {number}.")),
            _ => {}
        }
    }

    fn follow_storage(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some((STORAGE, exchange)) = finished_exchange(world) {
            self.tell_request(world, exchange, step);
        }
        let disk = world.node(STORAGE).disk();
        let confirmed = world.confirmed(STORAGE).writes;
        if disk.writes < self.writes {
            let lost = self.written.values().filter(|count| (disk.writes + 1..=self.confirmed).contains(count));
            self.forgotten += lost.count();
            self.written.retain(|_, count| *count <= disk.writes);
        }
        if confirmed < self.confirmed {
            step.harm(text!(
                "The storage loses additions that it has confirmed: the number falls from {} back to {}.",
                self.number,
                disk.number
            ));
        }
        self.confirmed = confirmed;
        self.number = disk.number;
        self.writes = disk.writes;
        let additions = (self.written.len() + self.forgotten) as u64;
        let mut number = vec![Cell::new(disk.number.to_string(), Ink::Plain)];
        if disk.number < additions {
            number.push(Cell::new(text!("should be {additions}"), Ink::Wrong));
        }
        step.show(NUMBER, "number", number);
        let fence = Cell::new(text!("token {}", disk.fence), Ink::Plain);
        step.show(NUMBER, "newest token seen", if disk.fence > 0 { vec![fence] } else { Vec::new() });
    }
}

impl Narrator<Msg> for Holders {
    const TABLES: &[&str] = &[SERVICE, CLIENTS, NUMBER];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let before = (self.holder, self.is_closed);
        let has_changed = |node| world.has_fault_changed() || world.changed().contains(&node);
        if has_changed(LOCK) {
            self.follow_lock(world, step);
        }
        self.newest_token = self.newest_token.max(world.confirmed(LOCK).granted);
        for (node, client) in world.actors::<Client>() {
            if before != (self.holder, self.is_closed) || has_changed(node) {
                self.show_client(node, client, world, step);
            }
        }
        if has_changed(STORAGE) {
            self.follow_storage(world, step);
        }
    }
}
