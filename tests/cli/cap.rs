//! `faultlab cap`: what each store gives up, the files that it writes, and conditions that cannot be.

use crate::support::{Place, code};
use serde_json::Value;

fn json(place: &Place, arguments: &str) -> Value {
    let arguments: Vec<_> = arguments.split(' ').chain(["--json"]).collect();
    serde_json::from_str(&place.run(&arguments).exits(code::PASSED).out).unwrap()
}

#[test]
fn each_store_pays_in_its_own_way() {
    let place = Place::new();
    let result = json(&place, "cap --partition 5s --no-files");
    assert!(place.tree().is_empty());
    let store = |name: &str| result["stores"].as_array().unwrap().iter().find(|store| store["store"] == name).unwrap();
    let pays =
        |name| ["refused", "stale", "overwritten", "lost"].map(|outcome| store(name)["operations"][outcome] != 0);
    for name in ["raft", "quorum"] {
        assert_eq!(pays(name), [true, false, false, false], "{name}");
        assert_eq!(store(name)["minority"]["answered"], 0, "{name}");
        assert!(store(name)["write_mean_ns"].as_u64().unwrap() > 9_000_000, "{name} waits for another site");
    }
    for name in ["quorum-one", "crdt"] {
        assert_eq!(pays(name), [false, true, true, false], "{name}");
        assert!(store(name)["write_mean_ns"].as_u64().unwrap() < 2_000_000, "{name} answers within the site");
    }
    let lost = |name| store(name)["operations"]["lost"].as_u64().unwrap();
    assert!(
        0 < lost("shards") && lost("shards") < lost("failover"),
        "a shard stops taking writes, and the old primary does not"
    );
}

#[test]
fn the_written_scenarios_repeat_the_runs_and_their_own_audits_agree() {
    let place = Place::new();
    let result = json(&place, "cap --partition 3s --sites 3 --seed 4");
    let page = place.read("out/cap/index.html");
    assert!(page.contains(&place.read("out/cap/cap.svg")) && !page.contains("src="));
    for link in page.split("href=\"").skip(1).map(|rest| rest.split('"').next().unwrap()) {
        assert!(place.path("out/cap").join(link).exists(), "{link}");
    }
    for store in result["stores"].as_array().unwrap() {
        let name = store["store"].as_str().unwrap();
        let run = json(&place, &format!("run out/cap/{name}.toml --no-files"));
        assert_eq!(run["digest"], store["digest"], "{name}");
        if name != "raft" {
            // The pattern looks into its servers, and the laboratory only at what clients saw.
            assert_eq!(run["operations"]["remarks"]["Data"]["lost"], store["operations"]["lost"], "{name}");
        }
    }
}

#[test]
fn the_picture_in_the_book_is_the_one_that_it_draws() {
    let place = Place::new();
    place.run(&["cap"]).exits(code::PASSED);
    let drawn = place.read("out/cap/cap.svg");
    let kept = concat!(env!("CARGO_MANIFEST_DIR"), "/book/src/guides/cap/cap.svg");
    if std::env::var_os("BOOK_PICTURES").is_some() {
        std::fs::write(kept, &drawn).unwrap();
    }
    assert!(std::fs::read_to_string(kept).unwrap() == drawn, "the picture is stale: BOOK_PICTURES=overwrite");
}

#[test]
fn the_theory_holds_at_other_parameters() {
    let arguments = ["reproduce", "cap", "sites=4", "cut=25%", "partition=6s", "latency=10ms", "--trials", "2"];
    let said = Place::new().run(&arguments).exits(code::PASSED).out;
    assert!(said.contains("75.00 % (formula)") && said.contains("40.5 ms (formula)"), "{said}");
}

#[test]
fn conditions_that_cannot_be_are_refused_with_a_cure() {
    let place = Place::new();
    for (arguments, cure) in [
        ("cap --partition 0s", "choose 250ms to 120s"),
        ("cap --sites 0", "choose 3 to 9"),
        ("cap --minority 3", "choose 1 to 2"),
        ("cap --latency 100ms", "`detection` of at least 4s"),
        ("cap --partition 1s --detection 20s", "`partition` of at least 5s"),
        ("reproduce cap sites=3 cut=20%", "`cut` of at least 34%"),
    ] {
        let said = place.run(&arguments.split(' ').collect::<Vec<_>>()).exits(code::BAD_INPUT).err;
        assert!(said.contains(cure), "{arguments}: {said}");
    }
    assert!(place.tree().is_empty());
}
