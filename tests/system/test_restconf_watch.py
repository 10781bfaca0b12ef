"""RESTCONF behind a watch: revocations, logins that end, preconditions, and the watch's end."""

import contextlib
import hashlib
import itertools
import json
import select

import pytest

from kit.watches import error_of, fixture_node, fixture_started  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from restconf import DATA, HASH, JSON, REAL, VS, WEB

pytestmark = pytest.mark.threads

OPERATIONS = "/restconf/operations"
TOKENS = f"{DATA}/noria-restconf:restconf/token"
USERS = f"{DATA}/noria-agent:netconf-server/user"
WEIGHT, NINE = f"{DATA}{REAL}/weight", {f"{VS}:weight": 9}
NUMBERS = itertools.count()


@pytest.fixture(name="admin")
def fixture_admin(node):
    with node.client() as client:
        yield client


def token_entry(user, token):
    return {"noria-restconf:token": [
        {"name": "ci", "user": user, "hash": hashlib.sha256(token.encode()).hexdigest()}]}


def create(admin, user="olga"):
    """Return the header Authorization for a new token with the name ci."""
    token = f"token{next(NUMBERS)}"
    assert admin.ask("PUT", f"{TOKENS}=ci", token_entry(user, token)).status == 201
    return f"Bearer {token}"


def admits(node, token):
    with node.client(authorization=token) as client:
        return client.ask("GET", "/restconf").status == 200


def is_watched(node):
    return "<watched>" in node.state_of_commit()


@contextlib.contextmanager
def waiting(client, method, path, body=None, **headers):
    """Send a request that gets no reply for now. Yield a function that awaits its status."""
    with client:
        assert client.ask("GET", "/restconf").status == 200
        client.connection.request(method, path, body and json.dumps(body), {
            "Authorization": client.authorization, "Content-Type": JSON, **headers})
        stays(lambda: not select.select([client.connection.sock], [], [], 0)[0], "the wait", 0.5)
        yield lambda: client.connection.getresponse().status


def cancel(node, watched):
    node.do("commit --cancel")
    assert "cancelled" in error_of(watched)


def delete_entry(admin):
    assert admin.ask("DELETE", f"{TOKENS}=ci").status == 204


def call_revoke_token(admin):
    assert "entry-stays" in admin.ask("POST", f"{OPERATIONS}/noria-restconf:revoke-token",
                                      {"noria-restconf:input": {"name": "ci"}}).text


@pytest.mark.parametrize("revoke", [delete_entry, call_revoke_token])
def test_a_revocation_is_answered_during_a_watch(node, admin, revoke):
    token = create(admin)
    with node.watching() as watched:
        revoke(admin)
        assert not admits(node, token) and is_watched(node)
        cancel(node, watched)
    assert not admits(node, token)
    assert [admin.ask("DELETE", f"{TOKENS}=ci").status for _ in range(2)] == [204, 404]


@pytest.mark.parametrize("method, path, body", [
    ("DELETE", f"{USERS}=olga", None), ("PUT", f"{TOKENS}=ci", token_entry("olga", "another"))])
def test_an_edit_ends_a_token_before_it_waits_and_its_client_leaves(node, admin, method, path,
                                                                    body):
    token = create(admin)
    with node.watching() as watched:
        with waiting(node.client(), method, path, body):
            wait_for(lambda: not admits(node, token), "the token's end")
        cancel(node, watched)
    assert not admits(node, token)


def test_an_edit_that_is_refused_or_previewed_ends_no_token(node, admin):
    token = create(admin)
    with node.watching() as watched, node.client("eve") as eve:
        assert eve.ask("DELETE", f"{TOKENS}=ci").status == 403
        assert admin.ask("DELETE", f"{TOKENS}=ci", If_Match='"old"').status == 412
        assert admin.ask("DELETE", f"{TOKENS}=ci?preview=true").status == 204
        with (waiting(node.client("eve"), "DELETE", f"{USERS}=olga") as denied,
              waiting(node.client(), "DELETE", f"{USERS}=olga", **{"If-Match": '"old"'}) as stale):
            cancel(node, watched)
            assert (denied(), stale()) == (403, 412)
    assert admits(node, token)


def test_an_edit_that_names_a_loss_ends_no_token(node, admin):
    token = create(admin)
    node.do("set commit-policy refuse-loss true")
    node.do("commit")
    with node.watching() as watched:
        assert admin.patch(f"{DATA}?watch=false", ("delete", WEB, {}), (
            "delete", f"{USERS}=olga".removeprefix(DATA), {})).error["error-app-tag"] == "loss"
        cancel(node, watched)
    assert admits(node, token)


