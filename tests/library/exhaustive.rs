//! The model checker against the simulator, against itself without reductions, and on protocols whose faults are known.
//! The published numbers of states are tests of `examples/model_checking`.

use faultlab::prelude::*;
use faultlab::testing::{Exhaustive, invariant};
use faultlab_check::exhaustive::{Coverage, Ending};
use faultlab_check::{Findings, Memory, Property, Verdict};
use faultlab_core::engine::digest::Digest;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Msg(u8);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Disk(Vec<u8>);

impl Durable for Disk {
    type Write = u8;

    fn apply(&mut self, write: &u8) {
        self.0.push(*write);
    }
}

protocol!(Msg { Disk = Disk });

const NODES: [NodeId; 3] = [NodeId(0), NodeId(1), NodeId(2)];
const SOON: Span = Span::from_millis(5);

/// What the three nodes do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Program {
    /// Each reacts twice, in a way that follows from this number.
    Random(u64),
    /// n1 sends 1 and 2 to n2, which keeps what it gets.
    Pair,
    /// The same, but n2 keeps only whether it has had exactly one message, and which.
    Forgetful,
    /// n1 writes 1 and 2 when its timer fires, and keeps what it finds at a restart.
    Writer,
    /// n1 keeps a number below this one.
    Chooser(u64),
    /// n1 waits for an answer of n2.
    Asker { repeats: bool, answers_again: bool },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Runner(Program, Vec<u8>);

impl Runner {
    fn react(&mut self, seed: u64, input: u8, ctx: &mut Context<Msg>) {
        let dice = Digest::of(&(seed, ctx.id(), &self.1, input)).to_le_bytes();
        if self.1.len() == 2 || dice[0] < 50 {
            return;
        }
        self.1.push(dice[1] % 2 + ctx.choose(1 + u64::from(dice[2] < 40)) as u8);
        for die in &dice[3..6] {
            match die % 5 {
                0 => ctx.write(input),
                1 => ctx.arm((), SOON),
                _ => ctx.send(NODES[usize::from(die % 3)], Msg(die % 2)),
            }
        }
    }
}

impl Actor<Msg> for Runner {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        match self.0 {
            _ if ctx.id() != NODES[0] => {}
            Program::Pair | Program::Forgetful => (1..=2).for_each(|number| ctx.send(NODES[1], Msg(number))),
            Program::Chooser(n) => self.1.push(ctx.choose(n) as u8),
            Program::Writer if !ctx.disk().0.is_empty() => self.1.clone_from(&ctx.disk().0),
            _ => ctx.arm((), SOON),
        }
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        match self.0 {
            Program::Random(seed) => self.react(seed, 2, ctx),
            Program::Asker { repeats, .. } if self.1.is_empty() => {
                ctx.send(NODES[1], Msg(0));
                if repeats {
                    ctx.arm((), SOON);
                }
            }
            Program::Writer => (1..=2).for_each(|number| ctx.write(number)),
            _ => {}
        }
    }

    fn on_message(&mut self, from: NodeId, Msg(number): Msg, ctx: &mut Context<Msg>) {
        match self.0 {
            Program::Random(seed) => self.react(seed, number, ctx),
            Program::Asker { answers_again, .. } => {
                if from == NODES[0] && (answers_again || self.1.is_empty()) {
                    ctx.send(from, Msg(1));
                }
                self.1 = vec![number];
            }
            Program::Forgetful if from == NODES[0] && !self.1.is_empty() => {
                self.1.clear();
                ctx.send(NODES[2], Msg(0));
            }
            _ => self.1.push(number),
        }
    }
}

fn kept(world: &World<Msg>) -> [Vec<u8>; 3] {
    NODES.map(|node| world.actor::<Runner>(node).unwrap().1.clone())
}

impl System for Program {
    type Protocol = Msg;
    const NAME: &'static str = "program";

    fn cluster(&self) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for name in ["n1", "n2", "n3"] {
            cluster.server(name, Runner(*self, Vec::new()));
        }
        cluster
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Msg>>> {
        Vec::new()
    }

