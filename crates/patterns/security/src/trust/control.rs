//! The control plane: it gathers changes of roots and policy, and pushes them until every proxy has them.

use super::Config;
use super::message::{AUTHORITY, Bundle, Change, Disk, Msg, Roots, Timer, proxy};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct ControlPlane {
    config: Config,
    /// The newest roots that the authority has sent.
    roots: Roots,
    is_gathering: bool,
    /// The proxies that have not confirmed the last push.
    behind: OrderedSet<NodeId>,
}

impl ControlPlane {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), roots: Roots::default(), is_gathering: false, behind: OrderedSet::new() }
    }

    /// Something has changed. Only the first bundle does not wait for further changes.
    fn gather(&mut self, ctx: &mut Context<Msg>) {
        if ctx.disk().bundle.roots.version == 0 {
            self.publish(ctx);
        } else if !self.is_gathering {
            self.is_gathering = true;
            ctx.arm(Timer::Push, self.config.push_delay);
        }
    }

    fn publish(&mut self, ctx: &mut Context<Msg>) {
        self.is_gathering = false;
        let disk = ctx.disk();
        let bundle = Bundle { version: disk.bundle.version + 1, roots: self.roots.clone(), denied: disk.withdrawn };
        ctx.write(Change::Bundle(bundle));
        self.push_to_all(ctx);
    }

    fn push_to_all(&mut self, ctx: &mut Context<Msg>) {
        self.behind = (1..=self.config.proxies).map(proxy).collect();
        self.push(ctx);
    }

    fn push(&self, ctx: &mut Context<Msg>) {
        for proxy in self.behind.iter() {
            ctx.send(*proxy, Msg::Push(ctx.disk().bundle.clone()));
        }
        ctx.arm(Timer::Retry, self.config.retry);
    }

    /// Tells the authority when every proxy has its roots.
    fn report(&self, ctx: &mut Context<Msg>) {
        if self.behind.is_empty() {
            ctx.disarm(Timer::Retry);
            ctx.send(AUTHORITY, Msg::Distributed(ctx.disk().bundle.roots.clone()));
        }
    }
}

impl Actor<Msg> for ControlPlane {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        let disk = ctx.disk().clone();
        self.roots = disk.bundle.roots;
        if disk.bundle.version > 0 {
            self.push_to_all(ctx);
        }
        if disk.withdrawn != disk.bundle.denied {
            self.gather(ctx);
        }
        if let Some(after) = self.config.withdraw_at.filter(|_| disk.withdrawn.is_none()) {
            let installed = disk.installed.unwrap_or(ctx.clock());
            ctx.write(Change::Installed(installed));
            ctx.arm(Timer::Withdraw, (installed + after).since(ctx.clock()));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Distribute(roots) if roots.version > self.roots.version => {
                self.roots = roots;
                self.gather(ctx);
            }
            Msg::Distribute(_) => self.report(ctx),
            Msg::Ack(version) if version == ctx.disk().bundle.version && self.behind.contains(&from) => {
                self.behind.remove(&from);
                self.report(ctx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Push => self.publish(ctx),
            Timer::Withdraw => {
                ctx.write(Change::Withdrawn(proxy(1)));
                self.gather(ctx);
            }
            _ => self.push(ctx),
        }
    }

    fn role(&self) -> &'static str {
        "control"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        vec![
            Line::new("bundle", disk.bundle.version.to_string()),
            super::roots_line(&disk.bundle.roots),
            Line::new("proxies behind", self.behind.len().to_string()),
        ]
    }
}
