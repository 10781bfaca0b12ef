"""noria call: actions and rpcs of all YANG modules, in words."""

import json
import re

import pytest

from cli import Terminal, noria
from kit.daemons import configured
from kit.steering import order_of, sum_of
from netconf import real, server, servers, wait_for

ONE, TWO = "10.0.0.1", "10.0.0.2"
REAL = ("call", "virtual-server", "web", "real-server", ONE, "80")
PASSWORD = "never-to-be-seen"
HASH = "$6$salt$" + "x" * 86
LOCALIZE = ("call", "localize-snmp-password", "protocol", "sha256", "password", PASSWORD)


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return configured(daemon_factory(null="all"),
                      servers(server("web", real(ONE, 80) + real(TWO, 80), mark=1)))


def offered(daemon, *words):
    """What completion offers behind some words, with what each means."""
    lines = noria(daemon, "complete", "call", *words, "").lines
    return dict(line.split("\t") for line in lines)


def test_cli_calls_an_action_with_its_input(daemon, session):
    done = noria(daemon, *REAL, "force-down", "reason", "<new> disk", "duration", "600")
    assert (done.status, done.lines[0], done.err) == (0, "Done.", "")
    assert done.lines[1].startswith("The order force-down ends by itself in ")
    order = order_of(session, ONE)
    assert (order["kind"], order["reason"]) == ("force-down", "<new> disk") and "until" in order
    assert noria(daemon, *REAL, "override-weight", "weight", "7").status == 0
    assert order_of(session, ONE)["kind"] == "force-down", "a weight brings no server back"
    assert session.get("virtual-servers/virtual-server/real-server/covering-order/weight") == ["7"]
    assert noria(daemon, *REAL, "resume").status == 0
    assert sum_of(session, ONE) == -1


def test_cli_shows_what_a_call_gives(daemon):
    assert noria(daemon, *REAL[:3], "force-up").out == "real-servers 2\n"
    done = noria(daemon, *REAL[:3], "resume", "--json")
    assert json.loads(done.out) == {"noria-operations:resume": {"real-servers": 2}}
    revision = noria(daemon, "call", "get-revision", "number", "1")
    assert revision.status == 0 and "name test" in revision.out


def test_cli_calls_an_rpc(daemon):
    assert noria(daemon, "call", "emit-self-test", "message", "does it arrive?").status == 0
    wait_for(lambda: "does it arrive?" in noria(daemon, "log").out, "the event")


def test_cli_says_what_is_wrong_with_a_call(daemon, session):
    for words, said in (
            ([], "'call' needs one of these names"),
            (REAL[1:], "drain, force-down, force-up, override-weight, resume"),
            ([*REAL[1:], "force-dwon"], "did you mean 'force-down'?"),
            ([*REAL[1:], "override-weight", "weight", "70000"], "0 to 65535"),
            ([*REAL[1:], "force-down", "weight", "5"], "'weight' is not known in force-down"),
            (["virtual-server", "web", "port", "80"], "'port' is not known"),
            # What the agent says:
            ([*REAL[1:], "override-weight"], 'Mandatory node "weight"'),
            (["virtual-server", "mail", "drain"], "is not in the running configuration"),
            (["volume", "web", "primary"], "is not in the running configuration"),
            (["cluster", "node", "alpha", "standby"], "ask the agent of another node")):
        done = noria(daemon, "call", *words)
        assert (done.status, done.out) == (1, "") and said in done.err, (words, done)
    assert sum_of(session, ONE) == -1


def test_cli_completes_and_explains_calls(daemon):
    assert {"virtual-server", "volumes", "cluster", "emit-self-test"} <= set(offered(daemon))
    assert "edit-config" not in offered(daemon)
    assert set(offered(daemon, *REAL[1:4])) == {ONE, TWO}
    actions = offered(daemon, *REAL[1:])
    assert set(actions) == {"drain", "force-down", "force-up", "override-weight", "resume"}
    assert set(offered(daemon, *REAL[1:], "force-up")) == {"reason", "duration", "until"}
    explained = noria(daemon, *REAL, "--help")
    assert explained.status == 0 and actions["force-up"] in explained.out
    assert noria(daemon, "help", *REAL).out == explained.out


def test_cli_keeps_secrets_of_calls(daemon, tmp_path):
    """As 'set' does: they are neither shown nor remembered."""
    for more in ([], ["--json"]):
        done = noria(daemon, *LOCALIZE, *more)
        assert done.status == 0 and "auth-key is a secret" in done.err
        assert "engine-id" in done.out and "-key" not in done.out
    shown = noria(daemon, *LOCALIZE, "--show-secrets")
    assert re.search("^auth-key ([0-9a-f]{2}:)+", shown.out, re.M) and not shown.err
    assert "short" not in noria(daemon, *LOCALIZE[:-1], "short").err
    assert noria(daemon, "set", "netconf-server", "user", "olga", "password", HASH).status == 0
    assert noria(daemon, "commit").status == 0
    for more in ([], ["--json"]):
        done = noria(daemon, "call", "compare-revision", "number", "1", *more)
        assert "olga" in done.out and HASH not in done.out
    prompt = Terminal(daemon, "configure", columns=100, XDG_STATE_HOME=str(tmp_path))
    prompt.wait_for("noria# ")
    prompt.type("call virtual-server web ?")
    prompt.wait_for("force-up")
    prompt.type("resume\n")
    prompt.wait_for("real-servers")
    prompt.type(" ".join(LOCALIZE) + "\n")
    prompt.wait_for("privacy-key is a secret")
    prompt.type("exit\n")
    assert prompt.end().status == 0
    history = tmp_path / "noria" / "history"
    wait_for(history.exists, "the history")
    assert "resume" in history.read_text() and PASSWORD not in history.read_text()
