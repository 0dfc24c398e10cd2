"""Parlor's experiments from Python: `parlor.run("file.toml")` gives their results as pandas tables.

The work is done by the command `parlor`, which is installed with this package; `PARLOR_BINARY` names another.
"""

import importlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import sysconfig
import tempfile
import warnings
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

__all__ = ["ExperimentError", "Results", "estimate", "interview", "load", "run"]

# What each kind of column is read as; whole numbers with gaps become floats, as pandas has it.
_TYPES = {"text": "object", "real": "float64"}
# A text that has an apostrophe before it so that spreadsheets don't take it for a formula.
_GUARDED = r"^'(?=['\s]*(?:=|[-+].*[^0-9.]|@.*[^\w.]))"


class ExperimentError(RuntimeError):
    """The command refused or failed; the text is its message, with place and remedy."""


class Results(Mapping[str, Any]):
    """The tables of an experiment, each a pandas DataFrame that is read when it is first asked for.

    `results.posts` and `results["posts"]` are the same; `list(results)` names them all.
    """

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self.directory = Path(directory).resolve()
        try:
            self.manifest: dict[str, Any] = json.loads((self.directory / "manifest.json").read_text(encoding="utf-8"))
        except FileNotFoundError:
            raise ExperimentError(f"'{directory}' has no manifest.json: run the experiment to its end") from None
        files = (Path(result["file"]) for result in self.manifest["results"] if "rows" in result)
        # CSV goes before Parquet, which needs pyarrow.
        self._files = {file.stem: file for file in sorted(files, key=lambda file: file.suffix == ".csv")}
        self._tables: dict[str, Any] = {}
        study = self.manifest["study"]
        if self.manifest.get("models") and study["repeats"] > 1 and study.get("shares_replies", True):
            warnings.warn(
                "these results are of an older version, in which repetitions shared the model's replies, "
                "so intervals may be far too narrow: run it again with force=True",
                stacklevel=3,
            )

    @property
    def stopped(self) -> str | None:
        """Why the experiment ended before its time, or None."""
        return self.manifest.get("stopped")

    @property
    def report(self) -> Path:
        """The HTML file with intervals and pictures."""
        return self.directory / "report.html"

    def with_settings(self, table: str) -> Any:
        """A table with the `repeat`, the `condition` and the settings of [sweep] of each row's run."""
        columns = ["run", "repeat", "condition", *self.manifest["study"]["swept"]]
        return self[table].merge(self["runs"][columns], on="run")

    def __getitem__(self, table: str) -> Any:
        if table not in self._tables:
            kinds = self.manifest.get("columns", {}).get(table, {})
            self._tables[table] = _read(self.directory / self._files[table], kinds)
        return self._tables[table]

    def __getattr__(self, table: str) -> Any:
        if table.startswith("_"):
            raise AttributeError(table)
        if table not in self._files:
            raise AttributeError(f"there is no table '{table}', only {', '.join(self._files)}")
        return self[table]

    def __contains__(self, table: object) -> bool:
        return table in self._files

    def __iter__(self) -> Iterator[str]:
        return iter(self._files)

    def __len__(self) -> int:
        return len(self._files)

    def __dir__(self) -> list[str]:
        return [*super().__dir__(), *self._files]

    def __repr__(self) -> str:
        return f"<results in {self.directory}: {', '.join(self._files)}>"


def run(file: str | os.PathLike[str], *, resume: bool = True, **options: object) -> Results:
    """Runs an experiment and gives its tables.

    Options are the flags of `parlor experiment run`: `out="results"`, `repeats=100`, `seed=8`, `llm="ollama:llama3.2"`,
    `max_cost=2.5`, `force=True`. Results that are in `out` are replaced and their replies used again, so a cell of a
    notebook can be run twice without paying twice; `resume=False` refuses that. An experiment that a cap has stopped
    gives what there is, with a warning.
    """
    _pandas()
    results = Results(
        _call(["run", os.fspath(file)], {**options, "resume": resume and not options.get("force")})["out"]
    )
    if results.stopped:
        warnings.warn(f"the experiment was stopped: {results.stopped}", stacklevel=2)
    return results


