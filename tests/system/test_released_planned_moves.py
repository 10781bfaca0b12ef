"""Planned moves with the agent, the command and the collection of the last release."""

import functools
import subprocess

import pytest

from cli import environment
from group_sync import in_sync
from kit.nodes import ADDRESS, SECOND
from kit.pairs import instance
from kit.upgrades import (LAST, OWN_SYSTEM, THIS_TREE, fixture_pair,  # noqa: F401 (a fixture)
                          install)
from move_clients import MAINTENANCE, TAKE_BACK, by_collection, by_command, by_netconf
from netconf import wait_for

pytestmark = pytest.mark.parametrize("release, before", [pytest.param(LAST, OWN_SYSTEM, id=LAST)])

TASK = """
import socket, sys
from plugins.plugin_utils import duty, session
stream = socket.socket(socket.AF_UNIX)
stream.connect(sys.argv[1])
with session.Session(lambda: stream, "node") as node:
    duty.change(node, {"state": sys.argv[2], "reason": "patch", "force": False, "timeout": 40},
                False)
"""


def by_command_of(tree, member, kind):
    program = tree / "build" / "release" / "bin" / "noria"
    subprocess.run([*member.node.prefix, program, "--socket", member.socket, "group", kind],
                   env=environment(), check=True, timeout=120)


def by_collection_of(tree, member, kind):
    subprocess.run(["/usr/bin/python3", "-Bc", TASK, member.socket,
                    "in-service" if kind == TAKE_BACK else kind],
                   cwd=tree / "integrations" / "ansible", check=True, timeout=120)


def test_a_maintenance_survives_the_upgrade_and_a_mixed_pair_is_patched(pair, release):
    tree = OWN_SYSTEM.released_tree(release)
    by_released_command = functools.partial(by_command_of, tree)
    by_released_collection = functools.partial(by_collection_of, tree)
    new, old = pair
    new.commit(*instance("web", 51, ADDRESS))
    new.comes_to_serve()
    by_released_command(new, MAINTENANCE)
    new.stop()
    install(new, THIS_TREE, OWN_SYSTEM)
    in_sync(new.start(), old)
    assert new.status().findtext("duty") == "maintenance" and new.answerer() == old.name
    assert by_netconf(new, TAKE_BACK) is None and new.answerer() == new.name

    for begin, end in ((by_released_command, by_collection), (by_command, by_released_command),
                       (by_released_collection, by_command),
                       (by_collection, by_released_collection)):
        for member, other in ((new, old), (old, new)):
            other.wait_until("ready", member)
            assert begin(member, MAINTENANCE) is None and member.answerer() == other.name
            assert end(member, TAKE_BACK) is None
            wait_for(lambda: new.holds() and not old.holds(), "the preferred master", pause=0.2)
    by_released_command(new, MAINTENANCE)
    assert by_netconf(new, TAKE_BACK) is None and new.answerer() == new.name


def test_a_released_agent_takes_a_fail_over_of_several_instances(pair):
    old, other = pair
    old.commit(*instance("web", 51, ADDRESS), *instance("mail", 52, SECOND))
    wait_for(lambda: old.holds() and not other.holds(), "the preferred master", pause=0.2)
    wait_for(lambda: old.noria("group").status == 0, "a ready standby", pause=0.5)
    assert old.do("fail-over").count("has the addresses now") == 2
    assert old.do("resume").count("takes part in VRRP again") == 2
    other.stop()
    install(other, THIS_TREE, OWN_SYSTEM)
    in_sync(other.start(), old)
    wait_for(lambda: old.noria("group").status == 0, "the upgraded standby", pause=0.5)
    assert other.do("--member", old.name, "fail-over").count("has the addresses now") == 2
    assert other.do("--member", old.name, "resume").count("takes part in VRRP again") == 2
