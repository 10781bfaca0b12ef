"""A short round of tools/soak: many kinds of clients at once, troubles, and a kill."""

import subprocess
import sys

import pytest

from daemon import SANITIZED, SOURCE

MINUTES = "0.4"


@pytest.mark.skipif(SANITIZED, reason="a sanitizer keeps what is freed")
def test_soak_of_all_kinds_of_clients():
    """The program says what it found in its last lines."""
    done = subprocess.run([sys.executable, SOURCE / "tests" / "soak" / "soak.py", MINUTES],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                          timeout=840)
    assert done.returncode == 0, done.stdout[-6000:]
    assert "all acknowledged commits are there" in done.stdout
