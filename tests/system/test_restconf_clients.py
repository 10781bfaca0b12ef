"""RESTCONF with real clients: curl, and Ansible's restconf_get and restconf_config."""

import json
import os
import re
import shutil
import subprocess

import pytest

import manual
from playbooks import ansible
from restconf import ALL, DATA, JSON, PASSWORD, VS, WEB, Server

OTHER = os.environ.get("NORIA_ANSIBLE")


@pytest.fixture(name="agent")
def fixture_agent(tmp_path):
    agent = Server(tmp_path).start()
    yield agent
    agent.stop()


def test_the_page_of_the_manual_is_short():
    assert len(manual.PAGES["docs/restconf.md"].read_text().split()) <= 600


def test_curl_sends_a_long_body_and_reuses_its_connection(agent, tmp_path):
    def curl(*arguments):
        return subprocess.run(
            ["curl", "-sS", "--noproxy", "*", "--cacert", agent.certificate, "-u",
             f"admin:{PASSWORD}", "-w", "%{http_code} %{num_connects}\n", *arguments],
            capture_output=True, text=True, check=True, timeout=120).stdout
    url = f"https://127.0.0.1:{agent.port}{DATA}{ALL}"
    marked = [{"name": f"s{mark}", "firewall-mark": mark} for mark in range(1, 1000)]
    (tmp_path / "body").write_text(json.dumps({ALL[1:]: {"virtual-server": marked}}))
    assert curl("-X", "PUT", "-H", f"Content-Type: {JSON}", "-H", "Expect: 100-continue", "-T",
                tmp_path / "body", url) == "204 1\n"
    data, first, again, second = curl(*[f"{url}?content=config"] * 2).splitlines()
    assert (first, again, second) == ("200 1", data, "200 0")
    assert sorted(json.loads(data)[ALL[1:]]["virtual-server"],
                  key=lambda entry: entry["firewall-mark"]) == marked
    assert curl("-d", "a=b", url).endswith("415 1\n")


def try_ansible(agent, folder, programs):
    running = "/ds/ietf-datastores:running"
    mail = f"{running}{ALL}/virtual-server=mail"
    leaves = {"name": "mail", "address": "192.0.2.2", "port": 25, "scheduler": f"{VS}:wrr"}

    def config(changed, path, method, **content):
        entry = {"content": json.dumps({f"{VS}:virtual-server": [content]})} if content else {}
        return {"ansible.netcommon.restconf_config": {"path": path, "method": method, **entry},
                "register": "done", "failed_when": f"done is failed or done.changed != {changed}"}

    def get(expected, **arguments):
        return {"ansible.netcommon.restconf_get": arguments, "register": "got",
                "failed_when": f"got is failed or {expected!r} not in got.response | string"}
    tasks = [config(True, mail, "put", **leaves), config(False, mail, "patch", **leaves),
             config(True, mail, "patch", **{**leaves, "port": 26}),
             get("26", path=f"/data{ALL}/virtual-server=mail", content="config"),
             config(True, running + WEB, "delete"), config(False, running + WEB, "delete")]
    variables = {"ansible_host": "127.0.0.1", "ansible_httpapi_port": agent.port,
                 "ansible_user": "admin", "ansible_password": PASSWORD,
                 "ansible_connection": "ansible.netcommon.httpapi",
                 "ansible_network_os": "ansible.netcommon.restconf",
                 "ansible_httpapi_use_ssl": True, "ansible_httpapi_use_proxy": False,
                 "ansible_python_interpreter": f"{programs}/python3" if programs
                 else "/usr/bin/python3"}
    (folder / "play.yml").write_text(json.dumps(
        [{"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}]))
    (folder / "ansible.cfg").write_text("[persistent_connection]\nconnect_timeout = 300\n"
                                        "command_timeout = 300\n")
    ansible(folder, "ansible-playbook", "-i", "node,", "play.yml", programs=programs,
            ANSIBLE_CONFIG=str(folder / "ansible.cfg"), SSL_CERT_FILE=str(agent.certificate))
    assert re.findall("<virtual-server><name>(.*?)<.*?<port>(.*?)<",
                      agent.running()) == [("mail", "26")]


@pytest.mark.skipif(not shutil.which("ansible-playbook"), reason="Ansible is not installed")
def test_debians_ansible(agent, tmp_path):
    try_ansible(agent, tmp_path, None)


@pytest.mark.release
@pytest.mark.skipif(not OTHER, reason="NORIA_ANSIBLE does not name a folder of programs")
def test_some_other_ansible(agent, tmp_path):
    """It needs the collection ansible.netcommon, for example by ANSIBLE_COLLECTIONS_PATH."""
    try_ansible(agent, tmp_path, OTHER)
