"""noria drain and resume: a real server, a virtual server, a host."""

import re

import pytest

from cli import Terminal, advice_of, follow_advice, noria
from kit.daemons import configured
from kit.steering import act, order_of, sum_of
from netconf import real, server, servers, wait_for

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

ONE, TWO = "10.0.0.1", "10.0.0.2"


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return configured(daemon_factory(null="all"), servers(
        server("web", real(ONE, 80) + real(TWO, 80) + real("2001:db8::1", 80), mark=1) +
        server("mail", real(ONE, 25) + real(ONE, 465), mark=2)))


def test_cli_drains_a_real_server_and_gives_it_back(daemon, session):
    for words in ((f"{ONE}:80",), (ONE,), ("[2001:db8::1]:80",)):
        address = words[0].strip("[").split("]")[0] if "[" in words[0] else ONE
        done = noria(daemon, "drain", "web", *words, "--reason", "<new> disk & fan")
        assert done.status == 0 and f"noria resume web {words[0]}" in done.out
        assert order_of(session, address)["reason"] == "<new> disk & fan"
        assert sum_of(session, TWO) == -1
        follow_advice(advice_of(done.out, "noria"), daemon)
        assert sum_of(session, address) == -1


def test_cli_names_the_single_drains_of_a_host(daemon, session):
    for words in (("web", ONE, "80"), ("mail", ONE, "465"), ("web", "2001:db8::1", "80")):
        assert noria(daemon, "drain", *words).status == 0
    assert sum_of(session, ONE, 465, "mail") == sum_of(session, "2001:db8::1") == 0
    refused = noria(daemon, "resume", "--host", ONE)
    lines = re.findall("'(noria .*?)'", refused.err)
    assert refused.status == 1 and len(lines) == 2
    follow_advice("; ".join(lines), daemon)
    assert sum_of(session, ONE) == sum_of(session, ONE, 465, "mail") == -1


def test_cli_refuses_a_resume_with_advice_that_works(daemon, session):
    def advised():
        return re.findall("'(noria .*?)'", noria(daemon, "resume", "web", ONE).err)

    follow_advice(f"noria set virtual-server web real-server {ONE} 80 maintenance order drain; "
                  "noria commit", daemon)
    follow_advice("; ".join(advised()), daemon)
    wait_for(lambda: sum_of(session, ONE) == -1, "the maintenance to end")
    assert noria(daemon, "drain", "--host", ONE).status == 0
    assert (sum_of(session, ONE), sum_of(session, ONE, 25, "mail")) == (0, 0)
    follow_advice(advised()[0], daemon)
    assert (sum_of(session, ONE), sum_of(session, ONE, 25, "mail")) == (-1, -1)


def test_cli_graph_gives_advice_that_works(daemon):
    for words in (["-m", "nothing"], []):
        follow_advice(advice_of(noria(daemon, "graph", *words).err, "noria"), daemon)
    assert "+ metrics-history" in noria(daemon, "compare").out


def test_cli_drains_a_virtual_server(daemon, session):
    assert noria(daemon, "drain", "web").status == 0
    assert [sum_of(session, address) for address in (ONE, TWO)] == [0, 0]
    assert noria(daemon, "resume", "web").status == 0
    assert [sum_of(session, address) for address in (ONE, TWO)] == [-1, -1]


def test_cli_drains_a_host_and_waits_for_its_last_client(daemon, session):
    waiting = Terminal(daemon, "drain", "--host", ONE, "--reason", "new disk", "--wait")
    waiting.wait_for("0 of 3 real servers have drained")
    assert sum_of(session, ONE, 25, "mail") == 0
    for name, port in (("web", 80), ("mail", 25), ("mail", 465)):  # nobody counts connections here
        act(session, "force-down", ONE, port=port, name=name)
    done = waiting.end()
    assert done.status == 0 and "Drained" in done.out
    assert noria(daemon, "resume", "--host", ONE).status == 0


def test_cli_says_that_a_drain_was_taken_back(daemon):
    waiting = Terminal(daemon, "drain", "--host", ONE, "--wait")
    waiting.wait_for("0 of 3")
    assert noria(daemon, "resume", "--host", ONE).status == 0
    done = waiting.end()
    assert done.status == 1 and "taken the order back" in done.out


def test_cli_says_what_is_wrong_with_an_order(daemon, session):
    for words, status, said in (
            (["drain"], 3, "name a virtual server"),
            (["drain", "web", ONE, TWO], 3, "name a virtual server"),
            (["drain", "web", "--member", "bravo"], 3, "--member has to stand before"),
            (["drain", "wab"], 3, "no virtual server 'wab'"),
            (["drain", "web", "10.9.9.9"], 3, "no real server of web"),
            (["drain", "mail", ONE], 3, "name the port, too"),
            (["drain", "web", "--timeout", "soon"], 3, "'soon' is not a number"),
            (["drain", "web", "--now"], 3, "no option --now"),
            (["drain", "web", "--reason"], 3, "--reason needs a value"),
            (["drain", "--host", "web"], 3, "web"),
            (["drain", "--host", "10.9.9.9"], 1, "10.9.9.9"),
            (["resume", "--host", "10.9.9.9"], 1, "10.9.9.9"),
            (["resume", "web", "--now"], 3, "no option --now")):
        done = noria(daemon, *words)
        assert (done.status, done.out) == (status, "") and said in done.err, (words, done)
    wait_for(lambda: sum_of(session, ONE) == -1, "nothing to have changed")
