"""A session that asks for a private candidate neither sees nor commits the edits of others."""

import re

import pytest
from ncclient.operations import RPCError
from ncclient.xml_ import to_ele

from group_sync import in_sync
from kit.limits import met, setting, state
from kit.logins import fixture_users  # noqa: F401 (a fixture)
from kit.networks import Network
from netconf import BASE, RpcError, item, items, real, server, servers, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

pytestmark = pytest.mark.sanitized

PRIVATE = "urn:ietf:params:netconf:capability:private-candidate:1.0"
SPACE = "urn:ietf:params:xml:ns:yang:ietf-netconf-private-candidate"
DELETE = "<delete-config><target><candidate/></target></delete-config>"
VALIDATE = "<validate><source><candidate/></source></validate>"
TRIAL = "<commit><confirmed/></commit>"
SET_WEIGHT = "set virtual-server web real-server 10.0.0.1 80 weight"


def private(daemon):
    return daemon.session(capabilities=[PRIVATE])


def update(mode=None):
    content = f"<resolution-mode>{mode}</resolution-mode>" if mode else ""
    return f'<update xmlns="{SPACE}">{content}</update>'


def lock(datastore, operation="lock"):
    return f"<{operation}><target><{datastore}/></target></{operation}>"


def values(**given):
    return items("".join(item(name, f"<value>{value}</value>") if value is not None else
                         item(name, operation="delete") for name, value in given.items()))


def held(session, datastore="candidate"):
    text = session.data(datastore, f"<filter>{items('')}</filter>")
    found = re.findall(r"<name>(\w+)</name><value>(\d+)<", text)
    return {name: int(value) for name, value in found}


def refusal(call, *arguments):
    with pytest.raises(RpcError) as refused:
        call(*arguments)
    return refused.value


@pytest.fixture(name="own")
def fixture_own(daemon, session):
    session.set(values(a=1, b=1))
    with private(daemon) as own:
        yield own


def test_three_candidates_do_not_meet(daemon, session, own):
    assert PRIVATE in own.capabilities
    with daemon.session(capabilities=[f"\n {PRIVATE}?a=b "]) as other:
        session.edit(values(shared=1))
        other.edit(values(other=1))
        own.edit(values(a=2))
        assert held(own) == {"a": 2, "b": 1}
        own.commit()
        assert held(session, "running") == {"a": 2, "b": 1}
        assert held(session) == {"a": 2, "b": 1, "shared": 1}
        assert held(other) == {"a": 1, "b": 1, "other": 1}
        other.commit()
        assert held(other) == held(other, "running") == {"a": 2, "b": 1, "other": 1}
        other.edit(values(lost=1))
    wait_for(lambda: not state(session)[0]["private-candidates"], "the end of the candidate")
    session.commit()
    assert held(own) == {"a": 2, "b": 1, "other": 1, "shared": 1}


def test_only_the_capability_itself_asks_for_one(daemon, session):
    with daemon.session(capabilities=[f"{PRIVATE}1", f"urn:x?y={PRIVATE}"]) as other:
        other.edit(values(a=1))
        assert held(session) == {"a": 1}
        assert refusal(other.rpc, update()).tag == "operation-not-supported"
        assert refusal(other.rpc, DELETE).tag == "operation-not-supported"
        assert held(session) == {"a": 1}


def test_discard_keeps_the_copy_and_update_and_delete_renew_it(session, own):
    own.edit(values(a=2))
    session.set(values(b=2))
    own.rpc("<discard-changes/>")
    assert held(own) == {"a": 1, "b": 1}
    own.edit(values(a=3))
    own.rpc(update())
    assert held(own) == {"a": 3, "b": 2}
    session.set(values(b=3))
    own.rpc("<discard-changes/>")
    assert held(own) == {"a": 1, "b": 2}
    own.edit(values(a=4))
    own.rpc(DELETE)
    assert state(session)[0]["private-candidates"] == 0
    assert held(own) == {"a": 1, "b": 3}


@pytest.mark.parametrize("ours, theirs", [(2, 3), (None, 3), (2, None)])
@pytest.mark.parametrize("mode", ["prefer-candidate", "prefer-running"])
def test_a_conflict_is_refused_until_an_update_settles_it(session, own, mode, ours, theirs):
    held(own)
    session.set(values(a=theirs, b=3))  # between the read and the edit
    own.edit(values(a=ours, c=2))
    before = held(own)
    for operation in ("<commit/>", VALIDATE, update(), update("revert-on-conflict")):
        refused = refusal(own.rpc, operation)
        assert refused.app_tag == "edit-conflict" and "name='a'" in refused.path
        assert "root over netconf" in refused.message and mode in refused.message
        assert held(own) == before
    own.rpc(update(mode))
    own.commit()
    winner = ours if mode == "prefer-candidate" else theirs
    assert held(own, "running") == {"b": 3, "c": 2, **({"a": winner} if winner else {})}


