# Your answer to the lesson ping. Fill in the functions at the end, and run `faultlab lab check`. They must be
# pure: no global variables, no clock, no random numbers.
from __future__ import annotations

from dataclasses import dataclass
from typing import Literal


# A request: a coin on its way to the till.
@dataclass(unsafe_hash=True)
class Request:
    # The client numbers its requests: 1, 2, 3, .. It has one open request at a time.
    number: int
    # The coin. All coins are different.
    coin: int


# An entry of the till's memory, which is a list here. It has at most one entry for each client and number.
@dataclass(unsafe_hash=True)
class Receipt:
    # The client.
    client: int
    # The number of its request.
    number: int
    # The receipt.
    receipt: int


# What the till does with a request. Only the fields of its kind count: the lab resets the others.
@dataclass(unsafe_hash=True)
class Decision:
    kind: Literal[
        # Take the coin and send a receipt.
        "Take",
        # Take nothing, and send this receipt again. With `value`.
        "Repeat",
        # Take nothing and send nothing.
        "Ignore",
    ]
    value: int = 0


# What the till remembers: the receipt of each request, by client and request number.


def on_silence(request: Request) -> Request | None:
    return request


def on_request(memory: list[Receipt], client: int, request: Request) -> Decision:
    for last in memory:
        if last.client == client and last.number == request.number:
            return Decision("Repeat", last.receipt)
        if last.client == client and last.number > request.number:
            return Decision("Ignore")
    return Decision("Take")


def on_taken(memory: list[Receipt], client: int, request: Request, receipt: int) -> None:
    # A client asks one thing at a time, so only its last request must be kept.
    memory[:] = [entry for entry in memory if entry.client != client]
    memory.append(Receipt(client, request.number, receipt))
