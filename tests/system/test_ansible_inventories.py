"""Plays with inventories as people have them: hostvars, group_vars with vault, and a bastion."""

import contextlib
import json
import os
import shutil
import socket
import subprocess

import pytest
import yaml

import cli
from daemon import AGENT, PERMIT_ADMIN, make_user
from kit.ansible_modules import ManagedAgent
from kit.hosts import Host
from kit.networks import Network
from netconf import wait_for
from playbooks import CURRENT, ansible, calm_settings, fleet_player, host, play_of

from plugins.plugin_utils import agreement, schema
from plugins.plugin_utils.change import Terms

pytestmark = pytest.mark.skipif(not shutil.which("ansible-playbook"),
                                reason="ansible is not installed")
both_versions = pytest.mark.parametrize("programs", [pytest.param(None, id="debian"), pytest.param(
    CURRENT, id="current", marks=[pytest.mark.release, pytest.mark.skipif(
        not CURRENT.exists(), reason="needs 'tools/packages current_ansible'")])])

GROUP_VARS = """
other: "{{ hostvars[groups.directors | difference([inventory_hostname]) | min].ansible_host }}"
unused: "{{ hostvars.nobody.nothing }}"
noria_user: "{{ hostvars.alpha.ansible_user }}"
instance: {name: web, interface: eth0, vrid: 51, vip: 192.0.2.80/24}
with_peer: {vrrp_instance: ["{{ instance | combine({'unicast-peer': other}) }}"]}
"""


@pytest.fixture(name="nodes")
def fixture_nodes(tmp_path, monkeypatch):
    """The pair alpha and bravo, and charlie, which is in no group."""
    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    users = f'<netconf-server xmlns="{AGENT}">{make_user(tmp_path)}</netconf-server>'
    with Network(tmp_path, client=True) as network:
        network.switch.ip("link set lo up")
        nodes = network(2, configuration=PERMIT_ADMIN) + network(1, configuration=PERMIT_ADMIN)
        for node in nodes[::2]:
            with node.session() as session:
                session.set(users)
        yield nodes


def inventory(folder, nodes, programs, prefix=None, **variables):
    """The function that plays. Each host has its own number, and its own secret in a vault."""
    (folder / "vault").write_text("open-sesame")
    (folder / "group_vars" / "directors").mkdir(parents=True)
    (folder / "group_vars" / "directors" / "plain.yml").write_text(GROUP_VARS)
    (folder / "group_vars" / "directors" / "vault.yml").write_text(ansible(
        folder, "ansible-vault", "encrypt_string", "--vault-password-file", "vault", "--name",
        "secret", "hush-hush") + '\nown_secret: "{{ secret }}{{ number }}"\n')
    hosts = {node.name: {**host(folder, node.address, 22), "ansible_connection": "ssh",
                         "number": 100 + node.number, **variables} for node in nodes}
    return fleet_player(folder, {"directors": hosts}, prefix or nodes[0].switch.prefix,
                        programs=programs, warnings=True, ANSIBLE_CONFIG=calm_settings(folder),
                        ANSIBLE_VAULT_PASSWORD_FILE=str(folder / "vault"))


def config(settings, keywords=None, **options):
    return {"noria.noria.config": {"config": settings, **options}, **(keywords or {})}


def priority(value):
    return {"vrrp_instance": ["{{ instance }}", {"name": "web", "priority": value}]}


def refused(task):
    """Tasks that succeed only if this one fails by a clash."""
    return [{**task, "register": "result", "ignore_errors": True},
            {"assert": {"that": "'settings' in (result.results | default([result]))[0]"}}]


@both_versions
def test_hosts_that_disagree_commit_nothing(nodes, tmp_path, programs):
    alpha, bravo, _ = nodes
    play = inventory(tmp_path, nodes[:2], programs)
    before = alpha.do("config")
    (tmp_path / "inner.yml").write_text(json.dumps(refused(config(priority("{{ item }}")))))
    output = play([
        play_of([*refused(config("{{ with_peer }}", {"check_mode": True}, state="replaced")),
                 *refused(config({"netconf-server": {"user": {"ann": {
                     "password": "{{ own_secret }}"}}}})),
                 {"include_tasks": "inner.yml", "loop": ["{{ number }}"]}]),
        play_of([{"set_fact": {"late": "2s"}},
                 *refused(config("{{ item }}", {"with_items": [
                     {"mail": {}}, {"vrrp_instance": ["{{ instance }}", {
                         "name": "web", "priority": "{{ number }}", "advert_int": "{{ late }}"}]}]},
                     state="overridden"))], serial=1)])
    assert "hush" not in output
    output = play([play_of([], roles=["noria.noria.group"])], "--limit", "bravo", status=2,
                  group_install=False, group_config="{{ with_peer }}")
    assert "vrrp instance web unicast-peer" in output and "member: NAME" in output
    assert alpha.do("config") == before

    # A value that a later batch sets for itself cannot be foreseen, but overwrites nothing.
    play([play_of([{"set_fact": {"late": "{{ number }}"}}, config(priority("{{ late }}"))],
                  serial=1)], status=2)
    assert "priority 101" in bravo.do("config")


