"""Compares the pattern `federated` with Flower 1.42 on UCI's handwritten digits (Alpaydin and Kaynak).

Usage: check.py FAULTLAB. `benches/federated/flower.py` computes the expected values with Flower itself.
"""

import gzip
import json
import subprocess
import sys
import tempfile
from importlib.metadata import distribution
from pathlib import Path

SCENARIO = """
title    = "Digits"
pattern  = "federated"
duration = "1m"
config   = {{ rounds = 20, {config} }}
workload = {{ data = "digits.csv", scale = "max", split = "{split}" }}
expect   = {{ violates = {violates} }}
"""

# The split, the settings, the test loss, and how many of the 359 test rows are right.
RESULTS = [
    ("label", "local_steps = 1", 1.152774, 315),
    ("even", "local_steps = 5", 0.426947, 335),
    ("label", "local_steps = 5", 1.118556, 315),
    ("label", "proximal = 0.1", 1.228218, 312),
    ("label", "rule = 'median'", 2.109341, 286),
    ("even", "liars = 2", None, None),
    ("even", "liars = 2, rule = 'median'", 0.482664, 332),
    ("even", "liars = 2, rule = 'trimmed-mean'", 0.491241, 331),
]


def main(faultlab, folder):
    # The package is installed without its dependencies, so it cannot be imported.
    digits = distribution("scikit-learn").locate_file("sklearn/datasets/data/digits.csv.gz")
    rows = gzip.decompress(digits.read_bytes()).decode()
    (folder / "digits.csv").write_text("".join(f"pixel{n}," for n in range(64)) + "label\n" + rows)
    for split, config, loss, right in RESULTS:
        violates = [] if loss else ["liars-are-outvoted", "model-does-not-diverge"]
        (folder / "digits.toml").write_text(SCENARIO.format(config=config, split=split, violates=violates))
        command = [faultlab, "run", folder / "digits.toml", "--no-files", "--json"]
        report = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
        model = report["operations"]["remarks"]["Model"]
        found = model["loss_millionths"] / 1e6
        print(f"{split:5} {config:33} loss {found:.6f}, {model['right']} of {model['tested']} right")
        if loss:
            assert abs(found - loss) <= 1e-5 and model["right"] == right, f"Flower has {loss} and {right}"
        else:
            assert found > 100 and model["right"] < 60, "the liars must ruin the mean"


with tempfile.TemporaryDirectory() as place:
    main(sys.argv[1], Path(place))
