"""The speed of the simulator, the checkers and the build."""

import json
import os
import re
import shutil
import statistics
import sys
from pathlib import Path

from commands import ROOT, TARGET, Rows, build, median, rows_of, run

GENERAL_MIX = "written=3,calm=5,faults=10,swarm=27,storm=40,zombies=15"


def machine() -> tuple[str, ...]:
    version = re.findall(r'(?m)^version = "(.*)"', (ROOT / "Cargo.toml").read_text())[0]
    processor = re.findall(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())[0]
    return version, f"`{processor}`", str(os.cpu_count()), run("rustc --version").output.split()[1]


def building() -> Rows:
    run("cargo fetch --locked", ROOT)
    shutil.rmtree(TARGET, ignore_errors=True)
    for command, profile in [("cargo build", "debug"), ("cargo build --release", "release")]:
        ran = run(f"{command} --locked", ROOT)
        shutil.copy(TARGET / profile / "faultlab", "stripped")
        run("strip stripped")
        yield [f"`{command}`", *ran.times(), f"{os.path.getsize('stripped') / 1e6:.0f} MB"]


def commands() -> Rows:
    run("benches/workloads.sh >workloads.yaml")
    for task, arguments in [
        ("five Raft servers, 10 s a run", "sweep benches/raft.toml --seeds 10000"),
        ("a retry storm and its cures", "sweep services/retry_storm --seeds 200"),
        ("one run of Raft, with its files", "run benches/raft.toml"),
        ("the same without the run explorer", "run benches/raft.toml --no-page"),
        ("100 instances, 900 requests a second, for 10 minutes", "run benches/supermarket.toml --no-files"),
        ("gossip among 1,000 members", "run benches/gossip.toml --no-files"),
        ("autoscaling from 500 to 1,000 instances", "run benches/autoscaler.toml --no-files"),
        ("the manifests of 500 workloads", "import workloads.yaml"),
        ("the failures of 15 services, and their cures", "impact benches/services.toml"),
        ("the highest load that they bear", "capacity benches/services.toml"),
        ("all states of three Raft servers", "check raft/checks/two_terms"),
    ]:
        # The code 1 is a finding, and not a failure of the command.
        yield [task, f"`{arguments}`", *median(arguments, codes=(0, 1)).times()]


def instructions() -> Rows:
    build()
    for work, arguments in [
        ("a sweep of `benches/raft.toml`, 60 seeds of the general mix", f"sweep benches/raft.toml --seeds 60 --mix {GENERAL_MIX}"),
        ("the same with 1,000 seeds", f"sweep benches/raft.toml --seeds 1000 --mix {GENERAL_MIX}"),
        ("`benches/supermarket.toml` in a sweep", "sweep benches/supermarket.toml --seeds 1 --mix written"),
        ("the same in `run`, which also measures the call graph", "run benches/supermarket.toml --no-files"),
    ]:
        is_sweep = arguments.startswith("sweep")
        options = "--jobs 1" if is_sweep else "--json"
        ran = run(f"rm -rf out; valgrind --tool=cachegrind --cache-sim=no faultlab {arguments} {options}")
        # A journal has a line for each seed, after its header.
        runs = next(Path("out").rglob("*.jsonl")).read_text().splitlines()[1:] if is_sweep else [ran.output]
        events = sum(json.loads(line)["events"] for line in runs)
        count = int(re.findall(r"I +refs: +([\d,]+)", ran.errors)[0].replace(",", ""))
        yield [work, f"{events:,}", f"{count / events:,.0f}"]


def simulators() -> Rows:
    _, *rows = rows_of(run("benches/peers/run faultlab simcore nexosim madsim turmoil", ROOT).output)
    yield from rows


def stateright() -> Rows:
    _, *rows = rows_of(run("benches/peers/run stateright", ROOT).output.replace(" states/s", ""))
    yield from rows


def raft_rs() -> Rows:
    output = run("cargo run --release --example compare", ROOT / "benches/raft_rs").output
    for at_once, *rates, ratio in re.findall(r"(\d+) in flight: Faultlab +(\d+) .* raft-rs +(\d+) .* ratio (.*)", output):
        yield [at_once, *(f"{round(int(rate), -3):,}" for rate in rates), ratio]


def histories() -> Rows:
    output = run("cargo bench --profile release --locked --bench histories", ROOT).output
    measured = re.findall(r"(?m)^(.*?) +([\d.]+) ms +(\d+) MB +(.*)$", output)
    for history, pattern in [
        ("a register, 100,000 operations of 5 clients", r"register 100000 "),
        *((f"`{model}`", f"{model} 10000 ") for model in re.findall(r"(?m)^(\S+) 10000 .* 10 clients, few", output)),
        ("100,000 list-append transactions of 20 clients", "100000 list-append"),
    ]:
        own = [figure for figure in measured if figure[0].startswith(pattern)]
        times = [float(time) for _, time, _, _ in own]
        memory = max(int(megabytes) for _, _, megabytes, _ in own)
        decided = sum(verdict == "pass" for *_, verdict in own)
        yield [history, f"{decided} / {len(own)}", f"{min(times):,.0f} ms", f"{max(times):,.0f} ms", f"{memory:,} MB"]


def sliders() -> Rows:
    run("book/modules/build && book/build", ROOT)
    figures = [json.loads(line) for line in run("node book/benches/sliders.js", ROOT).output.splitlines()]
    print("the slowest:", *sorted(figures, key=lambda figure: -figure["run"])[:10], sep="\n", file=sys.stderr)
    for move, key in [
        ("to the next value", "step"),
        ("right after that, to the farther end", "jump"),
        ("to a value that was not run ahead", "run"),
    ]:
        times = [figure[key] for figure in figures]
        quick = sum(time <= 150 for time in times)
        yield [move, f"{quick} / {len(times)}", f"{statistics.median(times):,.0f} ms", f"{max(times):,} ms"]
