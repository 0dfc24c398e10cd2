"""The Python wheel, which contains the command and the package that runs experiments with it."""

import base64
import hashlib

import licences
from contents import ROOT, File, from_disk, zipped
from program import Program

METADATA = """\
Metadata-Version: 2.4
Name: parlor
Version: {version}
Summary: A server for worlds of AI characters: the command parlor, and its experiments from Python
License-Expression: MIT OR Apache-2.0
{licences}
Requires-Python: >=3.15
Provides-Extra: experiments
Requires-Dist: pandas; extra == "experiments"
Requires-Dist: matplotlib; extra == "experiments"
"""


def wheel(program: Program, version: str, time: int, level: int) -> tuple[str, bytes]:
    tag = f"py3-none-{platform(program)}"
    about = f"parlor-{version}.dist-info"
    metadata = METADATA.format(version=version, licences="\n".join(f"License-File: {name}" for name in licences.NAMES))
    files = [
        from_disk(f"parlor-{version}.data/scripts/parlor", program.file, 0o755),
        *(from_disk(f"parlor/{name}", ROOT / "python/parlor" / name) for name in ("__init__.py", "py.typed")),
        *(File(f"{about}/licenses/{file.path}", file.content) for file in licences.files(program)),
        File(f"{about}/METADATA", metadata.encode()),
        File(f"{about}/WHEEL", f"Wheel-Version: 1.0\nGenerator: parlor\nRoot-Is-Purelib: false\nTag: {tag}\n".encode()),
    ]
    record = "".join(f"{file.path},sha256={digest(file)},{len(file.content or b'')}\n" for file in files)
    files.append(File(f"{about}/RECORD", f"{record}{about}/RECORD,,\n".encode()))
    return f"parlor-{version}-{tag}.whl", zipped(files, time, level)


def platform(program: Program) -> str:
    major, minor = program.oldest
    if program.system == "macos":
        return f"macosx_{major}_{minor}_{program.machine}"
    # Only a binary that needs nothing but the C library may be tagged manylinux.
    return f"linux_{program.machine}" if program.libraries else f"manylinux_{major}_{minor}_{program.machine}"


def digest(file: File) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(file.content or b"").digest()).rstrip(b"=").decode()
