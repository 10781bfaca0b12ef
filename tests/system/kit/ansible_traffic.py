"""A pair of directors that carries requests while a playbook runs."""

import subprocess

import pytest

import cli
from daemon import AGENT, PERMIT_ADMIN, make_user
from kit.hosts import start_python
from kit.pairs import GATEWAY, directors, instance, set_forwarding
from kit.traffic import CLEANUP, set_up_network
from netconf import wait_for
from playbooks import calm_settings, fleet_player, host

ADDRESSES = {"web1": "198.51.100.11", "web2": "198.51.100.12"}

# Answers WHO by its name, and HTTP. While its file 'stop' exists, it closes all connections.
SERVER = """
import contextlib, os, socketserver, sys
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            for line in self.rfile:
                if os.path.exists(sys.argv[2]):
                    return
                if line == b"WHO\\n":
                    self.wfile.write(sys.argv[1].encode())
                if line == b"\\r\\n":
                    self.wfile.write(b"HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n")
socketserver.ThreadingTCPServer.daemon_threads = True
server = socketserver.ThreadingTCPServer(("", 80), Handler)
print(flush=True)
server.serve_forever()
"""

# Keeps each connection for so many requests, until its input ends. Prints who answers.
CLIENT = """
import select, socket, sys
while True:
    try:
        with socket.create_connection(("192.0.2.80", 80), 60) as connection:
            for _ in range(int(sys.argv[1])):
                connection.sendall(b"WHO\\n")
                print(connection.recv(99).split()[0].decode(), flush=True)
                if select.select([sys.stdin], [], [], 0.2)[0]:
                    sys.exit()
    except (OSError, IndexError) as error:
        print("LOST", error, flush=True)
"""

CONFIGURATION = """set virtual-server web address 192.0.2.80:80 scheduler rr
set virtual-server web real-server 198.51.100.11:80 weight 5
set virtual-server web real-server 198.51.100.12:80 weight 2 tag canary
set virtual-server web health delay-loop 1s timeout 20s check page http
commit
"""


def client(requests):
    return start_python("client", CLIENT, requests)


@pytest.fixture(name="play")
def fixture_play(ipvs, daemon_factory, tmp_path):
    set_up_network()
    servers = [start_python(name, SERVER, name, tmp_path / f"{name}.stop") for name in ADDRESSES]
    daemon = daemon_factory(start=False)
    daemon.config.write_text(daemon.default_configuration(make_user(tmp_path)) + PERMIT_ADMIN)
    daemon.start()
    assert cli.noria(daemon, "configure", text=CONFIGURATION).status == 0
    with daemon.session() as session:
        wait_for(lambda: session.get("virtual-servers/virtual-server/real-server/health/status/"
                                     "state") == ["up", "up"], "the servers", pause=0.5)
    director = {**host(tmp_path, "127.0.0.1", 22), "ansible_connection": "local",
                "noria_port": daemon.ssh_port}
    play = fleet_player(tmp_path, {"directors": {"lb1": director}, "web": {
        name: {"ansible_host": address, "ansible_connection": "local"}
        for name, address in ADDRESSES.items()}}, ANSIBLE_CONFIG=calm_settings(tmp_path))
    play.daemon = daemon
    yield play
    for server in servers:
        server.kill()
        server.communicate()
    subprocess.run(["sh", "-c", CLEANUP], check=True)


@pytest.fixture(name="pair")
def fixture_pair(tmp_path):
    """Two members in front of two real servers of nat. Alpha is master."""
    with directors(tmp_path, null=False, links=2, configuration=PERMIT_ADMIN) as (alpha, bravo):
        with alpha.session() as session:
            session.set(f'<netconf-server xmlns="{AGENT}">{make_user(tmp_path)}</netconf-server>')
        for name, address in ADDRESSES.items():
            real = alpha.switch.add_host(name, address, link=1, gateway=GATEWAY)
            real.start(SERVER, name, tmp_path / "stop")
        for member in (alpha, bravo):
            set_forwarding(member, 1)
        alpha.commit(
            *CONFIGURATION.splitlines()[:-1], *instance("web", 51, "192.0.2.80"),
            "set vrrp instance web advertise-interval 100",
            "set vrrp instance web virtual-address 198.51.100.100/24 interface eth1")
        yield alpha, bravo
