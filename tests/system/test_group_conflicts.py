"""What a merge of a device group shows, what it decides, and when it is valid."""

import re
import shlex

import pytest

import cli
from group_sync import edit, in_sync, item, items, running, servers, sync_status, weight
from kit.device_groups import apart
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.pairs import fixture_shared_pair  # noqa: F401 (a fixture)
from netconf import wait_for

pytestmark = pytest.mark.engine("device group")

FIRST, SECOND = "real-server 198.51.100.11 80", "real-server 198.51.100.12 80"


def headings(shown):
    return re.findall(r"^(.*)\n  alpha: ", shown, re.MULTILINE)


def resolve(member, take, heading=""):
    """Returns the conflicts that are left."""
    done = member.noria("group", "resolve", "--take", take, *shlex.split(heading))
    assert not done.err, done.err
    return headings(done.out)


def follow_advice(member, shown):
    return member.noria(*shlex.split(re.search(r"'noria (group resolve [^']*)'", shown)[1])).out


def test_an_entry_of_a_group_stays_or_goes_with_its_rows(pair):
    alpha, bravo = pair
    alpha.commit(f"set virtual-server kept address 203.0.113.1 port 80 {FIRST}",
                 "set --member bravo virtual-server kept port 8080",
                 f"set --member bravo virtual-server kept {FIRST}",
                 "set virtual-server gone address 203.0.113.2 port 80",
                 f"set virtual-server part address 203.0.113.3 port 80 {FIRST}")
    shown = apart(pair, ["delete virtual-server kept", "delete virtual-server gone",
                         f"delete virtual-server part {FIRST}"],
                  ["set virtual-server kept scheduler lc",
                   "set --member bravo virtual-server gone port 8081",
                   f"set --member bravo virtual-server part {FIRST} weight 7"])
    assert headings(shown) == [f"virtual-server {name}"
                               for name in ("gone", "kept", f"part {FIRST}")]
    assert "virtual-server kept port on bravo: alpha (lacks it); bravo 8080" in shown
    assert (f"the placement of virtual-server kept {FIRST}: alpha (lacks it); bravo puts it on "
            "bravo") in shown
    assert re.findall(r"^  bravo: .* by \S+ on (\w+)", shown, re.MULTILINE) == 3 * ["bravo"]
    assert len(resolve(alpha, "alpha", "gone")) == 2
    assert not resolve(bravo, "bravo")
    assert servers(bravo)["kept"].findtext("port") == "8080"
    assert servers(alpha)["kept"].find("real-server") is None
    assert weight(bravo, "part") == "7" and "gone" not in running(alpha)


def test_each_conflict_of_a_group_is_shown_and_decided_by_itself(pair):
    alpha, bravo = pair
    web, api = "virtual-server web", "virtual-server api"
    alpha.commit(f"set {web} address 203.0.113.4 port 80 {FIRST}", f"set {web} {SECOND}")
    shown = apart(pair, [f"set {web} scheduler rr", f"set {web} {FIRST} weight 2",
                         f"set {web} {SECOND} weight 50", f"set {web} description shop",
                         f"set --member bravo {web} port 81",
                         f"set {api} address 203.0.113.5 port 80 {FIRST}"],
                  [f"set {web} scheduler lc", f"set {web} {FIRST} weight 3",
                   f"delete {web} {SECOND}", f"set --member bravo {web} port 82",
                   f"set {api} address 203.0.113.6 port 80 {SECOND}"])
    left = {api: "alpha", f"{web} scheduler": "alpha", f"{web} {FIRST} weight": "bravo",
            f"{web} {SECOND}": "bravo", f"{web} port on bravo": "alpha"}
    assert set(headings(shown)) == set(left)
    assert f"{web} {SECOND} weight: alpha 50; bravo (lacks it)" in shown
    assert f"{api} {SECOND}: alpha (lacks it); bravo (has it)" in shown
    assert f"{web} description: alpha shop (planned); bravo (lacks it)" in shown
    assert "no conflict" in bravo.noria("group", "resolve", "--take", "alpha",
                                        *web.split(), "description").err
    noted = bravo.noria("group", "resolve", "--take", left.pop(f"{web} {FIRST} weight"),
                        *web.split(), "real-server", "198.51.100.11:80", "weight").out
    assert "is noted" in noted and set(headings(noted)) == set(left)
    assert "scheduler is lc here and rr on alpha" in bravo.do(
        "group", "sync", "--from", "alpha", "--dry-run")
    while left:
        heading, take = left.popitem()
        assert set(resolve(bravo, take, heading)) == set(left)
    merged = servers(bravo)
    assert merged["web"].findtext("scheduler").split(":")[-1] == "rr"
    assert [merged["web"].findtext(leaf) for leaf in ("port", "description")] == ["81", "shop"]
    assert weight(alpha, "web") == "3"
    for name in ("web", "api"):
        assert [one.text for one in merged[name].findall("real-server/address")] == [
            "198.51.100.11"]


