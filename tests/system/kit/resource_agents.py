"""Run the resource agents that Noria ships."""

import os
import pathlib
import shutil
import subprocess
import tempfile

import pytest

CLIENTS = pathlib.Path(__file__).parents[3] / "integrations/resource-agents"


@pytest.fixture(name="agents")
def fixture_agents():
    """The folder resource.d with these agents, not an installation's; all may read it."""
    with tempfile.TemporaryDirectory() as top:
        folder = pathlib.Path(top) / "resource.d"
        shutil.copytree("/usr/lib/ocf/resource.d", folder, symlinks=True,
                        ignore=shutil.ignore_patterns("noria"))
        (folder / "noria").mkdir()
        for name in ("virtual-server", "vrrp", "volume"):
            shutil.copy(CLIENTS / "agent.py", folder / "noria" / name)
        folder.parent.chmod(0o755)
        yield folder


def run(agents, kind, action, daemon=None, prefix=(), **parameters):
    """Do an action of an agent; return how it ended."""
    environment = {"PATH": os.environ["PATH"], "OCF_ROOT": "/usr/lib/ocf",
                   "HA_RSCTMP": str(agents.parent / "run"), "OCF_RESKEY_CRM_meta_timeout": "4000",
                   **{f"OCF_RESKEY_{name}": value for name, value in parameters.items()}}
    if daemon:
        environment["OCF_RESKEY_socket"] = daemon.socket
    return subprocess.run([*prefix, agents / "noria" / kind, action], env=environment, timeout=60,
                          capture_output=True, text=True, check=False)
