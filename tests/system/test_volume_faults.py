"""One node with the kernel's DRBD: what goes wrong, and what is refused. Its peer is away."""

import contextlib
import os
import pathlib
import platform
import re
import subprocess
import threading
import time

import pytest

from cli import noria
from daemon import BUILD
from kit.storage import storing
from netconf import wait_for
from volume import (MEGABYTE, REMOVAL, VOLUME, VolumeNode, WeakDisk, confirmed, resource, run,
                    volumes)
from vrrp import instance, vrrp
from vrrp import action as vrrp_action

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

OWN = platform.node()
HOSTS = ((OWN, "127.0.0.1"), ("away", "127.0.0.2"))
SIZE = 8


def of(disk, name="r0", minor=0, **more):
    return resource(name, minor, disk, nodes=HOSTS, **more)


@pytest.fixture(name="running", scope="module")
def fixture_running(tmp_path_factory):
    with VolumeNode(tmp_path_factory.mktemp("node")).at_work() as node:
        yield node


def remove_all(node):
    if not node.daemon.process:  # A test has failed while the agent was stopped.
        node.start()
    for name in re.findall(r"^(\S+) role:Primary", run("drbdsetup", "status"), re.M):
        wait_for(lambda name=name: node.call("<secondary/>", name) == "", "a secondary")
    assert node.set(REMOVAL, 300) == ""


@pytest.fixture(name="node")
def fixture_node(running, tmp_path):
    """A node without resources, before and after."""
    with running.new_disks(tmp_path, remove_all) as node:
        yield node


@pytest.fixture(name="disk")
def fixture_disk(node):
    return node.disk("disk", SIZE)


def make(node, disk, name="r0", minor=0, **more):
    """Up, with data of its own."""
    assert node.set(volumes(of(disk, name, minor, **more))) == ""
    assert "diskless" not in node.alarms()
    assert node.call("<create-metadata/>", name, 0) == ""
    assert node.call(confirmed("primary", "use-local-data"), name) == ""
    node.until("volume/disk-state", "UpToDate", name)


def test_what_cannot_be_is_refused(node, disk):
    """With the place and the remedy, and nothing is changed."""
    assert node.set(volumes(of(disk))) == ""
    other = node.disk("other", SIZE)
    cases = [
        (of(disk, "r1", 1), f"The resources r0 and r1 both have the disk {disk}."),
        (of(other, "r1", 0).replace("7800", "7801"), "both have the minor 0"),
        (of(other, "r1", 1).replace("7801", "7800"), "both have the address 127.0.0.1 port 7800"),
        (of(other, "r1", 1, net="<transport>tcp</transport>"), "DRBD 8.4 has no option transport"),
        (resource("r1", 1, other, nodes=(("one", "127.0.0.1"), ("two", "127.0.0.2"))),
         f"This node, {OWN}, is not in the list node"),
    ]
    for content, message in cases:
        assert message in node.set(volumes(content)), message
        with node.daemon.session() as session:
            session.rpc("<discard-changes/>")
    assert node.get_names() == ["r0"]
    assert run("drbdsetup", "status").startswith("r0 role:Secondary")


def test_a_volume_without_its_peer_is_shown_by_the_command_line(node, disk):
    make(node, disk)
    found = noria(node.daemon, "volumes")
    row = found.lines[1].split()
    assert found.status == 1 and "away" in row and "Connecting" in row
    assert row[:4] == ["r0", "0", "Primary", "UpToDate"] and "MiB" in row
    assert found.out.split("\n\n")[0] in noria(node.daemon).out


def test_what_would_lose_data_says_so(node, disk):
    make(node, disk)
    assert "Call the action secondary first" in node.set(REMOVAL)
    with node.daemon.session() as session:
        session.rpc("<discard-changes/>")
    assert "Call secondary first" in node.call("<down/>")
    assert "may be the last" in node.call("<invalidate/>", "r0", 0)
    assert "is primary on this node" in node.call(
        confirmed("discard-my-data", "discard-local-changes"))
    assert node.is_("role", "Primary")


