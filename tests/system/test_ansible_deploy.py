"""Deployments by Ansible: tags, hosts with several addresses, a team's login, and member values."""

import json
import shutil
import socket

import pytest
import yaml

import cli
from health import Listener
from kit.ansible_fleet import SERVER, fixture_fleet  # noqa: F401 (a fixture)
from kit.ansible_modules import WEB, ManagedAgent, fixture_node  # noqa: F401 (a fixture)
from kit.ansible_orders import give, held, settle
from kit.ansible_traffic import (ADDRESSES, client, fixture_pair,  # noqa: F401 (fixtures)
                                 fixture_play)
from kit.hosts import socket_in
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from netconf import wait_for
from playbooks import calm_settings, fleet_player, host, play_of

from plugins.plugin_utils import configuration
from plugins.plugin_utils.change import MOST_WARNINGS, Terms
from plugins.plugin_utils.session import Failure

pytestmark = pytest.mark.skipif(not shutil.which("ansible-playbook"),
                                reason="ansible is not installed")

TAGGED = """virtual-server:
- name: web
  address: "192.0.2.80:80"
  real-server: {10.0.0.1 80: {tag: [blue, one]}, 10.0.0.2 80: {tag: blue}, 10.0.0.3 80: }
  sorry-server: {10.0.0.9 80: {tag: blue}}
- name: mail
  address: "192.0.2.25:25"
  real-server: {10.0.0.1 25: {tag: blue}, 10.0.0.3 25: {tag: green}}
- {name: other, address: "192.0.2.26:25", real-server: ["10.0.0.4:25"]}"""
BLUE = {"10.0.0.1:80", "10.0.0.2:80", "10.0.0.9:80", "10.0.0.1:25"}


def rolling(folder, command, director, **variables):
    """The play of the role, whose one task runs a command."""
    (folder / "tasks.yml").write_text(json.dumps([{"raw": command}]))
    return [play_of([], "web1", roles=["noria.noria.rolling"], serial=1, vars={
        "rolling_directors": [director], "rolling_tasks": "tasks.yml", "rolling_hold": 0,
        "rolling_drain_timeout": 20, "rolling_timeout": 20, **variables})]


def test_an_order_for_a_tag_is_given_once(node):
    node.apply(TAGGED)
    settle(node, "override-weight", tag="blue", weight=7)
    assert held(node, "weight") == dict.fromkeys(BLUE, "7")
    settle(node, "drain", tag="blue")
    assert held(node) == dict.fromkeys(BLUE, "drain")
    settle(node, "resume", tag="blue")
    assert not held(node)
    with pytest.raises(Failure, match="needs a virtual_server"):
        give(node, "force-down", tag="blue")


def test_a_tag_is_drained_before_a_server_has_it_but_not_with_a_wait(node):
    node.apply(TAGGED)
    for order, options in (("drain", {"wait": True}), ("override-weight", {"weight": 1}),
                           ("resume", {})):
        for check in (True, False):
            with pytest.raises(Failure, match="no real server with the tag red"):
                give(node, order, check, tag="red", **options)
    assert "red" in settle(node, "drain", tag="red")["warnings"][0]
    node.apply("virtual-server: {mail: {real-server: {10.0.0.5 25: {tag: red}}}}")
    assert held(node) == {"10.0.0.5:25": "drain"} and not give(node, "drain", tag="red")["changed"]
    node.apply("virtual-server: {mail: {real-server: ['10.0.0.5:25']}}", "deleted")
    assert give(node, "resume", tag="red")["changed"]
    node.apply("virtual-server: {mail: {real-server: {10.0.0.5 25: {tag: red}}}}")
    assert not held(node)


