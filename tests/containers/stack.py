"""Runs one of the checkout's Compose files as a project of its own."""

import json
import shutil
import subprocess
import tempfile
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from api import Api
from engine import ROOT, docker

PORT = 8000


class Stack:
    """A copy of the deployment files with its own secrets and .env, on free ports. It shares no data with any other."""

    def __init__(self, checkout: Path, file: str, flags: list[str]) -> None:
        self.checkout = checkout
        self.flags = ["--project-name", f"parlor-test-{uuid.uuid4().hex[:8]}", "--file", str(checkout / file), *flags]

    def compose(self, *args: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        return docker("compose", *self.flags, *args, check=check)

    def add_file(self, name: str, text: str) -> None:
        """Adds a Compose file that overrides the earlier ones."""
        path = self.checkout / name
        path.write_text(text)
        self.flags += ["--file", str(path)]

    def use_free_ports(self) -> None:
        services = json.loads(self.compose("config", "--format=json").stdout)["services"]
        lines = ["services:"]
        for name, service in services.items():
            if ports := [f"127.0.0.1::{port['target']}" for port in service.get("ports", [])]:
                lines.append(f"  {name}: {{ports: !override {json.dumps(ports)}}}")
        self.add_file("ports.yaml", "\n".join(lines) + "\n")

    def up(self, *args: str) -> None:
        self.compose("up", "--detach", "--wait", "--no-build", *args)

    def down_and_up(self) -> None:
        """Replaces every container. Parlor's own must stop cleanly, within their grace period."""
        self.compose("stop")
        stopped = [json.loads(line) for line in self.compose("ps", "--all", "--format=json").stdout.splitlines()]
        own = [one for one in stopped if one["Command"].strip('"').startswith("/parlor ")]
        failed = {one["Service"]: one["ExitCode"] for one in own if one["ExitCode"]}
        if failed:
            raise AssertionError(f"these services did not stop cleanly: {failed}")

        self.compose("down")
        self.up()

    def api(self, service: str, port: int = PORT) -> Api:
        return Api(lambda: self.compose("port", service, str(port)).stdout.strip())

    def run_in(self, service: str, *command: str) -> str:
        return self.compose("exec", "-T", service, *command).stdout

    def containers(self, service: str) -> list[str]:
        return self.compose("ps", "--quiet", service).stdout.split()

    def log(self, *services: str) -> str:
        return self.compose("logs", "--no-log-prefix", *services).stdout

    def doctor(self, service: str, *flags: str) -> list[dict[str, Any]]:
        """The findings of `parlor doctor` in a container, which is not told the world."""
        ended = self.compose("exec", "-T", service, "parlor", "doctor", "--json", *flags, check=False)
        if not ended.stdout.startswith("["):
            raise AssertionError(f"the doctor printed no report:\n{ended.stdout}{ended.stderr}")
        findings: list[dict[str, Any]] = json.loads(ended.stdout)
        return findings


@contextmanager
def deployment(file: str, dotenv: str = "", flags: tuple[str, ...] = ()) -> Iterator[Stack]:
    """Prepares a stack as the manual describes, without starting it, and removes it with its data afterwards.

    `dotenv` is the text of .env at the top of the checkout. If the test fails, the containers' logs are printed.
    """
    # Engines that run in a virtual machine share the checkout's directory with it, but not always /tmp.
    (ROOT / "target").mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="containers-", dir=ROOT / "target") as directory:
        checkout = Path(directory)
        shutil.copytree(ROOT / "deploy", checkout / "deploy", ignore=shutil.ignore_patterns("secrets"))
        shutil.copy(ROOT / "compose.yaml", checkout)
        if dotenv:
            (checkout / ".env").write_text(dotenv)
        if file != "compose.yaml":
            subprocess.run([checkout / "deploy/compose/make-secrets"], check=True, capture_output=True)

        stack = Stack(checkout, file, list(flags))
        stack.use_free_ports()
        try:
            yield stack
        except Exception:
            print(stack.compose("ps", "--all", check=False).stdout)
            print(stack.compose("logs", "--tail=15", check=False).stdout)
            raise
        finally:
            stack.compose("down", "--volumes", "--remove-orphans", "--timeout=1")
