"""The orders of a pair outlast its patch from 0.8.0, which has one order for each server."""

import socket

import paramiko
import pytest

from daemon import AGENT, nacm
from group_sync import call, edit, in_sync
from kit.hosts import entered
from kit.ssh import keygen
from kit.ssh_session import SshSession
from kit.upgrades import OWN_SYSTEM, THIS_TREE, fixture_pair, install  # noqa: F401 (a fixture)
from netconf import SERVERS, RpcError, real, server, servers, wait_for

V0_8_0 = "a584e2b5"
pytestmark = pytest.mark.parametrize("release, before", [
    pytest.param(V0_8_0, OWN_SYSTEM, id=V0_8_0)])

OPERATIONS = "urn:noria:yang:noria-operations"
TEAM = "anna"  # She may give orders in the virtual server 'shop'.
NAMED, HOST, BLUE, BROKEN, GREEN, HEAVY, CANARY, FREE, SPARE = (
    f"10.0.0.{number}" for number in range(1, 10))
TEAM_HOST, TEAM_TAGGED, TEAM_SPARE = (f"10.0.1.{number}" for number in range(1, 4))
TAGS = {BLUE: "blue", BROKEN: "blue", GREEN: "green", CANARY: "canary", TEAM_TAGGED: "cart"}
MAIL = (NAMED, HOST, BLUE, BROKEN, GREEN, HEAVY, CANARY, FREE, SPARE)
SHOP = (TEAM_HOST, TEAM_TAGGED, TEAM_SPARE)

# The order in force on each server, after give_orders().
GIVEN = {**dict.fromkeys((NAMED, HOST, BLUE, GREEN, TEAM_HOST, TEAM_TAGGED), "drain"),
         BROKEN: "force-down", HEAVY: "weight 7", CANARY: "weight 3"}


class TeamSession(SshSession):
    def connect(self, member, timeout):
        with entered(member.node):
            link = socket.create_connection(("127.0.0.1", 830))
        key = paramiko.Ed25519Key(filename=str(member.folder.parent / TEAM))
        return self.log_in(link, timeout, username=TEAM, pkey=key)


def configure(member):
    def describe(name, hosts, address):
        return server(name, "".join(real(host, 80, f"<tag>{TAGS[host]}</tag>" if host in TAGS
                                         else "") for host in hosts), address, 80)
    key = keygen(member.folder.parent / TEAM, "ed25519")
    assert "<ok/>" in edit(
        member,
        servers(describe("mail", MAIL, "192.0.2.101") + describe("shop", SHOP, "192.0.2.102"))
        + f'<netconf-server xmlns="{AGENT}"><user><name>{TEAM}</name>'
        f"<authorized-key>{key}</authorized-key></user></netconf-server>"
        + nacm(f"<group><name>shop</name><user-name>{TEAM}</user-name></group>",
               "<rule-list><name>shop</name><group>shop</group><rule><name>deploy</name>"
               f"<path xmlns:v=\"{SERVERS}\">/v:virtual-servers/v:virtual-server[v:name='shop']"
               "</path><action>permit</action></rule></rule-list>"))


def rpc(name, **leaves):
    content = "".join(f"<{leaf}>{value}</{leaf}>" for leaf, value in leaves.items())
    return f'<{name} xmlns="{OPERATIONS}">{content}</{name}>'


def action(host, name, **leaves):
    """An action on a real server of 'mail', or without a host, on all of them."""
    content = real(host, 80, rpc(name, **leaves)) if host else rpc(name, **leaves)
    target = servers(server("mail", content))
    return f'<action xmlns="urn:ietf:params:xml:ns:yang:1">{target}</action>'


def give(member, *requests):
    """Each order must succeed, and reach the other member."""
    for request in requests:
        reply = call(member, request)
        assert "<rpc-reply" in reply and "lacking" not in reply, f"{request}: {reply}"


def orders(member):
    found = {}
    for each in member.read(f'<virtual-servers xmlns="{SERVERS}"/>').iter("real-server"):
        if kind := each.findtext("order/kind"):
            found[each.findtext("address")] = (
                f"weight {each.findtext('order/weight')}" if kind == "override-weight" else kind)
    return found


def agree(members, expected):
    for member in members:
        try:
            wait_for(lambda member=member: orders(member) == expected, "the orders")
        except AssertionError:
            assert orders(member) == expected, member.name


def without(*hosts):
    return {host: order for host, order in GIVEN.items() if host not in hosts}


