//! The verdict of an application's test: its exit status, its final check, its history, and whether it has shown anything at all.

use super::evidence::{never_succeeded, one_sided};
use super::operations::history;
use super::requests::Requests;
use super::statements::Statements;
use super::{blame, runners, seat, untested};
use crate::application::Test;
use crate::machines::Job;
use crate::message::{Msg, excerpt};
use crate::node::{Phase, Remote, Session, finding};
use faultlab_check::{Doubt, Findings, Monitor, Property, Remark, Verdict};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_history::history::Datum;
use faultlab_history::judgement::{self, Assessment, NotJudged};
use faultlab_ptrace::Event;
use faultlab_report::words;

pub(super) const SUCCEEDS: Property = Property::always(
    "test-succeeds",
    "The test gets answers, checks something, and does not end with a failure",
    "A test must expect errors and timeouts, since faults cause them. Whatever else ends it is a finding.",
);

pub(super) const FINAL: Property = Property::always(
    "final-check",
    "The command `finally` succeeds, once the test and all faults have ended",
    "Many invariants hold only at rest: each order has one charge, and each event was delivered.",
);

pub(super) const FITS: Property = Property::at_end(
    "history-fits-model",
    "The operations that the test has printed fit its model",
    "What clients saw must be what the model could have answered.",
);

pub(crate) struct Application {
    test: Test,
    statements: Statements,
    /// When the last instance of the test has ended by itself.
    finished: Option<Time>,
}

const SPARE: &str = "if random faults left it no time, let them begin later with `from` in [config.test]";

pub(crate) fn remotes(world: &World<Msg>, job: Job) -> impl Iterator<Item = (NodeId, &Remote)> {
    super::programs(world).filter(move |(_, remote)| remote.job == job)
}

impl Application {
    pub(crate) const PROPERTIES: [Property; 3] = [SUCCEEDS, FINAL, FITS];

    pub(crate) fn new(test: &Test) -> Self {
        Self { test: test.clone(), statements: Statements::default(), finished: None }
    }

    /// Why the test proves nothing, if so.
    fn doubt(&self, world: &World<Msg>, session: &Session, requests: &Requests) -> Option<String> {
        let (first, remote) = remotes(world, Job::Test).next()?;
        let log = session.tape.last_lines(first, session.steps());
        let last = finding(&log).map(|lines| format!(" (its log: {lines})")).unwrap_or_default();
        let has_finished = self.finished.is_some() && !log.is_empty();
        let has_check =
            self.test.finally.is_some() || self.test.model.is_some() || self.statements.checked_at.is_some();
        if let Some((node, _)) = remotes(world, Job::Test).find(|(_, test)| test.life.is_overdue) {
            return Some(format!(
                "{} did not end upon SIGTERM and was killed, so its last checks may be missing; let it end sooner, or raise `settle` in [config.test]",
                world.info(node).name
            ));
        }
        if let Some(awaited) = remote.life.after.first() {
            return Some(format!("the test never began, because {} was not ready; run longer", world.name(*awaited)));
        }
        if !remote.life.has_begun() {
            return Some(format!(
                "the test never began, because the services were not ready before `until`; run longer, or {SPARE}"
            ));
        }
        if !requests.has_success() {
            let address = address_of_some_service(session);
            let cure = match requests.is_empty() {
                true => format!("let it ask a service by its name and port, such as {address}"),
                false => format!("story.txt has its attempts and their errors; {SPARE}"),
            };
            return Some(format!("no request of the test succeeded{last}; {cure}"));
        }
        let in_vain = || requests.in_vain(world, session, self.finished);
        let is_last_word = self.test.finally.is_none() && !remote.life.was_cut_short;
        if let Some(failed) = is_last_word.then(in_vain).flatten() {
            return Some(format!(
                "the test still tried in vain when the faults were over: its {failed} failed{last}; see in story.txt whether a service is stuck, or give the test's requests a timeout"
            ));
        }
        // What a file is there to show does not depend on how its test ends.
        let has_no_status = |test: &Remote| test.life.phase == Phase::Running || test.life.was_cut_short;
        let cut_off = remotes(world, Job::Test).find(|(_, test)| has_no_status(test));
        let may_be_cut_off = self.test.load_only || session.tape.rules().allows_cut_off && has_check;
        if let Some((node, _)) = cut_off.filter(|_| !may_be_cut_off && session.plan.violates.is_empty()) {
            return Some(format!(
                "{} was cut off, so what it checks at its end is lost; let it end by itself or upon SIGTERM, or set `load_only = true` in [config.test] if it checks nothing there",
                world.name(node)
            ));
        }
        if let Some(silence) = silence(world, session, requests).filter(|_| session.plan.violates.is_empty()) {
            return Some(silence);
        }
        (!has_check && !has_finished).then(|| {
            let why = if self.finished.is_some() { "printed nothing" } else { "was still running at the end" };
            format!(
                "the test {why}{last}, so nothing was checked; print `faultlab: always NAME true|false DETAIL`, or add `finally`"
            )
        })
    }

