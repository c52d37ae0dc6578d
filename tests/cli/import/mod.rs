//! `faultlab import`: scenarios from traces, compose files and others, as a user gets them.

mod compose;
mod graphs;
mod kinds;
mod traces;

use crate::support::{Place, Ran, code};
use faultlab::import::Importer;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

const FILES: [&str; 6] =
    ["otlp.jsonl", "jaeger.json", "zipkin.json", "dependencies.json", "isotope.yaml", "compose.yml"];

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
    table.collect::<String>().split("\n\n[workload]").next().unwrap().to_owned()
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
        let text = place.run(&["import", file]).exits(code::PASSED).out;
        insta::assert_snapshot!(file.split('.').next().unwrap(), text);
    }
}

#[test]
fn each_scenario_runs_as_it_is() {
    let place = place();
    for file in FILES {
        place.run(&["import", file, "--out", "shop.toml"]).exits(code::PASSED);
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
    let expected = place.run(&["import", "jaeger.json"]).out.replace("jaeger.json", "-");
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(&fs::read(path("jaeger.json")).unwrap()).unwrap();
    let mut command = place.command(&["import", "-"]);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(&packed.finish().unwrap()).unwrap();
    let ran = Ran::from(child.wait_with_output().unwrap());
    assert_eq!(ran.exits(code::PASSED).out.replace("standard input", "-"), expected);
}

#[test]
fn files_of_one_kind_go_together() {
    let place = place();
    let ran = place.run(&["import", "otlp.jsonl", "jaeger.json", "zipkin.json"]).exits(code::PASSED);
    for service in ["shop", "rides", "blog"] {
        assert!(ran.out.contains(&format!("\n{service} ")), "{}", ran.out);
    }
    place.write("more.yml", "services:\n  stock: {scale: 9}\n  adverts: {image: acme/adverts}\n");
    let ran = place.run(&["import", "compose.yml", "more.yml"]).exits(code::PASSED);
    assert!(ran.out.contains("\nstock   = { instances = 9, "), "{}", ran.out);
}

/// Docker reads these too: `.env` for the variables of the file, and the files that `env_file` names for the settings of a service.
#[test]
fn settings_beside_a_compose_file_count() {
    let place = Place::new();
    let shop =
        "image: acme/shop, scale: $SHOPS, env_file: [shop.env, {path: none.env}, {path: other.env, required: false}]";
    place.write(
        "compose.yml",
        format!("services:\n  shop: {{{shop}}}\n  stock: {{image: acme/stock}}\n  mail: {{image: acme/mail}}\n"),
    );
    let before = place.run(&["import", "compose.yml"]).exits(code::PASSED).out;
    assert!(before.contains("settings from them: none.env, shop.env."), "{before}");
    place.write(".env", "SHOPS=3\nSTOCK=stock\n");
    place.write("shop.env", "STOCK_URL = \"http://${STOCK}:8080\" # the only one\n");
    let text = place.run(&["import", "compose.yml"]).exits(code::PASSED).out;
    assert!(text.contains("settings from them: none.env."), "{text}");
    let shop = text.lines().find(|line| line.starts_with("shop ")).unwrap();
    assert!(shop.contains("instances = 3") && shop.contains("calls = [\"stock\""), "{shop}");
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
    // A file that tells its size is refused before it is read.
    fs::File::create(place.path("large.json")).unwrap().set_len(500 << 20).unwrap();
    // What is said about each, and the cure.
    let expected: [(&[&str], &str, &str); 14] = [
        (&["empty.json"], "empty.json: the file is empty", "check how it was exported"),
        (&["cut.jsonl"], "cut.jsonl:6: the text ends too early", "export it again"),
        (&["login.json"], "login.json: this is a web page or XML", "a page to log in"),
        (&["page.har"], "page.har: this is what a browser recorded (HAR)", "export traces"),
        (&["deploy.yaml"], "deploy.yaml: this is a Kubernetes manifest", "export traces of the cluster"),
        (&["none.json"], "none.json: the file has no trace and no dependency", "these can be imported"),
        (&["tab.yml"], "tab.yml:3: this is not valid YAML", "correct the line"),
        (&["script.yaml"], "script.yaml:4: there is no service `b`", "add the service"),
        (&["include.yml"], "include.yml: the file only includes others: db.yml", "import these"),
        (&["shop.toml"], "shop.toml: this is a scenario already", "faultlab run"),
        (&["large.json"], "large.json is larger than 256 MiB", "export fewer traces"),
        (&["missing.json"], "missing.json: there is no such file or folder", ""),
        (&["otlp.jsonl", "compose.yml"], "compose.yml: this is a compose file", "one kind of file at a time"),
        (&["compose.yml", "--out", "compose.yml"], "compose.yml is an input", "choose another name"),
    ];
    for (call, message, help) in expected {
        let said = place.run(&[&["import"], call].concat()).exits(code::BAD_INPUT).err;
        let (before, after) = said.split_once("\n  help: ").expect("an error and its cure");
        assert!(before.contains(message) && after.contains(help), "{said}");
    }
}
