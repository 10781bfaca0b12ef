"""Configure, part and observe the members of a device group."""

import socket
import subprocess

import pytest

from group import Network
from group_sync import SYNC, in_sync, sync_status
from netconf import wait_for
from vrrp import Node

FIRST, SECOND = ["192.0.2.1", "192.0.2.2"], ["198.51.100.1", "198.51.100.2"]


def configure(member, *lines):
    member.do("configure", text="\n".join([*lines, "commit", ""]))


def apart(pair, on_alpha, on_bravo):
    """Each member commits while the other is down. Returns what 'conflicts' then prints."""
    alpha, bravo = pair
    in_sync(*pair)
    bravo.stop()
    configure(alpha, *on_alpha)
    alpha.stop()
    configure(bravo.start(), *on_bravo)
    alpha.start()
    for member in pair:
        wait_for(lambda member=member: sync_status(member).findtext("conflicts") != "0",
                 "conflicts", pause=0.2)
    return alpha.noria("group", "conflicts").out


def links(member):
    """The addresses of each link by its number, as one member knows them."""
    found = {}
    for link in member.status().iterfind("member/link"):
        found.setdefault(int(link.findtext("number")), []).append(link.findtext("address"))
    return found


def refusal(member, *arguments, status=1):
    done = member.noria(*arguments)
    assert done.status == status, done
    return done.err


def value(path, text, member=None):
    return f"""<group-sync xmlns="{SYNC}"><member-value><path>{path}</path>
      <member>{member or socket.gethostname()}</member><value>{text}</value>
    </member-value></group-sync>"""


def alarm(member, kind):
    """The text of an active alarm."""
    return wait_for(lambda: member.alarms().get(kind), f"{kind} on {member.name}", 90, 0.2)


def no_alarm(member, kind):
    wait_for(lambda: kind not in member.alarms(), f"{kind} to clear on {member.name}", pause=0.2)


def on_node(member, *command):
    return subprocess.run([*member.node.prefix, *command], check=True, capture_output=True,
                          text=True, timeout=60).stdout


@pytest.fixture(scope="module", name="pair")
def fixture_shared_pair(tmp_path_factory):
    """Two members in sync, for all tests of a file."""
    with Network(tmp_path_factory.mktemp("pair")) as network:
        members = network(2)
        in_sync(*members)
        yield members


@pytest.fixture(scope="module", name="pair")
def fixture_shared_vrrp_pair(tmp_path_factory):
    """Two members in sync, for all tests of a file. Their keepalived ends with them."""
    with Network(tmp_path_factory.mktemp("pair")) as network:
        members = network(2)
        in_sync(*members)
        yield members
        for member in members:
            member.stop()
            Node(member.number, member).kill_keepalived()
