//! What must be true of the logs, seen from outside.

use super::server::Server;
use super::{Disk, Entry, Msg, NodeId, SERVERS};
use crate::prelude::*;

properties! {
    /// A server has every entry that it knows to be committed
    KEPT = always("what-is-committed-stays", "Clients were told that the command is done, so no server may lose it.");
    /// At each place of the log all servers commit the same entry
    SAME = always(
        "all-commit-the-same",
        "Servers that execute different commands, or in another order, are not copies of each other."
    );
    /// What is committed stays committed
    FORWARD = always("commits-are-not-taken-back", "What was done cannot be taken back.");
    /// When the run ends, commands are being done
    DONE = at_end("in-the-end-commands-are-done", "Otherwise servers that commit nothing would pass.");
}

/// How long before the end of a run the last command may have been done.
const RECENT: Span = Span::from_secs(1);

/// A server as it was when it was last looked at.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Seen {
    incarnation: u32,
    changes: u64,
    committed: usize,
}

/// Looks at logs, and at how much of them is committed.
#[derive(Clone, Default, Hash)]
pub(super) struct Logs {
    servers: [Seen; SERVERS as usize],
    /// What is committed: each entry, who committed it first, and upon which event.
    committed: Vec<(Entry, NodeId, RecordId)>,
    /// When the last command was done.
    done: Time,
}

impl Logs {
    fn look(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(server) = world.actor::<Server>(node) else { return };
        let Disk { log, changes, .. } = world.disk(node);
        let now = Seen { incarnation: world.incarnation(node), changes: *changes, committed: server.committed() };
        let mut before = std::mem::replace(&mut self.servers[node.index()], now);
        if now.incarnation != before.incarnation {
            // How much is committed is learnt again after a crash.
            before.committed = 0;
        }
        let (name, committed) = (&world.info(node).name, now.committed);
        if committed < before.committed {
            let said =
                format!("{name} had committed {} entries, and now takes {committed} for committed", before.committed);
            return findings.broken(FORWARD, said);
        }
        if committed > log.len() {
            let said = format!("{name} knows {committed} entries to be committed, and has {}", log.len());
            return findings.broken(KEPT, said);
        }
        // Where nothing has changed there is nothing new to see.
        let from = if now.changes == before.changes { before.committed } else { 0 };
        for (place, entry) in log.iter().enumerate().take(committed).skip(from) {
            let Some((first, by, since)) = self.committed.get(place) else {
                self.committed.push((*entry, node, world.last_record()));
                continue;
            };
            if first != entry {
                let by = &world.info(*by).name;
                let said = format!("entry {} is {entry:?} for {name}, and {first:?} for {by}", place + 1);
                return findings.broken_against(SAME, *since, said);
            }
        }
    }
}

impl Monitor<Msg> for Logs {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            self.look(world, *node, findings);
        }
        if world.returned().any(|(_, _, ret)| ret.is_some()) {
            self.done = world.now();
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // Who asks nothing waits for nothing.
        if self.done + RECENT < world.now() && world.open_ops().next().is_some() {
            findings.broken(DONE, format!("the last command was done at {}", self.done));
        }
    }
}
