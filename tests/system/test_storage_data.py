"""Volume groups: no commit, rollback or undo costs data, and none leaves the node stuck."""

import concurrent.futures
import contextlib
import fcntl
import os
import pathlib
import platform
import subprocess
import threading

import pytest

from cli import Terminal, in_terminal, noria
from kit.storage import fixture_running  # noqa: F401 (a fixture)
from netconf import RpcError, items, wait_for
from shared_storage import file_system, group, logical, storage
from volume import REMOVAL, resource, run, volumes

pytestmark = [pytest.mark.kernel, pytest.mark.engine("LVM")]

KEEP = "<when-removed>keep-data</when-removed>"
DESTROY = "<when-removed>destroy-data</when-removed>"
SIZE = 32  # MiB, 28 of them for volumes. The agent reads a new disk, which is slow in a guest.
FILE = pathlib.Path("/mnt/data/file")


def ext4(name="data", size=8, more="", options=""):
    return logical(name, size, file_system("ext4", f"/mnt/{name}", options), more)


def disk_with(device, word):
    return (f"<physical-volume><device>{device}</device><overwrite>{word}</overwrite>"
            "</physical-volume>")


def without_disk(device):
    return f'<physical-volume nc:operation="remove"><device>{device}</device></physical-volume>'


def names():
    return run("lvs", "--noheadings", "-o", "lv_name").split()


def put(device, offset, data):
    with open(device, "r+b", buffering=0) as file:
        file.seek(offset)
        file.write(data)
        os.fsync(file.fileno())


def put_partition_table(device):
    put(device, 446, bytes.fromhex("00202100831e2b000008000000100000") + bytes(48) + b"\x55\xaa")


def has_rollback_alarm(node):
    return any(kind.endswith("rollback-failed") for kind in node.alarms())


def remove_all(node):
    for name in node.look_at("volume-group/name"):
        assert node.set(storage(group([], name=name, more=KEEP))) == ""
    assert node.set(storage("", "remove")) == ""
    subprocess.run("umount /mnt/*", shell=True, check=False, capture_output=True)
    run("vgchange", "-an")


@pytest.fixture(name="node")
def fixture_node(running, tmp_path):
    with running.new_disks(tmp_path, remove_all) as node:
        yield node


@pytest.fixture(name="disk")
def fixture_disk(node):
    return node.disk("disk", SIZE)


def commit(node, *content, disks=()):
    assert node.set(storage(group(disks, "".join(content)))) == ""


@contextlib.contextmanager
def trial(node, *contents):
    """Confirmed commits that are cancelled at the end."""
    with node.daemon.session(timeout=60) as session:
        try:
            for content in contents:
                session.edit(storage(content))
                session.rpc("<commit><confirmed/></commit>")
        finally:
            session.rpc("<discard-changes/>")
        yield
        session.rpc("<cancel-commit/>")


def revision(node):
    return max((line.split()[0] for line in noria(node.daemon, "history").lines[1:]), key=int)


def roll_back(node, number):
    assert noria(node.daemon, "rollback", number).status == 0
    return noria(node.daemon, "commit")


def test_a_commit_at_a_terminal_asks_before_it_unmounts(node, disk):
    words = "set storage volume-group vg logical-volume data".split()
    commit(node, ext4(), disks=[disk])
    assert not noria(node.daemon, *words, "size", "12M").status
    assert in_terminal(node.daemon, "commit").out == "Committed.\n"
    assert not noria(node.daemon, *words, "file-system", "mount-point", "/mnt/other").status
    terminal = Terminal(node.daemon, "commit")
    terminal.wait_for("[y/N]")
    terminal.type("n\n")
    assert "logical volume vg/data" in terminal.end().out and os.path.ismount("/mnt/data")
    run("umount", "/mnt/data")
    assert in_terminal(node.daemon, "commit").out == "Committed.\n"


