//! The configuration centre: conversations message by message, formulas away from their defaults, and profiles.

use faultlab_operations::configuration::{Config, Configuration, Profile};
use faultlab_scenario::Pattern;
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Configuration, "src/configuration/conversations").check();
}

#[test]
fn formulas_and_measurements_agree_away_from_the_defaults() {
    for (name, trials, settings) in [
        ("configuration-propagation", 60, &["polls=5s", "caches=3", "refresh=10s", "latency=50ms"][..]),
        ("configuration-crowd", 20, &["clients=100", "jitter=5s"][..]),
        ("configuration-reach", 1, &["instances=40", "stage=25%", "check=4s", "shows=10s"][..]),
    ] {
        let model = Configuration::models().iter().find(|model| model.name == name).unwrap();
        let values = model.at(settings.iter().copied()).unwrap();
        for case in 0..(model.cases)(&values).len() {
            let measured = measure_at(model, &values, case, trials, 1);
            assert!(measured.comparisons.iter().all(|it| it.agrees), "{name} {settings:?}: {measured:?}");
        }
    }
}

#[test]
fn what_is_written_counts_and_the_rest_is_the_profiles() {
    let read = |text| toml::from_str::<Config>(text).unwrap();
    assert_eq!(read(""), Config::default());
    for profile in [Profile::Etcd, Profile::Consul, Profile::Nacos, Profile::Apollo] {
        assert_eq!(Config::of(Some(profile)).problems(), [], "{profile:?}");
    }
    let config = read("profile = 'nacos'\ninstances = 3");
    assert_eq!((config.wait, config.instances), (Config::of(Some(Profile::Nacos)).wait, 3));
    assert!(toml::from_str::<Config>("profile = 'eureka'").is_err());
}
