//! The life of a program on its machine, as a supervisor sees it: when it starts, when it is ready, and what follows its end.

use super::lines::SETUP_TIMEOUT;
use super::session::Boot;
use super::{Remote, Stop, clocks, usual_role};
use crate::disk::Write;
use crate::machines::Job;
use crate::message::{Directory, Msg, Timer};
use crate::segment::Signal;
use faultlab_core::actor::{Context, FaultNews, ProcessFault};
use faultlab_core::engine::{NodeId, Span};
use faultlab_ptrace::{Event, Step, Trouble};
use std::net::SocketAddrV4;

/// How often a node asks whether those are ready that it waits for.
const PROBE_INTERVAL: Span = Span::from_millis(100);

/// The wait before a restart doubles from the first to the longest, and begins anew after a life as long as the longest.
const FIRST_BACKOFF: Span = Span::from_millis(100);
const LONGEST_BACKOFF: Span = Span::from_secs(2);

/// How a program ends that has succeeded.
pub(crate) const SUCCESS: &str = "exit status: 0";

/// The note of a reset whose choice of connections may be misspelt.
pub(super) const NO_CONNECTION: &str = "has no connection with that `peer` and `port` to reset";

/// The note of a suspension without effect.
pub(super) const NO_PROCESS: &str = "has no process to suspend";

/// How shells and Java end upon `SIGTERM`.
const TERMINATED: &str = "exit status: 143";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum Phase {
    /// For its first start, or for the next.
    #[default]
    Waiting,
    Running,
    /// It has ended, and does not start again.
    Over,
}

/// Times are nanoseconds of the steady clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Life {
    pub(crate) phase: Phase,
    /// What its start waits for: other nodes, faults that keep it down, and its timer.
    pub(crate) after: Vec<NodeId>,
    holds: u32,
    is_due: bool,
    launched_at: Option<u64>,
    /// How often it has started again since its machine got power.
    pub(crate) restarts: u32,
    backoff: Span,
    /// The addresses on which it listens, and whether its log has had the text for `ready`.
    listens: Vec<SocketAddrV4>,
    has_said_ready: bool,
    pub(crate) is_ready: bool,
    pub(crate) was_ever_ready: bool,
    /// Since when it has been started, perhaps several times, without getting ready.
    pub(crate) unready_since: Option<u64>,
    /// Whether a fault has given it a reason to end.
    is_excused: bool,
    has_disk_error: bool,
    /// If it has got `SIGTERM`: when its grace is over, and whether it was killed for not ending by then.
    end_of_grace: Option<u64>,
    pub(crate) is_overdue: bool,
    /// Whether it has died of that signal, or of a fault, and so has no exit status of its own.
    pub(crate) was_cut_short: bool,
    /// For the final check: whether a service was not ready at its time, and whether it has waited for that one to settle.
    pub(super) has_waited: bool,
    has_settled: bool,
    /// Its ends without such a reason.
    pub(crate) exits: Vec<Exit>,
    /// The faults `suspend` that have met this process and still last, by their index in the plan.
    suspensions: Vec<usize>,
    /// Whether a fault has kept it from running during its present time to get ready.
    pub(super) was_held_up: bool,
}

/// When and how a program has ended, and how long it had run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Exit {
    pub(crate) at: u64,
    pub(crate) how: String,
    lived: u64,
}

impl Life {
    fn finish(&mut self) {
        self.phase = Phase::Over;
        self.is_ready = true;
        self.unready_since = None;
    }

    pub(crate) fn has_begun(&self) -> bool {
        self.launched_at.is_some()
    }

    fn is_ending(&self) -> bool {
        self.end_of_grace.is_some()
    }

    pub(super) fn is_suspended(&self) -> bool {
        !self.suspensions.is_empty()
    }

    pub(crate) fn failures(&self) -> impl Iterator<Item = &Exit> {
        self.exits.iter().filter(|exit| exit.how != SUCCESS)
    }

    /// Whether these failures are behind it: its job is done, or it has run twice as long as before any of them.
    pub(crate) fn has_outlived(&self, failures: &[&Exit], now: u64) -> bool {
        match self.phase {
            Phase::Waiting => false,
            Phase::Running => failures.iter().all(|exit| self.lived(now) / 2 > exit.lived),
            Phase::Over => self.is_ready,
        }
    }

    fn lived(&self, now: u64) -> u64 {
        now - self.launched_at.unwrap_or_default()
    }
}

