"""
Fixtures by which the tests of a file share one daemon. A start costs more than most rows of a
table. A test that asks for 'daemon' gets its own.
"""

import pytest

from daemon import Daemon


@pytest.fixture(name="shared", scope="module")
def fixture_shared(tmp_path_factory):
    """A daemon for many tests, and the configuration that it has started with."""
    daemon = Daemon(tmp_path_factory.mktemp("shared"), null="all").start()
    with daemon.session() as session:
        first = session.data("running")
    yield daemon, first
    daemon.stop()


@pytest.fixture(name="session")
def fixture_session(request, shared):
    """With the test's own daemon if it asks for one; or with the shared one, as it has started."""
    if "daemon" in request.fixturenames:
        with request.getfixturevalue("daemon").session() as session:
            yield session
        return
    daemon, first = shared
    with daemon.session() as session:
        session.rpc("<discard-changes/>")
        session.edit(first, target="running", operation="replace")
        assert session.data("running") == session.data("candidate") == first
        yield session
