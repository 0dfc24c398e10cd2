"""What a binary is built for and needs from the system that it runs on."""

import re
import struct
import subprocess
from dataclasses import dataclass
from pathlib import Path

# Libraries that every Linux with glibc has.
LIBC = {
    "libc.so.6",
    "libm.so.6",
    "libdl.so.2",
    "libpthread.so.0",
    "librt.so.1",
    "ld-linux-x86-64.so.2",
    "ld-linux-aarch64.so.1",
}
ELF_MACHINES = {62: "x86_64", 183: "aarch64"}
MACH_O_MACHINES = {0x01000007: "x86_64", 0x0100000C: "arm64"}
PE_MACHINES = {0x8664: "x86_64", 0xAA64: "arm64"}
# The compilers' runtime libraries, which Windows itself doesn't have.
RUNTIME_DLL = re.compile(
    rb"(?:vcruntime\d|msvcp\d|libgcc_s_|libwinpthread-|libstdc\+\+-)[\w-]*\.dll(?=\0)", re.IGNORECASE
)
LC_VERSION_MIN_MACOSX = 0x24
LC_BUILD_VERSION = 0x32


@dataclass(frozen=True)
class Program:
    file: Path
    system: str
    """`linux`, `macos` or `windows`."""
    machine: str
    """As `uname -m` says it."""
    oldest: tuple[int, int]
    """The oldest glibc, or the oldest macOS, that it runs with; (0, 0) for Windows."""
    libraries: frozenset[str]
    """Shared libraries that it needs besides the C library; on Linux alone."""


def read(file: Path) -> Program:
    head = file.read_bytes()[: 64 * 1024]
    if head.startswith(b"\x7fELF"):
        return linux(file, ELF_MACHINES[struct.unpack_from("<H", head, 18)[0]])
    if head.startswith(b"\xcf\xfa\xed\xfe"):
        return Program(file, "macos", MACH_O_MACHINES[struct.unpack_from("<I", head, 4)[0]], macos(head), frozenset())
    if head.startswith(b"MZ"):
        return windows(file)
    raise SystemExit(f"{file} is not a program for Linux, macOS or Windows")


def linux(file: Path, machine: str) -> Program:
    said = subprocess.run(["objdump", "-p", file], check=True, capture_output=True, text=True).stdout
    needed = set(re.findall(r"^\s+NEEDED\s+(\S+)", said, re.MULTILINE))
    versions = [(int(major), int(minor)) for major, minor in re.findall(r"\bGLIBC_(\d+)\.(\d+)", said)]
    return Program(file, "linux", machine, max(versions), frozenset(needed - LIBC))


def windows(file: Path) -> Program:
    """Refuses a program that would start only where a compiler's runtime is installed, as it is on a build machine."""
    content = file.read_bytes()
    if runtime := RUNTIME_DLL.search(content):
        raise SystemExit(f"{file} needs {runtime[0].decode()}: build it with RUSTFLAGS='-C target-feature=+crt-static'")
    header = struct.unpack_from("<I", content, 0x3C)[0]
    return Program(file, "windows", PE_MACHINES[struct.unpack_from("<H", content, header + 4)[0]], (0, 0), frozenset())


def macos(head: bytes) -> tuple[int, int]:
    """The version for which it was linked, from the load commands after the header of 32 bytes."""
    at = 32
    for _ in range(struct.unpack_from("<I", head, 16)[0]):
        command, size = struct.unpack_from("<II", head, at)
        if command in (LC_BUILD_VERSION, LC_VERSION_MIN_MACOSX):
            version: int = struct.unpack_from("<I", head, at + (12 if command == LC_BUILD_VERSION else 8))[0]
            return version >> 16, version >> 8 & 0xFF
        at += size
    raise SystemExit("the program doesn't say which macOS it is for")
