"""The orders of the scene 'group', and the virtual server whose changes end or move them."""

import sys
from collections.abc import Iterator
from typing import NamedTuple
from xml.etree.ElementTree import Element

from machines import SOURCE

sys.path.append(str(SOURCE / "tests" / "system"))

from netconf import real, server, servers  # noqa: E402

ORDERS = "urn:noria:yang:noria-operations"
REMOVE = 'xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" nc:operation="remove"'
SHOP_NAMES = ("shop", "store")  # of one virtual server, before and after a rename
SHARED_HOST, SHOP_HOST = SHOP_HOSTS = "198.51.100.12", "198.51.100.13"  # 'web' has the first, too
TAG = "<tag>blue</tag>"
SHOP = server("shop", "".join(real(host, 80, TAG) for host in SHOP_HOSTS), "203.0.113.3", 80)
KINDS = ("drain", "force-down", "force-up", "override-weight", "resume", "drain-host",
         "resume-host", "drain-tag", "override-weight-tag", "resume-tag")
CHANGES = ("delete", "add", "delete-and-add", "weight", "maintenance-drain",
           "maintenance-force-down", "no-maintenance", "rename")

Target = tuple[str, str]  # 'web', 'shop' or 'host' with an address, or 'tag' with a name
BLUE = ("tag", "blue")


class Order(NamedTuple):
    kind: str
    weight: str
    owner: str
    reason: str  # has the number of the step
    source: str  # 'server' or 'setting' on a real server


Orders = frozenset[Order]


def read_order(element: Element, source: str) -> Order:
    return Order(element.findtext("kind", "drain"), element.findtext("weight", ""),
                 element.findtext("owner", ""), element.findtext("reason", ""),
                 element.findtext("source", source))


def real_servers(state: Element) -> Iterator[tuple[Target, Element]]:
    """A rename changes no target."""
    for each in state.findall("virtual-servers/virtual-server"):
        name = each.findtext("name", "")
        for one in each.findall("real-server"):
            yield ("shop" if name in SHOP_NAMES else name, one.findtext("address", "")), one


def orders_of(state: Element) -> dict[Target, Orders]:
    """Each order once, under the target that it was given for."""
    found = {("host", host.findtext("address", "")): [read_order(host, "host")]
             for host in state.findall("host-orders/host")}
    found |= {("tag", tag.findtext("name", "")): [read_order(order, "tag")
                                                  for order in tag.findall("order")]
              for tag in state.findall("tag-orders/tag")}
    found |= {target: [read_order(order, "") for order in one.findall("covering-order")
                       if order.findtext("source") not in ("tag", "host")]
              for target, one in real_servers(state)}
    return {target: frozenset(orders) for target, orders in found.items() if orders}


def in_force_of(state: Element) -> dict[Target, Order]:
    return {target: read_order(order, "") for target, one in real_servers(state)
            for order in one.findall("order")}


def uncovered(state: Element) -> Iterator[str]:
    """The real servers whose lists differ from the orders of their tags and their hosts."""
    orders = orders_of(state)
    for target, one in real_servers(state):
        sets = [("host", target[1]), *([BLUE] if target[0] == "shop" else [])]
        wanted = {order for each in sets for order in orders.get(each, ())}
        listed = {read_order(order, "") for order in one.findall("covering-order")}
        if differing := wanted ^ listed.difference(orders.get(target, ())):
            yield f"the orders that cover {target} differ in {differing}"


def target_of(kind: str, host: str) -> Target:
    return BLUE if kind.endswith("-tag") else ("host" if kind.endswith("-host") else "shop", host)


def after_order(before: Orders, kind: str, number: int) -> Orders:
    """An order replaces the one of its own sort, and a resume ends both. A setting stays."""
    source = target_of(kind, "")[0].replace("shop", "server")
    kind = kind.removesuffix(f"-{source}")
    is_weight = kind == "override-weight"
    stay = frozenset(order for order in before if order.source != source or (
        kind != "resume" and (order.kind == "override-weight") != is_weight))
    new = Order(kind, str(number) * is_weight, "root", f"step {number}", source)
    return stay if kind == "resume" else stay | {new}


def request(kind: str, name: str, host: str, number: int) -> str:
    """An order on a real server of the virtual server 'name', on its host, or on its tag."""
    terms = f"<weight>{number}</weight>" * kind.startswith("override-weight")
    terms += f"<reason>step {number}</reason>" * (not kind.startswith("resume"))
    terms += "<force>true</force>" * kind.startswith("drain")
    terms += f"<address>{host}</address>" * kind.endswith("-host") + TAG * kind.endswith("-tag")
    call = f'<{kind} xmlns="{ORDERS}">{terms}</{kind}>'
    return call if kind.endswith(("-host", "-tag")) else (
        '<action xmlns="urn:ietf:params:xml:ns:yang:1">'
        f"{servers(server(name, real(host, 80, call)))}</action>")


def shop_edits(what: str, name: str, host: str, number: int) -> list[str]:
    """The edits of a change other than a rename, one for each commit."""
    def maintenance(kind: str) -> str:
        return real(host, 80, f'{TAG}<maintenance xmlns="{ORDERS}"><order>{kind}</order>'
                              f"<reason>step {number}</reason></maintenance>")
    add = real(host, 80, TAG)
    delete = add.replace("<real-server>", f"<real-server {REMOVE}>").replace(TAG, "")
    return [servers(server(name, edit)) for edit in {
        "delete": [delete], "add": [add], "delete-and-add": [delete, add],
        "weight": [real(host, 80, f"{TAG}<weight>{number}</weight>")],
        "maintenance-drain": [maintenance("drain")],
        "maintenance-force-down": [maintenance("force-down")],
        "no-maintenance": [real(host, 80, f'{TAG}<maintenance xmlns="{ORDERS}" {REMOVE}/>')],
    }[what]]
