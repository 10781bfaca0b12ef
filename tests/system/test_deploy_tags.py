"""Orders for a tag, on one node and in a group, and the rights of a team."""

import pytest

from deploy import expect, read, run, sorry, tags
from group_sync import in_sync
from kit.daemons import configured
from kit.networks import Network
from netconf import RpcError, real, server, servers
from users import Users
from verdict import Verdict

OPERATIONS = "urn:noria:yang:noria-operations"
KIND = "order/kind"
SITE = servers(
    server("web", real("10.0.0.1", 80, tags("blue", "one")) + real("10.0.0.2", 80, tags("green"))
           + sorry(real("10.0.0.9", 80, tags("blue"))), "192.0.2.1", 80)
    + server("six", real("2001:db8::1", 80, tags("blue", "one"))
             + real("2001:db8::2", 80, tags("green")), "2001:db8:1::1", 80))
RENAME = "rename virtual-server web shop"
BLUE = ("web 10.0.0.1", "web 10.0.0.9", "six 2001:db8::1")


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return configured(daemon_factory(null="all"), SITE)


@pytest.mark.sanitized
def test_the_order_of_a_tag_lasts_until_its_resume(daemon, session):
    assert "3 servers have the weight 9" in run(daemon, "override-weight --tag blue 9")
    assert read(session, "order/weight") == dict.fromkeys(BLUE, "9")
    assert "noria resume --tag blue" in run(daemon, "drain --tag blue --reason new")
    session.set(servers(server("web", real("10.0.0.3", 80, tags("blue")))))
    blue = (*BLUE, "web 10.0.0.3")
    assert read(session, KIND) == dict.fromkeys(blue, "drain")
    assert Verdict(session).status == "well"
    assert "of the tag blue from root (new)" in run(daemon, "resume six 2001:db8::1", 1)
    daemon.stop()
    with daemon.start().session() as again:
        assert read(again, "order/reason") == dict.fromkeys(blue, "new")
        assert "Taken back" in run(daemon, "resume --tag blue")
        assert not read(again, KIND) and not again.get("tag-orders/tag/name")
    assert "Taken back" not in run(daemon, "resume --tag blue")
    assert "the tag blue have the order override-weight 9 by root" in run(daemon, "log six")


def test_a_tag_is_drained_before_it_has_servers(daemon, session):
    assert "No server has the tag red yet" in run(daemon, "drain --tag red")
    assert session.get("tag-orders/tag/name") == ["red"]
    session.set(servers(server("new", real("10.0.0.3", 80, tags("red")) + real("10.0.0.4", 80),
                               "192.0.2.2", 80)))
    assert read(session, KIND) == {"new 10.0.0.3": "drain"}


def test_noria_servers_selects_by_a_tag(daemon):
    shown = run(daemon, "servers --tag blue")
    assert all(each in shown for each in ("10.0.0.1:80", "[2001:db8::1]:80", "10.0.0.9:80 of web"))
    assert "10.0.0.2" not in shown and "2001:db8::1" not in run(daemon, "servers --tag blue web")
    assert "blue, one" in run(daemon, "servers web")
    assert "no server has the tag red" in run(daemon, "servers --tag red", 3)


@pytest.mark.parametrize("line, status, words", [
    ("drain --tag red --wait", 1, "has the tag red"), ("resume --tag Blue", 1, "has the tag Blue"),
    ("drain --tag <b>", 3, "tag"), ("drain --tag blue web", 3, "name a virtual server"),
    ("drain --tag blue --tag green", 3, "one tag"), ("override-weight --tag blue", 3, "a weight"),
    ("override-weight --tag blue 70000", 3, "65535"), ("resume web --timeout 5", 3, "--wait")])
def test_a_wrong_order_for_a_tag_changes_nothing(daemon, session, line, status, words):
    assert words in run(daemon, line, status)
    assert not read(session, KIND)


def test_a_tag_that_takes_the_last_server_is_refused_whole(daemon, session):
    run(daemon, "drain six 2001:db8::2")
    assert "the tag blue, the virtual server six" in run(daemon, "drain --tag blue", 1)
    assert list(read(session, KIND)) == ["six 2001:db8::2"]
    run(daemon, "resume six")
    session.set(servers(server("six", real("2001:db8::2", 80, tags("blue")))))
    with pytest.raises(RpcError) as refused:
        session.rpc(f'<drain-tag xmlns="{OPERATIONS}"><tag>blue</tag></drain-tag>')
    assert refused.value.app_tag == "last-server"
    assert "has no real server" in run(daemon, "override-weight --tag blue 0")
    run(daemon, "resume --tag blue")
    assert "has no real server" in run(daemon, "drain --tag blue --force")


