"""The package for Debian, Ubuntu and their derivatives: the program as a service."""

import gzip
import hashlib
import lzma
from pathlib import Path

import licences
from contents import ROOT, File, archive, from_disk, with_folders
from program import Program

DEBIAN = Path(__file__).parent / "debian"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
# The packages for libraries that a binary may need if it wasn't built for packaging.
PACKAGES = {
    "libcrypto.so.3": "libssl3t64 | libssl3",
    "libgcc_s.so.1": "libgcc-s1",
    "libssl.so.3": "libssl3t64 | libssl3",
    "libz.so.1": "zlib1g",
}
SCRIPTS = ("postinst", "prerm", "postrm")
CONTROL = """\
Package: parlor
Version: {version}
Architecture: {architecture}
Maintainer: The Parlor developers <parlor@invalid.invalid>
Installed-Size: {kilobytes}
Depends: {depends}
Section: net
Priority: optional
Description: server for worlds of AI characters
 The characters of a world talk to each other over a message bus; they remember,
 and gossip behind each other's backs. A web page shows it as it happens. One
 program runs everything, with nothing else to install.
"""


def deb(program: Program, version: str, time: int, preset: int) -> tuple[str, bytes]:
    files = with_folders(
        [
            from_disk("usr/bin/parlor", program.file, 0o755),
            from_disk("usr/lib/systemd/system/parlor.service", DEBIAN / "parlor.service"),
            from_disk("etc/parlor/parlor.toml", DEBIAN / "parlor.toml"),
            from_disk("etc/default/parlor", DEBIAN / "default", 0o640),
            File("usr/share/doc/parlor/copyright", copyright()),
            File(f"usr/share/doc/parlor/{licences.LIBRARIES}.gz", gzip.compress(about_libraries(program), mtime=0)),
            File("usr/share/doc/parlor/changelog.gz", gzip.compress((ROOT / "CHANGELOG.md").read_bytes(), mtime=0)),
        ]
    )
    contents = [(file.path, file.content) for file in files if file.content is not None]
    depends = [
        f"libc6 (>= {program.oldest[0]}.{program.oldest[1]})",
        "adduser",
        *sorted({PACKAGES[name] for name in program.libraries}),
    ]
    architecture = ARCHITECTURES[program.machine]
    control = CONTROL.format(
        version=version,
        architecture=architecture,
        kilobytes=sum(len(content) for _, content in contents) // 1024 + len(files),
        depends=", ".join(depends),
    )
    about = [
        File("control", control.encode()),
        File("conffiles", "".join(f"/{path}\n" for path, _ in contents if path.startswith("etc/")).encode()),
        File(
            "md5sums", "".join(f"{hashlib.md5(content).hexdigest()}  {path}\n" for path, content in contents).encode()
        ),
        *(from_disk(script, DEBIAN / script, 0o755) for script in SCRIPTS),
    ]
    parts = [
        ("debian-binary", b"2.0\n"),
        ("control.tar.xz", lzma.compress(archive(about, time, "./"), preset=preset)),
        ("data.tar.xz", lzma.compress(archive(files, time, "./"), preset=preset)),
    ]
    return f"parlor_{version}_{architecture}.deb", ar(parts, time)


def ar(members: list[tuple[str, bytes]], time: int) -> bytes:
    packed = b"!<arch>\n"
    for name, content in members:
        packed += f"{name:<16}{time:<12}{0:<6}{0:<6}{'100644':<8}{len(content):<10}`\n".encode()
        packed += content + b"\n" * (len(content) % 2)
    return packed


def copyright() -> bytes:
    choice = (
        "Parlor is under the Apache licence 2.0 (/usr/share/common-licenses/Apache-2.0) or this one, as you like:\n\n"
    )
    libraries = f"\nThe licences of the libraries in it are in {licences.LIBRARIES}.gz beside this file.\n"
    return (choice + (ROOT / "LICENSE-MIT").read_text() + libraries).encode()


def about_libraries(program: Program) -> bytes:
    return next(file.content or b"" for file in licences.files(program) if file.path == licences.LIBRARIES)
