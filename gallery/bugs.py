"""Reads a bug's description, and installs the versions of its product."""

import shutil
import subprocess
import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

GALLERY = Path(__file__).resolve().parent
# It has the commands with which a folder was installed, and is written when they have succeeded.
RECEIPT = "installed.txt"
PACKAGES: dict[str, dict[str, Any]] = tomllib.loads((GALLERY / "packages.toml").read_text(encoding="utf-8"))


class Failure(Exception):
    """A version cannot be had, or does not do what the gallery says."""


@dataclass(frozen=True)
class Version:
    """The faulty or the mended side of a bug. Its commands run in its folder, with VERSION set."""

    version: str
    install: str
    identify: str
    needs: list[str] = field(default_factory=list)
    # Where no mended version exists, these settings of the scenario are the control.
    set: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Bug:
    name: str
    report: str
    violates: str
    # A regular expression for the cause, which the logs or the trace of a failing run must match.
    evidence: str
    faulty: Version
    mended: Version
    # Files of other folders that the scenario needs beside it.
    uses: list[str] = field(default_factory=list)
    # Settings that make the programs log the cause. The search does not get them, since it learns from logs.
    verbose: list[str] = field(default_factory=list)


def version_of(table: dict[str, Any]) -> Version:
    """The keys that a table lacks come from its `package`."""
    own = {key: value for key, value in table.items() if key != "package"}
    return Version(**(PACKAGES[table["package"]] if "package" in table else {}) | own)


def names() -> list[str]:
    return sorted(file.parent.name for file in GALLERY.glob("*/bug.toml"))


def read(name: str) -> Bug:
    file = GALLERY / name / "bug.toml"
    try:
        table: dict[str, Any] = tomllib.loads(file.read_text(encoding="utf-8"))
        shared = {key: table.pop(key) for key in ("package", "install", "identify", "needs") if key in table}
        faulty, mended = (version_of(shared | table.pop(side)) for side in ("faulty", "mended"))
        return Bug(name=name, faulty=faulty, mended=mended, **table)
    except (tomllib.TOMLDecodeError, KeyError, TypeError) as error:
        raise Failure(f"{file}: {error}; gallery/README.md has the format") from error


def shell(version: Version, commands: str, folder: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["env", f"VERSION={version.version}", "sh", "-ec", commands], cwd=folder, check=False,
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
    )


def install(bug: Bug, version: Version, out: Path) -> Path:
    """Returns a folder with the bug's files and this version."""
    own = [file for file in (GALLERY / bug.name).iterdir() if file.is_file()]
    sources = [*own, *(GALLERY / bug.name / path for path in bug.uses)]
    return install_into(out / bug.name / version.version, version, sources)


def install_into(folder: Path, version: Version, sources: list[Path]) -> Path:
    """Copies the sources into a folder, and installs a version there unless it is installed."""
    if missing := [program for program in version.needs if not shutil.which(program)]:
        raise Failure(f"version {version.version} needs `{missing[0]}` in PATH: see gallery/README.md")
    # A program in Go is built from its source, so a change of that needs a new installation.
    receipt = "\n".join([version.install, *(file.read_text() for file in sources if file.suffix == ".go")])
    is_installed = (folder / RECEIPT).is_file() and (folder / RECEIPT).read_text() == receipt
    if not is_installed and folder.exists():
        shutil.rmtree(folder)
    folder.mkdir(parents=True, exist_ok=True)
    for file in sources:
        shutil.copy(file, folder)
    if not is_installed:
        if (done := shell(version, version.install, folder)).returncode:
            said = "\n".join(done.stdout.splitlines()[-10:])
            raise Failure(f"version {version.version} cannot be installed. Its commands said:\n{said}")
        (folder / RECEIPT).write_text(receipt)
    said = shell(version, version.identify, folder).stdout
    words = [word.strip('",v=') for word in said.split()]
    if version.version not in words:
        (folder / RECEIPT).unlink()
        raise Failure(f"the scenario expects version {version.version}, but `{version.identify}` says:\n{said}")
    return folder
