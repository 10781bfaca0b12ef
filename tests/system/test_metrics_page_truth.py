"""Each count, age, colour and graph of the status page is true, for each user and at each size."""

import contextlib
import re
import socket
import subprocess
import threading

import pytest

from cli import noria
from daemon import free_port
from health import Listener
from kit.commands import commit
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from netconf import wait_for
from status_page import BEARER, OLGA, TOKEN, add_olga, fetch, page, text_of

SERVERS = "/noria-virtual-server:virtual-servers"
CHECKS = "health delay-loop 200ms warmup 1s retry 0 check port tcp"
HISTORY = ["set metrics sampling interval 1",
           "set metrics-history enabled true archive 1 period 10800"]


@pytest.fixture(name="port")
def fixture_port(daemon):
    return serve_page(daemon)


def serve_page(daemon):
    port = free_port()
    commit(daemon, f"set metrics openmetrics enabled true port {port} token {TOKEN}", *add_olga())
    return port


def deny(name, what):
    return f"set nacm rule-list operators rule {name} action deny {what}"


def checked(name, number, *ports, checks=CHECKS):
    """The lines of a virtual server whose real servers are on loopback."""
    address = f"10.9.{number // 250}.{number % 250 + 1}"
    return [f"set virtual-server {name} address {address}:80 {checks}",
            *(f"set virtual-server {name} real-server 127.0.0.1:{port}" for port in ports)]


def wait_for_text(port, part, pattern, **login):
    try:
        return wait_for(lambda: re.search(pattern, text_of(port, part, **login)), pattern,
                        pause=0.3)
    except AssertionError as error:
        raise AssertionError(f"{error} in {text_of(port, part, **login)[-2000:]}") from None


def restart(daemon, port):
    def serves():
        with contextlib.suppress(ConnectionError):
            return page(port)
        return False

    daemon.stop()
    daemon.start()
    wait_for(serves, "the page")


def colours(port, **login):
    """The class of each state's marker, by its words."""
    return {words: colour for colour, words in
            re.findall(r'class="state (\w+)">([^<]*)', page(port, **login))}


@pytest.mark.parametrize("rule", ["module-name noria-metrics-history",
                                  "rpc-name read-metrics-history", "path /noria-metrics:metrics"])
def test_metrics_page_draws_graphs_for_the_users_of_noria_graph(daemon, port, rule):
    commit(daemon, *HISTORY)
    wait_for_text(port, "node", "last 3 h peak", **OLGA)
    commit(daemon, deny("no-history", rule))
    wait_for(lambda: "<svg" not in page(port, **OLGA).split("<main>")[1], "no graphs")
    assert ("Memory free" in text_of(port, **OLGA)) == ("history" in rule)
    assert "peak" in text_of(port, "node")


def test_metrics_page_obeys_a_rule_for_one_metric(daemon, port):
    commit(daemon, deny("no-load", "path \"/noria-metrics:metrics/metric[name='node-load1']\""))
    seen = text_of(port, "node", **OLGA)
    assert "Memory free" in seen and "Load" not in seen and "Load" in text_of(port, "node")


def test_metrics_page_gives_a_graph_its_span_and_its_peak(daemon, port):
    commit(daemon, *HISTORY)
    free, peak = wait_for_text(port, "node",
                               r"([\d.]+) .iB of .*? last 3 h peak ([\d.]+) .iB").groups()
    assert float(peak) == pytest.approx(float(free), rel=0.5)
    width, begin = re.findall(r'viewBox="0 0 (\d+) 32".*?class="line" d="M(\d+)', page(port))[-1]
    assert int(begin) >= 0.97 * int(width), "some seconds of three hours"


def test_metrics_page_calls_an_old_rate_unknown(daemon_factory, netns):
    inside = ["ip", "netns", "exec", netns(f"page{free_port()}")]
    daemon = daemon_factory(null="all", prefix=inside)
    # The page is read through the link whose rates it shows.
    link = f"rates{free_port()}"
    run_ip(f"link add {link} type veth peer name eth7 netns {inside[-1]}",
           f"address add 10.78.0.1/24 dev {link}", f"link set {link} up",
           f"-n {inside[-1]} address add 10.78.0.2/24 dev eth7",
           f"-n {inside[-1]} link set eth7 up")
    port, there = serve_page(daemon), {"host": "10.78.0.2", "Authorization": f"Bearer {TOKEN}"}
    commit(daemon, "set metrics openmetrics address 0.0.0.0", *HISTORY)
    wait_for_text(port, "node", r"eth7 received [\d.]+ \w+/s .*? peak [\d.]+ \w+/s "
                                r"eth7 sent [\d.]+ \w+/s .*? peak [\d.]+ \w+/s", **there)
    commit(daemon, "set metrics-history metric 'virtual-server-*'")
    wait_for_text(port, "node", "eth7 received unknown .* eth7 sent unknown", **there)


def run_ip(*commands):
    for command in commands:
        subprocess.run(["ip", *command.split()], check=True)


