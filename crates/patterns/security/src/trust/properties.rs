//! What a mesh promises: who is let in, who is kept out, and that rotation disturbs no call.

use super::Config;
use super::message::{AUTHORITY, Answer, CONTROL, Certificate, Msg, Refusal};
use super::proxy::Proxy;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{LocalTime, NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const AUTHENTIC: Property = Property::always(
    "only-valid-certificates",
    "No proxy opens a connection with a certificate that is expired, not yet valid or from a root that it does not trust",
    "Short lifetimes limit the harm of a stolen key only if every handshake checks them.",
);
const WITHDRAWN: Property = Property::always(
    "withdrawn-permissions-end",
    "While nothing goes wrong, a withdrawn permission ends within the time of a push and one `retry`, on open connections too",
    "A connection can stay open for days. A policy that applies only to new ones does not stop an intruder.",
);
const SERVED: Property = Property::always(
    "permitted-calls-succeed",
    "While nothing goes wrong, permitted calls succeed, also during renewals and rotations",
    "Every certificate expires. If its replacement causes errors, the outage is only a matter of time.",
);
const CALLED: Property =
    Property::sometimes("a-call-succeeds", "A call succeeds", "A mesh that refuses all calls lets no intruder in.");

/// Watches handshakes and calls.
pub(super) struct Mesh {
    config: Config,
    /// The proxy whose permission is withdrawn, and since when.
    withdrawn: Option<(NodeId, Time)>,
    /// Whether a call of that proxy has come when it had to be denied.
    had_to_deny: bool,
    /// Whether one was served later than a push takes, which a fault may excuse.
    has_leaked: bool,
    /// Why a call that has failed was excused.
    excuse: Option<&'static str>,
    /// Whether a permitted call has failed, and whether one has ended since then that had to succeed.
    has_failed: bool,
    has_demanded: bool,
    has_opened: bool,
    /// Whether a proxy has accepted a certificate that had expired by the authority's clock.
    has_accepted_expired: bool,
}

impl Mesh {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            withdrawn: None,
            had_to_deny: false,
            has_leaked: false,
            excuse: None,
            has_failed: false,
            has_demanded: false,
            has_opened: false,
            has_accepted_expired: false,
        }
    }

    /// When the permission of this proxy was withdrawn, if all must know that by now.
    fn known_withdrawal(&self, world: &World<Msg>, caller: NodeId) -> Option<Time> {
        let (_, withdrawn) = self.withdrawn.filter(|(proxy, _)| *proxy == caller)?;
        let bound = world.on_slowest_clock(self.config.push_time(world.slowest()));
        (world.now().since(healthy_since(world)?.max(withdrawn)) > bound).then_some(withdrawn)
    }

    fn check_withdrawal(&mut self, world: &World<Msg>, callee: NodeId, caller: NodeId, findings: &mut Findings) {
        let push = world.on_slowest_clock(self.config.push_time(world.slowest_ever()));
        self.has_leaked |= self.withdrawn.is_some_and(|(proxy, since)| proxy == caller && since + push < world.now());
        if let Some(withdrawn) = self.known_withdrawal(world, caller) {
            self.had_to_deny = true;
            let (callee, caller) = (&world.info(callee).name, &world.info(caller).name);
            let late = world.now().since(withdrawn);
            findings.violated(&WITHDRAWN, text!("{callee} serves {caller}, {late} after its permission was withdrawn"));
        }
    }

    /// Whether the mesh has had time to recover from the last fault, and is fast enough for its lifetimes.
    fn must_serve(&self, world: &World<Msg>, invoked: Time) -> bool {
        let delay = world.slowest();
        let recovery = world.on_slowest_clock(self.config.recovery_time(delay));
        healthy_since(world).is_some_and(|since| since + recovery <= invoked) && self.config.too_short(delay).is_none()
    }

    fn check_call(
        &mut self,
        world: &World<Msg>,
        caller: NodeId,
        answer: Answer,
        invoked: Time,
        findings: &mut Findings,
    ) {
        let what = match answer {
            Answer::Served => {
                self.has_demanded = self.has_demanded || self.must_serve(world, invoked);
                return findings.reached(&CALLED);
            }
            Answer::Refused(refusal) if self.withdrawn.is_some_and(|(proxy, _)| proxy == caller) => {
                self.had_to_deny |= refusal == Refusal::Denied && self.known_withdrawal(world, caller).is_some();
                return;
            }
            // A reset, a handshake and the call are six messages, and each may wait for a sync and in an inbox.
            Answer::TimedOut if world.on_fastest_clock(self.config.timeout) <= world.slowest().times(18) => {
                self.has_failed = true;
                if healthy_since(world).is_some_and(|since| since <= invoked) {
                    self.excuse = Some("the timeouts are too short for the delays");
                }
                return;
            }
            Answer::TimedOut => "no answer came",
            Answer::Refused(Refusal::NoCertificate) => "one side has no certificate",
            Answer::Refused(Refusal::UnknownRoot) => "one side does not trust the other's root",
            Answer::Refused(Refusal::Expired) => "a certificate or its root has expired",
            Answer::Refused(Refusal::NotYetValid) => "a certificate is not valid yet",
            Answer::Refused(Refusal::Denied) => "the policy denies it",
        };
        self.has_failed = true;
        if healthy_since(world).is_some() && self.config.too_short(world.slowest()).is_some() {
            self.excuse = Some("certificates or roots expire too soon for the delays");
        } else if !self.must_serve(world, invoked)
            && world.last_fault_change().is_some()
            && matches!(answer, Answer::Refused(Refusal::UnknownRoot | Refusal::Expired))
        {
            self.excuse = Some("calls failed because of certificates, and a fault excuses that");
        }
        self.has_demanded = self.must_serve(world, invoked);
        if self.has_demanded {
            findings.violated(&SERVED, text!("a call of {} fails without any fault: {what}", world.info(caller).name));
        }
    }
}

