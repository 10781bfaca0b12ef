"""The configuration of a cluster under Heartbeat."""

import base64

from cluster import CLUSTER

KEY = base64.b64encode(bytes(range(128))).decode()
MANAGER = "/usr/share/heartbeat/ResourceManager"

NODES = "".join(
    f"<node><name>node-{number}</name><id>{number}</id>" + "".join(
        f"<link><number>{link}</number><address>10.98.{link}.{number}</address></link>"
        for link in (0, 1)) + "</node>" for number in (1, 2))


def configuration(more="", web="web"):
    """Two nodes with two links each, and a group that prefers the first one."""
    return (f'<cluster xmlns="{CLUSTER}"><engine>heartbeat</engine><name>shop</name>'
            f"<totem><token>2000</token><cipher>none</cipher><key>{KEY}</key></totem>{NODES}"
            "<option><name>realtime</name><value>off</value></option>"
            f"<group><name>shop</name>{dummy('disk')}{dummy(web)}</group>"
            "<location><name>first</name><resource>shop</resource><node>node-1</node>"
            f"<score>100</score></location>{more}</cluster>")


def dummy(name):
    """A member whose parameter is a text that a shell must not read."""
    return (f"<member><name>{name}</name><provider>pacemaker</provider><type>Dummy</type>"
            f"<parameter><name>state</name><value>/run/it's $HOME-{name}</value></parameter>"
            "</member>")
