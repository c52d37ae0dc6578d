//! What TCC promises, watched from outside.
//!
//! Participants and the manager keep journals of what they have done. The monitor reads what is new and durable in them after each
//! event, so it sees every change once, in order, and none that a crash takes back.

use super::application::Application;
use super::config::Config;
use super::disk::{Entry, Global, Log, Mark, Standing, Status};
use super::manager::Manager;
use super::message::{Answer, Msg};
use crate::barrier::Phase;
use crate::business::receipts::TWICE;
use crate::business::{self, Audit, Business, DealId, Part, Party, Receipts, Totals};
use faultlab_check::{Findings, Kind, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;

const EMPTY: Property = Property::always(
    "an-empty-cancel-changes-nothing",
    "A cancel without a preceding try changes nothing",
    "Otherwise it would release money that was never reserved.",
);
const FOLLOWS: Property = Property::always(
    "a-confirm-follows-its-try",
    "A participant confirms only what it has reserved",
    "Without a reservation there was no check, and the account may be empty.",
);
const ONCE: Property = Property::always(
    "each-call-takes-effect-once",
    "A participant reserves, confirms and cancels a transaction at most once each",
    "Calls are repeated until they are answered, so any call may arrive twice.",
);
const ATOMIC: Property = Property::always(
    "confirmed-everywhere-or-nowhere",
    "No transaction is confirmed by one participant and cancelled by another",
    "This is atomicity.",
);
const RELEASED: Property = Property::always(
    "no-reservation-outlives-its-transaction",
    "After a transaction has ended, nothing is reserved for it, now or later",
    "No later call releases the reservation, so the money would stay reserved for ever.",
);
const STANDS: Property = Property::always(
    "a-decision-stands",
    "The manager never changes a decision",
    "Participants act on a decision as soon as they receive it.",
);
const TOLD: Property = Property::always(
    "clients-are-told-the-decision",
    "Applications receive the outcome that is in the manager's log, and it is carried out",
    "An application ships goods when it receives this answer.",
);
const TAKEN_UP: Property = Property::always(
    "overdue-transactions-are-taken-up",
    "Each scan of the manager processes every transaction that is due",
    "The scan is the only recovery mechanism. A transaction that it skips stays open for ever.",
);
const HAPPENED: Property = Property::sometimes(
    "a-transaction-is-confirmed",
    "A transaction is confirmed",
    "A manager that cancels every transaction would satisfy all other properties.",
);

/// How many delays of messages and disks it takes until a call is answered.
const STEPS: u64 = 12;

/// What has been seen of a transaction. Parties are bits.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Seen {
    tried: u128,
    confirmed: u128,
    cancelled: u128,
    decided: Option<bool>,
    ended: bool,
}

/// Watches one manager and the parties of a business.
#[derive(Clone, Hash)]
pub struct Promises {
    manager: NodeId,
    names: Vec<String>,
    /// How much of each journal has been read; the manager's is the last.
    read: Vec<usize>,
    deals: Table<DealId, Seen>,
    audit: Audit,
    receipts: Receipts,
    scanned: Option<LocalTime>,
    retry_interval: Span,
}

impl Promises {
    /// Watches the parties of this business, and the manager that follows them.
    pub fn new(business: &Business) -> Self {
        let parties = business.parties();
        Self {
            manager: NodeId(parties),
            names: (0..parties).map(|party| business.name(Party(party))).collect(),
            read: vec![0; parties as usize + 1],
            deals: Table::default(),
            audit: Audit::new(business),
            receipts: Receipts::new(business, &TOLD, &TOLD),
            scanned: None,
            retry_interval: Config::default().retry_interval,
        }
    }

    pub(super) fn of(config: &Config) -> Self {
        Self { retry_interval: config.retry_interval, ..Self::new(&config.business) }
    }

    /// What a party has changed since it was last looked at.
    fn look_at_party(&mut self, party: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let books = &world.confirmed(party).books;
        if !books.opened {
            return;
        }
        // A disk that shows less than before was wiped, and what it promised with it.
        let from = std::mem::replace(&mut self.read[party.index()], books.journal.count());
        if from == books.journal.count() && from > 0 {
            return;
        }
        for entry in books.journal.since(from) {
            self.entered(party, entry, findings);
        }
        self.audit.look(Party(party.0), &self.names[party.index()], &books.ledger, findings);
        self.receipts.compare(&self.names[party.index()], &books.ledger, findings);
        self.audit.judge(findings);
    }

