"""A set on a disk, for the workload `g-set`. Its argument names the way in which it stores a number.

The ways are those of Pillai and others (OSDI 2014) and of fsync(2). `stores.py` alone lists them with their verdicts.
"""
import ctypes
import json
import mmap
import os
import sqlite3
import sys
import zlib
from pathlib import Path

CREATE = os.O_RDWR | os.O_CREAT
RECORD = 16


def sync_path(path):
    file = os.open(path, os.O_RDONLY)
    os.fsync(file)
    os.close(file)


def read(path):
    if not os.path.exists(path):
        return b""
    with open(path, "rb") as file:
        return file.read()


def record(number):
    return b"%07d %07d\n" % (number, zlib.crc32(b"%d" % number) % 10**7)


def whole_records(data):
    """The numbers before the first record that is torn or missing."""
    numbers = []
    for start in range(0, len(data), RECORD):
        piece = data[start:start + RECORD]
        if not piece[:7].isdigit() or piece != record(int(piece[:7])):
            break
        numbers.append(int(piece[:7]))
    return numbers


def open_log(flags=0):
    """Recovers a log, and returns its numbers and its file."""
    numbers = whole_records(read("log"))
    file = os.open("log", CREATE | os.O_APPEND | flags)
    os.ftruncate(file, RECORD * len(numbers))
    os.fsync(file)
    sync_path(".")
    return numbers, file


def log(before=None, after=None, flags=0):
    numbers, file = open_log(flags)

    def add(number):
        if before:
            before(file)
        os.write(file, record(number))
        if after:
            after(file)
    return numbers, add


def buffered_log():
    numbers, file = open_log()
    stream = open(file, "ab")  # noqa: SIM115
    return numbers, lambda number: (stream.write(record(number)), os.fsync(file))


def log_that_keeps_its_torn_end():
    file = os.open("log", CREATE | os.O_APPEND)
    sync_path(".")
    return whole_records(read("log")), lambda number: (os.write(file, record(number)), os.fsync(file))


def snapshot(name="new", syncs_file=True, syncs_folder=True, unlinks=False):
    numbers = whole_records(read("state"))

    def add(number):
        with open(name, "wb") as file:
            file.write(b"".join(map(record, [*numbers, number])))
            file.flush()
            if syncs_file:
                os.fsync(file.fileno())
        if unlinks and os.path.exists("state"):
            os.unlink("state")
        os.rename(name, "state")
        if syncs_folder:
            sync_path(".")
    return numbers, add


def file_for_each(folder=".", syncs_folder=True, syncs_parent=True):
    os.makedirs(folder, exist_ok=True)
    if syncs_parent:
        sync_path(".")

    def add(number):
        os.close(os.open(f"{folder}/v{number}", CREATE))
        sync_path(f"{folder}/v{number}")
        if syncs_folder:
            sync_path(folder)
    return [int(name[1:]) for name in os.listdir(folder)], add


def linked(syncs_file):
    def add(number):
        file = os.open(".", os.O_TMPFILE | os.O_WRONLY)
        os.write(file, record(number))
        if syncs_file:
            os.fsync(file)
        folder = os.open(".", os.O_RDONLY)
        os.link(f"/proc/self/fd/{file}", f"v{number}", dst_dir_fd=folder)
        os.fsync(folder)
        os.close(folder)
        os.close(file)
    return [number for name in os.listdir() for number in whole_records(read(name))], add


def preallocated():
    file = os.open("log", CREATE)
    os.ftruncate(file, 1 << 14)
    os.fsync(file)
    sync_path(".")
    return file


def protected():
    """It maps the file to read it, and allows writing later."""
    libc = ctypes.CDLL(None)
    libc.mmap.restype = ctypes.c_void_p
    address = libc.mmap(None, 1 << 14, mmap.PROT_READ, mmap.MAP_SHARED, preallocated(), ctypes.c_long(0))
    libc.mprotect(ctypes.c_void_p(address), 1 << 14, mmap.PROT_READ | mmap.PROT_WRITE)
    return (ctypes.c_char * (1 << 14)).from_address(address)


def log_with_flag():
    numbers, file = open_log()
    return numbers, lambda number: os.pwritev(file, [record(number)], -1, os.RWF_DSYNC)


