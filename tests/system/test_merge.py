"""A commit makes the candidate's edits, and undoes nothing that others have done meanwhile."""

import re

import pytest

from cli import advice_of, follow_advice, noria
from kit.logins import fixture_users  # noqa: F401 (a fixture)
from kit.snmp import REAL, WEIGHT, put, rows, wait_for_snmp
from netconf import AGENT, RpcError, item, items, real, server, servers, wait_for

SET_WEIGHT = "set virtual-server web real-server 10.0.0.1 80 weight"
LOCK = "<lock><target><candidate/></target></lock>"
UPDATE = '<update xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-private-candidate"/>'


def weight(value):
    return servers(server("web", real("10.0.0.1", 80, f"<weight>{value}</weight>")))


def set_by_snmp(daemon, value):
    wait_for_snmp(daemon)
    done = put(daemon, f"{REAL}.{WEIGHT}.{rows(daemon)[0]}", "u", str(value))
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("name", ["mail", "web"])
def test_a_commit_keeps_what_snmp_has_set(users, name):
    users.do("root", f"set virtual-server {name} description x")
    set_by_snmp(users.daemon, 42)
    assert users.do("root", "compare") == f"+ virtual-server {name} description x\n"
    running = users.do("root", "validate", "commit", "config")
    assert "weight 42" in running and "description x" in running


def test_a_commit_does_not_bring_back_a_trial_that_was_taken_back(users):
    users.do("admin", f"{SET_WEIGHT} 99", "commit --confirm 600")
    users.do("root", "set virtual-server web description x")
    users.do("admin", "commit --cancel")
    running = users.do("root", "commit", "config")
    assert "weight 3" in running and "description x" in running


def test_a_user_who_was_deleted_stays_away(users):
    with users.daemon.session() as session:
        session.rpc(LOCK)
        session.edit(weight(5))
        session.edit(f'<netconf-server xmlns="{AGENT}"><user nc:operation="delete"><name>eve'
                     "</name></user></netconf-server>", target="running")
        session.commit()
    assert users.run("eve", "config").status == 3
    assert "weight 5" in users.do("olga", "config")


def test_a_conflict_names_the_node_and_the_user(users):
    users.do("root", f"{SET_WEIGHT} 5")
    set_by_snmp(users.daemon, 42)
    with users.daemon.session() as session:
        session.edit(servers(server("web", "<scheduler>rr</scheduler>")), target="running")
        users.do("root", "set virtual-server mail description x")  # the conflict outlasts an edit
        for operation in ("<validate><source><candidate/></source></validate>", "<commit/>"):
            with pytest.raises(RpcError, match="changed by admin over snmp") as refused:
                session.rpc(operation)
            assert refused.value.app_tag == "edit-conflict"
            assert refused.value.path.endswith("weight") and "10.0.0.1" in refused.value.path
    assert "description" not in users.do("root", "config")
    running = users.do("root", f"{SET_WEIGHT} 42", "commit", "config")
    assert all(text in running for text in ("weight 42", "description x", "scheduler rr"))


def test_a_rollback_into_the_candidate_ends_a_conflict(users):
    users.do("root", f"{SET_WEIGHT} 5")
    set_by_snmp(users.daemon, 42)
    assert "weight 3" in users.do("root", "rollback 1", "commit", "config")


def test_an_edit_during_a_commit_waits_for_the_next(daemon):
    """Also one that goes back to the value before that commit."""
    with daemon.session() as one, daemon.session() as other:
        one.set(items(item("a", "<value>old</value>")))
        one.edit(items(item("a", "<value>new</value><delay>1500</delay>")))
        one.request("<commit/>")
        wait_for(lambda: other.get("null/item/held") == ["new"], "the commit to be under way")
        other.edit(items(item("a", "<value>old</value><delay>0</delay>")))
        one.reply()
        other.commit()
        assert other.get("null/item/value") == ["old"]


def test_edits_that_change_nothing_do_not_block_a_lock(users):
    with users.daemon.session() as one, users.daemon.session() as other:
        for value in (3, 4, 3):
            one.edit(weight(value))
        other.rpc(LOCK)


def test_the_old_case_of_a_choice_is_deleted_beside_the_new_one(users):
    with users.daemon.session() as session:
        session.set(servers(server("mail", '<address nc:operation="delete"/>'
                                   '<port nc:operation="delete">25</port>', mark=7)))
    assert users.do("root", "config virtual-server mail") == "virtual-server mail firewall-mark 7\n"


def test_one_of_the_defaults_of_a_leaf_list_replaces_them_all(users):
    users.do("root", "set metrics-history metric node-load1", "commit")
    with users.daemon.session() as session:
        reply = session.data("running", '<with-defaults xmlns="urn:ietf:params:xml:ns:yang:'
                             'ietf-netconf-with-defaults">report-all</with-defaults>')
    assert reply.count("<metric>") == 1


def test_a_script_that_fails_leaves_the_candidate_as_it_was(users):
    users.do("admin", "set virtual-server web description x")
    script = "set virtual-server web port 81\ndelete virtual-server mail\n{}commit\n"
    assert users.run("root", "configure", script.format("set nonsense\n")).status == 1
    left = users.run("root", "compare")
    assert left.out == "+ virtual-server web description x\n" and "by admin" in left.err
    assert users.run("root", "configure", script.format("")).status == 0
    running = users.do("root", "config")
    assert "port 81" in running and "description x" in running and "server mail" not in running


def test_cli_tells_who_confirms_too_late_how_to_commit_again(daemon_factory):
    daemon = daemon_factory(null="all")
    assert noria(daemon, "set", "snmp-agent", "location", "cellar").status == 0
    assert noria(daemon, "commit", "--confirm", "600").status == 0
    daemon.stop()
    daemon.start()
    late = noria(daemon, "commit")
    assert "was not confirmed, and was taken back" in late.err
    follow_advice(advice_of(late.err, "noria"), daemon)
    assert "cellar" in noria(daemon, "config").out and not noria(daemon, "commit").err


def test_cli_tells_that_edits_made_during_a_trial_are_all_that_holds(daemon_factory):
    daemon = daemon_factory(null="all")
    for words in ("set snmp-agent location cellar", "commit --confirm 600",
                  "set snmp-agent contact ann", "commit --cancel"):
        assert noria(daemon, *words.split()).status == 0
    assert "only the edits made after it hold" in noria(daemon, "commit").err
    for words in ("set snmp-agent location roof", "commit --confirm 600", "commit --cancel",
                  "set snmp-agent contact bob", "commit"):
        assert not noria(daemon, *words.split()).err


def test_a_locked_candidate_shows_only_the_changes_of_its_holder(daemon, session):
    def names(datastore="candidate"):
        return re.findall(r"<name>(\w)<", session.data(datastore, f"<filter>{items('')}</filter>"))
    session.rpc(LOCK)
    with daemon.session() as other:
        other.edit(items(item("a")), target="running")
        session.edit(items(item("b")))
        assert names() == ["b"]
        session.rpc("<commit><confirmed/></commit>")
        assert names() == names("running") == ["a", "b"]
        session.rpc("<cancel-commit/>")
        assert names() == ["a"]
        for name, operation in (("c", "<discard-changes/>"), ("d", UPDATE),
                                ("e", LOCK.replace("lock", "unlock"))):
            other.edit(items(item(name)), target="running")
            assert name not in names()
            session.rpc(operation)
            assert names() == names("running")
