//! What each node would do with a late or missing answer. The next question mends all of these, and so hides a mistake.

use crate::configuration::config::{Config, Follow};
use crate::configuration::instance::Instance;
use crate::configuration::message::{Change, FIRST, Msg, Timer};
use crate::configuration::release::{Quality, Version};
use crate::configuration::{FROM_FILE, STRANDED};
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::engine::{NodeId, Span};

const ASKS: Property = Property::always(
    "answers-belong-to-questions",
    "An instance waits as long as its settings say, ignores answers to earlier questions, and fetches what it has missed",
    "Otherwise it has several questions open, or runs old settings until its next timeout.",
);
const ANSWERS: Property = Property::always(
    "servers-answer-what-they-know",
    "A server says when it has no settings, tells only instances that are behind, and counts only new reports of health",
    "A report from before the end of a stage says nothing about a value that does harm later.",
);

/// A revision that is newer than all of a run.
const FUTURE: Version = Version { history: u32::MAX, revision: 1 };

pub(in super::super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![ASKS, ANSWERS], move |fork, node| match fork.world().actor::<Instance>(node) {
        Some(instance) => asks(fork, node, instance, &config),
        None if node == FIRST => holds(fork.clone(), &config).and_then(|()| checks(fork, &config)),
        None if node.0 < config.servers => restarts(fork, node, &config),
        None => Ok(()),
    })
}

fn asks(mut fork: Fork<Msg>, node: NodeId, instance: &Instance, config: &Config) -> Ruling {
    let asked = fork.fire(node, Timer::Ask);
    let (server, question, held) = match asked.sent.first().map(|packet| (packet.to, &packet.message)) {
        Some((server, Msg::Get(question))) => (server, *question, None),
        Some((server, Msg::Await(question, _, by))) => (server, *question, Some(*by)),
        _ => return Err(fork.blame(&ASKS, node, "ask no question")),
    };
    let wait = if held.is_some_and(|by| by != Follow::Watch) { config.wait } else { Span::ZERO };
    fork.demand(asked.arms(Timer::Timeout, wait + config.request_timeout), &ASKS, node, "wait for the wrong time")?;
    let (old, later) = (question - 1, Version { revision: 2, ..FUTURE });
    let known = Msg::Changes(old, FUTURE, instance.newest(), Vec::new());
    for late in [Msg::Settings(old, None), Msg::Unchanged(old), Msg::Changed(old), Msg::Compacted(old), known] {
        let ignores = fork.send(server, node, late).is_empty();
        fork.demand(ignores, &ASKS, node, "act on the answer to an earlier question")?;
    }
    if held.is_some() {
        let mut missed = fork.clone();
        let [first, second] = [(); 2].map(|()| missed.send(server, node, Msg::Changes(old, FUTURE, later, Vec::new())));
        let fetches = first.messages().any(|message| matches!(message, Msg::Get(_))) && first.disarms(Timer::Ask);
        fork.demand(
            fetches && second.is_empty(),
            &ASKS,
            node,
            "not fetch its settings once after it has missed changes",
        )?;
    }
    if instance.running().is_some() {
        let output = fork.clone().fire(node, Timer::Timeout);
        let goes_on = !output.counts(FROM_FILE) && !output.counts(STRANDED);
        fork.demand(goes_on, &ASKS, node, "start anew after a timeout, although it has settings")?;
    }
    let output = fork.send(server, node, Msg::Settings(question, None));
    let leaves = output.disarms(Timer::Timeout) && output.armed(Timer::Ask) == Some(config.reconnect);
    fork.demand(leaves, &ASKS, node, "stay with a server that has no settings")
}

/// A server that keeps a copy has nothing after a restart.
fn restarts(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let copies = fork.restart(node).messages().any(|message| matches!(message, Msg::Copy(_)));
    fork.demand(copies, &ANSWERS, node, "not ask for a copy when it starts")?;
    let instance = NodeId(config.servers);
    let admits =
        fork.send(instance, node, Msg::Await(1, FUTURE, Follow::Watch)).sends(instance, &Msg::Settings(1, None));
    fork.demand(admits, &ANSWERS, node, "not say that it has no settings")
}

/// An instance watches that is ahead of the first server.
fn holds(mut fork: Fork<Msg>, config: &Config) -> Ruling {
    let instance = NodeId(config.servers);
    fork.send(instance, FIRST, Msg::Await(1, FUTURE, Follow::Watch));
    let published = fork.send(FIRST, FIRST, Msg::Change(1, Change::Publish(Quality::Good)));
    let silent = published.to(instance).is_none() && fork.fire(FIRST, Timer::Hold(instance)).sent.is_empty();
    fork.demand(silent, &ANSWERS, FIRST, "answer a watch for which it has no news")
}

fn round(output: &Output<Msg>) -> Option<u64> {
    output.messages().find_map(|message| if let Msg::Probe(round) = message { Some(*round) } else { None })
}

/// A stage ends, and reports of the round before arrive.
fn checks(mut fork: Fork<Msg>, config: &Config) -> Ruling {
    let Some(before) = round(&fork.fire(FIRST, Timer::Check)) else { return Ok(()) };
    let after_restart = round(&fork.restarted(FIRST).fire(FIRST, Timer::Check));
    fork.demand(after_restart > Some(before), &ANSWERS, FIRST, "use the number of a round again after a restart")?;
    fork.fire(FIRST, Timer::Stage);
    let version = fork.disk(FIRST).book.as_ref().map(|book| book.latest().version).unwrap_or_default();
    let advances =
        config.all_instances().any(|from| fork.send(from, FIRST, Msg::Health(before, version, true)).writes());
    fork.demand(!advances, &ANSWERS, FIRST, "end a stage by reports from before its end")
}