@pytest.mark.parametrize("action, order", [
    ("override-weight weight 5", "override-weight 5"), ("drain", "drain(?:ed)?")])
def test_metrics_page_and_the_command_tell_a_check_from_an_order(daemon, port, action, order):
    canary, other = Listener(), Listener()
    commit(daemon, *checked("web", 0, canary.port, other.port),
           f"set virtual-server web real-server 127.0.0.1:{canary.port} tag blue")
    wait_for_text(port, "server-web", "2 of 2")
    assert noria(daemon, "call", "virtual-server", "web", "real-server", f"127.0.0.1:{canary.port}",
                 *action.split(), "reason", "canary \u202etest").status == 0
    wait_for_text(port, "server-web", rf"{order} by root ([5-9]|\d\d) s ago")
    canary.close()
    found = wait_for_text(port, "server-web",
                          rf"{canary.port} down for (\d+) s: connect: Connection refused; "
                          rf"{order} by root (\d+) s ago: canary \?test")
    assert int(found[2]) - int(found[1]) >= 4
    row = re.search(rf"{canary.port} +down +(\d+) s .* connect: Connection refused +blue +{order} "
                    r"by root (\d+) s ago: canary \?test", noria(daemon, "servers", "web").out)
    assert int(row[2]) - int(row[1]) >= 4
    assert "tags blue" in text_of(port, "server-web") and "\u202e" not in page(port)


def test_metrics_page_shows_a_disabled_server_as_off(daemon, port):
    commit(daemon, "set virtual-server off address 10.9.0.9:80 enabled false",
           "set virtual-server web address 10.9.0.1:80",
           *(f"set virtual-server web real-server 10.0.0.{n}:80" for n in range(1, 30)),
           "set virtual-server web real-server 10.0.0.29:80 enabled false")
    wait_for_text(port, "server-web", "10.0.0.29:80 disabled.* 29 real servers")  # above the fold
    assert re.findall(r'class="state (\w+)">disabled', page(port)) == ["unknown"] * 2


def test_metrics_page_colours_a_fault_for_a_user_without_the_status(daemon, port):
    commit(daemon, *checked("web", 0, Listener().port, free_port()),
           f"set nacm rule-list operators rule servers action permit path {SERVERS}",
           "set nacm read-default deny")
    wait_for(lambda: colours(port, **OLGA).items() >= {"down": "worse", "up": "unknown"}.items(),
             "the colours")
    assert "The access rules hide the status" in text_of(port, "summary", **OLGA)


def test_metrics_page_gives_a_new_failure_its_own_age(daemon, port):
    first, second, up = Listener(), Listener(), Listener()
    commit(daemon, *checked("web", 0, first.port, up.port), *checked("db", 1, second.port, up.port))
    first.close()
    wait_for_text(port, "alarms", r"refused ([5-9]|\d\d) s")
    second.close()
    new, old = wait_for_text(port, "alarms", r"db \S+ real-server-down \D+ (\d+) s major "
                                             r"web \S+ real-server-down \D+ (\d+) s").groups()
    assert int(old) - int(new) >= 4


def test_metrics_page_hears_of_a_check_that_passes_without_an_event(daemon, port):
    """A look at the page opens no session, which would be an event."""
    answer = threading.Event()
    slow = Listener(lambda peer: peer.recv(999) and answer.wait(30)
                    and peer.send(b"HTTP/1.0 200 OK\r\n\r\n"))
    commit(daemon, *checked("web", 0, slow.port, checks="health warmup 0 timeout 30s check m http"))
    wait_for(lambda: slow.accepted, "the check")
    restart(daemon, port)
    wait_for_text(port, "server-web", "checking")
    before = fetch(port, "/changes", **BEARER)[2]
    answer.set()
    wait_for_text(port, "server-web", f"{slow.port} up")
    assert fetch(port, "/changes", **BEARER)[2] != before


def test_metrics_page_has_the_error_of_a_check_again_after_a_restart(daemon, port):
    commit(daemon, *checked("web", 0, Listener().port, free_port()))
    wait_for_text(port, "alarms", "Connection refused")
    restart(daemon, port)
    wait_for_text(port, "server-web", "Connection refused")
    wait_for_text(port, "alarms", "Connection refused")


def test_metrics_page_counts_the_hints_that_the_status_leaves_out(daemon, port):
    commit(daemon, *(line for n in range(25) for line in checked(
        f"web{n}", n, 1, checks="health check m imap verify true")))
    wait_for_text(port, "notes", "In all, 25 settings have no effect")


def test_metrics_page_counts_the_virtual_servers_that_a_user_may_read(daemon, port):
    dying, up = Listener(), Listener()
    commit(daemon, *(f"set virtual-server s{n} address 10.8.{n // 250}.{n % 250 + 1}:80"
                     for n in range(296)),
           *(line for n in range(4) for line in checked(f"web{n}", n, dying.port, up.port)),
           deny("hidden", f"path \"{SERVERS}/virtual-server[name='web3']\""))
    wait_for_text(port, "servers", "servers 299 .*and 299 more, none of them faulty", **OLGA)
    dying.close()
    wait_for_text(port, "servers", "servers 299 .*web2.* and 296 more, none of them faulty", **OLGA)
    assert "299 virtual servers" in text_of(port, "summary", **OLGA)
    commit(daemon, deny("no-alarms", "module-name ietf-alarms"))
    wait_for_text(port, "servers", "servers 299 .*and 299 more, whose faults are not known", **OLGA)


