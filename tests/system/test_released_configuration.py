"""A configuration with every leaf, as each release has stored it, is taken over whole."""

import shutil
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from daemon import SOURCE
from kit.datastores import parsed, values
from netconf import server, servers

pytestmark = pytest.mark.smoke

RELEASES = sorted((SOURCE / "tests" / "released").glob("*.configuration"))
# The configuration names ports, and files in /dev/shm.
ISOLATED = ["unshare", "--net", "--mount", "sh", "-c",
            'mount -t tmpfs files /dev/shm && ip link set lo up && exec "$@"', "sh"]


def startup_of(release):
    """What only a node with the engines can commit is recorded in startup alone."""
    texts = [path.read_text() for path in sorted(release.glob("*.xml"))]
    merged = ElementTree.Element("data")
    for top in ElementTree.fromstring(f"<data>{''.join(texts)}</data>"):
        if (same := merged.find(top.tag)) is None:
            merged.append(top)
        else:
            same.extend(top)
    return values(merged)


@pytest.fixture(name="release", params=RELEASES, ids=lambda folder: folder.stem)
def fixture_release(request):
    return request.param


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory, release):
    """An agent on the state folder of a release. Private keys are not recorded."""
    daemon = daemon_factory(start=False, null="all", prefix=ISOLATED)
    shutil.copytree(release / "state", daemon.state)
    (daemon.state / "host-keys").mkdir()
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f",
                    daemon.state / "host-keys" / "fleet"], check=True)
    return daemon.start()


def test_each_stored_value_of_a_release_is_read_and_stored_again(daemon, release):
    recorded = parsed((release / "configuration.xml").read_text())
    with daemon.session() as session:
        assert parsed(session.data("running")) == recorded, "without the unconfirmed commit"
        assert parsed(session.data("startup")) == startup_of(release)
        session.set(servers(server("new", mark=998)))
        session.set(servers(server("new", operation="delete")))
    daemon.stop()
    daemon.start()
    with daemon.session() as session:
        assert parsed(session.data("running")) == recorded


def test_a_backup_of_a_release_can_be_restored(daemon, release):
    backup = (release / "configuration.xml").read_text()
    with daemon.session() as session:
        session.rpc("<copy-config><target><running/></target><source><config/></source>"
                    "</copy-config>")
        assert session.data("running") == ""
        session.rpc(f"<copy-config><target><running/></target><source><config>{backup}</config>"
                    "</source></copy-config>")
        assert parsed(session.data("running")) == parsed(backup)
