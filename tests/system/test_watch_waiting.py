"""A request behind a watch: it applies the edits of its arrival, and is checked twice."""

import concurrent.futures
import contextlib
import json
import select

import pytest

import cli
from daemon import USER, nacm
from kit.pairs import fixture_pair  # noqa: F401 (a fixture)
from kit.watches import (HISTORY, SLOW_SCRIPT, SOON, WATCH, commit,  # noqa: F401 (fixtures)
                         error_of, find_way_back, fixture_node, fixture_started, is_on_trial)
from netconf import AGENT, SERVERS, RpcError, stays, wait_for
from restconf import DATA, JSON, REAL, VS, basic

pytestmark = pytest.mark.sanitized

NO_WATCH = f'<watch xmlns="{HISTORY}">false</watch>'
WRITER = "wanda"
STALE = "<persist-id>stale</persist-id>"
SLIP = "set virtual-server slow health check page timeout 60 http url /"
WEIGHT = "set virtual-server web real-server 10.0.0.1:80 weight 9"


def is_watched(node):
    return "<watched>" in node.state_of_commit()


def let_wait(session, request):
    """Send a request, and see that it gets no reply."""
    session.request(request)
    stays(lambda: not select.select([session.socket], [], [], 0)[0], "the wait", 0.4)


def refusal(node, request):
    with node.session() as session, pytest.raises(RpcError) as caught:
        session.rpc(request)
    return caught.value


def as_user(node, *words, text=None):
    return cli.noria(node, "-H", f"{WRITER}@127.0.0.1:{node.ssh_port}", *words, text=text,
                     NORIA_SSH=node.ssh)


def add_writer(node):
    """The user may change virtual servers, and has no rule for any operation."""
    user = node.user.replace(f"<name>{USER}<", f"<name>{WRITER}<")
    with node.session() as session:
        session.edit(f'<netconf-server xmlns="{AGENT}">{user}</netconf-server>' + nacm(
            f"<group><name>web</name><user-name>{WRITER}</user-name></group>",
            "<rule-list><name>web</name><group>web</group><rule><name>servers</name>"
            f'<path xmlns:v="{SERVERS}">/v:virtual-servers</path><action>permit</action></rule>'
            "</rule-list>"), "running")


@pytest.mark.threads
@pytest.mark.parametrize("policy", ["false", "true"])
def test_watch_rolls_back_for_good_and_tells_the_way_back(node, policy):
    node.do(f"set commit-policy watch {policy}")
    node.do("commit")
    with node.watching() as watched, node.session() as waiting:
        node.do(WEIGHT)
        let_wait(waiting, "<commit/>")
        node.do("commit --cancel")
        way_back = find_way_back(error_of(watched))
        waiting.reply()
    assert node.weight() == "9" and "page" not in node.do("config --candidate")
    node.do("set virtual-server web description half-done")
    node.do(way_back)
    changes = node.do("compare")
    assert "page" in changes and "half-done" in changes and "weight" not in changes
    node.do("commit --no-watch")
    assert node.weight() == "9" and "page" in node.do("config")


@pytest.mark.threads
def test_watch_gives_each_waiting_commit_its_own_edits(node):
    node.do("set virtual-server shop address 192.0.2.3:80 real-server "
            f"127.0.0.1:{node.silent.getsockname()[1]}")
    node.do("commit")
    with node.watching() as first, node.session() as second, node.session() as third, \
            node.session() as twin:
        node.do(SLIP.replace("page", "other").replace("slow", "shop"))
        let_wait(second, f"<commit>{WATCH}</commit>")
        let_wait(twin, "<commit/>")
        node.do(WEIGHT)
        let_wait(third, "<commit/>")
        node.do("set virtual-server web description half-done")
        node.do("commit --cancel")
        way_back = find_way_back(error_of(first))
        wait_for(lambda: "other" in node.do("config") and is_watched(node), "the second watch")
        node.do(way_back)
        node.do("commit --cancel")
        assert find_way_back(error_of(second)) == find_way_back(error_of(twin))
        third.reply()
    running, rest = node.do("config"), node.do("compare")
    assert node.weight() == "9" and not any(w in running for w in ("page", "other", "half-done"))
    assert "page" in rest and "half-done" in rest and "other" not in rest and "weight" not in rest


def test_watch_leaves_the_edits_of_a_refused_commit_and_of_a_private_candidate(node):
    node.do("set commit-policy refuse-loss true")
    node.do("commit")
    node.do("delete virtual-server web")
    assert "redo" not in refusal(node, f"<commit>{WATCH}</commit>").message
    assert "web" in node.do("compare")
    node.do("discard")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        done = pool.submit(cli.noria, node, "--private", "configure",
                           text=f"{SLIP}\ncommit --watch\n")
        wait_for(lambda: is_watched(node), "the watch")
        node.do("commit --cancel")
        assert "rolled back" in done.result().err and "redo" not in done.result().err


def test_watch_on_another_member_adds_nothing_to_a_waiting_commit(pair):
    alpha, bravo = pair
    alpha.commit(*SLOW_SCRIPT)
    with concurrent.futures.ThreadPoolExecutor() as pool, bravo.session() as waiting:
        error = pool.submit(commit, alpha, "set vrrp script proxy command '/usr/bin/test -d /'")
        wait_for(lambda: is_on_trial(bravo), "the trial")
        bravo.do(*"set virtual-server web description early".split())
        let_wait(waiting, "<commit/>")
        bravo.do(*"set virtual-server web scheduler lc".split())
        assert refusal(bravo, f"<commit>{STALE}{NO_WATCH}</commit>").tag == "invalid-value"
        bravo.do("commit", "--cancel")
        waiting.reply()
        alpha.do(*find_way_back(error.result(SOON)).split())
    running = alpha.do("config")
    assert "early" in running and "scheduler lc" not in running and "test -d" not in running
    assert "test -d" in alpha.do("compare") and "early" not in alpha.do("compare")


