"""Each certificate whose expiry would fail a check gets the warning."""

import ssl
import time

import pytest

import real_servers
from health import status, wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.health_checks import DAY, WARNING, fixture_site  # noqa: F401 (a fixture)
from kit.health_clients import ROWS, VERIFY, CheckAndClient
from netconf import wait_for
from real_servers import AUTHORITY, run
from verdict import Verdict

OWN = "<certificate-file>{tls}/client.pem</certificate-file><key-file>{tls}/client.key</key-file>"


def issue(tls, name, end, issuer="ca", begin=-90):
    """Write NAME.pem, which lives between these days from now. Returns its text and its end."""
    first, last = (time.gmtime(time.time() + days * DAY) for days in (begin, end))
    extension = ("subjectAltName=IP:127.0.0.1" if name in ("server", "client")
                 else "basicConstraints=CA:true")
    signer = ["-selfsign"] if name == issuer else ["-cert", f"{issuer}.pem"]
    (tls / "authority").write_text(AUTHORITY)
    (tls / "issued").touch()
    if not (tls / f"{name}.key").exists():
        run("openssl", "ecparam", "-genkey", "-name", "prime256v1", "-out", tls / f"{name}.key")
    run("openssl", "req", "-new", "-key", f"{name}.key", "-addext", extension, "-out", "request",
        "-subj", "/CN=authority" if name == "ca" else f"/CN={name}", cwd=tls)
    run("openssl", "ca", "-batch", "-config", "authority", "-rand_serial", "-notext", *signer,
        "-keyfile", f"{issuer}.key", "-startdate", time.strftime("%Y%m%d%H%M%SZ", first),
        "-enddate", time.strftime("%Y%m%d%H%M%SZ", last), "-in", "request", "-out", "new", cwd=tls)
    return (tls / "new").rename(tls / f"{name}.pem").read_text(), time.strftime("%FT%T", last)


def result(session, server):
    return status(session)[f"127.0.0.1:{server.port}"]["checks"]["it"]


def wait_for_warning(session, date, words):
    wait_for(lambda: (found := Verdict(session).find(WARNING)) and date in found.text, date)
    assert words in Verdict(session).find(WARNING).text


def test_a_root_counts_unless_it_is_unused_or_replaced(session, site):
    tls = site.tls
    unused, _ = issue(tls, "unused", 2, "unused")
    too_late, _ = issue(tls, "ca", 300, begin=20)
    new, _ = issue(tls, "ca", 200)
    old, root_end = issue(tls, "ca", 10)
    _, server_end = issue(tls, "server", 1, begin=-1)  # too short a life for a warning yet
    (tls / "ca.pem").write_text(unused + old + too_late)
    site.load()
    session.set(site.checked())
    wait_for_warning(session, root_end, "A CA of the certificate that the check it sees")
    (tls / "ca.pem").write_text(unused + old + new)
    wait_for(lambda: not Verdict(session).find(WARNING), "the end of the warning")
    assert server_end in result(session, site)["certificate-expiry"]
    assert len(wait_state(session, site, "up")["changes"]) == 1


@pytest.mark.parametrize("name, words", [("server", "sees"), ("client", "certificate-file")])
def test_an_intermediate_counts_unless_it_is_unused_or_replaced(session, site, name, words):
    tls = site.tls
    unused, _ = issue(tls, "unused", -1)
    new, _ = issue(tls, "middle", 200)
    old, end = issue(tls, "middle", 10)
    leaf, _ = issue(tls, name, 100, "middle")
    (tls / f"{name}.pem").write_text(leaf + old + unused)
    site.load()
    session.set(site.checked(OWN.format(tls=tls)))
    wait_for_warning(session, end, words)
    (tls / f"{name}.pem").write_text(leaf + old + new)
    site.load()
    wait_for(lambda: not Verdict(session).find(WARNING), "the end of the warning")
    assert len(wait_state(session, site, "up")["changes"]) == 1


def test_a_server_that_asks_for_no_certificate_is_still_checked(session, site):
    _, end = issue(site.tls, "client", -1)
    site.context.verify_mode = ssl.CERT_NONE
    session.set(site.checked(OWN.format(tls=site.tls)))
    wait_state(session, site, "up")
    wait_for_warning(session, end, "certificate-file")
    site.answer = lambda connection: site.context.wrap_socket(connection, server_side=True).close()
    wait_state(session, site, "down")


@pytest.mark.parametrize("kind", [each for each in ROWS if each != "dns"])
def test_the_root_and_the_own_certificate_of_each_type(session, kind):
    with real_servers.running(getattr(real_servers, ROWS[kind][0])) as server:
        pair = CheckAndClient(session, kind, server)
        if kind in ("mysql", "postgresql"):  # make them verify a client's certificate
            option = "--ssl-ca" if kind == "mysql" else "--ssl_ca_file"
            server.command.append(f"{option}={server.tls}/ca.pem")
            pair.restart()
        _, end = issue(server.tls, "ca", 10)
        pair.set_check(pair.settings)
        wait_for_warning(session, end, "A CA of")
        _, end = issue(server.tls, "client", 5)
        pair.set_check(pair.settings.replace(VERIFY, "<verify>false</verify>") + OWN)
        wait_for_warning(session, end, "The certificate that the check it has in its")
        if kind in ("https", "mysql", "postgresql"):
            issue(server.tls, "client", -1)
            wait_for(lambda: Verdict(session).find("check-degraded"), "the alarm")
            pair.wait_for_runs(2)
            assert "client.pem: the certificate has expired" in pair.result()["last-error"]
        issue(server.tls, "client", 100)
        wait_for(lambda: not Verdict(session).find(WARNING), "the end of the warning")
        assert len(wait_state(session, pair, "up")["changes"]) == 1
