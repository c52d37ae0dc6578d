//! How fast TCC, sagas and outboxes are.
//!
//! `cargo bench --bench sagas`. An element is a transaction that has ended; a run is 5,000 of them between five banks, with every
//! property on. `two` transfers between two banks, as most are; `five` has a step at each of the five.

use criterion::{BatchSize, Criterion, Throughput, criterion_group, criterion_main};
use faultlab::prelude::*;
use faultlab_check::{Judge, Monitor};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::sim::{Setup, World, workload};
use faultlab_scenario::{Pace, Pattern};
use faultlab_transactions::business::{Business, Traffic};
use faultlab_transactions::{outbox, saga, tcc};
use std::hint::black_box;

const TRANSACTIONS: u64 = 5_000;
const CLIENTS: u32 = 64;

/// Five banks, applications that ask one transaction after the other, fast links and disks.
fn world<P: Pattern>(config: &P::Config, load: &P::Load) -> World<P::Protocol> {
    assert!(P::problems(config, load).is_empty(), "the settings are sound");
    let mut setup = Setup::new(P::cluster(config, load), 7, Span::from_secs(100_000));
    let (workload, pace) = P::load(config, load);
    setup.load = Some(workload::Load { workload, pace, from: Time::ZERO, until: Time::MAX });
    setup.network.latency = Distribution::Uniform(SpanRange::new(Span::from_millis(1), Span::from_millis(3)));
    setup.sync = Distribution::Constant(Span::from_micros(500));
    World::new(setup)
}

/// Runs until so many transactions have been answered.
fn run<M: Protocol>(mut world: World<M>, monitors: Vec<Box<dyn Monitor<M>>>) -> u64 {
    let mut judge = Judge::new(monitors);
    while world.stats().ok < TRANSACTIONS {
        let step = world.step().expect("the load never ends");
        let broken = judge.step(&world, step.record);
        assert!(broken.is_empty(), "{broken:?}");
    }
    world.stats().events
}

fn measure<P: Pattern>(criterion: &mut Criterion, name: &str, config: &P::Config, load: &P::Load) {
    let mut group = criterion.benchmark_group(P::NAME);
    group.throughput(Throughput::Elements(TRANSACTIONS)).sample_size(10);
    let each = |world| black_box(run(world, P::monitors(config, load)));
    group
        .bench_function(name, |bencher| bencher.iter_batched(|| world::<P>(config, load), each, BatchSize::LargeInput));
    group.finish();
}

fn all(criterion: &mut Criterion) {
    let business = Business { banks: 5, accounts: 1_000, balance: 1_000_000, ..Business::default() };
    for (name, spread) in [("two", 2), ("five", 5)] {
        let deals = Traffic { spread, ..Traffic::default() };
        let pace = Pace::closed(Span::ZERO);
        let config = tcc::Config { business: business.clone(), ..tcc::Config::default() };
        let load = tcc::Load { clients: CLIENTS, deals: deals.clone(), pace: pace.clone() };
        measure::<tcc::Tcc>(criterion, name, &config, &load);
        let config = saga::Config { business: business.clone(), ..saga::Config::default() };
        let load = saga::Load { clients: CLIENTS, deals: deals.clone(), pace: pace.clone() };
        measure::<saga::Saga>(criterion, name, &config, &load);
        let config = outbox::Config { business: business.clone(), ..outbox::Config::default() };
        let load = outbox::Load { clients: CLIENTS, deals, pace };
        measure::<outbox::Outbox>(criterion, name, &config, &load);
    }
}

criterion_group!(benches, all);
criterion_main!(benches);