def test_a_disk_that_fails_is_an_alarm(node):
    """Device-mapper's error target; a commit does not attach the disk again, an operator does."""
    weak = WeakDisk(node.disk("below", SIZE), SIZE)
    try:
        make(node, weak.path)
        weak.fail()
        subprocess.run(["dd", "if=/dev/zero", "of=/dev/drbd0", "bs=4k", "count=1", "oflag=direct"],
                       check=False, capture_output=True)
        node.until("volume/disk-state", "Diskless")
        wait_for(lambda: "diskless" in node.alarms(), "the alarm")
        weak.recover()
        assert node.set(volumes(of(weak.path, rate=50000))) == ""
        assert node.is_("volume/disk-state", "Diskless")
        assert node.call("<secondary/>") == ""
        assert node.call("<attach/>", "r0", 0) == ""
        node.until("volume/disk-state", "UpToDate")
        wait_for(lambda: "diskless" not in node.alarms(), "the alarm to clear")
        assert node.set(REMOVAL) == ""
    finally:
        weak.remove()


def test_data_out_of_reach_are_alarms(node, disk):
    """Reads and writes that wait, and a disk whose data are known to be old."""
    make(node, disk)
    run("drbdsetup", "suspend-io", "0")
    wait_for(lambda: "io-frozen" in node.alarms(), "the alarm")
    run("drbdsetup", "resume-io", "0")
    wait_for(lambda: "io-frozen" not in node.alarms(), "the alarm to clear")
    assert node.call("<secondary/>") == ""
    run("drbdsetup", "outdate", "0")
    wait_for(lambda: "outdated" in node.alarms(), "the alarm")
    assert "no node within reach" in node.call("<primary/>")
    assert node.call(confirmed("primary", "use-local-data")) == ""
    wait_for(lambda: "outdated" not in node.alarms(), "the alarm to clear")


def test_a_resource_that_somebody_takes_down_is_an_alarm(node, disk):
    """It stays down until an operator wants it up; what the agent is told to take down is none."""
    make(node, disk)
    assert node.call("<secondary/>") == ""
    run("drbdsetup", "down", "r0")
    wait_for(lambda: "down" in node.alarms(), "the alarm")
    assert node.get("role") == []
    assert node.call("<up/>") == ""
    node.until("role", "Secondary")
    wait_for(lambda: "down" not in node.alarms(), "the alarm to clear")
    assert node.call("<down/>") == ""
    wait_for(lambda: "r0" not in run("drbdsetup", "status"), "the resource to be down")
    for _ in range(35):  # longer than a state may last that is none
        assert node.alarms() == []
        time.sleep(0.2)


def test_an_address_that_is_there_later_than_the_agent_is_used(node, disk):
    """As after a boot. DRBD refuses the resource until then."""
    address = ("10.9.8.1/32", "dev", "lo")
    run("ip", "address", "add", *address)
    try:
        assert node.set(volumes(of(disk).replace("127.0.0.1", "10.9.8.1"))) == ""
        assert node.call("<create-metadata/>", "r0", 0) == ""
        node.stop()
        run("drbdsetup", "down", "r0")
        run("ip", "address", "del", *address)
        node.start()
        wait_for(lambda: "down" in node.alarms(), "the alarm")
        assert "IP 10.9.8.1 not found on this host" in node.get("fault")[0]
        run("ip", "address", "add", *address)
        node.until("role", "Secondary")
        wait_for(lambda: node.get("fault") == [] and "down" not in node.alarms(), "no fault")
        assert node.set(REMOVAL) == ""
    finally:
        run("ip", "address", "del", *address)


def test_another_disk_under_the_same_name_is_an_alarm(node, disk):
    """As after a boot in which the kernel has found the disks in another order."""
    make(node, disk)
    assert node.call("<secondary/>") == ""
    node.stop()
    run("drbdsetup", "down", "r0")
    other = node.disks / "other"
    other.write_bytes(bytes(SIZE * MEGABYTE))
    run("losetup", "--detach", disk)
    # The kernel detaches a loop device only when its last user has closed it.
    wait_for(lambda: disk not in run("losetup", "--noheadings", "--output", "NAME").split(),
             "the disk to go")
    run("losetup", disk, str(other))
    node.start()
    wait_for(lambda: "diskless" in node.alarms(), "the alarm")
    assert "may have given its name to another disk" in node.log()
    new = node.disk("disk", SIZE)
    assert node.set(volumes(of(new))) == ""
    node.until("volume/disk-state", "UpToDate")
    wait_for(lambda: "diskless" not in node.alarms(), "the alarm to clear")


