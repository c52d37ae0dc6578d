//! A gateway: it turns a visit into calls, and sends each to a server until it succeeds or the policies give up.

use super::fleet::Servers;
use super::policy::Policies;
use super::*;

/// The most attempts of a call, whatever the policies say.
const ATTEMPTS: u32 = 10;

/// The bound of the random numbers that policies get.
const RANDOM: u64 = 1 << 31;

/// A caller who waits for a page.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Page {
    /// The operation of a customer; none for a bot.
    op: Option<OpId>,
    /// How many calls have yet to succeed.
    missing: u64,
}

/// A call that has not ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Call {
    page: u64,
    /// The last attempt.
    request: Request,
    tried: Vec<usize>,
    /// The attempts without an answer, each with its server and the time at which it was sent.
    open: Vec<(Request, usize, Millis)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Gateway {
    config: Config,
    policies: Policies,
    servers: Servers,
    /// How many calls there were.
    count: u64,
    /// The server that was picked last.
    last: usize,
    /// How many requests each bot has sent.
    bots: Vec<u64>,
    /// By the number of their first call.
    pages: OrderedMap<u64, Page>,
    calls: OrderedMap<u64, Call>,
    /// The pages of the last customers, as long as none of them was served.
    pub(super) unserved: Vec<u64>,
}

