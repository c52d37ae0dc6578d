//! The parts of a registry, its instances and its clients, each by itself.

use faultlab_consensus::raft::StateMachine;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};
use faultlab_discovery::registry::cache::Cache;
use faultlab_discovery::registry::lease::Leases;
use faultlab_discovery::registry::message::Listed;
use faultlab_discovery::registry::name::{Occupant, Service};
use faultlab_discovery::registry::preservation::Preservation;
use faultlab_discovery::registry::probe::Check;
use faultlab_discovery::registry::revision::Mark;
use faultlab_discovery::registry::store::{Catalog, Command, Compacted, Output};
use faultlab_discovery::registry::{Checks, Config, Kind, Profile, Registry};
use faultlab_scenario::{AnyPattern, RunOptions};
use faultlab_search::testing::conversations::Conversations;

fn occupant(address: u32, boot: u32) -> Occupant {
    Occupant { address: NodeId(address), boot }
}

#[test]
fn changes_are_numbered_and_the_oldest_are_forgotten() {
    let mut catalog = Catalog::new(2, None);
    for address in 1..=3 {
        catalog.apply(&Command::Register { occupant: occupant(address, 1), service: Service(0) });
    }
    assert_eq!(catalog.revision(), 3);
    assert_eq!(catalog.since(0).err(), Some(Compacted));
    assert_eq!(catalog.since(4).err(), Some(Compacted), "a revision of another history");
    let revisions: Vec<_> = catalog.since(1).unwrap().map(|event| event.revision).collect();
    assert_eq!(revisions, [2, 3]);
    assert_eq!(catalog.since(3).unwrap().count(), 0);
}

#[test]
fn who_said_goodbye_does_not_come_back_and_the_next_at_the_address_may() {
    let mut catalog = Catalog::new(9, None);
    let register = |occupant| Command::Register { occupant, service: Service(0) };
    catalog.apply(&register(occupant(1, 1)));
    catalog.apply(&Command::Deregister { occupant: occupant(1, 1), service: Service(0) });
    assert_eq!(catalog.apply(&register(occupant(1, 1))), Output::Departed);
    assert_eq!(catalog.apply(&register(occupant(1, 2))), Output::Done);
    assert_eq!(catalog.apply(&register(occupant(1, 1))), Output::Departed);
    assert_eq!(catalog.list(Service(0)), [(occupant(1, 2), true)]);
}

#[test]
fn an_old_expiry_does_not_remove_the_next_at_the_address() {
    let mut catalog = Catalog::new(9, None);
    catalog.apply(&Command::Register { occupant: occupant(1, 2), service: Service(0) });
    catalog.apply(&Command::Expire(vec![(Service(0), occupant(1, 1))]));
    assert_eq!(catalog.len(), 1);
}

fn at(secs: u64) -> LocalTime {
    LocalTime::default() + Span::from_secs(secs)
}

#[test]
fn a_lease_ends_its_length_after_the_last_renewal() {
    let mut leases = Leases::new(Span::from_secs(10), None);
    let occupant = Occupant { address: NodeId(1), boot: 1 };
    leases.grant(occupant, at(0));
    assert!(leases.renew(occupant, at(4)));
    assert_eq!(leases.overdue(at(14)).count(), 0);
    assert_eq!(leases.overdue(at(15)).collect::<Vec<_>>(), [occupant]);
    assert_eq!(leases.age(occupant, at(7)), Some(Span::from_secs(3)));
    leases.begin_to_end(occupant);
    assert!(!leases.renew(occupant, at(15)), "its end is decided");
    assert_eq!(leases.overdue(at(15)).count(), 0);
    leases.end(occupant);
    assert!(!leases.renew(occupant, at(16)));
}

#[test]
fn who_registers_again_while_its_lease_ends_has_one_like_all_others() {
    let mut leases = Leases::new(Span::from_secs(10), None);
    let occupant = Occupant { address: NodeId(1), boot: 1 };
    leases.grant(occupant, at(0));
    leases.begin_to_end(occupant);
    // Its end and its return were seen at once, so nothing seems to have changed.
    leases.grant_if_absent(occupant, at(12));
    leases.has_ended(occupant);
    assert_eq!(leases.overdue(at(12)).count(), 1, "it ends unless it is renewed");
    assert!(leases.renew(occupant, at(12)));
    assert_eq!(leases.overdue(at(12)).count(), 0);
}

