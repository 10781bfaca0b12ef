"""Tracked objects on a pair: weights that move nothing, and a script that only a leader passes."""

import pytest

from kit.keepalived_import import convert, router, script
from kit.nodes import ADDRESS, SECOND
from kit.pairs import instance, shared_members
from netconf import wait_for

pytestmark = pytest.mark.engine("keepalived")

WEB = "set vrrp instance web "
WEIGHT = WEB + "track-script it weight "
BRAVO = "set --member bravo vrrp instance web "
OWNER = "set --member alpha vrrp instance web priority 255"
GROUP = [*instance("db", 52, SECOND), "set vrrp sync-group both member web",
         "set vrrp sync-group both member db"]

# The lines of a commit, and a part of its only warning. alpha has priority 150, and bravo 100.
CASES = {
    "enough": ([WEIGHT + "-51"], None),
    "no weight": ([WEB + "nopreempt track-script it"], None),
    "nopreempt": ([WEIGHT + "-100", WEB + "nopreempt"], "because web has nopreempt"),
    "one nopreempt": ([WEIGHT + "-100", BRAVO + "nopreempt"], "because web has nopreempt"),
    "tie": ([WEIGHT + "-50"], "web then has priority 100"),
    "small": ([WEIGHT + "2"], "priority 150, and no member that preempts has more than 102"),
    "agent": ([WEB + "track-agent weight -5"], "track-agent alone will move nothing"),
    "group": ([*GROUP, "set vrrp sync-group both track-script it weight -60"], None),
    "half a group": ([*GROUP, "set vrrp sync-group both members-weigh true", WEIGHT + "-60"],
                     "its sync group's db then has priority 150"),
    "owner": ([OWNER, "set vrrp process it command sh", WEB + "track-process it weight -200"],
              "priority 255 ignores weights"),
    "readiness": ([OWNER, WEB + "track-readiness true"], "track-readiness has no effect"),
    "delay": ([WEB + "nopreempt preempt hold-time 5"], "hold-time has no effect"),
    "interface": ([BRAVO + "interface eth7"], "bravo has no interface eth7"),
}


fixture_members = shared_members("members")


@pytest.fixture(name="pair")
def fixture_pair(members):
    yield members
    members[0].commit("delete vrrp")


def commit(member, *lines):
    """Return the warnings about VRRP."""
    said = member.do("configure", text="\n".join([*lines, "commit", ""]))
    return " ".join(said.split()).split("VRRP instance ")[1:]


@pytest.mark.parametrize("case", CASES)
def test_a_commit_names_a_setting_without_effect(pair, case):
    lines, expected = CASES[case]
    warnings = commit(pair[0], "set vrrp script it command /usr/bin/true",
                      *instance("web", 51, ADDRESS), *lines)
    assert [expected in each for each in warnings] == [True] if expected else not warnings, warnings
    assert not commit(pair[0], "set vrrp script it interval 2")


@pytest.mark.parametrize("more, weight, warns", [
    ("nopreempt", -20, True), ("nopreempt", 0, False), ("", -20, False)])
def test_the_import_names_a_weight_without_effect(more, weight, warns):
    done = convert(script(f"script /usr/bin/true;weight {weight}")
                   + router(f"{more};track_script {{;check;}}"))
    assert (done.returncode, "will move nothing" in done.stderr) == (0, warns)


@pytest.mark.parametrize("weight", [0, -100])
def test_the_replica_of_a_database_ends_its_maintenance(pair, tmp_path, weight):
    alpha, bravo = pair
    (tmp_path / "alpha").touch()
    alpha.commit("set vrrp script it command /usr/bin/true", *instance("web", 51, ADDRESS),
                 *(f"set --member {each.name} vrrp script it command "
                   f"'/usr/bin/test -e {tmp_path / each.name}'" for each in pair),
                 f"{WEIGHT}{weight}")
    for leader, replica in ((alpha, bravo), (bravo, alpha)):
        wait_for(leader.holds, "the leader's address", pause=0.3)
        leader.wait_until("ready")
        replica.wait_until("not-ready")
        replica.do("group", "maintenance")
        print(replica.do("group", "take-back"))
        assert leader.holds() and not replica.holds()
        (tmp_path / leader.name).rename(tmp_path / replica.name)
    wait_for(alpha.holds, "the leader's address", pause=0.3)