def test_a_crash_of_the_agent_changes_nothing(node, disk):
    """What runs is not touched, and what an operator has ordered holds."""
    make(node, disk)
    assert node.set(volumes(of(node.disk("other", SIZE), "r1", 1))) == ""
    assert node.call("<down><reason>new disks</reason></down>", "r1") == ""
    wait_for(lambda: "r1" not in run("drbdsetup", "status"), "the resource to be down")
    before = pathlib.Path("/proc/drbd").read_text(encoding="ascii")
    node.kill()
    node.start()
    node.until("role", "Primary")
    assert pathlib.Path("/proc/drbd").read_text(encoding="ascii") == before
    assert node.get("order/reason", "r1") == ["new disks"]
    assert "create-metadata" in node.call("<up/>", "r1")
    node.until("role", "Secondary", "r1")


def test_a_resource_of_a_commit_that_was_not_stored_goes(node, disk):
    """The agent is killed while the commit waits for the disk. The one that somebody made stays."""
    def up():
        return re.findall(r"^(\w+) role", run("drbdsetup", "status"), re.M)

    run("drbdsetup", "new-resource", "other")
    with storing(node, volumes(of(disk)), lambda: "r0" in up()):
        node.kill()
    node.start()
    assert node.get_names() == []
    assert node.set(volumes(of(node.disk("new", SIZE), "r1", 1))) == ""
    wait_for(lambda: up() == ["other", "r1"], f"r0 to be down, beside {up()}")
    run("drbdsetup", "down", "other")


def test_a_file_system_is_mounted_as_long_as_its_resource_is_primary(node, disk):
    """Also where that fails at first, a change of role fails, or the agent is killed before it."""
    point = pathlib.Path("/mnt/r0")
    point.write_text("in the way", encoding="ascii")
    make(node, disk)
    assert node.set(volumes(of(disk, volume="<file-system><type>ext4</type><mount-point>/mnt/r0"
                               "</mount-point><create>true</create></file-system>"))) == ""
    wait_for(lambda: "/mnt/r0" in "".join(node.get("fault")), "the fault")
    wait_for(lambda: "not-mounted" in node.alarms(), "the alarm")
    point.unlink()
    wait_for(point.is_mount, "the file system", 10)
    wait_for(lambda: node.get("fault") == [], "the end of the fault")
    wait_for(lambda: "not-mounted" not in node.alarms(), "the alarm to clear")
    run("umount", point)
    wait_for(lambda: "not-mounted" in node.alarms(), "the alarm of what somebody has unmounted")
    assert node.call("<primary/>") == "" and point.is_mount()
    wait_for(lambda: "not-mounted" not in node.alarms(), "the alarm to clear again")
    with open("/dev/drbd0", "rb"):
        assert "held open" in node.call("<secondary/>")
        wait_for(point.is_mount, "the file system", 10)
    node.kill()
    run("umount", point)
    node.start()
    wait_for(point.is_mount, "the file system", 20)


def test_alarms_outlast_the_agent_that_raised_them(tmp_path, monkeypatch):
    """The next one does not clear them until it has found them for long enough itself."""
    tools, split = tmp_path / "tools", tmp_path / "split"
    tools.mkdir()
    (tools / "drbdsetup").write_text(f"""#!/bin/sh
case "$*" in "events2 --statistics")
  [ ! -e {split} ] || (sleep 2; echo "call helper name:r0 helper:split-brain") & ;;
esac
exec /usr/sbin/drbdsetup "$@"
""")
    (tools / "drbdsetup").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
    split.touch()
    node = VolumeNode(tmp_path)
    with node.at_work():
        soon = "<connection-alarm-delay>5</connection-alarm-delay>"
        make(node, node.disk("disk", SIZE))
        make(node, node.disk("other", SIZE), "r1", 1, more=soon)
        expected = ["not-connected", "split-brain"]
        wait_for(lambda: sorted(node.alarms()) == expected, "the alarms", 90)
        split.unlink()
        node.stop()
        node.start()
        for _ in range(40):
            assert sorted(node.alarms()) == expected
            time.sleep(0.2)
        remove_all(node)


