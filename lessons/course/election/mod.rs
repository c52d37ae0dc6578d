//! A payroll that five servers keep running, of which one leads and pays.
//!
//! The leader pays a salary every 20 ms, by way of a bank. When it falls silent, the others elect another one. Messages may be lost or
//! late, servers may crash, and a server that was paused does not know it. Who may lead, and whom the bank believes, is the lesson's
//! part, [`Election`].

mod cases;
mod mistakes;
mod reference;

pub use faultlab_core::engine::NodeId;

use crate::Lesson;
use crate::part::{REFERENCE, Version};
use crate::prelude::*;
use cases::cases;
use faultlab_check::{Findings, Kind, Memory, Monitor, Property};
use faultlab_core::actor::Line;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::{Outcome, RecordId};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

exercise! {
    /// Terms are numbered 1, 2, 3, .. Each begins with an election and has one leader or none.
    pub type Term = u64;

    /// What a server has promised. It is stored on disk, so it survives a crash.
    #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Promise {
        /// The latest term that the server knows.
        pub term: Term,
        /// The candidate that it voted for in that term.
        pub vote: Option<NodeId>,
    }

    /// What a server does when a candidate asks for its vote.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Act {
        /// Write this to disk. An answer after it waits until it is on disk. An answer before it does not wait.
        Keep(Promise),
        /// Answer the candidate: yes or no.
        Answer(bool),
    }

    /// The missing part.
    pub trait Election: Sync {
        /// This server has heard from no leader for too long and becomes a candidate. The returned promise is written to disk. Then the
        /// server asks all others for their votes in that term, and counts its own.
        fn on_silence(&self, me: NodeId, promise: Promise) -> Promise;

        /// A candidate asks for this server's vote in a term. Returns what to do, in this order.
        fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act>;

        /// Whether a candidate with this number of votes, including its own, becomes leader.
        fn wins(&self, votes: usize, servers: usize) -> bool;

        /// Whether the bank carries out a payment from the leader of `term`. The last payment came from the leader of `last`.
        fn pays(&self, last: Term, term: Term) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("election", &Payroll, &PART);

impl fmt::Debug for Promise {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let vote = self.vote.map_or("none".into(), name);
        write!(f, "term {}, vote for {vote}", self.term)
    }
}

/// What servers and bank say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A candidate asks for a vote in this term.
    AskVote(Term),
    /// Yes, in this term; or no, because the voter knows this term.
    Vote(Term, bool),
    /// The leader of this term is there.
    Lead(Term),
    /// The leader of this term has the bank pay a salary.
    Pay(Term),
}

/// A server's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Alarm {
    /// Nothing was heard of a leader for too long.
    Silence,
    /// The next salary is due.
    Payday,
}

/// What is on a disk: a server's promise, or the bank's books.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    promise: Promise,
    /// The term of the leader whose payment was carried out last.
    paid: Term,
    /// How many were.
    salaries: u64,
}

/// A change of the disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
    /// A server promises something.
    Promise(Promise),
    /// The bank has paid for the leader of this term.
    Paid(Term),
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match record {
            Record::Promise(promise) => self.promise = *promise,
            Record::Paid(term) => (self.paid, self.salaries) = (*term, self.salaries + 1),
        }
    }
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = ();
    type Ret = ();
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::AskVote(_) => "ask-vote",
            Self::Vote(..) => "vote",
            Self::Lead(_) => "lead",
            Self::Pay(_) => "pay",
        }
    }
}

/// What a server is just now.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Role {
    Follower,
    /// With the votes that it has.
    Candidate(BTreeSet<NodeId>),
    Leader(Term),
}

/// A server's name.
pub(crate) fn name(server: NodeId) -> String {
    format!("n{}", server.0 + 1)
}

const SERVERS: u32 = 5;
const PAYDAY: Span = Span::from_millis(20);

/// Leads, or follows the current leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    /// How many servers there are. The bank comes after them.
    servers: u32,
    version: Version,
    patience: SpanRange,
    role: Role,
}

impl Server {
    /// Makes a promise. In a new term, every server begins as a follower.
    fn promise(&mut self, promise: Promise, ctx: &mut Context<Msg>) {
        let before = ctx.disk().promise;
        if promise.term > before.term {
            self.role = Role::Follower;
            ctx.arm(Alarm::Silence, self.patience);
        }
        if promise != before {
            ctx.write(Record::Promise(promise));
        }
    }

