"""Agents that are confined by their sandbox or by their unit."""

from cli import noria
from daemon import BUILD
from netconf import wait_for
from service_manager import SOCKET

UNIT = BUILD / "noriad.service"


def attempt(*lines):
    return noria(SOCKET, "configure", text="\n".join([*lines, "commit\n"]))


def configure(*lines):
    result = attempt(*lines)
    assert result.status == 0, result.err


def shows(path, text):
    return wait_for(lambda: text in noria(SOCKET, "show", path).out, f"{text} in {path}", pause=0.5)


def agent_of(node):
    return node("systemctl", "show", "-P", "MainPID", "noriad")


def unit(name):
    """A setting that is a list; systemd joins its lines."""
    return " ".join(line.split("=", 1)[1] for line in UNIT.read_text().splitlines()
                    if line.startswith(f"{name}="))


def as_the_unit():
    """A command that takes those rights that the unit does not give."""
    given = ",".join(f"+{word.removeprefix('CAP_').lower()}"
                     for word in unit("CapabilityBoundingSet").split())
    return ["setpriv", f"--bounding-set=-all,{given}", "--inh-caps=-all", "--no-new-privs"]
