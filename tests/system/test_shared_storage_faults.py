"""What goes wrong with volume groups: tools that hang, disks that fail or go away."""

import contextlib
import fcntl
import os
import pathlib
import platform
import signal
import subprocess
import time

import pytest

from cli import advice_of, follow_advice
from kit.storage import storing
from netconf import wait_for
from shared_storage import StorageNode, file_system, group, logical, storage
from volume import REMOVAL, WeakDisk, confirmed, make_disk, resource, run, volumes

pytestmark = [pytest.mark.kernel, pytest.mark.engine("LVM")]

SIZE = 32  # MiB, 28 of them for volumes. The agent reads a new disk, which is slow in a guest.
DESTROY = "<when-removed>destroy-data</when-removed>"
DATA = logical("data", 20, file_system("ext4", "/mnt/data"))
GFS2 = logical("data", 80, file_system("gfs2", "/mnt/gfs2", gfs2="<journals>1</journals>"
                                       "<journal-size>8</journal-size>"))


@pytest.fixture(name="node")
def fixture_node(tmp_path):
    node = StorageNode(tmp_path)
    yield node
    node.print_log()
    node.stop()
    for point in ("/mnt/data", "/mnt/gfs2"):
        subprocess.run(["umount", point], check=False, capture_output=True)
        run("chattr", "-i", point, check=False)
    subprocess.run(["drbdsetup", "down", "r0"], check=False, capture_output=True)
    subprocess.run(["vgchange", "-an"], check=False, capture_output=True)
    subprocess.run(["dmsetup", "remove", "weak"], check=False, capture_output=True)
    subprocess.run(["losetup", "--detach-all"], check=False)


def test_an_order_minds_a_commit_that_is_being_stored(node, tmp_path):
    """It brings a group to what was configured last, not to what is stored."""
    disk = make_disk(tmp_path / "disk", SIZE)
    node.start()
    assert node.set(storage(group([disk], DATA.replace("/mnt/data", "/mnt/gfs2")))) == ""
    with storing(node, storage(group([], DATA)), lambda: node.mounted("/mnt/data")):
        assert node.order("<start/>") == ""
        assert node.look("logical-volume/file-system/mount-point") == ["/mnt/gfs2"], "not in time"
    assert node.mounted("/mnt/data") and not node.mounted("/mnt/gfs2")


def test_mount_options_of_a_commit_that_was_never_stored_end(node, tmp_path):
    def has_noatime():
        return "noatime" in run("findmnt", "--noheadings", "--output", "OPTIONS", "/mnt/data")

    node.start()
    assert node.set(storage(group([make_disk(tmp_path / "disk", SIZE)], DATA))) == ""
    options = DATA.replace("<file-system>", "<file-system><options>noatime</options>")
    with storing(node, storage(group([], options)), has_noatime):
        node.kill()
    node.start()
    assert node.look("logical-volume/file-system/options") == []
    wait_for(lambda: not has_noatime(), "the configured options")


def test_what_is_configured_again_before_its_removal_is_stored_stays(node, tmp_path):
    disk = make_disk(tmp_path / "disk", SIZE)
    node.start()
    volumes_ = "".join(logical(name, 8, more="<when-removed>destroy-data</when-removed>")
                       for name in ("back", "gone"))
    assert node.set(storage(group([disk], volumes_))) == ""
    removal = "".join(logical(name, operation="remove") for name in ("back", "gone"))
    with storing(node, storage(group([], removal)),
                 lambda: not pathlib.Path("/dev/vg/back").exists()) as edit:
        edit(storage(group([], logical("back", 8))))
    assert node.order("<start/>") == ""  # after all that was to be done
    assert run("lvs", "--noheadings", "-o", "lv_name", "vg").split() == ["back"]


def weaken(tool, tmp_path, monkeypatch):
    """Have a tool of LVM hang while a file 'hang' is there, and fail while one 'fail' is. A tool
    that hangs writes its process id into 'hang'."""
    tools = tmp_path / "tools"
    tools.mkdir()
    (tools / tool).write_text(f"#!/bin/sh\n[ ! -e {tools}/hang ] || "
                              f"{{ echo $$ >{tools}/hang; exec sleep 1000; }}\n"
                              f"[ ! -e {tools}/fail ] || exit 5\nexec /sbin/{tool} \"$@\"\n",
                              encoding="ascii")
    (tools / tool).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
    return tools


