"""A virtual machine as a resource: real libvirt and qemu on each node, without KVM.

It has an address on the cluster's first network, and is a real server of a virtual server.
tests/lab/machine makes what the machine boots.
"""

import subprocess
import types
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import CLUSTER, MOUNTS, Cluster, Node, look, order
from daemon import SOURCE
from health import HASTY, check, checked, wait_state
from kit.notifications import Subscriber
from netconf import real, wait_for

pytestmark = [pytest.mark.needs("virtual_machine"), pytest.mark.engine("pacemaker")]

# The agent looks for the name on a line of its own, as 'virsh dumpxml' writes it.
MACHINE = """<domain type="qemu">
<name>small</name>
<memory unit="MiB">128</memory>
<os><type arch="x86_64" machine="pc">hvm</type><kernel>{boots}/vmlinuz</kernel>
<initrd>{boots}/initrd</initrd><cmdline>console=ttyS0 quiet address=10.98.0.50/24</cmdline></os>
<features><acpi/></features>
<devices><interface type="bridge"><source bridge="machines"/><model type="virtio"/></interface>
<serial type="file"><source path="{folder}/console" append="on"/></serial>
<controller type="usb" model="none"/><memballoon model="none"/></devices></domain>"""
SETTINGS = {
    "qemu.conf": 'user = "root"\ngroup = "root"\nstdio_handler = "file"\ncgroup_controllers = []\n',
    "libvirtd.conf": 'auth_unix_rw = "none"\nauth_tcp = "none"\nlisten_tls = 0\nlisten_tcp = 1\n'
                     'host_uuid = "00000000-0000-4000-8000-00000000000{number}"\n',
}


class Host(Node):
    """A node with a libvirtd of its own, which lets the other one in for migration."""

    mounts = {**MOUNTS, "libvirt": "/etc/libvirt", "libvirt-state": "/var/lib/libvirt",
              "libvirt-cache": "/var/cache/libvirt", "libvirt-log": "/var/log/libvirt"}

    def start(self):
        """The machine is on the same network as the node."""
        self.ip("link", "add", "machines", "type", "bridge")
        self.ip("link", "set", "eth0", "master", "machines")
        self.ip("addr", "del", f"10.98.0.{self.number}/24", "dev", "eth0")
        self.ip("addr", "add", f"10.98.0.{self.number}/24", "dev", "machines")
        self.ip("link", "set", "machines", "up")
        for name, text in SETTINGS.items():
            (self.folder / "libvirt" / name).write_text(text.replace("{number}", str(self.number)))
        hosts = self.folder / "hosts"
        hosts.write_text("127.0.0.1 localhost\n10.98.0.1 node-1\n10.98.0.2 node-2\n")
        self.run("mount", "--bind", str(hosts), "/etc/hosts")
        self.run("libvirtd", "-d", "-l", "-p", "/run/libvirtd.pid")
        wait_for(lambda: "Name" in self.run("virsh", "-c", "qemu:///system", "list", check=False),
                 "libvirtd")
        super().start()


class Hosts(Cluster):
    node_class = Host


@pytest.fixture(name="machine")
def fixture_machine(tmp_path):
    """The folder with its description and its console, which both nodes have."""
    boots = subprocess.run([SOURCE / "tests" / "lab" / "machine"], check=True, text=True,
                           capture_output=True).stdout.strip()
    (tmp_path / "machine.xml").write_text(MACHINE.format(boots=boots, folder=tmp_path))
    return tmp_path


def resource(name, agent, content=""):
    return f"<resource><name>{name}</name>{agent}{content}</resource>"


CHAIN = ["disk", "small", "web"]
SERVER = types.SimpleNamespace(address="10.98.0.50", port=80)
DUMMY = "<provider>pacemaker</provider><type>Dummy</type>"


