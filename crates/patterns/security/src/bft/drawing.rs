//! The picture: validators against rounds, around the most interesting height.

use super::Config;
use super::evidence::Evidence;
use super::message::{Block, Change, Height, Msg, Round, Statement, Step};
use super::validator_set::Conduct;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Point, Shape};
use faultlab_scenario::kit::identity::{Identity, Signed};

/// How many rounds and how many nodes fit.
const COLUMNS: usize = 6;
const LANES: usize = 24;

/// Notes who signed and committed what, and when.
pub(super) struct Painter {
    config: Config,
    evidence: Evidence,
    signatures: OrderedMap<(Statement, Identity), Vec<(NodeId, Time)>>,
    commits: OrderedMap<(Height, NodeId), (Round, Block, Time)>,
    /// The first height with a fork, and the first with a conviction.
    fork: Option<Height>,
    offence: Option<Height>,
}

impl Painter {
    pub(super) fn new(config: &Config) -> Self {
        let signatures = OrderedMap::new();
        let commits = OrderedMap::new();
        Self { config: config.clone(), evidence: Evidence::new(config), signatures, commits, fork: None, offence: None }
    }

    fn note(&mut self, node: NodeId, change: &Change, now: Time) {
        if let Change::Commit(certificate) = change {
            let height = certificate.height;
            let mut others = self.commits.range((height, NodeId(0))..(height + 1, NodeId(0)));
            if others.any(|(_, (_, block, _))| *block != certificate.block) {
                self.fork.get_or_insert(height);
            }
            self.commits.insert((height, node), (certificate.round, certificate.block, now));
        }
        let Some(signed) = change.statement() else { return };
        let is_new = self.evidence.add(signed);
        if is_new && self.offence.is_none() && self.evidence.against(signed).is_some() {
            self.offence = Some(signed.height);
        }
        // A statement that its signer has not stored is drawn at the validator's first node.
        let is_own = matches!(change, Change::Sign(_));
        if is_own || is_new {
            let node = if is_own { node } else { NodeId(signed.signer().0) };
            let nodes = self.signatures.entry((*signed.value(), signed.signer())).or_default();
            if nodes.iter().all(|(other, _)| *other != node) {
                nodes.push((node, now));
            }
        }
    }

    /// The height of a fork, of a conviction, or with the most rounds; and the rounds that are shown around it.
    fn window(&self) -> (Height, Vec<(Height, Round)>) {
        let all: OrderedSet<_> =
            self.signatures.keys().map(|(statement, _)| (statement.height, statement.round)).collect();
        let all: Vec<_> = all.iter().copied().collect();
        let longest = all.iter().rev().max_by_key(|(_, round)| *round).map_or(1, |(height, _)| *height);
        let focus = self.fork.or(self.offence).unwrap_or(longest);
        let first = all.partition_point(|(height, _)| *height < focus);
        let rounds = all[first..].iter().take_while(|(height, _)| *height == focus).count();
        let from = first.saturating_sub(usize::from(rounds < COLUMNS));
        // Blocks after a fork belong to two chains.
        let shown = all[from..].iter().copied().filter(|(height, _)| self.fork.is_none_or(|fork| *height <= fork));
        (focus, shown.take(COLUMNS).collect())
    }

    /// Each validator's node, with its twin or standby below it.
    fn lanes(&self) -> Vec<NodeId> {
        let mut lanes = Vec::new();
        for validator in 0..self.config.validators {
            lanes.push(NodeId(validator));
            if matches!(self.config.conduct(Identity(validator)), Conduct::Twins | Conduct::Standby) {
                lanes.push(NodeId(self.config.validators + validator));
            }
        }
        lanes.truncate(LANES);
        lanes
    }
}

impl Observer<Msg, Drawing> for Painter {
    fn step(&mut self, world: &World<Msg>) {
        for node in world.changed() {
            for change in world.became_confirmed(*node) {
                self.note(*node, change, world.now());
            }
        }
    }

