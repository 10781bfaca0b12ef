"""noria-import: clusters of Heartbeat, corosync, pacemaker, and CMAN with rgmanager."""

import re
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import CLUSTER, Cluster, look
from daemon import BUILD, YANG_DIRS
from heartbeat import HeartbeatCluster
from netconf import wait_for
from test_import import check, left, run

SPACE = f"{{{CLUSTER}}}"

HOSTS = """127.0.0.1 localhost
127.0.1.1 node-1
10.0.0.1 node-1.example.com node-1
10.0.0.2 node-2  # node-3
10.1.0.1 node-1-alt
"""


def run_here(format_, folder, name, *options, hosts=HOSTS):
    """Import on a node with its own /etc/hosts."""
    (folder / "hosts").write_text(hosts)
    return subprocess.run(
        ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', folder / "hosts",
         BUILD / "noria-import", "--yang-dirs", YANG_DIRS, *options, format_,
         folder / name],
        capture_output=True, text=True, timeout=60, check=False)


def leaves(output, path):
    """The values at a path: "group/member/name"."""
    found = ElementTree.fromstring(output).findall("/".join(SPACE + part
                                                            for part in path.split("/")))
    return [leaf.text for leaf in found]


def pairs(output, path):
    """{name: value} of a list."""
    return dict(zip(leaves(output, path + "/name"), leaves(output, path + "/value")))


COROSYNC = """# Please read the corosync.conf.5 manual page
totem {
    version: 2
    cluster_name: shop
    token: 5000
    crypto_cipher: aes128
    crypto_hash: sha256
    key: geheim
}
nodelist {
    node {
        ring0_addr: 10.0.0.1
        ring1_addr: node-1-alt
        name: node-1
        nodeid: 4
    }
    node {
        ring0_addr: node-2
        name: node-2
        nodeid: 2
        quorum_votes: 3
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
"""


def test_cluster_of_corosync(tmp_path):
    (tmp_path / "corosync.conf").write_text(COROSYNC)
    done = run_here("corosync", tmp_path, "corosync.conf")
    assert left(done) == ["2 totem"] and "geheim" not in done.stdout + done.stderr
    assert leaves(done.stdout, "node/id") == ["4", "2"]
    assert leaves(done.stdout, "node/votes") == ["3"]
    assert leaves(done.stdout, "node/link/address") == ["10.0.0.1", "10.1.0.1", "10.0.0.2"]
    assert leaves(done.stdout, "totem/cipher") == ["aes128"]
    # votequorum(5): two_node has this option with it, unless the file says no
    assert leaves(done.stdout, "quorum/wait-for-all") == ["true"]
    assert check(done.stdout, tmp_path).returncode == 0


def test_hosts_of_ldirectord(tmp_path):
    """Users name them in /etc/hosts, so that a start needs no other server."""
    (tmp_path / "ldirectord.cf").write_text(
        "fallback=localhost:80\nvirtual=www.example:http\n\tprotocol=tcp\n"
        "\treal=web-1->web-3:80 masq 2\n\treal=web-9:80 masq\n"
        "virtual6=www.example:80\n\tprotocol=tcp\n\treal6=web-1:80 gate\n")
    done = run_here("ldirectord", tmp_path, "ldirectord.cf", hosts="""127.0.0.1 localhost
192.0.2.1 www.example www
2001:db8::1 www.example
10.0.0.1 web-1
10.0.0.3 web-3
2001:db8::11 web-1
""")
    assert left(done) == ["5 real"]
    servers = ElementTree.fromstring(done.stdout).findall("{*}virtual-server")
    found = [[address.text for address in server.iter() if address.tag.endswith("}address")]
             for server in servers]
    assert found == [["192.0.2.1", "10.0.0.1", "10.0.0.2", "10.0.0.3", "127.0.0.1"],
                     ["2001:db8::1", "2001:db8::11"]]


