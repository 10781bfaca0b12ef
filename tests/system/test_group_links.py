"""Links are added to a running device group, and removed from it. Real corosync and keepalived.

scenes/group_links.scene does the same in guests, with a proxy and a replicated volume.
"""

import concurrent.futures
import re
import subprocess

import pytest

from group_sync import call, in_sync
from kit.device_groups import FIRST, SECOND, links
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import ADDRESS, GROUP, wait_until_whole
from kit.pairs import directors, instance, refusal
from kit.upgrades import history, meanwhile, request_until
from netconf import wait_for


def add(*addresses):
    return ["group", "link", "add", *map("=".join, zip(("alpha", "bravo", "charlie"), addresses))]


def remove(number):
    return ["group", "link", "remove", str(number)]


def ports(member):
    """The ports that the member's corosync has open."""
    sockets = subprocess.check_output([*member.node.prefix, "ss", "-Hlnu"], text=True)
    return {int(port) for port in re.findall(r":(541\d) ", sockets)}


def agree(members, expected):
    wait_until_whole(*members)
    for member in members:
        wait_for(lambda one=member: links(one) == expected, f"the links of {member.name}")
        wait_for(lambda one=member: ports(one) == {5415 + number for number in expected},
                 f"the ports of {member.name}")
    in_sync(*members)


def with_one_link(members):
    """Join nodes that have two networks by the first one alone."""
    for member in members[1:]:
        member.join(members[0], all_links=False)
    in_sync(*members)
    return members


@pytest.fixture(name="pair")
def fixture_pair(group_factory):
    return with_one_link(group_factory(2, joined=False, links=2))


def test_a_pair_grows_and_is_renumbered_while_it_serves(tmp_path):
    with directors(tmp_path, links=2, joined=False) as pair:
        alpha, bravo = with_one_link(pair)
        for member in pair:
            member.start_service()
        alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 127.0.0.1:80",
                     "set virtual-server web real-server 127.0.0.2:80",
                     *instance("web", 51, ADDRESS))
        alpha.comes_to_serve()
        bravo.do("drain", "web", "127.0.0.2")
        bravo.node.ip("address add 192.0.2.22/24 dev eth0")
        before = [(history(one), one.do("config"), one.child("noria-group", "corosync"))
                  for one in pair]

        def renumber():
            assert "Link 1, UDP port 5416: alpha 198.51.100.1, bravo 198.51.100.2\n" in alpha.do(
                *add(*SECOND))
            assert re.search(r"<number[^>]*>2<", call(bravo, f"""<add-link xmlns="{GROUP}">
                <member><name>alpha</name><address>192.0.2.1</address></member>
                <member><name>bravo</name><address>192.0.2.22</address></member></add-link>"""))
            assert "<ok/>" in call(
                alpha, f'<remove-link xmlns="{GROUP}"><number>0</number></remove-link>')
        answers = meanwhile(request_until, alpha, renumber)
        assert len(answers) > 5 and set(answers) == {"alpha"}
        agree(pair, {1: SECOND, 2: ["192.0.2.1", "192.0.2.22"]})
        assert before == [(history(one), one.do("config"), one.child("noria-group", "corosync"))
                          for one in pair]
        assert "drain" in alpha.do("servers") and "is away" not in alpha.log() + bravo.log()
        bravo.node.ip("address flush dev eth1")  # as after a boot without that network
        agree((alpha, bravo.restart()), {1: SECOND, 2: ["192.0.2.1", "192.0.2.22"]})