impl Remote {
    /// The machine has got power.
    pub(super) fn boot(&mut self, ctx: &mut Context<Msg>) {
        let plan = self.seat.session().plan.clone();
        let until = |time: Span| Span::from_nanos(time.as_nanos().saturating_sub(ctx.steady().as_nanos()));
        match (self.job, plan.finally_at) {
            (Job::Finally, Some(at)) => return ctx.arm(Timer::Launch, until(at)),
            (Job::Test, Some(_)) => ctx.arm(Timer::EndOfTest, until(plan.until)),
            (Job::Once, _) if ctx.disk().is_done => return self.life.finish(),
            _ => {}
        }
        self.on_due(ctx);
    }

    /// The time for a start has come.
    pub(super) fn on_due(&mut self, ctx: &mut Context<Msg>) {
        if self.job == Job::Finally
            && let Some(wait) = self.seat.session().wait_for_tcp(ctx.steady().as_nanos(), self.settle())
        {
            return ctx.arm(Timer::Launch, wait);
        }
        self.life.is_due = true;
        let is_first_start = self.life.launched_at.is_none() && (self.job == Job::Driver || !ctx.disk().has_folder);
        // A service that a fault keeps down for ever would hold the final check up.
        let may_wait = self.job != Job::Finally || !self.seat.session().plan.has_endless_fault;
        if is_first_start && may_wait {
            self.life.after = self.machine().after.clone();
        }
        if self.job != Job::Driver {
            self.probe(ctx);
        }
        self.launch_if_free(ctx);
    }

    pub(super) fn probe(&self, ctx: &mut Context<Msg>) {
        for other in &self.life.after {
            ctx.send(*other, Msg::signal(self.node, Signal::Probe));
        }
        if !self.life.after.is_empty() {
            ctx.arm(Timer::Probe, PROBE_INTERVAL);
        }
    }

    pub(super) fn on_ready(&mut self, other: NodeId, ctx: &mut Context<Msg>) {
        self.life.after.retain(|awaited| *awaited != other);
        if !self.life.after.is_empty() {
            return;
        }
        ctx.disarm(Timer::Probe);
        // A service that has only just come back has work to catch up on.
        if self.job == Job::Finally && self.life.has_waited && !std::mem::replace(&mut self.life.has_settled, true) {
            self.life.is_due = false;
            return ctx.arm(Timer::Launch, self.settle() / 2);
        }
        self.release_held(ctx);
        self.launch_if_free(ctx);
    }

    fn settle(&self) -> Span {
        self.seat.session().plan.config.test.as_ref().and_then(|test| test.settle).unwrap_or_default()
    }

    fn launch_if_free(&mut self, ctx: &mut Context<Msg>) {
        let life = &mut self.life;
        // A driver starts at once, and holds the requests of its client.
        let waits = !life.after.is_empty() && self.job != Job::Driver;
        if life.phase != Phase::Waiting || !life.is_due || life.holds > 0 || waits {
            return;
        }
        let now = ctx.steady().as_nanos();
        let boot = match life.launched_at.replace(now) {
            Some(_) => Boot::Again,
            None if ctx.disk().has_folder => Boot::AfterPowerFailure,
            None => Boot::New,
        };
        life.restarts += u32::from(boot == Boot::Again);
        life.phase = Phase::Running;
        life.is_excused = false;
        life.has_disk_error = false;
        life.end_of_grace = None;
        life.was_held_up = self.condition.is_held_up;
        life.unready_since.get_or_insert(now);
        self.knows_disk_is_full = false;
        // JavaScript counts exactly up to here.
        let seed = ctx.choose(1 << 53);
        self.seat.start(self.node, clocks(ctx), seed, boot);
        if boot == Boot::New {
            ctx.write(Write::NewFolder);
        }
        match self.job {
            Job::Driver => self.probe(ctx),
            Job::Server if self.machine().port.is_some() => ctx.arm(Timer::Timeout, self.setup_timeout()),
            _ => {}
        }
        if self.job.speaks_json() { self.initialise(seed, ctx) } else { self.step(None, Vec::new(), ctx) }
    }

    pub(super) fn setup_timeout(&self) -> Span {
        if self.job.speaks_json() { SETUP_TIMEOUT } else { self.seat.session().ready_within() }
    }

    pub(super) fn notice_readiness(&mut self, step: &Step, ctx: &mut Context<Msg>) {
        if self.life.is_ready || self.life.is_ending() || self.job == Job::Once {
            return;
        }
        self.life.listens.extend(&step.listens);
        let text = self.machine().ready.as_deref();
        self.life.has_said_ready |= text.is_none_or(|text| step.log.iter().any(|line| line.contains(text)));
        if self.life.has_said_ready && self.closed_port().is_none() {
            self.life.is_ready = true;
            self.life.was_ever_ready = true;
            self.life.unready_since = None;
            if self.job == Job::Server {
                ctx.disarm(Timer::Timeout);
            }
        }
    }

