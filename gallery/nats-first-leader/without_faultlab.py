"""Shows the outage without Faultlab: without_faultlab.py NATS_SERVER

It needs strace, which holds a server for a moment after it has replaced `peers.idx`, so that `kill -9` can come in time.
"""

import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

# The file has two counts, the ids of 8 bytes each, and a state.
SIZE_WITH_TWO_PEERS = 26


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as free:
        return int(free.getsockname()[1])


CLIENT_PORTS, ROUTE_PORTS = ([free_port() for _ in range(3)] for _ in range(2))


def peers_file(store: str, number: int) -> Path:
    return Path(store, str(number), "jetstream/$SYS/_js_/_meta_/peers.idx")


def start(store: str, number: int, is_slow: bool) -> subprocess.Popen[bytes]:
    slow = ["strace", "-f", "-o", "/dev/null", "-P", f"{peers_file(store, number)}.tmp", "-e", "inject=renameat:delay_exit=100ms"]
    routes = [f"nats://127.0.0.1:{port}" for port in ROUTE_PORTS]
    command = [
        sys.argv[1], "--name", f"n{number}", "--addr", "127.0.0.1", "--port", str(CLIENT_PORTS[number]),
        "--cluster_name", "all", "--cluster", routes[number], "--routes", ",".join(routes),
        "--jetstream", "--store_dir", f"{store}/{number}",
    ]
    return subprocess.Popen((slow if is_slow else []) + command, stderr=subprocess.DEVNULL, start_new_session=True)


def kill(server: subprocess.Popen[bytes]) -> None:
    os.killpg(server.pid, signal.SIGKILL)
    server.wait()


def first_to_add_a_peer(store: str) -> int:
    while True:
        for number in range(3):
            if (file := peers_file(store, number)).exists() and file.stat().st_size >= SIZE_WITH_TWO_PEERS:
                return number
        time.sleep(0.002)


def create_stream(port: int) -> Any:
    """Returns the error, if there is one."""
    stream = '{"name": "orders", "num_replicas": 3}'
    with socket.create_connection(("127.0.0.1", port), timeout=10) as connection, connection.makefile("rb") as lines:
        request = f"CONNECT {{}}\r\nSUB inbox 1\r\nPUB $JS.API.STREAM.CREATE.orders inbox {len(stream)}\r\n{stream}\r\n"
        connection.sendall(request.encode())
        return next(json.loads(next(lines)) for line in lines if line.startswith(b"MSG")).get("error")


def attempt(store: str) -> Any:
    servers = [start(store, number, is_slow=True) for number in range(3)]
    try:
        leader = first_to_add_a_peer(store)
        kill(servers[leader])
        time.sleep(0.2)
        servers[leader] = start(store, leader, is_slow=False)
        time.sleep(30)
        return create_stream(CLIENT_PORTS[leader])
    finally:
        for server in servers:
            kill(server)


# The server that was killed must win the next election, so this takes a few tries.
for _ in range(20):
    with tempfile.TemporaryDirectory() as folder:
        error = attempt(folder)
    print("30 s after the kill, error:", error, flush=True)
    if error:
        break
