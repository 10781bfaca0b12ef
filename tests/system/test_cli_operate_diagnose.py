"""noria diagnose: what it says of a virtual server whose clients wait in vain."""

import json
import socket
import subprocess

import pytest

from cli import in_terminal, noria
from kit.clients import Client
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.steering import act
from kit.traffic import Traffic, fixture_network  # noqa: F401 (a fixture)
from netconf import real, server, servers, wait_for

VIRTUAL, ELSEWHERE = "127.0.0.80", "192.0.2.80"


@pytest.fixture(name="listening")
def fixture_listening():
    """The port of a real server that answers."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield listener.getsockname()[1]


@pytest.fixture(name="silent_port")
def fixture_silent_port():
    """A port that is taken, and where nobody listens."""
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        yield taken.getsockname()[1]


def line_of(done, what):
    """The line of noria's output that has a word, with single spaces."""
    found = [line for line in done.lines if f" {what} " in f" {line} "]
    assert found, f"{what} is not in:\n{done.out}{done.err}"
    return " ".join(found[0].split())


def test_cli_diagnoses_real_servers_that_do_not_answer(daemon, session, listening, silent_port):
    session.set(servers(server("web", real("127.0.0.1", listening) + real("127.0.0.1", silent_port),
                               VIRTUAL, 80)))
    done = noria(daemon, "diagnose", "web")
    assert done.status == 2
    assert "ok" in line_of(done, f"127.0.0.1:{listening}")
    refusing = line_of(done, f"127.0.0.1:{silent_port}")
    assert "FAULT" in refusing and "refuses" in refusing and "start the service" in refusing


def test_cli_diagnoses_where_the_virtual_address_is(daemon, session, listening):
    reals = real("127.0.0.1", listening)
    session.set(servers(server("here", reals, VIRTUAL, 80) + server("gone", reals, ELSEWHERE, 80)))
    assert "ok" in line_of(noria(daemon, "diagnose", "here"), VIRTUAL)
    lost = line_of(noria(daemon, "diagnose", "gone"), ELSEWHERE)
    assert "FAULT" in lost and "not on this node" in lost and "bind-address" in lost


def test_cli_diagnoses_with_commands_that_can_be_copied(daemon, session, listening):
    """In a narrow terminal, too, where a column would break them."""
    session.set(servers(server("web", real("127.0.0.1", listening), ELSEWHERE, 80)))
    shown = in_terminal(daemon, "diagnose", "web", columns=60)
    assert "-> noria set virtual-server web bind-address interface lo; noria commit" in shown.out


def test_cli_diagnoses_as_json(daemon, session, listening):
    session.set(servers(server("web", real("127.0.0.1", listening), ELSEWHERE, 80)))
    done = noria(daemon, "diagnose", "web", "--json")
    found = {line["looked-at"]: line for line in json.loads(done.out)}
    assert done.status == 2 and found[f"127.0.0.1:{listening}"]["result"] == "ok"
    assert found[ELSEWHERE]["result"] == "FAULT"
    assert found[ELSEWHERE]["what-to-do"].startswith("noria set virtual-server web bind-address")


def test_cli_diagnoses_what_is_configured(daemon, session, listening):
    session.set(servers(
        server("off", "<enabled>false</enabled>" + real("127.0.0.1", listening), VIRTUAL, 80) +
        server("empty", "", VIRTUAL, 81) +
        server("direct", "<forwarding-method>dr</forwarding-method>" + real("127.0.0.1", 82),
               VIRTUAL, 82)))
    for name, said in (("off", "enabled true"), ("empty", "no real server"),
                       ("direct", "health check virtual-address via virtual-address")):
        done = noria(daemon, "diagnose", name)
        assert said in done.out and done.status == 2, done


def test_cli_diagnoses_what_it_cannot_look_at(daemon, session):
    session.set(servers(server("dns", "<protocol>udp</protocol>" + real("127.0.0.1", 53),
                               VIRTUAL, 53)))
    done = noria(daemon, "diagnose")
    assert done.status and "was not looked at" in done.out and "Nothing is wrong" not in done.out


def test_cli_diagnoses_nothing_that_is_not_there(daemon):
    for words, said in ((["wab"], "no virtual server 'wab'"), ([], "noria vrrp")):
        done = noria(daemon, "diagnose", *words)
        assert (done.status, done.out) == (3, "") and said in done.err


@pytest.mark.kernel
def test_cli_diagnoses_the_way_of_packets(daemon_factory, network):
    """Real traffic by nat: first all is well, then replies do not find back."""
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(server("web", real("198.51.100.11", 80), ELSEWHERE, 80)))
        with Traffic() as traffic:
            wait_for(lambda: traffic.replies.count("web1") > 4, "some replies")
        well = wait_for(lambda: (done := noria(daemon, "diagnose", "web")).out.count(
            "replies come back") and done, "the kernel to have counted")
        assert well.status == 0 and "on lo, placed by somebody else" in well.out, well
        act(session, "force-down", "198.51.100.11", "<reason>new disk</reason>")
        held = wait_for(lambda: "new disk" in (done := noria(daemon, "diagnose", "web")).out and
                        done, "the order to be found")
        assert "noria resume web 198.51.100.11:80" in " ".join(held.out.split())
        act(session, "resume", "198.51.100.11")
        assert noria(daemon, "drain", "--host", "198.51.100.11").status == 0
        assert "noria resume --host 198.51.100.11" in noria(daemon, "diagnose", "web").out
        assert noria(daemon, "resume", "--host", "198.51.100.11").status == 0
        subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=0"], check=True)
        subprocess.run(["ip", "-n", "web1", "route", "del", "default"], check=True)
        session.set(servers(server("lost", real("198.51.100.11", 80), ELSEWHERE, 81)))
        Client("client", "192.0.2.80", 81).knock(5)
        lost = wait_for(lambda: "no reply came back" in (done := noria(
            daemon, "diagnose", "lost")).out and done, "the kernel to have counted")
        assert lost.status == 2
        assert "sysctl -w net.ipv4.ip_forward=1 >>/etc/sysctl.d/director.conf" in lost.out
        assert "answers from here" in lost.out
