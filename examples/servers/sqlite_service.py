"""An HTTP service that keeps a set of numbers in SQLite. The file `settings` has its pragmas."""

import json
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

database = sqlite3.connect("numbers.db", isolation_level=None, check_same_thread=False)
lock = threading.Lock()


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        self.answer("INSERT INTO numbers VALUES (?)", int(self.path.removeprefix("/")))

    def do_GET(self) -> None:
        self.answer("SELECT number FROM numbers")

    def answer(self, statement: str, *values: int) -> None:
        with lock:
            body = json.dumps([number for (number,) in database.execute(statement, values)]).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


database.executescript(Path("settings").read_text())
database.execute("CREATE TABLE IF NOT EXISTS numbers (number integer)")
# SQLite ignores a pragma that it does not know, so the log has what is in force.
for pragma in ("journal_mode", "synchronous"):
    print(f"SQLite {sqlite3.sqlite_version} has {pragma} = {database.execute(f'PRAGMA {pragma}').fetchone()[0]}")
ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
