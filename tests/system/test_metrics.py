"""Metrics as NETCONF's state, and by HTTP as Prometheus reads them."""

import contextlib
import os
import re
import resource
import socket
import subprocess
import time

import pytest

from daemon import free_port
from health import QUICK, Listener, check, checked
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.metrics import METRICS, alarms, fetch, own, scrape, settings, threshold, values
from kit.snmp import NORIA, wait_for_snmp, walk
from netconf import RpcError, real, server, servers, stays, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

OPEN = "application/openmetrics-text"


@pytest.fixture(name="port")
def fixture_port(session):
    """Where the daemon serves metrics."""
    port = free_port()
    session.set(settings(port))
    scrape(port)
    return port


@own_daemon
def test_metrics_are_what_prometheus_wants(session, port):
    status, kind, text = fetch(port)
    assert status == 200 and kind.startswith("text/plain; version=0.0.4")
    lint = subprocess.run(["promtool", "check", "metrics"], input=text, text=True,
                          capture_output=True, check=False)
    assert (lint.returncode, lint.stdout + lint.stderr) == (0, "")
    found = values(text)
    assert found['noria_backend_up{backend="metrics"}'] == 1
    assert found["noria_node_memory_total_bytes"] > found["noria_node_memory_available_bytes"] > 0
    assert found['noria_node_interface_up{interface="lo"}'] == 1


@own_daemon
def test_metrics_of_the_first_scrape_have_what_nobody_had_sampled(session):
    port = free_port()
    session.set(servers(server("web", real("10.0.0.1", 80), "192.0.2.1", 80)))

    def first_scrape():
        """On a busy machine, the first reading may take too long. The agent then answers 503."""
        session.set(settings(port))
        status, _, text = fetch(port)
        session.set(settings(port, enabled="false"))
        return status != 503 and (status, text)
    for _ in range(3):
        status, text = wait_for(first_scrape, "a first scrape with metrics")
        assert status == 200 and 'noria_real_server_weight{virtual_server="web"' in text, text


def test_metrics_are_served_as_openmetrics(port):
    _, kind, text = fetch(port, Accept=f"{OPEN};version=1.0.0,text/plain;q=0.5")
    assert kind.startswith(OPEN) and text.endswith("\n# EOF\n")
    assert "# TYPE noria_agent_cpu_seconds counter\n# UNIT noria_agent_cpu_seconds seconds" in text
    assert values(text)["noria_agent_cpu_seconds_total"] > 0


@own_daemon
def test_metrics_of_one_kind_are_a_part_of_all(port):
    def names(path):
        return [line.split()[2] for line in fetch(port, path)[2].splitlines()
                if line.startswith("# TYPE")]

    everything = names("/metrics")
    for kind in ("verdict", "node", "node_cpu", "nod", "backend", *map(str, range(20))):
        own = [name for name in everything if name.startswith(f"noria_{kind}_")]
        assert names(f"/metrics?kind={kind}") == own, kind
    assert names("/metrics?kind=verdict") and names("/metrics?kind=") == everything
    assert fetch(port, "/metrics?kind=none")[::2] == (200, "")


@own_daemon
def test_metrics_tell_which_real_servers_are_up(session, port):
    up, down = Listener(), free_port()
    session.set(checked(QUICK + check("tcp"), real("127.0.0.1", up.port), real("127.0.0.1", down)))
    name = 'noria_real_server_up{virtual_server="web",address="127.0.0.1",port="%d"}'

    def is_known():
        found = scrape(port)
        return (found.get(name % up.port), found.get(name % down)) == (1, 0)
    wait_for(is_known, "the states of both real servers")
    found = scrape(port)
    assert found['noria_virtual_server_servers_down{virtual_server="web"}'] == 1
    assert found['noria_virtual_server_availability_hour_ratio{virtual_server="web"}'] == 1
    median, slow = (found[name.replace("_up", f"_check_{share}_seconds") % up.port]
                    for share in ("median", "p99"))
    assert 0 < median <= slow < 10


