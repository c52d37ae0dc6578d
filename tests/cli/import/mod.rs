//! `faultlab import`: scenarios from traces, compose files and others, as a user gets them.
//!
//! What single files mean is in `tests/cases/import/`. These tests need the command, or generate their input.

mod folders;
mod kinds;
mod large;
mod manifests;
mod metrics;
mod rendering;
mod requests;
mod traces;
mod truth;

use crate::support::{Place, Ran, code};
use faultlab_import::Importer;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

const FILES: [&str; 8] = [
    "kubernetes.yaml",
    "envoy.yaml",
    "otlp.jsonl",
    "jaeger.json",
    "zipkin.json",
    "dependencies.json",
    "isotope.yaml",
    "compose.yml",
];

fn path(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cli/import").join(file)
}

/// The scenario of one text.
fn imported(file: &str, text: &str) -> String {
    let mut importer = Importer::new(None);
    importer.add(file, text).unwrap();
    importer.finish(&|_| None).unwrap()
}

/// The lines of a scenario that say which services there are.
fn services_of(scenario: &str) -> String {
    let table = scenario.split("\n[config.services").skip(1).map(|part| format!("[config.services{part}\n"));
    table
        .collect::<String>()
        .split("\n\n[workload]")
        .flat_map(|text| text.split("\n\n[network]"))
        .next()
        .unwrap()
        .to_owned()
}

/// Whether one run of comment lines in a scenario has all these words.
fn mentions(scenario: &str, words: &[&str]) -> bool {
    let unwrapped = scenario.replace("\n# ", " ");
    unwrapped.lines().any(|line| words.iter().all(|word| line.contains(word)))
}

/// The scenario of several texts, as a table.
fn table_of(texts: &[&str]) -> toml::Table {
    let mut importer = Importer::new(None);
    texts.iter().for_each(|text| importer.add("file", text).unwrap());
    importer.finish(&|_| None).unwrap().parse().unwrap()
}

/// Asserts that a table has this value of TOML at a path such as `config.services.shop.calls`. An empty text stands for no value.
#[track_caller]
fn assert_at(table: &toml::Table, path: &str, expected: &str) {
    let whole = toml::Value::Table(table.clone());
    let found = path.split('.').try_fold(&whole, |value, key| value.get(key));
    let expected = format!("it = {expected}").parse::<toml::Table>().ok().map(|table| table["it"].clone());
    assert_eq!(found, expected.as_ref(), "{path} in\n{table}");
}

/// A folder with all files.
fn place() -> Place {
    let place = Place::new();
    FILES.iter().for_each(|file| place.write(file, fs::read(path(file)).unwrap()));
    place
}

#[test]
fn each_notation_becomes_a_scenario() {
    let place = place();
    for file in FILES {
        let text = place.run(&["import", file, "--no-check"]).exits(code::PASSED).out;
        insta::assert_snapshot!(file.split('.').next().unwrap(), text);
    }
}

#[test]
#[ignore = "long"]
fn each_scenario_runs_as_it_is() {
    let place = place();
    for file in FILES {
        place.run(&["import", file, "--out", "shop.toml", "--no-check"]).exits(code::PASSED);
        place.run(&["run", "shop.toml", "--no-files"]).exits(code::PASSED);
        // What the file proposes works too.
        let proposed = place.read("shop.toml").replace("\n# [[", "\n[[");
        let (before, fault) = proposed.split_once("\n[[fault]]").expect("a proposal");
        let fault = fault.lines().map(|line| line.trim_start_matches("# ")).take_while(|line| *line != "#");
        place.write("slow.toml", format!("{before}\n[[fault]]\n{}\n", fault.collect::<Vec<_>>().join("\n")));
        let ran = place.run(&["run", "slow.toml", "--no-files"]);
        assert_ne!(ran.code, code::BAD_INPUT, "{}", ran.err);
    }
}

#[test]
fn a_file_may_come_packed_or_from_a_pipe() {
    let place = place();
    let expected = place.run(&["import", "jaeger.json", "--no-check"]).out.replace("jaeger.json", "-");
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(&fs::read(path("jaeger.json")).unwrap()).unwrap();
    let mut command = place.command(&["import", "-", "--no-check"]);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(&packed.finish().unwrap()).unwrap();
    let ran = Ran::from(child.wait_with_output().unwrap());
    assert_eq!(ran.exits(code::PASSED).out.replace("standard input", "-"), expected);
}

#[test]
fn files_of_one_kind_go_together() {
    let place = place();
    let ran = place.run(&["import", "otlp.jsonl", "jaeger.json", "zipkin.json", "--no-check"]).exits(code::PASSED);
    for service in ["shop", "rides", "blog"] {
        assert!(ran.out.contains(&format!("\n{service} ")), "{}", ran.out);
    }
    place.write("more.yml", "services:\n  stock: {scale: 9}\n  adverts: {image: acme/adverts}\n");
    let ran = place.run(&["import", "compose.yml", "more.yml", "--no-check"]).exits(code::PASSED);
    assert!(ran.out.contains("\nstock   = { instances = 9, "), "{}", ran.out);
}

