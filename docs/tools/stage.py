"""Copies the manual, and every file that it links to, into the directory from which `site` builds.

The pages are written to be read in the repository, so they link to files and directories outside docs/.
"""

import json
import re
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
LOCAL_LINK = re.compile(r"\[([^\]]*)\]\((?!\w+:)([^)#\s]+)(#[^)]*)?\)")


def stage(file: Path, pages: Path) -> None:
    """Copies a file and what it links to. MkDocs reports the targets that are missing."""
    copy = pages / file.relative_to(ROOT)
    if copy.exists() or not file.is_file():
        return
    copy.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(file, copy)
    if file.suffix != ".md":
        return

    def follow(link: re.Match[str]) -> str:
        target = (file.parent / link[2]).resolve()
        path = target.relative_to(ROOT)
        # A site has neither directories nor hidden files.
        if target.is_dir() or (target.exists() and any(part.startswith(".") for part in path.parts)):
            return f"{link[1]} (`{path}` in the source)"
        stage(target, pages)
        return link[0]

    text = LOCAL_LINK.sub(follow, file.read_text("utf-8"))
    # The lessons mark boxes for their tests, as in `sh again`.
    copy.write_text(re.sub(r"^```sh \w+$", "```sh", text, flags=re.MULTILINE), "utf-8")


def entry(page: Path) -> str | list[str]:
    """A page in the navigation. A directory's README brings along the pages there that it links to."""
    if page.name != "README.md" or not page.is_relative_to(DOCS):
        return str(page.relative_to(ROOT))
    linked = [(page.parent / link[2]).resolve() for link in LOCAL_LINK.finditer(page.read_text("utf-8"))]
    return [str(one.relative_to(ROOT)) for one in dict.fromkeys([page, *linked]) if one.is_relative_to(page.parent)]


def navigation() -> list[object]:
    """The parts and pages of the manual's index."""
    parts: list[object] = [{"Parlor": "README.md"}, "docs/README.md"]
    for part in (DOCS / "README.md").read_text("utf-8").split("\n## ")[1:]:
        entries = [{link[1]: entry((DOCS / link[2]).resolve())} for link in LOCAL_LINK.finditer(part)]
        parts.append({part.splitlines()[0]: entries})
    return parts


def main() -> None:
    """Fills the directory that the first argument names."""
    out = Path(sys.argv[1])
    for page in [ROOT / "README.md", *DOCS.rglob("*.md")]:
        stage(page, out / "pages")
    settings = (DOCS / "tools/mkdocs.yml").read_text("utf-8")
    (out / "mkdocs.yml").write_text(f"{settings}nav: {json.dumps(navigation())}\n", "utf-8")


if __name__ == "__main__":
    main()
