"""The parts to run, in starting order: long parts that mostly wait come first."""

import json
import os
import secrets
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
IS_LONG = os.environ.get("PARLOR_TEST_LONG", "0") != "0"
# Property tests try the same cases in every everyday run, as with `cargo test`, and others in each long one.
SEED = os.environ.get("PROPTEST_RNG_SEED", str(secrets.randbits(32)) if IS_LONG else "7")
# Likewise the dice of the worlds that tests run, and of their accidents.
DICE_SEED = os.environ.get("PARLOR_TEST_SEED", str(secrets.randbits(32)) if IS_LONG else "7")
# Each takes a minute or more.
LONGEST_MODULES = (
    *("journeys", "chaos", "talks", "runs", "outages"),
    *("teaching", "routing", "model", "chatter", "upgrade"),
)
# They start servers and many processes of their own, in bursts that no look at idle time foresees.
HEAVY_MODULES = ("journeys", "chaos", "talks", "runs", "teaching", "routing", "outages")
# The servers that each adapter's tests use.
ADAPTERS = {"parlor-bus": ("rabbitmq", "kafka"), "parlor-store-postgres": ("postgres",), "parlor-cache": ("redis",)}
# Tests that use no server, or only repeat the same queries through a pooler, are not rerun on the oldest servers.
NOT_ON_OLDEST = ("embedded::", "memory::", "pooled::")
INSTALLATIONS = ("whole", "friends", "companions", "chatter", "chatlings")


@dataclass(frozen=True)
class Part:
    """A command that passes or fails by itself."""

    name: str
    command: tuple[str, ...]
    folder: Path = ROOT
    environment: dict[str, str] = field(default_factory=dict)
    # It starts once all parts whose names have this prefix have finished.
    after: str | None = None
    is_heavy: bool = False


def every(features: str) -> list[Part]:
    cargo = (os.environ.get("CARGO", "cargo"), "test", "--workspace", "--features", features)
    binaries = {part.name: part for part in built(cargo)}
    blackbox = binaries.pop("parlor-blackbox blackbox")
    adapters = {package: binaries.pop(f"{package} it") for package in ADAPTERS}
    return [
        *by_module(blackbox),
        # An open transaction anywhere on a PostgreSQL server holds back the log of changes that these tests read.
        *(replace(part, after="blackbox") if "postgres" in part.name else part for part in adapters.values()),
        *(on_oldest(package, part) for package, part in adapters.items()),
        *deploy(),
        *web(),
        *sorted(binaries.values(), key=lambda part: (not part.name.endswith(" it"), "sandbox" not in part.name)),
        Part("doc tests", (*cargo, "--doc", "--no-fail-fast")),
    ]


def built(cargo: tuple[str, ...]) -> Iterator[Part]:
    """A part for each test binary, run as cargo would."""
    command = [*cargo, "--no-run", "--quiet", "--message-format=json-render-diagnostics"]
    told = subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout
    for artifact in map(json.loads, told.splitlines()):
        if artifact.get("executable") and artifact["profile"]["test"]:
            folder = Path(artifact["manifest_path"]).parent
            package = artifact["package_id"].rpartition("#")[2].rpartition("@")[0] or folder.name
            kind = artifact["target"]["kind"][0]
            target = artifact["target"]["name"] if kind == "test" else kind
            # The harness times each test, but on a stable compiler it needs this variable to report the times.
            environment = {"CARGO_MANIFEST_DIR": str(folder), "RUSTC_BOOTSTRAP": "1", "PROPTEST_RNG_SEED": SEED}
            timed = (artifact["executable"], "-Zunstable-options", "--report-time")
            yield Part(f"{package} {target}", timed, folder, environment)


def by_module(blackbox: Part) -> Iterator[Part]:
    """The black-box tests of each module, one after the other."""
    listed = subprocess.run([blackbox.command[0], "--list"], check=True, stdout=subprocess.PIPE, text=True).stdout
    modules: dict[str, list[str]] = {module: [] for module in LONGEST_MODULES}
    for line in listed.splitlines():
        if line.endswith(": test"):
            modules.setdefault(line.partition(":")[0], []).append(line.removesuffix(": test"))
    for module, tests in modules.items():
        if tests:
            command = (*blackbox.command, "--test-threads=1", "--exact", *tests)
            yield replace(blackbox, name=f"blackbox {module}", command=command, is_heavy=module in HEAVY_MODULES)


def on_oldest(package: str, tests: Part) -> Part:
    services = (str(ROOT / "tests/services"), "run", *ADAPTERS[package], "--")
    skipped = tuple(f"--skip={module}" for module in NOT_ON_OLDEST)
    environment = {"PARLOR_SERVICES_INSTANCE": f"oldest-{package}", "PARLOR_SERVICES_VERSIONS": "oldest"}
    return Part(f"oldest {package}", services + tests.command + skipped, tests.folder, tests.environment | environment)


def deploy() -> Iterator[Part]:
    yield Part("deploy check", ("deploy/check",))
    if IS_LONG:
        yield Part("deploy from source", ("deploy/packages/try-source",))
    if os.geteuid() != 0:
        print("tests/run: not root, so deploy/rehearse and deploy/packages/try are left out")
        return
    yield Part("deploy packages", ("deploy/packages/try",))
    for name in INSTALLATIONS:
        # The check installs the tools that they share.
        yield Part(f"deploy rehearse {name}", ("deploy/rehearse", name), after="deploy check")


def web() -> Iterator[Part]:
    folder = ROOT / "web"
    for file in sorted(folder.glob("tests/*.test.mjs")):
        command = ("node", "--test", "--test-reporter=spec", "--test-timeout=600000", str(file))
        yield Part(f"web {file.name.removesuffix('.test.mjs')}", command, folder)
    yield Part("web source", ("npm", "run", "test:source"), folder)