    /// A party has changed its books.
    fn entered(&mut self, party: NodeId, entry: &Entry, findings: &mut Findings) {
        let Entry { deal, phase, lines } = entry;
        let (name, bit) = (&self.names[party.index()], 1 << party.0);
        let seen = self.deals.get_or_insert_with(*deal, Seen::default);
        let (set, word) = match phase {
            Phase::Forward => (&mut seen.tried, "reserved"),
            Phase::Onward => (&mut seen.confirmed, "confirmed"),
            Phase::Back => (&mut seen.cancelled, "cancelled"),
        };
        if *set & bit != 0 {
            findings.violated(&ONCE, text!("{name} has {word} {deal:?} a second time"));
        } else {
            *set |= bit;
            if *phase == Phase::Onward {
                self.audit.pending(|pending| *pending -= Totals::of(lines));
                self.receipts.entered(Party(party.0), *deal, false);
            } else if *phase == Phase::Back && seen.decided == Some(true) && seen.confirmed & bit == 0 {
                // This part was decided, and will never be booked.
                self.audit.pending(|pending| *pending -= Totals::of(lines));
            }
        }
        if seen.tried & bit == 0 {
            let (claim, text) = match phase {
                Phase::Back => (&EMPTY, "gave back for"),
                _ => (&FOLLOWS, "confirmed"),
            };
            findings.violated(claim, text!("{name} {text} {deal:?}, for which it had reserved nothing"));
        }
        if *phase == Phase::Forward && seen.ended {
            findings.violated(&RELEASED, text!("{name} has reserved for {deal:?}, which has ended"));
        }
        if seen.confirmed != 0 && seen.cancelled != 0 {
            let [confirmed, cancelled] =
                [seen.confirmed, seen.cancelled].map(|set| &self.names[set.trailing_zeros() as usize]);
            findings.violated(&ATOMIC, text!("{deal:?} is confirmed at {confirmed} and cancelled at {cancelled}"));
        }
    }

    /// What the manager has decided and ended since it was last looked at.
    fn look_at_manager(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let log = &world.confirmed(self.manager).log;
        let place = self.manager.index();
        let from = std::mem::replace(&mut self.read[place], log.journal.count());
        if from != log.journal.count() {
            for (deal, mark) in log.journal.since(from) {
                match mark {
                    Mark::Decided(confirm) => self.decided(*deal, *confirm, log, findings),
                    Mark::Ended => self.ended(*deal, findings),
                }
            }
            self.audit.judge(findings);
        }
        let scanned = world.actor::<Manager>(self.manager).and_then(Manager::scanned);
        if scanned != self.scanned {
            self.scanned = scanned;
            self.after_scan(world, findings);
        }
    }

    fn decided(&mut self, deal: DealId, confirm: bool, log: &Log, findings: &mut Findings) {
        let seen = self.deals.get_or_insert_with(deal, Seen::default);
        let cancelled = seen.cancelled;
        if seen.decided.replace(confirm).is_some_and(|before| before != confirm) {
            let (now, before) = if confirm { ("confirm", "cancel") } else { ("cancel", "confirm") };
            findings
                .violated(&STANDS, text!("the manager decided to {now} {deal:?}, after it had decided to {before} it"));
        }
        if confirm {
            findings.reached(&HAPPENED);
            self.receipts.took_effect(deal, findings);
            let parts = log.open.get(deal).map(|global| &global.parts);
            // A part that its participant has released will never be booked.
            let is_kept = |part: &&Part| cancelled & (1 << part.party.0) == 0;
            for part in parts.into_iter().flat_map(|parts| parts.iter()).filter(is_kept) {
                self.audit.pending(|pending| *pending += Totals::of(&part.lines));
            }
        }
    }

    fn ended(&mut self, deal: DealId, findings: &mut Findings) {
        let seen = self.deals.get_or_insert_with(deal, Seen::default);
        seen.ended = true;
        if seen.decided == Some(true) && seen.confirmed == 0 && seen.tried & !seen.cancelled == 0 {
            findings.violated(&TOLD, text!("{deal:?} has ended as confirmed, but no participant has carried it out"));
        }
        let left = seen.tried & !(seen.confirmed | seen.cancelled);
        if left != 0 {
            let name = &self.names[left.trailing_zeros() as usize];
            findings.violated(&RELEASED, text!("{deal:?} has ended, but {name} still holds its reservation"));
        }
    }