    /// Faults that come after the test show nothing, unless `finally` or a service checks what they have left.
    fn early_end(&self, world: &World<Msg>) -> Option<String> {
        let is_before_faults = |time: &Time| world.faults().iter().all(|fault| *time < fault.at);
        let end =
            self.finished.filter(is_before_faults).filter(|_| self.statements.checked_at.iter().all(is_before_faults));
        let end = words::short(end.filter(|_| self.test.finally.is_none())?.since(Time::ZERO));
        Some(format!("the test ended after {end}, before the first fault; let it go on for longer"))
    }

    fn judge_history(&self, world: &World<Msg>, model: &str, findings: &mut Findings) {
        let mut request = self.test.level.as_ref().and_then(|level| self.test.request(level)).unwrap_or_default();
        request.cancellation = world.cancellation().cloned();
        if let Some(initial) = self.test.initial {
            request = request.initial(Datum::Int(initial));
        }
        let text = history(&seat(world).session().tape, model);
        if text.lines().count() == 1 {
            let form = r#"{"type":"invoke","f":"write","value":1} and then {"type":"ok"}"#;
            return findings.unknown(FITS.name, format!("the test printed no operation; print lines such as {form}"));
        }
        let Assessment { judged, history, .. } = match judgement::assess(&text, None, Some(model), &request) {
            Ok(assessment) => assessment,
            Err(NotJudged::Bad(bad)) => {
                let line = (bad.line as usize).checked_sub(1).and_then(|index| text.lines().nth(index)).map(excerpt);
                let line = line.map(|line| format!(" in {line}")).unwrap_or_default();
                return findings
                    .unknown(FITS.name, format!("the history cannot be judged: {}{line}; {}", bad.message, bad.help));
            }
            Err(_) => return findings.unknown(FITS.name, format!("there is no model `{model}`")),
        };
        let mut headline = judged.judgement.headline.replace("--initial ", "initial = ");
        if model.starts_with("bank") && self.test.initial.is_none() {
            headline += "; the total is taken from most reads, unless `initial` in [config.test] gives it";
        }
        let idle = history.as_ref().and_then(never_succeeded).filter(|_| judged.judgement.verdict == Verdict::Pass);
        if let Some(function) = idle {
            return findings
                .unknown(FITS.name, format!("no `{function}` of the test succeeded, so its history shows little"));
        }
        let advice =
            |verb| format!("the test only {verb}, so its history cannot show a lost write; let it read and write");
        untested(Doubt::WorkloadUntested, history.as_ref().and_then(one_sided).map(advice), world, findings);
        match judged.judgement.verdict {
            Verdict::Fail => findings.violated(&FITS, headline),
            Verdict::Pass => findings.remark(Remark::new("History", headline)),
            Verdict::Unknown => findings.unknown(FITS.name, headline),
        }
    }
}

fn address_of_some_service(session: &Session) -> String {
    let servers = session.plan.machines.iter().filter_map(|(_, it)| Some(format!("{}:{}", it.service, it.port?)));
    servers.last().unwrap_or_else(|| "shop:8080".into())
}

