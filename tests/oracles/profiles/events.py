"""Reads the files of a run into events that mean the same for a library and for its model."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

LOGGED = re.compile(r"^(\S+) ([\d.]+)(ns|us|ms|s) event: (.*)$", re.MULTILINE)
SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1.0}


class Event(NamedTuple):
    time: float
    node: str
    what: str


@dataclass
class Run:
    events: list[Event]

    def times(self, what: str, node: str = "") -> list[float]:
        """When this happened, on any node unless one is named."""
        return sorted(e.time for e in self.events if e.what == what and node in ("", e.node))

    def first(self, what: str, node: str = "", after: float = 0) -> float:
        times = [time for time in self.times(what, node) if time > after]
        if not times:
            raise LookupError(f"the run has no event `{what}` after {after} s")
        return times[0]


def read(folder: Path) -> Run:
    with (folder / "trace.jsonl").open() as lines:
        header, *records = map(json.loads, lines)
    assert header["left_out"] == 0, "the trace is whole"
    names = [node["name"] for node in header["nodes"]]
    is_real = header["pattern"] == "process"
    events = [
        Event(record["t"] / 1e9, record["node"], what)
        for record in records
        for what in (in_real_trace(record) if is_real else in_model_trace(record, names))
    ]
    if is_real:
        for node, number, unit, what in LOGGED.findall((folder / "nodes.log").read_text()):
            events.append(Event(float(number) * SECONDS[unit], node, what))
    # The same node is `i-1` in one pattern and `i1` in another.
    return Run([Event(e.time, e.node.replace("-", ""), e.what.replace("-", "")) for e in events])


def in_real_trace(record: dict[str, Any]) -> Iterator[str]:
    match record:
        case {"event": "send", "kind": "tcp_open"}:
            yield "connect"
        case {"event": "role", "role": "leader"}:
            yield "leader"


def in_model_trace(record: dict[str, Any], names: list[str]) -> Iterator[str]:
    match record:
        case {"event": "return", "outcome": outcome}:
            yield "ok" if outcome == "ok" else "failed"
        case {"event": "send", "kind": "request", "node": "c1"}:
            yield "sent"
        case {"event": "deliver", "kind": "request"}:
            yield "request"
        case {"event": "send", "kind": "reply"} | {"event": "note", "name": "cancelled"}:
            yield "finished"
        case {"event": "send", "kind": "probe"}:
            yield "connect"
        case {"event": "role", "role": "leader"}:
            yield "leader"
        case {"event": "deliver", "kind": "told", "text": text} if text.endswith("done"):
            yield "renewed"
        case {"event": "deliver", "kind": "events", "node": "c1", "text": text}:
            for index in re.findall(r"#(\d+)\.\d+ expired", text):
                yield f"gone {names[int(index)]}"
        case {"event": "note", "name": "operator_writes"}:
            yield "write"
        case {"event": "note", "name": "deaths"}:
            yield "death"
