//! What a run counts, with or without a trace. Its size does not grow with simulated time.

use super::availability::Availability;
use super::remark::Remark;
use crate::engine::metrics::{Histogram, Series};
use crate::engine::trace::{Delivery, Outcome};
use crate::engine::{Share, Span, Time};
use std::collections::BTreeMap;

/// How many slices a run's time is cut into.
const SLICES: u64 = 200;

/// An operation that has waited no longer than this is not taken for stuck, however fast the others were.
const PATIENCE: Span = Span::from_secs(1);

/// Whether operations pile up is decided between this tenth of the run and its end.
const LATE: u64 = 6;

/// What became of the messages of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KindCounts {
    /// Handed to the network.
    pub sent: u64,
    /// Bytes handed to the network.
    pub bytes: u64,
    pub lost: u64,
    pub duplicated: u64,
    /// Stopped by a partition.
    pub cut: u64,
    /// Dropped because too many were in flight.
    pub capped: u64,
    /// Dropped at the receiver, which was down or had a full inbox.
    pub dropped: u64,
    /// Dropped by a fault that picks out single messages.
    pub picked: u64,
    /// Changed on the way, found out by a checksum and dropped.
    pub corrupted: u64,
    /// Changed on the way unnoticed.
    pub altered: u64,
    /// Dropped because the queue of a link of limited bandwidth was full.
    pub overflowed: u64,
    /// Held up by a clogged link.
    pub clogged: u64,
}

/// The operations of a warm-up.
#[derive(Clone, Copy, Debug, Default)]
struct EarlyCounts {
    ok: u64,
    failed: u64,
    unknown: u64,
}

/// The counts of a run.
#[derive(Clone, Debug)]
pub struct Stats {
    /// Events handled.
    pub events: u64,
    /// Messages by kind, in order of first appearance.
    kinds: Vec<(&'static str, KindCounts)>,
    /// Counters noted by nodes.
    notes: Vec<(&'static str, u64)>,
    /// Operations begun.
    pub invoked: u64,
    /// Operations that succeeded.
    pub ok: u64,
    /// Operations refused.
    pub failed: u64,
    /// Operations of unknown outcome, without those still open at the end.
    pub unknown: u64,
    /// Inputs dropped because a node's inbox was full.
    pub inbox_overflows: u64,
    /// Writes that crashes took back.
    pub writes_lost: u64,
    /// Records that were found torn, and dropped.
    pub writes_torn: u64,
    /// Nodes that stopped because a write or a sync failed.
    pub disk_failures: u64,
    /// How long the operations that succeeded took. Once the run is over it also has those that failed, timed out or are
    /// still open, if they waited longer than the median success. They never lower a quantile.
    pub latency: Histogram,
    /// How long clients waited without success.
    pub(super) in_vain: Histogram,
    /// The operations that ended, over time.
    pub series: Series,
    pub(super) availability: Availability,
    stuck: u64,
    /// How many operations were open at the last one that began before [`LATE`] tenths of the run had passed.
    open_earlier: u64,
    duration: Span,
    measured_from: Time,
    /// The operations that ended before that. Monitors need them, so they are taken off only when the run is over.
    early: EarlyCounts,
    /// What observers have measured.
    remarks: Vec<Remark>,
    max_uptime: Option<Share>,
}

impl Stats {
    pub(super) fn new(duration: Span) -> Self {
        Self {
            events: 0,
            kinds: Vec::new(),
            notes: Vec::new(),
            invoked: 0,
            ok: 0,
            failed: 0,
            unknown: 0,
            inbox_overflows: 0,
            writes_lost: 0,
            writes_torn: 0,
            disk_failures: 0,
            latency: Histogram::default(),
            in_vain: Histogram::default(),
            series: Series::new(duration, SLICES),
            availability: Availability::default(),
            stuck: 0,
            open_earlier: 0,
            duration,
            measured_from: Time::ZERO,
            early: EarlyCounts::default(),
            remarks: Vec::new(),
            max_uptime: None,
        }
    }

    pub(super) fn measure_from(&mut self, start: Time) {
        self.measured_from = start;
        self.availability.measure_from(start);
    }

    /// The end of the warm-up. The numbers of a finished run leave out the operations that ended earlier.
    pub fn measured_from(&self) -> Time {
        self.measured_from
    }

    /// Messages by kind, sorted by kind.
    pub fn kinds(&self) -> BTreeMap<&'static str, KindCounts> {
        self.kinds.iter().copied().collect()
    }

    /// What properties have measured besides.
    pub fn remarks(&self) -> &[Remark] {
        &self.remarks
    }

    /// The texts of the [notes](Remark::note).
    pub fn note_texts(&self) -> impl Iterator<Item = &str> {
        self.remarks.iter().filter_map(Remark::as_note)
    }

    /// The same counts with what monitors have measured.
    pub fn with_remarks(self, remarks: Vec<Remark>) -> Self {
        Self { remarks, ..self }
    }

    /// The same counts with an upper limit for the [availability](Self::availability).
    pub fn with_max_uptime(self, max_uptime: Option<Share>) -> Self {
        Self { max_uptime, ..self }
    }

    /// Adds one that is known only after the run.
    pub fn add_remark(&mut self, remark: Remark) {
        self.remarks.push(remark);
    }

    /// Counters noted by nodes, sorted by name.
    pub fn notes(&self) -> BTreeMap<&'static str, u64> {
        self.notes.iter().copied().collect()
    }

