//! Single messages that are lost, late, repeated or corrupted.

use super::{Draw, Drawn, FaultKind, Whom, Wrong, fits, links_between, links_in};
use crate::faults::table::FaultTable;
use crate::faults::targets::{Candidates, some_share};
use crate::tables::select::{Selector, every_node};
use faultlab_core::engine::network::window::{Change, MessageFault, Selection, Which};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Share, SpanRange};
use faultlab_core::sim::fault::Action;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Single messages, selected by kind, number or probability. Messages are counted on each link from the beginning of
/// the fault.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PickTable {
    /// Only messages of this kind, such as "append". `summary.json` lists the kinds of a run. Default: all kinds.
    pub kind: Option<String>,
    /// The senders. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub from: Selector,
    /// The receivers. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub to: Selector,
    /// Only the first messages of each link, as many as this. At most one of `count`, `nth`, `every` and `share`;
    /// without any, all messages.
    #[schemars(range(min = 1))]
    pub count: Option<u64>,
    /// Only the message with this number on its link; the first is 1.
    #[schemars(range(min = 1))]
    pub nth: Option<u64>,
    /// Every second, third, ... message of each link.
    #[schemars(range(min = 2))]
    pub every: Option<u64>,
    /// Each message with this probability, from 0 to 100%.
    pub share: Option<Share>,
}

impl PickTable {
    fn action(&self, message_fault: MessageFault) -> Action {
        Action::Window(links_between(&self.from, &self.to, false), Change::Select(self.selection(), message_fault))
    }

    fn selection(&self) -> Selection {
        let which = match self {
            Self { count: Some(count), .. } => Which::First(*count),
            Self { nth: Some(nth), .. } => Which::Nth(*nth),
            Self { every: Some(every), .. } => Which::Every(*every),
            Self { share: Some(share), .. } => Which::Share(*share),
            _ => Which::All,
        };
        Selection { kind: self.kind.clone(), which }
    }

    /// What is wrong with the choice of messages of the fault with this `key`.
    fn problems(&self, key: &'static str) -> Vec<Wrong> {
        let mut problems = Vec::new();
        let PickTable { count, nth, every, share, kind, .. } = self;
        let given = [
            ("count", count.is_some()),
            ("nth", nth.is_some()),
            ("every", every.is_some()),
            ("share", share.is_some()),
        ];
        let given: Vec<&str> = given.into_iter().filter(|(_, given)| *given).map(|(name, _)| name).collect();
        if given.len() > 1 {
            let message = format!("messages are selected in one way, this fault has {}", given.join(" and "));
            problems.push((key, message, "write a [[fault]] of its own for each"));
        }
        let numbers = [("count", *count, 1), ("nth", *nth, 1), ("every", *every, 2)];
        for (name, number, least) in numbers {
            if let Some(number) = number.filter(|number| *number < least) {
                let help = match name {
                    "every" => "leave it out to pick every message",
                    _ => "messages are counted from one",
                };
                problems.push((key, format!("`{name}` is {number}, but it is at least {least}"), help));
            }
        }
        if *share == Some(Share::NEVER) {
            problems.push((key, "the share is 0%, so no message is selected".into(), "write such as share = \"10%\""));
        }
        if kind.as_ref().is_some_and(|kind| kind.trim().is_empty()) {
            problems.push((key, "`kind` is empty".into(), "leave `kind` out for any kind"));
        }
        problems
    }

    /// Some of the messages that some servers send, or get.
    fn draw(targets: &Candidates, rng: &mut Stream) -> Self {
        let (from, to) = targets.one_end(rng);
        Self { from, to, kind: None, count: None, nth: None, every: None, share: Some(some_share(rng)) }
    }
}

/// The kind of the messages that the fault selects, with its key.
pub(crate) fn kind(fault: &FaultTable) -> Option<(&'static str, &str)> {
    let kinds = [
        ("drop", fault.drop.as_deref().map(|pick| &pick.kind)),
        ("duplicate", fault.duplicate.as_deref().map(|pick| &pick.kind)),
        ("delay", fault.delay.as_deref().map(|delay| &delay.kind)),
        ("late_copy", fault.late_copy.as_deref().map(|copy| &copy.kind)),
    ];
    kinds.into_iter().find_map(|(key, kind)| Some((key, kind?.as_deref()?)))
}

pub(crate) static DROP: FaultKind = FaultKind {
    name: "drop",
    whom: links_in!(drop),
    harms: false,
    action: |fault| fault.drop.as_ref().map(|pick| pick.action(MessageFault::Drop)),
    problems: |fault, _| fault.drop.as_ref().map_or_else(Vec::new, |pick| pick.problems("drop")),
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 13,
        servers: 1,
        fill: |fault, targets, rng| fault.drop = Some(Box::new(PickTable::draw(targets, rng))),
    }]),
};

