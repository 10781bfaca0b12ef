"""Trials and rollbacks of volumes go back without a refusal, and cost no data. The peer is away."""

import pytest

from volume import REMOVAL
from volume_host import fixture_host  # noqa: F401 (a fixture)
from volume_host import (FORCE, SIZE, WEB, WWW, alone, change, eventually, file_system,
                         further_volume, service, volume)

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

HISTORY = "urn:noria:yang:noria-history"
LONG = 600  # seconds of a trial that is cancelled


def try_resource(host, seconds=LONG, more=""):
    """A new resource is on trial, is primary and has a file; its configuration."""
    content = alone(host.disk("disk", SIZE), volume=file_system(), more=more)
    assert host.set(content, seconds) == ""
    assert host.call("<create-metadata/>", "r0", 0) == "" and host.call(FORCE) == ""
    host.save()
    return content


def let_expire(host):
    """Shorten the trial to a second, and wait until its configuration is gone."""
    before = host.configuration()
    assert host.ask("<commit><confirmed/><confirm-timeout>1</confirm-timeout><persist>trial"
                    "</persist><persist-id>trial</persist-id></commit>") == ""
    eventually(lambda: host.configuration() != before, "the trial to end")


def cancel(host):
    assert host.cancel() == ""


def crash(host):
    host.kill()
    host.start()


def has_kept_its_data(host, content):
    """Whether r0 has its file when it is configured again."""
    assert host.set(content) == "" and host.call(FORCE) == ""
    return host.files() == ["note"]


@pytest.mark.parametrize("end", [cancel, let_expire, crash])
def test_a_new_resource_that_was_made_primary_is_taken_down(host, end):
    content = try_resource(host, more=service("db"))
    assert host.pid_of("db")
    end(host)
    seconds = 0 if end is cancel else 30
    eventually(lambda: host.drbd() == {}, "the resource to be down", seconds)
    eventually(lambda: host.configuration() == "", "the earlier configuration", seconds)
    assert not host.mounts()
    assert host.calls() == ["db start mounted", "db stop mounted"]
    eventually(lambda: host.active() == {}, "the alarms to end", seconds)
    assert has_kept_its_data(host, content)


@pytest.mark.parametrize("end", ["cancel", "expiry"])
def test_a_busy_resource_stays_up_until_it_is_free(host, end):
    content = try_resource(host)
    pid = host.hold()
    if end == "cancel":
        assert str(pid) in host.cancel() and host.tag == "rollback-failed"
    else:
        let_expire(host)
    assert host.configuration() == ""
    assert "r0" in host.alarm("rollback-failed")
    assert host.files() == ["note"] and host.status() != 0
    assert host.set(alone(host.disk("other", SIZE), "r1", 1)) == "", "the node is not stuck"
    if end == "expiry":
        host.restart()
    assert "rollback-failed" in host.active() and host.files() == ["note"]
    host.release()
    eventually(lambda: host.drbd() == {}, "the resource to be down")
    host.no_alarm("rollback-failed")
    assert has_kept_its_data(host, content)


def test_a_busy_resource_that_is_configured_again_goes_on(host):
    content = try_resource(host)
    host.hold()
    assert host.cancel() != ""
    assert host.set(content) == ""
    host.no_alarm("rollback-failed")
    assert host.has({"role": "Primary"}) and host.files() == ["note"]


@pytest.mark.parametrize("busy", [False, True], ids=["free", "busy"])
def test_a_volume_that_was_added_to_a_primary_goes_and_keeps_its_data(host, busy):
    host.serve_ready()
    added = change(further_volume(1, host.disk("second", SIZE), file_system(WWW)))
    assert host.set(added, LONG) == ""
    assert host.call("<create-metadata/>", "r0", 1) == "" and host.call(FORCE) == ""
    host.save("second", WWW)
    if busy:
        host.hold(WWW)
        assert host.cancel() != "" and host.tag == "rollback-failed"
        assert host.has({"disk0": "UpToDate", "disk1": "UpToDate"})
        assert host.files(WWW) == ["second"]
        host.release()
        eventually(lambda: "disk1" not in host.drbd(), "the volume to go")
    else:
        assert host.cancel() == ""
    assert "disk1" not in host.drbd() and WWW not in host.configuration()
    eventually(lambda: list(host.mounts()) == [WEB], "the first volume to serve", 5)
    assert host.has({"role": "Primary", "disk0": "UpToDate"}) and host.files() == ["note"]
    host.no_alarm("rollback-failed")
    assert host.set(added) == "" and host.call(FORCE) == ""
    assert host.files(WWW) == ["second"]


@pytest.mark.parametrize("end", [cancel, crash])
def test_a_mount_point_moves_back(host, end):
    host.serve_ready()
    assert host.set(change(volume(0, file_system(WWW))), LONG) == ""
    host.save("later", WWW)
    end(host)
    eventually(lambda: list(host.mounts()) == [WEB], "the mount", 0 if end is cancel else 30)
    assert host.files() == ["later", "note"]


def test_a_busy_mount_point_moves_back_when_it_is_free(host):
    host.serve_ready()
    assert host.set(change(volume(0, file_system(WWW))), LONG) == ""
    pid = host.hold(WWW)
    assert str(pid) in host.cancel() and host.tag == "rollback-failed"
    assert WWW not in host.configuration()
    host.alarm("rollback-failed")
    host.release()
    eventually(lambda: list(host.mounts()) == [WEB], "the mount to move")
    host.no_alarm("rollback-failed")
    assert host.files() == ["note"]


def test_a_minor_goes_back_though_the_resource_has_become_primary(host):
    host.serve_ready()
    assert host.call("<secondary/>") == ""
    assert host.set(change(volume(0, "<minor>9</minor>")), LONG) == ""
    assert host.call("<primary/>") == ""
    assert host.cancel() == ""
    assert host.has({"minor0": "0", "disk0": "UpToDate"})
    assert host.call("<primary/>") == "" and host.files() == ["note"]


def test_a_service_on_trial_is_stopped(host):
    host.serve_ready(service("db"))
    pid = host.pid_of("db")
    assert host.set(change(service("web")), LONG) == ""
    assert host.pid_of("web")
    assert host.cancel() == ""
    assert not host.pid_of("web") and host.pid_of("db") == pid


def test_a_resource_that_was_removed_on_trial_comes_back(host):
    host.serve_ready()
    assert host.call("<secondary/>") == ""
    assert host.set(REMOVAL, LONG) == "" and host.drbd() == {}
    assert host.cancel() == ""
    assert host.has({"disk0": "UpToDate"})
    assert host.call("<primary/>") == "" and host.files() == ["note"]


@pytest.mark.parametrize("at_once", [True, False], ids=["at once", "by the candidate"])
def test_a_rollback_to_an_earlier_revision_takes_a_primary_down(host, at_once):
    assert host.set(alone(host.disk("other", SIZE), "r1", 1)) == ""
    revisions = host.read_state(f'<history xmlns="{HISTORY}"/>').findall("history/revision/number")
    number = max(int(revision.text) for revision in revisions)
    disk = host.serve_ready()
    rollback = f'<rollback xmlns="{HISTORY}"><number>{number}</number>%s</rollback>'
    assert host.ask(*([rollback % "<commit/>"] if at_once else [rollback % "", "<commit/>"])) == ""
    assert host.drbd() == {} and not host.mounts() and host.drbd("r1")
    assert has_kept_its_data(host, alone(disk, volume=file_system()))
