"""Checks that start from a virtual address, as the node has no other one in the subnet."""

import contextlib
import socket

import pytest

from cli import noria
from health import check, health, status
from kit.hosts import Host, socket_in
from netconf import real, server, servers, wait_for
from verdict import Verdict
from vrrp import instance, vrrp

VIRTUAL, REAL = "10.7.0.80", "10.7.0.101"
TIMES = "<delay-loop>1</delay-loop><retry>0</retry><warmup>0</warmup><timeout>3</timeout>"
KINDS = {"tcp": "<tcp/>", "http": "<http><url><path>/</path></url></http>", "ping": "<ping/>",
         "udp": "<udp/>", "dns": "<dns/>", "mysql": "<mysql><username>a</username></mysql>"}
CAUSE = "starts from the virtual address {}, which the real server has too"


class Link:
    """A director, and a real server that listens on port 80."""

    def __init__(self, stack, daemon_factory):
        self.near, self.far = Host("near"), Host("far")
        for node in (self.near, self.far):
            stack.callback(node.end)
        self.near.ip(f"link add eth0 up type veth peer name eth0 netns {self.far.holder.pid}",
                     "link set lo up", "address add 10.9.0.11/24 dev eth0")
        self.far.ip("link set lo up", "link set eth0 up", f"address add {REAL}/24 dev eth0",
                    "address add 2001:db8::101/64 dev eth0 nodad")
        listener = stack.enter_context(socket_in(self.far, socket.AF_INET6))
        listener.bind(("", 80))
        listener.listen(1024)
        self.daemon = daemon_factory(null="all", prefix=self.near.prefix)
        stack.callback(self.daemon.kill_keepalived)
        stack.callback(self.daemon.stop)
        self.session = stack.enter_context(self.daemon.session())

    def serve(self, name, method, kind="tcp", virtual=VIRTUAL, address=REAL, port=80):
        self.session.set(servers(server(name, content(method, kind, address), virtual, port)))

    def result(self, name):
        """The state of the real server, and its check's last error."""
        one, = (one for key, one in status(self.session, name).items() if key)
        return one["state"], one["checks"]["it"].get("last-error", "")

    def wait_until_excused(self, name, virtual=VIRTUAL):
        wait_for(lambda: CAUSE.format(virtual) in self.result(name)[1], f"the cause in {name}",
                 pause=0.5)
        assert self.result(name)[0] == "unchecked"

    def diagnose(self, name):
        return noria(self.daemon, "diagnose", name, prefix=self.near.prefix, COLUMNS="400").out


def content(method, kind="tcp", address=REAL):
    return (f"<forwarding-method>{method}</forwarding-method>"
            + health(TIMES + check("it", KINDS[kind])) + real(address, 80))


@pytest.fixture(name="link")
def fixture_link(daemon_factory):
    with contextlib.ExitStack() as stack:
        yield Link(stack, daemon_factory)


def test_no_kind_of_check_blames_a_real_server_that_has_its_source(link):
    """It has the address for one virtual server, and so cannot answer for the others either."""
    link.far.ip(f"address add {VIRTUAL}/32 dev lo", "address add 2001:db8::80/128 dev lo")
    link.near.ip(f"address add {VIRTUAL}/24 dev eth0",
                 "address add 2001:db8::80/64 dev eth0 nodad preferred_lft 0")
    link.serve("web", "dr")
    link.serve("six", "tun", virtual="2001:db8::80", address="2001:db8::101")
    for port, kind in enumerate(KINDS, 1):
        link.serve(kind, "nat", kind, "192.0.2.80", port=port)
    for name in ("web", *KINDS):
        link.wait_until_excused(name)
    link.wait_until_excused("six", "2001:db8::80")
    found = Verdict(link.session)
    assert "its own address in the subnet" in found.find("check-degraded").text
    assert found.status != "well" and not found.find("real-server-down")
    out = link.diagnose("tcp")
    assert f"whose packets start from the virtual address {VIRTUAL}" in out
    assert "check that it runs" not in out

    link.near.ip("address add 2001:db8::1/64 dev eth0 nodad")
    wait_for(lambda: link.result("six")[0] == "up", "the check to pass", pause=0.5)


def test_the_advice_mends_an_address_of_vrrp_behind_a_mark(link):
    link.far.ip(f"address add {VIRTUAL}/32 dev lo")
    link.session.set(vrrp(instance(address=VIRTUAL)))
    wait_for(lambda: VIRTUAL in link.near.shell("ip address"), "the address", pause=0.2)
    link.session.set(servers("<virtual-server><name>web</name><firewall-mark>7</firewall-mark>"
                             f"{content('dr')}</virtual-server>"))
    link.wait_until_excused("web")
    assert "make that a /32, then give this node its own address" in link.result("web")[1]
    link.session.set(vrrp(instance(address=VIRTUAL).replace(">24<", ">32<")))
    wait_for(lambda: f"{VIRTUAL}/24" not in link.near.shell("ip address"), "the reload", pause=0.2)
    link.near.ip("address add 10.7.0.1/24 dev eth0")
    wait_for(lambda: link.result("web")[0] == "up", "the check to pass", pause=0.5)


@pytest.mark.parametrize("method", ["nat", "dr"])
def test_a_real_server_that_lacks_the_source_is_judged(link, method):
    """With nat the address is its gateway. With dr it may redirect the address by its filter."""
    link.near.ip(f"address add {VIRTUAL}/24 dev eth0")
    link.serve("web", method)
    wait_for(lambda: link.result("web")[0] == "up", "the check to pass", pause=0.5)
    link.far.ip(f"address del {REAL}/24 dev eth0")
    wait_for(lambda: link.result("web")[0] == "down", "the check to fail", pause=0.5)
    assert ("from the virtual address" in link.result("web")[1]) == (method == "dr")
