"""What Ansible has gathered can be written back, and a task says what it does not do."""

import copy
import random
import re
import shlex
import socket
from contextlib import suppress

import pytest

import cli
from daemon import make_user
from kit.ansible_fleet import SERVER
from kit.ansible_modules import WEB, ManagedAgent, fixture_node  # noqa: F401 (a fixture)
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)

from plugins.plugin_utils import configuration, group, schema, settings, ssh, tree, values
from plugins.plugin_utils.change import Terms
from plugins.plugin_utils.session import BASE, Failure, Refusal, Session, parse

WORDS = ["", "::", "::/0", "::1", "yes", "no", "010", "0300", "1e3", "null", "true", "false", "7",
         "100", "a,b", "a b", " a ", "it's", '"q"', "a'b\"c", "a/b=c%2F", "<&>]]>", "[x]",
         "nvs:x", "noria-vrrp:x", ":x", "é", "a\nb", "5m", "/bin/true", "10.0.0.9", "10.0.0.0/8",
         "10.0.0.9:80", "{{ x }}", "eth0", "x", "y"]
START = f"""
netconf-server:
  listen: [{{name: six, address: "::", port: 8300}}]
  user: [{{name: ops, authorized-key: %s}}, {{name: ann, password: open-sesame}}]
snmp-agent: {{community: [hush]}}
virtual-server:
- name: web
  address: "192.0.2.80:80"
  description: "yes"
  persistence: 60
  real-server: [{{address: "10.0.0.1:80", weight: 4}}, "10.0.0.2:80", "10.0.0.3:80"]
  health:
    check:
    - {{name: login, imap: {{username: probe, password: hidden}}}}
    - {{name: run, command: {{path: /bin/true, argument: [z, "", "010", "a,b", "::"]}}}}
- {{name: hidden, address: "192.0.2.81:80"}}
vrrp:
  instance:
  - {{name: v, interface: eth0, vrid: 5, address-family: ipv6, vip: "2001:db8::1/64",
      virtual-route: {{"::/0": {{interface: eth0}}}}}}
nacm:
  groups: {{group: [{{name: ops, user-name: ops}}]}}
  rule-list:
  - {{name: "z'\\"[=]", group: nobody, rule: {{b: {{action: deny}}, a: {{action: permit}}}}}}
  - name: ops
    group: ops
    rule:
    - {{name: entry, path: "{SERVER}[name='hidden']", access-operations: read, action: deny}}
    - {{name: part, path: "{SERVER}/persistence", access-operations: read, action: deny}}
    - {{name: one, path: "{SERVER}/real-server[address='10.0.0.3'][port='80']",
        access-operations: read, action: deny}}
    - {{name: write, access-operations: create update delete, action: permit}}
"""


def random_edit(root, held, dice, tops=None):
    """A leaf with a random value, anywhere in the schema, mostly within entries that exist."""
    def word(leaf):
        type_ = leaf["type"]
        names = [name for each in (type_, *type_.get("members", ()))
                 for name in each.get("names", ())]
        names += re.findall(r"[\d.]*\d", type_.get("range", "").replace("..", " "))
        valid = {values.plain(type_, each) for each in WORDS + names} - {None}
        if type_["base"] == "empty":
            return ""
        return dice.choice(sorted(valid) or ["x"])

    edit = at = tree.Tree(root)
    while "type" not in at.node:
        nodes = [node for node in at.node["children"] if not node.get("state")
                 and node["name"] not in at.node.get("keys", ())]
        nodes = [node for node in nodes if at is not edit or not tops or node["name"] in tops]
        if not nodes:
            break
        known = [each for each in held.settings() if each.children
                 and any(each.node is node for node in nodes)]
        if known and dice.random() < 0.6:
            held = dice.choice(known)
        else:
            node = dice.choice(nodes)
            held = tree.Tree(node, word(node) if "type" in node else "",
                             tuple(word(tree.find(node, key)) for key in node.get("keys", ())))
        at = at.add(held.stub())
    return edit


def test_each_gathered_value_is_read_as_itself(node):
    with node.session() as session:
        root = schema.load(session)
    dice = random.Random(1)
    for _ in range(800):
        edit = random_edit(root, tree.Tree(root), dice)
        data = tree.to_data(tree.from_xml(root, parse(
            f'<data xmlns="{BASE}">{tree.to_xml(root, edit)}</data>')), secrets=True)
        if "password" not in str(data):  # clear text is hashed
            assert not list(tree.difference(edit, settings.read(root, data, False))), data


def everything(node):
    """The whole configuration as the agent prints it, without the collection's help."""
    return node.running().replace("><", ">\n<").splitlines()


@pytest.fixture(name="members")
def fixture_members(group_factory):
    return group_factory(2)


