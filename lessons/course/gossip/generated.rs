//! Every pair of statuses, with incarnations that are equal, close together, or far apart.

use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Gossip, cases: &mut Cases<'_>) {
    let status = |input: &mut Input| input.one_of(&[Status::Alive, Status::Suspect, Status::Dead]);
    let rumour =
        |input: &mut Input, near| Rumour { incarnation: input.around(near, 0..=2_000_000), status: status(input) };
    cases.generated(500, &|input| {
        let (status, lasted) = (status(input), input.around(SUSPICION, 0..=10_000_000_000));
        same!(input, part.on_silence(status, lasted));
    });
    cases.generated(1_000, &|input| {
        let known = rumour(input, 1);
        let heard = rumour(input, known.incarnation);
        same!(input, part.replaces(&known, &heard));
    });
    cases.generated(1_000, &|input| {
        let incarnation = input.int(0..=1_000_000);
        let heard = rumour(input, incarnation);
        same!(input, part.refute(incarnation, &heard));
    });
}
