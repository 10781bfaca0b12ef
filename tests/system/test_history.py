"""The last revisions of running: who made them, what they held, and the way back."""

import itertools
import re
import shutil

import pytest
from ncclient import manager
from ncclient.operations import RPCError
from ncclient.xml_ import to_ele

from daemon import SOURCE, nacm
from kit.access import GROUPS, HASH, RULES
from netconf import RpcError, item, items, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

pytestmark = [pytest.mark.smoke, pytest.mark.confined, pytest.mark.loopback]

HISTORY = "urn:noria:yang:noria-history"
LIMIT = 50
FOLDS = 1 << 20  # a journal of so many octets is folded


def commit(session, value, comment=None, name="a"):
    session.edit(items(item(name, f"<value>{value}</value>")))
    said = f'<comment xmlns="{HISTORY}">{comment}</comment>' if comment else ""
    session.rpc(f"<commit>{said}</commit>")


def history(session):
    """The revisions, each as a dictionary of its leaves; the newest last."""
    data = session.data("get", f'<filter><history xmlns="{HISTORY}"/></filter>')
    return [dict(re.findall(r"<([\w-]+)>([^<]*)</", entry))
            for entry in re.findall(r"<revision>(.*?)</revision>", data, re.S)]


def newest(session):
    return int(history(session)[-1]["number"])


def call(session, operation, number, more=""):
    return session.rpc(f'<{operation} xmlns="{HISTORY}"><number>{number}</number>{more}'
                       f"</{operation}>")


def request(operation, number, more=""):
    return to_ele(f'<{operation} xmlns="{HISTORY}"><number>{number}</number>{more}</{operation}>')


def login(daemon, user):
    return manager.connect(host="127.0.0.1", port=daemon.ssh_port, hostkey_verify=False,
                           timeout=120, username=user, password="secret", allow_agent=False,
                           look_for_keys=False)


def value_of(text, name="a"):
    found = re.search(f"<name>{name}</name><value>([^<]*)</value>", text)
    return found.group(1) if found else None


def side(reply, name):
    found = re.search(f"<{name}[^>]*>(.*)</{name}>", reply, re.S)
    return found.group(1) if found else ""


def test_history_tells_who_changed_what_when_and_why(session):
    commit(session, "1", "the first of two")
    session.edit(items(item("a", "<value>2</value>")), target="running")
    first, second = history(session)[-2:]
    assert int(second["number"]) == int(first["number"]) + 1
    assert (first["user"], first["protocol"], first["comment"]) == (
        "root", "netconf", "the first of two")
    assert "comment" not in second
    assert first["committed"] <= second["committed"]


def test_history_keeps_a_revision_as_it_was(session):
    commit(session, "1")
    number = newest(session)
    commit(session, "2")
    commit(session, "x", name="b")
    reply = call(session, "get-revision", number)
    assert value_of(reply) == "1" and "<name>b</name>" not in reply
    assert "<snmp-agent" in reply, "all of it is there"


def test_history_compares_a_revision_with_running(session):
    commit(session, "same", name="c")
    commit(session, "1")
    number = newest(session)
    commit(session, "2")
    commit(session, "x", name="b")
    reply = call(session, "compare-revision", number)
    assert value_of(side(reply, "revision")) == "1"
    assert value_of(side(reply, "running")) == "2"
    assert value_of(side(reply, "running"), "b") == "x"
    assert "<name>b</name>" not in side(reply, "revision")
    assert "same" not in reply and "<snmp-agent" not in reply, "what is equal is left out"


def test_history_rolls_the_candidate_back(session):
    commit(session, "1")
    number = newest(session)
    commit(session, "2")
    commit(session, "x", name="b")
    call(session, "rollback", number)
    assert value_of(session.data("running")) == "2", "until the user commits"
    session.commit()
    assert session.get("null/item/held") == ["1"]


def test_history_rolls_running_back_at_once(session):
    commit(session, "1")
    number = newest(session)
    commit(session, "2")
    session.edit(items(item("b")))
    call(session, "rollback", number, "<commit/>")
    assert session.get("null/item/held") == ["1"]
    assert "<name>b</name>" in session.data("candidate"), "the candidate is another matter"
    assert history(session)[-1]["comment"] == f"rollback to {number}"


@own_daemon
def test_history_is_the_same_after_a_crash(daemon):
    with daemon.session() as session:
        for value in range(3):
            commit(session, value, f"number {value}")
        before = history(session)
        daemon.kill()
    daemon.start()
    with daemon.session() as session:
        assert history(session) == before
        assert value_of(call(session, "get-revision", before[-2]["number"])) == "1"


