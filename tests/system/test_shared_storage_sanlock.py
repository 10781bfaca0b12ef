"""A volume group that nodes share by sanlock, without a cluster: the first node of it."""

import pathlib

import pytest

from netconf import wait_for
from shared_storage import (StorageNode, file_system, group, logical, storage,
                            vgremove_hangs_with_sanlock)
from volume import run

pytestmark = [pytest.mark.kernel, pytest.mark.engine("LVM")]

SANLOCK = "<lock-type>sanlock</lock-type><when-removed>destroy-data</when-removed>"
HOSTS = ("<lock-manager><host><name>node-1</name><id>1</id></host><host><name>node-2</name>"
         "<id>2</id></host></lock-manager>")


def test_sanlock_keeps_a_volume_for_one_node(tmp_path):
    run("modprobe", "softdog", "nowayout=0")  # sanlock resets a node by its watchdog
    for folder in ("/run/sanlock", "/run/wdmd"):
        pathlib.Path(folder).mkdir(exist_ok=True)
    node = StorageNode(tmp_path, replicated=False)  # as in Debian, lvm.conf has no use_lvmlockd
    node.start()
    disk = node.disk("disk", 400)
    data = logical("data", 40, file_system("ext4", "/mnt/data"))
    assert "This node has no number for sanlock" in node.refusal(
        storage(group([disk], data, more=SANLOCK)))
    assert "GFS2 and the activation shared need the lock type dlm" in node.refusal(
        storage(HOSTS + group([disk], logical("data", 40, file_system("gfs2")), more=SANLOCK)))
    assert "needs 200 MiB more, and vg has 140 MiB free" in node.refusal(
        storage(HOSTS + group([disk], logical("data", 200), more=SANLOCK)))
    assert node.set(storage(HOSTS + group([disk], data, more=SANLOCK)), 400) == ""
    assert node.mounted("/mnt/data") == "ext4"
    assert " LK LV ex " in " " + run("lvmlockctl", "-i").replace("\n", " ")
    node.shows("logical-volume/exclusive-holder", "node-1")
    assert node.look_at("lock-manager/sanlock") == ["running"]
    assert node.order("<stop/>") == ""
    assert "lvm_vg" not in run("sanlock", "client", "status")
    assert node.order("<start/>") == ""
    assert node.mounted("/mnt/data") == "ext4"
    pathlib.Path("/mnt/data/file").write_text("kept", encoding="ascii")
    node.try_out(storage(group([], logical("data", 60) + logical("new", 8))))
    assert "Not all" not in node.refusal(storage(group([], logical("raw", 8) + logical(
        "bad", 8, file_system("ext4", "/mnt/data/file")))))
    assert "destroy new (8 MiB, not configured). " in node.refusal(storage("", "remove"))
    assert node.set(storage(group([], logical("new", 8)))) == ""
    assert pathlib.Path("/mnt/data/file").read_text(encoding="ascii") == "kept"
    if vgremove_hangs_with_sanlock():  # follow the refusal's advice
        assert "wipefs --all" in node.refusal(storage("", "remove"))
        node.set(storage(group([], more="<when-removed>keep-data</when-removed>")))
        node.set(storage("", "remove"), 300)
        wait_for(lambda: "lvm_vg" not in run("sanlock", "client", "status") and
                 run("wipefs", "--all", disk, check=False), "the disk to be unused", pause=1)
    else:
        assert node.set(storage("", "remove"), 300) == ""
    wait_for(lambda: not run("blkid", "--probe", disk, check=False), "the disk to be empty",
             pause=1)
    node.stop()
    run("losetup", "--detach", disk)
