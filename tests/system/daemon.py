"""noriad in a folder of its own."""

import contextlib
import itertools
import os
import pathlib
import random
import re
import signal
import socket
import subprocess

import crashes
import sanitizer
from netconf import Session, wait_for

SOURCE = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ.get("NORIA_BUILD", SOURCE / "build" / "debug"))
SANITIZED = BUILD.name in ("clang", "sanitize", "thread")
YANG_DIRS = ":".join([str(SOURCE / "yang"), str(SOURCE / "tests" / "yang"),
                      "/usr/share/yang/modules/libyang", "/usr/share/yuma/modules/ietf",
                      "/usr/share/yuma/modules/ietf-derived",
                      "/usr/share/yuma/modules/netconfcentral"])
AGENT = "urn:noria:yang:noria-agent"
NACM = "urn:ietf:params:xml:ns:yang:ietf-netconf-acm"
USER = "admin"

# In a guest of the lab, the search for leaks now and then never ends: it stops the threads by
# ptrace(2). It is left to the tests on the machine. A process cannot have many more than 65,530 pages
# there, a mapping of the host each (vm.max_map_count): so little that was freed is held back, and no
# stack of a function that has returned.
IN_GUEST = "detect_leaks=0:detect_stack_use_after_return=0:quarantine_size_mb=32"
ON_MACHINE = "detect_leaks=1"
SANITIZER_OPTIONS = {
    "ASAN_OPTIONS": f"exitcode={sanitizer.STATUS}:abort_on_error=0:"
                    + (IN_GUEST if os.environ.get("LAB_KIND") == "uml" else ON_MACHINE),
    "UBSAN_OPTIONS": f"exitcode={sanitizer.STATUS}:print_stacktrace=1:halt_on_error=1",
    "LSAN_OPTIONS": f"exitcode={sanitizer.STATUS}:suppressions={SOURCE}/tests/system/lsan.supp:print_suppressions=0",
    "TSAN_OPTIONS": f"exitcode={sanitizer.STATUS}:suppressions={SOURCE}/tests/system/tsan.supp:print_suppressions=0",
}


# Below those that connections of clients begin at.
PORTS = itertools.count(random.randrange(10000, 20000))


def free_port(kind=socket.SOCK_STREAM, address="127.0.0.1"):
    """A port that is free; it is given once, and no client's connection takes it meanwhile."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    for port in PORTS:
        with contextlib.suppress(OSError), socket.socket(family, kind) as probe:
            probe.bind((address, port))
            return port
    raise AssertionError("unreachable")


def make_certificate(folder):
    """A new key and a certificate of it, signed by itself."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-days", "30", "-subj",
                    "/CN=www.example", "-addext", "subjectAltName=DNS:www.example",
                    "-keyout", folder / "key", "-out", folder / "certificate"],
                   check=True, capture_output=True)


def make_user(folder):
    """The element user of netconf-server, with a new key in the folder."""
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / "key"],
                   check=True)
    key = (folder / "key.pub").read_text().strip()
    return f"<user><name>{USER}</name><authorized-key>{key}</authorized-key></user>"


def nacm(groups="", rules=""):
    """Access control with the group admin, whose one user admin may do everything."""
    return (f'<nacm xmlns="{NACM}"><groups><group><name>admin</name><user-name>admin</user-name>'
            f"</group>{groups}</groups><rule-list><name>admin</name><group>admin</group><rule>"
            "<name>all</name><module-name>*</module-name><access-operations>*</access-operations>"
            f"<action>permit</action></rule></rule-list>{rules}</nacm>")


PERMIT_ADMIN = nacm()


