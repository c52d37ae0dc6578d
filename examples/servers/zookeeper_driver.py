"""A driver for ZooKeeper without passwords, with the workload `g-set`: zookeeper_driver.py HOST

Each element is a child of the root.
"""

import socket
import struct
import sys
from functools import cache
from io import BufferedRWPair

from driver import Body, serve

# The numbers of operations.
CREATE = 1
GET_CHILDREN = 8
SYNC = 9
ALL_PERMISSIONS = 31
SESSION_MILLISECONDS = 10_000


def integer(number: int) -> bytes:
    return struct.pack("!i", number)


def framed(data: bytes) -> bytes:
    return integer(len(data)) + data


def receive(file: BufferedRWPair, length: int) -> bytes:
    if len(data := file.read(length)) < length:
        raise ConnectionError("the server closed the connection")
    return data


def exchange(file: BufferedRWPair, message: bytes) -> bytes:
    file.write(framed(message))
    file.flush()
    return receive(file, int.from_bytes(receive(file, 4), "big"))


@cache
def session() -> BufferedRWPair:
    file = socket.create_connection((sys.argv[1], 2181), timeout=0.8).makefile("rwb")
    # The version of the protocol, the last change seen, the timeout, no earlier session, and its password.
    exchange(file, struct.pack("!iqiq", 0, 0, SESSION_MILLISECONDS, 0) + framed(bytes(16)))
    return file


def call(operation: int, path: str, more: bytes = b"") -> bytes:
    """Returns the answer without its header. Only one request is open at a time, so all have the number 1."""
    answer = exchange(session(), integer(1) + integer(operation) + framed(path.encode()) + more)
    _, _, error = struct.unpack_from("!iqi", answer)
    if error:
        raise ConnectionError(f"ZooKeeper answered with the error {error}")
    return answer[16:]


def children() -> list[bytes]:
    # Without a sync, a follower may answer with old data.
    call(SYNC, "/")
    rest = call(GET_CHILDREN, "/", b"\0")[4:]
    names = []
    while rest:
        end = 4 + int.from_bytes(rest[:4], "big")
        names.append(rest[4:end])
        rest = rest[end:]
    return names


def handle(request: Body) -> Body:
    if request["type"] == "add":
        open_to_all = integer(1) + integer(ALL_PERMISSIONS) + framed(b"world") + framed(b"anyone")
        call(CREATE, f"/{request['element']}", framed(b"") + open_to_all + integer(0))
        return {}
    return {"value": [int(name) for name in children() if name.isdigit()]}


serve(handle, session.cache_clear)
