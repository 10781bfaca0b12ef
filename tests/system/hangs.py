"""What a test prints when it has waited in vain: where each of its processes waits."""

import contextlib
import os
import pathlib
import re


def read(path):
    with contextlib.suppress(OSError):
        return path.read_text(errors="replace")
    return ""


def describe_waits():
    """
    The load, and a line for each thread below this process, with its stack in the kernel. Other
    threads appear if they run or are blocked, such as the kernel's modprobe.
    """
    # The files stat and cmdline can block while their process hangs.
    threads = {task: dict(re.findall(r"^(\w+):\t(.*)", status, re.M))
               for task in pathlib.Path("/proc").glob("[0-9]*/task/*")
               if (status := read(task / "status"))}
    parents = {status["Tgid"]: status["PPid"] for status in threads.values()}
    lines = [f"load: {read(pathlib.Path('/proc/loadavg')).strip()}"]
    for task, status in threads.items():
        ancestor = status["Tgid"]
        while ancestor in parents and int(ancestor) != os.getpid():
            ancestor = parents[ancestor]
        if ancestor in parents or status["State"][0] in "RD":
            stack = " < ".join(re.findall(r"\] (\w+)", read(task / "stack")))
            lines.append(f"{status['Tgid']}/{task.name} of {status['PPid']}, {status['Name']}, "
                         f"{status['State']}: {stack or read(task / 'wchan')}")
    return "\n".join(lines)
