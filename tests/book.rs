//! The book tells the truth: every command in it and in README.md prints what the page says, every complete scenario passes, every link leads
//! somewhere, and every picture is the one that its scenario draws.
//!
//! After a change, `TRYCMD=overwrite cargo test --profile thorough --test book -- --ignored` writes the outputs anew, and
//! `BOOK_PICTURES=overwrite` the pictures; read the difference before you commit it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn book() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("book/src")
}

/// All pages, with their text.
fn pages() -> Vec<(PathBuf, String)> {
    let mut folders = vec![book()];
    let mut pages = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "md") {
                let text = fs::read_to_string(&path).unwrap();
                pages.push((path, text));
            }
        }
    }
    pages.sort();
    pages
}

/// What stands in round brackets after square ones.
fn links(text: &str) -> impl Iterator<Item = &str> {
    text.split("](").skip(1).filter_map(|rest| rest.split(')').next())
}

/// A folder in which commands can be run as in a clone, and where they may write.
fn clone() -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    for name in ["scenarios", "book"] {
        copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join(name), &folder.path().join(name));
    }
    folder
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let to = to.join(path.file_name().unwrap());
        if path.ends_with("node_modules") {
            continue;
        }
        if path.is_dir() {
            copy(&path, &to);
        } else {
            fs::copy(&path, &to).unwrap();
        }
    }
}

#[test]
#[ignore = "long, and needs Go"]
fn commands_print_what_the_pages_say() {
    let folder = clone();
    std::env::set_current_dir(folder.path()).unwrap();
    let cases = trycmd::TestCases::new();
    cases.env("COLUMNS", "100").env("NO_COLOR", "1");
    for (path, _) in pages() {
        cases.case(path);
    }
    // The README's Go program repeats its run only where programs get simulated time.
    if cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        let root = Path::new(env!("CARGO_MANIFEST_DIR"));
        let program = root.join("examples/nodes/broadcast/main.go");
        assert!(Command::new("go").args(["build", "-o", "node"]).arg(program).status().unwrap().success());
        cases.case(root.join("README.md"));
    }
    cases.run();
}

/// The TOML blocks of a text, each with the line before it.
fn toml_blocks(text: &str) -> Vec<(&str, &str)> {
    let pieces: Vec<&str> = text.split("```toml\n").collect();
    let blocks = pieces.windows(2).map(|pair| {
        let before = pair[0].lines().next_back().unwrap_or_default();
        (before, pair[1].split("```").next().unwrap_or_default())
    });
    blocks.collect()
}

/// A block that names a pattern is a complete scenario, so a reader may save it and run it.
#[test]
fn complete_scenarios_pass() {
    let folder = tempfile::tempdir().unwrap();
    let mut run = 0;
    for (page, text) in pages() {
        for (before, block) in toml_blocks(&text) {
            let table: toml::Table =
                block.parse().unwrap_or_else(|error| panic!("{}: {error}\n{block}", page.display()));
            // `<!-- same as FILE -->` marks the copy of a file that commands on the page use.
            if let Some(file) = before.strip_prefix("<!-- same as ").and_then(|rest| rest.strip_suffix(" -->")) {
                let file = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(file)).unwrap();
                assert_eq!(file, block, "{}: the block differs from its file", page.display());
                continue;
            }
            if table.contains_key("pattern") {
                let file = folder.path().join("scenario.toml");
                fs::write(&file, block).unwrap();
                let mut command = assert_cmd::cargo::cargo_bin_cmd!("faultlab");
                command.arg("run").arg(&file).args(["--quiet", "--no-files"]).assert().success();
                run += 1;
            }
        }
    }
    assert!(run >= 2, "the guide to scenarios has complete ones");
}

/// `<!-- part of FILE -->` marks code that the gate compiles and runs in that file.
#[test]
fn quoted_code_is_in_its_file() {
    let mut quotes = 0;
    for (page, text) in pages() {
        for rest in text.split("<!-- part of ").skip(1) {
            let (file, rest) = rest.split_once(" -->\n```rust,ignore\n").unwrap();
            let source = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(file)).unwrap();
            assert!(source.contains(rest.split("```").next().unwrap()), "{}: {file} has changed", page.display());
            quotes += 1;
        }
    }
    assert!(quotes > 0);
}

