"""tools/demo cli: the first minutes with the command noria, and what an operator does each week."""

import pathlib
import shlex
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from cli import NORIA  # noqa: E402
from daemon import Daemon  # noqa: E402
from kit.traffic import CLEANUP, set_up_network  # noqa: E402
from netconf import wait_for  # noqa: E402
from webs import Web  # noqa: E402

ADDRESS = "192.0.2.80"


def say(text):
    print(f"\n== {text}", flush=True)


class Operator:
    """Types commands on the director, and shows them with what they say."""

    def __init__(self, daemon):
        self.daemon = daemon

    def run(self, line):
        words = [NORIA, "--socket", str(self.daemon.socket), *shlex.split(line)[1:]]
        done = subprocess.run(words, check=False, text=True, capture_output=True)
        return done.returncode, done.stdout + done.stderr

    def type(self, line, statuses=(0,)):
        """A command whose end is as it should be; else the demonstration has failed."""
        status, text = self.run(line)
        print(f"$ {line}\n{text}", end="", flush=True)
        if status not in statuses:
            sys.exit(f"tools/demo: that ended with status {status}")
        return text


def fetch(count):
    """Who answered the requests of a client."""
    return [subprocess.run(["ip", "netns", "exec", "client", "curl", "-s", "-m", "2",
                            f"http://{ADDRESS}/"], check=False, text=True,
                           capture_output=True).stdout or "nobody" for _ in range(count)]


def show_requests(wanted):
    seen = fetch(4)
    print(f"client$ curl http://{ADDRESS}/     # four times\n{' '.join(seen)}", flush=True)
    if set(seen) != wanted:
        sys.exit(f"tools/demo: {' '.join(sorted(wanted))} should have answered")


def begin(operator):
    say("A virtual server with two real servers")
    for line in (f"noria set virtual-server web address {ADDRESS} port 80 scheduler rr",
                 "noria set virtual-server web real-server 198.51.100.11 80",
                 "noria set virtual-server web real-server 198.51.100.12 80",
                 "noria compare", "noria commit --comment 'the first one'"):
        operator.type(line)
    show_requests({"nobody"})


def mend(operator):
    say("Clients wait in vain. Why?")
    operator.type("noria diagnose web", (1, 2))
    subprocess.run(["sysctl", "-w", "net.ipv4.ip_forward=1"], check=True)
    show_requests({"web1", "web2"})
    operator.type("noria")


def drain(operator):
    say("A machine gets a new disk: no new clients, in any virtual server")
    operator.type("noria drain --host 198.51.100.11 --reason 'new disk'")
    show_requests({"web2"})
    operator.type("noria servers web", (0, 1))
    operator.type("noria resume --host 198.51.100.11")
    show_requests({"web1", "web2"})


def try_out(operator):
    say("A confirmed commit is taken back unless somebody confirms it")
    operator.type("noria set virtual-server web enabled false")
    operator.type("noria commit --confirm 4")
    show_requests({"nobody"})
    wait_for(lambda: "enabled" not in operator.run("noria config virtual-server web")[1],
             "the commit to be taken back")
    show_requests({"web1", "web2"})
    operator.type("noria history")


def main():
    set_up_network()
    subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=0"], check=True)
    webs = [Web(1), Web(2)]
    with tempfile.TemporaryDirectory() as name:
        daemon = Daemon(pathlib.Path(name)).start()
        try:
            for web in webs:
                web.start()
            operator = Operator(daemon)
            for part in (begin, mend, drain, try_out):
                part(operator)
        finally:
            daemon.stop()
            for web in webs:
                web.end()
            subprocess.run(["sh", "-c", CLEANUP], check=True)


if __name__ == "__main__":
    main()