    fn unsettled(world: &World<Msg>, _: &[NodeId]) -> Vec<(NodeId, String)> {
        kept(world)[0].is_empty().then(|| (NODES[0], "has no answer".into())).into_iter().collect()
    }
}

/// What the nodes keep in all the states of a search.
fn visited(program: Program, text: &str, how: fn(Exhaustive) -> Exhaustive) -> BTreeSet<[Vec<u8>; 3]> {
    let all = Arc::new(Mutex::new(BTreeSet::new()));
    let shared = all.clone();
    let collect = move || {
        let all = shared.clone();
        invariant("collects", "", move |world| {
            all.lock().unwrap().insert(kept(world));
            Ok(())
        })
    };
    how(Test::system(program).scenario(text).also(collect).exhaustive()).check();
    all.lock().unwrap().clone()
}

/// All that one node keeps, as text.
fn of_node(node: usize, program: Program, text: &str) -> String {
    let digits = |kept: [Vec<u8>; 3]| kept[node].iter().map(u8::to_string).collect::<String>();
    let all: BTreeSet<_> = visited(program, text, |test| test).into_iter().map(digits).collect();
    Vec::from_iter(all).join(" ").trim().to_owned()
}

#[test]
fn a_search_visits_all_that_simulated_runs_do() {
    let text = "network = { loss = 0.1, duplicate = 0.3 }\ncheck = { timers = 'any', duplicates = 'any' }";
    let mut states = 0;
    for program in (0..20).map(Program::Random) {
        let all = visited(program, text, |test| test);
        states += all.len();
        for seed in 0..20 {
            let mut world = Test::system(program).scenario(text).world(seed);
            assert!(!world.run_until(|world| !all.contains(&kept(world))), "{program:?} under seed {seed}");
        }
    }
    assert!(states > 200, "the programs do too little: {states}");
}

#[test]
#[ignore = "long"]
fn reductions_and_strategies_change_nothing_that_nodes_reach() {
    let bounds = [
        "check = { timers = 2, duplicates = 1 }",
        "check = { timers = 3, late_messages = false }",
        "check = { crashes = 1, messages = 1 }",
        "check = { timers = 2, messages = 2, syncs = 'any-time', clocks = 'stopped' }",
        "network.fifo = true\ncheck = { timers = 2, losses = 1, duplicates = 1 }",
    ];
    for (program, text) in (0..30).map(Program::Random).zip(bounds.iter().cycle()) {
        let all = visited(program, text, Exhaustive::unreduced);
        assert_eq!(all, visited(program, text, |test| test), "{program:?} {text}");
        assert_eq!(all, visited(program, text, Exhaustive::depth_first), "{program:?} {text}");
    }
}

#[test]
fn the_network_does_what_its_bounds_allow() {
    let received = |text| of_node(1, Program::Pair, text);
    assert_eq!(received(""), "1 12 2 21");
    assert_eq!(received("check.messages = 1"), "2");
    assert_eq!(received("network.fifo = true"), "1 12");
    assert_eq!(received("network.fifo = true\ncheck.losses = 1"), "1 12 2");
    assert_eq!(received("network.fifo = true\ncheck.duplicates = 1"), "1 11 112 12 122");
}

#[test]
fn a_crash_keeps_what_the_disk_may_keep() {
    let found = |disk: &str| of_node(0, Program::Writer, &format!("check.crashes = 1\n{disk}"));
    assert_eq!(found(""), "12");
    assert_eq!(found("disk.on_crash = 'prefix'"), "1 12");
    assert_eq!(found("disk.on_crash = 'subset'"), "1 12 2");
    assert_eq!(found("disk.lying_sync = 'n1'"), "");
}

#[test]
fn every_choice_is_tried_or_the_report_says_that_it_was_not() {
    let left_out = |n| Test::system(Program::Chooser(n)).exhaustive().run().unwrap().explored.choices_left_out;
    assert_eq!(of_node(0, Program::Chooser(4), ""), "0 1 2 3");
    assert_eq!(of_node(0, Program::Chooser(9), "check.choices = 3"), "0 4 8");
    assert_eq!((left_out(8), left_out(9)), (false, true));
}

