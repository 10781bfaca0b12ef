"""What the collection makes of a task's settings. Its library runs here without Ansible's start."""

import re
import socket
import subprocess
import sys
import threading

import pytest
import yaml

from daemon import SOURCE, make_user
from kit.ansible_modules import WEB, ManagedAgent, fixture_node  # noqa: F401 (a fixture)
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import wait_until_whole
from netconf import AGENT, BASE, real, server, servers, wait_for
from playbooks import PLAYBOOKS
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

sys.path.append(str(PLAYBOOKS))

from plugins.plugin_utils import configuration, files, passwords, schema, ssh  # noqa: E402
from plugins.plugin_utils import group, orders, session as sessions  # noqa: E402
from plugins.plugin_utils.change import Terms  # noqa: E402
from plugins.plugin_utils.session import Failure, Unreachable  # noqa: E402


def test_the_vocabulary_is_that_of_the_command():
    made = subprocess.check_output([SOURCE / "tools" / "ansible-vocabulary"], text=True)
    assert made == (PLAYBOOKS / "plugins" / "plugin_utils" / "vocabulary.json").read_text(), \
        "renew the file as tools/ansible-vocabulary says"


def test_each_setting_of_the_manual_is_known(node):
    """noria.conf(5) is made of the same modules, by libyang."""
    def names(tree):
        return {name for child in tree["children"] if not child.get("state")
                for name in (child["name"], *names(child))}
    with node.session() as session:
        known = names(schema.load(session))
    page = (node.daemon.build / "noria.conf.5").read_text().replace("\\-", "-")
    listed = set(re.findall(r"^\.TP\n\\fB\\&([\w-]+)", page, re.M))
    assert len(listed) > 500 and listed - known == set()


def test_spellings_are_those_of_the_command(node):
    lines = """
virtual-server a address [2001:DB8::1]:dns/udp lb_algo Round_Robin lb_kind gate ops
virtual-server a persistence 1h30m
virtual-server a real_server [2001:DB8:0::2]:domain weight 0x10 uthreshold 7
virtual-server b address tcp://192.0.2.1:http scheduler maglev sched_flags sh-port,fallback
virtual-server b netmask 255.255.255.0
virtual-server b delay_loop 500ms quiescent yes
virtual-server b health alpha on check web HTTP_GET
virtual-server b health check port on
virtual-server b allow 10.1.2.3/8,192.0.2.7
virtual-server c fwmark 7 ip_family inet6 description 'no'
vrrp instance v dev eth0 vrid 5 advert_int 2 version 3 nopreempt vip 192.0.2.9/24
vrrp instance v state SLAVE
netconf-server idle-timeout 10m max-message-size 64M
nacm rule-list r rule w action PERMIT access-operations create,update
nacm rule-list r rule w path /noria-virtual-server:virtual-servers/virtual-server[name=\\'a\\']/port
"""
    settings = """
virtual_server:
- name: a
  address: "[2001:DB8::1]:dns/udp"
  lb_algo: Round_Robin
  lb_kind: gate
  ops: yes
  persistence: 1h30m
  real_server: [{address: "[2001:DB8:0::2]:domain", weight: "0x10", uthreshold: 7}]
- name: b
  address: tcp://192.0.2.1:http
  scheduler: maglev
  sched_flags: [sh-port, fallback]
  netmask: 255.255.255.0
  delay_loop: 500ms
  quiescent: yes
  health: {alpha: on, check: {web: {HTTP_GET: }, port: {on: }}}
  allow: 10.1.2.3/8,192.0.2.7
- {name: c, fwmark: 7, ip_family: inet6, description: "no"}
vrrp_instance:
  v: {dev: eth0, vrid: 5, advert_int: 2, version: 3, nopreempt: true, vip: 192.0.2.9/24,
      state: SLAVE}
netconf-server: {idle-timeout: 10m, max-message-size: 64M}
nacm:
  rule-list:
  - name: r
    rule:
    - name: w
      action: PERMIT
      access-operations: create,update
      path: /noria-virtual-server:virtual-servers/virtual-server[name='a']/port
"""
    node.noria("load", "-", text=lines)
    expected = node.noria("config", "--candidate")
    node.noria("discard")
    with node.session() as session:  # without a commit, which would need the engines
        root = schema.load(session)
        wanted = configuration.settings.read(root, yaml.safe_load(settings), False)
    with node.daemon.session() as session:
        session.edit(configuration.to_xml(root, wanted))
    assert node.noria("config", "--candidate") == expected


