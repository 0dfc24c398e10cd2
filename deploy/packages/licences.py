"""The licences of everything built into the program: each text once, with the packages it covers."""

import json
import re
import subprocess
import textwrap
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from contents import ROOT, File, from_disk
from program import Program

OWN = ("LICENSE-MIT", "LICENSE-APACHE")
LIBRARIES = "LICENSES-OF-LIBRARIES.txt"
NAMES = (*OWN, LIBRARIES)
FEATURES = "kafka-tls-static"
SYSTEMS = {"linux": "unknown-linux-gnu", "macos": "apple-darwin", "windows": "pc-windows-msvc"}
PAGE = ("licences.md", "licences-fonts.txt")
TEXT = re.compile(r"(un)?licen[cs]es?\b|copying|copyright|notice", re.IGNORECASE)
CODE = (".c", ".h", ".html", ".json", ".pl", ".py", ".rs", ".sh", ".toml")
# C libraries are one or two folders deep in the crates that build them.
DEPTH = 3
HEAD = """\
Parlor is built with these libraries. Each licence is given once, after the names of those who are under it;
where a library may be had under one of several, their texts follow one another.
"""


def files(program: Program) -> list[File]:
    machine = program.machine.replace("arm64", "aarch64")
    about_libraries = File(LIBRARIES, of_libraries(f"{machine}-{SYSTEMS[program.system]}"))
    return [*(from_disk(name, ROOT / name) for name in OWN), about_libraries]


@cache
def of_libraries(platform: str) -> bytes:
    owners: dict[str, list[str]] = {}
    bare: list[str] = []
    for package in libraries(platform):
        name = f"{package['name']} {package['version']}"
        texts = list(texts_of(Path(package["manifest_path"]).parent))
        if not texts:
            bare.append(f"{name}: {package['license']}")
        for text in texts:
            owners.setdefault(text, []).append(name)
    parts = [HEAD]
    if bare:
        parts.append("These name their licence and bring no text of it:\n\n" + "\n".join(bare) + "\n")
    parts += [f"{textwrap.fill(', '.join(names), 100)}\n\n{text}\n" for text, names in sorted(owners.items(), key=lambda pair: pair[1])]
    parts += [(ROOT / "web/dist/page" / name).read_text(encoding="utf-8") for name in PAGE]
    return f"\n{'=' * 100}\n\n".join(parts).encode()


def libraries(platform: str) -> list[dict[str, Any]]:
    """The packages whose code is in the program: not those that only help to build it."""
    # Cargo reports one set of features for all systems, so the list for Windows also names Kafka's libraries.
    command = ["cargo", "metadata", "--locked", "--format-version=1", f"--features=parlor/{FEATURES}"]
    command.append(f"--filter-platform={platform}")
    told = json.loads(subprocess.run(command, check=True, capture_output=True, cwd=ROOT).stdout)
    packages = {package["id"]: package for package in told["packages"]}
    needs = {node["id"]: node["deps"] for node in told["resolve"]["nodes"]}
    found: set[str] = set()
    waiting = [package["id"] for package in told["packages"] if package["name"] == "parlor"]
    while waiting:
        package = waiting.pop()
        if package in found:
            continue
        found.add(package)
        for need in needs[package]:
            kinds = {kind["kind"] for kind in need["dep_kinds"]}
            # `openssl-src` and its like bring sources that are built and linked.
            if None in kinds or ("build" in kinds and packages[need["pkg"]]["name"].endswith("-src")):
                waiting.append(need["pkg"])
    libraries = [packages[package] for package in found if packages[package]["source"]]
    return sorted(libraries, key=lambda package: (package["name"], package["version"]))


def texts_of(folder: Path, depth: int = DEPTH) -> Iterator[str]:
    for entry in sorted(folder.iterdir()):
        if entry.is_dir() and depth > 1 and not entry.is_symlink():
            yield from texts_of(entry, depth - 1)
        elif entry.is_file() and TEXT.match(entry.name) and entry.suffix not in CODE:
            yield entry.read_text(encoding="utf-8", errors="replace").replace("\r\n", "\n").strip()
