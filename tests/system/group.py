"""Nodes for device groups: agents without engines, each with a network and a host name of its own.

    alpha, bravo = group_factory(2)                 # a group of two
    alpha, bravo = group_factory(2, joined=False)   # two nodes that know nothing of each other

All are on one bridge, 192.0.2.N/24, and with links=2 on a second one, 198.51.100.N/24.
"""

import contextlib
import os
import pathlib
import signal
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

import cli
from daemon import AGENT, Daemon
from netconf import wait_for

GROUP = "urn:noria:yang:noria-device-group"
NAMES = ["alpha", "bravo", "charlie", "delta", "echo", "foxtrot", "golf", "hotel", "india"]
NETWORKS = ["192.0.2", "198.51.100"]

# A busy machine must not break the ring. A member that is killed or stopped is missed at once all
# the same; one that is cut off, after this time.
PATIENT_MS = 3000


class Namespaces:
    """A network and a host name, which last as long as a process that holds them."""

    def __init__(self, name):
        self.holder = subprocess.Popen(
            ["unshare", "--net", "--uts", "sh", "-c",
             'echo "$0" > /proc/sys/kernel/hostname || hostname "$0"; echo; exec cat', name],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.holder.stdout.readline(), "no namespaces"
        self.prefix = ["nsenter", "--target", str(self.holder.pid), "--net", "--uts"]

    def ip(self, *lines):
        subprocess.run([*self.prefix, "ip", "-batch", "-"], input="\n".join(lines), text=True,
                       check=True)

    def end(self):
        self.holder.communicate()


class Member(Daemon):
    """A Daemon (start, stop, kill, session, log) that is a node of its own."""

    def __init__(self, folder, number, switch, name=None, links=1, configuration="",
                 failure_timeout=PATIENT_MS, null="all"):
        self.name = name or NAMES[number - 1]
        self.number, self.switch = number, switch
        self.addresses = [f"{network}.{number}" for network in NETWORKS[:links]]
        self.address = self.addresses[0]
        self.node = Namespaces(self.name)
        holder = self.node.holder.pid
        switch.ip(*(line for link in range(links) for line in (
            f"link add {self.port(link)} type veth peer name eth{link} netns {holder}",
            f"link set {self.port(link)} master switch{link} up")))
        self.node.ip("link set lo up", *(line for link in range(links) for line in (
            f"address add {self.addresses[link]}/24 dev eth{link}", f"link set eth{link} up")))
        timeout = f"<failure-timeout>{failure_timeout}</failure-timeout>" if failure_timeout else ""
        folder.mkdir()
        super().__init__(folder, null=null, prefix=self.node.prefix, configuration=f"""
<netconf-server xmlns="{AGENT}">
  <listen><name>all</name><address>0.0.0.0</address><port>830</port></listen>
</netconf-server>
<device-group xmlns="{GROUP}">{timeout}</device-group>{configuration}""")

    def port(self, link):
        return f"port{link}-{self.number}"

    def noria(self, *arguments, **options):
        """Run the command on the node. Returns a cli.Result."""
        return cli.noria(self, *arguments, prefix=self.node.prefix, **options)

    def do(self, *arguments, **options):
        """Run a command that has to succeed, and return its output."""
        done = self.noria(*arguments, **options)
        assert done.status == 0, f"{self.name}: {arguments}: {done.out}{done.err}"
        return done.out

    def invite(self, *options):
        """A token."""
        return self.do("group", "invite", *options).split()[-1]

    def address_options(self):
        return [word for address in self.addresses for word in ("--address", address)]

    def join(self, inviter, *options, all_links=True):
        """Become a member of the inviter's group. Returns what the command says."""
        links = all_links and len(self.addresses) > 1
        token = inviter.invite(*(inviter.address_options() if links else []))
        done = self.noria("group", "join", token, "--yes", *options,
                          *(self.address_options() if links else []))
        if "Not all members answer yet" in done.err:  # corosync starts slowly in a busy guest
            wait_for(lambda: self.noria("group").status == 0, "the ring", 120, pause=2)
        else:
            assert done.status == 0, f"{self.name}: {done.out}{done.err}"
        return done.out

    def read(self, subtree):
        """The element data of a get, without namespaces."""
        with self.session() as session:
            tree = ElementTree.fromstring(session.rpc(f"<get><filter>{subtree}</filter></get>"))
        for element in tree.iter():
            element.tag = element.tag.rpartition("}")[2]
        return tree.find("data")

    def status(self):
        """The container status of the group, likewise."""
        return self.read(f'<device-group xmlns="{GROUP}"/>').find("device-group/status")

    def alarms(self):
        """The texts of active alarms by their types."""
        data = self.read('<alarms xmlns="urn:ietf:params:xml:ns:yang:ietf-alarms"/>')
        return {alarm.findtext("alarm-type-id").rpartition(":")[2]: alarm.findtext("alarm-text")
                for alarm in data.iter("alarm") if alarm.findtext("is-cleared") == "false"}

    def states(self):
        """The state of each member by its name, as this node sees it."""
        return {member.findtext("name"): member.findtext("state")
                for member in self.status().findall("member")}

    def present(self):
        return {name for name, state in self.states().items() if state != "away"}

    def wait_for_present(self, *members):
        """Wait until this node sees these members, itself included, and no others."""
        names = {member.name for member in (self, *members)}
        wait_for(lambda: self.present() == names, f"{self.name} to see {sorted(names)}", pause=0.1)

    def cut(self, link=None):
        """Take the node off the bridge, or off one of them; its interface stays up."""
        links = range(len(self.addresses)) if link is None else [link]
        # Outside the bridge, a port would answer ARP for the switch's own addresses.
        self.switch.ip(*(f"link set {self.port(each)} nomaster arp off" for each in links))

    def mend(self):
        self.switch.ip(*(f"link set {self.port(link)} master switch{link}"
                         for link in range(len(self.addresses))))
        # Neighbours that did not answer meanwhile would be asked again a second later.
        self.node.ip("neigh flush all")

    def deafen(self, other):
        """Lose all that this node sends to one other node."""
        self.node.ip(f"neigh replace {other.address} lladdr 02:00:00:00:00:99 dev eth0")

    @contextlib.contextmanager
    def hanging(self):
        """The agent is stopped meanwhile; its corosync goes on."""
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def restart(self):
        self.stop()
        return self.start()

    def child(self, *names):
        """The process id of a child of the agent, or of a child of that, by the programs' names."""
        pid = self.process.pid
        for name in names:
            children = []
            for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
                with contextlib.suppress(FileNotFoundError):  # the thread has ended
                    children += map(int, (task / "children").read_text().split())
            pid, = (child for child in children
                    if pathlib.Path(f"/proc/{child}/comm").read_text().strip() == name)
        return pid


def wait_until_whole(*members):
    """Wait until each of these members sees all of them, and no others."""
    for member in members:
        member.wait_for_present(*members)


class Network:
    """The bridges, and the nodes on them. Use it as a context manager."""

    member_class = Member

    def __init__(self, folder):
        if os.geteuid():
            pytest.skip("nodes need namespaces, and so root")
        self.folder, self.members = folder, []
        self.switch = Namespaces("switch")
        self.switch.ip(*(f"link add switch{link} up type bridge" for link in range(len(NETWORKS))))

    def add(self, **options):
        """One more node, not started yet. Options are those of Member."""
        number = len(self.members) + 1
        self.members.append(
            self.member_class(self.folder / f"node{number}", number, self.switch, **options))
        return self.members[-1]

    def __call__(self, count, joined=True, **options):
        """So many more nodes, started; joined: they are a new group."""
        members = [self.add(**options).start(wait=False) for _ in range(count)]
        for member in members:
            wait_for(member.answers, f"{member.name} to be ready")
        for member in members[1:] if joined else []:
            member.join(members[0])
        if joined and count > 1:
            wait_until_whole(*members)
        return members

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        with contextlib.ExitStack() as ends:
            ends.callback(self.switch.end)
            for member in self.members:
                ends.callback(member.node.end)
                ends.callback(member.stop)


@pytest.fixture(name="group_factory")
def fixture_group_factory(tmp_path):
    """Import it into a test's file. For a fixture of a whole module, use Network itself."""
    with Network(tmp_path) as network:
        yield network