    /// Hears of a term. If it is a later one, this server has promised nothing in it yet.
    fn learn(&mut self, term: Term, ctx: &mut Context<Msg>) {
        if term > ctx.disk().promise.term {
            self.promise(Promise { term, vote: None }, ctx);
        }
    }

    fn tell_others(&self, message: &Msg, ctx: &mut Context<Msg>) {
        let me = ctx.id();
        for other in (0..self.servers).map(NodeId).filter(|other| *other != me) {
            ctx.send(other, message.clone());
        }
    }

    fn lead(&mut self, ctx: &mut Context<Msg>) {
        ctx.note("elections", 1);
        self.role = Role::Leader(ctx.disk().promise.term);
        ctx.disarm(Alarm::Silence);
        self.pay(ctx);
    }

    /// The leader's work: it has a salary paid, and shows that it is there.
    fn pay(&mut self, ctx: &mut Context<Msg>) {
        let Role::Leader(term) = self.role else { return };
        self.tell_others(&Msg::Lead(term), ctx);
        ctx.send(NodeId(self.servers), Msg::Pay(term));
        ctx.arm(Alarm::Payday, PAYDAY);
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Silence, self.patience);
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        if alarm == Alarm::Payday {
            return self.pay(ctx);
        }
        ctx.note("candidacies", 1);
        let promise = PART.get(self.version).on_silence(ctx.id(), ctx.disk().promise);
        self.promise(promise, ctx);
        self.role = Role::Candidate(BTreeSet::from([ctx.id()]));
        self.tell_others(&Msg::AskVote(promise.term), ctx);
        ctx.arm(Alarm::Silence, self.patience);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let part = PART.get(self.version);
        let promise = ctx.disk().promise;
        match message {
            Msg::AskVote(term) => {
                for act in part.on_vote_request(promise, from, term) {
                    match act {
                        Act::Keep(promise) => self.promise(promise, ctx),
                        Act::Answer(true) => {
                            ctx.send(from, Msg::Vote(term, true));
                            ctx.arm(Alarm::Silence, self.patience);
                        }
                        Act::Answer(false) => ctx.send(from, Msg::Vote(promise.term, false)),
                    }
                }
            }
            Msg::Vote(term, true) => {
                if let Role::Candidate(votes) = &mut self.role
                    && term == promise.term
                {
                    votes.insert(from);
                    if part.wins(votes.len(), self.servers as usize) {
                        self.lead(ctx);
                    }
                }
            }
            Msg::Vote(term, false) => self.learn(term, ctx),
            Msg::Lead(term) if term >= promise.term => {
                self.learn(term, ctx);
                if !matches!(self.role, Role::Leader(_)) {
                    self.role = Role::Follower;
                    ctx.arm(Alarm::Silence, self.patience);
                }
            }
            Msg::Lead(_) | Msg::Pay(_) => {}
        }
    }

    fn role(&self) -> &'static str {
        match self.role {
            Role::Follower => "follower",
            Role::Candidate(_) => "candidate",
            Role::Leader(_) => "leader",
        }
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let mut lines = vec![Line::new("promise", format!("{:?}", disk.promise))];
        match &self.role {
            Role::Follower => {}
            Role::Candidate(votes) => {
                let votes: Vec<String> = votes.iter().copied().map(name).collect();
                lines.push(Line::new("votes", votes.join(" ")));
            }
            Role::Leader(term) => lines.push(Line::new("leads", format!("term {term}"))),
        }
        lines
    }
}

/// Pays salaries for the current leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Bank {
    version: Version,
}

impl Actor<Msg> for Bank {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Pay(term) = message else { return };
        if PART.get(self.version).pays(ctx.disk().paid, term) {
            ctx.write(Record::Paid(term));
        } else {
            ctx.note("refused", 1);
        }
    }

    fn role(&self) -> &'static str {
        "bank"
    }
}

/// `[config]`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// Whose version runs.
    pub version: String,
    /// How long a server waits for a sign of a leader before it stands for election; each draws its own time, each time anew.
    pub patience: SpanRange,
    /// How many servers there are: 3 to 5.
    pub servers: u32,
}

