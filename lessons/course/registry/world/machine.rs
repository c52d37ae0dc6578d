//! A machine, whose tenants come and go.

use super::*;

const MOVE: Span = Span::from_millis(300);

/// An address with one tenant after the other.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Machine {
    /// How often a tenant renews.
    every: Span,
    pub(super) tenant: Option<Instance>,
    /// How many renewals it stays.
    stays: u64,
}

impl Machine {
    /// An empty one, whose tenants renew as often as this.
    pub(super) fn new(every: Span) -> Self {
        Self { every, tenant: None, stays: 0 }
    }

    fn move_in(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Another);
        let (address, tenant) = (ctx.id(), ctx.disk().0);
        // Two machines are let to both services in turn.
        let service = if SHARED.contains(&address.0) && tenant % 2 == 0 { Service::Photos } else { Service::Payments };
        let instance = Instance { address, tenant, service };
        (self.tenant, self.stays) = (Some(instance), 4 + ctx.choose(16));
        ctx.send(REGISTRY, Msg::Renew(instance));
        ctx.arm(Alarm::Renew, Span::ZERO..=self.every);
    }
}

impl Actor<Msg> for Machine {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.move_in(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let (Msg::Call(op, service), Some(tenant)) = (message, self.tenant) {
            ctx.send(from, Msg::Answer(op, tenant.service == service));
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        let Some(tenant) = self.tenant else { return };
        if alarm == Alarm::MoveIn {
            return self.move_in(ctx);
        }
        if self.stays == 0 {
            // It says goodbye first, and answers calls while the news travels.
            ctx.send(REGISTRY, Msg::Goodbye(tenant));
            return ctx.arm(Alarm::MoveIn, MOVE);
        }
        self.stays -= 1;
        ctx.send(REGISTRY, Msg::Renew(tenant));
        ctx.arm(Alarm::Renew, self.every);
    }

    fn role(&self) -> &'static str {
        "machine"
    }

    fn show(&self, _: &Tenants) -> Vec<Line> {
        vec![Line::new("tenant", self.tenant.map_or_else(|| "none".to_owned(), |tenant| format!("{tenant:?}")))]
    }
}
