"""Verified HTTPS checks with the system's authorities, every 2 s.

    health_tls.py lab [COUNT]    The processor time of a check, over keepalived's SSL_GET.
    health_tls.py alone [COUNT]  500 servers on one core: no result may be late. The ratio is that
                                 core's load. In the lab, the web server would share the core.

The agent sees a copy of the system's authorities that also has the servers' one. keepalived gets
the same file, but passes a server whatever its certificate.

keepalived ignores openssl.cnf, so the agent sees an empty one. Otherwise the handshakes may
differ: a preference for P-384 over X25519 more than doubles a check's time with OpenSSL 3.0.
"""

import pathlib
import re
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from health import HEALTH, check, checked, status  # noqa: E402
from health_checks import Figures, address, measure, run_keepalived, web_server  # noqa: E402
from netconf import Session, real, wait_for  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread  # noqa: E402
from real_servers import make_certificates, renew_certificate, run  # noqa: E402
from scale import meets, scaled  # noqa: E402

AUTHORITIES = pathlib.Path("/etc/ssl/certs/ca-certificates.crt")
OPENSSL_CONFIG = "/usr/lib/ssl/openssl.cnf"
PORT, INTERVAL = 8443, 2
COMPARED = 100  # servers
SITE = """server {{
    listen 0.0.0.0:{port} ssl backlog=4096; ssl_protocols TLSv1.3;
    ssl_certificate {tls}/server.pem; ssl_certificate_key {tls}/server.key;
    location / {{ return 200 "fine"; }}
}}"""
CHECK = "<https><virtual-host>mail.example</virtual-host><verify>true</verify></https>"
SSL_GET = (f"SSL_GET {{\n url {{\n path /\n status_code 200-299\n }}\n enable_sni\n"
           f" virtualhost mail.example\n connect_timeout {INTERVAL}\n }}\n")


def count_misses(session: Session) -> int:
    """The runs that have failed, timed out, or given no result."""
    reply = session.data("get", f'<filter><health-engine xmlns="{HEALTH}"/></filter>')
    return sum(map(int, re.findall("<(?:failures|unable)>([0-9]+)<", reply)))


def measure_agent(bundle: pathlib.Path, count: int) -> Figures:
    """A result that is later than the interval fails its check, and so the benchmark."""
    prefix = ["taskset", "-c", "0", "unshare", "-m", "sh", "-ec",
              f"mount -n --bind {bundle} {AUTHORITIES}; "
              f'mount -n --bind /dev/null {OPENSSL_CONFIG}; exec "$@"', "sh"]
    times = f"<delay-loop>{INTERVAL}</delay-loop><timeout>{INTERVAL}</timeout>"
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all", prefix=prefix).start()
        with daemon.session() as session:
            session.set(checked(times + check("page", CHECK),
                                *(real(address(number), PORT) for number in range(count))))
            wait_for(lambda: all(one["state"] == "up" for key, one in status(session).items()
                                 if key), "the first results", pause=INTERVAL)
            early = count_misses(session)
            figures = measure("noriad", daemon.process.pid)
            late = count_misses(session) - early
        daemon.stop()
    print(f"health: {late} late results; {early} before each server had passed", flush=True)
    assert meets(not late and figures.rate > 0.9 * count / INTERVAL), "each check is on time"
    return figures


def measure_keepalived(bundle: pathlib.Path, count: int) -> Figures:
    """The same servers by SSL_GET."""
    reals = "".join(f" real_server {address(number)} {PORT} {{\n {SSL_GET} }}\n"
                    for number in range(count))
    return run_keepalived(
        measure, f"SSL {{\n ca {bundle}\n}}\nvirtual_server 192.0.2.1 {PORT} {{\n"
        f" delay_loop {INTERVAL}\n lb_algo wlc\n lb_kind NAT\n protocol TCP\n{reals}}}\n", count)


def compare_costs(bundle: pathlib.Path, count: int) -> None:
    """Print the ratio of the processor times."""
    ours, theirs = in_turn({"noriad": lambda: measure_agent(bundle, count).cpu,
                            "keepalived": lambda: measure_keepalived(bundle, count).cpu}).values()
    print(f"health: a check of noriad: {spread(ours)}; of keepalived: {spread(theirs)}")
    conclude("health: processor time over keepalived's", Ratio(ours, theirs), 1.5)


def main(place: str, count: int = scaled(500, 10)) -> None:
    """Run the benchmark."""
    with tempfile.TemporaryDirectory() as folder:
        tls = make_certificates(pathlib.Path(folder) / "tls")
        # With RSA, nginx would need as much processor time as the checks.
        run("openssl", "ecparam", "-genkey", "-name", "prime256v1", "-out", tls / "server.key")
        renew_certificate(tls, 0, 29 * 86400)  # it ends before its root, as is usual
        bundle = tls / "bundle"
        bundle.write_bytes(AUTHORITIES.read_bytes() + (tls / "ca.pem").read_bytes())
        with web_server(SITE.format(port=PORT, tls=tls)):
            if place == "alone":
                print(f"health: {count} servers on one core:")
                figures = measure_agent(bundle, count)
                print(f"ratio {figures.cpu * figures.rate:.3f}")
            else:
                compare_costs(bundle, min(count, COMPARED))


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
