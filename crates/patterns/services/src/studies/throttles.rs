//! Callers that hold back: throttles that drop requests, one that ends retries, and how few servers can show an outlier.

use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{LocalTime, Rate, Share, Span};
use faultlab_policy::calling::{Ejection, GoZeroBreaker, Outliers, RetryThrottle, Throttle};
use faultlab_policy::serving::TokenBucket;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// Dropping requests before they are sent.
pub(super) const CLIENT_THROTTLE: Model = Model::new(
    "client-throttle",
    "How many requests a client sends in 10 s to a service that accepts few of them, with Google's throttle and with go-zero's",
    sent_as_expected,
    sent,
)
.with_source(
    "Beyer et al., Site Reliability Engineering (2016), chapter 21: requests are dropped with the probability (R - K A) / (R + 1), for R requests \
     of which A were accepted. With K = 2 and a share a that is accepted, 1 / (1 - 2 a) requests are sent in each window, and all if a is at \
     least a half. A service that accepts a number of requests gets K times that number. go-zero has K = 1.5 and lets some more pass. Beside \
     it, where they were run, independent simulations",
    "Both look back for 10 s. The formulas leave out that chance makes for bursts, after which more is sent for a while",
)
.with_parameters(&[
    Parameter::percent("accepted", "Which share of the requests the service accepts", 25, 0, 100),
    Parameter::rate("capacity", "How many it accepts in the cases that name a number", 20, 1, 1_000),
    Parameter::rate("rate", "How many requests the client has", 100, 1, 1_000),
])
.with_trials(40);

/// Millionths that are accepted, and how many requests are sent in 10 s of 1,000, in a simulation.
const GOOGLE: [(u64, f64); 3] = [(0, 1.07), (250_000, 2.3), (400_000, 6.0)];
const GO_ZERO: [(u64, f64); 5] = [(0, 13.2), (250_000, 21.0), (500_000, 53.0), (600_000, 130.0), (650_000, 265.0)];

fn sent_as_expected(values: &Values) -> Vec<Prediction> {
    let (accepted, capacity, rate) = (values.float("accepted"), values.float("capacity"), values.float("rate"));
    let case = |name: String| Prediction::new(name, Measurement::Count);
    let all = 10.0 * rate;
    let simulated = |case: Prediction, table: &[(u64, f64)]| {
        let row = table.iter().find(|row| row.0 == values.parts("accepted") && values.parts("rate") == 100_000);
        // Rare bursts make up much of the mean, so it is less certain than others. What is known here needs no other remark.
        row.map_or(case.clone(), |row| case.mean(row.1, 0.2, By::Simulation).with_remark(""))
    };

    let google = case(format!("Google's, {:.0} % accepted", 100.0 * accepted));
    let google = if (0.47..0.53).contains(&accepted) {
        google.with_remark(
            "Near a half the formula goes from a few requests to all of them, and chance decides between the two",
        )
    } else if accepted >= 0.5 {
        google.mean(all, 0.02 + if accepted < 0.55 { 0.3 } else { 0.0 }, By::Formula)
    } else {
        // The nearer to a half, the longer a burst goes on.
        let sent = (1.0 / (1.0 - 2.0 * accepted)).min(all);
        google.mean(sent, 0.1 / (1.0 - 2.0 * accepted) + 0.6 / sent, By::Formula)
    };
    let go_zero = case(format!("go-zero's, {:.0} % accepted", 100.0 * accepted));
    let go_zero = if accepted >= 0.7 {
        go_zero.mean(all, 0.05, By::Formula)
    } else if accepted == 0.0 {
        // One of so many passes by chance, and one a second in any case.
        let by_chance = 6.0 * rate / (all + 1.0);
        go_zero.mean(10.0 * by_chance / (1.0 - libm::exp(-by_chance)), 0.1, By::Formula)
    } else {
        let near =
            GO_ZERO.iter().min_by_key(|row| row.0.abs_diff(values.parts("accepted"))).expect("the table has rows");
        go_zero.with_remark(format!(
            "No formula is known for shares between 0 and 2/3. The nearest value of a simulation is {:.0}, of 1,000 requests of which {} % are \
             accepted",
            near.1,
            near.0 / 10_000
        ))
    };
    let few = |k: f64, more: f64| (k * capacity + more).min(rate) * 10.0;
    vec![
        simulated(google, &GOOGLE),
        simulated(go_zero, &GO_ZERO),
        case(format!("Google's, {capacity:.0} a second accepted")).mean(few(2.0, 0.0), 0.1, By::Formula),
        case(format!("go-zero's, {capacity:.0} a second accepted")).mean(few(1.5, 0.6), 0.1, By::Formula),
    ]
}

