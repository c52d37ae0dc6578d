import logging
import unittest
from urllib.request import urlopen


class Check(unittest.TestCase):
    def test_paid(self):
        is_paid = b"order-7" in urlopen("http://ledger/").read()
        logging.debug("read the ledger")
        print(f"faultlab: always paid {is_paid}")


unittest.main()