def test_an_order_for_a_tag_leaves_the_orders_of_others(node):
    node.apply(TAGGED)
    give(node, "drain", address="10.0.0.2", reason="disk")
    give(node, "force-down", virtual_server="mail", address="10.0.0.1", reason="spam")
    theirs = held(node, "reason")
    settle(node, "drain", tag="blue", reason="ours")
    settle(node, "resume", tag="blue", reason="ours")
    assert held(node, "reason") == theirs
    assert "warnings" in settle(node, "override-weight", tag="blue", weight=7)
    assert not give(node, "resume", tag="blue", reason="ours")["changed"]
    for result in (give(node, "resume", True, tag="blue"), settle(node, "resume", tag="blue"),
                   give(node, "resume", tag="blue")):
        assert sorted(("disk" in each, "spam" in each) for each in result["warnings"]) == [
            (False, True), (True, False)]
    assert held(node, "reason") == theirs


def test_each_target_has_its_own_order_whatever_else_keeps_the_server_out(node):
    node.apply(TAGGED)
    one = {"virtual_server": "web", "address": "10.0.0.1"}
    targets = [{"tag": "one"}, one, {"address": "10.0.0.1"}, {"tag": "blue"}]
    for target in targets:
        assert not give(node, "resume", **target)["changed"]
        settle(node, "drain", **target)
    settle(node, "override-weight", weight=3, **one)
    settle(node, "force-up", **one)
    give(node, "resume", tag="one")
    give(node, "drain", tag="one")
    settle(node, "force-up", **one)
    assert held(node)["10.0.0.1:80"] == "force-up", "it overrules the later drain again"
    settle(node, "drain", virtual_server="web", force=True)
    for target in targets:
        assert held(node)["10.0.0.1:80"] == "drain"
        settle(node, "resume", **target)
    settle(node, "resume", virtual_server="web")
    assert not held(node)


@pytest.mark.parametrize("target", [{"tag": "one"}, {"address": "10.0.0.2"}], ids=["tag", "host"])
def test_a_drain_with_another_reason_stays_a_colleagues(node, target):
    node.apply(TAGGED)
    ours = {"reason": "ours", "only_own": True, **target}
    settle(node, "drain", **ours)
    node.noria("drain", *(("--tag", "one") if "tag" in target else ("--host", "10.0.0.2")),
               "--reason", "theirs", "--timeout", "1h")
    deadline = held(node, "until")
    assert not give(node, "drain", cut=True, **ours)["changed"]
    resumed = give(node, "resume", wait_for_health=True, **ours)
    assert not resumed["changed"] and "theirs" in resumed["warnings"][0]
    assert held(node, "until") == deadline
    settle(node, "drain", cut=True, **target)
    assert held(node, "until") != deadline and list(held(node, "reason").values()) == ["theirs"]