def test_only_proof_makes_a_disk_empty(node, disk):
    def refusal(device=disk):
        return node.refusal(storage(group([device])))

    put(disk, (SIZE - 1) << 20, b"data")
    assert f"{disk} holds data (data that no signature names)" in refusal()
    put_partition_table(disk)
    assert "(a dos partition table), which would be lost" in refusal()
    run("mkfs.ext4", "-qF", disk)
    pathlib.Path("/mnt/hand").mkdir(exist_ok=True)
    run("mount", disk, "/mnt/hand")
    assert "it is mounted at /mnt/hand" in refusal(disk_with(disk, "ext4"))
    run("umount", "/mnt/hand")
    put(disk, 32768, b"\x01CD001\x01")
    assert "overwrite to ext4-iso9660 " in refusal(disk_with(disk, "ext4"))
    with pytest.raises(RpcError, match="cannot be taken back"):
        with trial(node, group([disk_with(disk, "ext4-iso9660")])):
            pass
    commit(node, disks=[disk_with(disk, "ext4-iso9660")])
    assert "of the volume group vg" in node.refusal(
        storage(group([disk_with(disk, "LVM2_member")], name="other")))


def test_mount_options_that_go_away_end(node, disk):
    def options():
        return set(run("findmnt", "--noheadings", "--output", "OPTIONS", "/mnt/data").split(","))

    commit(node, ext4(), disks=[disk])
    before = options()
    with trial(node, group([], ext4(options="<options>noatime,nosuid,lazytime</options>"))):
        assert options() - before >= {"nosuid"} and "relatime" not in "".join(options())
    assert options() == before


def test_a_group_that_is_stopped_is_shown_as_ordered(node, disk):
    commit(node, ext4(), disks=[disk])
    assert noria(node.daemon, "call", "storage", "volume-group", "vg", "stop").status == 0
    wait_for(lambda: "All is well; ordered: vg" in noria(node.daemon).out, "the order")
    assert noria(node.daemon).status == 0
    assert noria(node.daemon, "call", "storage", "volume-group", "vg", "start").status == 0
    wait_for(lambda: noria(node.daemon).out.startswith("All is well\n"), "all to be well")


def test_a_volume_gets_a_file_system_once_and_only_if_it_is_empty(node, disk):
    commit(node, ext4("old", more=DESTROY), disks=[disk])
    commit(node, logical("old", operation="remove"))
    commit(node, logical("data", 8), logical("guest", 8))  # the first lies on old extents
    put_partition_table("/dev/vg/guest")
    assert "vg/guest holds data (a dos partition table)" in node.refusal(
        storage(group([], ext4("guest"))))
    commit(node, ext4())
    commit(node, logical("data", file_system='<file-system nc:operation="remove"/>'))
    put("/dev/vg/data", 0, bytes(8 << 20))
    assert "vg/data has had a file system" in node.refusal(storage(group([], ext4())))
    commit(node, ext4(options="<overwrite>unknown</overwrite>"))


def test_a_trial_that_takes_a_volume_over_leaves_it_as_it_was(node, disk):
    commit(node, disks=[disk])
    run("lvcreate", "-L", "8M", "-n", "data", "vg")
    run("mkfs.ext4", "-q", "/dev/vg/data")
    with trial(node, group([], ext4(more=DESTROY))):
        FILE.write_text("kept", encoding="ascii")
    assert not node.mounted("/mnt/data") and pathlib.Path("/dev/vg/data").exists()
    with trial(node, group([], ext4(more=DESTROY)), group([], logical("data", operation="remove"))):
        pass
    assert node.order("<start/>") == ""  # after all that was to be done
    commit(node, ext4())
    assert FILE.read_text(encoding="ascii") == "kept"


def test_a_trial_that_adds_a_disk_and_volumes_is_taken_back_and_made_again(node, disk):
    commit(node, ext4(), disks=[disk])
    other = node.disk("other", SIZE)
    change = group([other], ext4(size=SIZE) + ext4("new", more=DESTROY))
    with trial(node, change):
        pathlib.Path("/mnt/new/file").write_text("kept", encoding="ascii")
    assert node.look("logical-volume/name") == ["data"] and not node.mounted("/mnt/new")
    node.kill()
    node.start()
    commit(node, ext4("more"))  # though the group has a disk that is not configured
    assert node.alarms() == []
    assert node.set(storage(change)) == ""
    assert pathlib.Path("/mnt/new/file").read_text(encoding="ascii") == "kept"


