//! What is the same for all stores: the sites, the partition, and every operation with its moment.
//!
//! Time is divided into slots. In each slot every client begins one operation, and gives it up before the next slot. So a store that
//! does not answer gets as many requests as one that does.

use faultlab_core::engine::Span;
use std::ops::Range;

/// The conditions of a comparison. `faultlab cap --help` describes them.
#[derive(Clone, Copy)]
pub struct Experiment {
    pub partition: Span,
    pub sites: u32,
    pub minority: Option<u32>,
    pub latency: Span,
    pub detection: Span,
    pub seed: u64,
}

/// An operation of a client. Clients and sites are counted from zero.
#[derive(Clone, Copy)]
pub struct Request {
    pub at: Span,
    pub client: u32,
    pub key: u32,
    /// The value of a write, which no other write has. `None` is a read.
    pub value: Option<u32>,
}

/// How many slots come before the partition.
const SLOTS_BEFORE: u64 = 8;

/// Every so many writes of a client update the key that it has just read. All others write a new key, so no later write hides their loss.
const UPDATE_EVERY: u32 = 3;

impl Experiment {
    pub const USUAL: Self = Self {
        partition: Span::from_secs(5),
        sites: 5,
        minority: None,
        latency: Span::from_millis(5),
        detection: Span::from_secs(1),
        seed: 1,
    };

    /// What is wrong with the conditions, and the cure.
    pub fn problem(&self) -> Option<(String, String)> {
        let (millis, secs) = (Span::from_millis, Span::from_secs);
        let number =
            |name, value: u32, least, most| faultlab_scenario::kit::problem(["", name], &value, &[], &[least], &[most]);
        let time = |name, value: Span, least, most| {
            faultlab_scenario::kit::problem(["", name], &value, &[], &[least], &[most])
        };
        let range = number("sites", self.sites, 3, 9)
            .or_else(|| number("minority", self.cut(), 1, (self.sites - 1) / 2))
            .or_else(|| time("partition", self.partition, millis(250), secs(120)))
            .or_else(|| time("latency", self.latency, millis(1), millis(100)))
            .or_else(|| time("detection", self.detection, millis(500), secs(30)));
        if let Some(problem) = range {
            return Some((problem.message, problem.help));
        }
        let (farthest, slot) = (self.farthest(), self.slot());
        if self.detection < farthest * 10 {
            let message = format!(
                "a message takes up to {farthest}, so stores would give up on healthy servers after {}",
                self.detection
            );
            return Some((
                message,
                format!("choose a shorter `latency`, or a `detection` of at least {}", farthest * 10),
            ));
        }
        (self.partition < slot).then(|| {
            let message = format!("the partition is shorter than the {slot} between two operations of a client");
            (message, format!("choose a `partition` of at least {slot}"))
        })
    }

    /// How many sites are cut off.
    pub fn cut(&self) -> u32 {
        self.minority.unwrap_or((self.sites - 1) / 2)
    }

    pub fn clients(&self) -> u32 {
        2 * self.sites
    }

    pub fn site(&self, client: u32) -> u32 {
        client % self.sites
    }

    pub fn is_cut_off(&self, client: u32) -> bool {
        self.site(client) < self.cut()
    }

    /// How long a message takes from the first site to the last.
    pub fn farthest(&self) -> Span {
        self.latency * u64::from(self.sites - 1)
    }

    /// Long enough for several attempts, and so long that the picture has room for all slots.
    pub fn slot(&self) -> Span {
        let slot = (self.farthest() * 12).max(self.partition / 30).max(self.detection / 4);
        Span::from_millis(slot.as_nanos().div_ceil(250_000_000) * 250)
    }

    /// When the first operation begins. Until then the stores start, and Raft moves its leader to the first site.
    pub fn start(&self) -> Span {
        self.detection * 5
    }

    /// When the partition lasts.
    pub fn outage(&self) -> Range<Span> {
        let begin = self.start() + self.slot() * SLOTS_BEFORE;
        begin..begin + self.partition
    }

    /// Whether an operation that begins at this time lies within the partition until its client gives up.
    pub fn is_partitioned(&self, at: Span) -> bool {
        self.outage().start <= at && at + self.slot() <= self.outage().end
    }

    /// How many slots are shown. Twelve after the partition are at least three times `detection`.
    pub fn slots(&self) -> u64 {
        SLOTS_BEFORE + self.partition.as_nanos().div_ceil(self.slot().as_nanos()) + 12
    }

    /// When the last of them ends.
    pub fn end(&self) -> Span {
        self.start() + self.slot() * self.slots()
    }

    /// Clients write and read in turn. Each reads the last write of a client at another site, and takes the sites one after the other.
    /// After a rest they read every key once more.
    pub fn requests(&self) -> Vec<Request> {
        let clients = self.clients();
        let (mut requests, mut keys) = (Vec::<Request>::new(), 0);
        for slot in 0..self.slots() as u32 {
            let (at, round) = (self.start() + self.slot() * slot.into(), slot / 2);
            for client in 0..clients {
                let last_key_of = |client: u32| requests[((slot - 1) * clients + client % clients) as usize].key;
                let key = match slot % 2 {
                    1 => last_key_of(client + 1 + round % (self.sites - 1)),
                    _ if round > 0 && (round + client).is_multiple_of(UPDATE_EVERY) => last_key_of(client),
                    _ => {
                        keys += 1;
                        keys - 1
                    }
                };
                let value = slot.is_multiple_of(2).then_some(round * clients + client + 1);
                requests.push(Request { at, client, key, value });
            }
        }
        let at = |key: u32| self.end() + self.detection * 3 + self.slot() * (key / clients).into();
        requests.extend((0..keys).map(|key| Request { at: at(key), client: key % clients, key, value: None }));
        requests
    }

    pub fn headline(&self) -> String {
        format!("A partition of {} cuts off {} of {} sites", self.partition, self.cut(), self.sites)
    }

    /// The command that repeats the comparison.
    pub fn command(&self) -> String {
        let Self { partition, sites, latency, detection, seed, .. } = self;
        let cut = self.cut();
        format!(
            "faultlab cap --partition {partition} --sites {sites} --minority {cut} --latency {latency} --detection {detection} --seed {seed}"
        )
    }
}
