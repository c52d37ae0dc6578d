//! A server: leads, or copies the log of the leader.

use super::*;

/// How often a leader speaks.
const SPEAK: Span = Span::from_millis(20);

/// What a server is just now.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Role {
    Follower,
    /// With the votes that it has.
    Candidate(OrderedSet<NodeId>),
    Leader(Leader),
}

/// What only a leader knows.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Leader {
    /// How many entries of each server's log agree with its own, as far as that is known.
    agreed: Vec<usize>,
    /// How many entries it takes each server to have: what it sends next begins there.
    next: Vec<usize>,
    /// Who waits for which command.
    waiting: OrderedMap<u64, NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    election: Version,
    append: Version,
    commit: Version,
    patience: SpanRange,
    batch: usize,
    servers: u32,
    role: Role,
    /// How many entries it knows to be committed.
    committed: usize,
}

impl Disk {
    fn term(&self) -> Term {
        self.promise.term
    }

    fn end(&self) -> End {
        End { term: self.log.last().map_or(0, |entry| entry.term), entries: self.log.len() }
    }
}

impl Server {
    pub(super) fn new(config: &Config) -> Self {
        let [election, append, commit] = config.versions();
        let (patience, batch) = (config.patience, config.batch as usize);
        Self { election, append, commit, patience, batch, servers: config.servers, role: Role::Follower, committed: 0 }
    }

    pub(super) fn committed(&self) -> usize {
        self.committed
    }

    /// Hears of a term. If it is a later one, this server is nothing in it yet and has its vote.
    fn learn(&mut self, term: Term, ctx: &mut Context<Msg>) {
        if term > ctx.disk().term() {
            ctx.write(Record::Promise(Promise { term, vote: None }));
            if matches!(self.role, Role::Leader(_)) {
                ctx.arm(Alarm::Silence, self.patience);
            }
            self.role = Role::Follower;
        }
    }

    /// Writes what has changed in the log.
    fn keep(log: &[Entry], ctx: &mut Context<Msg>) {
        let old = &ctx.disk().log;
        let same = old.iter().zip(log).take_while(|(old, new)| old == new).count();
        if same < old.len() || same < log.len() {
            ctx.write(Record::Log(same, log[same..].to_vec()));
        }
    }

    fn stand(&mut self, ctx: &mut Context<Msg>) {
        let me = ctx.id();
        let promise = election::PART.get(self.election).on_silence(me, ctx.disk().promise);
        let term = promise.term;
        ctx.write(Record::Promise(promise));
        self.role = Role::Candidate(OrderedSet::from([me]));
        for other in (0..self.servers).map(NodeId).filter(|other| *other != me) {
            ctx.send(other, Msg::AskVote(term, ctx.disk().end()));
        }
        ctx.arm(Alarm::Silence, self.patience);
    }

    /// A candidate whose log lacks something that may be committed gets no vote. About the others the part decides.
    fn on_ask_vote(&mut self, from: NodeId, term: Term, end: End, ctx: &mut Context<Msg>) {
        let promise = ctx.disk().promise;
        if end < ctx.disk().end() {
            return ctx.send(from, Msg::Vote(promise.term, false));
        }
        for act in election::PART.get(self.election).on_vote_request(promise, from, term) {
            match act {
                election::Act::Keep(kept) if kept == ctx.disk().promise => {}
                election::Act::Keep(kept) => ctx.write(Record::Promise(kept)),
                election::Act::Answer(yes) => {
                    if yes {
                        ctx.arm(Alarm::Silence, self.patience);
                    }
                    ctx.send(from, Msg::Vote(promise.term, yes));
                }
            }
        }
    }

    /// Begins to lead: says so, and then puts an entry of its own term into its log.
    fn lead(&mut self, ctx: &mut Context<Msg>) {
        ctx.count(ELECTIONS, 1);
        let next = vec![ctx.disk().log.len(); self.servers as usize];
        self.role = Role::Leader(Leader { agreed: vec![0; next.len()], next, waiting: OrderedMap::new() });
        ctx.disarm(Alarm::Silence);
        self.speak(ctx);
        self.add(0, ctx);
    }

    /// Puts a command at the end of the leader's log.
    fn add(&mut self, command: u64, ctx: &mut Context<Msg>) {
        let Role::Leader(leader) = &mut self.role else { return };
        ctx.count(ENTRIES, 1);
        let (end, term) = (ctx.disk().log.len(), ctx.disk().term());
        ctx.write(Record::Log(end, vec![Entry { term, command }]));
        leader.agreed[ctx.id().index()] = end + 1;
    }

