"""Runs all tests, several parts at a time, and says which tests took longest.

    tests/services run -- tests/run [--features FEATURES] [PART ..]

PART is the beginning of a part's name: `blackbox chaos`, `parlor-bus`, `oldest`, `web`, `deploy`.
"""

import argparse
import os
import signal
import sys

import parts
import schedule
from summary import Summary


def main() -> int:
    parser = argparse.ArgumentParser(prog="tests/run", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--features", default="", help="as the tests were built with")
    parser.add_argument("--at-once", type=int, default=int(os.environ.get("PARLOR_TEST_AT_ONCE", "0")) or None)
    parser.add_argument("part", nargs="*")
    given = parser.parse_args()
    chosen = [part for part in parts.every(given.features) if part.name.startswith(tuple(given.part or [""]))]
    if not chosen:
        parser.error(f"no part's name begins with {' or '.join(given.part)}")
    # So that the running parts are stopped too.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    os.environ["PARLOR_TEST_SEED"] = parts.DICE_SEED
    seeds = f"PROPTEST_RNG_SEED={parts.SEED} PARLOR_TEST_SEED={parts.DICE_SEED}"
    print(f"tests/run: {len(chosen)} parts, {seeds}", flush=True)
    summary = Summary()
    with schedule.Schedule(chosen, given.at_once) as running:
        for ended in running:
            print(f"\n--- {ended.name}: {'ok' if ended.passed else 'FAILED'} after {ended.seconds:.0f} s")
            print(ended.output.strip("\n"), flush=True)
            summary.add(ended)
    print(summary)
    return int(not summary.passed())


if __name__ == "__main__":
    sys.exit(main())
