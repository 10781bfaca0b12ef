"""A resource that runs by the files of drbdadm, and goes on under the agent."""

import pathlib
import platform

import pytest

from kit.importer import run as run_importer
from netconf import wait_for
from volume import REMOVAL, VolumeNode, run

pytestmark = pytest.mark.engine("DRBD")

CONFIGURATION = """
global {{ usage-count no; }}
common {{ net {{ protocol C; ping-int 7; }} disk {{ c-plan-ahead 0; resync-rate 33M; }} }}
resource data {{
    device /dev/drbd4;
    disk {disk};
    meta-disk internal;
    on {node} {{ address 127.0.0.1:7790; }}
    on away {{ address 127.0.0.2:7790; }}
}}
"""


@pytest.mark.kernel
def test_an_imported_volume_stays_in_use(tmp_path):
    node, file = VolumeNode(tmp_path), tmp_path / "drbd.conf"
    file.write_text(CONFIGURATION.format(disk=node.disk("disk", 16), node=platform.node()))
    for words in (("create-md", "--force"), ("up",), ("primary", "--force")):
        run("drbdadm", "-c", str(file), *words, "data")
    imported = run_importer("drbd", file)
    assert imported.returncode == 0, imported.stderr
    node.start()
    try:
        with open("/dev/drbd4", "r+b", buffering=0) as device:
            device.write(bytes(4096))
            assert node.set(imported.stdout) == ""
            node.until("role", "Primary", "data")
            node.until("volume/disk-state", "UpToDate", "data")
            assert node.get("fault", "data") == []
            device.write(bytes(4096))
        # A disk that had been attached anew would have counted from zero.
        wait_for(lambda: int(node.get("volume/statistics/written", "data")[0]) >= 8,
                 f"all that was written; {pathlib.Path('/proc/drbd').read_text('ascii')}")
        assert node.call("<secondary/>", "data") == ""
        assert node.set(REMOVAL) == ""
    finally:
        node.stop()