/// How many requests are sent in each 10 s of a run.
fn sent(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    const WINDOW: Span = Span::from_secs(10);
    const WINDOWS: u64 = 200;
    let (mut google, mut go_zero) = (Throttle::new(200, WINDOW), GoZeroBreaker::new());
    let capacity = values.parts("capacity");
    let per_second: Rate = format!("{}.{:03}/s", capacity / 1_000, capacity % 1_000).parse().expect("a rate was read");
    let mut service = TokenBucket::new(per_second, (capacity / 1_000).max(1));
    let mut rng = Stream::new(seed, Domain::Node, case as u64);
    let gaps = faultlab_core::engine::distribution::Distribution::memoryless(Span::from_nanos(
        1_000_000_000_000 / values.parts("rate"),
    ));
    let (mut now, mut sent) = (LocalTime::default(), 0);
    let end = LocalTime::default() + WINDOW.times(WINDOWS);
    let begin = LocalTime::default() + WINDOW.times(WINDOWS / 10);
    while now < end {
        now = now + gaps.draw(rng.bits());
        let admitted =
            if case.is_multiple_of(2) { google.admits(now, &mut rng) } else { go_zero.admits(now, &mut rng) };
        if !admitted {
            continue;
        }
        sent += u64::from(now >= begin);
        let ok = if case < 2 { rng.happens(values.share("accepted")) } else { service.take(now) };
        match case % 2 {
            0 => google.record(now, ok),
            _ => go_zero.record(now, ok),
        }
    }
    vec![ratio(sent, WINDOWS - WINDOWS / 10)]
}

pub(super) const RETRY_THROTTLE: Model = Model::new(
    "retry-throttle",
    "How many failures end the retries of a gRPC client",
    |values| {
        let (tokens, ratio) = (values.float("tokens"), values.float("ratio"));
        vec![
            Prediction::new("failures in a row", Measurement::Count).mean(libm::ceil(tokens / 2.0), 0.0, By::Formula),
            Prediction::new("the share of failures up to which retries go on", Measurement::Happens)
                .mean(ratio / (1.0 + ratio), 0.005, By::Formula),
        ]
    },
    |values, case, _| {
        let full = RetryThrottle::new(values.count("tokens"), values.share("ratio"));
        if case == 0 {
            let mut throttle = full;
            let failures = (0..).take_while(|_| {
                let admits = throttle.admits();
                throttle.record(false);
                admits
            });
            return vec![ratio(failures.count() as u64, 1)];
        }
        // The greatest share, in millionths, with which retries are still allowed in the end.
        let (mut low, mut high) = (0, 1_000_000);
        while high - low > 20 {
            let share = (low + high) / 2;
            if goes_on(full, share, u64::from(values.count("tokens"))) { low = share } else { high = share }
        }
        vec![ratio(low, 1_000_000)]
    },
)
.with_source(
    "gRPC proposal A6: a failure costs a token, a success earns a part r of one, and a retry needs more than half of all tokens. So the tokens \
     last as long as less than r / (1 + r) of the requests fail",
    "Failures are evenly spread. The throttle is driven directly, without a network",
)
.with_parameters(&[
    Parameter::count("tokens", "How many tokens there can be", 10, 1, 1_000),
    Parameter::percent("ratio", "What part of a token a success earns", 10, 1, 100),
]);

/// Whether retries are still allowed after many requests of which so many millionths failed.
fn goes_on(mut throttle: RetryThrottle, share: u64, tokens: u64) -> bool {
    let mut failures = 0;
    for _ in 0..20_000 * tokens.min(100) {
        failures += share;
        throttle.record(failures < 1_000_000);
        failures %= 1_000_000;
    }
    throttle.admits()
}

/// Which servers stand out.
pub(super) const OUTLIERS: Model = Model::new(
    "outliers",
    "How many servers there must be for those that always fail to be found by their success rates",
    |values| {
        let (bad, deviations) = (values.parts("bad"), values.parts("deviations"));
        let least = bad * (1_000_000 + deviations * deviations) / 1_000_000 + 1;
        let case = Prediction::new(format!("{bad} of them always fail"), Measurement::Count);
        vec![case.mean(least as f64, 0.0, By::Formula)]
    },
    |values, _, _| {
        let bad = values.parts("bad") as usize;
        let mut rules = Ejection::default();
        rules.in_a_row = 0;
        rules.instances = 2;
        rules.requests = 1;
        rules.share = Share::ALWAYS;
        rules.deviations = values.count("deviations");
        let found = |servers: &usize| {
            let mut outliers = Outliers::new(*servers, rules);
            (0..*servers).for_each(|server| outliers.record(LocalTime::default(), server, server >= bad));
            outliers.usable(LocalTime::default() + rules.every);
            (0..bad).all(|server| outliers.is_out(server))
        };
        vec![ratio((bad + 1..).find(found).unwrap_or(0) as u64, 1)]
    },
)
.with_source(
    "Envoy and gRPC leave out servers whose success rate lies k standard deviations below the mean of all. If b servers always fail and the \
     others never do, they are found among more than b (1 + k^2)",
    "Any number of servers may be left out, and two are enough to compare. The defaults of both products ask for at least five",
)
.with_parameters(&[
    Parameter::count("bad", "How many servers always fail", 1, 1, 50),
    Parameter::number("deviations", "How many standard deviations below the mean counts", 1_900, 500, 5_000),
]);