    /// The port on which it has yet to listen.
    fn closed_port(&self) -> Option<u16> {
        let is_open =
            |port: u16| self.life.listens.iter().any(|at| !at.ip().is_loopback() && [0, at.port()].contains(&port));
        self.machine().port.filter(|port| !is_open(*port))
    }

    /// Why the run must stop if the program is not ready after this time, or at the end.
    pub(crate) fn unready(&self, timeout: Option<Span>) -> Option<Stop> {
        if self.job.speaks_json() {
            return self.awaited.map(|(kind, _)| Stop::silent(kind, timeout));
        }
        self.life.unready_since?;
        if let Some(Exit { how, .. }) = self.life.exits.last().filter(|exit| Some(exit.at) >= self.life.unready_since) {
            return Some(Stop::crash_loop(self.life.exits.len(), how));
        }
        Some(match (self.closed_port(), &self.machine().ready) {
            (Some(port), _) => Stop::deaf(port, &self.life.listens, timeout, self.job),
            (None, Some(text)) => Stop::late(&format!("log `{text}`"), timeout),
            (None, None) => Stop::late("end", timeout),
        })
    }

    /// Why this trouble stops the run. It does not if it is an exit that the program is allowed.
    pub(super) fn stop_for(&self, trouble: &Trouble) -> Option<Stop> {
        let may_end = match self.job {
            _ if self.life.is_excused => true,
            Job::Service => self.machine().restarts,
            Job::Once => self.machine().restarts || *trouble == Trouble::Ended(SUCCESS.into()),
            job => job.is_test(),
        };
        (!may_end || !matches!(trouble, Trouble::Ended(_))).then(|| Stop::of(trouble, self.job, self.is_told))
    }

    /// The program has ended by itself. The kernel closes its sockets.
    pub(super) fn on_exit(&mut self, ending: &Trouble, ctx: &mut Context<Msg>) {
        let Trouble::Ended(how) = ending else { return };
        let is_done = self.job == Job::Once && how == SUCCESS && !self.life.is_excused;
        self.life.was_cut_short = self.life.is_ending() && [TERMINATED, "signal: SIGTERM"].contains(&how.as_str());
        // A test may check its results when it is told to stop.
        let has_failed = self.job.is_test() && how != SUCCESS && !self.life.was_cut_short;
        if has_failed || !self.life.is_excused && !is_done {
            let at = ctx.steady().as_nanos();
            self.life.exits.push(Exit { at, how: how.clone(), lived: self.life.lived(at) });
        }
        self.transport.end_all(false, ctx);
        self.go_down(ctx);
        if is_done {
            ctx.write(Write::Done);
            self.life.finish();
        }
    }

    fn go_down(&mut self, ctx: &mut Context<Msg>) {
        self.seat.end();
        self.transport.arm(ctx);
        [Timer::Wake, Timer::Timeout, Timer::Grace].into_iter().for_each(|timer| ctx.disarm(timer));
        self.wake = None;
        self.awaited = None;
        self.role = usual_role(self.job);
        let restarts =
            !self.job.is_test() && (self.machine().restarts || self.life.holds > 0 || self.life.has_disk_error);
        let life = &mut self.life;
        life.listens.clear();
        life.has_said_ready = false;
        life.is_ready = false;
        life.suspensions.clear();
        if life.is_excused {
            life.unready_since = None;
        }
        life.phase = if restarts { Phase::Waiting } else { Phase::Over };
        if restarts {
            let lived = Span::from_nanos(life.lived(ctx.steady().as_nanos()));
            let is_failing = !life.is_excused && lived < LONGEST_BACKOFF;
            life.backoff =
                if is_failing { life.backoff.times(2).clamp(FIRST_BACKOFF, LONGEST_BACKOFF) } else { FIRST_BACKOFF };
            life.is_due = false;
            ctx.arm(Timer::Launch, life.backoff);
        }
    }

    pub(super) fn kill(&mut self, note: &str, ctx: &mut Context<Msg>) {
        if self.life.phase == Phase::Running {
            self.seat.note(self.node, clocks(ctx), &|_| note.into());
            self.life.is_excused = true;
            self.life.was_cut_short = true;
            let resets = self.seat.session().tape.rules().kill_resets;
            if !resets && let Some(step) = self.seat.step(self.node, clocks(ctx), None, vec![Event::Kill]) {
                self.use_machine(&step, ctx);
            }
            self.transport.end_all(resets, ctx);
            self.go_down(ctx);
        }
    }

