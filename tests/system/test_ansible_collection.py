"""The collection as ansible-galaxy installs it: its manual, its examples and its roles."""

import json
import os
import re
import shutil
import threading

import pytest
import yaml

from daemon import SOURCE, make_user
from group_sync import weight
from kit.networks import Network
from kit.nodes import ADDRESS
from netconf import AGENT, BASE, wait_for
from playbooks import CURRENT, PLAYBOOKS, ansible, fleet_player, host, play_of

pytestmark = pytest.mark.skipif(not shutil.which("ansible-playbook"),
                                reason="ansible is not installed")

# In this order their examples run. Those of the last need IPVS: see test_ansible_traffic.py.
MODULES = ["member", "config", "facts", "backup", "restore", "maintenance", "status", "order"]

SHARED = yaml.safe_load(f"""
virtual-server:
- name: shop
  address: "{ADDRESS}:80"
  real-server: ["127.0.0.1:80"]
  health: {{delay-loop: 300ms, retry: 0, check: [{{name: port, tcp: }}]}}
vrrp:
  instance:
  - {{name: web, interface: eth0, vrid: 51, advertise-interval: 500ms, vip: {ADDRESS}/24}}
""")


def install(folder, programs):
    ansible(folder, "ansible-galaxy", "collection", "build", PLAYBOOKS, programs=programs)
    archive, = folder.glob("noria-noria-*.tar.gz")
    ansible(folder, "ansible-galaxy", "collection", "install", "--offline", archive,
            programs=programs)
    return str(folder / ".ansible" / "collections")


@pytest.mark.skipif(not shutil.which("ansible-lint"), reason="ansible-lint is not installed")
def test_ansible_lint_finds_nothing(tmp_path):
    copy = shutil.copytree(PLAYBOOKS, tmp_path / "copy", symlinks=True)
    ansible(copy, "ansible-lint", "--offline", "--strict", HOME=str(tmp_path),
            ANSIBLE_LOCAL_TEMP=str(tmp_path / "local"), XDG_CACHE_HOME=str(tmp_path / "cache"))


@pytest.fixture(name="machines")
def fixture_machines(tmp_path):
    """Two nodes whose agents have never run, and have the shipped configuration."""
    with Network(tmp_path, client=True) as network:
        members = [network.add() for _ in range(2)]
        for member in members:
            group = re.search("<device-group.*", member.config.read_text())[0]
            member.config.write_text((SOURCE / "dist" / "noria.xml").read_text() + group)
            member.start_service()
        yield members


def commits(member):
    return len(re.findall(r"commit: revision \d+: [1-9]", member.log()))


def build_group(play, machines, folder):
    """The test stands in for APT and systemd, and starts each agent when it has its user."""
    def start(member):
        wait_for(lambda: "<user-name>ansible<" in member.config.read_text(), "the user", 600)
        member.start()

    starters = [threading.Thread(target=start, args=[member]) for member in machines]
    for starter in starters:
        starter.start()
    plays = [play_of([], roles=["noria.noria.group"])]
    play(plays, "--skip-tags", "noria_packages,noria_service",
         group_public_key=(folder / "key.pub").read_text())
    for starter in starters:
        starter.join()
    assert all(member.states() == {"alpha": "level", "bravo": "level"} for member in machines)


def go_back(play, machines, folder):
    """Alpha commits the shared part of a change for bravo, too. Bravo's copy is older than that."""
    before = [member.do("config") for member in machines]
    (folder / "change.xml").write_text(
        f'<config xmlns="{BASE}"><netconf-server xmlns="{AGENT}"><idle-timeout>900</idle-timeout>'
        "<listen><name>more</name><address>127.0.0.1</address><port>8300</port></listen>"
        "</netconf-server></config>")
    play("settings.yml", file=str(folder / "change.xml"))
    assert all("port 8300" in member.do("config") for member in machines)
    play("restore.yml", before=True)
    assert [member.do("config") for member in machines] == before


