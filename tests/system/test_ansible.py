"""The playbooks of integrations/ansible, run by ansible-playbook over SSH."""

import re
import shutil

import pytest

from daemon import SOURCE, USER, free_port
from health import QUICK, Listener, check, checked
from kit.ansible_fleet import fixture_fleet  # noqa: F401 (a fixture)
from netconf import AGENT, BASE, real, server, servers, wait_for
from playbooks import play_of

pytestmark = pytest.mark.skipif(not shutil.which("ansible-playbook"),
                                reason="ansible is not installed")

WEB = {"name": "web", "address": "192.0.2.10", "port": 80, "scheduler": "wrr",
       "real_servers": [{"address": "10.0.0.1"}, {"address": "10.0.0.2", "weight": 2}]}


def changed(output):
    return int(re.search(r"changed=(\d+)", output).group(1))


def test_a_virtual_server_is_made_once(fleet):
    with fleet.daemon.session() as session:
        shown = fleet("virtual-server.yml", "--check", "--diff", virtual_server=WEB)
        assert changed(shown) == 1 and "10.0.0.2" in shown, "check mode says what would change"
        assert "192.0.2.10" not in session.data("running"), "and changes nothing"
        assert "192.0.2.10" not in session.data("candidate")
        assert changed(fleet("virtual-server.yml", virtual_server=WEB)) == 1
        running = session.data("running")
        assert "192.0.2.10" in running and "<weight>2</weight>" in running
        assert "netconf-server" in (fleet.folder / "backup" / "lb1.before.xml").read_text()
        assert changed(fleet("virtual-server.yml", virtual_server=WEB)) == 0, "the second time"
        assert changed(fleet("virtual-server.yml", "--check", virtual_server=WEB)) == 0
        assert session.data("running") == running
        session.rpc("<lock><target><candidate/></target></lock>")  # Ansible has unlocked it


def test_a_change_replaces_what_was(fleet):
    """The diff has the changed lines alone, and so no secret."""
    checked = {**WEB, "persistence": {"timeout": 60}, "description": "shop",
               "health": {"check": [{"name": "port", "on": None}]}}
    fleet("virtual-server.yml", virtual_server=checked)
    with fleet.daemon.session() as session:
        running = session.data("running")
        assert all(each in running for each in ("<timeout>60<", ">shop<", "<name>port<"))
        less = {**checked, "real_servers": [{"address": "10.0.0.2", "weight": 3}]}
        shown = fleet("virtual-server.yml", "--diff", "-vvv", virtual_server=less)
        assert re.findall("^[-+] .*", shown, re.M) == [
            "- virtual-server web real-server 10.0.0.1 80",
            "- virtual-server web real-server 10.0.0.2 80 weight 2",
            "+ virtual-server web real-server 10.0.0.2 80 weight 3"]
        assert "public" not in shown
        assert session.data("running") == running.replace(real("10.0.0.1", 80), "").replace(
            "<weight>2<", "<weight>3<")
        fleet("virtual-server.yml", virtual_server={**WEB, "operation": "delete"})
        assert "virtual-server" not in session.data("running")


def test_what_the_model_refuses_changes_nothing(fleet):
    for wrong, message in (({"port": 0}, "persistence"), ({"schedular": "wrr"}, "is 'scheduler'")):
        assert message in fleet("virtual-server.yml", virtual_server={**WEB, **wrong}, status=2)
    with fleet.daemon.session() as session:
        assert "192.0.2.10" not in session.data("running")


def test_a_real_server_is_drained(fleet):
    """Without a kernel nobody counts connections, and unknown is not none."""
    with fleet.daemon.session() as session:
        session.set(servers(server("web", real("10.0.0.1", 80), "192.0.2.10", 80)))
        where = {"service": "web", "address": "10.0.0.1", "real_port": 80}
        order = "virtual-servers/virtual-server/real-server/order/kind"
        assert "0 of 1 real servers" in fleet("drain.yml", **where, wait_minutes=0, status=2)
        assert session.get(order) == ["drain"]
        fleet("drain.yml", **where, weight=4)
        assert "<weight>4</weight>" in session.data("running") and session.get(order) == []
        running = session.data("running")
        output = fleet("drain.yml", **{**where, "address": "10.0.0.9"}, weight=4, status=2)
        assert "There is no real server 10.0.0.9" in output and session.data("running") == running


def test_a_host_with_a_checked_sorry_server_is_drained_and_resumed(fleet):
    spare, order = Listener(), "virtual-servers/virtual-server/sorry-server/order/kind"
    host = {"address": "127.0.0.1", "timeout": 20}
    with fleet.daemon.session() as session:
        session.set(checked(QUICK + check("port") + "<check-sorry-servers>true</check-sorry-servers>",
                            f"<sorry-server><address>127.0.0.1</address><port>{spare.port}</port>"
                            "</sorry-server>"))
        output = fleet([play_of([{"noria.noria.order": {**host, "order": "drain", "timeout": 1}}])],
                       status=2)
        assert "0 of 1 real servers have drained" in output and session.get(order) == ["drain"]
        fleet([play_of([{"noria.noria.order": {**host, "order": "resume", "wait_for_health": True}}])])
        assert session.get(order) == []


def change_of(folder, config):
    """A file with a change."""
    file = folder / "change.xml"
    file.write_text(f'<config xmlns="{BASE}" xmlns:nc="{BASE}">{config}</config>')
    return {"file": str(file)}