@own_daemon
def test_metrics_have_the_latency_of_checks_as_a_histogram(session, port):
    session.set(checked(QUICK + check("tcp"), Listener().real()))
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling></metrics>')
    name = "noria_virtual_server_check_seconds"
    wait_for(lambda: scrape(port).get(f'{name}_count{{virtual_server="web"}}', 0) > 3, "runs")
    text = fetch(port, Accept=OPEN)[2]
    assert f"# TYPE {name} histogram\n# UNIT {name} seconds\n" in text and "check_median" in text
    found = values(text)
    buckets = [value for key, value in found.items() if key.startswith(f"{name}_bucket")]
    assert len(buckets) == 11 and buckets == sorted(buckets)
    assert found[f'{name}_bucket{{virtual_server="web",le="+Inf"}}'] == buckets[-1] > 3
    assert f'{name}_bucket{{virtual_server="web",le="1.0"}}' in found
    assert found[f'{name}_count{{virtual_server="web"}}'] == buckets[-1]
    assert 0 < found[f'{name}_sum{{virtual_server="web"}}'] < 10 * buckets[-1]
    lint = subprocess.run(["promtool", "check", "metrics"], input=fetch(port)[2], text=True,
                          capture_output=True, check=False)
    assert (lint.returncode, lint.stdout + lint.stderr) == (0, "")
    state = session.data("get", f'<filter><metrics xmlns="{METRICS}"/></filter>')
    assert re.search("<name>virtual-server-check-p99-seconds</name><kind>gauge</kind>.*?"
                     "<resource>web</resource><number>0[.]", state)
    assert "<name>virtual-server-check-seconds</name>" not in state


@own_daemon
def test_metrics_tell_how_long_a_service_was_available(daemon, session, port):
    listener = Listener()
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling></metrics>')
    session.set(checked(QUICK + check("tcp"), listener.real()))
    name = 'noria_virtual_server_availability_day_ratio{virtual_server="web"}'
    wait_for(lambda: scrape(port).get(name) == 1, "the service")
    listener.close()
    wait_for(lambda: scrape(port)[name] < 0.9, "an outage")
    listener.open()
    quorum = 'noria_virtual_server_quorum_met{virtual_server="web"}'
    wait_for(lambda: scrape(port)[quorum], "the service again")
    last = scrape(port)[name]
    wait_for(lambda: last < scrape(port)[name] < 1, "a better share")
    daemon.stop()
    daemon.start()

    def serves():
        with contextlib.suppress(ConnectionRefusedError):  # its HTTP server comes last
            return scrape(port).get(quorum)
        return False
    wait_for(serves, "the service of the next agent")
    assert last < scrape(port)[name] < 1


@own_daemon
def test_metrics_escape_names_of_interfaces(port):
    subprocess.run(["ip", "link", "add", b'o"d\\d\xff', "type", "veth"], check=True)
    try:
        wait_for(lambda: 'noria_node_interface_up{interface="o\\"d\\\\d?"}' in values(
            fetch(port)[2]), "the next sampling")
    finally:
        subprocess.run(["ip", "link", "delete", b'o"d\\d\xff'], check=True)


def test_metrics_are_off_until_they_are_configured(session):
    port = free_port()
    session.set(settings(port, enabled="false"))
    with pytest.raises(ConnectionRefusedError):
        fetch(port)
    session.set(settings(port))
    assert scrape(port)
    session.set(settings(port, enabled="false"))
    with pytest.raises(ConnectionRefusedError):
        fetch(port)


def test_metrics_move_to_another_address_at_the_same_port(session, port):
    session.set(settings(port, "<address>0.0.0.0</address>"))
    assert fetch(port)[0] == 200
    with socket.create_connection(("127.0.0.2", port)):
        pass


def test_metrics_port_that_is_taken_is_refused_and_the_old_one_stays(session, port):
    with socket.create_server(("127.0.0.1", 0)) as other:
        with pytest.raises(RpcError, match="Address already in use"):
            session.set(settings(other.getsockname()[1]))
    assert fetch(port)[0] == 200


def test_metrics_want_the_token(session, port):
    session.set(settings(port, "<token>correct-horse</token>"))
    assert fetch(port)[0] == 401
    assert fetch(port, Authorization="Bearer correct-hors")[0] == 401
    assert fetch(port, Authorization="Bearer correct-horse")[0] == 200


@pytest.mark.parametrize("path, method, status", [
    ("/nothing", "GET", 404), ("/metrics/../../etc/passwd", "GET", 404),
    ("/metrics", "DELETE", 405), ("/metrics?" + "x" * 20000, "GET", 414)])
def test_metrics_requests_that_are_wrong(port, path, method, status):
    assert fetch(port, path, method)[0] == status
    assert fetch(port)[0] == 200


@own_daemon
def test_metrics_client_that_says_or_takes_nothing_holds_nobody_up(port):
    with contextlib.ExitStack() as stack:
        for request in [b"", b"GET /metrics HT", b"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n"] * 100:
            client = stack.enter_context(socket.create_connection(("127.0.0.1", port)))
            client.sendall(request)
        assert fetch(port)[0] == 200


