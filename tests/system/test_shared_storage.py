"""Volume groups of one node: created, grown, mounted and removed by commits; what is refused."""

import pathlib
import re
import subprocess

import pytest

from cli import noria
from daemon import free_port
from kit.metrics import settings
from kit.snmp import wait_for_snmp
from kit.storage import fixture_running  # noqa: F401 (a fixture)
from munin import Node as Munin
from netconf import wait_for
from shared_storage import StorageNode, file_system, group, logical, storage
from status_page import TOKEN, Words, page
from volume import run

pytestmark = [pytest.mark.kernel, pytest.mark.engine("LVM")]

SIZE = 256
KEEP = "<when-removed>keep-data</when-removed>"
DESTROY = "<when-removed>destroy-data</when-removed>"


def remove_all(node):
    for name in node.look_at("volume-group/name"):
        assert node.set(storage(group([], name=name, more=KEEP)), 300) == ""
    assert node.set(storage("", "remove"), 300) == ""
    run("vgchange", "-an")


@pytest.fixture(name="node")
def fixture_node(running, tmp_path):
    """A node without groups, before and after."""
    with running.new_disks(tmp_path, remove_all) as node:
        yield node


@pytest.fixture(name="disk")
def fixture_disk(node):
    return node.disk("disk", SIZE)


def free_of(name="vg"):
    return int(run("vgs", "--noheadings", "--nosuffix", "--units", "m", "-o", "vg_free",
                   name).strip().split(".")[0])


@pytest.mark.smoke
def test_a_commit_makes_all_and_grows_it_in_use(node, disk):
    """From an empty disk to mounted file systems, and to larger ones, without unmounting."""
    content = "".join(logical(kind, size, file_system(kind, f"/mnt/{kind}", gfs2=gfs2))
                      for kind, size, gfs2 in (("ext4", 20, ""), ("gfs2", 60, "<journals>1"
                                               "</journals><journal-size>8</journal-size>")))
    assert node.set(storage(group([disk], content)), 300) == ""
    assert node.mounted("/mnt/ext4") == "ext4" and node.mounted("/mnt/gfs2") == "gfs2"
    pathlib.Path("/mnt/ext4/file").write_text("kept", encoding="ascii")
    node.shows("logical-volume[name='ext4']/present-size", "20")
    node.shows("logical-volume[name='ext4']/file-system/condition", "mounted")
    wait_for(lambda: node.look("logical-volume[name='gfs2']/file-system/capacity"), "its capacity")
    before = int(node.look("logical-volume[name='gfs2']/file-system/capacity")[0])
    larger = "".join(logical(kind, size) for kind, size in (("ext4", 40), ("gfs2", 120)))
    assert node.set(storage(group([], larger)), 300) == ""
    assert int(run("df", "--output=size", "/mnt/ext4").split()[1]) > 30000
    wait_for(lambda: int(node.look("logical-volume[name='gfs2']/file-system/capacity")[0])
             > before + 30, "the capacity to grow")
    assert pathlib.Path("/mnt/ext4/file").read_text(encoding="ascii") == "kept"
    node.shows("free", str(free_of()))


def reached(*points):
    """The volumes that writes to some folders reach."""
    return [name.removeprefix("/dev/mapper/")
            for name in run("df", "--output=source", *points).split()[1:]]


def test_nested_volumes_keep_the_order_of_their_paths(node, disk):
    """The configuration lists them the other way round, and the middle one is of another group."""
    points = ["/mnt/nest", "/mnt/nest/b", "/mnt/nest/b/c"]
    a, b, c = (logical(name, 8, file_system("ext4", point)) for name, point in zip("abc", points))
    in_order = ["vg-a", "other-b", "vg-c"]
    assert node.set(storage(group([node.disk("other", 32)], b, "other") + group([disk], c + a)),
                    300) == ""
    assert "vg-a" in reached(points[0])
    wait_for(lambda: node.mounted(points[2]), "the mount that has waited")
    assert reached(*points) == in_order
    assert "Stop the volume group other first" in node.order("<stop/>")
    assert [node.mounted(point) for point in points] == ["ext4", "ext4", ""]
    assert node.order("<start/>") == "" and reached(*points) == in_order

    node.stop()
    run("umount", *reversed(points))
    node.start()
    wait_for(lambda: noria(node.daemon, "storage").status == 0 and all(map(node.mounted, points)),
             "the mounts")
    assert reached(*points) == in_order
    below = run("unshare", "--mount", "sh", "-c", "umount -R /mnt/nest && ls /mnt/nest")
    assert not below, "an inner volume was mounted first"

    run("mount", "-t", "tmpfs", "cover", "/mnt")
    try:
        wait_for(lambda: "not-as-configured" in node.storage_alarms(), "the alarm")
        assert "The mount at /mnt hides other/b" in node.order("<start/>", "other")
    finally:
        run("umount", "/mnt")
    assert node.order("<start/>", "other") == ""
    assert node.order("<stop/>") and node.order("<stop/>", "other") == ""
    wait_for(lambda: not node.mounted(points[0]), "the retry of the first stop")


