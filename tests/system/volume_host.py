"""A node for the tests that judge volumes by DRBD, the mount table and the disks themselves."""

import contextlib
import functools
import hashlib
import os
import pathlib
import platform
import re
import shutil
import signal
import subprocess
import tempfile
import xml.etree.ElementTree as ElementTree

import pytest

import vrrp
from cli import noria
from netconf import RpcError, stays, wait_for
from verdict import Verdict
from volume import MEGABYTE, VolumeNode, action, confirmed, make_disk, resource, run, volumes

OWN = platform.node()
HOSTS = ((OWN, "127.0.0.1"), ("away", "127.0.0.2"))
SIZE = 8  # mebibytes
DEVICE = "/dev/drbd0"
BASE = pathlib.Path("/mnt/volumes")  # for all users, unlike pytest's folders
WEB, WWW = f"{BASE}/web", f"{BASE}/www"
REMOVE = 'nc:operation="remove"'
FORCE = confirmed("primary", "use-local-data")
KEEP = confirmed("create-metadata", "keep-data")
OVERWRITE = confirmed("create-metadata", "overwrite-disk")
FOLLOWS = "<vrrp-instance>web</vrrp-instance>"
ALARMS = "urn:ietf:params:xml:ns:yang:ietf-alarms"

# A service that keeps its working directory on the volume. Each call adds a line to 'calls' that
# says whether the volume is mounted. A file NAME.VERB.fails, .hangs or .lingers spoils that call.
SERVICE = f"""#!/bin/sh
at={BASE}/$1
if [ $2 != status ]; then
    grep -q '^/dev/drbd0 ' /proc/mounts && volume=mounted || volume=unmounted
    echo "$1 $2 $volume" >>{BASE}/calls
fi
[ ! -e $at.$2.fails ] || {{ echo "$1 is out of order" >&2; exit 1; }}
[ ! -e $at.$2.hangs ] || {{ echo $$ >{BASE}/hanging.pid; exec sleep 1000; }}
[ ! -e $at.$2.lingers ] || sleep 8
runs() {{ [ -e $at.pid ] && [ -e /proc/$(cat $at.pid)/cwd ]; }}
case $2 in
start)
    cd "$(awk '$1 == "/dev/drbd0" {{ print $2; exit }}' /proc/mounts)" || exit 1
    setsid sleep 1000 </dev/null >/dev/null 2>&1 &
    echo $! >$at.pid ;;
stop)
    ! runs || kill $(cat $at.pid)
    while runs; do sleep 0.05; done
    rm -f $at.pid ;;
status) runs ;;
esac
"""


def eventually(condition, what, seconds=30):
    """As wait_for(), with pauses that leave the guest's processor to the agent."""
    return wait_for(condition, what, seconds, pause=0.2)


def remains(condition, what, seconds):
    """As stays(), with such pauses."""
    stays(condition, what, seconds, pause=0.3)


def alone(disk, name="r0", minor=0, **more):
    """A configuration with a resource whose other node is away."""
    return volumes(resource(name, minor, disk, nodes=HOSTS, **more))


def change(content, name="r0"):
    """An edit of a resource."""
    return volumes(f"<resource><name>{name}</name>{content}</resource>")


def volume(number, content):
    return f"<volume><number>{number}</number>{content}</volume>"


def further_volume(number, disk, more=""):
    return volume(number, f"<minor>{number}</minor><disk>{disk}</disk>{more}")


def file_system(point=WEB, more="", kind="ext4"):
    return (f"<file-system><type>{kind}</type><mount-point>{point}</mount-point>"
            f"<create>true</create>{more}</file-system>")


def meta_disk(disk):
    return f"<meta-disk>{disk}</meta-disk>"


def net(content):
    return change(f"<net-options>{content}</net-options>")


def service(name, more=""):
    commands = "".join(f"<{verb}-command>{BASE}/service {name} {verb}</{verb}-command>"
                       for verb in ("start", "stop", "status"))
    return f"<service><name>{name}</name>{commands}{more}</service>"


def is_alive(pid):
    """A process that has ended has no working directory, even before it is waited for."""
    return os.path.exists(f"/proc/{pid}/cwd")


def checksum(device, megabytes=None):
    run("blockdev", "--flushbufs", device)
    with open(device, "rb") as file:
        return hashlib.md5(file.read(megabytes and megabytes * MEGABYTE)).hexdigest()


