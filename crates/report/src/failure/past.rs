//! What led to a violation, and what of it is worth a line.
//!
//! The *causal past* of an event (Lamport 1978) is whatever could have influenced it: what happened before on the same
//! node, or reached it through messages. Nearly all of it is routine. A *moment* is something that a node handled, together with
//! what it did at once, and it is worth telling in this order:
//!
//! 1. the event, what it contradicts, and the chain of causes of both;
//! 2. what is about something that the finding names, such as a request: where it appears first, and the last times;
//! 3. key events: roles, crashes and other faults, the latest first;
//! 4. node events, the latest first: writes and answers. Of similar ones, without a key event between them, only the
//!    last is shown, with their number;
//! 5. what clients were asked besides.
//!
//! The rest is counted. A crash ends what a node can tell others, so it would be missing from a past that is only causal; crashes of
//! nodes that play a part belong to it too.

use super::named::is_about;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use faultlab_core::engine::trace::{Delivery, DropReason, Record, RecordId, RecordKind};

/// How many rows a diagram has at most, and how many of them go to each chain of causes and to key events.
const ROWS: usize = 36;
const CHAIN: usize = 5;
const KEY_EVENTS: usize = 13;
/// How many moments are told because the finding names what they are about.
const NAMED: usize = 6;

/// What a node handled or what was done to it, with what it did at once and what it sent.
pub(super) struct Moment<'a> {
    /// What was handled.
    pub(super) record: &'a Record,
    /// Roles, writes and returns that followed.
    pub(super) effects: Vec<&'a Record>,
    /// The messages that it sent and that were not received, with the reason; none for routine.
    pub(super) lost: Vec<(&'a Record, &'static str)>,
    /// Whether this is the beginning or the end of a fault that needs no row of its own: its effects are shown on the nodes, or it
    /// affected nothing.
    mute: bool,
}

/// How much a moment matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Weight {
    KeyEvent,
    NodeEvent,
    Routine,
}

impl Moment<'_> {
    fn weight(&self) -> Weight {
        let later = self.record.time.as_nanos() > 0;
        let role = later && self.effects.iter().any(|effect| matches!(effect.what, RecordKind::Role { .. }));
        let singled_out = self.lost.iter().any(|(send, _)| is_dropped(&send.what));
        match &self.record.what {
            RecordKind::FaultBegin { .. } if !later => Weight::Routine,
            RecordKind::FaultBegin { .. } | RecordKind::FaultEnd { .. } if self.mute => Weight::Routine,
            RecordKind::Start { incarnation: 0 } => Weight::Routine,
            RecordKind::FaultBegin { .. } | RecordKind::FaultEnd { .. } | RecordKind::Settle { .. } => Weight::KeyEvent,
            RecordKind::Start { .. }
            | RecordKind::Crash { .. }
            | RecordKind::Panic { .. }
            | RecordKind::TornWrite
            | RecordKind::DiskFailed { .. }
            | RecordKind::ClockStep { .. } => Weight::KeyEvent,
            RecordKind::Pause | RecordKind::Resume | RecordKind::Impaired { .. } | RecordKind::Mended { .. } => {
                Weight::KeyEvent
            }
            _ if role => Weight::KeyEvent,
            RecordKind::Invoke { .. } => Weight::NodeEvent,
            _ if singled_out => Weight::NodeEvent,
            _ if self.effects.iter().any(|effect| is_node_event(&effect.what)) => Weight::NodeEvent,
            _ => Weight::Routine,
        }
    }

    /// Whether it is something that happens to a machine, rather than something that a node handles.
    fn is_done_to_it(&self) -> bool {
        !matches!(
            self.record.what,
            RecordKind::Deliver { .. } | RecordKind::Timer { .. } | RecordKind::Invoke { .. } | RecordKind::Sync { .. }
        )
    }

    /// Whether the same is done to two machines at the same time, or told to them with the same effect.
    fn is_one_with(&self, other: &Self) -> bool {
        let (one, two) = (self.record, other.record);
        if one.node.is_none() || one.time != two.time || !(self.lost.is_empty() && other.lost.is_empty()) {
            return false;
        }
        match (&one.what, &two.what) {
            (RecordKind::Deliver { from, text, .. }, RecordKind::Deliver { from: sender, text: said, .. }) => {
                let effects = self.effects.iter().map(|effect| &effect.what);
                (from, text) == (sender, said) && effects.eq(other.effects.iter().map(|effect| &effect.what))
            }
            (one, two) => self.is_done_to_it() && std::mem::discriminant(one) == std::mem::discriminant(two),
        }
    }

    /// How many rows it takes.
    fn rows(&self) -> usize {
        1 + usize::from(!self.lost.is_empty())
    }

    /// What makes two node events alike.
    fn likeness(&self) -> (Option<NodeId>, Option<NodeId>, String) {
        let (from, what) = match &self.record.what {
            RecordKind::Deliver { from, kind, .. } => (Some(*from), (*kind).to_owned()),
            RecordKind::Timer { name, .. } => (None, name.clone()),
            RecordKind::Invoke { .. } => (None, "asked".into()),
            other => (None, format!("{:?}", std::mem::discriminant(other))),
        };
        (self.record.node, from, what)
    }
}