impl Gateway {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            policies: config.plug(),
            servers: Servers::new(config),
            count: 0,
            last: 0,
            bots: vec![0; config.bots.len()],
            pages: OrderedMap::new(),
            calls: OrderedMap::new(),
            unserved: Vec::new(),
        }
    }

    fn new_request(&mut self, caller: u64, ctx: &mut Context<Msg>) -> Request {
        self.count += 1;
        // The last digit is that of the gateway. Large numbers keep stories from mistaking a caller for a request.
        let id = (self.count + 1000) * 10 + u64::from(ctx.id().0) - self.config.servers + 1;
        let arrived = clock(ctx.clock());
        let deadline = arrived + millis(self.config.patience);
        Request { id, attempt: 0, caller, arrived, deadline, broken: happens(self.config.broken, ctx) }
    }

    /// A caller wants a page. The error says how long to wait.
    fn visit(&mut self, caller: u64, op: Option<OpId>, ctx: &mut Context<Msg>) -> Result<(), Millis> {
        let first = self.new_request(caller, ctx);
        if let Err(wait) = self.policies.iter_mut().try_for_each(|policy| policy.admit(&first, first.arrived)) {
            ctx.count(if op.is_some() { LIMITED } else { BOTS_LIMITED }, 1);
            if let Some(op) = op {
                self.unserved.push(first.id);
                ctx.reply(op, false);
            }
            return Err(wait);
        }
        self.pages.insert(first.id, Page { op, missing: self.config.fanout });
        ctx.arm(Timer::Deadline(first.id), self.config.patience);
        for part in 0..self.config.fanout {
            let request = if part == 0 { first } else { self.new_request(caller, ctx) };
            self.calls.insert(request.id, Call { page: first.id, request, tried: Vec::new(), open: Vec::new() });
            self.send(request.id, ctx);
        }
        Ok(())
    }

    fn bot_calls(&mut self, number: usize, ctx: &mut Context<Msg>) {
        let bot = self.config.bots[number];
        let mut pause = Span::from_secs(self.config.gateways) / bot.rate;
        let admitted = self.visit(Request::BOTS + number as u64, None, ctx);
        if let (Err(wait), true) = (admitted, bot.polite) {
            pause = pause.max(span(wait));
        }
        self.bots[number] += 1;
        if bot.requests.is_none_or(|requests| self.bots[number] < requests) {
            ctx.arm(Timer::Bot(number), pause);
        }
    }

    /// The server for an attempt, if the policies leave one.
    fn choose(&mut self, request: &Request, tried: &[usize], ctx: &mut Context<Msg>) -> Option<usize> {
        let now = clock(ctx.clock());
        let mut servers = self.servers.endpoints(tried);
        self.policies.iter_mut().for_each(|policy| policy.filter(&mut servers, now));
        while !servers.is_empty() {
            let random = ctx.choose(RANDOM);
            let picked = self.policies.iter_mut().find_map(|policy| policy.pick(request, &servers, now, random));
            let turn = |place: &usize| (servers[*place].tried, servers[*place].server <= self.last);
            let place = picked.or_else(|| (0..servers.len()).min_by_key(turn))?;
            let server = servers.get(place)?.server;
            if self.policies.iter_mut().all(|policy| policy.may_send(request, server, now)) {
                self.last = server;
                return Some(server);
            }
            servers.remove(place);
        }
        None
    }

    /// Sends the next attempt of a call. Returns whether a server got it.
    fn send(&mut self, id: u64, ctx: &mut Context<Msg>) -> bool {
        let Some(mut call) = self.calls.remove(&id) else { return false };
        let request = Request { attempt: call.request.attempt + 1, ..call.request };
        let Some(server) = self.choose(&request, &call.tried, ctx) else {
            ctx.count(NOT_SENT, 1);
            if call.open.is_empty() {
                self.answer(call.page, false, ctx);
            } else {
                self.calls.insert(id, call);
            }
            return false;
        };
        let now = clock(ctx.clock());
        call.request = request;
        call.tried.push(server);
        call.open.push((request, server, now));
        self.calls.insert(id, call);
        self.servers.on_send(server);
        self.policies.iter_mut().for_each(|policy| policy.on_send(&request, server, now));
        ctx.count(SENT, 1);
        ctx.send(NodeId(server as u32), Msg::Call(request));
        let timeout = self.policies.iter_mut().find_map(|policy| policy.timeout(&request, now));
        ctx.arm(Timer::Timeout(request), timeout.map_or(self.config.timeout, span));
        if request.attempt < ATTEMPTS
            && let Some(delay) = self.policies.iter_mut().find_map(|policy| policy.hedge_after(&request, now))
        {
            ctx.arm(Timer::Hedge(id), span(delay));
        }
        true
    }

    fn hedge(&mut self, id: u64, ctx: &mut Context<Msg>) {
        let Some(call) = self.calls.get(&id) else { return };
        let now = clock(ctx.clock());
        if self.policies.iter_mut().all(|policy| policy.may_hedge(&call.request, now)) && self.send(id, ctx) {
            ctx.count(HEDGES, 1);
        }
    }

    /// An attempt has ended. Answers to attempts that ended before are ignored.
    fn ended(&mut self, request: Request, status: Status, ctx: &mut Context<Msg>) {
        let Some(call) = self.calls.get_mut(&request.id) else { return };
        let Some(place) = call.open.iter().position(|(open, ..)| *open == request) else { return };
        let attempt = call.open.remove(place);
        let losers = if status == Status::Ok { std::mem::take(&mut call.open) } else { Vec::new() };
        let (page, last, waits) = (call.page, call.request, !call.open.is_empty());
        self.report(attempt, status, ctx);
        for loser @ (request, server, _) in losers {
            ctx.send(NodeId(server as u32), Msg::Cancel(request));
            self.report(loser, Status::Cancelled, ctx);
        }
        if waits {
            return;
        }
        ctx.disarm(Timer::Hedge(request.id));
        if status != Status::Ok
            && let Some(pause) = self.retry(&last, status, ctx)
        {
            return ctx.arm(Timer::Retry(request.id), span(pause));
        }
        self.calls.remove(&request.id);
        self.answer(page, status == Status::Ok, ctx);
    }

    /// Tells the policies how an attempt ended.
    fn report(&mut self, (request, server, sent): (Request, usize, Millis), status: Status, ctx: &mut Context<Msg>) {
        let now = clock(ctx.clock());
        match status {
            Status::Timeout => ctx.count(TIMEOUTS, 1),
            Status::Error => ctx.count(ERRORS, 1),
            _ => {}
        }
        ctx.disarm(Timer::Timeout(request));
        self.servers.on_result(server);
        self.policies.iter_mut().for_each(|policy| policy.on_result(&request, server, status, now - sent, now));
    }

    /// The pause before the next attempt of a call that has failed; none if there is no next one.
    fn retry(&mut self, request: &Request, status: Status, ctx: &mut Context<Msg>) -> Option<Millis> {
        let now = clock(ctx.clock());
        let random = ctx.choose(RANDOM);
        let default = if request.attempt < self.config.attempts { Retry::After(0) } else { Retry::Never };
        let decided = self.policies.iter_mut().find_map(|policy| policy.retry(request, status, now, random));
        let Retry::After(pause) = decided.unwrap_or(default) else { return None };
        let allowed = request.attempt < ATTEMPTS && self.policies.iter_mut().all(|it| it.may_retry(request, now));
        allowed.then_some(pause)
    }

    /// A call of a page has ended, or the deadline is over. The first failure or the last success ends the visit.
    fn answer(&mut self, id: u64, ok: bool, ctx: &mut Context<Msg>) {
        let Some(page) = self.pages.get_mut(&id) else { return };
        page.missing -= 1;
        if ok && page.missing > 0 {
            return;
        }
        let op = page.op;
        self.pages.remove(&id);
        ctx.disarm(Timer::Deadline(id));
        match (op, ok) {
            (None, true) => ctx.count(BOTS_SERVED, 1),
            (None, false) => {}
            (Some(op), true) => {
                self.unserved.clear();
                ctx.count(SERVED, 1);
                ctx.reply(op, true);
            }
            (Some(op), false) => {
                self.unserved.push(id);
                ctx.count(FAILED, 1);
                ctx.reply(op, false);
            }
        }
    }
}

