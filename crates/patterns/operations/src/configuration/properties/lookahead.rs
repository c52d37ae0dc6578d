//! What each node would do with a late or missing answer. The next question hides such mistakes.

use crate::configuration::config::{Config, Follow};
use crate::configuration::instance::Instance;
use crate::configuration::message::{FIRST, Msg, Timer};
use crate::configuration::{FROM_FILE, STRANDED};
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::engine::{NodeId, Span};

const ASKS: Property = Property::always(
    "answers-belong-to-questions",
    "An instance waits for an answer as long as its settings say, keeps the settings that it has, and leaves a server without any",
    "Otherwise it gives up too early, goes back to its file, or waits for a server that cannot help.",
);
const ANSWERS: Property = Property::always(
    "servers-answer-what-they-know",
    "The first server counts only new reports of health",
    "A report from before the end of a stage says nothing about a value that does harm later.",
);

pub(in super::super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![ASKS, ANSWERS], move |fork, node| match fork.world().actor::<Instance>(node) {
        Some(instance) => asks(fork, node, instance, &config),
        None if node == FIRST => checks(fork, &config),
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
    if instance.running().is_some() {
        let output = fork.clone().fire(node, Timer::Timeout);
        let goes_on = !output.counts(FROM_FILE) && !output.counts(STRANDED);
        fork.demand(goes_on, &ASKS, node, "start anew after a timeout, although it has settings")?;
    }
    let output = fork.send(server, node, Msg::Settings(question, None));
    let leaves = output.disarms(Timer::Timeout) && output.armed(Timer::Ask) == Some(config.reconnect);
    fork.demand(leaves, &ASKS, node, "stay with a server that has no settings")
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
