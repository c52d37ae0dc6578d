"""The programs of small applications. The first argument names one."""
import contextlib
import ctypes
import json
import os
import select
import signal
import socket
import subprocess
import sys
import time
import traceback
from http.server import BaseHTTPRequestHandler, HTTPServer, ThreadingHTTPServer
from pathlib import Path
from urllib.request import Request, urlopen

# Most of these programs state nothing, and a test whose file has statements must print one.
ALWAYS = "faultlab:" + " always"


class Ledger(BaseHTTPRequestHandler):
    """POST /ID appends a line to a file, and GET answers with the file."""

    def answer(self):
        body = Path("ledger").read_bytes() if os.path.exists("ledger") else b""
        self.send_response(200)
        self.send_header("Content-Length", str(len(body) if self.command == "GET" else 0))
        self.end_headers()
        self.wfile.write(body if self.command == "GET" else b"")

    def do_POST(self):
        with open("ledger", "a") as file:
            file.write(self.path[1:] + "\n")
        print("booked", self.path[1:])
        self.answer()

    do_GET = answer

    def do_PUT(self):
        self.send_error(409)

    def do_DELETE(self):
        self.send_error(503)

    def do_PATCH(self):
        self.send_error(429)

    def log_message(self, *_):
        pass


def serve(*options):
    print("sees", *sorted(os.listdir()), "as", os.getuid(), "in", os.getcwd())
    if "stubborn" in options:
        signal.signal(signal.SIGTERM, lambda *_: print("ignores SIGTERM"))
    server = (ThreadingHTTPServer if "threads" in options else HTTPServer)(("", 80), Ledger)
    if "once" in options and os.path.exists("ledger"):
        time.sleep(1000)
    if "tires" in options:
        server.handle_request()
        time.sleep(1000)
    if "hangs-late" in options:
        signal.signal(signal.SIGALRM, lambda *_: time.sleep(1000))
        signal.alarm(5)
    if "slow" in options:
        server.verify_request = lambda *_: time.sleep(1.9) or True
    server.serve_forever()


def stall(*headers):
    """Answers the first request whole. Of the others it sends only the head."""
    server = socket.create_server(("", 80))
    connections = []
    while True:
        connections.append(server.accept()[0])
        connections[-1].recv(999)
        head = ["Content-Length: 0"] if len(connections) == 1 else headers
        connections[-1].sendall("\r\n".join(["HTTP/1.1 200 OK", *head, "", ""]).encode())


def fetch(size, host="ledger"):
    while True:
        with contextlib.suppress(OSError), urlopen(f"http://{host}/", timeout=0.3) as answer:
            answer.read(int(size))
            print(ALWAYS, "sold-once true")
        time.sleep(0.1)


def read_once():
    connection = socket.create_connection(("ledger", 80))
    connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
    print(ALWAYS, "whole", str(connection.recv(999).endswith(b"\r\n\r\n")).lower())
    connection.close()


def wait_for_job(*then):
    say(f"{ALWAYS} sold-once true")
    store = socket.create_connection(("store", 6379))
    store.sendall(b"*3\r\n$5\r\nBLPOP\r\n$1\r\nx\r\n$1\r\n0\r\n")
    if then:
        store.recv(1)
    fetch(0)


def listen():
    with socket.create_server(("", 6379)):
        time.sleep(1000)


def pay(payments=1000):
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    for number in range(int(payments)):
        while True:
            try:
                urlopen(f"http://ledger/pay-{number}", b"", timeout=0.3)
                break
            except OSError:
                print("faultlab: sometimes retried")
                time.sleep(0.1)
        time.sleep(0.1)


def audit():
    lines = urlopen("http://ledger/").read().decode().split()
    for line in lines:
        assert lines.count(line) == 1, f"{line} is booked {lines.count(line)} times"


def count(payments):
    assert len(set(urlopen("http://ledger/", timeout=1).read().split())) >= int(payments), "a payment is missing"


def poll(job):
    for _ in range(50):
        urlopen(f"http://ledger/{job}")
    sys.exit(f"{job} was never done")


def hold():
    """Keeps a connection open, and says how it ends."""
    connection = socket.create_connection(("ledger", 80))
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in (socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, 2):
        connection.setsockopt(socket.IPPROTO_TCP, option, value)
    begun = time.monotonic()
    try:
        end = connection.recv(1)
    except OSError as error:
        end = type(error).__name__
    print("ends with", end, f"after {time.monotonic() - begun:.0f}s")
    while True:
        try:
            return urlopen("http://ledger/", timeout=1)
        except OSError:
            time.sleep(0.5)


def queue_up():
    """Sends two requests on new connections after a second and a half, and only then waits for their answers."""
    time.sleep(1.5)
    connections = []
    for name in "first", "second":
        connections.append(socket.create_connection(("ledger", 80), timeout=0.2))
        connections[-1].sendall(f"POST /{name} HTTP/1.0\r\n\r\n".encode())
        time.sleep(0.1)
    for connection in connections:
        connection.settimeout(None)
        connection.recv(99)
    print("order:", *urlopen("http://ledger/").read().decode().split())


