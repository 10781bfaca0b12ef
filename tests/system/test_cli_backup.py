"""noria backup and restore: a new node becomes the old one, while its agent runs."""

import subprocess

import pytest

from cli import Terminal, noria
from daemon import BUILD, Daemon
from faults import steps_traced
from kit.commands import do
from kit.snmp import VIRTUAL, wait_for_snmp, walk
from kit.snmp_users import AUTH, reads
from kit.ssh import connect, keygen
from netconf import wait_for
from users import Users


def seen_by_clients(daemon):
    """What must not change: configuration, history, host key, rows, and who can log in."""
    wait_for_snmp(daemon)
    assert reads(daemon, privacy=AUTH)
    connect(daemon, password="hunter 22").close_session()
    return (do(daemon, "config --show-secrets"), do(daemon, "history"),
            do(daemon, "show netconf-server/state/host-key"),
            do(daemon, "show snmp-agent/engine-id"),
            [row for row in str(walk(daemon.snmp_port, VIRTUAL)).split(",") if "web" in row])


@pytest.fixture(name="old", scope="module")
def fixture_old(tmp_path_factory):
    """A node that has died. @return It, its backup, and how it looked."""
    daemon = Daemon(tmp_path_factory.mktemp("old"), null="all").start()
    (daemon.state / "host-keys").mkdir(exist_ok=True)
    keygen(daemon.state / "host-keys" / "own", "ed25519")
    do(daemon, "configure", text=f"""
        set virtual-server gone address 192.0.2.1:80
        commit
        set virtual-server web address 192.0.2.80:80
        set netconf-server user admin password 'hunter 22'
        set netconf-server host-key own file own
        set snmp-agent user ann password '{AUTH}'
        set snmp-agent host-mibs true
        commit --comment users
        delete virtual-server gone
        commit
        """)
    file = daemon.folder / "backup"
    do(daemon, f"backup {file}")
    seen = seen_by_clients(daemon)
    daemon.stop()
    return daemon, file, seen


@pytest.fixture(name="new")
def fixture_new(daemon_factory):
    return daemon_factory(null="all")


def test_cli_restore_makes_a_new_node_the_old_one(old, new):
    dead, file, seen = old
    assert file.stat().st_mode & 0o777 == 0o600 and seen[4]
    before = do(new, "config --show-secrets")
    asked = noria(new, "restore", str(file))
    assert asked.status == 1 and "+ virtual-server web address 192.0.2.80 port 80" in asked.out
    assert do(new, "config --show-secrets") == before
    assert do(new, f"restore {file}", text="y\n").endswith("Restored.\n")
    new.ssh_port, new.snmp_port = dead.ssh_port, dead.snmp_port
    assert seen_by_clients(new) == seen
    assert "lo" in str(walk(new.snmp_port, ".1.3.6.1.2.1.2.2.1.2")), "the host's MIBs"
    assert int((new.state / "snmp/boots").read_text().split()[0]) > 1000
    do(new, "set virtual-server web port 81")
    do(new, "commit")
    do(new, f"restore --yes {file}")
    new.stop()
    new.start()
    assert seen_by_clients(new) == seen


def test_cli_restore_of_a_damaged_backup_changes_nothing(old, new, tmp_path):
    whole, before = old[1].read_bytes(), do(new, "config --show-secrets")
    for data, told in ((whole[:-1], "damaged"), (whole + b"x", "damaged"), (b"", "no backup"),
                       (whole[:99] + bytes([whole[99] ^ 1]) + whole[100:], "damaged"),
                       (whole.replace(b"backup 1", b"backup 2", 1), "newer version")):
        (tmp_path / "file").write_bytes(data)
        done = noria(new, "restore", "--yes", str(tmp_path / "file"))
        assert done.status == 1 and told in done.err
    assert do(new, "config --show-secrets") == before
    assert not list(new.state.glob("*restore*"))


def test_cli_restore_names_a_file_that_the_node_lacks(new, tmp_path):
    hook = tmp_path / "hook"
    hook.symlink_to("/bin/true")
    do(new, f"set virtual-server web address 192.0.2.80:80 health notify-up {hook}")
    do(new, "commit")
    do(new, f"backup {tmp_path}/backup")
    do(new, "delete virtual-server web")
    do(new, "commit")
    hook.unlink()
    done = noria(new, "restore", "--yes", f"{tmp_path}/backup")
    assert done.status == 1 and str(hook) in done.err and "--force" in done.err
    assert "web" not in do(new, "config")
    do(new, f"restore --yes --force {tmp_path}/backup")
    assert "web" in do(new, "config")


