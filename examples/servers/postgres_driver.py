"""A driver for PostgreSQL without passwords, with the workload `g-set`: postgres_driver.py HOST..

Of several hosts, each request goes to the first that is no replica.
"""

import socket
import struct
import sys
from functools import cache

from driver import Body, serve


class Connection:
    def __init__(self, host: str) -> None:
        self.file = socket.create_connection((host, 5432), timeout=1).makefile("rwb")
        # The first message has no type, and begins with the version of the protocol.
        self.exchange(b"", struct.pack("!hh", 3, 0) + b"user\0postgres\0\0")

    def exchange(self, kind: bytes, body: bytes) -> list[bytes]:
        """Sends a message, and returns the first column of each row in the answer."""
        self.file.write(kind + struct.pack("!i", 4 + len(body)) + body)
        self.file.flush()
        rows = []
        while len(head := self.file.read(5)) == 5:
            kind, length = struct.unpack("!ci", head)
            body = self.file.read(length - 4)
            if kind == b"E":
                raise ConnectionError(body.replace(b"\0", b" ").decode())
            if kind == b"D":
                rows.append(body[6:])
            if kind == b"Z":
                return rows
        raise ConnectionError("the server closed the connection")

    def query(self, text: str) -> list[bytes]:
        return self.exchange(b"Q", text.encode() + b"\0")


connection = cache(Connection)


@cache
def with_table(host: str) -> Connection:
    connection(host).query("CREATE TABLE IF NOT EXISTS numbers (number integer)")
    return connection(host)


def primary() -> Connection:
    *replicas, last = sys.argv[1:]
    promoted = (host for host in replicas if connection(host).query("SELECT pg_is_in_recovery()") == [b"f"])
    return with_table(next(promoted, last))


def handle(request: Body) -> Body:
    if request["type"] == "add":
        primary().query(f"INSERT INTO numbers VALUES ({request['element']})")
        return {}
    return {"value": [int(row) for row in primary().query("SELECT number FROM numbers")]}


def disconnect() -> None:
    connection.cache_clear()
    with_table.cache_clear()


serve(handle, disconnect)