@own_daemon
def test_history_outlives_folds_and_is_bounded(daemon):
    with daemon.session() as session:
        for value in range(8):  # each fold leaves files
            commit(session, str(value) + " " * (FOLDS // 2), f"large {value}")
        wait_for(lambda: daemon.log().count("folded the journal") >= 2, "two folds")
        large = [entry for entry in history(session) if entry.get("comment") == "large 1"]
        assert value_of(call(session, "get-revision", large[0]["number"])).strip() == "1"
        for value in range(LIMIT + 1):
            commit(session, f"small {value}")
        listed = history(session)
        assert len(listed) == LIMIT
        assert value_of(call(session, "get-revision", listed[0]["number"])) == "small 1"
        for value in range(LIMIT):  # a watched revision may take two numbers
            commit(session, f"later {value}")
        for value in range(6):
            commit(session, str(value) + " " * (FOLDS // 2))
        wait_for(lambda: not list(daemon.state.glob("history.00000000000000000000")),
                 "the end of what no revision needs")
        for entry in history(session):
            call(session, "get-revision", entry["number"])


@own_daemon
def test_large_files_are_listed_as_they_grow_and_move(daemon):
    comments = []
    with daemon.session() as session:
        for number, size in enumerate((3 * FOLDS, 0, FOLDS, 0, 0, FOLDS, 0)):
            comments.append(f"commit {number}")
            commit(session, "x" * size, comments[-1], name=f"n{number}")
            assert [entry["comment"] for entry in history(session)
                    if "comment" in entry][-len(comments):] == comments


@own_daemon
def test_history_without_some_of_its_files_gives_no_wrong_revision(daemon):
    with daemon.session() as session:
        for value in itertools.takewhile(
                lambda _: daemon.log().count("folded the journal") < 3, itertools.count()):
            commit(session, str(value) + " " * (FOLDS // 2), name=f"n{value}")
        journals = sorted(daemon.state.glob("history.*"))
        wholes = sorted(daemon.state.glob("history-running.*"))
        number = int(journals[-1].suffix[1:]) + 1
        assert call(session, "get-revision", number)
        journals[-2].unlink()
        wholes[-1].unlink()
        with pytest.raises(RpcError) as refused:
            call(session, "rollback", number)
        assert refused.value.tag == "data-missing"


def test_history_has_no_other_revisions(session):
    commit(session, "1")
    for operation in ("get-revision", "compare-revision", "rollback"):
        for number in (0, newest(session) + 1, 2 ** 64 - 1):
            with pytest.raises(RpcError) as refused:
                call(session, operation, number)
            assert refused.value.tag == "data-missing", (operation, number)
        with pytest.raises(RpcError) as refused:
            session.rpc(f'<{operation} xmlns="{HISTORY}"/>')
        assert refused.value.tag == "missing-element"
    assert value_of(session.data("candidate")) == "1"


@pytest.mark.parametrize("comment", ["two\nlines", "&#9;tab", "x" * 256])
def test_history_refuses_a_comment_that_is_no_line(session, comment):
    session.edit(items(item("a")))
    with pytest.raises(RpcError) as refused:
        session.rpc(f'<commit><comment xmlns="{HISTORY}">{comment}</comment></commit>')
    assert refused.value.tag == "invalid-value"
    assert "<item>" not in session.data("running")


def test_history_shows_what_was_not_confirmed(session):
    commit(session, "1")
    session.edit(items(item("a", "<value>2</value>")))
    session.rpc("<commit><confirmed/></commit>")
    session.rpc("<cancel-commit/>")
    assert history(session)[-1]["protocol"] == "rollback"


def test_history_shows_and_changes_what_a_user_may(daemon_factory):
    users = f"<user><name>reader</name><password>{HASH}</password></user>"
    daemon = daemon_factory(start=False, null=True)
    daemon.config.write_text(daemon.default_configuration(users) + nacm(GROUPS, RULES))
    daemon.start()
    with daemon.session() as root:
        commit(root, "secret", name="hidden")
        commit(root, "open", name="shown")
        number = newest(root)
        commit(root, "other", name="hidden")
        with login(daemon, "reader") as reader:
            for operation in ("get-revision", "compare-revision"):
                reply = reader.dispatch(request(operation, number)).xml
                assert "hidden" not in reply and "secret" not in reply and HASH not in reply
            for more in ("", "<commit/>"):
                with pytest.raises(RPCError) as refused:
                    reader.dispatch(request("rollback", number, more))
                assert refused.value.tag == "access-denied"
                assert "hidden" not in str(refused.value.to_dict())
        assert value_of(root.data("running"), "hidden") == "other"


def test_history_begins_with_what_a_release_has_stored(daemon_factory):
    daemon = daemon_factory(start=False, null="all")
    shutil.copytree(SOURCE / "tests" / "released" / "2026-11-29", daemon.state)
    daemon.start()
    with daemon.session() as session:
        old = history(session)
        assert len(old) > 2 and "user" not in old[0]
        reply = call(session, "get-revision", old[-1]["number"])
        assert "<name>shop</name>" in reply
