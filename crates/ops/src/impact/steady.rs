//! The system at its busiest, as it is when it has run for a long time.
//!
//! A fault begins a few seconds into its run. Without these changes it would meet the instances of the night, empty caches,
//! and no batch job.

use super::sample::USUAL;
use crate::Result;
use crate::changes::Key;
use crate::what_if::Subject;
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{Rate, Span};
use faultlab_report::graph::{Call, Kind};

/// The tables of a file that would disturb the experiment, or judge it by the wrong measure.
const LEFT_OUT: &[&str] = &["about", "fault", "nemesis", "expect", "check", "schedule", "story", "operation"];

/// A file without faults and releases, and with a steady load.
pub(super) struct Steady {
    pub(super) subject: Subject,
    /// The rate at the peak of the file's curve, if it has one.
    pub(super) peak: Option<Rate>,
    /// What the reader would not expect of it.
    pub(super) notes: Vec<String>,
}

impl Steady {
    /// For faults of this length.
    pub(super) fn of(file: &Subject, lasts: Span) -> Result<Self> {
        let peak = file.load.curve.as_ref().map(|curve| curve.peak());
        let mut changes =
            [peak.map_or(Vec::new(), |peak| file.at_rate(peak)), file.without_releases(), file.aged_caches()].concat();
        let mut notes = Vec::from_iter(file.notes().into_iter().chain(file.note_on_brokers()));
        for (name, load) in file.batch_jobs() {
            changes.push(Key::service(name, &["load"]).set(load.rate));
            notes.push(format!("The load of {name} goes on all the time, because a failure may come while it does."));
        }
        for (name, settings) in file.services() {
            if let Some(ttl) = settings.cache.map(|cache| cache.0.ttl).filter(|ttl| *ttl > lasts / 2) {
                notes.push(format!(
                    "The cache of {name} keeps answers for {ttl}, so it hides a short failure of what {name} calls. A --for well above \
                     {ttl} shows all of it."
                ));
            }
        }
        let subject = file.without(LEFT_OUT).with(&changes)?;
        let scaled = subject.scaled_for_peaks(lasts.times(2), lasts.max(USUAL).times(8));
        for service in scaled.iter().filter(|it| subject.instances(&it.name) != Some(it.instances)) {
            notes.push(format!(
                "At this load the autoscaler of {} keeps {}, so all runs begin with that number.",
                service.name,
                count(service.instances as u64, "instance")
            ));
        }
        let changes: Vec<_> = scaled.into_iter().flat_map(|service| service.changes).collect();
        Ok(Self { subject: subject.with(&changes)?, peak, notes })
    }
}

/// The queues in which messages wait for a consumer during three quarters of a run. Just above the limit of its consumers, a backlog
/// grows too slowly to be told from chance, but it hardly ever empties.
pub(super) fn strained_queues(subject: &Subject, length: Span) -> Result<Vec<String>> {
    let run = subject.run_with_graph(&[subject.measuring(length)])?;
    let Some(graph) = run.graph() else { return Ok(Vec::new()) };
    let measured = length.as_nanos().div_ceil(graph.slice.as_nanos()) as usize;
    let is_strained = |delivery: &&Call| {
        let [queue, consumer] = [delivery.from, delivery.to].map(|node| &graph.nodes[node]);
        let waiting = queue.slices.iter().filter(|slice| slice.mean_queue > 0).count();
        // Messages also wait after a failed delivery.
        let is_for_consumer = consumer.is_full() || consumer.total.errors.sum() == 0;
        queue.kind == Kind::Queue && is_for_consumer && waiting * 4 > measured * 3
    };
    Ok(graph.calls.iter().filter(is_strained).map(|delivery| graph.nodes[delivery.from].name.clone()).collect())
}