@pytest.mark.parametrize("tool, removal", [
    ("lvremove", group([], logical("gone", operation="remove"))),
    ("vgremove", group([], operation="remove")), ("pvremove", group([], operation="remove"))])
def test_a_removal_is_finished_by_the_next_agent(node, tmp_path, monkeypatch, tool, removal):
    """It is killed between its answer to the commit and the removal."""
    tools = weaken(tool, tmp_path, monkeypatch)
    node.start()
    volumes_ = logical("gone", 20, file_system("ext4", "/mnt/data"), DESTROY) + \
        logical("stays", 8, more=DESTROY)
    assert node.set(storage(group([node.disk("disk", SIZE)], volumes_, more=DESTROY))) == ""
    (tools / "hang").touch()
    assert node.set(storage(removal)) == ""
    hanging = int(wait_for((tools / "hang").read_text, "the removal to begin"))
    node.kill()
    with contextlib.suppress(ProcessLookupError):
        os.kill(hanging, signal.SIGKILL)
    (tools / "hang").unlink()
    node.start()
    if tool == "lvremove":
        wait_for(lambda: run("lvs", "--noheadings", "-o", "lv_name", "vg").split() == ["stays"],
                 "the volume to be removed")
    else:
        wait_for(lambda: not run("pvs", "--noheadings").strip(), "the group to be removed")
    wait_for(lambda: node.storage_alarms() == [], "no alarm")


def test_what_lvm_does_not_remove_is_an_alarm(node, tmp_path, monkeypatch):
    """Until it does. What has got the name of a removed volume by then is another one, even if it
    comes after the agent's last look."""
    tools = weaken("lvremove", tmp_path, monkeypatch)
    node.start()
    assert node.set(storage(group([node.disk("disk", SIZE)], logical("gone", 8, more=DESTROY)
                                  + logical("other", 8, more=DESTROY)))) == ""
    (tools / "fail").touch()
    assert node.set(storage(group([], logical("gone", operation="remove")))) == ""
    wait_for(lambda: "not-removed" in node.storage_alarms(), "the alarm")
    node.stop()
    node.start()
    assert "not-removed" in node.storage_alarms()
    (tools / "late").write_text("#!/bin/sh\n/sbin/lvremove --yes vg/gone\n"
                                'lvcreate --yes -L 8M -n gone vg\nexec /sbin/lvremove "$@"\n',
                                encoding="ascii")
    (tools / "late").chmod(0o755)
    (tools / "late").rename(tools / "lvremove")
    wait_for(lambda: "not-removed" not in node.storage_alarms(), "the alarm to clear")
    assert run("lvs", "--noheadings", "-o", "lv_name", "vg").split() == ["gone", "other"]


def test_a_removal_that_was_not_stored_does_not_take_place(node, tmp_path):
    """The agent is killed while the commit waits for the disk; the data are kept by the next."""
    disk = make_disk(tmp_path / "disk", SIZE)
    node.start()
    assert node.set(storage(group([disk], logical("data", 20, more=DESTROY)))) == ""
    removal = storage(group([], logical("data", operation="remove")))
    with storing(node, removal, lambda: not pathlib.Path("/dev/vg/data").exists()):
        node.kill()
    node.start()
    wait_for(lambda: pathlib.Path("/dev/vg/data").exists(), "the volume")
    assert node.set(storage(group([], logical(
        "data", more="<when-removed>keep-data</when-removed>")))) == ""
    assert node.set(removal) == ""
    node.kill()
    node.start()
    assert node.set(storage(group([], logical("new", 8)))) == ""
    assert run("lvs", "--noheadings", "-o", "lv_name", "vg").split() == ["data", "new"]


def test_a_file_system_grows_by_a_commit_that_is_repeated(node, tmp_path, monkeypatch):
    """The first one has enlarged the volume, and has failed then."""
    tools = weaken("resize2fs", tmp_path, monkeypatch)
    node.start()
    assert node.set(storage(group([node.disk("disk", 64)], DATA))) == ""
    (tools / "fail").touch()
    larger = storage(group([], logical("data", 60)))
    assert "resize2fs" in node.set(larger)
    (tools / "fail").unlink()
    assert node.set(larger) == ""
    assert int(run("df", "--output=size", "/mnt/data").split()[1]) > 50000