def test_a_check_sees_the_present_running_and_no_draft(daemon_factory):
    daemon = daemon_factory(null="all")
    with daemon.session() as session, private(daemon) as own:
        held(own)
        session.set(servers(server("web", "", "192.0.2.1", 80)))
        session.edit(servers(server("incomplete")))
        own.rpc(VALIDATE)
        twin = servers(server("twin", "", "192.0.2.1", 80))
        only_test = "<test-option>test-only</test-option>"
        assert refusal(own.edit, twin, "candidate", None, only_test).app_tag == "data-not-unique"
        own.edit(twin)
        assert refusal(own.commit).app_tag == "data-not-unique"


@own_daemon
def test_copies_and_rollbacks_go_to_the_private_candidate(session, own):
    revision = max(map(int, session.get("history/revision/number")))
    session.set(values(a=2))
    own.rpc(f'<rollback xmlns="urn:noria:yang:noria-history">'
            f'<number>{revision}</number></rollback>')
    own.rpc("<copy-config><target><startup/></target><source><candidate/></source></copy-config>")
    assert held(own) == held(own, "startup") == {"a": 1, "b": 1}
    own.rpc("<copy-config><target><candidate/></target><source><running/></source></copy-config>")
    assert held(own) == held(session) == {"a": 2, "b": 1}


def test_only_the_lock_of_running_concerns_others(daemon, session, own):
    session.rpc(lock("candidate"))
    own.edit(values(a=2))
    own.rpc(lock("candidate"))
    assert refusal(own.rpc, lock("candidate")).tag == "lock-denied"
    with private(daemon) as other:
        other.rpc(lock("candidate"))
        other.set(values(b=2))
    own.rpc(lock("candidate", "unlock"))
    assert "not locked" in refusal(own.rpc, lock("candidate", "unlock")).message
    session.rpc(lock("running"))
    assert refusal(own.commit).tag == "in-use"
    session.rpc(lock("running", "unlock"))
    own.commit()
    assert held(own, "running") == {"a": 2, "b": 2}


def test_a_cancelled_commit_returns_to_its_candidate(session, own):
    own.edit(values(a=2))
    own.rpc(TRIAL)
    own.edit(values(b=None))
    own.rpc(TRIAL)
    own.edit(values(c=2))
    own.rpc("<cancel-commit/>")
    assert held(session, "running") == held(session) == {"a": 1, "b": 1}
    assert held(own) == {"a": 2, "c": 2}
    own.commit()
    assert held(own, "running") == {"a": 2, "c": 2}


@pytest.mark.parametrize("by_time", [True, False])
def test_a_late_confirmation_does_not_make_the_change_again(session, own, by_time):
    own.edit(values(a=2))
    if by_time:
        own.rpc("<commit><confirmed/><confirm-timeout>1</confirm-timeout></commit>")
    else:
        own.rpc(TRIAL)
        session.rpc('<cancel-commit><force xmlns="urn:noria:yang:noria-history"/></cancel-commit>')
    wait_for(lambda: held(own)["a"] == 2 and held(own, "running")["a"] == 1
             and not own.get("agent/unconfirmed-commit"), "the rollback")
    assert "taken back" in refusal(own.commit).message
    assert held(own, "running")["a"] == 1
    own.commit()
    assert held(own, "running")["a"] == 2


def test_a_confirmed_trial_never_returns(daemon, session, own):
    own.edit(values(a=2))
    own.rpc("<commit><confirmed/><persist>p</persist></commit>")
    session.rpc("<commit><persist-id>p</persist-id></commit>")
    session.set(values(a=3))
    with private(daemon) as other:
        other.edit(values(b=2))
        other.rpc(TRIAL)
    wait_for(lambda: held(session, "running")["b"] == 1, "the rollback at the session's end")
    assert held(own) == {"a": 3, "b": 1}


@pytest.mark.parametrize("limit", ["max-private-candidates", "max-private-candidates-per-user"])
@own_daemon
def test_their_number_is_limited(daemon, session, own, limit):
    session.set(setting(limit, 1))
    own.edit(values(a=2))
    with private(daemon) as other:
        for refused in (refusal(held, other), refusal(other.edit, values(b=2))):
            assert refused.tag == "resource-denied" and f" {limit} " in refused.message
        assert met(other) == {limit: 2}
        own.commit()
        other.set(values(b=2))
    assert held(own) == {"a": 2, "b": 2}