    fn terminate(&mut self, grace: Span, ctx: &mut Context<Msg>) {
        if self.life.phase == Phase::Running {
            self.life.is_excused = true;
            self.life.is_ready = false;
            // A second `SIGTERM` does not put off the `SIGKILL` of the first.
            let end = ctx.steady().as_nanos().saturating_add(grace.as_nanos());
            if self.life.end_of_grace.is_none_or(|earlier| end < earlier) {
                self.life.end_of_grace = Some(end);
                ctx.arm(Timer::Grace, grace);
            }
            self.step(None, vec![Event::Terminate], ctx);
        }
    }

    fn suspend(&mut self, index: usize, ctx: &mut Context<Msg>) {
        if self.life.phase != Phase::Running {
            return self.seat.note(self.node, clocks(ctx), &|_| NO_PROCESS.into());
        }
        let was_suspended = self.life.is_suspended();
        self.life.suspensions.push(index);
        if !was_suspended {
            self.life.was_held_up = true;
            self.step(None, vec![Event::Suspend], ctx);
        }
    }

    fn resume(&mut self, index: usize, ctx: &mut Context<Msg>) {
        let was_suspended = self.life.is_suspended();
        self.life.suspensions.retain(|lasting| *lasting != index);
        if was_suspended && !self.life.is_suspended() {
            self.step(None, vec![Event::Resume], ctx);
        }
    }

    /// Its time to get ready is over. If it was held up meanwhile, it gets that time again.
    pub(super) fn on_timeout(&mut self, ctx: &mut Context<Msg>) {
        let is_held_up = self.life.is_suspended() || self.condition.is_held_up;
        if std::mem::replace(&mut self.life.was_held_up, is_held_up) {
            ctx.arm(Timer::Timeout, self.setup_timeout());
        } else if let Some(stop) = self.unready(Some(self.setup_timeout())) {
            self.stop(stop);
        }
    }

    /// The test must make room for the final check.
    pub(super) fn end_test(&mut self, ctx: &mut Context<Msg>) {
        if self.life.phase == Phase::Waiting {
            self.life.phase = Phase::Over;
        }
        self.terminate(self.settle() / 2, ctx);
    }

    pub(super) fn on_end_of_grace(&mut self, ctx: &mut Context<Msg>) {
        self.life.is_overdue = true;
        self.kill("gets SIGKILL, since it has not ended in time", ctx);
    }

    /// A write or a sync has failed. A program may answer that by ending.
    pub(super) fn on_disk_error(&mut self) {
        self.life.is_excused = true;
        self.life.has_disk_error = true;
    }

    pub(super) fn on_fault(&mut self, news: &FaultNews, ctx: &mut Context<Msg>) {
        match news {
            FaultNews::Begins { index, fault: ProcessFault::Suspend, lasts: true } => self.suspend(*index, ctx),
            FaultNews::Ends { index, fault: ProcessFault::Suspend } => self.resume(*index, ctx),
            FaultNews::Begins { fault, lasts, .. } => {
                self.life.holds += u32::from(*lasts);
                self.begin_fault(fault, ctx);
            }
            FaultNews::Ends { .. } => {
                self.life.holds -= 1;
                self.launch_if_free(ctx);
            }
        }
    }

    fn begin_fault(&mut self, fault: &ProcessFault, ctx: &mut Context<Msg>) {
        match fault {
            ProcessFault::Kill => self.kill("gets SIGKILL", ctx),
            ProcessFault::Terminate(grace) => self.terminate(*grace, ctx),
            ProcessFault::Reset { peer, port } => {
                let plan = self.seat.session().plan.clone();
                let is_meant = |own: SocketAddrV4, other: SocketAddrV4| {
                    let machine = plan.machines.get(Directory::node_at(*other.ip()));
                    peer.as_ref().is_none_or(|peer| machine.is_called(peer))
                        && port.is_none_or(|port| [own.port(), other.port()].contains(&port))
                };
                let resets = self.transport.reset(&is_meant, ctx);
                if resets.is_empty() {
                    let note =
                        if peer.is_some() || port.is_some() { NO_CONNECTION } else { "has no connection to reset" };
                    self.seat.note(self.node, clocks(ctx), &|_| note.into());
                }
                self.deliver_packets(resets, ctx);
            }
            ProcessFault::CorruptFile { file, truncates } => {
                let random = ctx.choose(u64::MAX);
                self.seat
                    .note(self.node, clocks(ctx), &|folder| super::damage::damage(folder, file, *truncates, random));
            }
            _ => {}
        }
    }
}
