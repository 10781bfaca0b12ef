"""NORIA-MIB shows all orders on a server with their sources, and the orders of tags."""

import pytest

from deploy import run, sorry, tags
from kit.daemons import configured
from kit.snmp import NORIA, REAL, wait_for_snmp, walk
from kit.steering import act
from netconf import real, server, servers, wait_for

pytestmark = pytest.mark.loopback

TAG_ORDER, SERVER_ORDER = f"{NORIA}.15.1.1", f"{NORIA}.15.2.1"
FORCE_DOWN, DRAIN, WEIGHT = "2", "3", "4"
OF_SERVER, OF_TAG, OF_HOST = "0", "1", "2"
FALSE = "2"


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    daemon = configured(daemon_factory(null="all"), servers(server(
        "web", real("10.0.0.1", 80, tags("blue")) + real("10.0.0.2", 80, tags("blue"))
        + real("10.0.0.3", 80) + real("10.0.0.4", 80) + sorry(real("10.0.0.9", 80, tags("blue"))),
        "192.0.2.1", 80)))
    wait_for_snmp(daemon)
    return daemon


def rows(daemon, table, *columns):
    """The values of some columns, by the row's index. An absent value is None."""
    found = walk(daemon.snmp_port, table)
    return {name[2:]: tuple(found.get(f"{column}.{name[2:]}") for column in columns)
            for name in found if name.startswith("1.")}


def expect(daemon, table, columns, wanted):
    wait_for(lambda: list(rows(daemon, table, *columns).values()) == wanted, f"the rows {wanted}")


def test_snmp_shows_all_orders_on_a_server(daemon, session):
    act(session, "force-down", "10.0.0.1", "<reason>broken</reason>")
    run(daemon, "drain --tag blue --reason new")
    run(daemon, "drain --host 10.0.0.3")
    expect(daemon, REAL, (33, 35, 36), [(FORCE_DOWN, OF_SERVER, None), (DRAIN, OF_TAG, "blue"),
                                        (DRAIN, OF_HOST, None), (None, None, None)])
    expect(daemon, SERVER_ORDER, (3, 4, 5, 6, 8, 9, 12, 13, 14), [
        ("1", "web", "10.0.0.1:80", FORCE_DOWN, "root", "broken", OF_SERVER, None, FALSE),
        ("2", "web", "10.0.0.1:80", DRAIN, "root", "new", OF_TAG, "blue", FALSE),
        ("1", "web", "10.0.0.2:80", DRAIN, "root", "new", OF_TAG, "blue", FALSE),
        ("1", "web", "10.0.0.3:80", DRAIN, "root", None, OF_HOST, None, FALSE),
        ("1", "web", "10.0.0.9:80", DRAIN, "root", "new", OF_TAG, "blue", FALSE)])
    for target in ("web", "--tag blue", "--host 10.0.0.3"):
        run(daemon, f"resume {target}")
    expect(daemon, SERVER_ORDER, (6,), [])


def test_snmp_shows_the_orders_of_tags(daemon):
    columns = (2, 3, 4, 5, 6, 7, 8, 11)
    run(daemon, "drain --tag red --reason later")
    expect(daemon, TAG_ORDER, columns, [("1", "red", "0", DRAIN, None, "root", "later", FALSE)])
    red = rows(daemon, TAG_ORDER, *columns)
    run(daemon, "override-weight --tag blue 5")
    run(daemon, "drain --tag blue")
    wait_for(lambda: len(rows(daemon, TAG_ORDER)) == 3, "three orders")
    assert red.items() < rows(daemon, TAG_ORDER, *columns).items(), "a tag keeps its index"
    run(daemon, "resume --tag red")
    expect(daemon, TAG_ORDER, columns, [("1", "blue", "3", WEIGHT, "5", "root", None, FALSE),
                                        ("2", "blue", "3", DRAIN, None, "root", None, FALSE)])
