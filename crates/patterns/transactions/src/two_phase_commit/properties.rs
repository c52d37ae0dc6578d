//! What must be true of every transaction, watched from outside.
//!
//! The monitor knows each transaction by what the logs say about it: how far each participant has got, and whether its
//! coordinator has decided. A transaction counts as *decided* from the moment when the commit record is durable, or a
//! participant has carried it out; as *refused* when its coordinator gave it up, or lost its memory before it had decided. It looks
//! only at transactions that an input touched, and forgets those that are over.

use super::claims::{self, ATOMICITY, BINDS, BLOCKED, DONE, EVERY_VOTE, EXCLUDE, FINAL, LOOKS, SURVIVAL, TOLD};
use super::client::Client;
use super::config::{Config, Phases};
use super::coordinator::Coordinator;
use super::disk::{Disk, State, Write, conflict};
use super::message::{Answer, Msg};
use super::participant::Participant;
use super::txn::{Decision, Serial, Txn, Why};
use crate::business::{Audit, DealId, Party, Receipts, Totals};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Harmless;

/// How often a participant in doubt may ask in vain on a network that loses messages.
const INQUIRIES: u64 = 15;

/// How many delays of messages and disks a transaction holds its locks for.
const STEPS: u64 = 24;

/// A transaction as it was seen last.
#[derive(Clone, Debug, Default, Hash)]
struct Seen {
    /// The client's number for it.
    deal: Option<DealId>,
    branches: Vec<Place>,
    decided: bool,
    refused: bool,
    /// The incarnation of its coordinator, if it is refused only because the one before has crashed.
    orphaned_in: Option<u32>,
    /// Whether a client was told that it is committed.
    acknowledged: bool,
    /// A participant whose vote was missing when it was committed.
    without_vote: Option<NodeId>,
}

/// A transaction at one participant.
#[derive(Clone, Debug, Hash)]
struct Place {
    party: u32,
    /// The request for which it has voted. A coordinator that has lost its disk may give the same id to another.
    deal: Option<DealId>,
    state: Option<State>,
    /// What is held for it there will change.
    effect: Totals,
    /// How it ended there, if it ever did.
    ever: Option<Decision>,
    /// Whether it voted yes there and was then aborted.
    has_withdrawn: bool,
    /// Whether its commit is on the disk there. Without a barrier that can be long after the transaction is over.
    is_entered: bool,
    /// Since when it has held or wanted locks there, if it does.
    since: Option<Time>,
}

/// Watches coordinators, participants and clients.
#[derive(Clone, Hash)]
pub struct Promises {
    phases: Phases,
    /// For how long the timeouts let a transaction hold its locks.
    patience: Span,
    parties: u32,
    servers: u32,
    audit: Audit,
    txns: Table<Txn, Seen>,
    /// By server.
    incarnations: Vec<u32>,
    /// By coordinator: older transactions are over.
    marks: Vec<Txn>,
    /// Transactions that are decided and whose record is not durable yet.
    deciding: Vec<Txn>,
    /// For each participant and client: the last request that the participant has carried out alone.
    locals: OrderedMap<(NodeId, NodeId), Serial>,
    receipts: Receipts,
}

impl Promises {
    /// Watches the servers of this configuration.
    pub fn new(config: &Config) -> Self {
        let parties = config.business.parties();
        let servers = parties + config.coordinators;
        Self {
            phases: config.phases,
            patience: config.vote_timeout.times(2) + config.idle_timeout + config.inquire.times(INQUIRIES),
            parties,
            servers,
            audit: Audit::new(&config.business),
            txns: Table::default(),
            incarnations: vec![0; servers as usize],
            marks: vec![Txn::default(); config.coordinators as usize],
            deciding: Vec::new(),
            locals: OrderedMap::new(),
            receipts: Receipts::new(&config.business, &TOLD, &SURVIVAL),
        }
    }

    /// Whether the server restarted since it was last seen.
    fn restarted(&mut self, world: &World<Msg>, node: NodeId) -> bool {
        let now = world.incarnation(node);
        std::mem::replace(&mut self.incarnations[node.index()], now) != now
    }