@both_versions
def test_hosts_may_differ_where_nothing_is_overwritten(nodes, tmp_path, programs):
    alpha, bravo, charlie = nodes
    play = inventory(tmp_path, nodes, programs)
    (tmp_path / "inner.yml").write_text(json.dumps([config(priority("{{ number }}"))]))
    first = "inventory_hostname != 'bravo'"
    play([play_of([
        config(priority("{{ number }}"), {"when": first, "notify": "tell"}),
        {"include_tasks": "inner.yml", "when": first},
        config({"netconf-server": {
            "idle-timeout": "{{ {'alpha': '5m', 'bravo': 300}[inventory_hostname] | default(77) }}",
            "user": {"ann": {"password": "{{ secret }}"}},
            "listen": {"more": {"address": "{{ ansible_host }}", "port": 8300}}}}),
        config({"vrrp_instance": {"web": {"priority": "{{ number + 10 }}"}}},
               {"when": "inventory_hostname != 'charlie'"}, member="{{ inventory_hostname }}")],
        handlers=[config({"virtual-server": {"web": {
            "address": "192.0.2.80:80", "real-server": "10.0.0.{{ number }}:80"}}},
            {"name": "tell", "delegate_to": "bravo"})])])
    assert alpha.do("config").count("real-server") == 2
    for node, value in ((alpha, 111), (bravo, 112)):
        assert f"priority {value}" in alpha.do("config", "--member", node.name)
        assert f"address {node.address}" in node.do("config", "netconf-server")
    assert "priority 103" in charlie.do("config")

    # Hosts that delegate to one member need no session to compare their settings.
    with alpha.session() as session:
        before, = session.get("netconf-state/statistics/in-sessions")
        play([play_of([config(
            {"virtual-server": {"web": {"real-server": "10.0.1.{{ number }}:80"}}},
            {"delegate_to": "{{ groups.directors[0] }}"})])])
        after, = session.get("netconf-state/statistics/in-sessions")
    assert len(nodes) <= int(after) - int(before) <= 2 * len(nodes)


def test_what_clashes(nodes):
    def clashes(ours, theirs, state="merged", other_state=None):
        sides = [[{"state": how, "config": yaml.safe_load(text)}]
                 for text, how in ((ours, state), (theirs, other_state or state))]
        return {" ".join(words) for words, _ in agreement.clashes(
            session, root, *sides, Terms())}

    web = "virtual-server: [{name: web, address: '192.0.2.80:80', %s}]"
    before = nodes[0].do("config")
    with ManagedAgent(nodes[0]).session() as session:
        root = schema.load(session)
        for state in ("merged", "replaced", "overridden"):
            assert not clashes(
                web % "lb_algo: maglev, sched_flags: [port, fallback], allow: 1.2.3.4",
                web % "scheduler: mh, sched_flags: 'fallback,port', allow: 1.2.3.4/32", state)
            assert clashes(web % "allow: 1.2.3.4", web % "allow: 1.2.3.5", state) == {
                "virtual-server web allowed-client"}
            assert bool(clashes(web % "real-server: ['10.0.0.1:80']",
                                web % "real-server: ['10.0.0.2:80']", state)) == (state != "merged")
            assert not clashes("vrrp: {static-route: {10.0.0.0/8: {interface: a}}}",
                               "vrrp: {static-route: {10.0.0.0/8: {interface: b}}}", state)
            assert not clashes("volume-group: {a: {physical-volume: [/dev/a]}}",
                               "volume-group: {b: {physical-volume: [/dev/b]}}", state)
        assert clashes("nacm: {rule-list: [admin, a, b]}", "nacm: {rule-list: [admin, b, a]}",
                       "overridden") == {"nacm rule-list"}
        assert clashes(web % "", "virtual-server: [web]", "merged", "deleted")
        assert clashes("snmp-agent: {community: [hush]}", "snmp-agent: {community: [hush2]}",
                       "overridden") == {"snmp-agent community (secret)"}
    assert nodes[0].do("config") == before


