//! A run in plain words: what becomes of roots and certificates, and why a call fails.

use super::message::{AUTHORITY, Answer, CONTROL, Certificate, Change, Msg, Refusal, Roots, Timer};
use super::proxy::Proxy;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange};

#[derive(Default)]
pub(super) struct Story {
    newest_root: u32,
    root_count: usize,
    /// The last root that has expired while it still signed.
    expired_root: u32,
    proxies: OrderedMap<NodeId, Seen>,
}

/// The lasting conditions of a proxy that have been told.
#[derive(Default)]
struct Seen {
    /// How often it has asked for a certificate since it last got one.
    requests: u32,
    /// Its certificate that has expired, until it has a valid one.
    expired: Option<Certificate>,
    /// Why it was refused and whether that call had permission, until it is next accepted.
    refusal: Option<(Refusal, bool)>,
    answer: Option<Answer>,
    is_wrongly_accepted: bool,
    /// Whether it knew of the withdrawal when it last served a caller without permission.
    serves_denied: Option<bool>,
}

/// Whether a certificate has expired in truth, and not only by a clock that is ahead.
fn has_expired(certificate: &Certificate, node: NodeId, world: &World<Msg>) -> bool {
    certificate.not_after <= world.local_clock(node).min(world.steady_clock(AUTHORITY))
}

fn is_denied(node: NodeId, world: &World<Msg>) -> bool {
    world.confirmed(CONTROL).withdrawn == Some(node)
}

impl Story {
    fn tell_roots(&mut self, roots: &Roots, world: &World<Msg>, step: &mut Step) {
        let Some(&Certificate { root, .. }) = roots.certificates.last() else { return };
        let before = std::mem::replace(&mut self.newest_root, root);
        let count = std::mem::replace(&mut self.root_count, roots.certificates.len());
        let is_retirement = root == before && self.root_count < count;
        if root <= before && !is_retirement && world.rollbacks(AUTHORITY) > 0 {
            step.key(text!("The authority has lost root {root} in a crash, and makes it again."));
        } else if root == 1 {
            step.routine("The authority makes root 1, with which it signs the certificates of the proxies.");
        } else if root == before {
            step.key("The authority retires an old root.");
        } else if roots.certificates.len() == 1 {
            step.key(text!("The authority makes root {root}, and tells the proxies to trust only this one."));
        } else {
            step.key(text!("The authority makes root {root}, and tells the proxies to trust it beside the old one."));
        }
    }