def test_a_resume_leaves_the_drain_of_a_members_maintenance(group_factory, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    alpha, bravo = group_factory(2)
    node, there = ManagedAgent(alpha), {"address": bravo.address}
    node.apply(f"""virtual-server: [{{name: web, address: "192.0.2.80:80",
        real-server: ["{bravo.address}:80", "10.0.0.2:80"]}}]""")
    with bravo.session() as session:
        session.rpc('<begin-maintenance xmlns="urn:noria:yang:noria-device-group">'
                    "<force>true</force></begin-maintenance>")
    wait_for(lambda: held(node), "the drain")
    for check in (True, False):
        resumed = give(node, "resume", check, **there)
        assert not resumed["changed"] and "maintenance of bravo" in resumed["warnings"][0]
    assert give(node, "drain", True, **there)["changed"], "a take-back would end that drain"
    bravo.stop()
    alpha.wait_for_present()
    settle(node, "resume", **there)
    assert not held(node)


def test_a_tag_is_resumed_when_its_servers_pass_anew(node):
    """The server that stays out has no say."""
    ours, theirs, other = Listener(), Listener(), Listener()
    node.apply(f"""virtual-server: [{{name: web, address: "192.0.2.80:80", real-server: {{
        127.0.0.1 {ours.port}: {{tag: a}}, 127.0.0.1 {theirs.port}: {{tag: a}},
        127.0.0.1 {other.port}: }},
        health: {{delay-loop: 2s, retry: 100, check: [{{name: port, tcp: }}]}}}}]""")
    wait_for(lambda: ours.accepted, "a check")
    give(node, "force-down", virtual_server="web", address=f"127.0.0.1:{theirs.port}")
    give(node, "drain", tag="a", reason="ours")
    theirs.close()
    ours.close()
    with pytest.raises(Failure, match="has not passed") as refused:
        give(node, "resume", tag="a", reason="ours", wait_for_health=True, timeout=1)
    assert refused.value.app_tag == "not-healthy" and len(held(node)) == 2
    ours.open()
    give(node, "resume", tag="a", reason="ours", wait_for_health=True, timeout=50)
    assert list(held(node).values()) == ["force-down"]


def test_tags_are_configured_and_select_facts(fleet):
    def tags():
        mail, = node.gather({"virtual-server": ["mail"]})["virtual-server"]
        return mail["real-server"][0]["tag"]

    node = ManagedAgent(fleet.daemon)
    node.settle(TAGGED)
    node.settle("virtual-server: {mail: {real-server: {10.0.0.1 25: {tag: [new]}}}}")
    assert sorted(tags()) == ["blue", "new"]
    node.settle(TAGGED.replace("25: {tag: blue}", "25: {tag: [x, blue]}"), "replaced")
    assert sorted(tags()) == ["blue", "x"]
    for options, expected in (({}, BLUE), ({"virtual_servers": ["mail"]}, {"10.0.0.1:25"})):
        fleet([play_of([{"noria.noria.facts": {"tag": "blue", **options}}, {
            "raw": f"echo '{{{{ ansible_facts.noria['virtual-server'] | to_json }}}}' "
                   f">{fleet.folder}/facts", "delegate_to": "localhost"}])])
        assert {f"{each['address']}:{each['port']}"
                for server in json.loads((fleet.folder / "facts").read_text())
                for kind in ("real-server", "sorry-server")
                for each in server.get(kind, [])} == expected
    output = fleet([play_of([
        {"noria.noria.order": {"order": "drain", "wait": False, **options}, "ignore_errors": True}
        for options in ({"tag": ""}, {"tag": "blue", "virtual_server": "web"})])])
    assert "ignored=2" in output and not held(node)


def test_a_deployment_warns_of_member_values(group_factory, monkeypatch):
    def warnings(text, state, check=False):
        with alpha.session() as session:
            return configuration.apply(session, yaml.safe_load(text), state, None,
                                       Terms(check=check)).get("warnings", [])

    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    alpha = ManagedAgent(group_factory(2)[0])
    alpha.apply(WEB)
    alpha.apply("virtual-server: {web: {real-server: {10.0.0.1 80: {weight: 0}}}}", member="bravo")
    for state in ("replaced", "overridden"):
        for check in (True, False):
            warning, = warnings(WEB, state, check)
            assert "10.0.0.1" in warning and "weight: 0" in warning and "member: bravo" in warning
    assert not warnings(WEB, "merged")
    assert not warnings("virtual-server: [{name: mail, address: '192.0.2.25:25'}]", "replaced")
    assert not warnings(yaml.safe_dump(alpha.gather()), "overridden"), "it states the value"
    assert "member value" not in str(warnings(WEB.replace('"10.0.0.1:80", ', ""), "replaced", True))
    many = {f"10.0.1.{number} 25": {"weight": 2} for number in range(MOST_WARNINGS + 5)}
    alpha.apply(f"virtual-server: {{mail: {{real-server: {many}}}}}", member="bravo")
    stated = yaml.safe_dump(alpha.gather({"virtual-server": []}))
    assert len(warnings(stated, "overridden")) == MOST_WARNINGS + 1


def test_a_refused_deployment_leaves_no_address_drained(fleet):
    """The host is the last server of six, and web loses its quorum without it."""
    node, first, second = ManagedAgent(fleet.daemon), Listener(), Listener(address="127.0.0.2")
    node.apply(f"""virtual-server:
    - {{name: web, address: "192.0.2.80:80", floating-address: true,
        real-server: ["127.0.0.1:{first.port}", "127.0.0.2:{second.port}"],
        health: {{quorum: 2, delay-loop: 300ms, check: [{{name: port, tcp: }}]}}}}
    - {{name: six, address: "[2001:db8::80]:80", real-server: ["[2001:db8::1]:80"]}}
    - {{name: mail, address: "192.0.2.25:25", real-server: ["10.0.0.1:25", "10.0.0.2:25"]}}""")
    wait_for(lambda: first.accepted > 1 and second.accepted > 1, "the checks")
    give(node, "drain", address="10.0.0.1", reason="rolling change by Ansible")
    play = fleet_player(fleet.folder, {"all": {
        "lb1": host(fleet.folder, "127.0.0.1", fleet.daemon.ssh_port),
        "web1": {"ansible_connection": "local"}}}, fleet.daemon.prefix, warnings=True)
    output = play(rolling(fleet.folder, f"touch {fleet.folder}/ran", "lb1",
                          rolling_address=["10.0.0.1", "127.0.0.1", "2001:db8::1"]), status=2)
    assert "quorum" in output.partition("[WARNING]")[2], output
    assert list(held(node)) == ["10.0.0.1:25"], "only the drain of an earlier run stays"
    assert "no real server with the tag red" in play(
        rolling(fleet.folder, f"touch {fleet.folder}/ran", "lb1", rolling_tag="red"), status=2)
    assert give(node, "drain", True, tag="red")["changed"], "a mistyped tag is not left drained"
    assert not (fleet.folder / "ran").exists()


@pytest.mark.kernel
def test_a_deployment_takes_all_addresses_with_udp_and_a_replica(play, ipvs, tmp_path):
    """Web1 is the replica of db: nothing listens on its port 81."""
    ManagedAgent(play.daemon).apply("""virtual-server:
    - {name: six, address: "[2001:db8::80]:80", floating-address: true,
       real-server: ["[2001:db8::11]:80", "[2001:db8::12]:80"]}
    - {name: dns, address: "192.0.2.80:53/udp", scheduler: rr,
       real-server: ["198.51.100.11:53", "198.51.100.12:53"]}
    - {name: db, address: "192.0.2.80:5432", real-server: ["198.51.100.11:81", "198.51.100.12:80"],
       health: {selects-role: true, delay-loop: 1s, retry: 0, check: [{name: leader, tcp: }]}}""")
    wait_for(lambda: "198.51.100.11:81" not in ipvs("-Sn") and "5432 -r" in ipvs("-Sn"), "the role")
    for _ in range(4):
        with socket_in("client", socket.AF_INET, socket.SOCK_DGRAM) as sender:
            assert sender.sendto(b"?", ("192.0.2.80", 53))
    assert "198.51.100.11:53" in ipvs("-Lnc")
    table = sorted(ipvs("-Sn").splitlines())
    play(rolling(tmp_path, f"ipvsadm -Sn >{tmp_path}/table", "lb1",
                 rolling_address=["{{ ansible_host }}", "2001:db8::11"]))
    meanwhile = (tmp_path / "table").read_text()
    assert "::12]" in meanwhile and "::11]" not in meanwhile and ".11:" not in meanwhile
    assert sorted(ipvs("-Sn").splitlines()) == table


@pytest.mark.kernel
def test_a_deployment_cuts_a_connection_that_outlasts_the_drain(play, tmp_path):
    with client(100000) as holder:
        address = ADDRESSES[holder.stdout.readline().strip()]
        try:
            play(rolling(tmp_path, f"ipvsadm -Sn >{tmp_path}/table", "lb1", rolling_address=address,
                         rolling_drain_timeout=1, rolling_cut=True))
        finally:
            holder.kill()
    assert address not in (tmp_path / "table").read_text()


@pytest.mark.kernel
@pytest.mark.parametrize("names", [{"rolling_tag": "canary"}, {}], ids=["tag", "address"])
def test_a_deployment_keeps_a_canarys_weight_and_a_colleagues_force_down(play, ipvs, tmp_path,
                                                                         names):
    """Nothing listens on port 81, so a wait for that server would fail."""
    node, web1 = ManagedAgent(play.daemon), ADDRESSES["web1"]
    node.apply(f"""virtual-server: {{web: {{real-server: {{{web1} 80: {{tag: canary}},
        {web1} 81: {{tag: canary}}}}}}}}""")
    node.apply("virtual-server: {web: {real-server: {198.51.100.12 80: {tag: [canary]}}}}",
               "deleted")
    node.noria("override-weight", "--tag", "canary", "19")
    give(node, "force-down", virtual_server="web", address=f"{web1}:81", reason="theirs")
    table, reasons = sorted(ipvs("-Sn").splitlines()), held(node, "reason")
    assert f"-a -t 192.0.2.80:80 -r {web1}:80 -m -w 19" in table
    play(rolling(tmp_path, f"ipvsadm -Sn >{tmp_path}/table", "lb1", **names))
    assert web1 not in (tmp_path / "table").read_text()
    assert sorted(ipvs("-Sn").splitlines()) == table and held(node, "reason") == reasons


@pytest.mark.kernel
def test_a_deployment_neither_cuts_nor_ends_a_colleagues_drain_of_the_host(play, ipvs, tmp_path):
    node = ManagedAgent(play.daemon)
    with client(100000) as holder:
        address = ADDRESSES[holder.stdout.readline().strip()]
        try:
            give(node, "drain", address=address, reason="theirs")
            theirs = [held(node, leaf) for leaf in ("owner", "reason", "since", "until")]
            play(rolling(tmp_path, f"touch {tmp_path}/ran", "lb1", rolling_address=address,
                         rolling_drain_timeout=1, rolling_cut=True))
            assert (tmp_path / "ran").exists() and f"-r {address}:80 -m -w 0" in ipvs("-Sn")
        finally:
            holder.kill()
    assert [held(node, leaf) for leaf in ("owner", "reason", "since", "until")] == theirs


@pytest.mark.kernel
@pytest.mark.parametrize("names", [{"rolling_tag": "{{ inventory_hostname }}"}, {}],
                         ids=["tag", "address"])
def test_a_team_deploys_on_a_group_with_its_own_rights(pair, tmp_path, names):
    """The team may change only web. Somebody else has taken out one port of the host."""
    alpha, bravo = pair
    node, web1 = ManagedAgent(alpha), ADDRESSES["web1"]
    node.apply(f"""
virtual-server:
- {{name: web, real-server: {{{web1} 80: {{tag: web1}}, {web1} 81: {{tag: web1}}}}}}
- {{name: mail, address: "192.0.2.80:25", real-server: ["198.51.100.12:25"]}}
nacm:
  groups: {{group: [{{name: team, user-name: team}}]}}
  rule-list:
  - {{name: team, group: team, rule: {{web: {{path: "{SERVER}[name='web']", action: permit}}}}}}
netconf-server:
  user: [{{name: team, authorized-key: {(tmp_path / "key.pub").read_text().strip()}}}]""")
    give(node, "force-down", virtual_server="web", address=f"{web1}:81", reason="theirs")
    play = fleet_player(tmp_path, {"all": {
        "alpha": {**host(tmp_path, alpha.address), "ansible_user": "team"},
        "web1": {"ansible_host": web1, "ansible_connection": "local"}}}, alpha.switch.prefix,
        ANSIBLE_CONFIG=calm_settings(tmp_path))
    play(rolling(tmp_path, f"{' '.join(bravo.node.prefix)} ipvsadm -Sn >{tmp_path}/table", "alpha",
                 **names))
    meanwhile = (tmp_path / "table").read_text()
    assert ADDRESSES["web2"] in meanwhile and web1 not in meanwhile
    assert held(ManagedAgent(bravo), "reason") == {f"{web1}:81": "theirs"}
