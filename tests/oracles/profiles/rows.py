"""What is measured, and how far the two sides may differ.

Each measure reads the same events from a real run and from a run of the model. Each tolerance
follows from the mechanism, so do not change one to make a row agree.
"""

from collections.abc import Callable
from dataclasses import dataclass

from events import Run

Measure = Callable[[Run], list[float]]


@dataclass(frozen=True)
class Tolerance:
    """The two means may differ by `tick` and three standard errors."""

    tick: float  # what timers and latency may add
    spread: float  # the standard deviation of one sample, as the mechanism suggests
    reason: str


@dataclass(frozen=True)
class Row:
    run: str  # a scenario, or scenario/variant
    what: str
    measure: Measure
    tolerance: Tolerance


def count(what: str, node: str = "", start: float = 0, end: float = 1e9) -> Measure:
    return lambda run: [sum(start <= time < end for time in run.times(what, node))]


def first(what: str, node: str = "", after: float = 0) -> Measure:
    return lambda run: [run.first(what, node, after) - after]


def gap(what: str, number: int, after: float = 0) -> Measure:
    def measure(run: Run) -> list[float]:
        times = [time for time in run.times(what) if time >= after]
        return [times[number] - times[number - 1]]

    return measure


def expiry(*holders: int) -> Measure:
    return lambda run: [run.first(f"gone i{holder}") - 12 for holder in holders]


def expiry_after_renewal(run: Run) -> list[float]:
    holders = [f"i{number}" for number in range(1, 9)]
    return [run.first(f"gone {name}") - run.times("renewed", name)[-1] for name in holders]


def renewal_gap(run: Run) -> list[float]:
    times = run.times("renewed", "i1")
    return [times[-1] - times[-2]]


def expiry_after_election(run: Run) -> list[float]:
    return [run.first("gone i1") - run.first("leader", after=10)]


EXACT = Tolerance(0, 0, "nothing is random")
TRIP = Tolerance(0.05, 0, "a few messages and timers")
ONE_CALL = Tolerance(1, 0, "a call may fall on either side of a moment")
# The standard deviation of a uniform time is 0.29 times its range.
RENEWAL_PHASE = Tolerance(0.05, 1.0, "the fault falls anywhere between two renewals")
SWEEP_PHASE = Tolerance(0.05, 0.15, "etcd looks for expired leases every 500 ms")
RETRANSMISSION = Tolerance(1.3, 0, "TCP adds the round trip to its first wait of 200 ms: up to 5 %")
COINS = Tolerance(1, 10, "each of up to 400 calls is dropped by chance")

ROWS = {
    "grpc-go": [
        Row("grpc", "requests to the second instance while the first works",
            count("request", "back2", end=2), EXACT),
        Row("grpc", "requests to the first instance after its return",
            count("request", "back1", start=4), EXACT),
        Row("grpc", "failed calls if an idle instance is killed",
            count("failed"), EXACT),
        Row("grpc/in-flight", "failed calls if a busy instance is killed (no retries)",
            count("failed"), ONE_CALL),
        Row("grpc/pause", "failed calls in a pause of 30 s (no timeout)", count("failed"), EXACT),
        Row("grpc/pause", "requests to the second instance in that pause",
            count("request", "back2"), EXACT),
        Row("grpc/outage", "first wait between tries to connect, s",
            gap("connect", 1, after=2.5), Tolerance(0.2, 0, "a jitter of 20 % of 1 s")),
        Row("grpc/outage", "fifth wait between tries to connect, s",
            gap("connect", 5, after=2.5), Tolerance(0.05, 0.76, "a jitter of 20 % of 6.6 s")),
        Row("grpc/partition", "from the start of a partition of 15 s to the next success, s",
            first("ok", after=2.5), RETRANSMISSION),
        Row("chain", "work two hops away ends by a deadline of 1 s, s",
            first("finished", "back"), TRIP),
        Row("chain/cancel", "it ends by a cancellation at 1 s, s",
            first("finished", "back"), TRIP),
        Row("chain/caller-killed", "it ends if its caller is killed at 1 s, s",
            first("finished", "back"), TRIP),
    ],
    "etcd": [
        Row("etcd", "from a holder's death until a watcher knows, s",
            expiry(1, 2, 3, 4), RENEWAL_PHASE),
        Row("etcd", "from a holder's pause until a watcher knows, s",
            expiry(5, 6, 7, 8), RENEWAL_PHASE),
        Row("etcd", "from the last renewal until a watcher knows, s",
            expiry_after_renewal, SWEEP_PHASE),
        Row("etcd", "between two renewals, s", renewal_gap, TRIP),
        Row("etcd/election", "from a new leader until a dead holder is gone, s",
            expiry_after_election, SWEEP_PHASE),
    ],
    "gobreaker": [
        Row("guards", "calls sent in a pause of 12 s", count("sent", start=2.025, end=14.025),
            ONE_CALL),
        Row("guards", "from its end to the first success, s", first("ok", after=14.025),
            Tolerance(0.15, 0, "each of three cooldowns ends between two calls")),
    ],
    "x/time/rate": [
        Row("guards/rate", "calls sent in the first second", count("sent", end=1), ONE_CALL),
        Row("guards/rate", "calls sent in 10 s", count("sent"), ONE_CALL),
    ],
    "go-zero": [
        Row("go-zero", "calls sent in a pause of 15 s", count("sent", start=10, end=25), COINS),
        Row("go-zero", "calls sent in the 15 s after it", count("sent", start=25),
            Tolerance(1, 40, "each early success lets more calls through")),
        Row("go-zero/errors", "calls sent in 30 s if half of them fail", count("sent", start=10),
            Tolerance(1, 60, "errors and drops are random, and each drop causes more")),
    ],
    "client-go": [
        Row("workqueue", "from the 1st try to the 2nd, s", gap("write", 1), TRIP),
        Row("workqueue", "from the 10th try to the 11th, s", gap("write", 10), TRIP),
        Row("workqueue", "from the 13th try to the 14th, s", gap("write", 13), TRIP),
    ],
    "memberlist": [
        Row("memberlist", "from a crash until the first member declares it, s",
            first("death", after=10),
            Tolerance(0.05, 0.8, "four members probe one of four each second")),
    ],
    "hashicorp/raft": [
        Row("raft", "from the leader's crash to a new leader, s",
            first("leader", after=8),
            Tolerance(0.1, 0.5, "a heartbeat; timeouts of 1 to 2 s, split votes")),
        Row("raft/stall", "elections while the leader's disk stalls for 7 s",
            count("leader", start=8), EXACT),
        Row("raft/stall", "operations that succeed after the first second of it",
            count("ok", start=9, end=15), EXACT),
        Row("raft/slow-disks", "elections while each sync takes 600 ms",
            count("leader", start=8), EXACT),
        Row("raft/snapshots", "elections while each snapshot takes 3 s",
            count("leader", start=8), EXACT),
    ],
}
