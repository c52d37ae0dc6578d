"""The types of a Go module as JSON Schema, with the tags that go-zero gives to its settings.

It relies on the layout that gofmt writes. A type or a member that it does not know is an error, so no field is left out in silence.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

PLAIN = {
    "bool": {"type": "boolean"},
    "string": {"type": "string"},
    "time.Duration": {"type": "string", "format": "duration"},
}


def schema_of(name: str, file: Path, module: Path) -> Any:
    """The schema of a type such as `[]discov.EtcdConf`, as this file of the module names it."""
    name = name.removeprefix("*")
    if name in PLAIN:
        return PLAIN[name]
    if re.fullmatch(r"(u?int|float)\d*", name):
        return {"type": "number"}
    if name.startswith(("[]", "map[")):
        return {"items" if name[0] == "[" else "additionalProperties": schema_of(name.partition("]")[2], file, module)}
    package, _, name = name.rpartition(".")
    if not package:
        return declared(name, file.parent, module)
    # The path of an import begins with the three parts of the module's name.
    (path,) = re.findall(rf'(?m)^(?:import |\t)"(?:[^/"]+/){{3}}((?:\S+/)?{package})"$', file.read_text())
    return declared(name, module / path, module)


def declared(name: str, package: Path, module: Path) -> Any:
    pattern = rf"(?ms)^(?:type |(\t)){name} +(?:= (?P<alias>\S+)|struct \{{\n(?P<members>.*?)^(?(1)\t)\}})$"
    for file in sorted(package.glob("*.go")):
        if not file.name.endswith("_test.go") and (match := re.search(pattern, file.read_text())):
            if match["alias"]:
                return schema_of(match["alias"], file, module)
            return {"properties": members(match["members"], file, module)}
    raise LookupError(f"{package} declares no struct or alias {name}")


def members(text: str, file: Path, module: Path) -> dict[str, Any]:
    properties: dict[str, Any] = {}
    for line in re.findall(r"(?m)^\t+([^/\s].*)", text):
        match = re.fullmatch(r'(?:(\w+) +)?(\S+)(?: +`json:"(\w*)(.*)"`)?', line)
        if not match:
            raise ValueError(f"{file} has a member of an unknown form: {line}")
        name, type_name, key, options = match.groups("")
        schema = schema_of(type_name, file, module)
        if choices := re.search(r"options=(\[.*?\]|[^,]*)", options):
            schema = {"enum": re.findall(r"[^\[\],|]+", choices[1])}
        # A member without a name is embedded.
        properties |= {key or name: schema} if name else schema["properties"]
    return properties
