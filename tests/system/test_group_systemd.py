"""The ring of a device group under a real systemd, with the agent in its packaged unit."""

import subprocess

import pytest

from cli import noria
from daemon import AGENT
from netconf import Session, wait_for
from service_manager import IN_A_GUEST, SOCKET, booted

pytestmark = [pytest.mark.kernel, IN_A_GUEST, pytest.mark.engine("device group")]

ADDRESS = "192.0.2.1"
LISTEN = (f'<netconf-server xmlns="{AGENT}"><listen><name>all</name><address>0.0.0.0</address>'
          "<port>8300</port></listen></netconf-server>")


def test_group_ring_runs_within_the_limits_of_the_unit(tmp_path):
    log = tmp_path / "log"
    log.touch()
    subprocess.run(["ip", "address", "add", ADDRESS, "dev", "lo"], check=True)
    try:
        with booted(LISTEN, log, {}):
            invited = noria(SOCKET, "group", "invite", "--address", ADDRESS)
            assert invited.status == 0, invited.err
            with Session(SOCKET) as session:
                wait_for(lambda: session.get("device-group/status/ring-up") == ["true"], "the ring",
                         pause=0.3)
            assert noria(SOCKET, "group", "leave").status == 0
    finally:
        subprocess.run(["ip", "address", "del", f"{ADDRESS}/32", "dev", "lo"], check=True)
        print(*(line for line in log.read_text().splitlines() if " group: " in line), sep="\n")
