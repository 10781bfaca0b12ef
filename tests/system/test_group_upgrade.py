"""A pair of directors is upgraded member by member, under commits and traffic.

The earlier release is built from git's history, unless NORIA_EARLIER names a tree with its build.
"""

import concurrent.futures
import itertools
import os
import pathlib
import subprocess
import threading

import pytest

from daemon import BUILD, SOURCE, YANG_DIRS
from group import Network
from group_sync import edit, in_sync, item, items, obey, sync_status
from netconf import SERVERS, wait_for
from test_group_orders import agree
from test_readiness import ADDRESS, Director, instance
from vrrp import Node

LAST, OLDER = "last", "42a7c5a9"

pytestmark = [pytest.mark.once, pytest.mark.needs("the build of a release")]


@pytest.fixture(name="release", params=[
    LAST, pytest.param(OLDER, marks=pytest.mark.named("group_upgrade"))])
def fixture_release(request):
    return request.param


@pytest.fixture(name="earlier")
def fixture_earlier(release):
    """The tree of the release, with its build."""
    build = [SOURCE / "tests" / "released" / "build", release]
    return pathlib.Path(os.environ.get("NORIA_EARLIER") or
                        subprocess.check_output(build, text=True).strip())


@pytest.fixture(name="pair")
def fixture_pair(earlier, tmp_path):
    with Network(tmp_path) as network:
        network.member_class = Director
        network.switch.ip("address add 192.0.2.200/24 dev switch0")
        alpha, bravo = pair = network.add(), network.add()
        try:
            for member in pair:
                member.build = earlier / "build" / "release"
                member.yang_dirs = YANG_DIRS.replace(str(SOURCE), str(earlier))
                member.start().start_service()
            bravo.join(alpha)
            alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 127.0.0.1:80",
                         "set virtual-server web real-server 127.0.0.2:80",
                         *instance("web", 51, ADDRESS))
            alpha.comes_to_serve()
            yield pair
        finally:
            for member in pair:
                member.stop_service()
                member.stop()
                Node(member.number, member).kill_keepalived()


def request_until(end, member):
    """Who has answered each request of a client."""
    answers = []
    while not end.wait(0.1):
        answers.append(member.answerer())
    return answers


def commit_until(end, member):
    """The entries that were committed, one after the other."""
    names = []
    for number in itertools.count():
        names.append(f"{member.name}-{number}")
        assert "<ok/>" in edit(member, item(names[-1]))
        if end.wait(0.5):
            return names


def meanwhile(work, member, action):
    """Run an action beside one of the two functions above, and return that function's result."""
    end = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        result = pool.submit(work, end, member)
        try:
            action()
        finally:
            end.set()
    return result.result()


def upgrade(member, other):
    member.build, member.yang_dirs = BUILD, YANG_DIRS
    names = meanwhile(commit_until, other, lambda: in_sync(member.restart(), other))
    in_sync(member, other)
    assert set(names) <= set(items(member)) == set(items(other))


def quarrel(new, old, name):
    """Each commits another value while the other's agent is down."""
    old.stop()
    assert "<ok/>" in edit(new, item(name, "<value>new</value>"))
    new.stop()
    assert "<ok/>" in edit(old.start(), item(name, "<value>old</value>"))
    new.start()
    wait_for(lambda: sync_status(new).findtext("conflicts") == "1", "the conflict", pause=0.3)


def refuse_a_merge(new, old):
    """The older release reviews no merge, so it is held if its engine refuses one."""
    old.stop()
    new.commit("set null item sour", f"set --member {old.name} null item sour prepare refuse")
    new.stop()
    assert "<ok/>" in edit(old.start(), item("sweet"))
    new.start()
    wait_for(lambda: "sweet" in items(new), "the merge", pause=0.3)
    obey(new, wait_for(lambda: new.alarms().get("group-member-held"), "the alarm", pause=0.3))
    in_sync(new, old)
    assert "sweet" in items(old) and "sour" not in items(new)


def refuse_a_catch_up(new, old):
    """The older release has no sync, so the advice is to undo the change there."""
    old.do("set", "null", "item", "bitter")
    old.do("set", "--member", new.name, "null", "item", "bitter", "prepare", "refuse")
    old.do("commit", "--without", new.name)
    advice = wait_for(lambda: new.alarms().get("group-member-held"), "the alarm", pause=0.3)
    assert "group sync" not in advice and "root" in obey(new, advice)
    old.commit("delete null item bitter")
    in_sync(new, old)


def work_together(new, old):
    for member, other in ((new, old), (old, new)):
        member.do("set", "null", "item", f"tried-on-{member.name}")
        member.do("commit", "--confirm", "10m")
        other.do("commit")
        assert f"tried-on-{member.name}" in items(other)
        member.do("drain", "web", "127.0.0.2")
        agree([new, old], {"127.0.0.2": "drain"})
        wait_for(lambda: new.read(f'<virtual-servers xmlns="{SERVERS}"/>').findtext(
            ".//unheard-member") == old.name, "the member that reports no drains")
        other.do("resume", "web", "127.0.0.2")
        agree([new, old], {})
    for way in (["resolve", "--take", old.name], ["sync", "--yes", "--from", old.name]):
        quarrel(new, old, way[0])
        new.do("group", *way)
        in_sync(new, old)
        assert "value old" in new.do("config", "null", "item", way[0])


@pytest.mark.parametrize("first", ["standby", "master"])
def test_group_upgrade_loses_no_commit_and_no_request(pair, release, first):
    one, other = pair if first == "master" else reversed(pair)

    def roll():
        upgrade(one, other)
        work_together(one, other)
        if release == OLDER:
            refuse_a_merge(one, other)
            refuse_a_catch_up(one, other)
        upgrade(other, one)
    answers = meanwhile(request_until, one, roll)
    assert len(answers) > 10 and all(answers)
    pair[0].comes_to_serve()
