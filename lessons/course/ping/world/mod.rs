//! The till and its customers.

mod watch;

use super::*;

counters! {
    /// Requests that a client sent again
    ASKED_AGAIN = "asked_again";
    /// Receipts that the till sent again
    REPEATED = "repeated";
    /// Requests that the till left alone
    IGNORED = "ignored";
}

/// What client and till say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// A client hands over a coin.
    Request(Request),
    /// The till has it: request number, and the how-manieth coin it was.
    Receipt(u64, u64),
}

/// A client's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
    /// No receipt for a while.
    Silence,
    /// No receipt for so long that the customer leaves.
    Leave,
}

/// What is on the till's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    coins: Vec<u64>,
    memory: Memory,
}

/// A coin, and what is remembered with it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Taken(u64, Memory);

impl Durable for Disk {
    type Write = Taken;

    fn apply(&mut self, Taken(coin, memory): &Taken) {
        self.coins.push(*coin);
        self.memory = memory.clone();
    }
}

/// A coin to hand over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Pay(u64);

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
                ctx.count(REPEATED, 1);
                ctx.send(client, Msg::Receipt(request.number, receipt));
            }
            Decision::Ignore => ctx.count(IGNORED, 1),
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
            ctx.count(ASKED_AGAIN, 1);
            ctx.send(self.till, Msg::Request(request));
        }
        ctx.arm(Alarm::Silence, SILENCE);
    }

    fn role(&self) -> &'static str {
        "client"
    }
}

/// The till and three customers, as scenarios run them.
pub(super) struct Till;

/// The till; servers come first.
const TILL: NodeId = NodeId(0);
pub(super) const CLIENTS: u32 = 3;

impl Small for Till {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "ping";
    const ROLES: &'static [&'static str] = &["till"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        cluster.server("till", Server { version });
        for number in 1..=CLIENTS {
            cluster.client(format!("c{number}"), Client { version, till: TILL, number: 0, open: None });
        }
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        vec![watch::Books::default().boxed()]
    }

    fn pace(_: &Plain) -> Pace {
        Pace::Closed { think: (Span::ZERO..=Span::from_millis(20)).into() }
    }

    fn ask(_: &Plain, _: &NoSettings, turn: Turn) -> Option<Pay> {
        Some(Pay(turn.number * 100 + turn.client + 1))
    }

    fn outcome(receipt: &Receipt) -> Outcome {
        if receipt.is_some() { Outcome::Ok } else { Outcome::Unknown }
    }
}
