"""UDP ports that say nothing: dead ones stay out, and those that are back come in.

A machine tells one peer of closed ports once a second, so most of many dead ports stay silent.
"""

import subprocess

import pytest

from health import check, health, status
from kit.daemons import fixture_ipvs_daemon  # noqa: F401 (a fixture)
from netconf import real, server, servers, stays, wait_for

pytestmark = pytest.mark.kernel

FAR = "198.51.100.11"
COUNT = 8  # a machine tells of six at once, then of one a second

SETUP = f"""
ip netns add far
ip link add near type veth peer name eth0 netns far
ip addr add 198.51.100.1/24 dev near; ip link set near up
ip -n far link set lo up; ip -n far link set eth0 up
ip -n far addr add {FAR}/24 dev eth0
"""

LISTEN = """
import socket, sys, time
ports = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(int(sys.argv[2]))]
for number, port in enumerate(ports):
    port.bind((sys.argv[1], 5000 + number))
time.sleep(1000)
"""

TIMES = "<delay-loop>1</delay-loop><timeout>1</timeout><retry>{}</retry><warmup>0</warmup>"


@pytest.fixture(name="far")
def fixture_far():
    subprocess.run(["sh", "-ec", SETUP], check=True)
    yield
    subprocess.run(["sh", "-ec", "ip link del near; ip netns del far"], check=True)


def listen(count=COUNT):
    return subprocess.Popen(["ip", "netns", "exec", "far", "/usr/bin/python3", "-c", LISTEN, FAR,
                             str(count)])


def end(process):
    process.kill()
    process.wait(10)


def states(session):
    return [one.get("state") for key, one in status(session).items() if key]


def configure(session, retry=0):
    session.set(servers(server(
        "web", "<protocol>udp</protocol>" + health(TIMES.format(retry) + check("it", "<udp/>"))
        + "".join(real(FAR, 5000 + number) for number in range(COUNT)), "192.0.2.80", 53)))


@pytest.mark.parametrize("retry", [0, 1])
def test_many_dead_ports_of_one_machine(far, session, retry):
    configure(session, retry)
    wait_for(lambda: set(states(session)) == {"down"}, "all to be down", 120)
    stays(lambda: set(states(session)) == {"down"}, "none comes in by being silent", 10)
    process = listen()
    try:
        wait_for(lambda: set(states(session)) == {"up"}, "all to be back", 120)
        stays(lambda: set(states(session)) == {"up"}, "all stay", 5)
    finally:
        end(process)
    wait_for(lambda: set(states(session)) == {"down"}, "all to be down again", 120)


def test_a_machine_that_is_off_is_down_with_a_short_time_out(far, session):
    process = listen()
    try:
        configure(session)
        wait_for(lambda: set(states(session)) == {"up"}, "all to be up", 120)
        subprocess.run("ip -n far link set eth0 down; ip neigh flush all", shell=True, check=True)
        wait_for(lambda: set(states(session)) == {"down"}, "all to be down")
        stays(lambda: set(states(session)) == {"down"}, "none comes in", 10)
        assert any("No route to host" in one["checks"]["it"].get("last-error", "")
                   for key, one in status(session).items() if key)
        subprocess.run("ip -n far link set eth0 up", shell=True, check=True)
        wait_for(lambda: set(states(session)) == {"up"}, "all to be back", 120)
    finally:
        end(process)
