//! The monitor of a key-value store: it records the history, counts stale reads and lost writes, and judges what is promised.

use super::ledger::{Anomaly, Ledger};
use super::{Answer, Key, Load, Op, Value};
use faultlab_check::{Calls, Findings, Interest, LINEARIZABLE, Linearizable, Monitor, Property, Remark, Words};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::Text;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_history::history::{Datum, History};
use faultlab_history::models::key_value::KeyValue;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const WRITTEN: Property = Property::always(
    "values-were-written",
    "Every value that the store returns or keeps comes from a write of that key that was not refused",
    "A client that is refused assumes that nothing has changed.",
);
const DURABLE: Property = Property::at_end(
    "no-write-is-lost",
    "In the end the store holds every acknowledged write, or a value that is not older",
    "A client does not repeat a write that was acknowledged.",
);
const FRESH: Property = Property::always(
    "no-read-is-stale",
    "No read returns a value that an acknowledged write had replaced before the read began",
    "A client that reads an old value acts on it, and may write it back.",
);

/// A property that only some stores have, or only with some settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Guarantee {
    /// The store keeps every acknowledged write.
    #[serde(alias = "no-update-is-lost")]
    NoWriteIsLost,
    /// A read sees the writes that were acknowledged before it began.
    NoReadIsStale,
    /// The store behaves like a single copy.
    Linearizable,
}

/// How the history shows an operation of a store that offers more than keys and values.
const OTHER: Words = Words { function: "other", key: None, input: Datum::Nil };

/// What a store holds for a key.
type Held<P> = Box<dyn Fn(&World<P>, Key) -> Vec<Option<Value>> + Send>;

/// A property, and whether it applies to a run so far.
type Conditional<P> = (Property, fn(&World<P>) -> bool);

/// Watches the clients of a key-value store. Stale reads and lost writes are always counted for the summary. They are violations if the
/// store promises that there are none, or if the workload relies on it.
pub struct Audit<P: Protocol> {
    guarantees: Vec<Guarantee>,
    conditional: Option<Conditional<P>>,
    held: Held<P>,
    recorder: Linearizable<P, KeyValue>,
    places: OrderedMap<OpId, usize>,
    ledger: Ledger,
    /// What the summary says of lost writes.
    loss: &'static str,
    /// The first read that returned several values, in words.
    siblings: Option<Text>,
}

impl<P: Protocol<Op: TryInto<Op>, Ret: TryInto<Answer>>> Audit<P> {
    /// `held` is asked when the run is over. It returns the values of a key on all servers whose copy may still prevail, with `None` for
    /// a copy without the key. If it returns nothing, the last read of the key counts.
    pub fn new(load: &Load, held: impl Fn(&World<P>, Key) -> Vec<Option<Value>> + Send + 'static) -> Self {
        let calls = Calls::<P> {
            asked: |op| op.clone().try_into().map_or(OTHER, |op: Op| op.words()),
            answered: |ret| ret.clone().try_into().map_or(Datum::Nil, |answer: Answer| answer.datum()),
        };
        Self {
            guarantees: load.relies_on.clone(),
            held: Box::new(held),
            recorder: Linearizable::new(KeyValue, calls),
            places: OrderedMap::new(),
            ledger: Ledger::default(),
            conditional: None,
            loss: "lost",
            siblings: None,
        }
    }

    /// Also judges this guarantee, if the settings of the store promise it.
    #[must_use]
    pub fn promising(mut self, guarantee: Guarantee, promised: bool) -> Self {
        self.guarantees.extend(promised.then_some(guarantee));
        self
    }

    /// While the condition holds, stale reads and lost writes break this property, unless they break a guarantee.
    #[must_use]
    pub fn consistent_while(mut self, claim: Property, condition: fn(&World<P>) -> bool) -> Self {
        self.conditional = Some((claim, condition));
        self
    }

    /// Another word than "lost", for a store whose summary uses that one in another sense.
    pub(crate) fn calling_losses(self, loss: &'static str) -> Self {
        Self { loss, ..self }
    }

    fn judges(&self, guarantee: Guarantee) -> bool {
        self.guarantees.contains(&guarantee)
    }

    /// A pass must not hide what the settings allow. A sweep shows warnings, and no other remarks.
    fn warn_of_unjudged(&self, findings: &mut Findings) {
        let tally = &self.ledger.tally;
        let mut warnings = Vec::new();
        for (guarantee, name, anomalies) in [
            (Guarantee::NoWriteIsLost, DURABLE.name, tally.lost.len()),
            (Guarantee::NoReadIsStale, FRESH.name, tally.stale.len()),
        ] {
            if anomalies > 0 && !self.judges(guarantee) {
                warnings.push(format!(
                    "{name} would be violated, but these settings do not promise it. To judge it, add it to `relies_on` in [workload]."
                ));
            }
        }
        warnings.into_iter().for_each(|text| findings.remark(Remark::note(text)));
    }

