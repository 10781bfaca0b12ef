"""Alarms of thresholds that last for as long as their cause, and no longer."""

import re
import subprocess

import pytest

from daemon import free_port
from kit.metrics import METRICS, alarms, fetch, own, scrape, settings, threshold
from netconf import stays, wait_for
from volume import make_disk


def configure(session, content):
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling>{content}'
                "</metrics>")


def test_a_threshold_between_both_limits_keeps_its_alarm_at_a_restart(daemon, tmp_path):
    with daemon.session() as session:
        configure(session, own(tmp_path, room="31", cellar="31") + threshold(
            "<over>30</over><clear>25</clear>") + threshold(
            "<over>30</over><clear>25</clear><together-by>unit</together-by>").replace(
            "hot", "all"))
        wait_for(lambda: len(alarms(session)) == 3, "the alarms")
    for name in ("room", "cellar"):
        (tmp_path / name).write_text("28")
    daemon.stop()
    daemon.start()
    with daemon.session() as session:
        stays(lambda: not any(alarm[1] for alarm in alarms(session)), "the alarms last", 7)
        assert [len(alarm[3]) for alarm in alarms(session) if alarm[0] == ""] == [2]


@pytest.mark.parametrize("first, then", [("", "unit"), ("unit", "")])
def test_a_threshold_that_is_changed_leaves_no_alarm(session, tmp_path, first, then):
    """Each resource has an alarm of its own, or all have one together."""
    together = "<over>30</over><together-by>unit</together-by>"
    kinds = {"": threshold("<over>30</over>"), "unit": threshold(together)}
    configure(session, own(tmp_path, room="31") + kinds[first])
    wait_for(lambda: alarms(session), "the first alarm")
    before = alarms(session)[0][0]
    session.edit(f'<metrics xmlns="{METRICS}"><threshold nc:operation="replace">'
                 + kinds[then].removeprefix("<threshold>") + "</metrics>")
    session.commit()
    wait_for(lambda: {alarm[0]: alarm[1] for alarm in alarms(session)}
             == {before: True, {"": "room ", "room ": ""}[before]: False}, "the other alarm")
    (tmp_path / "room").write_text("20")
    wait_for(lambda: all(alarm[1] for alarm in alarms(session)), "both to be cleared")


def test_a_threshold_keeps_its_alarm_while_there_is_no_value(session, tmp_path):
    configure(session, own(tmp_path, room="31") + threshold("<over>30</over>"))
    wait_for(lambda: alarms(session), "the alarm")
    (tmp_path / "room").write_text("")
    stays(lambda: not alarms(session)[0][1], "the alarm lasts", 3)
    (tmp_path / "room").write_text("20")
    wait_for(lambda: alarms(session)[0][1], "the alarm to be cleared")


def test_a_threshold_tells_large_numbers_whole(session, tmp_path):
    configure(session, own(tmp_path, disk="1000000001") + threshold("<over>1000000000</over>"))
    wait_for(lambda: alarms(session), "the alarm")
    assert alarms(session)[0][2] == "own-value is 1000000001; the limit is 1000000000."


def test_a_threshold_of_changes_is_not_deceived_by_a_commit(session, tmp_path):
    """A commit has all measured at once: a small change within a moment is no fast one."""
    content = own(tmp_path, disk="0") + threshold("<judge>change</judge><over>100</over>")
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>5</interval></sampling>{content}'
                "</metrics>")
    for i in range(1, 5):
        for port in (9000 + i, 9100 + i):
            (tmp_path / "disk").write_text(str(i * 50 if port > 9100 else i * 50 - 50))
            session.set(f'<metrics xmlns="{METRICS}"><openmetrics><port>{port}</port></openmetrics>'
                        "</metrics>")
        stays(lambda: not alarms(session), "no alarm", 1.5)


def test_metrics_that_stand_still_are_not_told_as_new(daemon, session, tmp_path):
    """A disk that does not answer holds the measuring up."""
    port = free_port()
    session.set(settings(port))
    configure(session, own(tmp_path, room="31"))
    wait_for(lambda: any("room" in name for name in scrape(port)), "the metric")
    with subprocess.Popen(["strace", "-f", "-p", str(daemon.process.pid), "-P", "/proc/stat",
                           "-e", "inject=openat:delay_enter=600000000"],
                          stderr=subprocess.DEVNULL) as strace:
        try:
            wait_for(lambda: "Metrics are not measured" in daemon.log(), "the fault", 90)
            assert fetch(port)[0] == 503
        finally:
            strace.terminate()
    wait_for(lambda: daemon.log().count("backend metrics is up") == 2, "the end of the fault")
    assert scrape(port)


@pytest.mark.kernel
def test_a_threshold_finds_a_name_with_a_space(session, tmp_path):
    """It is written as samples have it."""
    subprocess.run(["modprobe", "loop"], check=True)
    disk, folder = make_disk(tmp_path / "disk", 16), tmp_path / "my disk"
    folder.mkdir()
    subprocess.run(["mkfs.ext4", "-q", disk], check=True)
    subprocess.run(["mount", disk, folder], check=True)
    try:
        shown = session.data("get", f'<filter><metrics xmlns="{METRICS}"/></filter>')
        name = re.search(r"<resource>([^<]*my\\ disk)</resource>", shown)[1]
        configure(session, threshold(f"<over>1</over><resource>{name}</resource>",
                                     "node-file-system-size-bytes"))
        wait_for(lambda: alarms(session), "the alarm")
    finally:
        subprocess.run(["umount", folder], check=True)
        subprocess.run(["losetup", "--detach", disk], check=True)