    fn participant(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(participant) = world.actor::<Participant>(node) else { return };
        let disk = world.node(node).disk();
        let Some(books) = &disk.books else { return };
        self.audit.look(Party(node.0), &world.info(node).name, books, findings);
        if self.restarted(world, node) {
            self.take_back_locals(node, disk);
            let known = self.txns.iter().filter(|(_, seen)| seen.branches.iter().any(|place| place.party == node.0));
            let in_doubt = disk.branches.iter().filter(|(_, branch)| branch.state.in_doubt());
            let all: OrderedSet<Txn> = known.map(|(txn, _)| txn).chain(in_doubt.map(|(txn, _)| txn)).collect();
            all.into_iter().for_each(|txn| self.branch(world, node, participant, disk, txn, findings));
        }
        for txn in participant.touched() {
            self.branch(world, node, participant, disk, *txn, findings);
        }
    }

    /// A lost disk takes back what a participant has carried out alone. If the request is then repeated, it takes effect only once.
    fn take_back_locals(&mut self, node: NodeId, disk: &Disk) {
        self.locals.retain(|&(participant, client), serial| {
            let is_kept = participant != node || disk.locals.get(&client).is_some_and(|(last, _)| last >= serial);
            if !is_kept {
                self.receipts.take_back(Party(node.0), number(client, *serial));
            }
            is_kept
        });
    }

    /// A participant may have got further with a transaction.
    fn branch(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        participant: &Participant,
        disk: &Disk,
        txn: Txn,
        findings: &mut Findings,
    ) {
        let now = disk.branches.get(txn).map(|branch| branch.state);
        let over = || self.marks.get(txn.coordinator() as usize).is_some_and(|mark| txn < *mark);
        let fresh = || Seen { refused: over(), ..Seen::default() };
        let seen = self.txns.get_or_insert_with(txn, fresh);
        let place = match seen.branches.iter().position(|place| place.party == node.0) {
            Some(place) => place,
            None => {
                let effect = Totals::default();
                seen.branches.push(Place {
                    party: node.0,
                    deal: None,
                    state: None,
                    effect,
                    ever: None,
                    has_withdrawn: false,
                    is_entered: false,
                    since: None,
                });
                seen.branches.len() - 1
            }
        };
        let known = &mut seen.branches[place];
        known.since = participant.knows(txn).then(|| known.since.unwrap_or(world.now()));
        let before = std::mem::replace(&mut known.state, now);
        if now == before {
            return;
        }
        if now == Some(State::Prepared) && !before.is_some_and(State::in_doubt) {
            known.deal = seen.deal;
        }
        let books = disk.ledger();
        let held = books.held(txn.deal());
        let effect = held.map_or(Totals::default(), |lines| Totals::of(lines));
        let old = std::mem::replace(&mut known.effect, effect);
        if seen.decided {
            self.audit.pending(|pending| {
                *pending -= old;
                *pending += effect;
            });
        }
        match now {
            Some(State::Prepared) => {
                let lines = held.cloned().unwrap_or_default();
                let clash = books.holds().find(|(deal, held)| *deal != txn.deal() && conflict(held, &lines));
                if let Some((other, _)) = clash {
                    let name = &world.info(node).name;
                    findings.violated(&EXCLUDE, format!("{} and {txn} both hold {lines:?} at {name}", Txn(other.0)));
                }
            }
            Some(State::Committed) => self.committed(world, node, txn, place, findings),
            Some(State::Aborted) => self.aborted(world, node, txn, place, before, findings),
            Some(State::PreCommitted) | None => {}
        }
        let acknowledged = |seen: &Seen| seen.acknowledged;
        if now.is_none() && before.is_some_and(State::in_doubt) && self.txns.get(txn).is_some_and(acknowledged) {
            let name = &world.info(node).name;
            findings
                .violated(&SURVIVAL, format!("{name} has lost {txn}, which was reported to its client as committed"));
        }
    }

    fn committed(&mut self, world: &World<Msg>, node: NodeId, txn: Txn, place: usize, findings: &mut Findings) {
        let name = &world.info(node).name;
        let Some(seen) = self.txns.get_mut(txn) else { return };
        if seen.branches[place].ever.replace(Decision::Commit) == Some(Decision::Abort) {
            findings.violated(&FINAL, format!("{name} had aborted {txn} and now commits it"));
        }
        if let Some(other) = seen.branches.iter().find(|other| other.ever == Some(Decision::Abort)) {
            let other = &world.info(NodeId(other.party)).name;
            findings.violated(&ATOMICITY, format!("{txn} is committed at {name} and aborted at {other}"));
        } else if seen.refused && !seen.decided {
            findings.violated(
                &ATOMICITY,
                format!("{txn} is committed at {name}, but its coordinator has logged no commit"),
            );
        }
        self.decide(world, txn, findings);
    }

