"""What each release has stored is taken over whole: tests/released has a state folder of each."""

import shutil

import pytest

from daemon import SOURCE
from deploy import read, run
from kit.alarms import LIST, alarm
from kit.clocks import YEAR, seconds_of
from kit.notifications import Subscriber
from kit.steering import hosts, order_of, quorum_lost, sum_of
from netconf import wait_for

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

RELEASES = sorted(folder.name for folder in (SOURCE / "tests" / "released").iterdir()
                  if (folder / "acknowledged").exists())
REASON = 'two\nlines, a\ttab, "quotes" & an umlaut: ä'
SORRY = "virtual-servers/virtual-server/sorry-server"
SELECTIONS_SINCE = "2027-01-09"
BLUE = ("tagged 10.0.4.1", "tagged 10.0.4.9", "six 2001:db8::1")
CANARY, TEAM = "tagged 10.0.4.2", "tagged 10.0.4.3"


@pytest.fixture(name="release", params=RELEASES)
def fixture_release(request):
    return request.param


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory, release):
    """An agent on what a release has left; what it stores itself comes on top of that."""
    daemon = daemon_factory(start=False, null="all")
    shutil.copytree(SOURCE / "tests" / "released" / release, daemon.state)
    return daemon.start()


def check_steering(session):
    def order(number):
        found = order_of(session, f"10.0.0.{number}", name="shop")
        return found["kind"], found["owner"], found.get("reason")
    assert order(1) == ("drain", "root", REASON)
    assert order(2) == ("force-down", "root", None)
    assert order_of(session, "10.0.0.2", name="shop")["until"].startswith("2100-01-01T00:00:00")
    assert order(3) == ("force-up", "root", None)
    assert order(4) == ("override-weight", "root", None)
    maintained = order_of(session, "2001:db8::9", 8080, "shop")
    assert (maintained["owner"], maintained["reason"], maintained["configured"]) == (
        "ann", "new disk", "true")
    assert [sum_of(session, f"10.0.0.{number}", name="shop") for number in range(1, 7)] == [
        0, None, -1, 7, None, 3]
    assert quorum_lost(session, "shop")


def check_sorry_servers(session):
    def leaf(address, path):
        found, = session.get(f"{SORRY}[address='{address}']/{path}")
        return found
    assert leaf("10.0.1.2", "order/reason") == "new rack"
    drained = seconds_of(hosts(session)["10.0.1.2"]["since"])
    for address, state in (("10.0.3.3", "up"), ("10.0.3.4", "down")):
        assert leaf(address, "health/status/state") == state
        assert seconds_of(leaf(address, "health/status/since")) == pytest.approx(drained, abs=5), (
            "the verdict is the stored one")


def check_selections(session):
    assert {key: kind for key, kind in read(session, "order/kind").items()
            if key.startswith(("tagged ", "six "))} == {
        **dict.fromkeys((*BLUE, TEAM), "drain"), CANARY: "override-weight"}
    assert [read(session, "order/reason")[key] for key in BLUE] == ["release"] * 3
    assert read(session, "order/weight")[CANARY] == "5"
    assert read(session, "order/until")[CANARY].startswith("2100-01-01T00:00:00")
    assert read(session, "order/owner")[TEAM] == hosts(session)["10.0.4.3"]["owner"] == "eve"


def check_all(session, release):
    check_steering(session)
    assert session.get("vrrp/instance/order/kind") == ["priority"], "the others are over"
    assert session.get("vrrp/instance/order/priority") == ["90"]
    assert session.get("vrrp/instance/order/reason") == ["lines and tabs"]
    assert alarm(session)["is-cleared"] == "false"
    assert session.get(f"{LIST}/operator-state-change/text") == ["a look at it: ä"]
    assert "<name>shop</name>" in session.data("startup")
    if release >= "2026-12-29":
        assert hosts(session)["10.0.1.2"]["reason"] == "new rack"
    if release >= "2026-12-31":
        assert session.get("restconf/token/name") == ["valid", "void"]
        assert session.get("restconf/token[revoked]/name") == ["void"]
    if release >= "2027-01-02":
        assert session.get("virtual-servers/virtual-server/order/kind") == ["stand-by"], (
            "a cluster manager's order ends with its boot")
        timed = order_of(session, "10.0.2.1", name="timed")
        span = seconds_of(timed["until"]) - seconds_of(timed["since"])
        assert 70 * YEAR - span == pytest.approx(30, abs=5), "its clock was 30 seconds ahead"
    if release >= "2027-01-03":
        assert session.get("commit-policy/watch") == ["true"]
        assert any("The check port" in text for text in session.get("history/revision/comment"))
    if release >= "2027-01-04":
        assert session.get("commit-policy/refuse-loss") == ["true"]
        comments = session.get("history/revision/comment")
        assert "not watched: health-engine" in comments
        assert not any(text.startswith("watched: ") for text in comments), "one revision for each"
    if release >= "2027-01-05":
        check_sorry_servers(session)
    if release >= SELECTIONS_SINCE:
        check_selections(session)
        assert read(session, "health/status/exception") == {"floor 10.0.5.2": "kept"}


def test_what_a_release_has_stored_is_taken_over(daemon, release):
    with daemon.session() as session:
        wait_for(lambda: len(session.get("vrrp/instance/order/kind")) == 1,
                 "the end of a fail-over")
        check_all(session, release)
    daemon.stop()
    assert not list(daemon.state.glob("*.kept")), daemon.log()
    daemon.start()
    with daemon.session() as session:
        check_all(session, release)


@pytest.mark.parametrize("release", [each for each in RELEASES if each >= SELECTIONS_SINCE])
def test_an_order_of_a_release_still_belongs_to_its_tag_or_its_team(daemon):
    run(daemon, "drain --tag rack")
    assert "stays out, by the drain of the tag blue" in run(daemon, "resume --tag rack")
    assert "stay" not in run(daemon, "resume --tag blue")
    for line in ("set virtual-server six real-server 10.0.4.3:80 forwarding-method tun",
                 "commit --no-watch"):
        run(daemon, line)
    with daemon.session() as session:
        kinds = read(session, "order/kind")
        assert {*BLUE, TEAM, "six 10.0.4.3"} & set(kinds) == {TEAM}, "a later server has no order"
        run(daemon, "resume --host 10.0.4.3")
        run(daemon, "resume --tag canary")
        assert set(kinds) - set(read(session, "order/kind")) == {CANARY, TEAM}


def test_past_events_of_a_release_are_told(daemon, release):
    with Subscriber(daemon.socket) as session:
        session.subscribe("<startTime>2026-01-01T00:00:00Z</startTime>")
        if release >= "2026-12-31":
            session.next("unexpected-restart")
        session.next("alarm-notification")
        event = session.next("order-change", kind="drain", address="10.0.0.1")
        assert event.findtext("reason") == REASON
        if release >= "2027-01-05":
            session.next("sorry-server-state-change", address="10.0.3.4", state="down")
        if release >= SELECTIONS_SINCE:
            session.next("order-change", kind="drain", tag="blue")
        if release >= "2027-01-03":
            session.next("watched-commit", outcome="kept")
            session.next("watched-commit", outcome="rolled-back")
        if release >= "2027-01-04":
            event = session.next("watched-commit", outcome="kept")
            assert "health-engine" in event.findtext("unseen")
        if release >= "2026-12-31":
            session.next("status-change", status="warning")
