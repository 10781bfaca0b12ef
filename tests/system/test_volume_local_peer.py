"""A resource whose peer is another resource of the same kernel, which drbdadm alone runs.

Some tests need DRBD 9: LAB_MORE_MODULES=$NORIA_DRBD9 tools/lab -- pytest ...
"""

import contextlib
import pathlib

import pytest

from kit.storage import without_identity
from volume import confirmed, run
from volume_host import fixture_host  # noqa: F401 (a fixture)
from volume_host import (OVERWRITE, OWN, SIZE, alone, change, checksum, eventually,
                         file_system, remains, volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

PEER = """resource peer {{
    net {{ connect-int 1; ping-int 1; timeout 9; verify-alg crc32c; }}
    device minor 9; disk {disk}; meta-disk internal;
    on {own} {{ address 127.0.0.2:7800; {second} }}
    on other {{ address 127.0.0.1:7800; {first} }}
}}
"""
DISCARD = confirmed("discard-my-data", "discard-local-changes")


def has_drbd9():
    return pathlib.Path("/proc/drbd").read_text(encoding="ascii").startswith("version: 9")


def described(disk, **more):
    content = alone(disk, **more)
    for number, name in enumerate((OWN, "away") if has_drbd9() else ()):
        content = content.replace(f"<name>{name}</name>",
                                  f"<name>{name}</name><node-id>{number}</node-id>")
    return content


@pytest.fixture(name="peer")
def fixture_peer(host, tmp_path):
    """A function that gives drbdadm a command for the peer, which has new metadata."""
    file = tmp_path / "peer.conf"
    first, second = (f"node-id {number};" * has_drbd9() for number in (0, 1))
    file.write_text(PEER.format(disk=host.disk("peer", SIZE), own=OWN, first=first, second=second))

    def drbdadm(*words):
        run("drbdadm", "-c", file, *words, "peer")
    drbdadm("create-md", "--force", *["--max-peers=3"] * has_drbd9())
    run("ip", "address", "add", "127.0.0.2/8", "dev", "lo")
    yield drbdadm
    run("ip", "address", "del", "127.0.0.2/8", "dev", "lo")


@pytest.mark.parametrize("identity", ["none", "serial number"])
def test_a_discard_writes_only_to_the_attached_disk(host, peer, tmp_path, identity):
    """The configured name passes to another disk, and the agent restarts."""
    own, other = host.disk("disk", SIZE), host.disk("other", SIZE)
    name = pathlib.Path("/dev/renamed")

    def give_name(disk):
        name.unlink(missing_ok=True)
        name.symlink_to(disk)
    host.format(other)
    before = checksum(other)
    with (without_identity(tmp_path, own, other) if identity == "none"
          else contextlib.nullcontext()):
        give_name(own)
        host.make(described(name))
        assert host.call("<secondary/>") == "" and host.call("<disconnect/>") == ""
        version = ("v09", "--node-id=0") if has_drbd9() else ("v08",)
        run("drbdmeta", "--force", *version[1:], "9", version[0], host.loops[0], "internal",
            "set-gi", "1234567812345678:0:2345678123456782:3456781234567834:1:1")
        peer("up")
        give_name(other)
        host.restart()
        host.until("role", "Secondary")
        host.call("<connect/>")
        eventually(lambda: host.condition("volume-refused"), "the refusal")
        assert f"{name} is not the disk" in host.call(DISCARD)
        give_name(own)
        assert host.call(DISCARD) == ""
        peer("adjust")
        host.reaches({"disk0": "UpToDate", "peer-disk0": "UpToDate"})
    name.unlink()
    assert checksum(other) == before


@pytest.mark.release
def test_a_connected_primary_of_drbd_9_attaches_as_a_secondary(host, peer):
    if not has_drbd9():
        pytest.skip("the kernel has no DRBD 9")
    disk = host.disk("disk", SIZE)
    host.make(described(disk, volume=file_system()))
    host.save()
    peer("up")
    host.until("volume/peer/disk-state", "UpToDate")
    assert "one node at a time" in host.set(
        change(volume(0, f"<disk>{host.disk('new', SIZE)}</disk>")))
    run("drbdsetup", "detach", "0")
    host.until("volume/disk-state", "Diskless")
    before = checksum(disk)
    for operation in ("<attach/>", OVERWRITE):
        assert "Call the action secondary first" in host.call(operation, "r0", 0)
    assert checksum(disk) == before
    name = pathlib.Path("/dev/renamed")
    name.symlink_to(disk)
    assert host.set(change(volume(0, f"<disk>{name}</disk>"))) == ""
    assert "when this node is secondary" in host.alarm("volume-diskless")
    remains(lambda: host.has({"disk0": "Diskless"}), "the disk stays detached", 2)
    host.save("later")
    assert host.call("<secondary/>") == ""
    host.reaches({"disk0": "UpToDate"})
    assert host.call("<primary/>") == "" and host.files() == ["later", "note"]
    name.unlink()
