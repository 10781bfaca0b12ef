"""Verdicts and orders on real servers and on whole hosts."""

import re
import xml.etree.ElementTree as ElementTree

from netconf import NULL, SERVERS
from vrrp import action

OPERATIONS = "urn:noria:yang:noria-operations"

HOST, OTHER = "10.0.0.1", "10.0.0.2"


def verdict(address, health, port=80, name="web", more=""):
    return (f"<verdict><virtual-server>{name}</virtual-server><address>{address}</address>"
            f"<port>{port}</port><health>{health}</health>{more}</verdict>")


def judge(session, content):
    session.rpc(f'<judge xmlns="{NULL}">{content}</judge>')


def sum_of(session, address, port=80, name="web"):
    """Weight, or None for absent; -1 is as configured."""
    reply = session.rpc(f'<sum xmlns="{NULL}"><virtual-server>{name}</virtual-server>'
                        f"<address>{address}</address><port>{port}</port></sum>")
    value = {name: text for name, text in re.findall(r"<(?:\w+:)?([a-z-]+)[^>]*>([^<]+)<", reply)}
    return int(value["weight"]) if value["present"] == "true" else None


def quorum_lost(session, name="web"):
    reply = session.rpc(f'<sum xmlns="{NULL}"><virtual-server>{name}</virtual-server>'
                        "<address>10.0.0.1</address><port>80</port></sum>")
    return re.search(r"quorum-lost[^>]*>(\w+)<", reply).group(1) == "true"


def action_on(action, address, content="", port=80, name="web"):
    """An action on a real server, or, without an address, on its virtual server."""
    action = f'<{action} xmlns="{OPERATIONS}">{content}</{action}>'
    target = action if address is None else (f"<real-server><address>{address}</address>"
                                             f"<port>{port}</port>{action}</real-server>")
    return ('<action xmlns="urn:ietf:params:xml:ns:yang:1">'
            f'<virtual-servers xmlns="{SERVERS}"><virtual-server><name>{name}</name>'
            f"{target}</virtual-server></virtual-servers></action>")


def act(session, *arguments, **options):
    """Invoke an action."""
    return session.rpc(action_on(*arguments, **options))


def order_of(session, address, port=80, name="web"):
    """The leaves of the order on a real server."""
    root = ElementTree.fromstring(f"<x>{session.data('get')}</x>")
    for element in root.iter():
        element.tag = element.tag.split("}")[-1]
    found = root.find(f"virtual-servers/virtual-server[name='{name}']"
                      f"/real-server[address='{address}'][port='{port}']/order")
    return {leaf.tag: leaf.text for leaf in found} if found is not None else {}


def drain(session, address=HOST, more="<reason>new disk</reason>"):
    session.rpc(f'<drain-host xmlns="{OPERATIONS}"><address>{address}</address>{more}</drain-host>')


def resume(session, address=HOST):
    session.rpc(f'<resume-host xmlns="{OPERATIONS}"><address>{address}</address></resume-host>')


def hosts(session):
    """The orders for hosts, by address."""
    root = ElementTree.fromstring("<x>" + session.data(
        "get", f'<filter><host-orders xmlns="{OPERATIONS}"/></filter>') + "</x>")
    for element in root.iter():
        element.tag = element.tag.split("}")[-1]
    return {host.findtext("address"): {leaf.tag: leaf.text for leaf in host}
            for host in root.iter("host")}


def order_instance(session, reason):
    session.rpc(action(f"<override-priority><priority>9</priority><reason>{reason}</reason>"
                       "</override-priority>"))
