"""The status page by HTTP: who may read it, what it says, and clients that behave badly."""

import contextlib
import http.client
import re
import resource
import shutil
import socket
import ssl
import subprocess
import time

import pytest

import restconf
from daemon import AGENT, free_port, make_certificate, nacm
from health import QUICK, Listener, check, checked
from kit.commands import commit
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.metrics import METRICS, settings
from kit.ssh import hash_of
from kit.status_pages import fixture_port  # noqa: F401 (a fixture)
from netconf import RpcError, real, server, servers, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)
from status_page import BEARER, EVIL, OLGA, TOKEN, Words, add_olga, basic, fetch, page


@own_daemon
def test_metrics_page_tells_what_is_down_and_why(session, port):
    up, down = Listener(), free_port()
    session.set(checked(QUICK + check("tcp"), real("127.0.0.1", up.port), real("127.0.0.1", down)))
    for words in ("Something is down", "1 of 2", f"127.0.0.1:{down} down", "Connection refused",
                  "real-server-down"):
        wait_for(lambda expected=words: expected in Words(page(port)).text, words)


@own_daemon
def test_metrics_page_lists_the_real_servers(session, port):
    up = Listener()
    session.set(checked(QUICK + check("tcp"), up.real("<weight>7</weight>")))
    wait_for(lambda: re.search(rf"127.0.0.1:{up.port} up .*weight 7 .*checked \d+ s ago",
                               Words(page(port)).text), "its row")
    assert '<details id="reals-web" open>' in page(port)
    session.set(servers(server("many", "".join(real(f"10.0.0.{n}", 80) for n in range(1, 61)),
                               "192.0.2.2", 80)))
    wait_for(lambda: "and 10 more, none of them faulty: noria servers many"
             in Words(page(port)).text, "the long list")
    assert '<details id="reals-web">' in page(port)


@pytest.mark.kernel
def test_metrics_page_counts_open_connections(daemon_factory):
    port, address = free_port(), ("127.0.80.1", 80)
    with socket.create_server(("127.0.0.1", 0)) as listener, daemon_factory().session() as session:
        session.set(settings(port, f"<token>{TOKEN}</token>")
                    + servers(server("web", real(*listener.getsockname()), *address)))
        with socket.create_connection(address, 10), socket.create_connection(address, 10):
            wait_for(lambda: "weight 1 2 open" in Words(page(port)).text, "both connections")
        session.set(servers(server("web", operation="delete")))


@own_daemon
def test_metrics_page_shows_text_as_text(session, port):
    escaped = EVIL.replace("&", "&amp;").replace("<", "&lt;")
    session.set(servers(server("web", f"<description>{escaped}</description>", "192.0.2.1", 80)))
    words = Words(page(port))
    assert EVIL in words.text
    assert words.elements.count("script") == 1  # its own


@own_daemon
def test_metrics_page_tells_which_resource_is_beyond_a_threshold(session, port):
    session.set(f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling>'
                "<threshold><name>link</name><metric>node-interface-up</metric><under>2</under>"
                "<resource>lo</resource></threshold></metrics>")
    wait_for(lambda: "link lo threshold-crossed" in Words(page(port)).text, "the interface")


@own_daemon
def test_metrics_page_wants_a_login(session, daemon, port):
    session.set(f'<netconf-server xmlns="{AGENT}"><user><name>eve</name><password>'
                f"{hash_of('secret')}</password></user></netconf-server>")
    status, headers, _ = fetch(port)
    assert status == 401 and headers["WWW-Authenticate"].startswith("Basic ")
    for wrong in (basic("eve", "wrong"), basic("root", "secret"), {"Authorization": "Basic ?"},
                  {"Authorization": "Bearer wrong"}, basic("eve", "x" * 4000)):
        assert fetch(port, **wrong)[0] == 401
    assert "login of user eve from 127.0.0.1 by HTTP failed" in daemon.log()
    assert fetch(port, **basic("eve", "secret"))[0] == 200
    assert fetch(port, **basic("anybody", TOKEN))[0] == 200
    session.set(f'<netconf-server xmlns="{AGENT}"><user><name>eve</name><password>'
                f"{hash_of('other')}</password></user></netconf-server>")
    assert fetch(port, **basic("eve", "secret"))[0] == 401


