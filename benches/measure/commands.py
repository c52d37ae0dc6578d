"""Runs commands, and tells what they took."""

import functools
import os
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# A build folder of its own, because the time of a first build needs an empty one.
TARGET = ROOT / "target/measure"
# Settings of the shell would change what is built.
ENVIRONMENT = {
    name: value for name, value in os.environ.items() if not name.startswith(("CARGO_PROFILE_", "RUSTFLAGS"))
} | {"CARGO_TARGET_DIR": str(TARGET), "PATH": f"{TARGET}/release:{os.environ['PATH']}"}

Rows = Iterator[list[str]]


@dataclass(frozen=True)
class Ran:
    output: str
    errors: str
    elapsed: float
    cpu: float

    def times(self) -> list[str]:
        return [seconds(self.elapsed), seconds(self.cpu)]


def seconds(value: float) -> str:
    decimals = 2 if value < 1 else 1 if value < 10 else 0
    return f"{value:,.{decimals}f} s"


def cpu_of_children() -> float:
    times = os.times()
    return times.children_user + times.children_system


def run(line: str, folder: Path = Path(), codes: tuple[int, ...] = (0,)) -> Ran:
    """Runs a line of the shell, which must end with one of these codes: a command that fails early would look fast."""
    begun = time.perf_counter()
    used = cpu_of_children()
    done = subprocess.run(
        line, shell=True, cwd=folder, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if done.returncode not in codes:
        raise subprocess.CalledProcessError(done.returncode, line, done.stdout, done.stderr)
    return Ran(done.stdout, done.stderr, time.perf_counter() - begun, cpu_of_children() - used)


@functools.cache
def build() -> Ran:
    return run("cargo build --release --locked", ROOT)


def faultlab(arguments: str, codes: tuple[int, ...] = (0,)) -> Ran:
    build()
    # A sweep would go on from the results of the last one.
    run("rm -rf out")
    return run(f"faultlab {arguments}", codes=codes)


def median(arguments: str, codes: tuple[int, ...] = (0,)) -> Ran:
    """The middle one of three runs, or a single run that takes more than five seconds."""
    runs = [faultlab(arguments, codes)]
    if runs[0].elapsed <= 5:
        runs += [faultlab(arguments, codes) for _ in range(2)]
    return sorted(runs, key=lambda ran: ran.elapsed)[len(runs) // 2]


def rows_of(text: str) -> Rows:
    """The cells of the lines of a table in Markdown, with its head."""
    for line in text.splitlines():
        if line.startswith("| "):
            yield [cell.strip() for cell in line[1:-1].split("|")]