CHANGES = {
    "wait_for_all is off": ("two_node: 1", "two_node: 1\nwait_for_all: 0", ["2 totem"], True),
    "an unknown host": ("ring0_addr: node-2", "ring0_addr: node-9",
                        ["2 totem", "11 nodes", "17 node-9"], False),
    "a node without a name": ("name: node-2", "", ["2 totem"], True),
    "a node of which only the address is known": (
        "ring0_addr: node-2\n        name: node-2", "ring0_addr: 10.0.0.2",
        ["2 totem", "11 nodes", "17 node"], False),
    "another transport": ("token: 5000", "transport: udpu", ["2 totem", "5 transport"], True),
    "a brace too few": ("two_node: 1\n}", "two_node: 1", ["2 totem", "28 a"], True),
    "no colon": ("token: 5000", "token 5000", ["2 totem", "5 token"], True),
    "a wrong value": ("token: 5000", "token: 5s", ["2 totem", "5 token"], True),
}


@pytest.mark.parametrize("name", CHANGES)
def test_cluster_of_corosync_with_a_change(name, tmp_path):
    old, new, listed, has_nodes = CHANGES[name]
    assert old in COROSYNC
    (tmp_path / "corosync.conf").write_text(COROSYNC.replace(old, new))
    done = run_here("corosync", tmp_path, "corosync.conf")
    assert left(done) == listed, done.stderr
    assert len(leaves(done.stdout, "node")) == 2 * has_nodes  # never a part of the nodes
    assert leaves(done.stdout, "quorum/wait-for-all") == ["true"] * ("wait_for_all" not in new)
    assert check(done.stdout, tmp_path).returncode == 0


HA_CF = """keepalive 2
deadtime 1500ms  # a comment
auto_failback off
node node-1 node-2
ping 10.0.0.254
"""
HARESOURCES = """# node and resources
node-1 10.0.0.10/24/eth0 drbddisk::web \\
       Filesystem::/dev/drbd0::/srv/web::ext4::noatime nginx
node-2 IPaddr::10.0.0.11/24/10.0.0.255
"""


@pytest.fixture(name="heartbeats")
def fixture_heartbeats(tmp_path):
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        yield cluster


def heartbeat(folder, *options, ha_cf=HA_CF, haresources=HARESOURCES):
    (folder / "ha.cf").write_text(ha_cf)
    (folder / "haresources").write_text(haresources)
    (folder / "authkeys").write_text("auth 1\n1 sha1 geheim\n")
    done = run_here("heartbeat", folder, "ha.cf", *options)
    assert check(done.stdout, folder).returncode == 0
    assert "geheim" not in done.stdout + done.stderr
    return done


def test_cluster_of_heartbeat_for_pacemaker(tmp_path):
    done = heartbeat(tmp_path, "--for-pacemaker")
    assert left(done) == ["1 there", "5 ping"]
    assert leaves(done.stdout, "totem/token") == ["1500"]
    assert leaves(done.stdout, "node/link/address") == ["10.0.0.1", "10.0.0.2"]
    assert leaves(done.stdout, "quorum/two-node") == ["true"]
    assert leaves(done.stdout, "group/member/type") == ["IPaddr2", "volume", "Filesystem", "nginx",
                                                        "IPaddr2"]
    assert leaves(done.stdout, "group/option/value") == ["INFINITY"] * 2
    assert leaves(done.stdout, "location/node") == ["node-1", "node-2"]
    values = leaves(done.stdout, "group/member/parameter/value")
    assert sorted(values) == sorted([
        "10.0.0.10", "24", "eth0", "web", "/dev/drbd0", "/srv/web", "ext4", "noatime",
        "10.0.0.11", "24", "10.0.0.255"])


def test_cluster_of_heartbeat_with_its_own_defaults(tmp_path):
    done = heartbeat(tmp_path, ha_cf="bcast eth0\nnode node-1 node-2\n", haresources=(
        "NODE-1 10.0.0.10 ldirectord::web.cf ldirectord::/srv/mail.cf\n"
        "node-2 IPv6addr::2001:db8:0:0:0:0:0:1/64/eth0\n"))
    assert left(done) == ["1 bcast", "1 authkeys"]
    assert leaves(done.stdout, "totem/token") == ["30000"]
    assert leaves(done.stdout, "location/node") == ["node-1", "node-2"]
    members = ElementTree.fromstring(done.stdout).findall(f"{SPACE}group/{SPACE}member")
    assert [pairs(ElementTree.tostring(member), "parameter") for member in members] == [
        {"ip": "10.0.0.10"}, {"configfile": "/etc/ha.d/web.cf"}, {"configfile": "/srv/mail.cf"},
        {"ip": "2001:db8:0:0:0:0:0:1", "cidr_netmask": "64", "nic": "eth0"}]


