"""tools/demo group: from two empty nodes to a pair of directors (docs/getting-started.md).

                       client ──► 192.0.2.1 (VRRP)
                  ┌────────────────────┴────────────────────┐
          alpha 192.0.2.11 ────── the group ────── bravo 192.0.2.12
                  └────────────────────┬────────────────────┘
                  198.51.100.1 (VRRP), the gateway of web1 (.11) and web2 (.12)

It runs on each of four guests. The client types the commands of the directors by XML-RPC.
"""

import contextlib
import http.client
import http.server
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import SOURCE, Daemon  # noqa: E402
from netconf import wait_for  # noqa: E402
from rig import Guest, commanding, obey, own_number, reach  # noqa: E402
from volume_database import Operator, fail, step  # noqa: E402

ADDRESS, GATEWAY, CLIENT = "192.0.2.1", "198.51.100.1", "192.0.2.254"
# The addresses and the default route of each guest, in the order of the guests' numbers.
NODES = {"client": ([CLIENT, "198.51.100.254"], None),
         "alpha": (["192.0.2.11", "198.51.100.2"], CLIENT),
         "bravo": (["192.0.2.12", "198.51.100.3"], CLIENT),
         "web": (["198.51.100.11", "198.51.100.12"], GATEWAY)}
ANSWERS = 20  # that the client gets before the next step


def run(line):
    subprocess.run(line.split(), check=True)


def connect(name):
    """Give this guest its name and its network. One switch carries both subnets."""
    addresses, gateway = NODES[name]
    socket.sethostname(name)
    run("sysctl -qw net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0")
    run("ip address flush dev eth0")
    run("ip link set eth0 up")
    for address in addresses:
        run(f"ip address add {address}/24 dev eth0")
    if gateway:
        run(f"ip route add default via {gateway}")


def power_switch():
    """A file that all guests see; the node that has died returns when it appears."""
    return pathlib.Path(os.environ["LAB_SHARE"]) / "power"


class Page(http.server.BaseHTTPRequestHandler):
    """Answers with the name of the web server that was asked."""

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"web{self.connection.getsockname()[0][-1]}".encode())

    def log_message(self, *_):
        pass


class Director(Guest):
    """A node as the package leaves it."""

    def __init__(self, name):
        self.name = name
        run("modprobe ip_vs")
        run("sysctl -qw net.ipv4.ip_forward=1")
        super().__init__(Daemon(tempfile.mkdtemp(),
                                prefix=["unshare", "--pid", "--kill-child", "--mount-proc"],
                                configuration=(SOURCE / "dist" / "noria.xml").read_text()))
        self.start()

    def die(self):
        """As after a loss of power, the node keeps its files and nothing else."""
        def work():
            run("ip link set eth0 down")
            self.daemon.kill()  # and all of its PID namespace: keepalived, corosync
            run("ipvsadm --clear")
            wait_for(power_switch().exists, "the power", 600, pause=0.5)
            connect(self.name)
            self.daemon.start()
        threading.Timer(0.2, work).start()
        return True


class Client:
    """Asks for the page again and again, and notes who answered when."""

    def __init__(self):
        self.answers = []  # (web server, time)
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        while True:
            with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(
                    http.client.HTTPConnection(ADDRESS, timeout=0.5)) as connection:
                connection.request("GET", "/")
                self.answers.append((connection.getresponse().read().decode(), time.monotonic()))
            time.sleep(0.05)

    def check(self, servers, since):
        """Wait until new answers come from all of these web servers, and from no other."""
        first = len(self.answers) + 1
        wait_for(lambda: len(self.answers) >= first + ANSWERS and set(servers) == {
            server for server, _ in self.answers[-ANSWERS:]}, f"answers from {servers}")
        times = [at for _, at in self.answers[max(since - 1, 0):]]
        pause = max(later - earlier for earlier, later in zip(times, times[1:]))
        print(f"client: http://{ADDRESS}/ is served by {' and '.join(servers)}; the longest wait "
              f"was {pause:.1f} s.", flush=True)


def wait_for_master(operator):
    operator.wait("ip address show dev eth0", f"inet {ADDRESS}/")


def set_up(alpha, bravo):
    step("Two commands make a group of two empty nodes")
    status, invitation = alpha.guest.execute("noria", "group", "invite")
    print(f"alpha$ noria group invite\n{invitation}", end="")
    if status:
        fail(f"that ended with status {status}")
    bravo.type(invitation.splitlines()[-1])
    step("Five commands on one node configure both")
    alpha.type(f"noria set virtual-server web address {ADDRESS}:80 real-server 198.51.100.11:80",
               "noria set vrrp instance web interface eth0 virtual-router-id 51 "
               f"virtual-address {ADDRESS}/24",
               f"noria set vrrp instance web virtual-address {GATEWAY}/24",
               "noria set --member alpha vrrp instance web priority 150",
               "noria commit")
    wait_for_master(alpha)
    step("The eighth command shows both, on the other node")
    bravo.wait("noria group", "well web 192.0.2.11")
    bravo.type("noria group")


def lose_alpha(alpha, bravo, client):
    step("alpha dies under traffic: its link, its programs and its IPVS table are gone")
    since = len(client.answers)
    alpha.guest.die()
    wait_for_master(bravo)
    client.check(["web1"], since)
    bravo.type("noria group", status=1)
    step("The survivor commits a second web server")
    since = len(client.answers)
    bravo.type("noria set virtual-server web real-server 198.51.100.12:80", "noria commit")
    client.check(["web1", "web2"], since)


def bring_back(alpha, bravo, client):
    step("alpha returns, catches up by itself, and is the master again")
    since = len(client.answers)
    power_switch().touch()
    bravo.wait("noria group", "alpha in sync")
    wait_for_master(alpha)
    bravo.wait("noria vrrp", "web backup")
    client.check(["web1", "web2"], since)
    alpha.wait("noria group", "well 192.0.2.12")
    alpha.type("noria group", "ipvsadm -ln")


def play(alpha, bravo):
    set_up(alpha, bravo)
    client = Client()
    client.check(["web1"], 0)
    lose_alpha(alpha, bravo, client)
    bring_back(alpha, bravo, client)
    step("Every step did what it says")


def direct():
    guests = {name: reach(NODES[name][0][0]) for name in ("alpha", "bravo", "web")}
    with commanding(guests.values(), "noria", "noria group"):
        try:
            play(*(Operator(name, guests[name]) for name in ("alpha", "bravo")))
        except BaseException:
            power_switch().touch()
            reach(NODES["alpha"][0][0])
            raise


def main():
    name = list(NODES)[own_number() - 1]
    connect(name)
    if name == "client":
        direct()
    elif name == "web":
        pages = http.server.HTTPServer(("", 80), Page)
        threading.Thread(target=pages.serve_forever, daemon=True).start()
        obey()
    else:
        obey(Director(name))


if __name__ == "__main__":
    main()
