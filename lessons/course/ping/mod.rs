//! A till, its customers, and the network between them.
//!
//! A customer hands over a coin and waits for a receipt that says the how-manieth coin it was. Either message may be lost, doubled or
//! late, and the till may crash. What the two do about it is the lesson's part, [`Delivery`].

mod cases;
mod mistakes;
mod reference;

pub use faultlab_core::engine::NodeId;

use crate::Lesson;
use crate::bridge::{FromJson, Mismatch, Shape, Struct, ToJson, member};
use crate::prelude::*;
use crate::worlds::small::Plain as Settings;
use cases::cases;
use faultlab_check::{self as check, Findings, Kind, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

exercise! {
    /// What the till remembers: the receipt of each request, by client and request number.
    pub type Memory = BTreeMap<(NodeId, u64), u64>;

    /// A request: a coin on its way to the till.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Request {
        /// The client numbers its requests: 1, 2, 3, .. It has one open request at a time.
        pub number: u64,
        /// The coin. All coins are different.
        pub coin: u64,
    }

    /// What the till does with a request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Decision {
        /// Take the coin and send a receipt.
        Take,
        /// Take nothing, and send this receipt again.
        Repeat(u64),
        /// Take nothing and send nothing.
        Ignore,
    }

    /// The missing part.
    pub trait Delivery: Sync {
        /// No receipt has arrived. Returns what the client sends now, if anything. Called every 20 ms until a receipt arrives.
        fn on_silence(&self, request: Request) -> Option<Request>;

        /// A request has arrived at the till.
        fn on_request(&self, memory: &Memory, client: NodeId, request: Request) -> Decision;

        /// The till has taken a coin. `memory` is stored on its disk together with the coin, and survives a crash.
        fn on_taken(&self, memory: &mut Memory, client: NodeId, request: Request, receipt: u64);
    }
}

/// An entry of the memory, as other languages have it: they have no map with such keys.
const RECEIPT: Struct = Struct {
    name: "Receipt",
    doc: "An entry of the till's memory, which is a list here. It has at most one entry for each client and number.",
    fields: &[
        field!(client, NodeId, "The client."),
        field!(number, u64, "The number of its request."),
        field!(receipt, u64, "The receipt."),
    ],
};

impl ToJson for Memory {
    const SHAPE: Shape = Shape::List(&Shape::Struct(&RECEIPT), None);

    fn to_json(&self) -> Value {
        let entries = self.iter();
        entries
            .map(|((client, number), receipt)| json!({"client": client.0, "number": number, "receipt": receipt}))
            .collect()
    }
}

impl FromJson for Memory {
    fn from_json(value: &Value) -> Result<Self, Mismatch> {
        let entry = |entry| {
            let key = (member::<Self, _>(entry, "client")?, member::<Self, _>(entry, "number")?);
            Ok((key, member::<Self, _>(entry, "receipt")?))
        };
        value.as_array().ok_or_else(|| Mismatch::of::<Self>(value))?.iter().map(entry).collect()
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("ping", &Till, &PART);

/// What client and till say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A client hands over a coin.
    Request(Request),
    /// The till has it: request number, and the how-manieth coin it was.
    Receipt(u64, u64),
}

/// A client's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Alarm {
    /// No receipt for a while.
    Silence,
    /// No receipt for so long that the customer leaves.
    Leave,
}

/// What is on the till's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    coins: Vec<u64>,
    memory: Memory,
}

/// A coin, and what is remembered with it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Taken(u64, Memory);

impl Durable for Disk {
    type Write = Taken;

    fn apply(&mut self, Taken(coin, memory): &Taken) {
        self.coins.push(*coin);
        self.memory = memory.clone();
    }
}

/// A coin to hand over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Pay(u64);

/// The receipt; none if the customer left without.
type Receipt = Option<u64>;

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = Pay;
    type Ret = Receipt;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Request(_) => "request",
            Self::Receipt(..) => "receipt",
        }
    }
}

/// Takes coins.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    version: Version,
}

impl Actor<Msg> for Server {
    fn on_message(&mut self, client: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Request(request) = message else { return };
        let part = PART.get(self.version);
        match part.on_request(&ctx.disk().memory, client, request) {
            Decision::Take => {
                let receipt = ctx.disk().coins.len() as u64 + 1;
                let mut memory = ctx.disk().memory.clone();
                part.on_taken(&mut memory, client, request, receipt);
                // What is sent after a write waits until the write is durable: a receipt is never a lie.
                ctx.write(Taken(request.coin, memory));
                ctx.send(client, Msg::Receipt(request.number, receipt));
            }
            Decision::Repeat(receipt) => {
                ctx.note("repeated", 1);
                ctx.send(client, Msg::Receipt(request.number, receipt));
            }
            Decision::Ignore => ctx.note("ignored", 1),
        }
    }

    fn role(&self) -> &'static str {
        "till"
    }
}

const SILENCE: Span = Span::from_millis(20);
const PATIENCE: Span = Span::from_secs(2);

/// Hands over one coin after the other.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Client {
    version: Version,
    till: NodeId,
    number: u64,
    open: Option<(OpId, Request)>,
}

impl Client {
    fn leave(&mut self, receipt: Receipt, ctx: &mut Context<Msg>) {
        if let Some((op, _)) = self.open.take() {
            ctx.disarm(Alarm::Silence);
            ctx.disarm(Alarm::Leave);
            ctx.reply(op, receipt);
        }
    }
}

