"""Walk the VRRP tables of Noria and of a plain keepalived."""

import contextlib
import re
import socket
import subprocess

from daemon import free_port
from netconf import wait_for

KEEPALIVED_MIB = ".1.3.6.1.4.1.9586.100.5.2"
NORIA_VRRP = ".1.3.6.1.4.1.32473.1.1.4"
INSTANCE = f"{KEEPALIVED_MIB}.3.1"


def inside(name, *command, **options):
    return subprocess.run(["ip", "netns", "exec", name, *command], capture_output=True, text=True,
                          timeout=60, check=False, **options)


def decoded(value):
    """Octets as text where they are printable, else as numbers."""
    if not value.startswith("Hex-STRING: "):
        return value
    octets = bytes.fromhex(value.removeprefix("Hex-STRING: "))
    text = octets.decode("ascii", "replace")
    return text if text.isprintable() and "\ufffd" not in text else octets.hex(":")


def walked(name, port, root):
    """{the rest of the OID: type and value}; keepalived ends some walks with genErr."""
    def attempt():
        done = inside(name, "snmpbulkwalk", "-v", "2c", "-c", "public", "-t", "20", "-Onx",
                      f"127.0.0.1:{port}", root)
        return not done.returncode and done.stdout

    text = re.sub(r"\n(?!\.)", " ", wait_for(attempt, f"a walk of {root}", 60))
    lines = [line[len(root) + 1:].split(" = ", 1) for line in text.splitlines()
             if line.startswith(root + ".")]
    return {oid: decoded(value.strip()) for oid, value in lines}


@contextlib.contextmanager
def keepalived(node, folder, configuration, snmp=True, traps=None):
    """A keepalived in a node, behind snmpd if it is to be; the port of the latter.

    With an empty configuration, only snmpd runs.
    """
    folder.mkdir()
    port, agentx = free_port(socket.SOCK_DGRAM), folder / "agentx"
    sink = f"trap2sink 127.0.0.1:{traps} public\n" if traps else ""
    (folder / "snmpd.conf").write_text(
        f"master agentx\nagentXTimeout 20\nagentXSocket {agentx}\nrocommunity public\n{sink}"
        f"agentAddress udp:127.0.0.1:{port}\n")
    (folder / "keepalived.conf").write_text(configuration)
    environment = {"SNMP_PERSISTENT_DIR": str(folder / "persistent"), "TMPDIR": str(folder),
                   "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
    prefix = ["ip", "netns", "exec", node]
    processes = []
    with open(folder / "log", "wb") as log:
        options = {"stdout": log, "stderr": log, "env": environment}
        if snmp:
            processes.append(subprocess.Popen(
                [*prefix, "snmpd", "-f", "-Lf", folder / "snmpd.log", "-C", "-c",
                 folder / "snmpd.conf", "-p", folder / "pid"], **options))
            wait_for(agentx.exists, "snmpd's socket")
        if configuration:
            processes.append(subprocess.Popen(
                [*prefix, "keepalived", "-n", "-l", "-D", "-P",
                 *(["-x", "-A", agentx] if snmp else []), "-f", folder / "keepalived.conf",
                 "-p", folder / "keepalived.pid", "-r", folder / "vrrp.pid",
                 "-b", folder / "bfd.pid"], **options))
    try:
        yield port
    finally:
        for process in reversed(processes):
            process.terminate()
            process.wait(20)