#[test]
fn a_panic_is_a_violation() {
    let found = Test::system(Program::Chooser(0)).exhaustive().must_break("no-panic");
    assert!(found.seen.contains("something to choose from"), "{}", found.seen);
}

/// Objects to a message at n3 if n2 had 2 first. By then no node knows that any more.
#[derive(Clone, Hash)]
struct Grudge {
    says_so: bool,
    saw_two: bool,
}

impl Monitor<Msg> for Grudge {
    fn claims(&self) -> Vec<Property> {
        vec![Property::always("grudge", "", "")]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        if self.says_so { Memory::of(self) } else { Memory::unknown() }
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let [_, second, third] = kept(world);
        self.saw_two |= second == [2];
        if self.saw_two && !third.is_empty() {
            findings.broken("grudge", "2 came first");
        }
    }
}

#[test]
fn the_memory_of_a_monitor_is_part_of_the_state_or_the_report_claims_less() {
    let test =
        |says_so, saw_two| Test::system(Program::Forgetful).also(move || Grudge { says_so, saw_two }).exhaustive();
    assert_eq!(test(true, false).must_break("grudge").steps.len(), 3);
    assert_eq!(test(false, true).must_break("grudge").steps.len(), 3);
    assert_eq!(test(false, false).run().unwrap().explored.properties[1].1, Coverage::EveryStep);
}

#[test]
fn a_node_waits_for_ever_only_in_a_fair_cycle_or_a_deadlock() {
    let test = |repeats, answers_again, losses: u8| {
        let text =
            format!("[check]\nliveness = true\ntimers = 'any'\nclocks = 'stopped'\nmessages = 2\nlosses = {losses}");
        Test::system(Program::Asker { repeats, answers_again }).scenario(&text).exhaustive()
    };
    test(true, true, 2).check();
    // Its cycles leave the answer in flight for ever, which is not fair.
    test(true, false, 0).check();
    let deadlock = test(false, true, 1).must_break("no-node-waits-for-ever");
    assert_eq!((deadlock.steps.len(), deadlock.repeats_after), (2, Some(2)));
    let cycle = test(true, false, 1).must_break("no-node-waits-for-ever");
    assert_eq!((cycle.steps.len(), cycle.repeats_after), (5, Some(3)));
    assert_eq!(cycle.seen, "n1 has no answer, and the last 2 events repeat for ever");
}

#[test]
fn a_fair_run_does_without_a_timer_that_is_turned_off() {
    let text = "check = { liveness = true, timers = 'any', timer = { n1 = 0 }, clocks = 'stopped' }";
    let test = Test::system(Program::Asker { repeats: true, answers_again: true }).scenario(text).exhaustive();
    assert_eq!(test.must_break("no-node-waits-for-ever").repeats_after, Some(0));
}

#[test]
fn servers_that_are_not_alike_are_refused() {
    let refused = Test::system(Program::Pair).scenario("check.alike = ['n2', 'n3']").exhaustive().run().unwrap_err();
    assert!(refused.to_string().contains("n1 acts differently"), "{refused}");
}

#[test]
fn a_search_that_gives_up_does_not_pass() {
    let report = Test::system(Program::Pair).exhaustive().states(1).run().unwrap();
    assert_eq!((report.verdict, report.explored.ending), (Verdict::Unknown, Ending::Stopped));
}

#[test]
fn a_test_that_fails_keeps_its_counterexample_for_tests_with_seeds() {
    let folder = tempfile::tempdir().unwrap();
    let test =
        Test::system(Program::Forgetful).also(|| Grudge { says_so: true, saw_two: false }).regressions(folder.path());
    let failed = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| test.clone().exhaustive().check()));
    let said = failed.unwrap_err().downcast::<String>().unwrap();
    assert!(said.contains("1  n2 receives from n1: Msg(2)") && said.contains("2 came first"), "{said}");
    assert!(test.run().unwrap_err().to_string().contains("found before"));
}
