"""Ordinary slips and harmless changes on serving pairs, each under both guards (slips.py)."""

import subprocess

import pytest

import rig
import slips
from kit.nodes import ADDRESS
from kit.pairs import GATEWAY, directors, set_forwarding

WEB, VRRP, SCRIPT = "set virtual-server web", "set vrrp instance web", "set vrrp script proxy"
CHECK, REALS = f"{WEB} health check page", ["198.51.100.21:80", "198.51.100.22:80"]
SPARE = "198.51.100.23:80"
INSTANCE = [f"{VRRP} interface eth0 vrid 51 virtual-address {ADDRESS}/24",
            "set --member alpha vrrp instance web priority 150"]

# CI plays the first rows of the proxy's two tables.
PROXY_SLIPS = {
    "script": f"{SCRIPT} command '/usr/bin/pgrep -x haprxy'",
    "other-address": f"delete vrrp instance web virtual-address {ADDRESS}; "
                     f"{VRRP} virtual-address 192.0.2.10/24",
    "interface": f"{VRRP} interface eht0",
    "instance-deleted": "delete vrrp instance web",
    "script-path": f"{SCRIPT} command /usr/bin/pgrpe",
    "script-of-standby": "set --member bravo vrrp script proxy command /usr/bin/false",
    "second-script": f"set vrrp script more command /usr/bin/false; {VRRP} track-script more",
    "weighted-script": "set vrrp script more command /usr/bin/false; "
                       f"{VRRP} track-script more weight -60",
    "reversed-script": f"{VRRP} track-script proxy reverse true",
    "tracked-interface": f"{VRRP} track-interface eth7",
    "vrid": f"{VRRP} vrid 15",
    "vrid-of-one-member": "set --member bravo vrrp instance web vrid 15",
    "disabled": f"{VRRP} enabled false",
    "own-address": f"{VRRP} virtual-address 192.0.2.1/24",
    "peer-address": f"{VRRP} virtual-address 192.0.2.2/24",
    "foreign-address": f"{VRRP} virtual-address 192.0.2.200/24",
    "prefix": f"{VRRP} virtual-address {ADDRESS}/2",
    "rename": f"rename vrrp instance web front; {SCRIPT} command /usr/bin/false",
    "slow-script": f"{SCRIPT} interval 3 fall 3; {VRRP} track-script proxy weight -60 => "
                   f"{SCRIPT} command /usr/bin/false",
    "dead-tracked-server": f"set virtual-server new address {ADDRESS}:81 real-server 127.0.0.1:81; "
                           "set virtual-server new health retry 3 delay-before-retry 3 check port "
                           f"tcp; {VRRP} track-virtual-server new",
    "script-user": f"{SCRIPT} command '/usr/bin/test -w /' interval 2 fall 4 => "
                   "set vrrp script-user nobody",
    "accept-mode": f"{VRRP} accept-mode false",
}
PROXY_HARMLESS = {
    "script": f"{SCRIPT} command '/usr/bin/test -d /'",
    "second-address": f"{VRRP} virtual-address 192.0.2.101/24",
    "arp": f"{VRRP} gratuitous-arp delay 3",
    "script-interval": f"{SCRIPT} interval 2 fall 2",
    "script-weight": f"{VRRP} track-script proxy weight -100",
    "second-script": f"set vrrp script more command /usr/bin/true; {VRRP} track-script more",
    "priority": "set --member alpha vrrp instance web priority 160",
    "no-preemption": f"{VRRP} preempt enabled false",
    "new-instance": "set vrrp instance two interface eth0 vrid 52 virtual-address 192.0.2.102/24",
    "rename": "rename vrrp instance web front",
}
DIRECTOR_SLIPS = {
    "url": f"{CHECK} http url /helth",
    "check-port": f"{CHECK} connect-port 8080",
    "second-check": f"{WEB} health check more connect-port 81 tcp",
    "quorum": f"{WEB} health quorum 20",
    "port": f"{WEB} address {ADDRESS}:443",
    "protocol": f"{WEB} protocol udp",
    "deleted": "delete virtual-server web",
    "disabled": f"{WEB} enabled false",
    "method": f"{WEB} forwarding-method dr",
    "weights": "; ".join(f"{WEB} real-server {real} weight 0" for real in REALS),
    "real-ports": "; ".join(f"delete virtual-server web real-server {real}; "
                            f"{WEB} real-server {real}80" for real in REALS),
    "real-addresses": "; ".join(f"delete virtual-server web real-server {real}; "
                                f"{WEB} real-server {real.replace('.2', '.3')}" for real in REALS),
    "gateway": "delete vrrp instance web virtual-address 198.51.100.100",
    "rename": "rename virtual-server web shop; "
              "set virtual-server shop health check page http url /helth",
    "url-without-quorum": f"delete virtual-server web real-server {REALS[0]}; "
                          f"{WEB} health quorum 2 => {CHECK} http url /helth",
    "url-of-half-the-quorum": f"{WEB} health quorum 2 retry 3 => {WEB} real-server {REALS[0]} "
                              "health check own http url /helth",
    "weight-below-the-quorum": f"{WEB} real-server {REALS[0]} weight 9; {WEB} health quorum 5; "
                               f"{VRRP} track-virtual-server web => "
                               f"{WEB} real-server {REALS[0]} weight 1",
    "url-of-one-server": f"{WEB} real-server {SPARE} => {CHECK} http url /health?only=.21",
    "check-that-hangs": f"{CHECK} timeout 20 http url /health?hang",
}
DIRECTOR_HARMLESS = {
    "weight": f"{WEB} real-server {REALS[0]} weight 5",
    "one-weight-0": f"{WEB} real-server {REALS[0]} weight 0",
    "one-real-server-less": f"delete virtual-server web real-server {REALS[0]}",
    "scheduler": f"{WEB} scheduler rr",
    "url": f"{CHECK} http url /health?full",
    "delay-loop": f"{WEB} health delay-loop 60",
    "second-check": f"{WEB} health check more tcp",
    "new-server-that-is-down": f"set virtual-server new address {ADDRESS}:81 real-server "
                               f"{REALS[0]}1; set virtual-server new health check port tcp; "
                               f"{WEB} scheduler lc",
    "rename": "rename virtual-server web shop",
    "repair-of-the-quorum": f"{WEB} health quorum 3 => {WEB} health quorum 2",
    "url-without-quorum": f"{WEB} health quorum 3 => {CHECK} http url /health?full",
    "one-lost-answer": f"{WEB} health retry 3 => {CHECK} http url /health?lose=1",
    "one-lost-answer-of-the-only-server": f"delete virtual-server web real-server {REALS[0]} => "
                                          f"{CHECK} http url /health?lose=2",
}