impl Monitor<Msg> for Application {
    fn claims(&self) -> Vec<Property> {
        let given = [true, self.test.finally.is_some(), self.test.model.is_some()];
        Self::PROPERTIES.into_iter().zip(given).filter(|(_, is_given)| *is_given).map(|(claim, _)| claim).collect()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.statements.step(world, findings);
        let session = seat(world).session();
        for node in world.changed() {
            let Some(remote) =
                world.actor::<Remote>(*node).filter(|it| it.job.is_test() && it.life.phase == Phase::Over)
            else {
                continue;
            };
            if let Some(how) = remote.life.failures().next().map(|exit| &exit.how) {
                let lines = why_failed(session, *node).unwrap_or_else(|| "it gave no reason".into());
                let claim = if remote.job == Job::Test { &SUCCEEDS } else { &FINAL };
                blame(claim, *node, format!("{} failed ({how}): {lines}", world.name(*node)), session, findings);
            }
            if remotes(world, Job::Test).all(|(_, test)| !test.life.exits.is_empty()) {
                self.finished.get_or_insert(world.now());
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.statements.end(world, findings);
        let session = seat(world).session();
        if let Some(stop) = session.stopped() {
            return self.claims().iter().for_each(|claim| findings.unknown(claim.name, &stop.message));
        }
        let requests = Requests::of(world, session);
        findings.remark(requests.remark());
        if let Some(doubt) = self.doubt(world, session, &requests) {
            findings.unknown(SUCCEEDS.name, doubt);
        }
        let never_worked = requests.never_worked(session).map(|failed| format!("all of the test's {failed} failed"));
        untested(Doubt::WorkloadUntested, never_worked, world, findings);
        untested(Doubt::FaultsUntested, self.early_end(world), world, findings);
        if let Some((_, check)) = remotes(world, Job::Finally).find(|(_, check)| check.life.exits.is_empty()) {
            let cure = "see in story.txt what it waits for, or run longer";
            let why = match check.life.after.first() {
                Some(awaited) => {
                    format!("`finally` never began, because {} was not ready; {cure}", world.name(*awaited))
                }
                None if check.life.phase == Phase::Waiting => {
                    format!("`finally` never began, because a service came back too late; {cure}")
                }
                None => format!("`finally` had not ended when the run did; {cure}"),
            };
            findings.unknown(FINAL.name, why);
        }
        if remotes(world, Job::Finally).any(|(_, check)| !check.life.exits.is_empty()) && !requests.has_final_answer {
            findings.unknown(
                FINAL.name,
                "`finally` got no answer from any service, so it checked nothing; see its log in story.txt",
            );
        }
        match &self.test.model {
            Some(model) => self.judge_history(world, model, findings),
            None if history(&session.tape, "").contains(r#""type":"invoke""#) => {
                let why = "the test prints operations, and nothing judges them; name a `model` in [config.test]";
                findings.unknown(SUCCEEDS.name, why);
            }
            None => {}
        }
        let mut failed = remotes(world, Job::Test).filter(|(_, test)| test.life.failures().next().is_some());
        if failed.any(|(node, _)| has_got_sigterm(session, node)) {
            let text = "it failed after SIGTERM; if that is only its way to stop, let it end by itself before `until`";
            findings.remark(Remark::new("Test", text));
        }
    }
}

/// A test may wait for ever without a request that shows it: for a lock, or for a message that was lost.
pub(super) fn silence(world: &World<Msg>, session: &Session, requests: &Requests) -> Option<String> {
    let entries = session.tape.timed();
    let last_line = |test: NodeId| entries.iter().rfind(|(_, it)| it.node == test.0 && !it.step.log.is_empty());
    let running = remotes(world, Job::Test).filter(|(_, test)| test.life.phase == Phase::Running);
    let signs =
        running.filter_map(|(test, _)| Some((requests.last_of(test).max(last_line(test).map(|it| it.0))?, test)));
    let (last, test) = signs.min()?;
    let is_for_a_quarter = world.now().since(last).times(4) >= world.now().since(Time::ZERO);
    is_for_a_quarter.then(|| {
        let (name, last) = (&world.info(test).name, words::short(last.since(Time::ZERO)));
        format!("{name} has asked and printed nothing since {last}, and may wait for something that was lost; give its waits a timeout, or let it end")
    })
}

/// What the log of a test that has failed says about that.
fn why_failed(session: &Session, node: NodeId) -> Option<String> {
    let of_runner = session.tape.read_log(node, session.steps(), runners::failure);
    of_runner.or_else(|| finding(&session.tape.last_lines(node, session.steps())))
}

fn has_got_sigterm(session: &Session, node: NodeId) -> bool {
    session.tape.entries_of(node, session.steps()).iter().any(|entry| entry.events.contains(&Event::Terminate))
}
