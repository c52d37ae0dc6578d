//! What must hold: a login service that runs is of use to visitors.

use super::nodes::{Web, is_broken};
use super::*;

/// How long the web servers may take to notice that the service runs again.
const NEWS: Span = Span::from_secs(10);

properties! {
    /// When the login service has run for 10 s, no web server turns ten visitors away in a row
    IN = always("visitors-get-in", "A service that runs and lets no visitor in is down.");
}

/// Counts the visitors whom each web server turns away.
#[derive(Clone, Hash)]
pub(super) struct Watch {
    broken: u64,
    /// When the service last stood still.
    stood: Time,
    webs: [Seen; WEBS as usize],
}

/// What was seen of a web server.
#[derive(Clone, Copy, Default, Hash)]
struct Seen {
    gone: u64,
    /// How many of the last visitors it has turned away.
    away: u32,
    late: u64,
    /// When an answer last came too late.
    late_at: Time,
}

impl Watch {
    pub(super) fn new(broken: u64) -> Self {
        Self { broken, stood: Time::ZERO, webs: Default::default() }
    }

    fn look(&mut self, id: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let Some(web) = world.actor::<Web>(id) else { return };
        let (now, seen) = (world.now(), &mut self.webs[id.index() - 1]);
        let (gone, visitor, ok) = web.gone;
        // Visitors whose account is broken never get in.
        let left = gone > seen.gone && !is_broken(visitor, self.broken);
        if left {
            seen.away = if ok { 0 } else { seen.away + 1 };
        }
        let late = web.late.0 > seen.late;
        if late {
            seen.late_at = now;
        }
        (seen.gone, seen.late) = (gone, web.late.0);
        if seen.away < 10 || now.since(self.stood) <= NEWS {
            return;
        }
        let name = &world.info(id).name;
        let away =
            format!("{name} has turned ten visitors away in a row, although the login service has run for {NEWS}");
        // A late answer tells more than a visitor who leaves, so a moment passes in which one may come.
        if late {
            findings.broken(IN, format!("{away}. The answers come too late, like this one for visitor {}", web.late.1));
        } else if left && now.since(seen.late_at) > Span::from_secs(1) {
            findings.broken(IN, format!("{away}. The last one is visitor {visitor}"));
        }
    }
}

impl Monitor<Msg> for Watch {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if !world.is_up(LOGIN) || world.is_paused(LOGIN) {
            self.stood = world.now();
        }
        for id in world.changed().iter().filter(|id| **id != LOGIN) {
            self.look(*id, world, findings);
        }
    }
}