pub(crate) static DUPLICATE: FaultKind = FaultKind {
    name: "duplicate",
    whom: links_in!(duplicate),
    harms: false,
    action: |fault| fault.duplicate.as_ref().map(|pick| pick.action(MessageFault::Duplicate)),
    problems: |fault, _| fault.duplicate.as_ref().map_or_else(Vec::new, |pick| pick.problems("duplicate")),
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 14,
        servers: 1,
        fill: |fault, targets, rng| fault.duplicate = Some(Box::new(PickTable::draw(targets, rng))),
    }]),
};

/// Single messages that take longer, selected by kind, number or probability. Messages are counted on each link from
/// the beginning of the fault.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DelayTable {
    /// The additional delay: "200ms", or a range such as "50ms..1s".
    pub by: SpanRange,
    /// Only messages of this kind, such as "append". `summary.json` lists the kinds of a run. Default: all kinds.
    pub kind: Option<String>,
    /// The senders. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub from: Selector,
    /// The receivers. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub to: Selector,
    /// Only the first messages of each link, as many as this. At most one of `count`, `nth`, `every` and `share`;
    /// without any, all messages.
    #[schemars(range(min = 1))]
    pub count: Option<u64>,
    /// Only the message with this number on its link; the first is 1.
    #[schemars(range(min = 1))]
    pub nth: Option<u64>,
    /// Every second, third, ... message of each link.
    #[schemars(range(min = 2))]
    pub every: Option<u64>,
    /// Each message with this probability, from 0 to 100%.
    pub share: Option<Share>,
}

impl DelayTable {
    /// Only the message of this kind with this number, on every link.
    pub(crate) fn nth_of(kind: Option<String>, nth: u64, by: SpanRange) -> Self {
        let (from, to) = (every_node(), every_node());
        Self { by, kind, from, to, count: None, nth: Some(nth), every: None, share: None }
    }

    fn pick(&self) -> PickTable {
        let Self { by: _, kind, from, to, count, nth, every, share } = self.clone();
        PickTable { kind, from, to, count, nth, every, share }
    }
}

pub(crate) static DELAY: FaultKind = FaultKind {
    name: "delay",
    whom: links_in!(delay),
    harms: false,
    action: |fault| fault.delay.as_ref().map(|delay| delay.pick().action(MessageFault::Delay(delay.by))),
    problems: |fault, _| {
        let Some(delay) = &fault.delay else { return Vec::new() };
        let mut problems = delay.pick().problems("delay");
        if delay.by.max.is_zero() {
            problems.push(("delay", "the delay is 0s".into(), "write such as by = \"200ms\""));
        }
        problems
    },
    misfit: fits,
    drawn: Drawn::Together,
};

pub(crate) static LATE_COPY: FaultKind = FaultKind {
    name: "late_copy",
    whom: links_in!(late_copy),
    harms: false,
    action: |fault| fault.late_copy.as_ref().map(|copy| copy.pick().action(MessageFault::Duplicate)),
    problems: |fault, _| {
        let Some(copy) = &fault.late_copy else { return Vec::new() };
        let mut problems = copy.pick().problems("late_copy");
        if copy.by.max.is_zero() {
            problems.push(("late_copy", "the copy is 0s late".into(), "write such as by = \"2s\", or use `duplicate`"));
        }
        problems
    },
    misfit: fits,
    drawn: Drawn::Together,
};

/// Links that corrupt messages.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CorruptTable {
    /// The senders. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub from: Selector,
    /// The receivers. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub to: Selector,
    /// Whether this holds in the other direction too. Default false.
    #[serde(default)]
    pub both_ways: bool,
    /// The ratio of messages that are corrupted, from 0 to 100%.
    pub share: Share,
}

impl CorruptTable {
    fn action(&self, silently: bool) -> Action {
        let Self { from, to, both_ways, share } = self;
        Action::Window(links_between(from, to, *both_ways), Change::Corrupt { share: *share, silently })
    }

    fn problems(&self, key: &'static str) -> Vec<Wrong> {
        let wrong = (key, "the share is 0%, so no message is corrupted".into(), "write such as share = \"5%\"");
        if self.share == Share::NEVER { vec![wrong] } else { Vec::new() }
    }
}

pub(crate) static CORRUPT: FaultKind = FaultKind {
    name: "corrupt",
    whom: links_in!(corrupt),
    harms: false,
    action: |fault| fault.corrupt.as_ref().map(|table| table.action(false)),
    problems: |fault, _| fault.corrupt.as_ref().map_or_else(Vec::new, |table| table.problems("corrupt")),
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 15,
        servers: 1,
        fill: |fault, targets, rng| {
            let (from, share) = (targets.some(rng), some_share(rng));
            fault.corrupt = Some(Box::new(CorruptTable { from, to: every_node(), both_ways: true, share }));
        },
    }]),
};

pub(crate) static CORRUPT_SILENTLY: FaultKind = FaultKind {
    name: "corrupt_silently",
    whom: links_in!(corrupt_silently),
    harms: false,
    action: |fault| fault.corrupt_silently.as_ref().map(|table| table.action(true)),
    problems: |fault, _| {
        fault.corrupt_silently.as_ref().map_or_else(Vec::new, |table| table.problems("corrupt_silently"))
    },
    misfit: fits,
    drawn: Drawn::Never,
};
