//! Rings of any size, with hashes at, between and beyond their points.

use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Ring, cases: &mut Cases<'_>) {
    let ring = |input: &mut Input| {
        let mut position = -1;
        let most = input.most(12);
        let ring = input.list(1..=most, |input| {
            position += input.int(1..=1 << 32);
            Point { position, server: input.count(0..=4) as i64 }
        });
        let near = input.one_of(&ring).position;
        (ring, input.around(near, 0..=2 * position + 1))
    };
    cases.generated(1_000, &|input| {
        let (ring, hash) = ring(input);
        same!(input, part.owner(&ring, hash));
    });
    cases.generated(1_000, &|input| {
        let ((ring, hash), copies) = (ring(input), input.count(1..=6) as i64);
        same!(input, part.replicas(&ring, hash, copies));
    });
}