def test_the_states(node):
    assert "+ virtual-server web real-server 10.0.0.2 80" in node.settle(WEB)
    assert node.settle("virtual-server: [{name: web, scheduler: wlc}]") == [
        "+ virtual-server web scheduler wlc"], "a default"
    assert node.settle("""virtual-server: [{name: web, address: "192.0.2.80:80", real-server:
        [{address: 10.0.0.2, port: 80, weight: 3}, "10.0.0.3:80"]}]""", "replaced")
    assert "persistence" not in node.running() and "10.0.0.1" not in node.running()
    assert node.gather({"virtual-server": ["web"]}) == {"virtual-server": [
        {"name": "web", "address": "192.0.2.80", "port": 80, "real-server": [
            {"address": "10.0.0.2", "port": 80, "weight": 3},
            {"address": "10.0.0.3", "port": 80}]}]}
    for nothing in ("virtual-server: []", "virtual-server: [{name: web, real-server: []}]",
                    "virtual-server: [{name: none, real-server: ['10.0.0.2:80']}]", "{}"):
        assert node.apply(nothing, "deleted") == []
    assert node.settle("""virtual-server: [{name: web, real-server:
        ["10.0.0.3:80", {address: "10.0.0.2:80", weight: }]}]""", "deleted") == [
        "- virtual-server web real-server 10.0.0.2 80 weight 3",
        "- virtual-server web real-server 10.0.0.3 80"]
    assert "<name>mail<" in node.running()
    node.settle("virtual-server: [{name: mail, address: '192.0.2.25:26'}]", "overridden")
    assert "<name>web<" not in node.running() and "<port>26<" in node.running()
    node.settle("virtual-server: [mail]", "deleted")
    assert "virtual-server" not in node.running()


def test_a_section_keeps_the_lists_that_are_not_named(node):
    node.apply("netconf-server: {idle-timeout: 5m, max-message-size: 1M}")
    assert node.settle("netconf-server: {idle-timeout: 5m}", "replaced") == [
        "- netconf-server max-message-size 1048576"]
    assert "<listen>" in node.running()


def test_passwords_are_made_once_and_never_shown(node):
    users = """
netconf-server: {user: [{name: ann, password: %s}]}
snmp-agent: {user: [{name: ann, password: %s}], community: [hush-hush]}"""
    changes = node.settle(users % ("open-sesame", "open-sesame"))
    assert "+ netconf-server user ann password (secret)" in changes
    assert "+ snmp-agent community (secret)" in changes
    assert not any(word in str(changes) + str(node.gather())
                   for word in ("sesame", "$6$", "hush", "public"))
    stored = node.gather(secrets=True)["netconf-server"]["user"][0]["password"]
    assert passwords.crypt("open-sesame", stored) == stored
    node.noria("set", "snmp-agent", "user", "ann", "password", "open-sesame")
    assert node.noria("compare") == "", "the keys are those of the command"
    assert node.apply(users % ("open-sesame", "open-sesame"), "replaced") == []
    cipher = "snmp-agent: {user: [{name: ann, privacy: {protocol: aes, password: open-sesame}}]}"
    assert node.settle(cipher) == ["+ snmp-agent user ann privacy protocol aes128"]
    for state in ("merged", "replaced", "overridden"):
        for secrets in (False, True):
            assert node.apply(yaml.safe_dump(node.gather(secrets=secrets)), state) == []
    assert len(node.settle(users % ("another-word", "open-sesame"))) == 2
    for misread in ("012345670", "yes", "1234567.10"):
        with pytest.raises(Failure, match="needs quotes"):
            node.apply(users % (misread, "open-sesame"))


def test_a_secret_that_cannot_be_read_is_written(node, tmp_path):
    make_user(tmp_path)
    node.apply(f"""
netconf-server: {{user: [{{name: ann, authorized-key: {(tmp_path / "key.pub").read_text()}}}]}}
nacm:
  groups: {{group: [{{name: writers, user-name: ann}}]}}
  rule-list:
  - {{name: w, group: writers, rule: {{w: {{access-operations: create update, action: permit}}}}}}
""")
    login = ssh.Login("127.0.0.1", node.daemon.ssh_port, "ann", None, str(tmp_path / "key"), False,
                      None, None, 60)
    with sessions.Session(lambda: ssh.Channel(login), "lb1") as session:
        configuration.apply(session, {"netconf-server": {"user": [
            {"name": "ann", "password": "open-sesame"}]}}, "merged", None, Terms())
    assert "<password>$6$" in node.running()
    node.apply("nacm: {rule-list: {w: {rule: {w: {access-operations: '*'}}}}}")
    with sessions.Session(lambda: ssh.Channel(login), "lb1") as session:
        with pytest.raises(Failure, match="SSH"):  # as a commit, which would lock her out
            configuration.apply(session, {"netconf-server": {"user": ["ann"]}}, "deleted", None,
                                Terms(check=True))
    login.checks_host_key = True
    with pytest.raises(Failure, match="host key .* is not in"):
        ssh.Channel(login)


