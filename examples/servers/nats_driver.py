"""A driver for NATS JetStream, with the workload `g-set`: nats_driver.py HOST REPLICAS

Each element is a message with a subject of its own, so the subjects of the stream are the set.
"""

import itertools
import json
import socket
import sys
from functools import cache
from io import BufferedRWPair

from driver import Body, serve

STREAM_NOT_FOUND = 10059
INBOX = f"inbox.{socket.gethostname()}"
numbers = itertools.count()


@cache
def connection() -> BufferedRWPair:
    file = socket.create_connection((sys.argv[1], 4222), timeout=0.8).makefile("rwb")
    file.write(f'CONNECT {{"verbose":false}}\r\nSUB {INBOX}.* 1\r\n'.encode())
    return file


def call(subject: str, payload: Body) -> Body:
    """Publishes a message, and returns the reply."""
    reply_to = f"{INBOX}.{next(numbers)}"
    text = json.dumps(payload)
    file = connection()
    file.write(f"PUB {subject} {reply_to} {len(text)}\r\n{text}\r\n".encode())
    file.flush()
    while (line := file.readline()).endswith(b"\n"):
        words = line.decode().split()
        if words[0] == "PING":
            file.write(b"PONG\r\n")
            file.flush()
        elif words[0] == "MSG":
            reply = file.readline()
            if words[1] == reply_to and reply.endswith(b"\n"):
                return dict(json.loads(reply))
    raise ConnectionError("the server closed the connection")


def accepted(reply: Body) -> Body:
    if "error" in reply:
        raise ConnectionError(reply["error"]["description"])
    return reply


@cache
def create_stream() -> None:
    """Creates the stream, unless this driver has done so before."""
    stream = {"name": "set", "subjects": ["set.*"], "num_replicas": int(sys.argv[2])}
    accepted(call("$JS.API.STREAM.CREATE.set", stream))


def handle(request: Body) -> Body:
    create_stream()
    if request["type"] == "add":
        accepted(call(f"set.{request['element']}", {}))
        return {}
    info = call("$JS.API.STREAM.INFO.set", {"subjects_filter": "set.*"})
    if info.get("error", {}).get("err_code") == STREAM_NOT_FOUND:
        print("the stream does not exist", file=sys.stderr)
        return {"value": []}
    # While a stream has no leader, each replica answers with what it has.
    if "cluster" in accepted(info) and not info["cluster"].get("leader"):
        raise ConnectionError("the stream has no leader")
    return {"value": [int(subject.removeprefix("set.")) for subject in info["state"].get("subjects", {})]}


serve(handle, connection.cache_clear)