fn is_node_event(what: &RecordKind) -> bool {
    matches!(what, RecordKind::Write { .. } | RecordKind::Return { .. })
}

fn is_dropped(what: &RecordKind) -> bool {
    matches!(what, RecordKind::Send { passage: Delivery::Dropped, .. })
}

/// Whether it is something that a node handles, or that the world does to it.
fn is_handled(what: &RecordKind) -> bool {
    !matches!(
        what,
        RecordKind::Send { .. }
            | RecordKind::Write { .. }
            | RecordKind::Role { .. }
            | RecordKind::Note { .. }
            | RecordKind::Return { .. }
            | RecordKind::Drop { .. }
            | RecordKind::Violation { .. }
    )
}

/// Why a message did not arrive; nothing if it did, or may still.
fn ending(delivery: Delivery) -> Option<&'static str> {
    match delivery {
        Delivery::Lost => Some("lost on its way to"),
        Delivery::Cut => Some("cut off from"),
        Delivery::Capped => Some("lost among too many in flight to"),
        Delivery::Dropped => Some("dropped by a fault on its way to"),
        Delivery::Corrupted => Some("corrupted on its way to"),
        Delivery::Overflowed => Some("lost in the full queue of the link to"),
        _ => None,
    }
}

/// What is told of a past.
#[derive(Default)]
pub(super) struct Past<'a> {
    /// What is told, in order, with how many moments each stands for.
    pub(super) told: Vec<(Moment<'a>, usize)>,
    pub(super) event: Option<RecordId>,
    /// What it contradicts.
    pub(super) against: Option<RecordId>,
    /// How many messages, timers and operations of the past are not told.
    pub(super) left_out: [usize; 3],
}

impl<'a> Past<'a> {
    /// The past of the last thing that was handled up to `last`, and up to `against`. The finding names `names`, and these
    /// nodes.
    pub(super) fn of(
        records: &'a [Record],
        last: RecordId,
        against: Option<RecordId>,
        (names, named_nodes): (&[String], &[NodeId]),
    ) -> Self {
        let end = records.partition_point(|record| record.id <= last);
        let moments = without_routine(moments(&records[..end]), names);
        let Some(event) = handled(records, &moments, last) else { return Self::default() };
        let against = against.and_then(|against| handled(records, &moments, against)).filter(|place| *place != event);
        let anchors = [Some(event), against];
        let within = causal(&records[..end], &moments, anchors.iter().flatten().copied().collect());
        let mut choice = Choice { moments: &moments, kept: OrderedMap::new(), room: ROWS };
        for anchor in anchors.into_iter().flatten() {
            choice.keep(anchor, 1);
            for place in chain(records, &moments, anchor).into_iter().take(CHAIN) {
                choice.keep(place, 1);
            }
        }
        for place in about(&moments[..=event], names, named_nodes) {
            choice.keep(place, 1);
        }
        let nodes: OrderedSet<NodeId> = within.iter().filter_map(|place| moments[*place].record.node).collect();
        let of_the_past = |place: &usize| {
            let moment = &moments[*place];
            let plays = moment.record.node.is_none_or(|node| nodes.contains(&node));
            *place < event && (within.contains(place) || moment.is_done_to_it() && plays)
        };
        let past: Vec<usize> = (0..moments.len()).rev().filter(of_the_past).collect();
        let key_events = past.iter().filter(|place| moments[**place].weight() == Weight::KeyEvent);
        for place in key_events.take(KEY_EVENTS) {
            choice.keep(*place, 1);
        }
        // How a request was handled says more than that it was made.
        let is_asked = |place: usize| matches!(moments[place].record.what, RecordKind::Invoke { .. });
        let (asked, done): (Vec<_>, Vec<_>) =
            node_events(&moments, &past).into_iter().partition(|(place, _)| is_asked(*place));
        for (place, alike) in done.into_iter().chain(asked) {
            choice.keep(place, alike);
        }
        // Where node events are few, there is room for more key events.
        for place in &past {
            if moments[*place].weight() == Weight::KeyEvent {
                choice.keep(*place, 1);
            }
        }
        let kept = choice.kept;
        let mut left_out = [0; 3];
        for place in past.iter().filter(|place| !kept.contains_key(place)) {
            match moments[*place].record.what {
                RecordKind::Deliver { .. } => left_out[0] += 1,
                RecordKind::Timer { .. } => left_out[1] += 1,
                RecordKind::Invoke { .. } => left_out[2] += 1,
                _ => {}
            }
        }
        let id = |place: usize| moments[place].record.id;
        let (event, against) = (Some(id(event)), against.map(id));
        let told = moments.into_iter().enumerate();
        let told = told.filter_map(|(place, moment)| Some((moment, *kept.get(&place)?))).collect();
        Self { told, event, against, left_out }
    }
}

