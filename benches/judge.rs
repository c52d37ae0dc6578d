//! How fast histories are judged.
//!
//! `cargo bench --bench judge`. The recorded histories are read and judged, 55 of them, if they are there; the made-up
//! ones are legal histories of one register, judged only. The group `ways` judges the same histories by the plain search
//! and by the way made for the object, so that one run gives the ratio.

#[path = "../crates/history/src/tests/sample.rs"]
mod sample;

use criterion::{Criterion, criterion_group, criterion_main};
use faultlab_check::Verdict;
use faultlab_check::history::History;
use faultlab_check::judgement::{Request, Subject};
use faultlab_check::linearizability::{Found, Limits, Linearizability, check, search};
use faultlab_check::models::Model;
use faultlab_check::models::list::List;
use faultlab_check::models::queue::Queue;
use faultlab_check::models::reading::parts;
use faultlab_check::models::register::Register;
use sample::Sample;
use std::hint::black_box;
use std::path::PathBuf;

/// The texts of the recorded histories, and by which model each is judged.
fn recorded() -> Vec<(String, &'static str)> {
    let folder = PathBuf::from(std::env::var_os("FAULTLAB_HISTORIES").unwrap_or_default());
    let verdicts = std::fs::read_to_string(folder.join("verdicts.tsv")).unwrap_or_default();
    let files = verdicts.lines().skip(1).filter_map(|line| line.split_once('\t'));
    let read = |(file, _): (&str, &str)| {
        let model = if file.starts_with("etcd") { "cas-register" } else { "key-value" };
        (std::fs::read_to_string(folder.join(file)).expect("a recorded history"), model)
    };
    files.map(read).collect()
}

fn judge(text: &str, model: &str) -> Verdict {
    let history = History::read(text, None).expect("a sound history");
    let subject = Subject::named(model).expect("a known model");
    subject.judge(&history, &Request::default()).expect("a history of this model").verdict
}

fn benches(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("judge");
    group.sample_size(10);
    let recorded = recorded();
    if !recorded.is_empty() {
        group.bench_function(format!("all {} recorded histories", recorded.len()), |bencher| {
            bencher.iter(|| recorded.iter().filter(|(text, model)| judge(text, model) == Verdict::Pass).count());
        });
    }
    for (operations, clients) in [(100_000, 5), (10_000, 10), (10_000, 20)] {
        for distinct in [true, false] {
            let history = Sample { clients, operations, unknown: 0, keys: 0, distinct }.legal(&Register, 7);
            let values = if distinct { "distinct" } else { "few" };
            group.bench_function(format!("{operations} operations, {clients} clients, {values} values"), |bencher| {
                bencher.iter(|| {
                    let found = check(&Register, black_box(&history), Limits::default()).expect("a register's history");
                    assert_eq!(found, Linearizability::Holds { keys: 1 });
                });
            });
        }
    }
    group.finish();
}

/// Histories that the plain search can still judge, by both ways.
fn ways(criterion: &mut Criterion) {
    both_ways(criterion, Queue, 5);
    both_ways(criterion, List, 5);
    both_ways(criterion, Register, 10);
}

fn both_ways<M: Model>(criterion: &mut Criterion, model: M, clients: u32) {
    let history = Sample { clients, operations: 1_000, unknown: 0, keys: 0, distinct: true }.legal(&model, 7);
    let mut group = criterion.benchmark_group(format!("ways/{}", M::NAME));
    group.sample_size(10);
    group.bench_function("plain search", |bencher| {
        bencher.iter(|| {
            for part in parts(&model, black_box(&history)).expect("a history of this model") {
                assert!(matches!(search(&model, &part.calls, &mut Limits::default()), Found::Order(_)));
            }
        });
    });
    group.bench_function("own way", |bencher| {
        bencher.iter(|| {
            let found = check(&model, black_box(&history), Limits::default()).expect("a history of this model");
            assert_eq!(found, Linearizability::Holds { keys: 1 });
        });
    });
    group.finish();
}

criterion_group!(judging, benches, ways);
criterion_main!(judging);