def test_a_person_decides_only_the_conflicts_of_a_group_that_were_shown(pair):
    alpha, bravo = pair

    def ask(*words):
        terminal = cli.Terminal(bravo, "group", "resolve", "--take", "alpha", *words)
        terminal.wait_for("[y/N]")
        return terminal

    def answer(terminal, word):
        terminal.type(word + "\n")
        return terminal.end()
    alpha.commit(*(f"set null item {name}" for name in ("seen", "late")))
    merges = {member.name: member.log().count("merged with") for member in pair}
    apart(pair, ["set null item seen value 1"], ["set null item seen value 2"])
    assert not resolve(bravo, "alpha")
    in_sync(*pair)
    # The members' random numbers decide which of them merges.
    other, merger = sorted(pair, key=lambda one: one.log().count("merged with") - merges[one.name])
    apart(pair, ["set null item seen value a", "set null item late value a"],
          ["set null item seen value b"])
    terminal = ask()
    assert "alpha: a" in terminal.read() and "late value: alpha a (planned)" in terminal.read()
    bravo.commit("set null item late value b")
    refused = answer(terminal, "y")
    assert refused.status == 1 and "The conflicts have changed" in refused.out
    wait_for(lambda: sync_status(bravo).findtext("conflicts") == "2", "the new list", pause=0.2)
    declined = answer(ask("late"), "n")
    assert declined.status == 1 and "item late" in declined.out and "seen" not in declined.out
    assert "no conflict in 'lame'" in cli.in_terminal(
        bravo, "group", "resolve", "--take", "alpha", "lame").out

    with merger.session() as session:  # the lock keeps it at its old list
        session.rpc("<lock><target><running/></target></lock>")
        other.do("set", "null", "item", "late", "value", "again")
        other.do("commit", "--without", merger.name)
        decided = other.log().count("decides conflicts")
        terminal = cli.Terminal(other, "group", "resolve", "--take", "alpha", "--yes", "late")
        wait_for(lambda: other.log().count("decides conflicts") > decided, "the decision")
    assert "The decision has lapsed" in terminal.end().out
    assert "are merged" in answer(ask(), "y").out
    assert all("value a" in bravo.do("config", "null", "item", name) for name in ("seen", "late"))
    assert re.search(r"\broot\b.*\bmerge\b", merger.do("history"))
    alpha.commit("delete null item seen", "delete null item late")


def test_long_lists_of_a_group_leave_nothing_out(group_factory):
    def many(name, value):
        return "".join(item(f"{name}{number}", f"<value>{value}</value>") for number in range(1010))

    def planned(shown):
        return len(re.findall(r"item new\d+ value: alpha a \(planned\)", shown))
    alpha, bravo = both = group_factory(2)
    assert "<ok/>" in edit(alpha, many("old", "old") + many("new", "old"))
    bravo.stop()
    assert "<ok/>" in edit(alpha, many("old", "a") + many("new", "a"))
    alpha.stop()
    assert "<ok/>" in edit(bravo.start(), many("old", "b"))
    alpha.start()
    for member in both:
        wait_for(lambda member=member: "group-conflict" in member.alarms(), "conflicts", pause=0.3)
        with member.session() as session:  # it sends its status again, without the long list
            session.rpc("<lock><target><running/></target></lock>")
    for member in both:
        shown = member.noria("group", "conflicts").out
        assert len(headings(shown)) == 1000 and "1000 of 1010 conflicts" in shown
        assert planned(shown) == 1010
    assert bravo.do("group", "sync", "--from", "alpha", "--dry-run").count(" here and a on") == 2020
    left = alpha.noria("group", "resolve", "--take", "bravo").out
    assert len(headings(left)) == 10 and not set(headings(left)) & set(headings(shown))
    assert left.count("bravo b (planned)") == 1000 and planned(left) == 1010
    assert not resolve(bravo, "alpha")
    assert [running(alpha).count(f">{value}<") for value in "ab"] == [1020, 1000]


