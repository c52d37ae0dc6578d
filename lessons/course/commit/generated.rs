//! Clusters of every size up to eight, with the leader in any place.

use super::*;
use crate::cases::Cases;

pub(super) fn cases(part: &dyn Commit, cases: &mut Cases<'_>) {
    cases.generated(1_200, &|input| {
        let mut term = input.int(1..=1_000) as Term;
        let mut command = 0;
        let most = input.most(12);
        let log = input.list(1..=most, |input| {
            term += input.one_of(&[0, 0, 1, 3]);
            command += 1;
            Entry { term, command }
        });
        let mut agreed = input.list(0..=7, |input| input.count(0..=log.len()));
        agreed.insert(input.count(0..=agreed.len()), log.len());
        let committed = input.int(0..=log.len() as i64) as usize;
        same!(input, part.on_confirmed(committed, term, &log, &agreed));
    });
    cases.generated(1_000, &|input| {
        let [committed, leader, agreed] = [(); 3].map(|()| input.int(0..=1_000) as usize);
        same!(input, part.on_told(committed, leader, agreed));
    });
}
