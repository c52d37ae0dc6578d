"""Parses exported traces with OpenTelemetry's protobuf classes, and compares the other formats with them."""
import base64
import json
import subprocess
import sys
import tempfile
from pathlib import Path

from google.protobuf import json_format
from opentelemetry.proto.trace.v1.trace_pb2 import Span, Status, TracesData

IDS = ("traceId", "spanId", "parentSpanId")


def with_base64(value):
    """OTLP writes identifiers in hexadecimal digits, where the JSON of protocol buffers has Base64."""
    if isinstance(value, list):
        return [with_base64(one) for one in value]
    if not isinstance(value, dict):
        return value
    return {
        key: base64.b64encode(bytes.fromhex(one)).decode() if key in IDS else with_base64(one)
        for key, one in value.items()
    }


def exported(faultlab):
    """The spans of one run in each format."""
    scenario = Path(__file__).parents[3] / "scenarios/services/traced_request.toml"
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([faultlab, "run", scenario, "--out", folder, "--no-page", "--quiet"], check=True)
        for name in ("otlp", "jaeger", "zipkin"):
            file = Path(folder, f"{name}.json")
            run = Path(folder, "services/traced_request")
            subprocess.run([faultlab, "export", run, "--format", name, "--out", file], check=True)
            yield name, json.loads(file.read_text())


exports = dict(exported(sys.argv[1]))
written = exports["otlp"]
# An unknown field, a number out of range or a wrong type is an error here.
data = json_format.ParseDict(with_base64(written), TracesData())
spans = {}
for resource in data.resource_spans:
    attributes = {one.key: one.value.string_value for one in resource.resource.attributes}
    assert attributes["service.name"] and attributes["service.instance.id"], attributes
    for span in (span for scope in resource.scope_spans for span in scope.spans):
        assert len(span.trace_id) == 16 and any(span.trace_id), span
        assert len(span.span_id) == 8 and any(span.span_id), span
        assert 0 < span.start_time_unix_nano <= span.end_time_unix_nano, span
        assert span.kind != Span.SPAN_KIND_UNSPECIFIED and span.name, span
        spans[span.span_id.hex()] = span
assert len(spans) > 1_000, len(spans)

for span in spans.values():
    if span.parent_span_id:
        parent = spans[span.parent_span_id.hex()]
        assert parent.trace_id == span.trace_id and parent.start_time_unix_nano <= span.start_time_unix_nano, span
        assert (span.kind == Span.SPAN_KIND_SERVER) == (parent.kind == Span.SPAN_KIND_CLIENT), span

events = {event.name for span in spans.values() for event in span.events}
assert {"retries", "hedges", "crash", "fault: slow"} <= events, events
assert any(span.status.code == Status.STATUS_CODE_ERROR for span in spans.values())

# The other formats have the same spans with the same parents.
jaeger = {}
for trace in exports["jaeger"]["data"]:
    for span in trace["spans"]:
        assert span["traceID"] == trace["traceID"] and span["processID"] in trace["processes"], span
        references = span["references"]
        assert all(one["refType"] == "CHILD_OF" and one["traceID"] == span["traceID"] for one in references), span
        jaeger[span["spanID"]] = (span["traceID"], references[0]["spanID"] if references else "")
expected = {key: (span.trace_id.hex(), span.parent_span_id.hex()) for key, span in spans.items()}
assert jaeger == expected, "Jaeger's file has other spans"

zipkin = {}
for span in exports["zipkin"]:
    assert span["timestamp"] > 0 and span["duration"] > 0 and span["name"] == span["name"].lower(), span
    assert all(isinstance(value, str) for value in span["tags"].values()), span
    assert span.get("kind") in (None, "CLIENT", "SERVER") and span["localEndpoint"]["serviceName"], span
    zipkin[span["id"]] = (span["traceId"], span.get("parentId", ""))
assert zipkin == expected, "Zipkin's file has other spans"
print(f"{len(spans)} spans of {len({span.trace_id for span in spans.values()})} traces, the same in all formats")
