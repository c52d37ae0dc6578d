//! How fast the replicated log is.
//!
//! `cargo bench --bench log`. An element is a record that is written, replicated, acknowledged and consumed: 3 brokers, 10 idempotent
//! producers and 2 consumers, with every property on. The producers are asked for 200,000 records a second, one or more at a time.

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_data::log;
use faultlab_scenario as scenario;
use faultlab_scenario::RunOptions;

fn text(records: u32) -> String {
    let rate = 200_000 / records;
    format!(
        r#"
title = "Busy"
pattern = "log"
duration = "3s"
[config]
brokers = 3
partitions = 3
linger = "5ms"
[workload]
clients = 10
records = {records}
pace = {{ rate = "{rate}/s" }}
[network]
latency = "1ms..2ms"
fifo = true
"#
    )
}

fn records(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("log");
    for records in [1, 10, 100] {
        let scenario = scenario::load(patterns::ALL, "busy", &text(records)).expect("it is sound");
        let run = || {
            let report = scenario.run(&RunOptions::default());
            assert_eq!(report.verdict, Verdict::Pass);
            report.stats.note(log::ACKNOWLEDGED.name)
        };
        group.throughput(Throughput::Elements(run())).sample_size(10);
        group.bench_function(format!("{records} per operation"), |bencher| bencher.iter(run));
    }
    group.finish();
}

criterion_group!(benches, records);
criterion_main!(benches);
