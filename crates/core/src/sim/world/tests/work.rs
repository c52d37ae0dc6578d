//! Work beside other work: timers that a slow machine makes longer, and that no clock can change.

use super::{at, millis};
use crate::actor::{Actor, Context, Protocol};
use crate::engine::Factor;
use crate::engine::{Drift, NodeId, Time};
use crate::sim::fault::{Action, Fault, Targets};
use crate::sim::node_fault::{NodeFault, Slowness};
use crate::sim::{Cluster, Setup, World};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Nothing;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    /// A worker is done.
    Done(u8),
    /// The time is up.
    Late,
}

impl Protocol for Nothing {
    type Timer = Timer;
    type Op = ();
    type Ret = ();
    type Disk = ();

    fn is_work(timer: &Timer) -> bool {
        matches!(timer, Timer::Done(_))
    }
}

/// Two workers that take 10 ms and 20 ms again and again, and a timeout of 30 ms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Workers {
    fired: Vec<Timer>,
}

impl Workers {
    fn begin(timer: Timer, ctx: &mut Context<Nothing>) {
        let takes = match timer {
            Timer::Done(worker) => millis(10 * u64::from(worker)),
            Timer::Late => millis(30),
        };
        ctx.arm(timer, takes);
    }
}

impl Actor<Nothing> for Workers {
    fn on_start(&mut self, ctx: &mut Context<Nothing>) {
        [Timer::Done(1), Timer::Done(2), Timer::Late].into_iter().for_each(|timer| Self::begin(timer, ctx));
    }

    fn on_message(&mut self, _: NodeId, _: Nothing, _: &mut Context<Nothing>) {}

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Nothing>) {
        self.fired.push(timer);
        Self::begin(timer, ctx);
    }
}

/// How often each timer has fired after 120 ms, if this is wrong with the machine from 55 ms to 95 ms.
fn fired(node_fault: Option<NodeFault>) -> [usize; 3] {
    let mut cluster = Cluster::new();
    let node = cluster.server("shop", Workers::default());
    let mut setup = Setup::new(cluster, 1, millis(121));
    let fault = |node_fault| Fault {
        at: at(55),
        lasts: Some(millis(40)),
        action: Action::Node(Targets::Named(vec!["shop".into()]), node_fault),
    };
    setup.faults = node_fault.map(fault).into_iter().collect();
    let mut world = World::new(setup);
    while world.step().is_some() {}
    assert_eq!(world.now(), Time::ZERO + millis(121));
    let fired = &world.actor::<Workers>(node).unwrap().fired;
    [Timer::Done(1), Timer::Done(2), Timer::Late].map(|timer| fired.iter().filter(|one| **one == timer).count())
}

#[test]
fn a_slow_machine_takes_longer_for_the_work_that_begins_meanwhile() {
    assert_eq!(fired(None), [12, 6, 4]);
    // The first worker is done at 60 ms, then at 90 ms and at 120 ms; the second at 60 ms, and then at 120 ms.
    let slow = NodeFault::Slow(Slowness { work: Factor::whole(3), disk: Factor::whole(1) });
    assert_eq!(fired(Some(slow)), [8, 4, 4], "a timeout does not wait for the machine");
}

#[test]
fn a_clock_that_runs_wrong_changes_timeouts_and_no_work() {
    // From 55 ms to 95 ms the clock counts 80 ms.
    assert_eq!(fired(Some(NodeFault::ClockDrift(Drift::from_ppm(1_000_000)))), [12, 6, 5]);
}
