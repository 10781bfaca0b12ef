"""A narrow read stays cheap in a large configuration. An abandoned read delays no other client."""

import pathlib
import re
import resource

import pytest

import cli
from daemon import AGENT
from health import check, health
from long_lists import cost
from netconf import SERVERS, real, server, servers, wait_for
from restconf import ALL, DATA, Server
from verdict import wait_until_well

EVENTS = "urn:ietf:params:xml:ns:netconf:notification:1.0"


def host(number: int) -> str:
    return f"10.0.{number // 250}.{number % 250 + 1}"


def subtree(content: str) -> str:
    return f"<filter>{servers(content)}</filter>"


def xpath(path: str) -> str:
    return f'<filter type="xpath" xmlns:v="{SERVERS}" select="{path}"/>'


def rows(reply: str) -> list[tuple[str, str]]:
    return re.findall(r"<real-server><address>([^<]*)</address><port>(\d+)<", reply)


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory):
    """The virtual server many has 3,000 real servers on port 80, and one on 81."""
    agent = Server(tmp_path_factory.mktemp("costs")).start()
    checks = health("<delay-loop>86400</delay-loop><warmup>0</warmup>" + check("it", "<on/>"))
    reals = "".join(real(host(number), 80) for number in range(3000)) + real(host(7), 81)
    with agent.session() as session:
        session.set(servers(server("many", checks + reals, "198.18.0.1", 80) + server(
            "six", real("2001:db8::a", 80) + real("2001:db8::b", 80), "2001:db8::1", 80)))
        wait_until_well(session)
    yield agent
    agent.stop()


def busy_threads(pid: int) -> int:
    """The threads that compute, and have done so for a second."""
    stats = (path.read_text().rsplit(")", 1)[1].split()
             for path in pathlib.Path(f"/proc/{pid}/task").glob("*/stat"))
    return sum(stat[0] == "R" and int(stat[11]) >= 100 for stat in stats)


def least_cost(agent, work) -> float:
    return min(cost(agent, work) for _ in range(3))


def test_one_real_server_costs_a_part_of_all(agent):
    path = ("/v:virtual-servers/v:virtual-server[v:name='many']"
            f"/v:real-server[v:address='{host(7)}'][v:port='80']")
    url = f"{DATA}{ALL}/virtual-server=many/real-server={host(7)},80"
    one = server("many", real(host(7), 80))
    order = server("many", real(host(7), 80, '<drain xmlns="urn:noria:yang:noria-operations"/>'))
    with agent.session() as session, agent.client() as client:
        assert rows(session.data("get", subtree(one))) == [(host(7), "80")]
        assert rows(session.data("get", xpath(path))) == [(host(7), "80")]
        whole = least_cost(agent, lambda: session.data("get", subtree(server("many"))))
        for work in (lambda: session.data("get", subtree(one)),
                     lambda: session.data("get", xpath(path)), lambda: client.get(url),
                     lambda: session.rpc('<action xmlns="urn:ietf:params:xml:ns:yang:1">'
                                         f"{servers(order)}</action>")):
            assert least_cost(agent, work) < whole / 3


def test_a_narrow_read_leaves_out_nothing_that_is_asked_for(agent):
    def at(address: str) -> str:
        return f"<real-server><address>{address}</address></real-server>"

    seven = [(host(7), "80"), (host(7), "81")]
    with agent.session() as session:
        def read(*tops: str) -> list[tuple[str, str]]:
            return sorted(rows(session.data("get", f"<filter>{''.join(tops)}</filter>")))

        assert read(servers(server("many", at(host(7))))) == seven
        assert read(servers(server("many", at(host(7)) + at(host(8))))) == [*seven, (host(8), "80")]
        assert read(servers(server("many", at(host(7))) + server("six", at("2001:DB8:0::A")))) == [
            *seven, ("2001:db8::a", "80")]
        assert read(servers(server("six", at("2001:DB8:0::A")))) == [("2001:db8::a", "80")]
        assert len(read(servers(server("many", at(host(7)))), servers(""))) > 3000
        assert rows(session.data("get", xpath(
            "/v:virtual-servers/v:virtual-server[v:name='six']"
            "/v:real-server[v:address='2001:db8::b']"))) == [("2001:db8::b", "80")]


