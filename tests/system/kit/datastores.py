"""Read, copy and compare datastores, and expect the refusal of a request."""

import xml.etree.ElementTree as ElementTree

import pytest

from netconf import RpcError

DEFAULTS = "urn:ietf:params:xml:ns:yang:ietf-netconf-with-defaults"
NMDA = "urn:ietf:params:xml:ns:yang:ietf-netconf-nmda"
ORIGIN = "urn:ietf:params:xml:ns:yang:ietf-origin"
PREFIXES = f'xmlns:ds="urn:ietf:params:xml:ns:yang:ietf-datastores" xmlns:or="{ORIGIN}"'

ORDERED_BY_USER = {"rule-list", "rule", "argument", "service"}
IDENTITIES = {"scheduler", "engine"}


def mode(name):
    return f'<with-defaults xmlns="{DEFAULTS}">{name}</with-defaults>'


def get_data(session, datastore, more=""):
    return session.rpc(f'<get-data xmlns="{NMDA}" {PREFIXES}><datastore>ds:{datastore}</datastore>'
                       f"{more}</get-data>")


def name_of(element):
    return element.tag.rpartition("}")[2]


def values(element):
    """A line for each leaf, in an order that only lists that users order have an effect on."""
    name = name_of(element)
    if len(element) == 0:
        text = (element.text or "").strip()
        return [f"{name} = {text.rpartition(':')[2] if name in IDENTITIES else text}"]
    children = sorted(element, key=lambda child: (
        child.tag, [] if name_of(child) in ORDERED_BY_USER else values(child)))
    return [f"{name}/{line}" for child in children for line in values(child)]


def parsed(xml):
    return values(ElementTree.fromstring(f"<data>{xml}</data>"))


def active(session, kind):
    """The text of the active alarm of a type, or None."""
    rows = zip(*[session.get(f"alarms/alarm-list/alarm/{name}")
                 for name in ("alarm-type-id", "is-cleared", "alarm-text")])
    return next((text for type_, cleared, text in rows
                 if type_.endswith(kind) and cleared == "false"), None)


def refusal(session, config):
    session.edit(config)
    with pytest.raises(RpcError) as refused:
        session.commit()
    session.rpc("<discard-changes/>")
    return refused.value


def held(daemon):
    with daemon.session() as session:
        return session.get("null/item/held")


def refused(session, content):
    with pytest.raises(RpcError) as caught:
        session.rpc(content)
    return caught.value


def copy(session, target, source):
    session.rpc(f"<copy-config><target>{target}</target><source>{source}</source></copy-config>")
