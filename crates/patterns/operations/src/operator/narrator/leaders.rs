//! Who has the lease, who believes so, and what becomes of the writes of a former leader.

use super::OPERATORS;
use crate::operator::Config;
use crate::operator::controller::Operator;
use crate::operator::message::{Change, Msg, STORE, Ticket, Timer, Write};
use crate::operator::object::{Key, Revision};
use faultlab_core::actor::{Actor, Exchange, Input};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{finished_exchange, has_drifted};

/// An operator after the last step.
#[derive(Default)]
struct Seen {
    has_role: bool,
    /// The revision of its copy.
    revision: Revision,
    /// Since when that copy has lacked a change, without getting any newer.
    stuck_since: Option<Time>,
    is_stuck: bool,
}

#[derive(Default)]
pub(super) struct Leaders {
    operators: OrderedMap<NodeId, Seen>,
    holder: Option<NodeId>,
    are_several: bool,
    /// The last change of anything but the lease.
    latest: Revision,
    /// The last write that an operator sent when it no longer led.
    late_write: Option<Ticket>,
}

fn leads(node: NodeId, world: &World<Msg>) -> bool {
    world.is_up(node) && world.actor::<Operator>(node).is_some_and(|it| it.leads(world.steady_clock(node)))
}

impl Leaders {
    pub(super) fn new(config: &Config) -> Self {
        let [_, operators, _] = config.nodes();
        Self { operators: operators.into_iter().map(|node| (node, Seen::default())).collect(), ..Self::default() }
    }

    pub(super) fn follow(&mut self, world: &World<Msg>, config: &Config, step: &mut Step) {
        let has_store_changed = world.changed().contains(&STORE) && self.follow_store(world, step);
        match finished_exchange(world) {
            Some((STORE, exchange)) => self.tell_refusal(exchange, world, step),
            Some((node, exchange)) => self.tell_step(node, exchange, world, step),
            None => {}
        }
        let has_operator_changed = world.changed().iter().any(|node| self.operators.contains_key(node));
        if !(has_store_changed || has_operator_changed || world.has_fault_changed()) {
            return;
        }
        let nodes: Vec<NodeId> = self.operators.keys().copied().collect();
        let leaders: Vec<NodeId> = nodes.iter().copied().filter(|node| leads(*node, world)).collect();
        if let ([one, other, ..], false) = (&leaders[..], self.are_several) {
            step.harm(text!("{one} and {other} both believe that they lead."));
        }
        self.are_several = leaders.len() > 1;
        let holder = self.holder.map_or(Cell::new("nobody", Ink::Quiet), |it| Cell::new(it.to_string(), Ink::Plain));
        step.show(OPERATORS, "lease", vec![holder]);
        for node in nodes {
            self.follow_copy(node, world, config, step);
            self.show(node, world, step);
        }
    }

    /// Returns whether the store has made a change.
    fn follow_store(&mut self, world: &World<Msg>, step: &mut Step) -> bool {
        let changes = world.became_confirmed(STORE);
        let catalog = &world.confirmed(STORE).catalog;
        // A store that has lost its disk counts again from the beginning.
        self.latest = self.latest.min(catalog.revision);
        for change in changes {
            match change {
                Change::Commit(event, _) if event.object.key != Key::Lease => self.latest = event.revision,
                _ => {}
            }
        }
        let before = self.holder;
        self.holder = catalog.get(Key::Lease).and_then(|object| object.lease()).map(|lease| lease.holder);
        if let Some((old, new)) = before.zip(self.holder).filter(|(old, new)| old != new && !changes.is_empty()) {
            step.key(match has_drifted(world, new) {
                false => text!("{new} has seen no renewal for a whole lease, and takes the lease from {old}."),
                true => text!(
                    "By its own clock, {new} has seen no renewal for a whole lease. It takes the lease from {old}."
                ),
            });
        }
        !changes.is_empty() || before != self.holder
    }

