//! The lock service, and the storage that the lock guards.

use super::message::{Change, Disk, Msg, Timer, Token};
use super::{Bug, Config, GRANTS, REJECTIONS};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// Grants the lock to one client at a time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockService {
    config: Config,
    state: State,
    /// The last token, counted in memory only: see [`Bug::TokenInMemory`].
    counted: Token,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum State {
    Free,
    Held {
        client: NodeId,
        op: OpId,
        token: Token,
    },
    /// A lease may be running that the service does not remember, or the lock rests for a while after one.
    Closed,
}

impl LockService {
    /// A service that has granted nothing yet.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), state: State::Free, counted: 0 }
    }

    pub(super) fn lease(&self) -> Span {
        self.config.lease
    }

    pub(super) fn state(&self) -> State {
        self.state
    }

    /// Who holds the lock, and for which operation.
    pub(super) fn holder(&self) -> Option<(NodeId, OpId)> {
        if let State::Held { client, op, .. } = self.state { Some((client, op)) } else { None }
    }

    fn grant(&mut self, client: NodeId, op: OpId, sent: LocalTime, ctx: &mut Context<Msg>) {
        self.counted += 1;
        let token = if self.config.has(Bug::TokenInMemory) { self.counted } else { ctx.disk().granted + 1 };
        ctx.count(GRANTS, 1);
        // The token is durable before the client gets it, so a restart cannot grant it again.
        ctx.write(Change::Grant(token));
        self.state = State::Held { client, op, token };
        self.send_lease(client, op, sent, token, ctx);
    }

    fn send_lease(&self, client: NodeId, op: OpId, sent: LocalTime, token: Token, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Expire, self.config.lease);
        ctx.send(client, Msg::Granted(op, sent, token));
    }
}

impl Actor<Msg> for LockService {
    /// After a crash a client may still hold a lease, so none is granted until it must be over.
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if ctx.disk().granted > 0 && !self.config.has(Bug::GrantAfterRestart) {
            self.state = State::Closed;
            ctx.arm(Timer::Expire, self.config.lease);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match (message, self.state) {
            (Msg::Acquire(op, sent), State::Free) => self.grant(from, op, sent, ctx),
            // A renewal, or a repeated request: the holder keeps its token.
            (Msg::Acquire(op, sent), State::Held { client, op: held, token }) if (client, held) == (from, op) => {
                self.send_lease(from, op, sent, token, ctx);
            }
            (Msg::Release(token), State::Held { token: held, .. })
                if token == held || self.config.has(Bug::ReleaseAny) =>
            {
                ctx.disarm(Timer::Expire);
                self.state = State::Free;
            }
            // Another client holds the lock, or a release comes late.
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        self.state = match self.state {
            // The holder did not release the lock, so its requests may still be in flight.
            State::Held { .. } if !self.config.lock_delay.is_zero() => {
                ctx.arm(Timer::Expire, self.config.lock_delay);
                State::Closed
            }
            _ => State::Free,
        };
    }

    fn role(&self) -> &'static str {
        "lock"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let state = match self.state {
            State::Free => "free".to_owned(),
            State::Held { client, token, .. } => format!("held by {client} with token {token}"),
            State::Closed => "closed until earlier leases are over".to_owned(),
        };
        vec![Line::new("lock", state), Line::new("last token", disk.granted.to_string())]
    }
}

/// Keeps the number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Storage {
    config: Config,
}

impl Storage {
    /// A storage whose number is 0.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone() }
    }
}

impl Actor<Msg> for Storage {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let (Msg::Read(token) | Msg::Write(token, _)) = message else { return };
        let is_write = matches!(message, Msg::Write(..));
        let checks = self.config.fencing && (is_write || !self.config.has(Bug::ReadsUnchecked));
        if checks && token < ctx.disk().fence {
            ctx.count(REJECTIONS, 1);
            return ctx.send(from, Msg::Rejected(token));
        }
        // A read raises the fence too. Otherwise a late write of the previous holder could change what was read.
        if checks && token > ctx.disk().fence {
            ctx.write(Change::Fence(token));
        }
        match message {
            // A repeated request, or a late copy of one: each grant writes once.
            Msg::Write(..) if ctx.disk().writer == token => ctx.send(from, Msg::Written(token)),
            Msg::Write(_, number) => {
                ctx.write(Change::Number(token, number));
                ctx.send(from, Msg::Written(token));
            }
            _ => ctx.send(from, Msg::Value(token, ctx.disk().number)),
        }
    }

    fn role(&self) -> &'static str {
        "storage"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let lines = [("number", disk.number), ("writes", disk.writes), ("largest token seen", disk.fence)];
        lines.map(|(label, value)| Line::new(label, value.to_string())).to_vec()
    }
}
