"""Measures the figures of the book's pages on speed, planted bugs and mutants, and writes their tables.

    cargo xtask measure [PAGE | TABLE]...

It builds the command in the profile `release`, and needs Linux, valgrind, and what `.ci/run` installs. Times need an idle machine.
A table is found by its first line, and only its rows are replaced. So keep measured numbers out of the text around it.
"""

import argparse
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass

import programs
import scores
import speed
from commands import ROOT, Rows, rows_of


@dataclass(frozen=True)
class Table:
    page: str
    name: str
    head: str
    rows: Callable[[], Rows]


TABLES = [
    Table("speed", "building", "| build |", speed.building),
    Table("speed", "commands", "| task | command |", speed.commands),
    Table("speed", "instructions", "| work | events |", speed.instructions),
    Table("speed", "servers", "| programs |", programs.servers),
    Table("speed", "shop", "| bug |", programs.shop),
    Table("speed", "lessons", "| with answers in Go |", programs.lessons),
    Table("speed", "simulators", "| | ping-pong |", speed.simulators),
    Table("speed", "raft-rs", "| commands at a time |", speed.raft_rs),
    Table("speed", "stateright", "| threads |", speed.stateright),
    Table("speed", "histories", "| history |", speed.histories),
    Table("speed", "sliders", "| move |", speed.sliders),
    Table("scoreboard", "patterns", "| pattern | bugs found |", scores.patterns),
    Table("scoreboard", "raft", "| bug | found |", scores.raft),
    Table("mutants", "scores", "| pattern | seeds |", scores.mutants),
    Table("mutants", "drawn-files", "| files | runs |", scores.drawn_files),
]


def line_of(cells: list[str]) -> str:
    return f"| {' | '.join(cells)} |"


def rows_under(head: str, lines: list[str]) -> slice:
    heads = [index for index, line in enumerate(lines) if line.startswith(head)]
    if len(heads) != 1:
        sys.exit(f"the page must have one table that begins with `{head}`")
    first = heads[0] + 2
    return slice(first, lines.index("", first))


def name_machine(table: Table, lines: list[str]) -> None:
    """Lists the table in the row of this machine, and in no other. A single table may be measured on another machine than the rest."""
    place = rows_under("| version | processor |", lines)
    name = f"`{table.name}`"
    machines = {tuple(machine): set(names.split()) - {name} for *machine, names in rows_of("\n".join(lines[place]))}
    machines.setdefault(speed.machine(), set()).add(name)
    lines[place] = [line_of([*machine, " ".join(sorted(names))]) for machine, names in machines.items() if names]


def write(table: Table, rows: list[str]) -> None:
    path = ROOT / f"book/src/results/{table.page}.md"
    lines = path.read_text().split("\n")
    lines[rows_under(table.head, lines)] = rows
    if table.page == "speed":
        name_machine(table, lines)
    draft = path.with_suffix(".new")
    draft.write_text("\n".join(lines))
    draft.replace(path)


def busy_cores() -> float:
    def idle() -> float:
        with open("/proc/uptime") as file:
            return float(file.read().split()[1])

    before = idle()
    time.sleep(1)
    return (os.cpu_count() or 1) - (idle() - before)


def measure(table: Table) -> None:
    print(f"== {table.name}", flush=True)
    if table.page == "speed" and all(busy_cores() > 0.25 for _ in range(10)):
        sys.exit("the machine is busy, and times would be too long: stop its other work")
    rows = []
    with tempfile.TemporaryDirectory() as folder:
        # PostgreSQL runs as another user if this is root.
        os.chmod(folder, 0o755)
        os.chdir(folder)
        for name in ["benches", "examples"]:
            os.symlink(ROOT / name, name)
        for cells in table.rows():
            rows.append(line_of(cells))
            print(rows[-1], flush=True)
        os.chdir(ROOT)
    if not rows:
        sys.exit(f"nothing was measured for `{table.name}`: its program may print another format now")
    write(table, rows)


def main() -> None:
    known = list(dict.fromkeys(name for table in TABLES for name in (table.page, table.name)))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"{', '.join(known)}; all if none is named")
    names = parser.parse_args().names or known
    for name in names:
        if name not in known:
            parser.error(f"there is no page or table `{name}`: choose among {', '.join(known)}")
    try:
        for table in TABLES:
            if table.page in names or table.name in names:
                measure(table)
    except subprocess.CalledProcessError as error:
        sys.exit(f"{error.stdout[-2000:]}{error.stderr[-2000:]}\n{error} Its table stays as it was.")


main()
