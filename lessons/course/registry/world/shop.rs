//! A shop: it follows the list, and calls instances that take payments.

use super::*;

/// A customer comes every 25 ms on average.
const CUSTOMER: Span = Span::from_millis(50);
const SILENCE: Span = Span::from_millis(50);
const GRUDGE: Span = Span::from_secs(1);
pub(super) const PATIENCE: Span = Span::from_millis(500);

/// Looks for instances that take payments.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Shop {
    version: Version,
    pub(super) list: OrderedSet<Instance>,
    /// The last change that the list contains; none before there is a list.
    pub(super) known: Option<u64>,
    /// The last change of which it was told, and when it last heard the registry.
    pub(super) told: (u64, LocalTime),
    /// Who did not answer, and when that was noticed.
    silent: OrderedMap<Instance, LocalTime>,
    /// The customers who wait, and whom it called for each of them last.
    open: OrderedMap<u64, Option<Instance>>,
    customers: u64,
    /// How many paid, and how many went away.
    pub(super) ended: [u64; 2],
    turn: usize,
    /// Whom it called last, and how many calls there were.
    pub(super) called: (Option<Instance>, u64),
}

impl Shop {
    pub(super) fn new(version: Version) -> Self {
        let (list, silent, open) = (OrderedSet::new(), OrderedMap::new(), OrderedMap::new());
        let (told, called) = ((0, LocalTime::default()), (None, 0));
        Self { version, list, known: None, told, silent, open, customers: 0, ended: [0; 2], turn: 0, called }
    }

    fn call(&mut self, customer: u64, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let silent = |instance: &Instance| self.silent.get(instance).is_some_and(|since| now.since(*since) < GRUDGE);
        let known = |instance: &Instance| Known { instance: *instance, silent: silent(instance) };
        let mut list: Vec<Known> = self.list.iter().map(known).collect();
        self.turn += 1;
        let first = self.turn % list.len().max(1);
        list.rotate_left(first);
        let picked = PART.get(self.version).pick(&list).filter(|instance| self.list.contains(instance));
        if let Some(instance) = picked {
            self.called = (picked, self.called.1 + 1);
            ctx.send(instance.address, Msg::Call(customer, Service::Payments));
        }
        self.open.insert(customer, picked);
        ctx.arm(Alarm::Silence(customer), SILENCE);
    }

    /// The call brought nothing: tries again.
    fn missed(&mut self, customer: u64, ctx: &mut Context<Msg>) {
        if let Some(instance) = self.open.get(&customer).copied().flatten() {
            ctx.count(CALLS_IN_VAIN, 1);
            self.silent.insert(instance, ctx.clock());
        }
        self.call(customer, ctx);
    }

    fn leave(&mut self, customer: u64, paid: bool, ctx: &mut Context<Msg>) {
        self.open.remove(&customer);
        ctx.disarm(Alarm::Silence(customer));
        ctx.disarm(Alarm::Leave(customer));
        self.ended[usize::from(!paid)] += 1;
        ctx.count(if paid { PAID } else { WENT_AWAY }, 1);
    }
}

impl Actor<Msg> for Shop {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Customer, Span::ZERO..=CUSTOMER);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Changed(number, change) => {
                self.told = (self.told.0.max(number), ctx.clock());
                let part = PART.get(self.version);
                match self.known.map_or(Step::AskForAll, |known| part.on_change(known, number)) {
                    Step::Apply => {
                        change.make(&mut self.list);
                        self.known = Some(number);
                    }
                    Step::Ignore => {}
                    Step::AskForAll => ctx.send(REGISTRY, Msg::AskForAll),
                }
            }
            Msg::List(number, list) if self.known.is_none_or(|known| known < number) => {
                (self.known, self.list) = (Some(number), list);
            }
            Msg::Answer(customer, true) if self.open.contains_key(&customer) => self.leave(customer, true, ctx),
            Msg::Answer(customer, false) if self.open.contains_key(&customer) => self.missed(customer, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        match alarm {
            Alarm::Customer => {
                self.customers += 1;
                ctx.arm(Alarm::Leave(self.customers), PATIENCE);
                self.call(self.customers, ctx);
                ctx.arm(Alarm::Customer, Span::ZERO..=CUSTOMER);
            }
            Alarm::Silence(customer) => self.missed(customer, ctx),
            Alarm::Leave(customer) => self.leave(customer, false, ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "shop"
    }

    fn show(&self, _: &Tenants) -> Vec<Line> {
        let known = self.known.map_or_else(|| "nothing".to_owned(), |known| format!("up to change {known}"));
        let silent =
            |instance| if self.silent.contains_key(instance) { "on the list, was silent" } else { "on the list" };
        let list = self.list.iter().map(|instance| Line::new(format!("{instance:?}"), silent(instance)));
        [Line::new("knows", known), Line::new("was told of", self.told.0.to_string())].into_iter().chain(list).collect()
    }
}