/// The list in *Test a pattern* is the only place where a reader without the source sees them.
#[test]
fn the_methods_and_fields_for_tests_of_patterns_are_listed() {
    let page = fs::read_to_string(book().join("guides/test_a_pattern.md")).unwrap();
    let patterns = Path::new(env!("CARGO_MANIFEST_DIR")).join("crates/patterns");
    for group in faultlab::patterns::GROUPS {
        for name in group.patterns.iter().map(|pattern| pattern.name()) {
            let folder = if name == group.name { "" } else { name };
            let source =
                fs::read_to_string(patterns.join(group.name).join("src").join(folder).join("testing.rs")).unwrap();
            let (_, below) = page.split_once(&format!("\n{name}: Test::of")).unwrap();
            let own: String = below.lines().skip(1).take_while(|line| line.starts_with(' ')).collect();
            let items =
                source.lines().filter_map(|line| line.strip_prefix("    pub ").or(line.strip_prefix("    fn ")));
            for item in items.filter_map(|item| item.trim_start_matches("fn ").split([':', '(']).next()) {
                assert!(["id", "name"].contains(&item) || own.contains(item), "{name}: `{item}` is not listed");
            }
        }
    }
}

#[test]
fn links_lead_somewhere() {
    for (page, text) in pages() {
        for link in links(&text).filter(|link| !link.starts_with("http")) {
            let target = page.parent().unwrap().join(link.split('#').next().unwrap());
            assert!(target.exists(), "{}: {link} leads nowhere", page.display());
        }
    }
}

#[test]
fn the_summary_has_every_page() {
    let summary = fs::read_to_string(book().join("SUMMARY.md")).unwrap();
    let listed: Vec<PathBuf> = links(&summary).map(|link| book().join(link)).collect();
    // The generator adds the pages of the catalogue, and `cargo xtask book` checks them.
    for (page, _) in pages().iter().filter(|(page, _)| !page.ends_with("SUMMARY.md") && !page.ends_with("page.md")) {
        assert!(listed.contains(page), "{} is not in the summary", page.display());
    }
}

/// `pictures/raft/leader_isolated/timeline.svg` is the chart `timeline` of `scenarios/raft/leader_isolated.toml`, and
/// `pictures/studies/2pc-blocking.svg` that of the study, with 200 trials a case.
#[test]
#[ignore = "long"]
fn pictures_are_what_faultlab_draws() {
    let overwrite = std::env::var_os("BOOK_PICTURES").is_some();
    let out = tempfile::tempdir().unwrap();
    let shown =
        pages().iter().flat_map(|(_, text)| links(text).map(str::to_owned).collect::<Vec<_>>()).collect::<Vec<_>>();
    for link in shown.iter().filter(|link| link.contains("pictures/")) {
        let name = link.split("pictures/").nth(1).unwrap();
        let (scenario, chart) = name.rsplit_once('/').unwrap();
        let mut command = assert_cmd::cargo::cargo_bin_cmd!("faultlab");
        let drawn = if scenario == "studies" {
            command.args(["reproduce", chart.trim_end_matches(".svg"), "--trials", "200"]);
            out.path().join(name)
        } else {
            let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(scenario).with_extension("toml");
            command.arg("run").arg(file).arg("--quiet");
            out.path().join(scenario).join("charts").join(chart)
        };
        command.arg("--out").arg(out.path()).assert().success();
        let drawn = fs::read(drawn).unwrap();
        let kept = book().join("pictures").join(name);
        if overwrite {
            fs::create_dir_all(kept.parent().unwrap()).unwrap();
            fs::write(&kept, &drawn).unwrap();
        }
        assert!(fs::read(&kept).is_ok_and(|kept| kept == drawn), "{name} is stale: BOOK_PICTURES=overwrite");
    }
}