def test_a_tool_that_hangs_is_ended(tmp_path):
    """A commit fails then, and nothing is changed; a state that is not told is never guessed."""
    tools = tmp_path / "tools"
    tools.mkdir()
    for tool, verb in (("drbdsetup", "events2"), ("drbdadm", "sh-nop")):
        (tools / tool).write_text(f"""#!/bin/sh
case "$*" in *{verb}*) [ ! -e {tools}/{verb} ] || sleep 1000 ;; esac
exec /usr/sbin/{tool} "$@"
""")
        (tools / tool).chmod(0o755)
    node = VolumeNode(tmp_path)
    path = os.environ["PATH"]
    os.environ["PATH"] = f"{tools}:{path}"
    try:
        node.start()
        (tools / "events2").touch()
        (tools / "sh-nop").touch()
        content = volumes(of(node.disk("disk", SIZE)))
        assert "did not end its test" in node.set(content)
        (tools / "sh-nop").unlink()
        assert node.set(content) == ""
        assert node.get("role") == [] and node.get("volume/disk-state") == []
        assert "not known" in node.call("<primary/>")
        (tools / "events2").unlink()
        node.until("role", "Secondary")
        assert node.set(REMOVAL) == ""
    finally:
        os.environ["PATH"] = path
        node.stop()
    assert "sleep 1000" not in run("ps", "ax")


def test_a_commit_is_taken_back_though_no_file_can_be_written(tmp_path, monkeypatch):
    """As where the run folder is full by then: the kernel has nothing that is not configured."""
    tools, blocked = tmp_path / "tools", tmp_path / "run" / "volumes" / "drbd.conf.new"
    tools.mkdir()
    (tools / "drbdadm").write_text(
        f'#!/bin/sh\ncase "$*" in *" adjust "*) mkdir {blocked} ;; esac\n'
        'exec /usr/sbin/drbdadm "$@"\n', encoding="ascii")
    (tools / "drbdadm").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
    node = VolumeNode(tmp_path)
    with node.at_work():
        content = of(node.disk("disk", SIZE)) + of("/dev/missing", "r9", 9)
        assert "DRBD does not take r9" in node.set(volumes(content))
        assert " role:" not in run("drbdsetup", "status")
        for _ in range(35):
            assert node.alarms() == [], "of what is not configured"
            time.sleep(0.2)


def test_the_agent_ends_while_the_module_is_loaded(tmp_path, monkeypatch):
    """modprobe has loaded it, and has not ended yet."""
    tools = tmp_path / "tools"
    tools.mkdir()
    (tools / "modprobe").write_text('#!/bin/sh\n/sbin/modprobe "$@"\nsleep 1000\n')
    (tools / "modprobe").chmod(0o755)
    node = VolumeNode(tmp_path)
    with node.at_work():
        assert node.set(volumes(of(node.disk("disk", SIZE)))) == ""
    run("drbdsetup", "down", "r0")
    run("rmmod", "drbd")
    monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
    node.start()
    wait_for(lambda: pathlib.Path("/sys/module/drbd/version").exists(), "the module")
    node.stop()
    assert "events2" not in run("ps", "ax")


def test_the_agent_ends_while_it_looks_who_uses_a_volume(tmp_path, monkeypatch):
    """What it has freed is overwritten, so that it would crash if that were used."""
    def demote():
        with contextlib.suppress(OSError, EOFError):
            node.call("<secondary/>")

    monkeypatch.setenv("GLIBC_TUNABLES", "glibc.malloc.tcache_count=0:glibc.malloc.perturb=165")
    node = VolumeNode(tmp_path)
    node.start()
    make(node, node.disk("disk", SIZE))
    root = run("pgrep", "-P", str(node.daemon.process.pid), "noria-root").strip()
    with open("/dev/drbd0", "rb"), subprocess.Popen(
            ["strace", "-f", "-o", "/dev/null", "-e", "inject=openat:delay_enter=100000",
             "-p", root], stderr=subprocess.PIPE, text=True) as slow:
        assert "attached" in slow.stderr.readline()
        call = threading.Thread(target=demote)
        call.start()
        wait_for(lambda: "held open" in node.log(), "the refusal")
        node.stop()
        call.join()
    run("drbdsetup", "secondary", "0")
    run("drbdsetup", "down", "r0")


