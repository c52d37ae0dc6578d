//! What a host stores about the faults of its machine, and what they do to it. This is cold data: it is not read while the
//! host's flags show no fault.

use super::host::{Host, Write};
use super::node_fault::{NodeFault, Slowness};
use crate::actor::{Condition, Protocol};
use crate::engine::clock::Clock;
use crate::engine::survival::OnCrash;
use crate::engine::trace::Impairment;
use crate::engine::{Drift, Factor, Share, SignedSpan, Span, Time};

#[derive(Default)]
pub(super) struct Machine {
    pub(super) clock: Clock,
    /// What is wrong with the clock, by fault; together with its own drift.
    pub(super) drifts: Vec<(Option<usize>, Drift)>,
    /// How slow it is, by fault.
    pub(super) slow: Vec<(usize, Slowness)>,
    /// Which share of the requests its program fails, and whether at once, by fault.
    failing: Vec<(usize, Share, bool)>,
    /// How long each input takes.
    pub(super) work: Span,
    /// How many faults stall the disk.
    pub(super) stalls: u32,
    /// What the sync that stands still has yet to do.
    pub(super) rest: Option<Span>,
    /// How many faults, and settings, make syncs lie.
    pub(super) lies: u32,
    /// How many faults fill the disk.
    pub(super) full: u32,
    /// How many faults make syncs fail.
    pub(super) errors: u32,
    /// Whether the node stopped because its disk failed.
    pub(super) failed: bool,
    /// Whether recovery will find the last record torn.
    pub(super) torn: bool,
}

impl Machine {
    /// A fault begins. What is over at once, such as a crash, leaves nothing here.
    pub(super) fn begin(&mut self, fault: usize, node_fault: &NodeFault) {
        match node_fault {
            NodeFault::Crash { .. } | NodeFault::ClockStep(_) | NodeFault::Process(_) => {}
            NodeFault::Slow(slowness) => self.slow.push((fault, *slowness)),
            NodeFault::Stall => self.stalls += 1,
            NodeFault::LyingSync => self.lies += 1,
            NodeFault::DiskFull => self.full += 1,
            NodeFault::DiskError => self.errors += 1,
            NodeFault::ClockDrift(drift) => self.drifts.push((Some(fault), *drift)),
            NodeFault::Errors { share, fast } => self.failing.push((fault, *share, *fast)),
        }
    }

    /// The fault ends; others of its kind may go on.
    pub(super) fn end(&mut self, fault: usize, node_fault: &NodeFault) {
        match node_fault {
            NodeFault::Crash { .. } | NodeFault::ClockStep(_) | NodeFault::Process(_) => {}
            NodeFault::Slow(_) => self.slow.retain(|(other, _)| *other != fault),
            NodeFault::Stall => self.stalls -= 1,
            NodeFault::LyingSync => self.lies -= 1,
            NodeFault::DiskFull => self.full -= 1,
            NodeFault::DiskError => self.errors -= 1,
            NodeFault::ClockDrift(_) => self.drifts.retain(|(other, _)| *other != Some(fault)),
            NodeFault::Errors { .. } => self.failing.retain(|(other, ..)| *other != fault),
        }
    }

    /// All faults end at once. Returns what was wrong.
    pub(super) fn mend(&mut self) -> Vec<Impairment> {
        let drifts = self.drift() != Drift::NONE;
        let wrong = [
            (!self.slow.is_empty(), Impairment::Slow),
            (self.stalls > 0, Impairment::DiskStalled),
            (self.lies > 0, Impairment::SyncLies),
            (self.full > 0, Impairment::DiskFull),
            (self.errors > 0, Impairment::DiskError),
            (drifts, Impairment::ClockDrift),
            (!self.failing.is_empty(), Impairment::Errors),
        ];
        self.slow.clear();
        self.failing.clear();
        self.stalls = 0;
        self.lies = 0;
        self.full = 0;
        self.errors = 0;
        if drifts {
            self.drifts.clear();
        }
        wrong.into_iter().filter_map(|(wrong, of)| wrong.then_some(of)).collect()
    }

    /// How many times as long work takes, all faults together.
    pub(super) fn work_factor(&self) -> Factor {
        self.slow.iter().fold(Factor::ONE, |all, (_, one)| all.times(one.work))
    }

    /// The same for syncs.
    pub(super) fn disk_factor(&self) -> Factor {
        self.slow.iter().fold(Factor::ONE, |all, (_, one)| all.times(one.disk))
    }

