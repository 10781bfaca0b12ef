"""Under the shipped units, a process that the agent cannot replace leads to a harmless restart."""

import pathlib

import pytest

from cli import noria
from daemon import SOURCE
from kit.sandbox import agent_of, configure, shows
from netconf import wait_for
from service_manager import IN_A_GUEST, SOCKET, booted

pytestmark = [pytest.mark.kernel, IN_A_GUEST]

LOG = pathlib.Path("/run/resilience.log")
LINK = "ip link add hang0 up type veth peer name hang1; ip link set hang1 up; " \
       "ip address add 203.0.113.2/24 dev hang0; sysctl -q net.ipv4.ip_forward=1"


@pytest.fixture(name="node", scope="module")
def fixture_node():
    LOG.touch()
    with booted((SOURCE / "dist" / "noria.xml").read_text(), LOG, before=LINK) as run:
        configure("set virtual-server web address 203.0.113.1 port 80 real-server 203.0.113.11 80",
                  "set virtual-server web health delay-loop 1 timeout 1 retry 0",
                  "set virtual-server web health check flag file path /tmp/flag",
                  "set vrrp instance web interface hang0 virtual-router-id 51",
                  "set vrrp instance web virtual-address 203.0.113.1 prefix-length 24")
        shows("vrrp/instance/state", "master")
        yield run
        print(noria(SOCKET).out, LOG.read_text())
        configure("delete virtual-server web", "delete vrrp")
        run("ip", "link", "delete", "hang0")


@pytest.mark.parametrize("name", ["noriad", "noria-root", "noria-commands"])
def test_resilience_unit_restarts_the_agent_and_keeps_serving(node, name):
    def served():
        return node("sh", "-c", "cat /run/noria/vrrp/*.pid; ipvsadm -Sn; ip -4 -br address")

    def restarted():
        assert served() == before
        return agent_of(node) not in ("0", agent)

    before, agent, process = served(), agent_of(node), node("pgrep", "-x", name)
    assert "203.0.113.1/24" in before and "203.0.113.11:80" in before
    node("truncate", "--size=0", "/run/noria/crashes")  # three cases would raise agent-crashing
    node("kill", "-STOP", process)
    wait_for(restarted, "the next agent", 120, 3)
    wait_for(lambda: "All is well" in noria(SOCKET).out, "a well agent", pause=2)
    assert served() == before
    assert process not in node("pgrep", "-x", name).split()
    assert name == "noriad" or f"{name} does not answer" in LOG.read_text()
    assert "real-server-down" not in LOG.read_text()


def test_resilience_unit_follows_the_remount_of_its_state_folder(node):
    assert node("sh", "-ec", """
        systemctl stop noriad; cp -a /var/lib/noria /run/saved-state
        mount -t tmpfs -o mode=700 state /var/lib/noria; cp -a /run/saved-state/. /var/lib/noria
        mount -o remount,ro /var/lib/noria; systemctl start noriad; echo started""") == "started"
    agent = agent_of(node)
    wait_for(lambda: "storage-failed" in noria(SOCKET, "alarms").out, "the alarm", pause=1)
    node("mount", "-o", "remount,rw", "/var/lib/noria")
    wait_for(lambda: "storage-failed" not in noria(SOCKET, "alarms").out, "its end", pause=1)
    configure("set virtual-server web scheduler rr")
    assert agent_of(node) == agent