    /// The counter of this name; zero if no node noted it.
    #[inline]
    pub fn note(&self, name: &str) -> u64 {
        self.notes.iter().find(|(known, _)| *known == name).map_or(0, |(_, amount)| *amount)
    }

    /// Operations begun that have not ended.
    pub fn open(&self) -> u64 {
        self.invoked.saturating_sub(self.ok + self.failed + self.unknown)
    }

    /// The operations that were open when the run was over, and had waited for more than a second and longer than any success took.
    /// If more and more operations were open, only the successes of the last tenth count. If those took longer and longer, a second is
    /// enough: the system does not keep up with its load.
    pub fn stuck(&self) -> u64 {
        self.stuck
    }

    /// The operations that failed, have an unknown result, or are [stuck](Self::stuck).
    pub fn unsuccessful(&self) -> u64 {
        self.failed + self.unknown + self.stuck
    }

    /// The share of operations that succeeded, of those that ended or are [stuck](Self::stuck); `None` if there is none. Operations
    /// that were merely under way when the run was over do not count.
    pub fn success_rate(&self) -> Option<Share> {
        let all = self.ok + self.unsuccessful();
        let ppm = (u128::from(self.ok) * 1_000_000).checked_div(u128::from(all))?;
        Some(Share::from_ppm(ppm as u32))
    }

    /// The longest that a client waited for an operation, whatever its outcome. Once the run is over, open ones count too.
    pub fn longest_wait(&self) -> Option<Span> {
        self.latency.max().max(self.in_vain.max())
    }

    /// The share of half-second windows in which an operation succeeded, of those in which one ended, a client waited all the
    /// time, or no server ran; `None` if there was no operation.
    pub fn availability(&self) -> Option<Share> {
        let share = self.availability.share(self.duration).filter(|_| self.invoked > 0)?;
        Some(self.max_uptime.map_or(share, |max| share.min(max)))
    }

    #[inline]
    pub(super) fn kind(&mut self, kind: &'static str) -> &mut KindCounts {
        find(&mut self.kinds, kind)
    }

    /// Counts a message that arrives once.
    #[inline]
    pub(super) fn count_message(&mut self, kind: &'static str, size: u32) -> &mut KindCounts {
        let counts = self.kind(kind);
        counts.sent += 1;
        counts.bytes += u64::from(size);
        counts
    }

    pub(super) fn count_send(&mut self, kind: &'static str, size: u32, passage: &Delivery) {
        let counts = self.count_message(kind, size);
        match passage {
            Delivery::Arrives { .. } => {}
            Delivery::Duplicated { .. } => counts.duplicated += 1,
            Delivery::Lost => counts.lost += 1,
            Delivery::Cut => counts.cut += 1,
            Delivery::Capped => counts.capped += 1,
            Delivery::Dropped => counts.picked += 1,
            Delivery::Corrupted => counts.corrupted += 1,
            Delivery::Overflowed => counts.overflowed += 1,
            Delivery::Clogged { .. } => counts.clogged += 1,
            Delivery::Altered { .. } => counts.altered += 1,
        }
    }

    #[inline]
    pub(super) fn count_note(&mut self, name: &'static str, amount: u64) {
        *find(&mut self.notes, name) += amount;
    }

