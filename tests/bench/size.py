"""What a start takes, and how soon SNMP answers, at 100,000 varied virtual servers.

Virtual servers are the null backend's (--with-null-backend=all), so what is measured is the agent
and no kernel. The agent begins with a configuration file and from its journal, in turn. After each
start, memory at the peak is held against what stays, and the first request for a row in the middle
of each large table is timed. Fails if a peak is more than 1.5 times what stays, or a first answer
takes more than a second. All times are CPU time, which depends little on what else the machine
does. The last line is 'ratio R': the start from a file over that from the journal.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

import varied  # noqa: E402
from daemon import Daemon  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, spread  # noqa: E402
from scale import meets, scaled  # noqa: E402

SIZE = scaled(100000, 200)
PEAK_MOST, ANSWER_MOST = 1.5, 1.0
STARTS = ("from a file", "from its journal")
TABLES = {"virtualServerTable": ".1.3.6.1.4.1.9586.100.5.3.3.1.7.{}",
          "realServerTable": ".1.3.6.1.4.1.9586.100.5.3.4.1.5.{}.1"}


def spent(daemon):
    """Seconds of CPU time."""
    fields = pathlib.Path(f"/proc/{daemon.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def start(daemon, size):
    """Start, and read back that all is there; seconds of CPU time until then."""
    seen = len(daemon.log()) if daemon.log_file.exists() else 0
    daemon.start(wait=False)

    def ready():
        assert daemon.process.poll() is None, f"noriad ended:\n{daemon.log()[-3000:]}"
        return "listening on udp" in daemon.log()[seen:] and "is ready: " in daemon.log()[seen:]
    wait_for(ready, f"noriad with {size} virtual servers", 900)
    entries = int(daemon.log()[seen:].split("is ready: ")[1].split()[0])
    assert entries > size, f"{entries} entries are there, fewer than the {size} virtual servers"
    return spent(daemon)


def memory(daemon):
    """Resident mebibytes at the peak, and now."""
    lines = dict(line.split(":", 1) for line in pathlib.Path(
        f"/proc/{daemon.process.pid}/status").read_text().splitlines())
    return tuple(int(lines[key].split()[0]) / 1024 for key in ("VmHWM", "VmRSS"))


def first_answers(daemon, size):
    """Seconds of CPU time that the first request for a row of each table takes."""
    took = []
    number = size // 2
    ports = varied.virtual(number).port, varied.virtual(number).reals[0].port
    for (table, column), port in zip(TABLES.items(), ports):
        cpu = spent(daemon)
        done = subprocess.run(["snmpget", "-v", "2c", "-c", "public", "-Ovq", "-r", "0", "-t", "60",
                               f"127.0.0.1:{daemon.snmp_port}", column.format(number + 1)],
                              capture_output=True, text=True, check=True)
        took.append(spent(daemon) - cpu)
        assert done.stdout.strip() == str(port), f"{table}: {done.stdout}"
    return took


def measure(folder, text):
    """For each start: its CPU time, MiB at the peak, MiB that stay, the longest first answer."""
    folder.mkdir()
    daemon = Daemon(folder, null="all")
    daemon.config.write_text(daemon.default_configuration() + text)
    found = {}
    try:
        for what in STARTS:
            found[what] = (start(daemon, SIZE), *memory(daemon), max(first_answers(daemon, SIZE)))
            daemon.stop()
    finally:
        if daemon.process:
            daemon.kill()
    shutil.rmtree(folder)
    return found


def main():
    # Net-SNMP's tools write into a folder when they are first run; that is not to be measured.
    subprocess.run(["snmpget", "-V"], capture_output=True, check=False)
    text = varied.configuration(SIZE)
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        rounds = [measure(pathlib.Path(folder) / "agent", text) for _ in range(PAIRS)]
    took = {}
    for what in STARTS:
        took[what], peaks, stays, answers = zip(*(found[what] for found in rounds))
        print(f"size: {SIZE} virtual servers: start {what}: {spread(took[what], 's')}; "
              f"{max(peaks):.0f} MiB at the peak, {max(stays):.0f} MiB stay; "
              f"first answer by SNMP {spread(answers)}", flush=True)
        assert all(meets(peak <= PEAK_MOST * stay) for peak, stay in zip(peaks, stays)), \
            "the peak is high"
        assert meets(max(answers) <= ANSWER_MOST), f"a first answer took {max(answers):.2f} s"
    conclude("size: a start from a file over one from the journal", Ratio(*took.values()), 2)


if __name__ == "__main__":
    main()
