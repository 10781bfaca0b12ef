"""A file that `noria backup` of a release has written is restored whole."""

import json

import pytest

from cli import noria
from daemon import SOURCE
from kit.datastores import parsed

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

RELEASES = sorted((SOURCE / "tests" / "released").glob("*.backup"))


@pytest.mark.parametrize("release", RELEASES, ids=lambda folder: folder.stem)
def test_a_backup_file_of_a_release_makes_a_new_node_the_old_one(daemon_factory, release):
    then = json.loads((release / "shown.json").read_text())
    daemon = daemon_factory(null="all")
    done = noria(daemon, "restore", "--yes", str(release / "backup"))
    assert done.status == 0, done.err
    with daemon.session() as session:
        for datastore in ("running", "startup"):
            assert parsed(session.data(datastore)) == parsed(then[datastore]), datastore
        assert {path: session.get(path) for path in then["state"]} == then["state"]
    assert "virtual-server gone" in noria(daemon, "compare", "2").out, "an earlier revision"
    assert not list(daemon.state.glob("*.kept")), daemon.log()
