//! The `faultlab` command.

use faultlab_embed::deflated;
use std::process::ExitCode;

/// The scenarios, so that an installed program needs no clone. They belong to the program and not to the library, which would be compiled
/// again after each change of a scenario.
static SCENARIOS: &[u8] = deflated!("scenarios", without = "scenario.schema.json");

/// The scenarios of real servers, with their drivers.
static SERVERS: &[u8] =
    deflated!("examples/servers", without = ".ruff.toml", "README.md", "raft_model.toml", "shards_model.toml");

/// The pages whose names and symptoms `faultlab explain` knows.
static CATALOGUE: &[u8] = deflated!("book/src/catalogue");

/// The challenges of `faultlab challenge`.
static CHALLENGES: &[u8] = deflated!("book/src/challenges");

/// The track of `faultlab store`, and its reference.
static STORE: &[u8] = deflated!("book/src/store");
static REFERENCE_RAFT: &[u8] = deflated!("demos/raft/raft", without = "raft_test.go");
static REFERENCE_KV: &[u8] = deflated!("demos/raft/kv", without = "store_test.go");
static REFERENCE_SERVER: &str = include_str!("../demos/raft/server.go");

/// The gettext files, for `--lang zh-CN`.
static CHINESE: &[u8] = deflated!("book/po/zh-CN", without = "terms.toml");

/// A run is many small values, and a sweep is a new world for every seed: with this allocator it takes about a tenth less time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The texts of a folder, by their paths after a prefix.
fn files(prefix: &str, deflated: &[u8]) -> Vec<(String, &'static str)> {
    let archive = miniz_oxide::inflate::decompress_to_vec(deflated).expect("the macro has deflated it");
    let archive: &str = String::from_utf8(archive).expect("the macro takes only text").leak();
    let mut parts = archive.split_terminator('\0');
    std::iter::from_fn(|| Some((format!("{prefix}{}", parts.next()?), parts.next()?))).collect()
}

fn book() -> Vec<(String, &'static str)> {
    let folders = [
        ("", CATALOGUE),
        ("challenges/", CHALLENGES),
        ("store/", STORE),
        ("store/reference/raft/", REFERENCE_RAFT),
        ("store/reference/kv/", REFERENCE_KV),
    ];
    let server = ("store/reference/server.go".to_owned(), REFERENCE_SERVER);
    folders.into_iter().flat_map(|(prefix, deflated)| files(prefix, deflated)).chain([server]).collect()
}

fn main() -> ExitCode {
    faultlab::cli::main_with_files(faultlab::cli::Embedded {
        scenarios: || [files("", SCENARIOS), files("process/", SERVERS)].concat(),
        book,
        chinese: || files("", CHINESE),
    })
}
