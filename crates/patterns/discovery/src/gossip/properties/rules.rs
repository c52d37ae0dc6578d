//! What every correct member does with one message or timeout.
//!
//! Gossip is redundant. If one way for news is broken, another delivers it later, and the views converge all the same. So these rules
//! try each mechanism alone, on a copy of a member.

use crate::gossip::member::Member;
use crate::gossip::message::{Probe, Rumour, Timer};
use crate::gossip::view::{Record, Status};
use crate::gossip::{Config, Detector, Dissemination, Msg, running};
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::engine::NodeId;

const DETECTS: Property = Property::always(
    "detectors-follow-their-settings",
    "A member answers probes, helps with those of others or sends heartbeats, and suspects a member if and only if it is silent",
    "A broken detector suspects healthy members. They refute it, so the mistake shows only as load and as rare false deaths.",
);

const SPREADS: Property = Property::always(
    "news-is-passed-on",
    "A member passes each change of its view on as a rumour",
    "Without rumours the views still converge, but only with the exchanges of whole views, which take minutes.",
);

const MAINTAINS: Property = Property::always(
    "views-are-maintained",
    "A member applies the news in a whole view, answers with its own view, and starts such an exchange in every period",
    "Rumours hide a broken exchange of views until one of them misses a member.",
);

pub(super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![DETECTS, SPREADS, MAINTAINS], move |mut fork, node| {
        let Some(member) = running(fork.world(), node) else { return Ok(()) };
        // After this exchange the member has news, and knows at least one live member.
        let peer = NodeId((node.0 + 1) % config.nodes());
        let news = Record { incarnation: member.view().get(peer).incarnation + 1, ..Record::FIRST };
        let mut view = member.view().clone();
        view.set(peer, news);
        let answers = fork.send(peer, node, Msg::Sync(view)).to(peer).is_some();
        fork.demand(answers && record(&fork, node, peer) == news, &MAINTAINS, node, "not merge and answer a view")?;
        let output = fork.clone().fire(node, Timer::Sync);
        let goes_on = !output.sent.is_empty() && output.armed(Timer::Sync).is_some();
        fork.demand(goes_on, &MAINTAINS, node, "not exchange its view in every period")?;

        spreads(fork.clone(), node, Rumour::new(peer, news), &config)?;
        match config.detector {
            Detector::Swim => probes(fork, node, peer, &config),
            _ => heartbeats(fork, node, peer, &config),
        }
    })
}

/// What `node` knows about a member.
fn record(fork: &Fork<Msg>, node: NodeId, about: NodeId) -> Record {
    fork.actor::<Member>(node).map(|member| member.view().get(about)).unwrap_or_default()
}

fn spreads(mut fork: Fork<Msg>, node: NodeId, news: Rumour, config: &Config) -> Ruling {
    // Rumours about all other members may come first.
    let is_sent = config.ids().any(|_| {
        let mut output = fork.fire(node, Timer::Gossip);
        if config.dissemination == Dissemination::Pull {
            output = fork.send(news.about, node, Msg::Pull(Vec::new()));
        }
        output.messages().any(|message| message.rumours().contains(&news))
    });
    fork.demand(is_sent, &SPREADS, node, "keep news to itself")
}

fn probes(mut fork: Fork<Msg>, node: NodeId, peer: NodeId, config: &Config) -> Ruling {
    let acks = |output: Output<Msg>| output.to(peer).is_some_and(|packet| matches!(packet.message, Msg::Ack(..)));
    let direct = Probe { origin: peer, target: node, number: 1 };
    let answers = acks(fork.send(peer, node, Msg::Ping(direct, Vec::new())));
    fork.demand(answers, &DETECTS, node, "not answer a ping")?;
    if let Some(target) = config.ids().find(|id| ![node, peer].contains(id)) {
        let indirect = Probe { target, ..direct };
        fork.send(peer, node, Msg::PingRequest(indirect, Vec::new()));
        let forwards = acks(fork.send(target, node, Msg::Ack(indirect, Vec::new())));
        fork.demand(forwards, &DETECTS, node, "not forward the answer to an indirect probe")?;
    }

    let period = fork.fire(node, Timer::Period);
    let health = fork.actor::<Member>(node).map_or(0, Member::health);
    let scales = period.arms(Timer::Period, config.probe_interval * u64::from(health + 1));
    fork.demand(scales, &DETECTS, node, "not scale its period by its health score")?;
    let Some(&Msg::Ping(probe, _)) = period.messages().next() else {
        return fork.demand(!record(&fork, node, peer).is_live(), &DETECTS, node, "not probe a live member");
    };
    let mut answered = fork.clone();
    answered.send(probe.target, node, Msg::Ack(probe, Vec::new()));
    answered.fire(node, Timer::Period);
    let trusts = record(&answered, node, probe.target) == record(&fork, node, probe.target);
    fork.demand(trusts, &DETECTS, node, "suspect a member that has answered")?;

    let can_help = |id| id != node && id != probe.target && record(&fork, node, id).status == Status::Alive;
    let needs_help = config.indirect_checks > 0 && config.ids().any(can_help);
    let asks = !fork.fire(node, Timer::Indirect).sent.is_empty();
    fork.demand(asks || !needs_help, &DETECTS, node, "not ask for help with a silent member")?;
    fork.fire(node, Timer::Period);
    fork.demand(
        record(&fork, node, probe.target).status != Status::Alive,
        &DETECTS,
        node,
        "not suspect a silent member",
    )
}

fn heartbeats(mut fork: Fork<Msg>, node: NodeId, peer: NodeId, config: &Config) -> Ruling {
    let period = fork.fire(node, Timer::Period);
    let beats = period.to(peer).is_some() && period.arms(Timer::Period, config.probe_interval);
    fork.demand(beats, &DETECTS, node, "not send a heartbeat to a live member in every period")?;
    let wait = fork.send(peer, node, Msg::Heartbeat(Vec::new())).armed(Timer::Silence(peer));
    let fits =
        wait.is_some_and(|wait| config.detector != Detector::Heartbeat || wait == config.heartbeat_timeout.into());
    fork.demand(fits, &DETECTS, node, "not wait for the next heartbeat as its settings say")?;
    fork.fire(node, Timer::Silence(peer));
    fork.demand(record(&fork, node, peer).status != Status::Alive, &DETECTS, node, "not suspect a silent member")
}
