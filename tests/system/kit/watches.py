"""Commits that the agent watches, and takes back if they do harm."""

import contextlib
import re
import shlex
import socket

import pytest

import cli
from daemon import USER, make_user, nacm
from netconf import AGENT, RpcError, wait_for
from restconf import Server

HISTORY = "urn:noria:yang:noria-history"
SOON = 8  # seconds; each wait here would last a minute or more
WATCH = f'<watch xmlns="{HISTORY}">true</watch>'
SLOW_SCRIPT = ("set vrrp script proxy command /usr/bin/true interval 2000 fall 3",
               "set vrrp instance web track-script proxy weight -60")


class WatchedAgent(Server):
    """An agent with a real server that accepts each check, and never answers it."""

    def __init__(self, folder):
        super().__init__(folder)
        self.user = make_user(folder)
        self.silent = socket.create_server(("127.0.0.1", 0))
        self.ssh = (f"ssh -F none -i {folder}/key -o StrictHostKeyChecking=no -o LogLevel=error "
                    "-o UserKnownHostsFile=/dev/null -o BatchMode=yes")

    def do(self, line):
        done = cli.noria(self, *shlex.split(line))
        assert done.status == 0, done
        return done.out + done.err

    def weight(self):
        return re.search(r"weight (\d+)", self.do("config virtual-server web"))[1]

    @contextlib.contextmanager
    def watching(self, inputs=""):
        """Yield the session whose commit is watched."""
        self.do("set virtual-server slow health check page timeout 60 http url /")
        with self.session() as session:
            session.request(f"<commit>{inputs}{WATCH}</commit>")
            wait_for(lambda: "<watched>" in self.state_of_commit(), "the watch")
            yield session

    def state_of_commit(self):
        with self.session() as session:
            return session.rpc(
                f'<get><filter><agent xmlns="{AGENT}"><unconfirmed-commit/></agent></filter></get>')


@pytest.fixture(name="started", scope="module")
def fixture_started(tmp_path_factory):
    node = WatchedAgent(tmp_path_factory.mktemp("watch")).start()
    yield node
    node.stop()
    node.silent.close()


@pytest.fixture(name="node")
def fixture_node(started):
    for line in ("discard", "set commit-policy refuse-loss false watch false", "commit"):
        started.do(line)
    started.reset()
    with started.session() as session:
        session.edit(f'<netconf-server xmlns="{AGENT}">{started.user}</netconf-server>' + nacm(
            f"<group><name>writers</name><user-name>{USER}</user-name></group>",
            "<rule-list><name>writers</name><group>writers</group><rule><name>all</name>"
            "<action>permit</action></rule></rule-list>"), "running")
    started.do("set virtual-server slow address 192.0.2.2:80 real-server "
               f"127.0.0.1:{started.silent.getsockname()[1]}")
    started.do("commit")
    return started


def error_of(session):
    with pytest.raises(RpcError) as caught:
        session.reply()
    return caught.value.message


def find_way_back(error):
    """Return the words of the command that an error advises after a rollback."""
    return re.search(r"rolled back.*'noria (.*?)' puts them back", " ".join(error.split()))[1]


def commit(member, *lines, watch="true", more=""):
    """Commit by NETCONF. Return the error's message, or None."""
    for line in lines:
        member.do(*shlex.split(line))
    option = f'<watch xmlns="{HISTORY}">{watch}</watch>' if watch else ""
    with member.session() as session:
        try:
            session.rpc(f"<commit>{more}{option}</commit>")
        except RpcError as error:
            if "have left the candidate" not in error.message:
                session.rpc("<discard-changes/>")
            return error.message
    return None


def is_on_trial(member):
    data = member.read('<agent xmlns="urn:noria:yang:noria-agent"><unconfirmed-commit/></agent>')
    return data.find("agent/unconfirmed-commit/user") is not None
