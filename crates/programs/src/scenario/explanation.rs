//! What a scenario of programs adds to the report of a run, and how it tells a failure.

use super::Scenario;
use crate::node::{LOST, SERVICE_HAS_ENDED};
use crate::properties::{RUNNING, STATED};
use crate::services;
use crate::settings::FileSystem;
use crate::story::{Kind, Story};
use faultlab_check::{PropertyStatus, Remark, Verdict};
use faultlab_core::engine::Time;
use faultlab_core::engine::trace::{RecordKind, Trace};
use faultlab_core::sim::End;
use faultlab_report::failure::Failure;
use faultlab_report::words::{self, WIDTH};
use faultlab_scenario::{RunOptions, RunReport, Status};
use std::collections::BTreeMap;

/// The label of the remark that names the file system under which a failure shows.
const DISK: &str = "Disk";

impl Scenario {
    /// Completes the report of a run.
    pub(super) fn complete(&self, mut report: RunReport, options: &RunOptions) -> RunReport {
        report.seed = self.point.unwrap_or(report.seed);
        let mut remarks = report.stats.remarks().to_vec();
        remarks.extend(self.replaced_arguments());
        remarks.extend(excuse_rare_events(&mut report));
        if report.verdict != Verdict::Pass {
            remarks.extend(self.misspelt_placeholder());
        }
        if let Some(trace) = &report.trace {
            self.tape.set_faults(faults(trace));
        }
        if report.violations().next().is_some() && self.has_lost_changes(&report) {
            let disk = self.disk.get_or_init(|| self.mildest_disk(&report, options.trace));
            remarks.push(Remark::new(DISK, disk));
        }
        report.stats = report.stats.with_remarks(remarks);
        // Numbers that were measured after the programs had been stopped say nothing about them.
        if self.tape.stop().is_some() {
            report.expectations.iter_mut().for_each(|expectation| expectation.status = Status::Unknown);
            if !report.expectations.is_empty() && report.properties.iter().all(|it| it.status != Status::Unmet) {
                report.verdict = Verdict::Unknown;
            }
        }
        report
    }

    /// Whether a power failure took changes back before the first violation. A later one cannot be its cause.
    fn has_lost_changes(&self, report: &RunReport) -> bool {
        let times = report.properties.iter().filter_map(|property| match &property.judged.standing {
            PropertyStatus::Broken(violation) => Some(violation.time),
            _ => None,
        });
        let first = times.min().unwrap_or(Time::MAX);
        let is_loss = |note: &String| note.starts_with(LOST);
        self.tape.timed().iter().any(|(time, entry)| *time <= first && entry.step.notes.iter().any(is_loss))
    }

    /// Says under which file system a failure shows. It takes another run to find out whether ext4 has it too.
    fn mildest_disk(&self, report: &RunReport, may_run_again: bool) -> String {
        let seed = self.inner.seed();
        if self.file.file_system(seed) == FileSystem::Ext4 {
            return "a power failure took changes back, as ext4 does by default; nodes.log names them".into();
        }
        let posix = "a power failure took changes back, as POSIX allows";
        if !may_run_again || self.tape.is_read() {
            return format!("{posix}; nodes.log names them");
        }
        let mut milder = self.file.clone();
        milder.set("file_system", "ext4".into());
        let again = Self::new(milder, Some(seed)).expect("the file was read before").inner.run(&RunOptions::default());
        match again.violations().any(|(name, _)| report.violations().any(|(other, _)| name == other)) {
            true => "a power failure took changes back; it also fails under the milder rules of ext4".into(),
            false => {
                format!("{posix}; under the rules of ext4 this seed passes, so the program seems to depend on them")
            }
        }
    }

    /// A program that is refused a change of a file beside the scenario may have meant its own folder.
    fn replaced_arguments(&self) -> Vec<Remark> {
        let doubts = self.tape.doubts(usize::MAX);
        let is_refused = |path: &str| doubts.iter().any(|doubt| doubt.contains(&format!("could not change {path}")));
        let sentences = self.file.replaced.iter().filter(|(_, path)| is_refused(path)).map(|(word, _)| {
            format!("the argument `{word}` names something beside the scenario, so it became that path; for the node's own folder write /var/lib/faultlab/{word}")
        });
        sentences.map(Remark::note).collect()
    }

    /// Braces in a command may be meant as they stand. But a program that logs them has probably got them in place of an address.
    fn misspelt_placeholder(&self) -> Option<Remark> {
        let plan = self.tape.plan()?;
        plan.machines.iter().find_map(|(node, machine)| {
            let (written, meant) = plan.machines.misspelt_placeholder(node)?;
            let written = format!("{{{written}}}");
            self.tape.read_log(node, usize::MAX, |log| log.iter().position(|line| line.contains(&written)))?;
            let text = format!(
                "`{written}` in the command of {} is no placeholder; did you mean `{{{meant}}}`?",
                machine.name
            );
            Some(Remark::note(text))
        })
    }

