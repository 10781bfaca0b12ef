"""Health checks that steer a real kernel: requests through the virtual address."""

import signal
import subprocess
import time

import pytest

import real_servers
from health import check, health, wait_state
from kit.daemons import fixture_ipvs_daemon  # noqa: F401 (a fixture)
from kit.health_checks import HTTP, weights
from kit.hosts import entered
from kit.traffic import Traffic, fetch
from netconf import real, server, servers, stays, wait_for
from webs import provide_webs

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

INTERVAL, TIMEOUT = 0.2, 3
TIMES = (f"<delay-loop>{INTERVAL}</delay-loop><timeout>{TIMEOUT}</timeout><retry>0</retry>"
         "<warmup>0</warmup>")
MARGIN = 10  # the guest shares its processor with others; tools/bench says how soon it is


@pytest.fixture(name="all_webs", scope="module")
def fixture_all_webs():
    yield from provide_webs()


@pytest.fixture(name="webs")
def fixture_webs(all_webs):
    for web in all_webs:
        if not web.process:
            web.start()
    return all_webs


def until(wanted, seconds):
    """Wait until the kernel's table is as wanted; it must be so in time."""
    begin = time.monotonic()
    wait_for(lambda: weights() == wanted, f"{wanted}, not {weights()}", 2 * seconds,
             pause=0.02)
    taken = time.monotonic() - begin
    assert taken <= seconds, f"it took {taken:.3f} s"


def web_server(content, weight=1, name="web"):
    return server(name, "<scheduler>rr</scheduler>" + health(content) + "".join(
        real(f"198.51.100.1{n}", 80, f"<weight>{weight}</weight>") for n in (1, 2)),
        "192.0.2.80", 80)


def web_servers(content, weight=1):
    return servers(web_server(content, weight))


BOTH = {"198.51.100.11": 1, "198.51.100.12": 1}
SECOND = {"198.51.100.12": 1}


def serve_from_both(session, webs):
    """Two new servers both serve at first. Then the one with the earlier result serves alone."""
    session.set(web_servers(TIMES + HTTP))
    for web in webs:
        wait_state(session, web, "up")
    until(BOTH, MARGIN)


ONCE = "<delay-loop>600</delay-loop><timeout>20</timeout><retry>0</retry><warmup>0</warmup>"


@pytest.mark.parametrize("alpha", ["false", "true"])
def test_another_name_changes_nothing_in_the_kernel(webs, daemon, session, ipvs, alpha):
    """Not for a moment: what is down is not added to be removed again, or the other way round."""
    webs[0].end()
    settings = f"{ONCE}<alpha>{alpha}</alpha>{HTTP}"
    session.set(web_servers(settings))
    wait_for(lambda: weights() == SECOND, "the first checks")
    before = wait_for(lambda: daemon.log().count("steering: "), "the log of the first checks")
    session.set(servers(server("web", operation="delete") + web_server(settings, name="shop")))
    assert weights() == SECOND
    stays(lambda: weights() == SECOND, "the same table", 0.5)
    assert daemon.log().count("steering: ") == before, daemon.log()
    assert session.get("virtual-servers/virtual-server/name") == ["shop"]


def test_who_waits_for_a_first_check_is_never_in_the_kernel(webs, daemon, session, ipvs):
    session.set(web_servers(ONCE.replace("<warmup>0", "<warmup>600") + "<alpha>true</alpha>" + HTTP))
    assert weights() == {}
    assert "steering: " not in daemon.log()


@pytest.mark.smoke
def test_requests_go_around_what_fails(webs, session, ipvs):
    serve_from_both(session, webs)
    with Traffic() as traffic:
        traffic.more(10)
        for fault, cure, limit in (
                (webs[0].end, webs[0].start, INTERVAL + MARGIN),
                (lambda: webs[0].process.send_signal(signal.SIGSTOP),
                 lambda: webs[0].process.send_signal(signal.SIGCONT),
                 INTERVAL + TIMEOUT + MARGIN)):
            fault()
            until(SECOND, limit)
            traffic.more(3)  # what was under way
            start = len(traffic.replies)
            traffic.more(20)
            assert set(traffic.replies[start:]) == {"web2"}
            cure()
            until(BOTH, MARGIN)
            traffic.more(2)
            start = len(traffic.replies)
            traffic.more(10)
            assert set(traffic.replies[start:]) == {"web1", "web2"}