@own_daemon
def test_metrics_are_served_while_one_address_has_very_many_connections(port):
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 4096), hard))
    try:
        with contextlib.ExitStack() as stack:
            for _ in range(2500):
                stack.enter_context(socket.create_connection(
                    ("127.0.0.1", port), source_address=("127.0.0.2", 0)))
            begun = time.monotonic()
            assert fetch(port)[0] == 200
            assert time.monotonic() - begun < 5
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_metrics_client_that_sends_an_octet_now_and_then_is_cut(port):
    with socket.create_connection(("127.0.0.1", port)) as client:
        client.settimeout(1)
        client.sendall(b"GET /metrics HTTP/1.1\r\nHost: ")

        def is_cut():
            try:
                client.sendall(b"x")
                return client.recv(1) == b""
            except TimeoutError:
                return False
            except ConnectionError:
                return True
        wait_for(is_cut, "the end of the connection")


def test_metrics_large_body_is_not_read(port):
    with socket.create_connection(("127.0.0.1", port)) as client:
        client.sendall(b"POST /metrics HTTP/1.1\r\nHost: x\r\nContent-Length: 100000000\r\n\r\n")
        assert client.recv(100).startswith(b"HTTP/1.1 405 ")


@own_daemon
def test_metrics_of_the_operator_come_from_files(session, port, tmp_path):
    texts = {"good": "21.5\n", "text": "warm", "two": "1 2", "endless": "1" * 5000, "none": "nan"}
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    os.mkfifo(tmp_path / "pipe")
    own = "".join(f"<own-metric><name>{name}</name><file>{tmp_path}/{name}</file>"
                  "<unit>celsius</unit></own-metric>" for name in [*texts, "pipe", "missing"])
    with subprocess.Popen(["sh", "-c", 'echo 1 >"$0"', tmp_path / "pipe"]) as writer:
        session.set(f'<metrics xmlns="{METRICS}">{own}</metrics>')
        found = wait_for(lambda: (told := scrape(port)) and any(
            name.startswith("noria_own") for name in told) and told, "the next sampling")
        with pytest.raises(subprocess.TimeoutExpired):  # nothing but a plain file is opened
            writer.wait(0.2)
        writer.kill()
    told = {name: value for name, value in found.items() if name.startswith("noria_own_value")}
    assert told == {'noria_own_value{metric="good",unit="celsius"}': 21.5}
    for name in [*texts, "pipe", "missing"]:
        assert found[f'noria_own_readable{{metric="{name}",unit="celsius"}}'] == (name == "good")


@pytest.fixture(name="sampled")
def fixture_sampled(session):
    """A session with an agent that samples each second."""
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling></metrics>')
    return session


@own_daemon
def test_metrics_threshold_raises_an_alarm_and_clears_it(sampled, tmp_path):
    sampled.set(f'<metrics xmlns="{METRICS}">' + own(tmp_path, room="31", cellar="8") + threshold(
        "<over>30</over><clear>25</clear><resource>room*</resource><severity>major</severity>")
        + "</metrics>")
    wait_for(lambda: alarms(sampled) == [("room ", False, "own-value is 31; the limit is 30.", [])],
             "the alarm")
    (tmp_path / "room").write_text("28")  # between both limits nothing changes
    wait_for(lambda: "<number>28<" in sampled.data("get", f'<filter><metrics xmlns="{METRICS}"/>'
                                                   "</filter>"), "the value")
    stays(lambda: not alarms(sampled)[0][1], "the alarm", 2.5)
    (tmp_path / "room").write_text("24")
    wait_for(lambda: alarms(sampled)[0][1], "the alarm to be cleared")


@own_daemon
def test_metrics_threshold_waits_as_long_as_it_is_told(sampled, tmp_path):
    sampled.set(f'<metrics xmlns="{METRICS}">' + own(tmp_path, room="31")
                + threshold("<over>30</over><for>3</for>") + "</metrics>")
    begun = time.monotonic()
    wait_for(lambda: alarms(sampled), "the alarm")
    assert time.monotonic() - begun > 2.5


@own_daemon
def test_metrics_threshold_judges_how_much_a_value_changes(sampled, tmp_path):
    sampled.set(f'<metrics xmlns="{METRICS}">' + own(tmp_path, disk="1000000")
                + threshold("<judge>change</judge><under>-100</under>") + "</metrics>")
    stays(lambda: not alarms(sampled), "no alarm of a value that stays", 2.5)
    (tmp_path / "disk").write_text("10")
    wait_for(lambda: alarms(sampled), "the alarm")
    assert alarms(sampled)[0][2].startswith("own-value changes by -")