def test_the_command_line_and_munin_show_it(node, disk, tmp_path):
    assert node.set(storage(group([disk], logical("data", 40, file_system(
        "ext4", "/mnt/data")) + logical("raw", 8)))) == ""
    wait_for(lambda: node.look("logical-volume/file-system/capacity"), "its capacity")
    status = noria(node.daemon, "status")
    assert re.search(r"^vg +252.0 MiB +204.0 MiB +2 +1 +well$", status.out, re.M), status.out
    shown = noria(node.daemon, "storage").out
    assert re.search(r"^vg +data +40.0 MiB +active +ext4 +mounted +/mnt/data +\d+ %$", shown,
                     re.M), shown
    wait_for_snmp(node.daemon)
    figures = Munin(tmp_path / "munin", node.daemon.snmp_port).configure(1).fields("storage")
    values = {graph: list(fields.values()) for graph, fields in figures.items()}
    assert values["noria_storage_free"] == [str(204 << 20)], values
    assert 0 <= float(values["noria_storage_used"][0]) < 50, values


def test_a_file_system_that_is_nearly_full_or_frozen(node, disk):
    """One that is frozen does not hold up what is read of it. GFS2 cannot shrink."""
    gfs2 = "<journals>1</journals><journal-size>8</journal-size>"
    full = "<full-threshold>{}</full-threshold>"
    assert node.set(storage(group([disk], logical("data", 60, file_system(
        "gfs2", "/mnt/data", more=full.format(1), gfs2=gfs2)))), 300) == ""
    wait_for(lambda: "nearly-full" in node.storage_alarms(), "the alarm")
    assert node.set(storage(group([], logical("data", file_system=file_system(
        "gfs2", more=full.format(99)))))) == ""
    wait_for(lambda: "nearly-full" not in node.storage_alarms(), "the alarm to clear")
    assert "cannot shrink" in node.refusal(storage(group([], logical("data", 40))))
    run("fsfreeze", "--freeze", "/mnt/data")
    try:
        node.shows("logical-volume/file-system/condition", "frozen")
    finally:
        run("fsfreeze", "--unfreeze", "/mnt/data")
    node.shows("logical-volume/file-system/condition", "mounted")


def test_a_disk_that_was_prepared_for_lvm_can_be_used(node, disk):
    run("pvcreate", disk)
    assert "holds data (LVM2_member)" in node.refusal(storage(group([disk])))
    assert node.set(storage(group([f"<physical-volume><device>{disk}</device><overwrite>LVM2_member"
                                   "</overwrite></physical-volume>"], logical("data", 20)))) == ""
    node.shows("logical-volume/present-size", "20")


def test_a_share_of_a_group_and_another_disk(node, disk):
    """A volume without a file system; the group grows by a disk, and gives it back."""
    assert node.set(storage(group([disk], logical("raw", more="<share>50</share>")))) == ""
    half = int(re.sub(r"\D", "", run("lvs", "--noheadings", "--nosuffix", "--units", "b", "-o",
                                     "lv_size", "vg/raw"))) >> 20
    assert half == 124
    other = node.disk("other", SIZE)
    assert node.set(storage(group([other]))) == ""
    assert free_of() > SIZE
    removal = (f'<physical-volume nc:operation="remove"><device>{other}</device>'
               "</physical-volume>")
    assert node.set(storage(group([removal]))) == ""
    assert other not in run("pvs")


