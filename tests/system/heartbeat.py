"""A cluster of real Heartbeat 3: each node is a namespace of this host."""

import shutil
import subprocess

from cluster import MOUNTS, Cluster, Node
from netconf import wait_for

HA_CF = """
logfile /run/ha.log
keepalive 200ms
warntime 1
deadtime 2
initdead 4
udpport 694
ucast eth0 10.98.0.{other}
ucast eth1 10.98.1.{other}
realtime off
apiauth noria uid=root
auto_failback {failback}
node node-1 node-2
crm no
"""

DEMO = """#!/bin/sh
case $2 in
    start) touch "/run/demo-$1" ;;
    stop) rm -f "/run/demo-$1" ;;
    status) [ -e "/run/demo-$1" ] && echo running || echo stopped ;;
esac
exit 0
"""

# Takes the place of the function by which Heartbeat's scripts send a message.
LOSSY = r"""
ha_clustermsg() {
    message=$(cat)
    rm "/run/lose-$(echo "$message" | sed -n 's/^t=//p')" 2>/dev/null ||
        printf '>>>\n%s\n<<<\n' "$message" >>"$HA_FIFO"
}
"""

# What Heartbeat runs where it cannot stop a resource: that is not to end the host.
HARMFUL = ("/usr/bin/pgrep", "/bin/systemctl", "/lib/systemd/systemd")


class HeartbeatNode(Node):
    """A node that runs Heartbeat, which cannot restart the host."""

    mounts = {**MOUNTS, "ha.d": "/etc/ha.d", "heartbeat": "/var/lib/heartbeat"}

    def prepare(self):
        """Its files, and the folders that its package has."""
        shutil.copytree("/etc/ha.d", self.folder / "ha.d", symlinks=True, dirs_exist_ok=True)
        shutil.copytree("/var/lib/heartbeat", self.folder / "heartbeat", dirs_exist_ok=True)
        demo = self.folder / "ha.d" / "resource.d" / "Demo"
        demo.write_text(DEMO)
        demo.chmod(0o755)
        self.run("chown", "-R", "hacluster:haclient", "/var/lib/heartbeat")
        self.run("install", "-d", "-o", "hacluster", "-g", "haclient", "/run/heartbeat")
        for program in HARMFUL:
            self.run("mount", "--bind", "/bin/true", program)

    def write(self, name, text):
        """Write a file of Heartbeat's."""
        path = self.folder / "ha.d" / name
        path.write_text(text)
        path.chmod(0o600)

    def start(self):
        self.run("setpriv", "--bounding-set", "-sys_boot", "/usr/libexec/heartbeat/heartbeat")

    def lose_message(self, kind):
        """The next message of this kind from one of Heartbeat's scripts does not arrive."""
        with open(self.folder / "ha.d" / "shellfuncs", "a", encoding="utf-8") as functions:
            functions.write(LOSSY)
        self.run("touch", f"/run/lose-{kind}")

    def held(self):
        """Which resources the node has, in Heartbeat's words."""
        return self.run("cl_status", "rscstatus", check=False).strip()


class HeartbeatCluster(Cluster):
    """Two nodes; haresources has a group that prefers the first one."""

    node_class = HeartbeatNode

    def __init__(self, folder, resources="node-1 Demo::web Demo::mail\n", failback="off",
                 start=True):
        super().__init__(folder, 2, start=False)
        for node in self.nodes:
            node.prepare()
            if start:
                node.write("ha.cf", HA_CF.format(other=3 - node.number, failback=failback))
                node.write("authkeys", "auth 1\n1 sha1 secret\n")
                node.write("haresources", resources)
        for node in self.nodes if start else []:
            node.start()
        try:
            wait_for(lambda: not start or {node.held() for node in self.nodes} == {"local"},
                     "Heartbeat to be ready", 60)
        except AssertionError:
            self.__exit__()
            raise


def names(node):
    """The resources that run on a node."""
    found = subprocess.run([*node.prefix, "sh", "-c", "cd /run; echo demo-*"], check=True,
                           capture_output=True, text=True).stdout.split()
    return sorted(name[5:] for name in found if name != "demo-*")
