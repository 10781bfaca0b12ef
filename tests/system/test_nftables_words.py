"""What noria says of the settings that have rules in nftables; no kernel is needed."""

import pytest

from cli import noria
from netconf import servers
from nftables import V4, virtual

pytestmark = pytest.mark.engine("nftables")

WEB = "virtual-server", "web"


def test_what_allows_more_or_ends_connections_gets_a_warning(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(servers(virtual("web", nat=True, clients=[V4.client])))
    for typed, network in (("10.1.2.3/8", "10.0.0.0/8"), ("2001:db8::1/64", "2001:db8::/64")):
        assert f"whole network {network}" in noria(daemon, "set", *WEB, "allow", typed).err
    assert noria(daemon, "set", *WEB, "allowed-client", "10.0.0.0/9").err == ""
    assert noria(daemon, "delete", *WEB, "allowed-client", V4.client).err == ""
    assert "will serve all clients" in noria(daemon, "delete", *WEB, "allowed-client").err
    assert noria(daemon, "delete", *WEB, "source-nat").err == ""
    for port in ("443", "30000-30100"):
        assert noria(daemon, "set", *WEB, "extra-port", port).status == 0
    for port in ("0", "1-65536", "0-5", "5-"):
        assert noria(daemon, "set", *WEB, "extra-port", port).status != 0
    assert "such as 30000-30100" in noria(daemon, "set", *WEB, "extra-port", "30000:30100").err
    assert "connections of 'web' will break" in noria(daemon, "delete", *WEB, "extra-port").err
    assert "from 0 to 63" in noria(daemon, "set", *WEB, "dscp", "requests", "64").err
    assert noria(daemon, "show", *WEB, "packet-filter", "oper-status").status == 0
    assert "'rules' is not known" in noria(daemon, "show", *WEB, "rules").err
