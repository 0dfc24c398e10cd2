"""Runs parts side by side: one for each processor, and more while those wait for servers and clocks."""

import contextlib
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple, Self

from parts import Part

PROCESSORS = os.cpu_count() or 1
# Parts that are waiting now may all be busy at once later, and tests have deadlines to meet.
AT_ONCE_MAX = min(2 * PROCESSORS, 12)
# Another part starts when this share of processor time has been idle for WATCH_SECONDS.
IDLE_MIN = 0.12
WATCH_SECONDS = 1.5
LOOK_SECONDS = 0.05


class Ended(NamedTuple):
    name: str
    passed: bool
    seconds: float
    output: str


class Running:
    """A part's process, in its own process group with all its children."""

    def __init__(self, part: Part) -> None:
        self.name = part.name
        self.is_heavy = part.is_heavy
        self.began = time.monotonic()
        self.output = tempfile.TemporaryFile()  # noqa: SIM115 - open until `ended` has read it
        self.process = subprocess.Popen(
            part.command,
            cwd=part.folder,
            env=os.environ | part.environment,
            stdin=subprocess.DEVNULL,
            stdout=self.output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )

    def ended(self) -> Ended | None:
        if self.process.poll() is None:
            return None
        with self.output:
            self.output.seek(0)
            text = self.output.read().decode(errors="replace")
        return Ended(self.name, self.process.returncode == 0, time.monotonic() - self.began, text)

    def stop(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGTERM)
        self.process.wait()


class IdleWatch:
    """The share of processor time that has been idle since this was created; zero if the system doesn't report it."""

    def __init__(self) -> None:
        self.began = time.monotonic()
        self.before = idle_seconds()

    def is_due(self) -> bool:
        return time.monotonic() - self.began >= WATCH_SECONDS

    def share(self) -> float:
        return (idle_seconds() - self.before) / (time.monotonic() - self.began) / PROCESSORS


def idle_seconds() -> float:
    stat = Path("/proc/stat")
    if not stat.exists():
        return 0
    idle, waiting_for_disks = stat.read_text().split()[4:6]
    return (int(idle) + int(waiting_for_disks)) / os.sysconf("SC_CLK_TCK")


class Schedule:
    """Yields the parts as they finish. Any that are still running on exit are stopped."""

    def __init__(self, parts: list[Part], at_once_max: int | None) -> None:
        self.waiting = list(parts)
        self.running: list[Running] = []
        self.at_once_max = at_once_max or AT_ONCE_MAX
        self.watch = IdleWatch()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for running in self.running:
            running.stop()

    def __iter__(self) -> Iterator[Ended]:
        while self.waiting or self.running:
            part = next(filter(self.may_begin, self.waiting), None)
            if part and self.has_room():
                self.waiting.remove(part)
                self.running.append(Running(part))
                self.watch = IdleWatch()
            time.sleep(LOOK_SECONDS)
            for running in list(self.running):
                if ended := running.ended():
                    self.running.remove(running)
                    yield ended

    def may_begin(self, part: Part) -> bool:
        if part.is_heavy and sum(running.is_heavy for running in self.running) >= PROCESSORS:
            return False
        left = [other.name for other in self.waiting] + [other.name for other in self.running]
        return part.after is None or not any(name.startswith(part.after) for name in left)

    def has_room(self) -> bool:
        if len(self.running) < min(PROCESSORS, self.at_once_max):
            return True
        if not self.watch.is_due():
            return False
        idle, self.watch = self.watch.share(), IdleWatch()
        return len(self.running) < self.at_once_max and idle >= IDLE_MIN
