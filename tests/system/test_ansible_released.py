"""The module 'order' before and after the upgrade of an agent from 0.8.0."""

import pytest

import cli
from kit.ansible_modules import ManagedAgent
from kit.ansible_orders import give, held, settle
from kit.networks import Network
from kit.upgrades import OWN_SYSTEM, THIS_TREE, install

from plugins.plugin_utils.session import Failure

V0_8_0 = "a584e2b5"


def test_an_old_agent_gets_no_order_and_its_stored_orders_can_be_resumed(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    with Network(tmp_path) as network:
        member = network.add()
        install(member, V0_8_0, OWN_SYSTEM)
        node = ManagedAgent(member.start())
        node.apply("""virtual-server: [{name: web, address: "192.0.2.80:80", real-server: {
            10.0.0.1 80: {tag: blue}, 10.0.0.2 80: {tag: blue}, 10.0.0.3 80: }}]""")
        with pytest.raises(Failure, match="runs Noria 0.8.0: upgrade it to 0.9.0"):
            give(node, "drain", tag="blue")
        assert not held(node)
        with node.session() as session:
            session.call('<drain-tag xmlns="urn:noria:yang:noria-operations"><tag>blue</tag>'
                         "<reason>old</reason></drain-tag>")
        member.stop()
        install(member, THIS_TREE, OWN_SYSTEM)
        member.start()
        assert not give(node, "resume", tag="blue", reason="new")["changed"]
        settle(node, "resume", virtual_server="web", address="10.0.0.1")
        assert held(node) == {"10.0.0.2:80": "drain"}
        settle(node, "resume", tag="blue", reason="old")
        assert not held(node)