def test_metrics_page_counts_the_faults_that_it_leaves_out(daemon, port):
    closed, rare = free_port(), CHECKS.replace("200ms", "1h")
    commit(daemon, *(f"set virtual-server s{n} address 10.8.0.{n + 1}:80" for n in range(50)),
           *(line for n in range(650) for line in checked(f"web{n}", n, closed, checks=rare)))
    wait_for_text(port, "summary", r"web\d+ and 649 more do not serve .* 1300 alarms")
    assert text_of(port, "servers").endswith("and 500 more, 450 of them faulty: noria servers")
    alarms = text_of(port, "alarms")
    unnamed = sum(map(int, re.findall(r"and (\d+) more", alarms)))
    assert len(re.findall(r"web\d+", alarms)) + unnamed == 1300


def test_metrics_page_counts_the_real_servers_that_it_leaves_out(daemon, port):
    closed = free_port()
    commit(daemon, *checked("web", 0, Listener().port, checks=CHECKS.replace("200ms", "1h")),
           *(f"set virtual-server web real-server 127.0.1.{n + 1}:{closed}" for n in range(60)))
    wait_for_text(port, "server-web", "and 56 more, 56 of them faulty 61 real servers .* "
                                      "and 11 more, 10 of them faulty: noria servers web")


@pytest.mark.kernel
def test_metrics_page_agrees_with_the_command_under_traffic(ipvs, daemon_factory):
    def cells(name):
        """The command's cells of each real server, and of the virtual server."""
        return {line.split()[0]: re.split(" {2,}", line)
                for line in noria(daemon, "servers", name).lines[:6] if line}

    def rates_agree():
        for _ in range(20):
            socket.create_connection(("127.0.80.1", 80), 10).close()
        rates = " ".join(cells("web")["web"][4:7])
        return not rates.startswith("0") and f"3 of 3 {rates}" in text_of(port, "server-web")

    def peaks_agree():
        shown = re.search(r"last 3 h peak ([\d.k]+)/s", text_of(port, "server-web"))
        scale = noria(daemon, "graph", "web", "--last", "3h").lines[1].split()[0]
        return shown and shown[1] == scale

    daemon = daemon_factory()
    port = serve_page(daemon)
    heavy, drained, plain, main, backup = (Listener() for _ in range(5))
    lines = [*checked("web", 0, heavy.port, drained.port, plain.port),
             *checked("pool", 1, main.port),
             "set virtual-server pool health check-sorry-servers true",
             f"set virtual-server pool sorry-server 127.0.0.1:{backup.port}"]
    commit(daemon, *HISTORY, *(line.replace("10.9.0.", "127.0.80.") for line in lines))
    wait_for_text(port, "server-web", "3 of 3")
    assert noria(daemon, "call", "virtual-server", "web", "real-server", f"127.0.0.1:{heavy.port}",
                 "override-weight", "weight", "5").status == 0
    assert noria(daemon, "drain", "web", f"127.0.0.1:{drained.port}", "--wait").status == 0
    main.close()
    for server, state, weight, order in ((heavy, "up", "5", "override-weight 5"),
                                         (drained, "no (?:new )?clients, up", "0", "drained")):
        wait_for_text(port, "server-web",
                      rf"{server.port} {state} for \d+ \w+ weight {weight} [^:]* {order} by root")
        row = cells("web")[f"127.0.0.1:{server.port}"]
        assert re.fullmatch(state, row[1]) and row[3] == weight and row[-1].startswith(order)
        assert (re.findall(rf":{server.port} +\w+ +(\d+) ", ipvs("-Ln")) or ["0"]) == [weight]
    wait_for_text(port, "server-pool", rf"quorum lost, backup pool serves .*:{backup.port} is up "
                                       r"\(\d+ \w+\), and serves")
    assert cells("pool")["pool"][2] == "quorum lost, backup pool serves"
    wait_for(rates_agree, "equal rates")
    wait_for(peaks_agree, "equal peaks")


def test_metrics_page_lists_all_orders_on_a_server_and_those_of_tags(daemon, port):
    commit(daemon, "set virtual-server web address 192.0.2.1:80 real-server 10.0.0.1:80 tag blue",
           "set virtual-server web real-server 10.0.0.2:80")
    for line in ("drain --tag red --reason later", "drain --tag blue --reason new",
                 "call virtual-server web real-server 10.0.0.1:80 force-down reason broken"):
        assert noria(daemon, *line.split()).status == 0
    wait_for_text(port, "server-web", r"force-down by root [^(]*\(this server\): broken; "
                                      r"also drain by root [^(]*\(tag blue\): new")
    wait_for_text(port, "notes", r"tag red .*later")
