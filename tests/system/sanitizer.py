"""Reports of sanitizers, wherever a test has caused them. tools/check never repeats one away."""

import re

REPORT = re.compile(r"(ERROR: (Address|Leak)Sanitizer|WARNING: ThreadSanitizer|: runtime error: )")
# What a sanitizer says ends a program with this status, which no other way to end gives.
STATUS = 99
ENDING = re.compile(rf"(status[ =]|returncode=|assert \(?){STATUS}\b")

logs = {}  # how far each has been read
reports = []


def note(text):
    """Keep the report in a program's output, if there is one."""
    if found := REPORT.search(text):
        reports.append(text[text.rfind("\n", 0, found.start()) + 1:][:6000])


def watch(log):
    """Search a log from now on. It also has the reports of children, and of a killed agent."""
    logs.setdefault(log, 0)


def take_reports(failure=""):
    """The reports since the last call, also one that the text of a test's failure shows."""
    for log, offset in list(logs.items()):
        try:
            if log.stat().st_size > offset:
                with open(log, "rb") as file:
                    file.seek(offset)
                    note(file.read().decode(errors="replace"))
                    logs[log] = file.tell()
        except OSError:
            del logs[log]
    taken, reports[:] = reports[:], []
    return taken or ([failure] if REPORT.search(failure) or ENDING.search(failure) else [])