# The first request with 'lose' in its URL gets an error, and none with 'hang' gets an answer.
# A URL with 'only' works on the address whose end it names.
HTTP = """
import contextlib, socket
listener = socket.create_server(("", 80))
seen, hanging = set(), []
print(flush=True)
while True:
    with contextlib.suppress(OSError), listener.accept()[0] as client:
        client.settimeout(1)
        line = client.recv(999).partition(b"\\n")[0]
        if b"hang" in line:
            hanging.append(client.dup())
            continue
        works = line.startswith(b"GET /health") and (b"lose" not in line or line in seen)
        works &= b"only" not in line or client.getsockname()[0][-3:].encode() in line
        seen.add(line)
        client.sendall(b"HTTP/1.0 %d x\\r\\n\\r\\n" % (200 if works else 503))
"""


def rows(table):
    return pytest.mark.parametrize("lines", table.values(), ids=list(table))


def operate(member, *client):
    """An operator on a member, and a client that gives up as soon as a browser would try again."""
    operator = slips.Operator()
    operator.daemon, operator.prefix = member, member.node.prefix
    return operator, lambda: not subprocess.run(
        [*member.switch.prefix, "curl", "-sf", "--noproxy", "*", "--connect-timeout", "0.3", "-m2",
         *client], stdin=subprocess.DEVNULL, capture_output=True, check=False).returncode


@pytest.fixture(name="proxy", scope="module")
def fixture_proxy(tmp_path_factory):
    with directors(tmp_path_factory.mktemp("proxy")) as (alpha, bravo):
        alpha.start_service()
        bravo.start_service()
        alpha.commit(f"{SCRIPT} command /usr/bin/true", *INSTANCE, f"{VRRP} track-script proxy")
        yield operate(alpha, f"telnet://{ADDRESS}:80")


@pytest.fixture(name="balancers", scope="module")
def fixture_balancers(tmp_path_factory):
    with directors(tmp_path_factory.mktemp("directors"), null=False, links=2) as (alpha, bravo):
        alpha.switch.add_host("real", *(each[:-3] for each in (*REALS, SPARE)), link=1,
                              gateway=GATEWAY).start(HTTP)
        set_forwarding(alpha, 1)
        set_forwarding(bravo, 1)
        alpha.commit(*(f"{WEB} address {ADDRESS}:80 real-server {each}" for each in REALS),
                     f"{CHECK} http url /health", *INSTANCE,
                     f"{VRRP} virtual-address {GATEWAY}/24 interface eth1")
        yield operate(bravo, f"http://{ADDRESS}/health")


@rows(PROXY_SLIPS)
def test_a_slip_on_a_proxy(proxy, lines):
    slips.check_slip(*proxy, lines)


@rows(PROXY_HARMLESS)
def test_a_harmless_change_on_a_proxy(proxy, lines):
    slips.check_harmless(*proxy, lines)


def test_a_loss_that_the_operator_accepts_is_not_rolled_back(proxy):
    assert slips.play(*proxy, PROXY_SLIPS["vrid"], slips.ACCEPT)[0] == slips.KEPT


@pytest.mark.kernel
def test_a_wrong_route_is_named_as_not_watched(balancers):
    outcome, _, text = slips.play(
        *balancers, f"{VRRP} virtual-route 192.0.2.200/32 gateway 192.0.2.253")
    assert outcome == slips.KEPT and "not watched" in text and "virtual-route" in text


@pytest.mark.kernel
@rows(DIRECTOR_SLIPS)
def test_a_slip_on_directors(balancers, lines):
    slips.check_slip(*balancers, lines)


@pytest.mark.kernel
@rows(DIRECTOR_HARMLESS)
def test_a_harmless_change_on_directors(balancers, lines):
    slips.check_harmless(*balancers, lines)


@pytest.mark.guests
def test_slips_and_harmless_changes_on_a_volume():
    rig.boot("volume_slips_guests.py", nodes=3, memory="512M").check_scene("slips_on_a_volume")
