"""A driver for Redis, with the workloads `g-set`, `lin-kv`, `lock` and `job-queue`.

    redis_driver.py HOST [sentinel] [wait] [pop]

With `sentinel`, HOST is a Sentinel that knows the primary. With `wait`, a request succeeds only when a replica has caught up.
With `pop`, Redis forgets a job as soon as a worker takes it. In a Redis Cluster the driver follows redirections.
"""

import socket
import sys
from typing import Any

from driver import NO_SUCH_KEY, OTHER_VALUE, UNAVAILABLE, Body, Refused, serve

HOST, *OPTIONS = sys.argv[1:]
CAS = "local old = redis.call('GET', KEYS[1]) if old == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) end return old"

# Redis runs a script as one step. Only the owner may delete the lock: its lease may have run out, and another may hold it now.
ACQUIRE = "if redis.call('SET', 'lock', ARGV[1], 'NX', unpack(ARGV, 2)) then return redis.call('INCR', 'token') end"
RELEASE = "if redis.call('GET', 'lock') == ARGV[1] then return redis.call('DEL', 'lock') end"

# The score of a job is the time in milliseconds at which it is due. A job that is taken is due again half a second later.
TAKE = """
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local job = redis.call('ZRANGEBYSCORE', 'jobs', 0, now, 'LIMIT', 0, 1)[1]
if job then redis.call('ZADD', 'jobs', now + 500, job) end
return job
"""
POP = "return redis.call('ZPOPMIN', 'jobs')[1]"


class Connection:
    def __init__(self, host: str, port: int) -> None:
        try:
            self.file = socket.create_connection((host, port), timeout=0.4).makefile("rwb")
        except OSError as error:
            raise Refused(UNAVAILABLE, str(error)) from error

    def call(self, *words: object) -> Any:
        self.file.write((f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)).encode())
        self.file.flush()
        return self.reply()

    def line(self) -> str:
        line = self.file.readline().decode()
        if not line.endswith("\r\n"):
            raise ConnectionError("the server closed the connection")
        return line.strip()

    def reply(self) -> Any:
        line = self.line()
        kind, rest = line[0], line[1:]
        if kind == "-":
            raise Refused(UNAVAILABLE, rest)
        if kind == "*":
            return [self.reply() for _ in range(int(rest))]
        if kind == "$":
            return None if rest == "-1" else self.line()
        return rest


connections: list[Connection] = []


def connect() -> Connection:
    if "sentinel" not in OPTIONS:
        return Connection(HOST, 6379)
    host, port = Connection(HOST, 26379).call("SENTINEL", "get-master-addr-by-name", "main")
    return Connection(host, int(port))


def call(*words: object) -> Any:
    if not connections:
        connections.append(connect())
    try:
        return connections[0].call(*words)
    except Refused as error:
        connections.clear()
        if not str(error).startswith("MOVED"):
            raise
        connections.append(Connection(str(error).split()[2].split(":")[0], 6379))
        return connections[0].call(*words)


def replicated(*words: object) -> Any:
    """A read must wait too: it may have seen a write that no replica has."""
    result = call(*words)
    try:
        # WAIT waits for the last write of its own connection.
        if "wait" in OPTIONS and connections[0].call("INCR", "fence") and connections[0].call("WAIT", 1, 200) == "0":
            raise TimeoutError("no replica has answered")
    except Refused as error:
        # The request itself has taken effect.
        raise ConnectionError(str(error)) from error
    return result


def handle(request: Body) -> Body:
    match request:
        case {"type": "add", "element": element}:
            replicated("SADD", "set", element)
        case {"type": "read", "key": key}:
            value = replicated("GET", key)
            return {"value": None if value is None else int(value)}
        case {"type": "read"}:
            return {"value": sorted(int(element) for element in replicated("SMEMBERS", "set"))}
        case {"type": "write", "key": key, "value": value}:
            replicated("SET", key, value)
        case {"type": "cas", "key": key, "from": expected, "to": value}:
            old = replicated("EVAL", CAS, 1, key, expected, value)
            if old != str(expected):
                raise Refused(NO_SUCH_KEY if old is None else OTHER_VALUE)
        case {"type": "acquire", "owner": owner}:
            expiry = ["PX", request["lease_ms"]] if "lease_ms" in request else []
            token = replicated("EVAL", ACQUIRE, 0, owner, *expiry)
            if token is None:
                raise Refused(OTHER_VALUE, "the lock is taken")
            return {"token": int(token)}
        case {"type": "release", "owner": owner}:
            if replicated("EVAL", RELEASE, 0, owner) is None:
                raise Refused(OTHER_VALUE, "this owner does not hold the lock")
        case {"type": "enqueue", "job": job}:
            replicated("ZADD", "jobs", 0, job)
        case {"type": "take"}:
            job = replicated("EVAL", POP if "pop" in OPTIONS else TAKE, 0)
            return {"job": None if job is None else int(job)}
        case {"type": "acknowledge", "job": job}:
            replicated("ZREM", "jobs", job)
        case _:
            raise NotImplementedError(request["type"])
    return {}


serve(handle, connections.clear)
