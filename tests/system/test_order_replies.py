"""The kernel has followed an order when its reply comes."""

import re

import pytest

from kit.ipvs import SERVICES
from kit.steering import drain, resume
from netconf import real, server, servers

pytestmark = pytest.mark.kernel

HOST = "10.1.0.1"


def weights_of_host(ipvs):
    return [line.split()[3] for line in ipvs("-ln").splitlines() if f"-> {HOST}:" in line]


def test_the_reply_to_an_order_on_many_servers_waits_for_the_last(ipvs, daemon_factory):
    """So many take several turns of the agent's loop, and the log tells of the last turn."""
    daemon = daemon_factory()
    reals = "".join(real(f"10.1.0.{n}", 80) for n in range(1, 5))
    with daemon.session(timeout=180) as session:
        session.set(servers("".join(
            server(f"s{n}", reals, f"192.1.{n // 250}.{n % 250 + 1}", 80)
            for n in range(SERVICES))))
        drain(session, HOST)
        # On a slow machine, the ends of the first drains join the same turns.
        passes = re.findall(r"steering: \d+ operations on (\d+) virtual servers", daemon.log())
        assert sum(map(int, passes)) >= SERVICES
        assert "1" not in weights_of_host(ipvs)
        resume(session, HOST)
        assert weights_of_host(ipvs) == ["1"] * SERVICES
