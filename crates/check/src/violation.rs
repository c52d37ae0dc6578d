//! The details that explain a violation: the event, the state of every node before and after it, and the operations that
//! were under way.
//!
//! None of this is kept while a run goes on. A run is a function of its scenario and its seed, so it is run once more up
//! to the event in question and looked at there. A run without violations, or one that need not be explained, has no
//! extra cost.

use faultlab_core::actor::line::{self, Line};
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::World;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Scene {
    pub nodes: Vec<NodeScene>,
    /// The operations that had begun and not ended.
    pub open: Vec<OpenOperation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NodeScene {
    pub name: String,
    /// Its role after the event.
    pub role: &'static str,
    /// Whether it was up after the event.
    pub up: bool,
    /// Its memory and its disk after the event: what the actor shows, or else all that is different from the beginning
    /// of the run, so that settings and the like are left out.
    pub state: Vec<Line>,
    /// What the event changed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<Change>,
}

/// A line of a node's state that an event changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Change {
    /// Where the value lies.
    pub label: String,
    /// The value before; `None` if there was none.
    pub before: Option<String>,
    /// The value after; `None` if there is none any more.
    pub after: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OpenOperation {
    pub op: u64,
    pub client: String,
}

/// Which handled event left each of these records, by its number.
pub fn events_of<P: Protocol>(mut world: World<P>, records: &BTreeSet<RecordId>) -> BTreeMap<RecordId, u64> {
    map_records(records, &mut |record| {
        while world.last_record() < record && world.step().is_some() {}
        world.stats().events
    })
}

/// The part of [`events_of`] that is compiled once.
fn map_records(records: &BTreeSet<RecordId>, event_of: &mut dyn FnMut(RecordId) -> u64) -> BTreeMap<RecordId, u64> {
    let mut events = BTreeMap::new();
    for record in records {
        events.insert(*record, event_of(*record));
    }
    events
}

/// A world that runs once more. Behind this trait, the code that makes scenes is compiled once for all protocols.
trait Replayed {
    /// Goes on until it has handled so many events, or to its end.
    fn run_to(&mut self, events: u64);
    fn nodes(&self) -> usize;
    fn name(&self, node: NodeId) -> &str;
    fn role(&self, node: NodeId) -> &'static str;
    fn is_up(&self, node: NodeId) -> bool;
    fn state(&self, node: NodeId) -> line::State;
    fn open_ops(&self) -> Vec<(NodeId, OpId)>;
}

impl<P: Protocol> Replayed for World<P> {
    fn run_to(&mut self, events: u64) {
        while self.stats().events < events && self.step().is_some() {}
    }

    fn nodes(&self) -> usize {
        self.len()
    }

    fn name(&self, node: NodeId) -> &str {
        &self.info(node).name
    }

    fn role(&self, node: NodeId) -> &'static str {
        self.node(node).role()
    }

    fn is_up(&self, node: NodeId) -> bool {
        World::is_up(self, node)
    }

    fn state(&self, node: NodeId) -> line::State {
        let node = self.node(node);
        line::State::of(node.actor(), node.disk())
    }

    fn open_ops(&self) -> Vec<(NodeId, OpId)> {
        World::open_ops(self).collect()
    }
}

impl Scene {
    /// The scenes at the given numbers of handled events, ascending, of a run that `world` is the beginning of. A number
    /// beyond the last event stands for the end of the run, where no event made a difference.
    pub fn replay<P: Protocol>(mut world: World<P>, events: &[u64]) -> Vec<Self> {
        Self::at_events(&mut world, events)
    }

    fn at_events(world: &mut dyn Replayed, events: &[u64]) -> Vec<Self> {
        let mut scenes = Vec::with_capacity(events.len());
        let begin = State::of_all(world);
        for &event in events {
            world.run_to(event - 1);
            let before = State::of_all(world);
            world.run_to(event);
            scenes.push(Self::of(world, &begin, &before));
        }
        scenes
    }

    /// What the event changed, on every node on which it did.
    pub fn changes(&self) -> Vec<(String, Vec<Change>)> {
        let changed = self.nodes.iter().filter(|node| !node.changes.is_empty());
        changed.map(|node| (node.name.clone(), node.changes.clone())).collect()
    }

