"""Checks by way of the virtual address: what they find out that others cannot."""

import subprocess

import pytest

from cli import advice_of, follow_advice
from director import director, directors, run
from health import HASTY, check, health, status, wait_state
from kit.traffic import CLEANUP, set_up_network
from netconf import RpcError, real, server, servers, stays, wait_for

pytestmark = pytest.mark.engine("IPVS")

ADDRESS, ADDRESS6 = "192.0.2.80", "2001:db8:2::80"
WAY = "<via>virtual-address</via>"
HTTP = check("page", "<http><url><path>/</path></url></http>", WAY)
FIRST_MARK = 268435456

# On all addresses of both families, those that come later, too.
SERVER = """
import http.server, socket
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()
    def log_message(self, *args):
        pass
class Server(http.server.ThreadingHTTPServer):
    address_family = socket.AF_INET6
Server(("::", 80), Handler).serve_forever()
"""

MORE_SETUP = f"""
sysctl -qw net.ipv4.conf.inside.accept_local=1 net.ipv4.conf.all.rp_filter=0
sysctl -qw net.ipv4.conf.inside.rp_filter=0
ip addr replace {ADDRESS6}/128 dev lo
ip addr replace 2001:db8:1::1/64 dev inside nodad
for n in 1 2; do
  ip -n web$n addr add 2001:db8:1::1$n/64 dev eth0 nodad
  ip -n web$n route add default via 2001:db8:1::1
  ip netns exec web$n sysctl -qw net.ipv4.ip_forward=0 # or others answer in its place
done
"""


class Web:
    """A real server in a namespace, which may have the virtual addresses or not."""

    def __init__(self, number):
        self.name = f"web{number}"
        self.address = f"198.51.100.1{number}"
        self.address6 = f"2001:db8:1::1{number}"
        self.port = 80
        self.programs = [subprocess.Popen(["ip", "netns", "exec", self.name, *command])
                         for command in (["/usr/bin/python3", "-c", SERVER],
                                         ["dnsmasq", "--keep-in-foreground", "--no-resolv",
                                          "--conf-file=/dev/null", "--user=", "--pid-file=",
                                          "--address=/www.example/192.0.2.9"])]

    def has(self, address, there=True, device="lo"):
        """Give the real server a virtual address, or take it away."""
        run("ip", "-n", self.name, "addr", "replace" if there else "del",
            f"{address}/{128 if ':' in address else 32}", "dev", device)

    def real(self, content="", address=None):
        return real(address or self.address, self.port, content)

    def end(self):
        for program in self.programs:
            program.kill()
            program.wait(10)


@pytest.fixture(name="webs")
def fixture_webs(ipvs):
    set_up_network()
    run("sh", "-e", "-c", MORE_SETUP)
    webs = [Web(1), Web(2)]
    webs[0].has(ADDRESS)
    webs[0].has(ADDRESS6)
    yield webs
    for web in webs:
        web.end()
    run("ip", "addr", "del", f"{ADDRESS6}/128", "dev", "lo")
    subprocess.run(["sh", "-c", CLEANUP], check=True)


def ways(ipvs):
    """{firewall mark: its real servers} in the kernel."""
    found, mark = {}, None
    for line in ipvs("-ln").splitlines():
        words = line.split()
        if line.startswith(("FWM", "TCP", "UDP")):
            mark = int(words[1]) if words[0] == "FWM" else None
        elif mark is not None and words[0] == "->":
            found.setdefault(mark, []).append(words[1].rsplit(":", 1)[0])
    return found


def by_way(reals, checks=HTTP, method="dr", address=ADDRESS, name="web", port=80, more=""):
    """A virtual server whose real servers are checked by way of its address."""
    return server(name, f"<forwarding-method>{method}</forwarding-method>{more}"
                  + health(HASTY + checks) + "".join(reals), address, port)