@pytest.mark.parametrize("killed", [False, True])
def test_data_are_kept_until_a_commit_is_confirmed(node, tmp_path, killed):
    """What is taken back has its data, and what is confirmed is removed."""
    node.start()
    content = logical("data", 20, file_system("ext4", "/mnt/data"), DESTROY)
    assert node.set(storage(group([make_disk(tmp_path / "disk", SIZE)], content))) == ""
    pathlib.Path("/mnt/data/file").write_text("kept", encoding="ascii")
    removal = storage(group([], logical("data", operation="remove")))
    with node.daemon.session(timeout=60) as session:
        session.edit(removal)
        session.rpc("<commit><confirmed/></commit>")
        assert not node.mounted("/mnt/data")
        time.sleep(3)
        if not killed:
            session.rpc("<cancel-commit/>")
    if killed:
        node.kill()
        node.start()
    wait_for(lambda: node.mounted("/mnt/data"), "the file system")
    assert pathlib.Path("/mnt/data/file").read_text(encoding="ascii") == "kept"
    with node.daemon.session(timeout=60) as session:
        session.edit(removal)
        session.rpc("<commit><confirmed/></commit>")
        session.commit()
    wait_for(lambda: not run("lvs", "--noheadings", "vg").strip(), "the volume to be removed")
    assert node.storage_alarms() == []


def test_a_commit_can_be_repeated_after_a_crash(node, tmp_path):
    """The agent is killed before the commit is stored, and has made all that it is about."""
    content = storage(group([make_disk(tmp_path / "disk", SIZE)], DATA))
    node.start()
    with storing(node, content, lambda: node.mounted("/mnt/data")):
        node.kill()
    node.start()
    assert node.look_at("volume-group/name") == []
    assert node.set(content) == ""
    assert node.mounted("/mnt/data") == "ext4"


def test_the_errors_of_the_installed_lvm_are_understood(node, tmp_path, monkeypatch):
    """lvextend runs twice, as if another node had been quicker. Then a report fails."""
    tools = weaken("lvextend", tmp_path, monkeypatch)
    (tools / "lvextend").write_text('#!/bin/sh\n/sbin/lvextend "$@"\nexec /sbin/lvextend "$@"\n',
                                    encoding="ascii")
    node.start()
    assert node.set(storage(group([node.disk("disk", SIZE)], logical("raw", 8)))) == ""
    assert node.set(storage(group([], logical("raw", 12)))) == ""
    (tools / "lvm").write_text('#!/bin/sh\nexec /sbin/lvm "$@" absent\n', encoding="ascii")
    (tools / "lvm").chmod(0o755)
    assert "Cannot process volume group" in node.refusal(storage(group([], logical("more", 8))))


def test_a_tool_that_hangs_is_ended_and_nothing_is_guessed(node, tmp_path, monkeypatch):
    tools = tmp_path / "tools"
    tools.mkdir()
    (tools / "lvm").write_text(f"#!/bin/sh\n[ ! -e {tools}/hang ] || sleep 1000\n"
                               'exec /sbin/lvm "$@"\n', encoding="ascii")
    (tools / "lvm").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
    node.start()
    assert node.set(storage(group([node.disk("disk", SIZE)], DATA))) == ""
    node.shows("logical-volume/present-size", "20")
    (tools / "hang").touch()
    error = node.refusal(storage(group([], logical("more", 8))))
    assert "LVM does not answer: lvm: it took too long and was ended" in error
    assert node.look("size") == [] and node.look("logical-volume/present-size") == []
    (tools / "hang").unlink()
    node.shows("logical-volume/present-size", "20")
    assert node.set(storage(group([], logical("more", 8)))) == ""


def test_alarms_last_while_tools_do_not_answer(node, tmp_path, monkeypatch):
    """As where a disk or one file system hangs. Nobody has said that anything is better."""
    tools, hang = tmp_path / "tools", tmp_path / "hang"
    tools.mkdir()
    for tool in ("/sbin/lvm", "/usr/bin/stat"):
        wrapper = tools / pathlib.Path(tool).name
        wrapper.write_text(f'#!/bin/sh\n[ ! -e {hang} ] || kill -9 $$\nexec {tool} "$@"\n',
                           encoding="ascii")
        wrapper.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
    node.start()
    full = DATA.replace("<file-system>", "<file-system><full-threshold>1</full-threshold>")
    assert node.set(storage(group([node.disk("disk", SIZE)],
                                  full + logical("idle", 8)))) == ""
    pathlib.Path("/mnt/data/file").write_bytes(bytes(5 << 20))
    run("lvchange", "-an", "vg/idle")
    expected = {"nearly-full", "not-as-configured"}
    wait_for(lambda: set(node.storage_alarms()) == expected, "the alarms")
    hang.touch()
    wait_for(lambda: node.look("size") == [], "the state to be unknown")
    for _ in range(8):  # who reads has it looked at every 5 s
        node.look("size")
        assert set(node.storage_alarms()) == expected
        time.sleep(1)
    hang.unlink()
    run("lvchange", "-ay", "vg/idle")
    wait_for(lambda: node.storage_alarms() == ["nearly-full"], "the other alarm to clear")


