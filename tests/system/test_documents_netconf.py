"""The payloads of examples/netconf, the README's edit and docs/standards.md, against an agent."""

import re
import subprocess

import pytest

import manual
from daemon import BUILD, YANG_DIRS
from kit.manual_examples import EXAMPLES, VALIDATE, send_example
from netconf import wait_for

BUILDS_ON = {"health-check.xml": ["virtual-server.xml"], "member-value.xml": ["vrrp.xml"],
             "cluster-resources.xml": ["cluster.xml"]}
# <validate> asks the engines, which want disks or a running cluster for these. Here only the model
# judges them. The engines do so in scenes/netconf.scene and in test_documents_cluster.py.
MODEL_ONLY = ("storage.xml", "volume.xml", "cluster-resources.xml")
AS_NODE_1 = ["unshare", "--net", "--uts", "sh", "-ec", "hostname node-1; ip link set lo up; "
             'ip address add 10.0.0.1 dev lo; ip address add 10.0.1.1 dev lo; exec "$@"', "sh"]


@pytest.mark.parametrize("name", sorted(file.name for file in EXAMPLES.glob("*.xml")))
def test_an_example_for_netconf_is_valid(daemon_factory, tmp_path, name):
    assert f"]({name})" in (EXAMPLES / "README.md").read_text()
    with daemon_factory(null="all", prefix=AS_NODE_1).session() as session:
        for each in [*BUILDS_ON.get(name, []), name]:
            send_example(session, each)
        if name in MODEL_ONLY:
            (tmp_path / name).write_text(session.data("candidate"))
            subprocess.run([BUILD / "noriad", "--check", "-c", tmp_path / name, "--yang-dirs",
                            YANG_DIRS], check=True)
        else:
            session.rpc(VALIDATE)


def test_snmp_reads_the_edit_of_the_readme(daemon_factory):
    """The agent has the real servers of tools/demo, but another address and community."""
    [edit] = [block.text for block in manual.blocks("README.md") if block.is_request]
    [[read]] = [block.commands for block in manual.blocks("README.md") if "snmpget" in block.text]
    agent = daemon_factory(null="all")
    before, after = read.text.split("demo 10.99.0.1")
    command = f"{before}public 127.0.0.1:{agent.snmp_port}{after}".split()
    with agent.session() as session:
        send_example(session, "virtual-server.xml")
        session.commit()
        session.rpc(edit)
    wait_for(lambda: subprocess.check_output(command, text=True) == read.output, "the weight")


def test_the_page_on_standards_has_the_capabilities_of_the_hello(session):
    section = manual.PAGES["docs/standards.md"].read_text().split("\n## ")[1]
    assert set(re.findall(r"`:([\w-]+:[\d.]+)`", section)) == set(re.findall(
        r"urn:ietf:params:netconf:(?:capability:)?([\w-]+:[\d.]+)", str(session.capabilities)))
