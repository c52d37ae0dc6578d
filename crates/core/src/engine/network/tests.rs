use super::*;

impl Network {
    fn send(&mut self, now: Time, from: NodeId, to: NodeId, parcel: Parcel) -> Delivery {
        self.send_in_phase(now, (from, to), parcel, None)
    }
}

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

const PARCEL: Parcel = Parcel { kind: "message", size: 64 };

fn network(settings: LinkSettings) -> Network {
    Network::new(7, 3, settings, 2_000)
}

#[test]
fn a_message_keeps_its_fate_whatever_other_links_carry() {
    let mut quiet = network(LinkSettings { loss: Share::from_ppm(300_000), ..LinkSettings::default() });
    let mut busy = quiet.clone();
    for _ in 0..100 {
        busy.send(Time::ZERO, B, A, PARCEL);
        busy.send(Time::ZERO, A, NodeId(2), PARCEL);
        assert_eq!(quiet.send(Time::ZERO, A, B, PARCEL), busy.send(Time::ZERO, A, B, PARCEL));
    }
}

#[test]
fn an_order_adds_to_latency_and_leaves_alone_what_must_come_to_rest() {
    let plain = network(LinkSettings::default());
    let within = Span::from_millis(40);
    for policy in [order::Policy::Pos, order::Policy::Pct { depth: 3, every: Span::from_millis(100) }] {
        let (mut plain, mut orderly) = (plain.clone(), plain.clone());
        orderly.set_order(Order::new(policy, within));
        let mut held = 0;
        for millis in 0..500 {
            let now = Time::ZERO + Span::from_millis(millis);
            let [Delivery::Arrives { at }, Delivery::Arrives { at: later }] =
                [&mut plain, &mut orderly].map(|network| network.send(now, A, B, PARCEL))
            else {
                panic!("nothing is lost here")
            };
            assert!(later >= at && later.since(at) <= within, "{policy:?} made {at} into {later}");
            held += u32::from(later.since(at) > Span::from_millis(1));
        }
        assert!(held > 400, "{policy:?} held back {held} of 500");
        orderly.settle(&[A, B]);
        assert_eq!(orderly.send(Time::ZERO, A, B, PARCEL), Delivery::Arrives { at: Time::ZERO + CORE_LATENCY });
    }
}

#[test]
fn fifo_links_never_overtake_and_others_do() {
    let overtakes = |fifo| {
        let mut network = network(LinkSettings { fifo, ..LinkSettings::default() });
        let mut last = Time::ZERO;
        (0..100).any(|millis| {
            let now = Time::ZERO + Span::from_millis(millis);
            let Delivery::Arrives { at } = network.send(now, A, B, PARCEL) else { panic!("nothing is lost here") };
            let overtakes = at < last;
            last = at;
            overtakes
        })
    };
    assert!(overtakes(false));
    assert!(!overtakes(true));
}

#[test]
fn copies_do_not_pile_up_on_a_fifo_link() {
    let latency = Span::from_millis(100);
    let settings = LinkSettings { fifo: true, duplicate: Share::ALWAYS, ..LinkSettings::default() };
    let mut network = network(LinkSettings { latency: latency.into(), ..settings });
    for millis in 0..100 {
        let now = Time::ZERO + Span::from_millis(millis);
        let Delivery::Duplicated { again, .. } = network.send(now, A, B, PARCEL) else { panic!("all are copied") };
        assert_eq!(again.since(now), latency.times(2));
    }
}

#[test]
fn the_cap_drops_what_exceeds_it_and_counts_arrivals_back() {
    let mut network = Network::new(7, 3, LinkSettings::default(), 2);
    network.send(Time::ZERO, A, B, PARCEL);
    network.send(Time::ZERO, A, NodeId(2), PARCEL);
    assert_eq!(network.send(Time::ZERO, A, B, PARCEL), Delivery::Capped);
    network.arrived(A);
    assert_ne!(network.send(Time::ZERO, A, B, PARCEL), Delivery::Capped);
}

#[test]
fn links_of_many_nodes_keep_order_and_forget_nothing() {
    let settings = LinkSettings { fifo: true, ..LinkSettings::default() };
    let mut many = Network::new(7, 5_000, settings, 99_999);
    let mut last = Time::ZERO;
    for millis in 0..1_000 {
        let now = Time::ZERO + Span::from_millis(millis);
        let to = NodeId(millis as u32 % 4_999 + 1);
        many.send(now, A, to, PARCEL);
        let Delivery::Arrives { at } = many.send(now, B, NodeId(4_999), PARCEL) else { panic!("nothing is lost here") };
        assert!(at >= last);
        last = at;
    }
}
