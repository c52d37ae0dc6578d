//! An answer may count in its own way, so `usable` gets the health that the answer's own `on_probe` has left.

use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Checker, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let probes = probes(input, 24);
        input.given(text!("The probes of a new server are {probes:?}, where + is a success and - a failure"));
        input.equal("`healthy`", after(&reference::Answer, &probes).healthy, after(part, &probes).healthy);
    });
    cases.generated(1_500, &|input| {
        let probes = input.list(1..=8, |input| probes(input, 6));
        input.given(text!("The probes of each server were {probes:?}, where + is a success and - a failure"));
        let usable = |part: &dyn Checker| {
            let servers: Vec<Health> = probes.iter().map(|probes| after(part, probes)).collect();
            let mut usable = part.usable(&servers);
            usable.sort_unstable();
            usable
        };
        input.equal("the result of `usable`", usable(&reference::Answer), usable(part));
    });
}

fn probes(input: &mut Input, most: usize) -> String {
    input.list(0..=most, |input| input.one_of(&['+', '-', '-'])).into_iter().collect()
}

fn after(part: &dyn Checker, probes: &str) -> Health {
    let mut health = NEW;
    probes.chars().for_each(|probe| part.on_probe(&mut health, probe == '+'));
    health
}
