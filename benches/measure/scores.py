"""What sweeps find: planted bugs, mutants and false alarms. These are counts, which are the same on every machine."""

import functools
import json
import re
import shlex
from typing import Any

from commands import ROOT, Rows, faultlab, rows_of, run

Bug = dict[str, Any]


@functools.cache
def bugs_of(pattern: str) -> list[Bug]:
    """The command fails if the correct version raises an alarm."""
    ran = faultlab(f"bugs {pattern} --seeds 1000 --shrink --json --scenarios {shlex.quote(str(ROOT / 'scenarios'))}")
    return [row for row in json.loads(ran.output)["rows"] if row["bug"]]


def share(bug: Bug) -> str:
    return f"{bug['found']} / {bug['seeds']:,}"


def size(scenario: dict[str, int] | None) -> str:
    return f"{scenario['faults']:,} + {scenario['operations']:,}" if scenario else "–"


def number(count: int | None) -> str:
    return "–" if count is None else f"{count:,}"


def patterns() -> Rows:
    for pattern in json.loads(faultlab("list --json").output)["patterns"]:
        if pattern["name"] == "process":
            continue
        bugs = bugs_of(pattern["name"])
        found = [bug for bug in bugs if bug["found"]]
        small = [bug for bug in found if bug["shrunk"] and sum(bug["shrunk"].values()) <= 10]
        rarest = min(bugs, key=lambda bug: bug["share"])
        yield [
            f"`{pattern['name']}`",
            f"{len(found)} / {len(bugs)}",
            number(max(bug["first_seed"] + 1 for bug in bugs) if found == bugs else None),
            f"`{rarest['bug']}`",
            share(rarest),
            f"{len(small)} / {len(found)}",
        ]


def raft() -> Rows:
    for bug in bugs_of("raft"):
        shrinking = [size(bug["shrunk"]), size(bug["by_hand"]), number(bug["shrunk_runs"])]
        yield [f"`{bug['bug']}`", share(bug), number(bug["expected_events"]), *shrinking]


def mutants() -> Rows:
    command = "cargo run --release --example mutants --"
    run(f"{command} --seeds 30 --again", ROOT / "benches/mutants")
    yield from rows_of(run(f"{command} --report", ROOT / "benches/mutants").output)


def drawn_files() -> Rows:
    ran = run("cargo bench --profile release --locked --bench false_alarms -- 13000 228 10", ROOT, codes=(0, 1))
    files, alarms, runs, _, undecided, explained = re.findall(r"\d+", ran.output.splitlines()[-1])
    yield [number(int(count)) for count in (files, runs, explained, undecided, alarms)]
