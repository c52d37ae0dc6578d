"""A server for the tests of sockets and disks. Its first argument names what it does, and it logs what it sees."""
import ctypes
import errno
import hashlib
import os
import select
import signal
import socket
import struct
import sys
import threading
import time
from pathlib import Path

me, begun = socket.gethostname(), time.monotonic()
BULK = bytes(range(256)) * 8192


def say(*words):
    print(*words, flush=True)


def attempt(name, action):
    start = time.monotonic()
    try:
        result = action()
    except OSError as error:
        result = errno.errorcode.get(error.errno, "timeout")
    say(name, result, f"after {time.monotonic() - start:.0f}s")


def listen():
    return socket.create_server(("0.0.0.0", 80))


def until(second):
    time.sleep(begun + second - time.monotonic())


def digest_server():
    """Answers the digest of all that a connection sends. It begins to read after two seconds."""
    def handle(connection):
        time.sleep(2)
        with connection:
            connection.sendall(hashlib.sha1(connection.makefile("rb").read()).digest())

    def echo():
        udp = socket.socket(type=socket.SOCK_DGRAM)
        udp.bind(("", 53))
        while True:
            data, sender = udp.recvfrom(100)
            udp.sendto(data + sender[0].encode(), sender)

    threading.Thread(target=echo).start()
    listener = listen()
    attempt("taken", listen)
    while True:
        threading.Thread(target=handle, args=[listener.accept()[0]]).start()


def upload(send):
    with socket.create_connection(("n0", 80), timeout=20) as connection:
        start = time.monotonic()
        send(connection)
        was_held_back = time.monotonic() - start >= 1.9
        connection.shutdown(socket.SHUT_WR)
        return was_held_back, connection.makefile("rb").read() == hashlib.sha1(BULK).digest()


def network():
    if me == "n0":
        return digest_server()
    listener = listen()
    until(0.1)
    attempt("closed port", lambda: socket.create_connection(("n0", 81)))
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.sendto(b"from ", ("n0", 53))
    attempt("udp", lambda: udp.recvfrom(100))
    udp.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 1, 0))
    attempt("silence", lambda: udp.recv(1))
    own = socket.create_connection(("localhost", 80))
    threading.Timer(1, own.send, [b"cd"]).start()
    own.send(b"ab")
    attempt("loopback", lambda: listener.accept()[0].recv(4, socket.MSG_WAITALL))
    until(3)
    attempt("bulk", lambda: upload(lambda connection: connection.sendall(BULK)))
    with open("bulk", "w+b") as file:
        file.write(BULK)
        file.seek(0)
        attempt("sendfile", lambda: upload(lambda connection: connection.sendfile(file)))
    until(40)
    old = socket.create_connection(("n0", 80))
    until(43)
    old.send(b"to a node that has restarted")
    attempt("old", lambda: old.recv(1))
    until(50.5)
    attempt("impatient", lambda: socket.create_connection(("n0", 80), timeout=2))
    attempt("patient", lambda: socket.create_connection(("n0", 80)))
    libc = ctypes.CDLL(None)
    timer = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    libc.timerfd_settime(timer, 0, struct.pack("4l", 1, 0, 2, 0), None)
    attempt("timerfd", lambda: select.select([timer], [], [])[0] == [timer])
    time.sleep(3.5)
    say("expirations", *struct.unpack("l", os.read(timer, 8)))
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.alarm(3)
    attempt("alarm", signal.pause)
    reader, writer = os.pipe()
    threading.Thread(target=lambda: say("pipe", os.write(writer, BULK) == len(BULK))).start()
    time.sleep(1)
    with open(reader, "rb") as pipe:
        say("piped", pipe.read(len(BULK)) == BULK)
    child = os.fork() or os._exit(os.getpid() % 100)
    say("child", child, os.waitpid(child, 0) == (child, child % 100 << 8))


def write(name, text, mode="w"):
    with open(name, mode) as file:
        file.write(text)


def disk():
    say("found", {name: Path(name).read_text() if os.path.isfile(name) else "/" for name in sorted(os.listdir())})
    if os.path.exists("log"):
        return
    for name in "log", "old", "gone", "cut":
        write(name, name)
    # The disk is still busy with the new folder.
    time.sleep(1)
    attempt("sync", os.sync)
    write("log", "-appended", "a")
    write("old", "OL", "r+")
    write("new", "new")
    os.rename("new", "old")
    os.unlink(os.path.abspath("gone"))
    os.truncate("cut", 1)
    os.mkdir("folder")


def misbehave(flaw, *arguments):
    say("started")
    if flaw == "deaf": time.sleep(1000)
    if flaw == "slow":
        for step in lambda: time.sleep(0.1), os.sync, lambda: time.sleep(0.4):
            step()
    if flaw == "loopback": socket.create_server(("127.0.0.1", 80)).accept()
    if flaw == "daemon": os.fork() and os._exit(0)
    while flaw == "spins": pass
    while flaw == "forks": os.fork() or time.sleep(1000)
    if flaw == "option": socket.socket().setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, b"reno")
    if flaw == "connects": socket.create_connection(("127.0.0.1", int(arguments[0])))
    if flaw == "unix": socket.socket(socket.AF_UNIX).connect(arguments[0] + "/socket")
    if flaw == "writes":
        kept = arguments[0] + "/kept"
        os.symlink(kept, "link")
        for action in os.unlink, lambda path: os.rename(path, "mine"), lambda path: os.link(path, "mine"), lambda _: write("link", ""):
            attempt("outside", lambda action=action: action(kept))
        write(arguments[0] + "/new", "")


if sys.argv[1] == "network":
    network()
elif sys.argv[1] == "disk":
    listener = listen()
    disk()
else:
    misbehave(*sys.argv[1:])
    listener = listen()
time.sleep(1000)
