"""Installs packages in an empty system and runs them; `try` gives it namespaces and a folder in memory ($TMPDIR)."""

import json
import re
import shlex
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

URL = "http://127.0.0.1:8000"
# A binary that was not optimised needs a few seconds to start.
WITHIN = 60


@dataclass(frozen=True)
class Login:
    """A user and environment to run commands with."""

    user: str = "root"
    group: str = "root"
    folder: str = "/"
    variables: dict[str, str] = field(default_factory=dict)


ROOT = Login()


class System:
    """A private file system built on a base, and the commands that run in it."""

    def __init__(self, name: str, base: Path | None = None) -> None:
        self.name = name
        self.scratch = Path(tempfile.mkdtemp(prefix=f"{name}-"))
        self.root = self.scratch / "root"
        self.root.mkdir()
        if base:
            upper, work = self.scratch / "upper", self.scratch / "work"
            upper.mkdir()
            work.mkdir()
            sh("mount", "-t", "overlay", "-o", f"lowerdir={base},upperdir={upper},workdir={work}", "overlay", self.root)
            sh("mount", "-t", "proc", "proc", self.root / "proc")

    def command(self, words: tuple[str, ...], login: Login) -> list[str]:
        """The command line that runs these arguments there, without this machine's environment variables."""
        known = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
        variables = [f"{name}={value}" for name, value in (known | login.variables).items()]
        become = ["chroot", f"--userspec={login.user}:{login.group}", str(self.root)]
        enter = ["env", f"--chdir={login.folder}"] if login.folder != "/" else []
        return ["env", "--ignore-environment", *variables, *become, *enter, *words]

    def run(self, *words: str, login: Login = ROOT) -> str:
        ended = subprocess.run(self.command(words, login), check=False, capture_output=True, text=True)
        if ended.returncode != 0:
            self.fail(f"{shlex.join(words)}: {ended.stdout[-1000:]}{ended.stderr[-1000:]}")
        return ended.stdout

    def fail(self, what: str) -> None:
        raise SystemExit(f"deploy/packages/try: {self.name}: {what}")

    def demand(self, what: str, holds: object) -> None:
        if not holds:
            self.fail(f"not so: {what}")

    def has(self, path: str) -> bool:
        return (self.root / path.lstrip("/")).exists()

    @contextmanager
    def serving(self, *words: str, login: Login) -> Iterator[None]:
        """Runs a server for the duration of the block. It must serve its page, talk, and stop when asked."""
        log = self.scratch / "log"
        with open(log, "w") as output:
            server = subprocess.Popen(
                self.command(words, login), stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )

        def until(what: str, holds: Callable[[], object]) -> None:
            deadline = time.monotonic() + WITHIN
            while not holds():
                if server.poll() is not None or time.monotonic() > deadline:
                    self.fail(f"{shlex.join(words)}: no {what}: {log.read_text()[-2000:]}")
                time.sleep(0.05)

        until("page", page_is_whole)
        until("line", lambda: json.loads(ask("/api/sync") or "[]"))
        yield
        server.terminate()
        self.demand("ends well when it is asked to", server.wait(WITHIN) == 0)


def sh(*words: str | Path) -> None:
    subprocess.run(words, check=True)


def ask(path: str) -> str | None:
    """What a browser would get from that address; empty on an error or no answer."""
    try:
        with urllib.request.urlopen(urllib.request.Request(URL + path, headers={"accept": "text/html, */*"})) as answer:
            return str(answer.read().decode())
    except (urllib.error.URLError, ConnectionError):
        return None


def page_is_whole() -> bool:
    """The page, and the script that it names."""
    script = re.search(r'<script [^>]*src="(/assets/[^"]+)"', ask("/") or "")
    return bool(script and ask(script[1]))


# --- the packages -----------------------------------------------------------------------------------


def tar(package: Path, base: Path) -> None:
    """Unpacked by anybody, anywhere."""
    system = System("tar", base)
    system.run("install", "-d", "-o", "nobody", "/home/somebody")
    login = Login("nobody", "nogroup", "/home/somebody", {"HOME": "/home/somebody"})
    (system.root / "tmp" / package.name).write_bytes(package.read_bytes())
    system.run("tar", "-xzf", f"/tmp/{package.name}", login=login)
    with system.serving(f"./{package.name.removesuffix('.tar.gz')}/parlor", "up", login=login):
        system.demand(
            "data is kept in the home of whoever runs it", system.has("/home/somebody/.local/share/parlor/parlor.db")
        )