@own_daemon
def test_metrics_page_leaves_out_what_a_user_may_not_read(session, port):
    rules = ("<rule-list><name>eve</name><group>guests</group><rule><name>no-servers</name>"
             "<module-name>noria-virtual-server</module-name><access-operations>read"
             "</access-operations><action>deny</action></rule><rule><name>no-metrics</name>"
             "<module-name>noria-metrics</module-name><access-operations>read</access-operations>"
             "<action>deny</action></rule></rule-list>")
    group = "<group><name>guests</name><user-name>eve</user-name></group>"
    session.set(f'<netconf-server xmlns="{AGENT}"><user><name>eve</name><password>'
                f"{hash_of('secret')}</password></user></netconf-server>" + nacm(group, rules)
                + servers(server("backstage", "", "192.0.2.1", 80)))
    assert "backstage" in page(port)
    seen = page(port, **basic("eve", "secret"))
    assert "backstage" not in seen and "Memory" not in seen and "noriad" in seen
    assert fetch(port, "/metrics", **basic("eve", "secret"))[0] == 403


def test_metrics_page_by_tls(session, certificates):
    port = free_port()
    tls = "<tls><certificate>{0}/certificate</certificate><key>{0}/{1}</key></tls>"
    with pytest.raises(RpcError, match="/missing does not exist"):
        session.set(settings(port, tls.format(certificates, "missing")))
    with pytest.raises(RpcError, match="does not fit"):
        session.set(settings(port, tls.format(certificates, "certificate")))
    session.set(settings(port, f"<token>{TOKEN}</token>" + tls.format(certificates, "key")))
    context = ssl.create_default_context(cafile=certificates / "certificate")
    context.check_hostname = False
    assert fetch(port, context=context, **BEARER)[0] == 200
    with socket.create_connection(("127.0.0.1", port)) as plain:
        plain.sendall(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")
        assert not plain.recv(100).startswith(b"HTTP/1.1 200")


def test_both_http_servers_refuse_tls_below_1_2(session, certificates):
    def shakes_hands(port, version):
        return not subprocess.run(
            ["openssl", "s_client", "-connect", f"127.0.0.1:{port}", f"-{version}", "-cipher",
             "DEFAULT@SECLEVEL=0"], input=b"", capture_output=True, timeout=60,
            check=False).returncode

    ports = free_port(), free_port()
    tls = (f"<tls><certificate>{certificates}/certificate</certificate>"
           f"<key>{certificates}/key</key></tls>")
    session.set(settings(ports[0], tls) + restconf.settings(
        f"<enabled>true</enabled><address>127.0.0.1</address><port>{ports[1]}</port>{tls}"))
    for port in ports:
        assert [version for version in ("tls1", "tls1_1", "tls1_2", "tls1_3")
                if shakes_hands(port, version)] == ["tls1_2", "tls1_3"]


def test_metrics_page_takes_a_renewed_certificate(session, certificates, tmp_path):
    """Whoever is connected meanwhile stays so."""
    port = free_port()
    for name in ("certificate", "key"):
        shutil.copy(certificates / name, tmp_path)
    session.set(settings(port, f"<token>{TOKEN}</token><tls><certificate>{tmp_path}/certificate"
                         f"</certificate><key>{tmp_path}/key</key></tls>"))
    context = ssl.create_default_context(cafile=certificates / "certificate")
    context.check_hostname = False
    connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=60)
    with contextlib.closing(connection):
        connection.connect()
        connection.send(b"GET /changes HTTP/1.1\r\nHost: x\r\n")
        before = ssl.get_server_certificate(("127.0.0.1", port))
        make_certificate(tmp_path)
        after = (tmp_path / "certificate").read_text()

        def is_renewed():
            connection.send(b"X-Still-Here: yes\r\n")
            return ssl.get_server_certificate(("127.0.0.1", port)) == after

        wait_for(is_renewed, "the new one", pause=0.5)
        assert before != after
        connection.send(f"Authorization: Bearer {TOKEN}\r\n\r\n".encode())
        assert connection.sock.recv(100).startswith(b"HTTP/1.1 200")


def test_metrics_page_is_compressed_where_that_pays(port):
    _, headers, text = fetch(port, **BEARER, **{"Accept-Encoding": "gzip"})
    assert headers["Content-Encoding"] == "gzip"
    assert len(text) < len(page(port)) / 2
    assert fetch(port, "/nothing", **{"Accept-Encoding": "gzip"})[1]["Content-Encoding"] is None