def test_state_is_read_while_somebody_holds_lvms_lock(node):
    node.start()
    assert node.set(storage(group([node.disk("disk", SIZE)], DATA))) == ""
    with open("/run/lock/lvm/V_vg", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        seen = wait_for(lambda: node.look("last-seen"), "a first report")
        wait_for(lambda: node.look("last-seen") not in ([], seen), "another report")
        assert node.look("logical-volume/file-system/condition") == ["mounted"]


@pytest.mark.skipif(platform.release().startswith("6.12."),
                    reason="this kernel crashes when a GFS2 that has withdrawn is unmounted")
def test_gfs2_withdraws_from_a_disk_that_fails(node):
    """While it is written to."""
    node.start()
    weak = WeakDisk(node.disk("below", 160), 160, "worn")
    assert node.set(storage(group([weak.path], GFS2)), 300) == ""
    with open("/mnt/gfs2/file", "wb", buffering=0) as file:
        file.write(b"x" * 65536)
        os.fsync(file.fileno())
        weak.fail()
        os.fchmod(file.fileno(), 0o600)  # which is written to the journal
        os.sync()
    wait_for(lambda: "withdrawn" in node.storage_alarms(), "the alarm")
    assert node.look("logical-volume/file-system/condition") == ["withdrawn"]


@pytest.mark.parametrize("kind, size", [("ext4", 20), ("xfs", 320)])
def test_a_file_system_that_stops_after_an_error_is_an_alarm(node, kind, size):
    """Also when the disk works again: programs cannot write until it is mounted anew."""
    node.start()
    weak = WeakDisk(node.disk("below", size + 12), size + 12)
    assert node.set(storage(group([weak.path], logical(
        "data", size, file_system(kind, "/mnt/data")))), 120) == ""
    with contextlib.suppress(OSError):
        for name in ("one", "two", "three"):
            pathlib.Path("/mnt/data", name).write_text(name, encoding="ascii")
            os.sync()  # which writes to the journal
            time.sleep(0.5)
            weak.fail()
    weak.recover()
    wait_for(lambda: node.storage_alarms() == ["withdrawn"], "the alarm")
    assert node.look("logical-volume/file-system/condition") == ["withdrawn"]
    run("umount", "/mnt/data")
    assert node.order("<start/>") == ""
    wait_for(lambda: node.storage_alarms() == [], "the alarm to clear")
    pathlib.Path("/mnt/data/new").write_text("", encoding="ascii")


def test_a_full_thin_pool_and_a_lack_of_inodes_are_alarms(node):
    """The volume grows beyond its group. Without thin_check, LVM activates a pool unchecked."""
    run("modprobe", "dm-thin-pool")
    node.start()
    assert node.set(storage(group([node.disk("disk", SIZE)]))) == ""
    run("lvcreate", "--yes", "--type", "thin-pool", "-L8M", "-n", "pool", "vg")
    run("lvchange", "--errorwhenfull=y", "vg/pool")
    run("lvcreate", "--yes", "-V20M", "-n", "data", "--thinpool", "pool", "vg")
    run("mkfs.ext4", "-q", "-N", "32", "/dev/vg/data")
    assert node.set(storage(group([], DATA))) == ""
    with pytest.raises(OSError):
        for number in range(1000):
            pathlib.Path(f"/mnt/data/{number}").touch()
    wait_for(lambda: node.storage_alarms() == ["nearly-full"], "the alarm")
    assert "100 percent of its inodes" in node.log()
    assert node.set(storage(group([], logical("data", 64)))) == ""
    wait_for(lambda: node.storage_alarms() == [], "the alarm to clear")
    run("dd", "if=/dev/zero", "of=/mnt/data/0", "bs=1M", "count=12", "oflag=direct", check=False)
    wait_for(lambda: "nearly-full" in node.storage_alarms(), "the pool's alarm")
    assert "The thin pool of vg/data" in node.log()


@pytest.mark.parametrize("others, missing, message", [
    (1, ["1"], "1 of its 2 disks is missing"),
    (0, [], "LVM finds no volume group vg on its disks")])
def test_a_disk_that_goes_away_is_an_alarm(node, others, missing, message):
    """One of two, or the only one. It is used again when it is back."""
    node.start()
    weak = WeakDisk(node.disk("below", SIZE), SIZE)
    disks = [weak.path] + [node.disk("other", SIZE)] * others
    assert node.set(storage(group(disks, DATA))) == ""
    weak.fail()
    wait_for(lambda: "not-as-configured" in node.storage_alarms(), "the alarm")
    assert message in node.log()
    assert node.look("missing-disks") == missing
    weak.recover()
    wait_for(lambda: "not-as-configured" not in node.storage_alarms(), "the alarm to clear")
    assert node.mounted("/mnt/data") == "ext4"
    node.shows("missing-disks", "0")


def test_a_disk_that_comes_back_is_used_again(node, tmp_path):
    """After a boot it may be there later than the agent."""
    node.start()
    disk = node.disk("disk", SIZE)
    assert node.set(storage(group([disk], DATA))) == ""
    pathlib.Path("/mnt/data/file").write_text("kept", encoding="ascii")
    node.stop()
    run("umount", "/mnt/data")
    run("vgchange", "-an", "vg")
    run("losetup", "--detach", disk)
    node.start()
    wait_for(lambda: "not-as-configured" in node.storage_alarms(), "the alarm")
    assert "LVM finds no volume group vg on its disks" in node.look("fault")[0]
    assert make_disk(tmp_path / "disk", SIZE) == disk
    wait_for(lambda: node.mounted("/mnt/data"), "the file system")
    assert pathlib.Path("/mnt/data/file").read_text(encoding="ascii") == "kept"
    wait_for(lambda: "not-as-configured" not in node.storage_alarms(), "the alarm to clear")


def test_a_disk_that_has_got_another_name_is_named_anew(node, tmp_path):
    """As after a boot in which the kernel has found the disks in another order."""
    node.start()
    disk = make_disk(tmp_path / "disk", SIZE)
    assert node.set(storage(group([disk], DATA))) == ""
    node.stop()
    run("umount", "/mnt/data")
    run("vgchange", "-an", "vg")
    run("losetup", "--detach", disk)
    assert make_disk(tmp_path / "other", SIZE) == disk
    new = make_disk(tmp_path / "disk", SIZE)
    node.start()
    wait_for(lambda: "not-as-configured" in node.storage_alarms(), "the alarm")
    print(node.look("fault"))
    assert f"It is on {new}" in node.look("fault")[0]
    removal = f'<physical-volume nc:operation="remove"><device>{disk}</device></physical-volume>'
    assert node.set(storage(group([removal, new]))) == ""
    wait_for(lambda: node.mounted("/mnt/data"), "the file system")
    wait_for(lambda: node.storage_alarms() == [], "no alarm")


def test_create_makes_a_lost_group_anew_on_an_empty_disk(node):
    """As on a rebuilt member of a device group, whose restore makes no commit."""
    node.start()
    disk = node.disk("disk", 40)
    assert node.set(storage(group(
        [f"<physical-volume><device>{disk}</device><overwrite>ext4</overwrite></physical-volume>"],
        DATA + logical("raw", 8)))) == ""
    node.stop()
    run("umount", "/mnt/data")
    run("vgchange", "-an", "vg")
    run("wipefs", "--all", disk)
    run("mkfs.ext4", "-qF", disk)
    node.start()
    advice = advice_of(wait_for(lambda: node.look("fault"), "the fault")[0], "noria")
    for change in (logical("data", 24), logical("new", 4), DATA.replace("/mnt/data", "/mnt/gfs2")):
        assert "LVM finds no volume group vg" in node.refusal(storage(group([], change)))
    assert node.set(storage(group([], logical("raw", 4)))) == ""
    assert "overwrites nothing" in node.order("<create/>")
    assert 'TYPE="ext4"' in run("blkid", "--probe", disk)
    run("blkdiscard", "--zeroout", "--force", disk)
    assert "LVM finds no volume group vg" in node.order("<start/>")
    follow_advice(advice, node.daemon)
    assert node.mounted("/mnt/data") == "ext4"
    node.shows("free", "12")
    wait_for(lambda: node.storage_alarms() == [], "no alarm")


def test_create_makes_a_lost_volume_anew_and_keeps_the_others(node):
    node.start()
    assert node.set(storage(group([node.disk("disk", 40)], DATA + logical("raw", 8)))) == ""
    pathlib.Path("/mnt/data/file").write_text("kept", encoding="ascii")
    run("lvremove", "--yes", "vg/raw")
    assert "vg/raw is missing" in node.refusal(storage(group([], logical("raw", 12))))
    assert node.order("<create/>") == ""
    assert pathlib.Path("/dev/vg/raw").exists()
    assert pathlib.Path("/mnt/data/file").read_text(encoding="ascii") == "kept"
    assert node.order("<stop/>") == ""
    assert "Call start first" in node.order("<create/>")


def test_one_of_two_disks_is_replaced_as_the_refusal_advises(node):
    node.start()
    first, second = node.disk("first", SIZE), node.disk("second", SIZE)
    assert node.set(storage(group([first, second], DATA + logical("raw", 20)))) == ""
    pathlib.Path("/mnt/data/file").write_text("kept", encoding="ascii")
    run("blkdiscard", "--zeroout", "--force", second)
    advice = advice_of(node.order("<create/>"), "vgreduce")
    assert not run("blkid", "--probe", second, check=False)
    follow_advice(advice)
    assert node.order("<create/>") == ""
    assert pathlib.Path("/dev/vg/raw").exists()
    assert pathlib.Path("/mnt/data/file").read_text(encoding="ascii") == "kept"


def test_a_replicated_volume_lies_on_a_logical_one(node):
    """Also after a boot, when the disk below is there later than the agent."""
    node.start()
    assert node.set(storage(group([node.disk("disk", SIZE)], logical("below", 20)))) == ""
    hosts = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
    assert node.set(volumes(resource(disk="/dev/vg/below", nodes=hosts))) == ""
    assert node.call("<create-metadata/>", "r0", 0) == ""
    assert node.call(confirmed("primary", "use-local-data")) == ""
    node.stop()
    run("drbdsetup", "down", "r0")
    run("vgchange", "-an", "vg")
    node.start()
    node.until("volume/disk-state", "UpToDate")


def test_one_commit_is_enough_for_a_replicated_volume_and_the_one_below(node):
    """As where a node is replaced, and gets the configuration of the one before. So for removal."""
    node.start()
    hosts = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
    assert node.set(storage(group([node.disk("disk", SIZE)], logical("below", 20, more=DESTROY)))
                    + volumes(resource(disk="/dev/vg/below", nodes=hosts))) == ""
    wait_for(lambda: "no metadata" in "".join(node.get("fault")), "the disk to be found")
    assert node.call("<create-metadata/>", "r0", 0) == ""
    node.until("volume/disk-state", "Inconsistent")
    assert node.set(storage(group([], logical("below", operation="remove"))) + REMOVAL) == ""
    wait_for(lambda: not run("lvs", "--noheadings", "vg").strip(), "the volume to be removed")


def test_a_disk_in_use_is_removed_as_the_refusal_advises(node):
    node.start()
    first, second = node.disk("first", SIZE), node.disk("second", SIZE)
    assert node.set(storage(group([first], DATA, more=DESTROY))) == ""
    assert node.set(storage(group([second]))) == ""
    pathlib.Path("/mnt/data/file").write_text("kept", encoding="ascii")
    removal = storage(group([f'<physical-volume nc:operation="delete"><device>{first}</device>'
                             "</physical-volume>"]))
    follow_advice(advice_of(node.refusal(removal), "pvmove"))
    assert node.set(removal) == ""
    assert run("pvs", "--noheadings", "-o", "pv_name", "-S", "vg_name=vg").split() == [second]
    assert pathlib.Path("/mnt/data/file").read_text(encoding="ascii") == "kept"
    assert node.set(storage("", "remove")) == ""


def test_the_mount_point_of_a_group_on_a_replicated_volume_takes_writes(node, tmp_path):
    """A package's upgrade on the standby writes there."""
    node.start()
    hosts = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
    assert node.set(volumes(resource(disk=node.disk("disk", SIZE), nodes=hosts))) == ""
    assert node.call("<create-metadata/>", "r0", 0) == ""
    assert node.call(confirmed("primary", "use-local-data")) == ""
    point = tmp_path / "web"
    assert node.set(storage(group(["/dev/drbd0"],
                                  logical("web", 8, file_system("ext4", point))))) == ""
    assert node.mounted(str(point)) and node.order("<stop/>") == ""
    (point / "file").touch()