def test_the_draft_of_another_user_stays_a_draft(node):
    node.apply(WEB)
    node.noria("delete", "virtual-server", "web")
    draft = node.noria("compare")
    assert node.apply("netconf-server: {idle-timeout: 900}", check=True)
    assert node.settle("netconf-server: {idle-timeout: 900}")
    with pytest.raises(Failure, match="persistence"):
        node.apply("virtual-server: [{name: mail, port: 0}]")
    assert "<name>web<" in node.running() and "<idle-timeout>900<" in node.running()
    assert node.noria("compare") == draft


def test_wrong_settings_change_nothing(node):
    before = node.running()
    for check in (True, False):
        for settings, message in (
                ("{name: a, schedular: wrr}", "'schedular' .* virtual-server a; .* is 'scheduler'"),
                ("{nmae: a}", "nearest name is 'name'"),
                ("{name: a, address: '192.0.2.1:80', port: 81}", "given twice"),
                ("{name: a, address: '192.0.2.1:80', scheduler: best}", "best"),
                ("{name: a, address: '192.0.2.1:80', persistence: 1500ms}", "1500ms"),
                ("{name: a, real-server: ['10.0.0.311:80']}", "invalid address 10.0.0.311:80"),
                ("{name: a, description: }", "needs one value"),
                ("{name: a, address: '192.0.2.1:0'}", "persistence")):
            with pytest.raises(Failure, match=message):
                node.apply(f"virtual-server: [{settings}]", check=check)
        with pytest.raises(Failure, match="refuse"):  # a module that only this test's agent has
            node.apply("null: {item: [{name: a, prepare: refuse}]}", check=check)
    assert node.running() == before


def test_a_new_order_is_a_change(node):
    rules = "nacm: {rule-list: [{name: r, rule: {%s: {action: deny}, %s: {action: deny}}}]}"
    node.settle(rules % ("a", "b"))
    assert node.settle(rules % ("b", "a"), "replaced") == [
        "~ nacm rule-list r rule has another order"]
    assert node.running().index("<name>b<") < node.running().index("<name>a<")


@own_daemon
def test_a_confirmed_commit_holds_only_while_the_status_is_well(node):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        checked = """virtual-server: [{name: web, address: "192.0.2.80:80", floating-address: true,
            real-server: ["127.0.0.1:%d"],
            health: {delay-loop: 300ms, retry: 0, check: [{name: port, tcp: }]}}]"""
        assert node.apply(checked % listener.getsockname()[1], confirm=120, watch=1)
        kept = node.running()
        assert not (node.daemon.state / "confirm").exists()
        with pytest.raises(Failure, match="was taken back: The status is warning.*127.0.0.1"):
            node.apply(checked % 1, confirm=240, watch=100)
        assert node.running() == kept


def test_a_task_without_a_change_passes_beside_another_confirmed_commit(node):
    with node.daemon.session() as session:
        session.edit(servers(server("other", real("10.0.0.1", 80), "192.0.2.1", 80)))
        session.rpc("<commit><confirmed/></commit>")
        assert node.apply("virtual-server: []", confirm=1, lock_timeout=1) == []
        session.rpc("<cancel-commit/>")


def test_a_lock_is_waited_for_with_a_limit(node):
    with node.daemon.session() as session:
        session.rpc("<lock><target><running/></target></lock>")
        assert node.apply("virtual-server: []") == [], "what changes nothing needs no lock"
        with pytest.raises(Failure, match="Waited 1 s"):
            node.apply(WEB, lock_timeout=1)
        waiter = threading.Thread(target=node.apply, args=[WEB])
        waiter.start()
    waiter.join()
    wait_for(lambda: "<name>web<" in node.running(), "the commit")


def test_a_task_reads_only_its_entry(node, monkeypatch):
    with node.daemon.session() as session:
        session.set(servers("".join(server(f"other{i}", real("10.0.0.1", 80), "192.0.2.1", i)
                                    for i in range(1, 4))))
    replies, text = [], sessions.Session.text
    monkeypatch.setattr(sessions.Session, "text",
                        lambda *arguments: replies.append(text(*arguments)) or replies[-1])
    for state in ("merged", "replaced"):
        node.apply(WEB, state)
    node.apply("virtual-server: [web]", "deleted")
    assert "192.0.2.25" in str(replies) and "<name>other" not in str(replies)