#[test]
fn nobody_is_expired_while_too_few_renew_and_few_at_a_time_otherwise() {
    let share = Share::from_ppm(850_000);
    let mut preservation = Preservation::new(share, Span::from_secs(60), Span::from_secs(30), None);
    preservation.begin(at(0));
    assert_eq!(preservation.allows(20, at(59)), 0, "the first window says nothing");
    (0..35).for_each(|_| preservation.count(at(50)));
    assert_eq!(preservation.allows(20, at(61)), 3, "35 of 40 are more than 85 %");
    assert_eq!(preservation.allows(20, at(121)), 0, "there was no renewal in the second minute");
    (0..40).for_each(|_| preservation.count(at(130)));
    assert_eq!(preservation.allows(20, at(181)), 3);
    assert_eq!(preservation.allows(20, at(400)), 0, "after a long sleep nothing is known");
}

/// `renewalPercentThreshold` of 0.85, two renewals a minute: `getNumOfRenewsInLastMin() > numberOfRenewsPerMinThreshold`.
#[test]
fn one_that_dies_of_six_stays_listed_and_one_of_seven_does_not() {
    let allowed = |instances: usize| {
        let (share, minute) = (Share::from_ppm(850_000), Span::from_secs(60));
        let mut preservation = Preservation::new(share, minute, Span::from_secs(30), None);
        (1..instances).for_each(|_| (0..2).for_each(|_| preservation.count(at(30))));
        preservation.allows(instances, at(61))
    };
    assert_eq!((2..=8).map(allowed).collect::<Vec<_>>(), [0, 0, 0, 0, 0, 2, 2]);
}

#[test]
fn only_an_unbroken_row_changes_sides() {
    let mut check = Check::new(true);
    let results = [false, false, true, false, false, false, true, false, true, true];
    let changes: Vec<_> = results.iter().map(|good| check.observe(*good, 2, 3, None)).collect();
    let (none, down, up) = (None, Some(false), Some(true));
    assert_eq!(changes, [none, none, none, none, none, down, none, none, none, up]);
}

fn list(boots: &[(u32, bool)]) -> Listed {
    let occupant =
        |(at, (boot, ready)): (usize, &(u32, bool))| (Occupant { address: NodeId(at as u32), boot: *boot }, *ready);
    boots.iter().enumerate().map(occupant).collect()
}

#[test]
fn an_empty_list_leaves_the_last_good_one_in_use_and_counts_as_stale() {
    let mut cache = Cache::default();
    cache.adopt(Mark::default(), list(&[(1, true), (1, true)]), true);
    cache.confirm(LocalTime::default());
    assert!(!cache.is_stale(LocalTime::default(), Span::ZERO));
    cache.adopt(Mark::default(), Vec::new(), true);
    assert_eq!(cache.len(), 2);
    assert!(cache.is_stale(LocalTime::default(), Span::ZERO));
    cache.adopt(Mark::default(), list(&[(2, true)]), true);
    assert_eq!(cache.len(), 1);
    cache.adopt(Mark::default(), Vec::new(), false);
    assert!(cache.is_empty(), "a client that keeps nothing has nothing");
}

#[test]
fn checks_that_condemn_almost_everybody_are_not_believed() {
    let mut cache = Cache::default();
    let half = Share::from_ppm(500_000);
    cache.adopt(Mark::default(), list(&[(1, true), (1, true), (1, false)]), true);
    assert_eq!(cache.choices(LocalTime::default(), half).len(), 2);
    cache.adopt(Mark::default(), list(&[(1, true), (1, false), (1, false)]), true);
    assert_eq!(cache.choices(LocalTime::default(), half).len(), 3);
    assert_eq!(cache.choices(LocalTime::default(), Share::NEVER).len(), 1);
}

