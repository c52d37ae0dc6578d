#!/usr/bin/env python3
"""Looks for unknown bugs: installs the newest version of a product, and sweeps its ready scenario."""

import argparse
import os
import subprocess
import sys
import tomllib
from pathlib import Path
from typing import Any

import bugs
from bugs import GALLERY, Failure
from run import FAULTLAB, cpu_seconds

SERVERS = GALLERY.parent / "examples" / "servers"
PRODUCTS: dict[str, dict[str, Any]] = tomllib.loads((GALLERY / "hunt.toml").read_text(encoding="utf-8"))


def hunt(name: str, out: Path, options: list[str]) -> int:
    """Returns the exit status of the sweep."""
    product = dict(PRODUCTS[name])
    scenario = product.pop("scenario")
    version = bugs.version_of(product)
    folder = bugs.install_into(out / name / version.version, version, [file for file in SERVERS.iterdir() if file.is_file()])
    settings = ["fault=[]", "variants={}", *(setting.replace("$FOLDER", str(folder)) for setting in version.set)]
    command = [FAULTLAB, "sweep", scenario, "--guided", "--yes", *(f"--set={it}" for it in settings), *options]
    path = f"{folder / 'usr' / 'bin'}{os.pathsep}{os.environ['PATH']}"
    begun = cpu_seconds()
    status = subprocess.run(command, cwd=folder, env=os.environ | {"PATH": path}, check=False).returncode
    print(f"{name} {version.version}: {cpu_seconds() - begun:.0f} s of CPU, in {folder}")
    return status


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to `faultlab sweep`, such as --seeds.")
    parser.add_argument("product", choices=PRODUCTS)
    parser.add_argument("--out", type=Path, default=GALLERY.parent / "out" / "hunt", help="for versions and results")
    arguments, options = parser.parse_known_args()
    if not os.path.isfile(FAULTLAB):
        parser.error("faultlab is not in PATH: install it, or name it in FAULTLAB")
    try:
        sys.exit(hunt(arguments.product, arguments.out.resolve(), options))
    except (Failure, OSError) as failure:
        parser.exit(2, f"{failure}\n")


if __name__ == "__main__":
    main()