def test_what_cannot_be_is_refused_with_numbers(node, disk):
    """Before anything is changed, with what there is and what to do."""
    assert node.set(storage(group([disk], logical(
        "data", 100, file_system("ext4", "/mnt/data"))))) == ""
    other = node.disk("other", SIZE)
    run("mkfs.ext4", "-q", other)
    run("lvcreate", "--yes", "-L", "8M", "-n", "taken", "vg")
    cases = [
        (group([], logical("data", 400)),
         "vg/data needs 300 MiB more, and vg has 144 MiB free. Add a disk, or choose at most "
         "244 MiB."),
        (group([], logical("data", 50)), "vg/data has 100 MiB and cannot shrink to 52"),
        (group([], logical("taken", 20)), "A logical volume vg/taken of 8 MiB exists already"),
        (group([other], name="vg2"), f"{other} holds data (ext4), which would be lost. Set its "
         "leaf overwrite to ext4"),
        (group(["/dev/missing"], name="vg2"), "There is no block device /dev/missing"),
        (group([], logical("data", operation="remove")),
         "The logical volume vg/data holds data (ext4, 100 MiB, mounted at /mnt/data). Set its "
         "when-removed to keep-data or to destroy-data first"),
        (group([], operation="remove"), "The volume group vg holds 2 logical volumes, as data"),
        (group([], logical("other", 8, file_system("ext4", "/mnt/data"))),
         "data and other have the same mount point /mnt/data"),
        (group([], logical("proc", 8, file_system("ext4", "/proc"))),
         "Another file system (proc) is mounted at /proc"),
        (group([other], more="<lock-type>dlm</lock-type>", name="vg2"),
         "A shared volume group needs fencing"),
    ]
    before = run("lvs", "--noheadings")
    for content, message in cases:
        assert message in node.refusal(storage(content)), message
    assert run("lvs", "--noheadings") == before and node.mounted("/mnt/data")


def test_data_are_kept_or_destroyed_as_the_word_says(node, disk):
    volumes = [logical(name, 20, file_system("ext4", f"/mnt/{name}"), more)
               for name, more in (("kept", KEEP), ("lost", DESTROY))]
    assert node.set(storage(group([disk], "".join(volumes))), 300) == ""
    pathlib.Path("/mnt/kept/file").write_text("kept", encoding="ascii")
    removals = "".join(logical(name, operation="remove") for name in ("kept", "lost"))
    assert node.set(storage(group([], removals))) == ""
    wait_for(lambda: run("lvs", "--noheadings", "-o", "lv_name", "vg").split() == ["kept"],
             "the one volume to be left")
    assert node.mounted("/mnt/kept") == ""
    assert "exists already" in node.refusal(storage(group([], logical("kept", 24))))
    assert node.set(storage(group([], volumes[0]))) == ""  # its data are taken over
    assert pathlib.Path("/mnt/kept/file").read_text(encoding="ascii") == "kept"


def test_what_is_removed_has_no_alarms_any_more(node, disk):
    full = "<full-threshold>1</full-threshold>"
    volumes = "".join(logical(name, 20, file_system("ext4", f"/mnt/{name}", full), DESTROY)
                      for name in ("one", "two"))
    assert node.set(storage(group([disk], volumes))) == ""
    for name in ("one", "two"):
        pathlib.Path(f"/mnt/{name}/file").write_bytes(bytes(5 << 20))
    wait_for(lambda: node.storage_alarms() == ["nearly-full"] * 2, "the alarms")
    assert node.set(storage(group([], logical("one", operation="remove")))) == ""
    wait_for(lambda: node.storage_alarms() == ["nearly-full"], "the first to clear", 10)
    assert node.set(storage(f"<volume-group><name>vg</name>{DESTROY}</volume-group>")) == ""
    assert node.set(storage(group([], operation="remove"))) == ""
    wait_for(lambda: node.storage_alarms() == [], "the other one to clear", 10)


def test_a_file_system_is_replaced_after_a_word_alone(node, disk):
    assert node.set(storage(group([disk], logical("data", 40, file_system("ext4"))))) == ""
    other = logical("data", file_system=file_system("gfs2", gfs2="<journals>1</journals>"
                                                    "<journal-size>8</journal-size>"))
    assert "vg/data holds data (ext4), which gfs2 would destroy. Set the leaf overwrite of the " \
        "file system to ext4" in node.refusal(storage(group([], other)))
    assert node.set(storage(group([], other.replace(
        "<gfs2>", "<overwrite>ext4</overwrite><gfs2>")))) == ""
    assert "gfs2" in run("blkid", "-p", "/dev/vg/data")


def test_a_failure_leaves_all_as_it_was(node, disk):
    """The second volume cannot be mounted: the first one, and the group, are gone again."""
    pathlib.Path("/mnt/file").write_text("", encoding="ascii")
    volumes = logical("one", 20, file_system("ext4", "/mnt/one")) + \
        logical("two", 20, file_system("ext4", "/mnt/file"))
    error = node.refusal(storage(group([disk], volumes)))
    assert "The volume group vg cannot be brought to this configuration: " in error
    assert "/mnt/file" in error
    assert run("vgs", "--noheadings").strip() == "" and node.mounted("/mnt/one") == ""


