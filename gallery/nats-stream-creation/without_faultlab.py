"""Shows the loss without Faultlab: without_faultlab.py NATS_SERVER

It needs strace, which kills the server when that opens the checksum of a new stream.
"""

import json
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

with socket.create_server(("127.0.0.1", 0)) as free:
    PORT = free.getsockname()[1]


@contextmanager
def server(folder: str, *prefix: str) -> Iterator[None]:
    """Starts the server, and at the end stops it in an orderly way."""
    command = [*prefix, sys.argv[1], "--addr", "127.0.0.1", "--port", str(PORT), "--jetstream", "--store_dir", folder]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
        try:
            time.sleep(2)
            yield
        finally:
            process.terminate()


def call(subject: str, payload: str = "") -> Any:
    """Returns the reply, or None if the server has gone."""
    with socket.create_connection(("127.0.0.1", PORT), timeout=5) as connection, connection.makefile("rb") as lines:
        connection.sendall(f"CONNECT {{}}\r\nSUB inbox 1\r\nPUB {subject} inbox {len(payload)}\r\n{payload}\r\n".encode())
        return next((json.loads(next(lines)) for line in lines if line.startswith(b"MSG")), None)


def create() -> Any:
    return call("$JS.API.STREAM.CREATE.orders", '{"name": "orders"}')


with tempfile.TemporaryDirectory() as store:
    stream = Path(store, "jetstream/$G/streams/orders")
    paths = ["-P", f"{stream}/meta.sum", "-P", f"{stream}/meta.sum.tmp"]
    with server(store, "strace", "-f", "-o", "/dev/null", *paths, "-e", "inject=openat:error=EIO:signal=KILL"):
        print("create, with a kill:", create())
    with server(store):
        print("create again, error:", create().get("error"))
        print("publish:", call("orders", "first"))
    print("files:", *sorted(file.name for file in stream.iterdir()))
    with server(store):
        print("after an orderly restart:", call("$JS.API.STREAM.INFO.orders").get("error"))
        print("messages after a third create:", create()["state"]["messages"])