/// What is kept, as long as there is room.
struct Choice<'m, 'a> {
    moments: &'m [Moment<'a>],
    kept: OrderedMap<usize, usize>,
    room: usize,
}

impl Choice<'_, '_> {
    fn keep(&mut self, place: usize, alike: usize) {
        // What happens to several machines at once takes one row.
        let shared = |other: &usize| self.moments[*other].is_one_with(&self.moments[place]);
        let rows = if self.kept.keys().any(shared) { 0 } else { self.moments[place].rows() };
        if rows <= self.room && !self.kept.contains_key(&place) {
            self.room -= rows;
            self.kept.insert(place, alike);
        }
    }
}

/// All moments, in order.
fn moments(records: &[Record]) -> Vec<Moment<'_>> {
    let mut moments: Vec<Moment<'_>> = Vec::new();
    let place =
        |moments: &[Moment<'_>], id: RecordId| moments.binary_search_by_key(&id, |moment| moment.record.id).ok();
    for record in records {
        let cause = record.cause.and_then(|cause| place(&moments, cause));
        match (&record.what, cause) {
            (RecordKind::Send { passage: delivery, .. }, Some(cause)) => {
                moments[cause].lost.extend(ending(*delivery).map(|ending| (record, ending)));
            }
            (RecordKind::Write { .. } | RecordKind::Role { .. } | RecordKind::Return { .. }, Some(cause)) => {
                moments[cause].effects.push(record);
            }
            (RecordKind::Drop { reason, .. }, _) => {
                let send = record.cause.and_then(|send| find(records, send));
                let ending = match reason {
                    DropReason::Down => "finds no process at",
                    DropReason::InboxFull => "finds a full inbox at",
                };
                if let Some((send, place)) = send.and_then(|send| Some((send, place(&moments, send.cause?)?))) {
                    moments[place].lost.push((send, ending));
                }
            }
            _ => {}
        }
        if is_handled(&record.what) {
            if let Some(cause) = cause.filter(|_| record.node.is_some()) {
                moments[cause].mute = true;
            }
            let mute = match &record.what {
                RecordKind::FaultBegin { groups, ends, .. } => groups.is_empty() && ends.is_empty(),
                RecordKind::FaultEnd { .. } => cause.is_some_and(|begin| moments[begin].mute),
                _ => false,
            };
            moments.push(Moment { record, effects: Vec::new(), lost: Vec::new(), mute });
        }
    }
    moments
}

/// Forgets lost messages of routine, unless the finding names what they are about: there are always some more.
fn without_routine<'a>(mut moments: Vec<Moment<'a>>, names: &[String]) -> Vec<Moment<'a>> {
    for moment in &mut moments {
        let is_named = |send: &Record| names.iter().any(|name| is_about(&send.what, name));
        if moment.weight() == Weight::Routine {
            moment.lost.retain(|(send, _)| is_named(send));
        }
        // The first one is shown.
        moment.lost.order_by_key(|(send, _)| !is_named(send));
    }
    moments
}