/// At three times the rate, the slow stock gets more requests than its workers can answer.
#[test]
fn the_guess_that_decides_is_measured() {
    let place = Place::new();
    place.write("compose.yml", "services:\n  web: {image: a, depends_on: [stock]}\n  stock: {image: b}\n");
    let said = place.run(&["import", "compose.yml"]).exits(code::PASSED).err;
    let failed = |guess: &str| -> f64 {
        let row = said.lines().find(|line| line.trim_start().starts_with(guess)).unwrap();
        row.split_whitespace().find_map(|word| word.strip_suffix('%')).unwrap().parse().unwrap()
    };
    assert!(failed("a rate of 50/s") > failed("all as imported") + 10.0, "{said}");
    assert!(failed("the workers") <= failed("all as imported"), "{said}");
    assert!(said.contains("Check this guess first, because it changes how many requests fail most"), "{said}");
}

#[test]
fn run_says_how_to_import() {
    let place = place();
    for file in FILES {
        let said = place.run(&["run", file]).exits(code::BAD_INPUT).err;
        assert!(said.contains("not a scenario") && said.contains(&format!("import {file} --out")), "{said}");
    }
}

#[test]
fn what_cannot_be_imported_is_named_with_a_cure() {
    let place = place();
    let otlp = place.read("otlp.jsonl");
    place.write("empty.json", "");
    place.write("cut.jsonl", &otlp[..otlp.len() - 100]);
    place.write("login.json", "<!DOCTYPE html><title>Log in</title>");
    place.write("page.har", r#"{"log": {"version": "1.2", "creator": {"name": "x"}, "entries": []}}"#);
    place.write("deploy.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: orders\n");
    place.write("none.json", r#"{"data": [], "total": 0, "errors": null}"#);
    place.write("tab.yml", "services:\n  a:\n\timage: b\n");
    place.write("script.yaml", "services:\n- name: a\n  script:\n  - call: b\n");
    place.write("include.yml", "include:\n  - db.yml\n");
    place.write("shop.toml", "title = \"x\"\npattern = \"services\"\n");
    place.write("template.yaml", "apiVersion: apps/v1\nkind: Deployment\nspec:\n  replicas: {{ .Values.replicas }}\n");
    place.write("quoted.yaml", "apiVersion: v1\nkind: Service\nmetadata: { name: \"{{ .Release.Name }}\" }\n");
    place.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    place.write("chart/templates/plain.yaml", place.read("kubernetes.yaml"));
    place.write("time.json", "[{\"traceId\":\"1\",\"id\":\"1\",\n\"duration\":\"30ms\"}]");
    place.write("other.prom", "# TYPE up gauge\nup 1\n");
    place.write("cut.prom", "up{job=\"a\"} 1\nup{job=\"b");
    // A file that tells its size is refused before it is read.
    fs::File::create(place.path("large.json")).unwrap().set_len(500 << 20).unwrap();
    // What is said about each, and the cure.
    let expected: [(&[&str], &str, &str); 20] = [
        (&["empty.json"], "empty.json: the file is empty", "check how it was exported"),
        (&["cut.jsonl"], "cut.jsonl:6: the text ends too early", "export it again"),
        (&["login.json"], "login.json: this is a web page or XML", "a page to log in"),
        (&["page.har"], "page.har: this is what a browser recorded (HAR)", "export traces"),
        (&["deploy.yaml"], "deploy.yaml: there is no workload", "add the Deployments"),
        (&["none.json"], "none.json: the file has no trace and no dependency", "these can be imported"),
        (&["tab.yml"], "tab.yml:3: this is not valid YAML", "correct the line"),
        (&["script.yaml"], "script.yaml:4: there is no service `b`", "add the service"),
        (&["include.yml"], "include.yml: the file only includes others: db.yml", "import these"),
        (&["shop.toml"], "shop.toml: this is a scenario already", "faultlab run"),
        (&["large.json"], "large.json is larger than 256 MiB", "export fewer traces"),
        (&["missing.json"], "missing.json: there is no such file or folder", ""),
        (&["isotope.yaml", "isotope.yaml"], "this is a second topology", "one topology at a time"),
        (&["template.yaml"], "template.yaml:4: this is a template that is not rendered", "helm template"),
        (&["quoted.yaml"], "quoted.yaml:3: this is a template that is not rendered", "helm template"),
        (&["chart"], "Chart.yaml: this describes a Helm chart", "helm template"),
        (&["time.json"], "time.json:2: `30ms` cannot be read as a time", "microseconds"),
        (&["other.prom"], "other.prom: no series says which service calls which", "istio_requests_total"),
        (&["cut.prom"], "cut.prom:2: this is no series of Prometheus", "cut off"),
        (&["compose.yml", "--out", "compose.yml"], "compose.yml is an input", "choose another name"),
    ];
    for (call, message, help) in expected {
        let said = place.run(&[&["import"], call].concat()).exits(code::BAD_INPUT).err;
        let (before, after) = said.split_once("\n  help: ").expect("an error and its cure");
        assert!(before.contains(message) && after.contains(help), "{said}");
    }
}

#[test]
fn a_correction_of_an_endpoint_that_is_gone_is_refused() {
    let place = place();
    place.write("mine.toml", "config.services.edge.endpoints.old.time = '5ms'\n");
    let said = place.run(&["import", "envoy.yaml", "--corrections", "mine.toml"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("edge has no endpoint `old`"), "{said}");
}
