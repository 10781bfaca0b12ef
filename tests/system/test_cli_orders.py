"""What the command noria says of several orders on a server, and of the orders of tags."""

import json
import re

import pytest

from cli import Terminal, follow_advice, noria
from deploy import read, run, sorry, tags
from kit.daemons import configured
from kit.networks import Network
from kit.steering import act, sum_of
from netconf import real, server, servers, wait_for
from users import Users

ONE, TWO, THREE = "127.0.0.1", "127.0.0.2", "127.0.0.3"
TAG_ORDERS = "tag-orders/tag/name"
SITE = servers(server("web", real(ONE, 80, tags("blue")) + real(TWO, 80, tags("green"))
                      + real(THREE, 80) + sorry(real("127.0.0.9", 80, tags("spare"))),
                      "192.0.2.1", 80))


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return configured(daemon_factory(null="all"), SITE)


def row_of(daemon, line, address):
    return next(row for row in run(daemon, line).splitlines() if f"{address}:80" in row)


def without_ages(text):
    return re.sub(r" \d+ (s|min) ago", "", text)


def test_a_mistyped_tag_with_wait_gives_no_order(daemon, session):
    said = run(daemon, "drain --tag bleu --wait", 1)
    assert "bleu" in said and "Drained" not in said and "takes it back" not in said
    assert not session.get(TAG_ORDERS)


@pytest.mark.parametrize("target", ["--tag blue", f"--host {ONE}", f"web {ONE}", "web"])
def test_a_drain_prints_the_way_back_and_its_progress_while_it_waits(daemon, target):
    waiting = Terminal(daemon, "drain", *target.split(), "--wait", columns=200)
    waiting.wait_for("real servers have drained")
    assert f"'noria resume {target}' takes it back" in waiting.seen.split("have drained")[0]
    run(daemon, f"resume {target}")
    done = waiting.end()
    assert done.status == 1 and "taken the order back" in done.out and "Drained" not in done.out
    assert done.out.count("real servers have drained") == 1, "unchanged progress is not repeated"


def test_a_drain_of_a_tag_ends_when_its_servers_have_no_clients(daemon, session):
    waiting = Terminal(daemon, "drain", "--tag", "blue", "--wait", NO_COLOR="1")
    waiting.wait_for("0 of 1")
    act(session, "force-down", ONE)  # Nobody counts connections here.
    done = waiting.end()
    assert (done.status, done.lines[-1]) == (0, "Drained: no client is left.")


def test_a_resume_ends_with_what_still_holds(daemon, session):
    act(session, "force-down", ONE, "<reason>broken</reason>")
    run(daemon, "drain --tag blue")
    said = run(daemon, "resume --tag blue")
    assert said.count("broken") == 1 and "broken" in said.splitlines()[-1]
    assert "Taken back." not in said and not session.get(TAG_ORDERS)
    again = run(daemon, "resume --tag blue", 1)
    assert "broken" in again and "Taken back" not in again
    assert run(daemon, f"resume web {ONE}") == "Taken back.\n"


@pytest.mark.parametrize("target", ["--tag blue", f"--host {ONE}", f"web {ONE}", "web"])
def test_a_resume_says_taken_back_only_if_an_order_has_ended(daemon, target):
    run(daemon, f"drain {target}")
    assert run(daemon, f"resume {target}") == "Taken back.\n"
    assert re.fullmatch(r".* had (no|an) order.*\n", run(daemon, f"resume {target}"))


@pytest.mark.parametrize("target", ["--tag blue", f"web {ONE}"])
def test_a_weight_ends_with_the_order_that_keeps_its_server_out(daemon, target):
    run(daemon, f"drain --host {ONE} --reason patch")
    said = run(daemon, f"override-weight {target} 5")
    assert said.count("patch") == 1 and "patch" in said.splitlines()[-1]
    assert "has the weight" not in said and "replaces" not in said


@pytest.mark.parametrize("target", ["--tag blue", f"--host {ONE}", f"web {ONE}"])
def test_a_drain_replaces_only_the_drain_of_its_own_target(daemon, target):
    for other in {"--tag blue", f"--host {ONE}", f"web {ONE}"} - {target}:
        run(daemon, f"drain {other} --reason other")
    run(daemon, "override-weight --tag blue 5 --reason canary")
    run(daemon, f"override-weight web {ONE} 5 --reason canary")
    assert "replaces" not in run(daemon, f"drain {target}")
    assert "replaces" not in run(daemon, f"drain {target} --reason first")
    assert re.search(r"replaces the drain .* \(first\)", run(daemon, f"drain {target}"))


def test_a_weight_replaces_only_a_weight(daemon):
    run(daemon, "drain --tag blue --reason patch")
    assert "replaces" not in run(daemon, "override-weight --tag blue 5 --reason canary")
    assert "replaces the override-weight" in run(daemon, "override-weight --tag blue 6")