/// The moments that are about what has one of these names: of each name the first and the last ones, also on `nodes` alone,
/// and the rarest names first.
fn about(moments: &[Moment<'_>], names: &[String], nodes: &[NodeId]) -> Vec<usize> {
    let is_about = |moment: &Moment<'_>, name: &str| {
        let sent = moment.lost.iter().map(|(send, _)| *send);
        let mut told = std::iter::once(moment.record).chain(moment.effects.iter().copied()).chain(sent);
        told.any(|record| is_about(&record.what, name))
    };
    let mut found: Vec<Vec<usize>> = names
        .iter()
        .map(|name| (0..moments.len()).filter(|place| is_about(&moments[*place], name)).collect())
        .collect();
    found.order_by_key(Vec::len);
    let ends = |places: Vec<usize>| {
        let there = |place: &usize| moments[*place].record.node.is_some_and(|node| nodes.contains(&node));
        let on_nodes = places.iter().rev().copied().filter(there).take(2);
        let last = places.iter().rev().copied().take(2);
        on_nodes.chain(places.first().copied()).chain(last).collect::<Vec<_>>()
    };
    found.into_iter().flat_map(ends).take(NAMED).collect()
}

/// The record with this number.
pub(super) fn find(records: &[Record], id: RecordId) -> Option<&Record> {
    let place = records.binary_search_by_key(&id, |record| record.id).ok()?;
    records.get(place)
}

/// The moment of what was handled when a record was made.
fn handled(records: &[Record], moments: &[Moment<'_>], last: RecordId) -> Option<usize> {
    let place = records.partition_point(|record| record.id <= last).checked_sub(1)?;
    let mut record = records.get(place)?;
    loop {
        if let Ok(place) = moments.binary_search_by_key(&record.id, |moment| moment.record.id) {
            return Some(place);
        }
        record = find(records, record.cause?)?;
    }
}

/// The moments that caused this one, the latest first: messages back to the timer or the operation that began it, and what set that
/// timer.
fn chain(records: &[Record], moments: &[Moment<'_>], from: usize) -> Vec<usize> {
    let mut found = Vec::new();
    let mut place = from;
    let mut last = false;
    while !last {
        last = matches!(moments[place].record.what, RecordKind::Timer { .. });
        let Some(cause) = moments[place].record.cause else { break };
        let Some(next) = handled(records, moments, cause) else { break };
        if next >= place {
            break;
        }
        found.push(next);
        place = next;
    }
    found
}

/// The moments in the causal past of these.
fn causal(records: &[Record], moments: &[Moment<'_>], anchors: Vec<usize>) -> OrderedSet<usize> {
    let mut wanted: OrderedSet<RecordId> = anchors.into_iter().map(|place| moments[place].record.id).collect();
    let (mut reached, mut within) = (OrderedSet::new(), OrderedSet::new());
    let mut place = moments.len();
    for record in records.iter().rev() {
        let moment = place.checked_sub(1).filter(|place| moments[*place].record.id == record.id);
        place = moment.unwrap_or(place);
        if matches!(record.what, RecordKind::Violation { .. }) {
            continue;
        }
        if wanted.remove(&record.id) | record.node.is_some_and(|node| reached.contains(&node)) {
            reached.extend(record.node);
            wanted.extend(record.cause);
            within.extend(moment);
        }
    }
    within
}

/// The node events of a past that is given from its end, each with how many it stands for.
fn node_events(moments: &[Moment<'_>], past: &[usize]) -> Vec<(usize, usize)> {
    type Alike = ((Option<NodeId>, Option<NodeId>, String), [usize; 2]);
    // How many key events came since, for all nodes and on each node.
    let (mut turns, mut turned) = (0, OrderedMap::<NodeId, usize>::new());
    let mut groups: OrderedMap<Alike, usize> = OrderedMap::new();
    let mut node_events: Vec<(usize, usize)> = Vec::new();
    for place in past {
        let moment = &moments[*place];
        match (moment.weight(), moment.record.node) {
            (Weight::KeyEvent, None) => turns += 1,
            (Weight::KeyEvent, Some(node)) => *turned.entry(node).or_default() += 1,
            (Weight::NodeEvent, node) => {
                let turned = node.and_then(|node| turned.get(&node).copied()).unwrap_or(0);
                let group = groups.entry((moment.likeness(), [turns, turned])).or_insert(node_events.len());
                match node_events.get_mut(*group) {
                    Some((_, alike)) => *alike += 1,
                    None => node_events.push((*place, 1)),
                }
            }
            (Weight::Routine, _) => {}
        }
    }
    node_events
}
