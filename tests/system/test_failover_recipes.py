"""The recipes for a pair of directors: the sync daemons, and the advice of 'noria diagnose'."""

import json
import re

import pytest

from cli import noria
from kit.failover import (KEEPING, commit, fixture_client, host, inside,  # noqa: F401 (a fixture)
                          runs_daemon, serving, wait_for_master)
from kit.pairs import directors, instance as preferring_alpha
from kit.vrrp_nodes import REAL, fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import real, server, servers, stays, wait_for
from vrrp import ADDRESS, instance, run, vrrp

pytestmark = [pytest.mark.kernel, pytest.mark.engine("keepalived")]

NETWORK6 = "2001:db8:9::"

# The settings that keep-connections stands for, without the parameters.
DAEMONS = "".join(f"set director main sync-daemon {words}\n" for words in (
    "vrrp-instance web", "master interface eth0 sync-id 51", "backup interface eth0 sync-id 51"))


def make_pair(nodes, *addresses, method="dr"):
    pair = [nodes(number, null=False) for number in (1, 2)]
    web = servers(server("web", f"<forwarding-method>{method}</forwarding-method>"
                         "<scheduler>rr</scheduler>"
                         + "".join(real(address, 80) for address in addresses), ADDRESS, 80))
    for node, priority in zip(pair, (150, 100)):
        with node.daemon.session() as session:
            session.set(web + vrrp(instance(priority=priority, interval=100)))
    wait_for_master(*pair)
    return pair


def diagnose(node, what):
    done = noria(node.daemon, "diagnose", "--json", prefix=inside(node))
    return [line["what-to-do"] for line in json.loads(done.out) if line["looked-at"] == what]


def follow_advice(node, what):
    [advice] = diagnose(node, what)
    for command in advice.split("; "):
        name, *words = command.split()
        assert name == "noria" and noria(node.daemon, *words).status == 0, command


BEGINS_AS_MASTER = "set vrrp instance web initial-state master\n"


def test_failover_advice_fits_the_instance(nodes):
    first, second = make_pair(nodes, REAL)
    commit(first, DAEMONS, BEGINS_AS_MASTER, "set vrrp instance web priority 255\n")
    commit(second, DAEMONS, "set vrrp strict true\n")
    for node in (first, second):
        follow_advice(node, "synchronisation")
        assert not diagnose(node, "synchronisation")


def test_failover_keeps_connections_when_a_director_comes_back(nodes, bridge, client):
    with host(bridge, "real", REAL) as name, serving(name):
        first, second = make_pair(nodes, REAL)
        commit(first, KEEPING, BEGINS_AS_MASTER)
        commit(second, DAEMONS, BEGINS_AS_MASTER)
        follow_advice(second, "synchronisation")
        assert not diagnose(first, "synchronisation") + diagnose(second, "synchronisation")

        first.daemon.kill()  # it loses all that a boot takes away
        first.kill_keepalived()
        run(*inside(first), "sh", "-c", f"ip addr del {ADDRESS}/24 dev eth0; ipvsadm -C; "
            "ipvsadm --stop-daemon master; ipvsadm --stop-daemon backup || true")
        wait_for(lambda: second.holds() and runs_daemon(second, "master"), "the take-over",
                 pause=0.5)
        assert client.keep_busy() == 8
        first.daemon.start()
        wait_for_master(first, second)
        assert client.count() == client.count() == 8


def sync_daemons(node):
    """The role, the interface and the sync ID of each."""
    return re.findall(r"(\w+) sync daemon \(mcast=(\w+), syncid=(\d+)",
                      run(*inside(node), "ipvsadm", "-L", "--daemon"))


def kept_parameters(node):
    return run(*inside(node), "sysctl", "-n", *(f"net.ipv4.vs.{name}" for name in (
        "sloppy_tcp", "sync_refresh_period", "sync_threshold"))).split()


