//! Published results and formulas, with few trials: `faultlab reproduce` runs thousands.

use faultlab::patterns;
use faultlab::prelude::Durable;
use faultlab_consensus::raft::disk::{Content, Entries, Entry, Position, RaftWrite};
use faultlab_consensus::raft::workload::Load;
use faultlab_consensus::raft::{Config, Core, Disk, Msg, Raft, Server, Write};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::window::{Change, MessageFault, Selection, Which};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Links, Targets};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{Model, Study};
use faultlab_search::explore::study::{measure, measure_at};

fn study(name: &str) -> &'static Study {
    let mut studies = patterns::ALL.iter().flat_map(|pattern| pattern.studies());
    studies.find(|study| study.name == name).unwrap_or_else(|| panic!("there is no study {name}"))
}

fn model(name: &str) -> &'static Model {
    let mut models = patterns::ALL.iter().flat_map(|pattern| pattern.models());
    models.find(|model| model.name == name).unwrap_or_else(|| panic!("there is no model {name}"))
}

/// What the formula of a model gives.
fn formula(name: &str, settings: &[&'static str]) -> f64 {
    let model = model(name);
    let values = model.at(settings.iter().copied()).unwrap_or_else(|mistake| panic!("{settings:?}: {mistake:?}"));
    (model.cases)(&values)[0].published[0].value
}

#[test]
#[ignore = "long"]
fn every_published_number_is_met_with_few_trials_too() {
    for (name, trials) in [
        ("raft-figure-16", 2_000),
        ("2pc-messages", 20),
        ("2pc-forced-writes", 100),
        ("2pc-hot-row", 2),
        ("2pc-blocking", 500),
    ] {
        let study = study(name);
        for case in 0..(study.cases)().len() {
            let measured = measure(study, case, trials, 2);
            for comparison in measured.comparisons {
                assert!(comparison.agrees, "{name}, {}: {comparison:?}", measured.case);
            }
        }
    }
}

#[test]
#[ignore = "long"]
fn means_of_a_registry_come_out_near_what_is_known() {
    for (name, within) in [
        ("registry-lease-detection", 0.2),
        ("registry-propagation", 0.2),
        ("registry-probe-detection", 0.2),
        ("registry-crash-known", 0.15),
    ] {
        let study = study(name);
        for (place, case) in (study.cases)().into_iter().enumerate() {
            let trials = 60;
            let sum: u64 = (0..trials).map(|seed| (study.trial)(place, seed).expect("it ends").as_nanos()).sum();
            let (measured, published) = (sum as f64 / trials as f64 / 1e6, case.published[0].value);
            assert!((measured / published - 1.0).abs() < within, "{}: {measured} for {published}", case.name);
        }
    }
}

#[test]
fn formula_and_simulation_agree_away_from_the_defaults() {
    for (name, settings) in [
        ("registry-lease-detection", &["registries=3", "heartbeat=1s", "sweep=2s"][..]),
        ("registry-propagation", &["polls=200ms", "latency=50ms"]),
        ("registry-crash-known", &["kept=10s", "polls=25s"]),
        ("registry-crash-known", &["kept=25s", "polls=10s"]),
        ("registry-availability", &["registries=2", "down=30%"]),
        ("registry-probe-detection", &["every=4s", "timeout=3s", "failures=2"]),
    ] {
        let model = model(name);
        let values = model.at(settings.iter().copied()).unwrap();
        for case in 0..(model.cases)(&values).len() {
            let measured = measure_at(model, &values, case, 60, 1);
            assert!(measured.comparisons.iter().all(|it| it.agrees), "{name} {settings:?}: {measured:?}");
        }
    }
}

#[test]
fn kept_answers_and_polls_add_up_where_polls_are_as_frequent() {
    // Half of ten seconds pass on average until a client that asks every ten seconds learns of a change.
    let unnoticed = formula("registry-crash-known", &["kept=0s", "polls=10s"]) - 5_000.0;
    let close = |settings: [&'static str; 2], known: f64| {
        let learns = formula("registry-crash-known", &settings) - unnoticed;
        assert!((learns / known - 1.0).abs() < 1e-3, "{settings:?}: {learns}");
    };
    close(["kept=30s", "polls=30s"], 30_000.0);
    close(["kept=30s", "polls=10s"], 20_000.0);
    // Clients that ask more rarely often get a new answer: p/2 + c²/2p.
    close(["kept=10s", "polls=30s"], 15_000.0 + 1_666.7);
}

#[test]
fn formulas_give_what_others_have_computed() {
    for (settings, known) in [
        (["registries=1", "down=10%"], 0.9),
        (["registries=3", "down=5%"], 0.99275),
        (["registries=3", "down=10%"], 0.972),
        (["registries=4", "down=10%"], 0.9477),
        (["registries=5", "down=10%"], 0.99144),
    ] {
        let share = formula("registry-availability", &settings);
        assert!((share - known).abs() < 6e-6, "{settings:?}: {share}");
    }
    assert!((formula("raft-split-votes", &["latency=30ms", "down=1"]) - 0.0523).abs() < 1e-4);
    assert!((formula("raft-split-votes", &["latency=30ms", "down=2"]) - 0.2710).abs() < 1e-4);
    assert!(model("raft-election-time").at(["down=3"]).unwrap_err().help.contains("up to 2"));
}

/// The dissertation's formula, computed a second time from what the name of each case says.
#[test]
fn every_share_of_split_votes_is_what_the_formula_gives() {
    let binomial = |n: u32, k: u32| (0..k).fold(1.0, |product, i| product * f64::from(n - i) / f64::from(i + 1));
    let cases = (study("raft-split-votes").cases)();
    assert!(cases.len() > 5);
    for case in cases {
        let numbers: Vec<f64> = case.name.split([' ', ',']).filter_map(|word| word.parse().ok()).collect();
        let [alive, servers, l] = numbers[..] else { panic!("{}", case.name) };
        let (alive, servers) = (alive as u32, servers as u32);
        let term = |k: u32| binomial(alive, k) * l.powi(k as i32) * (1.0 - l).powi((alive - k) as i32);
        let share: f64 = (alive - servers / 2..=alive).map(term).sum();
        assert!((share - case.published[0].value).abs() < 6e-5, "{}: {share}", case.name);
    }
}

/// Five servers at the moment when their leader's last heartbeat arrives, as in figure 16 of Raft's paper: n1 led term 1, and is down.
/// A vote is asked for within `request`, and two followers lack entries.
fn orphaned(timeouts: SpanRange, request: Span, seed: u64) -> World<Msg> {
    let config = Config {
        election_timeout: timeouts,
        heartbeat: Span::from_nanos(timeouts.min.as_nanos() / 2),
        pre_vote: false,
        check_quorum: false,
        ..Config::default()
    };
    let disk = |entries: usize| {
        let mut disk = Disk::default();
        let entry = Entry { term: 1, content: Content::Empty };
        let log = RaftWrite::Append { after: Position::default(), entries: Entries::from(&vec![entry; entries][..]) };
        disk.apply(&Write::Raft(RaftWrite::Term { term: 1, vote: Some(NodeId(0)) }));
        disk.apply(&Write::Raft(log));
        disk
    };
    let cluster = Raft::cluster(&config, &Load { clients: 0, ..Load::default() });
    let mut setup = Setup::new(cluster, seed, Span::from_secs(100));
    setup.disks = (1..).map(NodeId).zip([3, 3, 2, 1].map(disk)).collect();
    setup.sync = Distribution::Constant(Span::ZERO);
    setup.network.latency = Distribution::Constant(request);
    let votes = Selection { kind: Some("vote".into()), which: Which::All };
    let late = MessageFault::Delay(SpanRange::exactly(Span::from_millis(10)));
    let everywhere = Links { from: Targets::All, to: Targets::All, both_ways: false };
    let faults =
        [Action::Crash(Targets::Named(vec!["n1".into()])), Action::Window(everywhere, Change::Select(votes, late))];
    setup.faults = faults.into_iter().map(|action| Fault { at: Time::ZERO, lasts: None, action }).collect();
    World::new(setup)
}

/// The first leader, and when it was elected.
fn elected(world: &mut World<Msg>) -> Option<(Time, NodeId)> {
    while let Some(step) = world.step() {
        let leads = |node: &NodeId| world.actor::<Server>(*node).map(Server::core).is_some_and(Core::leads);
        if let Some(leader) = world.changed().iter().copied().find(leads) {
            return Some((step.time, leader));
        }
    }
    None
}

fn millis(from: u64, to: u64) -> SpanRange {
    SpanRange::new(Span::from_millis(from), Span::from_millis(to))
}

#[test]
fn servers_that_lack_entries_never_win() {
    for seed in 0..100 {
        let mut world = orphaned(millis(12, 24), Span::from_millis(2), seed);
        let (_, leader) = elected(&mut world).expect("a leader is elected");
        assert!([NodeId(1), NodeId(2)].contains(&leader), "seed {seed}: {leader}");
    }
}

/// What the essay says of the one number that was fitted.
#[test]
fn the_way_of_a_request_decides_how_votes_split() {
    let median = |request: u64| {
        let (timeouts, request) = (millis(150, 155), Span::from_millis(request));
        let length = |seed| {
            let (at, _) = elected(&mut orphaned(timeouts, request, seed))?;
            let crash = Stream::new(seed, Domain::Plan, 0).span(SpanRange::new(Span::ZERO, Span::from_millis(75)));
            Some((at + request).since(Time::ZERO + crash))
        };
        let mut lengths: Vec<Span> = (0..2_000).filter_map(length).collect();
        lengths.sort_unstable();
        lengths[lengths.len() / 2].as_nanos() as f64 / 1e6
    };
    let published = 287.0;
    assert!(median(1) < 0.6 * published && median(3) > 1.05 * published, "{} and {}", median(1), median(3));
}