def test_what_runs_is_adopted(tmp_path):
    """noriad --adopt prints it, and the agent that is told so changes nothing."""
    node = VolumeNode(tmp_path)
    disk = node.disk("disk", SIZE)
    pathlib.Path("/etc/drbd.d/data.res").write_text(
        f"resource data {{ device /dev/drbd3; disk {disk}; meta-disk internal;\n"
        f"on {OWN} {{ address 127.0.0.1:7790; }} on away {{ address 127.0.0.2:7790; }} }}\n")
    run("drbdadm", "create-md", "--force", "data")
    run("drbdadm", "up", "data")
    run("drbdadm", "primary", "--force", "data")
    bare = subprocess.run(node.daemon.command("--adopt"), env={"PATH": "/usr/sbin"}, check=True,
                          capture_output=True, text=True)
    assert "1 resources run and are left out, as noria-import is missing" in bare.stderr
    environment = {**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}"}
    adopted = subprocess.run(node.daemon.command("--adopt"), env=environment, check=True,
                             capture_output=True, text=True)
    content = re.search(r"<volumes.*</volumes>", adopted.stdout, re.S).group(0)
    before = pathlib.Path("/proc/drbd").read_text(encoding="ascii")
    node.start()
    assert node.set(content) == ""
    node.until("role", "Primary", "data")
    assert pathlib.Path("/proc/drbd").read_text(encoding="ascii") == before
    assert node.call("<secondary/>", "data") == ""
    assert node.set(REMOVAL) == ""
    node.stop()


def test_a_volume_follows_vrrp(node, disk):
    """It is primary, and mounted, where the instance is master; and one of the two decides."""
    run("ip", "link", "add", "v0", "type", "veth", "peer", "name", "v1")
    for link in ("v0", "v1"):
        run("ip", "link", "set", link, "up")
    run("ip", "address", "add", "10.9.7.2/24", "dev", "v0")
    make(node, disk)
    assert node.call("<secondary/>") == ""
    router = instance(interface="v0", address="10.9.7.1")
    try:
        assert node.set(vrrp(router) + volumes(
            of(disk, more="<vrrp-instance>web</vrrp-instance>"))) == ""
        node.until("role", "Primary")
        assert "follows the VRRP instance web" in node.call("<secondary/>")
        track = f'<track-volume xmlns="{VOLUME}"><resource>r0</resource></track-volume></instance>'
        assert "one of the two decides" in node.set(
            vrrp(router.replace("</instance>", track)))
        with node.daemon.session() as session:
            session.rpc("<discard-changes/>")
            session.rpc(vrrp_action(confirmed("fail-over", "peer-is-behind")))
        node.until("role", "Secondary")
        assert node.set(REMOVAL) == ""
        assert node.set(vrrp("").replace("<vrrp", '<vrrp nc:operation="remove"')) == ""
    finally:
        run("ip", "link", "del", "v0")


def test_of_many_resources_the_one_at_fault_is_named(node):
    """Though one call of drbdadm is for all of them; and none of them is left."""
    contents = [of(node.disk(f"disk{i}", 1), f"r{i}", i) for i in range(4)]
    contents.insert(2, of("/dev/missing", "r9", 9))
    error = node.set(volumes("".join(contents)))
    assert "DRBD does not take r9: " in error and "/dev/missing" in error
    with node.daemon.session() as session:
        session.rpc("<discard-changes/>")
    assert node.get_names() == []
    assert " role:" not in run("drbdsetup", "status")


def processes():
    """How many the kernel has started."""
    return int(re.search(r"^processes (\d+)", pathlib.Path("/proc/stat").read_text(), re.M)[1])


def test_fifty_resources_at_once(node):
    """The agent calls drbdadm as often as for one, and starts no program to read their state."""
    count = 50
    contents = [of(node.disk(f"disk{i}", 1), f"r{i}", i) for i in range(count)]
    for content in (contents[0], "".join(contents)):
        begun, before = time.monotonic(), processes()
        assert node.set(volumes(content), 300) == ""
        print(f"a commit of {content.count('<resource>')}: {time.monotonic() - begun:.1f} s, "
              f"{processes() - before} processes with those of drbdadm")
    before = processes()
    assert node.all_roles() == ["Secondary"] * count
    assert processes() - before <= 4  # threads of the session, and the figures now and then
