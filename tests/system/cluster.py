"""A cluster of real corosync and pacemaker: each node is a namespace of this host."""

import itertools
import os
import pathlib
import re
import shutil
import string
import subprocess
import xml.etree.ElementTree as ElementTree

from machine import Machine
from netconf import wait_for

CLUSTER = "urn:noria:yang:noria-cluster"

# The kernel removes the interfaces of a namespace late, so the next cluster has other names.
NAMES = itertools.cycle(string.ascii_lowercase)

COROSYNC = """
totem {{
  version: 2
  cluster_name: {name}
  transport: knet
  crypto_cipher: none
  crypto_hash: none
  token: 1000
}}
nodelist {{
{nodes}
}}
quorum {{
  provider: corosync_votequorum
  two_node: {two}
  wait_for_all: 0
}}
logging {{
  to_logfile: yes
  logfile: /var/log/corosync/corosync.log
  to_syslog: no
}}
"""
NODE = """  node {{
    name: node-{number}
    nodeid: {number}
    ring0_addr: 10.98.0.{number}
    ring1_addr: 10.98.1.{number}
  }}"""

# The schema that a new cluster gets.
SCHEMA = "4.0" if os.path.exists("/usr/share/pacemaker/pacemaker-4.0.rng") else "3.9"
CIB = """<cib crm_feature_set="3.16.1" validate-with="pacemaker-{schema}" admin_epoch="0" epoch="1"
 num_updates="0"><configuration><crm_config><cluster_property_set id="options">
<nvpair id="deadtime" name="dc-deadtime" value="2s"/>
<nvpair id="stonith" name="stonith-enabled" value="{fencing}"/>
</cluster_property_set></crm_config><nodes/><resources>{resources}</resources><constraints/>
</configuration><status/></cib>"""

# A device that always succeeds, and a resource of each kind.
FENCE = ('<primitive id="fence" class="stonith" type="fence_dummy">'
         '<instance_attributes id="fence-i">'
         '<nvpair id="fence-i-h" name="pcmk_host_list" value="node-1 node-2 node-3"/>'
         '<nvpair id="fence-i-t" name="type" value="file"/></instance_attributes></primitive>')


def dummy(name, more=""):
    return (f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy">{more}'
            f'<operations><op id="{name}-m" name="monitor" interval="10s"/></operations>'
            "</primitive>")


# What of the node's own file system belongs to the cluster's programs.
MOUNTS = {"etc": "/etc/corosync", "corosync": "/var/lib/corosync",
          "pacemaker": "/var/lib/pacemaker", "corosync-log": "/var/log/corosync",
          "pacemaker-log": "/var/log/pacemaker"}


class Node(Machine):
    """A node on two networks."""

    mounts = MOUNTS

    def __init__(self, folder, number, bridge):
        self.number = number
        name, netns = f"node-{number}", f"{bridge}-{number}"
        folder = pathlib.Path(folder) / name
        mounts = []
        for part, where in self.mounts.items():
            (folder / part).mkdir(parents=True)
            mounts.append(f"mkdir -p {where} && mount --bind {folder / part} {where}")
        for part in ("cib", "pengine", "blackbox", "cores"):
            (folder / "pacemaker" / part).mkdir()
        subprocess.run(["ip", "netns", "add", netns], check=True)
        self.netns = netns
        for link in (0, 1):
            port = f"{netns}-{link}"
            subprocess.run(["ip", "link", "add", port, "type", "veth", "peer", "name", f"eth{link}",
                            "netns", netns], check=True)
            subprocess.run(["ip", "link", "set", port, "master", f"{bridge}-{link}", "up"],
                           check=True)
            self.ip("addr", "add", f"10.98.{link}.{number}/24", "dev", f"eth{link}")
            self.ip("link", "set", f"eth{link}", "up")
        self.ip("link", "set", "lo", "up")
        super().__init__(folder, netns, name, [
            "mount -t tmpfs tmpfs /dev/shm", *mounts,
            "mkdir -p /run/crm /run/corosync /run/lock /run/resource-agents",
            "chown -R hacluster:haclient /run/crm /var/lib/pacemaker /var/log/pacemaker"])

    def ip(self, *command):
        subprocess.run(["ip", "-n", self.netns, *command], check=True)

    def start(self):
        self.run("corosync")
        self.begin("pacemakerd")


