"""One change, seen through every wire. 'tools/check quick' runs it, without the rights of root."""

import pytest

from kit.logins import fixture_users  # noqa: F401 (a fixture)
from kit.wires import see_a_change_through_every_wire

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]


def test_a_change_is_seen_through_every_wire(users):
    see_a_change_through_every_wire(users)
