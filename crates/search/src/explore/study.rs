//! Measuring what others have published.
//!
//! Trials are independent runs whose seeds count from zero, so they may run on any number of threads and give the same
//! numbers. Every estimate comes with its 95 % confidence interval: for shares Wilson's, for means the normal one, for
//! quantiles that of the order statistics, which assumes nothing about the distribution.

use super::statistics::wilson;
use faultlab_core::engine::Span;
use faultlab_scenario::study::{Case, Measurement, Model, Prediction, Published, Statistic, Study, Values};

/// What was measured for one case.
#[derive(Clone, Debug)]
pub struct Measured {
    pub case: String,
    pub trials: u32,
    /// How long they took, in ascending order; those that never ended are left out.
    pub lengths: Vec<Span>,
    /// What readers of the comparisons should know; empty if nothing.
    pub remark: &'static str,
    /// Beside each published number, the one measured here.
    pub comparisons: Vec<Comparison>,
}

/// A published number beside the one measured here.
#[derive(Clone, Copy, Debug)]
pub struct Comparison {
    /// What was published.
    pub published: Published,
    /// What was measured; `None` if no trial gave a measurement.
    pub measured: Option<Estimate>,
    /// Whether the two agree as closely as they should, or the published number lies within the measured interval.
    pub agrees: bool,
}

/// A number with its 95 % confidence interval: a share, milliseconds, or a count.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    pub value: f64,
    pub low: f64,
    pub high: f64,
}

/// Runs `trials` trials of the case at this place on `jobs` threads.
pub fn measure(study: &Study, case: usize, trials: u32, jobs: usize) -> Measured {
    let lengths = gather(trials, jobs, |seed| (study.trial)(case, seed));
    let Case { name, published, remark } = (study.cases)().swap_remove(case);
    let comparisons = published.into_iter().map(|published| compare(published, &lengths, trials)).collect();
    Measured { case: name, trials, lengths, remark, comparisons }
}

/// The same for a case of a model with these values. Each of its runs may give several measurements.
pub fn measure_at(model: &Model, values: &Values, case: usize, trials: u32, jobs: usize) -> Measured {
    let lengths = gather(trials, jobs, |seed| (model.trial)(values, case, seed));
    let Prediction { case: name, published, .. } = (model.cases)(values).swap_remove(case);
    let measurements = trials.max(lengths.len() as u32);
    let comparisons = published.into_iter().map(|published| compare(published, &lengths, measurements)).collect();
    Measured { case: name, trials, lengths, remark: "", comparisons }
}

/// What trials with the seeds from zero on measured, in ascending order.
fn gather<M: IntoIterator<Item = Span>>(trials: u32, jobs: usize, trial: impl Fn(u64) -> M + Sync) -> Vec<Span> {
    let found = super::parallel::map(trials as usize, jobs, |seed| Vec::from_iter(trial(seed as u64)));
    let mut lengths = found.concat();
    lengths.sort_unstable();
    lengths
}

fn compare(published: Published, sorted: &[Span], trials: u32) -> Comparison {
    let measured = estimate(published.statistic, sorted, trials);
    let agrees = measured.is_some_and(|estimate| {
        let share = matches!(published.statistic, Statistic::Share | Statistic::Longer(_));
        let p = published.value;
        let slack = if share { 3.0 * libm::sqrt(p * (1.0 - p) / f64::from(trials)) + 0.002 } else { 0.0 };
        let covered = (estimate.low..=estimate.high).contains(&p);
        covered || (estimate.value - p).abs() <= (p * published.within).max(slack)
    });
    Comparison { published, measured, agrees }
}

