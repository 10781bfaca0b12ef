"""Where the result of a sorry server's checks shows, and what it leaves alone."""

import pytest

from cli import noria
from daemon import free_port
from health import QUICK, Listener, check, checked, health
from kit.metrics import settings, values
from kit.snmp import NORIA, walk
from kit.snmp_traps import Receiver, fixture_daemon, target  # noqa: F401 (a fixture)
from kit.snmp_users import agent
from netconf import stays, wait_for
from status_page import BEARER, TOKEN, Words, fetch
from verdict import Verdict, wait_until_well

CHECKED = QUICK + check("port") + "<check-sorry-servers>true</check-sorry-servers>"
STATE = "virtual-servers/virtual-server/sorry-server/health/status/state"
HEALTH_COLUMN = f"{NORIA}.3.2.1.5"
SORRY_UP, SORRY_DOWN, REAL_DOWN = 16, 17, 6


def sorry(listener, content=""):
    return (f"<sorry-server><address>127.0.0.1</address><port>{listener.port}</port>{content}"
            "</sorry-server>")


@pytest.mark.sanitized
def test_checked_sorry_server_shows_wherever_a_real_server_does(daemon, session, tmp_path):
    main, spare, port = Listener(), Listener(), free_port()
    name = f"127.0.0.1:{spare.port}"
    labels = f'virtual_server="web",address="127.0.0.1",port="{spare.port}"'
    metric = f"noria_sorry_server_up{{{labels}}}"

    def read(path):
        status, _, body = fetch(port, path, **BEARER)
        return body.decode() if status == 200 else ""

    def expect(state):
        wait_for(lambda: session.get(STATE) == [state], f"the sorry server to be {state}")
        assert f"Sorry server {name} is {state}" in noria(daemon, "servers", "web").out
        wait_for(lambda: values(read("/metrics")).get(metric) == (state == "up"), "the metric")
        wait_for(lambda: list(walk(daemon.snmp_port, HEALTH_COLUMN).values())
                 == [{"up": "2", "down": "3"}[state]], "the column")
        wait_for(lambda: f"sorry server {name} is {state}" in Words(read("/")).text, "the page")

    receiver = Receiver(tmp_path).start()
    try:
        session.set(agent(target(receiver.port)) + settings(port, f"<token>{TOKEN}</token>"))
        session.set(checked(CHECKED, main.real(), sorry(spare)))
        expect("up")
        spare.close()
        expect("down")
        assert name in receiver.wait(SORRY_DOWN)[0] and not receiver.got(REAL_DOWN)
        verdict = Verdict(session)
        assert (verdict.status, verdict.kinds()) == ("warning", ["sorry-server-down"]), verdict
        assert verdict.find("sorry-server-down").is_alarm
        assert session.get("virtual-servers/virtual-server/health/status/servers-down") == ["0"]
        assert f"Sorry server {name} of virtual server web is down" in noria(daemon, "log").out
        told = len(receiver.got(SORRY_UP))
        spare.open()
        expect("up")
        receiver.wait(SORRY_UP, told + 1)
        wait_until_well(session)
    finally:
        receiver.stop()


def test_checked_sorry_is_off_by_default_and_each_server_may_differ(session):
    main, dead, own = Listener(), Listener(), Listener()
    dead.close()
    session.set(checked(QUICK + check("port"), main.real(), sorry(dead), sorry(own)))
    wait_until_well(session)
    assert session.get(STATE) == []
    session.set(checked("", sorry(own, health(check("own")))))
    wait_for(lambda: session.get(STATE) == ["up"], "the server's own check")
    session.set(checked(CHECKED))
    wait_for(lambda: sorted(session.get(STATE)) == ["down", "up"], "both results")
    session.set(checked("", sorry(dead, health("<enabled>false</enabled>"))))
    wait_until_well(session)
    assert session.get(STATE) == ["up"]


def test_checked_sorry_server_changes_no_quorum_and_runs_no_hook(daemon, session, tmp_path):
    main, spare = Listener(), Listener()
    hook, calls = tmp_path / "hook", tmp_path / "calls"
    hook.write_text(f'#!/bin/sh\necho "$6" >>{calls}\n')
    hook.chmod(0o755)
    quorum = "virtual-servers/virtual-server/health/status/quorum-state"
    session.set(checked(f"{CHECKED}<notify-down>{hook}</notify-down>", main.real(), sorry(spare)))
    spare.close()
    wait_for(lambda: session.get(STATE) == ["down"], "the sorry server to fail")
    assert session.get(quorum) == ["met"]
    main.close()
    wait_for(lambda: calls.exists() and calls.read_text(), "the real server's hook")
    spare.open()
    wait_for(lambda: session.get(STATE) == ["up"], "the sorry server to return")
    stays(lambda: session.get(quorum) == ["lost"], "the quorum", 0.5)
    assert calls.read_text().split() == [str(main.port)]


def test_checked_sorry_server_that_is_down_rolls_nothing_back(daemon, session):
    main, dead = Listener(), Listener()
    dead.close()
    session.set(checked(QUICK + check("port"), main.real(), sorry(dead)))
    wait_until_well(session)
    noria(daemon, "set", "virtual-server", "web", "health", "check-sorry-servers", "true")
    done = noria(daemon, "commit", "--watch")
    assert done.status == 0, done
    wait_for(lambda: session.get(STATE) == ["down"], "the result")


def test_checked_sorry_warns_if_no_check_would_run(daemon, session):
    session.set(checked("", Listener().real(health(check("own"))), sorry(Listener())))
    noria(daemon, "set", "virtual-server", "web", "health", "check-sorry-servers", "true")
    done = noria(daemon, "commit")
    assert done.status == 0 and "is not checked" in done.out + done.err, done