    fn of(world: &dyn Replayed, begin: &[State], before: &[State]) -> Self {
        let node = |((id, begin), before): ((NodeId, &State), &State)| {
            let now = State::of(world, id);
            NodeScene {
                name: world.name(id).to_owned(),
                role: world.role(id),
                up: world.is_up(id),
                changes: now.changes_since(before),
                state: now.worth_telling(begin),
            }
        };
        let open = |(client, op): (NodeId, OpId)| OpenOperation { op: op.0, client: world.name(client).to_owned() };
        Self {
            nodes: (0..).map(NodeId).zip(begin).zip(before).map(node).collect(),
            open: world.open_ops().into_iter().map(open).collect(),
        }
    }
}

/// A node's state in lines.
struct State {
    lines: Vec<Line>,
    /// Whether the actor chose the lines.
    chosen: bool,
}

impl State {
    fn of_all(world: &dyn Replayed) -> Vec<Self> {
        (0..world.nodes() as u32).map(|id| Self::of(world, NodeId(id))).collect()
    }

    fn of(world: &dyn Replayed, id: NodeId) -> Self {
        let line::State { mut lines, chosen } = world.state(id);
        let name = |id: NodeId| (id.index() < world.nodes()).then(|| world.name(id).to_owned());
        for line in &mut lines {
            line.label = named(&line.label, name).into();
            line.value = named(&line.value, name);
        }
        Self { lines, chosen }
    }

    /// The lines that say something: all that were chosen; of others those that are not as at the beginning.
    fn worth_telling(self, begin: &Self) -> Vec<Line> {
        let known: BTreeSet<&Line> = begin.lines.iter().filter(|_| !self.chosen).collect();
        self.lines.into_iter().filter(|line| !known.contains(line)).collect()
    }

    /// What is different from an earlier state, in the order of the lines; what is gone comes last.
    fn changes_since(&self, before: &Self) -> Vec<Change> {
        let by_label = |state: &Self| -> BTreeMap<String, String> {
            state.lines.iter().map(|line| (line.label.to_string(), line.value.clone())).collect()
        };
        let (old, new) = (by_label(before), by_label(self));
        let changed = self.lines.iter().filter(|line| old.get(&*line.label) != Some(&line.value));
        let gone = before.lines.iter().filter(|line| !new.contains_key(&*line.label));
        let change = |line: &Line| Change {
            label: line.label.to_string(),
            before: old.get(&*line.label).cloned(),
            after: new.get(&*line.label).cloned(),
        };
        changed.chain(gone).map(change).collect()
    }
}

/// The text with the names of nodes in place of their numbers: `#3` becomes `n4`.
pub fn named(text: &str, name: impl Fn(NodeId) -> Option<String>) -> String {
    replace_numbers(text, &name)
}

fn replace_numbers(text: &str, name: &dyn Fn(NodeId) -> Option<String>) -> String {
    let mut parts = text.split('#');
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let digits = part.find(|c: char| !c.is_ascii_digit()).unwrap_or(part.len());
        let (number, rest) = part.split_at(digits);
        // A hash such as `#3fa0` or `7#0012` is no node.
        let is_word = rest.starts_with(char::is_alphabetic) || number.len() > 1 && number.starts_with('0');
        match number.parse().ok().filter(|_| !is_word).and_then(|number| name(NodeId(number))) {
            Some(name) => out.push_str(&name),
            None => out.extend(["#", number]),
        }
        out.push_str(rest);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_of_nodes_become_names() {
        let name = |id: NodeId| (id.0 < 2).then(|| format!("n{}", id.0 + 1));
        assert_eq!(named("#0 asks #1, #12, # and #x", name), "n1 asks n2, #12, # and #x");
        assert_eq!(named("#1fa0 and 7#0001", name), "#1fa0 and 7#0001");
        assert_eq!(named("nobody", name), "nobody");
    }

    #[test]
    fn a_change_says_what_was_before_and_what_is_after() {
        let state = |lines: &[(&str, &str)]| State {
            lines: lines.iter().map(|(label, value)| Line::new(label.to_string(), *value)).collect(),
            chosen: false,
        };
        let before = state(&[("term", "1"), ("log[1]", "x"), ("vote", "None"), ("asked", "5")]);
        let after = state(&[("term", "2"), ("log[1]", "x"), ("log[2]", "y"), ("vote", "None")]);
        let change = |label: &str, before: Option<&str>, after: Option<&str>| Change {
            label: label.into(),
            before: before.map(str::to_owned),
            after: after.map(str::to_owned),
        };
        assert_eq!(
            after.changes_since(&before),
            [change("term", Some("1"), Some("2")), change("log[2]", None, Some("y")), change("asked", Some("5"), None)]
        );
        assert_eq!(after.changes_since(&after), []);
        assert_eq!(after.worth_telling(&before), [Line::new("term", "2"), Line::new("log[2]", "y")]);
    }
}
