//! Messages in words, as traces and failure cards show them.
//!
//! A number that an answer repeats stands in the question and in the answer, so that a reader can match the two.

use super::automation::Automated;
use super::message::{Listed, Msg, Request, Told};
use super::name::{Occupant, Service};
use super::revision::{Mark, Origin};
use faultlab_core::engine::NodeId;
use std::fmt::{self, Formatter};

impl fmt::Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft(message) => message.fmt(f),
            Self::Zone(message) => message.fmt(f),
            Self::Ask { nonce, occupant, service, wish: request, .. } => {
                write!(f, "request {nonce}: {}", wanted(*request, *occupant, *service))
            }
            Self::Told { nonce, answer } => write!(f, "answer to request {nonce}: {}", told(*answer)),
            Self::Copy { occupant, service, wish: request } => {
                write!(f, "copy: {}", wanted(*request, *occupant, *service))
            }
            Self::Unheard { occupant, service } => {
                write!(f, "{occupant:?} of {service:?} is not listed here, please copy its registration")
            }
            Self::Sync { query } => write!(f, "query {query}: please copy your whole list"),
            Self::Synced { query, all } => {
                let one = |(service, occupant, ready, age): &(Service, Occupant, bool, _)| {
                    format!("{occupant:?} of {service:?}{}, renewed {age} ago", unready(*ready))
                };
                write!(f, "answer to query {query}: {}", joined(all.iter().map(one)))
            }
            Self::Call { serial, service } => write!(f, "call {serial} to {service:?}"),
            Self::Called { serial, occupant, served: Some(service) } => {
                write!(f, "answer to call {serial}: {occupant:?} of {service:?} served it")
            }
            Self::Called { serial, occupant, served: None } => {
                write!(f, "answer to call {serial}: {occupant:?} does not offer this service")
            }
            Self::Probe { nonce, readiness: true } => write!(f, "probe {nonce}: are you ready?"),
            Self::Probe { nonce, readiness: false } => write!(f, "probe {nonce}: are you alive?"),
            Self::Probed { nonce, occupant, service, ready } => {
                write!(f, "answer to probe {nonce}: {occupant:?} of {service:?} is {}", state(*ready))
            }
            Self::Restart { occupant } => write!(f, "restart {occupant:?}"),
            Self::Restarted { occupant, service } => write!(f, "{occupant:?} of {service:?} runs here now"),
            Self::Depend { nonce } => write!(f, "probe {nonce}: are you there?"),
            Self::Dependable { nonce } => write!(f, "answer to probe {nonce}: yes"),
            _ => self.about_lists(f),
        }
    }
}

impl Msg {
    /// What clients ask about lists, and the answers.
    fn about_lists(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::List { query, service } => write!(f, "query {query}: who offers {service:?}?"),
            Self::Await { query, service, since, wait, full } => {
                let what = if *full { "the list" } else { "a notice" };
                write!(f, "query {query}: {what} of {service:?} when it is newer than {}, within {wait}", place(*since))
            }
            Self::Listed { query, mark, list, .. } => {
                write!(f, "answer to query {query}: {}, as of {}", listed(list), place(*mark))
            }
            Self::Stale { query } => write!(f, "answer to query {query}: there is a new list"),
            Self::Unchanged { query, held } => write!(f, "answer to query {query}: no change for {held}"),
            Self::Watch { query, service, after } => {
                write!(f, "query {query}: all changes of {service:?} after {}", place(*after))
            }
            Self::Events { query, after, upto, events } => {
                write!(
                    f,
                    "changes for query {query}, from {after} to {upto}: {}",
                    joined(events.iter().map(|event| format!("{event:?}")))
                )
            }
            Self::Compacted { query } => {
                write!(f, "answer to query {query}: not all changes are known here, request the list")
            }
            Self::Ping { query } => write!(f, "query {query}: how far have you come?"),
            Self::Pong { query, after, upto } => {
                write!(f, "answer to query {query}: at {upto}, and nothing else has changed since {after}")
            }
            Self::NoWatch { query } => write!(f, "answer to query {query}: no such watch"),
            Self::Elsewhere { query, leader } => write!(f, "answer to query {query}: {}", elsewhere(*leader)),
            other => f.write_str(faultlab_core::actor::Protocol::kind(other)),
        }
    }
}

impl fmt::Debug for Automated {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let record = |(record, list): (&u32, &Listed)| format!("record {record}: {}", listed(list));
        match self {
            Self::Put { version, plan } => write!(f, "plan {version:?}: {}", joined(plan.iter().map(record))),
            Self::Kept { version } => write!(f, "plan {version:?} is stored"),
            Self::Look { nonce } => write!(f, "request {nonce}: which plan does each record follow?"),
            Self::Seen { nonce, newest, records } => {
                let follows = |(record, version): &(u32, Option<_>)| match version {
                    Some(version) => format!("record {record} follows {version:?}"),
                    None => format!("record {record} follows no plan"),
                };
                let newest =
                    newest.map_or("there is no plan".to_owned(), |newest| format!("the newest plan is {newest:?}"));
                write!(f, "answer to request {nonce}: {newest}; {}", joined(records.iter().map(follows)))
            }
            Self::Apply { nonce, record, version } => {
                write!(f, "request {nonce}: record {record} shall follow plan {version:?}")
            }
            Self::Delete { nonce, before } => write!(f, "request {nonce}: delete the plans before {before:?}"),
            Self::Done { nonce } => write!(f, "answer to request {nonce}: done"),
        }
    }
}

fn wanted(request: Request, occupant: Occupant, service: Service) -> String {
    let verb = match request {
        Request::Register => "register",
        Request::Renew => "renew",
        Request::Deregister => "deregister",
        Request::Check(ready) => return format!("{occupant:?} of {service:?} is {}", state(ready)),
    };
    format!("{verb} {occupant:?} of {service:?}")
}

fn told(answer: Told) -> String {
    match answer {
        Told::Done => "done".to_owned(),
        Told::Unknown => "the instance is not listed".to_owned(),
        Told::Departed => "the instance has deregistered or was replaced".to_owned(),
        Told::Elsewhere(leader) => elsewhere(leader),
    }
}

fn elsewhere(leader: Option<NodeId>) -> String {
    leader.map_or("ask another registry".to_owned(), |leader| format!("ask {leader}"))
}

fn state(ready: bool) -> &'static str {
    if ready { "ready" } else { "not ready" }
}

fn unready(ready: bool) -> &'static str {
    if ready { "" } else { " (not ready)" }
}

pub(super) fn listed(list: &[(Occupant, bool)]) -> String {
    joined(list.iter().map(|(occupant, ready)| format!("{occupant:?}{}", unready(*ready))))
}

/// A place in a history: how many changes there have been, and whose they are.
pub(super) fn place(mark: Mark) -> String {
    match mark.origin {
        Origin::SHARED => format!("revision {}", mark.revision),
        origin => format!("revision {} of {origin:?}", mark.revision),
    }
}

fn joined(parts: impl Iterator<Item = String>) -> String {
    let all: Vec<String> = parts.collect();
    if all.is_empty() { "none".to_owned() } else { all.join(", ") }
}