def test_a_rollback_that_meets_a_busy_mount_is_told_and_finished_later(node, disk):
    with contextlib.ExitStack() as files:
        with pytest.raises(RpcError, match="/mnt/data") as raised:
            with trial(node, group([disk], ext4(), more=DESTROY)):
                files.enter_context(FILE.open("w", encoding="ascii"))
        assert raised.value.tag == "rollback-failed" and node.look_at("volume-group/name") == []
        assert has_rollback_alarm(node) and noria(node.daemon).status != 0
    node.kill()
    node.start()
    wait_for(lambda: not node.mounted("/mnt/data"), "the file system to be unmounted")
    wait_for(lambda: not has_rollback_alarm(node), "the alarm to clear")
    assert names() == ["data"]


def test_a_restart_unmounts_what_an_interrupted_commit_has_mounted(node, disk, monkeypatch):
    commit(node, ext4("old"), disks=[disk])
    node.stop()
    with monkeypatch.context() as patch, concurrent.futures.ThreadPoolExecutor() as pool:
        patch.setattr(node.daemon, "null", True)  # it applies after storage, and takes its time
        node.start()
        client = pool.submit(node.set, storage(group([], ext4(more=DESTROY))) + items(
            "<item><name>slow</name><delay>5000</delay></item>"))
        wait_for(lambda: node.mounted("/mnt/data"), "the mount", pause=0.05)
        node.kill()
        assert client.exception()
    node.start()
    wait_for(lambda: not node.mounted("/mnt/data"), "the file system to be unmounted")
    assert node.look("logical-volume/name") == ["old"] and node.mounted("/mnt/old")
    assert names() == ["data", "old"]


def test_a_restart_unmounts_what_a_trial_has_mounted(node, disk):
    with node.daemon.session(timeout=60) as session:
        session.edit(storage(group([disk], ext4(more=DESTROY))))
        session.rpc("<commit><confirmed/><persist>token</persist></commit>")
    node.stop()
    node.start()
    wait_for(lambda: not node.mounted("/mnt/data"), "the file system to be unmounted")
    assert names() == ["data"]


def test_a_rollback_to_a_revision_keeps_data_and_says_so(node, disk):
    commit(node, disks=[disk])
    empty = revision(node)
    commit(node, ext4(more=DESTROY), logical("raw", 8))
    full = revision(node)
    assert noria(node.daemon, "rollback", empty).status == 0
    assert "Set its when-removed" in node.refusal(storage(group([], logical("edit", 4))))
    done = roll_back(node, empty)
    assert done.status == 0 and "vg/data stays with its data" in done.out, done
    assert roll_back(node, full).status == 0
    assert node.mounted("/mnt/data") and names() == ["data", "raw"]


def test_a_rollback_obeys_no_old_word_to_overwrite(node, disk):
    other = node.disk("other", 16)
    run("mkfs.ext4", "-q", other)
    commit(node, disks=[disk, disk_with(other, "ext4")])
    both = revision(node)
    commit(node, disks=[without_disk(other)])
    run("mkfs.ext4", "-q", other)
    assert "A rollback overwrites nothing" in roll_back(node, both).err
    assert "ext4" in run("blkid", "-p", other) and has_rollback_alarm(node)
    commit(node, disks=[without_disk(other)])
    wait_for(lambda: not has_rollback_alarm(node), "the alarm to clear")


def test_the_word_of_a_group_destroys_only_what_is_configured_for_it(node, disk):
    assert node.set(storage(group([disk], ext4(more=KEEP), more=DESTROY))) == ""
    run("lvcreate", "-L", "8M", "-n", "hand", "vg")
    removal = storage(group([], operation="remove"))
    assert "data (8 MiB, keep-data), hand (8 MiB, not configured)" in node.refusal(removal)
    commit(node, ext4(more=DESTROY), logical("hand", 8))
    assert node.set(removal) == ""
    commit(node, disks=[disk])  # the disk needs no word
    assert names() == []


def test_the_word_of_a_volume_destroys_no_snapshot(node, disk):
    commit(node, logical("data", 8, more=DESTROY), disks=[disk])
    run("lvcreate", "--snapshot", "-L", "4M", "-n", "monday", "vg/data")
    removal = storage(group([], '<logical-volume nc:operation="remove"><name>data</name>'
                                "</logical-volume>"))
    assert "would also destroy monday (" in node.refusal(removal)
    assert names() == ["data", "monday"]
    run("lvremove", "--yes", "vg/monday")
    assert node.set(removal) == ""
    wait_for(lambda: not names(), "the volume to go")


