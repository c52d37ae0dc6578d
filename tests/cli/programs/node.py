"""A node for every workload. It is right as a single server, unless its argument names a flaw.

With the name of a service as its argument it keeps its data there, and is as right as that service.
"""
import json, os, sys, time

flaw, data, count, waiting = sys.argv[1], {}, 0, {}

RACE = """==================
WARNING: DATA RACE
Write at 0x00c00007c180 by goroutine 8:
  runtime.mapassign_fast64()
      /usr/lib/go/src/runtime/map_fast64.go:93 +0x0
  main.add()
      /home/node/main.go:31 +0x44

Previous read at 0x00c00007c180 by goroutine 7:
  main.read()
      /home/node/main.go:40 +0x3a

Goroutine 8 (running) created at:
  main.main()
      /home/node/main.go:12 +0x1d
=================="""


def has(name):
    """Whether this flaw strikes now. Most requests are handled correctly."""
    return flaw == name and count % 5 == 0


def send(dest, body):
    print(json.dumps({"src": "n9" if has("other-src") else me, "dest": "n9" if has("no-dest") else dest, "body": body}), flush=True)


def error(code):
    return {"type": "error", "code": code}


def add(value):
    copies = 0 if has("loses") else 2 if has("doubles") else 1
    data.setdefault("all", []).extend([value] * copies + [-count] * has("invents"))
    return error(11) if has("denies") else error(13) if has("doubts") else {}


def register(kind, key, body):
    if kind != "write" and key not in data:
        return error(20)
    if kind == "read":
        return {"value": data[key]}
    if kind == "cas" and data[key] != body["from"] and not has("blind-cas"):
        return error(22)
    if kind == "cas" and has("shy-cas"):
        return error(22)
    if not has("loses"):
        data[key] = body.get("to", body.get("value"))
    return {}


def txn(steps):
    if flaw == "stores-nothing": data.clear()
    for step in steps:
        function, key, value = step
        if function == "r":
            step[2] = None if has("stale") and len(steps) == 1 else data.get(key, 0 if flaw == "zero" else None)
        else:
            data[key] = value if function == "w" else data.get(key, []) + [value]
    return error(30) if has("denies") else {"txn": steps[has("shortens"):]}


def append(log, message):
    offset = (10**6 - count if flaw == "falls" else log[-1][0] if log and has("reuses") else count * 10**9)
    if not has("loses") and not (flaw == "truncates" and len(log) > 2):
        log += [[offset, message]] + [[offset + 1, message]] * has("doubles") + [[offset + 1, -count]] * has("invents")
    return error(11) if has("denies") else {"offset": offset}


def poll(key, first):
    is_early = time.monotonic() - begun < 1
    found = sorted(entry for entry in data.get(key, []) if entry[0] >= first or has("rewinds"))
    return found[(has("skips") or flaw == "starts-late" and first == 0) and is_early:]


def misbehave():
    if has("rubbish"): print("hello", flush=True)
    if has("no-type"): send(me, {})
    if has("no-object"): send(me, [])
    if flaw == "storm" and count > 2: send(me, {"type": "again"})
    if has("race"): print(RACE, file=sys.stderr)
    if has("ends"): raise KeyError("the last words")
    if has("socket"): __import__("socket").socket(type=5)
    while has("spins"): pass
    while has("floods"): send(me, {"type": "more"})
    while has("long-line"): print("x" * 10_000, end="")
    while has("long-log"): print("x" * 10_000, file=sys.stderr)
    for _ in range(70 * has("forks")):
        if os.fork() == 0: time.sleep(1000)
    if has("alarm"): __import__("signal").setitimer(2, 1000)
    if flaw == "busy-wait" and count == 2:
        __import__("threading").Timer(0.1, data.update, [{"woken": True}]).start()
        while not data: pass
    if has("hangs") or flaw == "hangs-late" and count == 100: time.sleep(1000)


def handle(kind, body):
    if flaw == "surplus-" + kind: return {**body, "type": kind + "_ok"}
    if kind in ("init", "topology"): return {}
    if kind == "echo": return {} if has("no-field") else {"echo": body["echo"] + "!" * has("invents")}
    if kind == "generate": return {"id": [os.fstat(0).st_ino if flaw == "inode" else me, count - has("doubles")]}
    if kind in ("broadcast", "add"): return add(body.get("message", body.get("element", body.get("delta"))))
    if kind == "txn": return txn(body["txn"])
    if kind == "send": return append(data.setdefault(body["key"], []), body["msg"])
    if kind == "poll" and flaw == "needs-key" and not data.keys() >= body["offsets"].keys(): return error(20)
    if kind == "poll": return {"msgs": {key: poll(key, first) for key, first in body["offsets"].items()}}
    if kind == "commit_offsets": return data.setdefault("committed", {}).update(body["offsets"]) or {}
    if kind == "list_committed_offsets":
        committed = {} if flaw == "forgets-commits" else data.get("committed", {})
        return {"offsets": {key: offset + 2 * has("invents-commits") for key, offset in committed.items()}}
    if "key" in body: return register(kind, body["key"], body)
    values = data.get("all", [])
    workload = os.environ.get("KIND", "broadcast")
    if "counter" in workload: return {"value": sum(values) + 10**6 * (has("guesses") and count < 50)}
    return {"messages" if workload == "broadcast" else "value": values + [count] * (has("guesses") and count < 20)}


begun = time.monotonic()
print("started", file=sys.stderr)
for message in map(json.loads, sys.stdin):
    me, src, body, count = message["dest"], message["src"], message["body"], count + 1
    misbehave()
    if src == flaw:
        client, asked = waiting.pop(body["in_reply_to"])
        send(client, {**({"type": "generate_ok", "id": body["ts"]} if "ts" in body else body), "in_reply_to": asked})
    elif flaw in ("lin-kv", "seq-kv", "lww-kv", "lin-tso") and src != "c0":
        waiting[count] = src, body["msg_id"]
        send(flaw, {**body, "type": body["type"].replace("generate", "ts"), "msg_id": count})
    elif flaw != "mute" and not has("ignores") and "msg_id" in body:
        answer = error(11) if flaw == "refuses" and src != "c0" else handle(body["type"], body)
        for _ in range(1 + has("twice")):
            send(src, {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **answer})
