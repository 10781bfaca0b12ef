"""The settings that the package gives lvmlockd.service."""

import os
import re
import subprocess

import pytest

from daemon import BUILD

pytestmark = pytest.mark.engine("LVM")


@pytest.mark.parametrize("version, adopt", [
    ("2.03.16", 1), ("2.03.24", 1), ("2.03.25", 0), ("2.03.31", 0), ("2.03.40", 0), ("2.03.41", 1),
    ("2.04.1", 1)])
def test_lvmlockd_takes_locks_over_where_it_does_not_wait_for_ever(tmp_path, version, adopt):
    (tmp_path / "lvmlockd").write_text(
        f'#!/bin/sh\nif [ "$1" = --version ]; then echo "lvmlockd version: {version}(2) (today)"'
        '; else echo "$*"; fi\n', encoding="ascii")
    (tmp_path / "lvmlockd").chmod(0o755)
    settings = (BUILD / "lvmlockd.conf").read_text(encoding="ascii").replace("\\\n", "")
    script = re.findall(r"^ExecStart=/bin/sh -c '(.*)'$", settings, re.M)[0]
    script = script.replace("$$", "$").replace("%%", "%")  # as systemd reads it
    done = subprocess.run(["sh", "-c", script], check=True, capture_output=True, text=True,
                          env={"PATH": f"{tmp_path}:{os.environ['PATH']}"})
    assert done.stdout == f"--foreground --adopt {adopt}\n"
