//! Every task, with its script and its sample.

use crate::task::{Task, task};

/// What one runs while working.
pub(crate) const CHECK: &[&str] = &["format", "clippy", "quick"];

/// These run only when another task needs them.
pub(crate) const SETUP: &[Task] = &[
    task("fetch", "downloads the crates, for tests that call cargo offline").runs("cargo fetch --locked --quiet"),
    // With the features that the tests have, one build serves both.
    // Suites get a copy, since cargo may replace the file.
    task("command", "builds the command that suites test, unless FAULTLAB names one").optimised().runs(
        r#"[ "$FAULTLAB" = "$target/xtask/faultlab" ] || { "$FAULTLAB" --version; exit; }
        cargo build --locked --features proptest --bin faultlab
        install -p "$target/debug/faultlab" "$FAULTLAB""#,
    ),
    task("npm", "installs the JavaScript packages").runs(
        r#"for folder in book tests/explorer; do
            [ $folder/node_modules/.package-lock.json -nt $folder/package-lock.json ] ||
                npm ci --prefix $folder --no-audit --no-fund
        done"#,
    ),
    task("unpack", "unpacks the servers that tests start").runs("xtask/scripts/servers"),
];

/// `gate` and `full` run these in this order.
pub(crate) const SUITES: &[Task] = &[
    task("format", "rustfmt").runs("cargo fmt --all --check"),
    task("runner", "the tests of xtask").runs("cargo test --locked --package xtask"),
    task("clippy", "clippy, on all code and on the core without patterns").background().runs(
        "cargo clippy --quiet --locked --workspace --all-targets -- -D warnings
        cargo clippy --quiet --locked --package faultlab --lib --examples \
            --no-default-features --features proptest -- -D warnings",
    ),
    task("modules", "builds the WebAssembly modules, with little optimisation")
        .background()
        .runs(r#"rm -rf "$modules" && FAULTLAB_MODULES=$modules book/modules/build --quick "$@""#)
        .sample("consensus"),
    task("lint", "lints and type-checks the JavaScript, Python and Go that xtask/lint.txt names")
        .background()
        .needs(&["npm"])
        .runs("xtask/scripts/lint"),
    // With `faultlab-features` the dependencies have the same features as in the next task.
    task("doc", "rustdoc, on the library `faultlab`, whose items must be those in src/interface.txt").background().runs(
        r#"RUSTDOCFLAGS='-D warnings' cargo doc --quiet --locked --no-deps --lib --all-features \
            --package faultlab --package faultlab-features
        items() { grep -oP '<li><a href="\K[^"]+(?=\.html")' "$CARGO_TARGET_DIR/doc/faultlab/all.html" | LC_ALL=C sort; }
        [ "${INTERFACE:-}" != overwrite ] || items >src/interface.txt
        items | diff src/interface.txt - || { echo "If that is meant, run this with INTERFACE=overwrite."; false; }"#,
    ),
    task("doc-crates", "rustdoc, on the crates behind it")
        .background()
        // Only contributors read these, so a comment may link to a private item.
        .runs("RUSTDOCFLAGS='-D warnings -A rustdoc::private_intra_doc_links' \
            cargo doc --quiet --locked --no-deps --lib --all-features"),
    task("crates", "packs all crates, and checks their licences and that they compile")
        .background()
        .runs(r#"xtask/scripts/crates "$@""#)
        .sample("--no-compile"),
    task("install", "the last commit as a newcomer gets it: `cargo install --git`, and the wheel")
        .background()
        .runs(r#"xtask/scripts/install "$@""#)
        .sample("--no-compile"),
    task("test", "the README's `cargo test`")
        .optimised()
        .needs(&["fetch"])
        .runs(r#"eval "$(grep -m1 '^cargo test' README.md)" '--locked "$@"'"#),
    // With the feature that the tests have, cargo finds their build fresh.
    task("first-run", "the README's `cargo run`").optimised().runs(
        r#"line=$(grep -m1 '^cargo run ' README.md)
        rm -rf out/raft/leader_isolated
        eval "${line/ -- / --locked --features proptest -- }"
        test -s out/raft/leader_isolated/charts/timeline.svg"#,
    ),
    task("long", "the tests with `#[ignore]`: those that are long, or need other programs")
        .optimised()
        .needs(&["fetch", "unpack"])
        .runs(
            r#"export FAULTLAB_HISTORIES=${FAULTLAB_HISTORIES:-$PWD/../shared/histories}
            if [ ! -d "$FAULTLAB_HISTORIES" ]; then
                echo "There is no folder $FAULTLAB_HISTORIES, so the tests of public histories are left out."
                set -- "$@" --skip public_histories
            fi
            cargo test --locked --tests --no-fail-fast -- --ignored "$@""#,
        )
        // It leaves out what compiles Faultlab again, and the tests that take longest.
        .sample(
            "--skip={new::a_,released_examples} \
            --skip={applications::,applications/test-,impact/against,impact/retry,guided::,haproxy::,servers::etcd} \
            --skip={exploring::,architectures::,drawn_files,_for_other_seeds,studies::}",
        ),
    task("against", "the tests that `new --against` writes, and those that the book shows")
        .optimised()
        .runs(r#"cargo test --locked --test against -- "$@""#)
        .sample("chapter:: views:: raft:: saga:: catalogue::retries::"),
    // Without the package `faultlab`, cargo would compile the library again with other features.
    task("lessons", "the lessons, or one of them")
        .optimised()
        .runs(
            r#"[ $# = 0 ] || export LESSON=$1
            cargo test --locked --package faultlab --package faultlab-lessons --test lessons -- --include-ignored"#,
        )
        .sample("locks"),
    task("code", "the catalogue's Java, and its calls of libraries in Go and Java")
        .needs(&["unpack"])
        .runs(r#"book/code/test "$@""#)
        .sample("java"),
    task("explorer", "the run explorer and the page of a history, in Node.js and in a browser")
        .needs(&["command", "npm"])
        .runs(r#"cd tests/explorer && node --test --test-concurrency=1 ${@:-unit/ browser/}"#)
        .sample("unit/ browser/cluster.test.js browser/history.test.js"),
    task("opentelemetry", "exported traces, read by OpenTelemetry's classes").needs(&["command"]).runs(
        r#"tools=$(xtask/scripts/venv opentelemetry opentelemetry-proto==1.45.2)
        "$tools/python" tests/oracles/opentelemetry/check.py "$FAULTLAB""#,
    ),
    task("schemas", "`import`, on each field of the published schemas; Linkerd's need a clone in LINKERD")
        .needs(&["command"])
        .runs(
            r#"tools=$(xtask/scripts/venv schemas --no-deps --no-compile \
                $(grep -v '^#' tests/oracles/schemas/requirements.txt))
            "$tools/python" -B tests/oracles/schemas/check.py "$FAULTLAB" "$@""#,
        )
        .sample("Service HTTPRoute VirtualService RestConf"),
    task("federated", "federated learning on scikit-learn's digits, beside Flower's results").needs(&["command"]).runs(
        r#"tools=$(xtask/scripts/venv federated --no-deps --no-compile scikit-learn==1.9.1)
            "$tools/python" tests/oracles/federated/check.py "$FAULTLAB""#,
    ),
    task("profiles", "real Go libraries, beside their profiles")
        .needs(&["command", "unpack"])
        .runs(r#"python3 -B tests/oracles/profiles/compare.py "$@""#)
        .sample("gobreaker client-go"),
    task("servers", "the ready scenarios of servers that no other suite runs")
        .needs(&["command", "unpack"])
        .runs(
            r#"cd examples/servers
            if [ $# = 0 ]; then
                set -- {sqlite,postgres,postgres_replica,redis_cluster,nats,zookeeper}.toml
                command -v valkey-server && set -- "$@" valkey_*.toml ||
                    echo "Neither this system nor micromamba has Valkey, so its scenarios are left out."
            fi
            "$FAULTLAB" run --no-files "$@""#,
        )
        .sample("sqlite.toml postgres.toml"),
    task("gallery", "replays the published bugs of the gallery; needs Debian 12")
        .needs(&["command", "unpack"])
        .runs(
            r#"grep -qsx VERSION_CODENAME=bookworm /etc/os-release ||
                { echo "The gallery needs the packages of Debian 12, so it is left out."; exit; }
            gallery/run.py --replay --out "$target/gallery" "$@""#,
        )
        .sample("beanstalkd-477 beanstalkd-compaction"),
    task("demos", "the Go demos: their tests, each mistake at its recorded seed, and each right version")
        .needs(&["command", "unpack"])
        .runs(r#"demos/test.py "$@""#)
        .sample("kit circuit-breaker raft rate-limiting"),
    task("store", "`faultlab store`: the Raft demo passes, and each mistake in it gets its name")
        .needs(&["command"])
        .runs(r#"tests/store/run.py "$@""#)
        .sample("starter unlogged-victory applies-twice no-sync votes-twice commits-old-term sends-no-snapshot"),
    task("wasm", "the recorded digests, in the WebAssembly modules")
        .needs(&["command", "npm", "modules"])
        .runs(r#"FAULTLAB_MODULES=$modules node --test "$@" book/tests/modules.test.js"#)
        .sample("--test-name-pattern=group.consensus"),
    task("book", "builds the site, and tests its rules, links, search, pages and playground")
        .needs(&["command", "npm", "modules"])
        .runs(
            r#"export FAULTLAB_MODULES=$modules
            book/build
            node --test ${@:-book/tests/!(modules).test.js}"#,
        )
        .sample("book/tests/{edits,mcp,rules,scripts,simulator,site,translation}.test.js"),
];

pub(crate) const CHORES: &[Task] = &[
    task("quick", "`cargo test` and the digests of all scenarios, without optimisation").runs(
        "cargo test --locked
        cargo test --locked --test scenarios -- --ignored gives_the_run_on_record",
    ),
    task("site", "builds the site into out/book, or only some pages of its catalogue").runs(r#"book/build "$@""#),
    task("serve", "builds the site with its simulator, and serves it on this machine").runs(r#"book/serve "$@""#),
    task("measure", "measures the tables of the book's pages on speed, planted bugs and mutants")
        .runs(r#"python3 -B benches/measure "$@""#),
    task("package", "builds this platform's wheel, npm and Debian packages and archive into dist/")
        .runs(r#"xtask/packaging/build "$@""#),
    task("address", "writes the URL of the repository into the manifests").runs(r#"xtask/packaging/address "$@""#),
];

pub(crate) fn all() -> impl Iterator<Item = &'static Task> {
    SETUP.iter().chain(SUITES).chain(CHORES)
}

pub(crate) fn named(name: &str) -> Option<&'static Task> {
    all().find(|task| task.name == name)
}
