#!/usr/bin/env python3
"""Finds published bugs again: installs the faulty and the mended version of each, and sweeps both."""

import argparse
import json
import os
import re
import resource
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import bugs
from bugs import GALLERY, Bug, Failure, Version

FAULTLAB = os.path.abspath(shutil.which(os.environ.get("FAULTLAB", "faultlab")) or "faultlab")
# Exit statuses of faultlab.
PASSED = 0
VIOLATED = 1
UNKNOWN = 4
# The mended version gets this many times the seeds that the faulty one has needed, and never just a few.
CONTROL_FACTOR = 5
FEWEST_CONTROL_SEEDS = 20
GUIDED = "--set=config.guided=true"


def faultlab(folder: Path, version: Version, arguments: list[str], statuses: tuple[int, ...]) -> str:
    """Runs a command in a version's folder, and returns its standard output."""
    command = [FAULTLAB, *arguments, *(f"--set={setting}" for setting in version.set)]
    done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode not in statuses:
        raise Failure(f"in {folder}, `{shlex.join(command)}` ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def sweep(folder: Path, version: Version, seeds: int, first: int = 0) -> dict[str, Any]:
    """Sweeps until the first failure, and returns the summary."""
    arguments = ["sweep", "scenario.toml", "--guided", f"--from={first}", f"--seeds={seeds}", "--fail-fast", "--json"]
    return dict(json.loads(faultlab(folder, version, arguments, (PASSED, VIOLATED, UNKNOWN))))


def cpu_seconds() -> float:
    """What all programs that this one has started and waited for have used."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def show_cause(bug: Bug, folder: Path, file: str) -> None:
    """Runs a shrunk failure, which expects its violation, and looks for the reported cause in what it leaves."""
    out = Path("out", Path(file).stem)
    shutil.rmtree(folder / out, ignore_errors=True)
    settings = [f"--set={setting}" for setting in bug.verbose]
    faultlab(folder, bug.faulty, ["run", file, f"--out={out}", *settings], (PASSED,))
    results = next((folder / out / "process").iterdir())
    texts = [(results / name).read_text(errors="replace") for name in ("nodes.log", "trace.jsonl")]
    if not any(re.search(bug.evidence, text) for text in texts):
        raise Failure(f"the run in {results} has no `{bug.evidence}`, so this failure may have another cause")
    print(f"  its run has the sign of the reported cause: {results / 'report.html'}")


def find(bug: Bug, folder: Path, most_seeds: int) -> int:
    """Sweeps the faulty version, and shrinks its failure to found.toml. Returns how many seeds that took."""
    begun = cpu_seconds()
    summary = sweep(folder, bug.faulty, most_seeds)
    took = f"{summary['seeds']} seeds and {cpu_seconds() - begun:.1f} s of CPU"
    if not (first := summary["properties"].get(bug.violates, {}).get("first")):
        raise Failure(f"{bug.faulty.version} has not violated {bug.violates} in {took}: see {folder / 'out'}")
    print(f"  {bug.faulty.version} violates {bug.violates} after {took}: {first['seen']}", flush=True)
    shrink = ["shrink", "scenario.toml", GUIDED, "--seed", str(first["seed"]), "--out", "found.toml"]
    faultlab(folder, bug.faulty, shrink, (PASSED,))
    print(f"  faults after shrinking: {(folder / 'found.toml').read_text().count('[[fault]]')}")
    show_cause(bug, folder, "found.toml")
    return int(summary["seeds"])


def control(bug: Bug, folder: Path, wanted: int) -> None:
    """Sweeps the mended version until `wanted` seeds have passed. Faults may leave a run too little time for a verdict."""
    name = "the control" if bug.mended.set else bug.mended.version
    seeds = passed = 0
    while passed < wanted:
        summary = sweep(folder, bug.mended, max(wanted - passed, FEWEST_CONTROL_SEEDS), first=seeds)
        if summary["failed"] or summary["unknown"] == summary["seeds"]:
            raise Failure(f"{name} does not pass: see {folder / 'out'}")
        seeds += summary["seeds"]
        passed += summary["seeds"] - summary["unknown"]
    print(f"  {name} passes {passed} seeds and fails none; without a verdict: {seeds - passed}")


def check(bug: Bug, arguments: argparse.Namespace) -> None:
    faulty = bugs.install(bug, bug.faulty, arguments.out)
    if arguments.replay:
        show_cause(bug, faulty, "shrunk.toml")
        return
    mended = bugs.install(bug, bug.mended, arguments.out)
    seeds = find(bug, faulty, arguments.seeds)
    if arguments.record:
        shutil.copy(faulty / "found.toml", GALLERY / bug.name / "shrunk.toml")
    control(bug, mended, CONTROL_FACTOR * seeds)


def succeeds(name: str, work: Callable[[Bug], None]) -> bool:
    try:
        bug = bugs.read(name)
        print(f"{name}: {bug.report}", flush=True)
        work(bug)
    except (Failure, OSError) as failure:
        print(f"  FAIL: {failure}", flush=True)
        return False
    return True


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bug", nargs="*", help="a folder of gallery/; default: all")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--replay", action="store_true", help="only run the stored shrunk.toml with the faulty version")
    mode.add_argument("--record", action="store_true", help="store what is found as the bug's shrunk.toml")
    parser.add_argument("--seeds", type=int, default=1000, help="give up after this many seeds; default: 1000")
    parser.add_argument("--out", type=Path, default=GALLERY.parent / "out" / "gallery", help="for versions and results")
    arguments = parser.parse_args()
    arguments.out = arguments.out.resolve()
    if unknown := [name for name in arguments.bug if name not in bugs.names()]:
        parser.error(f"there is no bug {unknown[0]}: choose among {', '.join(bugs.names())}")
    if not os.path.isfile(FAULTLAB):
        parser.error("faultlab is not in PATH: install it, or name it in FAULTLAB")
    possible = [name for name in bugs.names() if not arguments.replay or (GALLERY / name / "shrunk.toml").exists()]
    results = [succeeds(name, lambda bug: check(bug, arguments)) for name in arguments.bug or possible]
    print(f"gallery: {results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