    /// A scan that is over has left nothing that is due.
    fn after_scan(&self, world: &World<Msg>, findings: &mut Findings) {
        let Some(scanned) = self.scanned else { return };
        let open = &world.node(self.manager).disk().log.open;
        if let Some((deal, global)) = open.iter().find(|(_, global)| global.due <= scanned) {
            let text = match global.status {
                Status::Trying => "its application is silent",
                Status::Confirming | Status::Cancelling => "participants have not answered",
            };
            findings.violated(&TAKEN_UP, text!("the manager skips {deal:?}, which is due, and {text}"));
        }
    }

    fn told(&self, answer: Answer, world: &World<Msg>, findings: &mut Findings) {
        let (deal, confirmed) = match answer {
            Answer::Confirmed(deal) => (deal, true),
            Answer::Cancelled(deal) => (deal, false),
            Answer::Refused | Answer::Unknown(_) => return,
        };
        // The log forgets in the end; what was decided stands.
        let decided = self.deals.get(deal).and_then(|seen| seen.decided);
        let standing = decided.map_or_else(|| world.confirmed(self.manager).log.standing(deal), Standing::Decided);
        if standing != Standing::Decided(confirmed) && (confirmed || standing != Standing::Unknown) {
            let log = match standing {
                Standing::Unknown => "does not know it",
                Standing::Open => "has no decision",
                Standing::Decided(true) => "says that it is confirmed",
                Standing::Decided(false) => "says that it is cancelled",
            };
            findings.violated(&TOLD, text!("the application was told \"{answer:?}\", but the manager's log {log}"));
        }
    }
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        let own = [EMPTY, FOLLOWS, ONCE, ATOMIC, RELEASED, STANDS, TOLD, TAKEN_UP, HAPPENED];
        own.into_iter().chain(business::claims(Kind::Always)).chain([TWICE]).collect()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            if *node == self.manager {
                self.look_at_manager(world, findings);
            } else if node.0 < self.manager.0 {
                self.look_at_party(*node, world, findings);
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(answer), .. } = event {
                self.told(*answer, world, findings);
            }
        }
        let latest = |world: &World<Msg>, client| world.actor::<Application>(client)?.latest();
        self.receipts.follow(world, self.manager.0 + 1, latest, |answer| answer.outcome(), findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (party, name) in self.names.iter().enumerate() {
            self.receipts.close(name, &world.confirmed(NodeId(party as u32)).books.ledger, findings);
        }
        self.receipts.end(findings);
        self.audit.end(findings);
        if self.deals.iter().all(|(_, seen)| seen.tried.count_ones() < 2) {
            findings.untested(ATOMIC.name, "no transaction reserved at two participants");
        }
        // A decision is first due one interval after it was made, and each repetition doubles the interval.
        let first_due = world.local_clock(self.manager) + self.retry_interval;
        let slack = world.slowest_ever().times(STEPS);
        let is_late = |global: &Global| {
            let is_clock_set_back = global.due > first_due;
            global.interval > self.retry_interval.times(2) || global.due + slack < first_due || is_clock_set_back
        };
        let open = &world.confirmed(self.manager).log.open;
        if open.iter().any(|(_, global)| global.status != Status::Trying && is_late(global)) {
            for property in [ATOMIC.name, TOLD.name, "work-ends-when-healthy"] {
                findings.untested(property, "a decided transaction had stalled when the run ended");
            }
        }
        let has_old_reservation = |party: NodeId| {
            let books = &world.confirmed(party).books;
            let is_old = |made: LocalTime| made + slack < world.local_clock(party);
            books.ledger.holds().any(|(deal, _)| books.barrier.since(deal).is_none_or(is_old))
        };
        if (0..self.manager.0).map(NodeId).any(has_old_reservation) {
            for property in [RELEASED.name, "work-ends-when-healthy"] {
                findings.untested(property, "a stalled transaction still held a reservation when the run ended");
            }
        }
    }
}