def test_a_sorry_page_stays_until_a_check_has_passed(webs, daemon, ipvs):
    """The second web server has the page; nobody answers for any real server."""
    webs[0].end()
    first, nobody = "198.51.100.11", "198.51.100.19"

    def whole(name, more=""):
        return server(name, "<scheduler>rr</scheduler><sorry-server><address>198.51.100.12</address><port>80</port>"
                      "</sorry-server>" + health(TIMES.replace("<warmup>0", "<warmup>2") + HTTP)
                      + real(first, 80) + more, "192.0.2.80", 80)

    with daemon.session() as session, Traffic() as traffic:
        session.set(servers(whole("web")))
        wait_for(lambda: traffic.replies[-1:] == ["web2"], "the page")
        begin = len(traffic.replies)
        for step in (server("web", real(nobody, 80)),
                     server("web", real(first, 80, "<enabled>false</enabled>")),
                     server("web", real(first, 80, "<enabled>true</enabled>")),
                     server("web", real(nobody, 80, operation="delete") + real("198.51.100.18", 80)),
                     server("web", operation="delete") + whole("shop", real("198.51.100.17", 80))):
            session.set(servers(step))
            traffic.more(5)
        session.set(servers(server("shop", real("198.51.100.16", 80))))
        daemon.stop()
        daemon.start()
        traffic.more(5)
        assert set(traffic.replies[begin:]) == {"web2"}
        webs[0].start()
        wait_for(lambda: traffic.replies[-1:] == ["web1"], "the real server")


def test_inhibit_keeps_connections(webs, session, ipvs):
    session.set(web_servers(TIMES + HTTP + "<on-failure>inhibit</on-failure>"))
    until(BOTH, MARGIN)
    webs[0].end()
    until({"198.51.100.11": 0, "198.51.100.12": 1}, INTERVAL + MARGIN)
    assert session.get("virtual-servers/virtual-server/real-server/oper-status") == [
        "drained", "active"]


def test_slow_start(webs, session, ipvs):
    webs[0].end()
    session.set(web_servers(TIMES + HTTP + "<slow-start>8</slow-start>", 100).replace(
        ">rr<", ">wrr<"))
    until({"198.51.100.12": 100}, MARGIN)
    webs[0].start()
    seen = []

    def grown():
        now = weights()
        if "198.51.100.11" in now:
            seen.append(now["198.51.100.11"] / now["198.51.100.12"])
        return list(now.values()) == [100, 100]
    wait_for(grown, "the whole weight")
    assert len(set(seen)) >= 4 and min(seen) < 0.25


def test_a_clock_that_jumps_changes_nothing(move_clock, webs, session, ipvs):
    serve_from_both(session, webs)
    for jump in (366 * 86400, -366 * 86400, 3600, -7200):
        move_clock(jump)
        stays(lambda: weights() == BOTH, "no verdict changes", 5 * INTERVAL)
        webs[0].end()
        until(SECOND, INTERVAL + MARGIN)
        webs[0].start()
        until(BOTH, MARGIN)


def test_a_restart_keeps_verdicts(webs, daemon, ipvs):
    webs[0].end()
    with daemon.session() as session:
        session.set(web_servers(TIMES + HTTP))
        until(SECOND, MARGIN)
        session.set(servers(server("web", health("<warmup>60</warmup>"))))
    daemon.stop()
    daemon.start()
    until(SECOND, MARGIN)
    with daemon.session() as session:
        session.set(servers(server("web", health("", operation="delete"))))
    until(BOTH, MARGIN)