def test_a_filter_with_many_names_costs_about_as_much_as_all(agent):
    named = "".join(real(host(number), 80) for number in range(1000, 2000))
    many = subtree(server("many", named + "<real-server><port>81</port></real-server>"))
    with agent.session() as session:
        assert sorted(rows(session.data("get", many))) == sorted(
            [(host(7), "81"), *((host(number), "80") for number in range(1000, 2000))])
        whole = least_cost(agent, lambda: session.data("get", subtree(server("many"))))
        assert least_cost(agent, lambda: session.data("get", many)) < 5 * whole


def test_a_diagnosis_costs_about_as_much_as_a_list_of_the_real_servers(agent):
    def command_cost(command: str) -> float:
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        assert len(cli.noria(agent, command, "many").lines) > 3000
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before

    assert any(command_cost("diagnose") < 3 * command_cost("servers") for _ in range(4))


def test_reads_whose_clients_have_left_hold_nobody_up(tmp_path):
    """The two expressions would take minutes, so the agent is killed at the end."""
    endless = xpath("//v:real-server[v:address = following::v:real-server/v:address]")
    agent = Server(tmp_path).start()
    try:
        with agent.session() as session:
            session.set(servers("".join(
                server(f"s{number}", "".join(real(host(row), 80) for row in range(7)),
                       f"198.18.{host(number)[5:]}", 80)
                for number in range(1000))))
            with agent.session() as first, agent.session() as second:
                for leaving in first, second:
                    leaving.request(f"<get>{endless}</get>")
                wait_for(lambda: busy_threads(agent.process.pid) >= 2, "both reads to compute")
                with agent.client() as client:
                    client.connection.request("GET", DATA + ALL,
                                              headers={"Authorization": client.authorization})
                    wait_for(lambda: "by HTTP" in agent.log(), "the request to arrive")
                wait_for(lambda: re.search("GET .* operation-failed", agent.log()),
                         "the waiting read to end", 30)
            with agent.client() as client:
                assert "s999" in str(client.get(DATA + ALL))
            assert "<name>s999</name>" in session.data("get")
    finally:
        agent.kill()


def test_the_last_events_come_from_the_end_of_the_log(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        for number in range(5000):
            session.rpc(f'<emit-self-test xmlns="{AGENT}"><message>n{number}</message>'
                        "</emit-self-test>")
    for _ in range(100):
        with daemon.session():
            pass
    whole = cli.noria(daemon, "log").lines
    for count in 0, 1, 10, 700, 6000:
        assert cli.noria(daemon, "log", "-n", str(count)).lines == whole[::-1][:count][::-1]
    with daemon.session() as session:
        def sent() -> int:
            return int(session.get("netconf-state/statistics/out-notifications")[0])

        before = sent()
        cli.noria(daemon, "log", "-n", "10")
        assert sent() - before < 500
        session.rpc(f'<create-subscription xmlns="{EVENTS}"><startTime>2000-01-01T00:00:00Z'
                    f'</startTime><replay-last xmlns="{AGENT}">3</replay-last>'
                    "</create-subscription>")
        replayed = "".join(session.receive() for _ in range(7))
        assert re.findall(r">n(\d+)<", replayed) == ["4997", "4998", "4999"]
        assert "replayComplete" in replayed


def test_the_last_events_are_found_behind_many_cleared_alarms(daemon_factory):
    daemon = daemon_factory(null="all")
    checks = health("<retry>0</retry><warmup>1</warmup>" + check("port"))
    with daemon.session() as session:
        def sent() -> int:
            return int(session.get("netconf-state/statistics/out-notifications")[0])

        def count_alarms() -> int:
            return session.get("alarms/alarm-list/alarm/is-cleared").count("false")

        reals = "".join(real(f"127.1.{n // 250}.{n % 250 + 1}", 1) for n in range(600))
        session.set(servers(server("web", checks + reals, "192.0.2.1", 80)))
        wait_for(lambda: count_alarms() >= 600, "the alarms")
        assert cli.noria(daemon, "delete", "virtual-server", "web").status == 0
        assert cli.noria(daemon, "commit").status == 0
        wait_for(lambda: not count_alarms(), "their end")
        before = sent()
        last = cli.noria(daemon, "log", "-n", "10").lines
        assert sent() - before < 500
    assert last == cli.noria(daemon, "log").lines[-10:]
    assert "real-server-down" in cli.noria(daemon, "--json", "log", "-n", "10").out
