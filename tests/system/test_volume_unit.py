"""Volumes under the packaged unit, which gives the agent less than all rights and files."""

import pathlib
import platform
import shutil

import pytest

from kit.sandbox import as_the_unit, unit
from shared_storage import StorageNode, file_system, group, logical, storage
from volume import REMOVAL, VolumeNode, confirmed, resource, volumes

pytestmark = pytest.mark.engine("DRBD")

# What systemd does for ProtectSystem=strict, in the folders that drbdadm writes to.
SANDBOX = """
for folder in /run /var; do mount --bind $folder $folder; done
for folder in $WRITABLE; do if [ -e $folder ]; then mount --bind $folder $folder; fi; done
for folder in /run /var; do mount -o remount,bind,ro $folder; done
exec "$@"
"""


def sandbox():
    """A command that runs another one as the unit does."""
    runtime = [f"/run/{name}" for name in unit("RuntimeDirectory").split()]
    writable = [path.removeprefix("-") for path in unit("ReadWritePaths").split()]
    return ["env", f"WRITABLE={' '.join(runtime + writable)}", "unshare", "--mount",
            "--propagation", "slave", "sh", "-ec", f"mkdir -p {' '.join(runtime)}\n{SANDBOX}", "sh",
            *as_the_unit()]


@pytest.mark.kernel
def test_a_volume_comes_up_under_the_unit(tmp_path):
    """Its file system is there for all of the node."""
    place = pathlib.Path(f"/mnt/{tmp_path.name}")
    system = (f"<file-system><type>ext4</type><mount-point>{place}</mount-point>"
              "<create>true</create></file-system>")
    node = VolumeNode(tmp_path)
    node.daemon.prefix = sandbox()
    node.start()
    try:
        hosts = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
        assert node.set(volumes(resource(
            disk=node.disk("disk", 16), nodes=hosts, volume=system))) == ""
        assert node.call("<create-metadata/>", "r0", 0) == ""
        assert node.call(confirmed("primary", "use-local-data")) == ""
        node.until("volume/file-system/mounted", "true")
        assert place.is_mount()
        assert node.call("<secondary/>") == ""
        assert node.set(REMOVAL) == ""
        assert "Read-only" not in node.log()
    finally:
        node.stop()


@pytest.mark.kernel
def test_storage_grows_a_mounted_file_system_under_the_unit(tmp_path):
    node = StorageNode(tmp_path)
    # Without udev, LVM makes the device files itself.
    node.daemon.prefix = [word.replace("-all,", "-all,+mknod,") for word in as_the_unit()]
    with node.at_work():
        disk = node.disk("disk", 48)
        for size in (8, 24):
            assert node.set(storage(group([disk], logical(
                "data", size, file_system("ext4", "/mnt/grown")),
                more="<when-removed>destroy-data</when-removed>"))) == ""
        assert shutil.disk_usage("/mnt/grown").total > 16 << 20
        assert node.set(storage("", "remove")) == ""


def test_the_unit_has_the_devices_of_the_node():
    assert unit("RuntimeDirectory") and not unit("PrivateDevices")
