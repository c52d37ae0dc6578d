"""Puts each element into beanstalkd as a job. A read reserves all jobs, and then gives them back."""

import socket
import sys
from functools import cache
from io import BufferedRWPair

from driver import Body, serve


@cache
def connection() -> BufferedRWPair:
    return socket.create_connection((sys.argv[1], 11300), timeout=0.8).makefile("rwb")


def call(command: str, *expected: str) -> list[str]:
    """Returns the words of the answer."""
    connection().write(f"{command}\r\n".encode())
    connection().flush()
    answer = connection().readline().decode()
    if not answer.startswith(expected):
        raise ConnectionError(answer or "the server closed the connection")
    return answer.split()


def handle(request: Body) -> Body:
    if request["type"] == "add":
        job = str(request["element"])
        call(f"put 0 0 60 {len(job)}\r\n{job}", "INSERTED")
        return {}
    jobs = []
    while (answer := call("reserve-with-timeout 0", "RESERVED", "TIMED_OUT"))[0] == "RESERVED":
        size = int(answer[2]) + len("\r\n")
        if len(body := connection().read(size)) < size:
            raise ConnectionError("the server closed the connection")
        # A kill between the writes of a job's header and its body leaves a job of zero bytes.
        if any(body):
            jobs.append(int(body))
    # The server releases the jobs of a connection that is closed.
    connection.cache_clear()
    return {"value": jobs}


serve(handle, connection.cache_clear)
