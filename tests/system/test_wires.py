"""One change, seen through every wire. 'tools/check quick' runs it, without the rights of root."""

import pytest

from kit.wires import see_a_change_through_every_wire
from users import Users

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]


@pytest.fixture(name="users")
def fixture_users(daemon_factory, tmp_path):
    return Users(daemon_factory, tmp_path)


def test_a_change_is_seen_through_every_wire(users):
    see_a_change_through_every_wire(users)
