"""A service of a volume, a file system, an address and a web server, on two guests.

The guests are tools/lab's, so the test runs on the machine itself.
"""

import signal

import pytest

import rig

pytestmark = pytest.mark.engine("pacemaker")

END = ["the cut of a link", "the restart of node-2", "the restart of node-1", "the death of a node"]
STEPS = {"pacemaker": ["create", "standby", "the death of the server", *END],
         "heartbeat": ["create", "standby", *END]}


@pytest.mark.parametrize("engine", STEPS)
def test_a_service_of_the_cluster_moves_and_is_mended(engine):
    signal.alarm(35 * 60)  # in place of the usual limit of a test
    run = rig.boot("cluster_service_guests.py", engine, memory="768M", seconds=30 * 60)
    assert run.steps == STEPS[engine]
    assert run.status == rig.LOST_POWER
