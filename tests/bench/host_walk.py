"""A walk of the host's MIBs by snmpbulkwalk, beside that of snmpd.

Both agents share a network namespace with 100 interfaces, and are walked in turn. The last line is
'ratio R': the median of five pairs, the agent's time per variable over snmpd's.
"""

import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from host_mibs import SUBTREES, host_mibs, snmpd, typed_walk  # noqa: E402

PAIRS, WALKS, LINKS = 5, 3, 50


def walk(port: int) -> tuple[float, int]:
    """Seconds per variable of a few walks, and the variables of one."""
    start = time.perf_counter()
    count = sum(len(typed_walk((), port, subtree)) for _ in range(WALKS) for subtree in SUBTREES)
    assert count > WALKS * LINKS * 100, f"{count} variables"
    return (time.perf_counter() - start) / count, count // WALKS


def compare(ours: int, theirs: int) -> float:
    ratios = []
    walk(ours)  # the first walks fill the caches
    walk(theirs)
    for _ in range(PAIRS):
        (agent, count), (other, other_count) = walk(ours), walk(theirs)
        print(f"host-walk: noriad {agent * 1e6:.1f} us a variable (of {count}), "
              f"snmpd {other * 1e6:.1f} us (of {other_count})", flush=True)
        ratios.append(agent / other)
    return statistics.median(ratios)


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
                ratio = compare(daemon.snmp_port, port)
        finally:
            daemon.stop()
    print(f"host-walk: over snmpd: {ratio:.3f} (1.1 at most)\nratio {ratio:.3f}")


if __name__ == "__main__":
    main()