def test_failover_keep_connections_stands_for_the_daemons_and_their_parameters(backup):
    node = backup
    commit(node, KEEPING)
    assert sync_daemons(node) == [("backup", "eth0", "51")]
    assert kept_parameters(node) == ["1", "4", "0", "0"]
    assert "director" not in noria(node.daemon, "config").out
    with node.daemon.session() as session:
        assert session.get("directors/director/sync-daemon/backup/running") == ["true"]
    commit(node, "set vrrp instance web interface eth0 advertise-interval 20\n")
    wait_for(lambda: sync_daemons(node) == [("master", "eth0", "51")], "the master's daemon")

    refused = noria(node.daemon, "configure",
                    text="set vrrp instance web keep-connections eth9\nvalidate\n")
    assert "keep-connections" in refused.err and sync_daemons(node) == [("master", "eth0", "51")]
    noria(node.daemon, "discard")

    commit(node, "set vrrp instance web keep-connections eth1\n")
    run(*inside(node), "sh", "-ec", "ipvsadm --stop-daemon master; ip link delete eth1")
    commit(node, "set vrrp instance web priority 120\n")  # the lost interface is no obstacle

    commit(node, KEEPING, "set director main parameters sloppy-tcp false sync-refresh-period 9s\n"
           "set director main sync-daemon backup interface eth0 sync-id 7\n")
    assert sync_daemons(node) == [("master", "eth0", "7")]
    assert kept_parameters(node) == ["0", "9", "0", "0"]

    commit(node, "delete directors\nset vrrp instance two interface eth0 vrid 50 "
           "keep-connections eth0 virtual-address 10.9.0.2/24\n")
    both = [("master", "eth0", "50"), ("backup", "eth0", "50")]
    assert sync_daemons(node) == both and kept_parameters(node) == ["1", "4", "0", "0"]
    node.daemon.stop()
    run(*inside(node), "ipvsadm", "--stop-daemon", "master")
    node.daemon.start()
    assert sync_daemons(node) == both

    commit(node, "delete vrrp instance two\ndelete vrrp instance web keep-connections\n")
    assert sync_daemons(node) == [] and kept_parameters(node) == ["0", "0", "3", "50"]


def test_the_first_commit_of_a_director_says_what_is_still_needed(backup):
    def advice(lines):
        done = noria(backup.daemon, "configure", text=f"{lines}\ncommit\n", prefix=inside(backup))
        assert done.status == 0, done
        return re.findall(r"(?:sysctl -w|ip route|ip address) [^>\n]*[^> \n]", done.out)

    run(*inside(backup), "sysctl", "-qw", "net.ipv4.ip_forward=0")
    assert advice("set vrrp instance web virtual-address 10.9.0.2/24 interface eth0\n"
                  "set virtual-server web address 10.9.5.5:80 real-server 10.9.0.21:80") == [
        "sysctl -w net.ipv4.ip_forward=1", "ip route replace default via 10.9.0.2"]
    assert advice("set virtual-server web real-server 10.9.0.22:80") == []
    assert "ip address add 10.9.0.2/32 dev lo" in advice(
        "set virtual-server mail address 10.9.0.2:25 forwarding-method dr real-server 10.9.0.23:25")


def weights(node):
    """Those of the real servers in the kernel's table, by the last number of their address."""
    return {int(host): int(weight) for host, weight in re.findall(
        r"-r \S+[.:](\d+)]?:80 .*-w (\d+)", run(*inside(node), "ipvsadm", "-Sn"))}


def wait_for_weights(node, wanted):
    wait_for(lambda: weights(node) == wanted, f"the weights {wanted} on {node.name}", pause=0.2)


def move_there_and_back(first, second, client):
    """Both nodes are real servers, and the first is master. Eight connections survive each move."""
    wait_for_weights(second, {11: 0, 12: 1})
    client.pause = 0.05
    assert client.keep_busy() == client.count() == 8
    wait_for(lambda: run(*inside(second), "ipvsadm", "-Lnc").count("ESTABLISHED") == 8,
             "the synchronisation", pause=0.5)
    for command, master, backup, own in (("fail-over", second, first, {11: 1, 12: 0}),
                                         ("resume", first, second, {11: 0, 12: 1})):
        assert noria(first.daemon, "call", "vrrp", "instance", "web", command, "force",
                     *["until-resume"] * (command == "fail-over")).status == 0
        wait_for_weights(master, {11: 1, 12: 1})
        wait_for_weights(backup, own)
        assert client.count() == client.count() == 8


