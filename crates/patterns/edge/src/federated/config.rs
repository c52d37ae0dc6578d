//! The settings, what sweeps draw of them, and which do not go together.

use super::Bug;
use faultlab_core::engine::{ByteRate, Bytes, NodeId, Share, Span, SpanRange};
use faultlab_scenario::kit::Real;
use faultlab_scenario::{Latency, MAX_CLIENTS, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

fn millis(min: u64, max: u64) -> Latency {
    SpanRange::new(Span::from_millis(min), Span::from_millis(max)).into()
}

const MILLISECOND: Span = Span::from_millis(1);
const THOUSAND: Real = Real::new(1_000.0);
const HOUR: Span = Span::from_secs(3_600);

faultlab_scenario::settings! {
    /// `[config]` of a federated scenario.
    pub struct Config in "config" {
        /// How many clients there are. A `client` column in the data takes its place.
        clients: u32 = 10, from 2, to MAX_CLIENTS - 1, sweep [4, 6, 10];
        /// Training ends after so many new models.
        rounds: u32 = 50, from 1;
        /// How many clients are selected for a round; with a `buffer`, how many train at a time. If left out, all.
        #[serde(skip_serializing_if = "Option::is_none")]
        per_round: Option<u32> = None, sweep [None, None, Some(2), Some(4)];
        /// A round ends when it has so many updates. Less than `per_round` is over-selection. If left out, it waits for all.
        #[serde(skip_serializing_if = "Option::is_none")]
        goal: Option<u32> = None, sweep [None, Some(2), Some(3)];
        /// A round with fewer updates than this is discarded. With secure aggregation it is also the threshold of the shares.
        min_updates: u32 = 2, from 1, to MAX_CLIENTS;
        /// How long the server waits for the answers to a request.
        deadline: Span = HOUR, from MILLISECOND, sweep [Span::from_millis(200), Span::from_millis(500), HOUR];
        /// How often the server asks clients that have not answered whether they still work.
        retry: Span = Span::from_millis(500), from MILLISECOND, sweep [50, 100, 500].map(Span::from_millis);
        /// Makes training asynchronous, as in FedBuff: every so many updates make a new model, and no client waits.
        #[serde(skip_serializing_if = "Option::is_none")]
        buffer: Option<u32> = None, sweep [None, None, None, None, Some(2), Some(5)];
        /// With a `buffer`: an update is discarded if more than so many models were made while it was computed.
        max_staleness: u32 = 20, to 1_000, sweep [0, 2, 20];
        /// With a `buffer`: an update that is s models old is divided by (1 + s) to this power.
        staleness_discount: Real = Real::new(0.5), from Real::ZERO, to Real::new(10.0);
        /// How updates are combined. Only the "mean" is weighted by rows; "median" and "trimmed-mean" treat each weight by itself.
        rule: Rule = Rule::Mean, sweep [Rule::Mean, Rule::Mean, Rule::Mean, Rule::Median, Rule::TrimmedMean];
        /// The share of updates that "trimmed-mean" cuts off at each end.
        trim: Share = Share::from_ppm(200_000), to Share::from_ppm(490_000);
        /// Secure aggregation: "off", pairwise "masks" alone, or masks with secret "shares", which survive dropouts.
        secure: Secure = Secure::Off, sweep [Secure::Off, Secure::Off, Secure::Shares];
        /// Secure aggregation clips each change of a weight to this size.
        clip: Real = Real::new(8.0), above Real::ZERO, to THOUSAND;
        /// Secure aggregation rounds each change to one of so many levels.
        levels: u32 = 1 << 22, from 2, to 1 << 22;
        /// How many steps of gradient descent a client takes in a round, each over all its rows.
        local_steps: u32 = 5, from 1, to 1_000, sweep [1, 2, 5];
        /// The length of a step of gradient descent.
        learning_rate: Real = Real::new(0.5), above Real::ZERO, to THOUSAND;
        /// FedProx's μ: how strongly a client is pulled back towards the model that it was sent.
        proximal: Real = Real::ZERO, from Real::ZERO, to THOUSAND;
        /// How long a client trains in a round.
        compute: Latency = millis(100, 300), sweep [millis(20, 40), millis(100, 300), millis(10, 1_500)];
        /// How many clients are slow: the last ones.
        stragglers: u32 = 0, sweep [0, 0, 1];
        /// How many times as long stragglers take.
        slowdown: u32 = 10, from 1, to 100_000;
        /// How many clients lie: the first ones.
        liars: u32 = 0;
        /// Liars send their change times this factor.
        lie: Real = Real::new(-10.0), from Real::new(-1e12), to Real::new(1e12);
        /// The size of a model or an update on the wire. If left out, four bytes for each weight.
        #[serde(skip_serializing_if = "Option::is_none")]
        model_size: Option<Bytes> = None;
        /// The server's line, which all clients share, in each direction. If left out, it has no limit.
        #[serde(skip_serializing_if = "Option::is_none")]
        server_bandwidth: Option<ByteRate> = None;
        /// The summary says when the model first gets this share of the test rows right.
        target: Share = Share::from_ppm(900_000);
        /// A bug to plant: `faultlab explain federated` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a federated scenario: the data.
    pub struct Load in "workload" {
        /// A file such as "patients.csv", with a header and a row for each example. If left out, clusters are drawn.
        #[serde(skip_serializing_if = "Option::is_none")]
        data: Option<String> = None;
        /// The column of `data` with the class to predict.
        label: String = "label".into();
        /// The column that says which client owns a row; c1 is the first in sorted order. If left out, `split` deals the rows.
        #[serde(skip_serializing_if = "Option::is_none")]
        client: Option<String> = None;
        /// Columns that are no features, such as identifiers.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        ignore: Vec<String> = Vec::new();
        /// How the features in `data` are scaled.
        scale: Scale = Scale::Standard;
        /// Every so many rows, one is kept for the test.
        test_every: u32 = 5, from 2;
        /// How the training rows are dealt to the clients.
        split: Split = Split::Even, sweep [Split::Even, Split::Label, Split::Dirichlet];
        /// The concentration of the split "dirichlet". The smaller it is, the fewer clients have each class.
        alpha: Real = Real::new(0.5), from Real::new(0.01), to THOUSAND, sweep [0.02, 0.5].map(Real::new);
        /// Drawn clusters: how many rows there are.
        rows: u32 = 300, from 20, to 100_000, sweep [60, 100];
        /// Drawn clusters: how many classes there are.
        classes: u32 = 5, from 2, to 100, sweep [2, 3, 5];
        /// Drawn clusters: how many features a row has.
        features: u32 = 6, from 1, to 200;
        /// Decides the clusters and the split. They stay the same when the scenario's seed changes.
        layout_seed: u32 = 1, sweep [1, 2, 3, 4];
    }
}

/// How updates are combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// FedAvg: the mean, weighted by rows.
    Mean,
    /// The median of each weight.
    Median,
    /// The mean of each weight without its largest and smallest values.
    TrimmedMean,
}

/// Whether the server sees single updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Secure {
    /// It does.
    Off,
    /// Each pair of clients has a mask, which one adds and the other subtracts.
    Masks,
    /// Each client also has a mask of its own, and the others hold shares of its secrets.
    Shares,
}