@both_versions
def test_a_group_is_built_through_a_bastion(nodes, tmp_path, programs):
    alpha, _, charlie = nodes
    with contextlib.ExitStack() as ends:
        controller = Host("controller")
        ends.callback(controller.end)
        alpha.switch.ip(f"link add way up type veth peer name eth0 netns {controller.holder.pid}",
                        "address add 203.0.113.1/24 dev way")
        controller.ip("address add 203.0.113.2/24 dev eth0", "link set eth0 up")
        os.makedirs("/run/sshd", exist_ok=True)
        sshd = ends.enter_context(subprocess.Popen(
            [*alpha.switch.prefix, "/usr/sbin/sshd", "-De", "-f", os.devnull,
             "-h", tmp_path / "key", "-oListenAddress=203.0.113.1:2222",
             f"-oAuthorizedKeysFile={tmp_path}/key.pub",
             "-oStrictModes=no", "-oPidFile=none", "-oUsePAM=yes"], stderr=subprocess.PIPE))
        ends.callback(sshd.kill)
        assert b"listening" in sshd.stderr.readline()
        (tmp_path / "ssh").write_text(
            "Host bastion\nHostName 203.0.113.1\nStrictHostKeyChecking no\n"
            f"IdentityFile {tmp_path}/key\nUserKnownHostsFile /dev/null\n")
        play = inventory(tmp_path, nodes, programs, controller.prefix, ansible_ssh_common_args=(
            f"-F {tmp_path}/ssh -o ProxyJump=root@bastion:2222"))
        output = play([play_of([{"noria.noria.facts": {}}], "alpha")], status=2,
                      ansible_ssh_common_args="")
        assert "noria_proxy_command" in output
        play([play_of([], "alpha,charlie", roles=["noria.noria.group"])], group_install=False)
    assert set(charlie.states()) == {"alpha", "bravo", "charlie"}


def test_rolling_runs_again_after_a_failed_deployment(daemon_factory, tmp_path, monkeypatch):
    """The service of web2 is down after its first deployment. That of web3 stays down."""
    def serve(number):
        return socket.create_server((f"127.0.0.{number}", port), backlog=4096)

    def drained():
        with daemon.session() as session:
            return session.get("host-orders/host/address")

    def order(kind):
        """Without a kernel, only a server that is forced down has drained."""
        return {"noria.noria.order": {"order": kind, "virtual_server": "web",
                                      "address": "127.0.0.2"}, "delegate_to": "lb1"}

    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    daemon = daemon_factory(start=False, null="all")
    daemon.config.write_text(daemon.default_configuration(make_user(tmp_path)) + PERMIT_ADMIN)
    daemon.start()
    play = fleet_player(tmp_path, {"web": {"web2": {"ansible_host": "127.0.0.2"}}, "directors": {
        "lb1": {**host(tmp_path, "127.0.0.1", daemon.ssh_port), "ansible_connection": "local",
                "noria_port": daemon.ssh_port}}}, ANSIBLE_CONFIG=calm_settings(tmp_path))
    plays = [play_of([], "web", roles=["noria.noria.rolling"], serial=1, connection="local", vars={
        "rolling_directors": ["lb1"], "rolling_tasks": "tasks.yml", "rolling_hold": 0,
        "rolling_drain_timeout": 1, "rolling_cut": True, "rolling_timeout": 20},
        pre_tasks=[order("force-down")])]
    (tmp_path / "tasks.yml").write_text(json.dumps([{"raw": f"touch {tmp_path}/ran"},
                                                    order("resume")]))
    with socket.create_server(("127.0.0.1", 0), backlog=4096) as first:
        port = first.getsockname()[1]
        ManagedAgent(daemon).apply(f"""virtual-server: [{{name: web, address: "192.0.2.80:80",
            floating-address: true, real-server: {[f"127.0.0.{each}:{port}" for each in (1, 2, 3)]},
            health: {{delay-loop: 300ms, retry: 0, check: [{{name: port, tcp: }}]}}}}]""")
        wait_for(lambda: "127.0.0.3" in cli.noria(daemon, "alarms").out, "the fault")
        output = play(plays, rolling_timeout=1, status=2)
        assert (tmp_path / "ran").exists() and drained() == ["127.0.0.2"], output
        with serve(2):
            play(plays)
            assert drained() == []
