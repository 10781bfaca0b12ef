"""
Crashes of Noria's programs, wherever a test has caused them. tools/check never repeats one away.

    crashes.py COMMAND...   run a command, and fail if it fails or if such a program has crashed

The kernel's process accounting, acct(2), writes a record for each process that ends. So a crash is
seen even if nobody waits for the process, or if systemd starts it again. A pid namespace has one
file of records, so the caller needs a namespace or a guest of its own. Each guest that the caller
boots adds a file (tools/lab).
"""

import ctypes
import os
import pathlib
import re
import signal
import struct
import subprocess
import sys
import tempfile

# A record has the name of the thread that has ended last. Two libraries name their threads.
OURS = re.compile(r"noria|libuv-worker|MHD-")
# The agent, systemd and the tests end programs by these signals. daemon.py judges them for noriad.
REQUESTS = {signal.SIGHUP, signal.SIGINT, signal.SIGTERM, signal.SIGKILL}
# These only print. Like any command, they end by SIGPIPE when the other side has gone.
PRINTERS = {"noria", "noria-import", "noria-heartbeat", "noria-mountpoint"[:15]}
# The wait status and the name in a record, by the record's version (linux/acct.h).
LAYOUTS = {2: struct.Struct("32xI17s11x"), 3: struct.Struct("4xI40x16s")}
RECORD_SIZE = 64
# The user and the system time, likewise. Each is in hundredths of a second, with an exponent of 8.
TIMES = {2: struct.Struct("12xHH48x"), 3: struct.Struct("32xHH28x")}


def crashes_in(records):
    """The name and the signal of each program of Noria that has crashed."""
    for offset in range(0, len(records), RECORD_SIZE):
        status, name = LAYOUTS[records[offset + 1] & 0x7F].unpack_from(records, offset)
        name, number = name.partition(b"\0")[0].decode(errors="replace"), status & 0x7F
        if number and number not in REQUESTS and OURS.match(name) and (
                number != signal.SIGPIPE or name not in PRINTERS):
            yield name, number


def seconds_in(records):
    """The processor time of these processes together."""
    return sum((time & 0x1FFF) << 3 * (time >> 13)
               for offset in range(0, len(records) - RECORD_SIZE + 1, RECORD_SIZE)
               for time in TIMES[records[offset + 1] & 0x7F].unpack_from(records, offset)) / 100


def describe(name, number):
    return f"{name} has died by signal {number} ({signal.strsignal(number)})"


class Accounts:
    """The records of this pid namespace from now on, and those of the guests that it boots."""

    def __init__(self):
        self.folder = tempfile.TemporaryDirectory(prefix="noria-accounts.")
        self.read = {}  # how far each file has been read
        own = pathlib.Path(self.folder.name, "own")
        own.touch()
        if ctypes.CDLL(None, use_errno=True).acct(bytes(own)):
            raise OSError(ctypes.get_errno(), "cannot turn process accounting on")
        os.environ["LAB_ACCOUNTS"] = self.folder.name

    def sum_seconds(self):
        """The processor time of all that has ended in this namespace, even if nobody has waited."""
        return seconds_in(pathlib.Path(self.folder.name, "own").read_bytes())

    def take_crashes(self):
        """The crashes since the last call."""
        found = []
        for path in pathlib.Path(self.folder.name).iterdir():
            with open(path, "rb") as file:
                start = file.seek(self.read.get(path, 0))
                records = file.read()
            whole = len(records) - len(records) % RECORD_SIZE
            self.read[path] = start + whole
            found += crashes_in(records[:whole])
        return found


def main(command):
    accounts = Accounts()
    status = subprocess.call(command)
    sys.exit("\n".join(describe(*crash) for crash in accounts.take_crashes()) or status)


if __name__ == "__main__":
    main(sys.argv[1:])
