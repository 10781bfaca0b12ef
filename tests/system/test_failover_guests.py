"""Two directors, a client and a real server, each a guest with a kernel of its own."""

import pytest

import rig

FAULTS = ["the death of both", "the death of keepalived", "a link that is down", "another priority",
          "the loss of the quorum", "the death of the agent", "both up again", "split brain",
          "a halt"]


@pytest.mark.release
@pytest.mark.guests
def test_four_guests_outlive_every_fault():
    run = rig.boot("failover_guests.py", nodes=4, memory="512M", seconds=700)
    assert run.steps == FAULTS
    assert run.status == rig.LOST_POWER
    assert run.output.count("lab: node-") == 1 and "lab: node-2 ended" in run.output