@pytest.mark.parametrize("edit, request_, tag", [
    (None, f"<cancel-commit>{STALE}</cancel-commit>", "invalid-value"),
    (None, f"<commit>{STALE}</commit>", "invalid-value"),
    (None, f"<commit>{STALE}{NO_WATCH}</commit>", "invalid-value"),
    ("set virtual-server twin address 192.0.2.2:80", f"<commit>{NO_WATCH}</commit>", None),
    ("delete virtual-server web", f"<commit>{NO_WATCH}</commit>", "operation-failed")],
    ids=["cancel", "commit", "no-watch", "invalid", "loss"])
def test_watch_outlasts_a_refused_request(node, edit, request_, tag):
    node.do("set commit-policy refuse-loss true")
    node.do("commit")
    with node.watching() as watched:
        if edit:
            node.do(edit)
        found = refusal(node, request_).tag
        assert found == (tag or found)
        stays(lambda: is_watched(node), "the watch", 0.5)
        node.do("commit --cancel")
        assert "cancelled" in error_of(watched)


def test_watch_of_a_confirmed_commit_knows_its_token(node):
    terms, token = "<confirmed/><persist>mine</persist>", "<persist-id>mine</persist-id>"
    with node.watching(terms) as watched, node.session() as other:
        assert refusal(node, f"<commit>{NO_WATCH}</commit>").tag == "in-use"
        stays(lambda: is_watched(node), "the watch", 0.5)
        other.rpc(f"<cancel-commit>{token}</cancel-commit>")
        assert "cancelled" in error_of(watched)
    with node.watching(terms) as watched, node.session() as other:
        other.rpc(f"<commit>{token}{NO_WATCH}</commit>")
        watched.reply()
    assert "page" in node.do("config") and "expires" not in node.state_of_commit()


def test_watch_of_a_confirmed_commit_has_its_token_on_each_member(pair):
    alpha, bravo = pair
    alpha.commit(*SLOW_SCRIPT)
    with concurrent.futures.ThreadPoolExecutor() as pool, bravo.session() as other:
        error = pool.submit(commit, alpha, "set vrrp script proxy command '/usr/bin/test -d /'",
                            more="<confirmed/><persist>mine</persist>")
        wait_for(lambda: is_on_trial(bravo), "the trial")
        assert refusal(bravo, f"<commit>{NO_WATCH}</commit>").tag == "in-use"
        stays(lambda: not error.done(), "the watch", 1)
        other.rpc(f"<commit><persist-id>mine</persist-id>{NO_WATCH}</commit>")
        assert error.result(SOON) is None
    assert "test -d" in alpha.do("config") and not is_on_trial(alpha)


def test_watch_of_another_user_is_ended_only_by_a_rule(node):
    add_writer(node)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        with node.watching() as watched:
            done = as_user(node, "commit", "--cancel")
            assert done.status == 1 and "takes a rule" in " ".join(done.err.split()), done
            node.do(WEIGHT)
            hurried = pool.submit(as_user, node, "commit", "--no-watch")
            stays(lambda: is_watched(node) and not hurried.done(), "the watch", 2)
            node.do("commit --cancel")
            assert "cancelled" in error_of(watched)
        assert hurried.result().status == 0 and node.weight() == "9"
        for word, status in (("--cancel", 1), ("--no-watch", 0)):
            node.do(SLIP)
            own = pool.submit(as_user, node, "commit", "--watch")
            wait_for(lambda: is_watched(node), "the watch")
            assert as_user(node, "commit", word).status == 0
            assert own.result(SOON).status == status


@contextlib.contextmanager
def ending_rights(node, line):
    """Commit a line between a watch and the request that the caller makes."""
    with node.watching(), node.session() as first:
        node.do(line)
        let_wait(first, "<commit/>")
        yield lambda: node.do("commit --cancel")
        first.reply()
    assert node.weight() == "3"


@pytest.mark.parametrize("line", [
    f"delete netconf-server user {WRITER}", f"delete nacm groups group web user-name {WRITER}",
    "set nacm rule-list web rule no rpc-name commit action deny"],
    ids=["user", "data", "operation"])
def test_watch_lets_no_commit_outlast_its_login_or_rights(node, line):
    add_writer(node)
    with concurrent.futures.ThreadPoolExecutor() as pool, ending_rights(node, line) as go_on:
        done = pool.submit(as_user, node, "--private", "configure", text=f"{WEIGHT}\ncommit\n")
        stays(lambda: not done.done(), "the wait", 3)
        go_on()
        assert done.result().status and "request waited" in " ".join(done.result().err.split())


def test_watch_lets_no_restconf_request_outlast_its_user(node):
    with node.client() as client, \
            ending_rights(node, "delete netconf-server user admin") as go_on:
        client.connection.request("PATCH", DATA + REAL, json.dumps(
            {f"{VS}:real-server": [{"weight": 9}]}),
            {"Authorization": basic("admin"), "Content-Type": JSON})
        stays(lambda: is_watched(node), "the watch", 1)
        go_on()
        assert client.connection.getresponse().status == 403


def test_the_end_of_a_confirmed_commit_names_an_absent_member(pair):
    alpha, bravo = pair
    bravo.stop()
    alpha.wait_for_present()
    for words in (["--cancel"], []):
        alpha.do(*"set virtual-server web description tried".split())
        alpha.do("commit", "--confirm", "1m")
        assert "bravo is away" in alpha.do("commit", *words)