    /// The property that an anomaly breaks, if it is judged.
    fn violation(&self, anomaly: Anomaly, world: &World<P>) -> Option<(Property, Text)> {
        match anomaly {
            Anomaly::Phantom(text) => Some((WRITTEN, text)),
            Anomaly::Stale(text) if self.judges(Guarantee::NoReadIsStale) => Some((FRESH, text)),
            Anomaly::Lost(text) if self.judges(Guarantee::NoWriteIsLost) => Some((DURABLE, text)),
            Anomaly::Stale(text) | Anomaly::Lost(text) => {
                self.conditional.clone().filter(|(_, applies)| applies(world)).map(|(claim, _)| (claim, text))
            }
        }
    }
}

impl<P: Protocol<Op: TryInto<Op>, Ret: TryInto<Answer>>> Monitor<P> for Audit<P> {
    fn claims(&self) -> Vec<Property> {
        let mut claims = vec![WRITTEN];
        claims.extend(self.conditional.iter().map(|(claim, _)| claim.clone()));
        claims.extend(self.judges(Guarantee::NoWriteIsLost).then_some(DURABLE));
        claims.extend(self.judges(Guarantee::NoReadIsStale).then_some(FRESH));
        if self.judges(Guarantee::Linearizable) {
            claims.extend(self.recorder.claims());
        }
        claims
    }

    fn interest(&self) -> Interest {
        Interest::OPERATIONS
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        self.recorder.step(world, findings);
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op, .. } => {
                    let Ok(op) = op.clone().try_into() else { continue };
                    self.places.insert(*id, self.ledger.next);
                    self.ledger.begin(self.ledger.next, op);
                }
                HistoryEvent::Return { id, client, ret, outcome, time, .. } => {
                    let Some(place) = self.places.remove(id) else { continue };
                    let ret: Option<Answer> = ret.clone().and_then(|ret| ret.try_into().ok());
                    if let Some(answer) = ret.as_ref().filter(|it| it.values().len() > 1 && self.siblings.is_none()) {
                        let name = &world.info(*client).name;
                        self.siblings = Some(text!("{name} read the siblings {answer} at {time}"));
                    }
                    let anomaly = self.ledger.end(place, *outcome, ret.as_ref().map_or(&[], Answer::values), *time);
                    if let Some((claim, text)) = anomaly.and_then(|anomaly| self.violation(anomaly, world)) {
                        findings.violated(&claim, text!("{} {text}", world.info(*client).name));
                    }
                }
            }
        }
    }

    fn history(&self) -> Option<&History> {
        self.recorder.history()
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        let anomalies = self.ledger.close(&|key| (self.held)(world, key));
        for (claim, text) in anomalies.into_iter().filter_map(|anomaly| self.violation(anomaly, world)) {
            findings.violated(&claim, text);
        }
        if self.judges(Guarantee::Linearizable) {
            // The general check would take siblings for one value that nobody wrote.
            match &self.siblings {
                Some(read) => findings.broken(LINEARIZABLE, text!("{read}, and a single object has only one value")),
                None => self.recorder.end(world, findings),
            }
        }
        let tally = &self.ledger.tally;
        let (writes, lost, reads, stale) =
            (tally.acknowledged, tally.lost.len() as u64, tally.reads, tally.stale.len() as u64);
        if writes == 0 {
            for property in [
                "no-write-is-lost",
                "no-read-is-stale",
                "writes-are-replicated",
                "writes-apply-once",
                "only-failovers-lose-data",
                "new-primaries-are-complete",
                "no-write-is-overwritten-unseen",
            ] {
                findings.untested(property, "no write was acknowledged");
            }
        }
        if reads == 0 {
            findings.untested("no-read-is-stale", "no read was answered");
            findings.untested(LINEARIZABLE, "no read was answered");
        }
        // Reads can disagree about a write that was never acknowledged.
        if !self.ledger.has_writes() {
            findings.untested(LINEARIZABLE, "no client asked for a write");
        }
        if writes + reads == 0 {
            findings.untested(WRITTEN.name, "no read or write succeeded");
        }
        let text = text!("{lost} of {writes} acknowledged writes {}, {stale} of {reads} reads stale", self.loss);
        let counts = [("acknowledged", writes), ("lost", lost), ("reads", reads), ("stale", stale)];
        findings.remark(Remark::new("Data", text).with_counts(counts));
        self.warn_of_unjudged(findings);
    }
}
