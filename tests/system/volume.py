"""Replicated volumes in the tests: their configuration, and a node with disks and an agent."""

import contextlib
import pathlib
import platform
import re
import subprocess
import tempfile
import xml.etree.ElementTree as ElementTree

from daemon import Daemon
from netconf import RpcError, wait_for
from rig import Guest

VOLUME = "urn:noria:yang:noria-volume"
FIRST_PORT = 7800
MEGABYTE = 1 << 20
REMOVAL = (f'<volumes xmlns="{VOLUME}" xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" '
           'nc:operation="remove"/>')


def run(*command, check=True):
    return subprocess.run(command, check=check, capture_output=True, text=True).stdout


def volumes(content):
    return f'<volumes xmlns="{VOLUME}">{content}</volumes>'


def resource(name="r0", minor=0, disk="/dev/loop0", more="", net="", volume="", rate=40000,
             nodes=(("node-1", "10.99.0.1"), ("node-2", "10.99.0.2"))):
    """A resource with one volume; its synchronisations have a fixed rate in KiB a second."""
    hosts = "".join(f"<node><name>{host}</name><address>{address}</address>"
                    f"<port>{FIRST_PORT + minor}</port></node>" for host, address in nodes)
    return (f"<resource><name>{name}</name><net-options><verify-alg>crc32c</verify-alg>"
            f"<ping-int>1</ping-int><connect-int>1</connect-int>"
            f"<timeout>9</timeout>{net}</net-options><resync-options><c-plan-ahead>0</c-plan-ahead>"
            f"<resync-rate>{rate}</resync-rate></resync-options>{more}{hosts}"
            f"<volume><number>0</number><minor>{minor}</minor><disk>{disk}</disk>{volume}</volume>"
            "</resource>")


def action(operation, name="r0", volume=None):
    """An action of a resource, or of its volume with a number."""
    if volume is not None:
        operation = f"<volume><number>{volume}</number>{operation}</volume>"
    return ('<action xmlns="urn:ietf:params:xml:ns:yang:1">'
            f"{volumes(f'<resource><name>{name}</name>{operation}</resource>')}</action>")


def confirmed(operation, word):
    return f"<{operation}><confirm>{word}</confirm></{operation}>"


def make_disk(path, megabytes):
    """A loop device with a file behind it."""
    if not pathlib.Path(path).exists():
        with open(path, "wb") as file:
            file.truncate(megabytes * MEGABYTE)
    return run("losetup", "--show", "--find", str(path)).strip()


class WeakDisk:
    """A disk that fails when it is told so, by device-mapper's error target."""

    def __init__(self, below, megabytes, name="weak"):
        run("modprobe", "dm-mod")
        self.name, self.path = name, f"/dev/mapper/{name}"
        self.sectors, self.fine = megabytes * 2048, f"linear {below} 0"
        run("dmsetup", "create", name, "--noudevsync", "--table",
            f"0 {self.sectors} {self.fine}")
        run("dmsetup", "mknodes")

    def turn(self, target):
        run("dmsetup", "suspend", "--noflush", self.name)
        run("dmsetup", "load", self.name, "--table", f"0 {self.sectors} {target}")
        run("dmsetup", "resume", self.name)

    def fail(self):
        self.turn("error")

    def recover(self):
        self.turn(self.fine)

    def remove(self):
        """The kernel may close it later than what was on it."""
        run("dmsetup", "remove", "--retry", self.name)


