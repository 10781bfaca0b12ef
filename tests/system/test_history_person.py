"""The history, the log and the candidate name the person behind sudo."""

import pathlib
import pwd

import pytest

from cli import noria
from kit.networks import Network
from netconf import real, server, servers

WEB = servers(server("web", real("10.0.0.1", 80) + real("10.0.0.2", 80), "192.0.2.1", 80))
WEIGHT = "set virtual-server web real-server 10.0.0.1:80 weight"
ANNA, BEN = "daemon", "bin"  # Each Debian has these users.

pytestmark = pytest.mark.skipif(not pathlib.Path("/proc/self/loginuid").exists(),
                                reason="the kernel keeps no login user")


def sudo(daemon, person, line, prefix=()):
    """Run noria as root in a login of that person, as pam_loginuid makes it."""
    uid = person if isinstance(person, int) else pwd.getpwnam(person).pw_uid
    login = ["sh", "-ec", f'echo {uid} >/proc/self/loginuid; exec "$@"', "sh"]
    done = noria(daemon, *line.split(), prefix=[*prefix, *login], COLUMNS="400",
                 SUDO_USER="impostor")
    assert done.status == 0, done
    return done.out + done.err


@pytest.mark.sanitized
def test_the_history_names_the_person_behind_sudo(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(WEB)
        assert "changes by" not in sudo(daemon, ANNA, f"{WEIGHT} 2") + sudo(daemon, ANNA, "compare")
        assert f"changes by {ANNA}" in sudo(daemon, BEN, f"{WEIGHT} 3")
        sudo(daemon, BEN, "commit --comment heavier")
        assert BEN in session.get("history/revision/user")
        assert f"{BEN} committed revision" in sudo(daemon, ANNA, "log")
        assert f"changes by {BEN} over netconf: heavier" in daemon.log()
        sudo(daemon, 54321, "drain web 10.0.0.1")
        assert session.get("virtual-servers/virtual-server/real-server/order/owner") == [
            "uid-54321"]


def test_another_member_names_the_person_too(tmp_path):
    with Network(tmp_path) as network:
        alpha, bravo = network(2, configuration=WEB)
        for line in (f"--member bravo {WEIGHT} 2", "--member bravo commit"):
            sudo(alpha, ANNA, line, alpha.node.prefix)
        for member in (alpha, bravo):
            assert ANNA in member.do("history")


def test_many_sessions_push_no_commit_out_of_the_log(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        session.set(WEB)

    def measure(folder):
        return sum(file.stat().st_size for file in (daemon.state / folder).iterdir())
    assert "committed revision" in noria(daemon, "log").out
    before = measure("events")
    for _ in range(20):
        noria(daemon, "status")
    shown = noria(daemon, "log", "--all", COLUMNS="400").out
    assert shown.count("session") >= 20 and shown.index("committed") < shown.rindex("session")
    assert measure("events") == before