impl Default for Config {
    fn default() -> Self {
        let patience = SpanRange::new(Span::from_millis(150), Span::from_millis(300));
        Self { version: REFERENCE.to_owned(), patience, servers: SERVERS }
    }
}

/// There are no operations from outside.
struct Quiet;

impl workload::Workload<Msg> for Quiet {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<()> {
        None
    }

    fn outcome(&self, (): &()) -> Outcome {
        Outcome::Ok
    }
}

/// Five servers and a bank, as scenarios run them.
pub struct Payroll;

impl Pattern for Payroll {
    type Protocol = Msg;
    type Config = Config;
    type Load = NoSettings;

    const NAME: &'static str = "election";
    const ROLES: &'static [&'static str] = &["leader", "candidate", "follower"];
    const AIMS: &'static [&'static str] = &["leader"];

    fn problems(config: &Config, _: &NoSettings) -> Vec<SettingProblem> {
        let servers = SettingProblem::unless_within(["config", "servers"], config.servers.into(), 3, SERVERS.into());
        PART.problems(&config.version).into_iter().chain(servers).collect()
    }

    fn cluster(config: &Config, _: &NoSettings) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
        let mut cluster = Cluster::new();
        for server in (0..config.servers).map(NodeId) {
            cluster.server(
                name(server),
                Server { servers: config.servers, version, patience: config.patience, role: Role::Follower },
            );
        }
        cluster.bystander("bank", Bank { version });
        cluster
    }

    fn load(_: &Config, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Quiet), workload::Pace::Closed { think: Span::ZERO.into() })
    }

    fn monitors(_: &Config, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(Auditor::default())]
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "candidacies", about: "Times that a server stood for election" },
            Counter { name: "elections", about: "Elections with a winner" },
            Counter { name: "refused", about: "Payments that the bank refused" },
        ]
    }
}

/// Looks who leads, and for whom the bank pays.
#[derive(Clone, Default, Hash)]
struct Auditor {
    /// Who leads each term, and since which event.
    leaders: BTreeMap<Term, (NodeId, RecordId)>,
    /// The latest term for whose leader the bank has paid, and the event.
    paid: (Term, RecordId),
    /// How many salaries it has paid, and when the last one.
    salaries: u64,
    payday: Time,
}

const ONE: &str = "a-term-has-one-leader";
const FENCED: &str = "an-old-leader-pays-no-more";
const PAID: &str = "in-the-end-salaries-are-paid";

/// How long before the end of a run the last salary may have been paid.
const RECENT: Span = Span::from_secs(1);

impl Auditor {
    fn look_at_leader(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(Role::Leader(term)) = world.actor::<Server>(node).map(|server| &server.role) else { return };
        let (first, since) = *self.leaders.entry(*term).or_insert((node, world.last_record()));
        if first != node {
            let [second, first] = [node, first].map(|node| &world.info(node).name);
            findings.broken_against(ONE, since, format!("{second} leads term {term}, and so does {first}"));
        }
    }
}

impl Monitor<Msg> for Auditor {
    fn claims(&self) -> Vec<Property> {
        vec![
            Property {
                name: ONE,
                claim: "A term has at most one leader",
                why: "All other rules rely on it: the leader of the later term is the right one.",
                kind: Kind::Always,
            },
            Property {
                name: FENCED,
                claim: "Once a leader has paid, no earlier one does",
                why: "A leader that was paused does not know that it has been replaced.",
                kind: Kind::Always,
            },
            Property {
                name: PAID,
                claim: "When the run ends, salaries are being paid",
                why: "Otherwise servers that never elect a leader would pass.",
                kind: Kind::AtEnd,
            },
        ]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            self.look_at_leader(world, *node, findings);
        }
        let bank = NodeId(world.len() as u32 - 1);
        let Disk { paid, salaries, .. } = *world.node(bank).disk();
        if salaries > self.salaries {
            let (latest, since) = self.paid;
            if paid < latest {
                let said = format!("the leader of term {paid} pays, after that of term {latest} has");
                findings.broken_against(FENCED, since, said);
            } else if paid > latest {
                self.paid = (paid, world.last_record());
            }
            (self.salaries, self.payday) = (salaries, world.now());
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.payday + RECENT < world.now() {
            findings.broken(PAID, format!("the last salary was paid at {}", self.payday));
        }
    }
}
