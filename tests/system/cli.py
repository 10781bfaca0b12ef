"""The command noria, as people run it: in a terminal of some width, or in a pipe."""

import dataclasses
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import tempfile
import termios
import unicodedata

import sanitizer
from daemon import BUILD, SANITIZER_OPTIONS
from hangs import describe_waits
from netconf import wait_for

NORIA = str(BUILD / "bin" / "noria")
# YANG modules of this build: the user's cache can have others of the same revision.
CACHE = tempfile.TemporaryDirectory(prefix="noria-cache-")
PATIENCE = 120  # seconds for a command
PROGRESS = re.compile(r"\r([A-Z][a-z ]+): \d+ s\x1b\[K")
ERASED = "\r\x1b[K"
COLOUR = re.compile(r"\x1b\[[0-9;]*m")


@dataclasses.dataclass
class Result:
    status: int
    out: str
    err: str

    @property
    def lines(self):
        return self.out.splitlines()


def environment(**more):
    """Without what the terminal of the one who tests says."""
    kept = {name: value for name, value in os.environ.items()
            if name not in ("NO_COLOR", "COLUMNS", "TERM", "LC_ALL")}
    return {**kept, "LC_ALL": "C.UTF-8", "TERM": "xterm", "XDG_CACHE_HOME": CACHE.name,
            **SANITIZER_OPTIONS, **more}


def noria(daemon, *arguments, prefix=(), text=None, **more):
    """Run it in pipes. daemon: a Daemon, or the path of a socket."""
    path = getattr(daemon, "socket", daemon)
    with subprocess.Popen([*prefix, NORIA, "--socket", str(path), *arguments], text=True,
                          stdin=subprocess.PIPE if text else subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          env=environment(**more)) as process:
        try:
            out, err = process.communicate(text, PATIENCE)
        except subprocess.TimeoutExpired as late:
            raise AssertionError(f"{late}, and has printed {late.stdout} and {late.stderr}\n"
                                 + describe_waits()) from None
        finally:
            process.kill()
    sanitizer.note(err)
    return Result(process.returncode, out, err)


def advice_of(text, begin):
    """The command in quotes that a text advises, which begins with a word."""
    found = re.search(rf"'({begin}\b[^']*)'", text)
    assert found, f"no {begin} is advised: {text}"
    return found[1]


def follow_advice(command, daemon=None):
    """Run what is advised as it is printed, in a shell."""
    own = f'noria() {{ {NORIA} --socket {daemon.socket} "$@"; }}; ' if daemon else ""
    done = subprocess.run(["bash", "-ec", own + command], env=environment(), capture_output=True,
                          text=True, check=False, timeout=PATIENCE)
    assert done.returncode == 0, f"{command}: {done.stderr}"


class Terminal:
    """noria, or another program, in a terminal of its own."""

    def __init__(self, daemon, *arguments, columns=80, lines=24, program=None, **more):
        self.master, slave = pty.openpty()
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", lines, columns, 0, 0))
        # ^C is a signal for those alone whose controlling terminal it is typed in.
        # Tests that run in the background may ignore it.
        command = ["env", "--default-signal=INT", "setsid", "--ctty",
                   *(program or [NORIA, "--socket", str(daemon.socket)]), *arguments]
        self.process = subprocess.Popen(command, stdin=slave, stdout=slave, stderr=slave,
                                        env=environment(**more))
        os.close(slave)
        self.seen = ""
        self.progress, self.in_progress = [], False

    def without_progress(self, text):
        """A busy machine brings the line of progress into any command. It is kept apart."""
        found = PROGRESS.findall(text)
        self.progress += found
        self.in_progress |= bool(found)
        if not self.in_progress:
            return text
        self.in_progress = text.endswith(" s\x1b[K") or ERASED not in text
        return PROGRESS.sub("", text).replace(ERASED, "")

    def read(self):
        """What it has written until now."""
        while select.select([self.master], [], [], 0.05)[0]:
            try:
                data = os.read(self.master, 65536)
            except OSError:  # it has ended
                break
            if not data:
                break
            self.seen += self.without_progress(data.decode(errors="replace"))
        return self.seen

    def type(self, text):
        os.write(self.master, text.encode())

    def wait_for(self, text, after=0):
        """Wait for a text behind so many characters that were seen before."""
        wait_for(lambda: text in self.read()[after:], f"'{text}' in the terminal")

    def end(self):
        """Wait for its end. @return A Result whose lines end as lines of a file do."""
        wait_for(lambda: self.read() is not None and self.process.poll() is not None, "its end")
        self.read()
        os.close(self.master)
        return Result(self.process.returncode, self.seen.replace("\r\n", "\n"), "")


def in_terminal(daemon, *arguments, **options):
    return Terminal(daemon, *arguments, **options).end()


def width(line):
    """Columns of a line in a terminal."""
    return sum(0 if unicodedata.combining(letter) else
               2 if unicodedata.east_asian_width(letter) in "WF" else 1
               for letter in COLOUR.sub("", line))
