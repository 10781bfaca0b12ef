"""A node: an agent with a network and a host name of its own. kit/networks.py makes them."""

import contextlib
import pathlib
import signal
import subprocess
import xml.etree.ElementTree as ElementTree

import cli
from daemon import AGENT, Daemon
from kit.hosts import Host
from netconf import stays, wait_for

GROUP = "urn:noria:yang:noria-device-group"
NAMES = ["alpha", "bravo", "charlie", "delta", "echo", "foxtrot", "golf", "hotel", "india"]
NETWORKS = ["192.0.2", "198.51.100"]

# A busy machine must not break the ring. A member that is killed or stopped is missed at once all
# the same; one that is cut off, after this time.
PATIENT_MS = 3000

ADDRESS, SECOND = "192.0.2.100", "192.0.2.101"  # virtual addresses

# It greets each connection with its host's name, and closes it.
SERVICE = """
import contextlib, socket
listener = socket.create_server(("", 80))
print(flush=True)
while True:
    with contextlib.suppress(OSError), listener.accept()[0] as client:
        client.sendall(socket.gethostname().encode())
"""


class Member(Daemon):
    """A Daemon (start, stop, kill, session, log) that is a node of its own."""

    service = None  # the process of start_service()

    def __init__(self, folder, number, switch, name=None, links=1, configuration="",
                 failure_timeout=PATIENT_MS, null="all"):
        self.name = name or NAMES[number - 1]
        self.number, self.switch = number, switch
        self.addresses = [f"{network}.{number}" for network in NETWORKS[:links]]
        self.address = self.addresses[0]
        self.node = Host(self.name)
        self.plug_in()
        timeout = f"<failure-timeout>{failure_timeout}</failure-timeout>" if failure_timeout else ""
        folder.mkdir()
        super().__init__(folder, null=null, prefix=self.node.prefix, configuration=f"""
<netconf-server xmlns="{AGENT}">
  <listen><name>all</name><address>0.0.0.0</address><port>830</port></listen>
</netconf-server>
<device-group xmlns="{GROUP}">{timeout}</device-group>{configuration}""")

    def plug_in(self):
        """Give the node its links to the switch, and its addresses."""
        holder, links = self.node.holder.pid, range(len(self.addresses))
        self.switch.ip(*(line for link in links for line in (
            f"link add {self.port(link)} type veth peer name eth{link} netns {holder}",
            f"link set {self.port(link)} master switch{link} up")))
        self.node.ip("link set lo up", *(line for link in links for line in (
            f"address add {self.addresses[link]}/24 dev eth{link}", f"link set eth{link} up")))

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

    def commit(self, *lines):
        self.do("configure", text="\n".join([*lines, "commit", ""]))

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

    def start_service(self, text=SERVICE):
        self.service = self.node.start(text)

    def stop_service(self):
        if self.service:
            self.service.kill()
            self.service.communicate()
        self.service = None

    def wait_until(self, readiness, seen_by=None):
        path = f"service[name='web']/member[name='{self.name}']/readiness"
        wait_for(lambda: (seen_by or self).status().findtext(path) == readiness,
                 f"{self.name} to be {readiness}", pause=0.2)

    def power_off(self):
        self.kill()
        self.kill_keepalived()
        self.node.ip("address flush dev eth0 secondary")

    def holds(self, address=ADDRESS):
        return bool(self.node.run("ip", "address", "show", "to", address))

    def answerer(self, address=ADDRESS):
        """The name of the member that serves a client on this member's link, or ''."""
        return subprocess.run(
            [*self.switch.prefix, "timeout", "5", "bash", "-c", f"cat </dev/tcp/{address}/80"],
            capture_output=True, text=True, check=False).stdout

    def comes_to_serve(self, address=ADDRESS):
        wait_for(lambda: self.answerer(address) == self.name, f"{self.name} to serve", pause=0.2)

    def keeps_serving(self, address=ADDRESS):
        """For longer than a preemption takes."""
        stays(lambda: self.answerer(address) == self.name, f"{self.name} serves", 3, 0.3)


def wait_until_whole(*members):
    """Wait until each of these members sees all of them, and no others."""
    for member in members:
        member.wait_for_present(*members)
