"""Files stay where they belong: immutable mount points, hidden files, nested volumes, damage."""

import os
import stat

import pytest

from cli import noria
from kit.storage import fixture_running  # noqa: F401 (a fixture)
from netconf import wait_for
from shared_storage import file_system, group, logical, storage
from volume import run

pytestmark = pytest.mark.kernel

KEEP = "<when-removed>keep-data</when-removed>"


def remove_all(node):
    assert node.set(storage("", "remove"), 300) == ""
    run("vgchange", "-an")


@pytest.fixture(name="node")
def fixture_node(running, tmp_path):
    with running.new_disks(tmp_path, remove_all) as node:
        yield node


def ext4(point, name="web", more=""):
    return logical(name, 8, file_system("ext4", point, more), KEEP)


def new_group(node, volumes, name="vg", size=32):
    return group([node.disk(name, size)], volumes, name, KEEP)


def commit(node, content):
    assert node.set(storage(content), 300) == ""


def below(point, line):
    """Whether a shell's line succeeds in the folder that a mount may cover."""
    return run("unshare", "--mount", "sh", "-c",
               f"umount -R {point}; cd {point} && {line} && echo done", check=False) == "done\n"


def takes_writes(point):
    return below(point, "touch probe && rm probe")


def test_the_flag_follows_the_configuration(node, tmp_path):
    first, second, third = tmp_path / "first", tmp_path / "second", tmp_path / "second/third"
    (first / "uploads").mkdir(parents=True)
    commit(node, new_group(node, ext4(first)))
    assert node.order("<stop/>") == ""
    for folder in (first, first / "uploads"):
        with pytest.raises(PermissionError):
            (folder / "file").touch()
    assert node.order("<start/>") == ""
    (first / "file").touch()

    node.try_out(storage(group([], ext4(second))))
    assert not takes_writes(first) and takes_writes(second)
    assert node.refusal(storage(group([], ext4(second, more="<options>nosuch</options>"))))
    assert not takes_writes(first) and takes_writes(second)

    commit(node, group([], ext4(second)))
    assert takes_writes(first) and takes_writes(first / "uploads") and not takes_writes(second)
    commit(node, group([], ext4(third)))
    assert takes_writes(second) and not takes_writes(third) and (third / "file").exists()
    commit(node, group([], logical("web", more="<activation>none</activation>")))
    assert not node.mounted(str(third)) and not takes_writes(third)
    commit(node, group([], logical("web", operation="remove")))
    assert takes_writes(third)


def test_no_mount_is_tried_on_a_file(node, tmp_path):
    """During each try, the other nodes of a GFS2 would count this one among those that serve."""
    (tmp_path / "file").touch()
    refusal = node.refusal(storage(new_group(node, ext4(tmp_path / "file"))))
    assert f"cannot make {tmp_path}/file: Not a directory" in refusal


def test_a_restart_clears_the_flag_of_a_trial(node, tmp_path):
    point = tmp_path / "web"
    with node.daemon.session(timeout=60) as session:
        session.edit(storage(new_group(node, ext4(point))))
        session.rpc("<commit><confirmed/><persist>token</persist></commit>")
    assert not takes_writes(point)
    node.kill()
    node.start()
    wait_for(lambda: not node.mounted(str(point)) and takes_writes(point), "a plain folder")


def test_a_file_system_without_the_flag_is_no_fault(node, tmp_path):
    parent = tmp_path / "ramfs"
    parent.mkdir()
    run("mount", "-t", "ramfs", "none", parent)
    commit(node, new_group(node, ext4(parent / "web")))
    assert takes_writes(parent / "web") and "cannot guard" not in node.log()
    wait_for(lambda: noria(node.daemon, "storage").status == 0, "the group to be well")


def test_hidden_files_are_an_alarm_until_they_are_moved(node, tmp_path):
    point = tmp_path / "web"
    (point / "old").mkdir(parents=True)
    (point / "old/file").touch()
    for line in (f"physical-volume {node.disk('disk', 32)}", "when-removed keep-data",
                 f"logical-volume web size 8M file-system type ext4 mount-point {point}"):
        assert noria(node.daemon, *f"set storage volume-group vg {line}".split()).status == 0
    assert f"Warning: The mount of vg/web hides files in {point}." in noria(node.daemon,
                                                                            "commit").out
    wait_for(lambda: node.storage_alarms() == ["hides-files"], "the alarm")
    node.kill()
    node.start()
    wait_for(lambda: "hides files" in noria(node.daemon, "status").out, "the next agent's status")
    assert node.order("<stop/>") == ""
    assert node.storage_alarms() == ["hides-files"]
    (point / "old/file").unlink()
    assert node.order("<start/>") == ""
    wait_for(lambda: node.storage_alarms() == [], "the alarm to clear")
    assert not takes_writes(point)

    assert below(point, "chattr -i . && touch file")
    wait_for(lambda: node.look("size") and node.storage_alarms() == ["hides-files"], "the alarm")
    assert below(point, "rm file")
    wait_for(lambda: node.look("size") and node.storage_alarms() == [], "the alarm to clear")
    wait_for(lambda: below(point, "lsattr -d | grep -q ^....i"), "the flag")