def test_cli_backup_during_a_confirmed_commit_has_what_was_confirmed(new, tmp_path):
    file = tmp_path / "backup"
    do(new, "configure", text="set virtual-server old address 192.0.2.81:80\ncommit\n")
    do(new, "set virtual-server web address 192.0.2.80:80")
    do(new, "commit --confirm 600")
    done = noria(new, "backup", str(file))
    assert done.status == 0 and "waits to be confirmed" in done.err
    do(new, "commit")
    assert "- virtual-server web" in do(new, f"restore --yes {file}")
    assert "web" not in do(new, "config") and "old" in do(new, "config")


def test_cli_restore_revives_no_token(new, daemon_factory, tmp_path):
    def void():
        with new.session() as session:
            return sorted(session.get("restconf/token[revoked]/name"))

    lost = daemon_factory(null="all")
    do(lost, "configure", text=f"""
        set netconf-server user ops password 'hunter 22'
        set restconf token early user ops hash {"a" * 64}
        commit
        delete netconf-server user ops
        commit
        set netconf-server user ops password 'hunter 22'
        set restconf token late user ops hash {"b" * 64}
        set restconf token valid user ops hash {"c" * 64}
        commit
        """)
    do(lost, f"backup {tmp_path}/backup")
    lost.stop()
    do(new, f"restore --yes {tmp_path}/backup")
    assert void() == ["early"]
    do(new, "call revoke-token name late")
    for _ in range(2):  # the second restore drops the files that the first one has replaced
        do(new, f"restore --yes {tmp_path}/backup")
        assert void() == ["early", "late"]


@pytest.mark.parametrize("call, number", [("renameat", 1), ("renameat", 2), ("fsync", 1)])
def test_cli_restore_that_fails_after_its_commit_changes_nothing(new, tmp_path, call, number):
    do(new, f"backup {tmp_path}/backup")
    do(new, "set virtual-server web address 192.0.2.80:80")
    do(new, "commit")
    before = do(new, "config --show-secrets")
    (new.state / "before-restore").mkdir()
    with steps_traced(new, ("error=EIO", call, number), [""]):
        done = noria(new, "restore", "--yes", f"{tmp_path}/backup")
    assert done.status == 1 and "The configuration is as before" in done.err
    assert do(new, "config --show-secrets") == before
    new.stop()
    new.start()
    assert do(new, "config --show-secrets") == before
    assert [path.name for path in new.state.glob("*restore*")] == ["before-restore"]


def test_cli_restore_shows_progress_while_the_agent_starts(new, tmp_path):
    do(new, f"backup {tmp_path}/backup")
    with steps_traced(new, ("signal=KILL", "fsync", 1), [""]):
        terminal = Terminal(new, "restore", "--yes", f"{tmp_path}/backup")
        wait_for(lambda: new.process.poll() is not None, "the agent to end")
    terminal.read()
    terminal.progress.clear()
    wait_for(lambda: terminal.read() is not None and "Restoring" in terminal.progress, "progress")
    new.start()
    terminal.end()
    assert not terminal.in_progress


def test_cli_backup_is_for_root_on_the_node(daemon_factory, tmp_path):
    users = Users(daemon_factory, tmp_path)
    assert "Only root" in users.refused("admin", f"backup {tmp_path}/backup")
    assert not (tmp_path / "backup").exists()


def test_cli_reference_has_the_settings_with_units_and_defaults():
    page = str(BUILD / "noria.conf.5")
    subprocess.run(["mandoc", "-T", "lint", "-W", "warning", page], check=True)
    text = (BUILD / "noria.conf.5").read_text().replace("\\&", "").replace("\\-", "-")
    assert ".SS virtual-server NAME real-server ADDRESS PORT\n" in text
    entry = text.split("\\fBadvertise-interval")[1].split(".TP")[0]
    assert "hundredths of a second" in entry and "Default: 1s." in entry and "advert_int" in entry


@pytest.mark.parametrize("half_done", [False, True])
def test_cli_restore_that_cannot_start_is_taken_back(new, half_done):
    """Also where a crash has interrupted the exchange of the files."""
    before = do(new, "config --show-secrets"), do(new, "show snmp-agent/engine-id")
    new.stop()
    (new.state / "restore").mkdir()
    (new.state / "restore" / "running").write_text("damaged")
    if half_done:
        (new.state / "before-restore").mkdir()
        (new.state / "snmp").rename(new.state / "before-restore" / "snmp")
    new.start()
    assert "the restore is taken back" in new.log()
    assert (do(new, "config --show-secrets"), do(new, "show snmp-agent/engine-id")) == before
