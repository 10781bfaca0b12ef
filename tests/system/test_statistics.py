"""What it costs to read statistics, counted in messages to the kernel."""

import re
import threading
import time

import pytest

from director import director, directors
from ipvs_netlink import Monitor
from netconf import real, server, servers, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

METRICS = "urn:noria:yang:noria-metrics"
COUNT = 201  # With fewer, the agent's own look at its status would read each from the kernel.


def sample_metrics_seldom(session):
    """What the new interval brings is over: a sampling or two."""
    path = "/m:metrics/m:metric[m:name='agent-cpu-seconds']"

    def spent():
        return re.findall("<number>(.*?)</number>", session.data(
            "get", f'<filter type="xpath" xmlns:m="{METRICS}" select="{path}"/>'))

    def over():
        last = spent()
        time.sleep(0.5)
        return last != before and spent() == last

    before = wait_for(spent, "the first sampling")
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>3600</interval></sampling>'
                "</metrics>")
    wait_for(over, "the last sampling")


@pytest.fixture(name="loaded")
def fixture_loaded(ipvs, daemon_factory):
    """A daemon with many virtual servers, whose statistics may be a minute old."""
    daemon = daemon_factory()
    with daemon.session() as session:
        sample_metrics_seldom(session)
        session.set(directors(director(
            "main", content="<statistics-maximum-age>60000</statistics-maximum-age>"
            "<reconciliation><interval>0</interval></reconciliation>")) + servers(
                "".join(server(f"s{i}", real("10.0.0.1", 80), f"192.0.2.{i + 1}", 80)
                        for i in range(COUNT))))
        yield daemon, session


def read_all(session):
    return session.get("virtual-servers/virtual-server/real-server/effective-weight")


def read_one(session, name):
    return session.data("get", f'<filter type="subtree">'
                        f'{servers(f"<virtual-server><name>{name}</name></virtual-server>")}'
                        f'</filter>').count("<discontinuity-time>")


def test_one_dump_is_shared_by_all_readers(loaded):
    daemon, _ = loaded
    replies = []

    def read():
        with daemon.session() as reader:
            for _ in range(3):
                replies.append(read_all(reader))

    with Monitor() as monitor:
        threads = [threading.Thread(target=read) for _ in range(10)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(60)
    assert replies == [["1"] * COUNT] * 30
    assert (monitor.counts["get-service"], monitor.counts["get-dest"]) == (1, COUNT)


def test_few_are_read_alone_and_many_only_once(loaded):
    _, session = loaded
    with Monitor() as alone:
        assert read_one(session, "s7") == 2
    assert (alone.counts["get-service"], alone.counts["get-dest"]) == (1, 1)
    read_all(session)
    with Monitor() as shared:
        assert read_one(session, "s7") == 2
    assert shared.total(["get-service", "get-dest"]) == 0


def test_a_change_is_seen_at_once(loaded):
    _, session = loaded
    read_all(session)
    session.set(servers(server("s3", real("10.0.0.1", 80, "<weight>9</weight>"))))
    assert sorted(read_all(session)) == ["1"] * (COUNT - 1) + ["9"]


def test_without_an_age_limit_each_reader_asks(loaded):
    _, session = loaded
    session.set(directors(director(
        "main", content="<statistics-maximum-age>0</statistics-maximum-age>")))
    with Monitor() as monitor:
        for _ in range(3):
            read_all(session)
    assert monitor.counts["get-service"] == 3
