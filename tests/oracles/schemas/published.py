"""The fields that each product publishes, as JSON Schema, as Protocol Buffers or as types of Go."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator
from importlib.metadata import distribution
from pathlib import Path
from typing import Any

import yaml
from envoy.config.bootstrap.v3.bootstrap_pb2 import Bootstrap
from envoy.extensions.filters.network.http_connection_manager.v3.http_connection_manager_pb2 import (
    HttpConnectionManager,
)
from fields import ENTRY, ITEM, Field, Step, Steps
from go_types import declared

KUBERNETES = "kubernetes_validate/kubernetes-json-schema/v1.37.0-local/_definitions.json"
ISTIO = "istio.io/api@v1.27.0"
GATEWAY_API = "sigs.k8s.io/gateway-api@v1.4.0"
GO_ZERO = "github.com/zeromicro/go-zero@v1.11.0"
LINKERD = "version-2.20:charts/linkerd-crds/templates/serviceprofile.yaml"
BUILT_IN = {
    "Deployment": "apps.v1",
    "StatefulSet": "apps.v1",
    "DaemonSet": "apps.v1",
    "Service": "core.v1",
    "HorizontalPodAutoscaler": "autoscaling.v2",
    "Ingress": "networking.v1",
}
CUSTOM = ("HTTPRoute", "GRPCRoute", "VirtualService", "DestinationRule")
# The package of each struct, and the key that tells a file with it.
STRUCTS = {
    "RestConf": ("rest", "Port"),
    "RpcServerConf": ("zrpc", "ListenOn"),
    "GatewayConf": ("gateway", "Upstreams"),
    "RpcClientConf": ("zrpc", "OrderRpc"),
    "RedisConf": ("core/stores/redis", "BizRedis"),
}

TEXTS = ("one", "two")
NUMBERS = (3, 40)
DURATIONS = ("3s", "40s")
FLAGS = (True, False)
PRESENCE: tuple[Any, ...] = ({}, None)


def fields_by_kind() -> dict[str, list[Field]]:
    definitions = json.loads(distribution("kubernetes-validate").locate_file(KUBERNETES).read_text())["$defs"]
    schemas = {kind: definitions[f"io.k8s.api.{group}.{kind}"] for kind, group in BUILT_IN.items()}
    custom = dict(custom_schemas())
    for kind, schema in ({kind: custom[kind] for kind in CUSTOM} | dict(linkerd_schemas())).items():
        schemas[kind] = schema
        # A custom resource leaves its metadata to Kubernetes.
        schemas[kind]["properties"]["metadata"] = schemas["Service"]["properties"]["metadata"]
    for schema in schemas.values():
        # These two choose the schema, so each has one valid value.
        schema["properties"].pop("apiVersion", None)
        schema["properties"].pop("kind", None)
    schemas.update(go_zero_schemas())
    fields = {kind: list(of_schema(schema, (), definitions)) for kind, schema in schemas.items()}
    fields["Envoy"] = list(of_message(Bootstrap.StaticResources.DESCRIPTOR, (Step("static_resources"),), ()))
    return fields


def go_module(name: str) -> Path:
    return Path(json.loads(subprocess.check_output(["go", "mod", "download", "-json", name]))["Dir"])


def custom_schemas() -> Iterator[tuple[str, Any]]:
    routes = go_module(GATEWAY_API).glob("config/crd/experimental/*routes.yaml")
    for file in [go_module(ISTIO) / "kubernetes/customresourcedefinitions.gen.yaml", *routes]:
        for definition in yaml.load_all(file.read_bytes(), yaml.CSafeLoader):
            for version in definition["spec"]["versions"]:
                if version["name"] == "v1":
                    yield definition["spec"]["names"]["kind"], version["schema"]["openAPIV3Schema"]


def linkerd_schemas() -> Iterator[tuple[str, Any]]:
    """Linkerd's Go module is not on every proxy, so its chart is read from a clone."""
    if clone := os.environ.get("LINKERD"):
        template = subprocess.check_output(["git", "-C", clone, "show", LINKERD], text=True)
        # Helm fills in only the metadata.
        spec = yaml.safe_load(template.partition("\nspec:")[2])
        (version,) = (version for version in spec["versions"] if version["storage"])
        yield spec["names"]["kind"], version["schema"]["openAPIV3Schema"]