def test_a_tag_leaves_the_work_of_others_alone(daemon, session):
    run(daemon, "drain --host 10.0.0.1")
    assert "10.0.0.1 port 80 of web stays out" in run(daemon, "override-weight --tag one 5")
    assert read(session, KIND) == {"web 10.0.0.1": "drain", "six 2001:db8::1": "override-weight"}
    run(daemon, "call virtual-server six real-server 2001:db8::1 80 force-down reason broken")
    run(daemon, "override-weight --tag one 6")
    run(daemon, "drain --tag one --reason patch")
    reply = session.rpc(f'<resume-tag xmlns="{OPERATIONS}"><tag>one</tag><reason>patch</reason>'
                        "</resume-tag>")
    assert "stays out, by its own force-down from root (broken)" in reply
    assert read(session, KIND) == {"web 10.0.0.1": "drain", "six 2001:db8::1": "force-down"}
    run(daemon, "resume --host 10.0.0.1")
    assert read(session, "order/weight") == {"web 10.0.0.1": "6"}, "the weight has another reason"
    run(daemon, "resume --tag one")
    assert read(session, KIND) == {"six 2001:db8::1": "force-down"}


def test_a_server_with_two_drained_tags_needs_both_resumes(daemon, session):
    run(daemon, "drain --tag blue")
    run(daemon, "drain --tag one")
    assert "2 servers stay out, by the drain of the tag blue" in run(daemon, "resume --tag one")
    run(daemon, "override-weight --tag blue 2")
    assert "no order to end" in run(daemon, "resume --tag one", 1)
    assert "no order to end" in run(daemon, "resume web", 1)
    assert read(session, KIND) == dict.fromkeys(BLUE, "drain")
    assert "stay" not in run(daemon, "resume --tag blue")
    assert not read(session, KIND)


def test_only_a_later_force_up_of_the_server_overrules_a_tag(daemon, session):
    force_up = "call virtual-server six real-server 2001:db8::1 80 force-up"
    for line, kind in ((force_up, "force-up"), ("drain --tag blue", "drain"),
                       (force_up, "force-up"), ("resume six 2001:db8::1", "drain")):
        run(daemon, line)
        assert read(session, KIND)["six 2001:db8::1"] == kind


def test_a_sorry_server_follows_its_tag(daemon, session):
    run(daemon, "drain --tag blue")
    for line in (RENAME, "commit"):
        run(daemon, line)
    assert read(session, KIND)["shop 10.0.0.9"] == "drain"
    assert any("sorry-server[address='10.0.0.9']" in condition.resource
               for condition in Verdict(session).conditions)
    run(daemon, "delete virtual-server shop sorry-server 10.0.0.9:80 tag blue")
    run(daemon, "commit")
    assert "shop 10.0.0.9" not in read(session, KIND)


def effects(daemon, *lines):
    """What the preview says of some edits, which are then discarded."""
    for line in lines:
        run(daemon, line)
    said = " ".join(run(daemon, "validate").split())
    run(daemon, "discard")
    return said


def test_the_preview_names_who_stays_out_and_who_escapes(daemon):
    web = "virtual-server web real-server"
    run(daemon, "drain --tag one --reason old")
    said = effects(daemon, f"set {web} 10.0.0.3:80 tag one", f"set {web} 10.0.0.4:80")
    assert "10.0.0.3 port 80 will get no clients, because of the drain of the tag one" in said
    assert "Loss" not in said and "10.0.0.4" not in said and "10.0.0.1" not in said
    untag = f"delete {web} 10.0.0.1:80 tag one"
    assert "Loss: Virtual server web: 10.0.0.1 port 80 will get clients, since it escapes the " \
           "drain of the tag one from root (old)" in effects(daemon, untag)
    assert "escapes" in effects(daemon, untag, RENAME)
    assert "no real server that works" in effects(daemon, f"set {web} 10.0.0.2:80 tag one")
    run(daemon, "resume --tag one")
    run(daemon, "drain web 10.0.0.1")
    renumber = (f"delete {web} 10.0.0.1:80", f"set {web} 10.0.0.1:8080 tag blue")
    assert "Loss: Virtual server web: 10.0.0.1 port 8080 will get" in effects(daemon, *renumber)
    assert "Loss: Virtual server shop: 10.0.0.1 port 8080" in effects(daemon, *renumber, RENAME)
    assert "Loss" not in effects(daemon, *renumber, f"set {web} 10.0.0.1:8080 tag green")
    assert "10.0.0.1" not in effects(daemon, RENAME)


