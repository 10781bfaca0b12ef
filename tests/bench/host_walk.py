"""A walk of the host's MIBs by snmpbulkwalk, beside that of snmpd.

Both agents share a network namespace with 100 interfaces, and are walked in turn. The last line is
'ratio R': the median of five pairs, the agent's time per variable over snmpd's.
"""

import pathlib
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from host_mibs import SUBTREES, host_mibs, snmpd, typed_walk  # noqa: E402
from pairs import Ratio, conclude, in_turn, spread  # noqa: E402

LINKS = 50


def walk(port: int) -> float:
    """Seconds per variable of one walk."""
    start = time.perf_counter()
    count = sum(len(typed_walk((), port, subtree)) for subtree in SUBTREES)
    assert count > LINKS * 100, f"{count} variables"
    return (time.perf_counter() - start) / count


def main() -> None:
    subprocess.run(["ip", "-batch", "-"], check=True, text=True, input="".join(
        f"link add a{i} up type veth peer name b{i}\naddress add 10.0.{i}.1/24 dev a{i}\n"
        for i in range(LINKS)))
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all").start()
        try:
            with daemon.session() as session:
                session.set(host_mibs(True))
            with snmpd((), pathlib.Path(folder)) as port:
                took = in_turn({"noriad": lambda: walk(daemon.snmp_port),
                                "snmpd": lambda: walk(port)}, warm_up=1)
        finally:
            daemon.stop()
    for name, times in took.items():
        print(f"host-walk: a variable of {name}: {spread(times, 'us')}")
    conclude("host-walk: over snmpd", Ratio(took["noriad"], took["snmpd"]), 1.1)


if __name__ == "__main__":
    main()
