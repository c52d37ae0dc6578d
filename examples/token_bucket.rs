//! A limit on how much is let in: a token bucket, and the window that is easier to write.
//!
//! The promise: within any length of time no more is admitted than `BURST`, and `RATE` for each second of it. A bucket fills
//! with tokens at that rate, up to its brim, and each admission takes one. Counting admissions by the second on the clock looks
//! the same and is not: the end of one second and the beginning of the next together let twice as many in.
//!
//! `cargo test --example token_bucket` tests both, `cargo run --example token_bucket` tells how the window fails. See what is
//! noticed: let a bucket that restarts begin full; fill it from what the clock shows and let the clock jump.

use faultlab::check::{Findings, Kind, Monitor, Property};
use faultlab::prelude::*;
use faultlab::scenario::{NoSettings, Pattern, Tolerance, read_debug};
use faultlab::sim::{Cluster, World, workload};
use faultlab::testing::Test;
use faultlab::testing::service::{Asking, Client, Service};

/// How many may come at once.
const BURST: u64 = 20;
/// How many may come in a second, on average.
const RATE: u64 = 20;
/// In which time the bucket gets another token.
const GAP: Span = Span::from_nanos(1_000_000_000 / RATE);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Ask(OpId),
    Answer(OpId, Ret),
}

/// May I come in?
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Deserialize)]
struct Enter;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Ret {
    Admitted,
    Refused,
    NoAnswer,
}

faultlab::protocol!(Msg { Op = Enter, Ret = Ret });

impl Service for Msg {
    const PATIENCE: () = ();
    const NO_ANSWER: Ret = Ret::NoAnswer;

    fn ask(id: OpId, _: Enter) -> Self {
        Self::Ask(id)
    }

    fn answer(self) -> Option<(OpId, Ret)> {
        if let Self::Answer(id, ret) = self { Some((id, ret)) } else { None }
    }
}

/// Admits by tokens, or by the second.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Limiter {
    /// How full the bucket was at some moment, as the time that it takes to fill so far: parts of tokens count.
    Bucket { full: Span, at: LocalTime },
    /// `second`: the one in which so many were admitted.
    Window { second: u64, admitted: u64 },
}

impl Limiter {
    fn admits(&mut self, now: LocalTime) -> bool {
        match self {
            Self::Bucket { full, at } => {
                *full = (*full + now.since(*at)).min(GAP.times(BURST));
                *at = now;
                let admits = *full >= GAP;
                if admits {
                    *full = *full - GAP;
                }
                admits
            }
            Self::Window { second, admitted } => {
                let this = now.as_nanos() / 1_000_000_000;
                if this != *second {
                    (*second, *admitted) = (this, 0);
                }
                *admitted += 1;
                *admitted <= BURST
            }
        }
    }
}

impl Actor<Msg> for Limiter {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // After a crash the limiter does not know what it admitted before, so the bucket begins empty.
        if let Self::Bucket { at, .. } = self {
            *at = ctx.clock();
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Ask(id) = message {
            let ret = if self.admits(ctx.clock()) { Ret::Admitted } else { Ret::Refused };
            ctx.note("admitted", u64::from(ret == Ret::Admitted));
            ctx.send(from, Msg::Answer(id, ret));
        }
    }
}

const NEVER_TOO_MANY: &str = "never-too-many";

/// Looks back from each admission over every length of time that ends with it: slow, and too simple to be wrong.
#[derive(Default)]
struct Turnstile {
    admissions: Vec<Time>,
}

impl Monitor<Msg> for Turnstile {
    fn claims(&self) -> Vec<Property> {
        vec![Property {
            name: NEVER_TOO_MANY,
            claim: "Within any length of time at most the burst, and the rate for each second of it, is admitted",
            why: "What stands behind the limit was built for that much.",
            kind: Kind::Always,
        }]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let admitted = world.stats().note("admitted");
        if admitted == self.admissions.len() as u64 {
            return;
        }
        self.admissions.push(world.now());
        for (before, since) in self.admissions.iter().rev().enumerate() {
            let (count, length) = (before as u64 + 1, world.now().since(*since));
            if count > BURST + length.as_nanos() / GAP.as_nanos() {
                return findings.broken(NEVER_TOO_MANY, format!("{count} were admitted within {length}"));
            }
        }
    }
}

struct Limit<const BY_THE_SECOND: bool>;

impl<const BY_THE_SECOND: bool> Pattern for Limit<BY_THE_SECOND> {
    type Protocol = Msg;
    type Config = NoSettings;
    type Load = NoSettings;

    const NAME: &'static str = "limit";

    fn cluster(_: &NoSettings, _: &NoSettings) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let limiter = match BY_THE_SECOND {
            true => Limiter::Window { second: 0, admitted: 0 },
            false => Limiter::Bucket { full: Span::ZERO, at: LocalTime::default() },
        };
        let limiter = cluster.server("limiter", limiter);
        for number in 1..=4 {
            cluster.client(format!("c{number}"), Client::of(limiter));
        }
        cluster
    }

    fn load(_: &NoSettings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Asking(|_, _, _: &mut _| Enter)), workload::Pace::Poisson { rate: Rate::per_second(60) })
    }

    fn read_op(text: &str) -> Result<Enter, String> {
        read_debug(text)
    }

    /// Its seconds are those of its clock: one that runs fast admits more.
    fn tolerance(_: &NoSettings) -> Tolerance {
        Tolerance { patience: Span::from_millis(100), drift: Share::NEVER, any_write_lost: true }
    }

    fn monitors(_: &NoSettings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::<Turnstile>::default()]
    }
}

fn by_the_second() -> Test {
    Test::of(&Limit::<true>).scenario("duration = '5s'")
}

fn main() {
    println!("{}", by_the_second().must_break(NEVER_TOO_MANY));
}

/// A limiter that refuses every request never admits too many.
#[test]
fn both_admit_their_rate_under_overload() {
    let rate = |world: &mut World<Msg>| {
        world.run_for(Span::from_secs(4));
        let (admitted, answered) = (world.stats().note("admitted"), world.stats().ok);
        assert!(admitted.abs_diff(4 * RATE) <= 3, "{admitted} requests were admitted in 4 s");
        assert!(answered > admitted, "only {answered} requests were answered");
    };
    for test in [Test::of(&Limit::<false>), by_the_second()] {
        test.drive(rate).only(&["test-assertions"]).seeds(10).check();
    }
}

#[test]
fn a_bucket_never_lets_too_many_in() {
    Test::of(&Limit::<false>).scenario("duration = '5s'").check();
}

#[test]
fn a_window_lets_in_twice_as_many() {
    by_the_second().must_break(NEVER_TOO_MANY);
}
