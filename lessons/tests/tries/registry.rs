// Answers of readers, for tests/lessons/answers.rs.

// From when on an instance counts as silent is a matter of taste, and so is the last millisecond of a lease.
// equivalent: let silent = leases.iter().filter(|lease| silent_for(lease).times(2) >= length).count();
// equivalent: let silent = leases.iter().filter(|lease| silent_for(lease).times(3) > length).count();
// equivalent: leases.iter().filter(|lease| silent_for(lease) >= length).map(|lease| lease.instance).collect()

// wrong first-to-return: a registry that has heard from no instance for half a lease removes none
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let heard = leases.iter().map(|lease| now.since(lease.renewed)).min();
    if heard.is_none_or(|silence| silence > length / 2) {
        return vec![];
    }
    leases.iter().filter(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).collect()
}

// right: a loop, and a third of a lease
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let mut gone = vec![];
    let mut strange = 0;
    for lease in leases {
        let silence = now.since(lease.renewed);
        if silence > length {
            gone.push(lease.instance);
        }
        if silence * 3 > length * 2 {
            strange += 1;
        }
    }
    if strange * 2 > leases.len() { vec![] } else { gone }
}

// right: applies the last change once more
fn on_change(&self, known: u64, number: u64) -> Step {
    match number {
        _ if number < known => Step::Ignore,
        _ if number <= known + 1 => Step::Apply,
        _ => Step::AskForAll,
    }
}

// right: two passes over the list
fn pick(&self, list: &[Known]) -> Option<Instance> {
    let there: Vec<&Known> = list
        .iter()
        .filter(|known| known.instance.service == Service::Payments)
        .filter(|known| {
            !list.iter().any(|other| other.instance.address == known.instance.address && other.instance.tenant > known.instance.tenant)
        })
        .collect();
    there.iter().find(|known| !known.silent).or(there.first()).map(|known| known.instance)
}

// wrong dead-leaves: never removes an instance
fn expire(&self, _: &[Lease], _: Span, _: LocalTime) -> Vec<Instance> {
    Vec::new()
}

// wrong dead-leaves: removes the living
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    leases.iter().filter(|lease| now.since(lease.renewed) < length).map(|lease| lease.instance).collect()
}

// wrong two-dead: removes one instance at a time, the first
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let silent = leases.iter().filter(|lease| now.since(lease.renewed) * 2 > length).count();
    if silent * 2 > leases.len() {
        return vec![];
    }
    leases.iter().find(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).into_iter().collect()
}

// wrong living-stays: removes an instance that has missed two renewals
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    leases.iter().filter(|lease| now.since(lease.renewed) > length / 2).map(|lease| lease.instance).collect()
}

// wrong no-leases: divides by the number of leases
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let gone: Vec<Instance> =
        leases.iter().filter(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).collect();
    if gone.len() * 100 / leases.len() > 50 { vec![] } else { gone }
}

// wrong all-silent: removes all of them
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    leases.iter().filter(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).collect()
}

// wrong first-of-many: only if all leases have expired, the network is at fault
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let gone: Vec<Instance> =
        leases.iter().filter(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).collect();
    if gone.len() == leases.len() { vec![] } else { gone }
}

// wrong missing-change: everything new is applied
fn on_change(&self, known: u64, number: u64) -> Step {
    if number > known { Step::Apply } else { Step::Ignore }
}

// wrong known-change: asks whenever it is not the next one
fn on_change(&self, known: u64, number: u64) -> Step {
    if number == known + 1 { Step::Apply } else { Step::AskForAll }
}

// wrong old-change: everything up to the next one is applied
fn on_change(&self, known: u64, number: u64) -> Step {
    if number <= known + 1 { Step::Apply } else { Step::AskForAll }
}

// wrong payments: takes the first instance
fn pick(&self, list: &[Known]) -> Option<Instance> {
    list.iter().min_by_key(|known| known.silent).map(|known| known.instance)
}

// wrong nothing-to-call: unwraps
fn pick(&self, list: &[Known]) -> Option<Instance> {
    Some(list.iter().find(|known| known.instance.service == Service::Payments).unwrap().instance)
}

// wrong moved-out: avoids silent instances, and calls old tenants
fn pick(&self, list: &[Known]) -> Option<Instance> {
    let payments = || list.iter().filter(|known| known.instance.service == Service::Payments);
    payments().find(|known| !known.silent).or(payments().next()).map(|known| known.instance)
}

// wrong takes-turns: always the newest instance
fn pick(&self, list: &[Known]) -> Option<Instance> {
    let newest = |known: &&Known| !list.iter().any(|other| other.instance.address == known.instance.address && other.instance.tenant > known.instance.tenant);
    let there = list.iter().filter(|known| known.instance.service == Service::Payments).filter(newest);
    there.max_by_key(|known| (!known.silent, known.instance.tenant)).map(|known| known.instance)
}

// wrong takes-turns: always the same order
fn pick(&self, list: &[Known]) -> Option<Instance> {
    let newest = |known: &&Known| !list.iter().any(|other| other.instance.address == known.instance.address && other.instance.tenant > known.instance.tenant);
    let there = list.iter().filter(|known| known.instance.service == Service::Payments).filter(newest);
    there.min_by_key(|known| (known.silent, known.instance.address)).map(|known| known.instance)
}

// wrong all-are-silent: never calls a silent instance
fn pick(&self, list: &[Known]) -> Option<Instance> {
    let newest = |known: &&Known| !list.iter().any(|other| other.instance.address == known.instance.address && other.instance.tenant > known.instance.tenant);
    let there = list.iter().filter(|known| known.instance.service == Service::Payments).filter(newest);
    there.filter(|known| !known.silent).next().map(|known| known.instance)
}

// wrong silent-but-there: an instance that answers comes first, even if it has moved out
fn pick(&self, list: &[Known]) -> Option<Instance> {
    let newest = |known: &&Known| !list.iter().any(|other| other.instance.address == known.instance.address && other.instance.tenant > known.instance.tenant && !other.silent);
    let there = list.iter().filter(|known| known.instance.service == Service::Payments).filter(newest);
    let there: Vec<&Known> = there.collect();
    there.iter().find(|known| !known.silent).or(there.first()).map(|known| known.instance)
}

// wrong first-to-return: trusts its ears when a third of the instances have renewed
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let fresh = leases.iter().filter(|lease| now.since(lease.renewed) * 2 <= length).count();
    if fresh * 3 < leases.len() {
        return vec![];
    }
    leases.iter().filter(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).collect()
}

// wrong half-dead: blames the network when exactly half of the instances are silent
fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance> {
    let silent = leases.iter().filter(|lease| now.since(lease.renewed) * 2 > length).count();
    if silent * 2 >= leases.len() {
        return vec![];
    }
    leases.iter().filter(|lease| now.since(lease.renewed) > length).map(|lease| lease.instance).collect()
}