@own_daemon
def test_metrics_threshold_tells_of_a_value_that_is_missing(sampled, tmp_path):
    sampled.set(f'<metrics xmlns="{METRICS}">' + own(tmp_path, room="21")
                + threshold("<absent/><resource>room*</resource>") + "</metrics>")
    stays(lambda: not alarms(sampled), "no alarm of a value that is there", 2.5)
    (tmp_path / "room").unlink()
    wait_for(lambda: alarms(sampled) == [("room ", False, "own-value has no value.", [])],
             "the alarm of the file")
    (tmp_path / "room").write_text("20")
    wait_for(lambda: alarms(sampled)[0][1], "the alarm to be cleared")
    sampled.set(f'<metrics xmlns="{METRICS}">' + threshold(
        "<absent/><resource>eth77</resource>", "node-interface-up") + "</metrics>")
    wait_for(lambda: ("eth77", False) in [alarm[:2] for alarm in alarms(sampled)],
             "the alarm of the interface")


@own_daemon
def test_metrics_threshold_waits_for_the_first_value_of_a_command(sampled, tmp_path):
    script, ready = tmp_path / "count", tmp_path / "ready"
    script.write_text(f"#!/bin/sh\nuntil [ -e {ready} ]; do sleep 0.1; done; cat {ready}\n")
    script.chmod(0o755)
    sampled.set(f'<metrics xmlns="{METRICS}"><own-metric><name>queue</name>'
                f"<command>{script}</command><interval>1</interval><time-limit>3600</time-limit>"
                "</own-metric>" + threshold("<absent/><resource>queue*</resource>") + "</metrics>")
    stays(lambda: not alarms(sampled), "no alarm before there can be a value", 2.5)
    ready.write_text("no number")
    wait_for(lambda: alarms(sampled) == [("queue ", False, "own-value has no value.", [])],
             "the alarm")


@own_daemon
def test_metrics_threshold_has_one_alarm_for_servers_of_one_host(sampled):
    """A host that is gone, with 40 services: one alarm that names them."""
    up, gone = Listener(), [free_port() for _ in range(40)]
    sampled.set(checked(QUICK + check("tcp"), real("127.0.0.1", up.port),
                        *(real("127.0.0.2", port) for port in gone)))
    sampled.set(f'<metrics xmlns="{METRICS}">' + threshold(
        "<under>1</under><together-by>address</together-by>", "real-server-up") + "</metrics>")
    wait_for(lambda: (found := alarms(sampled)) and len(found[0][3]) == 40, "the alarm")
    assert [alarm[:3] for alarm in alarms(sampled)] == [
        ("127.0.0.2", False, "real-server-up is beyond its limit of 1 for 40 resources.")]
    assert f"web 127.0.0.2 {gone[0]}" in alarms(sampled)[0][3]


@pytest.mark.parametrize("content, message", [
    ("<metric>node-lode1</metric><over>1</over>",
     'There is no metric "node-lode1". Names like it: node-load1, '),
    ("<metric>temperature-of-all</metric><over>1</over>", "'noria show metrics/metric' lists"),
    ("<metric>node-load1</metric><over>1</over><clear>2</clear>", "cleared beyond its limit"),
    ("<metric>real-server-up</metric><under>1</under><together-by>host</together-by>",
     "to one of virtual-server, address, port, ")])
def test_metrics_threshold_that_is_wrong_is_refused(session, content, message):
    with pytest.raises(RpcError, match=message):
        session.set(f'<metrics xmlns="{METRICS}"><threshold><name>x</name>{content}</threshold>'
                    "</metrics>")


@own_daemon
def test_metrics_of_the_operator_come_from_commands(sampled, port, tmp_path):
    """Commands that answer, hang, flood, print nonsense, fail, or are missing."""
    script = tmp_path / "sensor"
    script.write_text("""#!/bin/sh
case $1 in
    good) echo 21.5 ;;
    slow) sleep 1000 ;;
    flood) exec yes 1 ;;
    text) echo warm ;;
    fails) echo 3; exit 1 ;;
esac
""")
    script.chmod(0o755)
    kinds = ["good", "slow", "flood", "text", "fails"]
    content = "".join(
        f"<own-metric><name>{kind}</name><command>{script}</command><argument>{kind}</argument>"
        "<interval>1</interval><time-limit>1</time-limit></own-metric>" for kind in kinds)
    (tmp_path / "none").write_text("#!/no/such/shell\n")
    (tmp_path / "none").chmod(0o755)
    sampled.set(f'<metrics xmlns="{METRICS}">{content}<own-metric><name>missing</name>'
                f"<command>{tmp_path}/none</command></own-metric></metrics>")

    def readable():
        found = scrape(port)
        return {name: found.get(f'noria_own_readable{{metric="{name}",unit=""}}')
                for name in [*kinds, "missing"]}
    expected = {name: float(name == "good") for name in [*kinds, "missing"]}
    wait_for(lambda: readable() == expected, "the number of the good one")
    stays(lambda: readable() == expected, "the same", 3)
    assert scrape(port)['noria_own_value{metric="good",unit=""}'] == 21.5


