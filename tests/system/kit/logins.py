"""An agent with several users."""

import pytest

from users import Users


@pytest.fixture(name="users")
def fixture_users(daemon_factory, tmp_path):
    return Users(daemon_factory, tmp_path)
