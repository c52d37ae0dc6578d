//! `faultlab new`: a crate that works as it stands, or nothing at all.

use crate::support::{Place, code};
use faultlab::testing::Test;
use faultlab::testing::conversations::Conversations;

/// The template's own code, compiled here as it is.
#[allow(unreachable_pub, reason = "there it is a library")]
#[path = "../../crates/cli/src/new/template/lib.rs.txt"]
mod counter;

/// The same for a pattern with settings and bugs.
#[allow(unreachable_pub, reason = "there it is a library")]
#[path = "../../crates/cli/src/new/pattern/lib.rs.txt"]
mod pattern;

#[test]
#[ignore = "long"]
fn a_new_pattern_holds_and_its_bug_is_found() {
    let copies = include_str!("../../crates/cli/src/new/pattern/count_copies.toml");
    Test::of(&pattern::Counter).scenario("duration = '2s'").check();
    Test::of(&pattern::Counter).scenario(copies).must_break("the-sum-is-right");
    Conversations::of(&pattern::Counter, "crates/cli/src/new/pattern/conversations").check();
}

#[test]
#[ignore = "long"]
fn what_it_promises_holds() {
    let restarts = include_str!("../../crates/cli/src/new/template/restarts.toml");
    Test::of(&counter::Counter).scenario("duration = '2s'").check();
    Test::of(&counter::Counter).scenario(restarts).check();
}

#[test]
#[ignore = "long"]
fn a_new_crate_and_a_new_pattern_compile() {
    for arguments in [&["new", "my-store"][..], &["new", "my-store", "--pattern"]] {
        let place = Place::new();
        place.run(arguments).exits(code::PASSED);
        place.assert_compiles("my-store");
    }
}

#[test]
#[ignore = "long"]
fn a_crate_against_a_pattern_compiles() {
    let place = Place::new();
    place.run(&["new", "my-tests", "--against", "saga"]).exits(code::PASSED);
    place.assert_compiles("my-tests");
}

#[test]
fn each_pattern_has_a_test_to_begin_with() {
    let place = Place::new();
    for group in faultlab::patterns::GROUPS {
        for name in group.patterns.iter().map(|pattern| pattern.name()) {
            place.run(&["new", name, "--against", name]).exits(code::PASSED);
            assert!(place.read(&format!("{name}/Cargo.toml")).contains(&format!("features = [\"{}\"]", group.name)));
            assert!(place.read(&format!("{name}/tests/properties.rs")).contains(&format!("against::{name}::*")));
        }
    }
    assert!(place.run(&["new", "a", "--against", "rafft"]).exits(code::BAD_INPUT).err.contains("`raft`"));
}

#[test]
fn the_command_replays_a_regression_without_the_checks_of_its_test() {
    use faultlab::against::echo::*;
    let test = Test::of(&Echo).always("one-request", "There is one request", |world: &World<Msg>| {
        ensure!(world.requests() < 2);
        Ok(())
    });
    let kept = test.must_break("one-request").scenario;
    let place = Place::with(&[("kept.toml", &kept), ("typed.toml", kept.split_once('\n').unwrap().1)]);
    let ran = place.run(&["run", "kept.toml", "--no-page"]).exits(code::UNKNOWN);
    let said = ran.out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(said.contains("one-request") && said.contains("only the test in Rust has this check"), "{}", ran.out);
    assert!(place.run(&["run", "typed.toml"]).exits(code::BAD_INPUT).err.contains("there is no property"));
}

