#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], `proxy.rs`, `authority.rs`, `control.rs`, `properties.rs`.

mod authority;
mod control;
mod drawing;
mod message;
mod narrator;
mod properties;
mod proxy;
mod study;
pub mod testing;
mod tradeoffs;

use faultlab_check::Monitor;
use faultlab_core::actor::Line;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::percent;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Headline, MAX_CLIENTS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff, read_debug,
};
use message::{Answer, Call, Msg, Roots};

const MILLISECOND: Span = Span::from_millis(1);
const DAY: Span = Span::from_secs(86_400);
const CENTURY: Span = DAY.times(36_500);

/// How the authority replaces its root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Rotation {
    /// It does not.
    Never,
    /// The new root takes the place of the old one at once.
    Replace,
    /// Both roots are trusted for a while, and the new one signs at once.
    Overlap,
    /// The new root signs only when every proxy trusts it. The old one is retired when its certificates have expired.
    Staged,
}

faultlab_scenario::settings! {
    /// `[config]` of a trust scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// How many proxies there are: p1, p2 and so on. Each stands for a workload that calls the others.
        proxies: u32 = 6, from 2, to MAX_CLIENTS, sweep [2, 3, 5];
        /// How long a proxy's certificate is valid.
        cert_lifetime: Span = DAY, to CENTURY, sweep [400, 1_000, 3_000, 10_000].map(Span::from_millis);
        /// After which share of this time a proxy asks for the next one.
        renew_at: Share = percent(50), from percent(1), to percent(90), sweep [percent(50), percent(70)];
        /// How long before its issue a certificate becomes valid.
        backdate: Span = Span::from_secs(120), to CENTURY, sweep [Span::ZERO, Span::from_secs(120)];
        /// How long a root is valid.
        root_lifetime: Span = DAY.times(3_650), to CENTURY, sweep [3, 6, 60].map(Span::from_secs);
        /// How the authority replaces its root: "never", "replace", "overlap" or "staged".
        rotation: Rotation = Rotation::Staged;
        /// After which share of a root's lifetime the authority makes the next one.
        rotate_at: Share = percent(80), from percent(1), to percent(99), sweep [percent(50), percent(70)];
        /// How long the control plane gathers changes before it pushes them.
        push_delay: Span = Span::from_secs(10), to DAY, sweep [0, 20, 60].map(Span::from_millis);
        /// When p1 loses its permission to call the others.
        #[serde(skip_serializing_if = "Option::is_none")]
        withdraw_at: Option<Span> = None, sweep [None, Some(Span::from_secs(4))];
        /// Whether a proxy closes open connections that a new policy denies.
        recheck: bool = true;
        /// How long a caller uses a connection before it opens a new one.
        connection_age: Span = Span::from_secs(3_600), sweep [0, 100, 1_000, 60_000].map(Span::from_millis);
        /// How long a call may take.
        timeout: Span = Span::from_secs(15), from MILLISECOND, sweep [100, 300].map(Span::from_millis);
        /// How long a node waits before it repeats a push or a request for a certificate.
        retry: Span = Span::from_secs(30), from MILLISECOND, to DAY, sweep [20, 40].map(Span::from_millis);
        /// A bug to plant: `faultlab explain trust` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a trust scenario.
    pub struct Load in "workload" {
        /// When a proxy calls another one, chosen at random: { think = "1m..5m" } after each call, or at a fixed { rate = "2/s" }.
        pace: Pace = Pace::closed(Span::from_secs(1)..=Span::from_secs(5));
    }
}

faultlab_scenario::planted_bugs! {
    "trust";
    OutlivesRoot = "outlives-root", caught by "permitted-calls-succeed" in "outlives_root":
        "The authority issues certificates that expire after its root. Their holders renew them too late, although the rotation was in time.";
        "Istio's Citadel issued certificates that outlived their intermediate (istio issue 18990).";
    StaleListener = "stale-listener", caught by "permitted-calls-succeed" in "stale_listener":
        "A proxy renews its certificate, and goes on showing the first one to callers. All is well until that one expires.";
        "An Istio user reported proxies that listened with stale certificates although new ones were there (istio issue 39985).";
    ResumesUnchecked = "resumes-unchecked", caught by "only-valid-certificates" in "resumes_unchecked":
        "A proxy resumes the session of a known peer without looking at its certificate. Needs a certificate that has expired.";
        "Users of APISIX (apisix issue 9525) and of ScyllaDB's Python driver (issue 1017 there) resumed TLS sessions after their certificates had expired.";
}

faultlab_scenario::counters! {
    /// Certificates that the authority has issued
    ISSUED = "issued";
    /// Connections that were opened
    HANDSHAKES = "handshakes";
    /// Calls that failed because a certificate was missing, expired, not yet valid or from an unknown root
    BAD_CERTIFICATES = "bad_certificates";
    /// Calls that the policy denied
    DENIED = "denied";
}