def wheel(package: Path, base: Path) -> None:
    system = System("wheel", base)
    (system.root / "tmp" / package.name).write_bytes(package.read_bytes())
    system.run("python3", "-m", "venv", "/opt/venv")
    pip = ("/opt/venv/bin/pip", "--disable-pip-version-check")
    # Debian's own Python is older than the wheel asks for, but suffices to try what the wheel installs.
    system.run(*pip, "install", "--no-index", "--ignore-requires-python", f"/tmp/{package.name}")
    with system.serving("/opt/venv/bin/parlor", "up", login=Login(variables={"HOME": "/root"})):
        pass
    (system.root / "tmp/empty.toml").write_text('[experiment]\nname = "empty"\n')
    system.run("/opt/venv/bin/python", "-c", "import parlor; assert parlor.estimate('/tmp/empty.toml')['calls'] == 0")
    system.run(*pip, "uninstall", "--yes", "parlor")
    system.demand("uninstalling takes the command away", not system.has("/opt/venv/bin/parlor"))


def deb(package: Path, base: Path) -> None:
    system = System("deb", base)
    (system.root / "tmp/parlor.deb").write_bytes(package.read_bytes())
    system.run("dpkg", "--install", "/tmp/parlor.deb")
    with service(system):
        system.demand("data is in /var/lib/parlor", system.has("/var/lib/parlor/parlor.db"))

    settings = system.root / "etc/parlor/parlor.toml"
    settings.write_text(settings.read_text() + "\nseed = 7\n")
    system.run("dpkg", "--install", "/tmp/parlor.deb")
    system.demand("an upgrade leaves settings as they are", "seed = 7" in settings.read_text())
    with service(system):
        pass

    system.run("dpkg", "--remove", "parlor")
    system.demand("removing takes the program away", not system.has("/usr/bin/parlor"))
    system.demand("removing leaves settings and data", settings.exists() and system.has("/var/lib/parlor/parlor.db"))
    system.run("dpkg", "--purge", "parlor")
    left = [path for path in ("/etc/parlor", "/etc/default/parlor", "/var/lib/parlor") if system.has(path)]
    system.demand(f"purging leaves nothing (there is {left})", not left)


@contextmanager
def service(system: System) -> Iterator[None]:
    """Starts the unit's command with the unit's settings, as far as possible without systemd."""
    unit = (system.root / "usr/lib/systemd/system/parlor.service").read_text()
    said = dict(re.findall(r"^(\w+)=(.*)$", unit, re.MULTILINE))
    variables = dict([said["Environment"].split("=", 1)])
    for line in (system.root / said["EnvironmentFile"].lstrip("-/")).read_text().splitlines():
        if line and not line.startswith("#"):
            name, _, value = line.partition("=")
            variables[name] = shlex.split(value)[0]
    words = [
        part
        for word in said["ExecStart"].split()
        for part in (variables[word[1:]].split() if word[0] == "$" else [word])
    ]
    with system.serving(*words, login=Login(said["User"], said["Group"], said["WorkingDirectory"], variables)):
        yield


def image(package: Path, _base: Path) -> None:
    """Run as an engine would: the layers alone, as the account that the image names, with a read-only root."""
    system = System("image")
    with tarfile.open(package) as archive:

        def read(name: str) -> bytes:
            found = archive.extractfile(name)
            return found.read() if found else b""

        entry = json.loads(read("manifest.json"))[0]
        config = json.loads(read(entry["Config"]))["config"]
        for layer in entry["Layers"]:
            subprocess.run(["tar", "-x", "-C", system.root], input=read(layer), check=True)
    sh("mount", "--bind", system.root, system.root)
    sh("mount", "--bind", system.root / "data", system.root / "data")
    sh("mount", "-o", "remount,ro,bind", system.root)
    user, group = config["User"].split(":")
    login = Login(user, group, variables=dict(pair.split("=", 1) for pair in config["Env"]))
    with system.serving(*config["Entrypoint"], *config["Cmd"], login=login):
        system.run(*config["Healthcheck"]["Test"][1:], login=login)
        system.demand("data is in the volume", system.has("/data/parlor.db"))


KINDS = {"-image-*.tar.gz": image, "-linux-*.tar.gz": tar, "-py3-*.whl": wheel, "_*.deb": deb}


def main(suite: str, packed: Path, packages: Path) -> None:
    base = Path(tempfile.mkdtemp(prefix="base-"))
    base.chmod(0o755)
    sh("tar", "-xf", packed, "-C", base)
    sh("ip", "link", "set", "lo", "up")
    for pattern, install in KINDS.items():
        found = list(packages.glob(f"parlor*{pattern}"))
        if len(found) != 1:
            raise SystemExit(f"deploy/packages/try: {packages} has {len(found)} files parlor*{pattern}, not one")
        began = time.monotonic()
        install(found[0], base)
        print(f"{suite}: {found[0].name} runs ({time.monotonic() - began:.1f} s)", flush=True)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]))