    /// The card of a failure. For programs with sockets it tells their requests, and not the segments of their connections.
    pub(super) fn tell(&self, failure: &Failure, replay: &str) -> String {
        let mut failure = failure.clone();
        let mut facts = Vec::new();
        if self.file.config.has_sockets() {
            let excerpt = Story::of(&self.tape).excerpt(&failure.seen, failure.when);
            failure.diagram = excerpt.iter().map(|line| folded(line)).collect();
            failure.event = failure.event.map(|_| format!("at {}", failure.when));
            failure.scene.nodes.retain(|node| !services::NAMES.contains(&node.name.as_str()));
            // The story has the logs, and what the event changed.
            for node in &mut failure.scene.nodes {
                node.state.retain(|line| !line.label.starts_with("log"));
                node.changes.clear();
            }
        }
        if failure.property == RUNNING.name {
            facts.push(("Help", self.tape.stop().map_or(SERVICE_HAS_ENDED, |stop| stop.help).to_owned()));
        }
        if let Some(share) = self.file.config.split_writes.filter(|share| share.as_ppm() > 0) {
            facts.push(("Reads", format!("{share} of the writes to a socket arrive in two pieces, as TCP allows; a program must read on until it has a whole message")));
        }
        facts.extend(self.disk.get().map(|disk| (DISK, disk.clone())));
        failure.card_with(&facts, replay)
    }

    /// The story of a run that is over, line by line, if its programs have sockets.
    pub fn story(&self) -> Option<Vec<String>> {
        let story = self.file.config.has_sockets().then(|| Story::of(&self.tape))?;
        Some(story.lines.iter().map(|line| story.tell(line)).collect())
    }

    /// The same for the run explorer, or else the logs: the time, the node and the text of each line.
    pub fn logs(&self) -> Vec<(Time, String, String)> {
        let story = Story::of(&self.tape);
        // The explorer shows faults itself.
        let lines = story.lines.iter().filter(|line| line.node.is_some());
        let lines = lines.filter(|line| {
            self.file.config.has_sockets() || matches!(line.kind, Kind::Log | Kind::Role | Kind::Incident)
        });
        let row = |line: &super::super::story::Line| {
            let text = line.text();
            (line.time, story.name(line.node).to_owned(), text.strip_prefix("logs: ").unwrap_or(&text).to_owned())
        };
        lines.map(row).collect()
    }
}

/// A line of the story on at most two lines of a card. The second is indented, so that the times stand out.
fn folded(line: &str) -> String {
    const INDENT: &str = "             ";
    let Some((limit, _)) = line.char_indices().nth(WIDTH - 4) else { return format!("    {line}") };
    let (first, rest) = line.split_at(line[..limit].rfind(' ').filter(|space| *space > limit / 2).unwrap_or(limit));
    let (rest, remarks) = split_remarks(rest);
    let room = WIDTH - INDENT.len() - remarks.chars().count();
    format!("    {first}\n{INDENT}{}", (words::clip(rest.trim_start(), room).to_string() + remarks).trim_start())
}

/// Splits off the short parts in brackets at the end of a text, such as `(too late)`. They matter more than the end of a long body.
fn split_remarks(text: &str) -> (&str, &str) {
    const LONGEST: usize = 48;
    let are_remarks = |start: &usize| text.len() - start <= LONGEST && text[*start..].ends_with(')');
    text.split_at(text.match_indices(" (").map(|(start, _)| start).find(are_remarks).unwrap_or(text.len()))
}

/// A program's `sometimes` must happen in some run of a sweep, and need not in this one.
fn excuse_rare_events(report: &mut RunReport) -> Option<Remark> {
    let mut names = Vec::new();
    for property in
        report.properties.iter_mut().filter(|it| it.judged.claim.why == STATED && it.status == Status::Unmet)
    {
        if property.judged.standing == PropertyStatus::NeverHappened {
            property.status = Status::Met;
            names.push(property.judged.claim.name);
        }
    }
    names.first()?;
    let statuses =
        || report.properties.iter().map(|it| it.status).chain(report.expectations.iter().map(|it| it.status));
    if statuses().all(|status| status != Status::Unmet) && report.end == End::Finished {
        report.verdict =
            if statuses().any(|status| status == Status::Unknown) { Verdict::Unknown } else { Verdict::Pass };
    }
    Some(Remark::new("Not seen", format!("{}; a sweep demands each in some run", names.join(", "))))
}

/// The beginnings of the faults that had an effect, and the ends of those that lasted.
fn faults(trace: &Trace) -> Vec<(Time, String)> {
    let mut begun = BTreeMap::new();
    let mut told = Vec::new();
    for record in &trace.records {
        match &record.what {
            RecordKind::FaultBegin { fault, text, .. } if !text.contains(" no node") => {
                begun.insert(*fault, (record.time, text));
                told.push((record.time, format!("begins: {text}")));
            }
            RecordKind::FaultEnd { fault } => {
                let lasted = begun.get(fault).filter(|(time, _)| *time < record.time);
                told.extend(lasted.map(|(_, text)| (record.time, format!("ends: {text}"))));
            }
            _ => {}
        }
    }
    told
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_line_keeps_its_remarks() {
        let line = folded(&format!("api → test: 500 {}(read 2s later) (too late)", "body ".repeat(80)));
        assert!(line.ends_with("… (read 2s later) (too late)"), "{line}");
        assert!(line.lines().all(|part| part.chars().count() <= WIDTH), "{line}");
    }
}