def change_members(play, machines, folder):
    """Each member notes who has the address while its tasks run. The second round breaks alpha."""
    alpha, bravo = machines
    (folder / "note.yml").write_text(json.dumps([{"ansible.builtin.shell": (
        f"echo {{{{ inventory_hostname }}}} $(cat </dev/tcp/{ADDRESS}/80) >>{folder}/notes; "
        "{{ harm | default('') }}"), "args": {"executable": "/bin/bash"}}]))
    plays = [play_of([], roles=["noria.noria.rolling"], serial=1)]
    play(plays, rolling_tasks="note.yml", rolling_hold=0)
    assert (folder / "notes").read_text() == "alpha bravo\nbravo alpha\n"
    assert [member.status().findtext("duty") for member in machines] == ["in-service"] * 2
    alpha.comes_to_serve()
    bravo.do("group", "hand-over", "--reason", "not ours")
    (folder / "nothing.yml").write_text("[{set_fact: {done: true}}]")
    play(plays, "--limit", "bravo", rolling_tasks="nothing.yml", rolling_hold=0)
    assert bravo.status().findtext("maintenance/reason") == "not ours", "it stays out"
    bravo.do("group", "take-back")
    bravo.wait_until("ready", seen_by=alpha)
    play(plays, rolling_tasks="note.yml", rolling_timeout=3, status=2,
         harm=f"kill {alpha.service.pid}; sleep 2")
    assert (folder / "notes").read_text().splitlines()[2:] == ["alpha bravo"], "bravo is left alone"
    assert alpha.status().findtext("duty") == "maintenance" and alpha.answerer() == "bravo"
    alpha.stop()
    (folder / "repair.yml").write_text(json.dumps([{"ansible.builtin.raw": f"touch {folder}/up"}]))

    def repair():
        wait_for((folder / "up").exists, "the tasks", 120)
        alpha.start_service()
        alpha.start()
    repairer = threading.Thread(target=repair)
    repairer.start()
    play(plays, "--limit", "alpha", rolling_tasks="repair.yml", rolling_hold=0)
    repairer.join()
    assert alpha.status().findtext("duty") == "in-service", "a member that was down is repaired"


def try_collection(machines, folder, programs):
    alpha, bravo = machines
    collections = install(folder, programs)
    manual = json.loads(ansible(folder, "ansible-doc", "--json", programs=programs,
                                *(f"noria.noria.{name}" for name in MODULES)))
    assert {f"{name}.py" for name in (*MODULES, "__init__")} == {
        file.name for file in (PLAYBOOKS / "plugins" / "modules").glob("*.py")}
    make_user(folder)
    (folder / ".ssh").mkdir()
    hosts = {}
    for member in machines:  # the machine's own tasks run in its namespaces
        python = folder / f"python-{member.name}"
        python.write_text(f'#!/bin/sh\nexec {" ".join(member.node.prefix)} /usr/bin/python3 "$@"\n')
        python.chmod(0o755)
        hosts[member.name] = {
            **host(folder, member.address, 22), "ansible_connection": "local",
            "noria_user": "ansible", "ansible_python_interpreter": str(python),
            "group_initial_file": str(member.config), "ansible_pipelining": True}
    hosts["alpha"]["group_member_config"] = {"vrrp_instance": {"web": {"priority": 150}}}
    for variables in hosts.values():
        variables["group_config"] = SHARED
    play = fleet_player(folder, {"directors": hosts}, alpha.switch.prefix, programs=programs,
                        ANSIBLE_COLLECTIONS_PATH=collections, ANSIBLE_HOST_KEY_CHECKING="True",
                        ANSIBLE_CONFIG=os.devnull + ".cfg")
    build_group(play, machines, folder)
    alpha.comes_to_serve()
    alpha.do("set", "--member", "alpha", "vrrp", "instance", "web", "priority", "150")
    assert alpha.do("compare") == "", "the member's value is as the command makes it"

    before = commits(alpha), commits(bravo)
    examples = {name: yaml.safe_load(manual[f"noria.noria.{name}"]["examples"]) for name in MODULES}
    shared = {"noria.noria.config": {"confirm": 120, "watch": 0, "config": {"virtual-server": [
        {"name": "shop", "real-server": [{"address": "127.0.0.1:80", "weight": 7}]}]}}}
    output = play([play_of([{"import_role": {"name": "noria.noria.group"}}, shared])],
                  group_install=False)
    assert sorted(re.findall(r"changed=(\d+)", output)) == ["0", "1"], "the role changes nothing"
    assert (commits(alpha), commits(bravo)) == (before[0] + 1, before[1] + 1)
    assert weight(alpha, "shop") == weight(bravo, "shop") == "7"

    play([play_of(examples["member"]),
          play_of([task for name in MODULES[1:-1] for task in examples[name]], "alpha")])
    web = bravo.read('<virtual-servers xmlns="urn:noria:yang:noria-virtual-server"/>').find(
        "*/virtual-server[name='web']")
    assert [real.findtext("weight") for real in web.iterfind("real-server")] == ["2", "5"]
    assert web.find("persistence") is None
    assert "<name>web<" in (folder / "backup" / "alpha.xml").read_text()
    go_back(play, machines, folder)
    change_members(play, machines, folder)


def test_the_collection_with_debians_ansible(machines, tmp_path):
    try_collection(machines, tmp_path, None)


@pytest.mark.release
@pytest.mark.skipif(not CURRENT.exists(), reason="needs 'tools/packages current_ansible'")
def test_the_collection_with_some_other_ansible(machines, tmp_path):
    try_collection(machines, tmp_path, CURRENT)
