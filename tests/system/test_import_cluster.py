"""noria-import: clusters of Heartbeat, corosync, and CMAN with rgmanager."""

import re
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import look
from daemon import BUILD, YANG_DIRS
from heartbeat import HeartbeatCluster
from kit.importer import DIFFERENT, SAME, SPACE, check, leaves, left, lists, run
from netconf import wait_for

pytestmark = pytest.mark.engine("pacemaker")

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
    assert lists(done) == {DIFFERENT: ["2 totem"]} and "geheim" not in done.stdout + done.stderr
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
    "a name with a digit first": ("name: node-2", "name: 3rd-node", ["2 totem"], True),
    "a name that Noria refuses": ("name: node-2", "name: node+2",
                                  ["2 totem", "11 nodes", "17 node"], False),
    "too many votes": ("votes: 3", "votes: 300", ["2 totem", "11 nodes", "17 votes"], False),
    "one id twice": ("nodeid: 2", "nodeid: 4", ["2 totem", "11 nodes", "17 node"], False),
    "a key of another section": ("token: 5000", "interface {\ntoken: 1\n}",
                                 ["2 totem", "6 token"], True),
    "a key like a link": ("nodeid: 2", "nodeid: 2\nring1_address: 10.1.0.2",
                          ["2 totem", "21 ring1_address"], True),
    "a log of faults": ("quorum {", "logging {\ndebug: on\nto_syslog: yes\n}\nquorum {",
                        ["2 totem", "25 debug"], True),
    "a version of the file": ("token: 5000", "config_version: 7",
                              ["2 totem", "5 config_version"], True),
    "the sum of the votes": ("two_node: 1", "two_node: 1\nexpected_votes: 4", ["2 totem"], True),
    "other votes": ("two_node: 1", "two_node: 1\nexpected_votes: 5",
                    ["2 totem", "27 expected_votes"], True),
    "no provider": ("provider: corosync_votequorum", "", ["2 totem", "24 quorum"], True),
    "a key without a colon": ("key: geheim", "key geheim", ["2 totem", "8 key"], True),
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
    assert leaves(done.stdout, "quorum/wait-for-all") == [str("wait_for" not in new).lower()]
    assert "geheim" not in done.stderr
    assert check(done.stdout, tmp_path).returncode == 0


CRYPTO = "    crypto_cipher: aes128\n    crypto_hash: sha256\n"
DEVICE = "device {\nmodel: net\nvotes: %d\nnet {\nhost: 192.0.2.9\ntls: no\n%s}\n}"

# A text, what takes its place, what is listed, and the values at some paths.
VALUES = {
    "no cipher": (CRYPTO, "", [], {"totem/cipher": ["none"]}),
    "a hash alone": ("crypto_cipher: aes128", "", ["2 totem"], {"totem/cipher": ["none"]}),
    "secauth": (CRYPTO, "secauth: on\n", ["2 totem"], {"totem/cipher": ["aes256"]}),
    "no word for secauth": (CRYPTO, "secauth: yes\n", [], {"totem/cipher": ["none"]}),
    "the last of two": ("token: 5000", "token: 1\ntoken: 4000", ["2 totem"],
                        {"totem/token": ["4000"]}),
    "a number for yes": ("two_node: 1", "two_node: 2", ["2 totem"], {"quorum/two-node": ["true"]}),
    "a word for yes": ("two_node: 1", "two_node: yes", ["2 totem", "26 two_node"],
                       {"quorum/two-node": []}),
    "no id": ("nodeid: 4", "", ["2 totem", "11 node"], {"node/id": ["1", "2"]}),
    "no id without knet": ("nodeid: 4\n    }", "}\n}\ntotem {\ntransport: udpu\n}\nnodelist {",
                           ["2 totem", "18 transport"], {"node/id": ["167772161", "2"]}),
    "a device": ("two_node: 1", DEVICE % (1, ""), ["2 totem"],
                 {"quorum/device/host": ["192.0.2.9"], "quorum/device/tls": ["off"]}),
    "a device for the last node": (
        "two_node: 1", DEVICE % (3, "algorithm: lms\ntie_breaker: 4\nconnect_timeout: 9\n"),
        ["2 totem", "34 connect_timeout"],
        {"quorum/device/algorithm": ["lms"], "quorum/device/tie-breaker": ["4"]}),
    "a device with other votes": ("two_node: 1", DEVICE % (2, ""), ["2 totem", "28 votes"], {}),
}