def test_cluster_of_heartbeat_that_noria_cannot_have_whole(tmp_path):
    texts = {"ha_cf": HA_CF + "stonith_host * baytech 10.0.0.3 login geheim\n",
             "haresources": "node-1 10.0.0.10 own::argument\nnode-2 10.0.0.11\n"}
    done = heartbeat(tmp_path, **texts)
    assert left(done) == ["1 authkeys", "5 ping", "6 stonith_host", "1 own", "1 group"]
    assert leaves(done.stdout, "group/member/parameter/value") == ["10.0.0.11"]
    done = heartbeat(tmp_path, "--for-pacemaker", **texts)
    assert left(done) == ["5 ping", "6 stonith_host", "1 own", "1 group"]
    assert leaves(done.stdout, "without-fencing") == []
    # a group without one of its resources does not start by itself
    assert pairs(done.stdout, "group/option")["target-role"] == "Stopped"


def test_cluster_of_heartbeat_goes_on_with_noria(heartbeats, daemon_factory):
    """The files of a node are imported and committed there, and Heartbeat runs by them."""
    for node in heartbeats.nodes:
        node.write("ha.cf", "deadtime 2\nrealtime off\nbcast eth0\nnode node-1 node-2\n")
        node.write("haresources", "node-1 Delay::0::0 MailTo::root::shop\n")
    done = run_here("heartbeat", heartbeats.nodes[0].folder / "ha.d", "ha.cf",
                    hosts="10.98.0.1 node-1\n10.98.0.2 node-2\n")
    assert left(done) == ["1 authkeys", "3 bcast"]
    for node in heartbeats.nodes:
        daemon = daemon_factory(prefix=node.prefix)
        with daemon.session() as session:
            session.set(done.stdout.replace("<engine>", "<adopt>true</adopt><engine>"))
    wait_for(lambda: look(daemon, "resource", "Delay-0", "state") == "started", "the resources")
    assert list(look(daemon, "resource", "Delay-0", "on-node")) == ["node-1"]
    assert "auto_failback on" in (heartbeats.nodes[0].folder / "ha.d" / "ha.cf").read_text()


CMAN = """<?xml version="1.0"?>
<cluster name="shop" config_version="12">
<cman two_node="1" expected_votes="1"/>
<clusternodes>
<clusternode name="node-1" nodeid="1"><altname name="node-1-alt"/>
<fence><method name="a"><device name="apc" port="1"/></method></fence></clusternode>
<clusternode name="node-2" nodeid="2">
<fence><method name="a"><device name="apc" port="2" option="reboot"/></method>
<method name="b"><device name="apc" port="3"/></method></fence></clusternode>
</clusternodes>
<fencedevices><fencedevice name="apc" agent="fence_apc" ipaddr="10.9.0.9" passwd="geheim"/>
</fencedevices>
<rm>
<failoverdomains><failoverdomain name="first" ordered="1" restricted="1">
<failoverdomainnode name="node-2" priority="3"/></failoverdomain></failoverdomains>
<resources><ip address="10.0.0.10/24"/><script name="httpd" file="/etc/init.d/httpd"/>
<fs name="data" device="/dev/vg0/web" mountpoint="/srv" fstype="ext4"/></resources>
<service name="web" domain="first" recovery="relocate">
<script ref="httpd"/><ip ref="10.0.0.10/24"><script name="in" file="/etc/init.d/in"/></ip>
<fs ref="data"/></service>
<service name="www"><ip address="10.0.0.11"/><postgres-8 name="pg"/></service>
</rm>
<quorumd interval="1"/>
</cluster>
"""


def test_cluster_of_cman(tmp_path):
    (tmp_path / "cluster.conf").write_text(CMAN)
    done = run_here("cman", tmp_path, "cluster.conf")
    assert left(done) == ["9 method", "21 postgres-8", "21 service", "23 quorumd"]
    assert "geheim" not in done.stderr
    assert leaves(done.stdout, "node/link/address") == ["10.0.0.1", "10.1.0.1", "10.0.0.2"]
    assert leaves(done.stdout, "totem/token") == ["10000"]
    assert leaves(done.stdout, "resource/secret/value") == ["geheim"] * 2
    # service.sh of rgmanager: file systems come first, then addresses, then scripts
    assert leaves(done.stdout, "group/member/name") == ["fs-data", "ip-10.0.0.10_24", "script-in",
                                                        "script-httpd", "ip-10.0.0.11"]
    assert dict(zip(leaves(done.stdout, "location/node"), leaves(done.stdout, "location/score"))
                ) == {"node-1": "-INFINITY", "node-2": "98000"}
    assert check(done.stdout, tmp_path).returncode == 0


