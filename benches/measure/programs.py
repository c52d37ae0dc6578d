"""The cost of real programs: servers, an application, and answers to lessons."""

import re
from pathlib import Path

from commands import ENVIRONMENT, ROOT, Ran, Rows, faultlab, median, run, seconds


def find_servers() -> None:
    ENVIRONMENT["PATH"] += ":" + run("env -u CARGO_TARGET_DIR xtask/scripts/servers", ROOT).output.strip()


def plan_of(sweep: Ran) -> tuple[str, int]:
    """The options that repeat the first failure of a sweep, and how many seeds that took."""
    plan, seed = re.findall(r"(--seed (\d+) --class \w+)", sweep.output)[0]
    return plan, int(seed) + 1


def servers() -> Rows:
    find_servers()
    run("cp examples/servers/*.toml . && go build -o node examples/nodes/broadcast/main.go")
    for programs, arguments in [
        ("Redis, for 6 simulated seconds", "run redis.toml# --no-files"),
        ("Redis with Sentinel, for 30", "run sentinel.toml# --no-files"),
        ("three members of etcd, for 10", "run etcd.toml# --no-files"),
        ("a write that Sentinel loses", "shrink sentinel.toml#no-wait"),
        ("a stale read of etcd", "shrink etcd.toml#serializable"),
        ("five Go programs that broadcast", "glomers 3c --bin ./node"),
    ]:
        yield [programs, f"`{arguments}`", *median(arguments).times()]


def shop() -> Rows:
    find_servers()
    run('cp examples/shop/shop.toml examples/shop/schema.sql . && go build -C examples/shop -o "$PWD/shop" .')
    for bug, variant in [
        ("a retry without an idempotency key", "no-idempotency-key"),
        ("a lock that expires", "expiring-lock"),
        ("a dual write without an outbox", "dual-write"),
        ("a stale cache", "stale-cache"),
    ]:
        sweep = faultlab(f"sweep shop.toml#{variant} --fail-fast", codes=(0, 1))
        plan, seeds = plan_of(sweep)
        shrink = faultlab(f"shrink shop.toml#{variant} {plan} --out {variant}.toml")
        faults = Path(f"{variant}.toml").read_text().count("[[fault]]")
        yield [bug, str(seeds), seconds(sweep.cpu), seconds(shrink.cpu), str(faults)]


def lessons() -> Rows:
    for lesson in ["election", "append", "commit"]:
        faultlab(f"lab start {lesson} --language go", codes=(0, 1))
        solution = faultlab(f"lab solution {lesson} --give-up").output
        answer = Path(f"exercises/{lesson}.go")
        stub = answer.read_text()
        first_function = solution[: solution.index("(")]
        answer.write_text(stub[: stub.index(first_function)] + solution)
    for arguments in ["lab grade commit", "lab together"]:
        yield [f"`{arguments}`", *median(arguments).times()]
