"""Each recipe of the manual serves again by itself after each ordinary event.

tests/twin/year_main.py plays the events, and holds the rule. ONLY=gfs2 chooses one recipe.
"""

import signal
import subprocess
import sys

import pytest

from daemon import BUILD, SOURCE


@pytest.mark.guests
@pytest.mark.needs("first_year")
@pytest.mark.release
@pytest.mark.solo
def test_each_recipe_survives_its_first_year(monkeypatch, capfd):
    signal.alarm(75 * 60)  # in place of the usual limit of a test
    monkeypatch.setenv("NORIA_BUILD", str(BUILD))
    with capfd.disabled():
        done = subprocess.run([sys.executable, SOURCE / "tests/twin/year_main.py"], check=False)
    assert done.returncode == 0
