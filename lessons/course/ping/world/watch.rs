//! What must hold: each coin is in the till once, and its customer has the receipt for it.

use super::*;

properties! {
    /// No coin is counted twice
    ONCE = always("no-coin-is-counted-twice", "A customer who asks again must not pay again.");
    /// A receipt is for the coin that was paid
    RIGHT = always("a-receipt-is-for-the-coin", "The answer to a repeated request is the first one.");
    /// Every customer gets a receipt within 2 s
    SERVED = always("every-customer-gets-a-receipt", "A lost message must not be a lost customer.");
    /// The till remembers no more requests than it has customers
    SMALL = always("memory-is-bounded-by-customers", "Memory that only grows ends in a crash.");
    /// A coin is taken
    PAID = sometimes("a-coin-is-taken", "Otherwise a version that does nothing would pass.");
}

/// Compares what is in the till with what customers were told.
#[derive(Clone, Default, Hash)]
pub(super) struct Books {
    /// The coins in the till that have been looked at.
    seen: usize,
    coins: OrderedSet<u64>,
    /// The coin of each open operation.
    open: OrderedMap<OpId, u64>,
}

impl Books {
    fn look_into_the_till(&mut self, disk: &Disk, findings: &mut Findings) {
        for coin in disk.coins.iter().skip(self.seen) {
            if !self.coins.insert(*coin) {
                findings.broken(ONCE, format!("coin {coin} is in the till a second time"));
            }
        }
        self.seen = disk.coins.len();
        if disk.memory.len() > CLIENTS as usize {
            let kept = disk.memory.len();
            findings.broken(SMALL, format!("the till remembers {kept} requests of {CLIENTS} customers"));
        }
    }

    fn listen(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.open.extend(world.invoked().map(|(op, Pay(coin))| (op, *coin)));
        for (op, client, receipt) in world.returned() {
            let name = &world.info(client).name;
            let coin = self.open.remove(&op).unwrap_or_default();
            match receipt {
                Some(Some(receipt)) => {
                    findings.happened(PAID);
                    // An answer may repeat any number as a receipt, even 0.
                    let place = (*receipt as usize).checked_sub(1);
                    if place.and_then(|place| world.synced(TILL).coins.get(place)) != Some(&coin) {
                        let said =
                            format!("{name} paid coin {coin} and was told of coin number {receipt}, another one");
                        findings.broken(RIGHT, said);
                    }
                }
                Some(None) => {
                    let said = format!("{name} paid coin {coin}, waited {PATIENCE} and left without a receipt");
                    findings.broken(SERVED, said);
                }
                None => {}
            }
        }
    }
}

impl Monitor<Msg> for Books {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.changed().contains(&TILL) {
            self.look_into_the_till(world.synced(TILL), findings);
        }
        self.listen(world, findings);
    }
}
