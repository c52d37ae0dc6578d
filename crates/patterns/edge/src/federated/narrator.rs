//! A run in plain words: who lies, who is late, and what that does to the model.

use super::client::Client;
use super::config::Secure;
use super::message::{Checkpoint, Job, Msg, SERVER, Timer};
use super::properties::Checkpoints;
use super::{DISCARDED_ROUNDS, Federation};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::{Narrator, finished_exchange};

const MODEL: &str = "The model of the server";

/// Of more clients, a sentence has only the number.
const MOST_NAMES: usize = 4;

/// A client holds up a round if it takes more than so many times as long as half of the clients.
const SLOW: u64 = 3;

/// What is a key event only once for each client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Habit {
    Lies,
    HoldsUp,
    /// Until an update of it is used again.
    MissesDeadlines,
}

/// A synchronous round.
#[derive(Default)]
struct Round {
    number: u64,
    /// When the model was first sent.
    began: Time,
    /// The clients that got the model, and whether their update has come.
    asked: OrderedMap<NodeId, (Job, bool)>,
    /// How long the updates took, in their order.
    waits: Vec<Span>,
}

pub(super) struct Story {
    federation: Fixed<Federation>,
    checkpoints: Checkpoints,
    /// The number of the model that the table shows.
    version: u32,
    round: Round,
    training: OrderedSet<NodeId>,
    told: OrderedSet<(NodeId, Habit)>,
    untrained_loss: f64,
    damage: Damage,
    discarded_rounds: u64,
    is_discarding: bool,
}

/// The worst that has been told since the model was last better than an untrained one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Damage {
    None,
    Poisoned,
    Diverged,
}

fn millis(span: Span) -> Span {
    Span::from_millis(span.as_nanos().div_ceil(1_000_000))
}

impl Story {
    pub(super) fn new(federation: &Fixed<Federation>) -> Self {
        Self {
            federation: federation.clone(),
            checkpoints: Checkpoints::default(),
            version: 0,
            round: Round::default(),
            training: OrderedSet::new(),
            told: OrderedSet::new(),
            untrained_loss: federation.untrained().loss,
            damage: Damage::None,
            discarded_rounds: 0,
            is_discarding: false,
        }
    }

    fn follow_client(&mut self, node: NodeId, client: &Client, exchange: &Exchange<Msg>, step: &mut Step) {
        let is_liar = self.federation.config.is_liar(node);
        step.trouble(node, is_liar.then_some("lies"));
        if client.is_training() {
            if self.training.insert(node) {
                step.routine(text!("{node} gets the model, and trains it on its own data."));
            }
        } else if self.training.remove(&node) {
            match exchange.input {
                Input::Timer(_) if is_liar && self.told.insert((node, Habit::Lies)) => {
                    let factor = self.federation.config.lie.get();
                    step.key(text!(
                        "{node} lies: it multiplies what it has learned by {factor}, and sends that as its update."
                    ));
                }
                Input::Timer(_) if is_liar => step.routine(text!("{node} sends another false update.")),
                Input::Timer(_) => step.routine(text!("{node} has trained the model, and sends its update.")),
                Input::Start => step.key(text!("{node} restarts, and has lost its unfinished training.")),
                _ => step.routine(text!("{node} abandons its training, because a later round has begun.")),
            }
        }
    }

    fn follow_answers(&mut self, input: &Input<Msg>, now: Time, step: &mut Step) {
        match *input {
            Input::Message { from, message: Msg::Update { job, .. } } => {
                let Some(asked) = self.round.asked.get_mut(&from).filter(|asked| **asked == (job, false)) else {
                    return;
                };
                asked.1 = true;
                let wait = now.since(self.round.began);
                self.round.waits.push(wait);
                let clients = self.round.asked.len();
                if let Some(&usual) = self.round.waits.get((clients - 1) / 2)
                    && wait > usual.times(SLOW)
                    && self.told.insert((from, Habit::HoldsUp))
                {
                    let (wait, usual) = (millis(wait), millis(usual));
                    step.key(text!("The server has waited {wait} for the update of {from}. Half of the clients had answered after {usual}."));
                }
            }
            Input::Timer(Timer::Deadline) => self.tell_deadline(step),
            _ => {}
        }
    }

    fn tell_deadline(&mut self, step: &mut Step) {
        let mut missing = Vec::new();
        let mut is_news = false;
        for (client, _) in self.round.asked.iter().filter(|(_, (_, has_answered))| !has_answered) {
            missing.push(client.to_string());
            is_news |= self.told.insert((*client, Habit::MissesDeadlines));
        }
        let round = self.round.number;
        let sentence = match missing.len() {
            0 => return,
            1..=MOST_NAMES => {
                text!("The deadline of round {round} passes without an update from {}.", missing.join(", "))
            }
            count => text!("The deadline of round {round} passes, and {count} updates are missing."),
        };
        if is_news { step.key(sentence) } else { step.routine(sentence) }
    }

