"""Record a file of `noria backup`, and what its node showed. It needs root.

    NORIA_BUILD=build/release PYTHONPATH=tests/system unshare -n sh -c \\
        'ip link set lo up && /usr/bin/python3 tests/released/record_backup.py FOLDER'

The host keys are removed before the backup, so that the repository holds no private key.
"""

import json
import pathlib
import sys
import tempfile

from cli import noria
from daemon import AGENT, Daemon

# A backup names its host.
NAMED = ["unshare", "--uts", "sh", "-c", 'hostname alpha && exec "$@"', "sh"]
COMMANDS = """
set virtual-server gone address 192.0.2.1:80
commit
set virtual-server web address 192.0.2.80:80 real-server 10.0.0.1:80 weight 3
set virtual-server web description 'Kasse für alle'
set virtual-server web sorry-server 10.0.0.9:80 health check fixed on
set virtual-server web health check-sorry-servers true
set virtual-server web health min-servers 1
set virtual-server web real-server 10.0.0.1:80 tag blue
set netconf-server user admin password 'an example'
set snmp-agent user ann password 'another example'
set snmp-agent user bob auth protocol sha1 password 'a third example'
set snmp-agent user bob privacy protocol aes256 password 'a fourth example'
commit --comment users
set commit-policy watch true refuse-loss true
commit
"""
# Paths of state data that a restore brings back.
STATE = ["snmp-agent/engine-id", "restconf/token[revoked]/name",
         *(f"history/revision/{leaf}" for leaf in ("number", "user", "comment"))]


def do(daemon: Daemon, line: str, text: str | None = None) -> None:
    done = noria(daemon, *line.split(), text=text)
    assert done.status == 0, done.err


def work(daemon: Daemon) -> dict[str, object]:
    """Commit secrets and tokens, with a startup that differs. Return what the node shows."""
    do(daemon, "configure", COMMANDS)
    with daemon.session() as session:
        session.rpc("<copy-config><source><running/></source><target><startup/></target>"
                    "</copy-config>")
        do(daemon, "call create-token name deploy user admin")
        do(daemon, "call create-token name void user admin")
        do(daemon, "configure", "delete virtual-server gone\ncommit --accept-loss\n")
        session.rpc("<lock><target><running/></target></lock>")  # keeps the revoked token's entry
        do(daemon, "call revoke-token name void")
        return {"running": session.data("running"), "startup": session.data("startup"),
                "state": {path: session.get(path) for path in STATE}}


def main() -> None:
    target = pathlib.Path(sys.argv[1])
    target.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        daemon = Daemon(folder, null="all", prefix=NAMED,
                        configuration=f'<netconf-server xmlns="{AGENT}"/>').start()
        try:
            shown = work(daemon)
            for key in daemon.state.glob("ssh_host_*"):
                key.unlink()
            do(daemon, f"backup {folder}/backup")
        finally:
            daemon.stop()
        backup = pathlib.Path(folder, "backup").read_bytes()
    assert b"PRIVATE KEY" not in backup
    (target / "backup").write_bytes(backup)
    (target / "shown.json").write_text(json.dumps(shown, ensure_ascii=False, indent=1) + "\n")


if __name__ == "__main__":
    main()
