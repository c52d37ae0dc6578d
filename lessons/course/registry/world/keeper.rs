//! The registry: it keeps the list, and sends each change to all shops.

use super::*;

pub(super) const LOOK: Span = Span::from_millis(50);

/// Keeps the list.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Registry {
    version: Version,
    length: Span,
    pub(super) leases: Vec<Lease>,
    pub(super) changes: Vec<Change>,
    /// Whom it struck off, after how long a silence.
    pub(super) struck_off: Vec<(Instance, Span)>,
}

impl Registry {
    pub(super) fn new(version: Version, length: Span) -> Self {
        Self { version, length, leases: Vec::new(), changes: Vec::new(), struck_off: Vec::new() }
    }

    fn change(&mut self, change: Change, ctx: &mut Context<Msg>) {
        self.changes.push(change);
        self.tell(ctx);
    }

    /// Sends the last change to all shops.
    fn tell(&self, ctx: &mut Context<Msg>) {
        if let Some(change) = self.changes.last() {
            SHOPS.for_each(|shop| ctx.send(NodeId(shop), Msg::Changed(self.changes.len() as u64, *change)));
        }
    }

    fn remove(&mut self, instance: Instance, ctx: &mut Context<Msg>) {
        let before = self.leases.len();
        self.leases.retain(|lease| lease.instance != instance);
        if self.leases.len() < before {
            self.change(Change::Left(instance), ctx);
        }
    }
}

impl Actor<Msg> for Registry {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Look, LOOK);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let renewed = crate::bridge::rounded(ctx.clock());
        match message {
            Msg::Renew(instance) => match self.leases.iter_mut().find(|lease| lease.instance == instance) {
                Some(lease) => lease.renewed = renewed,
                None => {
                    self.leases.push(Lease { instance, renewed });
                    self.change(Change::Joined(instance), ctx);
                }
            },
            Msg::Goodbye(instance) => self.remove(instance, ctx),
            Msg::AskForAll => {
                ctx.count(LISTS, 1);
                let list = self.leases.iter().map(|lease| lease.instance).collect();
                ctx.send(from, Msg::List(self.changes.len() as u64, list));
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Alarm, ctx: &mut Context<Msg>) {
        let now = crate::bridge::rounded(ctx.clock());
        for instance in PART.get(self.version).expire(&self.leases, self.length, now) {
            if let Some(lease) = self.leases.iter().find(|lease| lease.instance == instance) {
                ctx.count(STRUCK_OFF, 1);
                self.struck_off.push((instance, now.since(lease.renewed)));
                self.remove(instance, ctx);
            }
        }
        self.tell(ctx);
        ctx.arm(Alarm::Look, LOOK);
    }

    fn role(&self) -> &'static str {
        "registry"
    }

    fn show(&self, _: &Tenants) -> Vec<Line> {
        let lease = |lease: &Lease| Line::new(format!("{:?}", lease.instance), format!("heard at {}", lease.renewed));
        [Line::new("changes", self.changes.len().to_string())]
            .into_iter()
            .chain(self.leases.iter().map(lease))
            .collect()
    }
}
