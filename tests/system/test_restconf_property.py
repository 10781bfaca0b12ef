"""The same random edits by NETCONF and by RESTCONF have the same results, and the same refusals."""

import contextlib
import dataclasses
import os
import random
import socket
import urllib.parse
from xml.sax.saxutils import escape

import pytest

from daemon import NACM
from kit.ssh_session import SshSession
from netconf import SERVERS, RpcError
from restconf import DATA, PASSWORD, VS, Server

ROUNDS = 400
SEED = os.environ.get("NORIA_SEED", "1")
OPERATIONS = {"POST": "create", "PUT": "replace", "PATCH": "merge", "DELETE": "delete"}


@dataclasses.dataclass
class Node:
    """A leaf with its values, of which the last is mostly wrong; or a list."""
    name: str
    values: tuple = ()
    keys: tuple = ()
    children: tuple = ()


PORT = Node("port", (80, 80, 443, 80, 443, 70000))
TEXT = ("", "a b", "<&>\"'", "ü/,=%2F+")
SERVER = Node("virtual-server", keys=(Node("name", ("web", "web", "mail", "db", "")),), children=(
    Node("address", ("192.0.2.1", "192.0.2.2", "192.0.2.3", "2001:DB8::1", "192.0.2")), PORT,
    Node("firewall-mark", (1, 2, 0)), Node("scheduler", ("rr", "wlc", "sh", "best")),
    Node("description", TEXT), Node("enabled", (True, False)),
    Node("real-server", keys=(Node("address", ("10.0.0.1", "10.0.0.1", "10.0.0.2", "x")), PORT),
         children=(Node("weight", (0, 1, 5, 9, -1)), Node("description", TEXT)))))
RULES = Node("rule-list", keys=(Node("name", ("x", "y", "a/b,c", "it's")),), children=(
    Node("rule", keys=(Node("name", ("r", "s")),), children=(
        Node("action", ("permit", "deny", "permit", "maybe")), Node("comment", TEXT))),))
TOPS = [(VS, SERVERS, "virtual-servers", SERVER)] * 3 + [("ietf-netconf-acm", NACM, "nacm", RULES)]


class PortSession(SshSession):
    def connect(self, path, timeout):
        """path: the port and the user."""
        link = socket.create_connection(("127.0.0.1", path[0]))
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.log_in(link, timeout, username=path[1], password=PASSWORD)


def content(dice, node, whole=True):
    """A random instance, as JSON has it. An entry that is not whole has only its keys."""
    if node.values:
        return dice.choice(node.values[:-1] if dice.random() < 0.9 else node.values)
    usual = {"address": 0.8, "port": 0.8, "action": 0.9, "firewall-mark": 0.05}
    chosen = [child for child in node.children if whole
              and dice.random() < usual.get(child.name, 0.3)]
    return [{child.name: content(dice, child) for child in (*node.keys, *chosen)}]


def text_of(value):
    return str(value).lower() if isinstance(value, bool) else str(value)


def xml_of(name, value, attributes="", more=""):
    inside = ("".join(xml_of(*member) for member in value[0].items()) if isinstance(value, list)
              else escape(text_of(value)))
    return f"<{name}{attributes}>{inside}{more}</{name}>"


def segment_of(node, value):
    keys = ",".join(urllib.parse.quote(text_of(value[0][key.name]), "") for key in node.keys)
    return f"/{node.name}={keys}" if keys else f"/{node.name}"


def random_edit(dice):
    """One edit as a <config>, and as a method, the paths of target and parent, and two bodies."""
    module, namespace, top, node = dice.choice(TOPS)
    method, above = dice.choice([*OPERATIONS, "PUT", "PUT"]), []
    while node.children and dice.random() < 0.55:
        above.append((node, content(dice, node, whole=False)))
        node = dice.choice([*node.children, node.children[-1]])
    value = content(dice, node, whole=method != "DELETE")
    config = xml_of(node.name, "" if method == "DELETE" and node.values else value,
                    f' nc:operation="{OPERATIONS[method]}"')
    for outer, keys in reversed(above):
        config = xml_of(outer.name, keys, more=config)
    parent = f"/{module}:{top}" + "".join(segment_of(*each) for each in above)
    return (f'<{top} xmlns="{namespace}">{config}</{top}>', method,
            parent + segment_of(node, value),
            parent, {f"{module}:{node.name}": value},
            xml_of(node.name, value, f' xmlns="{namespace}"'))


def by_netconf(session, config):
    try:
        session.edit(config, "running", "none")
    except RpcError as error:
        return error.tag, error.app_tag
    return None


def by_restconf(dice, client, method, path, parent, *bodies):
    """A plain PATCH creates nothing, so a YANG Patch stands for the merge of what is missing."""
    if dice.random() < 0.3 or (method == "PATCH" and client.ask("HEAD", DATA + path).status != 200):
        answer = client.patch(DATA, (OPERATIONS[method], path,
                                     {} if method == "DELETE" else {"value": bodies[0]}))
    else:
        answer = client.ask(method, DATA + (parent if method == "POST" else path),
                            None if method == "DELETE" else dice.choice(bodies))
    assert answer.status < 500, answer.text
    return (answer.error["error-tag"],
            answer.error.get("error-app-tag")) if answer.status >= 400 else None


@pytest.fixture(name="twins")
def fixture_twins(tmp_path_factory):
    with contextlib.ExitStack() as stack:
        agents = [Server(tmp_path_factory.mktemp("twin")) for _ in range(2)]
        for agent in agents:
            stack.callback(agent.start().stop)
        yield agents


def test_random_edits_do_the_same_on_both_wires(twins):
    dice, seen = random.Random(SEED), []
    parts = f'<filter><virtual-servers xmlns="{SERVERS}"/><nacm xmlns="{NACM}"/></filter>'
    with contextlib.ExitStack() as stack:
        roots = [stack.enter_context(agent.session()) for agent in twins]
        users = [(stack.enter_context(PortSession((twins[0].ssh_port, name))),
                  stack.enter_context(twins[1].client(name))) for name in ("admin", "olga")]
        for number in range(ROUNDS):
            config, *request = random_edit(dice)
            session, client = users[dice.random() < 0.15]
            expected, got = by_netconf(session, config), by_restconf(dice, client, *request)
            where = f"NORIA_SEED={SEED}, edit {number}: {config}"
            # RESTCONF finds a bad value before it looks at the datastore, and names that first.
            assert got == expected or (expected and got == ("invalid-value", None)), where
            assert roots[0].data("running", parts) == roots[1].data("running", parts), where
            seen.append(expected and expected[0] if got == expected else "another fault")
    assert seen.count(None) > ROUNDS / 8 and seen.count("another fault") < ROUNDS / 10
    assert {"invalid-value", "data-exists", "data-missing", "access-denied",
            "operation-failed"} <= set(seen)