def test_the_disk_of_a_replicated_volume_is_not_destroyed(node, disk):
    commit(node, logical("below", 8, more=DESTROY), disks=[disk])
    hosts = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
    assert node.set(volumes(resource(disk="/dev/vg/below", nodes=hosts))) == ""
    assert "vg/below is a disk of the replicated resource r0" in node.refusal(
        storage(group([], logical("below", operation="remove"))))
    assert node.call("<create-metadata/>", "r0", 0) == ""
    assert "the disk of a replicated volume" in node.refusal(storage(group([], ext4("below"))))
    assert "the disk of a replicated volume" in node.order("<stop/>")
    assert node.look_at("volume-group/order/kind") == []
    assert node.set(REMOVAL) == ""


@pytest.mark.parametrize("busy", [False, True])
def test_an_undo_keeps_a_new_volume_that_is_written_to(node, disk, busy):
    """The commit waits for LVM's lock at its second group, and fails there."""
    pathlib.Path("/mnt/plain").write_text("", encoding="ascii")
    second = node.disk("second", 16)
    assert node.set(storage(group([second], name="zz"))) == ""
    content = group([disk], ext4()) + group([], ext4("plain"), name="zz")
    errors = []
    worker = threading.Thread(target=lambda: errors.append(node.refusal(storage(content))))
    with contextlib.ExitStack() as files:
        with open("/run/lock/lvm/V_zz", "w", encoding="ascii") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            worker.start()
            wait_for(lambda: node.mounted("/mnt/data"), "the first file system")
            FILE.write_text("kept", encoding="ascii")
            if busy:
                files.enter_context(FILE.open(encoding="ascii"))
        worker.join()
        assert "Not all could be undone" in errors[0] and has_rollback_alarm(node)
        assert names() == ["data"]
    assert node.set(storage(group([disk], ext4()))) == ""
    assert FILE.read_text(encoding="ascii") == "kept"
    wait_for(lambda: not has_rollback_alarm(node), "the alarm to clear")


def test_a_commit_minds_what_was_changed_by_hand(node, disk, request):
    commit(node, ext4(more=KEEP), logical("raw", 8), disks=[disk])
    node.shows("logical-volume[name='raw']/present-size", "8")
    run("lvextend", "-L", "20M", "vg/raw")
    assert "has 20 MiB and cannot shrink" in node.refusal(storage(group([], logical("raw", 12))))
    link = pathlib.Path("/dev/second-name")
    link.symlink_to(disk)
    request.node.parent.addfinalizer(link.unlink)  # the group uses it until the node is cleared
    assert "are the same disk" in node.refusal(storage(group([str(link)])))
    commit(node, disks=[without_disk(disk), str(link)])
    pathlib.Path("/mnt/bound here").mkdir()
    run("mount", "--bind", "/mnt/data/lost+found", "/mnt/bound here")
    commit(node, logical("data", operation="remove"))
    assert "vg-data" not in pathlib.Path("/proc/mounts").read_text(encoding="ascii")


def test_a_mount_point_is_known_however_it_is_written(node, disk):
    pathlib.Path("/mnt/link").symlink_to("/mnt")
    full = "<full-threshold>1</full-threshold>"
    commit(node, logical("a", 8, file_system("ext4", "/mnt//a/", full)),
           logical("b", 8, file_system("ext4", "/mnt/link/b", full)), disks=[disk])
    with open("/mnt/a/file", "wb") as one, open("/mnt/b/file", "wb") as other:
        for file in (one, other):
            file.write(bytes(1 << 20))
        assert "the same mount point" in node.refusal(storage(group([], logical(
            "c", 8, file_system("ext4", "/mnt/b/")))))
        commit(node, logical("raw", 4))  # which unmounts neither
    wait_for(lambda: node.storage_alarms() == ["nearly-full"] * 2, "the alarms")


def test_a_group_has_all_of_its_many_disks(node):
    disks = [node.disk(f"disk{number}", 5) for number in range(62)]
    assert node.set(storage(group(disks)), 300) == ""
    assert run("vgs", "--noheadings", "-o", "pv_count", "vg").strip() == "62"
