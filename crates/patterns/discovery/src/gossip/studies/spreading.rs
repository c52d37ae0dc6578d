//! Epidemics: how many rounds a rumour needs, and how many members it misses.

use super::{idle, members, started};
use crate::gossip::message::{Change, Command};
use crate::gossip::{Config, Dissemination, running};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const WAYS: [(&str, Dissemination); 3] =
    [("push", Dissemination::Push), ("pull", Dissemination::Pull), ("push-pull", Dissemination::PushPull)];

/// One member changes its tag. Returns after how many rounds the rumour stopped spreading, and how many members it missed.
fn spread(config: &Config, seed: u64) -> (u64, u64) {
    let config = Config { lockstep: true, retransmit_mult: 1_000, ..*config };
    let (source, operator) = (NodeId(0), NodeId(config.nodes()));
    let mut world = started(&config, seed);
    world.request(operator, Command { member: source, change: Change::Tag(1) });
    world.run_for(config.gossip_interval / 2);
    let mut rounds = 0;
    loop {
        world.run_for(config.gossip_interval);
        rounds += 1;
        let mut members = config.ids().filter_map(|node| running(&world, node));
        let missed = members.clone().filter(|member| member.view().get(source).tag == 0).count();
        if missed == 0 || world.end().is_some() || members.all(|member| member.backlog() == 0) {
            return (rounds, missed as u64);
        }
    }
}

pub(super) const ROUNDS: Model = Model::new(
    "gossip-rounds",
    "How many rounds a rumour needs to reach all members",
    |values| WAYS.iter().map(|(name, way)| expected_rounds(name, *way, values)).collect(),
    |values, case, seed| {
        let config = Config { dissemination: WAYS[case].1, fanout: values.count("fanout"), ..idle(values) };
        vec![ratio(spread(&config, seed).0, 1)]
    },
)
.with_source(
    "Pushing to one member in each round takes log2 n + ln n + 1.18 rounds in a large cluster. The other cases have no such formula. \
     They are compared with the random phone call model, simulated without members and messages",
    "All members gossip at the same moments and never drop the rumour. Probes do not carry it",
)
.with_parameters(&[members(100, 20, 10_000), Parameter::count("fanout", "How many members each one contacts in a round", 1, 1, 10)])
.with_trials(400);

fn expected_rounds(name: &str, way: Dissemination, values: &Values) -> Prediction {
    let (members, fanout) = (values.count("members"), values.count("fanout"));
    let case = Prediction::new(name, Measurement::Count);
    if way == Dissemination::Push && fanout == 1 && members >= 100 {
        return case.mean(libm::log2(members.into()) + libm::log(members.into()) + 1.18, 0.02, By::Formula);
    }
    let (mut rng, trials) = (Stream::new(0, Domain::Plan, 0), (50_000 / members).max(100));
    let rounds: u32 = (0..trials).map(|_| phone_calls(members as usize, fanout as usize, way, &mut rng)).sum();
    case.mean(f64::from(rounds) / f64::from(trials), 0.03, By::Simulation)
}

/// The rounds of one epidemic in the random phone call model.
fn phone_calls(members: usize, fanout: usize, way: Dissemination, rng: &mut Stream) -> u32 {
    let mut knows: Vec<bool> = (0..members).map(|member| member == 0).collect();
    let (mut rounds, mut called) = (0, Vec::new());
    while knows.contains(&false) {
        let knew = knows.clone();
        for caller in 0..members {
            called.clear();
            while called.len() < fanout {
                let callee = rng.below(members as u64) as usize;
                if callee != caller && !called.contains(&callee) {
                    called.push(callee);
                    knows[callee] |= knew[caller] && way != Dissemination::Pull;
                    knows[caller] |= knew[callee] && way != Dissemination::Push;
                }
            }
        }
        rounds += 1;
    }
    rounds
}

pub(super) const RESIDUE: Model = Model::new(
    "gossip-residue",
    "The share of members that a rumour never reaches if members lose interest in it",
    |values| {
        let odds = values.float("lose_interest");
        let residue = (0..100).fold(0.0, |share, _| libm::exp(-(odds + 1.0) * (1.0 - share)));
        vec![Prediction::new(format!("1 in {odds} loses interest"), Measurement::Happens).mean(residue, 0.05, By::Formula)]
    },
    |values, _, seed| {
        let config = Config { fanout: 1, lose_interest: Some(values.count("lose_interest")), ..idle(values) };
        vec![ratio(spread(&config, seed).1, config.members.into())]
    },
)
.with_source(
    "Demers and others, Epidemic algorithms for replicated database maintenance (1987). A member that meets one that knows the rumour \
     drops it with a chance of 1/k. The share s that never hears it solves s = exp(-(k + 1)(1 - s))",
    "Members push to one member in each round. No exchange of whole views repairs the gap",
)
.with_parameters(&[members(500, 200, 10_000), Parameter::count("lose_interest", "The k of the formula", 1, 1, 5)])
.with_trials(100);