@own_daemon
def test_their_size_is_limited(session, own):
    many = {f"n{number}": 1 for number in range(60)}
    own.edit(values(**many))
    session.set(setting("max-private-candidate-size", 1024))
    refused = refusal(own.edit, values(more=1))
    assert refused.tag == "too-big" and "max-private-candidate-size is 1024" in refused.message
    assert met(session) == {"max-private-candidate-size": 1}
    own.edit(values(n0=None))  # it may shrink
    own.commit()
    assert set(held(own)) == {"a", "b", *many} - {"n0"}


@own_daemon
def test_small_edits_add_up_to_the_limit_unless_they_change_one_entry(session, own):
    session.set(setting("max-private-candidate-size", 1024))
    for number in range(60):
        own.edit(values(a=number + 2))

    def add_many():
        for number in range(60):
            own.edit(values(**{f"n{number}": 1}))
    assert refusal(add_many).tag == "too-big"


def test_ncclient_asks_for_one_and_rules_hold(users):
    def config(content):
        return f'<config xmlns="{BASE}">{servers(server("web", content))}</config>'

    def connect(user):
        return users.connect(user, nc_params={"capabilities": [PRIVATE]})
    users.do("root", "delete virtual-server mail")
    with connect("olga") as olga, connect("admin") as admin:
        olga.edit_config(config(real("10.0.0.1", 80, "<weight>7</weight>")), target="candidate")
        admin.edit_config(config("<description>kept</description>"), target="candidate")
        admin.commit()
        with pytest.raises(RPCError, match="olga may not"):
            olga.edit_config(config("<description>x</description>"), target="candidate")
        olga.dispatch(to_ele(update()))
        olga.commit()
        admin.edit_config(config("<description>lost</description>"), target="candidate")
        admin.delete_config(target="candidate")
        admin.commit()
    running = users.do("root", "config")
    assert "weight 7" in running and "description kept" in running and "mail" in running


def test_the_command_asks_for_one(users):
    users.do("root", "delete virtual-server mail")
    done = users.run("olga", "--private configure", text=f"{SET_WEIGHT} 7\ncompare\ncommit\n")
    assert (done.status, done.err) == (0, "")
    assert "mail" not in done.out and "weight 7" in done.out and "Committed." in done.out
    done = users.run("root", "configure --private", text=f"{SET_WEIGHT} 8\n")
    assert "dropped" in done.err
    assert all(line.startswith("- virtual-server mail")
               for line in users.do("root", "compare").splitlines())
    assert "weight 7" in users.do("root", "config")
    done = users.run("root", f"--private {SET_WEIGHT} 9")
    assert done.status == 3 and "noria --private configure" in done.err


def test_the_editor_commits_only_its_own_text(users, monkeypatch):
    users.do("root", "delete virtual-server mail")
    monkeypatch.setenv("VISUAL", "sed -i s/weight.3/weight\\\\x209/")
    done = users.run("root", "edit --private virtual-server web", text="c\n")
    assert done.status == 0, done.err
    running = users.do("root", "config")
    assert "weight 9" in running and "mail" in running


def test_in_a_device_group(tmp_path):
    forward = ('<forward-session xmlns="urn:noria:yang:noria-device-group"><member>bravo</member>'
               "</forward-session>")

    def web(name, number):
        return servers(server(name, "", f"203.0.113.{number}", 80))

    def names(member, datastore="running"):
        with member.session() as session:
            text = session.data(datastore, f"<filter>{servers('')}</filter>")
        return re.findall(r"<name>(\w+)<", text)

    with Network(tmp_path) as network:
        alpha, bravo = network(2)
        in_sync(alpha, bravo)
        with bravo.session() as shared, private(alpha) as here, private(alpha) as there:
            shared.edit(web("draft", 1))
            there.rpc(forward)
            here.edit(web("here", 2))
            there.edit(web("there", 3))
            there.commit()
            here.rpc(TRIAL)
            assert names(bravo) == ["here", "there"]
            here.rpc("<cancel-commit/>")
            wait_for(lambda: names(alpha) == names(bravo) == ["there"], "the rollback on both")
            wait_for(lambda: not shared.get("agent/unconfirmed-commit"), "the end of the trial")
            here.commit()
            assert names(alpha) == names(bravo) == ["here", "there"]
            assert names(bravo, "candidate") == ["draft", "here", "there"]
            here.edit(servers(server("here", "<description>one</description>")))
            there.set(servers(server("here", "<description>two</description>")))
            assert refusal(here.commit).app_tag == "edit-conflict"
