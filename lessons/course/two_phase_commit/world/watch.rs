//! What must hold: the banks' books agree, customers are told the truth, and no account stays locked.

use super::*;

/// Compares the banks' books with one another and with what customers were told.
#[derive(Clone, Default, Hash)]
pub(super) struct Auditor {
    /// How many settled transfers of each bank have been looked at.
    read: [usize; 2],
    settled: OrderedMap<Id, [Option<(Decision, RecordId)>; 2]>,
    told: OrderedMap<Id, (Told, RecordId)>,
    /// The transfer of each open operation.
    open: OrderedMap<OpId, Id>,
    /// Since when each promise could have been settled, because desk and bank were up; and when it was made.
    locked: OrderedMap<(NodeId, Id), (Time, RecordId)>,
}

properties! {
    /// A transfer is carried out at both banks or at neither
    BOTH = always("both-banks-or-neither", "Otherwise money is lost or created.");
    /// No customer is told that a transfer is done or refused when it is not
    TRUE = always("customers-are-told-the-truth", "A customer who is told that it failed will order it again.");
    /// No account stays locked for more than 500 ms while its bank and the desk are up
    FREE = always("no-account-stays-locked", "A locked account cannot be used.");
    /// Money moves from one bank to the other
    MOVED = sometimes("money-moves", "Otherwise a desk that does nothing would pass.");
}

impl Auditor {
    fn read_the_books(&mut self, place: usize, world: &World<Msg>, findings: &mut Findings) {
        let books = &world.disk(BANKS[place]).settled;
        for (id, decision) in books.iter().skip(self.read[place]) {
            let settled = self.settled.entry(*id).or_default();
            settled[place] = Some((*decision, world.last_record()));
            match settled[1 - place] {
                Some((Decision::Commit, _)) if *decision == Decision::Commit => findings.happened(MOVED),
                Some((other, earlier)) if other != *decision => {
                    let [north, south] = settled.map(|settled| settled.map_or("", |(decision, _)| word(decision)));
                    let said = format!("transfer {id} was {north} at north and {south} at south");
                    findings.broken_against(BOTH, earlier, said);
                }
                _ => {}
            }
            if let Some((told, earlier)) = self.told.get(id) {
                compare(*id, *told, *decision, *earlier, findings);
            }
        }
        self.read[place] = books.len();
    }

    fn listen(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.open.extend(world.invoked().map(|(op, transfer)| (op, transfer.id)));
        for (op, _, told) in world.returned() {
            let (Some(transfer), Some(&told)) = (self.open.remove(&op), told) else { continue };
            self.told.insert(transfer, (told, world.last_record()));
            let settled = self.settled.get(&transfer).copied().unwrap_or_default();
            for (decision, earlier) in settled.into_iter().flatten() {
                compare(transfer, told, decision, earlier, findings);
            }
        }
    }

    fn look_for_locks(&mut self, bank: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let promised = &world.disk(bank).promised;
        self.locked.retain(|(node, id), _| *node != bank || promised.contains_key(id));
        for id in promised.keys() {
            let (since, promise) = self.locked.entry((bank, *id)).or_insert((world.now(), world.last_record()));
            if !world.is_up(DESK) || !world.is_up(bank) {
                *since = world.now();
            }
            if world.now().since(*since) > PATIENCE {
                let (name, account) = (&world.info(bank).name, account(*id) + 1);
                let said = format!("{name} has kept c{account}'s account locked for transfer {id} for {PATIENCE}");
                findings.broken_against(FREE, *promise, said);
            }
        }
    }
}

fn word(decision: Decision) -> &'static str {
    match decision {
        Decision::Commit => "carried out",
        Decision::Abort => "dropped",
    }
}

/// Whether a customer was told what a bank has done.
fn compare(id: Id, told: Told, decision: Decision, earlier: RecordId, findings: &mut Findings) {
    let lie = match told {
        Told::Done => decision == Decision::Abort,
        Told::Refused => decision == Decision::Commit,
        Told::Unknown => false,
    };
    if lie {
        let said = format!("a customer is told that transfer {id} is {told:?}, and a bank has {} it", word(decision));
        findings.broken_against(TRUE, earlier, said);
    }
}

impl Monitor<Msg> for Auditor {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (place, bank) in BANKS.into_iter().enumerate() {
            // While the desk is down, the banks cannot know the decision.
            if world.changed().contains(&bank) || world.changed().contains(&DESK) {
                self.read_the_books(place, world, findings);
                self.look_for_locks(bank, world, findings);
            }
        }
        self.listen(world, findings);
    }
}