    fn aborted(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        txn: Txn,
        place: usize,
        before: Option<State>,
        findings: &mut Findings,
    ) {
        let name = &world.info(node).name;
        let Some(seen) = self.txns.get_mut(txn) else { return };
        if seen.branches[place].ever.replace(Decision::Abort) == Some(Decision::Commit) {
            findings.violated(&FINAL, format!("{name} had committed {txn} and now aborts it"));
        }
        seen.branches[place].has_withdrawn |= before.is_some_and(State::in_doubt);
        let committed = seen.branches.iter().find(|other| other.ever == Some(Decision::Commit));
        if seen.acknowledged {
            findings.violated(&SURVIVAL, format!("{name} aborts {txn}, which was reported to its client as committed"));
        }
        if seen.decided {
            let at = |other: &Place| format!("at {}", world.info(NodeId(other.party)).name);
            let by = committed.map_or_else(|| "by its coordinator".into(), at);
            findings.violated(&ATOMICITY, format!("{txn} is aborted at {name} and committed {by}"));
        }
        let others = seen.branches.iter().any(|other| other.party != node.0 && other.ever == Some(Decision::Abort));
        // A crash amounts to an abort, but no participant can know that before the coordinator is back.
        let coordinator = NodeId(self.parties + txn.coordinator());
        let is_secret = !world.is_up(coordinator) && seen.orphaned_in == Some(world.incarnation(coordinator));
        let entitled = (seen.refused && !is_secret) || others || self.phases == Phases::Three;
        if before.is_some_and(State::in_doubt) && !entitled && !gave_up(world, self.parties, txn) {
            findings.violated(&BINDS, format!("{name} voted yes for {txn} and aborts it without a decision"));
        }
    }

    /// From now on the transaction is committed, and what is still held for it is as good as done.
    fn decide(&mut self, world: &World<Msg>, txn: Txn, findings: &mut Findings) {
        let Some(seen) = self.txns.get_mut(txn).filter(|seen| !seen.decided) else { return };
        seen.decided = true;
        if let Some(deal) = seen.deal {
            self.receipts.took_effect(deal, findings);
        }
        let effects = seen.branches.iter().map(|place| place.effect);
        self.audit.pending(|pending| effects.for_each(|effect| *pending += effect));
        let coordinator = NodeId(self.parties + txn.coordinator());
        let Some(logged) = world.node(coordinator).disk().log.get(txn) else { return };
        let mut without_vote = Vec::new();
        for participant in logged.participants.iter() {
            let place = seen.branches.iter().find(|place| place.party == participant.0);
            let state = place.and_then(|place| place.state);
            let has_withdrawn = place.is_some_and(|place| place.has_withdrawn);
            let name = &world.info(*participant).name;
            // Three phases let a participant abort after a timeout.
            if has_withdrawn && self.phases == Phases::Three {
                findings.violated(&ATOMICITY, format!("{txn} is aborted at {name} and committed by its coordinator"));
            } else if !state.is_some_and(|state| state.in_doubt() || state == State::Committed) {
                without_vote.push((has_withdrawn, name, *participant));
            }
        }
        // One that has withdrawn may only have learned that another never voted.
        let Some((has_withdrawn, name, participant)) = without_vote.into_iter().min() else { return };
        let text = match has_withdrawn {
            true => format!("{txn} is committed, but {name} has aborted it after voting yes"),
            false => format!("{txn} is committed, but {name} has not voted yes, or has lost its vote"),
        };
        findings.violated(&EVERY_VOTE, text);
        seen.without_vote = Some(participant);
    }

