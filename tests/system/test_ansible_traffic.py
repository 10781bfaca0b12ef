"""Drains and rolling changes by Ansible, with real IPVS and real connections."""

import concurrent.futures
import contextlib
import json
import runpy
import shutil
import subprocess

import pytest
import yaml

import manual
from kit.ansible_traffic import (ADDRESSES, CLIENT, client, fixture_pair,  # noqa: F401 (fixtures)
                                 fixture_play)
from kit.hosts import start_python
from playbooks import PLAYBOOKS, fleet_player, host, play_of

pytestmark = [pytest.mark.kernel,
              pytest.mark.skipif(not shutil.which("ansible-playbook"),
                                 reason="ansible is not installed")]


def test_drain_yml_waits_for_the_connections(play, ipvs):
    with client(100000) as holder:
        address = ADDRESSES[holder.stdout.readline().strip()]
        where = {"service": "web", "address": address, "real_port": 80}
        table = sorted(ipvs("-Sn").splitlines())
        assert ", 1 connections left" in play("drain.yml", **where, wait_minutes=0.05, status=2)
        assert f"-r {address}:80 -m -w 0" in ipvs("-Sn")
        assert "LOST" not in holder.communicate()[0]
    assert "changed=0" in play("drain.yml", **where)
    assert address not in ipvs("-Sn")
    play("drain.yml", **where, resume=True)
    assert sorted(ipvs("-Sn").splitlines()) == table, "the former weights"

    module = runpy.run_path(PLAYBOOKS / "plugins" / "modules" / "order.py")
    play([play_of([*yaml.safe_load(module["EXAMPLES"]), {"noria.noria.order": {
        "order": "force-down", "virtual_server": "web", "address": ADDRESSES["web1"]}},
        {"noria.noria.order": {"order": "drain", "address": ADDRESSES["web2"],
                               "keep_serving": True}}])], status=2)
    assert ipvs("-Sn").splitlines()[1:] == ["-a -t 192.0.2.80:80 -r 198.51.100.12:80 -m -w 1"]


def test_no_request_fails_during_a_rolling_change(play, ipvs, tmp_path):
    """The tasks stop a server. It starts some seconds after they have ended, as after a reboot."""
    block, = (each for each in manual.blocks("docs/ansible.md") if "patch.yml" in each.text)
    (tmp_path / "patch.yml").write_text(json.dumps([{"ansible.builtin.raw": (
        f"cd {tmp_path}; name={{{{ inventory_hostname }}}}; touch $name.stop; echo $name >>notes; "
        "(sleep 6; rm $name.stop) </dev/null >/dev/null 2>&1 &")}]))
    table = sorted(ipvs("-Sn").splitlines())
    with client(5) as traffic, concurrent.futures.ThreadPoolExecutor() as pool:
        answers = pool.submit(traffic.stdout.read)
        try:
            play([{**each, "gather_facts": False} for each in yaml.safe_load(block.text)],
                 rolling_directors=["lb1"])
        finally:
            traffic.stdin.close()
        assert set(answers.result().splitlines()) == set(ADDRESSES)
    assert (tmp_path / "notes").read_text() == "web1\nweb2\n"
    assert sorted(ipvs("-Sn").splitlines()) == table


def test_ansible_members_change_in_turn_and_no_request_fails(pair, tmp_path):
    """With the settings of docs/ansible.md, and connections that are too young for the sync."""
    alpha = pair[0]
    play = fleet_player(tmp_path, {"directors": {member.name: {
        **host(tmp_path, member.address, 22), "ansible_connection": "local",
        "enter": " ".join(member.node.prefix)} for member in pair}}, alpha.switch.prefix)
    block, = (each for each in manual.blocks("docs/ansible.md") if "keep-connections" in each.text)
    play([play_of([*yaml.safe_load(block.text), {"noria.noria.status": {"hold": 2}}])])
    (tmp_path / "note.yml").write_text(json.dumps([{"ansible.builtin.raw": (
        "echo {{ inventory_hostname }} $({{ enter }} ip address show to 192.0.2.80) "
        f">>{tmp_path}/notes; sleep 3")}]))
    with contextlib.ExitStack() as ends, concurrent.futures.ThreadPoolExecutor() as pool:
        clients = [ends.enter_context(start_python(alpha.switch, CLIENT, requests))
                   for requests in (1, 5, 9)]
        answers = [pool.submit(each.stdout.read) for each in clients]
        try:
            play([play_of([], roles=["noria.noria.rolling"], serial=1)], rolling_tasks="note.yml")
        finally:
            for each in clients:
                each.stdin.close()
        assert {line for each in answers for line in each.result().splitlines()} == set(ADDRESSES)
    assert (tmp_path / "notes").read_text() == "alpha\nbravo\n", "neither had the address"
    for member in pair:
        table = subprocess.check_output([*member.node.prefix, "ipvsadm", "-ln", "--stats"])
        assert int(table.split(b"192.0.2.80:80")[1].split()[1]) > 0, "each has forwarded packets"
