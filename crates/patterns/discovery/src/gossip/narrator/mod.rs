//! A run in plain words: who suspects whom, who refutes it, and whether those who are declared dead have really stopped.

mod roles;

use super::message::{Msg, Timer};
use super::view::{Record, Status, View};
use super::{Config, REFUTATIONS, running};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};
use roles::Roles;

const MEMBERS: &str = "Each member, and what the others believe";
const CLUSTER: &str = "The cluster";

/// A larger cluster shows only members about which there is a doubt, and at most so many.
const MOST_ROWS: usize = 8;
/// Of more members with the same opinion, a cell has only the number.
const MOST_NAMES: usize = 3;

/// What the other running members believe about one member.
#[derive(Default)]
struct Opinions {
    alive: usize,
    suspect: OrderedSet<NodeId>,
    dead: OrderedSet<NodeId>,
}

/// Every member hears the same news, and only the first time is told.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum News {
    Suspicion,
    Death,
    Refutation,
    Relapse,
}

pub(super) struct Rumours {
    nodes: u32,
    /// The view of a node that does not run.
    empty: View,
    /// The views of those that do.
    views: OrderedMap<NodeId, View>,
    opinions: OrderedMap<NodeId, Opinions>,
    /// What was told about each incarnation of each member.
    told: OrderedSet<(NodeId, u32, News)>,
    shown: OrderedSet<NodeId>,
    true_deaths: u64,
    false_deaths: u64,
    roles: Roles,
}

impl Rumours {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            nodes: config.nodes(),
            empty: View::new(config.nodes(), 0),
            views: OrderedMap::new(),
            opinions: OrderedMap::new(),
            told: OrderedSet::new(),
            shown: OrderedSet::new(),
            true_deaths: 0,
            false_deaths: 0,
            roles: Roles::new(config),
        }
    }

    fn follow_view(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        let after = running(world, node).map(|member| member.view());
        let before = match after {
            Some(view) => self.views.insert(node, view.clone()),
            None => self.views.remove(&node),
        };
        let has_run_on = before.is_some() && after.is_some();
        let before = before.unwrap_or_else(|| self.empty.clone());
        let after = after.unwrap_or(&self.empty).clone();
        for about in after.differences(&before) {
            if about != node {
                let (old, new) = (before.get(about), after.get(about));
                self.opinions.entry(about).or_default().change(node, old.status, new.status);
                if has_run_on {
                    self.tell_news(node, about, old, new, world, step);
                    self.tell_agreement(about, old.status, new.status, step);
                }
            }
            self.show(about, world, step);
        }
    }

    fn tell_news(
        &mut self,
        node: NodeId,
        about: NodeId,
        old: Record,
        new: Record,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        let news = match new.status {
            _ if (new.incarnation, new.status) < (old.incarnation, old.status) => News::Relapse,
            Status::Suspect => News::Suspicion,
            Status::Dead => News::Death,
            _ => return,
        };
        let is_relapse = news == News::Relapse;
        if !self.told.insert((about, new.incarnation, news)) {
            return;
        }
        match new.status {
            Status::Unknown => step.key(text!("{node} deletes its record of {about}, and keeps no trace of it.")),
            Status::Dead if is_relapse => {
                step.harm(text!("{node} believes an old rumour, and takes {about} for dead again."))
            }
            _ if is_relapse => step.harm(text!("{node} believes an old rumour, and takes {about} for alive again.")),
            Status::Dead => self.tell_death(node, about, world, step),
            _ => step.key(match finished_exchange(world).map(|(_, exchange)| &exchange.input) {
                Some(Input::Timer(Timer::Period)) => {
                    text!("{node} gets no answer to its probe of {about}, and suspects it.")
                }
                Some(Input::Timer(Timer::Silence(_))) => {
                    text!("{node} gets no heartbeat from {about} in time, and suspects it.")
                }
                _ => text!("{node} suspects {about}, because of what another member says."),
            }),
        }
    }

    fn tell_death(&mut self, node: NodeId, about: NodeId, world: &World<Msg>, step: &mut Step) {
        if running(world, about).is_none() {
            self.true_deaths += 1;
            step.key(text!("{node} declares {about} dead, and {about} has indeed stopped."));
        } else {
            self.false_deaths += 1;
            step.harm(match world.is_paused(about) {
                true => text!("{node} declares {about} dead, although {about} is only paused."),
                false => text!("{node} declares {about} dead, although {about} is running."),
            });
        }
        let mut cells = vec![Cell::new(text!("rightly: {}", self.true_deaths), Ink::Plain)];
        if self.false_deaths > 0 {
            cells.push(Cell::new(text!("although alive: {}", self.false_deaths), Ink::Wrong));
        }
        step.show(CLUSTER, "declared dead so far", cells);
    }

    fn tell_agreement(&self, about: NodeId, old: Status, new: Status, step: &mut Step) {
        let Some(opinions) = self.opinions.get(&about) else { return };
        let others = self.views.len().saturating_sub(self.views.contains_key(&about).into());
        match (old, new) {
            (Status::Dead, Status::Dead) => {}
            (_, Status::Dead) if opinions.dead.len() == others => {
                step.key(text!("Now all other running members take {about} for dead."));
            }
            (Status::Dead, Status::Alive) if opinions.alive == others => {
                step.key(text!("All other running members take {about} for alive again."));
            }
            (Status::Suspect, Status::Alive) if opinions.alive == others => {
                step.routine(text!("No member suspects {about} any more."));
            }
            _ => {}
        }
    }

    fn tell_refutation(&mut self, node: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        let Some(incarnation) = self.views.get(&node).map(|view| view.get(node).incarnation) else { return };
        if !exchange.has_counted(REFUTATIONS) || !self.told.insert((node, incarnation, News::Refutation)) {
            return;
        }
        let heard = match &exchange.input {
            Input::Message { message: Msg::Sync(view) | Msg::SyncReply(view), .. } => Some(view.get(node)),
            Input::Message { message, .. } => {
                message.rumours().iter().filter(|rumour| rumour.about == node).map(|rumour| rumour.record).max()
            }
            _ => None,
        };
        step.key(match heard.unwrap_or_default().status {
            Status::Suspect => {
                text!("{node} hears that it is suspected, and refutes that: it is alive in incarnation {incarnation}.")
            }
            Status::Dead => text!(
                "{node} hears that it was declared dead, and refutes that: it is alive in incarnation {incarnation}."
            ),
            _ => text!("{node} hears an old record of itself, and replaces it by one of incarnation {incarnation}."),
        });
    }

    fn show(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        let is_running = running(world, node).is_some();
        let opinions = &*self.opinions.entry(node).or_default();
        let is_in_doubt =
            !opinions.suspect.is_empty() || !opinions.dead.is_empty() || !is_running && opinions.alive > 0;
        if self.nodes as usize > MOST_ROWS && !is_in_doubt {
            if self.shown.remove(&node) {
                step.show(MEMBERS, node.to_string(), Vec::new());
            }
            return;
        }
        if self.shown.len() >= MOST_ROWS && !self.shown.contains(&node) {
            return;
        }
        self.shown.insert(node);
        let mut cells = vec![match is_running {
            _ if !world.is_up(node) => Cell::new("down", Ink::Quiet),
            false => Cell::new("not in the cluster", Ink::Quiet),
            true if world.is_paused(node) => Cell::new("paused", Ink::Pending),
            true => Cell::new("running", Ink::Plain),
        }];
        cells.extend(opinions.cells(is_running));
        step.show(MEMBERS, node.to_string(), cells);
    }
}

