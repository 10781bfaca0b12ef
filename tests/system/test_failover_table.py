"""A standby gets the master's connection table: after its start, and at a planned move."""

import socket
import struct

import pytest

from cli import noria
from kit.connection_sync import (ADDRESS6, CLIENT, INSTANCE, OTHER, WEB,  # noqa: F401 (a fixture)
                                 fixture_waiting, read_counters)
from kit.failover import KEEPING, commit, host, inside, runs_daemon
from kit.hosts import entered
from kit.vrrp_nodes import REAL, fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from sync_table import (INACTIVE, SYNC_GROUP, count_connections, fill_table, list_connections,
                        make_entry, peer_answers)
from vrrp import ADDRESS, run

pytestmark = [pytest.mark.kernel, pytest.mark.engine("keepalived")]

# No route leads to the real servers of UDP: a datagram only leaves its entries in the table.
KINDS = WEB + "".join(f"set virtual-server {words}\n" for words in (
    f"sctp address {ADDRESS}:80 protocol sctp real-server {REAL}:80",
    f"udp address {ADDRESS}:53 protocol udp real-server 192.0.2.1:5353",
    f"all address {ADDRESS} port 0 protocol udp forwarding-method dr real-server 192.0.2.2:0",
    f"six address [{ADDRESS6}]:53 protocol udp real-server [2001:db8:7::1]:53",
    "mark firewall-mark 7 forwarding-method dr real-server 192.0.2.3:0",
    "port firewall-mark 8 real-server 192.0.2.4:8080",
    "twin firewall-mark 9 real-server 192.0.2.3:8080",
    "mark6 firewall-mark 7 address-family ipv6 real-server [2001:db8:7::2]:0",
    *(f"{name} persistence" for name in ("udp", "all", "six", "mark", "port", "mark6"))))


@pytest.mark.sanitized
def test_failover_table_reaches_a_standby_with_every_kind_of_entry(nodes):
    first, second = nodes(1, null=False), nodes(2, null=False)
    commit(first, INSTANCE, KINDS, "set vrrp instance web priority 150\n")
    run(*inside(first), "ip", "address", "add", ADDRESS6, "dev", "lo")
    fill_table(first.name, [*(make_entry(number, ADDRESS, REAL) for number in range(600)),
                            make_entry(600, ADDRESS, REAL, state=4, flags=INACTIVE),
                            make_entry(601, ADDRESS, REAL, socket.IPPROTO_SCTP, state=8)])
    wait_for(first.holds, "the master", pause=0.5)
    for address, port, mark in ((ADDRESS, 53, 0), (ADDRESS, 54, 0), (ADDRESS6, 53, 0),
                                (ADDRESS, 55, 7), (ADDRESS, 8080, 8), (ADDRESS, 57, 9),
                                (ADDRESS6, 55, 7)):
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        with entered(first.name), socket.socket(family, socket.SOCK_DGRAM) as client:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, mark)
            client.sendto(b"?", (address, port))
    table = list_connections(first.name)
    assert len(table) == 602 + 7 + 6, "with six templates"
    commit(first, KEEPING)
    commit(second, INSTANCE, KINDS, KEEPING)
    wait_for(lambda: len(list_connections(second.name)) == len(table), "the table", pause=0.5)
    for sent, received in zip(table, list_connections(second.name)):
        if sent[0] == "IP":  # the template of a mark gets its real server's port
            sent[6] = received[6]
        assert received == sent
    assert read_counters(second) == read_counters(first)