def test_a_tag_reaches_all_members(tmp_path):
    with Network(tmp_path) as network:
        alpha, bravo = pair = network(2, configuration=SITE)
        with alpha.session() as first, bravo.session() as second:
            alpha.do("drain", "--tag", "blue")
            expect(second, KIND, dict.fromkeys(BLUE, "drain"))
            bravo.do("override-weight", "--tag", "green", "3")
            expect(first, "order/weight", dict.fromkeys(("web 10.0.0.2", "six 2001:db8::2"), "3"))
        alpha.do("resume", "--tag", "green")
        bravo.stop()
        alpha.do("resume", "--tag", "blue", "--wait")
        in_sync(alpha, bravo.start())
        for member in pair:
            with member.session() as session:
                expect(session, KIND, {})


# -- A team's rights -------------------------------------------------------------------------------

WEB = "/noria-virtual-server:virtual-servers/virtual-server[name='web']"
RULE = "set nacm rule-list team rule"
MAIL = "set virtual-server mail real-server"


@pytest.fixture(name="users")
def fixture_users(daemon_factory, tmp_path):
    """Eve is in the group 'team'. Each virtual server has two hosts, and they share 10.0.0.3."""
    users = Users(daemon_factory, tmp_path)
    users.do("root", "set virtual-server web real-server 10.0.0.1:80 tag own",
             "set virtual-server web real-server 10.0.0.3:80 tag shared",
             "set virtual-server web sorry-server 10.0.0.9:80 tag own",
             f"{MAIL} 10.0.0.3:25 tag shared", f"{MAIL} 10.0.0.4:25",
             "set nacm groups group team user-name eve", "set nacm rule-list team group team",
             "commit")
    return users


OWN = f"own action permit access-operations exec path {WEB}"
HOSTS = "hosts action permit module-name noria-operations rpc-name drain-host"
NOT_MAIL = f"others action deny access-operations exec path {WEB.replace('web', 'mail')}"


@pytest.mark.sanitized
@pytest.mark.parametrize("rules", [[OWN], [HOSTS, OWN], [NOT_MAIL, "all action permit"]],
                         ids=["own", "also-hosts", "all-but-mail"])
def test_a_team_deploys_with_its_own_rights(users, rules):
    users.do("root", *(f"{RULE} {rule}" for rule in rules), "commit")
    with users.daemon.session() as session:
        for line in ("drain --tag shared", "drain --host 10.0.0.3", "resume --tag shared",
                     "override-weight --tag shared 2"):
            assert "a server of mail" in " ".join(users.refused("eve", line).split())
        assert not read(session, KIND)
        users.do("eve", "override-weight --tag own 2", "drain --tag own", "resume --tag own")
        users.do("eve", "drain --host 10.0.0.1")
        assert session.get("host-orders/host/owner") == ["eve"]
        users.do("root", f"{MAIL} 10.0.0.1:25", "commit")
        assert read(session, KIND) == {"web 10.0.0.1": "drain"}, "mail's later server serves"
        users.do("eve", "resume --host 10.0.0.1")
        assert not read(session, KIND) and not session.get("host-orders/host/owner")


def test_a_team_and_an_administrator_end_only_their_own_drain_of_a_host(users):
    users.do("root", f"{RULE} {OWN}", "commit", "drain --host 10.0.0.1")
    with users.daemon.session() as session:
        assert "whole host" in users.refused("eve", "resume --host 10.0.0.1")
        users.do("eve", "drain --host 10.0.0.1")
        users.do("admin", "resume --host 10.0.0.1")
        assert read(session, "order/owner") == {"web 10.0.0.1": "eve"}
        users.do("admin", "resume --host 10.0.0.1")
        assert not read(session, KIND)


def test_a_team_neither_replaces_nor_ends_a_wider_order_of_a_tag(users):
    users.do("root", f"{RULE} {OWN}", "commit", "override-weight --tag own 5")
    with users.daemon.session() as session:
        users.do("eve", "resume --tag own", "override-weight --tag own 2")
        assert set(read(session, "order/weight").values()) == {"2"}
        users.do("eve", "resume --tag own")
        assert set(read(session, "order/weight").values()) == {"5"}
        users.do("root", "drain --tag own")
        assert "all virtual servers" in " ".join(users.refused("eve", "resume --tag own").split())


def test_only_a_rule_for_drain_host_covers_later_servers(users):
    for line in ("drain --host 10.0.0.1", "drain --tag own", "drain --tag red", "resume --tag own"):
        assert "eve" in users.refused("eve", line)
    users.do("root", f"{RULE} {HOSTS}", "commit")
    users.do("eve", "drain --host 10.0.0.1")
    users.do("root", f"{MAIL} 10.0.0.1:25", "commit")
    with users.daemon.session() as session:
        assert read(session, KIND) == {"web 10.0.0.1": "drain", "mail 10.0.0.1": "drain"}