impl Opinions {
    fn change(&mut self, holder: NodeId, old: Status, new: Status) {
        self.alive = (self.alive + usize::from(new == Status::Alive)).saturating_sub((old == Status::Alive).into());
        for (status, holders) in [(Status::Suspect, &mut self.suspect), (Status::Dead, &mut self.dead)] {
            if new == status {
                holders.insert(holder);
            } else {
                holders.remove(&holder);
            }
        }
    }

    fn cells(&self, is_running: bool) -> Vec<Cell> {
        let who = |holders: &OrderedSet<NodeId>| match holders.len() {
            ..=MOST_NAMES => holders.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ").into(),
            count => text!("{count} members"),
        };
        let mut cells = Vec::new();
        if self.alive > 0 {
            let ink = if is_running { Ink::Done } else { Ink::Pending };
            cells.push(Cell::new(text!("seen as alive by {} of the others", self.alive), ink));
        }
        if !self.suspect.is_empty() {
            cells.push(Cell::new(text!("suspected by {}", who(&self.suspect)), Ink::Pending));
        }
        if !self.dead.is_empty() {
            let ink = if is_running { Ink::Wrong } else { Ink::Plain };
            cells.push(Cell::new(text!("seen as dead by {}", who(&self.dead)), ink));
        }
        cells
    }
}

impl Narrator<Msg> for Rumours {
    const TABLES: &[&str] = &[MEMBERS, CLUSTER];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let nodes = self.nodes;
        // Rows keep the order in which they were first shown.
        if self.opinions.is_empty() {
            (0..nodes).for_each(|node| step.show(MEMBERS, NodeId(node).to_string(), Vec::new()));
        }
        for node in world.changed().iter().copied().filter(|node| node.0 < nodes) {
            self.follow_view(node, world, step);
            self.roles.follow(node, world, step);
        }
        if let Some((node, exchange)) = finished_exchange(world) {
            self.tell_refutation(node, exchange, step);
        }
        // A pause changes no node.
        if world.has_fault_changed() {
            for node in self.shown.iter().copied().collect::<Vec<_>>() {
                self.show(node, world, step);
            }
        }
        if nodes as usize > MOST_ROWS && !world.changed().is_empty() {
            step.show(CLUSTER, "running members", vec![Cell::new(self.views.len().to_string(), Ink::Plain)]);
        }
    }
}
