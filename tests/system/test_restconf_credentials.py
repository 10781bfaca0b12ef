"""A credential that has ended stays ended, on each member of a group."""

import contextlib
import itertools
import json
import re

import pytest

from daemon import AGENT
from group_sync import DELETE, edit, in_sync, item, running
from kit.nodes import wait_until_whole
from netconf import wait_for
from restconf import DATA, settings
from restconf_group import users, wired_pair

pytestmark = pytest.mark.threads

TOKENS = f"{DATA}/noria-restconf:restconf/token"
NUMBERS = itertools.count()


@pytest.fixture(name="pair", scope="module")
def fixture_pair(tmp_path_factory):
    with wired_pair(tmp_path_factory.mktemp("pair")) as pair:
        yield pair


def create(member, user="admin", name=None):
    """The name of a new token, and the token."""
    name = name or f"token{next(NUMBERS)}"
    made = json.loads(member.do("--json", "call", "create-token", "name", name, "user", user))
    return name, made.popitem()[1]["token"]


def admits(member, token):
    with member.client(token=token) as client:
        return client.ask("GET", "/restconf").status == 200


def ends(members, token):
    wait_for(lambda: not any(admits(member, token) for member in members), "the token's end")


def revision(member):
    return max(int(number.text) for number in member.read(
        '<history xmlns="urn:noria:yang:noria-history"/>').iter("number"))


def test_a_rollback_revives_no_token_and_ends_none(pair):
    alpha, bravo = pair
    name, leaked = create(alpha)
    earlier, saved = revision(bravo), alpha.do("config", "--show-secrets", "restconf", "token")
    assert "<ok/>" in edit(alpha, item("since"))
    alpha.do("configure", text=f"delete restconf token {name}\ncommit\n")
    _, newer = create(alpha)
    bravo.do("configure", text=f"rollback {earlier}\ncommit\n")
    assert "since" not in running(alpha) and name not in running(alpha)
    (alpha.folder / "saved").write_text(saved)
    alpha.do("configure", text=f"load {alpha.folder}/saved\ncommit\n")
    alpha.restart()
    wait_for(alpha.serves, "RESTCONF")
    assert [(admits(one, leaked), admits(one, newer)) for one in pair] == [(False, True)] * 2
    in_sync(*pair)
    assert admits(alpha, create(bravo, name=name)[1])


def test_a_commit_ends_tokens_only_when_it_is_confirmed(pair):
    alpha, _ = pair
    robot = users(alpha.folder.parent, "robot")
    assert "<ok/>" in edit(alpha, robot)
    (deleted, one), (name, other) = create(alpha), create(alpha, "robot")
    saved = re.search(f"<token><name>{deleted}<.*?</token>", running(alpha))[0]

    def admitted():
        return {admits(member, token) for member in pair for token in (one, other)}

    with alpha.session() as session:
        for end, valid in (("<cancel-commit/>", True), ("<commit/>", False)):
            for step in (settings(f"<token {DELETE}><name>{deleted}</name></token>"),
                         f'<netconf-server xmlns="{AGENT}"><user {DELETE}><name>robot</name></user>'
                         "</netconf-server>"):
                session.edit(step)
                session.rpc("<commit><confirmed/></commit>")
            assert admitted() == {False}
            session.rpc(end)
            wait_for(lambda: "<ok/>" in edit(alpha, robot + settings(saved)), "the commit's end")
            in_sync(*pair)
            assert admitted() == {valid}
        brief = settings(
            f"<token><name>brief</name><user>robot</user><hash>{'a' * 64}</hash></token>")
        for step in (brief, settings(f"<token {DELETE}><name>brief</name></token>"), brief):
            session.edit(step)
            session.rpc("<commit><confirmed/></commit>")
        assert "brief" in session.get("restconf/token[revoked]/name")
    with alpha.client() as admin:
        assert "revoked" in admin.get(f"{TOKENS}={name}")["noria-restconf:token"][0]


@pytest.mark.parametrize("obstacle", ["lock", "confirmed commit"])
def test_a_revocation_waits_for_nobody(pair, obstacle):
    alpha, bravo = pair
    (first, one), (second, other), (_, kept) = (create(alpha) for _ in range(3))
    with alpha.session() as holder, bravo.client() as admin, bravo.client("ops") as ops:
        if obstacle == "lock":
            holder.rpc("<lock><target><running/></target></lock>")
        else:
            holder.edit(item("trial"))
            holder.rpc("<commit><confirmed/></commit>")
        assert ops.ask("DELETE", f"{TOKENS}={first}").status == 403 and admits(bravo, one)
        assert admin.ask("DELETE", f"{TOKENS}={first}").status == 204 and not admits(bravo, one)
        assert "entry-stays" in alpha.do("call", "revoke-token", "name", second)
        ends(pair, one)
        ends(pair, other)
    wait_for(lambda: "<ok/>" in edit(alpha, item("after")), "the end of the obstacle")
    assert [admits(bravo, token) for token in (one, other, kept)] == [False, False, True]
    assert "entry-stays" not in bravo.do("call", "revoke-token", "name", first)
    assert f"<name>{first}</name>" not in running(alpha)


def test_a_member_that_was_away_never_accepts_a_revoked_token(pair):
    alpha, bravo = pair
    name, token = create(alpha)
    assert admits(bravo, token)
    bravo.stop()
    alpha.wait_for_present()
    alpha.do("call", "revoke-token", "name", name)
    bravo.start()
    wait_for(bravo.serves, "RESTCONF")
    assert not admits(bravo, token)
    wait_until_whole(*pair)
    in_sync(*pair)


def test_a_merge_revives_no_token(pair):
    alpha, bravo = pair
    name, token = create(alpha)
    bravo.cut()
    alpha.wait_for_present()
    bravo.wait_for_present()
    told = alpha.do("call", "revoke-token", "name", name)
    assert "lacking-member" in told and "bravo" in told
    assert "<ok/>" in edit(bravo, settings(
        f"<token><name>{name}</name><expires>2099-01-01T00:00:00Z</expires></token>"))
    _, newer = create(bravo)
    bravo.mend()
    wait_until_whole(*pair)
    wait_for(lambda: alpha.noria("group", "resolve", "--take", "bravo", "--yes").status == 0,
             "the conflict")
    in_sync(*pair)
    assert [(admits(one, token), admits(one, newer)) for one in pair] == [(False, True)] * 2


def test_a_deleted_user_loses_sessions_and_tokens(pair):
    alpha, bravo = pair
    guest = users(alpha.folder.parent, "guest")
    assert "<ok/>" in edit(alpha, guest)
    _, token = create(alpha, "guest")
    with contextlib.ExitStack() as stack:
        gone = [stack.enter_context(member.user_session("guest")) for member in pair]
        other = stack.enter_context(bravo.user_session("ops"))
        assert "<ok/>" in edit(alpha, f'<netconf-server xmlns="{AGENT}"><user {DELETE}>'
                                      "<name>guest</name></user></netconf-server>")
        for session in gone:
            with pytest.raises(EOFError):
                session.receive()
        other.data("running")
    assert "<ok/>" in edit(alpha, guest)
    assert not any(admits(member, token) for member in pair)
