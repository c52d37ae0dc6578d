//! `upon`: the moment that a fault waits for.

use crate::tables::select::Selector;
use faultlab_core::actor::Cue;
use faultlab_core::engine::Span;
use faultlab_core::sim::fault::Targets;
use faultlab_core::sim::moment::{Moment, NodeEvent};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// a table such as { received = "vote", nth = 2 }
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UponTable {
    /// A node receives a message of this kind. `summary.json` lists the kinds of a run.
    pub received: Option<String>,
    /// A node sends a message of this kind. A message to several nodes counts once for each.
    pub sent: Option<String>,
    /// A node writes to its disk.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub write: bool,
    /// A real program logs a line that contains this text.
    pub log: Option<String>,
    /// A real program sends or receives a packet that contains this text.
    pub bytes: Option<String>,
    /// A real program changes or syncs a file whose name matches this glob, such as "*.wal".
    pub file: Option<String>,
    /// A real program makes this call on its disk: "write", "fsync", "rename", "create", "unlink", "truncate", "mkdir" or "link", or one
    /// of several as in "rename|unlink". It may stand beside `file`.
    pub call: Option<String>,
    /// The nodes where this counts, chosen at the fault's `at`. Default: all servers.
    #[serde(default = "all_servers", skip_serializing_if = "is_all_servers")]
    pub on: Selector,
    /// Which time it happens, counted on all these nodes together from `at` on. Default 1.
    #[serde(default = "first", skip_serializing_if = "is_first")]
    #[schemars(range(min = 1))]
    pub nth: u64,
    /// How long after the moment the fault begins. Default "0s": before the node does anything else.
    #[serde(default, skip_serializing_if = "is_at_once")]
    pub after: Span,
    /// How long the fault waits. If the moment has not come by then, the fault never begins. Default: to the end of the
    /// run.
    pub within: Option<Span>,
}

const CALLS: [&str; 8] = ["write", "fsync", "rename", "create", "unlink", "truncate", "mkdir", "link"];

fn all_servers() -> Selector {
    Selector(Targets::All)
}

fn is_all_servers(on: &Selector) -> bool {
    *on == all_servers()
}

fn first() -> u64 {
    1
}

fn is_first(nth: &u64) -> bool {
    *nth == first()
}

fn is_at_once(after: &Span) -> bool {
    after.is_zero()
}

impl UponTable {
    /// The first time that a server receives a message of this kind; without a kind, that it writes.
    pub(crate) fn new(received: Option<String>) -> Self {
        let write = received.is_none();
        Self {
            received,
            sent: None,
            write,
            log: None,
            bytes: None,
            file: None,
            call: None,
            on: all_servers(),
            nth: first(),
            after: Span::ZERO,
            within: None,
        }
    }

    /// The kind of the message that it waits for, with its key.
    pub(crate) fn message(&self) -> Option<(&'static str, &str)> {
        let received = self.received.as_deref().map(|kind| ("received", kind));
        received.or_else(|| Some(("sent", self.sent.as_deref()?)))
    }

    /// What it waits for in a real program.
    pub(crate) fn cue(&self) -> Option<Cue> {
        let on_disk = self.call.is_some() || self.file.is_some();
        let disk = on_disk.then(|| Cue::Disk { call: self.call.clone(), file: self.file.clone() });
        disk.or(self.log.clone().map(Cue::Log)).or(self.bytes.clone().map(Cue::Bytes))
    }

    pub(crate) fn moment(&self) -> Moment {
        let event = match self.message() {
            Some(("received", _)) => NodeEvent::Receives,
            Some(_) => NodeEvent::Sends,
            None => NodeEvent::Writes,
        };
        let mut moment = Moment::new(event);
        moment.kind = self.message().map(|(_, kind)| kind.to_owned());
        moment.cue = self.cue();
        moment.on = self.on.0.clone();
        (moment.nth, moment.after, moment.within) = (self.nth, self.after, self.within);
        moment
    }

    /// What is wrong with it whatever the cluster, and a way out.
    pub(crate) fn problems(&self) -> Vec<(String, &'static str)> {
        let mut problems = Vec::new();
        let given = [
            ("received", self.received.is_some()),
            ("sent", self.sent.is_some()),
            ("write", self.write),
            ("log", self.log.is_some()),
            ("bytes", self.bytes.is_some()),
            ("file", self.file.is_some()),
            ("call", self.call.is_some() && self.file.is_none()),
        ];
        let given: Vec<&str> = given.into_iter().filter(|(_, given)| *given).map(|(name, _)| name).collect();
        match given.as_slice() {
            [_] => {}
            [] => problems.push(("this names no moment".into(), "add one of received, sent, write")),
            _ => {
                let message = format!("a fault waits for one moment, this one has {}", given.join(" and "));
                problems.push((message, "write a [[fault]] of its own for each"));
            }
        }
        if self.message().is_some_and(|(_, kind)| kind.trim().is_empty()) {
            problems.push(("the kind of message is empty".into(), "write such as received = \"vote\""));
        }
        if let Some(call) = self.call.iter().flat_map(|calls| calls.split('|')).find(|call| !CALLS.contains(call)) {
            let help = "name write, fsync, rename, create, unlink, truncate, mkdir or link";
            problems.push((format!("a fault cannot wait for the call `{call}`"), help));
        }
        if [&self.log, &self.bytes, &self.file].into_iter().flatten().any(String::is_empty) {
            problems.push(("the text to wait for is empty".into(), "write such as log = \"ready\""));
        }
        if self.nth == 0 {
            problems.push(("`nth` is 0, but it is at least 1".into(), "moments are counted from one"));
        }
        if self.within == Some(Span::ZERO) {
            problems.push(("the fault waits for 0s".into(), "write such as within = \"2s\", or leave it out"));
        }
        problems
    }
}