#[test]
fn who_fails_several_times_in_a_row_is_avoided_for_a_while() {
    let mut cache = Cache::default();
    let (now, lasts) = (LocalTime::default(), Span::from_secs(30));
    cache.adopt(Mark::default(), list(&[(1, true), (1, true)]), true);
    assert!(!cache.failed(NodeId(0), now, 2, lasts));
    cache.succeeded(NodeId(0));
    assert!(!cache.failed(NodeId(0), now, 2, lasts), "a success in between counts");
    assert!(cache.failed(NodeId(0), now, 2, lasts));
    let addresses = |now| cache.choices(now, Share::NEVER).iter().map(|one| one.address.0).collect::<Vec<_>>();
    assert_eq!(addresses(now), [1]);
    assert_eq!(addresses(now + lasts), [0, 1]);
}

#[test]
fn the_defaults_have_no_problems_and_nonsense_has() {
    assert_eq!(Config::default().problems(), []);
    let nonsense = [
        Config { registry: Kind::Single, ..Config::default() },
        Config { lease: Span::ZERO, ..Config::default() },
        Config { renew: Some(Span::from_secs(10)), ..Config::default() },
        Config { heartbeat: Span::from_secs(1), ..Config::default() },
        Config { services: 0, ..Config::default() },
        Config { lifetime: Some(Span::ZERO.into()), ..Config::default() },
        Config { lifetime: Some(Span::from_millis(100).into()), ..Config::default() },
        Config { checks: Some(Checks { fall: 0, ..Checks::default() }), ..Config::default() },
        Config { checks: Some(Checks { timeout: Span::from_secs(20), ..Checks::default() }), ..Config::default() },
    ];
    for config in nonsense {
        assert!(!config.problems().is_empty(), "{config:?}");
    }
}

#[test]
fn what_is_written_counts_and_the_rest_is_the_profiles() {
    let read = |text| toml::from_str::<Config>(text).unwrap();
    assert_eq!(read(""), Config::default());
    let config = read("profile = \"eureka\"\nlease = \"30s\"\nrenew = \"10s\"");
    assert_eq!(
        config,
        Config { lease: Span::from_secs(30), renew: Some(Span::from_secs(10)), ..Config::of(Some(Profile::Eureka)) }
    );
    assert!(toml::from_str::<Config>("profile = \"zookeeper\"").is_err());
}

#[test]
fn nacos_removes_an_instance_that_exits_without_waiting_for_its_lease() {
    let removed = |profile: &str| {
        let config = format!(
            "{profile}\nregistry = 'peers'\nlifetime = '3s'\ndowntime = '60s'\nsay_goodbye = false\nlease = '25s'"
        );
        let text = format!("title = 'A test'\npattern = 'registry'\nduration = '7s'\n[config]\n{config}");
        let report = Registry.load("test.toml", &text).unwrap().run(&RunOptions::default());
        assert_eq!(report.violations().collect::<Vec<_>>(), []);
        report.stats.note("goodbyes")
    };
    assert_eq!([removed("profile = 'nacos'"), removed("")], [5, 0]);
}

#[test]
fn profiles_have_no_problems() {
    for profile in [Profile::Etcd, Profile::Consul, Profile::Eureka, Profile::Nacos] {
        assert_eq!(Config::of(Some(profile)).problems(), [], "{profile:?}");
    }
}

/// The text of a violation says in what the list of a client differs.
#[test]
fn a_wrong_list_is_described_by_its_differences() {
    let told = |text: &str| {
        let scenario = Registry.load("test.toml", text).unwrap_or_else(|error| panic!("{error:?}"));
        let report = scenario.run(&RunOptions::default());
        report.violations().map(|(_, text)| text.to_string()).collect::<String>()
    };
    let lacks = told(include_str!("../../../../../scenarios/registry/bugs/ignores_gaps.toml"));
    assert!(lacks.contains("c1 lacks i2.2 in its list as of revision 23"), "{lacks}");
    let both = told(include_str!("../../../../../scenarios/registry/bugs/watch_skips_compacted.toml"));
    assert!(
        both.contains("c1 lacks i4.3, i6.3") && both.contains("and has i4.2, i6.2") && both.contains("too many in")
    );
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Registry, "src/registry/conversations")
        .stage(faultlab_discovery::registry::stage::RegistryStage)
        .check();
}
