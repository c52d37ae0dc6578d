//! What must hold: one leader in a term, no payment for an earlier one, and salaries in the end.

use super::*;

properties! {
    /// A term has at most one leader
    ONE = always("a-term-has-one-leader", "All other rules rely on it: the leader of the later term is the right one.");
    /// Once a leader has paid, no earlier one does
    FENCED = always("an-old-leader-pays-no-more", "A leader that was paused does not know that it has been replaced.");
    /// When the run ends, salaries are being paid
    PAID = at_end("in-the-end-salaries-are-paid", "Otherwise servers that never elect a leader would pass.");
}

/// How long before the end of a run the last salary may have been paid.
const RECENT: Span = Span::from_secs(1);

/// Looks who leads, and for whom the bank pays.
#[derive(Clone, Default, Hash)]
pub(super) struct Auditor {
    /// Who leads each term, and since which event.
    leaders: OrderedMap<Term, (NodeId, RecordId)>,
    /// The latest term for whose leader the bank has paid, and the event.
    paid: (Term, RecordId),
    /// How many salaries it has paid, and when the last one.
    salaries: u64,
    payday: Time,
}

impl Auditor {
    fn look_at_leader(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(Role::Leader(term)) = world.actor::<Server>(node).map(|server| &server.role) else { return };
        let (first, since) = *self.leaders.entry(*term).or_insert((node, world.last_record()));
        if first != node {
            let [second, first] = [node, first].map(|node| &world.info(node).name);
            findings.broken_against(ONE, since, format!("{second} leads term {term}, and so does {first}"));
        }
    }
}

impl Monitor<Msg> for Auditor {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            self.look_at_leader(world, *node, findings);
        }
        let bank = NodeId(world.len() as u32 - 1);
        let Disk { paid, salaries, .. } = *world.disk(bank);
        if salaries > self.salaries {
            let (latest, since) = self.paid;
            if paid < latest {
                let said = format!("the leader of term {paid} pays, after that of term {latest} has");
                findings.broken_against(FENCED, since, said);
            } else if paid > latest {
                self.paid = (paid, world.last_record());
            }
            self.salaries = salaries;
            self.payday = world.now();
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.payday + RECENT < world.now() {
            findings.broken(PAID, format!("the last salary was paid at {}", self.payday));
        }
    }
}
