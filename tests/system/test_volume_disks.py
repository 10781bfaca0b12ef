"""Disks below volumes: what is on them is kept unless an operator gives it up. The peer is away."""

import pathlib
import random
import re
import shutil
import struct

import pytest

from volume import MEGABYTE, REMOVAL, confirmed, run, volumes
from volume_host import fixture_host  # noqa: F401 (a fixture)
from volume_host import (BASE, DEVICE, FORCE, KEEP, OVERWRITE, SIZE, WEB, WWW, alone, change,
                         checksum, file_system, further_volume, meta_disk, put, remains, signature,
                         volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

CREATE = "<create-metadata/>"
NOISE = random.Random(1).randbytes(MEGABYTE)
PARTITIONS = struct.pack("<446xB3xB3xII48xH", 0, 0x83, 2048, 4096, 0xaa55)


def make_ambivalent(disk):
    """ext4 with the signature of a swap area in it."""
    run("mkfs.ext4", "-q", disk)
    put(disk, 4086, b"SWAP-SPACE")


# How to fill a whole disk, and the word that a refusal has for it.
CONTENTS = {
    "ext4": (lambda disk: run("mkfs.ext4", "-q", disk), "ext4"),
    "swap": (lambda disk: run("mkswap", disk), "swap"),
    "partition table": (lambda disk: put(disk, 0, PARTITIONS), "dos"),
    "two signatures": (make_ambivalent, "ext4"),
    "no signature": (lambda disk: put(disk, 0, NOISE), ""),
    "data at the end": (lambda disk: put(disk, -MEGABYTE, NOISE), ""),
}


def fill(disk, content):
    put(disk, 0, bytes(SIZE * MEGABYTE))
    CONTENTS[content][0](disk)
    return checksum(disk)


def external(host, more=""):
    """Commit r0 with a disk for its metadata; both disks."""
    disk, meta = host.disk("disk", SIZE), host.disk("meta", SIZE)
    assert host.set(alone(disk, volume=meta_disk(meta) + more)) == ""
    return disk, meta


# Making metadata.

@pytest.mark.parametrize("place", ["internal", "data disk", "meta-disk"])
def test_metadata_are_refused_for_a_disk_that_holds_anything(host, place):
    if place == "internal":
        assert host.set(alone(disk := host.disk("disk", SIZE))) == ""
    else:
        disk = external(host)[place == "meta-disk"]
    for content, (_, word) in CONTENTS.items():
        before = fill(disk, content)
        refusal = host.call(CREATE, "r0", 0)
        assert disk in refusal and word in refusal, (content, refusal)
        if place != "data disk":
            assert disk in host.call(KEEP, "r0", 0), f"{content} leaves no room for metadata"
        assert checksum(disk) == before, content
        assert host.has({"disk0": "Diskless"})


@pytest.mark.parametrize("content", ["two signatures", "no signature"])
def test_an_overwritten_disk_gets_a_new_file_system(host, content):
    fill(disk := host.disk("disk", SIZE), content)
    assert host.set(alone(disk, volume=file_system())) == ""
    assert host.call(OVERWRITE, "r0", 0) == ""
    assert host.has({"disk0": "Inconsistent"})
    assert host.call(FORCE) == ""
    assert host.files() == []


def test_the_options_of_a_disk_are_in_force_once_it_has_metadata(host):
    more = "<disk-options><al-extents>100</al-extents></disk-options>"
    assert host.set(alone(host.disk("disk", SIZE), more=more, rate=12345)) == ""
    assert host.call(CREATE, "r0", 0) == ""
    assert re.search(r"al-extents\s+100;", host.settings())
    assert re.search(r"resync-rate\s+12345k;", host.settings())


def test_overwriting_a_meta_disk_keeps_the_data(host):
    disk, meta = external(host, file_system())
    host.format(disk)
    run("mkswap", meta)
    before = checksum(disk)
    refusal = host.call(CREATE, "r0", 0)
    assert meta in refusal and "swap" in refusal, refusal
    assert host.call(OVERWRITE, "r0", 0) == ""
    assert checksum(disk) == before and "swap" not in signature(meta)
    assert host.call(FORCE) == ""
    assert host.files() == ["note"]


def test_overwriting_a_data_disk_erases_it(host):
    disk, _ = external(host, file_system())
    host.format(disk)
    assert disk in host.call(CREATE, "r0", 0)
    assert host.call(OVERWRITE, "r0", 0) == ""
    assert host.call(FORCE) == ""
    assert host.files() == []


@pytest.mark.parametrize("which", ["data disk", "meta-disk"])
def test_a_disk_in_use_is_refused_with_any_confirmation(host, which):
    disk = external(host)[which == "meta-disk"]
    host.format(disk)
    run("mount", "-o", "ro", disk, BASE / "by-hand")
    try:
        before = checksum(disk)
        for operation in (CREATE, KEEP, OVERWRITE):
            refusal = host.call(operation, "r0", 0)
            assert disk in refusal and f"{BASE}/by-hand" in refusal, refusal
        assert checksum(disk) == before
    finally:
        run("umount", BASE / "by-hand")


def test_the_disk_of_another_resource_is_refused_under_a_second_name(host):
    link = pathlib.Path("/dev/second-name")
    link.symlink_to(host.serve())
    try:
        if host.set(alone(link, "r1", 1)) == "":
            assert host.call(OVERWRITE, "r1", 0) != ""
    finally:
        link.unlink()
    assert host.call("<secondary/>") == "" and host.call("<primary/>") == ""
    assert host.files() == ["note"]


def test_the_metadata_of_a_resource_that_is_down_are_kept(host):
    disk = host.serve()
    assert host.call("<secondary/>") == "" and host.call("<down/>") == ""
    before = checksum(disk)
    assert disk in host.call(CREATE, "r0", 0)
    assert checksum(disk) == before


def test_volumes_share_a_meta_disk(host):
    """The metadata of the second volume are made, even by force, beside those of the first."""
    meta = host.disk("meta", 256)
    slots = [f"{meta_disk(meta)}<meta-disk-index>{index}</meta-disk-index>" for index in (0, 1)]
    host.make(alone(host.disk("disk", SIZE), volume=slots[0] + file_system()))
    host.save()
    assert host.call("<secondary/>") == ""
    host.format(second := host.disk("second", SIZE))
    assert host.set(change(further_volume(1, second, slots[1]))) == ""
    assert second in host.call(CREATE, "r0", 1)
    assert host.call(OVERWRITE, "r0", 1) == ""
    assert host.call("<down/>") == "" and host.call("<up/>") == ""
    host.reaches({"disk0": "UpToDate", "disk1": "Inconsistent"})
    assert host.call(FORCE) == ""
    assert host.files() == ["note"]


# Taking existing data in.

@pytest.mark.parametrize("kind, megabytes, command", [
    ("ext4", 16, ("mkfs.ext4", "-q", "DISK", "12M")),
    ("xfs", 320, ("mkfs.xfs", "-q", "-K", "-d", "size=310m", "DISK"))],
    ids=["ext4", "xfs"])
def test_a_file_system_is_taken_in_with_internal_metadata(host, kind, megabytes, command):
    host.format(disk := host.disk("disk", megabytes), *command)
    before = checksum(disk, 12)
    assert host.set(alone(disk, volume=file_system(kind=kind))) == ""
    assert "keep-data" in host.call(CREATE, "r0", 0)
    assert host.call(KEEP, "r0", 0) == ""
    assert host.has({"disk0": "UpToDate"}) and checksum(disk, 12) == before
    assert host.call("<primary/>") == ""
    assert host.files() == ["note"]


def test_a_physical_volume_is_taken_in_if_it_leaves_room(host):
    full, disk = host.disk("full", 16), host.disk("disk", 16)
    run("pvcreate", "-y", full)
    run("pvcreate", "-y", "--setphysicalvolumesize", "12m", disk)
    before = checksum(full), checksum(disk, 12)
    assert host.set(alone(disk)) == "" and host.set(alone(full, "r1", 1)) == ""
    assert full in host.call(KEEP, "r1", 0)
    assert host.call(KEEP, "r0", 0) == ""
    assert host.call("<primary/>") == ""
    assert (checksum(full), checksum(DEVICE, 12)) == before


def test_a_file_system_that_leaves_too_little_room_is_not_taken_in(host):
    """The metadata of this disk take 40 KiB."""
    disk = host.disk("disk", SIZE)
    host.format(disk, "mkfs.ext4", "-q", "DISK", f"{SIZE * 1024 - 32}k")
    before = checksum(disk)
    assert host.set(alone(disk)) == ""
    assert disk in host.call(KEEP, "r0", 0)
    assert checksum(disk) == before


@pytest.mark.parametrize("content", ["partition table", "data at the end"])
def test_anything_is_taken_in_with_external_metadata(host, content):
    """And no file system is made over it, even where it begins with zeroes."""
    disk, _ = external(host, file_system())
    before = fill(disk, content)
    assert host.call(KEEP, "r0", 0) == ""
    assert host.has({"disk0": "UpToDate"})
    host.call("<primary/>")  # the action may report a failed mount
    assert checksum(disk) == before


# A data disk that its external metadata were not made for.

@pytest.fixture(name="disk")
def fixture_disk(host):
    """The data disk of r0, which is secondary, has external metadata and holds a file."""
    disk, meta = host.disk("disk", SIZE), host.disk("meta", SIZE)
    host.make(alone(disk, volume=meta_disk(meta) + file_system()))
    host.save()
    assert host.call("<secondary/>") == ""
    return disk


def replace_by_commit(host, _disk, name):
    new = host.disk(name, SIZE)
    assert host.set(change(volume(0, f"<disk>{new}</disk>"))) == ""
    return new


def replace_while_down(host, disk, name):
    assert host.call("<down/>") == ""
    host.exchange(disk, name)
    assert f"{disk} is not attached" in host.call("<up/>")
    return disk


def replace_while_off(host, disk, name):
    host.power_off()
    host.exchange(disk, name)
    host.start()
    return disk


@pytest.mark.parametrize("replace", [replace_by_commit, replace_while_down, replace_while_off])
def test_an_empty_disk_does_not_pass_for_the_one_that_it_replaces(host, disk, replace):
    new = replace(host, disk, "new")
    empty = checksum(new)
    assert new in host.alarm("volume-diskless")
    for operation, number in (("<attach/>", 0), ("<primary/>", None), (FORCE, None)):
        assert host.call(operation, "r0", number) != "", operation
    assert host.is_usable() and host.restart()
    host.until("volume/disk-state", "Diskless")
    assert host.has({"disk0": "Diskless", "role": "Secondary"}) and checksum(new) == empty
    assert host.call(CREATE, "r0", 0) == ""
    assert host.has({"disk0": "Inconsistent"})
    host.no_alarm("volume-diskless")


def test_a_disk_with_other_data_does_not_pass_either(host, disk):
    host.format(other := host.disk("other", SIZE))
    before = checksum(other)
    assert host.set(change(volume(0, f"<disk>{other}</disk>"))) == ""
    assert host.call("<primary/>") != ""
    assert other in host.call(CREATE, "r0", 0)
    assert host.has({"disk0": "Diskless"}) and checksum(other) == before
    assert host.set(change(volume(0, f"<disk>{disk}</disk>"))) == ""
    host.reaches({"disk0": "UpToDate"})
    assert host.call(FORCE) == ""
    assert host.files() == ["note"]


def test_a_true_copy_is_attached_on_an_operators_word(host, disk):
    checksum(disk)  # flushes it
    shutil.copy(host.disks / "disk", host.disks / "copy")
    replace_by_commit(host, disk, "copy")
    assert host.has({"disk0": "Diskless"})
    assert "same-data" in host.call("<attach/>", "r0", 0)
    assert host.call(confirmed("attach", "same-data"), "r0", 0) == ""
    assert host.has({"disk0": "UpToDate"})
    host.power_off()
    host.start()
    host.reaches({"disk0": "UpToDate"})
    host.until("volume/disk-state", "UpToDate")
    assert host.call("<primary/>") == ""
    assert host.files() == ["note"]


def test_a_disk_that_was_always_empty_is_attached_again(host):
    disk, meta = host.disk("disk", SIZE), host.disk("meta", SIZE)
    host.make(alone(disk, volume=meta_disk(meta)))
    host.power_off()
    host.start()
    host.reaches({"disk0": "UpToDate"})


# Disks that change their names, and metadata of another version.

@pytest.mark.parametrize("known_by", ["serial number", "metadata"])
def test_disks_that_swap_their_names_are_not_attached(host, known_by):
    first, second = host.serve(), host.disk("other", SIZE)
    host.make(alone(second, "r1", 1), "r1")
    host.stop()
    if known_by == "serial number":  # as with an earlier release, no UUID is stored
        (host.daemon.state / "volume-disks").unlink()
        host.start()
        host.until("role", "Primary", "r1")
        host.stop()
    host.power_off()
    names = ["other", "disk"]
    host.exchange(first, "spare")
    host.exchange(second, "spare")
    if known_by == "metadata":  # the name of a loop device's file stands for a serial number
        for old, new in (("disk", "moving"), ("other", "disk"), ("moving", "other")):
            (host.disks / old).rename(host.disks / new)
        names.reverse()
    for device, name in zip((first, second), names):
        host.exchange(device, name)
    host.start()
    host.alarm("volume-diskless", 60)
    assert host.has({"disk0": "Diskless"}) and host.has({"disk0": "Diskless"}, "r1")
    before = checksum(first), checksum(second)
    operations = ["<attach/>", CREATE, KEEP, OVERWRITE, "<convert-metadata/>"]
    if known_by == "metadata":
        operations.insert(0, confirmed("attach", "same-data"))
    for operation in operations:
        assert f"{first} belongs to the volume r1/0" in host.call(operation, "r0", 0)
    assert f"{second} belongs to the volume r0/0" in host.call(OVERWRITE, "r1", 0)
    assert (checksum(first), checksum(second)) == before
    assert host.set(volumes("".join(
        f"<resource><name>{name}</name>{volume(0, f'<disk>{device}</disk>')}</resource>"
        for name, device in (("r0", second), ("r1", first))))) == ""
    if known_by == "metadata":  # the serial numbers contradict them now
        for name in ("r0", "r1"):
            assert host.call(confirmed("attach", "same-data"), name, 0) == ""
    assert host.call(FORCE) == "" and host.files() == ["note"]
    host.no_alarm("volume-diskless")


@pytest.mark.parametrize("place", ["internal", "external"])
def test_swapped_disks_that_were_never_synchronised_are_kept(host, place):
    first, second = host.disk("disk", SIZE), host.disk("other", SIZE)
    meta = meta_disk(host.disk("meta", SIZE)) if place == "external" else ""
    for name, resource in (("r0", alone(first, volume=meta)), ("r1", alone(second, "r1", 1))):
        assert host.set(resource) == "" and host.call(CREATE, name, 0) == ""
    assert host.call("<down/>", "r0") == "" and host.call("<down/>", "r1") == ""
    contents = [pathlib.Path(device).read_bytes() for device in (first, second)]
    put(first, 0, contents[1])
    put(second, 0, contents[0])
    refusal = f"{first} belongs to the volume r1/0"
    assert refusal in host.call(OVERWRITE, "r0", 0)
    if place == "internal":
        assert refusal in host.call("<up/>", "r0")
        assert host.has({"disk0": "Diskless"})


def test_metadata_of_drbd_9_are_named_and_kept(host, disk):
    """As after a boot into a kernel for which DRBD 9 was not built."""
    meta = host.loops[-1]
    host.power_off()
    run("drbdmeta", "--force", "0", "v09", meta, "flex-external", "create-md", "1")
    before = checksum(disk), checksum(meta)
    host.start()
    assert "those of DRBD 9" in host.alarm("volume-diskless", 60)
    for operation in (CREATE, KEEP, "<convert-metadata/>"):
        assert "those of DRBD 9" in host.call(operation, "r0", 0)
    assert (checksum(disk), checksum(meta)) == before
    assert host.call(OVERWRITE, "r0", 0) == "" and host.has({"disk0": "Inconsistent"})


# A file system is made once.

@pytest.mark.parametrize("between", ["a boot", "a removal"])
def test_zeroes_on_a_used_volume_get_no_new_file_system(host, between):
    """The file system's first blocks are lost, and fsck could still save the rest."""
    disk = host.serve()
    run("umount", WEB)
    put(DEVICE, 0, bytes(MEGABYTE))
    before = checksum(DEVICE, SIZE - 1)
    assert host.call("<secondary/>") == ""
    if between == "a boot":
        host.power_off()
        host.start()
    else:
        assert host.set(REMOVAL) == "" and host.set(alone(disk, volume=file_system())) == ""
    host.until("volume/disk-state", "UpToDate")
    assert host.call(FORCE) != ""
    assert checksum(disk, SIZE - 1) == before and not host.mounts()


def test_no_file_system_is_made_over_data_that_begin_with_zeroes(host):
    host.make(alone(host.disk("disk", SIZE)))
    put(DEVICE, 3 * MEGABYTE, NOISE)
    before = checksum(DEVICE)
    assert host.set(change(volume(0, file_system()))) == ""
    host.alarm("volume-not-mounted")
    assert checksum(DEVICE) == before


def test_a_volume_that_is_made_anew_gets_a_new_file_system(host):
    host.serve()
    assert host.call("<secondary/>") == "" and host.call("<down/>") == ""
    assert host.call(OVERWRITE, "r0", 0) == "" and host.call("<up/>") == ""
    assert host.call(FORCE) == ""
    assert host.files() == []


# Resources with several volumes.

def test_metadata_are_made_for_each_volume_on_its_own(host):
    first, second = host.disk("first", SIZE), host.disk("second", SIZE)
    host.format(second)
    before = checksum(second)
    assert host.set(alone(first, more=further_volume(1, second))) == ""
    assert host.call(OVERWRITE, "r0", 0) == ""
    assert host.has({"disk0": "Inconsistent", "disk1": "Diskless"})
    assert checksum(second) == before
    assert host.call(OVERWRITE, "r0", 1) == ""
    assert host.has({"disk0": "Inconsistent", "disk1": "Inconsistent"})
    assert host.get("fault") == []


def test_the_second_volume_can_be_the_first_to_get_metadata(host):
    assert host.set(alone(host.disk("first", SIZE),
                          more=further_volume(1, host.disk("second", SIZE)))) == ""
    assert host.call(CREATE, "r0", 1) == ""
    assert host.has({"disk0": "Diskless", "disk1": "Inconsistent"})


def test_a_volume_is_added_to_a_primary(host):
    host.serve()
    assert host.set(change(further_volume(1, host.disk("second", SIZE), file_system(WWW)))) == ""
    assert host.call(CREATE, "r0", 1) == ""
    assert "r0/1" in host.call("<primary/>")
    remains(lambda: host.files() == ["note"], "the first volume is in use", 1)
    assert host.call(FORCE) == ""
    assert host.has({"disk0": "UpToDate", "disk1": "UpToDate", "role": "Primary"})
    assert host.files() == ["note"] and host.files(WWW) == []


def test_a_disk_that_grows_while_its_resource_is_down_keeps_its_metadata(host):
    host.serve()
    assert host.call("<secondary/>") == "" and host.call("<down/>") == ""
    host.grow("disk", 2 * SIZE)
    assert host.call("<up/>") == "" and host.call("<primary/>") == ""
    assert host.files() == ["note"]