def test_metrics_command_of_a_user_that_is_missing_is_refused(session):
    with pytest.raises(RpcError, match="There is no user nobody-at-all"):
        session.set(f'<metrics xmlns="{METRICS}"><own-metric><name>x</name><command>/bin/true'
                    "</command><user>nobody-at-all</user></own-metric></metrics>")


@own_daemon
def test_metrics_are_state(session):
    reply = session.data("get", f'<filter><metrics xmlns="{METRICS}"><metric>'
                         "<name>node-memory-total-bytes</name></metric></metrics></filter>")
    assert re.findall("<name>(.*?)</name>", reply) == ["node-memory-total-bytes"]
    assert "<kind>gauge</kind><unit>bytes</unit>" in reply
    assert int(re.search("<number>(.*?)</number>", reply)[1]) > 1 << 20
    by_path = session.data(
        "get", '<filter type="xpath" xmlns:m="%s" select="/m:metrics/m:metric'
        "[m:name='node-interface-up']/m:sample[m:resource='lo']\"/>" % METRICS)
    assert re.findall("<number>(.*?)</number>", by_path) == ["1"]
    assert re.findall("<name>(.*?)</name>", by_path) == ["node-interface-up"]


@own_daemon
def test_metrics_of_many_servers_are_state_where_they_are_asked_for(session):
    up = Listener()
    session.set(checked(QUICK + check("tcp"), real("127.0.0.1", up.port)))
    name = f"<resource>web 127.0.0.1 {up.port}</resource><number>1</number>"
    filter_ = f'<filter><metrics xmlns="{METRICS}"/></filter>'
    wait_for(lambda: name in session.data("get", filter_), "the state of the real server")
    everything = session.data("get")
    assert "<name>real-server-up</name>" in everything and name not in everything


@own_daemon
def test_metrics_are_sampled_at_the_interval_that_is_configured(session, port):
    def sampled():
        return scrape(port)["noria_agent_cpu_seconds_total"]
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling></metrics>')
    for _ in range(3):
        before = sampled()
        wait_for(lambda last=before: sampled() > last, "the next sampling", 9)


@own_daemon
def test_metrics_and_thresholds_are_tables_of_noria_mib(daemon, session):
    session.set(f'<metrics xmlns="{METRICS}">' + threshold(
        "<over>3.5</over><for>60</for><severity>major</severity>", "node-load1") + "</metrics>")
    wait_for_snmp(daemon)

    def column(table, number):
        return walk(daemon.snmp_port, f"{NORIA}.13.{table}.1.{number}")
    names, units = column(1, 2), column(1, 4)
    index = next(row for row, name in names.items() if name == "node-memory-total-bytes")
    assert (units[index], column(1, 3)[index]) == ("bytes", "2")
    values_ = {column(2, 2)[row]: (value, column(2, 6).get(row))
               for row, value in column(2, 5).items()}
    total = values_["node-memory-total-bytes"]
    assert int(total[0]) > 1 << 20 and int(total[1]) == 1000 * int(total[0])
    assert [list(column(3, number).values()) for number in (2, 3, 6, 7, 9, 10)] == [
        ["hot"], ["node-load1"], ["3.5"], [], ["60"], ["5"]]


@pytest.mark.kernel
def test_metrics_count_what_the_kernel_forwards(daemon_factory, ipvs):
    daemon = daemon_factory()
    port, up = free_port(), Listener()
    with daemon.session() as session:
        session.set(settings(port) + servers(server(
            "web", real("127.0.0.1", up.port, "<weight>7</weight>"), "127.0.0.1", 8080)))
    for _ in range(3):
        with socket.create_connection(("127.0.0.1", 8080)):
            pass
    labels = f'{{virtual_server="web",address="127.0.0.1",port="{up.port}"}}'

    def is_counted():
        found = scrape(port)
        return (found.get('noria_virtual_server_connections_total{virtual_server="web"}'),
                found.get(f"noria_real_server_connections_total{labels}"),
                found.get(f"noria_real_server_weight{labels}")) == (3, 3, 7)
    wait_for(is_counted, "the connections to be counted")
    assert scrape(port)['noria_director_virtual_servers{director="main"}'] == 1