def wait_words(session, web, words, name="web", key=None):
    """Wait until a real server is down for an error that holds some words."""
    def found():
        one = status(session, name).get(key or f"{web.address}:{web.port}", {})
        errors = [c.get("last-error", "") for c in one.get("checks", {}).values()]
        return one.get("state") == "down" and any(words in error for error in errors)
    try:
        wait_for(found, words)
    except AssertionError as error:
        raise AssertionError(f"{error}: {status(session, name)}") from None


@pytest.mark.kernel
def test_dr_without_the_address_on_the_loopback(webs, daemon_factory, ipvs):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(by_way([web.real() for web in webs])))
        found = wait_state(session, webs[0], "up")
        assert found["checks"]["page"]["via"] == "virtual-address"
        wait_words(session, webs[1], "answers on its own address, but not for the virtual address "
                                     f"{ADDRESS}: is the address on its loopback?")
        assert ways(ipvs) == {FIRST_MARK: [webs[0].address], FIRST_MARK + 1: [webs[1].address]}
        webs[1].has(ADDRESS)
        wait_state(session, webs[1], "up")

        # They are no virtual servers.
        assert session.data("get").count("<virtual-server>") == 1
        before = ways(ipvs)
    daemon.stop()
    assert ways(ipvs) == before
    daemon.start()
    with daemon.session() as session:
        stays(lambda: ways(ipvs) == before, "services of the checks", 3)
        wait_for(lambda: status(session)[f"{webs[0].address}:80"]["checks"]["page"]["runs"] != "0",
                 "a check to run")
        wait_state(session, webs[0], "up")

        session.set(servers(server("web", real(webs[1].address, 80, operation="delete"))))
        wait_for(lambda: ways(ipvs) == {FIRST_MARK: [webs[0].address]}, "one service to go")
        session.set(servers(server("web", operation="delete")))
        wait_for(lambda: not ways(ipvs), "the services of the checks to go")


@pytest.mark.kernel
def test_what_others_have_is_left_to_them(webs, daemon_factory, ipvs):
    """An operator's services by mark, in the kernel's table and in the configuration."""
    ipvs("-A", "-f", str(FIRST_MARK), "-s", "rr")
    ipvs("-a", "-f", str(FIRST_MARK), "-r", "198.51.100.99:0", "-g")
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(by_way([webs[0].real()])))
        wait_state(session, webs[0], "up")
        theirs = {FIRST_MARK: ["198.51.100.99"]}
        assert ways(ipvs) == {**theirs, FIRST_MARK + 1: [webs[0].address]}

        session.set(servers(server("mine", real("198.51.100.98", 80), mark=FIRST_MARK + 1)))
        theirs[FIRST_MARK + 1] = ["198.51.100.98"]
        wait_for(lambda: ways(ipvs) == {**theirs, FIRST_MARK + 2: [webs[0].address]},
                 "the check to have another mark")
        wait_state(session, webs[0], "up")

        session.set('<health-engine xmlns="urn:noria:yang:noria-health"><check-marks>'
                    "<first>700</first><last>701</last></check-marks></health-engine>")
        wait_for(lambda: ways(ipvs) == {**theirs, 700: [webs[0].address]},
                 "a mark of the new range")

        # A table that is the agent's alone has these services, and others' are foreign there.
        session.set(directors(director("main", content="<reconciliation><interval>1</interval>"
                                       "<exclusive>true</exclusive></reconciliation>")))
        del theirs[FIRST_MARK]
        wait_for(lambda: ways(ipvs) == {**theirs, 700: [webs[0].address]}, "the foreign one to go")
        ipvs("-D", "-f", "700")
        wait_for(lambda: ways(ipvs) == {**theirs, 700: [webs[0].address]}, "the service to be back")


