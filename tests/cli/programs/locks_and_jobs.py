"""A lock and a job queue in one node, with the flaw that the argument names."""

import json
import sys
import time

FLAW = sys.argv[1]
holder = None
expires = 0.0
token = 0
due = {}


def handle(request, now):
    global holder, expires, token
    match request["type"]:
        case "acquire":
            if holder is not None and now < expires or FLAW == "stuck" and token > 0:
                return {"type": "error", "code": 22}
            holder = request["owner"]
            expires = now + request.get("lease_ms", 1e9) / (4000 if FLAW == "hasty" else 1000)
            token = 1 if FLAW == "same-token" else token + 1
            return {} if FLAW == "no-token" else {"token": token}
        case "release":
            if holder != request["owner"] and FLAW != "anyone-releases":
                return {"type": "error", "code": 22}
            holder = None
        case "enqueue":
            due[request["job"]] = now
            return {"position": len(due)} if FLAW == "surplus" else {}
        case "take":
            job = next((job for job in due if due[job] <= now), None)
            if job is not None:
                due[job] = now + (1e9 if FLAW == "forgets" else 0.2)
                return {"job": -job if FLAW == "invents" else job}
        case "acknowledge":
            due.pop(abs(request["job"]), None)
        # As a set it stores nothing and invents a value, which Maelstrom would not report.
        case "add":
            return {"type": "error", "code": 11}
        case "read":
            return {"value": [-1]}
    return {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    answer = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **handle(request, time.monotonic())}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