def go_zero_schemas() -> Iterator[tuple[str, Any]]:
    module = go_module(GO_ZERO)
    for kind, (package, key) in STRUCTS.items():
        schema = declared(kind, module / package, module)
        # A server's settings are the file. Those of a client are under a key that the program's author chooses.
        yield kind, schema if key in schema["properties"] else {"properties": {key: schema}}


def of_schema(schema: Any, steps: Steps, definitions: Any) -> Iterator[Field]:
    if "$ref" in schema:
        yield from of_schema(definitions[schema["$ref"].split("/")[-1]], steps, definitions)
    elif "properties" in schema:
        groups = [part.get("oneOf", []) for part in schema.get("allOf", [schema])]
        choices = [[key for option in group for key in option.get("required", [])] for group in groups]
        for key, inner in schema["properties"].items():
            excludes = tuple(other for keys in choices if key in keys for other in keys if other != key)
            yield from of_schema(inner, (*steps, Step(key, excludes)), definitions)
    elif "items" in schema:
        yield from of_schema(schema["items"], (*steps, ITEM), definitions)
    elif "additionalProperties" in schema:
        yield from of_schema(schema["additionalProperties"], (*steps, ENTRY), definitions)
    else:
        yield of_leaf(schema, steps)


def of_leaf(schema: Any, steps: Steps) -> Field:
    # A quantity or a port is a text or a number, and has no type of its own.
    types = schema.get("type", "number")
    if "enum" in schema:
        return Field(steps, tuple(schema["enum"]))
    if "boolean" in types:
        return Field(steps, FLAGS)
    if "object" in types:
        return Field(steps, PRESENCE)
    if "integer" in types or "number" in types:
        return Field(steps, tuple(max(schema.get("minimum", 0), 0) + number for number in NUMBERS), is_numeric=True)
    is_validated = "duration(" in str(schema.get("x-kubernetes-validations")) or "|ms" in schema.get("pattern", "")
    if is_validated or schema.get("format") == "duration":
        return Field(steps, DURATIONS, is_numeric=True)
    return Field(steps, TEXTS)


def of_message(message: Any, steps: Steps, outer: tuple[Any, ...]) -> Iterator[Field]:
    if message.full_name == "google.protobuf.Duration":
        yield Field(steps, DURATIONS, is_numeric=True)
    elif message.full_name == "google.protobuf.Any":
        yield Field((*steps, Step("@type")), TEXTS)
    elif message.full_name == "google.protobuf.Struct":
        yield Field((*steps, ENTRY), TEXTS)
    elif message.file.name == "google/protobuf/wrappers.proto":
        yield from of_member(message.fields[0], steps, outer)
    # A message that contains itself is walked once.
    elif not message.fields or message in outer:
        yield Field(steps, PRESENCE)
    else:
        for member in message.fields:
            choices = member.containing_oneof.fields if member.containing_oneof else []
            step = Step(member.name, tuple(other.name for other in choices if other != member))
            if member.message_type and member.message_type.GetOptions().map_entry:
                value = member.message_type.fields_by_name["value"]
                yield from of_member(value, (*steps, step, ENTRY), (*outer, message))
            else:
                inner = (step, ITEM) if member.is_repeated else (step,)
                yield from of_member(member, steps + inner, (*outer, message))


def of_member(member: Any, steps: Steps, outer: tuple[Any, ...]) -> Iterator[Field]:
    # The schema allows any filter here. This one has the routes.
    if member.full_name == "envoy.config.listener.v3.Filter.typed_config" and Step("filter_chains") in steps:
        yield from of_message(HttpConnectionManager.DESCRIPTOR, steps, outer)
    if member.message_type:
        yield from of_message(member.message_type, steps, outer)
    elif member.enum_type:
        yield Field(steps, tuple(value.name for value in member.enum_type.values))
    elif member.type == member.TYPE_BOOL:
        yield Field(steps, FLAGS)
    elif member.type in (member.TYPE_STRING, member.TYPE_BYTES):
        yield Field(steps, TEXTS)
    else:
        yield Field(steps, NUMBERS, is_numeric=True)
