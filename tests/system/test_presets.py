"""What the agent sets of the kernel's IPVS where nobody else has, and whose word comes before."""

import pathlib
import re
import subprocess

import pytest

from director import director, directors
from netconf import real, server, servers, wait_for
from processes import children

pytestmark = pytest.mark.kernel

FOLDER = pathlib.Path("/proc/sys/net/ipv4/vs")
WEB = servers(server("web", real("10.0.0.1", 80), "192.0.2.1", 80))


@pytest.fixture(name="kernel")
def fixture_kernel(ipvs):
    """Its defaults, before and after."""
    defaults = {"expire_nodest_conn": "0", "conn_reuse_mode": "1"}
    for name, value in defaults.items():
        (FOLDER / name).write_text(value)
    yield
    for name, value in defaults.items():
        (FOLDER / name).write_text(value)


def held(name="expire_nodest_conn"):
    return (FOLDER / name).read_text().strip()


def source(session, name="expire-nodest-conn"):
    found = re.search(rf"<parameter-source>\s*<name>{name}</name>\s*<source>(\w+)<",
                      session.data("get"))
    return found.group(1)


def parameter(value, operation=""):
    return directors(director("main", content="<parameters><expire-nodest-conn"
                              f"{operation}>{value}</expire-nodest-conn></parameters>"))


def test_it_comes_with_the_first_virtual_server(kernel, daemon, session):
    assert (held(), source(session)) == ("0", "kernel")
    session.set(WEB)
    assert (held(), source(session)) == ("1", "agent")
    assert "clients of a real server that is gone" in session.data("get")
    daemon.stop()
    daemon.start()
    with daemon.session() as again:
        assert (held(), source(again)) == ("1", "agent")


def test_what_cannot_be_set_is_set_by_the_next_start(kernel, daemon, session):
    """noria-root finds no room for open files."""
    [root] = children(daemon.process.pid, "noria-root")
    with subprocess.Popen(["strace", "-f", "-o", "/dev/null", "-e", "inject=openat:error=ENFILE",
                           "-p", str(root)], stderr=subprocess.PIPE, text=True) as trouble:
        try:
            assert "attached" in trouble.stderr.readline()
            session.set(WEB)
        finally:
            trouble.terminate()
    assert held() == "0"
    daemon.stop()
    daemon.start()
    assert held() == "1"


def test_who_sets_it_back_has_the_last_word(kernel, daemon, session):
    session.set(WEB)
    (FOLDER / "expire_nodest_conn").write_text("0")
    session.set(servers(server("web", real("10.0.0.2", 80))))
    assert held() == "0"
    daemon.stop()
    daemon.start()
    with daemon.session() as again:
        assert (held(), source(again)) == ("0", "kernel")


def test_what_others_have_set_stays(kernel, daemon, session):
    (FOLDER / "conn_reuse_mode").write_text("0")
    (FOLDER / "expire_nodest_conn").write_text("2")
    session.set(WEB)
    assert (held(), source(session)) == ("2", "other")
    assert (held("conn_reuse_mode"), source(session, "conn-reuse-mode")) == ("0", "other")


def test_the_configuration_comes_before(kernel, daemon, session):
    session.set(parameter("false"))
    session.set(WEB)
    assert (held(), source(session)) == ("0", "configuration")
    session.set(parameter("", ' nc:operation="delete"'))
    wait_for(lambda: held() == "1", "the agent's value")
