"""A field of a schema, and where it stands in a document."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

# The keys and indexes that lead to a value.
Place = tuple[str | int, ...]

# The key of a map that the system does not have. Annotations count only if they belong to a product that handles requests.
NEW_KEY = "example.istio.io/key"


@dataclass(frozen=True)
class Step:
    """A key on the way to a field."""

    key: str
    # The keys that may not stand beside it.
    excludes: tuple[str, ...] = ()


ITEM = Step("[]")
ENTRY = Step("*")
Steps = tuple[Step, ...]


@dataclass(frozen=True)
class Field:
    """A leaf of a schema, with values that it may have. `None` stands for its absence."""

    steps: Steps
    values: tuple[Any, ...]
    is_numeric: bool = False

    def __str__(self) -> str:
        return ".".join(step.key for step in self.steps if step != ITEM)

    def prefixes(self, node: Any, place: Place = ()) -> Iterator[Place]:
        """All places of a document that are on the way to this field, or have it."""
        yield place
        if len(place) == len(self.steps):
            return
        step = self.steps[len(place)]
        for key, child in enumerate(node) if step == ITEM else node.items():
            if step in (ITEM, ENTRY) or key == step.key:
                yield from self.prefixes(child, (*place, key))

    def completed(self, prefix: Place) -> Place:
        new: dict[Step, str | int] = {ITEM: 0, ENTRY: NEW_KEY}
        return prefix + tuple(new.get(step, step.key) for step in self.steps[len(prefix) :])

    def written(self, node: Any, place: Place, value: Any) -> Any:
        """A copy of a document in which the field has this value."""
        if not place:
            return value
        key = place[0]
        if isinstance(key, int):
            items = list(node or [None])
            items[key] = self.written(items[key], place[1:], value)
            return items
        entries = dict(node or {})
        entries[key] = self.written(entries.get(key), place[1:], value)
        excluded = self.steps[-len(place)].excludes
        return {name: child for name, child in entries.items() if name not in excluded and child is not None}
