"""Run noria-import, and read its output."""

import pathlib
import re
import subprocess
import xml.etree.ElementTree as ElementTree

from cluster import CLUSTER
from daemon import BUILD, SANITIZER_OPTIONS, YANG_DIRS

SAMPLES = pathlib.Path("/usr/share/doc/keepalived/samples")
SAME, DIFFERENT = "Same as before:", "Behaves differently:"

SPACE = f"{{{CLUSTER}}}"


def run(*arguments, text=None):
    return subprocess.run([BUILD / "noria-import", "--yang-dirs", YANG_DIRS, *arguments],
                          input=text, capture_output=True, text=True, timeout=60, check=False,
                          env={"PATH": "/usr/bin", **SANITIZER_OPTIONS})


def lists(done):
    """The lists by their headings: {HEADING: ["LINE KEYWORD", ...]}. Checks the exit status."""
    found = {}
    for line in done.stderr.splitlines():
        if line in (SAME, DIFFERENT):
            entries = found[line] = []
        else:
            entries.append(" ".join(re.match(r"[^:]+:(\d+): ([^ :]+)", line).groups()))
    assert all(found.values()) and list(found) != [DIFFERENT, SAME], done.stderr
    assert done.returncode == (3 if DIFFERENT in found else 0), done.stderr
    return found


def left(done):
    """What either list has: ["LINE KEYWORD", ...]. They are merged by file and line."""
    lists(done)
    found = [re.match(r"([^:]+):(\d+): ([^ :]+)", line).groups() for line in remarks(done)]
    files = [file for file, _, _ in found]
    found.sort(key=lambda entry: (files.index(entry[0]), int(entry[1])))
    return [f"{line} {keyword}" for _, line, keyword in found]


def remarks(done):
    """The lines of both lists, without the headings."""
    return [line for line in done.stderr.splitlines() if line not in (SAME, DIFFERENT)]


def check(xml, folder):
    """What noriad --check says of a configuration."""
    file = folder / "noria.xml"
    file.write_text(xml)
    return subprocess.run([BUILD / "noriad", "--check", "-c", file, "--yang-dirs", YANG_DIRS],
                          capture_output=True, text=True, timeout=60, check=False)


def without_space(text):
    return re.sub(r">\s+<", "><", text)


def leaves(output, path):
    """The values at a path: "group/member/name"."""
    found = ElementTree.fromstring(output).findall("/".join(SPACE + part
                                                            for part in path.split("/")))
    return [leaf.text for leaf in found]
