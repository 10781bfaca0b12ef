"""Two guests with a kernel and a disk each, and a service that moves between them.

test_cluster_service.py boots them (rig.py), with the name of the engine. The first guest is also
the client of the service. The last step takes the second guest away for good.
"""

import base64
import contextlib
import os
import pathlib
import shutil
import sys
import time
import urllib.request

from cluster import CLUSTER, look, order
from kit.clusters import alarms
from kit.notifications import Subscriber
from netconf import wait_for
from rig import commanding, obey, own_number, reach, report
from volume import VolumeNode, confirmed, resource, run, volumes

ADDRESS = "10.99.0.80"
FOLDER = "/srv/shop"  # where the volume is mounted
LONG = 300  # seconds: a guest is slow, and may share two processors with other work
CLIENTS = pathlib.Path(__file__).parents[2] / "integrations/resource-agents"
# The resource agent waits for as long as nginx has the standard error that it began with.
NGINX = f"""error_log /run/nginx.log;
pid /run/nginx.pid;
events {{ }}
http {{ access_log off; server {{ listen {ADDRESS}:80; root {FOLDER}; }} }}
"""
GROUP = {  # in the order in which they start
    "volume": ("noria", "volume", {"resource": "r0"}),
    "data": ("heartbeat", "Filesystem",
             {"device": "/dev/drbd0", "directory": FOLDER, "fstype": "ext4"}),
    "address": ("heartbeat", "IPaddr2", {"ip": ADDRESS, "cidr_netmask": 24, "nic": "eth0"}),
    "web": ("heartbeat", "nginx", {"configfile": "/etc/nginx/shop.conf"})}


def group(operations=""):
    members = "".join(
        f"<member><name>{name}</name><provider>{provider}</provider><type>{kind}</type>" + "".join(
            f"<parameter><name>{key}</name><value>{value}</value></parameter>"
            for key, value in parameters.items()) + f"{operations}</member>"
        for name, (provider, kind, parameters) in GROUP.items())
    return f"<group><name>shop</name>{members}</group>"


def nodes(totem, more):
    """Two nodes with two links each."""
    both = "".join(
        f"<node><name>node-{number}</name><id>{number}</id><link><number>0</number>"
        f"<address>10.99.0.{number}</address></link><link><number>1</number>"
        f"<address>10.98.0.{number}</address></link></node>" for number in (1, 2))
    return (f'<cluster xmlns="{CLUSTER}"><name>shop</name><adopt>true</adopt><totem>'
            f"<token>10000</token><cipher>none</cipher>{totem}</totem>{both}{more}</cluster>")


class Pacemaker:
    """The cluster manager: its configuration, and how a boot starts it and a shutdown ends it."""

    nodes = nodes("", "<quorum><two-node>true</two-node></quorum>")
    service = (
        f'<cluster xmlns="{CLUSTER}"><resource><name>power</name><class>stonith</class>'
        "<type>fence_dummy</type><parameter><name>type</name><value>file</value></parameter>"
        "</resource><resource-default><name>resource-stickiness</name><value>100</value>"
        "</resource-default><operation-default><name>timeout</name><value>120</value>"
        "</operation-default>" + group("".join(
            f"<operation><name>{action}</name><interval>{interval}</interval>"
            "<timeout>120</timeout></operation>"
            for action, interval in (("start", 0), ("stop", 0), ("monitor", 5)))) + "</cluster>")

    @staticmethod
    def end(node):
        for name in ("pacemakerd", "corosync"):
            node.run("pkill", "-TERM", "-x", name)
            until(lambda one=name: node.execute("pgrep", "-x", one)[0], "its end")

    @staticmethod
    def start(node):
        node.run("sh", "-c", "corosync && setsid --fork pacemakerd </dev/null >/dev/null 2>&1")


class Heartbeat:
    """The same for Heartbeat, which has the service with the nodes."""

    nodes = nodes(
        f"<key>{base64.b64encode(bytes(range(128))).decode()}</key>",
        "<engine>heartbeat</engine><option><name>realtime</name><value>off</value></option>"
        "<option><name>auto_failback</name><value>off</value></option><location><name>first</name>"
        "<resource>shop</resource><node>node-2</node><score>1</score></location>" + group())
    service = ""

    @staticmethod
    def end(node):
        node.run("/usr/libexec/heartbeat/heartbeat", "-k")

    @staticmethod
    def start(node):
        node.run("/usr/libexec/heartbeat/heartbeat")


