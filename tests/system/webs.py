"""The network of kit/traffic.py, with only those web servers that a test starts."""

import signal
import subprocess

import pytest

from kit.traffic import CLEANUP, HANDLER, fetch, set_up_network
from netconf import wait_for


class Web:
    """The web server of a namespace."""

    def __init__(self, number):
        self.number = number
        self.address = f"198.51.100.1{number}"
        self.port = 80
        self.process = None

    def start(self):
        self.process = subprocess.Popen(
            ["ip", "netns", "exec", f"web{self.number}", "/usr/bin/python3", "-c", HANDLER,
             f"web{self.number}", self.address])
        wait_for(lambda: fetch(f"http://{self.address}/"), f"web{self.number} to answer")

    def end(self):
        if self.process:
            self.process.send_signal(signal.SIGCONT)
            self.process.kill()
            self.process.wait(10)
        self.process = None


def is_up(interface):
    return b" state UP " in subprocess.check_output(["ip", "link", "show", interface])


def provide_webs():
    """For a fixture of any scope: the network, and its two web servers, which are not started."""
    set_up_network()
    wait_for(lambda: is_up("inside") and is_up("to-client"), "the links")
    webs = [Web(1), Web(2)]
    yield webs
    for web in webs:
        web.end()
    subprocess.run(["sh", "-c", CLEANUP], check=True)


@pytest.fixture(name="webs")
def fixture_webs(ipvs):
    yield from provide_webs()