def test_failover_keeps_connections_where_directors_are_real_servers(nodes, client):
    first, second = make_pair(nodes, "10.9.0.11", "10.9.0.12")
    with serving(first.name), serving(second.name):
        commit(first, DAEMONS)
        commit(second, DAEMONS, "set director main parameters backup-only true\n")
        follow_advice(second, "backup-only")
        assert not diagnose(first, "backup-only") + diagnose(second, "backup-only")
        move_there_and_back(first, second, client)

        first.daemon.kill()  # its kernel and its real server go on
        first.kill_keepalived()
        # The VRRP process may have removed the address when its parent ended.
        run(*inside(first), "ip", "addr", "flush", "dev", "eth0", "to", ADDRESS)
        wait_for_weights(second, {11: 1, 12: 1})
        assert client.count() == client.count() == 8


def test_failover_keeps_connections_where_directors_are_ends_of_tunnels(nodes, client):
    first, second = make_pair(nodes, "10.9.0.11", "10.9.0.12", method="tun")
    for node in (first, second):
        run(*inside(node), "sh", "-ec", "modprobe ipip || true; ip link set tunl0 up; "
            "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0")
        commit(node, DAEMONS)
    wait_for(lambda: runs_daemon(first, "master") and runs_daemon(second, "backup"),
             "the sync daemons", pause=0.2)
    with serving(first.name, "tunl0"), serving(second.name, "tunl0"):
        move_there_and_back(first, second, client)


def web_on_nodes(method, network="10.9.0."):
    """The commands for a virtual server whose real servers are the two nodes."""
    web, *reals = (f"[{network}{number}]:80" if ":" in network else f"{network}{number}:80"
                   for number in (1, 11, 12))
    return (f"set virtual-server web address {web} forwarding-method {method} scheduler rr\n"
            + "".join(f"set virtual-server web real-server {one}\n" for one in reals))


@pytest.fixture(name="backup")
def fixture_backup(nodes):
    """A node that cannot become master of the instance 'web', whose link has no carrier."""
    node = nodes(1, null=False)
    run(*inside(node), "sh", "-ec", "ip link add eth1 type veth peer name peer1; "
        "ip link set eth1 up; ip addr add 10.9.1.11/24 dev eth1")
    node.set(instance(interface="eth1"))
    wait_for(lambda: node.state() == "fault", "the fault")
    return node


def test_failover_backup_follows_commits(backup):
    commit(backup, web_on_nodes("nat"))
    assert weights(backup) == {11: 1, 12: 1}
    run("ip", "-n", backup.name, "addr", "add", "10.9.0.13/24", "dev", "eth0")
    commit(backup, "set virtual-server web real-server 10.9.0.13:80 forwarding-method tun\n")
    wait_for_weights(backup, {11: 0, 12: 0, 13: 1})
    commit(backup, "set vrrp instance web virtual-address 10.9.0.2/24\n"
           f"delete vrrp instance web virtual-address {ADDRESS}\n")
    wait_for_weights(backup, {11: 1, 12: 1, 13: 1})
    commit(backup, f"set vrrp instance web excluded-address {ADDRESS}/24\n")
    wait_for_weights(backup, {11: 0, 12: 0, 13: 1})


@pytest.mark.parametrize("method", ["dr", "tun"])
def test_failover_changes_the_weights_of_ipv6(backup, method):
    """No client connects: after such traffic, Linux may never finish the removal of the link."""
    run("ip", "-n", backup.name, "addr", "add", f"{NETWORK6}11/64", "dev", "eth0", "nodad")
    commit(backup, web_on_nodes(method, NETWORK6),
           "set vrrp instance six interface eth0 vrid 52 advertise-interval 20 address-family ipv6 "
           f"virtual-address {NETWORK6}1/64\n")
    wait_for(lambda: backup.state("six") == "master", "the election")
    wait_for_weights(backup, {11: 1, 12: 1})
    commit(backup, "set vrrp instance six track-interface peer1\n")
    wait_for_weights(backup, {11: 1, 12: 0})


