"""The agent's limits on sessions and memory."""

import xml.etree.ElementTree as ElementTree

import pytest

from daemon import AGENT, SANITIZED

KEEPS_WHAT_IS_FREED = pytest.mark.skipif(SANITIZED, reason="a sanitizer keeps what is freed")


def setting(leaf, value):
    return f'<netconf-server xmlns="{AGENT}"><{leaf}>{value}</{leaf}></netconf-server>'


def state(session):
    """The state of the server: the numbers by leaf, sessions by user, and limits met by leaf."""
    reply = ElementTree.fromstring(session.rpc(
        f'<get><filter type="subtree"><netconf-server xmlns="{AGENT}"><state/></netconf-server>'
        "</filter></get>"))
    names = {"n": AGENT}
    usage = reply.find(".//n:usage", names)
    users = {user.find("n:name", names).text: int(user.find("n:sessions", names).text)
             for user in usage.findall("n:user", names)}
    numbers = {leaf.tag.split("}")[1]: int(leaf.text) for leaf in usage if not len(leaf)}
    met = {leaf.tag.split("}")[1]: int(leaf.text) for leaf in reply.find(".//n:limits-met", names)}
    return numbers, users, met


def met(session):
    return {leaf: count for leaf, count in state(session)[2].items() if count}