@pytest.mark.kernel
def test_tunnels_datagrams_and_ipv6(webs, daemon_factory, ipvs):
    for web in webs:
        run("ip", "netns", "exec", web.name, "sh", "-ec",
            "modprobe ipip || true; ip link set tunl0 up; "
            "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0")
    webs[0].has(ADDRESS, False)
    webs[0].has(ADDRESS, device="tunl0")
    dns = check("name", "<dns><type>A</type><name>www.example</name></dns>", WAY)
    six = [web.real(address=web.address6) for web in webs]
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(
            by_way([web.real() for web in webs], method="tun")
            + by_way([real(web.address, 53) for web in webs], dns, name="dns", port=53,
                     more="<protocol>udp</protocol>")
            + by_way(six, name="six", address=ADDRESS6)))
        wait_state(session, webs[0], "up")
        wait_words(session, webs[1], "has it a tunnel interface and the address?")
        for name, key in (("dns", "{0.address}:53"), ("six", "{0.address6}:80")):
            wait_for(lambda n=name, k=key: status(session, n)[k.format(webs[0])]["state"] == "up",
                     f"{name} to be up")
            wait_words(session, webs[1], "is the address on its loopback?", name,
                       key.format(webs[1]))


@pytest.mark.kernel
def test_a_setting_of_this_node_changes_no_verdict(webs, daemon_factory, ipvs):
    """Where the kernel drops the answers, real servers are not to blame."""
    run("sysctl", "-qw", "net.ipv4.conf.inside.accept_local=0")
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(by_way([webs[0].real()])))
        key = f"{webs[0].address}:80"

        def error():
            return status(session)[key]["checks"]["page"].get("last-error", "")
        wait_for(lambda: "net.ipv4.conf.inside.accept_local=1" in error(), "the setting's name")
        assert status(session)[key]["state"] == "unchecked"
        run("sysctl", "-qw", "net.ipv4.conf.inside.rp_filter=1")
        follow_advice(advice_of(error(), "sysctl"))
        wait_for(lambda: "net.ipv4.conf.inside.rp_filter=2" in error(), "the other one's name")
        follow_advice(advice_of(error(), "sysctl"))
        wait_state(session, webs[0], "up")


@pytest.mark.kernel
def test_a_director_in_another_namespace(webs, daemon_factory, netns):
    """It is on the same network, and does not hold the virtual address, as a backup does."""
    netns("edge")
    run("sh", "-ec", "ip link add to-edge type veth peer name eth0 netns edge;"
        "ip link set to-edge master inside up; ip -n edge link set eth0 up;"
        "ip -n edge addr add 198.51.100.2/24 dev eth0;"
        "ip -n edge route add default via 198.51.100.1")
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(directors(director("edge", "edge")) + servers(
            by_way([web.real() for web in webs], more="<director>edge</director>")))
        wait_state(session, webs[0], "up")
        wait_words(session, webs[1], "is the address on its loopback?")
        assert run("ipvsadm", "-ln", namespace="edge").count("FWM") == 2
        session.set(servers(server("web", operation="delete")))
        wait_for(lambda: "FWM" not in run("ipvsadm", "-ln", namespace="edge"), "them to go")


@pytest.mark.parametrize("kind, more, method, words", [
    ("<tcp/>", "", "nat", "choose dr or tun"),
    ("<ping/>", "", "dr", "only checks over TCP or UDP"),
    ("<mysql><username>olga</username></mysql>", "", "dr", "opens its own connection"),
    ("<udp/>", "", "dr", "require-reply"),
    ("<tcp/>", "<firewall-mark>7</firewall-mark>", "dr", "firewall-mark"),
])
def test_what_cannot_go_by_the_virtual_address_is_refused(session, kind, more, method, words):
    with pytest.raises(RpcError) as refused:
        session.set(servers(by_way([real("198.51.100.11", 80)], check("it", kind, WAY + more),
                                   method)))
    assert words in refused.value.message and refused.value.path.endswith("via")


def test_a_range_of_marks_without_any_is_refused(session):
    with pytest.raises(RpcError, match="No mark is in this range"):
        session.set('<health-engine xmlns="urn:noria:yang:noria-health"><check-marks>'
                    "<first>9</first><last>8</last></check-marks></health-engine>")