def test_a_change_on_trial_is_kept_if_all_is_well(fleet):
    change = change_of(fleet.folder, servers(server("web", address="192.0.2.10", port=80)))
    shown = fleet("trial.yml", "--check", "--diff", **change)
    assert changed(shown) == 1 and "192.0.2.10" in shown
    with fleet.daemon.session() as session:
        assert "192.0.2.10" not in session.data("candidate"), "check mode leaves nothing behind"
        assert changed(fleet("trial.yml", **change)) == 1
        assert "192.0.2.10" in session.data("running")
        assert "to be confirmed within 120 s" in fleet.daemon.log()
        assert "was confirmed by session" in fleet.daemon.log()
        assert changed(fleet("trial.yml", **change)) == 0, "the second time"


def test_a_change_on_trial_is_taken_back_if_not(fleet):
    change = change_of(fleet.folder, servers(server("web", address="192.0.2.10", port=80)))
    nobody = f"http://127.0.0.1:{free_port()}/"
    output = fleet("trial.yml", status=2, url=nobody, **change)
    assert "does not keep the change, which was taken back: Fetch the url" in output
    with fleet.daemon.session() as session:
        assert "192.0.2.10" not in session.data("running")
        wrong = change_of(fleet.folder, servers(server("web", address="192.0.2.10", port=0)))
        output = fleet("trial.yml", status=2, **wrong)
        assert "persistence" in output, output
        assert session.data("candidate") == session.data("running")
        session.rpc("<lock><target><candidate/></target></lock>")


def test_a_play_that_breaks_off_leaves_no_change_on_trial(fleet):
    """The session of the change ends with the play: without a persist token that takes it back."""
    play = fleet.folder / "break-off.yml"
    play.write_text("""
- hosts: directors
  gather_facts: false
  tasks:
    - ansible.netcommon.netconf_config:
        content: "{{ lookup('ansible.builtin.file', file) }}"
        confirm: 300
""")
    change = change_of(fleet.folder, servers(server("web", address="192.0.2.10", port=80)))
    assert changed(fleet(play, **change)) == 1
    with fleet.daemon.session() as session:
        wait_for(lambda: "192.0.2.10" not in session.data("running"), "the change to be gone")


def test_a_trial_with_a_token_outlives_its_play(fleet):
    """The tasks are those of the collection's README."""
    text = (SOURCE / "integrations" / "ansible" / "README.md").read_text()
    section = text.split("## The modules of ansible.netcommon")[1]
    blocks = re.findall(r"((?:^    .*\n|^\n)+)", section, re.M)
    plays = [block for block in blocks if "netconf_rpc" in block]
    assert len(plays) == 2
    change = change_of(fleet.folder, servers(server("web", address="192.0.2.10", port=80)))
    with fleet.daemon.session() as session:
        for number, tasks in enumerate(plays):
            play = fleet.folder / f"play{number}.yml"
            play.write_text("- hosts: directors\n  gather_facts: false\n  tasks:\n" + tasks)
            fleet(play, **change)
            assert "192.0.2.10" in session.data("running")
            pending = (fleet.daemon.state / "confirm").exists()
            assert pending == (number == 0)


def test_settings_are_made_in_running_and_kept(fleet):
    change = change_of(fleet.folder, f'<netconf-server xmlns="{AGENT}"><idle-timeout>900'
                                     "</idle-timeout></netconf-server>")
    with fleet.daemon.session() as session:
        session.set(servers(server("web", address="192.0.2.10", port=80)))
        session.edit(servers(server("web", operation="delete")))  # somebody's draft
        assert changed(fleet("settings.yml", **change)) == 1
        assert "<idle-timeout>900<" in session.data("running")
        assert "192.0.2.10" in session.data("running")
        assert "192.0.2.10" not in session.data("candidate")
        startup = session.rpc("<get-config><source><startup/></source></get-config>")
        assert "<idle-timeout>900<" in startup, "saved"
        before = (fleet.folder / "backup" / "lb1.before.xml").read_text()
        assert "netconf-server" in before and "<idle-timeout>" not in before


def test_what_was_kept_is_restored(fleet):
    with fleet.daemon.session() as session:
        session.set(servers(server("web", address="192.0.2.10", port=80)))
        kept = session.data("running")
        fleet("backup.yml")
        assert session.data("startup") == kept
        session.set(servers(server("other", address="192.0.2.11", port=80)))
        before = session.data("running")
        fleet("virtual-server.yml", virtual_server=WEB)
        assert changed(fleet("restore.yml")) == 1
        assert session.data("running") == kept
        assert changed(fleet("restore.yml", before=True)) == 1
        assert session.data("running") == before


def test_an_order_is_given_and_taken_back(fleet):
    with fleet.daemon.session() as session:
        session.set(servers(server("web", real("10.0.0.1", 80), "192.0.2.10", 80)))
        where = {"service": "web", "address": "10.0.0.1", "real_port": 80}
        shown = "virtual-servers/virtual-server/real-server/order/kind"
        assert "drain" in fleet("order.yml", order="drain", **where)
        assert session.get(shown) == ["drain"]
        assert session.get(shown.replace("kind", "owner")) == [USER]
        fleet("order.yml", order="resume", **where)
        assert session.get(shown) == []
        output = fleet("order.yml", order="drain", **{**where, "address": "10.0.0.9"}, status=2)
        assert "10.0.0.9" in output, output
        output = fleet([play_of([{**task, "ignore_errors": True} for task in (
            {"noria.noria.order": {"order": "force-down", "virtual_server": "web", "address": ""}},
            {"noria.noria.order": {"order": "drain", "virtual_server": None, "address": "10.0.0.1",
                                   "wait": False}},
            {"noria.noria.facts": {}, "vars": {"noria_port": "83o"}})])])
        for message in ("'address' is empty", "'virtual_server' is empty", "is no number: 83o"):
            assert message in output
        assert session.get(shown) == [], "an empty variable does not mean all"
