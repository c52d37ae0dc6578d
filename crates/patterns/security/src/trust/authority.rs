//! The certificate authority: it signs certificates, and replaces its root before that expires.

use super::message::{CONTROL, Certificate, Change, Disk, Msg, Timer};
use super::{Bug, Config, ISSUED, Rotation, part_of};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId, Span};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Authority {
    config: Config,
    /// The version of its roots that every proxy is known to have.
    distributed: u32,
}

impl Authority {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), distributed: 0 }
    }

    /// It begins in the past, so that a proxy with a slow clock accepts it.
    fn certificate(&self, root: u32, now: LocalTime, lifetime: Span) -> Certificate {
        let not_before = LocalTime::from_nanos(now.as_nanos().saturating_sub(self.config.backdate.as_nanos()));
        Certificate { root, issued: now, not_before, not_after: now + lifetime }
    }

    /// When the next root is due.
    fn rotation_due(&self, disk: &Disk) -> Option<LocalTime> {
        let newest = disk.roots.certificates.last().filter(|_| self.config.rotation != Rotation::Never)?;
        Some(newest.issued + part_of(self.config.root_lifetime, self.config.rotate_at))
    }

    /// When the last certificate expires that an older root has signed.
    fn retirement_due(&self, disk: &Disk) -> Option<LocalTime> {
        let (signing, since) = disk.signing?;
        (disk.roots.certificates.first()?.root < signing.root).then_some(since + self.config.cert_lifetime)
    }

    /// Takes the steps of a rotation that are due: distribute a new root, sign with it, retire the old one.
    fn rotate(&self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let is_due = |due: Option<LocalTime>| due.is_some_and(|due| due <= now);
        let signing = ctx.disk().signing.map_or(0, |(signing, _)| signing.root);
        let mut roots = ctx.disk().roots.clone();
        if is_due(self.retirement_due(ctx.disk())) {
            roots.certificates.retain(|certificate| certificate.root >= signing);
        }
        let mut signs_at_once = None;
        if signing == 0 || is_due(self.rotation_due(ctx.disk())) {
            let number = roots.certificates.last().map_or(1, |newest| newest.root + 1);
            let root = self.certificate(number, now, self.config.root_lifetime);
            roots.certificates.retain(|old| old.not_after > now && self.config.rotation != Rotation::Replace);
            roots.certificates.push(root);
            signs_at_once = Some(root).filter(|_| signing == 0 || self.config.rotation != Rotation::Staged);
        }
        if roots != ctx.disk().roots {
            roots.version += 1;
            ctx.write(Change::Roots(roots));
        }
        if let Some(root) = signs_at_once {
            ctx.write(Change::Signing(root, now));
        }

        if self.distributed < ctx.disk().roots.version {
            ctx.send(CONTROL, Msg::Distribute(ctx.disk().roots.clone()));
            ctx.arm(Timer::Retry, self.config.retry);
        }
        if let Some(due) = self.rotation_due(ctx.disk()).into_iter().chain(self.retirement_due(ctx.disk())).min() {
            ctx.arm(Timer::Rotate, due.since(now));
        }
    }
}

impl Actor<Msg> for Authority {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.rotate(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Some((signing, _)) = ctx.disk().signing else { return };
        match message {
            Msg::Sign => {
                let mut certificate = self.certificate(signing.root, ctx.clock(), self.config.cert_lifetime);
                // A certificate is useless once its root has expired. Its holder must know that, to renew it in time.
                if !self.config.has(Bug::OutlivesRoot) {
                    certificate.not_after = certificate.not_after.min(signing.not_after);
                }
                ctx.count(ISSUED, 1);
                ctx.send(from, Msg::Issued(certificate));
            }
            Msg::Distributed(roots) if roots.version > self.distributed => {
                self.distributed = roots.version;
                if let Some(newest) = roots.certificates.last().filter(|newest| newest.root > signing.root) {
                    ctx.write(Change::Signing(*newest, ctx.clock()));
                }
                self.rotate(ctx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        self.rotate(ctx);
    }

    fn role(&self) -> &'static str {
        "authority"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let signing = disk.signing.map_or("none".into(), |(it, _)| format!("root {} until {}", it.root, it.not_after));
        vec![super::roots_line(&disk.roots), Line::new("signs with", signing)]
    }
}
