"""Read the kernel's IPVS table, and make its changes fail."""

import contextlib
import subprocess

from daemon import SANITIZED
from netconf import wait_for

# A sanitizer needs more memory than a guest has for as many as a director serves.
SERVICES = 500 if SANITIZED else 2500

DIRECTOR = ('<directors xmlns="urn:noria:yang:noria-director"><director><name>main</name>'
            "</director></directors>")


def table(ipvs):
    """{(protocol, address:port): (scheduler and flags, {real server: (method, weight)})}"""
    services, current = {}, None
    for line in ipvs("-ln").splitlines()[3:]:
        words = line.split()
        if words[0] == "->":
            current[1][words[1]] = (words[2], int(words[3]))
        else:
            current = (" ".join(words[2:]), {})
            services[(words[0], words[1])] = current
    return services


@contextlib.contextmanager
def failing(daemon, call, error, number):
    """A system call of the agent's fails, the one of that number from now on."""
    report = daemon.folder / "strace"
    with open(report, "wb") as output:
        process = subprocess.Popen(
            ["strace", "-f", "-e", f"trace={call}", "-e",
             f"inject={call}:error={error}:when={number}", "-p", str(daemon.process.pid)],
            stderr=output)
    try:
        wait_for(lambda: "attached" in report.read_text(), "strace to be attached")
        yield
    finally:
        process.terminate()
        process.wait(30)
    assert "(INJECTED)" in report.read_text(), "the call has failed"


def weights(ipvs, service="192.0.2.1:80"):
    return {name: weight for name, (_, weight) in table(ipvs)[("TCP", service)][1].items()}
