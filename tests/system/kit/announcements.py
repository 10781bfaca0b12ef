"""Virtual servers whose addresses are announced by routes."""

import json

from director import run
from netconf import real, server, wait_for

ANNOUNCE = "urn:noria:yang:noria-announce"
BIND = "<bind-address><interface>lo</interface></bind-address>"
ONE, TWO, SIX = "203.0.113.1", "203.0.113.2", "2001:db8:1::1"


def announce(content=""):
    return f'<announce xmlns="{ANNOUNCE}">{content}</announce>'


def offering(name="web", address=ONE, port=80, content="", more=BIND):
    reals = real("fd00::1" if ":" in address else "10.0.0.1", port)
    return server(name, announce(content) + more + reals, address, port)


def routes(table=110, namespace=None):
    """The addresses of all routes in a table."""
    return sorted(route["dst"] for route in json.loads(run(
        "ip", "-j", "route", "show", "table", "all", namespace=namespace))
        if route.get("table") == str(table))


def reach(*addresses, **where):
    wait_for(lambda: routes(**where) == sorted(addresses), f"routes to {addresses}")


def order(session, verb, content=""):
    session.rpc(f'<{verb}-director xmlns="{ANNOUNCE}">{content}</{verb}-director>')