fn part_of(span: Span, share: Share) -> Span {
    Span::from_nanos((u128::from(span.as_nanos()) * u128::from(share.as_ppm()) / 1_000_000) as u64)
}

fn rest_of(span: Span, share: Share) -> Span {
    span - part_of(span, share)
}

fn roots_line(roots: &Roots) -> Line {
    let numbers: Vec<_> = roots.certificates.iter().map(|certificate| certificate.root).collect();
    Line::new("roots", format!("{numbers:?}"))
}

/// The times below take the longest `delay` of a message, a sync or a busy node.
impl Config {
    fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// How long a proxy needs for a new certificate, if its last request was lost.
    fn renewal_time(&self, delay: Span) -> Span {
        self.retry + delay.times(6)
    }

    /// How long a change needs to every proxy, and their answers back, if the last attempt was lost.
    fn push_time(&self, delay: Span) -> Span {
        self.push_delay + self.retry + delay.times(12)
    }

    /// How long after a fault calls may still fail. A new root may have to wait for an earlier push.
    fn recovery_time(&self, delay: Span) -> Span {
        // A certificate that was issued just before its root expired is too short to be renewed in time.
        let too_short =
            self.renewal_time(delay).times(1_000_000_u64.div_ceil((1_000_000 - self.renew_at.as_ppm()).into()));
        self.push_time(delay).times(2) + too_short + self.renewal_time(delay)
    }

    /// The lifetime that leaves too little time for a replacement: its key, the time that it leaves, and the time needed.
    fn too_short(&self, delay: Span) -> Option<(&'static str, Span, Span)> {
        let period = part_of(self.root_lifetime, self.rotate_at);
        let lifetimes = [
            ("cert_lifetime", rest_of(self.cert_lifetime, self.renew_at), self.renewal_time(delay)),
            ("root_lifetime", rest_of(self.root_lifetime, self.rotate_at).min(period), self.recovery_time(delay)),
        ];
        lifetimes.into_iter().find(|(_, left, needed)| left <= needed)
    }
}

/// Each proxy calls any other.
struct Calls {
    proxies: u32,
}

impl workload::Workload<Msg> for Calls {
    fn next(&mut self, client: usize, _: u64, rng: &mut Stream) -> Option<Call> {
        let step = 1 + rng.below((self.proxies - 1).into()) as u32;
        Some(Call(1 + (client as u32 + step) % self.proxies))
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Served => Outcome::Ok,
            Answer::Refused(_) => Outcome::Failed,
            Answer::TimedOut => Outcome::Unknown,
        }
    }
}

/// The pattern.
pub struct Trust;

impl Pattern for Trust {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "trust";
    const SUMMARY: &'static str =
        "zero trust in a mesh: certificates that expire, root rotation, withdrawn permissions";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = &["authority", "control"];
    const CLIENTS_FAIL: bool = true;
    const HEADLINES: &'static [Headline] =
        &[Headline::counter("bad certificates", "bad_certificates"), Headline::counter("denied", "denied")];
    const TIMEOUTS: &'static [&'static str] = &["cert_lifetime", "root_lifetime", "push_delay", "timeout", "retry"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let mut problems = config.problems();
        if let Some((key, left, needed)) = problems.is_empty().then(|| config.too_short(Span::ZERO)).flatten() {
            let message = format!("`{key}` leaves {left} for a replacement, which can take {needed}");
            problems.push(SettingProblem::config(
                key,
                message,
                "choose a longer lifetime, or a shorter `retry` and `push_delay`",
            ));
        }
        problems.extend(load.pace.problem());
        problems
    }

    fn cluster(config: &Config, _: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.server("authority", authority::Authority::new(config));
        cluster.server("control", control::ControlPlane::new(config));
        for number in 1..=config.proxies {
            cluster.client(format!("p{number}"), proxy::Proxy::new(config, number));
        }
        cluster.keep_last_exchange();
        cluster
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Calls { proxies: config.proxies }), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Call, String> {
        read_debug(text)
    }

    fn check_op(config: &Config, Call(number): &Call) -> Result<(), String> {
        if (1..=config.proxies).contains(number) { Ok(()) } else { Err(format!("there is no p{number}")) }
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    /// Certificates that last for a second need calls to match.
    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        let think = |times| Pace::closed(SpanRange::new(config.retry, config.retry.times(times)));
        faultlab_scenario::kit::vary(&mut load.pace, &[think(2), think(5)], class, rng);
    }

    /// Certificates carry dates, so clocks must agree.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout.min(config.retry.times(4)), drift: Share::NEVER, any_write_lost: false }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(properties::Mesh::new(config))]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        run.need_all_servers(&["withdrawn-permissions-end", "permitted-calls-succeed"]);
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Story::default().beside(drawing::Painter::default()))
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        &[study::OUTAGE]
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
