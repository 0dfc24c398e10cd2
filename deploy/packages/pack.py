"""Packs an existing binary in every format that applies; see `build`."""

import argparse
import gzip
import os
import subprocess
import tempfile
import tomllib
from pathlib import Path

import licences
import program
from contents import ROOT, archive, from_disk, zipped
from deb import deb
from image import image
from program import Program
from wheel import wheel


def main() -> None:
    arguments = argparse.ArgumentParser(
        prog="deploy/packages/build", description="Makes the packages of docs/start/install.md."
    )
    arguments.add_argument(
        "--out", type=Path, default=ROOT / "target/packages", metavar="DIR", help="where they go [target/packages]"
    )
    arguments.add_argument(
        "--binary", type=Path, required=True, metavar="FILE", help="pack this one instead of building one"
    )
    arguments.add_argument("--quick", action="store_true", help="compress little: for tests")
    given = arguments.parse_args()
    with open(ROOT / "Cargo.toml", "rb") as manifest:
        version = tomllib.load(manifest)["workspace"]["package"]["version"]
    given.out.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        packages = pack(program.read(stripped(given.binary, Path(scratch))), version, given.quick)
    for name, content in packages:
        (given.out / name).write_bytes(content)
        print(f"{given.out / name} ({len(content) / 1e6:.0f} MB)")


def stripped(binary: Path, scratch: Path) -> Path:
    """The program without debugging information. One for Windows is left as cargo made it: `strip` may not know it."""
    if binary.suffix == ".exe":
        return binary
    copy = scratch / "parlor"
    subprocess.run(["strip", "-S", "-o", copy, binary], check=True)
    return copy


def pack(binary: Program, version: str, quick: bool) -> list[tuple[str, bytes]]:
    time = moment()
    level = 1 if quick else 9
    name = f"parlor-{version}-{binary.system}-{binary.machine}"
    if binary.system == "windows":
        readme = from_disk("README.txt", ROOT / "deploy/packages/README-windows.txt")
        files = [from_disk("parlor.exe", binary.file, 0o755), readme, *licences.files(binary)]
        return [(f"{name}.zip", zipped(files, time, level, f"{name}/"))]

    files = [from_disk("parlor", binary.file, 0o755), *licences.files(binary)]
    packages = [
        (f"{name}.tar.gz", gzip.compress(archive(files, time, f"{name}/"), level, mtime=0)),
        wheel(binary, version, time, level),
    ]
    if binary.system == "linux":
        file, layers = image(binary, version, time)
        packages += [deb(binary, version, time, 0 if quick else 9), (file, gzip.compress(layers, level, mtime=0))]
    return packages


def moment() -> int:
    """When the source was committed, so that the same source makes the same packages."""
    if given := os.environ.get("SOURCE_DATE_EPOCH"):
        return int(given)
    return int(
        subprocess.run(
            ["git", "log", "-1", "--format=%ct"], check=True, capture_output=True, text=True, cwd=ROOT
        ).stdout
    )


if __name__ == "__main__":
    main()