def test_metrics_page_tells_of_changes_to_a_valid_login_alone(session, port):
    before = fetch(port, "/changes", **BEARER)[2]
    session.set(servers(server("web", "", "192.0.2.1", 80)))
    assert int(fetch(port, "/changes", **BEARER)[2]) > int(before)
    assert fetch(port, "/changes")[0] == 401
    status, headers, _ = fetch(port, "/changes", **basic("wall", "a-former-token"))
    assert status == 403 and not headers["WWW-Authenticate"], "a browser would open a dialogue"


@pytest.mark.parametrize("path", ["/../../etc/passwd", "/..%2f..%2fetc/passwd", "//",
                                  "/metrics/", "/changes/../", "/events"])
def test_metrics_page_serves_no_files(port, path):
    assert fetch(port, path, **BEARER)[0] == 404


def test_metrics_page_takes_no_bodies(port):
    with socket.create_connection(("127.0.0.1", port)) as client:
        client.sendall(b"GET / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000000\r\n\r\n"
                       + b"x" * 1000)
        assert client.recv(100).startswith(b"HTTP/1.1 413 ")
    assert fetch(port, **BEARER)[0] == 200


@own_daemon
def test_metrics_page_is_there_beside_a_thousand_slow_clients(session, port):
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 4096), hard))
    requests = [b"", b"GET / HT", b"GET / HTTP/1.1\r\nHost: x\r\nAuthorization: Basic eDp5\r\n\r\n",
                b"GET /changes HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer correct-horse\r\n\r\n"]
    try:
        with contextlib.ExitStack() as stack:
            for request in requests * 250:
                client = stack.enter_context(socket.create_connection(
                    ("127.0.0.1", port), source_address=("127.0.0.2", 0)))
                client.sendall(request)
            begun = time.monotonic()
            assert fetch(port, **BEARER)[0] == 200
            assert fetch(port, "/metrics", **BEARER)[0] == 200
            assert time.monotonic() - begun < 10
            session.set(f'<metrics xmlns="{METRICS}"><openmetrics><enabled>false</enabled>'
                        "</openmetrics></metrics>")  # it ends while they are there
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_metrics_page_takes_passwords_from_elsewhere_by_tls_alone(daemon_factory, netns,
                                                                  certificates):
    """The other side of a pair of interfaces is no loopback."""
    def ask(context=None, **headers):
        return fetch(9830, context=context, host="10.77.0.2", **headers)[::2]

    name = netns(f"page{free_port()}")
    daemon = daemon_factory(null="all", prefix=["ip", "netns", "exec", name])
    subprocess.run(["ip", "link", "add", "there", "type", "veth", "peer", "name", "here", "netns",
                    name], check=True)
    try:
        for command in (["addr", "add", "10.77.0.1/24", "dev", "there"],
                        ["link", "set", "there", "up"],
                        ["-n", name, "addr", "add", "10.77.0.2/24", "dev", "here"],
                        ["-n", name, "link", "set", "here", "up"]):
            subprocess.run(["ip", *command], check=True)
        commit(daemon, f"set metrics openmetrics enabled true address 0.0.0.0 token {TOKEN}",
               *add_olga())
        assert ask(**OLGA) == (403, b"From other nodes, passwords are taken over TLS alone: "
                               b"configure /metrics/openmetrics/tls, or give the token as the "
                               b"password.\n")
        assert ask(path="/changes", **OLGA)[0] == 403
        assert ask(**basic("anybody", TOKEN))[0] == 200
        commit(daemon, f"set metrics openmetrics tls certificate {certificates}/certificate "
                       f"key {certificates}/key")
        tls = ssl.create_default_context(cafile=certificates / "certificate")
        tls.check_hostname = False
        for login, page_status, changes_status in ((OLGA, 200, 200), (BEARER, 200, 200),
                                                   (basic("olga", "wrong"), 401, 403)):
            assert ask(tls, **login)[0] == page_status
            assert ask(tls, path="/changes", **login)[0] == changes_status
        assert "user olga logged in from 10.77.0.1" in daemon.log()
    finally:
        subprocess.run(["ip", "link", "delete", "there"], check=True)