def test_failover_table_has_no_copies_of_another_master(nodes):
    """Each node is master of one instance. The daemons' group is of IPv6."""
    pair = nodes(1, null=False), nodes(2, null=False)
    for number, (node, own) in enumerate(zip(pair, ("web", "two"))):
        commit(node, INSTANCE, WEB,
               f"set vrrp instance two interface eth0 vrid 52 virtual-address {OTHER}/24\n"
               f"set virtual-server two address {OTHER}:80 real-server {REAL}:80\n"
               f"set vrrp instance {own} priority 150\n")
        fill_table(node.name, [make_entry(number, address, REAL) for address in (ADDRESS, OTHER)])
    wait_for(lambda: [node.state(name) for node in pair for name in ("web", "two")]
             == ["master", "backup", "backup", "master"], "the elections", pause=0.5)
    for node in pair:
        commit(node, KEEPING, "set vrrp instance two keep-connections eth0\nset director main "
               "sync-daemon master interface eth0 multicast-group ff02::81 port 9000 sync-id 7\n")

    def each_has_got_one():
        return [count_connections(node.name) for node in pair] == [3, 3]

    wait_for(each_has_got_one, "the tables", pause=0.5)
    stays(each_has_got_one, "the tables", 2, 0.5)


def test_failover_table_is_not_sent_without_end(nodes, bridge):
    """A host sends bad notes, and then one new request after each answer."""
    ask, sending, sent, sent_part = 2, 3, 4, 6

    def make_note(kind, token):
        return struct.pack("!BBHBBH4s5I", 0, 51, 32, 0, 1, 0, b"NoTb", kind, token, 0, 0, 2**32 - 1)

    def gets_table(token):
        peer.sendto(make_note(ask, token), SYNC_GROUP)
        # The master also sends a note each second. An answer has the request's token.
        whole, part = (make_note(kind, token)[8:20] for kind in (sent, sent_part))
        answers = (peer.recv(20)[8:] for _ in range(60))
        return next(answer == whole for answer in answers
                    if answer in (whole, part, make_note(sending, token)[8:20]))

    node = nodes(1, null=False)
    commit(node, INSTANCE, WEB, KEEPING)
    wait_for(lambda: runs_daemon(node, "master"), "the master", pause=0.5)
    with host(bridge, "peer", CLIENT) as name, entered(name), \
            socket.socket(type=socket.SOCK_DGRAM) as peer:
        peer.settimeout(60)
        peer.bind(SYNC_GROUP)
        peer.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(CLIENT))
        peer.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP,
                        socket.inet_aton(SYNC_GROUP[0]) + socket.inet_aton(CLIENT))
        for bad in (b"", make_note(ask, 0)[:13], make_note(99, 0), make_note(99, 0) * 50):
            peer.sendto(bad, SYNC_GROUP)
        assert gets_table(1)
        assert not all(gets_table(token) for token in range(2, 1000))


def test_failover_table_keeps_waiting_clients_through_each_planned_move(nodes, waiting):
    """The kernel's daemon is set to copy no connection, so all depends on the agents."""
    first, second = nodes(1, null=False), nodes(2, null=False)
    settings = (INSTANCE, WEB, KEEPING,
                "set director main parameters sync-threshold 9000 sync-period 9999\n")

    def move(master, backup, *command):
        for _ in range(3):
            waiting.connect()
        if command:
            done = noria(first.daemon, *command)
            assert done.status == 0 and "may reset" not in done.out, done
        wait_for(lambda: master.holds() and not backup.holds(), "the move", pause=0.5)
        waiting.hear_the_server()
        wait_for(lambda: runs_daemon(master, "master") and peer_answers(master.daemon),
                 "the sync daemon", pause=0.5)

    for node in (first, second):
        run(*inside(node), "sysctl", "-qw", "net.ipv4.ip_forward=1")
    commit(second, *settings)
    wait_for(second.holds, "the first master", pause=0.5)
    waiting.connect()
    commit(first, *settings, "set vrrp instance web priority 150\n")
    wait_for(lambda: count_connections(first.name) == 1, "the table")
    move(first, second)
    move(second, first, "call", "vrrp", "instance", "web", "fail-over", "until-resume")
    move(first, second, "call", "vrrp", "instance", "web", "resume")

    waiting.connect()
    first.daemon.stop()  # the node shuts down
    run("ip", "link", "set", first.port, "down")
    wait_for(second.holds, "the take-over", pause=0.5)
    waiting.hear_the_server()