@pytest.mark.parametrize("name", VALUES)
def test_cluster_of_corosync_has_the_values_that_corosync_reads(name, tmp_path):
    old, new, listed, values = VALUES[name]
    assert old in COROSYNC
    (tmp_path / "corosync.conf").write_text(COROSYNC.replace(old, new))
    done = run_here("corosync", tmp_path, "corosync.conf")
    assert left(done) == listed, done.stderr
    assert {path: leaves(done.stdout, path) for path in values} == values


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
    assert lists(done) == {SAME: ["1 there"], DIFFERENT: ["1 keepalive", "5 ping"]}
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
    assert left(done) == ["1 authkeys", "1 auto_failback", "1 bcast"]
    assert leaves(done.stdout, "name") == ["linux-ha"]
    assert pairs(done.stdout, "option") == {"auto_failback": "on", "keepalive": "1",
                                            "initdead": "30000ms"}
    assert leaves(done.stdout, "totem/token") == ["30000"]
    assert leaves(done.stdout, "location/node") == ["node-1", "node-2"]
    members = ElementTree.fromstring(done.stdout).findall(f"{SPACE}group/{SPACE}member")
    assert [pairs(ElementTree.tostring(member), "parameter") for member in members] == [
        {"ip": "10.0.0.10"}, {"configfile": "/etc/ha.d/web.cf"}, {"configfile": "/srv/mail.cf"},
        {"ip": "2001:db8:0:0:0:0:0:1", "cidr_netmask": "64", "nic": "eth0"}]


def test_cluster_of_heartbeat_has_the_values_that_heartbeat_reads(tmp_path):
    (tmp_path / "resource.d").mkdir()
    (tmp_path / "resource.d" / "own").touch()
    done = heartbeat(tmp_path, ha_cf=(
        "node node-1,node-2\nnice_failback on\ndeadtime 1m\nwarntime 3 4\nrealtime maybe\n"
        "use_logd yes\nudpport\n"), haresources=(
        "node-1 IPaddr2::10.0.0.10 noria::virtual-server noria::vrrp::web::200 \\\n"
        " Filesystem::/dev/a::::\\\n/srv\nnode-3 nginx\nnode-2 own\nnode-2 drbddisk\n"))
    assert left(done) == ["1 authkeys", "3 deadtime", "5 realtime", "6 use_logd", "7 udpport",
                          "4 node-3", "5 own", "5 group", "6 drbddisk", "6 group"]
    options = pairs(done.stdout, "option")
    assert (options["auto_failback"], options["warntime"]) == ("off", "4")
    assert leaves(done.stdout, "group/member/type") == ["IPaddr2", "virtual-server", "vrrp",
                                                        "Filesystem"]
    assert pairs(done.stdout, "group/member/parameter") == {
        "ip": "10.0.0.10", "lvs_support": "true", "instance": "web", "priority": "200",
        "device": "/dev/a", "directory": "/srv"}


def test_cluster_of_heartbeat_keeps_a_group_that_swaps_the_sync_daemons(tmp_path):
    done = heartbeat(tmp_path, ha_cf=HA_CF, haresources=(
        "node-1 ldirectord::web.cf LVSSyncDaemonSwap::master IPaddr2::10.0.0.10\n"))
    assert "1 LVSSyncDaemonSwap" in left(done) and "sync-daemon" in done.stderr
    assert leaves(done.stdout, "group/member/type") == ["ldirectord", "IPaddr2"]


def test_cluster_of_heartbeat_with_pacemaker_has_no_options_of_heartbeat(tmp_path):
    done = heartbeat(tmp_path, ha_cf="udpport 695\nnode node-1 node-2\ncrm respawn\n")
    assert left(done) == ["1 pacemaker", "1 udpport"] and not leaves(done.stdout, "option")


