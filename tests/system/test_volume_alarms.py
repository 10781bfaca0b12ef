"""Alarms of a volume that does not serve as it should, and their ends. The peer is away."""

import os

import pytest

from volume_host import fixture_host, fixture_router  # noqa: F401 (fixtures)
from volume_host import (FOLLOWS, FORCE, SIZE, WEB, alone, change, eventually, file_system, net,
                         remains, volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

FAIL_OVER = "<fail-over><hold-time>600</hold-time>%s</fail-over>"
BEHIND = "<confirm>peer-is-behind</confirm>"


def follow(host, router):
    assert host.set(router) == ""
    eventually(lambda: host.of_instance("state") == "master", "the address")
    assert host.set(change(FOLLOWS)) == ""


def test_a_busy_volume_that_cannot_follow_its_address_is_critical(router, host):
    host.serve_ready()
    follow(host, router)
    pid = host.hold()
    assert host.order(FAIL_OVER % BEHIND) == ""
    text = host.alarm("volume-wrong-role")
    assert text.startswith("critical") and "sleep" in text and str(pid) in text, text
    assert host.status() == 2 and host.files() == ["note"]
    host.release()
    host.reaches({"role": "Secondary"})
    host.no_alarm("volume-wrong-role")
    eventually(lambda: host.get("fault") == [], "the end of the command that has demoted it")


def test_a_master_without_current_data_is_critical(router, host):
    assert host.set(alone(host.disk("disk", SIZE))) == ""
    assert host.call("<create-metadata/>", "r0", 0) == ""
    follow(host, router)
    assert host.alarm("volume-wrong-role").startswith("critical")
    eventually(lambda: host.of_instance("effective-priority") == "1", "the lowest priority")
    assert host.has({"role": "Secondary"})
    assert host.call(FORCE) == ""
    host.no_alarm("volume-wrong-role")
    eventually(lambda: host.of_instance("effective-priority") == "100", "the usual priority")


def test_the_address_is_not_given_to_a_peer_that_is_away(router, host):
    host.serve()
    follow(host, router)
    host.until("role", "Primary")
    lower, higher = (f"<override-priority><priority>{priority}</priority></override-priority>"
                     for priority in (50, 150))
    for operation in (FAIL_OVER % "", lower):
        refusal = host.order(operation)
        assert "peer-is-behind" in refusal, refusal
    assert host.order(higher) == ""
    remains(lambda: host.has({"role": "Primary"}), "the node is primary", 1)


@pytest.mark.parametrize("point", [WEB, f"{WEB}/"], ids=["plain", "with a slash"])
def test_a_file_system_that_is_nearly_full_is_an_alarm(host, point):
    host.make(alone(host.disk("disk", SIZE), volume=file_system(point)))
    room = os.statvfs(WEB)
    with open(f"{WEB}/filler", "wb") as file:
        os.posix_fallocate(file.fileno(), 0, room.f_bavail * room.f_frsize * 97 // 100)
    assert WEB in host.alarm("volume-nearly-full", 25)
    if point == WEB:
        assert host.set(change(volume(0, file_system(
            more="<full-threshold>100</full-threshold>")))) == ""
    else:
        assert host.call("<secondary/>") == ""
    host.no_alarm("volume-nearly-full", 25)


def test_a_stored_setting_that_drbd_refuses_is_an_alarm(host):
    """As after a boot into a kernel that lacks an algorithm."""
    disk = host.serve()
    host.power_off()
    host.begin_with(alone(disk, net="<csums-alg>sha-1</csums-alg>"))
    assert "r0" in host.alarm("volume-not-as-configured")
    assert host.status() != 0
    assert host.set(net("<csums-alg>crc32c</csums-alg>")) == ""
    assert "csums-alg" in host.settings()
    host.no_alarm("volume-not-as-configured")


def test_a_file_system_that_became_read_only_is_an_alarm(host):
    host.serve_ready()
    host.run("mount", "-o", "remount,ro", WEB)
    assert "read-only" in host.alarm("volume-not-mounted") and host.status() != 0
    assert host.call("<primary/>") == "" and host.save("later")
    host.no_alarm("volume-not-mounted")


def test_a_primary_serves_on_while_its_new_instance_elects_a_master(router, host):
    host.serve_ready()
    assert host.set(router + change(FOLLOWS)) == ""
    eventually(lambda: host.of_instance("state") == "master", "the address")
    assert "from Primary to Secondary" not in host.log() and host.files() == ["note"]
