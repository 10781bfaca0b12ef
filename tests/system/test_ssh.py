"""NETCONF over SSH with real clients: ncclient, and nothing but ssh."""

import os
import subprocess
import time

import paramiko
import pytest
from ncclient.operations import RPCError
from ncclient.transport.errors import AuthenticationError
from ncclient.transport.parser import DefaultXMLParser

from daemon import AGENT
from kit.ssh import (PASSWORD, connect, fixture_daemon, fixture_keys,  # noqa: F401 (fixtures)
                     hash_of)
from netconf import BASE, END, item, items, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

pytestmark = [pytest.mark.smoke, pytest.mark.confined, pytest.mark.loopback]


@pytest.mark.parametrize("kind", ["ed25519", "ecdsa", "rsa"])
def test_login_with_a_key(daemon, keys, kind):
    with connect(daemon, key_filename=str(keys[kind][0])) as client:
        assert client.connected
        assert ":candidate" in client.server_capabilities
        assert "urn:ietf:params:netconf:base:1.1" in client.server_capabilities


@own_daemon
def test_a_session_closes_no_descriptor_twice(daemon, tmp_path):
    """The second close would hit whatever another thread has just opened."""
    report = tmp_path / "strace"
    with open(report, "wb") as output, subprocess.Popen(
            ["strace", "-f", "-e", "trace=close", "-p", str(daemon.process.pid)],
            stderr=output) as tracer:
        try:
            wait_for(lambda: "attached" in report.read_text(), "strace")
            with connect(daemon, password=PASSWORD) as client:
                assert client.get_config("running").data_xml
        finally:
            tracer.terminate()
    assert "close(" in report.read_text() and "EBADF" not in report.read_text()


def test_ncclient_may_be_greeted_before_it_has_said_its_hello(daemon, keys, monkeypatch):
    """Which it then frames in chunks; and so it happens now and then where its thread is late."""
    parse = DefaultXMLParser.parse

    def parse_and_be_late(parser, data):
        parse(parser, data)
        time.sleep(0.3)  # in which its other thread goes on
    monkeypatch.setattr(DefaultXMLParser, "parse", parse_and_be_late)
    with connect(daemon, key_filename=str(keys["ed25519"][0])) as client:
        assert client.get_config("running").ok


WRONG = {"wrong password": {"password": "wrong"},
         "unknown user": {"username": "nobody", "password": PASSWORD},
         "user without a password": {"username": "keyless", "password": ""},
         "a system account": {"username": "root", "password": PASSWORD}}


@pytest.mark.parametrize("case", WRONG)
@own_daemon
def test_a_wrong_login_is_refused(daemon, case):
    with pytest.raises(AuthenticationError):
        connect(daemon, **WRONG[case])
    log = wait_for(lambda: "127.0.0.1" in daemon.log() and daemon.log(), "the log to tell")
    assert PASSWORD not in log


def test_a_strangers_key_is_refused(daemon, keys):
    with pytest.raises(AuthenticationError):
        connect(daemon, key_filename=str(keys["stranger"][0]))


def test_edit_commit_and_get_with_ncclient(daemon):
    with connect(daemon, password=PASSWORD) as client:
        with client.locked("candidate"):
            client.edit_config(f'<config xmlns="{BASE}">{items(item("a", "<value>x</value>"))}'
                               "</config>", target="candidate")
            client.validate("candidate")
            client.commit()
        assert "<value>x</value>" in client.get_config("running").data_xml
        assert "<held>x</held>" in client.get().data_xml
        assert "module noria-null" in client.get_schema("noria-null").data
        filtered = client.get_config("running", filter=(
            "subtree", '<snmp-agent xmlns="urn:noria:yang:noria-agent"/>')).data_xml
        assert "<snmp-agent" in filtered and "<null" not in filtered
        by_xpath = client.get_config("running", filter=(
            "xpath", ({"n": "urn:noria:yang:noria-null"}, "/n:null/n:item[n:name='a']"))).data_xml
        assert "<value>x</value>" in by_xpath and "<snmp-agent" not in by_xpath


def test_errors_reach_ncclient_whole(daemon):
    with connect(daemon, password=PASSWORD) as client:
        with pytest.raises(RPCError) as refused:
            client.edit_config(f'<config xmlns="{BASE}">{items(item("a", "<colour/>"))}</config>',
                               target="candidate")
        assert refused.value.tag == "unknown-element"
        assert refused.value.path.endswith("/item[name='a']/colour")
        assert client.get_config("candidate").ok, "the session goes on"


@pytest.mark.parametrize("terminal", ["-T", "-tt"])  # scrapli forces one
def test_nothing_but_ssh(daemon, keys, terminal):
    hello = (f'<hello xmlns="{BASE}"><capabilities><capability>urn:ietf:params:netconf:base:1.0'
             "</capability></capabilities></hello>]]>]]>")
    rpcs = (f'<rpc xmlns="{BASE}" message-id="1"><get-config><source><running/></source>'
            f'</get-config></rpc>]]>]]><rpc xmlns="{BASE}" message-id="2"><close-session/></rpc>'
            "]]>]]>")
    done = subprocess.run(
        ["ssh", "-i", keys["ed25519"][0], "-p", str(daemon.ssh_port), "-o",
         "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "BatchMode=yes",
         terminal, "-s", "admin@127.0.0.1", "netconf"],
        input=hello + rpcs, capture_output=True, text=True, timeout=120, check=False)
    assert done.stdout.count(END.decode()) == 3, done.stderr
    assert "<snmp-agent" in done.stdout and "<ok/>" in done.stdout