    fn tell_updates(&mut self, round: u64, after: &Checkpoint, step: &mut Step) {
        let config = &self.federation.config;
        for (client, job) in &after.used {
            self.told.remove(&(*client, Habit::MissesDeadlines));
            if config.buffer.is_none() && job.round < round {
                step.harm(text!("The server counts an update of {client} from round {} in round {round}.", job.round));
            }
        }
        let is_missing = |client: &&NodeId| after.used.iter().all(|(used, _)| used != *client);
        if config.secure == Secure::Masks
            && let Some(client) = self.round.asked.keys().find(is_missing)
        {
            step.harm(text!("The masks that hide the updates do not cancel without the update of {client}. They stay in the sum, and turn the model into noise."));
        }
    }

    fn tell_model(&mut self, after: &Checkpoint, step: &mut Step) {
        let score = self.federation.task.evaluate(&after.model);
        let percent = 100 * score.right / score.tested.max(1);
        let version = after.version;
        self.version = version;
        step.routine(text!(
            "The server combines the updates into model {version}, which gets {percent}% of the test examples right."
        ));
        let has_lies = after.used.iter().any(|(client, _)| self.federation.config.is_liar(*client));
        if !after.model.is_finite() || !score.loss.is_finite() || score.loss > 20.0 * self.untrained_loss {
            if std::mem::replace(&mut self.damage, Damage::Diverged) < Damage::Diverged {
                step.harm(text!("Model {version} has diverged: its error is out of all bounds. It gets {percent}% of the test examples right."));
            }
        } else if score.loss <= self.untrained_loss {
            self.damage = Damage::None;
        } else if has_lies && self.damage == Damage::None {
            self.damage = Damage::Poisoned;
            step.harm(text!("The server has mixed false updates into model {version}, which is worse than an untrained one. It gets {percent}% of the test examples right."));
        }
        let ink = if self.damage == Damage::None { Ink::Plain } else { Ink::Wrong };
        let cells = vec![Cell::new(text!("model {version}"), Ink::Plain), Cell::new(text!("accuracy {percent}%"), ink)];
        step.show(MODEL, "latest", cells);
        if self.federation.is_finished(after) {
            step.key(match score.worst {
                (class, 0) if self.damage == Damage::None => text!(
                    "Training ends. The model gets {percent}% of the test examples right, but never recognises class {class}."
                ),
                _ => text!("Training ends. The model gets {percent}% of the test examples right."),
            });
        }
    }

    fn tell_loss(&mut self, world: &World<Msg>, step: &mut Step) {
        let version = world.node(SERVER).disk().version;
        if version >= self.version {
            return;
        }
        let lost = std::mem::replace(&mut self.version, version);
        self.damage = Damage::None;
        let sentence = match version {
            0 => text!("The server loses model {lost} in the crash, and has only the untrained model."),
            _ => text!("The server loses model {lost} in the crash, and is back at model {version}."),
        };
        // Only a disk that is wiped, or has lied, loses a model that the clients have seen.
        let is_harm = world.rollbacks(SERVER) > 0;
        if is_harm {
            step.harm(sentence)
        } else {
            step.key(sentence)
        }
        let loss = Cell::new(text!("model {lost} was lost"), if is_harm { Ink::Wrong } else { Ink::Pending });
        step.show(MODEL, "latest", vec![Cell::new(text!("model {version}"), Ink::Plain), loss]);
    }

    fn follow_server(&mut self, exchange: &Exchange<Msg>, world: &World<Msg>, step: &mut Step) {
        self.follow_answers(&exchange.input, world.now(), step);
        if let Some((before, after)) = self.checkpoints.new_model(world) {
            self.is_discarding = false;
            self.tell_updates(before.round, after, step);
            self.tell_model(after, step);
        }
        let discarded = world.stats().note(DISCARDED_ROUNDS.name);
        if std::mem::replace(&mut self.discarded_rounds, discarded) < discarded {
            let sentence = "The server has too little from its clients for a new model, and discards the round.";
            if std::mem::replace(&mut self.is_discarding, true) { step.routine(sentence) } else { step.key(sentence) }
        }
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        self.tell_loss(world, step);
        let Some((node, exchange)) = finished_exchange(world) else { return };
        if let Some(client) = world.actor::<Client>(node) {
            return self.follow_client(node, client, exchange, step);
        }
        self.follow_server(exchange, world, step);
        if self.federation.config.buffer.is_none() {
            self.round.follow(exchange, world);
        }
    }
}

impl Round {
    /// Notes to whom the server sends the model. A step that ends one round begins the next.
    fn follow(&mut self, exchange: &Exchange<Msg>, world: &World<Msg>) {
        let number = world.node(SERVER).disk().round;
        if self.number != number {
            *self = Self { number, ..Self::default() };
        }
        for (client, message) in exchange.sent() {
            if let Msg::Train { job, .. } = message {
                if self.asked.is_empty() {
                    self.began = world.now();
                }
                self.asked.entry(client).or_insert((*job, false));
            }
        }
    }
}