#[test]
fn a_new_crate_has_a_protocol_and_its_tests() {
    let place = Place::new();
    let ran = place.run(&["new", "my-store"]).exits(code::PASSED);
    insta::assert_snapshot!(ran.out, @r"
    Wrote my-store. Next:

      cd my-store
      cargo test
    ");
    insta::assert_snapshot!(place.tree().join("\n"), @r"
    my-store/
    my-store/.gitignore
    my-store/Cargo.toml
    my-store/src/
    my-store/src/lib.rs
    my-store/src/main.rs
    my-store/tests/
    my-store/tests/properties.rs
    my-store/tests/restarts.toml
    ");
}

#[test]
fn nothing_is_overwritten() {
    let place = Place::with(&[("mine/notes.txt", "mine")]);
    let said = place.run(&["new", "mine"]).exits(code::BAD_INPUT).err;
    insta::assert_snapshot!(said, @r"
    error: there is a file or folder `mine` already
      help: choose another name, or take away what is there; nothing was changed
    ");
    assert_eq!(place.tree(), ["mine/", "mine/notes.txt"]);
}

#[test]
fn names_that_make_no_crate_are_refused() {
    let place = Place::new();
    let said = ["My Store", "../up", "2pc", "async", "serde", ""]
        .map(|name| place.run(&["new", name]).exits(code::BAD_INPUT).err);
    insta::assert_snapshot!(said.concat(), @r"
    error: `My Store` cannot be the name of a crate: ` ` is not allowed in it
      help: letters, digits, - and _ make a name, such as my-store
    error: `../up` cannot be the name of a crate: `.` is not allowed in it
      help: letters, digits, - and _ make a name, such as up
    error: `2pc` cannot be the name of a crate: it does not begin with a letter
      help: letters, digits, - and _ make a name, such as pc
    error: `async` cannot be the name of a crate: the word has a meaning of its own in Rust, or here
      help: letters, digits, - and _ make a name, such as my-store
    error: `serde` cannot be the name of a crate: the word has a meaning of its own in Rust, or here
      help: letters, digits, - and _ make a name, such as my-store
    error: `` cannot be the name of a crate: it is empty
      help: letters, digits, - and _ make a name, such as my-store
    ");
    assert_eq!(place.tree(), Vec::<String>::new());
}

#[test]
fn other_names_are_taken_or_refused_with_one_that_would_do() {
    let place = Place::new();
    for name in ["counter", "my-counter", "a_1"] {
        place.run(&["new", name]).exits(code::PASSED);
    }
    for name in ["fn", "ü"] {
        let said = place.run(&["new", name]).exits(code::BAD_INPUT).err;
        assert!(said.contains("such as my-store"), "{said}");
    }
    let said = place.run(&["new", "store", "--path", "no \"such\" folder"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("name the folder of a clone"), "{said}");
}

/// `cargo install --git` notes beside the folder of a command where it came from.
#[test]
fn a_command_from_a_repository_names_it_with_its_commit() {
    let place = Place::new();
    let program = place.path("home/bin/faultlab");
    place.install(env!("CARGO_BIN_EXE_faultlab"), "home/bin/faultlab");
    let manifest = |name: &str, source: &str| {
        let list = format!(
            "[v1]\n\"other 1.0.0 (registry+https://host)\" = [\"other\"]\n\"faultlab {} ({source})\" = [\"faultlab\"]\n",
            env!("CARGO_PKG_VERSION")
        );
        place.write("home/.crates.toml", list);
        let new = std::process::Command::new(&program).args(["new", name]).current_dir(place.path("")).output();
        assert!(new.unwrap().status.success());
        place.read(&format!("{name}/Cargo.toml"))
    };
    let repository = manifest("one", "git+file:///srv/faultlab.git?branch=main#0123abc");
    let expected = "faultlab = { git = \"file:///srv/faultlab.git\", rev = \"0123abc\", default-features = false }";
    assert!(repository.contains(expected), "{repository}");
    let folder = manifest("two", "path+file:///srv/faultlab");
    assert!(folder.contains(env!("CARGO_MANIFEST_DIR")), "{folder}");
}

#[test]
fn options_that_make_no_application_are_refused() {
    let place = Place::new();
    let refusal = |options: &str| {
        let arguments: Vec<_> = ["new"].into_iter().chain(options.split(' ')).collect();
        place.run(&arguments).exits(code::BAD_INPUT).err
    };
    let said = [
        "shop --application",
        "shop --language go",
        "shop --application --pattern",
        "shop --application --language go --path .",
        "../shop --application --language go",
    ];
    insta::assert_snapshot!(said.map(refusal).concat(), @r"
    error: an application needs a language
      help: add --language go, python, javascript or rust
    error: only an application has a choice of language
      help: add --application, or leave --language out
    error: --application and --pattern do not go together
      help: keep --application to test an ordinary program, or --pattern to write a protocol as Rust actors
    error: only a Rust crate depends on the source of Faultlab
      help: leave --path and --git out
    error: `../shop` cannot be the name of an application: `.` is not allowed in it
      help: letters, digits, - and _ make a name, such as shop
    ");
    assert!(refusal("shop --application --language java").contains("go, python, javascript, rust"));
    assert_eq!(place.tree(), Vec::<String>::new());
}

#[test]
#[should_panic(expected = "harness = false")]
fn a_test_of_an_application_without_a_main_is_told_what_to_do() {
    faultlab::application::init();
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod applications {
    use crate::support::{Place, Ran, code};
    use std::fs;
    use std::path::Path;
    use std::process::Command;

    fn new_shop(language: &str) -> Place {
        let place = Place::new();
        place.run(&["new", "shop", "--application", "--language", language]).exits(code::PASSED);
        place
    }

    /// Applies the diff in the README, which replaces one line.
    fn fix(place: &Place, source: &str) {
        let readme = place.read("shop/README.md");
        let old = readme.lines().find_map(|line| line.strip_prefix('-')).unwrap();
        let new: Vec<_> = readme.lines().filter_map(|line| line.strip_prefix('+')).collect();
        place.write(source, place.read(source).replace(old, &new.join("\n")));
    }

    fn assert_bug_is_found_and_fixed(language: &str, source: &str, build: impl Fn(&Place)) {
        let place = new_shop(language);
        build(&place);
        let sweep = |seeds| place.run(&["sweep", "shop/shop.toml", "--seeds", seeds, "--fail-fast"]);
        let found = sweep("10").exits(code::VIOLATED).out;
        assert!(found.contains("has 2 charges"), "{found}");
        fix(&place, source);
        build(&place);
        sweep("3").exits(code::PASSED);
    }

    #[test]
    #[ignore = "needs Go"]
    fn in_go() {
        assert_bug_is_found_and_fixed("go", "shop/cmd/shop/main.go", |place| {
            let mut go = Command::new("go");
            go.args(["build", "-o", "bin/", "./..."]).current_dir(place.path("shop"));
            Ran::from(go.output().unwrap()).exits(0);
        });
    }

    #[test]
    #[ignore = "needs Python 3"]
    fn in_python() {
        assert_bug_is_found_and_fixed("python", "shop/shop.py", |_| {});
    }

    #[test]
    #[ignore = "needs Node.js"]
    fn in_javascript() {
        assert_bug_is_found_and_fixed("javascript", "shop/shop.mjs", |_| {});
    }

    /// The target folder is not the one that the scenario names.
    #[test]
    #[ignore = "needs tokio from the registry"]
    fn in_rust_with_a_regression_that_works_in_another_folder() {
        let cargo_test = |place: &Place| {
            let mut cargo = Command::new(env!("CARGO"));
            cargo.args(["test", "--quiet", "--test", "faults"]).current_dir(place.path("shop"));
            cargo.env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap());
            // The gate asks for optimisation, which would take longer than all these runs.
            cargo.env("CARGO_PROFILE_DEV_OPT_LEVEL", "0").env("FAULTLAB_SEEDS", "6");
            Ran::from(cargo.output().unwrap())
        };
        let first = new_shop("rust");
        first.write("shop/Cargo.lock", include_str!("../../Cargo.lock"));
        let found = cargo_test(&first).exits(101).err;
        assert!(found.contains("has 2 charges") && !found.contains("warning"), "{found}");
        let stored = first.read("shop/faultlab-regressions/shop--main--charged-once.toml");
        assert!(stored.contains("\"../target/debug/shop\""), "{stored}");

        let second = Place::new();
        fs::rename(first.path("shop"), second.path("shop")).unwrap();
        let again = cargo_test(&second).exits(101).err;
        assert!(again.contains("found before is still there"), "{again}");
        fix(&second, "shop/src/bin/shop.rs");
        cargo_test(&second).exits(0);
    }
}
