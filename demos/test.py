#!/usr/bin/env python3
"""Tests the demos: their format, their unit tests, and the commands that their READMEs show.

A README's `console` blocks are the record of what its commands print. The full sweeps take too
long for each change, so without --record a mistake is looked for from its recorded seed on, and
the right version runs under a few seeds.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

DEMOS = Path(__file__).resolve().parent
FAULTLAB = os.path.abspath(shutil.which(os.environ.get("FAULTLAB", "faultlab")) or "faultlab")
# A command in a `console` block, and the lines that it prints.
EXAMPLE = re.compile(r"^\$ (.+)\n((?:(?!\$ |```).*\n)*)", re.MULTILINE)
# The parts of a sweep's report that a README shows, each with its continuation lines.
SHOWN = re.compile(r"^(?:[✓✗?] |PASS|FAIL|UNKNOWN).*\n(?: +.*\n)*", re.MULTILINE)
# Exit statuses of faultlab.
PASSED = 0
VIOLATED = 1
UNKNOWN = 4
QUICK_SEEDS = 3
RECORDED_SEEDS = 200
TIMEOUT_SECONDS = 3600


class Failure(Exception):
    """A demo does not do what its README says."""


def run(demo: Path, command: list[str], statuses: tuple[int, ...] = (0,)) -> str:
    """Runs a command in the demo's folder, and returns its standard output."""
    done = subprocess.run(
        command, cwd=demo, stdin=subprocess.DEVNULL, capture_output=True, text=True,
        timeout=TIMEOUT_SECONDS, check=False,
    )
    if done.returncode not in statuses:
        output = done.stdout + done.stderr
        raise Failure(f"`{shlex.join(command)}` ended with {done.returncode}:\n{output}")
    return done.stdout


def sweep(demo: Path, arguments: list[str], statuses: tuple[int, ...]) -> str:
    """Runs a sweep, and keeps none of its files."""
    with tempfile.TemporaryDirectory() as out:
        return run(demo, [FAULTLAB, "sweep", *arguments, "--yes", "--out", out], statuses)


def report_of(demo: Path, arguments: list[str]) -> str:
    """Runs a README's sweep, and returns the lines of its report that matter."""
    if "--fail-fast" in arguments:
        *findings, verdict = SHOWN.findall(sweep(demo, arguments, (VIOLATED,)))
        findings = [finding for finding in findings if finding.startswith("✗")]
    else:
        # If the right version fails, the other seeds would only delay the news.
        *findings, verdict = SHOWN.findall(sweep(demo, [*arguments, "--fail-fast"], (PASSED,)))
    return "".join(["...\n", *findings, "...\n", verdict])


def output_of(demo: Path, words: list[str]) -> str:
    """What the README should show below a command."""
    if words[:2] == ["faultlab", "sweep"]:
        return report_of(demo, words[2:])
    if words[0] == "faultlab":
        return run(demo, [FAULTLAB, *words[1:]])
    # The program is built already, and `go run` would link it again.
    return run(demo, shlex.split(shlex.join(words).replace("go run .", f"bin/{demo.name}")))


def find_again(demo: Path, scenario: str, shown: str) -> int:
    """Finds a mistake by the property that the README shows, and returns the seed."""
    recorded = re.search(r"^✗ ([\w-]+):.*?--seed\s+(\d+)", shown, re.MULTILINE | re.DOTALL)
    if not recorded:
        raise Failure(f"README.md shows no violation for {scenario}: use --record")
    name, seed = recorded.groups()
    # Another version of Go, or of a server, may need another seed.
    search = ["--from", seed, "--seeds", "50", "--fail-fast", "--jobs", "1", "--json"]
    properties = json.loads(sweep(demo, [scenario, *search], (VIOLATED,)))["properties"]
    if not properties.get(name, {}).get("broken"):
        raise Failure(f"{scenario} violates {', '.join(properties)}, and not {name}")
    found: int = properties[name]["first"]["seed"]
    if found != int(seed):
        print(f"note    {demo.name}: {scenario} fails at seed {found} here, and not at {seed}")
    return found


def pass_quickly(demo: Path, scenario: str, seed: int) -> None:
    """Runs the right version under a few seeds."""
    seeds = ["--from", str(seed), "--seeds", str(QUICK_SEEDS), "--jobs", "1", "--json"]
    # So few seeds may miss a `sometimes`, which makes the sweep's own verdict unknown.
    summary = json.loads(sweep(demo, [scenario, *seeds], (PASSED, VIOLATED, UNKNOWN)))
    if summary["seeds"] != QUICK_SEEDS or summary["failed"] or summary["unknown"]:
        raise Failure(f"{scenario} does not pass: {json.dumps(summary['properties'])}")


