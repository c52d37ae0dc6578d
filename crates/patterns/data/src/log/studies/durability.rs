//! How many disks may be lost before an acknowledged record is.

use super::{acknowledged, lost, one_partition, setup};
use crate::log::{Config, Op};
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::sim::fault::{Action, Targets};
use faultlab_core::sim::node_fault::NodeFault;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const RECORDS: u32 = 10;

pub(super) const DURABILITY: Model = Model::new(
    "log-durability",
    "How many of ten acknowledged records are lost when in-sync replicas lose their disks",
    |values| {
        let case = |(wiped, eligible), lost: u32| {
            let how = if eligible { "" } else { ", no eligible leaders" };
            let name = format!("{wiped} of {} disks lost{how}", values.count("min_insync"));
            Prediction::new(name, Measurement::Count).mean(lost.into(), 0.0, By::Formula)
        };
        let [fewer, all, last] = cases(values);
        vec![case(fewer, 0), case(all, RECORDS), case(last, RECORDS).with_remark("The last replica standing returns empty and is elected")]
    },
    trial,
)
.with_source(
    "With acks = all, min.insync.replicas = m and clean elections, no acknowledged record is lost while at most m - 1 replicas lose their \
     data. KIP-966 shows that this needs eligible leader replicas",
    "The worst order: only m replicas are in sync, they stop one by one, and the last ones lose their disks and return first",
)
.with_parameters(&[Parameter::count("replicas", "The replication factor", 3, 1, 16), Parameter::count("min_insync", "How many replicas must be in sync", 2, 1, 16)])
.with_problem(|values| {
    (values.count("min_insync") > values.count("replicas")).then(|| ("`min_insync` is more than `replicas`".into(), "raise `replicas`".into()))
})
.with_trials(3);

/// How many disks are lost, and whether there are eligible leaders.
fn cases(values: &Values) -> [(u32, bool); 3] {
    let least = values.count("min_insync");
    [(least - 1, true), (least, true), (1, false)]
}

fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (brokers, least, (wiped, eligible_leaders)) =
        (values.count("replicas"), values.count("min_insync"), cases(values)[case]);
    let config = Config {
        brokers,
        replication_factor: Some(brokers),
        min_insync_replicas: least,
        eligible_leaders,
        ..one_partition()
    };
    let (mut world, pause) = (World::new(setup(&config, Span::from_millis(1), seed)), config.session_timeout.times(2));
    let (mut written, mut crashes) = (Vec::new(), Vec::new());
    world.run_for(pause);
    for broker in (0..brokers).rev() {
        if broker + 1 == least {
            for key in 0..RECORDS {
                world.request(config.producer(0), Op::Send { key, records: 1 });
            }
            let until = world.now() + pause;
            written = acknowledged(&mut world, until);
        }
        let who = Targets::Named(vec![world.info(NodeId(broker)).name.clone()]);
        crashes.push(
            world
                .inject(Action::Node(who, NodeFault::Crash { wipe: broker < wiped, restart_delay: Span::ZERO.into() })),
        );
        world.run_for(pause);
    }
    for crash in crashes.into_iter().rev() {
        world.clear(crash);
        world.run_for(pause);
    }
    lost(&world, &config, &written).map(|lost| ratio(lost, 1)).into_iter().collect()
}