    fn follow_servers(&mut self, world: &World<Msg>, step: &mut Step) {
        for change in world.became_confirmed(AUTHORITY).iter().chain(world.became_confirmed(CONTROL)) {
            match *change {
                Change::Roots(ref roots) => self.tell_roots(roots, world, step),
                Change::Signing(Certificate { root, .. }, _) if root > 1 => {
                    let is_behind = |node: &NodeId| world.node(*node).disk().bundle.roots.get(root).is_none();
                    step.key(match world.actors::<Proxy>().map(|(node, _)| node).find(is_behind) {
                        Some(node) => {
                            text!("The authority now signs with root {root}, although {node} does not trust it yet.")
                        }
                        None => text!("Every proxy trusts root {root}, and the authority now signs with it."),
                    });
                }
                Change::Withdrawn(node) => {
                    step.key(text!("An administrator withdraws the permission of {node} to call the others."))
                }
                _ => {}
            }
        }
        if let Some((signing @ Certificate { root, .. }, _)) = world.node(AUTHORITY).disk().signing {
            let has_expired = has_expired(&signing, AUTHORITY, world);
            step.trouble(AUTHORITY, has_expired.then_some("its root has expired"));
            if has_expired && std::mem::replace(&mut self.expired_root, root) != root {
                step.key(text!("Root {root} has expired, and the authority signs with no newer one."));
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
                    step.key(text!("{node} asks for a new certificate, but has no answer from the authority."));
                }
            }
            _ => {}
        }
        let expired = proxy.certificate.filter(|certificate| has_expired(certificate, node, world));
        match (seen.expired, expired) {
            (None, Some(_)) => step.key(text!("The certificate of {node} has expired.")),
            (Some(old), None) if proxy.certificate.is_some_and(|new| new != old) => {
                step.key(text!("{node} has a new certificate, which has not expired."))
            }
            _ => {}
        }
        seen.expired = expired;
        let trouble = is_denied(node, world).then_some("has no permission");
        step.trouble(node, trouble.or(expired.map(|_| "certificate expired")));
    }

    /// Tells of the calls that fail without a refusal in a handshake.
    fn follow_answers(&mut self, node: NodeId, proxy: &Proxy, world: &World<Msg>, step: &mut Step) {
        for event in world.history() {
            let HistoryEvent::Return { ret: Some(answer), .. } = *event else { continue };
            match answer {
                _ if self.proxies.entry(node).or_default().answer.replace(answer) == Some(answer) => {}
                Answer::TimedOut => step.key(text!("A call of {node} gets no answer in time.")),
                Answer::Refused(Refusal::NoCertificate) if proxy.certificate.is_none() => {
                    step.key(text!("{node} cannot make a call, because it has no certificate yet."));
                }
                _ => {}
            }
        }
    }

    fn follow_service(&mut self, node: NodeId, exchange: &Exchange<Msg>, world: &World<Msg>, step: &mut Step) {
        let Some((caller, Msg::Response(_))) = exchange.sent().next() else { return };
        let knows = world.node(node).disk().bundle.denied == Some(caller);
        let seen = self.proxies.entry(node).or_default();
        if !(knows || is_denied(caller, world)) || seen.serves_denied.replace(knows) == Some(knows) {
            return;
        }
        if knows {
            step.harm(text!("{node} knows that {caller} has lost its permission, but still serves it on a connection that was already open."));
        } else {
            step.key(text!("{node} does not know that {caller} has lost its permission, and still serves it."));
        }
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
        let root = shown.root;
        let has_root_expired =
            world.node(node).disk().bundle.roots.get(root).is_some_and(|it| has_expired(it, node, world));
        let seen = self.proxies.entry(peer).or_default();
        let is_wrong = refusal.is_none() && (has_root_expired || has_expired(&shown, node, world));
        if !std::mem::replace(&mut seen.is_wrongly_accepted, is_wrong) && is_wrong {
            step.harm(text!("{node} accepts the certificate of {peer}, although it has expired."));
        }
        let is_callee = matches!(exchange.input, Input::Message { message: Msg::Hello(..), .. });
        // A handshake can wait at a paused callee long after its call has timed out. No call fails if it is refused then.
        if is_callee && !world.actor::<Proxy>(peer).is_some_and(|it| world.is_up(peer) && it.calls.contains(&call)) {
            return;
        }
        let is_permitted = !is_denied(if is_callee { peer } else { node }, world);
        let before = std::mem::replace(&mut seen.refusal, refusal.map(|refusal| (refusal, is_permitted)));
        let Some(refusal) = refusal.filter(|_| seen.refusal != before) else { return };
        let sentence = match refusal {
            Refusal::Expired if has_root_expired => text!(
                "A call fails: {node} refuses the certificate of {peer}, because root {root}, which signed it, has expired."
            ),
            Refusal::Expired => {
                text!("A call fails: {peer} shows {node} a certificate that has expired by the clock of {node}.")
            }
            Refusal::NotYetValid => {
                text!("A call fails: {peer} shows {node} a certificate that is not valid yet by the clock of {node}.")
            }
            Refusal::UnknownRoot => {
                text!("A call fails: {node} does not trust root {root}, which signed the certificate of {peer}.")
            }
            Refusal::NoCertificate => text!("A call of {peer} fails, because {node} has no certificate yet."),
            Refusal::Denied => text!("{node} refuses a new connection of {peer}, which has lost its permission."),
        };
        if is_permitted && !matches!(refusal, Refusal::NoCertificate | Refusal::Denied) {
            step.harm(sentence);
        } else {
            step.key(sentence);
        }
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        self.follow_servers(world, step);
        let Some((node, exchange)) = finished_exchange(world) else { return };
        let Some(proxy) = world.actor::<Proxy>(node) else { return };
        self.follow_certificate(node, proxy, exchange, world, step);
        self.follow_handshake(node, exchange, world, step);
        self.follow_answers(node, proxy, world, step);
        self.follow_service(node, exchange, world, step);
    }
}
