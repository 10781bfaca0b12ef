"""A service of a volume, a file system, an address and a web server, on two guests.

The guests are tools/lab's, so the test runs on the machine itself.
"""

import pytest

import rig

END = ["the cut of a link", "the restart of node-2", "the restart of node-1", "the death of a node"]
STEPS = {"pacemaker": ["create", "standby", "the death of the server", *END],
         "heartbeat": ["create", "standby", *END]}


@pytest.mark.release  # it takes minutes, and on a busy machine many
@pytest.mark.parametrize("engine", STEPS)
def test_a_service_of_the_cluster_moves_and_is_mended(engine):
    run = rig.boot("cluster_service_guests.py", engine, memory="768M")
    assert run.steps == STEPS[engine]
    assert run.status == rig.LOST_POWER
