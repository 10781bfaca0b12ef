"""In a guest, waits until a program has next run to its end: next_run.py PATH."""

import ctypes
import select
import sys

IN_CLOSE_NOWRITE = 0x10

if __name__ == "__main__":
    libc = ctypes.CDLL(None)
    watcher = libc.inotify_init()
    libc.inotify_add_watch(watcher, sys.argv[1].encode(), IN_CLOSE_NOWRITE)
    sys.exit(not select.select([watcher], [], [], 20)[0])
