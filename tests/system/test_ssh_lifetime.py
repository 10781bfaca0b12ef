"""A session over SSH lives exactly as long as its client."""

import concurrent.futures
import signal
import socket
import subprocess
import time

import paramiko

from daemon import AGENT, PERMIT_ADMIN
from group_sync import call, edit
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.notifications import self_test
from kit.ssh import PASSWORD, fixture_daemon, fixture_keys  # noqa: F401 (fixtures)
from netconf import BASE, wait_for

HELLO = (f'<hello xmlns="{BASE}"><capabilities><capability>urn:ietf:params:netconf:base:1.0'
         "</capability></capabilities></hello>]]>]]>")
SUBSCRIBE = '<create-subscription xmlns="urn:ietf:params:xml:ns:netconf:notification:1.0"/>'


def lock(datastore):
    return f"<lock><target><{datastore}/></target></lock>"


def requests(*operations):
    return (HELLO + "".join(f'<rpc xmlns="{BASE}" message-id="1">{operation}</rpc>]]>]]>'
                            for operation in operations)).encode()


def read_until(receive, text, count=1):
    got = b""
    while got.count(text) < count:
        more = receive(65536)
        assert more, f"the session has ended after {got[-200:]}"
        got += more
    return got


class DistantSocket(socket.socket):
    delay = 0

    def send(self, data):
        time.sleep(self.delay)
        return super().send(data)


def test_a_key_exchange_loses_no_event(daemon):
    link = DistantSocket()
    link.connect(("127.0.0.1", daemon.ssh_port))
    with paramiko.Transport(link) as transport, daemon.session() as session:
        transport.connect(username="admin", password=PASSWORD)
        channel = transport.open_session()
        channel.settimeout(60)
        channel.invoke_subsystem("netconf")
        channel.sendall(requests(SUBSCRIBE))
        read_until(channel.recv, b"<ok/>")
        link.delay, sent = 0.3, 0
        with concurrent.futures.ThreadPoolExecutor() as pool:
            exchange = pool.submit(transport.renegotiate_keys)
            while not concurrent.futures.wait([exchange], 0.05).done:
                self_test(session, "amid")
                sent += 1
        exchange.result()
        assert sent and read_until(channel.recv, b">amid<", sent).count(b">amid<") == sent


def test_only_a_vanished_client_loses_its_lock_after_two_minutes(group_factory, keys):
    """The first event comes late, so that TCP's timer for lost data starts late, too."""
    key, public = keys["ed25519"]
    node, = group_factory(1, joined=False, links=2, configuration=PERMIT_ADMIN)
    assert "<ok/>" in edit(node, f'<netconf-server xmlns="{AGENT}"><user><name>admin</name>'
                           f"<authorized-key>{public}</authorized-key></user></netconf-server>")
    node.switch.ip("address add 192.0.2.200/24 dev switch0",
                   "address add 198.51.100.200/24 dev switch1")
    clients = [subprocess.Popen(
        [*node.switch.prefix, "ssh", "-i", key, "-oStrictHostKeyChecking=no", "-oTCPKeepAlive=no",
         "-oUserKnownHostsFile=/dev/null", "-p830", "-s", f"admin@{address}", "netconf"],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) for address in node.addresses]
    try:
        for client, operations in zip(clients, ([lock("running"), SUBSCRIBE], [lock("startup")])):
            client.stdin.write(requests(*operations))
            read_until(client.stdout.read, b"<ok/>", len(operations))
        clients[1].send_signal(signal.SIGSTOP)
        node.cut(0)
        began = time.monotonic()
        time.sleep(90)
        with node.session() as session:
            self_test(session, "late")
        wait_for(lambda: "<ok/>" in call(node, lock("running")), "the lock to end", 50, pause=1)
        assert time.monotonic() - began > 110
        assert "lock-denied" in call(node, lock("startup"))
    finally:
        for client in clients:
            client.kill()
            client.communicate()