impl Actor<Msg> for Gateway {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        for (number, bot) in self.config.bots.iter().enumerate() {
            ctx.arm(Timer::Bot(number), bot.from);
        }
        for (timer, period) in [(Timer::Probe, self.config.probe), (Timer::Tick, self.config.tick)] {
            if let Some(period) = period {
                ctx.arm(timer, period);
            }
        }
    }

    fn on_op(&mut self, op: OpId, visit: Visit, ctx: &mut Context<Msg>) {
        // A customer who is not admitted does not come back.
        let _ = self.visit(visit.customer, Some(op), ctx);
    }

    fn on_message(&mut self, server: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Reply(request, status) => self.ended(request, status, ctx),
            Msg::Health(round, ok) => {
                self.servers.on_health(server.index(), round, ok, &mut self.policies, clock(ctx.clock()));
            }
            Msg::Call(_) | Msg::Cancel(_) | Msg::Probe(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Bot(number) => self.bot_calls(number, ctx),
            Timer::Deadline(page) => self.answer(page, false, ctx),
            Timer::Timeout(request) => self.ended(request, Status::Timeout, ctx),
            Timer::Retry(id) => {
                if self.send(id, ctx) {
                    ctx.count(RETRIES, 1);
                }
            }
            Timer::Hedge(id) => self.hedge(id, ctx),
            Timer::Probe => {
                self.servers.probe(&mut self.policies, ctx);
                ctx.arm(timer, self.config.probe.unwrap_or_default());
            }
            Timer::Tick => {
                self.servers.scale(&self.config, &mut self.policies, ctx);
                ctx.arm(timer, self.config.tick.unwrap_or_default());
            }
            Timer::Started(server) => self.servers.on_started(server),
            Timer::Work(_) => {}
        }
    }

    fn role(&self) -> &'static str {
        "gateway"
    }

    fn show(&self, (): &()) -> Vec<Line> {
        [self.servers.show()].into_iter().chain(self.policies.iter().flat_map(|policy| policy.show())).collect()
    }
}