    fn coordinator(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(coordinator) = world.actor::<Coordinator>(node) else { return };
        let place = node.0 - self.parties;
        let log = &world.node(node).disk().log;
        if self.restarted(world, node) {
            self.deciding.retain(|txn| txn.coordinator() != place);
            let own = self.txns.iter().map(|(txn, _)| txn).filter(|txn| txn.coordinator() == place);
            for txn in own.filter(|txn| !log.contains(*txn)).collect::<Vec<_>>() {
                if let Some(seen) = self.txns.get_mut(txn).filter(|seen| !seen.decided && !seen.refused) {
                    seen.refused = true;
                    seen.orphaned_in = Some(world.incarnation(node));
                }
            }
        }
        for txn in coordinator.touched() {
            if let Some((client, serial)) = coordinator.client_of(*txn) {
                self.txns.get_or_insert_with(*txn, Seen::default).deal = Some(number(client, serial));
            }
            let Some(seen) = self.txns.get_mut(*txn) else { continue };
            if log.get(*txn).is_some_and(|logged| logged.decided) {
                if !seen.decided && !self.deciding.contains(txn) {
                    self.deciding.push(*txn);
                }
            } else if !seen.decided && !coordinator.knows(*txn) {
                // One that was decided and ended at once has left the log, and is known as its client's last.
                seen.refused |= !world.node(node).disk().sessions.values().any(|(_, last)| last == txn);
            }
        }
        if !self.deciding.is_empty() {
            let synced = &world.confirmed(node).log;
            let mut deciding = std::mem::take(&mut self.deciding);
            deciding.retain(|txn| {
                let durable = synced.get(*txn).is_some_and(|logged| logged.decided);
                if durable {
                    self.decide(world, *txn, findings);
                }
                !durable
            });
            self.deciding = deciding;
        }
        if world.is_up(node) {
            self.forget(world, place, coordinator.mark());
        }
    }

    /// Transactions that are over are forgotten, unless a participant is still in doubt about them, would be after a crash, or
    /// holds locks for them.
    fn forget(&mut self, world: &World<Msg>, place: u32, mark: Txn) {
        let known = &mut self.marks[place as usize];
        if mark <= *known {
            return;
        }
        *known = mark;
        let open = |place: &Place| place.since.is_some() || place.state.is_some_and(State::in_doubt);
        let is_syncing = |place: &Place| {
            place.ever == Some(Decision::Commit) && !place.is_entered && world.unconfirmed(NodeId(place.party)) > 0
        };
        let durable =
            |txn, place: &Place| world.confirmed(NodeId(place.party)).branches.get(txn).map(|branch| branch.state);
        let again = |txn, place: &Place| durable(txn, place).is_some_and(State::in_doubt);
        // The answer to its client may still be on its way.
        let has_aborted = |place: &Place| place.has_withdrawn || place.ever == Some(Decision::Abort);
        let is_split =
            |seen: &Seen| seen.without_vote.is_some() || seen.decided && seen.branches.iter().any(has_aborted);
        let goes = |txn, seen: &Seen| {
            !is_split(seen) && !seen.branches.iter().any(|place| open(place) || is_syncing(place) || again(txn, place))
        };
        self.txns.remove_if(Txn::first(place, 0), mark, goes);
    }

    /// What a participant has entered in its books for good.
    fn entered(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let party = Party(node.0);
        for write in world.became_confirmed(node) {
            match write {
                Write::Committed(txn) => {
                    let Some(seen) = self.txns.get_mut(*txn) else { continue };
                    seen.branches.iter_mut().for_each(|place| place.is_entered |= place.party == party.0);
                    let own = seen.branches.iter().find(|place| place.party == party.0).and_then(|place| place.deal);
                    own.or(seen.deal).into_iter().for_each(|deal| self.receipts.entered(party, deal, false));
                }
                Write::Local { client, serial, .. } => {
                    self.locals.insert((node, *client), *serial);
                    let deal = number(*client, *serial);
                    self.receipts.took_effect(deal, findings);
                    self.receipts.entered(party, deal, false);
                }
                _ => {}
            }
        }
        if let Some(books) = &world.confirmed(node).books {
            self.receipts.compare(&world.info(node).name, books, findings);
        }
    }

    /// A participant that had not voted could still get the transaction, so only the end of the run shows that it is lost there.
    fn missing_parts(&self, world: &World<Msg>, findings: &mut Findings) {
        for (txn, seen) in self.txns.iter() {
            let commits =
                |place: &&Place| place.ever == Some(Decision::Commit) || place.state.is_some_and(State::in_doubt);
            let mut parties = seen.branches.iter().filter(commits).map(|place| NodeId(place.party));
            let Some(node) = seen.without_vote.filter(|node| parties.all(|party| party != *node)) else { continue };
            let text = format!("{txn} is committed, but not at {}", world.name(node));
            if seen.acknowledged {
                findings.violated(&SURVIVAL, format!("{text}, although its client was told so"));
            }
            if seen.branches.iter().any(|place| place.ever == Some(Decision::Commit)) {
                findings.violated(&ATOMICITY, text);
            }
        }
    }

