//! `list`, `explain`, `completions`, `--help` and wrong usage.

use crate::support::{GOOD, Place, code, steady};
use std::path::Path;

macro_rules! snapshot {
    ($name:literal, $text:expr) => {
        steady(|| insta::assert_snapshot!($name, $text))
    };
}

#[test]
fn help_reads_well_for_a_newcomer() {
    let place = Place::new();
    snapshot!("help", place.run(&["--help"]).exits(code::PASSED).out);
    snapshot!("help_run", place.run(&["run", "--help"]).exits(code::PASSED).out);
    let none = place.run(&[]).exits(code::BAD_INPUT);
    assert_eq!(none.out, "");
    snapshot!("no_arguments", none.err);
}

/// The commands that the help tells a newcomer to start with do work.
#[test]
#[ignore = "long"]
fn the_first_commands_of_the_help_work() {
    let place = Place::new();
    let help = place.run(&["--help"]).exits(code::PASSED).out;
    let first = help.split("Start with:").nth(1).unwrap().lines().map(str::trim);
    let commands: Vec<&str> = first.filter(|line| line.starts_with("faultlab ")).collect();
    assert!(commands.len() > 1, "{help}");
    for line in commands {
        let words: Vec<&str> = line.split("  ").next().unwrap().split(' ').skip(1).collect();
        let out = place.path("out").display().to_string();
        let files = if ["run", "sweep"].contains(&words[0]) { vec!["--out", out.as_str()] } else { Vec::new() };
        let few = if words[0] == "sweep" { vec!["--seeds", "20"] } else { Vec::new() };
        let ran =
            place.command(&[words, files, few].concat()).current_dir(env!("CARGO_MANIFEST_DIR")).output().unwrap();
        assert_eq!(ran.status.code(), Some(code::PASSED), "{line}");
    }
}

#[test]
fn wrong_usage_exits_with_two_and_says_what_is_right() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let said = |arguments: &[&str]| place.run(arguments).exits(code::BAD_INPUT).err;
    insta::assert_snapshot!(said(&["rum"]), @r"
    error: unrecognized subcommand 'rum'

      tip: a similar subcommand exists: 'run'

    Usage: faultlab <COMMAND>

    For more information, try '--help'.
    ");
    insta::assert_snapshot!(said(&["run"]), @r"
    error: the following required arguments were not provided:
      <PATH>...

    Usage: faultlab run <PATH>...

    For more information, try '--help'.
    ");
    insta::assert_snapshot!(said(&["run", "good.toml", "--seed", "-4"]), @r"
    error: invalid value '-4' for '--seed <N>': a seed is a whole number from 0 to 9223372036854775807

    For more information, try '--help'.
    ");
    insta::assert_snapshot!(said(&["run", "good.toml", "--sede", "4"]), @r"
    error: unexpected argument '--sede' found

      tip: a similar argument exists: '--seed'

    Usage: faultlab run --seed <N> <PATH>...

    For more information, try '--help'.
    ");
}

#[test]
fn list_names_patterns_and_scenarios() {
    let place = Place::with(&[("scenarios/echo/good.toml", GOOD)]);
    let ran = place.run(&["list"]).exits(code::PASSED);
    assert!(ran.out.contains("  echo "), "{}", ran.out);
    assert!(ran.out.contains("  scenarios/echo/good.toml\n      Every request is answered\n"), "{}", ran.out);
    let json: serde_json::Value =
        serde_json::from_str(&place.run(&["list", "--json"]).exits(code::PASSED).out).unwrap();
    assert_eq!(json["scenarios"][0]["file"], "scenarios/echo/good.toml");
    assert_eq!(json["patterns"][0]["name"], "echo");
    let groups = Place::new().run(&["list"]).exits(code::PASSED).out;
    for pattern in faultlab::patterns::ALL {
        assert!(groups.contains(&format!(" {} (", pattern.name())), "{groups}");
    }
    let raft = Place::new().run(&["list", "raft"]).exits(code::PASSED).out;
    assert!(raft.contains("\n  raft/leader_isolated\n"), "the program carries its own: {raft}");
    assert!(!raft.contains("echo/"), "{raft}");
    Place::new().run(&["list", "nowhere"]).exits(code::BAD_INPUT);
}

#[test]
fn explain_tells_all_about_a_pattern() {
    let place = Place::with(&[("scenarios/echo/good.toml", GOOD)]);
    snapshot!("explain_echo", place.run(&["explain", "echo", "--full"]).exits(code::PASSED).out);
    let json: serde_json::Value =
        serde_json::from_str(&place.run(&["explain", "echo", "--json"]).exits(code::PASSED).out).unwrap();
    let settings = json["config"].as_array().unwrap();
    assert!(settings.iter().any(|setting| setting["name"] == "delivery"), "{settings:?}");
}

/// Whoever reads about a pattern learns of everything that there is to run, with the command that runs it.
#[test]
fn explain_names_every_scenario_and_every_study() {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    let place = Place::new();
    let say = |words: &[&str]| {
        let ran = place.command(words).current_dir(here).output().unwrap();
        assert_eq!(ran.status.code(), Some(code::PASSED), "{words:?}");
        String::from_utf8(ran.stdout).unwrap()
    };
    let raft = say(&["explain", "raft", "--full"]);
    let mut folders = vec![here.join("scenarios/raft")];
    let mut scenarios = 0;
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let file = path.strip_prefix(here).unwrap().display();
                assert!(raft.contains(&format!("  faultlab run {file}\n")), "{file}");
                scenarios += 1;
            }
        }
    }
    assert!(scenarios > 50, "{scenarios}");
    let listed = say(&["reproduce"]);
    let studies: Vec<_> = listed.lines().filter(|line| line.starts_with("raft-")).collect();
    assert!(studies.len() >= 3, "{listed}");
    for line in studies {
        let name = line.split(' ').next().unwrap();
        assert!(raft.contains(&format!("  faultlab reproduce {name}\n")), "{name}");
    }
}