def test_a_teams_drain_replaces_no_wider_one(daemon_factory, tmp_path):
    users = Users(daemon_factory, tmp_path)
    users.do("root", f"set virtual-server web real-server {ONE}:80 tag blue",
             "set nacm groups group team user-name eve", "set nacm rule-list team group team",
             "set nacm rule-list team rule own action permit access-operations exec path "
             "/noria-virtual-server:virtual-servers/virtual-server[name='web']", "commit")
    for target in ("--tag blue", f"--host {ONE}"):
        users.do("root", f"drain {target}")
        assert "replaces" not in users.do("eve", f"drain {target}")
        assert "replaces the drain that root" in users.do("admin", f"drain {target}")
    assert "(tag blue, by a team)" in row_of(users.daemon, "servers web", ONE)


def test_servers_lists_all_orders_with_their_sources(daemon, session):
    def orders(line="servers web"):
        return without_ages(row_of(daemon, line, ONE)).rsplit("  ", 1)[1]

    act(session, "force-down", ONE, "<reason>broken</reason>")
    assert orders() == "force-down by root: broken"
    run(daemon, "drain --tag blue --reason new")
    both = "force-down by root (this server): broken; also drain by root (tag blue): new"
    assert orders() == orders("servers --tag blue") == both
    act(session, "force-up", ONE)
    assert orders() == "force-up by root (this server); overruled: drain by root (tag blue): new"
    run(daemon, f"resume web {ONE}")
    assert re.fullmatch(r"drain(ed)? by root \(tag blue\): new", orders())
    run(daemon, "drain --tag spare")
    assert "(tag spare)" in row_of(daemon, "servers web", "127.0.0.9")


def advice_on_orders(daemon):
    return [line["what-to-do"] for line in json.loads(noria(daemon, "diagnose", "--json").out)
            if "gets no clients by" in line["found"]]


def test_diagnose_advises_the_end_of_each_order(daemon, session):
    for line in (f"drain web {ONE}", "drain --tag blue", f"drain --host {ONE}", "drain --tag spare",
                 f"set virtual-server web real-server {ONE}:80 maintenance order drain", "commit",
                 "override-weight --tag green 0", f"override-weight web {THREE} 7"):
        run(daemon, line)
    advice = advice_on_orders(daemon)
    assert len(advice) == 6
    for command in advice:
        follow_advice(command, daemon)
    wait_for(lambda: read(session, "order/kind") == {f"web {THREE}": "override-weight"},
             "only the harmless weight to stay")
    assert sum_of(session, ONE) == -1


def test_diagnose_leaves_out_a_drain_that_is_overruled(daemon, session):
    run(daemon, "drain --tag blue")
    assert advice_on_orders(daemon) == ["noria resume --tag blue"]
    act(session, "force-up", ONE)
    assert not advice_on_orders(daemon)


def test_an_order_for_a_tag_without_servers_shows_until_its_resume(daemon):
    assert "red" in run(daemon, "drain --tag red --reason later").splitlines()[0]
    assert re.search(r"ordered +tag red .*later", run(daemon, "status"))
    assert run(daemon, "resume --tag red") == "Taken back.\n"
    assert "tag red" not in run(daemon, "status")
    log = run(daemon, "log red")
    assert re.search(r"The tag red has the order drain by root.*: later", log)
    assert "The order on the tag red has ended, taken back by root" in log


def test_the_log_tells_that_a_tags_weight_has_expired(daemon):
    run(daemon, "override-weight --tag blue 5 --for 1")
    wait_for(lambda: "The order on the tag blue has ended in web." in run(daemon, "log blue"),
             "its end")
    assert "have the order override-weight 5 by root in web until" in run(daemon, "log web")


def test_status_lists_each_order_of_a_tag_among_many_drained_servers(daemon, session):
    session.set(servers(server("big", "".join(
        real(f"10.1.{n // 250}.{n % 250 + 1}", 80, tags("many")) for n in range(300)), mark=1)))
    names = ["many", *(f"t{n}" for n in range(16))]
    for name in names:
        run(daemon, f"drain --tag {name} --force")
    shown = run(daemon, "status")
    assert sorted(re.findall(r"^ordered +tag (\S+)", shown, re.M)) == sorted(names)
    assert "and 300 more notes" in shown


def test_completion_offers_tags(daemon):
    def offered(*words):
        return [line.split("\t")[0] for line in noria(daemon, "complete", *words, "").lines]

    run(daemon, "drain --tag red")
    assert offered("resume", "--tag") == ["red"]
    assert offered("drain", "--tag") == ["blue", "green"]


def test_a_members_maintenance_is_named_once_and_with_its_end(tmp_path):
    with Network(tmp_path) as network:
        alpha, bravo = network(2, configuration=SITE)
        alpha.commit(f"set virtual-server web real-server {bravo.address}:80")
        bravo.do("call", "begin-maintenance", "force", "true")  # No engine ends a drain here.
        wait_for(lambda: "(member in maintenance)" in alpha.noria("servers", "web").out, "a drain")
        said = alpha.do("resume", "--host", bravo.address)
        assert said.count("take-back") == 1 and "Taken back" not in said
        assert "noria group take-back bravo" in alpha.noria("diagnose").out
