"""Unpacks the zip for Windows outside the checkout, and checks that its program starts a server that becomes ready."""

import argparse
import socket
import subprocess
import tempfile
import time
import zipfile
from pathlib import Path

import licences

WITHIN_S = 60


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("zip", type=Path, help="parlor-VERSION-windows-MACHINE.zip")
    arguments.add_argument("--runner", metavar="PROGRAM", help="what runs parlor.exe on another system, such as wine")
    given = arguments.parse_args()
    version = given.zip.stem.removeprefix("parlor-").partition("-windows-")[0]

    # Windows may hold the files of a killed process for a moment longer.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch:
        folder = unpack(given.zip, Path(scratch))
        parlor = [*([given.runner] if given.runner else []), str(folder / "parlor.exe")]
        check_version(parlor, folder, version)
        check_server(parlor, folder)
    print(f"{given.zip.name}: ok")


def unpack(package: Path, scratch: Path) -> Path:
    with zipfile.ZipFile(package) as packed:
        packed.extractall(scratch)
    folder = scratch / package.stem
    for name in ("parlor.exe", "README.txt", *licences.NAMES):
        if not (folder / name).is_file():
            raise SystemExit(f"{package} lacks {folder.name}/{name}")
    return folder


def check_version(parlor: list[str], folder: Path, version: str) -> None:
    said = subprocess.check_output([*parlor, "--version"], cwd=folder, text=True, timeout=WITHIN_S)
    if said.split()[:2] != ["parlor", version]:
        raise SystemExit(f"the package is of version {version}, but its program says: {said}")


def check_server(parlor: list[str], folder: Path) -> None:
    address = free_address()
    up = [*parlor, "up", "--quiet", "--listen", address, "--data-dir", "data"]
    ready = [*parlor, "ready", "--url", f"http://{address}"]
    deadline = time.monotonic() + WITHIN_S

    with subprocess.Popen(up, cwd=folder, stdin=subprocess.DEVNULL) as server:
        try:
            while subprocess.run(ready, cwd=folder, check=False, capture_output=True, timeout=WITHIN_S).returncode != 0:
                if server.poll() is not None:
                    raise SystemExit(f"parlor up ended with status {server.returncode}")
                if time.monotonic() > deadline:
                    raise SystemExit(f"the server is not ready after {WITHIN_S} s")
                time.sleep(0.2)
        finally:
            server.kill()


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


if __name__ == "__main__":
    main()
