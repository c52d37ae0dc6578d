"""Changing any published field changes the scenario, or the scenario reports the field, or it is on the importer's list.

A field is changed where a file of `systems/` has it, or else where one has most of its path. The test has no exceptions of its own. If a
field fails, write it into a system in which it has an effect, or correct the reader, or add it to the reader's `harmless.txt`.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from functools import cache, reduce
from operator import getitem
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import yaml
from fields import Field, Place
from published import STRUCTS, fields_by_kind

HERE = Path(__file__).parent
READERS = HERE / "../../../crates/import/src"
# The readers of the documents that are not objects of Kubernetes.
CONFIGURED = {"Envoy": "configured/proxies/envoy", "go-zero": "configured/go_zero"}
UNREADABLE = "${UNSET}"


class Verdict(Enum):
    READ = "change the scenario"
    REPORTED = "are reported"
    LISTED = "are on the list"
    DROPPED = "its values give the same scenario, and no note names it"
    DEFAULTED = "an unreadable value is not reported"


PASSING = (Verdict.READ, Verdict.REPORTED, Verdict.LISTED)


@dataclass(frozen=True)
class Imported:
    scenario: str
    # Such as `Service:spec.type`, or `Service:` for a whole object.
    ignored: tuple[str, ...]
    # Those of them that have no reason: no reader has looked at them.
    unread: tuple[str, ...]

    def reports(self, name: str) -> bool:
        return any(parent in self.ignored for parent in lineage(name))


def imported(system: list[Any]) -> Imported:
    files: defaultdict[str, str] = defaultdict(str)
    for document in system:
        kind = kind_of(document)
        # Each document is one line, so that no change moves the line numbers in notes.
        files[f"{kind.lower()}.yaml" if kind in CONFIGURED else "manifests.yaml"] += f"---\n{json.dumps(document)}\n"
    with TemporaryDirectory() as folder:
        for file, text in files.items():
            Path(folder, file).write_text(text)
        command = [sys.argv[1], "import", *files, "--no-check"]
        result = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=60, check=False)
    if result.returncode != 0:
        sys.exit(f"This system was not imported:\n{''.join(files.values())}{result.stderr}")
    comments = result.stdout.partition("\n# Ignored")[2].partition("\n\n")[0]
    notes = re.findall(r" - ([\w-]+) ?([^\s:(]*)(:?)", comments.replace("\n#", ""))
    ignored = tuple(f"{kind}:{path}" for kind, path, _ in notes)
    unread = tuple(f"{kind}:{path}" for kind, path, colon in notes if colon)
    return Imported(result.stdout, ignored, unread)


def lineage(name: str) -> list[str]:
    """The names of a field's object, of its parents, and its own."""
    kind, _, path = name.partition(":")
    keys = path.split(".")
    return [f"{kind}:{'.'.join(keys[:length])}" for length in range(len(keys) + 1)]


def loosely(text: str) -> str:
    return text.lower().replace("-", "").replace("_", "")


@cache
def harmless(kind: str) -> set[str]:
    reader = CONFIGURED.get(kind, "kubernetes")
    return set(loosely(re.sub(r"(?m)^#.*", "", (READERS / reader / "harmless.txt").read_text())).split())


@cache
def is_word(name: str) -> bool:
    """Whether the list has an end of this name. `Harmless` in `document/ledger.rs` describes its words."""
    kind = name.partition(":")[0]
    starts = [0, len(kind), *(match.end() for match in re.finditer("[.:]", name))]
    return any(loosely(name[start:]) in harmless(kind) for start in starts)


def judge(field: Field, system: list[Any], document: Any, prefix: Place, unread: set[str]) -> Verdict:
    def with_value(value: Any) -> Imported:
        return imported([field.written(it, place, value) if it is document else it for it in system])

    place = field.completed(prefix)
    name = name_of(document, place)
    is_listed = any(map(is_word, lineage(name)))
    values = list(field.values)
    # A system's own value has a meaning there, such as the name of a Service. Such a field may be read even if it is on the list.
    if place == prefix:
        own = reduce(getitem, place, document)
        values = [own, *(value for value in values if value != own)]
    elif is_listed:
        return Verdict.LISTED

    # No reader enters an unread parent, so its first field stands for the others. That saves most of the imports.
    new_parents = set(lineage(name)[:-1]) - set(lineage(name_of(document, prefix)))
    if new_parents & unread:
        return Verdict.REPORTED

    scenarios = set()
    is_reported = True
    for count, value in enumerate(values, 1):
        result = with_value(value)
        unread.update(new_parents.intersection(result.unread))
        scenarios.add(result.scenario)
        is_reported &= result.reports(name) or is_word(f"{name}={value}")
        if len(scenarios) > 1 or (is_reported and count == 2):
            break
    if len(scenarios) == 1 and not is_reported:
        return Verdict.LISTED if is_listed else Verdict.DROPPED
    if field.is_numeric and not with_value(UNREADABLE).reports(name):
        return Verdict.DEFAULTED
    return Verdict.REPORTED if is_reported else Verdict.READ


def check(field: Field, kind: str, systems: list[list[Any]], unread: set[str]) -> Verdict:
    documents = [(system, document) for system in systems for document in system if has_schema(document, kind)]
    sites = [(system, document, prefix) for system, document in documents for prefix in field.prefixes(document)]
    written = [site for site in sites if len(site[-1]) == len(field.steps)]
    for site in written or [max(sites, key=lambda site: len(site[-1]))]:
        verdict = judge(field, *site, unread)
        if verdict not in (Verdict.DROPPED, Verdict.LISTED):
            break
    return verdict


def kind_of(document: Any) -> str:
    return str(document.get("kind", "Envoy" if "static_resources" in document else "go-zero"))


def has_schema(document: Any, kind: str) -> bool:
    return STRUCTS[kind][1] in document if kind in STRUCTS else kind_of(document) == kind


def name_of(document: Any, place: Place) -> str:
    return f"{kind_of(document)}:{'.'.join(key for key in place if isinstance(key, str))}"


def read_systems() -> Iterator[list[Any]]:
    for file in sorted(HERE.glob("systems/*.yaml")):
        texts = [file.read_text().replace("$WORKLOAD", kind) for kind in ("Deployment", "StatefulSet", "DaemonSet")]
        for text in dict.fromkeys(texts):
            system = list(yaml.safe_load_all(text))
            if ignored := imported(system).ignored:
                sys.exit(f"{file} has ignored fields, so all changes below them would pass: {', '.join(ignored)}")
            yield system


def main() -> int:
    systems = list(read_systems())
    fields = fields_by_kind()
    if "ServiceProfile" not in fields:
        print("ServiceProfile: not checked, because LINKERD names no clone of github.com/linkerd/linkerd2")
    if unknown := set(sys.argv[2:]) - set(fields):
        sys.exit(f"There is no schema of {', '.join(sorted(unknown))}. The kinds are {', '.join(fields)}.")
    total: Counter[Verdict] = Counter()
    for kind in sys.argv[2:] or fields:
        unread: set[str] = set()
        counts: Counter[Verdict] = Counter()
        for field in fields[kind]:
            verdict = check(field, kind, systems, unread)
            counts[verdict] += 1
            if verdict not in PASSING:
                print(f"FAILED {kind} {field}: {verdict.value}")
        print(f"{kind}:", ", ".join(f"{counts[verdict]} {verdict.value}" for verdict in PASSING), flush=True)
        total += counts
    passed = sum(total[verdict] for verdict in PASSING)
    failed = total.total() - passed
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
