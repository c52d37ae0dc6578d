#!/usr/bin/env python3
"""Tests `faultlab store`: the Raft demo passes the track, and mistakes in it get their names.

Arguments choose among `reference`, `slow-start`, `starter`, `unlogged-victory` and the names in
mistakes.toml.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import tomllib

ROOT = Path(__file__).resolve().parents[2]
FAULTLAB = os.path.abspath(shutil.which(os.environ.get("FAULTLAB", "faultlab")) or "faultlab")
MISTAKES = tomllib.loads(Path(__file__).with_name("mistakes.toml").read_text())["mistake"]


def faultlab(folder, *words, status=0):
    command = [FAULTLAB, *words]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    output = done.stdout + done.stderr
    assert done.returncode == status, f"{' '.join(words)} ended with {done.returncode}:\n{output}"
    return output


def copy_of_demo(work, edits=()):
    """Its path is the same each time, so that Go compiles only what an edit has changed."""
    shutil.rmtree(work / "raft", ignore_errors=True)
    leftovers = shutil.ignore_patterns("bin", "out", "progress.txt")
    for name in ["raft", "kit"]:
        shutil.copytree(ROOT / "demos" / name, work / name, ignore=leftovers, dirs_exist_ok=True)
    for name, old, new in edits:
        file = work / "raft" / name
        assert file.read_text().count(old) == 1, f"{name} must have this once: {old}"
        file.write_text(file.read_text().replace(old, new))
    return work / "raft"


def reference(work):
    store = copy_of_demo(work)
    faultlab(store, "store", "prove", "--faults", "10")
    assert "This store has survived" in (store / "out/store/proof/index.html").read_text()
    assert faultlab(store, "store", "list").count("✓") == 10


def slow_start(work):
    """A right store may still be starting when a server crashes, or when an old answer arrives."""
    listen = "\tlistener, err := kit.Listen(*listen)\n"
    store = copy_of_demo(work, [("server.go", listen, "\tkit.Sleep(ctx, 50e6)\n" + listen)])
    faultlab(store, "store", "check", "election", "--scenario", "two-down")
    faultlab(store, "store", "check", "storm")


def unlogged_victory(work):
    """A right store may log that it leads only when it has saved its first entry."""
    edit = ("raft/node.go", "} else {\n\t\tn.trace()", "} else if role != Leader {\n\t\tn.trace()")
    store = copy_of_demo(work, [edit])
    faultlab(store, "store", "check", "recovery", "--scenario", "winner-killed")
    story = (store / "out/store/recovery/story.txt").read_text()
    assert "raft-status role=leader term=1 " not in story and " log=1\n" in story, story


def starter(work):
    """It compiles and fails. Its failure repeats, and so does that of a store that is broken."""
    faultlab(work, "store", "start", "new")
    store = work / "new"
    assert not subprocess.check_output(["gofmt", "-l", "."], cwd=store)
    subprocess.run(["go", "vet"], cwd=store, check=True)
    assert "got `501 not written yet`" in faultlab(store, "store", "check", status=1)
    assert "wrong-interface" in faultlab(store, "run", "out/store/server/scenario.toml", status=1)
    for body, status, expected in [
        ("oops", 2, "does not compile"),
        ("for { time.Sleep(time.Hour) }", 1, "did not listen"),
        ('for { println("again", time.Second) }', 4, "Log changes"),
    ]:
        (store / "main.go").write_text(f'package main\nimport "time"\nfunc main() {{ {body} }}\n')
        output = faultlab(store, "store", "check", status=status)
        assert expected in " ".join(output.split()), output


def caught(work, mistake):
    store = copy_of_demo(work, mistake["edits"])
    only = ["--scenario", mistake["scenario"]] if "scenario" in mistake else []
    output = faultlab(store, "store", "check", mistake["stage"], *only, "--no-shrink", status=1)
    named = re.search(r"^Mistake +(\S+)\n +\S", output, re.MULTILINE)
    assert named and named[1] == mistake["name"], output
    scenario = f"out/store/{mistake['stage']}/scenario.toml"
    assert mistake["name"] in faultlab(store, "run", scenario, "--no-files", status=1)


def main():
    tests = {"reference": reference, "slow-start": slow_start, "starter": starter}
    tests["unlogged-victory"] = unlogged_victory
    for mistake in MISTAKES:
        name = mistake["name"]
        tests[f"{name}-in-{mistake['stage']}" if name in tests else name] = lambda work, mistake=mistake: caught(work, mistake)
    chosen = sys.argv[1:] or list(tests)
    failed = 0
    with tempfile.TemporaryDirectory() as work:
        for name in chosen:
            begun = time.monotonic()
            try:
                tests[name](Path(work))
                print(f"ok      {name} ({time.monotonic() - begun:.0f} s)", flush=True)
            except AssertionError as failure:
                failed += 1
                print(f"FAIL    {name}: {failure}", flush=True)
    print(f"store: {len(chosen) - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