def test_a_restart_changes_nothing_and_an_order_stops_a_group(node, disk):
    assert node.set(storage(group([disk], logical(
        "data", 20, file_system("ext4", "/mnt/data"))))) == ""
    with open("/mnt/data/file", "w", encoding="ascii"):
        node.kill()
        node.start()
        node.shows("logical-volume/file-system/condition", "mounted")
        assert "is busy" in node.order("<stop/>") and "fuser -vm /mnt/data" in node.order("<stop/>")
    assert node.order("<stop><reason>new disks</reason></stop>") == ""
    assert node.mounted("/mnt/data") == "" and not pathlib.Path("/dev/vg/data").exists()
    assert node.look("order/reason") == ["new disks"]
    node.kill()
    node.start()
    assert node.look("order/reason") == ["new disks"]
    assert node.order("<start/>") == ""
    assert node.mounted("/mnt/data") == "ext4" and node.look("order/reason") == []
    run("umount", "/mnt/data")
    wait_for(lambda: "not-as-configured" in node.storage_alarms(), "the alarm")
    assert node.order("<start/>") == ""
    wait_for(lambda: "not-as-configured" not in node.storage_alarms(), "the alarm to clear")


def test_what_runs_is_adopted(node, disk):
    """noriad --adopt prints it, with what /etc/fstab says; a commit of that changes nothing."""
    run("vgcreate", "vg", disk)
    for name in ("used", "noted", "named"):
        run("lvcreate", "--yes", "-L", "20M", "-n", name, "vg")
        run("mkfs.ext4", "-q", f"/dev/vg/{name}")
    pathlib.Path("/mnt/used").mkdir(exist_ok=True)
    run("mount", "/dev/vg/used", "/mnt/used")
    links = pathlib.Path("/dev/disk/by-uuid")  # udev makes them
    links.mkdir(parents=True, exist_ok=True)
    (links / "0a1b").symlink_to("/dev/vg/named")
    pathlib.Path("/etc/fstab").write_text("/dev/mapper/vg-noted /mnt/noted ext4 noatime 0 0\n"
                                          'UUID="0a1b" /mnt/named ext4 defaults 0 0\n',
                                          encoding="ascii")
    adopted = subprocess.run(node.daemon.command("--adopt"), check=True, capture_output=True,
                             text=True).stdout
    content = re.search(r"<storage.*</storage>", adopted, re.S).group(0)
    volumes = ("lvs", "-o", "lv_name,lv_uuid,lv_size")
    before = run(*volumes)
    assert node.set(content) == ""
    assert run(*volumes) == before and node.mounted("/mnt/used") == "ext4"
    assert node.mounted("/mnt/named") == "ext4"
    assert " /mnt/noted ext4 rw,noatime" in pathlib.Path("/proc/mounts").read_text("ascii")


def test_a_group_has_one_owner(tmp_path):
    """The agent, or a resource of the cluster, which is configured from the start here."""
    node = StorageNode(tmp_path)
    node.daemon.config.write_text(node.daemon.default_configuration() + (
        '<cluster xmlns="urn:noria:yang:noria-cluster"><resource><name>disks</name>'
        "<provider>heartbeat</provider><type>LVM-activate</type><parameter><name>vgname</name>"
        "<value>vg</value></parameter></resource></cluster>"), encoding="ascii")
    node.start()
    assert "The volume group vg has two owners: the cluster's resource disks" in node.refusal(
        storage(group(["/dev/none"])))
    node.stop()


def test_the_status_page_shows_a_group_as_the_verdict_has_it(node, disk):
    port = free_port()
    assert node.set(settings(port, f"<token>{TOKEN}</token>") +
                    storage(group([disk], logical("data", 20), "shop"))) == ""

    def section():
        found = re.search(r'<section[^>]*id="storage".*?</section>', page(port), re.S)
        return Words(found[0]).text if found else ""
    wait_for(lambda: re.search("shop.* free.*well", section(), re.S), "the group", pause=1)
    assert node.order("<stop/>", "shop") == ""
    wait_for(lambda: "stopped by order" in section(), "the order", pause=1)
    wait_for(lambda: "All is well" in page(port), "an order to be no fault", pause=1)
    assert node.order("<start/>", "shop") == ""