    /// The greatest share of requests that a fault makes the program fail, and whether they fail at once.
    fn worst_errors(&self) -> (Share, bool) {
        self.failing.iter().map(|(_, share, fast)| (*share, *fast)).max().unwrap_or((Share::NEVER, false))
    }

    /// Gives the clock its own error, before the run begins.
    pub(super) fn set_clock(&mut self, epoch: Span, offset: SignedSpan, drift: Drift) {
        self.clock = Clock::beginning_at(epoch);
        self.clock.step(offset);
        self.clock.set_drift(Time::ZERO, drift);
        self.drifts = vec![(None, drift)];
    }

    /// The drift that all its causes add up to.
    pub(super) fn drift(&self) -> Drift {
        let ppm = self.drifts.iter().fold(0_i32, |sum, (_, drift)| sum.saturating_add(drift.as_ppm()));
        Drift::from_ppm(ppm)
    }
}

impl<P: Protocol> Host<P> {
    /// Sets the flags by which events see that something is wrong.
    pub(super) fn look_at_machine(&mut self) {
        let machine = &self.machine;
        self.odd_clock = !machine.clock.is_true();
        self.odd_disk = !machine.slow.is_empty()
            || machine.stalls + machine.lies + machine.full + machine.errors > 0
            || !self.disk.lied.is_empty();
        self.works = !machine.work.is_zero();
        if P::FAILS_REQUESTS || P::RUNS_PROGRAMS {
            let (errors, fast) = machine.worst_errors();
            self.node.set_condition(Condition {
                errors,
                fast,
                second: self.takes(Span::from_secs(1)),
                is_disk_full: machine.full > 0,
                syncs_fail: machine.errors > 0,
                syncs_lie: machine.lies > 0,
                is_held_up: self.pauses + machine.stalls > 0,
            });
        }
    }

    /// See [`Actor::keeps_files`](crate::actor::Actor::keeps_files).
    pub(super) fn keeps_files(&self) -> bool {
        P::RUNS_PROGRAMS && self.node.actor().keeps_files()
    }

    /// How long the machine takes for a piece of work that takes `span` if nothing is wrong.
    #[inline]
    pub(super) fn takes(&self, span: Span) -> Span {
        // Whatever slows the machine down also sets this flag.
        match self.odd_disk {
            true => self.machine.work_factor().stretch(span),
            false => span,
        }
    }

    /// Why a write fails just now. Where a write is its own sync, a failing sync fails the write.
    pub(super) fn write_failure(&self) -> Option<Impairment> {
        let instant = self.disk.queue.is_instant();
        let full = (self.machine.full > 0).then_some(Impairment::DiskFull);
        full.or((instant && self.machine.errors > 0).then_some(Impairment::DiskError)).filter(|_| !self.keeps_files())
    }

    /// A write to a disk that is not well.
    pub(super) fn write_oddly(&mut self, write: Write<P>, lazily: bool) {
        if !self.disk.queue.is_instant() {
            return self.disk.write(write, lazily);
        }
        if self.machine.lies > 0 {
            self.disk.queue.write();
            return self.disk.lie(write);
        }
        self.own_up();
        self.disk.write(write, lazily);
    }

    /// A sync ends; tells how many writes the node now believes durable.
    pub(super) fn end_sync(&mut self) -> u64 {
        if !self.odd_disk {
            return self.disk.end_sync();
        }
        if self.machine.lies > 0 {
            return self.disk.end_sync_without_effect();
        }
        self.own_up();
        self.disk.end_sync()
    }

    /// An honest sync makes durable what earlier ones had only said to be.
    fn own_up(&mut self) {
        self.disk.own_up();
        self.look_at_machine();
    }

    /// The disk after a crash: what is not durable is lost, or left as `policy` says. Tells how many writes were lost.
    pub(super) fn wreck(&mut self, seed: u64, policy: OnCrash, wipe: bool) -> u64 {
        self.machine.rest = None;
        let lost = if wipe {
            self.disk.wipe()
        } else if self.disk.pending() == 0 {
            self.disk.crash(&[])
        } else {
            let survivors = policy.survivors(seed, self.node.id().0, self.incarnation, self.disk.pending());
            self.machine.torn = survivors.torn && !self.keeps_files();
            self.disk.crash(&survivors.kept)
        };
        self.look_at_machine();
        if self.keeps_files() { 0 } else { lost }
    }
}
