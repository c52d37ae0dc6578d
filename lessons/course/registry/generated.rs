//! Lists of any length. An answer may choose how long a silence must be, so each lease is clearly silent or clearly not.

use super::cases::told;
use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Discovery, cases: &mut Cases<'_>) {
    cases.generated(700, &|input| expires(part, input));
    cases.generated(700, &|input| {
        let known = input.int(0..=1_000_000);
        let (known, number) = (known as u64, input.around(known + 1, 1..=2_000_000) as u64);
        let (yours, right) = (call!(input, part.on_change(known, number)), reference::Answer.on_change(known, number));
        // A change that is made twice does no harm, and neither does a question about an old one.
        let is_harmless = number == known && yours == Step::Apply || number < known && yours == Step::AskForAll;
        input.accept("its next step", format!("{right:?}"), &yours, yours == right || is_harmless);
    });
    cases.generated(1_000, &|input| picks(part, input));
}

fn expires(part: &dyn Discovery, input: &mut Input) {
    let length = input.int(400..=30_000);
    let now = LocalTime::from_nanos((input.time() + 10 * length) as u64 * 1_000_000);
    let silence = |input: &mut Input| match input.around(length, length * 4 / 5..=10 * length) {
        // At exactly its length a lease may end or not.
        silence if silence == length => length + 1,
        silence => silence,
    };
    let most = input.most(16);
    let silences = input.list(1..=most, |input| match input.bool() {
        true => silence(input),
        false => input.int(0..=length / 4 - 1),
    });
    input.given(text!("Leases last {length} ms, and m1, m2 and so on have been silent for {silences:?} ms"));
    let lease = |(machine, silence): (u32, &Millis)| Lease {
        instance: Instance { address: NodeId(machine), tenant: 1, service: Service::Payments },
        renewed: LocalTime::from_nanos(now.as_nanos() - span(*silence).as_nanos()),
    };
    let leases: Vec<Lease> = (1..).zip(&silences).map(lease).collect();
    let removed = |part: &dyn Discovery| part.expire(&leases, span(length), now).into_iter().collect::<OrderedSet<_>>();
    input.equal("what `expire` removes", removed(&reference::Answer), removed(part));
}

fn picks(part: &dyn Discovery, input: &mut Input) {
    let mut list: Vec<Known> = Vec::new();
    input.repeat(0..=7, &mut |input| {
        let (address, tenant) = (NodeId(input.count(1..=4) as u32), input.int(1..=12) as u64);
        let service = input.one_of(&[Service::Payments, Service::Payments, Service::Photos]);
        let silent = input.bool();
        if list.iter().all(|known| (known.instance.address, known.instance.tenant) != (address, tenant)) {
            list.push(Known { instance: Instance { address, tenant, service }, silent });
        }
    });
    input.given(told(&list));
    let (right, yours) = (reference::Answer.pick(&list), part.pick(&list));
    // Any instance is right that the reference would call if the list began with it.
    if let Some(place) = list.iter().position(|known| Some(known.instance) == yours) {
        list.swap(0, place);
    }
    let is_right = reference::Answer.pick(&list) == yours;
    input.accept("the instance that it calls", format!("{right:?}"), &yours, is_right);
}
