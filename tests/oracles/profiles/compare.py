#!/usr/bin/env python3
"""Runs real libraries and Faultlab's models of them under the same faults, and compares them."""

import argparse
import os
import subprocess
import sys
import tempfile
from functools import cache
from math import sqrt
from pathlib import Path
from statistics import mean

from events import Run, read
from rows import ROWS, Row

HERE = Path(__file__).resolve().parent
# Real runs cost more, so only scenarios in which chance matters get many seeds.
REAL_SEEDS = {"etcd": 3, "go-zero": 4, "grpc": 2, "memberlist": 10, "raft": 10}
MODEL_SEEDS = 20
# The scenarios only measure, so a run may have any verdict.
VERDICTS = (0, 1, 4)


@cache
def simulate(side: str, scenario: str, seed: int) -> dict[str, Run]:
    """Runs a scenario, and returns its runs by variant. The plain one has the name ""."""
    with tempfile.TemporaryDirectory() as out:
        command = [os.environ.get("FAULTLAB", "faultlab"), "run", f"{HERE / side / scenario}.toml"]
        command += ["--seed", str(seed), "--set", "network.latency=200us..1ms"]
        if side == "real":
            # Otherwise a run would go on until its endless client has ended.
            command += ["--set", "config.test.load_only=true"]
        command += ["--out", out, "--no-page", "--quiet"]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        if result.returncode not in VERDICTS:
            sys.exit(f"{' '.join(command)}\n{result.stdout}{result.stderr}")
        (folder,) = Path(out).glob("*/*")
        return {"": read(folder)} | {path.name: read(path) for path in folder.glob("variants/*")}


def samples(row: Row, side: str, more: int) -> list[float]:
    scenario, _, variant = row.run.partition("/")
    seeds = more * (REAL_SEEDS.get(scenario, 1) if side == "real" else MODEL_SEEDS)
    values = []
    for seed in range(1, seeds + 1):
        try:
            values += row.measure(simulate(side, scenario, seed)[variant])
        except LookupError as error:
            sys.exit(f"{side}/{row.run}, seed {seed}, {row.what}: {error}")
    return values


def compare(subject: str, row: Row, more: int) -> bool:
    """Prints a row of the table, and returns whether both sides agree."""
    real = samples(row, "real", more)
    model = samples(row, "model", more)
    standard_error = row.tolerance.spread * sqrt(1 / len(real) + 1 / len(model))
    allowed = row.tolerance.tick + 3 * standard_error
    agrees = abs(mean(real) - mean(model)) <= allowed
    verdict = "agrees" if agrees else "**differs**"
    cells = [subject, row.what, f"{mean(real):.4g}", f"{mean(model):.4g}"]
    cells += [f"{round(allowed, 2):g}: {row.tolerance.reason}", verdict]
    print(f"| {' | '.join(cells)} |", flush=True)
    return agrees


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("subjects", nargs="*", help=f"of {', '.join(ROWS)}; default: all")
    parser.add_argument("--more", type=int, default=1, help="run so many times as many seeds")
    options = parser.parse_args()
    if options.more < 1:
        parser.error("--more must be at least 1")
    if unknown := set(options.subjects) - set(ROWS):
        parser.error(f"no such subject: {', '.join(sorted(unknown))}")

    subprocess.run(["go", "build", "-o", "bin/", "."], cwd=HERE, check=True)
    print("| subject | what is measured | real | model | tolerance | verdict |")
    print("|---|---|--:|--:|---|---|")
    subjects = options.subjects or ROWS
    results = [compare(name, row, options.more) for name in subjects for row in ROWS[name]]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