def test_an_edit_that_has_ended_a_token_never_says_that_nothing_has_changed(node, admin):
    token = create(admin)
    with node.watching() as watched:
        tag = admin.ask("GET", DATA + WEB).headers["ETag"]
        with waiting(node.client(), "DELETE", f"{USERS}=olga", **{"If-Match": tag}) as status:
            cancel(node, watched)
            assert status() == 500
    assert not admits(node, token) and "<name>olga<" in node.running()


def test_a_token_can_replace_and_delete_itself(node, admin):
    token = create(admin, "admin")
    with node.watching() as watched, waiting(node.client(authorization=token), "PUT",
                                             f"{TOKENS}=ci", token_entry("admin", "own")) as status:
        cancel(node, watched)
        assert status() == 204
    with node.client(authorization="Bearer own") as client:
        delete_entry(client)
    assert "<name>ci<" not in node.running()


NEW_PASSWORD = {"noria-agent:password": HASH.replace("I2", "J2")}
HARMLESS = ("PUT", f"{USERS}=eve/password", NEW_PASSWORD)


@pytest.mark.parametrize("end, earlier", [
    (None, HARMLESS), ("token", HARMLESS), ("user", ("DELETE", f"{USERS}=olga")),
    ("password", ("PUT", f"{USERS}=olga/password", NEW_PASSWORD)),
    ("right", ("PATCH", f"{DATA}/ietf-netconf-acm:nacm/rule-list=weights", {
        "ietf-netconf-acm:rule-list": [
            {"rule": [{"name": "no", "rpc-name": "edit-config", "action": "deny"}]}]}))])
def test_a_request_that_has_waited_needs_its_login_still(node, admin, end, earlier):
    client = node.client("olga", create(admin) if end == "token" else None)
    with node.watching() as watched, contextlib.ExitStack() as stack:
        first = stack.enter_context(waiting(node.client(), *earlier))
        second = stack.enter_context(waiting(client, "PUT", WEIGHT, NINE))
        if end == "token":
            delete_entry(admin)
        cancel(node, watched)
        assert (first(), second()) == (204, 403 if end else 204)
    assert node.weight() == ("3" if end else "9")


@pytest.mark.parametrize("method, path, body", [
    ("PUT", WEIGHT, NINE),
    ("POST", f"{OPERATIONS}/noria-restconf:create-token",
     {"noria-restconf:input": {"name": "ci", "user": "olga"}})])
def test_if_match_is_compared_at_the_turn(node, admin, method, path, body):
    with node.watching() as watched:
        tag = admin.ask("GET", DATA + WEB).headers["ETag"]
        with waiting(node.client(), method, path, body, **{"If-Match": tag}) as status:
            cancel(node, watched)
            assert status() == 412
    assert node.weight() == "3" and "<name>ci<" not in node.running()


def test_an_edit_ends_a_watch_unless_it_is_refused(node, admin):
    node.do("set commit-policy refuse-loss true")
    node.do("commit")
    with node.watching() as watched, waiting(node.client("olga"), "PUT", f"{WEIGHT}?watch=false",
                                             {f"{VS}:weight": 3}) as without_rule:
        assert [answer.status for answer in (
            admin.ask("PUT", f"{WEIGHT}?watch=false", NINE, If_Match='"old"'),
            admin.ask("DELETE", f"{DATA}{WEB}x?watch=false"),
            admin.ask("DELETE", f"{DATA}{WEB}?watch=false"),
            admin.ask("DELETE", f"{DATA}{WEB}?watch=false&preview=true"))] == [412, 404, 412, 200]
        stays(lambda: is_watched(node), "the watch", 0.5)
        tag = admin.ask("GET", DATA + WEB).headers["ETag"]
        assert admin.ask("PUT", f"{WEIGHT}?watch=false", NINE, If_Match=tag).status == 204
        watched.reply()
        assert without_rule() == 204
    assert node.weight() == "9" and "timeout" in node.do("config virtual-server slow")


def test_an_edit_can_ask_for_a_watch(node, admin):
    check = {f"{VS}:virtual-server": [{"noria-health:health": {
        "check": [{"name": "page", "timeout": "60", "http": {"url": [{"path": "/"}]}}]}}]}
    tag = admin.ask("GET", DATA + WEB).headers["ETag"]
    with waiting(node.client(), "PATCH", f"{DATA}/{VS}:virtual-servers/virtual-server=slow"
                 "?watch=true", check, **{"If-Match": tag}) as status:
        wait_for(lambda: is_watched(node), "the watch")
        assert admin.ask("PUT", f"{WEIGHT}?watch=false", NINE).status == 204
        assert status() == 204