class Daemon:
    """One noriad; start() and stop() may be called again and again.

    null="all" puts null backends in place of those that need a kernel.
    """

    build, yang_dirs = BUILD, YANG_DIRS

    def __init__(self, folder, null=False, configuration=None, prefix=(), unprivileged=False):
        self.folder = pathlib.Path(folder)
        self.state = self.folder / "state"
        self.run = self.folder / "run"
        self.log_file = self.folder / "log"
        self.socket = str(self.run / "netconf.sock")
        self.null = null
        self.prefix = list(prefix)
        self.process = None
        self.more = []
        self.ssh_port = free_port()
        self.snmp_port = free_port(socket.SOCK_DGRAM)
        self.config = self.folder / "noria.xml"
        if configuration is None:
            configuration = self.default_configuration()
        self.config.write_text(configuration)

    def default_configuration(self, users=""):
        """Both protocols on the loopback."""
        return f"""
<netconf-server xmlns="{AGENT}">
  <listen><name>test</name><address>127.0.0.1</address><port>{self.ssh_port}</port></listen>
  {users}
</netconf-server>
<snmp-agent xmlns="{AGENT}">
  <listen><name>test</name><address>127.0.0.1</address><port>{self.snmp_port}</port></listen>
  <community><name>public</name></community>
</snmp-agent>"""

    def command(self, *more):
        null = {False: [], True: ["--with-null-backend"]}.get(
            self.null, [f"--with-null-backend={self.null}"])
        return [*self.prefix, str(self.build / "noriad"), "-c", str(self.config), "-s",
                str(self.state), "-r", str(self.run), "--yang-dirs", self.yang_dirs, "-l", "info",
                *null, *self.more, *more]

    def open_log(self):
        """The agent's standard error."""
        return open(self.log_file, "ab")

    def start(self, wait=True):
        sanitizer.watch(self.log_file)
        with self.open_log() as log:
            self.process = subprocess.Popen(self.command(), stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log, env={**os.environ, **SANITIZER_OPTIONS})
        if wait:
            wait_for(self.answers, f"noriad to be ready; its log: {self.log_file}", 180)
        return self

    def answers(self):
        assert self.process.poll() is None, f"noriad ended:\n{self.log()}"
        try:
            with Session(self.socket):
                return True
        except OSError:
            return False

    def session(self, **options):
        return Session(self.socket, **options)

    def log(self):
        return self.log_file.read_text(errors="replace")

    def stop(self):
        """A clean end; it must come soon and with status 0. Sanitizers and qemu slow it down."""
        if not self.process:
            return
        self.process.send_signal(signal.SIGTERM)
        slow = SANITIZED or os.environ.get("LAB_KIND") == "qemu"
        status = self.process.wait(90 if slow else 30)
        self.process = None
        if status < 0:  # only kill() announces a signal
            sanitizer.reports.append(crashes.describe("noriad", -status))
        assert status == 0, f"noriad ended with status {status}:\n{self.log()[-6000:]}"
        misspelt = self.log_file.exists() and re.search("no YANG module has the .*", self.log())
        assert not misspelt, misspelt[0]

    def keepalived(self, file="keepalived.pid"):
        """The process id in a file of its keepalived, or None."""
        try:
            return int((self.run / "vrrp" / file).read_text())
        except (OSError, ValueError):
            return None

    def kill_keepalived(self):
        """It outlives the agent, and a clean end would take seconds. Its files may be stale."""
        for pid in (self.keepalived(), self.keepalived("vrrp.pid")):
            with contextlib.suppress(OSError):
                if "keepalived" in os.readlink(f"/proc/{pid}/exe"):
                    os.kill(pid, signal.SIGKILL)

    def vrrp_state(self, name="web"):
        with self.session() as session:
            names = session.get("vrrp/instance/name")
            states = session.get("vrrp/instance/state")
        return dict(zip(names, states)).get(name)

    def forget_crashes(self):
        """The next kill does not count, so that many kills raise no alarm."""
        (self.run / "crashes").unlink(missing_ok=True)

    def kill(self):
        """As a crash would."""
        self.process.kill()
        self.process.wait(30)
        self.process = None
