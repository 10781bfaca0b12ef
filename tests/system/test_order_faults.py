"""A crash or an error at each step that an order takes on the disk.

Which was acknowledged holds afterwards, also if its first write failed, and none is there by half.
"""

import shutil

import pytest

from faults import loop_runs, fill, small_disk, steps_of, steps_traced
from kit.datastores import active
from kit.steering import act, order_instance, order_of
from netconf import real, server, servers, wait_for
from vrrp import instance, vrrp


def order_server(session, reason):
    act(session, "force-down", "10.0.0.1", f"<reason>{reason}</reason>")


def server_is_ordered(session):
    return order_of(session, "10.0.0.1").get("reason")


def instance_is_ordered(session):
    return "".join(session.get("vrrp/instance/order/reason"))


# How an order is given, how its reason is read, and where it is stored.
ORDERS = {
    "server": (order_server, server_is_ordered, "orders"),
    "instance": (order_instance, instance_is_ordered, "vrrp-orders"),
}


@pytest.fixture(name="given", params=ORDERS)
def fixture_given(daemon_factory, tmp_path, request):
    """A daemon that is not started, a state for it with an order "old", and the functions."""
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(servers(server("web", real("10.0.0.1", 80), "192.0.2.1", 80)) +
                    vrrp(instance(more="<enabled>false</enabled>")))
        ORDERS[request.param][0](session, "old")
    daemon.stop()
    before = tmp_path / "before"
    shutil.copytree(daemon.state, before)
    yield daemon, before, *ORDERS[request.param]
    daemon.process = None


def go(given, fault=None):
    """Give an order "new"; whether it was taken, or its giver not answered (None)."""
    daemon, before, give, _, name = given
    shutil.rmtree(daemon.state, ignore_errors=True)
    shutil.copytree(before, daemon.state)
    daemon.start()
    assert loop_runs(daemon)
    with daemon.session() as session, steps_traced(daemon, fault, ["", name, f"{name}.new"]):
        try:
            give(session, "new")
        except (OSError, EOFError):
            daemon.process.wait(30)
            return None
    return True


def ordered(given):
    daemon, _, _, read, name = given
    with daemon.session() as session:
        assert not (daemon.state / f"{name}.kept").exists(), "it was damaged"
        return read(session)


def test_kill_9_at_each_step_of_an_order(given):
    daemon = given[0]
    assert go(given)
    steps = steps_of(daemon)
    assert len(steps) >= 6, steps
    daemon.kill()
    for step in steps:
        taken = go(given, ("signal=KILL", *step))
        assert taken is None, f"not killed at {step}"
        daemon.start()
        assert ordered(given) in ("old", "new"), f"at {step}"
        daemon.kill()


def test_an_error_at_each_step_of_an_order(given):
    daemon = given[0]
    assert go(given)
    steps = steps_of(daemon)
    daemon.kill()
    for step in steps:
        assert go(given, ("error=EIO", *step))
        assert ordered(given) == "new", f"at {step}"
        daemon.stop()
        daemon.start()
        assert ordered(given) == "new", f"after a restart, at {step}"
        daemon.kill()


def test_resilience_an_order_holds_on_a_full_disk_and_is_stored_later(daemon_factory, tmp_path):
    with small_disk(tmp_path, daemon_factory) as (daemon, small):
        with daemon.session() as session:
            session.set(vrrp(instance(more="<enabled>false</enabled>")))
            order_instance(session, "old")
            fill(small)
            order_instance(session, "new")
            assert instance_is_ordered(session) == "new"
            assert "not outlast a restart" in active(session, "storage-failed")
            (small / "filler").unlink()
            wait_for(lambda: not active(session, "storage-failed"), "the order to be stored")
        daemon.kill()
        daemon.start()
        with daemon.session() as session:
            assert instance_is_ordered(session) == "new"