ENGINES = {"pacemaker": Pacemaker, "heartbeat": Heartbeat}


def prepare(node):
    """Make what packages install and boots make, and the second link."""
    run("modprobe", "8021q")
    run("ip", "link", "add", "link", "eth0", "name", "eth1", "type", "vlan", "id", "2")
    run("ip", "address", "add", f"10.98.0.{own_number()}/24", "dev", "eth1")
    run("ip", "link", "set", "eth1", "up")
    agents = pathlib.Path("/usr/lib/ocf/resource.d/noria")
    agents.mkdir()
    shutil.copy(CLIENTS / "agent.py", agents / "volume")
    pathlib.Path("/etc/nginx/shop.conf").write_text(NGINX, encoding="ascii")
    pathlib.Path(FOLDER).mkdir(parents=True)
    for folder in ("/run/crm", "/run/corosync", "/run/lock", "/run/resource-agents",
                   "/run/heartbeat"):
        pathlib.Path(folder).mkdir(exist_ok=True)
    for folder in ("/run/crm", "/run/heartbeat"):
        shutil.chown(folder, "hacluster", "haclient")
    run("ln", "-s", str(node.daemon.run), "/run/noria")


def answers(seconds=3):
    """What the service says."""
    with contextlib.suppress(OSError):
        with urllib.request.urlopen(f"http://{ADDRESS}/", timeout=seconds) as reply:
            return reply.read().decode()
    return None


def until(condition, what):
    """Look at it now and then: a guest is one processor, and the cluster's programs need it."""
    wait_for(lambda: time.sleep(0.5) or condition(), what, LONG)


class Shop:
    """The service on both guests, and the events that the first guest's agent sends."""

    def __init__(self, engine, first, second):
        self.engine, self.first, self.second = engine, first, second
        self.nodes = [first, second]
        self.events, self.begun = None, 0

    def begin(self):
        """A step: events before it do not matter."""
        if self.events:
            self.events.socket.close()
        self.events = Subscriber(self.first.daemon.socket, timeout=LONG)
        self.events.subscribe()
        self.begun = time.monotonic()

    def say(self, what):
        until(lambda: answers() == "open\n", f"the service after {what}")
        report(what, self.begun)

    def place(self):
        """The number of the node where all of the service runs; or None."""
        places = {tuple(node for node, here in
                        (look(self.first.daemon, "resource", name, "on-node") or {}).items()
                        if here["state"] == "started") for name in GROUP}
        only = places.pop() if len(places) == 1 else ()
        return int(only[0][-1]) if len(only) == 1 else None

    def order(self, verb, **target):
        """It is answered when it took effect."""
        answer = order(self.first.daemon, verb, content=f"<wait>{LONG}</wait>", seconds=LONG + 30,
                       **target)
        assert answer["settled"] == "true"

    def until(self, name, **wanted):
        """Events up to one that has these leaves: a list of (event, what, state, node)."""
        seen = []
        while True:
            event = self.events.notification()
            seen.append((event.tag.removeprefix("cluster-"),
                         event.findtext("resource") or event.findtext("target"),
                         event.findtext("state") or event.findtext("connected"),
                         event.findtext("node")))
            if event.tag == name and all(event.findtext(leaf) == value
                                         for leaf, value in wanted.items()):
                return seen


def moves(seen):
    """What started and stopped, and where."""
    return [event[1:] for event in seen
            if event[0] == "resource-change" and event[1] in GROUP
            and event[2] in ("started", "stopped")]


def moved(source, target):
    """All members stop on a node, the last one first, and then start on the other."""
    return ([(name, "stopped", f"node-{source}") for name in reversed(GROUP)]
            + [(name, "started", f"node-{target}") for name in GROUP])


def create_volume(shop):
    """With a file system and a page; the cluster mounts it from then on."""
    system = ("<file-system{}><type>ext4</type><mount-point>/srv/first</mount-point>"
              "<create>true</create></file-system>")
    for node in shop.nodes:
        content = volumes(resource("r0", 0, node.disk("disk", 16), volume=system.format("")))
        assert node.set(content) == ""
        assert node.call("<create-metadata/>", "r0", 0) == ""
    for node in shop.nodes:
        node.until("peer/connection-state", "Connected")
    assert shop.first.call(confirmed("primary", "use-local-data")) == ""
    pathlib.Path("/srv/first/index.html").write_text("open\n", encoding="ascii")
    shop.first.until("volume/peer/replication-state", "Established")
    assert shop.first.call("<secondary/>") == ""
    for node in shop.nodes:
        assert node.set(volumes(
            "<resource><name>r0</name><volume><number>0</number><file-system "
            'xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" nc:operation="delete"/></volume>'
            "</resource>")) == ""


