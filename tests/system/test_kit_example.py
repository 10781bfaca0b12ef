"""The example of README.md: a pair of directors serves through a planned move."""

import pytest

from kit.pairs import fixture_pair, refusal  # noqa: F401 (a fixture)

pytestmark = pytest.mark.engine("keepalived")


def test_the_address_moves_only_to_a_member_that_is_ready(pair):
    alpha, bravo = pair
    bravo.stop_service()
    bravo.wait_until("not-ready", seen_by=alpha)
    assert "bravo is not ready" in refusal(alpha, "group", "hand-over")
    assert alpha.answerer() == "alpha"

    bravo.start_service()
    bravo.wait_until("ready", seen_by=alpha)
    alpha.do("group", "hand-over")
    assert alpha.answerer() == "bravo"
