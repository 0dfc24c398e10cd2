"""Runs commands on whichever engine the Docker client reaches, and provides the image under test."""

import functools
import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILT_IMAGE = "parlor:test"
# Variables of the caller that would change a deployment, or let it spend the caller's money.
WITHHELD_PREFIXES = ("PARLOR_", "COMPOSE_", "OTEL_")


def environment(image_name: str) -> dict[str, str]:
    """The caller's variables, without those that Parlor's Compose files read."""
    kept = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(WITHHELD_PREFIXES) and not name.endswith("_API_KEY")
    }
    return kept | {"PARLOR_IMAGE": image_name, "PARLOR_SEED": os.environ.get("PARLOR_TEST_SEED", "7")}


def docker(*args: str, check: bool = True, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Runs the Docker client. With `check`, a failure raises an error that holds its output."""
    env = environment(image())
    ended = subprocess.run(
        ["docker", *args], check=False, env=env, input=stdin, capture_output=True, text=True, timeout=900
    )
    if check and ended.returncode != 0:
        raise AssertionError(f"docker {' '.join(args)} exited with {ended.returncode}:\n{ended.stdout}{ended.stderr}")
    return ended


@functools.cache
def image() -> str:
    """The image that PARLOR_IMAGE names, or else one that Compose builds from the checkout.

    Without an engine or an image no test can pass, so the whole run ends here.
    """
    try:
        for question in (["info"], ["compose", "version"]):
            subprocess.run(["docker", *question], check=True, capture_output=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise SystemExit(f"these tests need a running Docker engine and Compose 2.24.4 or newer: {error}") from None

    if named := os.environ.get("PARLOR_IMAGE"):
        return named
    built = subprocess.run(["docker", "compose", "build"], check=False, cwd=ROOT, env=environment(BUILT_IMAGE))
    if built.returncode != 0:
        raise SystemExit("the image can't be built; to test an existing one, name it in PARLOR_IMAGE")
    return BUILT_IMAGE


def until[T](what: str, probe: Callable[[], T | None], seconds: float = 180) -> T:
    """Polls until `probe` returns a true value, and returns that value. A failed connection counts as false."""
    deadline = time.monotonic() + seconds
    failure = ""
    while time.monotonic() < deadline:
        try:
            if found := probe():
                return found
        except OSError as error:
            failure = f" (last error: {error})"
        time.sleep(0.5)
    raise AssertionError(f"not within {seconds} s: {what}{failure}")
