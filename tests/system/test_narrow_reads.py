"""A read builds only what it returns, a few entries at a time, and yet returns the same."""

import concurrent.futures
import pathlib
import re
import xml.etree.ElementTree as ElementTree

import pytest

from health import HEALTH, check, health
from kit.datastores import mode
from kit.limits import KEEPS_WHAT_IS_FREED
from netconf import SERVERS, real, server, servers
from restconf import ALL, DATA, VS, XML, Server
from verdict import wait_until_well

COUNT = 40  # more than the agent reads in one batch
OPERATIONAL = "/restconf/ds/ietf-datastores:operational"
PATHS = ["name", "scheduler", "persistence", "real-server", "real-server/weight",
         "real-server/enabled", "noria-health:health", "noria-health:health/quorum",
         "noria-health:health/check/number", "noria-health:health/status/servers-up",
         "real-server/noria-health:health/status/check/state"]
KEYS = {"virtual-server": {"name"}, "real-server": {"address", "port"}, "check": {"name"}}


def numbered(number, reals=2):
    """Every other virtual server has a check that passes once, and then rests."""
    checks = health("<delay-loop>86400</delay-loop><warmup>0</warmup>" + check("it", "<on/>"))
    return server(f"s{number}", (checks if number % 2 else "<scheduler>rr</scheduler>") + "".join(
        real(f"10.0.0.{host + 1}", 80, f"<weight>{host + 2}</weight>") for host in range(reals)),
        f"198.18.{number // 250}.{number % 250 + 1}", 80)


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory):
    agent = Server(tmp_path_factory.mktemp("reads")).start()
    with agent.session() as session:
        session.set(servers("".join(map(numbered, range(COUNT)))))
        wait_until_well(session)
    yield agent
    agent.stop()


def select(name, value, steps):
    """What the parameter 'fields' leaves of a JSON value. A list entry keeps its keys."""
    if not steps:
        return value
    if isinstance(value, list):
        return [select(name, each, steps) for each in value]
    return {key: select(key, below, steps[1:]) if key == steps[0] else below
            for key, below in value.items() if key == steps[0] or key in KEYS.get(name, ())}


@pytest.mark.parametrize("store", [DATA, OPERATIONAL])
def test_fields_are_a_part_of_the_full_read(agent, store):
    with agent.client() as client:
        full = client.get(store + ALL)[f"{VS}:virtual-servers"]["virtual-server"]
        assert len(full) == COUNT + 1
        for path in PATHS:
            part = select("virtual-server", full, path.split("/"))
            container = {f"{VS}:virtual-servers": {"virtual-server": part}}
            assert client.get(f"{store}{ALL}/virtual-server?fields={path}") == {
                f"{VS}:virtual-server": part}, path
            assert client.get(f"{store}{ALL}?fields=virtual-server({path})") == container, path
            assert client.get(f"{store}?fields={ALL[1:]}/virtual-server({path})") == {
                "ietf-restconf:data": container}, path


@pytest.mark.parametrize("path", ["", ALL, ALL + "?content=nonconfig", ALL + "?depth=3"])
def test_xml_has_all_virtual_servers_in_their_container(agent, path):
    with agent.client() as client:
        root = ElementTree.fromstring(f"<x>{client.ask('GET', DATA + path, Accept=XML).text}</x>")
    [container] = root.iter(f"{{{SERVERS}}}virtual-servers")
    names = {each.text for each in container.iterfind("{*}virtual-server/{*}name")}
    assert names >= {f"s{number}" for number in range(1, COUNT, 2)}


@pytest.mark.parametrize("defaults", ["explicit", "report-all"])
def test_a_plain_path_selects_the_same_as_any_other_xpath(agent, defaults):
    """In parentheses, a path is evaluated by libyang, on a tree with all the state."""
    def read(expression):
        return session.data("get", f'<filter type="xpath" xmlns:v="{SERVERS}" xmlns:h="{HEALTH}" '
                                   f'select="{expression}"/>{mode(defaults)}')

    with agent.session() as session:
        for path in PATHS:
            own, mark, rest = f"virtual-servers/virtual-server/{path}".partition("/noria-health:")
            xpath = "".join([*(f"/v:{step}" for step in own.split("/")),
                             *(f"/h:{step}" for step in rest.split("/") if mark)])
            assert read(xpath) == read(f"({xpath})"), path


def test_a_filter_compares_a_leaf_in_one_list_and_selects_another(agent):
    content = (f'<virtual-server><health xmlns="{HEALTH}"><status><servers-up>2</servers-up>'
               "</status></health><real-server><weight>3</weight><port/></real-server>"
               "</virtual-server>")
    with agent.session() as session:
        data = session.data("get", f'<filter type="subtree">{servers(content)}</filter>')
    assert (data.count("<quorum-state>"), data.count("<weight>3<")) == (COUNT // 2, COUNT + 1)


@KEEPS_WHAT_IS_FREED
def test_full_reads_take_little_more_memory_than_their_replies(daemon_factory):
    """The trees of a reply would take seven times its size."""
    def kibibytes(kind):
        return int(re.search(rf"{kind}:\s*(\d+)", (folder / "status").read_text())[1])

    def read(_):
        with daemon.session() as reader:
            return reader.data("get", f'<filter type="subtree">{servers("")}</filter>')

    daemon = daemon_factory(null="all")
    folder = pathlib.Path(f"/proc/{daemon.process.pid}")
    with daemon.session() as session:
        session.set(servers("".join(numbered(2 * number + 1, 5) for number in range(1000))))
        wait_until_well(session)
    (folder / "clear_refs").write_text("5")
    before = kibibytes("VmRSS")
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        replies = list(pool.map(read, range(4)))
    assert [reply.count("<real-server>") for reply in replies] == [5000] * 4
    assert (kibibytes("VmHWM") - before) * 1024 < 2.5 * sum(map(len, replies))
