"""Live migrations under real pacemaker. Each machine and each disk is a Dummy that can migrate."""

import pathlib
import re

import pytest

from cluster import Cluster, look
from group_engines import group_on
from move_clients import MAINTENANCE, TAKE_BACK, by_collection, by_command, by_netconf
from netconf import wait_for

DUMMY = "/usr/lib/ocf/resource.d/pacemaker/Dummy"
# Each start is noted. The file RESOURCE.ACTION has further commands for that action.
HOOK = """[ "$1" != start ] || echo "$OCF_RESOURCE_INSTANCE" >>"{0}/starts"
[ ! -e "{0}/$OCF_RESOURCE_INSTANCE.$1" ] || . "{0}/$OCF_RESOURCE_INSTANCE.$1"
"""
FAILS = "exit 1"
MACHINES = ("mail", "wiki")


def add_machine(name):
    return [f"set cluster resource {name}-disk template guest",
            f"set cluster resource {name} template guest",
            f"set cluster order {name}-after first {name}-disk then {name}",
            f"set cluster colocation {name}-near resource {name} with {name}-disk",
            f"set cluster location {name}-home resource {name}-disk node node-1 score 50"]


def wait_until_home(first):
    wait_for(lambda: len(re.findall(r"redundant +node-1 ", first.noria("group").out)) == 4
             and first.noria().status == 0, "the machines on node-1", 60, pause=0.5)
    assert "settled true" in " ".join(first.do("call", "wait-until-settled", "wait", "20").split())


@pytest.fixture(scope="module", name="hosts")
def fixture_hosts(tmp_path_factory):
    """Two members, and the folder of the scripts. The machines prefer the first member."""
    folder = tmp_path_factory.mktemp("migrations")
    first_line, *lines = pathlib.Path(DUMMY).read_text().splitlines(keepends=True)
    (folder / "agent").write_text("".join([first_line, HOOK.format(folder), *lines]))
    (folder / "agent").chmod(0o755)
    with (Cluster(folder, 2) as made,
          group_on(folder, made.nodes, ["10.98.0.1", "10.98.0.2"]) as members):
        for node in made.nodes:
            node.run("mount", "--bind", str(folder / "agent"), DUMMY)
        members[0].commit("set cluster without-fencing true",
                          "set cluster template guest provider pacemaker type Dummy",
                          "set cluster template guest option allow-migrate value true",
                          "set cluster template guest operation migrate_to 0 timeout 60",
                          *(line for name in MACHINES for line in add_machine(name)))
        yield *members, folder


@pytest.fixture(name="pair")
def fixture_pair(hosts):
    first, second, folder = hosts
    wait_until_home(first)
    (folder / "starts").write_text("")
    yield first, second, folder
    for script in folder.glob("*.*"):
        script.unlink()
        first.do("call", "cluster", "resource", script.stem, "cleanup")
    first.do("group", "take-back")


def list_restarted(error, folder):
    """A failure may make pacemaker restart further resources. The error has to name them all."""
    names = re.search(r"has restarted (.*?): ", " ".join((error or "a success").split()))
    started = set((folder / "starts").read_text().split())
    (folder / "starts").write_text("")
    assert names and set(names[1].split(", ")) == started, (error, started)
    return started


@pytest.mark.parametrize("move", [by_command, by_collection])
def test_a_maintenance_names_each_restarted_machine(pair, move):
    first, second, folder = pair
    for name in MACHINES:
        (folder / f"{name}.migrate_to").write_text(FAILS)
    error = move(first, MAINTENANCE)
    assert list_restarted(error, folder) >= set(MACHINES) and "The maintenance is done" in error
    assert first.status().findtext("duty") == "maintenance"
    assert look(second, "resource", "mail", "on-node", "node-2", "state") == "started"
    for name in MACHINES:
        (folder / f"{name}.migrate_to").write_text("")
    assert move(first, TAKE_BACK) is None, "an old failure is no fault of this move"
    for member in (first, second):
        shown = member.noria(COLUMNS="400")
        assert shown.status == 1 and re.search("resource (mail|wiki) cleanup", shown.out), shown


def test_a_second_failure_is_named_again_and_a_disk_restarts_its_machine(pair):
    first, _, folder = pair
    (folder / "wiki-disk.migrate_to").write_text(FAILS)
    for _ in range(2):
        assert list_restarted(by_netconf(first, MAINTENANCE), folder) >= {"wiki", "wiki-disk"}
        assert first.noria().status == 1
        assert list_restarted(by_command(first, TAKE_BACK), folder) >= {"wiki", "wiki-disk"}


def test_a_failure_on_the_target_is_named(pair):
    first, _, folder = pair
    (folder / "mail.migrate_from").write_text(FAILS)
    assert "mail" in list_restarted(by_command(first, MAINTENANCE), folder)
    assert first.status().findtext("move/state") == "done"


def test_an_action_of_the_cluster_names_the_restarted_machine_and_stays_in_force(pair):
    first, second, folder = pair
    (folder / "mail.migrate_to").write_text(FAILS)
    done = second.noria("call", "cluster", "node", "node-1", "standby")
    assert done.status == 1 and "mail" in list_restarted(done.err, folder), done
    assert look(second, "node", "node-1", "order", "kind") == "standby"
    (folder / "mail.migrate_to").write_text("")
    second.do("call", "cluster", "node", "node-1", "online")


def test_a_slow_migration_is_no_outage_and_a_take_back_awaits_it(pair):
    first, _, folder = pair
    first.do("group", "maintenance")
    (folder / "wiki.migrate_to").write_text("sleep 23")
    (folder / "wiki-disk.stop").write_text("sleep 2")
    known = len(first.log())
    told = first.do("group", "take-back")
    assert "wiki is starting, stopping or migrating" in told, told
    assert "no node" not in told and "Not all is back" not in told, told
    assert first.status().findtext("move/state") == "done"
    assert " alarm " not in first.log()[known:]


def test_a_resource_that_a_rule_of_dates_stops_is_no_fault(pair):
    first = pair[0]
    first.commit("set cluster resource night provider pacemaker type Dummy",
                 "set cluster location past resource night rule closed score -INFINITY "
                 "date-expression since operation gt start 2000-01-01")
    wait_for(lambda: "Orders leave no node" in first.noria().out, "the stop", pause=0.5)
    assert first.noria().status == 0
    first.commit("delete cluster location past", "delete cluster resource night")
