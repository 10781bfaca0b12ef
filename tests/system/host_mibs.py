"""The host's MIBs as Net-SNMP's snmpd serves them, for comparison with the agent's."""

import contextlib
import socket
import subprocess

from daemon import AGENT, free_port
from netconf import wait_for

MIB_2, UCD = ".1.3.6.1.2.1", ".1.3.6.1.4.1.2021"
SUBTREES = [*(f"{MIB_2}.{group}" for group in (2, 3, 4, 5, 6, 7, 10, 31, 55)),
            *(f"{MIB_2}.25.{group}" for group in range(1, 6)),
            *(f"{UCD}.{group}" for group in (4, 9, 10, 11, "13.15"))]


def host_mibs(served):
    """The edit that turns them on or off."""
    return f'<snmp-agent xmlns="{AGENT}"><host-mibs>{str(served).lower()}</host-mibs></snmp-agent>'


def typed_walk(inside, port, subtree):
    """{OID: "TYPE: value"} of a subtree."""
    done = subprocess.run([*inside, "snmpbulkwalk", "-v2c", "-cpublic", "-t20", "-One", "-m", "",
                           f"127.0.0.1:{port}", subtree], capture_output=True, text=True,
                          errors="replace", timeout=300, check=False)
    assert done.returncode == 0, done.stderr
    return dict(line.split(" = ", 1) for line in done.stdout.splitlines()
                if line.startswith(subtree + ".") and " = No " not in line)


@contextlib.contextmanager
def snmpd(inside, folder):
    """An snmpd with the settings that docs/snmp.md names for the agent; its port."""
    port, configuration = free_port(socket.SOCK_DGRAM), folder / "snmpd.conf"
    configuration.write_text(f"rocommunity public\nagentAddress udp:127.0.0.1:{port}\n"
                             "includeAllDisks 10%\nskipNFSInHostResources true\n")
    with subprocess.Popen([*inside, "snmpd", "-f", "-Lf", "/dev/null", "-C", "-c", configuration,
                           "-I", "-smux"],
                          env={"PATH": "/usr/sbin:/usr/bin", "MIBS": "",
                               "SNMP_PERSISTENT_DIR": str(folder / "snmp")}) as process:
        try:
            wait_for(lambda: not subprocess.run(
                [*inside, "snmpget", "-v2c", "-cpublic", f"127.0.0.1:{port}", f"{MIB_2}.1.3.0"],
                capture_output=True, check=False).returncode, "snmpd")
            yield port
        finally:
            process.terminate()