#[test]
fn explain_lists_the_bugs_that_can_be_planted() {
    let place = Place::new();
    snapshot!("explain_raft_bugs", place.run(&["explain", "raft", "--bugs"]).exits(code::PASSED).out);
    let echo = place.run(&["explain", "echo", "--bugs"]).exits(code::PASSED).out;
    assert!(echo.contains("any-reply: A client accepts any reply"), "{echo}");
    let json: serde_json::Value =
        serde_json::from_str(&place.run(&["explain", "raft", "--json"]).exits(code::PASSED).out).unwrap();
    assert_eq!(json["bugs"][0]["scenario"], "raft/bugs/forget_vote.toml");
}

#[test]
fn explain_gives_the_values_of_a_product_with_their_sources() {
    let place = Place::new();
    let said = |words: &[&str]| place.run(words).exits(code::PASSED).out;
    let serf = said(&["explain", "serf"]);
    let parts =
        ["profile = \"consul-wan\"", "gossip_to_dead = \"60s\"", "config.go: GossipToTheDeadTime", "Known differences"];
    assert!(parts.iter().all(|part| serf.contains(part)), "{serf}");
    let consul: serde_json::Value = serde_json::from_str(&said(&["explain", "consul", "--json"])).unwrap();
    let patterns: Vec<_> = consul.as_array().unwrap().iter().map(|profile| &profile["pattern"]).collect();
    assert_eq!(patterns, ["registry", "gossip", "configuration", "gossip"]);
    assert!(said(&["explain", "products"]).contains("Redis Cluster"));
}

