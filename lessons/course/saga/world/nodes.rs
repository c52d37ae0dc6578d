//! The shop, a service, the club, a customer. What they decide is the lesson's part; this file does it.

use super::*;

/// Takes orders and sees them through: the orchestrator, and its relay.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Orchestrator {
    pub(super) version: Version,
    /// What is still to be done with new orders.
    pub(super) accepting: OrderedMap<Order, VecDeque<Shop>>,
    /// How often the step whose turn it is has been asked for.
    pub(super) asked: OrderedMap<Id, u32>,
}

impl Orchestrator {
    /// Does the next thing with a new order.
    fn accept(&mut self, order: Order, ctx: &mut Context<Msg>) {
        let Some(what) = self.accepting.get_mut(&order).and_then(VecDeque::pop_front) else {
            self.accepting.remove(&order);
            return;
        };
        match what {
            Shop::Publish => ctx.send(CLUB, Msg::Event(order.id)),
            Shop::Accept | Shop::AcceptWithEvent => {
                ctx.write(Record::Accepted(order, what == Shop::AcceptWithEvent));
                self.go_on(order, ctx);
            }
        }
        ctx.arm(Alarm::Accept(order), Span::from_millis(1)..Span::from_millis(10));
    }

    /// Does what comes next for an order.
    fn go_on(&mut self, order: Order, ctx: &mut Context<Msg>) {
        let Some(log) = ctx.disk().open.get(&order) else { return };
        match PART.get(self.version).next(log) {
            Next::Do(step) => {
                let asked = self.asked.entry(order.id).or_default();
                *asked += 1;
                if *asked > ATTEMPTS && !log.contains(&Line::Silent(step)) {
                    return self.note(order, Line::Silent(step), ctx);
                }
                ctx.send(service(step), Msg::Do(order, step));
            }
            Next::Undo(step) => ctx.send(service(step), Msg::Undo(order, step)),
            Next::End(end) => {
                ctx.count(ORDERS, 1);
                ctx.count(DELIVERED, (end == End::Delivered).into());
                ctx.write(Record::Ended(order, end));
                ctx.send(customer(order.id), Msg::Ended(order.id, end));
            }
        }
    }

    /// A service has answered. That counts if the order waits for it: answers come twice, and late.
    fn answered(&mut self, id: Id, line: Line, ctx: &mut Context<Msg>) {
        let asked = match line {
            Line::Undone(step) => Next::Undo(step),
            Line::Done(step) | Line::Refused(step) | Line::Silent(step) => Next::Do(step),
        };
        let mut open = ctx.disk().open.iter();
        let waits = open.find(|(order, log)| order.id == id && PART.get(self.version).next(log) == asked);
        if let Some(order) = waits.map(|(order, _)| *order) {
            self.note(order, line, ctx);
        }
    }

    /// Writes down what is known now, and goes on from there.
    fn note(&mut self, order: Order, line: Line, ctx: &mut Context<Msg>) {
        ctx.write(Record::Noted(order, line));
        self.asked.remove(&order.id);
        self.go_on(order, ctx);
    }

    fn relay(&self, id: Id, confirmed: bool, ctx: &mut Context<Msg>) {
        for what in PART.get(self.version).relay(confirmed) {
            match what {
                Relay::Publish => ctx.send(CLUB, Msg::Event(id)),
                Relay::Remove => ctx.write(Record::Removed(id)),
            }
        }
    }
}

impl Actor<Msg> for Orchestrator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Round, ROUND);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Order(order) => {
                self.accepting.insert(order, PART.get(self.version).on_order().into());
                self.accept(order, ctx);
            }
            Msg::Answer(id, line) => self.answered(id, line, ctx),
            Msg::Confirmed(id) if ctx.disk().outbox.contains(&id) => self.relay(id, true, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        match alarm {
            Alarm::Accept(order) => self.accept(order, ctx),
            _ => {
                ctx.arm(Alarm::Round, ROUND);
                ctx.disk().open.clone().into_keys().for_each(|order| self.go_on(order, ctx));
                ctx.disk().outbox.clone().into_iter().for_each(|id| self.relay(id, false, ctx));
            }
        }
    }

    fn role(&self) -> &'static str {
        "shop"
    }
}

/// Does its step once for each order, and gives back what it took. It answers a repeated call as it did the first, and after it was told to
/// give back it takes nothing any more, in whatever order calls come: the barrier of the lesson tcc.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Service;

impl Actor<Msg> for Service {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Do(order, step) => {
                let line = ctx.disk().taken.get(&order.id).copied().unwrap_or_else(|| {
                    let line = if order.refused[step as usize] { Line::Refused(step) } else { Line::Done(step) };
                    ctx.write(Record::Service(order.id, line));
                    line
                });
                let line = if line == Line::Undone(step) { Line::Refused(step) } else { line };
                ctx.send(SHOP, Msg::Answer(order.id, line));
            }
            Msg::Undo(order, step) => {
                if ctx.disk().taken.get(&order.id) != Some(&Line::Undone(step)) {
                    ctx.count(GIVEN_BACK, 1);
                    ctx.write(Record::Service(order.id, Line::Undone(step)));
                }
                ctx.send(SHOP, Msg::Answer(order.id, Line::Undone(step)));
            }
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "service"
    }
}

/// Credits points: the consumer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Consumer {
    pub(super) version: Version,
}

impl Actor<Msg> for Consumer {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Event(id) = message else { return };
        let known = ctx.disk().points.contains(&id);
        for what in PART.get(self.version).on_event(known) {
            match what {
                Club::Credit => ctx.write(Record::Point(id)),
                Club::Confirm => ctx.send(SHOP, Msg::Confirmed(id)),
            }
        }
    }

    fn role(&self) -> &'static str {
        "club"
    }
}

/// Orders one thing after the other.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Customer {
    pub(super) open: Option<(OpId, Id)>,
}

impl Customer {
    fn leave(&mut self, told: Option<End>, ctx: &mut Context<Msg>) {
        if let Some((op, _)) = self.open.take() {
            ctx.disarm(Alarm::Leave);
            ctx.reply(op, told);
        }
    }
}

impl Actor<Msg> for Customer {
    fn on_op(&mut self, op: OpId, order: Order, ctx: &mut Context<Msg>) {
        self.open = Some((op, order.id));
        ctx.send(SHOP, Msg::Order(order));
        ctx.arm(Alarm::Leave, PATIENCE);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let (Msg::Ended(id, end), Some((_, open))) = (message, self.open)
            && id == open
        {
            self.leave(Some(end), ctx);
        }
    }

    fn on_timer(&mut self, _: Alarm, ctx: &mut Context<Msg>) {
        self.leave(None, ctx);
    }

    fn role(&self) -> &'static str {
        "customer"
    }
}
