//! What registry and shops do with a few lists.

use super::*;

const LENGTH: Span = Span::from_secs(2);

fn instance(address: u32, tenant: u64, service: Service) -> Instance {
    Instance { address: NodeId(address), tenant, service }
}

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Discovery, cases: &mut Cases<'_>) {
    leases(part, cases);
    changes(part, cases);
    choices(part, cases);
}

/// Leases that were renewed so many milliseconds ago, on the machines m1, m2, ..
fn leases(part: &dyn Discovery, cases: &mut Cases<'_>) {
    let now = LocalTime::from_nanos(60_000_000_000);
    let mut expire = |case, given: &str, silences: &[u64], right: &[u32]| {
        let ago = |millis: u64| LocalTime::from_nanos(now.as_nanos() - millis * 1_000_000);
        let named = |machine: u32| instance(machine, 1, Service::Payments);
        let lease = |(machine, silence): (u32, &u64)| Lease { instance: named(machine), renewed: ago(*silence) };
        let leases: Vec<Lease> = (1..).zip(silences).map(lease).collect();
        let right: OrderedSet<Instance> = right.iter().copied().map(named).collect();
        let yours = || part.expire(&leases, LENGTH, now).into_iter().collect::<OrderedSet<Instance>>();
        cases.equal(case, text!("Leases last 2 s. {given}"), "what `expire` removes", right, yours);
    };
    let one = "Seven machines renewed theirs less than half a second ago, m6 has been silent for 2.1 s";
    expire("dead-leaves", one, &[100, 200, 300, 50, 150, 2100, 250, 400], &[6]);
    let two = "Six machines renewed theirs less than half a second ago, m2 has been silent for 2.9 s and m6 for 2.1 s";
    expire("two-dead", two, &[100, 2900, 300, 50, 150, 2100, 250, 400], &[2, 6]);
    let half = "Four machines renewed theirs less than half a second ago, and m1 to m4 have been silent for 9 s";
    expire("half-dead", half, &[9000, 9000, 9000, 9000, 150, 50, 250, 400], &[1, 2, 3, 4]);
    let late = "Seven machines renewed theirs less than half a second ago, m6 has been silent for 1.2 s";
    expire("living-stays", late, &[100, 200, 300, 50, 150, 1200, 250, 400], &[]);
    expire("no-leases", "There are no leases", &[], &[]);
    let all = "All eight machines have been silent for more than 2 s";
    expire("all-silent", all, &[2100, 2200, 2300, 2050, 2150, 2450, 2250, 2400], &[]);
    let first = "m4 has been silent for 2.05 s, and the seven others for 1.55 s to 1.95 s";
    expire("first-of-many", first, &[1550, 1600, 1650, 2050, 1700, 1750, 1850, 1950], &[]);
    let back =
        "The network was broken for 4 s. m5 has just renewed its lease, and the seven others have been silent for 4 s";
    expire("first-to-return", back, &[4000, 4100, 4200, 4050, 10, 4150, 4250, 4300], &[]);
    let some = "The network was broken for 4 s. Three machines have just renewed their leases, and five have been silent for 4 s";
    expire("first-to-return", some, &[4000, 30, 4200, 4050, 10, 4150, 80, 4300], &[]);
}

fn changes(part: &dyn Discovery, cases: &mut Cases<'_>) {
    // A change that is made twice does no harm, and neither does a question about a very old one. So some cases have two right answers.
    let table: [(_, _, _, &[Step]); 7] = [
        ("next-change", 6, 7, &[Step::Apply]),
        ("next-change", 0, 1, &[Step::Apply]),
        ("missing-change", 6, 9, &[Step::AskForAll]),
        ("missing-change", 6, 8, &[Step::AskForAll]),
        ("missing-change", 0, 2, &[Step::AskForAll]),
        ("known-change", 6, 6, &[Step::Ignore, Step::Apply]),
        ("old-change", 6, 4, &[Step::Ignore, Step::AskForAll]),
    ];
    for (case, known, number, right) in table {
        let given = text!("A shop's list has all changes up to {known}, and it is told of change {number}");
        let yours = || part.on_change(known, number);
        cases.accept(case, given, "its next step", text!("{:?}", right[0]), yours, |step| right.contains(step));
    }
}

fn choices(part: &dyn Discovery, cases: &mut Cases<'_>) {
    use Service::{Payments, Photos};
    let known = |instances: &[(u32, u64, Service, bool)]| -> Vec<Known> {
        let known = |(address, tenant, service, silent)| Known { instance: instance(address, tenant, service), silent };
        instances.iter().copied().map(known).collect()
    };
    let picked = "the instance that it calls";
    let mut pick = |case, instances: &[(u32, u64, Service, bool)], right: Option<usize>| {
        let list = known(instances);
        let right = right.map(|place| list[place].instance);
        cases.equal(case, told(&list), picked, right, || part.pick(&list));
    };
    pick("payments", &[(1, 1, Photos, false), (2, 1, Payments, false)], Some(1));
    pick("nothing-to-call", &[], None);
    pick("nothing-to-call", &[(1, 1, Photos, false)], None);
    pick("moved-out", &[(1, 1, Payments, false), (1, 2, Photos, false), (3, 1, Payments, false)], Some(2));
    pick("moved-out", &[(1, 1, Payments, false), (1, 2, Payments, false)], Some(1));
    pick("moved-out", &[(1, 1, Payments, false), (1, 2, Photos, false)], None);
    pick("silent", &[(1, 1, Payments, true), (2, 1, Payments, false)], Some(1));
    let list = known(&[(1, 1, Payments, true), (2, 1, Payments, true)]);
    cases.accept("all-are-silent", told(&list), picked, "one of them", || part.pick(&list), Option::is_some);
    let list = known(&[(1, 1, Payments, false), (1, 2, Payments, true)]);
    cases.equal("silent-but-there", told(&list), picked, Some(list[1].instance), || part.pick(&list));

    let mut list = known(&[(1, 1, Payments, false), (2, 4, Payments, false), (3, 2, Payments, false)]);
    let given = text!("{}. Each time the list begins with the next one", told(&list));
    let yours = || {
        let calls = (0..3).filter_map(|_| {
            list.rotate_left(1);
            part.pick(&list)
        });
        calls.collect::<Vec<Instance>>()
    };
    let each = |calls: &Vec<Instance>| calls.iter().collect::<OrderedSet<_>>().len() == 3;
    cases.accept("takes-turns", given, "three calls in a row", "one to each instance", yours, each);
}

/// A list as the beginning of a case.
pub(super) fn told(list: &[Known]) -> Text {
    let silent = |known: &Known| if known.silent { " (silent)" } else { "" };
    let names: Vec<String> = list.iter().map(|known| format!("{:?}{}", known.instance, silent(known))).collect();
    text!("A shop wants to pay, and its list is [{}]", names.join(", "))
}