impl Actor<Msg> for Client {
    fn on_op(&mut self, op: OpId, Pay(coin): Pay, ctx: &mut Context<Msg>) {
        self.number += 1;
        let request = Request { number: self.number, coin };
        self.open = Some((op, request));
        ctx.send(self.till, Msg::Request(request));
        ctx.arm(Alarm::Silence, SILENCE);
        ctx.arm(Alarm::Leave, PATIENCE);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        // A receipt for an earlier request may come late.
        if let (Msg::Receipt(number, receipt), Some((_, open))) = (message, self.open)
            && number == open.number
        {
            self.leave(Some(receipt), ctx);
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        let Some((_, request)) = self.open else { return };
        if alarm == Alarm::Leave {
            return self.leave(None, ctx);
        }
        if let Some(request) = PART.get(self.version).on_silence(request) {
            ctx.note("asked_again", 1);
            ctx.send(self.till, Msg::Request(request));
        }
        ctx.arm(Alarm::Silence, SILENCE);
    }

    fn role(&self) -> &'static str {
        "client"
    }
}

/// One coin after the other, each of its own.
struct Coins;

impl workload::Workload<Msg> for Coins {
    fn next(&mut self, client: usize, number: u64, _: &mut Stream) -> Option<Pay> {
        Some(Pay((number + 1) * 100 + client as u64 + 1))
    }

    fn outcome(&self, receipt: &Receipt) -> Outcome {
        if receipt.is_some() { Outcome::Ok } else { Outcome::Unknown }
    }
}

/// The till and three customers, as scenarios run them.
pub(crate) struct Till;

/// The till; servers come first.
const TILL: NodeId = NodeId(0);
const CLIENTS: u32 = 3;

impl Pattern for Till {
    type Protocol = Msg;
    type Config = Settings;
    type Load = NoSettings;

    const NAME: &'static str = "ping";
    const ROLES: &'static [&'static str] = &["till"];

    fn problems(config: &Settings, _: &NoSettings) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Settings, _: &NoSettings) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
        let mut cluster = Cluster::new();
        let till = cluster.server("till", Server { version });
        for number in 1..=CLIENTS {
            cluster.client(format!("c{number}"), Client { version, till, number: 0, open: None });
        }
        cluster
    }

    fn load(_: &Settings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Coins), workload::Pace::Closed { think: (Span::ZERO..=Span::from_millis(20)).into() })
    }

    fn monitors(_: &Settings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(Books::default())]
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "asked_again", about: "Requests that a client sent again" },
            Counter { name: "repeated", about: "Receipts that the till sent again" },
            Counter { name: "ignored", about: "Requests that the till left alone" },
        ]
    }
}

/// Compares what is in the till with what customers were told.
#[derive(Clone, Default, Hash)]
struct Books {
    /// The coins in the till that have been looked at.
    seen: usize,
    coins: BTreeSet<u64>,
    /// The coin of each open operation.
    open: BTreeMap<OpId, u64>,
}

const ONCE: &str = "no-coin-is-counted-twice";
const RIGHT: &str = "a-receipt-is-for-the-coin";
const SERVED: &str = "every-customer-gets-a-receipt";
const SMALL: &str = "memory-is-bounded-by-customers";
const PAID: &str = "a-coin-is-taken";

impl Books {
    fn look_into_the_till(&mut self, disk: &Disk, findings: &mut Findings) {
        for coin in disk.coins.iter().skip(self.seen) {
            if !self.coins.insert(*coin) {
                findings.broken(ONCE, format!("coin {coin} is in the till a second time"));
            }
        }
        self.seen = disk.coins.len();
        if disk.memory.len() > CLIENTS as usize {
            let kept = disk.memory.len();
            findings.broken(SMALL, format!("the till remembers {kept} requests of {CLIENTS} customers"));
        }
    }

    fn listen(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op: Pay(coin), .. } => {
                    self.open.insert(*id, *coin);
                }
                HistoryEvent::Return { id, client, ret, .. } => {
                    let (name, coin) = (&world.info(*client).name, self.open.remove(id));
                    match ret {
                        Some(Some(receipt)) => {
                            findings.happened(PAID);
                            let counted = world.synced(TILL).coins.get(*receipt as usize - 1).copied();
                            if counted != coin {
                                let coin = coin.unwrap_or_default();
                                let said = format!(
                                    "{name} paid coin {coin} and was told of coin number {receipt}, another one"
                                );
                                findings.broken(RIGHT, said);
                            }
                        }
                        Some(None) => {
                            let coin = coin.unwrap_or_default();
                            let said = format!("{name} paid coin {coin}, waited {PATIENCE} and left without a receipt");
                            findings.broken(SERVED, said);
                        }
                        None => {}
                    }
                }
            }
        }
    }
}

impl Monitor<Msg> for Books {
    fn claims(&self) -> Vec<Property> {
        let always = |name, claim, why| Property { name, claim, why, kind: Kind::Always };
        vec![
            always(ONCE, "No coin is counted twice", "A customer who asks again must not pay again."),
            always(
                RIGHT,
                "A receipt is for the coin that was paid",
                "The answer to a repeated request is the first one.",
            ),
            always(SERVED, "Every customer gets a receipt within 2 s", "A lost message must not be a lost customer."),
            always(
                SMALL,
                "The till remembers no more requests than it has customers",
                "Memory that only grows ends in a crash.",
            ),
            Property {
                name: PAID,
                claim: "A coin is taken",
                why: "Otherwise a version that does nothing would pass.",
                kind: Kind::Sometimes,
            },
        ]
    }

    fn memory(&self) -> check::Memory<'_, Msg> {
        check::Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.changed().contains(&TILL) {
            self.look_into_the_till(world.synced(TILL), findings);
        }
        self.listen(world, findings);
    }
}
