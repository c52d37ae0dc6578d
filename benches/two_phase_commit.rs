//! How fast transactions are simulated.
//!
//! `cargo bench --bench two_phase_commit`. An element is a transaction that is over for its client; a run is 10,000 of them, eight under
//! way at a time, at five banks whose disks take 100 µs, with every property checked or with none. In `pairs` each moves money
//! between two of the banks, in `all-five` between all of them.

use criterion::{BatchSize, Criterion, Throughput, criterion_group, criterion_main};
use faultlab::prelude::*;
use faultlab_check::Judge;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::sim::{Setup, World, workload};
use faultlab_scenario::{Pace, Pattern};
use faultlab_transactions::business::{Business, Traffic};
use faultlab_transactions::two_phase_commit::message::Msg;
use faultlab_transactions::two_phase_commit::{Config, Load, TwoPhaseCommit};
use std::hint::black_box;

const TRANSACTIONS: u64 = 10_000;

fn settings(spread: u32) -> (Config, Load) {
    let business = Business { banks: 5, accounts: 100, balance: 1_000_000, ..Business::default() };
    let deals = Traffic { spread, ..Traffic::default() };
    (Config { business, ..Config::default() }, Load { clients: 8, deals, pace: Pace::closed(Span::ZERO) })
}

fn world(spread: u32) -> World<Msg> {
    let (config, load) = settings(spread);
    let mut setup = Setup::new(TwoPhaseCommit::cluster(&config, &load), 7, Span::from_secs(1_000_000));
    let (workload, pace) = <TwoPhaseCommit as Pattern>::load(&config, &load);
    setup.load = Some(workload::Load { workload, pace, from: Time::ZERO, until: Time::MAX });
    setup.network.latency = Distribution::Uniform(SpanRange::new(Span::from_millis(1), Span::from_millis(3)));
    setup.sync = Distribution::Constant(Span::from_micros(100));
    World::new(setup)
}

/// Runs until so many transactions are over; returns how many events that took.
fn run(mut world: World<Msg>, spread: u32, judged: bool) -> u64 {
    let (config, load) = settings(spread);
    let mut judge: Judge<Msg> = Judge::new(if judged { TwoPhaseCommit::monitors(&config, &load) } else { Vec::new() });
    while world.stats().ok + world.stats().failed < TRANSACTIONS {
        let step = world.step().expect("the load never ends");
        let broken = judge.step(&world, step.record);
        assert!(broken.is_empty(), "{broken:?}");
    }
    world.stats().events
}

fn transactions(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("two_phase_commit");
    group.throughput(Throughput::Elements(TRANSACTIONS)).sample_size(20);
    for (name, spread) in [("pairs", 2), ("all-five", 5)] {
        for (how, judged) in [("judged", true), ("bare", false)] {
            let each = |world| black_box(run(world, spread, judged));
            group.bench_function(format!("{name}/{how}"), |bencher| {
                bencher.iter_batched(|| world(spread), each, BatchSize::LargeInput);
            });
        }
    }
    group.finish();
}

criterion_group!(benches, transactions);
criterion_main!(benches);