    pub(super) fn count_invoke(&mut self, now: Time) {
        self.invoked += 1;
        self.availability.begin(now);
        if now.as_nanos() < self.duration.as_nanos() / 10 * LATE {
            self.open_earlier = self.open();
        }
    }

    /// The run is over, and the open operations have waited so long.
    pub(super) fn count_stuck(&mut self, waits: &[Span]) {
        // The slow successes of a trouble that is long over must not excuse a new one.
        let bins = self.series.bins();
        let recent = || bins[bins.len() * 9 / 10..].iter().filter_map(|bin| bin.latency.max()).max();
        let slowest = if self.are_more_open() { recent().filter(|_| !self.is_slowing()) } else { self.latency.max() };
        let longest = slowest.map_or(PATIENCE, |slowest| slowest.max(PATIENCE));
        self.stuck = waits.iter().filter(|wait| **wait > longest).count() as u64;
        waits.iter().for_each(|wait| self.in_vain.record(*wait));
        // A quick refusal or a young operation would only hide the slow failures.
        if let Some(median) = self.latency.quantile(500) {
            self.latency.record_raising(self.in_vain.values().filter(|wait| *wait > median));
        }
    }

    /// The run is over, and no monitor looks any more.
    pub(super) fn forget_warm_up(&mut self) {
        let EarlyCounts { ok, failed, unknown } = std::mem::take(&mut self.early);
        self.invoked = self.invoked.saturating_sub(ok + failed + unknown);
        self.ok -= ok;
        self.failed -= failed;
        self.unknown -= unknown;
    }

    /// Whether the open operations have grown until the end.
    fn are_more_open(&self) -> bool {
        // In a steady state their number scatters by about its square root.
        self.open() > self.open_earlier + 4 * self.open().isqrt() + 10
    }

    /// Whether their latency has grown until the end, which a rising load alone does not explain.
    fn is_slowing(&self) -> bool {
        let bins = self.series.bins();
        let mean_of_tenth = |tenth: usize| {
            let bins = &bins[bins.len() * (tenth - 1) / 10..bins.len() * tenth / 10];
            let count: u64 = bins.iter().map(|bin| bin.latency.count()).sum();
            let total = bins.iter().filter_map(|bin| Some(bin.latency.mean()?.times(bin.latency.count())));
            total.fold(Span::ZERO, |sum, part| sum + part) / count.max(1)
        };
        let earlier = mean_of_tenth(LATE as usize);
        mean_of_tenth(10) > earlier + earlier / 4
    }

    pub(super) fn count_return(&mut self, outcome: Outcome, latency: Span, now: Time) {
        self.availability.end(latency, now, outcome == Outcome::Ok);
        *match outcome {
            Outcome::Ok => &mut self.ok,
            Outcome::Failed => &mut self.failed,
            Outcome::Unknown => &mut self.unknown,
        } += 1;
        if now < self.measured_from {
            self.early = EarlyCounts { ok: self.ok, failed: self.failed, unknown: self.unknown };
            return;
        }
        let bin = self.series.at(now);
        if outcome == Outcome::Ok {
            self.latency.record(latency);
            bin.latency.record(latency);
        } else {
            self.in_vain.record(latency);
            *if outcome == Outcome::Failed { &mut bin.failed } else { &mut bin.unknown } += 1;
        }
    }
}

/// The value under a name; names are few and mostly the same literal, so a scan that compares addresses alone wins. It begins at
/// the end, because the names that are used all the time appear after those of a protocol's start.
#[inline]
fn find<'a, V: Default>(table: &'a mut Vec<(&'static str, V)>, name: &'static str) -> &'a mut V {
    let place = table.iter().rposition(|(known, _)| known.as_ptr() == name.as_ptr());
    let place = place.filter(|place| table[*place].0.len() == name.len());
    let place = place.unwrap_or_else(|| find_text(table, name));
    &mut table[place].1
}

/// The same literal may lie at several addresses, and every name comes for the first time once.
#[cold]
fn find_text<V: Default>(table: &mut Vec<(&'static str, V)>, name: &'static str) -> usize {
    table.iter().position(|(known, _)| *known == name).unwrap_or_else(|| {
        table.push((name, V::default()));
        table.len() - 1
    })
}
