"""Files of a package, and reproducible archives of them: the same whoever builds them, wherever and whenever."""

import io
import tarfile
import time as clock
import zipfile
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Marks the attributes of a zip entry as a Unix mode. The default depends on the system that writes it.
ZIP_UNIX = 3


@dataclass(frozen=True)
class File:
    """A file, a symbolic link, or a folder if it has neither content nor a target."""

    path: str
    """Without a slash before it."""
    content: bytes | None
    mode: int = 0o644
    owner: int = 0
    link_to: str | None = None


def from_disk(path: str, source: Path, mode: int = 0o644) -> File:
    return File(path, source.read_bytes(), mode)


def archive(files: Iterable[File], time: int, prefix: str = "") -> bytes:
    """An uncompressed tar, with the folders above each file."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.GNU_FORMAT) as tar:
        for file in with_folders(files):
            entry = tarfile.TarInfo(prefix + file.path)
            entry.mode, entry.mtime, entry.uid, entry.gid = file.mode, time, file.owner, file.owner
            if file.link_to is not None:
                entry.type = tarfile.SYMTYPE
                entry.linkname = file.link_to
                tar.addfile(entry)
            elif file.content is None:
                entry.type = tarfile.DIRTYPE
                tar.addfile(entry)
            else:
                entry.size = len(file.content)
                tar.addfile(entry, io.BytesIO(file.content))
    return packed.getvalue()


def zipped(files: Iterable[File], time: int, level: int, prefix: str = "") -> bytes:
    """A zip of regular files, in the order given."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as zip_file:
        for file in files:
            entry = zipfile.ZipInfo(prefix + file.path, clock.gmtime(time)[:6])
            entry.create_system = ZIP_UNIX
            entry.external_attr = (0o100000 | file.mode) << 16
            zip_file.writestr(entry, file.content or b"", zipfile.ZIP_DEFLATED, level)
    return packed.getvalue()


def with_folders(files: Iterable[File]) -> list[File]:
    found = {file.path: file for file in files}
    for path in list(found):
        for folder in Path(path).parents:
            if str(folder) != ".":
                found.setdefault(str(folder), File(str(folder), None, 0o755))
    return [found[path] for path in sorted(found)]
