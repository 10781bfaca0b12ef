"""Events that once made a cluster with Noria worse than one with the stock resource agents.

tests/twin/ plays them. Only Noria's side runs here, so each limit is far from both the right
figure and the faulty one.
"""

import json
import subprocess
import sys

import pytest

from daemon import BUILD, SOURCE
from kit.twin import fixture_folder  # noqa: F401 (a fixture)

pytestmark = pytest.mark.engine("pacemaker")

# The most unserved seconds.
LIMITS = {"service-cannot-start": 90, "service-ends-at-once": 90, "busy-move": 60,
          "standby-reboots": 10, "move-to-banned": 10, "replacement": 90}


@pytest.mark.guests
@pytest.mark.needs("twin_cluster")
@pytest.mark.release
@pytest.mark.solo
def test_a_cluster_serves_its_client_through_everyday_events(folder, monkeypatch):
    monkeypatch.setenv("NORIA_BUILD", str(BUILD))
    done = subprocess.run([sys.executable, SOURCE / "tests/twin/cluster_main.py", "--rigs", "1",
                           "--logs", folder, "noria", *LIMITS], check=False)
    results = json.loads((folder / "results.json").read_text())
    assert done.returncode == 0, results
    for event, most in LIMITS.items():
        result = results[f"{event} noria"]
        assert result["unserved"] <= most and not result["fenced"], (event, result)
