//! What a run must have had before a property that holds means anything.

use faultlab_core::engine::Span;
use faultlab_core::sim::{KindCounts, Stats};

pub(crate) const UNSOUND_DISK: &str =
    "a disk lost writes on which its node had acted, and the check may miss what that does";

/// A finished run, of which a pattern [asks](super::Pattern::premises) whether it has put each property to the test.
///
/// "No two members lead" is true of every run without elections. Such a property is reported as not tested, with the first premise that
/// the run lacks.
#[derive(Debug)]
pub struct Premises<'r> {
    /// The counts of the run.
    pub stats: &'r Stats,
    /// How long it has lasted.
    pub length: Span,
    /// The properties by which it is judged.
    pub(crate) properties: Vec<&'static str>,
    /// Those that hold, if a node has lost writes on which it had acted.
    pub(crate) on_unsound_disks: Vec<&'static str>,
    pub(crate) had_healthy_period: bool,
    pub(crate) are_all_up: bool,
    pub(crate) has_serial_clients: bool,
    pub(crate) untested: Vec<(&'static str, &'static str)>,
}

impl Premises<'_> {
    /// These properties need something. If the run does not have it, `lack` says so: "no order was placed".
    pub fn need(&mut self, properties: &[&'static str], is_met: bool, lack: &'static str) {
        if !is_met {
            self.untested.extend(properties.iter().map(|name| (*name, lack)));
        }
    }

    /// All properties but these are about the operations of clients.
    pub fn need_operations_except(&mut self, others: &[&'static str]) {
        let mut properties = self.properties.clone();
        properties.retain(|name| !others.contains(name));
        self.need(&properties, self.stats.invoked > 0, "no client asked for anything");
        let has_arrived = self.stats.kinds().values().any(has_got_through);
        self.need(&properties, has_arrived, "no message reached a running node");
    }

    /// These properties are about what clients were told has succeeded.
    pub fn need_success(&mut self, properties: &[&'static str]) {
        self.need(properties, self.stats.ok > 0, "no operation succeeded");
    }

    /// These properties demand something only while nothing goes wrong. Those whose names end in `-when-healthy` need not be listed.
    pub fn need_healthy_period(&mut self, properties: &[&'static str]) {
        self.need(properties, self.had_healthy_period, "faults or lost messages left no healthy period");
    }

    /// The same for properties that also demand nothing while a server is down.
    pub fn need_all_servers(&mut self, properties: &[&'static str]) {
        self.need_healthy_period(properties);
        self.need(properties, self.are_all_up, "it does not apply while a server is down, and one stayed down");
    }

    /// A monitor that follows writes as they are confirmed does not see that a wipe or a lying disk takes them back later. So all
    /// properties need sound disks, but for these and those whose names end in `-when-healthy`.
    pub fn need_sound_disks_except(&mut self, others: &[&'static str]) {
        let mut properties = self.on_unsound_disks.clone();
        properties.retain(|name| !others.contains(name) && !name.ends_with("-when-healthy"));
        self.need(&properties, false, UNSOUND_DISK);
    }

    /// Each client sends one operation at a time. The run has a warning if a `rate` makes operations wait in the clients.
    pub fn clients_are_serial(&mut self) {
        self.has_serial_clients = true;
    }

    /// Whether a node has noted this counter.
    pub fn has_counted(&self, counter: &str) -> bool {
        self.stats.note(counter) > 0
    }

    /// Whether a message of this kind has got through, or was still on its way at the end.
    pub fn has_delivered(&self, kind: &str) -> bool {
        self.stats.kinds().get(kind).is_some_and(has_got_through)
    }

    /// Whether a count of the [`Remark`](faultlab_check::Remark) that is `about` this is above zero.
    pub fn has_remarked(&self, about: &str, count: &str) -> bool {
        self.stats.remarks().iter().any(|remark| remark.about == about && remark.counts.get(count) > Some(&0))
    }
}

fn has_got_through(counts: &KindCounts) -> bool {
    let KindCounts { sent, duplicated, lost, cut, capped, dropped, picked, corrupted, overflowed, .. } = counts;
    sent + duplicated > lost + cut + capped + dropped + picked + corrupted + overflowed
}
