"""An HTTP service for all workloads of the built-in client. The argument names the way in which it answers, or its flaw."""
import itertools
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

WAY = sys.argv[1]
values, elements, jobs = {}, [], []
ids = itertools.count(1)
has_restarted = os.path.exists("started")
os.makedirs("started", exist_ok=True)


def handle(words, body):
    match words:
        case _ if WAY == "stays-broken" and has_restarted:
            return 500, None
        case ["set"]:
            return 200, {"items": elements[WAY == "loses":]}
        case ["add"]:
            elements.append(body["element"])
            return (500 if WAY == "fails-late" and len(elements) % 2 else 201), None
        case ["sum"]:
            return (200, sum(elements)) if elements else (404, None)
        case ["id"]:
            return 200, str(next(ids))
        case ["get", key] if WAY.startswith("omits"):
            value = values.pop(key, None) if WAY.endswith("forgets") else values.get(key)
            return 200, {} if value is None else {"value": value}
        case ["get", key]:
            return (200, values[key]) if key in values else (404, None)
        case ["put", key]:
            values[key] = body
        case ["cas", key, old, new]:
            if values.get(key) != int(old) and WAY != "loses":
                return (412 if key in values else 404), None
            values[key] = int(new)
        case ["lock", owner]:
            return (200, next(ids)) if values.setdefault("lock", owner) == owner or WAY == "loses" else (409, None)
        case ["unlock", owner]:
            if values.get("lock") != owner:
                return 409, None
            del values["lock"]
        case ["push", job]:
            jobs.append(int(job))
        case ["take"] if jobs:
            jobs.append(jobs.pop(0))
            return 200, jobs[-1]
        case ["done", job] if int(job) in jobs:
            jobs.remove(int(job))
    return 204, None


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.0" if WAY == "closes" else "HTTP/1.1"

    def do_POST(self):
        request = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, result = handle(self.path.split("/")[1:], json.loads(request or "null"))
        body = b"" if result is None else json.dumps(result).encode() + b" " * 300_000 * (WAY == "long")
        self.send_response(status)
        if WAY == "chunks" and body:
            self.send_header("Transfer-Encoding", "chunked")
            body = b"".join(b"1\r\n%c\r\n" % byte for byte in body) + b"0\r\n\r\n"
        elif WAY != "closes":
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 80), Handler).serve_forever()
