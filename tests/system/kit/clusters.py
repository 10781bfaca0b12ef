"""Configure a cluster, and read its state."""

import contextlib
import signal

import pytest

from cluster import CLUSTER, Cluster, dummy, look
from netconf import wait_for

LIST = "alarms/alarm-list/alarm"

ADDRESSES = ["10.98.0.1", "10.98.0.2", "10.98.0.3"]


def alarms(daemon):
    """Types of the alarms of the cluster that are active, and the names of what they are of."""
    leaves = ("alarm-type-id", "resource", "is-cleared")
    with daemon.session() as session:
        rows = zip(*[session.get(f"{LIST}/{leaf}") for leaf in leaves])
    return {(kind.split(":cluster-")[-1], (resource.split("'") + ["", ""])[1])
            for kind, resource, cleared in rows if cleared == "false"}


def text_of(daemon, type_):
    """What an alarm says that is active. The text is read last: the alarm may just be raised."""
    with daemon.session() as session:
        rows = zip(*[session.get(f"{LIST}/{leaf}")
                     for leaf in ("alarm-type-id", "is-cleared", "alarm-text")])
    return "".join(text for kind, cleared, text in rows
                   if kind.endswith(f":{type_}") and cleared == "false")


def drift(daemon):
    """What the alarm says of differences between the cluster and the configuration."""
    return text_of(daemon, "drift")


def configure(daemon, content):
    with daemon.session() as session:
        session.set(f'<cluster xmlns="{CLUSTER}">{content}</cluster>')


def resource(name, content=""):
    return (f"<resource><name>{name}</name><provider>pacemaker</provider><type>Dummy</type>"
            f"{content}</resource>")


def pair(list_, name, value):
    return f"<{list_}><name>{name}</name><value>{value}</value></{list_}>"


def nodes(count, more=""):
    """Nodes with two links each."""
    text = "".join(
        f"<node><name>node-{number}</name><id>{number}</id>" + "".join(
            f"<link><number>{link}</number><address>10.98.{link}.{number}</address></link>"
            for link in (0, 1)) + "</node>" for number in range(1, count + 1))
    return f'<cluster xmlns="{CLUSTER}"><name>shop</name>{more}{text}</cluster>'


def kill(node):
    """What a device for fencing does to a node: nothing of the cluster runs there any more."""
    for word in ("pacemaker", "corosync"):
        node.signal(signal.SIGKILL, word)


@contextlib.contextmanager
def removed(node, path):
    node.run("mount", "--bind", "/dev/null", path)
    try:
        yield
    finally:
        node.run("umount", "--lazy", path)


def wait_for_online(*members):
    for member in members:
        wait_for(lambda one=member: look(one, "coordinator") and all(
            look(one, "node", other.name, "state") == "online" for other in members),
                 "all nodes to be online", 60, pause=0.3)


def stop_cluster(member):
    member.node.signal(15, "pacemakerd")
    wait_for(lambda: not member.node.pids("pacemaker"), "pacemaker to end", 60, pause=0.2)
    member.node.run("corosync-cfgtool", "-H", "--force")
    wait_for(lambda: look(member, "engine") == "none"
             and "corosync.pid" not in member.node.run("ls", "/run"), "corosync to end", pause=0.2)


@pytest.fixture(name="cluster", scope="module")
def fixture_lone_cluster(tmp_path_factory):
    """One node, with a resource that Noria has not configured."""
    with Cluster(tmp_path_factory.mktemp("cluster"), 1, dummy("theirs")) as cluster:
        yield cluster