def configuration(machine):
    """What the machine needs is started before it, and what needs the machine after it."""
    domain = ("<provider>heartbeat</provider><type>VirtualDomain</type><parameter>"
              f"<name>config</name><value>{machine}/machine.xml</value></parameter>"
              "<parameter><name>hypervisor</name><value>qemu:///system</value></parameter>"
              "<parameter><name>migration_transport</name><value>tcp</value></parameter>"
              + "".join(f"<operation><name>{name}</name><interval>{interval}</interval>"
                        f"<timeout>{timeout}</timeout></operation>"
                        for name, interval, timeout in (("start", 0, 240), ("monitor", 10, 60),
                                                        ("stop", 0, 60), ("migrate_to", 0, 240),
                                                        ("migrate_from", 0, 60))))
    links = "".join(
        f"<order><name>{then}-after</name><first>{first}</first><then>{then}</then></order>"
        f"<colocation><name>{then}-with</name><resource>{then}</resource><with>{first}</with>"
        "</colocation>" for first, then in (("disk", "small"), ("small", "web")))
    return (f'<cluster xmlns="{CLUSTER}"><without-fencing>true</without-fencing>'
            f'{resource("disk", DUMMY)}{resource("small", domain)}{resource("web", DUMMY)}{links}'
            "</cluster>")


def order_of(cluster, operation, node):
    """The resources whose last operation on the node was this one, as pacemaker has run them."""
    status = ElementTree.fromstring(cluster.nodes[0].run("cibadmin", "--query", "--scope=status"))
    calls = {int(call.get("call-id")): call.get("id").partition("_")[0] for call in status.iterfind(
        f"node_state[@uname='{node}']//lrm_rsc_op[@operation='{operation}']")}
    return [calls[number] for number in sorted(calls)]


def migrate(agent, target, console):
    """Alone, it runs on while it moves: it does not boot again."""
    with agent.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}">' + "".join(
            f'<{kind} nc:operation="delete"><name>{name}</name></{kind}>' for kind, name in (
                ("order", "small-after"), ("colocation", "small-with"), ("order", "web-after"),
                ("colocation", "web-with"))) + resource(
                    "small", "<option><name>allow-migrate</name><value>true</value></option>")
            + "</cluster>")
        session.commit()
    done = order(agent, "move", resource="small",
                 content=f"<node>{target}</node><wait>240</wait>", seconds=300)
    assert done["settled"] == "true"
    assert list(look(agent, "resource", "small", "on-node")) == [target]
    assert console.read_text(errors="replace").count("guest is up") == 2
    with agent.session() as session:
        wait_state(session, SERVER, "up")


def test_a_node_in_standby_hands_its_virtual_machine_over(machine, tmp_path, daemon_factory):
    with Hosts(tmp_path, 2) as cluster:
        agent = daemon_factory(prefix=cluster.nodes[0].prefix, null="all")
        wait_for(lambda: look(agent, "coordinator"), "the cluster")
        with agent.session() as session:
            session.set(configuration(machine))
            session.set(checked(HASTY + check("page"), real(SERVER.address, SERVER.port)))
        wait_for(lambda: look(agent, "resource", "web", "state") == "started", "all to run", 240)
        [source] = look(agent, "resource", "small", "on-node")
        console = machine / "console"
        wait_for(lambda: console.read_text(errors="replace").count("guest is up") == 1, "the guest")
        with agent.session() as session:
            before = wait_state(session, SERVER, "up")
        with Subscriber(agent.socket, timeout=120) as events:
            events.subscribe()
            done = order(agent, "standby", source, content="<wait>120</wait>")
            assert done["settled"] == "true"
            seen = []
            while not all((name, "started") in seen for name in CHAIN):
                event = events.until("cluster-resource-change")[-1]
                seen.append((event.findtext("resource"), event.findtext("state")))
        done = [change for change in seen if change[1] in ("stopped", "started")]
        for name in CHAIN:  # the changes that one poll finds come in the order of the configuration
            assert [state for changed, state in done if changed == name] == ["stopped", "started"]
        [target] = look(agent, "resource", "small", "on-node")
        assert target != source
        assert order_of(cluster, "stop", source) == CHAIN[::-1]
        assert order_of(cluster, "start", target) == CHAIN
        wait_for(lambda: console.read_text(errors="replace").count("guest is up") == 2, "the guest")
        with agent.session() as session:  # the virtual server has left it out meanwhile
            after = wait_state(session, SERVER, "up")
        states = [change["state"] for change in after["changes"]]
        assert states[:2] == ["up", "down"] and len(states) > len(before["changes"])
        order(agent, "online", source)
        migrate(agent, source, console)
        agent.stop()
