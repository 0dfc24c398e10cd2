"""Shared by the programs in this directory: the line that bots say, and how results are reported."""

import json
import sys
import time

# The same length as a line from Parlor's bots.
LINE = "nabo tilu weso rami pelo dune vasi koru mela"
# How long each program talks, after it has warmed up.
SECONDS = float(sys.argv[2]) if len(sys.argv) > 2 else 5.0
WARM_UP_SECONDS = 1.0


class Count:
    """Counts what is heard: a line said to nine others is heard nine times."""

    def __init__(self):
        self.heard = 0
        self.began = time.perf_counter()
        self.before = None

    def hear(self):
        """True while the bots should keep talking."""
        self.heard += 1
        return self.goes_on()

    def goes_on(self):
        now = time.perf_counter() - self.began
        if self.before is None and now >= WARM_UP_SECONDS:
            self.before = (self.heard, now)
        return now < WARM_UP_SECONDS + SECONDS

    def tell(self):
        heard, at = self.before
        seconds = time.perf_counter() - self.began - at
        print(json.dumps({"messagesPerSecond": (self.heard - heard) / seconds}))