def test_a_step_on_an_outer_volume_leaves_the_inner_one_mounted(node, tmp_path):
    outer, inner = tmp_path / "pg", tmp_path / "pg/wal"
    commit(node, new_group(node, ext4(inner, "wal"), "fast"))
    refusal = f"fast/wal is mounted below {outer}. Stop the volume group fast first."
    data = new_group(node, ext4(outer, "pg"), "data")
    assert refusal in node.refusal(storage(data)) and node.mounted(str(inner))
    assert node.order("<stop/>", "fast") == ""
    commit(node, data)
    assert not takes_writes(inner)
    assert node.order("<start/>", "fast") == ""

    with open(inner / "file", "w", encoding="ascii"):  # which no unmount would get past
        assert refusal in node.order("<stop/>", "data")
    assert node.order("<stop/>", "fast") == "" and node.order("<stop/>", "data") == ""
    assert "lies in data/pg" in node.order("<start/>", "fast")
    assert node.order("<start/>", "data") == ""
    wait_for((inner / "file").exists, "the inner volume")


@pytest.mark.parametrize("outer_name", ["a", "z"])
def test_one_commit_adds_and_removes_nested_groups(node, tmp_path, outer_name):
    outer, inner = tmp_path / "pg", tmp_path / "pg/wal"
    groups = {"m": new_group(node, ext4(inner), "m"),
              outer_name: new_group(node, ext4(outer), outer_name)}
    commit(node, "".join(groups[name] for name in sorted(groups)))
    assert node.mounted(str(inner)) and not takes_writes(inner)
    assert node.set(storage("", "remove"), 300) == ""
    assert not node.mounted(str(outer)) and takes_writes(outer)
    commit(node, groups[outer_name])
    assert takes_writes(inner)


def test_a_stop_that_fails_mounts_nothing_again(node, tmp_path):
    """Otherwise each retry would unmount the idle volume for a moment."""
    outer, inner = tmp_path / "pg", tmp_path / "pg/wal"
    commit(node, new_group(node, ext4(outer, "pg") + ext4(inner, "wal")))
    with open(outer / "file", "w", encoding="ascii"):
        assert "is busy" in node.order("<stop/>")
        with pytest.raises(PermissionError):
            (inner / "file").touch()
    assert node.order("<start/>") == "" and node.mounted(str(inner))


def test_a_damaged_ext4_is_an_alarm_until_it_is_checked(node, tmp_path):
    point = tmp_path / "web"
    commit(node, new_group(node, ext4(point)))
    (point / "file").touch()
    run("umount", point)
    run("debugfs", "-w", "-R", "set_inode_field file links_count 0", "/dev/vg/web")
    assert node.order("<start/>") == ""
    with pytest.raises(OSError, match="Structure needs cleaning"):
        (point / "file").stat()
    wait_for(lambda: node.storage_alarms() == ["damaged"], "the alarm")
    assert "e2fsck -f /dev/vg/web" in node.refusal(storage(group([], logical("web", 16))))
    assert node.order("<stop/>") == "" and node.order("<start/>") == ""
    wait_for(lambda: node.storage_alarms() == [], "the alarm to clear")
    commit(node, group([], logical("web", 16)))


@pytest.mark.parametrize("kind, size, gfs2", [
    ("ext4", 8, ""), ("xfs", 320, ""),
    ("gfs2", 40, "<journals>1</journals><journal-size>8</journal-size>")])
def test_only_a_new_file_system_gets_an_owner_and_a_mode(node, tmp_path, kind, size, gfs2):
    """It gets them also if it has no mount point yet."""
    def rights(path):
        status = path.stat()
        return status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode)

    def owned(owner):
        more = f"<owner>{owner}</owner><group>7</group><mode>1770</mode>"
        return group([], logical("web", size, file_system(kind, None, more, gfs2)))

    point = tmp_path / "shop/uploads"
    commit(node, new_group(node, "", size=size + 12))
    assert "invalid user" in node.refusal(storage(owned("nosuch")))
    commit(node, owned("daemon"))
    commit(node, group([], logical("web", file_system=file_system(kind, point))))
    assert rights(point) == (1, 7, 0o1770) and rights(point.parent) == (0, 0, 0o755)
    os.chown(point, 2, 2)
    commit(node, owned("nobody"))
    assert node.order("<stop/>") == "" and node.order("<start/>") == ""
    assert rights(point) == (2, 2, 0o1770)