    fn tell_step(&mut self, node: NodeId, exchange: &Exchange<Msg>, world: &World<Msg>, step: &mut Step) {
        let Some((operator, seen)) = world.actor::<Operator>(node).zip(self.operators.get_mut(&node)) else { return };
        let had_role = std::mem::replace(&mut seen.has_role, operator.role() == "leader");
        match (had_role, seen.has_role, &exchange.input) {
            (false, true, _) => step.key(text!("{node} has got the lease, and leads.")),
            (true, false, Input::Timer(Timer::Elect)) => {
                step.key(text!("{node} has not renewed its lease in time, and stops leading."));
            }
            (true, false, Input::Message { message: Msg::Listed { .. }, .. }) => {
                step.key(text!("{node} reads that another operator has the lease, and stops leading."));
            }
            _ => {}
        }
        if exchange.fired(Timer::Act)
            && !leads(node, world)
            && let Some((_, Msg::Write { by, write })) = exchange.sent().next()
        {
            self.late_write = Some(*by);
            step.key(match write {
                Write::Delete(Key::Volume(_, slot), _) => text!(
                    "{node} no longer leads, but still sends what it decided as the leader: to delete the volume of member {slot}."
                ),
                _ => text!("{node} no longer leads, but still sends the write that it decided on as the leader."),
            });
        }
    }

    fn tell_refusal(&mut self, exchange: &Exchange<Msg>, world: &World<Msg>, step: &mut Step) {
        let Input::Message { message: Msg::Write { by, write }, .. } = exchange.input else { return };
        let is_late = self.late_write.take_if(|late| *late == by).is_some();
        if !matches!(exchange.sent().next(), Some((_, Msg::Wrote { result: Err(_), .. }))) {
            return;
        }
        let (node, catalog) = (by.node, &world.node(STORE).disk().catalog);
        match write {
            Write::Delete(key @ Key::Volume(..), Some(uid)) if catalog.get(key).is_some_and(|it| it.uid != uid) => {
                step.key(text!(
                    "The store refuses to delete the volume: the precondition of {node} names an earlier one."
                ));
            }
            _ if is_late => step.key(text!("The store refuses the late write of {node}.")),
            _ => {}
        }
    }

    /// Copies lag all the time, so only one that has stood still for several timeouts is news.
    fn follow_copy(&mut self, node: NodeId, world: &World<Msg>, config: &Config, step: &mut Step) {
        let Some((operator, seen)) = world.actor::<Operator>(node).zip(self.operators.get_mut(&node)) else { return };
        let revision = operator.informer().catalog.revision;
        let lags = revision < self.latest && world.is_up(node) && !world.is_paused(node);
        if std::mem::replace(&mut seen.revision, revision) != revision || !lags {
            seen.stuck_since = None;
        }
        let wait = config.timeout.times(3);
        let is_stuck =
            lags && (seen.is_stuck || world.now().since(*seen.stuck_since.get_or_insert(world.now())) > wait);
        if is_stuck && !seen.is_stuck {
            step.key(text!(
                "{node} has heard of no change for more than {wait}, and its copy of the clusters is out of date."
            ));
        }
        seen.is_stuck = is_stuck;
    }

    fn show(&self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        let Some((operator, seen)) = world.actor::<Operator>(node).zip(self.operators.get(&node)) else { return };
        let is_replaced = self.holder.is_some_and(|holder| holder != node);
        let mut cells = vec![match (leads(node, world), seen.has_role) {
            _ if !world.is_up(node) => Cell::new("down", Ink::Quiet),
            (true, _) if is_replaced => Cell::new("still thinks it leads", Ink::Wrong),
            (true, _) => Cell::new("leads", Ink::Done),
            (false, true) => Cell::new("has not noticed that it no longer leads", Ink::Pending),
            (false, false) => Cell::new("standby", Ink::Quiet),
        }];
        if world.is_paused(node) {
            cells.push(Cell::new("paused", Ink::Pending));
        }
        if seen.is_stuck {
            cells.push(Cell::new("its copy is out of date", Ink::Pending));
        }
        if let Some((Write::Delete(Key::Volume(_, slot), _), is_sent)) = operator.job() {
            let text = match is_sent {
                true => text!("asks to delete the volume of member {slot}"),
                false => text!("about to delete the volume of member {slot}"),
            };
            cells.push(Cell::new(text, Ink::Plain));
        }
        step.show(OPERATORS, node.to_string(), cells);
    }
}