/// The beginning of the fault-free period, if all nodes run.
fn healthy_since(world: &World<Msg>) -> Option<Time> {
    world.fault_free_since().filter(|_| world.ids().all(|node| world.is_up(node)))
}

/// The peer and its certificate, if this step has opened a connection.
fn opened(exchange: &Exchange<Msg>) -> Option<(NodeId, Certificate)> {
    let Input::Message { from, message: Msg::Hello(_, certificate) | Msg::Welcome(_, certificate) } = exchange.input
    else {
        return None;
    };
    exchange.sent().any(|(_, sent)| matches!(sent, Msg::Welcome(..) | Msg::Request(_))).then_some((from, certificate))
}

/// Certificates last for days.
fn moment(time: LocalTime) -> Text {
    faultlab_scenario::words::long(time.since(LocalTime::default())).unwrap_or_else(|| time.to_string()).into()
}

fn check_handshake(world: &World<Msg>, node: NodeId, peer: NodeId, certificate: Certificate, findings: &mut Findings) {
    let now = world.local_clock(node);
    let is_valid = |it: &Certificate| (it.not_before..it.not_after).contains(&now);
    let flaw = match world.node(node).disk().bundle.roots.get(certificate.root) {
        None => text!("from root {}, which it does not trust", certificate.root),
        Some(root) if !is_valid(root) => {
            text!("whose root is valid from {} until {}", moment(root.not_before), moment(root.not_after))
        }
        Some(_) if is_valid(&certificate) => return,
        Some(_) => {
            text!("that is valid from {} until {}", moment(certificate.not_before), moment(certificate.not_after))
        }
    };
    let (node, peer) = (&world.info(node).name, &world.info(peer).name);
    let now = moment(now);
    findings.violated(&AUTHENTIC, text!("at {now} by its clock, {node} accepts a certificate of {peer} {flaw}"));
}

impl Monitor<Msg> for Mesh {
    fn claims(&self) -> Vec<Property> {
        vec![AUTHENTIC, WITHDRAWN, SERVED, CALLED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.withdrawn = self.withdrawn.or(world.confirmed(CONTROL).withdrawn.map(|proxy| (proxy, world.now())));
        if let Some((node, exchange)) = world.last_exchange() {
            if let Some((peer, certificate)) = opened(exchange) {
                self.has_opened = true;
                self.has_accepted_expired |= certificate.not_after <= world.local_clock(AUTHORITY);
                check_handshake(world, node, peer, certificate, findings);
            }
            if let Some((caller, _)) = exchange.sent().find(|(_, sent)| matches!(sent, Msg::Response(_))) {
                self.check_withdrawal(world, node, caller, findings);
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { client, ret: Some(answer), invoked, .. } = event {
                self.check_call(world, *client, *answer, *invoked, findings);
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if !self.has_opened {
            findings.untested(AUTHENTIC.name, "no connection was opened");
        } else if self.has_accepted_expired {
            findings
                .untested(AUTHENTIC.name, "proxies accepted certificates that had expired by the authority's clock");
        }
        if self.withdrawn.is_none() && self.config.withdraw_at.is_some() {
            findings.untested(
                WITHDRAWN.name,
                "the permission was never withdrawn: the control plane was away, or the run too short",
            );
        } else if self.withdrawn.is_none() {
            findings.untested(WITHDRAWN.name, "no permission was withdrawn");
        } else if self.has_leaked {
            findings.untested(WITHDRAWN.name, "calls were served long after the withdrawal, and a fault excuses that");
        } else if !self.had_to_deny && healthy_since(world).is_none() {
            findings.untested(WITHDRAWN.name, "at the end, a fault, a missing server or long delays had suspended it");
        } else if !self.had_to_deny {
            findings.untested(
                WITHDRAWN.name,
                "no call was denied after the time that a push may take, which grows with `retry`",
            );
        }
        if let Some(excuse) = self.excuse {
            findings.untested(SERVED.name, excuse);
        }
        // A short run in which all calls succeed has shown something, although none of them had to.
        if !self.has_demanded && self.has_failed {
            findings.untested(SERVED.name, "calls failed, and none came after enough healthy time to recover");
        } else if !self.has_demanded && world.stats().invoked > 0 && world.stats().ok == 0 {
            findings.untested(SERVED.name, "no permitted call ended");
        }
        // Open connections hide this until they are replaced.
        let has_expired = |node: NodeId| {
            let certificate = world.actor::<Proxy>(node).and_then(|proxy| proxy.certificate);
            world.is_up(node) && certificate.is_some_and(|it| it.not_after <= world.local_clock(node))
        };
        if world.ids().any(has_expired) {
            findings.untested(SERVED.name, "the run ended while the certificate of a proxy was expired");
        }
    }
}
