//! The picture of a run: the test loss, above a lane for each client that shows what became of its updates.

use super::Federation;
use super::client::Client;
use super::message::{Job, Msg, SERVER};
use super::properties::Checkpoints;
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Point, Shape, seconds};
use faultlab_scenario::kit::Fixed;

/// More lanes could not be told apart. The first and the last clients are shown, since they are the liars and the stragglers.
const MOST_LANES: usize = 24;

const LOSS: Ink = Ink::Plain;
const USED: (Ink, &str) = (Ink::Series(0), "used");
const LIE: (Ink, &str) = (Ink::Series(4), "used, from a liar");
const LATE: (Ink, &str) = (Ink::Series(1), "late or not used");
const LOST: (Ink, &str) = (Ink::Wrong, "lost");
const OPEN: (Ink, &str) = (Ink::Quiet, "unfinished");

/// One client's training for one job.
struct Work {
    from: f64,
    /// `None` while it goes on.
    until: Option<f64>,
    fate: (Ink, &'static str),
}

pub(super) struct Painter {
    federation: Fixed<Federation>,
    checkpoints: Checkpoints,
    loss: Vec<Point>,
    /// When the model ceased to be finite.
    diverged: Option<f64>,
    finished: Option<Time>,
    lanes: Vec<NodeId>,
    works: OrderedMap<(NodeId, Job), Work>,
    training: OrderedMap<NodeId, Job>,
}

impl Painter {
    pub(super) fn new(federation: &Fixed<Federation>) -> Self {
        let mut lanes: Vec<NodeId> = federation.clients().collect();
        if lanes.len() > MOST_LANES {
            lanes.drain(MOST_LANES / 2..lanes.len() - MOST_LANES / 2);
        }
        Self {
            federation: federation.clone(),
            checkpoints: Checkpoints::default(),
            loss: vec![(0.0, federation.untrained().loss)],
            diverged: None,
            finished: None,
            lanes,
            works: OrderedMap::new(),
            training: OrderedMap::new(),
        }
    }

    fn follow_client(&mut self, node: NodeId, client: &Client, world: &World<Msg>) {
        let now = seconds(world.now());
        let job = Some(client.job()).filter(|_| client.is_training());
        if self.training.get(&node) == job.as_ref() {
            return;
        }
        if let Some(work) = self.training.remove(&node).and_then(|last| self.works.get_mut(&(node, last))) {
            work.until = Some(now);
            // A client that abandons a job was too slow. A finished update counts as lost until it arrives.
            work.fate = if world.is_up(node) && client.change().is_none() { LATE } else { LOST };
        }
        if let Some(job) = job {
            self.training.insert(node, job);
            self.works.insert((node, job), Work { from: now, until: None, fate: OPEN });
        }
    }

    fn follow_server(&mut self, world: &World<Msg>) {
        let input = world.last_exchange().map(|(_, exchange)| &exchange.input);
        if let Some(Input::Message { from, message: Msg::Update { job, .. } }) = input
            && let Some(work) = self.works.get_mut(&(*from, *job)).filter(|work| work.fate == LOST)
        {
            work.fate = LATE;
        }
        let Some((_, checkpoint)) = self.checkpoints.new_model(world) else { return };
        for (client, job) in &checkpoint.used {
            if let Some(work) = self.works.get_mut(&(*client, *job)) {
                work.fate = if self.federation.config.is_liar(*client) { LIE } else { USED };
            }
        }
        let now = seconds(world.now());
        match self.federation.task.evaluate(&checkpoint.model).loss {
            loss if loss.is_finite() => self.loss.push((now, loss)),
            _ => _ = self.diverged.get_or_insert(now),
        }
        self.finished = self.federation.is_finished(checkpoint).then(|| world.now());
    }
}

impl Observer<Msg, Drawing> for Painter {
    fn step(&mut self, world: &World<Msg>) {
        for &node in world.changed() {
            match world.actor::<Client>(node) {
                Some(client) if self.lanes.contains(&node) => self.follow_client(node, client, world),
                None if node == SERVER => self.follow_server(world),
                _ => {}
            }
        }
    }

    fn finish(self: Box<Self>, world: &World<Msg>) -> Drawing {
        let end = self.finished.unwrap_or(world.now());
        let time = || self.finished.map_or(Axis::Time, |end| Axis::Between(Time::ZERO, end));
        let last = self.loss[self.loss.len() - 1].1;
        let mut loss = Panel::new(time(), Axis::Logarithmic("test loss".into())).height(220);
        let until = (self.diverged.unwrap_or(seconds(end)), last);
        loss.add(Shape::Steps(self.loss.iter().copied().chain([until]).collect()), LOSS);
        if self.diverged.is_some() {
            loss.add(Shape::Cross(until), Ink::Wrong).text("the model is no longer finite");
            loss.add(Shape::Label(until), Ink::Wrong).text("diverged");
        }
        let names = self.lanes.iter().map(|node| world.info(*node).name.clone()).collect();
        let mut lanes = Panel::new(time(), Axis::Names(names)).height(40 + 16 * self.lanes.len() as u32);
        let pending = world.node(SERVER).disk().round;
        let mut fates = Vec::new();
        let mut works: Vec<_> = self.works.iter().filter(|(_, work)| work.from < seconds(end)).collect();
        // A panel that is full keeps its first marks.
        works.sort_by_key(|((_, job), _)| *job);
        for ((node, job), work) in works {
            let lane = self.lanes.iter().position(|other| other == node).unwrap_or(0) as f64;
            let until = work.until.unwrap_or(f64::INFINITY).min(seconds(end));
            let fate = if job.round == pending && work.fate == LATE { OPEN } else { work.fate };
            lanes.add(Shape::Bar { from: (work.from, lane), to: (until, lane) }, fate.0);
            fates.push(fate);
        }
        let mut drawing = Drawing::new("training", "the test loss of the model, and what became of each client's work")
            .panel(loss)
            .panel(lanes)
            .key(LOSS, "test loss");
        for (ink, text) in [USED, LIE, LATE, LOST, OPEN].into_iter().filter(|fate| fates.contains(fate)) {
            drawing = drawing.key_for(&Shape::Bar { from: (0.0, 0.0), to: (1.0, 0.0) }, ink, text);
        }
        drawing
    }
}