def test_cluster_of_heartbeat_that_noria_cannot_have_whole(tmp_path):
    texts = {"ha_cf": HA_CF + "stonith_host * baytech 10.0.0.3 login geheim\n",
             "haresources": "node-1 10.0.0.10 own::argument\nnode-2 10.0.0.11\n"}
    done = heartbeat(tmp_path, **texts)
    assert left(done) == ["1 authkeys", "5 ping", "6 stonith_host", "1 own", "1 group"]
    assert leaves(done.stdout, "group/member/parameter/value") == ["10.0.0.11"]
    done = heartbeat(tmp_path, "--for-pacemaker", **texts)
    assert left(done) == ["1 keepalive", "5 ping", "6 stonith_host", "1 own", "1 group"]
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
    assert left(done) == ["1 authkeys", "1 auto_failback", "3 bcast"]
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
    assert left(done) == ["21 postgres-8", "21 service", "23 quorumd"]
    assert "geheim" not in done.stderr
    assert leaves(done.stdout, "node/link/address") == ["10.0.0.1", "10.1.0.1", "10.0.0.2"]
    assert leaves(done.stdout, "totem/token") == ["10000"]
    assert leaves(done.stdout, "resource/secret/value") == ["geheim"] * 3
    assert leaves(done.stdout, "fencing-level/device") == ["fence-node-2", "fence-node-2-2"]
    assert leaves(done.stdout, "fencing-level/level") == ["1", "2"]
    # service.sh of rgmanager: file systems come first, then addresses, then scripts
    assert leaves(done.stdout, "group/member/name") == ["fs-data", "ip-10.0.0.10_24", "script-in",
                                                        "script-httpd", "ip-10.0.0.11"]
    assert dict(zip(leaves(done.stdout, "location/node"), leaves(done.stdout, "location/score"))
                ) == {"node-1": "-INFINITY", "node-2": "98000"}
    assert check(done.stdout, tmp_path).returncode == 0


def cman(folder, text):
    (folder / "cluster.conf").write_text(text)
    return run_here("cman", folder, "cluster.conf")


def test_cluster_of_cman_lists_what_is_new_in_any_element(tmp_path):
    """Those that are listed as a whole need no more."""
    tags = list(re.finditer(r"<(?!postgres|quorumd)([a-z]+)[^>]*?(/?)>", CMAN))
    text, names = CMAN, []
    for number, found in reversed(list(enumerate(tags))):
        fences = found[1] in ("device", "fencedevice")  # their attributes are parameters
        names += [f"child{number}x"] + [f"attribute{number}x"] * (not fences)
        text = (f'{text[:found.start(2)]} attribute{number}x="geheim"><child{number}x a="1"/>'
                f"{f'</{found[1]}>' * len(found[2])}{text[found.end():]}")
    done = cman(tmp_path, text)
    assert [name for name in names if name not in done.stderr] == []
    assert "geheim" not in done.stderr


def test_cluster_of_cman_has_the_values_that_rgmanager_reads(tmp_path):
    done = cman(tmp_path, """<cluster name="shop"><clusternodes>
<clusternode name="node-1" nodeid="1"><fence><method name="a">
<device name="apc" port="1" option="off"/><device name="apc" port="2" option="off"/>
<device name="apc" port="1" option="on"/><device name="apc" port="2" option="on"/>
</method></fence></clusternode><clusternode name="node-2" nodeid="2"><fence><method name="a">
<device name="apc" port="3" action="off"/><device name="apc" port="4" action="on"/>
</method></fence><unfence><device name="apc" port="3" action="on"/></unfence></clusternode>
</clusternodes><fencedevices><fencedevice name="apc" agent="fence_apc"/></fencedevices><rm>
<service name="files" autostart="yes">
<netfs name="share" fstype="cifs" host="192.0.2.7" export="docs" mountpoint="/srv/docs"/>
</service></rm></cluster>""")
    assert left(done) == ["6 device"]
    assert leaves(done.stdout, "fencing-level/device") == ["fence-node-1", "fence-node-1-2"]
    devices = ElementTree.fromstring(done.stdout).findall(f"{SPACE}resource")
    assert [pairs(ElementTree.tostring(one), "parameter").get("pcmk_reboot_action")
            for one in devices] == [None, None, "off"]
    assert pairs(done.stdout, "resource/option") == {"provides": "unfencing"}
    assert pairs(done.stdout, "group/member/parameter") == {
        "device": "//192.0.2.7/docs", "directory": "/srv/docs", "fstype": "cifs",
        "options": "guest", "force_unmount": "false"}
    # rgmanager reads it by atoi(3)
    assert pairs(done.stdout, "group/option")["target-role"] == "Stopped"


WRONG = {
    "no XML": ("cman", "<cluster><rm></cluster>", ["1 the"]),
    "another file": ("cman", "<cib/>", ["1 cib"]),
    "nothing": ("corosync", "", ["1 nothing"]),
    "a node alone": ("haresources", "node-1\n", ["1 node-1"]),
}


@pytest.mark.parametrize("name", WRONG)
def test_cluster_of_a_wrong_file(name, tmp_path):
    format_, text, listed = WRONG[name]
    (tmp_path / "file").write_text(text)
    done = run(format_, tmp_path / "file")
    assert (done.returncode, left(done)) == (3, listed), done.stderr
