"""Nodes become members of a device group, and stop being members."""

import base64
import os
import pathlib
import re
import signal
import subprocess

import pytest

from kit.networks import Network, fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import GROUP, wait_until_whole
from kit.pairs import refusal
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("device group")


def test_group_of_three_is_made_and_taken_apart(group_factory):
    alpha, bravo, charlie = group_factory(3, joined=False)
    assert "in no device group" in alpha.do("group")
    assert not (alpha.state / "group").exists()
    invitation = alpha.do("group", "invite")
    assert "alpha is in the group at 192.0.2.1, UDP port 5415" in invitation
    assert "bravo can join" in bravo.do("group", "join", "-", "--dry-run", text=invitation)
    assert list(alpha.states()) == ["alpha"] and not bravo.states()
    assert "has 2 members" in bravo.do("group", "join", "-", "--yes", text=invitation)
    assert "bravo has used this token" in refusal(charlie, "group", "join", invitation.split()[-1])

    assert "the ring is down" not in alpha.log()
    corosync = alpha.child("noria-group", "corosync")
    charlie.join(bravo)
    wait_until_whole(alpha, bravo, charlie)
    assert alpha.child("noria-group", "corosync") == corosync, "a join restarts no ring"
    assert "192.0.2.3" in alpha.noria("group").out

    key = pathlib.Path(f"/proc/{corosync}/root/run/key").read_text()
    assert "The group has a new key" in alpha.do("group", "remove", "bravo")
    wait_for(lambda: not bravo.states(), "bravo to learn of its removal")
    wait_until_whole(alpha, charlie)
    assert key.encode() not in (alpha.state / "group" / "members").read_bytes()
    assert key not in alpha.log()

    assert "has left" in charlie.do("group", "leave")
    assert not charlie.states() and not (charlie.state / "group" / "members").exists()
    wait_for(lambda: list(alpha.states()) == ["alpha"], "alpha to be alone")


def test_group_ring_needs_neither_nss_nor_ring_buffers(group_factory):
    """Together they would take 9 MiB."""
    alpha, _ = group_factory(2)
    maps = pathlib.Path(f"/proc/{alpha.child('noria-group', 'corosync')}/maps").read_text()
    assert "crypto_openssl" in maps and "libnss3" not in maps
    assert not re.search(r"/dev/shm/qb-.*-data", maps)


def test_group_members_are_missed_and_return(group_factory):
    alpha, bravo = group_factory(2)
    bravo.kill()
    alpha.wait_for_present()
    assert alpha.noria("group").status == 1
    assert "Away: bravo" in refusal(alpha, "group", "invite")
    bravo.start()
    wait_until_whole(alpha, bravo)

    os.kill(bravo.child("noria-group", "corosync"), signal.SIGKILL)
    wait_for(lambda: "the ring is down: corosync" in bravo.log(), "the end of corosync")
    wait_for(lambda: alpha.log().count("member bravo is away") >= 2, "alpha to miss bravo")
    wait_until_whole(alpha, bravo)

    bravo.cut()
    alpha.wait_for_present()
    bravo.wait_for_present()
    bravo.mend()
    wait_until_whole(alpha, bravo)


@pytest.fixture(name="strangers", scope="module")
def fixture_strangers(tmp_path_factory):
    """alpha has founded a group, and bravo is in none."""
    with Network(tmp_path_factory.mktemp("group")) as network:
        alpha, bravo = network(2, joined=False)
        alpha.invite()
        wait_for(lambda: alpha.status().findtext("ring-up") == "true", "the ring")
        yield alpha, bravo
        assert list(alpha.states()) == ["alpha"] and not bravo.states()


def test_group_corosync_has_no_rights_and_no_abstract_sockets(strangers):
    alpha, _ = strangers
    process = pathlib.Path(f"/proc/{alpha.child('noria-group', 'corosync')}")
    status = dict(line.split(":\t") for line in (process / "status").read_text().splitlines()
                  if ":\t" in line)
    assert "0" not in status["Uid"].split() and int(status["CapEff"], 16) == 0
    assert not (process / "root/etc/passwd").exists()
    # These names are the ones that pacemaker's corosync needs.
    assert "@cpg" not in (process / "net/unix").read_text()


