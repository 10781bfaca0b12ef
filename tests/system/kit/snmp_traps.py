"""Receive the agent's SNMP notifications."""

import socket
import subprocess

import pytest

from daemon import AGENT, free_port, nacm
from kit.snmp import start_with_snmp
from netconf import wait_for

TRAPS = ".1.3.6.1.4.1.32473.1.0"
CONFIG_CHANGED, BACKEND_UP, BACKEND_DOWN, ALARM_RAISED, ALARM_CLEARED, SELF_TEST = (
    2, 3, 4, 9, 10, 11)
COLD_START = ".1.3.6.1.6.3.1.1.5.1"


class Receiver:
    """snmptrapd."""

    def __init__(self, folder, configuration="authCommunity log public\n"):
        self.port = free_port(socket.SOCK_DGRAM)
        self.file = folder / "traps"
        (folder / "snmptrapd.conf").write_text(
            "doNotLogTraps no\n" + configuration + "format2 TRAP %P|%v\\n\n")
        self.folder = folder
        self.file.touch()
        self.process = None

    def start(self):
        with open(self.file, "ab") as out:
            self.process = subprocess.Popen(
                ["snmptrapd", "-f", "-Lo", "-On", "-C", "-c", self.folder / "snmptrapd.conf",
                 f"udp:127.0.0.1:{self.port}"], stdout=out, stderr=out,
                env={"SNMP_PERSISTENT_DIR": str(self.folder / "persistent"), "PATH":
                     "/usr/sbin:/usr/bin", "MIBS": ""})
        hexa = f":{self.port:04X} "
        wait_for(lambda: hexa in open("/proc/net/udp", encoding="ascii").read(), "snmptrapd")
        return self

    def stop(self):
        self.process.terminate()
        self.process.wait(10)

    def got(self, number):
        return [line for line in self.file.read_text(errors="replace").splitlines()
                if f"OID: {TRAPS}.{number}\t" in line]

    def wait(self, number, count=1):
        return wait_for(lambda: len(self.got(number)) >= count and self.got(number),
                        f"notification {number}; there are {self.file.read_text()[-3000:]}")


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return start_with_snmp(daemon_factory, nacm())


@pytest.fixture(name="receivers")
def fixture_receivers(tmp_path):
    made = []

    def make(*arguments):
        folder = tmp_path / f"receiver{len(made)}"
        folder.mkdir()
        made.append(Receiver(folder, *arguments))
        return made[-1]

    yield make
    for receiver in made:
        if receiver.process:
            receiver.stop()


def target(port, more="<community>public</community>"):
    return (f"<target><name>nms</name><address>127.0.0.1</address><port>{port}</port>{more}"
            "</target>")


def self_test(session, message):
    session.rpc(f'<emit-self-test xmlns="{AGENT}"><message>{message}</message></emit-self-test>')
