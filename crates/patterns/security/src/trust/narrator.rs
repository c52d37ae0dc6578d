//! A run in plain words: what becomes of roots and certificates, and why a call fails.

use super::message::{AUTHORITY, Answer, CONTROL, Certificate, Change, Msg, Refusal, Roots, Timer};
use super::proxy::Proxy;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::Step;

#[derive(Default)]
pub(super) struct Story {
    newest_root: u32,
    /// The last root that has expired while it still signed.
    expired_root: u32,
    proxies: OrderedMap<NodeId, Seen>,
}

/// The lasting conditions of a proxy that have been told.
#[derive(Default)]
struct Seen {
    /// How often it has asked for a certificate since it last got one.
    requests: u32,
    has_expired: bool,
    /// Why it was refused, until it is next accepted.
    refusal: Option<Refusal>,
    is_wrongly_accepted: bool,
    serves_denied: bool,
}

impl Story {
    fn tell_roots(&mut self, roots: &Roots, step: &mut Step) {
        let Some(&Certificate { root, .. }) = roots.certificates.last() else { return };
        let before = std::mem::replace(&mut self.newest_root, root);
        if root == 1 {
            step.routine("The authority makes root 1, with which it signs the certificates of the proxies.");
        } else if root == before {
            step.key("The authority retires an old root.");
        } else if roots.certificates.len() == 1 {
            step.key(format!("The authority makes root {root}, and tells the proxies to trust only this one."));
        } else {
            step.key(format!("The authority makes root {root}, and tells the proxies to trust it beside the old one."));
        }
    }

    fn follow_servers(&mut self, world: &World<Msg>, step: &mut Step) {
        for change in world.became_confirmed(AUTHORITY).iter().chain(world.became_confirmed(CONTROL)) {
            match *change {
                Change::Roots(ref roots) => self.tell_roots(roots, step),
                Change::Signing(Certificate { root, .. }, _) if root > 1 => {
                    let is_behind = |node: &NodeId| world.node(*node).disk().bundle.roots.get(root).is_none();
                    step.key(match world.actors::<Proxy>().map(|(node, _)| node).find(is_behind) {
                        Some(node) => {
                            format!("The authority now signs with root {root}, although {node} does not trust it yet.")
                        }
                        None => format!("Every proxy trusts root {root}, and the authority now signs with it."),
                    });
                }
                Change::Withdrawn(node) => {
                    step.key(format!("An administrator withdraws the permission of {node} to call the others."))
                }
                _ => {}
            }
        }
        if let Some((Certificate { root, not_after, .. }, _)) = world.node(AUTHORITY).disk().signing {
            let has_expired = not_after <= world.local_clock(AUTHORITY);
            step.trouble(AUTHORITY, has_expired.then_some("its root has expired"));
            if has_expired && std::mem::replace(&mut self.expired_root, root) != root {
                step.key(format!("Root {root} has expired, and the authority signs with no newer one."));
            }
        }
    }

    fn follow_certificate(
        &mut self,
        node: NodeId,
        proxy: &Proxy,
        exchange: &Exchange<Msg>,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        let seen = self.proxies.entry(node).or_default();
        match exchange.input {
            Input::Start => seen.requests = 1,
            Input::Message { message: Msg::Issued(_), .. } => seen.requests = 0,
            Input::Timer(Timer::Renew) => {
                seen.requests += 1;
                if seen.requests == 2 {
                    step.key(format!("{node} asks for a new certificate, but has no answer from the authority."));
                }
            }
            _ => {}
        }
        let has_expired = proxy.certificate.is_some_and(|it| it.not_after <= world.local_clock(node));
        match (std::mem::replace(&mut seen.has_expired, has_expired), has_expired) {
            (false, true) => step.key(format!("The certificate of {node} has expired.")),
            (true, false) if proxy.certificate.is_some() => {
                step.key(format!("{node} has a new certificate, which has not expired."))
            }
            _ => {}
        }
        let is_denied = world.confirmed(CONTROL).withdrawn == Some(node);
        step.trouble(node, is_denied.then_some("has no permission").or(has_expired.then_some("certificate expired")));
    }

    /// Tells what a proxy makes of the certificate that its peer shows in a handshake.
    fn follow_handshake(&mut self, node: NodeId, exchange: &Exchange<Msg>, world: &World<Msg>, step: &mut Step) {
        let Input::Message { from: peer, message: Msg::Hello(call, shown) | Msg::Welcome(call, shown) } =
            exchange.input
        else {
            return;
        };
        let refusal = match (exchange.sent().next(), exchange.answer(call)) {
            (Some((_, Msg::Refused(_, refusal))), _) | (_, Some(Answer::Refused(refusal))) => Some(*refusal),
            (Some(_), _) => None,
            // The call has timed out before.
            (None, _) => return,
        };
        let now = world.local_clock(node);
        let root = shown.root;
        let has_root_expired = world.node(node).disk().bundle.roots.get(root).is_some_and(|it| it.not_after <= now);
        let seen = self.proxies.entry(peer).or_default();
        let is_wrong = refusal.is_none() && (has_root_expired || shown.not_after <= now);
        if !std::mem::replace(&mut seen.is_wrongly_accepted, is_wrong) && is_wrong {
            step.harm(format!("{node} accepts the certificate of {peer}, although it has expired."));
        }
        let before = std::mem::replace(&mut seen.refusal, refusal);
        match refusal.filter(|_| refusal != before) {
            Some(Refusal::Expired) if has_root_expired => step.harm(format!("A call fails: {node} refuses the certificate of {peer}, because root {root}, which signed it, has expired.")),
            Some(Refusal::Expired) => step.harm(format!("A call fails: {peer} shows {node} a certificate that has expired by the clock of {node}.")),
            Some(Refusal::NotYetValid) => step.harm(format!("A call fails: {peer} shows {node} a certificate that is not valid yet by the clock of {node}.")),
            Some(Refusal::UnknownRoot) => step.harm(format!("A call fails: {node} does not trust root {root}, which signed the certificate of {peer}.")),
            Some(Refusal::NoCertificate) => step.key(format!("A call of {peer} fails, because {node} has no certificate yet.")),
            Some(Refusal::Denied) => step.key(format!("{node} refuses a new connection of {peer}, which has lost its permission.")),
            None => {}
        }
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        self.follow_servers(world, step);
        let Some((node, exchange)) = world.last_exchange() else { return };
        let Some(proxy) = world.actor::<Proxy>(node) else { return };
        self.follow_certificate(node, proxy, exchange, world, step);
        self.follow_handshake(node, exchange, world, step);
        if let Some((caller, Msg::Response(_))) = exchange.sent().next()
            && world.node(node).disk().bundle.denied == Some(caller)
            && !std::mem::replace(&mut self.proxies.entry(node).or_default().serves_denied, true)
        {
            step.harm(format!("{node} knows that {caller} has lost its permission, but still serves it on a connection that was already open."));
        }
    }
}