def test_failover_master_of_a_shared_address_is_no_backup(backup):
    shared = f"virtual-address {ADDRESS}/24 shared true\n"
    commit(backup, web_on_nodes("dr"), f"set vrrp instance web {shared}")
    wait_for_weights(backup, {11: 1, 12: 0})
    commit(backup, f"set vrrp instance twin interface eth0 vrid 52 advertise-interval 20 {shared}")
    wait_for(lambda: backup.state("twin") == "master", "the election")
    wait_for_weights(backup, {11: 1, 12: 1})
    # The address lingers, as it does when keepalived reports a role before it removes addresses.
    run("ip", "-n", backup.name, "addr", "add", f"{ADDRESS}/32", "dev", "eth0")
    commit(backup, "set vrrp instance twin track-interface peer1\n")
    wait_for_weights(backup, {11: 1, 12: 0})
    commit(backup, f"set vrrp static-address {ADDRESS}/32 interface eth0 shared true\n")
    wait_for_weights(backup, {11: 1, 12: 1})


def test_failover_backup_is_ready_only_with_its_service_in_the_kernel(tmp_path):
    with directors(tmp_path, null=False) as (alpha, bravo):
        def ipvsadm(*words):
            return bravo.node.run("ipvsadm", *words)

        alpha.commit("set director main reconciliation mode report",
                     "set virtual-server web address 192.0.2.100:80 forwarding-method dr",
                     *(f"set virtual-server web real-server {member.address}:80"
                       for member in (alpha, bravo)),
                     *preferring_alpha("web", 51, "192.0.2.100"))
        wait_for(lambda: alpha.holds() and f"{alpha.address}:80 -g -w 0" in ipvsadm("-Sn"),
                 "the backup's weights", pause=0.2)
        bravo.wait_until("ready", alpha)
        ipvsadm("-C")
        bravo.wait_until("not-ready", alpha)
        assert "The kernel's table lacks the virtual server" in bravo.noria().out


def test_failover_backup_serves_what_the_master_sends(nodes, client):
    """The backup alone has taken its own real server out, and a restart changes nothing."""
    first, second = make_pair(nodes, "10.9.0.11", "10.9.0.12")
    with serving(first.name), serving(second.name):
        for node, wanted in ((first, {11: 1, 12: 1}), (second, {11: 0, 12: 1})):
            wait_for_weights(node, wanted)
            node.daemon.stop()
            node.daemon.start()
            assert weights(node) == wanted
            wait_for(lambda node=node: noria(node.daemon).status == 0, "a well node", pause=0.5)
            assert "drift" not in node.daemon.log()
        assert noria(second.daemon, "drain", "web", "10.9.0.12:80").status == 0
        assert client.keep_busy() == 8
        assert noria(second.daemon, "drain", "--force", "web", "10.9.0.11:80").status == 0
        assert "no-real-server" in noria(second.daemon).out


def test_failover_takes_a_bound_address_without_a_gap(nodes):
    first, second = nodes(1, null=False), nodes(2, null=False)
    moved = "set vrrp instance web virtual-address 10.9.0.80/24\n"
    first.set(instance(priority=150, interval=100))
    commit(first, "set virtual-server web address 10.9.0.80:80 real-server 10.9.0.11:80\n"
           "set virtual-server web bind-address interface eth0 prefix-length 24\n")
    wait_for(lambda: first.state() == "master" and first.holds("10.9.0.80"), "the addresses")
    commit(first, "delete virtual-server web bind-address\n", moved)
    second.set(instance(interval=100))
    commit(second, moved)
    first.daemon.stop()
    first.daemon.start()
    wait_for_master(first, second)
    stays(lambda: first.holds("10.9.0.80"), "the address", 1)
    assert "taken from" not in first.daemon.log() and "from master" not in first.daemon.log()

    first.daemon.stop()  # keepalived alone has to remove the address
    assert noria(second.daemon, "configure",
                 text="set vrrp instance web priority 200\ncommit\n").status == 0
    wait_for(lambda: second.holds("10.9.0.80") and not first.holds("10.9.0.80"), "the move")
