//! How fast the simulator is: actors over the full network model, trace off.
//!
//! `cargo bench --bench engine`. The book has the figures. Criterion prints
//! elements a second; an element is a handled event.

mod clusters;

use clusters::{Msg, gossip, heartbeats, ping_pong, run, service, uniform, world};
use criterion::{BatchSize, Criterion, Throughput, criterion_group, criterion_main};
use faultlab_core::sim::World;
use std::hint::black_box;

fn bench(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("engine");
    group.sample_size(10);
    let mut case = |name: &str, events: u64, build: &dyn Fn() -> World<Msg>| {
        group.throughput(Throughput::Elements(events));
        group.bench_function(name, |bencher| {
            bencher.iter_batched(build, |world| black_box(run(world)), BatchSize::PerIteration);
        });
    };
    case("ping-pong, 2 nodes", 1_000_000, &|| world(ping_pong(), uniform(1, 10), 1_000_000));
    case("gossip, 100 nodes, 1,000 in flight", 1_000_000, &|| world(gossip(100, 10), uniform(1, 100), 1_000_000));
    case("gossip, 10,000 nodes, 100,000 in flight", 2_000_000, &|| {
        world(gossip(10_000, 10), uniform(1, 100), 2_000_000)
    });
    case("election timers, 1,000 nodes", 1_000_000, &|| world(heartbeats(1_000), uniform(1, 10), 1_000_000));
    case("a service with 4 workers", 1_000_000, &|| world(service(4), uniform(1, 10), 1_000_000));
    case("a service with 1,000 workers", 1_000_000, &|| world(service(1_000), uniform(1, 10), 1_000_000));
    group.throughput(Throughput::Elements(1));
    group.bench_function("small simulation, 5 nodes, 200 deliveries, building included", |bencher| {
        bencher.iter(|| black_box(run(world(gossip(5, 1), uniform(1, 10), 205))));
    });
    group.finish();
}

criterion_group!(benches, bench);
criterion_main!(benches);