class VolumeNode(Guest):
    """A guest with DRBD and disks."""

    def __init__(self, folder=None):
        run("modprobe", "-a", "drbd", "loop")
        self.folder = pathlib.Path(folder or tempfile.mkdtemp())
        super().__init__(Daemon(self.folder))
        self.disks, self.loops = self.folder, []

    def disk(self, name, megabytes):
        self.loops.append(make_disk(self.disks / name, megabytes))
        return self.loops[-1]

    def call(self, operation, name="r0", volume=None):
        """Call an action; the error's message, or nothing."""
        try:
            with self.daemon.session() as session:
                session.rpc(action(operation, name, volume))
        except RpcError as error:
            return error.message
        return ""

    def add_volume(self):
        """A volume with data, r0, secondary here; its other node is away."""
        hosts = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
        assert self.set(volumes(resource(disk=self.disk("disk", 8), nodes=hosts))) == ""
        assert self.call("<create-metadata/>", "r0", 0) == ""
        assert self.call(confirmed("primary", "use-local-data")) == ""
        assert self.call("<secondary/>") == ""
        return True

    def get_names(self):
        with self.daemon.session() as session:
            return session.get("volumes/resource/name")

    def all_roles(self):
        with self.daemon.session() as session:
            return session.get("volumes/resource/role")

    def get(self, path, name="r0"):
        """The leaves at a path below a resource."""
        with self.daemon.session() as session:
            text = session.data("get", f'<filter type="subtree">'
                                f"{volumes(f'<resource><name>{name}</name></resource>')}</filter>")
        root = ElementTree.fromstring(f"<x>{text}</x>")
        for element in root.iter():
            element.tag = element.tag.split("}")[-1]
        return [element.text or "" for element in root.findall(f"volumes/resource/{path}")]

    def is_(self, path, value, name="r0"):
        return self.get(path, name) == [value]

    def alarms(self):
        """The types of those that are active, without their prefixes."""
        with self.daemon.session() as session:
            text = session.data("get", '<filter type="subtree"><alarms xmlns="urn:ietf:params:xml:'
                                'ns:yang:ietf-alarms"><alarm-list/></alarms></filter>')
        return [kind.split(":volume-")[-1] for kind, over in re.findall(
            r"<alarm-type-id[^>]*>([^<]*)</.*?<is-cleared>(\w+)<", text, re.S) if over == "false"]

    def write(self, device, offset, byte):
        """A megabyte of one byte, onto the disk."""
        with open(device, "r+b", buffering=0) as file:
            file.seek(offset * MEGABYTE)
            file.write(bytes([byte]) * MEGABYTE)
            subprocess.run(["sync", device], check=True)
        return True

    def read(self, device, offset):
        """The bytes that a megabyte has."""
        run("blockdev", "--flushbufs", device)
        with open(device, "rb", buffering=0) as file:
            file.seek(offset * MEGABYTE)
            data = file.read(MEGABYTE)
        return sorted(set(data))

    def damage(self, name, offset):
        """Write to a disk behind DRBD's back."""
        with open(self.disks / name, "r+b") as file:
            file.seek(offset * MEGABYTE)
            file.write(b"\xff" * MEGABYTE)
        return True

    def grow(self, name, megabytes):
        """Make a disk larger, while it is in use."""
        with open(self.disks / name, "r+b") as file:
            file.truncate(megabytes * MEGABYTE)
        device = run("losetup", "--noheadings", "--output", "NAME", "--associated",
                     str(self.disks / name)).strip()
        run("losetup", "--set-capacity", device)
        return True

    @contextlib.contextmanager
    def at_work(self):
        """Its agent runs; in the end, show what it had to say, but for the requests."""
        self.start()
        try:
            yield self
        finally:
            self.print_log()
            self.stop()

    @contextlib.contextmanager
    def new_disks(self, folder, clear):
        """Have disks in a folder for one test, and clear them before they go."""
        self.disks = folder
        yield self
        self.print_log()
        clear(self)
        for device in self.loops:
            run("losetup", "--detach", device)
        self.loops.clear()

    def print_log(self):
        """pytest shows it if the test has failed."""
        print(self.last_words())

    def until(self, path, value, name="r0"):
        """Wait for the state of a leaf."""
        wait_for(lambda: self.is_(path, value, name),
                 f"{path} to be {value}; it is {self.get(path, name)}")
        return True
