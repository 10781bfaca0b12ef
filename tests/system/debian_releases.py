"""
The two releases of Debian, for tests with a node on each. Such a test is marked 'both_debians'.

One of them may be this machine's own system. Any other is a root folder of tools/on, in which
tools/check has installed the engines and built this tree.
"""

import pathlib
import platform
import subprocess

from daemon import BUILD, SOURCE


class Debian:
    """One release. `source` and `build` are paths as a program of that release sees them."""

    def __init__(self, codename):
        self.codename = codename
        self.is_own = platform.freedesktop_os_release().get("VERSION_CODENAME") == codename
        self.root = None if self.is_own else pathlib.Path("/var/cache/noria", codename)
        self.source = SOURCE if self.is_own else pathlib.Path("/noria")
        self.build = BUILD if self.is_own else self.source / "build" / "release"

    def prefix(self, shared_folder=None):
        """The words that run a command on this release."""
        share = ["-s", str(shared_folder)] if shared_folder else []
        return [] if self.is_own else [str(SOURCE / "tools" / "on"), *share, self.codename]

    def released_tree(self, commit="last"):
        """The tree of a release of Noria, with its build. The first call takes minutes."""
        build = [*self.prefix(), self.source / "tests" / "released" / "build", commit]
        return pathlib.Path(subprocess.check_output(build, text=True).strip())


DEBIAN_12, DEBIAN_13 = Debian("bookworm"), Debian("trixie")
