"""The image as an archive that `docker load` and `podman load` take, made without either.

It keeps to what deploy/Dockerfile promises: account, port, data folder, health check, entry point. It contains the
program, the C library of the machine that packs it, and the CA certificates.
"""

import hashlib
import json
import re
import shlex
import subprocess
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import licences
from contents import ROOT, File, archive, from_disk
from program import Program

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
ACCOUNT = 65532
# Loaded only for name lookups, so no binary lists them. In newer C libraries they are empty.
NAME_SERVICE = ("libnss_files.so.2", "libnss_dns.so.2", "libresolv.so.2")
# Mozilla's list, without this machine's local additions. If that is missing, everything the machine trusts.
AUTHORITIES = (("/usr/share/ca-certificates/mozilla", "*.crt"), ("/etc/pki/tls/certs", "ca-bundle.crt"))
SECONDS = {"s": 1, "m": 60, "h": 3600}


def image(program: Program, version: str, time: int) -> tuple[str, bytes]:
    architecture = ARCHITECTURES[program.machine]
    layer = archive(file_system(program), time)
    created = datetime.fromtimestamp(time, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    config = to_json(
        {
            "architecture": architecture,
            "os": "linux",
            "created": created,
            "config": promised((ROOT / "deploy/Dockerfile").read_text()),
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest(layer)}"]},
            "history": [{"created": created, "created_by": "deploy/packages/build"}],
        }
    )
    kinds = "application/vnd.oci.image"
    manifest = to_json(
        {
            "schemaVersion": 2,
            "mediaType": f"{kinds}.manifest.v1+json",
            "config": described(config, f"{kinds}.config.v1+json"),
            "layers": [described(layer, f"{kinds}.layer.v1.tar")],
        }
    )
    tags = (version, "latest")
    index = [
        described(manifest, f"{kinds}.manifest.v1+json")
        | {
            "annotations": {
                "io.containerd.image.name": f"docker.io/library/parlor:{tag}",
                "org.opencontainers.image.ref.name": tag,
            }
        }
        for tag in tags
    ]
    # Both the OCI layout and manifest.json for older engines, sharing the same blobs.
    legacy = {"Config": blob(config), "RepoTags": [f"parlor:{tag}" for tag in tags], "Layers": [blob(layer)]}
    return f"parlor-{version}-image-{architecture}.tar.gz", archive(
        [
            *(File(blob(content), content) for content in (layer, config, manifest)),
            File("oci-layout", to_json({"imageLayoutVersion": "1.0.0"})),
            File("index.json", to_json({"schemaVersion": 2, "manifests": index})),
            File("manifest.json", to_json([legacy])),
        ],
        time,
    )


def promised(dockerfile: str) -> dict[str, Any]:
    """What the last stage of a Dockerfile says about how its image runs."""
    stage = re.sub(r"\\\n\s*", " ", dockerfile).rpartition("\nFROM ")[2]
    said = dict(re.findall(r"^(ENV|USER|EXPOSE|HEALTHCHECK|ENTRYPOINT|CMD) (.*)$", stage, re.MULTILINE))
    check, _, command = said["HEALTHCHECK"].partition("CMD ")
    options = dict(re.findall(r"--([a-z-]+)=(\S+)", check))
    return {
        "User": said["USER"],
        "ExposedPorts": {f"{said['EXPOSE']}/tcp": {}},
        # The libraries are where the loader looks anyway.
        "Env": [pair for pair in shlex.split(said["ENV"]) if not pair.startswith("LD_LIBRARY_PATH=")],
        "Entrypoint": json.loads(said["ENTRYPOINT"]),
        "Cmd": json.loads(said["CMD"]),
        "WorkingDir": "/",
        "Healthcheck": {
            "Test": ["CMD", *json.loads(command)],
            "Interval": nanoseconds(options["interval"]),
            "Timeout": nanoseconds(options["timeout"]),
            "StartPeriod": nanoseconds(options["start-period"]),
            "Retries": int(options["retries"]),
        },
    }


def file_system(program: Program) -> list[File]:
    return [
        from_disk("parlor", program.file, 0o755),
        File("usr/local/bin/parlor", None, 0o777, link_to="/parlor"),
        *libraries(program.file),
        File(
            "etc/passwd", f"root:x:0:0:root:/:/nologin\nnonroot:x:{ACCOUNT}:{ACCOUNT}:nonroot:/data:/nologin\n".encode()
        ),
        File("etc/group", f"root:x:0:\nnonroot:x:{ACCOUNT}:\n".encode()),
        File("etc/nsswitch.conf", b"passwd: files\ngroup: files\nhosts: files dns\n"),
        File("etc/ssl/certs/ca-certificates.crt", authorities()),
        File("data", None, 0o700, ACCOUNT),
        File("tmp", None, 0o1777),
        *(File(f"licenses/{file.path}", file.content) for file in licences.files(program)),
    ]


def libraries(program: Path) -> list[File]:
    """The libraries that the loader would load on this machine, and the loader itself."""
    said = subprocess.run(["ldd", program], check=True, capture_output=True, text=True).stdout
    loaded = {Path(path) for path in re.findall(r"(/\S+) \(0x", said)}
    libc = next(path for path in loaded if path.name == "libc.so.6")
    loaded |= {path for name in NAME_SERVICE if (path := libc.with_name(name)).exists()}

    # The image has no cache of the loader, which would lead to a library elsewhere, such as that of a newer compiler.
    places = {path: path if path.name.startswith("ld-") else libc.with_name(path.name) for path in loaded}
    return [from_disk(str(place).lstrip("/"), path, 0o755) for path, place in places.items()]


def authorities() -> bytes:
    for folder, names in AUTHORITIES:
        if found := sorted(Path(folder).glob(names)):
            return b"".join(file.read_bytes().strip() + b"\n" for file in found)
    raise SystemExit("the image needs the certificates of authorities: install ca-certificates")


def digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def blob(content: bytes) -> str:
    return f"blobs/sha256/{digest(content)}"


def described(content: bytes, kind: str) -> dict[str, Any]:
    return {"mediaType": kind, "digest": f"sha256:{digest(content)}", "size": len(content)}


def to_json(value: object) -> bytes:
    return json.dumps(value, separators=(",", ":")).encode()


def nanoseconds(duration: str) -> int:
    return int(duration[:-1]) * SECONDS[duration[-1]] * 10**9