def test_a_link_that_does_not_work_is_refused(pair):
    alpha, bravo = pair
    assert "On bravo: No interface has the address 198.51.100.9" in refusal(
        alpha, *add(SECOND[0], "198.51.100.9"))
    assert "name that of bravo" in refusal(alpha, *add(SECOND[0]))
    assert "only link" in refusal(alpha, *remove(0))
    assert "NAME=ADDRESS" in refusal(alpha, "group", "link", "add", "alpha", status=3)
    alpha.node.ip("neigh replace 198.51.100.2 lladdr 02:00:00:00:00:99 dev eth1")
    assert "Link 1 was not added." in refusal(alpha, *add(*SECOND))
    agree(pair, {0: FIRST})
    alpha.node.ip("neigh del 198.51.100.2 dev eth1")
    for _ in range(2):
        bravo.do(*add(*SECOND))
    bravo.cut(1)
    assert "nor on another link that would remain" in refusal(alpha, *remove(0))
    alpha.do(*remove(1))
    agree(pair, {0: FIRST})
    bravo.stop()
    alpha.wait_for_present()
    assert "Away: bravo" in refusal(alpha, *add(*SECOND))


def interrupt(origin, victim, words, sign):
    """Kill a member's agent when its log shows a step of a change, and start it again."""
    seen = victim.log().count(sign)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        request = pool.submit(origin.noria, *words)
        wait_for(lambda: victim.log().count(sign) > seen, sign, pause=0.002)
        victim.kill()
        done = request.result()
    victim.start()
    return done


@pytest.mark.parametrize("victim, sign", [
    ("origin", "was"), ("other", "was"),
    ("origin", "is tested before it is"), ("other", "is tested before it is")])
def test_members_meet_again_after_a_crash(pair, victim, sign):
    origin, other = pair
    member = origin if victim == "origin" else other
    for words, verb, expected in ((add(*SECOND), "added", {0: FIRST, 1: SECOND}),
                                  (remove(0), "removed", {1: SECOND})):
        before = links(origin)
        done = interrupt(origin, member, words, f"{sign} {verb}")
        wait_until_whole(*pair)
        in_sync(*pair)
        if f"was not {verb}" in done.err:
            agree(pair, before)
        if links(origin) != expected:
            origin.do(*words)
        agree(pair, expected)


def test_a_member_that_has_not_stored_a_change_takes_it_when_it_returns(pair):
    """As after a loss of power between its report and the write."""
    alpha, bravo = pair
    stored = bravo.folder / "state" / "group" / "members"
    for words, expected in ((add(*SECOND), {0: FIRST, 1: SECOND}), (remove(0), {1: SECOND})):
        before = stored.read_bytes()
        alpha.do(*words)
        bravo.kill()
        stored.write_bytes(before)
        if 0 not in expected:
            bravo.node.ip("address flush dev eth0")
        agree((alpha, bravo.start()), expected)


def test_a_bad_mtu_a_taken_port_and_a_hung_member_change_nothing(pair):
    alpha, bravo = pair
    alpha.node.ip("link set eth1 mtu 9000")
    assert "loses large packets from alpha" in refusal(alpha, *add(*SECOND))
    alpha.node.ip("link set eth1 mtu 1500")
    holder = ("import socket; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 5416)); "
              "print(flush=True); input()")
    with subprocess.Popen([*bravo.node.prefix, "/usr/bin/python3", "-c", holder], text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        assert "On bravo: UDP port 5416 of 198.51.100.2 is taken" in refusal(alpha, *add(*SECOND))
        process.communicate("\n")
    with bravo.hanging():
        assert re.search("Link 1 was not added.*bravo", refusal(alpha, *add(*SECOND)))
    agree(pair, {0: FIRST})


def test_a_node_joins_a_group_whose_links_have_a_gap(group_factory):
    members = alpha, bravo, charlie = group_factory(3, joined=False, links=2)
    alpha.invite()
    wait_for(lambda: alpha.status().findtext("ring-up") == "true", "the ring")
    alpha.do(*add(SECOND[0]))
    alpha.do(*remove(0))
    for member in (bravo, charlie):
        member.do("group", "join", alpha.invite(), "--yes")
    agree(members, {1: [*SECOND, "198.51.100.3"]})
    charlie.do(*add(*FIRST, "192.0.2.3"))
    agree(members, {0: [*FIRST, "192.0.2.3"], 1: [*SECOND, "198.51.100.3"]})