WRONG = {
    "no XML": ("cman", "<cluster><rm></cluster>", ["1 the"]),
    "another file": ("cman", "<cib/>", ["1 cib"]),
    "an entity": ("cib", '<!DOCTYPE cib [<!ENTITY x SYSTEM "/etc/hostname">]>\n<cib>&x;</cib>',
                  ["1 DOCTYPE"]),
    "an empty CIB": ("cib", "<cib/>", ["1 cib"]),
    "nothing": ("corosync", "", ["1 there"]),
    "a node alone": ("haresources", "node-1\n", ["1 node-1"]),
}


@pytest.mark.parametrize("name", WRONG)
def test_cluster_of_a_wrong_file(name, tmp_path):
    format_, text, listed = WRONG[name]
    (tmp_path / "file").write_text(text)
    done = run(format_, tmp_path / "file")
    assert (done.returncode, left(done)) == (3, listed), done.stderr


@pytest.mark.parametrize("score, kind", [("INFINITY", "Mandatory"), ("0", "Optional")])
def test_cluster_order_with_a_score(score, kind):
    """crmsh wrote it so before there was 'kind'."""
    resources = "".join(f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/>'
                        for name in "ab")
    done = run("cib", text=f"<cib><configuration><resources>{resources}</resources><constraints>"
                           f'<rsc_order id="o" first="a" then="b" score="{score}"/>'
                           "</constraints></configuration></cib>")
    assert (done.returncode, done.stderr) == (0, "")
    assert leaves(done.stdout, "order/kind") == [kind]


# As pcs and crmsh write it. The Dummy of pacemaker would take 30 s for a monitor of level 10.
RESOURCES = """
<primitive id="power" class="stonith" type="fence_dummy"><instance_attributes id="power-ia">
<nvpair id="power-ia-password" name="password" value="geheim"/></instance_attributes></primitive>
<group id="shop"><primitive id="one" class="ocf" provider="pacemaker" type="Dummy">
<instance_attributes id="one-instance_attributes">
<nvpair id="one-instance_attributes-fake" name="fake" value="a &lt; &quot;b&quot;"/>
</instance_attributes><operations>
<op id="one-monitor-interval-10s" name="monitor" interval="10s" timeout="1min"/></operations>
</primitive><primitive id="two" class="ocf" provider="pacemaker" type="Dummy"/>
<meta_attributes id="shop-meta_attributes">
<nvpair id="shop-meta_attributes-priority" name="priority" value="3"/></meta_attributes></group>
<template id="kind" class="ocf" provider="heartbeat" type="Dummy"><operations>
<op id="kind-monitor-interval-20s" name="monitor" interval="20s" on-fail="standby" enabled="false"/>
</operations></template><primitive id="three" template="kind"><operations>
<op id="three-monitor-interval-30s" name="monitor" interval="30s" start-delay="5s" on-fail="block">
<instance_attributes id="three-monitor-interval-30s-instance_attributes">
<nvpair id="three-level" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes></op></operations>
<utilization id="three-utilization"><nvpair id="three-utilization-cpu" name="cpu" value="2"/>
</utilization></primitive><clone id="pair"><group id="inside">
<primitive id="four" class="ocf" provider="pacemaker" type="Dummy"/></group></clone>
<clone id="base-clone"><primitive id="base" class="ocf" provider="pacemaker" type="Stateful"/>
<meta_attributes id="base-clone-meta_attributes"><nvpair
 id="base-clone-meta_attributes-promotable" name="promotable" value="true"/></meta_attributes>
</clone>
"""
CONSTRAINTS = """<constraints>
<rsc_location id="here" rsc="shop" node="node-1" score="50"/>
<rsc_colocation id="near" rsc="shop" with-rsc="base-clone" with-rsc-role="Master"
 score="INFINITY"/>
<rsc_order id="after" first="base-clone" first-action="promote" then="shop" then-action="start"/>
<rsc_colocation id="apart" rsc="three" rsc-role="Started" with-rsc="shop" score="-100"/>
<rsc_colocation id="all" score="20"><resource_set id="all-1" sequential="false">
<resource_ref id="three"/><resource_ref id="shop"/></resource_set>
<resource_set id="all-2" role="Promoted"><resource_ref id="base-clone"/></resource_set>
</rsc_colocation><rsc_order id="later" kind="Optional" symmetrical="false">
<resource_set id="later-1" action="start" require-all="false"><resource_ref id="three"/>
<resource_ref id="shop"/></resource_set></rsc_order>
<rsc_location id="leader" rsc="base-clone" role="Promoted" node="node-1" score="7"/>
<rsc_location id="office" rsc="three"><rule id="office-rule" score="30" boolean-op="or">
<expression id="office-where" attribute="#uname" operation="eq" value="node-1" type="string"/>
<date_expression id="office-when" operation="date_spec">
<date_spec id="office-when-datespec" hours="9-16" weekdays="1-5"/></date_expression>
<date_expression id="office-since" operation="in_range" start="2026-01-01 00:00:00Z">
<duration id="office-since-duration" months="3"/></date_expression></rule></rsc_location>
</constraints>
"""