    /// Sends each server the entries that it has not confirmed.
    fn speak(&mut self, ctx: &mut Context<Msg>) {
        let (me, term) = (ctx.id(), ctx.disk().term());
        let Role::Leader(leader) = &self.role else { return };
        ctx.count(ROUNDS, ctx.disk().log.len().saturating_sub(self.committed) as u64);
        for other in (0..self.servers).map(NodeId).filter(|other| *other != me) {
            let before = leader.next[other.index()];
            let log = &ctx.disk().log;
            let entries: Vec<Entry> = log[before..].iter().take(self.batch).copied().collect();
            let before_term = before.checked_sub(1).map_or(0, |last| log[last].term);
            ctx.count(COPIES, entries.len() as u64);
            ctx.send(other, Msg::Append(term, self.committed, append::Entries { before, before_term, entries }));
        }
        ctx.arm(Alarm::Speak, SPEAK);
    }

    fn on_append(&mut self, leader: NodeId, committed: usize, entries: &append::Entries, ctx: &mut Context<Msg>) {
        self.role = Role::Follower;
        ctx.arm(Alarm::Silence, self.patience);
        let mut log = ctx.disk().log.clone();
        let agreed = append::PART.get(self.append).on_append(&mut log, entries);
        Self::keep(&log, ctx);
        if let Some(agreed) = agreed {
            self.committed = commit::PART.get(self.commit).on_told(self.committed, committed, agreed);
        }
        ctx.send(leader, Msg::Appended(ctx.disk().term(), agreed.ok_or(log.len())));
    }

    fn on_appended(&mut self, from: NodeId, agreed: Result<usize, usize>, ctx: &mut Context<Msg>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let (known, next) = (&mut leader.agreed[from.index()], &mut leader.next[from.index()]);
        match agreed {
            Ok(agreed) => {
                // No log agrees further with this one than this one goes.
                *known = agreed.min(ctx.disk().log.len()).max(*known);
                *next = *known;
            }
            // Its log is another one there, or too short: try further back.
            Err(length) => *next = next.saturating_sub(1).min(length).max(*known),
        }
        let (term, log) = (ctx.disk().term(), &ctx.disk().log);
        let committed = commit::PART.get(self.commit).on_confirmed(self.committed, term, log, &leader.agreed);
        let done: Vec<Entry> = log.get(self.committed..committed).unwrap_or_default().to_vec();
        self.committed = committed;
        ctx.count(COMMITTED, done.len() as u64);
        for Entry { command, .. } in done {
            if let Some(client) = leader.waiting.remove(&command) {
                ctx.send(client, Msg::Done(command));
            }
        }
    }

    /// A client wants something done, perhaps not for the first time.
    fn on_command(&mut self, client: NodeId, command: u64, ctx: &mut Context<Msg>) {
        let Role::Leader(leader) = &mut self.role else { return };
        match ctx.disk().log.iter().position(|entry| entry.command == command) {
            Some(place) if place < self.committed => ctx.send(client, Msg::Done(command)),
            Some(_) => drop(leader.waiting.insert(command, client)),
            None => {
                leader.waiting.insert(command, client);
                self.add(command, ctx);
            }
        }
    }
}

impl Server {
    /// The log as text. What matters in a long one lies around the last committed entry, and at the end.
    fn log(&self, log: &[Entry]) -> String {
        const AROUND: usize = 3;
        let from = self.committed.min(log.len()).saturating_sub(AROUND);
        if from < 2 {
            return format!("{:?}", Short(log));
        }
        format!("{from} entries, then {:?}", Short(&log[from..]))
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Silence, self.patience);
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        match alarm {
            Alarm::Silence => self.stand(ctx),
            Alarm::Speak => self.speak(ctx),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::AskVote(term, _) | Msg::Vote(term, _) | Msg::Append(term, ..) | Msg::Appended(term, _) = message {
            self.learn(term, ctx);
        }
        let current = ctx.disk().term();
        match message {
            Msg::AskVote(term, end) => self.on_ask_vote(from, term, end, ctx),
            Msg::Vote(term, true) if term == current => {
                if let Role::Candidate(votes) = &mut self.role {
                    votes.insert(from);
                    if election::PART.get(self.election).wins(votes.len(), self.servers as usize) {
                        self.lead(ctx);
                    }
                }
            }
            Msg::Append(term, committed, entries) if term == current => {
                self.on_append(from, committed, &entries, ctx);
            }
            // A leader of an earlier term learns the present one.
            Msg::Append(..) => ctx.send(from, Msg::Vote(current, false)),
            Msg::Appended(term, agreed) if term == current => self.on_appended(from, agreed, ctx),
            Msg::Command(command) => self.on_command(from, command, ctx),
            Msg::Vote(..) | Msg::Appended(..) | Msg::Done(_) => {}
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
        vec![
            Line::new("promise", format!("{:?}", disk.promise)),
            Line::new("log", self.log(&disk.log)),
            Line::new("committed", self.committed.to_string()),
        ]
    }
}