def put(device, offset, data):
    """Write to a device; an offset below zero counts from its end."""
    with open(device, "r+b", buffering=0) as file:
        file.seek(offset, os.SEEK_END if offset < 0 else os.SEEK_SET)
        file.write(data)
        os.fsync(file.fileno())


def signature(device):
    """The type of what blkid finds, or nothing."""
    return run("blkid", "-p", "-o", "value", "-s", "TYPE", "-s", "PTTYPE", device,
               check=False).strip()


@functools.cache
def ready_image():
    """The bytes of a disk with an empty ext4, and metadata of DRBD 8.4 that call it up to date."""
    with tempfile.TemporaryDirectory() as folder:
        disk = make_disk(f"{folder}/disk", SIZE)
        try:
            run("mkfs.ext4", "-q", disk, f"{SIZE * 1024 - 40}k")  # the metadata take 40 KiB
            for words in (["create-md"], ["write-dev-uuid", "8765432187654321"],
                          ["set-gi", "1234567812345678:0:0:0:1:1"]):
                run("drbdmeta", "--force", "0", "v08", disk, "internal", *words)
            return pathlib.Path(disk).read_bytes()
        finally:
            run("losetup", "--detach", disk)


class Host(VolumeNode):
    """Its methods take and return what XML-RPC can carry."""

    def __init__(self, folder):
        super().__init__(folder)
        self.tag, self.holders = None, []

    # The agent.

    def ask(self, *operations):
        """Send operations; the first error's message, or nothing. 'tag' has its tag."""
        self.tag = None
        with self.daemon.session() as session:
            try:
                for operation in operations:
                    session.rpc(operation)
            except RpcError as error:
                self.tag = error.tag
                session.rpc("<discard-changes/>")
                assert error.tag not in ("unknown-element", "unknown-namespace"), error
                return error.message
        return ""

    def set(self, content, seconds=None):
        """Commit; with seconds on trial. A commit that fails leaves nothing in the candidate."""
        terms = (f"<confirmed/><confirm-timeout>{seconds}</confirm-timeout><persist>trial</persist>"
                 if seconds else "")
        return self.ask('<edit-config><target><candidate/></target><config xmlns:nc="urn:ietf:'
                        f'params:xml:ns:netconf:base:1.0">{content}</config></edit-config>',
                        f"<commit>{terms}</commit>")

    def cancel(self):
        return self.ask("<cancel-commit><persist-id>trial</persist-id></cancel-commit>")

    def call(self, operation, name="r0", volume=None):
        return self.ask(action(operation, name, volume))

    def order(self, operation):
        """Call an action of the VRRP instance."""
        return self.ask(vrrp.action(operation))

    def configuration(self):
        with self.daemon.session() as session:
            return session.data("running", f'<filter type="subtree">{volumes("")}</filter>')

    def read_state(self, subtree):
        with self.daemon.session() as session:
            text = session.data("get", f'<filter type="subtree">{subtree}</filter>')
        root = ElementTree.fromstring(f"<x>{text}</x>")
        for element in root.iter():
            element.tag = element.tag.split("}")[-1]
        return root

    def of_instance(self, leaf):
        return self.read_state(vrrp.vrrp("")).findtext(f"vrrp/instance/{leaf}")

    def active(self):
        """The active alarms: {type without prefix: 'severity: text'}."""
        root = self.read_state(f'<alarms xmlns="{ALARMS}"><alarm-list/></alarms>')
        return {alarm.findtext("alarm-type-id").split(":")[-1]:
                f"{alarm.findtext('perceived-severity')}: {alarm.findtext('alarm-text')}"
                for alarm in root.iter("alarm") if alarm.findtext("is-cleared") == "false"}

    def alarm(self, kind, seconds=15):
        """Wait for an alarm; its severity and text."""
        return eventually(lambda: self.active().get(kind), f"the alarm {kind}", seconds)

    def no_alarm(self, kind, seconds=20):
        return eventually(lambda: kind not in self.active(), f"the end of {kind}", seconds)

    def alarm_history(self):
        """When each alarm, active or not, was raised last."""
        root = self.read_state(f'<alarms xmlns="{ALARMS}"><alarm-list/></alarms>')
        return sorted(f"{alarm.findtext('alarm-type-id')} {alarm.findtext('last-raised')}"
                      for alarm in root.iter("alarm"))

    def is_settled(self):
        with self.daemon.session() as session:
            return Verdict(session).is_settled()

    def condition(self, kind):
        """The text of a condition, or nothing."""
        with self.daemon.session() as session:
            found = Verdict(session).find(kind)
        return found.text if found else ""

    def status(self):
        """The exit status of 'noria'."""
        return noria(self.daemon).status

    def until(self, path, value, name="r0"):
        return eventually(lambda: self.is_(path, value, name), f"{path} to be {value}")

    def is_running(self):
        return self.daemon.process is not None

    def restart(self):
        return self.stop() and self.start()

    def begin_with(self, content):
        """Have a configuration stored without a commit, as an earlier release may have left it."""
        self.stop()
        shutil.rmtree(self.daemon.state)
        self.daemon.config.write_text(self.daemon.default_configuration() + content)
        try:
            self.start()
        finally:
            self.daemon.config.write_text(self.daemon.default_configuration())
        return self.restart()

    # The kernel.

    def drbd(self, name="r0"):
        """A resource's state: role, connection, and disk0, minor0, peer-disk0, replication0, ..."""
        state = {}
        for line in run("drbdsetup", "events2", "--now", "all").splitlines():
            kind, *words = line.split()[1:]
            fields = dict(word.split(":", 1) for word in words)
            if fields.pop("name", None) != name:
                continue
            number = fields.pop("volume", "")
            if kind == "connection":
                fields["peer-role"] = fields.pop("role", "")
            state.update({key + number: value for key, value in fields.items()})
        return state

    def has(self, wanted, name="r0"):
        return wanted.items() <= self.drbd(name).items()

    def reaches(self, wanted, seconds=30):
        """Wait until r0 has these states in the kernel."""
        with contextlib.suppress(AssertionError):
            return eventually(lambda: self.has(wanted), "", seconds)
        raise AssertionError(f"waited {seconds} s for {wanted}; it is {self.drbd()}")

    def settings(self):
        return run("drbdsetup", "show", "all")

    def mounts(self):
        """Where DRBD's devices are mounted: {mount point: options}."""
        lines = [line.split() for line in self.text("/proc/mounts").splitlines()]
        return {line[1].replace("\\040", " "): line[3]
                for line in lines if line[0].startswith("/dev/drbd")}

    def held(self):
        """All that the kernel holds of volumes, to compare it with what it holds later."""
        state = self.drbd()
        return [self.settings(), self.mounts(), state.get("role"), state.get("disk0")]

    # Files, and programs that use them.

    def save(self, name="note", point=WEB):
        """Write a file that holds its name to a mounted volume."""
        assert point in self.mounts()
        with open(f"{point}/{name}", "w", encoding="ascii") as file:
            file.write(name)
        run("sync", "-f", point)
        return True

    def files(self, point=WEB):
        """The intact files of save() on a mounted volume."""
        assert point in self.mounts(), f"{point} is not among {self.mounts()}"
        return sorted(path.name for path in pathlib.Path(point).iterdir()
                      if path.is_file() and path.read_bytes() == path.name.encode())

    def format(self, disk, *command):
        """Make a file system with the file 'note' on a disk, without the agent."""
        run(*[disk if word == "DISK" else word for word in command or ("mkfs.ext4", "-q", "DISK")])
        place = BASE / "by-hand"
        place.mkdir(exist_ok=True)
        run("mount", disk, place)
        (place / "note").write_text("note", encoding="ascii")
        run("umount", place)
        return True

    def hold(self, point=WEB, prefix=()):
        """Start a process, sleep, that works in a folder; its number."""
        self.holders.append(subprocess.Popen([*prefix, "sleep", "1000"], cwd=point))
        return self.holders[-1].pid

    def release(self):
        while self.holders:
            self.holders[-1].kill()
            self.holders.pop().wait()
        return True

    def calls(self):
        """What the services were told since the last look."""
        path = BASE / "calls"
        lines = path.read_text(encoding="ascii").splitlines()
        path.write_text("", encoding="ascii")
        return lines

    def pid_of(self, name):
        """The process of a service that runs, or 0."""
        with contextlib.suppress(FileNotFoundError, ValueError):
            pid = int((BASE / f"{name}.pid").read_text(encoding="ascii"))
            return pid if is_alive(pid) else 0
        return 0

    # Whole steps.

    def make(self, content, name="r0"):
        """Commit a resource, and make it primary with empty data."""
        assert self.set(content) == ""
        for number in self.get("volume/number", name):
            assert self.call("<create-metadata/>", name, number) == ""
        assert self.call(FORCE, name) == ""
        return True

    def serve(self, more=""):
        """r0 is primary, and has the file 'note' in WEB; its disk."""
        disk = self.disk("disk", SIZE)
        self.make(alone(disk, volume=file_system(), more=more))
        self.save()
        return disk

    def serve_ready(self, more=""):
        """As serve(), but cheaper: the disk has its metadata and its file system already."""
        (self.disks / "disk").write_bytes(ready_image())
        disk = self.disk("disk", SIZE)
        assert self.set(alone(disk, volume=file_system(), more=more)) == ""
        assert self.call(FORCE) == ""
        self.save()
        return disk

    def exchange(self, disk, name, megabytes=SIZE):
        """Put another disk in the place of one that is not in use, under the same device name."""
        path = self.disks / name
        if not path.exists():
            with open(path, "wb") as file:
                file.truncate(megabytes * MEGABYTE)
        run("losetup", "--detach", disk)
        eventually(lambda: subprocess.run(["losetup", disk, path], check=False).returncode == 0,
                   f"{disk} to be free")
        return True

    def disk_image(self, name):
        """Copy a disk as it is now; the name of the copy."""
        shutil.copy(self.disks / name, self.disks / "image")
        return "image"

    def restore(self, name, image):
        put(self.disks / name, 0, (self.disks / image).read_bytes())
        for device in self.loops:
            run("blockdev", "--flushbufs", device)
        return True

    def power_off(self):
        """End the agent and all that it runs without a word, and leave what a boot leaves."""
        if self.is_running():
            self.kill()
        for path in [*sorted(self.daemon.run.glob("vrrp/*.pid")), *BASE.glob("*.pid")]:
            with contextlib.suppress(OSError, ValueError):
                os.kill(pid := int(path.read_text(encoding="ascii")), signal.SIGKILL)
                eventually(lambda: not is_alive(pid), f"the process of {path} to end")
            path.unlink(missing_ok=True)
        self.release()
        for minor in re.findall(r" minor:(\d+)", run("drbdsetup", "events2", "--now", "all")):
            run("drbdsetup", "resume-io", minor, check=False)
        for point in reversed(self.mounts()):
            run("umount", point)
        for name in re.findall(r"^(\S+) role:", run("drbdsetup", "status"), re.M):
            run("drbdsetup", "down", name)
        shutil.rmtree(self.daemon.run, ignore_errors=True)
        return True

    def prepare(self):
        """Before a test."""
        shutil.rmtree(BASE, ignore_errors=True)
        BASE.mkdir(parents=True)
        (BASE / "service").write_text(SERVICE, encoding="ascii")
        (BASE / "calls").touch()
        for path, mode in ((BASE, 0o1777), (BASE / "service", 0o755), (BASE / "calls", 0o666)):
            path.chmod(mode)
        self.daemon.log_file.write_text("")
        return True

    def clear(self):
        """After a test, whatever it has left: a node without resources, disks and memories."""
        self.power_off()
        shutil.rmtree(self.daemon.state, ignore_errors=True)
        while self.loops:
            run("losetup", "--detach", self.loops.pop(), check=False)
        for path in self.disks.glob("*"):
            path.unlink()
        return True

    def is_usable(self):
        """Whether the next plain commit works."""
        return self.set(net("<ko-count>5</ko-count>")) == "" and "ko-count" in self.settings()


def new_host(folder):
    host = Host(folder)
    host.disks = host.folder / "disks"
    host.disks.mkdir()
    return host


@pytest.fixture(name="host")
def fixture_host(tmp_path):
    """A node whose agent runs."""
    host = new_host(tmp_path)
    host.prepare()
    try:
        with host.at_work():
            yield host
    finally:
        host.clear()


@pytest.fixture(name="router")
def fixture_router():
    """The configuration of a VRRP instance, web, that has an interface and no other router."""
    run("ip", "link", "add", "vr0", "type", "dummy")
    run("ip", "link", "set", "vr0", "up", "multicast", "on")
    run("ip", "address", "add", "10.9.0.7/24", "dev", "vr0")
    yield vrrp.vrrp(vrrp.instance(interface="vr0"))
    run("ip", "link", "delete", "vr0")