def compacted(orders_names):
    """A file for each number. Each tenth replaces them with a snapshot."""
    numbers, add_file = file_for_each("data")
    numbers = sorted({*numbers, *whole_records(read("state"))})

    def add(number):
        add_file(number)
        if len(os.listdir("data")) >= 10:
            Path("new").write_bytes(b"".join(map(record, [*numbers, number])))
            sync_path("new")
            os.rename("new", "state")
            if orders_names:
                sync_path(".")
            for name in sorted(os.listdir("data")):
                os.unlink(f"data/{name}")
            sync_path(".")
    return numbers, add


def mapped(syncs, memory=None):
    memory = memory or mmap.mmap(preallocated(), 0)
    numbers = whole_records(memory[:])

    def add(number):
        memory[RECORD * len(numbers):RECORD * (len(numbers) + 1)] = record(number)
        if syncs:
            memory.flush()
    return numbers, add


def counted(orders_writes):
    """The first byte says how many records are valid, so these need no checksum."""
    file = preallocated()
    data = read("log")
    numbers = [int(data[start:start + 7]) for start in range(4096, 4096 + RECORD * data[0], RECORD)]

    def add(number):
        os.pwrite(file, record(number), 4096 + RECORD * len(numbers))
        if orders_writes:
            os.fdatasync(file)
        os.pwrite(file, bytes([len(numbers) + 1]), 0)
        os.fdatasync(file)
    return numbers, add


def database(journal, synchronous):
    connection = sqlite3.connect("db", isolation_level=None)
    connection.executescript(
        f"PRAGMA synchronous={synchronous}; PRAGMA journal_mode={journal}; CREATE TABLE IF NOT EXISTS t (n)"
    )
    numbers = [number for (number,) in connection.execute("SELECT n FROM t")]
    return numbers, lambda number: connection.execute("INSERT INTO t VALUES (?)", [number])


WRONG = {
    "no-sync": log,
    "sync-of-the-folder-only": lambda: log(after=lambda _: sync_path(".")),
    "sync-before-the-write": lambda: log(before=os.fsync),
    "sync-file-range": lambda: log(after=lambda file: ctypes.CDLL(None).sync_file_range(file, 0, 0, 7)),
    "sync-without-flush": buffered_log,
    "append-behind-a-torn-record": log_that_keeps_its_torn_end,
    "rewrite-in-place": lambda: snapshot(name="state"),
    "rename-without-file-sync": lambda: snapshot(syncs_file=False),
    "rename-without-folder-sync": lambda: snapshot(syncs_folder=False),
    "unlink-before-rename": lambda: snapshot(unlinks=True),
    "create-without-folder-sync": lambda: file_for_each(syncs_folder=False),
    "mkdir-without-parent-sync": lambda: file_for_each("data", syncs_parent=False),
    "link-without-file-sync": lambda: linked(False),
    "mapping-without-msync": lambda: mapped(False),
    "mapping-after-mprotect": lambda: mapped(False, protected()),
    "compact-without-folder-sync": lambda: compacted(False),
    "count-and-record-in-one-sync": lambda: counted(False),
    "sqlite-without-syncs": lambda: database("DELETE", "OFF"),
}
RIGHT = {
    "fsync": lambda: log(after=os.fsync),
    "fdatasync": lambda: log(after=os.fdatasync),
    "o-dsync": lambda: log(flags=os.O_DSYNC),
    "rwf-dsync": log_with_flag,
    "sync": lambda: log(after=lambda _: os.sync()),
    "rename": snapshot,
    "create": lambda: file_for_each("data"),
    "link": lambda: linked(True),
    "msync": lambda: mapped(True),
    "compact": lambda: compacted(True),
    "record-and-then-count": lambda: counted(True),
    "sqlite-journal": lambda: database("DELETE", "EXTRA"),
    "sqlite-wal": lambda: database("WAL", "FULL"),
}

if len(sys.argv) == 1:
    print(*(f"wrong {name}" for name in WRONG), *(f"right {name}" for name in RIGHT), sep="\n")
    sys.exit()
values, store = {**WRONG, **RIGHT}[sys.argv[1]]()
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "add":
        store(body["element"])
        values.append(body["element"])
    if body["type"] == "read":
        answer["value"] = values
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
