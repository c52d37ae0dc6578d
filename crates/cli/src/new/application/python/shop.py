"""The shop charges orders. POST /charges/ORDER charges one, and GET /charges/ORDER says how often it was charged."""

import os
import threading
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

# One line for each charge. Hold the lock while you use it.
LEDGER = Path("charges.txt")
LOCK = threading.Lock()


def count(order: str) -> int:
    return LEDGER.read_text().splitlines().count(order)


def charge(order: str) -> None:
    # BUG: a retry of a payment is charged like a new one.
    with LEDGER.open("a") as file:
        file.write(f"{order}\n")
        file.flush()
        print("charged", order, flush=True)
        os.fsync(file.fileno())


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle(self) -> None:
        # A customer who has stopped waiting is no error of the shop.
        with suppress(ConnectionError):
            super().handle()

    def do_POST(self) -> None:
        with LOCK:
            charge(self.path.removeprefix("/charges/"))
        self.answer("paid")

    def do_GET(self) -> None:
        with LOCK:
            charges = count(self.path.removeprefix("/charges/"))
        self.answer(str(charges))

    def answer(self, text: str) -> None:
        body = text.encode()
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, code: object = "-", size: object = "-") -> None:
        """Faultlab shows the requests itself."""


if __name__ == "__main__":
    LEDGER.touch()
    ThreadingHTTPServer(("", 8080), Handler).serve_forever()