def load(directory: str | os.PathLike[str]) -> Results:
    """The tables of an experiment that was run before."""
    return Results(directory)


def estimate(file: str | os.PathLike[str], **options: object) -> dict[str, Any]:
    """The `calls`, `tokens_in`, `tokens_out` and `cost` that an experiment would take. Nothing is asked."""
    return dict(_call(["run", os.fspath(file)], {**options, "estimate": True}))


def interview(file: str | os.PathLike[str], *questions: str, **options: object) -> Any:
    """Asks accounts of a run; options are the flags of `parlor experiment interview`: `who=["ann"]`, `at="12h"`."""
    return _pandas().DataFrame(_call(["interview", os.fspath(file), *questions], options))


def _pandas() -> Any:
    try:
        return importlib.import_module("pandas")
    except ImportError:
        raise ImportError("tables need pandas: pip install pandas") from None


def _read(file: Path, kinds: Mapping[str, str]) -> Any:
    pandas = _pandas()
    if file.suffix == ".parquet":
        return pandas.read_parquet(file)
    types = {column: _TYPES[kind] for column, kind in kinds.items() if kind in _TYPES}
    # Somebody may be called "NA" or "007".
    table = pandas.read_csv(file, dtype=types, keep_default_na=False, na_values=[""], float_precision="round_trip")
    for column in (column for column, kind in kinds.items() if kind == "text"):
        guarded = table[column].str.startswith("'", na=False) if table[column].notna().any() else None
        if guarded is not None and guarded.any():
            table.loc[guarded, column] = [
                re.sub(_GUARDED, "", text, flags=re.DOTALL) for text in table[column][guarded]
            ]
    return table


def _binary() -> str:
    """The command that came with this package, also where its environment is not activated."""
    schemes = [sysconfig.get_path("scripts"), sysconfig.get_path("scripts", f"{os.name}_user")]
    places = os.pathsep.join([*schemes, str(Path(__file__).parents[1] / "bin")])
    found = os.environ.get("PARLOR_BINARY") or shutil.which("parlor", path=places) or shutil.which("parlor")
    if not found:
        raise ExperimentError("the command 'parlor' is not found: install Parlor's wheel, or set PARLOR_BINARY")
    return found


def _flags(options: Mapping[str, object]) -> Iterator[str]:
    for name, value in options.items():
        flag = "--" + name.replace("_", "-")
        if value is True:
            yield flag
        elif isinstance(value, (list, tuple)):
            yield f"{flag}={','.join(map(str, value))}"
        elif value is not None and value is not False:
            yield f"{flag}={value}"


def _call(words: Sequence[str], options: Mapping[str, object]) -> Any:
    """What the command prints as JSON. Its notes and the links of participants are passed on as they come."""
    command = [_binary(), "experiment", words[0], "--json", *_flags(options), "--", *words[1:]]
    # The command would take it for a setting.
    variables = {name: value for name, value in os.environ.items() if name != "PARLOR_BINARY"}
    told = []
    with tempfile.TemporaryFile() as printed:
        # In a session of its own it hears of Ctrl-C once, from here, and so ends in order.
        with subprocess.Popen(
            command,
            env=variables,
            stdout=printed,
            stderr=subprocess.PIPE,
            encoding="utf-8",
            errors="replace",
            start_new_session=True,
        ) as process:
            try:
                for line in process.stderr or ():
                    told.append(line)
                    sys.stderr.write(line)
            except KeyboardInterrupt:
                process.send_signal(signal.SIGINT)
                process.communicate()
                raise
        printed.seek(0)
        output = printed.read()
    if process.returncode not in (0, 1) or not output:
        raise ExperimentError("".join(told).strip() or f"parlor ended with status {process.returncode}")
    return json.loads(output)
