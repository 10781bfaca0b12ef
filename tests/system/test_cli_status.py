"""The command and the status page draw one verdict, and so agree."""

import re

import pytest

from cli import in_terminal, noria
from daemon import free_port
from health import QUICK, Listener, check, health
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.status_pages import fixture_port  # noqa: F401 (a fixture)
from netconf import real, server, servers, wait_for
from status_page import page
from verdict import Verdict, wait_until_well

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

CLASSES = {"32": "well", "33": "worse", "31;1": "bad", "36": "unknown"}


def checked_server(name, number, *ports):
    return server(name, health(QUICK + check("tcp"))
                  + "".join(real("127.0.0.1", port) for port in ports), "192.0.2.1", number)


def drawn_by(daemon, *command):
    """Class and word of each virtual server in a command's table."""
    rows = re.findall(r"^\x1b\[1m(\S+)\x1b\[0m +tcp \S+ +\x1b\[([\d;]+)m([^\x1b]*)",
                      in_terminal(daemon, *command, columns=200).out, re.M)
    return {name: (CLASSES[code], word) for name, code, word in rows}


def drawn_on(port):
    """The same of the page."""
    rows = re.findall(r'<tbody id=.*?"name">([^<]*)<.*?"status">.*?"state (\w+)">([^<]*)<',
                      page(port))
    return {name: (style, word) for name, style, word in rows}


@pytest.mark.parametrize("crowd", [0, 110], ids=["few reasons", "cut lists"])
def test_cli_and_page_draw_the_same_verdict(daemon, session, port, crowd):
    up, down = Listener(), free_port()
    dead = [f"dead{number}" for number in range(crowd + 1)]
    session.set(servers(
        checked_server("fine", 1, up.port) + checked_server("half", 2, up.port, down)
        + "".join(checked_server(name, 3 + i, down) for i, name in enumerate(dead))))
    wait_for(lambda: (found := Verdict(session)).kinds().count("real-server-down") == len(dead) + 1
             and found.kinds().count("quorum-lost") == len(dead) and not found.kinds("pending"),
             "all checks")
    expected = {"fine": ("well", "serves"), "half": ("worse", "serves"),
                **dict.fromkeys(dead, ("bad", "quorum lost"))}
    assert drawn_on(port) == expected
    assert drawn_by(daemon, "servers") == expected
    assert drawn_by(daemon, "top", "-n", "1") == expected
    overview = drawn_by(daemon, "status")
    assert len(overview) == min(len(expected), 15) and overview.items() <= expected.items()
    summary = Verdict(session).summary
    assert noria(daemon).out.startswith(summary) and f": {summary}</title>" in page(port)
    assert [noria(daemon, *command.split()).status for command in (
        "status", "servers", "servers fine", "servers half", "servers dead0", "vrrp")] == [
            2, 2, 0, 1, 2, 0]


def test_cli_alarms_tells_of_a_verdict_that_no_alarm_shows(daemon, session):
    up = Listener()
    wait_until_well(session)
    assert noria(daemon, "alarms").out == "No alarms.\n"
    session.set(servers(checked_server("half", 80, up.port, free_port())))
    wait_for(lambda: noria(daemon, "alarms").status == 1, "the alarm")
    assert noria(daemon, "call", "alarms", "alarm-list", "purge-alarms",
                 "alarm-clearance-status", "any").status == 0
    found = noria(daemon, "alarms")
    assert found.status == 0
    assert found.out == "No alarm is raised, but the node is not well: 'noria' says why.\n"
