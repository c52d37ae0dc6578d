"""An ordinary HTTP service that keeps a set of numbers in a file: service.py [no-sync]"""

import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

FILE = Path("numbers.txt")


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        with FILE.open("a") as file:
            file.write(self.path.removeprefix("/") + "\n")
            file.flush()
            if "no-sync" not in sys.argv:
                os.fsync(file.fileno())
        self.answer(b"")

    def do_GET(self) -> None:
        self.answer(FILE.read_bytes())

    def answer(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


# A new file is durable only when its folder is synced too.
FILE.touch()
os.fsync(os.open(".", os.O_RDONLY))
ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