def test_a_terminal_is_granted_and_gives_no_shell(daemon):
    with paramiko.Transport(("127.0.0.1", daemon.ssh_port)) as transport:
        transport.connect(username="admin", password=PASSWORD)

        def channel():
            made = transport.open_session()
            made.get_pty()
            made.set_environment_variable("LANG", "C")
            made.resize_pty(100, 50)
            return made
        for request in (paramiko.Channel.invoke_shell, lambda made: made.exec_command("id"),
                        lambda made: made.invoke_subsystem("sftp")):
            made = channel()
            with pytest.raises(paramiko.SSHException):
                request(made)
        made = channel()
        made.invoke_subsystem("netconf")
        assert made.makefile().read(6) == b"<hello"


def test_a_new_user_may_log_in_at_once_and_a_deleted_one_no_more(daemon):
    user = (f'<netconf-server xmlns="{AGENT}"><user{{}}><name>late</name>'
            f"<password>{hash_of('late')}</password></user></netconf-server>")
    with daemon.session() as session:
        session.set(user.format(""))
        connect(daemon, username="late", password="late").close_session()
        session.set(user.format(' nc:operation="delete"'))
        with pytest.raises(AuthenticationError):
            connect(daemon, username="late", password="late")


def test_a_password_can_be_changed(daemon):
    with daemon.session() as session:
        session.set(f'<netconf-server xmlns="{AGENT}"><user><name>admin</name><password>'
                    f"{hash_of('another')}</password></user></netconf-server>")
    connect(daemon, password="another").close_session()
    with pytest.raises(AuthenticationError):
        connect(daemon, password=PASSWORD)


@own_daemon
def test_a_new_address_is_served_at_once_and_a_deleted_one_no_more(daemon):
    old = daemon.ssh_port
    from daemon import free_port
    new = free_port()
    with daemon.session() as session:
        session.set(f'<netconf-server xmlns="{AGENT}"><listen><name>test</name>'
                    f"<port>{new}</port></listen></netconf-server>")
        daemon.ssh_port = new
        connect(daemon, password=PASSWORD).close_session()
        daemon.ssh_port = old
        with pytest.raises(Exception):
            connect(daemon, password=PASSWORD)


@own_daemon
def test_the_host_key_stays(daemon):
    def fingerprint():
        scan = subprocess.run(["ssh-keyscan", "-p", str(daemon.ssh_port), "127.0.0.1"],
                              capture_output=True, text=True, timeout=120, check=False)
        return sorted(scan.stdout.splitlines())
    before = fingerprint()
    assert before
    keys = list(daemon.state.glob("ssh_host_*"))
    assert keys and all(os.stat(key).st_mode & 0o777 == 0o600 for key in keys)
    daemon.stop()
    daemon.start()
    assert fingerprint() == before


@own_daemon
def test_a_host_key_that_others_can_read_is_refused(daemon):
    daemon.stop()
    for key in daemon.state.glob("ssh_host_*"):
        key.chmod(0o644)
    ended = subprocess.run(daemon.command(), capture_output=True, text=True, timeout=120,
                           check=False)
    assert ended.returncode == 1
    assert "0600" in ended.stderr


CHANGES = "urn:ietf:params:xml:ns:yang:ietf-netconf-notifications"
CHANGE = f'<netconf-config-change xmlns="{CHANGES}"/>'


def test_ncclient_may_leave_namespaces_to_the_agent(daemon):
    with connect(daemon, password=PASSWORD) as client:
        assert client.get_schema("noria-null", format="yang").data.startswith("module noria-null")
        assert '<module name="noria-null"' in client.get_schema("noria-null", format="yin").data
        with pytest.raises(RPCError, match="yang and yin"):
            client.get_schema("noria-null", format="xsd")
        assert client.dispatch("emit-self-test").ok
        with pytest.raises(RPCError) as refused:
            client.dispatch("emit-nothing")
        assert refused.value.tag == "operation-not-supported"
        client.copy_config(f'<source><config>{items(item("a"))}</config></source>', "candidate")
        assert "<name>a</name>" in client.get_config("candidate").data_xml


@pytest.mark.parametrize("selection", [
    f'<filter xmlns="urn:ietf:params:xml:ns:netconf:notification:1.0">{CHANGE}</filter>',
    ("subtree", CHANGE), [CHANGE], ("xpath", ({"n": CHANGES}, "/n:netconf-config-change"))],
    ids=["text", "subtree", "list", "xpath"])
def test_notifications_by_ncclient(daemon, selection):
    with connect(daemon, password=PASSWORD) as client, \
            connect(daemon, password=PASSWORD) as other:
        client.create_subscription(filter=selection)
        other.dispatch("emit-self-test")  # which the filter keeps back
        other.edit_config(target="running", config=f'<config xmlns="{BASE}">'
                          f'{items(item("a"))}</config>')
        notification = client.take_notification(timeout=120)
        assert notification and "<username>admin</username>" in notification.notification_xml
        assert "<source-host>127.0.0.1</source-host>" in notification.notification_xml
        assert f"<session-id>{other.session_id}</session-id>" in notification.notification_xml
        assert client.get_config("running").data_xml