def test_a_saved_file_is_restored(node, tmp_path):
    node.apply(WEB)
    node.noria("load", "-", text="nacm rule-list r rule w action deny path /noria-vrrp:vrrp\n")
    node.noria("commit")
    kept, file = node.running(), tmp_path / "lb1.xml"
    with node.session() as session:
        assert [files.save(session, file), files.save(session, file)] == [True, False]
        assert file.stat().st_mode & 0o777 == 0o600
        edit = (f'<?xml version="1.0"?><config xmlns:nc="{BASE}">'
                + servers(server("web", operation="delete"))
                + f'<netconf-server xmlns="{AGENT}"><idle-timeout>900</idle-timeout>'
                "</netconf-server></config>")
        assert configuration.apply_xml(session, edit, False, Terms())["changed"]
        assert "<name>web<" not in node.running() and "<idle-timeout>900<" in node.running()
        for wrong in ("", "<config/>", "<config>", "<other><a/></other>"):
            with pytest.raises(Failure, match="XML"):
                configuration.apply_xml(session, wrong, True, Terms())
        for changed in (True, False):
            assert configuration.apply_xml(session, file.read_text(), True,
                                           Terms())["changed"] == changed
    assert node.running() == kept


def test_known_hosts_may_have_markers(node, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    make_user(tmp_path)
    key = (tmp_path / "key.pub").read_text().strip()
    node.apply(f"netconf-server: {{user: [{{name: ann, authorized-key: {key}}}]}}")
    port, known = node.daemon.ssh_port, tmp_path / ".ssh" / "known_hosts"
    scan = subprocess.check_output(["ssh-keyscan", "-T", "60", "-t", "ed25519", "-p", str(port),
                                    "127.0.0.1"], text=True)
    [line] = re.findall(r"^[^#].*\n", scan, re.M)  # newer versions print a comment first
    login = ssh.Login("127.0.0.1", port, "ann", None, str(tmp_path / "key"), True, None, None, 60)
    known.parent.mkdir()
    known.write_text(f"@cert-authority *.example.net {key}\n{line}")
    node.apply("netconf-server: {max-sessions-per-user: 1}")
    with sessions.Session(lambda: ssh.Channel(login), "lb1"):
        with pytest.raises(Unreachable, match="refuses the subsystem netconf"):
            ssh.Channel(login)
    known.write_text(f"@revoked {line}{line}")
    with pytest.raises(Failure, match="host key .* is not in"):
        ssh.Channel(login)


def test_words_before_the_hello_are_shown():
    ours, theirs = socket.socketpair()
    with theirs, pytest.raises(Failure, match="lb1 sends 'Welcome!' before its hello"):
        theirs.sendall(b"Welcome!<hello/>]]>]]>")
        sessions.Session(lambda: ours, "lb1")


@own_daemon
def test_an_order_says_what_it_cannot_do_and_whose_drain_holds(node):
    def give(order, **options):
        with node.session() as session:
            return orders.give(session, {
                **dict.fromkeys(("virtual_server", "port", "duration", "weight", "cut", "wait",
                                 "keep_serving", "force", "wait_for_health", "wait_for",
                                 "timeout", "tag")),
                "order": order, "address": "10.0.0.1", "reason": "ours", **options}, False)
    node.apply(WEB)
    for options, message in (({"duration": 60}, "no duration"), ({"weight": 2}, "takes a weight"),
                             ({"address": "web1"}, "no IP address")):
        with pytest.raises(Failure, match=message):
            give("drain", **options)
    assert give("force-down", virtual_server="web", reason="theirs")["host_reason"] is None
    assert give("drain")["host_reason"] == give("drain", reason="later")["host_reason"] == "ours"
    resumed = give("resume")
    assert resumed["host_reason"] is None and resumed["real_servers"][0]["reason"] == "theirs"


def test_a_member_that_returns_during_a_wait_is_judged(group_factory, monkeypatch):
    alpha, bravo = group_factory(2)
    bravo.stop()
    alpha.wait_for_present()
    with ManagedAgent(alpha).session() as session, pytest.raises(Unreachable, match="bravo"):
        session.another("bravo")
    judged, watch = [], group.watch

    def watch_while_bravo_returns(members, *more):
        if not judged:
            wait_until_whole(alpha, bravo.start())
        judged.append([member.name for member in members])
        return watch(members, *more)
    monkeypatch.setattr(group, "watch", watch_while_bravo_returns)
    group.wait_for_status(ManagedAgent(alpha).session, {
        "status": "critical", "settled": False, "hold": 0, "group": True, "timeout": 300})
    assert (judged[0], judged[-1]) == (["lb1"], ["lb1", "bravo"])
