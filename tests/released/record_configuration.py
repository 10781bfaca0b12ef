"""Record how a release stores a configuration that gives a value to every leaf.

Copy this file and schema_nodes.py into tests/system of that release, build it, write
FOLDER/configuration.xml (begin with that of the release before), and run

    NORIA_BUILD=build/release unshare -n -m sh -c 'mount -t tmpfs files /dev/shm &&
        ip link set lo up && /usr/bin/python3 tests/system/record_configuration.py FOLDER'

FOLDER/state then holds the configuration in each form that the agent stores: as a snapshot with a
journal behind it, as startup, and as what a pending confirmed commit goes back to.
"""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ElementTree

from daemon import AGENT, SOURCE, Daemon
from netconf import server, servers
from schema_nodes import configurable_leaves

# The other case of a choice that a configuration has once.
EXCLUDED = {"/mail/sendmail/program"}


def paths(element, above=""):
    """Of all elements below one, without the names of modules."""
    for child in element:
        path = f"{above}/{child.tag.rpartition('}')[2]}"
        yield path
        yield from paths(child, path)


def fold(daemon, session):
    """Commit until the journal is so long that the agent writes a snapshot."""
    filler = [f"filler{number}" for number in range(500)]
    while not (daemon.state / "running").exists():
        session.set(servers("".join(server(name, mark=1000 + number)
                                    for number, name in enumerate(filler))))
        session.set(servers("".join(server(name, operation="delete") for name in filler)))


def main():
    folder = pathlib.Path(sys.argv[1])
    configuration = (folder / "configuration.xml").read_text()
    missing = (configurable_leaves(SOURCE / "yang") - EXCLUDED -
               set(paths(ElementTree.fromstring(f"<all>{configuration}</all>"))))
    if missing:
        sys.exit("The configuration has no value for:\n" + "\n".join(sorted(missing)))
    with tempfile.TemporaryDirectory() as work:
        daemon = Daemon(work, null="all", configuration=f'<netconf-server xmlns="{AGENT}"/>')
        daemon.start()
        (daemon.state / "host-keys").mkdir(exist_ok=True)
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f",
                        daemon.state / "host-keys" / "fleet"], check=True)
        try:
            with daemon.session() as session:
                session.set(configuration)
                fold(daemon, session)
                session.rpc("<copy-config><source><running/></source><target><startup/></target>"
                            "</copy-config>")
                session.edit(servers(server("unconfirmed", mark=999)))
                session.rpc("<commit><confirmed/><persist>token</persist></commit>")
        finally:
            daemon.kill()
        shutil.rmtree(folder / "state", ignore_errors=True)
        shutil.copytree(daemon.state, folder / "state",
                        ignore=shutil.ignore_patterns("ssh_host*", "host-keys", "events"))


if __name__ == "__main__":
    main()