def test_group_tokens_that_are_no_good(strangers):
    alpha, bravo = strangers
    token = alpha.invite("--lifetime", "1")
    other = "a" if token[20] != "a" else "b"
    for wrong in (token[:-1], token[:20] + other + token[21:], "hello"):
        assert "mistyped or cut off" in refusal(bravo, "group", "join", wrong, status=3)
    assert "another version" in refusal(bravo, "group", "join", "noria2-" + token[7:], status=3)
    wait_for(lambda: "token expired" in bravo.noria("group", "join", token, "--dry-run").err,
             "the token to expire", pause=0.5)


def test_group_refuses_a_taken_port_and_a_foreign_address(strangers):
    alpha, bravo = strangers
    token = alpha.invite()
    assert "does not have the address 192.0.2.77" in refusal(
        bravo, "group", "join", token, "--address", "192.0.2.77")
    assert "The member alpha has an address" in refusal(
        bravo, "group", "join", token, "--address", alpha.address)
    holder = ("import socket, sys; s = socket.socket(type=socket.SOCK_DGRAM);"
              "s.bind(('', 5415)); print(flush=True); sys.stdin.read()")
    with subprocess.Popen([*bravo.node.prefix, "/usr/bin/python3", "-c", holder],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        assert "UDP port 5415 of 192.0.2.2 is taken" in refusal(bravo, "group", "join", token)
    assert "can join" in bravo.do("group", "join", token, "--dry-run"), "the token is not used up"


def test_group_takes_no_address_that_moves_for_a_member(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    alpha.node.ip("address flush dev eth0", "address add 2001:db8::1/64 dev eth0 nodad")
    alpha.do("configure",
             text="set netconf-server listen six address 2001:db8::1 port 830\ncommit\n")
    alpha.node.ip("address add 2001:db8::80/64 dev eth0 nodad")  # Linux lists the newest first
    bravo.node.ip("address add 192.0.2.80/24 dev eth0")
    for member, address in ((alpha, "[2001:db8::80]"), (bravo, "192.0.2.80")):
        member.do("configure", text=f"set virtual-server web address {address}:80 "
                  "floating-address true\ncommit\n")
    assert "--address" in refusal(alpha, "group", "invite", "--address", "2001:db8::80")
    assert "in the group at 2001:db8::1," in alpha.do("group", "invite")
    alpha.do("group", "leave")
    alpha.node.ip(f"address add {alpha.address}/24 dev eth0")
    token = alpha.invite()
    assert "virtual address" in refusal(bravo, "group", "join", token, "--address", "192.0.2.80")
    assert list(alpha.states()) == ["alpha"]


def password_of(token):
    text = token.partition("-")[2].upper()
    return base64.b32decode(text + "=" * (-len(text) % 8))[27:43].hex()


def join_request(token, name="bravo", address="192.0.2.2", protocol=1):
    return (f'<join xmlns="{GROUP}"><password>{password_of(token)}</password>'
            f"<protocol>{protocol}</protocol><version>9.0</version><name>{name}</name>"
            f"<address>{address}</address></join>")


def test_group_refuses_a_twin_and_another_version(strangers):
    alpha, _ = strangers
    token = alpha.invite()
    with alpha.session() as session:
        for request, words in ((join_request(token, name="alpha"), "has a member alpha already"),
                               (join_request(token, name="a b"), "cannot be a member's"),
                               (join_request(token, address="2001:db8::2"), "same family"),
                               (join_request(token, protocol=2), "Noria 9.0 with protocol 2")):
            with pytest.raises(RpcError, match=words):
                session.rpc(request)


def test_group_token_opens_a_session_for_join_alone(strangers):
    alpha, bravo = strangers
    client = f"""
from ncclient import manager, operations
with manager.connect(host="{alpha.address}", username="noria-join", hostkey_verify=False,
                     password="{password_of(alpha.invite())}", look_for_keys=False,
                     allow_agent=False) as session:
    try:
        print(session.get_config("running"))
    except operations.RPCError as error:
        print(error.tag)"""
    done = subprocess.run([*bravo.node.prefix, "/usr/bin/python3", "-c", client], check=True,
                          capture_output=True, text=True, timeout=60)
    assert done.stdout == "access-denied\n"


def test_group_needs_corosync(group_factory):
    alpha = group_factory.add()
    alpha.prefix += ["env", "PATH=/usr/bin"]
    assert "install the package corosync" in refusal(alpha.start(), "group", "invite")
    assert not alpha.states()


def test_group_key_changes_when_the_last_member_returns(group_factory):
    alpha, bravo, charlie = group_factory(3)
    bravo.kill()
    charlie.kill()
    alpha.wait_for_present()
    assert "when all of its members are present" in alpha.do(
        "group", "remove", "charlie", "--alone")
    bravo.start()
    for member in (alpha, bravo):
        wait_for(lambda member=member: "all members use the new key" in member.log(), "the new key")
    assert set(bravo.states()) == {"alpha", "bravo"}
    wait_until_whole(alpha, bravo)


def test_group_over_ipv6(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    for member in (alpha, bravo):
        member.node.ip(f"address add 2001:db8::{member.number}/64 dev eth0 nodad")
    alpha.do("set", "netconf-server", "listen", "six", "address", "::", "port", "830")
    alpha.do("commit")
    token = alpha.invite("--address", "2001:db8::1", "--port", "6000")
    bravo.do("group", "join", token, "--yes")
    wait_until_whole(alpha, bravo)
    assert alpha.status().findtext("member[name='bravo']/link/address") == "2001:db8::2"


def test_group_join_asks_only_if_there_is_something_to_approve(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    web = "virtual-server web address 203.0.113.1 port 80"

    def commit(member, line):
        member.do("configure", text=f"{line}\ncommit\n")

    def is_asked(*options):
        return "add --yes" in refusal(bravo, "group", "join", token, *options)

    commit(alpha, f"set {web} real-server 198.51.100.11 80\nset director main sync-daemon master "
                  "interface eth0\nset vrrp web enabled false interface eth0 vrid 1 "
                  "virtual-address 203.0.113.1/24")
    token = alpha.invite()
    assert is_asked("--take-node")
    for member, line, options in (
            (bravo, "virtual-server own address 203.0.113.2 port 80", []),
            (bravo, web, []), (bravo, web, ["--take-group"]),
            (alpha, "netconf-server user anna password secret-enough", []),
            (alpha, "director main reconciliation exclusive true", []),
            (alpha, "nacm rule-list all group all", [])):
        commit(member, f"set {line}")
        assert is_asked(*options), line
        commit(member, "delete " + " ".join(line.split()[:2 if line.startswith("v") else 3]))
    commit(bravo, f"set {web} real-server 198.51.100.11 80")
    bravo.do("drain", "web")
    assert is_asked()
    commit(bravo, "resume web\ndelete virtual-server web")

    alpha.do("drain", "web")
    commit(alpha, "set --member alpha vrrp instance web priority 150")
    bravo.do("group", "join", token, "--dry-run")
    joined = bravo.noria("group", "join", token).out
    assert "web is only in the group: this node gets it" in joined and "has joined" in joined


def test_group_is_joined_by_netconf_with_the_whole_token(group_factory):
    alpha, bravo = group_factory(2, joined=False)
    with alpha.session() as inviter, bravo.session() as joiner:
        invitation = inviter.rpc(f'<invite xmlns="{GROUP}"><address>{alpha.address}</address>'
                                 "</invite>")
        token = re.search(r">(noria1-\w+)</token>", invitation)[1]
        join = (f'<join xmlns="{GROUP}"><password>{token}</password><protocol>1</protocol>'
                f"<version>0.8.0</version><name>bravo</name><address>{bravo.address}</address>"
                "</join>")
        with pytest.raises(RpcError, match="does not know the token"):
            inviter.rpc(join.replace(token, token[:-1]))
        with pytest.raises(RpcError, match="upgrade it to 0.8.0"):
            inviter.rpc(join.replace(">0.8.0<", ">0.7.0<"))
        admission = re.search("<membership.*</configuration>", inviter.rpc(join), re.S)[0]
        joiner.rpc(f'<enter xmlns="{GROUP}">{admission}</enter>')
        wait_until_whole(alpha, bravo)
        with pytest.raises(RpcError, match="has used this token"):
            inviter.rpc(join)