    fn clients(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            let HistoryEvent::Return { id, ret: Some(answer), .. } = event else { continue };
            match answer {
                Answer::Committed { txn, seen: looked } => {
                    findings.reached(&DONE);
                    if let Some(text) = self.receipts.saw(*id, looked.as_deref()) {
                        findings.violated(&LOOKS, format!("{txn}: {text}"));
                    }
                    if let Some(seen) = self.txns.get_mut(*txn) {
                        seen.acknowledged = true;
                        if let Some(place) = seen.branches.iter().find(|place| place.ever == Some(Decision::Abort)) {
                            let name = world.name(NodeId(place.party));
                            findings.violated(
                                &SURVIVAL,
                                format!("{name} has lost {txn}, which was reported to its client as committed"),
                            );
                        }
                    }
                }
                Answer::Aborted(Why::Refused(refusal)) if refusal.free >= refusal.needed.into() => {
                    findings.violated(&TOLD, format!("a deal was refused, and it was covered: {refusal}"));
                }
                Answer::Aborted(_) | Answer::Unknown => {}
            }
        }
        let latest = |world: &World<Msg>, client| {
            let (op, serial) = world.actor::<Client>(client)?.latest()?;
            Some((op, number(client, serial)))
        };
        self.receipts.follow(world, self.servers, latest, Answer::outcome, findings);
    }
}

/// A client's request among those of all clients.
fn number(client: NodeId, serial: Serial) -> DealId {
    DealId(u64::from(client.0) << 48 | serial.0)
}

/// Whether the transaction's coordinator is up and knows nothing of it.
fn gave_up(world: &World<Msg>, parties: u32, txn: Txn) -> bool {
    let node = NodeId(parties + txn.coordinator());
    let unknown = world.actor::<Coordinator>(node).is_some_and(|coordinator| !coordinator.knows(txn));
    world.is_up(node) && unknown && !world.node(node).disk().log.contains(txn)
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        claims::all()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let acted = !world.acted().is_empty();
        let mut looked = false;
        for node in world.changed() {
            match node.0 {
                party if party < self.parties => {
                    if acted {
                        self.participant(world, *node, findings);
                    }
                    if !world.became_confirmed(*node).is_empty() {
                        self.entered(world, *node, findings);
                    }
                }
                server if (self.parties..self.servers).contains(&server) => self.coordinator(world, *node, findings),
                _ => continue,
            }
            looked = true;
        }
        if looked {
            self.audit.judge(findings);
        }
        // A client that is paused is asked without acting.
        if acted || !world.history().is_empty() {
            self.clients(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in (0..self.parties).map(NodeId) {
            let books = world.confirmed(node).books.iter();
            books.for_each(|books| self.receipts.close(&world.info(node).name, books, findings));
        }
        self.missing_parts(world, findings);
        self.receipts.end(findings);
        self.audit.end(findings);
        let mut is_blocked = false;
        let too_long = world.on_slowest_clock(self.patience) + world.slowest_ever().times(STEPS);
        // A fault that has ended only just now excuses the locks that it has held up.
        let has_settled = world.last_fault_change().is_none_or(|changed| world.now().since(changed) > too_long);
        let can_be_late = has_settled && world.now().since(Time::ZERO) > too_long;
        let is_running = |node: &NodeId| world.is_up(*node) && !world.is_paused(*node);
        if !(0..self.parties).map(NodeId).any(|node| is_running(&node)) {
            findings.untested(BLOCKED.name, "all participants were down or paused at the end");
        }
        for node in (0..self.parties).map(NodeId).filter(is_running) {
            let Some(participant) = world.actor::<Participant>(node) else { continue };
            let name = &world.info(node).name;
            for (item, txn) in participant.locks().held() {
                let places = self.txns.get(txn).map(|seen| &seen.branches);
                let place = places.and_then(|places| places.iter().find(|place| place.party == node.0));
                match place.and_then(|place| place.since).map(|since| world.now().since(since)) {
                    _ if !participant.knows(txn) => {
                        findings
                            .violated(&BLOCKED, format!("{name} has forgotten {txn}, but still locks {item} for it"));
                    }
                    Some(age) if age > too_long && has_settled => {
                        is_blocked = true;
                        findings.violated(&BLOCKED, format!("{name} has locked {item} for {txn} for {age}"));
                    }
                    Some(age) if !can_be_late && age > world.slowest_ever().times(STEPS) => {
                        findings.untested(
                            BLOCKED.name,
                            "a participant still held locks, and the run ended before it had to release them",
                        );
                    }
                    _ => {}
                }
            }
        }
        if self.phases == Phases::Three && world.stats().note(super::CONCLUDED.name) == 0 && !is_blocked {
            Harmless::note(&["phases"], findings);
        }
    }
}
