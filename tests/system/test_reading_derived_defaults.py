"""A default that depends on other settings is read as the value in use."""

import pytest

from cli import noria
from kit.datastores import get_data
from netconf import SERVERS
from released_calls import ROUTER
from restconf import DATA, REAL, RUNNING, WEB, Server

OPERATIONAL = "/restconf/ds/ietf-datastores:operational"
ARP = "/noria-vrrp:vrrp/instance=a/gratuitous-arp"
ARP_LEAVES = ("delay", "repeat", "refresh-repeat", "lower-priority-delay", "lower-priority-repeat")
GUE = "virtual-server web forwarding-method tun tunnel type gue port 6080 checksum full"
OWN = "virtual-server web real-server 10.0.0.1:80"


def arp(*values):
    return ARP, dict(zip(ARP_LEAVES, values))


def tunnel(server, *values):
    return f"{server}/tunnel", dict(zip(("type", "port", "checksum"), values))


CASES = {
    "arp": ([], *arp(5, 5, 1, 5, 5)),
    "minimal": (["vrrp announcements minimal true"], *arp(0, 1, None, 0, 1)),
    "strict": (["vrrp strict true"], *arp(5, 5, 1, 0, 0)),
    "not-strict": (["vrrp strict true", "vrrp instance a strict false"], *arp(5, 5, 1, 5, 5)),
    "set": (["vrrp instance a gratuitous-arp delay 9"], *arp(9, 5, 1, 5, 5)),
    "tunnel": ([], *tunnel(REAL, "ipip", None, "none")),
    "inherited": ([GUE], *tunnel(REAL, "gue", 6080, "full")),
    "own-method": ([GUE, f"{OWN} forwarding-method tun"], *tunnel(REAL, "ipip", None, "none")),
    "own-type": ([GUE, f"{OWN} tunnel type gre"], *tunnel(REAL, "gre", None, "none")),
    "sorry": ([GUE, "virtual-server web sorry-server 10.0.0.9:80"],
              *tunnel(f"{WEB}/sorry-server=10.0.0.9,80", "gue", 6080, "full")),
}


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory):
    agent = Server(tmp_path_factory.mktemp("agent")).start()
    yield agent
    agent.stop()


def value(client, path):
    answer = client.ask("GET", path)
    return None if answer.status == 404 else answer.json.popitem()[1]


@pytest.mark.parametrize("lines, path, values", CASES.values(), ids=CASES)
def test_the_leaf_and_the_operational_datastore_have_the_value_in_use(agent, lines, path, values):
    agent.reset()
    with agent.session() as session:
        session.set(ROUTER)
    done = noria(agent, "configure", text="".join(f"set {line}\n" for line in lines) + "commit\n")
    assert done.status == 0, done.err
    with agent.client() as client:
        whole = value(client, OPERATIONAL + path)
        assert {leaf: whole.get(leaf) for leaf in values} == values
        for store in (DATA, RUNNING, OPERATIONAL):
            assert {leaf: value(client, f"{store}{path}/{leaf}") for leaf in values} == values
        for store in (DATA, RUNNING):  # what a client may write back
            shown = value(client, f"{store}{path}?with-defaults=report-all")
            assert not {"repeat", "checksum"} & set(shown)


def test_get_has_the_derived_defaults_and_get_config_has_not(agent):
    agent.reset()
    report_all = ('<with-defaults xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-with-defaults">'
                  "report-all</with-defaults>")
    with agent.session() as session:
        session.set(ROUTER)
        got = session.rpc(f"<get>{report_all}</get>")
        assert all(f"<{leaf}>" in got for leaf in (*ARP_LEAVES, "checksum"))
        assert "<refresh-repeat>" not in session.rpc("<get/>") + session.rpc(
            f"<get-config><source><running/></source>{report_all}</get-config>")


def test_a_derived_default_has_the_origin_default(agent):
    agent.reset()
    with agent.session() as session:
        assert ':default">ipip<' in get_data(
            session, "operational", f'<xpath-filter xmlns:s="{SERVERS}">//s:real-server/s:tunnel'
            "</xpath-filter><with-origin/>")


def test_when_busy_is_read_only_as_a_leaf_of_the_configuration(agent):
    """The candidate needs no DRBD."""
    path = "/restconf/ds/ietf-datastores:candidate/noria-volume:volumes/resource=db"
    with agent.session() as session, agent.client() as client:
        session.edit('<volumes xmlns="urn:noria:yang:noria-volume"><resource><name>db</name>'
                     "</resource></volumes>")
        assert value(client, f"{path}/when-busy") == "refuse"
        assert "when-busy" not in value(client, f"{path}?with-defaults=report-all")[0]
        session.rpc("<discard-changes/>")