def test_an_invalid_merge_of_a_group_costs_only_the_settings_at_fault(pair):
    alpha, bravo = pair
    alpha.commit(f"set virtual-server moved address 203.0.113.7 port 80 {FIRST}",
                 "set virtual-server own address 203.0.113.9 port 80")
    shown = apart(pair, ["set virtual-server one address 203.0.113.8 port 80",
                         "set virtual-server two address 203.0.113.9 port 90"],
                  ["set virtual-server moved address 203.0.113.8",
                   f"set virtual-server moved {FIRST} weight 40",
                   "set --member bravo virtual-server own port 90"])
    assert headings(shown) == [f"virtual-server {name}"
                               for name in ("moved address", "one", "two", "own port on bravo")]
    assert follow_advice(bravo, shown) == "The two sides are merged.\n"
    assert servers(bravo)["moved"].findtext("address") == "203.0.113.7"
    assert weight(alpha, "moved") == "40"


def test_changes_that_each_other_member_of_a_group_refuses_are_conflicts(pair):
    alpha, bravo = pair
    shown = apart(pair, *([f"set null item for-{name}", f"set null item against-{name}",
                           f"set --member {name} null item against-{name} prepare refuse"]
                          for name in ("bravo", "alpha")))
    assert headings(shown) == ["null item against-alpha", "null item against-bravo"]
    assert "told to refuse" in shown
    assert resolve(alpha, "alpha") == ["null item against-bravo"]
    assert "are merged" in follow_advice(alpha, alpha.noria("group", "conflicts").out)
    assert items(alpha) == items(bravo) == ["for-alpha", "for-bravo"]


def test_rules_between_entries_hold_for_a_member_of_a_group_that_is_away(pair):
    alpha, bravo = pair
    alpha.commit("set virtual-server main address 203.0.113.10 port 80",
                 "set --member bravo virtual-server main port 8080")
    bravo.stop()
    alpha.do("set", "virtual-server", "alt", "address", "203.0.113.10:8080")
    for command in ("validate", "commit"):
        assert re.search("On bravo: .* has the same", alpha.noria(command).err)
    alpha.do("set", "virtual-server", "alt", "port", "80")
    refusal = alpha.noria("commit").err
    assert "has the same" in refusal and "On bravo" not in refusal
    alpha.do("set", "virtual-server", "alt", "port", "8080")
    alpha.do("set", "--member", "alpha", "virtual-server", "alt")
    alpha.do("commit")
    in_sync(alpha, bravo.start())


def test_a_merge_of_a_group_keeps_the_rules_of_vrrp_within_and_between_members(pair):
    alpha, bravo = pair
    new = "set vrrp instance {} interface eth0 vrid {} virtual-address 10.9.0.{}/24".format
    alpha.commit(new("both", 59, 2))
    shown = apart(pair, [new("shop", 60, 1), "set --member alpha vrrp instance both priority 255"],
                  [new("mail", 61, 1), "set --member bravo vrrp instance both priority 255"])
    assert headings(shown) == [f"vrrp instance {name}" for name in (
        "mail", "shop", "both priority on alpha", "both priority on bravo")]
    assert set(alpha.states().values()) == {"conflict"}
    assert re.search(r"'mail'\], changed by root on bravo at \S+ 'noria",
                     wait_for(lambda: alpha.alarms().get("group-conflict"), "the alarm"))
    assert "are merged" in follow_advice(bravo, shown)
    in_sync(*pair)
    assert "<name>mail<" not in running(bravo) and running(bravo).count(">255<") == 1
