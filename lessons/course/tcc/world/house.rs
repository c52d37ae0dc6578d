//! A house: it has places, and writes down every call together with what the call did to them.

use super::*;

const LOOK: Span = Span::from_millis(100);
const OLD: Span = Span::from_millis(500);

/// Sells places.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct House {
    pub(super) version: Version,
    pub(super) capacity: i64,
}

impl House {
    /// Deals with a call; tells whether it could.
    fn call(&self, agency: NodeId, (order, phase, wanted): (OpId, Phase, i64), ctx: &mut Context<Msg>) -> bool {
        let part = PART.get(self.version);
        let mut places = ctx.disk().places.unwrap_or(Places { free: self.capacity, reserved: 0, sold: 0 });
        let kept = ctx.disk().rows.get(&order).copied();
        let mut row = kept.map(|kept| kept.row);
        let could = match phase {
            Phase::Try => part.on_try(&mut places, &mut row, wanted),
            Phase::Confirm => {
                part.on_confirm(&mut places, &mut row, wanted);
                if let Some(Kept { row: Row::Reserved, first }) = kept {
                    let held = ctx.clock().since(first.at).as_nanos();
                    ctx.count(HELD_MS, (held + 500_000) / 1_000_000);
                    ctx.count(CONFIRMED, 1);
                }
                true
            }
            Phase::Cancel => {
                part.on_cancel(&mut places, &mut row, wanted);
                true
            }
        };
        if phase == Phase::Try {
            ctx.count(if could { RESERVED } else { REFUSED }, 1);
        }
        let called = Called { order, agency, phase, wanted, could, at: ctx.clock(), places };
        ctx.write(Record::Called(called, row));
        could
    }
}

impl Actor<Msg> for House {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Look, LOOK);
    }

    fn on_message(&mut self, agency: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Call(order, phase, wanted) = message {
            let could = self.call(agency, (order, phase, wanted), ctx);
            // What is sent after a write waits until the write is durable: a house never speaks of what a crash could take back.
            ctx.send(agency, Msg::Answer(order, phase, could));
        }
    }

    fn on_timer(&mut self, _: Alarm, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let reserved = ctx.disk().rows.values().filter(|kept| kept.row == Row::Reserved).map(|kept| kept.first);
        let old: Vec<Called> = reserved.filter(|first| now.since(first.at) > OLD).collect();
        for Called { order, agency, wanted, .. } in old {
            match PART.get(self.version).on_expiry() {
                Expiry::Wait => {}
                Expiry::Release => drop(self.call(agency, (order, Phase::Cancel, wanted), ctx)),
                Expiry::Ask => {
                    ctx.count(ASKED, 1);
                    ctx.send(agency, Msg::Ask(order, wanted));
                }
            }
        }
        ctx.arm(Alarm::Look, LOOK);
    }

    fn role(&self) -> &'static str {
        "house"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let Some(last) = disk.calls.last() else { return vec![Line::new("calls", "none yet")] };
        let Places { free, reserved, sold } = last.places;
        let places = [("free", free), ("reserved", reserved), ("sold", sold)];
        let row = |order| disk.rows.get(order).map_or_else(|| "no row".to_owned(), |kept| format!("{:?}", kept.row));
        let places = places.into_iter().map(|(label, count)| Line::new(label, count.to_string()));
        places.chain([Line::new(last.order.to_string(), row(&last.order))]).collect()
    }
}
