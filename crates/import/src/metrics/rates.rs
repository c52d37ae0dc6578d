//! From the samples of a counter to its rate, in two ways: one for the scenario, and one to check it.

/// A value at a time in seconds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sample {
    pub(super) time: f64,
    pub(super) value: f64,
}

/// A range of time, in seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Window {
    pub(super) begin: f64,
    pub(super) end: f64,
}

/// For so long Prometheus takes a sample to hold, and over so long most queries compute a `rate`.
const LOOKBACK: f64 = 300.0;

impl Window {
    /// The range of a query, without the times in which no series lived. An answer does not state it, so it reaches from the
    /// first sample to the last.
    pub(super) fn of(all: &[Vec<Sample>]) -> Vec<Self> {
        let lifetime = |samples: &Vec<Sample>| Some(Self { begin: samples.first()?.time, end: samples.last()?.time });
        let mut lifetimes = Vec::from_iter(all.iter().filter_map(lifetime));
        lifetimes.sort_by(|one, other| one.begin.total_cmp(&other.begin));
        let mut windows = Vec::new();
        lifetimes.into_iter().for_each(|lifetime| lifetime.join(&mut windows, LOOKBACK));
        windows
    }

    /// The time for which the answer to an instant query stands.
    pub(super) fn before(sample: &Sample) -> Self {
        Self { begin: sample.time - LOOKBACK, end: sample.time }
    }

    /// Adds it to windows that begin no later. It extends the last one if less than `gap` lies between them.
    pub(super) fn join(self, earlier: &mut Vec<Self>, gap: f64) {
        match earlier.last_mut().filter(|last| self.begin < last.end + gap) {
            Some(last) => last.end = last.end.max(self.end),
            None => earlier.push(self),
        }
    }

    pub(super) fn length(self) -> f64 {
        self.end - self.begin
    }

    /// The same without the first and the last round of scrapes, in which only some targets have a sample.
    pub(super) fn inner(self, all: &[Vec<Sample>]) -> Option<Self> {
        let gaps = all.iter().flat_map(|samples| samples.windows(2)).map(|pair| pair[1].time - pair[0].time);
        let round = gaps.reduce(f64::min)?;
        let times = || all.iter().flatten().map(|sample| sample.time);
        let begin = times().filter(|time| time - self.begin < round).reduce(f64::max)?;
        let end = times().filter(|time| self.end - time < round).reduce(f64::min)?;
        (begin < end).then_some(Self { begin, end })
    }

    pub(super) fn outlasts(self, samples: &[Sample]) -> bool {
        samples.last().is_none_or(|last| last.time < self.end)
    }

    /// What `rate` of Prometheus gives. A pod that lived for half of the window counts half.
    pub(super) fn rate(self, samples: &[Sample]) -> Option<f64> {
        let [first, .., last] = samples else { return None };
        // A counter that falls has begun again at zero.
        let resets = samples.windows(2).filter(|pair| pair[1].value < pair[0].value);
        let increase = last.value - first.value + resets.map(|pair| pair[0].value).sum::<f64>();
        if increase == 0.0 {
            return Some(0.0);
        }
        let sampled = last.time - first.time;
        let slope = increase / sampled;
        let step = sampled / (samples.len() - 1) as f64;
        // A series reaches an end of the window unless a sample is missing there. Then it lived for half a step more.
        let extension = |gap: f64| if gap < 1.1 * step { gap } else { step / 2.0 };
        let since_zero = first.value / slope;
        let before = extension(since_zero.min(first.time - self.begin));
        let after = extension(self.end - last.time);
        Some(slope * (before + sampled + after) / self.length())
    }

    /// The rate of what was counted from scrape to scrape within the window. Nothing is extrapolated.
    pub(super) fn counted_rate(self, samples: &[Sample]) -> f64 {
        let mut counted = 0.0;
        for (earlier, later) in samples.iter().zip(samples.iter().skip(1)) {
            let added = if later.value < earlier.value { later.value } else { later.value - earlier.value };
            let inside = later.time.min(self.end) - earlier.time.max(self.begin);
            counted += added * inside.max(0.0) / (later.time - earlier.time);
        }
        counted / self.length()
    }
}
