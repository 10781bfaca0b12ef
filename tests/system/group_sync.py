"""Edits and looks for the tests of a device group's configuration.

`where` is a member or a session.
"""

import contextlib
import os
import re
import xml.etree.ElementTree as ElementTree

import cli
from netconf import RpcError, wait_for

SYNC = "urn:noria:yang:noria-group-sync"
SERVERS = "urn:noria:yang:noria-virtual-server"
DELETE = 'xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" nc:operation="delete"'


def session_of(where):
    return where.session() if hasattr(where, "session") else contextlib.nullcontext(where)


def call(where, operation):
    """The reply, or the tag and the message of its error."""
    with session_of(where) as session:
        try:
            return session.rpc(operation)
        except RpcError as error:
            return str(error)


def item(name, more=""):
    return f'<null xmlns="urn:noria:yang:noria-null"><item><name>{name}</name>{more}</item></null>'


def server(name, host, weight=None, more=""):
    """A virtual server with one real server."""
    weight = f"<weight>{weight}</weight>" if weight else ""
    return f"""<virtual-servers xmlns="{SERVERS}"><virtual-server><name>{name}</name>
      <address>203.0.113.{host}</address><port>80</port>{more}
      <real-server><address>198.51.100.11</address><port>80</port>{weight}</real-server>
    </virtual-server></virtual-servers>"""


def no_server(name):
    return f"""<virtual-servers xmlns="{SERVERS}">
      <virtual-server {DELETE}><name>{name}</name></virtual-server></virtual-servers>"""


def edit(where, configuration, target="running"):
    # Each container may be given once.
    configuration = re.sub(r"</(virtual-servers|null)><\1 [^>]*>", "", configuration)
    return call(where, f"<edit-config><target><{target}/></target>"
                       f"<config>{configuration}</config></edit-config>")


def commit(where, configuration, terms=""):
    with session_of(where) as session:
        if configuration:
            assert "<ok/>" in edit(session, configuration, "candidate")
        return call(session, f"<commit>{terms}</commit>")


def running(member):
    with member.session() as session:
        return session.rpc("<get-config><source><running/></source></get-config>")


def bare(reply):
    tree = ElementTree.fromstring(reply)
    for element in tree.iter():
        element.tag = element.tag.rpartition("}")[2]
    return tree.find("data")


def state(member, subtree):
    """What the member's engines have, and their state."""
    with member.session() as session:
        return bare(session.rpc(f"<get><filter>{subtree}</filter></get>"))


def items(member):
    return [name.text for name in bare(running(member)).findall("null/item/name")]


def servers(member):
    """The virtual servers that the member's engine has, by name."""
    tree = state(member, f'<virtual-servers xmlns="{SERVERS}"/>')
    return {one.findtext("name"): one for one in tree.findall("virtual-servers/virtual-server")}


def weight(member, name):
    return servers(member)[name].findtext("real-server/weight")


def sync_status(member):
    tree = state(member, f'<group-sync xmlns="{SYNC}"><status/></group-sync>')
    return tree.find("group-sync/status")


def in_sync(*members):
    """Wait until each of these members sees all of them as in sync."""
    names = {(member.name, "level") for member in members}
    for member in members:
        wait_for(lambda member=member: names <= member.states().items(),
                 f"{member.name} to be in sync", pause=0.1)


def lose_journal(member):
    """Stop the member, and leave it the membership without any commit."""
    member.stop()
    for file in (*member.state.glob("journal.*"), member.state / "acknowledged"):
        file.unlink()


def obey(member, text, begin="noria"):
    """Run the command that a text advises as it is printed, and agree if it asks."""
    words = cli.advice_of(text, begin).split()[1:]
    if "sync" not in words:
        return member.do(*words)
    terminal = cli.Terminal(member, *words)
    os.write(terminal.master, b"y\n")
    wait_for(lambda: terminal.read() is not None and terminal.process.poll() is not None, "its end")
    shown = terminal.read()
    os.close(terminal.master)
    assert terminal.process.returncode == 0, shown
    return shown