def give_orders(pair):
    alpha, bravo = pair
    configure(alpha)
    in_sync(*pair)
    give(alpha, action(NAMED, "drain"), rpc("drain-tag", tag="blue"),
         action(HEAVY, "override-weight", weight=7))
    give(bravo, rpc("drain-host", address=HOST), rpc("drain-tag", tag="green"),
         action(BROKEN, "force-down"), rpc("override-weight-tag", tag="canary", weight=3))
    with TeamSession(bravo) as team:
        team.rpc(rpc("drain-host", address=TEAM_HOST))
        team.rpc(rpc("drain-tag", tag="cart"))
    agree(pair, GIVEN)


def restart(member, other, expected):
    """No member lacks an order at any step, so none is waited for."""
    member.stop()
    assert orders(other) == expected
    member.start()
    assert orders(member) == orders(other) == expected
    in_sync(member, other)
    assert orders(member) == orders(other) == expected
    assert not list(member.state.glob("*.kept")), member.log()


def patch(member, other, expected):
    install(member, THIS_TREE, OWN_SYSTEM)
    restart(member, other, expected)


@pytest.fixture(name="mixed")
def fixture_mixed(pair):
    """The patched member, and the one that still runs 0.8.0. Both have the orders GIVEN."""
    give_orders(pair)
    patch(*pair, GIVEN)
    return pair


def test_the_orders_of_tags_and_teams_outlast_the_patch_and_end_by_their_own_resume(mixed):
    new, old = mixed
    restart(old, new, GIVEN)
    for request in (rpc("drain-tag", tag="canary"),
                    rpc("override-weight-tag", tag="blue", weight=2)):
        with new.session() as session, pytest.raises(RpcError, match=old.name):
            session.rpc(request)
    with TeamSession(new) as team, pytest.raises(RpcError, match=old.name):
        team.rpc(rpc("drain-host", address=TEAM_SPARE))
    assert orders(new) == orders(old) == GIVEN
    old.stop()
    new.wait_for_present()
    with new.session() as session, pytest.raises(RpcError, match=old.name):
        session.rpc(rpc("drain-tag", tag="canary"))
    in_sync(new, old.start())

    new.do("resume", "--tag", "blue")  # BROKEN has the tag, too.
    agree(mixed, without(BLUE))
    patch(old, new, without(BLUE))

    give(old, rpc("resume-tag", tag="green"), rpc("resume-tag", tag="canary"))
    with TeamSession(new) as team:
        team.rpc(rpc("resume-host", address=TEAM_HOST))
        team.rpc(rpc("resume-tag", tag="cart"))
    left = without(BLUE, GREEN, CANARY, TEAM_HOST, TEAM_TAGGED)
    agree(mixed, left)
    give(new, rpc("drain-tag", tag="canary"))
    agree(mixed, {**left, CANARY: "drain"})


def test_orders_on_servers_and_hosts_hold_on_both_members_of_a_mixed_pair(mixed):
    new, old = mixed
    server_resume = action(FREE, "resume")
    for request, order, resume in (
            (action(FREE, "drain"), "drain", server_resume),
            (action(FREE, "force-down"), "force-down", server_resume),
            (action(FREE, "force-up"), "force-up", server_resume),
            (action(FREE, "override-weight", weight=5), "weight 5", server_resume),
            (rpc("drain-host", address=FREE), "drain", rpc("resume-host", address=FREE))):
        for giver, resumer in ((new, new), (new, old), (old, new), (old, old)):
            give(giver, request)
            agree(mixed, {**GIVEN, FREE: order})
            give(resumer, resume)
            agree(mixed, GIVEN)

    # A weight brings no server back. The old member has no room for it beside a drain.
    assert f">{old.name}</lacking-member>" in call(new, action(None, "override-weight", weight=4))
    give(new, action(SPARE, "override-weight", weight=6))  # It arrives after those.
    expected = {**GIVEN, **dict.fromkeys((HEAVY, CANARY, FREE), "weight 4"), SPARE: "weight 6"}
    agree(mixed, expected)
    give(old, action(FREE, "drain"), action(HEAVY, "resume"))
    expected = {host: order for host, order in expected.items() if host != HEAVY} | {FREE: "drain"}
    agree(mixed, expected)
    restart(old, new, expected)
    patch(old, new, expected)

    give(old, rpc("resume-host", address=HOST), action(NAMED, "resume"))
    del expected[NAMED]
    agree(mixed, {**expected, HOST: "weight 4"})
