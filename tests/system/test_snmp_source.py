"""A trap target's source address. A wrong one is reported, and costs no notification."""

import contextlib
import socket
import subprocess

import pytest

from daemon import nacm
from group_sync import in_sync
from kit.hosts import socket_in
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import wait_until_whole
from kit.snmp_traps import fixture_daemon, self_test  # noqa: F401 (a fixture)
from kit.snmp_users import agent
from netconf import RpcError, wait_for

pytestmark = pytest.mark.sanitized


def target(nms, source, more=""):
    address, port, *_ = nms.getsockname()
    return agent(f"<target><name>nms</name><address>{address}</address><port>{port}</port>"
                 f"<community>public</community><source-address>{source}</source-address>"
                 f"{more}</target>")


def receiver(address):
    nms = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
    nms.bind((address, 0))
    return nms


def sender_of(nms, message):
    nms.settimeout(30)
    while True:
        packet, sender = nms.recvfrom(1 << 16)
        if message.encode() in packet:
            return sender[0]


@contextlib.contextmanager
def having(address):
    flags = ["nodad"] if ":" in address else []
    subprocess.run(["ip", "address", "add", address, "dev", "lo", *flags], check=True)
    try:
        yield
    finally:
        subprocess.run(["ip", "address", "flush", "dev", "lo", "to", address], check=True)


@pytest.mark.parametrize("usual, source", [("127.0.0.1", "192.0.2.7"), ("::1", "2001:db8::7")])
def test_traps_leave_from_the_source_address_while_the_node_has_it(daemon, usual, source):
    with daemon.session() as session, receiver(usual) as nms:
        session.set(target(nms, source))
        for message in ("first", "second"):
            self_test(session, message)
            assert sender_of(nms, message) == usual
        with having(source):
            self_test(session, "third")
            assert sender_of(nms, "third") == source
    wait_for(lambda: f"from {source} again" in daemon.log(), "the end of the warning")
    assert daemon.log().count(f"cannot send from the source-address {source}") == 1


def test_a_waiting_inform_is_repeated_from_a_corrected_source_address(daemon):
    inform = "<type>inform</type><retries>10</retries>"
    with daemon.session() as session, receiver("127.0.0.1") as nms:
        session.set(target(nms, "127.0.0.7", inform))
        self_test(session, "waiting")
        assert sender_of(nms, "waiting") == "127.0.0.7"
        session.set(target(nms, "127.0.0.8", inform))
        wait_for(lambda: sender_of(nms, "waiting") == "127.0.0.8", "the repeated inform")


def test_a_source_address_of_the_other_family_is_refused(daemon):
    with daemon.session() as session, receiver("127.0.0.1") as nms:
        with pytest.raises(RpcError, match="both be IPv4"):
            session.set(target(nms, "::1"))


def test_each_member_sends_from_its_own_source_address(group_factory):
    def commit(line):
        done = alpha.noria("configure", text=f"set {line}\ncommit\n")
        assert done.status == 0, done.err
        return " ".join((done.out + done.err).split())

    alpha, bravo = members = group_factory(2, joined=False, configuration=nacm())
    sources = {alpha: "192.0.2.71", bravo: "192.0.2.72"}
    for member, source in sources.items():
        member.node.ip(f"address add {source}/24 dev eth0")
    bravo.join(alpha)
    wait_until_whole(*members)
    in_sync(*members)
    setting = "snmp-agent target nms source-address"
    commit("snmp-agent target nms address 192.0.2.1 community public")
    assert "alpha lacks 192.0.2.17" in commit(f"{setting} 192.0.2.17")
    assert "bravo lacks 192.0.2.71" in commit(f"{setting} {sources[alpha]}")
    assert "bravo lacks 192.0.2.27" in commit(f"--member bravo {setting} 192.0.2.27")
    assert "another address" not in commit(f"--member bravo {setting} {sources[bravo]}")
    with socket_in(alpha.node, socket.AF_INET, socket.SOCK_DGRAM) as nms:
        nms.bind(("192.0.2.1", 162))
        for member, source in sources.items():
            member.do("call", "emit-self-test", "message", f"test-{source}")
            assert sender_of(nms, f"test-{source}") == source
    wrong = alpha.noria("configure", text=f"set --member bravo {setting} ::1\ncommit\n")
    assert wrong.status and "both be IPv4" in wrong.err