/// The statistic of these lengths, which are in ascending order.
pub fn estimate(statistic: Statistic, sorted: &[Span], trials: u32) -> Option<Estimate> {
    let share = |count: usize| {
        let (low, high) = wilson(count as u64, u64::from(trials));
        Estimate { value: count as f64 / f64::from(trials), low, high }
    };
    let at = |place: usize| millis(sorted[place.min(sorted.len() - 1)]);
    // Beyond those that ended are those that never did.
    let length = |place: f64| match place as usize {
        place if place >= sorted.len() && sorted.len() < trials as usize => f64::INFINITY,
        place => at(place),
    };
    match statistic {
        Statistic::Share => Some(share(sorted.iter().filter(|length| !length.is_zero()).count())),
        Statistic::Longer(than) => Some(share(trials as usize - sorted.partition_point(|length| *length <= than))),
        _ if sorted.is_empty() => None,
        Statistic::Mean => Some(mean(sorted)),
        Statistic::LongestOf(count) => {
            // The longest of `count` is below x if all are: its quantile q is the single trial's of the root of q. Where not
            // even one trial is expected beyond it, the value is unknown.
            let place = |q: f64| libm::pow(q, 1.0 / f64::from(count)) * f64::from(trials);
            let high = |q| if f64::from(trials) - place(q) < 1.0 { f64::INFINITY } else { length(place(q)) };
            Some(Estimate { value: length(place(0.5)), low: length(place(0.05)), high: high(0.95) })
        }
        Statistic::Quantile(per_mille) => {
            let (n, p) = (sorted.len() as f64, f64::from(per_mille) / 1_000.0);
            let spread = 1.96 * libm::sqrt(n * p * (1.0 - p));
            let (first, last) = (libm::floor(n * p - spread), libm::floor(n * p + spread));
            // Where the interval reaches beyond all trials, these say nothing about its end.
            let low = if first < 0.0 { 0.0 } else { at(first as usize) };
            let high = if last >= n { f64::INFINITY } else { at(last as usize) };
            Some(Estimate { value: at(libm::floor(n * p) as usize), low, high })
        }
    }
}

fn mean(lengths: &[Span]) -> Estimate {
    let n = lengths.len() as f64;
    let value = lengths.iter().copied().map(millis).sum::<f64>() / n;
    let squares = lengths.iter().map(|length| (millis(*length) - value) * (millis(*length) - value)).sum::<f64>();
    let error = 1.96 * libm::sqrt(squares / (n - 1.0).max(1.0) / n);
    Estimate { value, low: value - error, high: value + error }
}

fn millis(length: Span) -> f64 {
    length.as_nanos() as f64 / 1e6
}

/// How a number is written that comes from such measurements.
pub fn written_as(measures: Measurement, statistic: Statistic, value: f64) -> String {
    match (measures, statistic) {
        (Measurement::Happens, _) | (_, Statistic::Share | Statistic::Longer(_)) => format!("{:.2} %", value * 100.0),
        _ if value.is_infinite() => "∞".into(),
        (Measurement::Count, _) => format!("{value:.2}"),
        _ => format!("{value:.1} ms"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Of trials that take 1 to 30,000 ms, each once, the longest of 1,000 is known from the formula.
    #[test]
    fn the_longest_of_some_trials_has_an_interval() {
        let lengths: Vec<_> = (1..=30_000).map(Span::from_millis).collect();
        let longest = |lengths, trials| estimate(Statistic::LongestOf(1_000), lengths, trials).unwrap();
        let found = longest(&lengths, 30_000);
        let expected = |q: f64| libm::floor(libm::pow(q, 0.001) * 30_000.0) + 1.0;
        assert_eq!((found.value, found.low, found.high), (expected(0.5), expected(0.05), expected(0.95)));
        assert_eq!(longest(&lengths[..1_000], 1_000).high, f64::INFINITY, "too few to say");
        assert_eq!(longest(&lengths[..27_000], 30_000).low, f64::INFINITY, "if one in ten never ends");
    }

    #[test]
    fn few_trials_say_little_about_rare_lengths() {
        let lengths: Vec<_> = (1..=200).map(Span::from_millis).collect();
        let quantile = |per_mille| estimate(Statistic::Quantile(per_mille), &lengths, 200).unwrap();
        let (least, median, most) = (quantile(1), quantile(500), quantile(999));
        assert_eq!((least.value, least.low), (1.0, 0.0));
        assert_eq!((median.value, median.low, median.high), (101.0, 87.0, 114.0));
        assert_eq!((most.value, most.high), (200.0, f64::INFINITY));
    }

    #[test]
    fn a_trial_without_an_end_took_longer_than_anything() {
        let lengths = [1, 2, 3, 4].map(Span::from_secs);
        let longer = |than| estimate(Statistic::Longer(Span::from_secs(than)), &lengths, 5).unwrap().value;
        assert_eq!([longer(0), longer(2), longer(4), longer(9)], [1.0, 0.6, 0.2, 0.2]);
    }
}
