"""A pair whose members run an earlier release."""

import concurrent.futures
import os
import pathlib
import platform
import threading

import pytest

from daemon import SOURCE, YANG_DIRS
from debian_releases import Debian
from group_sync import edit
from kit.networks import Network
from kit.nodes import ADDRESS

THIS_TREE, LAST = None, "last"
# These are too old for a group with this tree, but a single node may come from them.
V0_6_0, V0_7_0 = "daa3727b", "a15cf563"
OWN_SYSTEM = Debian(platform.freedesktop_os_release().get("VERSION_CODENAME"))
BOTH = pytest.mark.both_debians

# libyang 2 and 3 differ in identities, in the order of lists, and in the case of hex strings.
WEB = [f"set virtual-server web address {ADDRESS}:80 scheduler rr real-server 127.0.0.2:80",
       "set virtual-server web real-server 127.0.0.1:80"]
TARGET = f"""<snmp-agent xmlns="urn:noria:yang:noria-agent"><target><name>manager</name>
  <address>127.0.0.1</address><type>inform</type>
  <remote-user><name>noria</name><engine-id>80:00:1F:88:AB</engine-id>
    <auth><protocol>sha256</protocol><key>{":".join(["AB"] * 32)}</key></auth></remote-user>
</target></snmp-agent>"""


def install(member, release, debian):
    """Choose what the member's next start runs."""
    tree, member.build = debian.source, debian.build
    if release != THIS_TREE:
        tree = pathlib.Path(os.environ.get("NORIA_EARLIER") or debian.released_tree(release))
        member.build = tree / "build" / "release"
    member.yang_dirs = YANG_DIRS.replace(str(SOURCE), str(tree))
    member.prefix = [*member.node.prefix, *debian.prefix(member.folder)]


@pytest.fixture(name="pair")
def fixture_pair(release, before, tmp_path):
    """A group of two members that run a release on the Debian `before`."""
    with Network(tmp_path, client=True) as network:
        alpha, bravo = pair = network.add(), network.add()
        for member in pair:
            install(member, release, before)
            member.start().start_service()
        bravo.join(alpha)
        alpha.commit(*WEB)
        assert "<ok/>" in edit(alpha, TARGET)
        yield pair


def history(member):
    """The number, time and comment of each revision."""
    data = member.read('<history xmlns="urn:noria:yang:noria-history"/>')
    return {tuple(revision.findtext(leaf) for leaf in ("number", "committed", "comment"))
            for revision in data.iter("revision")}


def request_until(end, member):
    """Who has answered each request of a client."""
    answers = []
    while not end.wait(0.1):
        answers.append(member.answerer())
    return answers


def meanwhile(work, member, action):
    """Run an action beside one of the two functions above, and return that function's result."""
    end = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        result = pool.submit(work, end, member)
        try:
            action()
        finally:
            end.set()
    return result.result()