    fn finish(self: Box<Self>, world: &World<Msg>) -> Drawing {
        let (focus, columns) = self.window();
        let lanes = self.lanes();
        let point = |height: Height, round: Round, place: u8, node: NodeId| -> Option<Point> {
            let column = columns.iter().position(|column| *column == (height, round))?;
            let lane = lanes.iter().position(|lane| *lane == node)?;
            Some((column as f64 + (f64::from(place) - 1.5) * 0.21, lane as f64))
        };
        // A node that signs one slot twice has its second statement drawn lower.
        let place = |signed: &Signed<Statement>, node: NodeId| {
            let (x, y) = point(signed.height, signed.round, signed.step as u8, node)?;
            let earlier = self.evidence.log.at(signed.slot()).iter().take_while(|other| *other != signed);
            let mut nodes = earlier.flat_map(|other| &self.signatures[&(*other.value(), other.signer())]);
            Some((x, if nodes.any(|(other, _)| *other == node) { y + 0.45 } else { y }))
        };
        let signers = |signed: &Signed<Statement>| &self.signatures[&(*signed.value(), signed.signer())];
        let mut blocks = OrderedMap::new();
        let mut ink = |block: Option<Block>| {
            let next = blocks.len();
            block.map_or(Ink::Quiet, |block| Ink::Series(*blocks.entry(block).or_insert(next)))
        };

        let across = columns.iter().map(|(height, round)| format!("height {height}, round {round}")).collect();
        let down = lanes.iter().map(|node| world.info(*node).name.clone()).collect();
        let mut panel = Panel::new(Axis::Names(across), Axis::Names(down)).height(46 * lanes.len() as u32);
        for border in (1..columns.len()).map(|column| column as f64 - 0.5) {
            panel
                .add(Shape::Link { from: (border, -0.5), to: (border, lanes.len() as f64 - 0.5) }, Ink::Plain)
                .fade(50);
        }
        let has_room = columns.len() <= 2;
        let words = if has_room { ["proposal", "prevote", "precommit", "commit"] } else { ["P", "v", "c", "B"] };
        for conviction in self.evidence.convictions(focus) {
            let end = |signed| signers(signed).first().and_then(|(node, time)| Some((place(signed, *node)?, *time)));
            if let (Some((from, began)), Some((to, ended))) = (end(&conviction.first), end(&conviction.second)) {
                panel.add(Shape::Link { from, to }, Ink::Wrong).text(conviction.to_string()).since(began.max(ended));
            }
        }
        for (height, round) in &columns {
            let slots = [Step::Propose, Step::Prevote, Step::Precommit].map(|step| (*height, *round, step));
            for signed in slots.iter().flat_map(|slot| self.evidence.log.at(*slot)) {
                for (node, time) in signers(signed) {
                    let Some(at) = place(signed, *node) else { continue };
                    panel.add(Shape::Box(at), ink(signed.block)).text(words[signed.step as usize]).since(*time);
                    if signed.step == Step::Precommit && signed.block.is_some() {
                        panel.add(Shape::Ring((at.0 + 0.06, at.1 - 0.33)), Ink::Plain).text("locked").since(*time);
                    }
                }
            }
        }
        for ((height, node), (round, block, time)) in &self.commits {
            if let Some(at) = point(*height, *round, 3, *node) {
                panel.add(Shape::Box(at), ink(Some(*block))).text(words[3]).since(*time);
            }
        }
        let about = match has_room {
            true => "what each node signed and committed, coloured by block",
            false => "proposals (P), prevotes (v), precommits (c) and committed blocks (B), coloured by block",
        };
        let origin = (0.0, 0.0);
        Drawing::new("votes", about)
            .panel(panel)
            .key_for(&Shape::Box(origin), Ink::Quiet, "vote for nil")
            .key_for(&Shape::Ring(origin), Ink::Plain, "lock")
            .key_for(&Shape::Link { from: origin, to: origin }, Ink::Wrong, "statements that convict their signer")
    }
}
