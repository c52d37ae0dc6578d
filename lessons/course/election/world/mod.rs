//! The servers and the bank.

mod watch;

use super::*;

counters! {
    /// Times that a server stood for election
    CANDIDACIES = "candidacies";
    /// Elections with a winner
    ELECTIONS = "elections";
    /// Payments that the bank refused
    REFUSED = "refused";
}

/// What servers and bank say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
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
pub(crate) enum Alarm {
    /// Nothing was heard of a leader for too long.
    Silence,
    /// The next salary is due.
    Payday,
}

/// What is on a disk: a server's promise, or the bank's books.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    promise: Promise,
    /// The term of the leader whose payment was carried out last.
    paid: Term,
    /// How many were.
    salaries: u64,
}

/// A change of the disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Record {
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
    Candidate(OrderedSet<NodeId>),
    Leader(Term),
}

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
        ctx.count(ELECTIONS, 1);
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
        ctx.count(CANDIDACIES, 1);
        let promise = PART.get(self.version).on_silence(ctx.id(), ctx.disk().promise);
        self.promise(promise, ctx);
        self.role = Role::Candidate(OrderedSet::from([ctx.id()]));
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
            ctx.count(REFUSED, 1);
        }
    }

    fn role(&self) -> &'static str {
        "bank"
    }
}

settings! {
    /// `[config]`.
    pub(super) struct Config in "config" {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
        /// How long a server waits for a sign of a leader before it stands for election; each draws its own time, each time anew.
        patience: SpanRange = SpanRange::new(Span::from_millis(150), Span::from_millis(300));
        /// How many servers there are.
        servers: u32 = 5, from 3, to 5;
    }
}

/// Five servers and a bank, as scenarios run them.
pub(super) struct Payroll;

impl Small for Payroll {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "election";
    const ROLES: &'static [&'static str] = &["leader", "candidate", "follower"];
    const AIMS: &'static [&'static str] = &["leader"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Config) -> Vec<SettingProblem> {
        [PART.problems(&config.version), config.problems()].concat()
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let server = Server { servers: config.servers, version, patience: config.patience, role: Role::Follower };
        let mut cluster = Cluster::new();
        for id in (0..config.servers).map(NodeId) {
            cluster.server(name(id), server.clone());
        }
        cluster.bystander("bank", Bank { version });
        cluster
    }

    fn monitors(_: &Config) -> Vec<AnyMonitor> {
        vec![watch::Auditor::default().boxed()]
    }
}
