//! How fast a registry is.
//!
//! `cargo bench --bench registry`. An element is a simulated second: 50 instances that come and go, 20 clients that call about five
//! times a second each, every property on; three registries that share a log, three peers, or one.

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_scenario as scenario;
use faultlab_scenario::RunOptions;
use std::hint::black_box;

const SECONDS: u64 = 100;

fn text(registry: &str, registries: u32, discovery: &str) -> String {
    format!(
        r#"
title = "Busy"
pattern = "registry"
duration = "{SECONDS}s"
[config]
registry = "{registry}"
registries = {registries}
instances = 50
services = 5
lifetime = "30s..90s"
discovery = "{discovery}"
[workload]
clients = 20
[network]
latency = "1ms..5ms"
"#
    )
}

fn registry(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("registry");
    group.throughput(Throughput::Elements(SECONDS)).sample_size(20);
    for (name, registry, registries, discovery) in
        [("log", "raft", 3, "watch"), ("peers", "peers", 3, "poll"), ("single", "single", 1, "blocking")]
    {
        let scenario =
            scenario::load(patterns::ALL, name, &text(registry, registries, discovery)).expect("it is sound");
        group.bench_function(name, |bencher| {
            bencher.iter(|| {
                let report = scenario.run(&RunOptions::default());
                assert_eq!(report.verdict, Verdict::Pass);
                black_box(report.stats.events)
            });
        });
    }
    group.finish();
}

criterion_group!(benches, registry);
criterion_main!(benches);
