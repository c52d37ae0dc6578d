"""The test: a customer who pays for one order after the other, until Faultlab ends the run."""

import itertools
import sys
import time
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException


def send(shop: HTTPConnection, method: str, path: str) -> str:
    """Makes one request, and returns the body of the answer."""
    shop.request(method, path)
    response = shop.getresponse()
    # An answer that is cut off within its headers would look like one with an empty body.
    if response.status != HTTPStatus.OK or not response.length:
        raise HTTPException(f"bad answer with status {response.status}")
    return response.read().decode()


def retry(shop: HTTPConnection, method: str, path: str) -> str:
    """Repeats a request until it succeeds."""
    while True:
        try:
            return send(shop, method, path)
        except (OSError, HTTPException) as error:
            print(f"retrying {method} {path}: {error}", flush=True)
            shop.close()  # The next request connects again.
            time.sleep(0.1)


def main(address: str) -> None:
    shop = HTTPConnection(address, timeout=0.2)
    for number in itertools.count(1):
        order = f"order-{number}"
        retry(shop, "POST", f"/charges/{order}")
        count = retry(shop, "GET", f"/charges/{order}")
        holds = "true" if count == "1" else "false"
        print(f"faultlab: always charged-once {holds} {order} has {count} charges", flush=True)
        time.sleep(0.1)


if __name__ == "__main__":
    main(sys.argv[1])
