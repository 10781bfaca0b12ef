"""A client that appends numbered records to a file and syncs each: writer.py FILE RECEIPTS

It goes on from the last record in the file. After each fsync() it writes a receipt to the host, so
a node that serves old data acknowledges a number for the second time. SIGTERM ends it.
"""

import itertools
import os
import sys
import time

SIZE = 16  # of a record


def main(path: str, receipts: str) -> None:
    records = os.open(path, os.O_RDWR | os.O_CREAT)
    found = os.read(records, 1 << 24)
    first = next(number for number in itertools.count() if not found.startswith(
        f"{number:{SIZE}}".encode(), number * SIZE))
    host = os.open(f"{receipts}.{os.uname().nodename}",
                   os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_SYNC)
    for number in itertools.count(first):
        os.pwrite(records, f"{number:{SIZE}}".encode(), number * SIZE)
        os.fsync(records)
        os.write(host, f"{number}\n".encode())
        time.sleep(0.3)


if __name__ == "__main__":
    main(*sys.argv[1:])