/// How features are scaled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Scale {
    /// Each to a mean of 0 and a variance of 1 over the training rows.
    Standard,
    /// All are divided by the largest value, as pixels are.
    Max,
    /// They stay as they are.
    Off,
}

/// How rows are dealt to clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Split {
    /// In turn.
    Even,
    /// Each client has classes of its own, or shares one if there are fewer classes than clients.
    Label,
    /// Each class in proportions that are drawn from a Dirichlet distribution.
    Dirichlet,
}

impl Config {
    /// A client that multiplies its update by 1 tells the truth.
    pub(super) fn is_liar(&self, client: NodeId) -> bool {
        client.0 <= self.liars && self.lie != Real::ONE
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// How many of so many updates the trimmed mean cuts off at each end.
    pub(super) fn trimmed(&self, updates: usize) -> usize {
        (updates as u64 * u64::from(self.trim.as_ppm()) / 1_000_000) as usize
    }

    /// How many of so many updates may be false. A mean outvotes none, and is held to the standard of a median.
    pub(super) fn tolerated(&self, updates: usize) -> usize {
        if self.rule == Rule::TrimmedMean { self.trimmed(updates) } else { updates.saturating_sub(1) / 2 }
    }

    /// The settings that contradict each other, or the number of clients.
    pub(super) fn conflicts(&self, clients: u32) -> Vec<SettingProblem> {
        let mut problems = Vec::new();
        let mut refuse = |applies: bool, key, cause: &str, cure: &str| {
            problems.extend(applies.then(|| SettingProblem::config(key, cause, cure)));
        };
        let is_secure = self.secure != Secure::Off;
        let is_buffered = self.buffer.is_some();
        refuse(
            is_secure && self.rule != Rule::Mean,
            "secure",
            "secure aggregation shows the server only the sum, but a median or a trimmed mean needs the single updates",
            "choose rule = \"mean\" or secure = \"off\"",
        );
        refuse(
            is_secure && is_buffered,
            "secure",
            "masks cancel only within a round of known clients, and with a `buffer` there are no such rounds",
            "leave out `buffer` or `secure`",
        );
        refuse(
            is_secure && self.min_updates < 2,
            "min_updates",
            "the sum of one update hides nothing",
            "choose at least 2",
        );
        refuse(
            is_buffered && self.goal.is_some(),
            "goal",
            "with a `buffer`, no round waits for a `goal`",
            "leave out one of them",
        );
        refuse(
            self.model_size.is_some_and(|size| size.count() > 4_000_000_000),
            "model_size",
            "a message has at most 4GB",
            "divide the size and the bandwidths by the same factor",
        );
        refuse(
            self.compute.distribution().draw(u64::MAX / 2) < Span::from_micros(100),
            "compute",
            "training takes less than 100us, so simulated time would hardly pass",
            "choose a longer time",
        );
        let selected = self.per_round.unwrap_or(clients);
        let least = if is_buffered { 1 } else { self.min_updates };
        let ranges = [
            ("min_updates", Some(least), 1, clients, "there are no more clients"),
            ("per_round", self.per_round, least, clients, "`min_updates` and the number of clients bound it"),
            ("goal", self.goal, least, selected, "`min_updates` and `per_round` bound it"),
            ("buffer", self.buffer, 1, MAX_CLIENTS, "the server keeps that many updates"),
            ("liars", Some(self.liars), 0, clients - 1, "one client must be honest"),
            ("stragglers", Some(self.stragglers), 0, clients, "there are no more clients"),
        ];
        for (key, value, least, most, reason) in ranges {
            if let Some(value) = value.filter(|value| least <= most && !(least..=most).contains(value)) {
                let cause = format!("`{key}` is {value}, which is not between {least} and {most}: {reason}");
                refuse(true, key, &cause, &format!("choose {least} to {most}"));
            }
        }
        problems
    }
}
