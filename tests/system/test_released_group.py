"""The members of a device group that an earlier version has stored find each other, and merge."""

import shutil

import pytest

from daemon import SOURCE
from deploy import read
from group_sync import in_sync, servers
from kit.device_groups import SECOND, links
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from netconf import wait_for

pytestmark = pytest.mark.smoke

RELEASES = sorted((SOURCE / "tests" / "released").glob("*.group"))


def check_unsorted(member, scheduler):
    """Debian 12 and 13 have stored these values in different forms."""
    unsorted = servers(member)["unsorted"]
    assert unsorted.findtext("scheduler").rpartition(":")[2] == scheduler
    assert {address.text for address in unsorted.findall("real-server/address")} == {
        f"198.51.100.{host}" for host in (9, 11, 30, 200)}
    with member.session() as session:
        assert sorted(session.get("nacm/groups/group/user-name")) == ["ann", "max", "zoe"]


def wait_for_reasons(members, expected):
    """Wait until the orders in the virtual server 'local' have these reasons."""
    def reasons(member):
        return {each.text for each in servers(member)["local"].findall("real-server/order/reason")}
    wait_for(lambda: all(reasons(member) == expected for member in members), f"{expected} on all")


def check_tags(members):
    """A commit has ended the drain of 10.0.4.3, which has the tag blue, too."""
    def expect_orders(member, tagged):
        with member.session() as session:
            wait_for(lambda: {key: kind for key, kind in read(session, "order/kind").items()
                              if key.startswith("tagged ")} == tagged, f"{tagged}")
    canary = {"tagged 10.0.4.2": "override-weight"}
    for member in members:
        expect_orders(member, {**canary, "tagged 10.0.4.1": "drain", "tagged 10.0.4.9": "drain"})
    assert "serves again" not in members[1].do("resume", "--tag", "blue")
    for member in members:
        expect_orders(member, canary)


@pytest.mark.parametrize("release", RELEASES, ids=lambda folder: folder.name)
def test_a_group_of_a_release_is_taken_over(group_factory, release):
    has_gap = release.name >= "2027-01-04"
    alpha, bravo = members = [group_factory.add(links=2 if has_gap else 1) for _ in range(2)]
    for member in members:
        shutil.copytree(release / member.name, member.state)
        member.start()
    in_sync(alpha, bravo)
    shared = {"web", "new"}
    if release.name >= "2026-12-31":
        shared.add("unsorted")
        check_unsorted(alpha, "rr")
        check_unsorted(bravo, "sh")
    if release.name >= "2027-01-02":
        shared.add("local")
    if release.name >= "2027-01-09":
        shared.add("tagged")
        check_tags(members)
        for member, other in ((alpha, bravo), (bravo, alpha)):
            with member.session() as session:
                comments = " ".join(session.get("history/revision/comment"))
            assert f"apart on {other.name}" in comments, "the version log has kept the comment"
    assert set(servers(alpha)) == shared | {"own"} and set(servers(bravo)) == shared
    for member, description in ((alpha, None), (bravo, "of bravo")):
        web = servers(member)["web"]
        assert web.findtext("description") == description
        assert web.findtext("scheduler").rpartition(":")[2] == "lc"
        assert web.findtext("real-server/weight") == "5"
        assert web.findtext("real-server/order/reason") == "new disk"
        assert not list(member.state.glob("*.kept")), member.log()
    if (release / "bravo" / "maintenance").exists():
        assert bravo.status().findtext("duty") == "maintenance"
        assert bravo.status().findtext("maintenance/reason") == "new fan"
    if release.name >= "2027-01-03":
        assert bravo.status().findtext("move/kind") == "maintenance"
        for member in members:
            assert f"source-address {member.address}" in member.do("config", "snmp-agent")
    if has_gap:
        assert links(alpha) == links(bravo) == {1: SECOND}
        wait_for(lambda: "secure (reference-missing)" in bravo.noria("status").out, "the warning")
    if release.name >= "2027-01-02":  # a take-back ends only the drain of the maintenance
        wait_for_reasons(members, {"new disk", "noria group maintenance bravo"})
        bravo.do("group", "take-back", "--force")
        wait_for_reasons(members, {"new disk"})