@pytest.mark.parametrize("seed", [1])
def test_what_was_gathered_is_written_back(members, tmp_path, monkeypatch, seed):
    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    dice = random.Random(seed)
    make_user(tmp_path)
    alpha = ManagedAgent(members[0])
    alpha.apply(START % (tmp_path / "key.pub").read_text().strip())
    alpha.apply("virtual-server: {web: {real-server: {10.0.0.1 80: {weight: 9}, 10.0.0.2 80: }}}",
                member="bravo")
    with alpha.session() as session:
        root = schema.load(session)
        held = tree.Tree(root)
        for _ in range(120):  # other settings could end the sessions or the group
            edit = random_edit(root, held, dice, ("virtual-servers", "mail", "metrics"))
            with suppress(Refusal):
                session.call("<edit-config><target><running/></target><config>"
                             f"{tree.to_xml(root, edit)}</config></edit-config>")
                held = tree.from_xml(root, parse(session.configuration("running", None))[0])
    assert len(everything(alpha)) > 200
    for member in members:
        node = ManagedAgent(member)
        login = ssh.Login("127.0.0.1", 830, "ops", None, str(tmp_path / "key"), False,
                          shlex.join([*member.prefix, "socat", "-", "TCP:%h:%p,nodelay"]), None, 60)
        for session in (node.session(), Session(lambda: ssh.Channel(login), "ops")):
            with session:
                for state, secrets in (("replaced", False), ("overridden", dice.random() < 0.5)):
                    before = everything(node)
                    data = configuration.gather(session, None, secrets)
                    assert ("'hidden'" in str(data["virtual-server"])) == (session.name != "ops")
                    result = configuration.apply(session, data, state, None, Terms())
                    assert not result["changed"] and "warnings" not in result
                    data, text = copy.deepcopy(data), f"{dice.choice(WORDS)}{dice.random()}"
                    web, = (each for each in data["virtual-server"] if each["name"] == "web")
                    web["description"] = text.replace("\n", "")
                    configuration.apply(session, data, state, None, Terms())
                    after = everything(node)
                    assert len(after) == len(before)
                    line, = (new for old, new in zip(before, after) if old != new)
                    assert line.startswith("<description>")
                    assert configuration.gather(session, None, secrets) == data

    def weigh(address, weight, **terms):
        with alpha.session() as session:
            return configuration.apply(session, {"virtual-server": {"web": {"real-server": {
                f"{address} 80": {"weight": weight}}}}}, "merged", None, Terms(**terms))
    for check in (True, False):
        warning, = weigh("10.0.0.1", 0, check=check)["warnings"]
        assert "10.0.0.1 80 weight" in warning and "member: bravo" in warning
    assert "warnings" not in weigh("10.0.0.3", 3)
    # The checks of web fail, so its end would be no loss.
    alpha.apply('virtual-server: [{name: shop, address: "192.0.2.81:81", '
                'real-server: ["10.0.0.1:81"]}]')
    with alpha.session() as session:
        result = configuration.apply(session, {"virtual-server": {"shop": {"enabled": False}}},
                                     "merged", None, Terms(check=True))
    effect = result["preview"]["effects"][0]
    assert effect["loss"] and effect["text"] in result["warnings"]


def test_ordered_lists_get_the_stated_order(node):
    def order(state, *names):
        node.settle(f"nacm: {{rule-list: {list(names)}}}", state)
        return "".join(each["name"] for each in node.gather({"nacm": {}})["nacm"]["rule-list"])

    assert order("merged", "a", "o") == "ao"
    assert order("overridden", "a", "i", "o") == "aio"
    assert order("merged", "a", "x", "i") == "axio"
    assert order("merged", "o", "a") == "axio", "a merge moves nothing"
    assert order("replaced", "i", "x", "n") == "aixon"
    dice = random.Random(1)
    for _ in range(2):
        names = dice.sample("aixonb'", 5)
        assert order("overridden", *names) == "".join(names)
    script = ("virtual-server: [{name: a, address: '192.0.2.1:80', health: {check: {c: %s}}}]")
    node.settle(script % "{tcp: {}}", "replaced")
    for arguments in (["b", "", "a"], ["a", "c", "", "b"], ["", "a"]):
        node.settle(script % {"command": {"path": "/bin/true", "argument": arguments}}, "replaced")
        assert node.gather()["virtual-server"][0]["health"]["check"] == [
            {"name": "c", "command": {"path": "/bin/true", "argument": arguments}}]


def test_a_deletion_warns_of_an_entry_that_stays(node):
    def delete(server):
        with node.session() as session:
            return configuration.apply(session, {"virtual-server": [{"name": "web", **server}]},
                                       "deleted", None, Terms()).get("warnings", [])

    node.apply(WEB)
    for _ in range(2):
        warning, = delete({"real-server": [{"address": "10.0.0.1", "port": 80, "weight": 5}]})
        assert "real-server 10.0.0.1 80" in warning and "10.0.0.1" in node.running()
    assert len(delete({"persistence": 60})) == 1
    assert not delete({"real-server": [{"address": "10.0.0.1:80", "weight": None}]})
    assert not delete({"real-server": [{"address": "10.0.0.1", "port": 80}]})
    assert not delete({"real-server": [{"address": "10.0.0.1", "port": 80, "weight": 5}]})
    assert "10.0.0.1" not in node.running()
    assert delete({"real-server": "10.0.0.2:80"}) == [
        "Virtual server web: no real server will take new clients."]
    node.apply("virtual-server: {web: {health: {check: {page: {http: {url: [/up, /more]}}}}}}")
    assert not delete({"health": {"check": {"page": {"http": {"url": [{"path": "/more"}]}}}}})
    warning, = delete({"health": {"check": [{"name": "page", "http": {"url": "/up"}}]}})
    assert "check page stays" in warning
    assert not delete({"health": {"check": ["page"]}})


def test_a_confirmed_commit_accepts_an_older_fault(node):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        checked = """virtual-server: [{name: web, address: "192.0.2.80:80", floating-address: true,
            real-server: ["127.0.0.1:%d"],
            health: {delay-loop: 300ms, retry: 0, check: [{name: port, tcp: }]}}]"""
        node.apply(checked % listener.getsockname()[1])
        node.apply(checked % 1)
        group.wait_for_status(node.session, {"status": "warning", "settled": True, "hold": 1,
                                             "group": True, "timeout": 60})
        assert node.apply("netconf-server: {idle-timeout: 900}", confirm=120, watch=1)
        kept = node.running()
        with pytest.raises(Failure, match="was taken back"):
            node.apply(checked % 2, confirm=240, watch=100)
        assert node.running() == kept and "<idle-timeout>900<" in kept
