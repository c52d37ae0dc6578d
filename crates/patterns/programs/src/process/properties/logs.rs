//! What the log of a test says where its exit status does not.
//!
//! A test that still runs at the end, or that has died of `SIGTERM`, has no status. That of another may be hidden by a pipe, or leave out
//! a thread. No list of runners is complete, so any program can put a pass in doubt, but only a known runner can fail a run.

use super::super::machines::{Job, Machine};
use super::super::message::{Msg, excerpt};
use super::super::node::{Phase, Remote, Session};
use super::application::{FINAL, SUCCEEDS, remotes};
use super::runners;
use faultlab_check::{Findings, Remark};
use faultlab_core::sim::World;

/// In a finding, it stands between the name of the test and what its runner has said.
pub(in super::super) const REPORTED: &str = " reported a failure: ";

/// Programs that are put behind a pipe to keep or to shorten a log.
const FILTERS: [&str; 6] = ["tee", "cat", "tail", "head", "sed", "ts"];

/// For the instances of the test, and for `finally`, that have ended with the status 0.
pub(super) fn judge_successes(world: &World<Msg>, session: &Session, is_load_only: bool, findings: &mut Findings) {
    let has_succeeded =
        |it: &Remote| !it.life.exits.is_empty() && !it.life.was_cut_short && it.life.failures().count() == 0;
    let tests = remotes(world, Job::Test).filter(|_| !is_load_only).map(|it| (it, &SUCCEEDS));
    let checks = tests.chain(remotes(world, Job::Finally).map(|it| (it, &FINAL)));
    for ((node, _), claim) in checks.filter(|((_, check), _)| has_succeeded(check)) {
        let Machine { name, command, .. } = session.plan.machines.get(node);
        session.tape.read_log(node, session.steps(), |log| {
            let but = |line: &str| format!("{name} ended with the status 0, but `{}` in its log", excerpt(line.trim()));
            let find = |is_meant: fn(&str) -> bool| log.iter().copied().find(|line| is_meant(line));
            if let Some(line) = runners::first_failure(command, log) {
                let why = runners::failure(log).map(|why| format!(" ({why})")).unwrap_or_default();
                let cure = "remove what hides its status, such as a pipe or `|| true`";
                findings.unknown(claim.name, format!("{} is a failure{why}; {cure}", but(line)));
            } else if let Some(line) = find(runners::may_be_failure).or_else(|| runners::exceptions(log).next()) {
                let cure = "a pipe hides a status, and an exception in a thread does not change it";
                findings.remark(Remark::warning(&[format!("{} may be a failure; {cure}", but(line))]));
            } else if let Some(line) = find(runners::is_skip).filter(|_| runners::is_runner(command, log)) {
                findings.remark(Remark::warning(&[format!("{} says that tests were skipped or not found", but(line))]));
            } else if let Some(filter) = filter_in(command) {
                let why = format!("that is the status of `{filter}`, and hides that of the program before it");
                findings
                    .remark(Remark::warning(&[format!("{name} ended with the status 0, but {why}; remove the pipe")]));
            }
        });
    }
}

/// A program that ends a pipeline of a script, and succeeds whatever it reads.
fn filter_in(command: &[String]) -> Option<&'static str> {
    let scripts = command.iter().filter(|script| !script.contains("pipefail"));
    // What `$(..)` prints is used, and a check follows.
    let pipelines = scripts.flat_map(|script| script.split(['\n', ';']).flat_map(|list| list.split("&&")));
    let mut ends =
        pipelines.filter(|it| !it.contains("$(")).filter_map(|it| it.rsplit_once('|')?.1.split_whitespace().next());
    ends.find_map(|program| FILTERS.into_iter().find(|filter| *filter == program))
}

/// `has_stated` is whether the test itself has printed an `always` or operations for a model.
pub(super) fn judge_unfinished(world: &World<Msg>, session: &Session, has_stated: bool, findings: &mut Findings) {
    let is_unfinished = |test: &Remote| test.life.phase == Phase::Running || test.life.was_cut_short;
    let mut warnings = Vec::new();
    for (node, _) in remotes(world, Job::Test).filter(|(_, test)| is_unfinished(test)) {
        let Machine { name, command, .. } = session.plan.machines.get(node);
        session.tape.read_log(node, session.steps(), |log| {
            let is_runner = runners::is_runner(command, log);
            if let Some(line) = runners::first_failure(command, log) {
                let why = runners::failure(log).unwrap_or_else(|| excerpt(line.trim()));
                return findings.violated(&SUCCEEDS, format!("{name}{REPORTED}{why}"));
            }
            let alarm = log.iter().copied().find(|line| runners::may_be_failure(line));
            // Faults cause exceptions, which many tests handle and log.
            let suspect = alarm.or_else(|| runners::exceptions(log).next());
            let doubt = doubt(name, suspect, is_runner);
            if !has_stated && (is_runner || alarm.is_some()) {
                findings.unknown(SUCCEEDS.name, doubt);
            } else if !has_stated || is_runner || suspect.is_some() {
                warnings.push((suspect.is_none(), doubt));
            }
        });
    }
    // One warning stands for all instances, and it is one that quotes a line if there is such.
    if let Some((_, warning)) = warnings.into_iter().min_by_key(|(has_no_suspect, _)| *has_no_suspect) {
        findings.remark(Remark::warning(&[warning]));
    }
}

fn doubt(name: &str, suspect: Option<&str>, is_runner: bool) -> String {
    let lost = match suspect {
        Some(line) => format!("and `{}` in its log may be a failure", excerpt(line.trim())),
        None if is_runner => "so its runner's failures may be missed".into(),
        None => "so what it checks at its end is lost".into(),
    };
    let other_cure =
        if is_runner { "run longer" } else { "set `load_only = true` in [config.test] if it checks nothing" };
    format!("{name} did not end by itself, {lost}; let it end before `until`, or {other_cure}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pipe_hides_a_status_unless_its_end_is_a_check() {
        for (script, expected) in [
            ("audit 2>&1 |tee log && echo done", Some("tee")),
            ("audit | grep -v DEBUG | tail -3", Some("tail")),
            ("audit | tee log | grep -q ok", None),
            ("test $(redis-cli keys a | head -1 ) = a", None),
            ("set -o pipefail; audit | tee log", None),
        ] {
            assert_eq!(filter_in(&["sh".into(), script.into()]), expected, "{script}");
        }
    }
}