DEFAULTS = """<configuration><rsc_defaults><meta_attributes id="work" score="10">
<rule id="work-rule" boolean-op="and"><date_expression id="work-time" operation="date_spec">
<date_spec id="work-time-datespec" hours="9-16"/></date_expression></rule>
<nvpair id="work-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
</meta_attributes></rsc_defaults><op_defaults><meta_attributes id="op-options">
<nvpair id="op-options-timeout" name="timeout" value="31s"/></meta_attributes></op_defaults>
</configuration>"""

# Elements that hold others and say nothing, and what pacemaker writes by itself.
CONTAINERS = ("configuration", "crm_config", "nodes", "node", "resources", "constraints",
              "operations", "instance_attributes", "meta_attributes", "utilization",
              "cluster_property_set", "rsc_defaults", "op_defaults", "alerts", "fencing-topology")


def configuration(node):
    """What the cluster is to do: all but the order of attributes and the identifiers of pairs."""
    root = ElementTree.fromstring(node.run("cibadmin", "--query", "--scope", "configuration"))
    found = set()
    for element in root.iter():
        if element.tag not in CONTAINERS:
            named = {name: re.sub("^1min$", "60s", value).replace("Master", "Promoted")
                     for name, value in element.items() if name != "id" or element.tag != "nvpair"}
            found.add((element.tag, *sorted(named.items())))
    return found


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster"), 1, RESOURCES) as cluster:
        node = cluster.nodes[0]
        node.run("cibadmin", "--replace", "--scope", "constraints", "--xml-text", CONSTRAINTS)
        node.run("cibadmin", "--modify", "--scope", "configuration", "--xml-text", DEFAULTS)
        node.run("crm_attribute", "--node=node-1", "--utilization", "--name=cpu", "--update=8")
        yield node


def imported(node, _):
    done = run("cib", text=node.run("cibadmin", "--query"))
    assert left(done) == [] and "geheim" not in done.stderr
    return done.stdout


def adopted(node, daemon):
    """The kernel may have no IPVS to adopt."""
    printed = node.run(*daemon.command("--adopt")[len(daemon.prefix):], check=False)
    return re.search(r"<cluster.*</cluster>", printed, re.S).group(0)


@pytest.mark.once
@pytest.mark.parametrize("source", (imported, adopted))
def test_cluster_of_pacemaker_comes_back_as_it_was(source, node, daemon_factory):
    """All that pacemaker's users configure, by the importer and by adoption; the cluster's own
    tools find no fault in what is committed."""
    daemon = daemon_factory(prefix=node.prefix)
    wait_for(lambda: look(daemon, "resource", "two", "state") == "started", "the resources")
    node.run("crm_resource", "--wait")
    started = node.run("crm_resource", "--list-all-operations", "--resource", "two")
    before = configuration(node)
    with daemon.session() as session:
        session.set(source(node, daemon))
    node.run("crm_verify", "--live-check")
    planned = node.run("crm_simulate", "--live-check", "--simulate")
    assert not re.search(r"Transition Summary:\n *\*", planned), planned
    node.run("crm_resource", "--wait")
    assert configuration(node) == before
    assert node.run("crm_resource", "--list-all-operations", "--resource", "two") == started