class Cluster:
    """Some nodes, with two networks between them."""

    node_class = Node

    def __init__(self, folder, count=2, resources="", fencing=False, start=True):
        self.bridge = f"c{os.getpid() % 100000}{next(NAMES)}"
        for link in (0, 1):
            subprocess.run(["ip", "link", "add", f"{self.bridge}-{link}", "type", "bridge"],
                           check=True)
            subprocess.run(["ip", "link", "set", f"{self.bridge}-{link}", "up"], check=True)
        self.nodes = [self.node_class(folder, number + 1, self.bridge) for number in range(count)]
        text = COROSYNC.format(name="lab", two=int(count == 2), nodes="\n".join(
            NODE.format(number=node.number) for node in self.nodes))
        for node in self.nodes if start else []:
            (node.folder / "etc" / "corosync.conf").write_text(text)
            cib = node.folder / "pacemaker" / "cib" / "cib.xml"
            cib.write_text(CIB.format(fencing="true" if fencing else "false", resources=resources,
                                      schema=SCHEMA))
            cib.chmod(0o600)
            shutil.chown(cib, "hacluster", "haclient")
            node.start()
        if start:
            wait_for(lambda: self.online() == count, "all nodes to be online", 120)

    def online(self):
        text = self.nodes[0].run("crm_mon", "--output-as=xml", check=False)
        return len(re.findall(r'<node name="[^"]*" id="\d+" online="true" [^>]*pending="false"',
                              text))

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        for node in self.nodes:
            node.end()
        for link in (0, 1):
            subprocess.run(["ip", "link", "delete", f"{self.bridge}-{link}"], check=True)


LISTS = ("node", "resource", "on-node", "link", "failure", "fencing-event")


def tree(element):
    """A leaf is its text, a container a dictionary, and a list one by the first key."""
    if not len(element):
        return element.text or ""
    found = {}
    for child in element:
        name = child.tag.split("}")[-1]
        if name in LISTS and len(child):
            found.setdefault(name, {})[child[0].text] = tree(child)
        else:
            found[name] = tree(child)
    return found


def status(daemon):
    """What the agent says of the cluster."""
    with daemon.session() as session:
        text = session.data("get",
                            f'<filter><cluster xmlns="{CLUSTER}"><status/></cluster></filter>')
    if not text:
        return {}
    return tree(ElementTree.fromstring(text)).get("status", {})


def look(daemon, *path):
    """What is at a path of the status, or None."""
    found = status(daemon)
    for name in path:
        found = found.get(name) if isinstance(found, dict) else None
    return found


def order(daemon, verb, node=None, resource=None, content="", seconds=60):
    """Give an order; return what the agent answers within so many seconds."""
    target = f"<node><name>{node}</name>" if node else f"<resource><name>{resource}</name>"
    end = "</node>" if node else "</resource>"
    with daemon.session(timeout=seconds) as session:
        reply = session.rpc(f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><cluster '
                            f'xmlns="{CLUSTER}"><status>{target}<{verb}>{content}</{verb}>{end}'
                            "</status></cluster></action>")
    return {leaf.tag.split("}")[-1]: leaf.text for leaf in ElementTree.fromstring(reply)}


def advised(error):
    """The command that an error advises: in quotes, or at its end."""
    return next(filter(None, re.search(r"by: (.*?)(?: \(|$)|by '(.*?)'|: '(noria .*?)'",
                                       str(error), re.M).groups()))