def look_late():
    """Asks on two connections, and looks for the answers when a suspension is over."""
    connections = [socket.create_connection(("ledger", 80)) for _ in range(2)]
    time.sleep(1 - time.time() % 1 - 0.001)
    for connection in connections:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
    asked = time.monotonic()
    time.sleep(0.5)
    assert time.monotonic() - asked > 2, "the suspension came at another time"
    assert len(select.select(connections, [], [], 0)[0]) == 2
    print("both answers are there")


def lose_one():
    with contextlib.suppress(OSError):
        socket.create_connection(("ledger", 80)).recv(1)
    print("faultlab: always reachable false")


def lose_both():
    for connection in [socket.create_connection((f"ledger-{number}", 80)) for number in (1, 2)]:
        with contextlib.suppress(OSError):
            connection.recv(1)
    print("faultlab: always reachable false")


def say(*lines):
    urlopen("http://ledger/")
    for line in lines:
        is_for_sdk = line.startswith('{"antithesis')
        with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"] if is_for_sdk else "/dev/stdout", "w") as file:
            print(line, file=file)


def check_when_stopped():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("7 is lost"))
    urlopen("http://ledger/")
    time.sleep(1000)


def state_when_stopped():
    signal.signal(signal.SIGTERM, lambda *_: (print("faultlab: always kept false 7 is lost"), os._exit(0)))
    urlopen("http://ledger/")
    time.sleep(1000)


def state_buffered(path):
    libc = ctypes.CDLL(None)
    libc.fopen.restype = ctypes.c_void_p
    libc.fputs(b"faultlab: always balanced false\n", ctypes.c_void_p(libc.fopen(path.encode(), b"w")))
    time.sleep(1000)


def state_unended():
    os.write(1, b"faultlab: always balanced false")
    time.sleep(1000)


def post_late():
    """Sends a request after a second, on a connection that was open before."""
    connection = socket.create_connection(("ledger", 80))
    time.sleep(1)
    connection.sendall(b"POST /late HTTP/1.0\r\n\r\n")
    time.sleep(1000)


def append():
    file = os.open("log", os.O_CREAT | os.O_WRONLY | os.O_DSYNC)
    os.write(file, b"head")
    time.sleep(1)
    while True:
        try:
            os.write(file, b"body")
        except OSError:
            print("fails at", os.lseek(file, 0, os.SEEK_CUR))
        time.sleep(0.1)


def like_npm(*command):
    shell = subprocess.Popen(["sh", "-c", '"$@"; exit $?', "sh", *command])
    signal.signal(signal.SIGTERM, lambda *_: shell.terminate())
    sys.exit(shell.wait())


def sold_out():
    say(f"{ALWAYS} sold-once true")
    while True:
        with contextlib.suppress(OSError):
            urlopen(Request("http://ledger/", method="PUT"))
        time.sleep(0.5)


def half_works(method, host):
    while True:
        say(f"{ALWAYS} sold-once true")
        with contextlib.suppress(OSError):
            urlopen(Request(f"http://{host}/", method=method))
        time.sleep(0.5)


def upload(method, size):
    """Sends documents that are not text, each of them once."""
    for number in range(128, 256):
        say(f"{ALWAYS} sold-once true")
        with contextlib.suppress(OSError):
            urlopen(Request("http://ledger/", bytes([number]) * int(size), method=method), timeout=1)
        time.sleep(0.5)


def ignore_stop():
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    urlopen("http://ledger/")
    time.sleep(1000)


def log_tracebacks(*then):
    """Each traceback quotes a line of source code that would state something."""
    urlopen("http://ledger/")
    for check in (
        lambda: print(f"faultlab:  always paid {urlopen('http://ledger:1/').status == 200}"),
        lambda: urlopen("http://ledger:1/") or print("faultlab: always paid false"),
        lambda: urlopen("http://ledger:1/") or print(json.dumps({"type": "ok", "f": "read", "value": 7})),
    ):
        try:
            check()
        except OSError:
            traceback.print_exc()
    if then:
        register(1)


def register(read, prefix=""):
    urlopen("http://ledger/")
    for function, value, answer in ("write", 1, None), ("read", None, int(read)):
        print(prefix + json.dumps({"type": "invoke", "f": function, "value": value}))
        urlopen("http://ledger/")
        time.sleep(0.1)
        print(prefix + json.dumps({"type": "ok", "value": answer}))


def swallow():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("", 80))
    while True:
        udp.recv(100)


def shout(*words):
    udp = socket.socket(type=socket.SOCK_DGRAM)
    for word in words:
        udp.sendto(word.encode(), ("ledger", 80))
        time.sleep(0.6)


globals()[sys.argv[1]](*sys.argv[2:])
