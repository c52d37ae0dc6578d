//! The picture: roots and certificates as bars over time, with the calls that failed.

use super::message::{AUTHORITY, Answer, Certificate, Msg, Refusal, proxy};
use super::proxy::Proxy;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Point, Shape, seconds};

/// How many roots and proxies fit.
const ROOTS: usize = 6;
const PROXIES: usize = 16;

/// When a node held a certificate, in seconds of the run.
struct Held {
    certificate: Certificate,
    from: f64,
    expires: f64,
    /// When the node replaced or lost it.
    until: Option<f64>,
}

impl Held {
    fn new(certificate: Certificate, world: &World<Msg>) -> Self {
        let from = seconds(world.now());
        let left = certificate.not_after.since(world.local_clock(AUTHORITY));
        Self { certificate, from, expires: seconds(world.now() + left), until: None }
    }

    fn ink(&self) -> Ink {
        Ink::Series(self.certificate.root as usize - 1)
    }
}

/// Notes every change of a certificate.
#[derive(Default)]
pub(super) struct Painter {
    roots: OrderedMap<u32, Held>,
    /// The roots that have signed, and the certificates of each proxy.
    held: OrderedMap<NodeId, Vec<Held>>,
    failed: Vec<Point>,
    denied: Vec<Point>,
}

impl Painter {
    fn hold(&mut self, node: NodeId, certificate: Option<Certificate>, world: &World<Msg>) {
        let held = self.held.entry(node).or_default();
        let current = held.last_mut().filter(|last| last.until.is_none());
        if current.as_ref().map(|current| current.certificate) != certificate {
            if let Some(current) = current {
                current.until = Some(seconds(world.now()));
            }
            held.extend(certificate.map(|certificate| Held::new(certificate, world)));
        }
    }

    fn roots(&self, end: f64) -> Panel {
        let names: Vec<_> = self.roots.keys().take(ROOTS).map(|root| format!("root {root}")).collect();
        let mut panel = Panel::new(Axis::Time, Axis::Names(names.clone())).height(30 * names.len().max(1) as u32);
        for (roots, opacity) in [
            (self.roots.values().collect::<Vec<_>>(), 30),
            (self.held.get(&AUTHORITY).into_iter().flatten().collect(), 100),
        ] {
            for root in roots.into_iter().filter(|root| root.certificate.root as usize <= ROOTS) {
                let lane = f64::from(root.certificate.root - 1);
                let until = root.until.unwrap_or(end);
                let text = if opacity == 100 { "signs" } else { "" };
                panel
                    .add(Shape::Bar { from: (root.from, lane), to: (until.min(root.expires), lane) }, root.ink())
                    .fade(opacity)
                    .text(text);
                if until > root.expires {
                    panel.add(Shape::Bar { from: (root.expires, lane), to: (until, lane) }, Ink::Wrong);
                }
            }
        }
        panel
    }

    fn proxies(&self, world: &World<Msg>, end: f64) -> Panel {
        let shown: Vec<_> = world.ids().skip(proxy(1).index()).take(PROXIES).collect();
        let names = shown.iter().map(|node| world.info(*node).name.clone()).collect();
        let mut panel = Panel::new(Axis::Time, Axis::Names(names)).height(36 * shown.len() as u32);
        for (lane, node) in shown.iter().enumerate() {
            let lane = lane as f64;
            let certificates = self.held.get(node).into_iter().flatten();
            let mut expired: Vec<(f64, f64)> = Vec::new();
            for (number, held) in certificates.enumerate() {
                // A certificate overlaps the next one, so they take turns in two rows.
                let top = lane - if number % 2 == 0 { 0.38 } else { 0.1 };
                let bar = |from, to: f64| Shape::Bar { from: (from, top), to: (to.min(end), top + 0.25) };
                let until = held.until.unwrap_or(end);
                if held.expires > held.from {
                    panel.add(bar(held.from, held.expires), held.ink()).fade(30);
                    panel.add(bar(held.from, until.min(held.expires)), held.ink());
                }
                match expired.last_mut() {
                    _ if until <= held.expires => {}
                    Some((_, to)) if *to >= held.expires => *to = until,
                    _ => expired.push((held.expires, until)),
                }
            }
            for (from, to) in expired {
                panel.add(Shape::Bar { from: (from, lane - 0.38), to: (to, lane + 0.15) }, Ink::Wrong);
            }
        }
        for (calls, ink) in [(&self.failed, Ink::Wrong), (&self.denied, Ink::Plain)] {
            panel.add(Shape::Dots(calls.iter().copied().filter(|(_, lane)| *lane < PROXIES as f64).collect()), ink);
        }
        panel
    }
}

impl Observer<Msg, Drawing> for Painter {
    fn step(&mut self, world: &World<Msg>) {
        let now = seconds(world.now());
        for node in world.changed() {
            if *node == AUTHORITY {
                let disk = world.confirmed(AUTHORITY);
                for root in &disk.roots.certificates {
                    self.roots.entry(root.root).or_insert_with(|| Held::new(*root, world));
                }
                for retired in self.roots.values_mut().filter(|root| disk.roots.get(root.certificate.root).is_none()) {
                    retired.until.get_or_insert(now);
                }
                self.hold(AUTHORITY, disk.signing.map(|(root, _)| root), world);
            } else if let Some(proxy) = world.actor::<Proxy>(*node) {
                self.hold(*node, proxy.certificate, world);
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { client, ret: Some(Answer::Refused(refusal)), .. } = event {
                let calls = if *refusal == Refusal::Denied { &mut self.denied } else { &mut self.failed };
                calls.push((now, f64::from(client.0 - proxy(1).0) + 0.3));
            }
        }
    }

    fn finish(self: Box<Self>, world: &World<Msg>) -> Drawing {
        let end = seconds(world.now());
        let (bar, dots) = (Shape::Bar { from: (0.0, 0.0), to: (0.0, 0.0) }, Shape::Dots(Vec::new()));
        Drawing::new(
            "certificates",
            "roots and certificates, coloured by root: strong while in use, pale while only valid",
        )
        .panel(self.roots(end))
        .panel(self.proxies(world, end))
        .key_for(&bar, Ink::Wrong, "expired and still in use")
        .key_for(&dots, Ink::Wrong, "call refused for a certificate")
        .key_for(&dots, Ink::Plain, "call denied by the policy")
    }
}
