"""Many like virtual servers: each way to load them, a mistake far down, their defaults."""

import pytest

from daemon import Daemon
from netconf import BASE, RpcError, real, server, servers

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

COUNT = 200
NMDA = ('xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-nmda" '
        'xmlns:ds="urn:ietf:params:xml:ns:yang:ietf-datastores"')
WAYS = {
    "merge": "<edit-config><target><candidate/></target>{}</edit-config>",
    "copy": "<copy-config><target><candidate/></target><source>{}</source></copy-config>",
    "edit-data": f"<edit-data {NMDA}><datastore>ds:candidate</datastore>{{}}</edit-data>"}
ALL = ('<with-defaults xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-with-defaults">report-all'
       "</with-defaults>")


def one(number, port=None, operation=None):
    """With direct routing, a real server must have its virtual server's port."""
    return server(f"s{number:03}", "<forwarding-method>dr</forwarding-method>"
                  + real(f"10.0.0.{number}", port or 1000 + number),
                  f"192.0.2.{number}", 1000 + number, operation=operation)


def many(last=None, operation=None):
    return servers("".join(one(number, operation=operation) for number in range(1, COUNT))
                   + (last or one(COUNT)))


def request(way, config):
    return WAYS[way].format(f'<config xmlns:nc="{BASE}">{config}</config>')


def read(session, form):
    session.request(form.format(f'<filter type="subtree">{servers("")}</filter>'))
    return session.receive()


@pytest.fixture(scope="module")
def agent(tmp_path_factory):
    daemon = Daemon(tmp_path_factory.mktemp("bulk"), null="all").start()
    yield daemon
    daemon.stop()


@pytest.fixture
def session(agent):
    with agent.session() as session:
        yield session
        session.rpc("<discard-changes/>")


@pytest.mark.parametrize("operation", [None, "replace"])
@pytest.mark.parametrize("way", WAYS)
def test_the_bulk_is_read_back_as_it_was_sent(session, way, operation):
    session.rpc(request(way, many(operation=operation)))
    session.rpc("<validate><source><candidate/></source></validate>")
    assert many() in read(session, "<get-config><source><candidate/></source>{}</get-config>")


@pytest.mark.parametrize("way", WAYS)
def test_a_broken_rule_in_the_bulk_is_refused_at_its_place(session, way):
    with pytest.raises(RpcError) as refused:
        session.rpc(request(way, many(last=one(COUNT, port=80))))
        session.rpc("<validate><source><candidate/></source></validate>")
    assert refused.value.app_tag == "port-needs-nat"
    assert f"s{COUNT}" in refused.value.path


def test_each_default_of_the_bulk_is_reported_once(session):
    session.set(many())
    try:
        # get also has the real server's tunnel, whose default is derived.
        for form, tunnels in (("<get>{}%s</get>", 2),
                              ("<get-config><source><running/></source>{}%s</get-config>", 1)):
            assert "<weight>" not in read(session, form % "")
            reply = read(session, form % ALL)
            assert reply.count("<weight>1</weight>") == COUNT
            assert reply.count("<type>ipip</type>") == tunnels * COUNT
    finally:
        session.set(servers("".join(server(f"s{number:03}", operation="delete")
                                    for number in range(1, COUNT + 1))))
