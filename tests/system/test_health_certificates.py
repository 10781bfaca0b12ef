"""The end of a server's certificate, and the files of a check that only root may read."""

import datetime
import os
import signal

from daemon import free_port
from health import QUICK, Listener, check, checked, request_head, status, wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.health_checks import DAY, WARNING, fixture_site  # noqa: F401 (a fixture)
from kit.metrics import scrape, settings
from netconf import wait_for
from processes import children
from real_servers import renew_certificate, run
from verdict import Verdict


def renew(session, site, begin, end):
    """Give the site a new certificate, and wait until the state has its end."""
    def stated():
        text = status(session)[f"127.0.0.1:{site.port}"]["checks"]["it"].get("certificate-expiry")
        return text and datetime.datetime.fromisoformat(text).timestamp()
    end = renew_certificate(site.tls, begin, end)
    site.load()
    wait_for(lambda: stated() == end, "the new date")
    return end


def test_the_end_of_a_certificate_is_foreseen(daemon, session, site):
    port = free_port()
    session.set(site.checked())
    for begin, end, warns in ((-77, 13, True), (-75, 15, False), (-11, 1, True), (-9, 3, False),
                              (-77, 12, True)):
        date = renew(session, site, begin * DAY, end * DAY)
        wait_for(lambda warns=warns: bool(Verdict(session).find(WARNING)) == warns, (begin, end))
    assert Verdict(session).status == "warning"
    assert "is down" not in Verdict(session).summary
    wait_state(session, site, "up")
    session.set(settings(port))
    wait_for(lambda: [value for name, value in scrape(port).items() if name.startswith(
        "noria_real_server_certificate_expiry_seconds")] == [date], "the metric")

    daemon.stop()
    site.answer = "hang"
    with daemon.start().session() as later:
        assert Verdict(later).find(WARNING), "nothing says that it was renewed"
        later.set(checked(check("it", "<https><verify>false</verify></https>"), site.real()))
        wait_for(lambda: not Verdict(later).find(WARNING), "the end of the warning")


def test_a_check_in_the_agent_follows_its_password_file(session, tmp_path):
    heads, password = [], tmp_path / "password"
    listener = Listener(lambda connection: heads.append(request_head(connection) or b""))
    password.write_text("newer\n")
    kind = f"<http><username>a</username><password-file>{password}</password-file></http>"
    session.set(checked(QUICK + check("it", kind, "<firewall-mark>1</firewall-mark>"),
                        listener.real()))
    wait_for(lambda: heads, "a request")
    password.write_text("new\n")
    wait_for(lambda: b"Basic YTpuZXc=\r\n" in heads[-1], "the new password")


def test_a_check_with_private_files_runs_in_the_sandbox(daemon, session, site):
    tls = site.tls
    tls.chmod(0o700)
    (tls / "password").write_bytes(b"<\xff \nmore")
    others = (tls / "client.pem").read_text() * 80  # more than one message holds
    (tls / "ca.pem").write_text(others + (tls / "ca.pem").read_text())
    run("openssl", "pkey", "-in", "client.key", "-aes128", "-passout", "pass:sesame", "-out",
        "locked.key", cwd=tls)
    session.set(site.checked(
        f"<username>a</username><password-file>{tls}/password</password-file>"
        f"<certificate-file>{tls}/client.pem</certificate-file>"
        f"<key-file>{tls}/locked.key</key-file><key-password>sesame</key-password>"))
    wait_state(session, site, "up")
    [process] = children(daemon.process.pid, "noria-checks")
    os.kill(process, signal.SIGKILL)
    count = len(site.visits)
    wait_for(lambda: len(site.visits) > count + 3, "checks by the next process")
    for head, certificate, resumed in list(site.visits):
        assert b"Authorization: Basic YTo8/yA=\r\n" in head and certificate and not resumed
    assert len(wait_state(session, site, "up")["changes"]) == 1
    (tls / "password").write_text("new")
    wait_for(lambda: b"Basic YTpuZXc=\r\n" in site.visits[-1][0], "the new password")
    (tls / "server.key").rename(tls / "locked.key")
    wait_for(lambda: "locked.key: the private key is another" in wait_state(session, site, "up")[
        "checks"]["it"].get("last-error", ""), "the fault of the key")
    wait_for(lambda: Verdict(session).find("check-degraded"), "the alarm")
    assert len(wait_state(session, site, "up")["changes"]) == 1