def test_weights_follow_a_file_processes_and_a_command(webs, session, ipvs, tmp_path):
    file, script = tmp_path / "weight", tmp_path / "script"
    script.write_text("#!/bin/sh\nexit 22\n")
    script.chmod(0o755)
    followed = check("file", f"<file><path>{file}</path><weight>-2</weight></file>")
    counted = check("process", "<process><command>sleep</command><parameter>61.25</parameter>"
                    "<weight>-5</weight></process>")

    def both(weight):
        return dict.fromkeys(BOTH, weight)
    session.set(web_servers(TIMES + followed + counted, 100))
    until(both(95), MARGIN)
    process = subprocess.Popen(["sleep", "61.25"])
    until(both(100), MARGIN)
    file.write_text("30\n")
    until(both(40), MARGIN)
    file.write_text("1000\n")
    until(both(0), MARGIN)
    file.unlink()
    until(both(100), MARGIN)
    process.kill()
    process.wait()
    until(both(95), MARGIN)
    session.set(web_servers(TIMES + check("command", f"<command><path>{script}</path>"
                                          "<dynamic>true</dynamic></command>",
                                          "<timeout>10</timeout>"), 100))
    until(both(15), MARGIN)


NGINX = """
daemon off; pid {folder}/pid; error_log {folder}/log; user root;
events {{ }}
http {{
  access_log off; client_body_temp_path {folder}; proxy_temp_path {folder};
  fastcgi_temp_path {folder}; uwsgi_temp_path {folder}; scgi_temp_path {folder};
  server {{ listen 198.51.100.11:80; location / {{ return 200 "web1"; }} }}
  server {{
    listen 198.51.100.11:443 ssl;
    ssl_certificate {certificate}.pem; ssl_certificate_key {certificate}.key;
    root {folder};
    location / {{ {answer} }}
  }}
}}
"""


class Nginx:
    """A web server in the first namespace, whose answers to checks may be spoilt."""

    def __init__(self, folder):
        self.folder = folder
        tls = real_servers.make_certificates(folder / "tls")
        self.good, self.authority = tls / "server", tls / "ca.pem"
        self.bad = real_servers.make_certificates(folder / "other") / "server"
        (folder / "page").write_text("well" + "." * 100000)
        self.configure()
        self.process = subprocess.Popen(["ip", "netns", "exec", "web1", "nginx", "-p", folder,
                                         "-c", folder / "config"])

    def configure(self, certificate=None, answer=""):
        (self.folder / "config").write_text(NGINX.format(
            folder=self.folder, certificate=certificate or self.good, answer=answer))

    def spoil(self, **what):
        self.configure(**what)
        self.process.send_signal(signal.SIGHUP)

    def end(self):
        self.process.terminate()
        self.process.wait(10)


@pytest.fixture(name="nginx")
def fixture_nginx(webs, tmp_path):
    webs[0].end()
    server = Nginx(tmp_path)
    yield server
    server.end()


def test_wrong_and_slow_answers_and_bad_certificates(nginx, webs, session, ipvs):
    page = check("page", "<https><verify>true</verify><server-name>mail.example</server-name>"
                 f"<ca-file>{nginx.authority}</ca-file><low-speed-limit>20000</low-speed-limit>"
                 "<max-body>1000000</max-body><url><path>/page</path><regex>^well</regex></url>"
                 "</https>", "<connect-port>443</connect-port><timeout>5</timeout>")
    session.set(servers(server("web", "<scheduler>rr</scheduler>" + health(TIMES)
                               + real("198.51.100.11", 80, health(page))
                               + real("198.51.100.12", 80), "192.0.2.80", 80)))
    until(BOTH, MARGIN)
    for spoilt in ({"answer": 'return 200 "ill";'}, {"answer": "return 503;"},
                   {"answer": "limit_rate 5000;"}, {"certificate": nginx.bad}):
        nginx.spoil(**spoilt)
        until(SECOND, 5 + MARGIN)
        with entered("client"):
            assert {fetch("http://192.0.2.80/") for _ in range(10)} == {"web2"}
        nginx.spoil()
        until(BOTH, 5 + MARGIN)
