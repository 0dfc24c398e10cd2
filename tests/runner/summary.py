"""Which tests took longest, why any failed and how many passed, parsed from the output of cargo's test harness and
Node.js's test runner."""

import re
from collections import Counter

from schedule import Ended

SLOWEST = 20
# "test chaos::nothing_is_lost ... ok <12.345s>"; output from a test's own processes may come before its result.
RUST_TEST = re.compile(r"^test (\S+)(?: - should panic)? \.\.\. .*?(?:ok|FAILED) <([\d.]+)s>$", re.MULTILINE | re.DOTALL)
RUST_RESULT = re.compile(r"^test result: \w+\. (\d+) passed; (\d+) failed; (\d+) ignored;", re.MULTILINE)
# "✔ one signs in (123.45ms)"
NODE_TEST = re.compile(r"^\s*[✔✖] (.+) \(([\d.]+)ms\)", re.MULTILINE)
NODE_COUNT = re.compile(r"^ℹ (pass|fail|skipped) (\d+)$", re.MULTILINE)
# "thread 'chaos::nothing_is_lost' (123) panicked at tests/blackbox/chaos.rs:1:2:", and the message below it.
RUST_PANIC = re.compile(r"^thread '[^\n]+ panicked at .*?(?=^stack backtrace:|^note: run with|^$)", re.MULTILINE | re.DOTALL)
NODE_FAILURES = "✖ failing tests:"
CAUSE_LINES = 6
CAUSE_WIDTH = 240


def cause(output: str) -> list[str]:
    """The few lines of a failed part that say why: its first panic or failed test, or else its last lines."""
    if panic := RUST_PANIC.search(output):
        output = panic.group()
    elif NODE_FAILURES in output:
        output = output.partition(NODE_FAILURES)[2]
    else:
        output = "\n".join(output.splitlines()[-CAUSE_LINES:])
    return [line[:CAUSE_WIDTH] for line in output.splitlines() if line.strip()][:CAUSE_LINES]


class Summary:
    def __init__(self) -> None:
        self.times: list[tuple[float, str]] = []
        self.counts: Counter[str] = Counter()
        self.failed_parts: dict[str, list[str]] = {}

    def add(self, part: Ended) -> None:
        self.times += [(float(seconds), f"{part.name}: {name}") for name, seconds in RUST_TEST.findall(part.output)]
        # Failed tests are listed twice.
        in_node = dict(NODE_TEST.findall(part.output))
        self.times += [(float(ms) / 1000, f"{part.name}: {name}") for name, ms in in_node.items()]
        for counts in RUST_RESULT.findall(part.output):
            self.counts.update(dict(zip(("pass", "fail", "skipped"), map(int, counts))))
        for what, count in NODE_COUNT.findall(part.output):
            self.counts[what] += int(count)
        if not part.passed:
            self.failed_parts[part.name] = cause(part.output)

    def passed(self) -> bool:
        return not self.failed_parts and not self.counts["fail"]

    def __str__(self) -> str:
        slowest = sorted(self.times, reverse=True)[:SLOWEST]
        together = sum(seconds for seconds, _ in self.times)
        lines = [f"\nThe slowest {len(slowest)} of {len(self.times)} tests, which took {together:.0f} s together:"]
        lines += [f"  {seconds:7.1f} s  {name}" for seconds, name in slowest]
        for name, why in self.failed_parts.items():
            lines += [f"\n{name}:", *(f"  {line}" for line in why)]
        if self.failed_parts:
            lines.append(f"\nParts that failed: {', '.join(self.failed_parts)}")
        lines.append(f"\n{self.counts['pass']} passed, {self.counts['fail']} failed, {self.counts['skipped']} skipped")
        return "\n".join(lines)