#[test]
fn explain_tells_about_one_property() {
    let place = Place::new();
    let said = |name| place.run(&["explain", name]).exits(code::PASSED).out;
    insta::assert_snapshot!(said("no-request-is-executed-twice"), @r"
    no-request-is-executed-twice (echo, always): No request is executed twice.
      A payment that is executed twice is the typical damage of a retry without deduplication.
    ");
    insta::assert_snapshot!(said("no-panic"), @r"
    no-panic (every pattern, always): No handler panics.
      A panic takes a node down with everything that it had not yet written; in production it is a crash loop.
    ");
    let json = place.run(&["explain", "progress-after-faults", "--json"]).exits(code::PASSED).out;
    assert_eq!(serde_json::from_str::<serde_json::Value>(&json).unwrap()[0]["kind"], "settles");
}

#[test]
fn explain_of_an_unknown_name_guesses() {
    let place = Place::new();
    let said = |name| place.run(&["explain", name]).exits(code::BAD_INPUT).err;
    insta::assert_snapshot!(said("ecko"), @r"
    error: there is no pattern, product, symptom, property or fault `ecko`
      help: did you mean `echo`?
    ");
    insta::assert_snapshot!(said("no-request-executed-twice"), @r"
    error: there is no pattern, product, symptom, property or fault `no-request-executed-twice`
      help: did you mean `no-request-is-executed-twice`?
    ");
    assert!(said("bulkhaed").contains("did you mean `Bulkhead`?"));
    assert!(said("zzz").contains("`faultlab explain` lists the patterns and topics"));
    said("?");
}

#[test]
fn explain_and_list_print_one_screen_and_say_how_to_get_more() {
    let place = Place::new();
    let names = faultlab::patterns::ALL.iter().map(|pattern| (vec!["explain", pattern.name()], "--full"));
    for (command, more) in [(vec!["list"], "list --all"), (vec!["explain"], "explain NAME")].into_iter().chain(names) {
        let out = place.run(&command).exits(code::PASSED).out;
        assert!(out.lines().count() <= 30 && out.contains(more), "{command:?}:\n{out}");
    }
}

#[test]
fn explain_knows_the_usual_names_of_the_catalogue() {
    let place = Place::new();
    let said = |name: &str| place.run(&["explain", name]).exits(code::PASSED).out;
    let names = [
        ("breaker", "circuit-breaker"),
        ("Rate-Limits", "rate-limiting"),
        ("限流", "rate-limiting"),
        ("2PC", "two-phase-commit"),
        ("Kafka", "kafka"),
        ("etcd", "etcd"),
    ];
    for (name, page) in names {
        assert!(said(name).contains(&format!("catalogue/{page}/")), "{name}: {}", said(name));
    }
    let json = place.run(&["explain", "token", "bucket", "--json"]).exits(code::PASSED).out;
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json[0]["page"]["scenario"], "services/greedy_caller");
}

#[test]
fn explain_leads_from_a_symptom_to_its_causes() {
    let place = Place::new();
    for words in ["noisy neighbor", "one caller is slowing down the others"] {
        let out = place.run(&["explain", words]).exits(code::PASSED).out;
        assert!(out.contains("faultlab run services/greedy_caller") && out.contains("explain rate-limiting"), "{out}");
    }
    let all = place.run(&["explain", "symptoms"]).exits(code::PASSED).out;
    assert!(all.contains("charged-twice") && all.contains("stays-down"), "{all}");
}

#[test]
fn completions_know_the_commands() {
    let place = Place::new();
    for shell in ["bash", "zsh", "fish"] {
        let script = place.run(&["completions", shell]).exits(code::PASSED).out;
        for word in ["run", "explain", "no-files"] {
            assert!(script.contains(word), "{shell} does not complete {word}");
        }
    }
    let ran = place.run(&["completions", "tcsh"]).exits(code::BAD_INPUT);
    assert!(ran.err.contains("possible values: bash"), "{}", ran.err);
}

#[test]
#[ignore = "long"]
fn explain_tells_of_every_fault_with_a_scenario_to_run() {
    let place = Place::new();
    let explain = |name: &str| {
        let mut command = place.command(&["explain", name]);
        let output = command.current_dir(env!("CARGO_MANIFEST_DIR")).output().unwrap();
        assert_eq!(output.status.code(), Some(code::PASSED), "{name}");
        String::from_utf8(output.stdout).unwrap()
    };
    snapshot!("explain_one_way", explain("one_way"));
    let all = explain("faults");
    for fault in faultlab_scenario::faults() {
        let own = explain(&fault.name);
        let is_for_programs = own.contains("`process`") && own.contains("faultlab show process/");
        assert!(own.contains("faultlab run scenarios/") || is_for_programs, "{own}");
        assert!(all.contains(&format!("\n{}\n", fault.name)) || all.starts_with(&fault.name), "{}", fault.name);
    }
}

#[test]
fn explain_tells_of_the_order_of_messages() {
    let place = Place::new();
    snapshot!("explain_order", place.run(&["explain", "order"]).exits(code::PASSED).out);
}