def create(shop):
    """From nothing, by NETCONF alone."""
    shop.begin()
    create_volume(shop)
    for node in shop.nodes:
        assert node.set(shop.engine.nodes, LONG) == ""
    for name in ("node-1", "node-2"):
        until(lambda one=name: look(shop.first.daemon, "node", one, "state") == "online", name)
    if shop.engine.service:
        assert shop.first.set(shop.engine.service, LONG) == ""
    until(shop.place, "the service to run on one node")
    shop.say("create")


def standby(shop):
    """Of the node with the service."""
    source = shop.place()
    shop.begin()
    shop.order("standby", node=f"node-{source}")
    shop.say("standby")
    seen = moves(shop.until("cluster-resource-change", resource="web", state="started"))
    assert seen == moved(source, 3 - source), seen
    shop.order("online", node=f"node-{source}")


def death_of_the_server(shop):
    """It fails, and is started again where it was."""
    place = shop.place()
    shop.begin()
    shop.nodes[place - 1].run("pkill", "-KILL", "-x", "nginx")
    seen = shop.until("cluster-resource-change", resource="web", state="started")
    shop.say("the death of the server")
    [failure] = [event for event in seen if event[0] == "resource-failure"]
    assert seen.index(failure) < len(seen) - 1 and failure[3] == f"node-{place}"
    assert moves(seen)[-1] == ("web", "started", f"node-{place}")
    assert {name for name, _, _ in moves(seen)} == {"web"}, seen


def cut_of_a_link(shop):
    """The other link is left: each request is answered, and nothing moves."""
    def told(whether):
        assert answers(LONG) == "open\n"
        return (("link-down", "node-2") in alarms(shop.first.daemon)) == whether
    shop.begin()
    shop.second.run("ip", "link", "set", "eth1", "down")
    until(lambda: told(True), "the alarm")
    shop.second.run("ip", "link", "set", "eth1", "up")
    until(lambda: told(False), "the alarm to clear")
    shop.say("the cut of a link")
    seen = shop.until("cluster-link-change", connected="true")
    assert [event[2] for event in seen if event[0] == "link-change"] == ["false", "true"], seen
    assert not moves(seen), seen


def restart(shop):
    """One node after the other, so that the service is on the second in the end."""
    for number in (2, 1):
        name = f"node-{number}"
        shop.begin()
        shop.engine.end(shop.nodes[number - 1])
        until(lambda: answers() == "open\n", f"the service without {name}")
        assert ("node-offline", name) not in alarms(shop.first.daemon)
        shop.engine.start(shop.nodes[number - 1])
        until(lambda one=name: look(shop.first.daemon, "node", one, "state") == "online", name)
        shop.say(f"the restart of {name}")
    until(lambda: shop.place() == 2, "the service on node-2")


def death_of_a_node(shop):
    """It leaves, is fenced where the engine can do that, and only then the other one takes over."""
    shop.begin()
    shop.second.lose_power(True)
    seen = shop.until("cluster-resource-change", resource="web", state="started")
    shop.say("the death of a node")
    kinds = [event[0] for event in seen]
    order_ = [kinds.index("membership-change"), seen.index(("resource-change", "volume", "started",
                                                           "node-1"))]
    if shop.engine is Pacemaker:
        order_.insert(1, kinds.index("fencing"))
    assert order_ == sorted(order_), seen
    assert [event for event in moves(seen) if event[1] == "started"] == moved(2, 1)[len(GROUP):]
    until(lambda: ("node-offline", "node-2") in alarms(shop.first.daemon), "the alarm")


STEPS = {Pacemaker: (create, standby, death_of_the_server, cut_of_a_link, restart, death_of_a_node),
         Heartbeat: (create, standby, cut_of_a_link, restart, death_of_a_node)}


def main():
    os.chdir(pathlib.Path(__file__).parent)
    node = VolumeNode()
    prepare(node)
    node.start()
    if own_number() == 2:
        obey(node)
        return
    shop = Shop(ENGINES[sys.argv[1]], node, reach(2, LONG + 30))
    with commanding(shop.nodes, "crm_mon -1rf"):
        for step in STEPS[shop.engine]:
            step(shop)


if __name__ == "__main__":
    main()
