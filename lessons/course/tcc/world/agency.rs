//! An agency: it reserves at both houses, decides, and calls until both have answered.

use super::*;

const AGAIN: Span = Span::from_millis(40);
const PATIENCE: Span = Span::from_millis(200);

/// Sells trips.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Agency {
    open: OrderedMap<OpId, Open>,
}

/// An order on which it works.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Open {
    wanted: i64,
    /// What it calls the houses for just now.
    phase: Phase,
    /// Which of them have answered that.
    answered: [bool; 2],
}

impl Agency {
    fn call(&self, order: OpId, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.get(&order) else { return };
        for (house, answered) in HOUSES.into_iter().zip(open.answered) {
            if !answered {
                ctx.send(house, Msg::Call(order, open.phase, open.wanted));
            }
        }
        ctx.arm(Alarm::Again(order), AGAIN);
    }

    fn decide(&mut self, order: OpId, confirmed: bool, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.get_mut(&order) else { return };
        open.phase = if confirmed { Phase::Confirm } else { Phase::Cancel };
        open.answered = [false; 2];
        ctx.disarm(Alarm::GiveUp(order));
        // The decision is durable before it is sent.
        ctx.write(Record::Decided(order, confirmed));
        ctx.reply(order, confirmed);
        self.call(order, ctx);
    }

    /// A house wants to know about an order. One that is not decided and not open was lost in a crash: it is cancelled.
    fn tell(&self, house: NodeId, order: OpId, wanted: i64, ctx: &mut Context<Msg>) {
        let phase = match ctx.disk().decisions.get(&order) {
            Some(true) => Phase::Confirm,
            Some(false) => Phase::Cancel,
            None if self.open.contains_key(&order) => return,
            None => {
                ctx.write(Record::Decided(order, false));
                Phase::Cancel
            }
        };
        ctx.send(house, Msg::Call(order, phase, wanted));
    }
}

impl Actor<Msg> for Agency {
    fn on_op(&mut self, order: OpId, Book(wanted): Book, ctx: &mut Context<Msg>) {
        self.open.insert(order, Open { wanted, phase: Phase::Try, answered: [false; 2] });
        ctx.arm(Alarm::GiveUp(order), PATIENCE);
        self.call(order, ctx);
    }

    fn on_message(&mut self, house: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let (order, phase, could) = match message {
            Msg::Answer(order, phase, could) => (order, phase, could),
            Msg::Ask(order, wanted) => return self.tell(house, order, wanted, ctx),
            Msg::Call(..) => return,
        };
        let Some(open) = self.open.get_mut(&order).filter(|open| open.phase == phase) else { return };
        open.answered[house.0 as usize] = true;
        match (phase, open.answered) {
            (Phase::Try, _) if !could => self.decide(order, false, ctx),
            (Phase::Try, [true, true]) => self.decide(order, true, ctx),
            (Phase::Confirm | Phase::Cancel, [true, true]) => {
                self.open.remove(&order);
                ctx.disarm(Alarm::Again(order));
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        match alarm {
            Alarm::Again(order) => {
                ctx.count(CALLED_AGAIN, 1);
                self.call(order, ctx);
            }
            Alarm::GiveUp(order) => self.decide(order, false, ctx),
            Alarm::Look => {}
        }
    }

    fn role(&self) -> &'static str {
        "agency"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let open = |(order, open): (&OpId, &Open)| {
            let answered = open.answered.iter().filter(|answered| **answered).count();
            Line::new(order.to_string(), format!("{:?} {}, {answered} of 2 have answered", open.phase, open.wanted))
        };
        [Line::new("open", self.open.len().to_string())].into_iter().chain(self.open.iter().map(open)).collect()
    }
}
