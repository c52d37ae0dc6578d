//! Six members that probe each other and spread what they think, as in SWIM.

mod generated;
mod mistakes;
mod reference;
mod world;

pub use crate::bridge::Millis;

use crate::prelude::*;

exercise! {
    /// A suspect has this long to object.
    pub const SUSPICION: Millis = 3000;

    /// What is thought of a member, from best to worst.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Status {
        /// Nothing speaks against it.
        Alive,
        /// It has missed a probe.
        Suspect,
        /// It did not object in time.
        Dead,
    }

    /// A rumour about one member.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Rumour {
        /// The member's incarnation. Only the member itself raises it.
        pub incarnation: i64,
        /// What is said of that incarnation.
        pub status: Status,
    }

    /// The missing part.
    pub trait Gossip: Sync {
        /// A member is silent, and has had this status for so long. Returns its new status. One that is alive becomes a suspect. A
        /// suspect is dead after `SUSPICION` or longer.
        fn on_silence(&self, status: Status, lasted: Millis) -> Status;

        /// Does what was `heard` about another member replace what is `known`? A higher incarnation does. Within the same
        /// incarnation, a worse status does.
        fn replaces(&self, known: &Rumour, heard: &Rumour) -> bool;

        /// A member with this `incarnation` hears a rumour about itself. Returns its incarnation from now on. If the rumour would
        /// replace its being alive, that is one more than the rumour's. Otherwise it stays.
        fn refute(&self, incarnation: i64, heard: &Rumour) -> i64;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("gossip", &Simulated::<world::Group>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Gossip, cases: &mut Cases<'_>) {
    use Status::{Alive, Dead, Suspect};
    let rumour = |(incarnation, status)| Rumour { incarnation, status };
    cases.table("its new status", |(status, lasted)| part.on_silence(status, lasted), [
        ("suspect", "A member has been alive for 200 ms, and is silent", (Alive, 200), Suspect),
        ("suspect", "A member has been alive for a minute, and is silent", (Alive, 60_000), Suspect),
        ("dead", "A member has been a suspect for 2999 ms", (Suspect, 2999), Suspect),
        ("dead", "A member has been a suspect for 3000 ms", (Suspect, 3000), Dead),
        ("dead", "A member has been dead for 200 ms", (Dead, 200), Dead),
    ]);
    cases.table("the result of `replaces`", |(known, heard)| part.replaces(&rumour(known), &rumour(heard)), [
        ("worse", "Incarnation 4 is known as alive, and is said to be a suspect", ((4, Alive), (4, Suspect)), true),
        ("worse", "Incarnation 4 is known as a suspect, and is said to be dead", ((4, Suspect), (4, Dead)), true),
        ("worse", "Incarnation 4 is known as alive, and is said to be dead", ((4, Alive), (4, Dead)), true),
        ("worse", "Incarnation 4 is known as a suspect, and is said to be alive", ((4, Suspect), (4, Alive)), false),
        ("worse", "Incarnation 4 is known as dead, and is said to be a suspect", ((4, Dead), (4, Suspect)), false),
        ("no-news", "Incarnation 4 is known as a suspect, and is said to be one", ((4, Suspect), (4, Suspect)), false),
        ("incarnation", "Incarnation 4 is known as dead, and 5 is said to be alive", ((4, Dead), (5, Alive)), true),
        ("incarnation", "Incarnation 5 is known as alive, and 4 is said to be dead", ((5, Alive), (4, Dead)), false),
    ]);
    cases.table("its new incarnation", |(own, heard)| part.refute(own, &rumour(heard)), [
        ("objects", "A member of incarnation 4 hears that 4 is a suspect", (4, (4, Suspect)), 5),
        ("objects", "A member of incarnation 4 hears that 4 is dead", (4, (4, Dead)), 5),
        ("restart", "A member has restarted with incarnation 0, and hears that 7 is dead", (0, (7, Dead)), 8),
        ("restart", "A member has restarted with incarnation 0, and hears that 7 is alive", (0, (7, Alive)), 8),
        ("calm", "A member of incarnation 4 hears that 4 is alive", (4, (4, Alive)), 4),
        ("calm", "A member of incarnation 4 hears that 2 is a suspect", (4, (2, Suspect)), 4),
    ]);
}
