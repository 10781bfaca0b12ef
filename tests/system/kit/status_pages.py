"""An agent that serves its status page."""

import pytest

from daemon import free_port
from kit.metrics import settings
from status_page import TOKEN


@pytest.fixture(name="port")
def fixture_port(session):
    port = free_port()
    session.set(settings(port, f"<token>{TOKEN}</token>"))
    return port
