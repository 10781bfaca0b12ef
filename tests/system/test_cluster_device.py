"""A quorum device: real corosync-qdevice on each node, and corosync-qnetd beside the cluster."""

import shutil
import subprocess

import pytest

from cluster import CLUSTER, Cluster, look
from kit.clusters import alarms, kill, nodes
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("pacemaker")

SERVER = "10.98.0.254"
DEVICE = f"<quorum><device><host>{SERVER}</host><tls>off</tls></device></quorum>"


class Server:
    """What the nodes ask: on the first of the cluster's networks."""

    def __init__(self, folder, bridge):
        self.command = ["corosync-qnetd", "-f", "-4", "-s", "off", "-l", SERVER, "-S",
                        f"lock_file={folder}/lock,local_socket_file={folder}/socket"]
        subprocess.run(["ip", "addr", "add", f"{SERVER}/24", "dev", f"{bridge}-0"], check=True)
        self.process = None

    def __enter__(self):
        self.process = subprocess.Popen(self.command)  # pylint: disable=consider-using-with
        return self

    def __exit__(self, *exc):
        self.process.kill()
        self.process.wait()


@pytest.mark.skipif(not shutil.which("corosync-qnetd") or not shutil.which("corosync-qdevice"),
                    reason="corosync-qnetd or corosync-qdevice is not installed")
def test_a_quorum_device_keeps_half_a_cluster_at_work(tmp_path, daemon_factory):
    with Cluster(tmp_path, 2, start=False) as cluster:
        for node in cluster.nodes:
            node.run("mkdir", "/run/corosync-qdevice")
        here, there = (daemon_factory(prefix=node.prefix) for node in cluster.nodes)
        server = Server(tmp_path, cluster.bridge)
        with server:
            for agent in (here, there):
                with agent.session() as session:
                    session.set(nodes(2, DEVICE))
            for agent in (here, there):
                wait_for(lambda one=agent: look(one, "votes", "total") == "3", "all votes", 90)
                assert look(agent, "votes", "device-state") == "voting"
            told = cluster.nodes[0].run("snmpget", "-v2c", "-c", "public", "-Oqv",
                                        f"127.0.0.1:{here.snmp_port}",
                                        ".1.3.6.1.4.1.32473.1.1.5.1.12.0",
                                        ".1.3.6.1.4.1.32473.1.1.5.1.13.0")
            assert told == '"Qdevice"\n4\n'
            kill(cluster.nodes[1])
            wait_for(lambda: look(here, "node", "node-2", "member") == "false", "the node to leave")
            wait_for(lambda: look(here, "votes", "total") == "2", "the vote of the device")
            assert look(here, "quorate") == "true"
        wait_for(lambda: look(here, "quorate") == "false", "the end of the quorum")
        wait_for(lambda: look(here, "votes", "device-state") == "denying", "the state")
        wait_for(lambda: ("quorum-device-down", "") in alarms(here), "the alarm")
        with server:
            wait_for(lambda: look(here, "quorate") == "true", "the quorum")
            wait_for(lambda: ("quorum-device-down", "") not in alarms(here), "the end of the alarm")
            with here.session() as session:
                session.edit(f'<cluster xmlns="{CLUSTER}"><quorum><device nc:operation="remove"/>'
                             "</quorum></cluster>")
                with pytest.raises(RpcError, match="lose its quorum.*two-node true"):
                    session.commit()
                session.set(f'<cluster xmlns="{CLUSTER}"><quorum><two-node>true</two-node>'
                            "</quorum></cluster>")
            wait_for(lambda: not look(here, "votes", "device-state"), "the end of the device")
            assert not cluster.nodes[0].pids("corosync-qdevic")
            assert look(here, "quorate") == "true"
        for agent in (here, there):
            agent.stop()


def test_a_quorum_device_of_a_cluster_excludes_other_rules(daemon):
    with daemon.session() as session:
        with pytest.raises(RpcError, match="takes the place of two-node"):
            session.set(f'<cluster xmlns="{CLUSTER}">'
                        f'{DEVICE.replace("<device>", "<two-node>true</two-node><device>")}'
                        "</cluster>")
