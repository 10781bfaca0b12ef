"""Commits of volumes: after 'ok' the kernel holds the configuration, after an error what it held.

The peer is away.
"""

import os
import pathlib
import re
import signal
import subprocess
import threading

import pytest

from cli import noria
from netconf import item, items
from volume import REMOVAL, run
from volume_host import fixture_host  # noqa: F401 (a fixture)
from volume_host import (BASE, DEVICE, FORCE, OWN, REMOVE, SIZE, WEB, WWW, alone, change,
                         eventually, file_system, further_volume, meta_disk, net, volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

LATER_FAILURE = items(item("a", "<apply>fail</apply>"))  # the null backend is the last to apply


def fails_harmlessly(host, content):
    """The message of a commit that has to fail and to change nothing."""
    before = host.held(), host.configuration()
    message = host.set(content)
    assert message != "" and host.tag != "rollback-failed", (content, message)
    assert (host.held(), host.configuration()) == before, message
    return message


def with_null_backend(host):
    host.daemon.null = True
    host.restart()


def secret(text):
    return f"<cram-hmac-alg>sha256</cram-hmac-alg><shared-secret>{text}</shared-secret>"


# Below a resource in use.

def test_what_would_take_a_disk_from_a_primary_is_refused(host):
    host.make(alone(host.disk("disk", SIZE), volume=file_system(),
                    more=further_volume(1, host.disk("second", SIZE))))
    host.save()
    spare = host.disk("spare", SIZE)
    for content in (volume(0, "<minor>9</minor>"), volume(1, "<minor>9</minor>"),
                    volume(0, f"<disk>{spare}</disk>"), volume(0, meta_disk(spare)),
                    volume(0, f"<on-node><name>{OWN}</name><disk>{spare}</disk></on-node>"),
                    f"<volume {REMOVE}><number>0</number></volume>",
                    f"<volume {REMOVE}><number>1</number></volume>",
                    "<enabled>false</enabled>"):
        assert "r0" in fails_harmlessly(host, change(content))
        assert host.has({"disk0": "UpToDate", "disk1": "UpToDate"}), content
    assert host.save("later") and host.files() == ["later", "note"]
    assert host.is_usable() and host.get("fault") == [] and host.active() == {}


def test_the_minor_of_a_secondary_is_changed(host):
    host.serve_ready()
    assert host.call("<secondary/>") == ""
    assert host.set(change(volume(0, "<minor>9</minor>"))) == ""
    assert host.has({"minor0": "9", "disk0": "UpToDate"})
    assert host.call("<primary/>") == ""
    assert host.files() == ["note"]


def test_a_volume_of_a_secondary_is_removed_and_keeps_its_data(host):
    second = further_volume(1, host.disk("second", SIZE), file_system(WWW))
    host.serve(second)
    host.save("second", WWW)
    assert host.call("<secondary/>") == ""
    assert host.set(change(f"<volume {REMOVE}><number>1</number></volume>")) == ""
    assert "disk1" not in host.drbd()
    assert host.set(change(second)) == "" and host.call(FORCE) == ""
    assert host.files(WWW) == ["second"]


def test_a_failed_change_of_disk_gives_a_secondary_its_disk_back(host):
    """The agent does not take its own detach for the loss of a disk."""
    host.serve_ready()
    assert host.call("<secondary/>") == ""
    assert "/dev/missing" in fails_harmlessly(host, change(volume(0, "<disk>/dev/missing</disk>")))
    assert host.call("<primary/>") == ""
    assert host.files() == ["note"] and host.active() == {}


# Values that DRBD cannot take.

def test_an_algorithm_that_the_kernel_lacks_fails_the_commit(host):
    host.serve_ready()
    for leaf in ("cram-hmac-alg", "verify-alg", "csums-alg", "data-integrity-alg"):
        more = "<shared-secret>abc</shared-secret>" if leaf == "cram-hmac-alg" else ""
        message = fails_harmlessly(host, net(f"<{leaf}>sha-1</{leaf}>{more}"))
        assert "sha-1" in message or leaf in message, message
    assert host.is_usable() and host.get("fault") == []


def test_such_an_algorithm_fails_the_commit_of_a_new_resource(host):
    """Its disk has no metadata yet, which is no error."""
    fails_harmlessly(host, alone(host.disk("disk", SIZE), net="<csums-alg>sha-1</csums-alg>"))


def test_fencing_is_refused(host):
    assert host.set(alone(host.disk("disk", SIZE))) == ""
    for policy in ("resource-only", "resource-and-stonith"):
        assert "fencing" in fails_harmlessly(host, net(f"<fencing>{policy}</fencing>"))
    assert host.set(net("<fencing>dont-care</fencing>")) == ""


def test_a_secret_has_63_characters_at_most(host):
    host.serve_ready()
    message = fails_harmlessly(host, net(secret("s" * 64)))
    assert "63" in message and "s" * 63 not in message
    assert host.set(net(secret("s" * 63))) == ""
    assert f'"{"s" * 63}"' in host.settings()


def test_a_stored_secret_of_64_characters_is_cut(host):
    host.begin_with(alone(host.disk("disk", SIZE), net=secret("s" * 63 + "t")))
    host.until("role", "Secondary")
    assert host.call("<create-metadata/>", "r0", 0) == ""
    assert f'"{"s" * 63}"' in host.settings()
    assert host.is_usable()
    assert "63" in fails_harmlessly(host, net(secret("u" * 64)))


def test_stored_fencing_keeps_nothing_from_working(host):
    host.begin_with(alone(host.disk("disk", SIZE), net="<fencing>resource-only</fencing>"))
    host.until("role", "Secondary")
    assert host.call("<create-metadata/>", "r0", 0) == "" and host.call(FORCE) == ""
    assert host.is_usable()
    assert "fencing" in fails_harmlessly(host, net("<fencing>resource-and-stonith</fencing>"))
    assert host.set(net(f"<fencing {REMOVE}/>")) == ""
    assert "fencing" not in host.settings()


def test_suspended_writes_are_resumed(host):
    host.make(alone(host.disk("disk", SIZE)))
    run("drbdsetup", "suspend-io", "0")
    with subprocess.Popen(["dd", "if=/dev/zero", f"of={DEVICE}", "bs=4k", "count=1",
                           "oflag=direct", "status=none"]) as writer:
        try:
            host.alarm("volume-io-frozen")
            assert host.call("<resume-io/>") == ""
            assert writer.wait(10) == 0
        finally:
            run("drbdsetup", "resume-io", "0")
    host.no_alarm("volume-io-frozen")


@pytest.fixture(name="link")
def fixture_link():
    """Gives a disk another name below /dev."""
    made = []

    def link(disk, name):
        made.append(pathlib.Path(name))
        made[-1].parent.mkdir(parents=True, exist_ok=True)
        made[-1].symlink_to(disk)
        return name
    yield link
    for path in made:
        path.unlink()


def test_disks_have_the_names_that_udev_gives(host, link):
    disk = link(host.disk("disk", SIZE), "/dev/disk/by-path/pci-0000:00:1f.2-ata-1")
    meta = link(host.disk("meta", SIZE), "/dev/disk/by-id/usb-A+B=C@D-0:0")
    host.make(alone(disk, volume=meta_disk(meta)))
    assert host.has({"disk0": "UpToDate"})
    assert disk in host.settings() and meta in host.settings()


def test_the_path_of_a_disk_has_127_characters_at_most(host, link):
    disk = host.disk("disk", SIZE)
    longest, longer = (link(disk, "/dev/".ljust(length, "d")) for length in (127, 128))
    assert "127" in fails_harmlessly(host, alone(longer))
    assert "127" in fails_harmlessly(host, alone(host.disk("data", SIZE), volume=meta_disk(longer)))
    host.make(alone(longest))
    assert host.has({"disk0": "UpToDate"})


def test_a_node_is_named_like_a_word_of_drbd_conf(host):
    host.make(alone(host.disk("disk", SIZE)).replace(">away<", ">on<"))
    assert host.is_usable()


def test_a_resource_that_is_named_like_such_a_word_works_or_is_refused(host):
    """DRBD's tools print names without quotes, and take a number for a minor."""
    for minor, name in enumerate(("disk", "1", "common"), 5):
        if refusal := host.set(alone(host.disk(name, SIZE), name, minor)):
            assert name in refusal and "Parse error" not in refusal, refusal
            assert host.drbd(name) == {}
            continue
        assert host.call("<create-metadata/>", name, 0) == ""
        assert host.call(FORCE, name) == ""
        assert host.set(change("<net-options><ko-count>5</ko-count></net-options>", name)) == ""
        assert host.has({"role": "Primary", "disk0": "UpToDate"}, name)
        assert host.call("<secondary/>", name) == ""
    assert host.set(REMOVAL) == "" and host.settings() == ""


# The file system of a primary.

def test_a_new_mount_point_and_new_options_are_in_force_after_the_commit(host):
    host.serve_ready()
    assert host.set(change(volume(0, file_system(WWW)))) == ""
    assert list(host.mounts()) == [WWW] and host.files(WWW) == ["note"]
    assert host.set(change(volume(0, file_system(WWW, "<mount-options>noexec</mount-options>")))) \
        == ""
    assert "noexec" in host.mounts()[WWW]
    assert host.set(change(volume(0, file_system(WWW, f"<mount-options {REMOVE}/>")))) == ""
    assert "noexec" not in host.mounts()[WWW]
    assert host.call("<secondary/>") == "" and not host.mounts()


def test_two_volumes_swap_their_mount_points(host):
    host.serve(further_volume(1, host.disk("second", SIZE), file_system(WWW)))
    assert host.set(change(volume(0, file_system(WWW)) + volume(1, file_system(WEB)))) == ""
    assert host.files(WWW) == ["note"] and host.files(WEB) == []


def test_a_file_system_that_cannot_be_changed_stays_as_it_was(host):
    host.serve_ready()
    (BASE / "file").touch()
    for system in (file_system(f"{BASE}/file"), file_system(kind="xfs"),
                   file_system(WWW, "<mount-options>nosuch</mount-options>")):
        fails_harmlessly(host, change(volume(0, system)))
    pid = host.hold()
    assert str(pid) in fails_harmlessly(host, change(volume(0, file_system(WWW))))
    assert host.files() == ["note"] and host.is_usable()


def test_a_mount_moves_back_when_the_commit_fails_later(host):
    with_null_backend(host)
    host.serve_ready()
    fails_harmlessly(host, change(volume(0, file_system(WWW))) + LATER_FAILURE)
    assert host.files() == ["note"]


def test_secondary_unmounts_whatever_is_mounted(host):
    """A second mount, a folder that is bound elsewhere, and one that is configured no longer."""
    host.serve_ready()
    for name in ("with space", "bound"):
        (BASE / name).mkdir()
    run("mount", DEVICE, BASE / "with space")
    run("mount", "--bind", f"{WEB}/lost+found", BASE / "bound")
    assert host.set(change(volume(0, f"<file-system {REMOVE}/>"))) == ""
    assert host.call("<secondary/>") == ""
    assert not host.mounts() and host.has({"role": "Secondary"})


def test_a_mount_point_need_not_be_written_as_the_kernel_writes_it(host):
    pathlib.Path(WEB).mkdir()
    (BASE / "link").symlink_to("web")
    host.make(alone(host.disk("disk", SIZE), volume=file_system(f"{BASE}//link/")))
    assert host.get("volume/file-system/mounted") == ["true"]
    assert host.call("<primary/>") == ""
    assert host.text("/proc/mounts").count(DEVICE) == 1
    host.hold()
    assert host.set(change(volume(0, file_system(WEB)))) == "", "it is the same place"
    host.release()
    assert host.call("<secondary/>") == "" and not host.mounts()


# An undo that fails.

@pytest.mark.parametrize("failing", ["another backend", "another resource"])
def test_an_undo_that_fails_is_told(host, failing):
    """The node has lost the address that the resource would have to go back to."""
    def address(verb, number):
        run("ip", "address", verb, f"10.9.8.{number}/32", "dev", "lo", check=False)

    with_null_backend(host)
    address("add", 1)
    try:
        host.make(alone(host.disk("disk", SIZE)).replace("127.0.0.1", "10.9.8.1"))
        address("add", 2)
        address("del", 1)
        content = change(f"<node><name>{OWN}</name><address>10.9.8.2</address></node>")
        if failing == "another backend":
            content += LATER_FAILURE
        else:
            content = content.replace("</volumes>", re.sub(
                "^<volumes[^>]*>", "", alone("/dev/missing", "r9", 9)))
        message = host.set(content)
        assert "10.9.8.2" not in host.configuration()
        assert host.tag == "rollback-failed" and "r0" in message, message
        assert failing != "another backend" or "10.9.8.2" in host.settings()
        host.alarm("rollback-failed")
        assert host.status() != 0
        address("add", 1)
        eventually(lambda: "10.9.8.1" in host.settings(), "the former address")
        host.no_alarm("rollback-failed")
    finally:
        address("del", 1)
        address("del", 2)


# Answers and the agent's state.

def test_an_answer_comes_when_the_state_shows_its_result(host):
    """Though 'drbdsetup events2' is late each time."""
    host.serve_ready()
    watcher = int(run("pgrep", "-P", str(host.daemon.process.pid), "-f",
                      "events2 --statistics").split()[0])
    steps = (("<secondary/>", "role", ["Secondary"]), ("<primary/>", "role", ["Primary"]),
             ("<disconnect/>", "peer/connection-state", ["StandAlone"]),
             ("<secondary/>", "role", ["Secondary"]), ("<down/>", "role", []),
             ("<up/>", "volume/disk-state", ["UpToDate"]),
             (change(further_volume(1, host.disk("second", SIZE))), "volume/disk-state",
              ["UpToDate", "Diskless"]))
    for step, path, value in steps:
        os.kill(watcher, signal.SIGSTOP)
        late = threading.Timer(1, os.kill, (watcher, signal.SIGCONT))
        late.start()
        try:
            assert (host.set if step.startswith("<volumes") else host.call)(step) == "", step
            assert host.get(path) == value, step
        finally:
            late.join()


def test_the_command_says_why_a_disk_stays(host):
    disk = host.serve_ready()
    assert noria(host.daemon, "set", "volumes", "resource", "r0", "volume", "0", "disk",
                 "/dev/typo").status == 0
    answer = noria(host.daemon, "commit")
    assert answer.status == 1 and "no device /dev/typo" in answer.err and disk in answer.err


def test_a_mount_point_hides_nothing(host):
    host.serve_ready()
    other = host.disk("other", SIZE)
    for point, cause in (("/etc", "The system runs from /etc"), (f"{WEB}/", "both have"),
                         (f"{WEB}/docs", "lies on the resource r0"), ("/dev/shm", "tmpfs")):
        assert cause in host.set(alone(other, "r1", 1, volume=file_system(point)))


def test_a_resource_that_is_taken_over_needs_its_former_file_no_more(host):
    """The kernel calls drbdadm before each synchronisation, and drops the peer if that fails."""
    disk, file = host.disk("disk", SIZE), BASE / "by-hand.conf"
    file.write_text(f"resource r0 {{ device minor 0; disk {disk}; meta-disk internal; on {OWN} "
                    "{ address 127.0.0.1:7800; } on away { address 127.0.0.2:7800; } }\n")
    run("drbdadm", "-c", file, "create-md", "--force", "r0")
    run("drbdadm", "-c", file, "up", "r0")
    assert host.set(alone(disk)) == ""
    file.unlink()
    run("drbdadm", "before-resync-source", "minor-0")