def check_examples(demo: Path, readme: str) -> None:
    """Compares the README with what its commands do."""
    seeds = []
    right_versions = []
    for command, shown in EXAMPLE.findall(readme):
        words = shlex.split(command)
        if words[:2] != ["faultlab", "sweep"]:
            if (output := output_of(demo, words)) != shown:
                raise Failure(f"`{command}` does not print what README.md shows, but:\n{output}")
        elif "--fail-fast" in words:
            seeds.append(find_again(demo, words[2], shown))
        elif shown.endswith(f"PASS: {RECORDED_SEEDS} seeds\n"):
            right_versions.append(words[2])
        else:
            raise Failure(f"README.md shows no pass of {RECORDED_SEEDS} seeds for `{command}`")
    if not seeds or not right_versions:
        raise Failure("README.md must show a sweep of a mistake, and one of the right version")
    for scenario in right_versions:
        pass_quickly(demo, scenario, seeds[0])


def record_examples(demo: Path, readme: str) -> None:
    """Runs the README's commands in full, and writes what they print below them."""
    def again(example: re.Match[str]) -> str:
        return f"$ {example[1]}\n{output_of(demo, shlex.split(example[1]))}"

    draft = demo / "README.md.new"
    draft.write_text(EXAMPLE.sub(again, readme), encoding="utf-8")
    draft.replace(demo / "README.md")


def check_module(module: Path, servers: str = "") -> str:
    """Lints a module, runs its unit tests and each benchmark once, and returns their output."""
    if unformatted := run(module, ["gofmt", "-l", "."]):
        raise Failure(f"gofmt would change:\n{unformatted}")
    run(module, ["go", "vet", "./..."])
    with_servers = ["../with", servers] if servers else []
    test = ["go", "test", "-race", "-vet=off", "-timeout=120s", "-bench=.", "-benchtime=1x"]
    return run(module, [*with_servers, *test, "./..."])


def check_demo(demo: Path, records: bool) -> None:
    """Tests a demo's code, and then checks or records what its README shows."""
    readme = (demo / "README.md").read_text(encoding="utf-8")
    servers = re.search(r"\.\./with ([a-z,]+)", readme)
    if "\nBenchmark" not in check_module(demo, servers[1] if servers else ""):
        raise Failure("it has no benchmark")
    run(demo, ["go", "build", "-o", "bin/", "."])
    imports = '{{if ne .Name "main"}}{{join .Deps "\\n"}}{{end}}'
    if "demos/kit" in run(demo, ["go", "list", "-f", imports, "./..."]):
        raise Failure("a package that readers copy must not import demos/kit")
    (record_examples if records else check_examples)(demo, readme)


def test(name: str, check: Callable[[Path], object]) -> bool:
    """Checks one folder, and prints the result."""
    begun = time.monotonic()
    try:
        check(DEMOS / name)
    except (Failure, OSError, subprocess.TimeoutExpired) as failure:
        print(f"FAIL    {name}: {failure}", flush=True)
        return False
    print(f"ok      {name} ({time.monotonic() - begun:.0f} s)", flush=True)
    return True


def main() -> None:
    names = sorted(module.parent.name for module in DEMOS.glob("*/go.mod"))
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--record", action="store_true", help="run full sweeps, and update READMEs")
    parser.add_argument("demo", nargs="*", help="a folder of demos/; default: all")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.demo if name not in names]:
        parser.error(f"there is no demo {unknown[0]}: choose among {', '.join(names)}")
    if not os.path.isfile(FAULTLAB):
        parser.error("faultlab is not in PATH: install it, or name it in FAULTLAB")
    chosen = arguments.demo or names
    # The kit goes first and alone. Otherwise each worker would compile the same libraries.
    results = [test("kit", check_module)] if "kit" in chosen else []
    check = partial(check_demo, records=arguments.record)
    # A full sweep uses all cores by itself.
    with ThreadPoolExecutor(1 if arguments.record else os.cpu_count()) as pool:
        results += pool.map(partial(test, check=check), [name for name in chosen if name != "kit"])
    print(f"demos: {results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
