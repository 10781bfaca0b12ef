"""A new name: references follow in the candidate, and the commit keeps all else."""

import json
import re

import pytest

from cli import noria
from health import Listener, status, wait_state
from kit.commands import do
from kit.metrics_history import history, known
from netconf import RpcError, item, items, server, servers, wait_for

OLD = "tcp-192.0.2.80-80"
ONE, TWO = "198.51.100.11", "198.51.100.12"
ALARM = "alarms/alarm-list/alarm"


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    daemon = daemon_factory(null="all")
    configure(daemon, f"set virtual-server {OLD} address 192.0.2.80:80 real-server {ONE}:80",
              f"set virtual-server {OLD} real-server {TWO}:80",
              "set virtual-server dns address 192.0.2.53:53", "commit")
    return daemon


def configure(daemon, *lines):
    done = noria(daemon, "configure", text="\n".join([*lines, ""]))
    assert done.status == 0, done.err


def load(daemon, *lines):
    done = noria(daemon, "load", "-", text="\n".join([*lines, ""]))
    assert done.status == 0, done.err


def orders(daemon, name):
    """The orders of a virtual server and of its real servers, as they are shown."""
    shown = json.loads(do(daemon, f"show --json virtual-server {name}"))
    [entry] = shown["noria-virtual-server:virtual-servers"]["virtual-server"]
    reals = [one.get("noria-operations:order") for one in entry["real-server"]]
    return [entry.get("order"), *reals]


def test_rename_takes_along_all_that_names_the_entry(daemon):
    path = f"/noria-virtual-server:virtual-servers/virtual-server[name='{OLD}']"
    load(daemon,
         f"set virtual-server {OLD} health check first tcp",
         f"set virtual-server {OLD} real-server {ONE}:80 health check first ping",
         "set vrrp instance VI_1 interface lo vrid 1 virtual-address 192.0.2.1/24",
         f"set vrrp instance VI_1 track-virtual-server {OLD} weight -5",
         "set vrrp_instance VI_1 auth_pass secret",
         "set vrrp sync-group both member VI_1",
         f"set mail recipient ops virtual-server {OLD}",
         f"set metrics threshold t metric real-server-connections over 5 resource '{OLD} *'",
         f'set nacm rule-list admin rule r action permit path "{path}"',
         "set nacm rule-list admin rule z action permit",
         f"set --member alpha virtual-server {OLD} real-server {ONE}:80 weight 3",
         f"set --member alpha virtual-server {OLD} health check first",
         f"set --member alpha vrrp instance VI_1 track-virtual-server {OLD} weight -6")
    show = "config --candidate --show-secrets"
    wanted = do(daemon, show)
    for line, old, new in ((f"virtual-server {OLD} web", OLD, "web"),
                           ("vrrp instance 192.0.2.1 to front", "VI_1", "front"),
                           ("virtual-server 192.0.2.80:80 health check first up", "first", "up"),
                           ("web www", "web", "www")):
        assert do(daemon, f"rename {line}") == ""
        wanted = re.sub(rf"\b{re.escape(old)}\b", new, wanted)
        assert sorted(do(daemon, show).split("\n")) == sorted(wanted.split("\n"))
    do(daemon, "rename nacm rule-list admin rule r s")
    assert re.findall(r"rule (\w+) .*action", do(daemon, "config --candidate nacm")) == ["s", "z"]


def test_rename_refuses_with_the_way_on(daemon):
    for line, said in (("virtual-server nobody web", "There is no virtual-server 'nobody'"),
                       (f"virtual-server {OLD} dns", "There is a virtual-server 'dns' already"),
                       (f"virtual-server {OLD} a/b", "Invalid value 'a/b'"),
                       (f"virtual-server {OLD} scheduler rr", "'noria set' changes a setting"),
                       (f"virtual-server {OLD} real-server {ONE}:80 x", "has no name"),
                       ("virtual-server web", "Name an entry and its new name"),
                       ("volume r0 data", "on other disks, copy the data"),
                       ("storage volume-group vg logical-volume a b", "copy the data"),
                       ("cluster resource ip vip", "the cluster stops"),
                       ("vrrp script a b", "give their addresses up"),
                       ("netconf-server user admin anna", "logs in by that name")):
        refused = noria(daemon, "rename", *line.split())
        assert refused.status == 1 and said in refused.err, line
    assert do(daemon, "compare") == ""
    do(daemon, "rename dns other")
    assert "commit first" in noria(daemon, "rename", OLD, "dns").err
    do(daemon, "rename other dns")
    assert do(daemon, "compare") == ""


def test_rename_by_a_lone_name_does_not_guess(daemon):
    load(daemon, "set vrrp instance dns interface lo vrid 1 virtual-address 192.0.2.53/24")
    refused = noria(daemon, "rename", "dns", "names")
    lines = re.findall(r"^ +noria (.*)", refused.err, re.M)
    assert refused.status == 1 and "names" not in do(daemon, "compare")
    assert sorted(lines) == ["rename virtual-server dns names", "rename vrrp instance dns names"]
    do(daemon, "rename virtual-server dns mail")
    do(daemon, "rename dns front")
    do(daemon, "rename mail post")
    shown = do(daemon, "compare")
    assert "+ vrrp instance front " in shown and "dns is renamed to post" in shown
    assert "No entry is called 'dns'" in noria(daemon, "rename", "dns", "names").err


def test_compare_shows_a_rename_and_what_else_has_changed(daemon):
    real = f"real-server {ONE} 80"
    configure(daemon, f"set virtual-server {OLD} health check first tcp",
              f"set virtual-server {OLD} {real} health check first ping",
              "set vrrp VI_1 enabled false interface lo vrid 1 virtual-address 192.0.2.1/24",
              f"set vrrp instance VI_1 track-virtual-server {OLD} weight -5",
              "set vrrp sync-group both member VI_1", "commit")
    revision = max(int(line.split()[0]) for line in do(daemon, "history").splitlines()[1:])
    for line in (f"{OLD} web", "VI_1 front", "both all",
                 "virtual-server web health check first up"):
        do(daemon, f"rename {line}")
    do(daemon, "set virtual-server web scheduler sh protocol tcp")
    shown = do(daemon, "compare")
    assert sorted(shown.splitlines()) == [
        "+ virtual-server web protocol tcp scheduler sh",
        f"~ virtual-server {OLD} is renamed to web",
        "~ virtual-server web health check first is renamed to up",
        "~ vrrp instance VI_1 is renamed to front", "~ vrrp sync-group both is renamed to all"]
    do(daemon, "commit")
    assert do(daemon, f"compare {revision}") == shown

    # The agent takes another port for another virtual server.
    do(daemon, "rename dns names")
    do(daemon, "set virtual-server names port 54")
    assert [line[0] for line in do(daemon, "compare").splitlines()] == ["-", "+"]
    do(daemon, "discard")
    # By hand, a check can get a new name while its override keeps the old one.
    load(daemon, "delete virtual-server web health check up",
         "set virtual-server web health check open tcp")
    assert do(daemon, "compare").splitlines() == [
        "~ virtual-server web health check up is renamed to open",
        f"- virtual-server web {real} health check open ping",
        f"+ virtual-server web {real} health check up ping"]


def test_log_tells_a_rename_and_follows_the_former_names(daemon):
    configure(daemon, f"drain {OLD} {ONE} --reason disk", f"rename {OLD} web",
              "set virtual-server web scheduler sh", "commit", "rename web shop",
              f"delete virtual-server shop real-server {TWO}:80", "commit",
              "set virtual-server web address 192.0.2.81:80", "commit")
    shown = do(daemon, "log shop")
    assert f"added virtual-server {OLD}" in shown and "disk" in shown
    assert re.search(f": renamed virtual-server {OLD} to web; changed virtual-server web scheduler "
                     r"from \w+ to sh\.$", shown, re.M)
    assert re.search(f": deleted virtual-server web real-server {TWO} 80[^;]*; "
                     r"renamed virtual-server web to shop\.$", shown, re.M)
    assert "added virtual-server web" not in shown, "that is another virtual server"
    assert do(daemon, "log -n 2 shop").splitlines() == shown.splitlines()[-2:]
    assert len(do(daemon, "log dns").splitlines()) == 1


def test_rename_keeps_orders_through_a_failure_a_rollback_and_a_restart(daemon, session):
    configure(daemon, f"set virtual-server {OLD} real-server {TWO}:80 maintenance order drain",
              "commit", f"call virtual-server {OLD} real-server {TWO} 80 force-up",
              f"drain {OLD} {ONE} --reason disk",
              f"call virtual-server {OLD} stand-by")
    given = orders(daemon, OLD)
    assert [order["kind"] for order in given] == ["stand-by", "drain", "force-up"]
    do(daemon, f"rename {OLD} web")
    do(daemon, "validate")
    session.edit(items(item("bad", "<apply>fail</apply>")))
    with pytest.raises(RpcError):
        session.commit()
    assert orders(daemon, OLD) == given
    do(daemon, "discard")
    configure(daemon, f"set virtual-server web address 192.0.2.81:80 real-server {ONE}", "commit")
    assert orders(daemon, "web") == [None, None]
    configure(daemon, "delete virtual-server web", "commit")

    do(daemon, f"rename {OLD} web")
    do(daemon, "commit --confirm 600")
    assert orders(daemon, "web") == given
    do(daemon, "commit --cancel")
    assert orders(daemon, OLD) == given
    configure(daemon, f"rename {OLD} web", "commit")
    daemon.stop()
    daemon.start()
    assert orders(daemon, "web") == given
    assert not re.search(rf"{ONE}.*cancelled", do(daemon, "log -a"))


def test_rename_needs_the_same_service(daemon):
    do(daemon, f"drain {OLD} {ONE}")
    configure(daemon, f"rename {OLD} web", "set virtual-server web port 81", "commit")
    assert orders(daemon, "web") == [None] * 3


def test_rename_keeps_check_results_alarms_and_the_history(daemon, session):
    def active(leaf):
        values = zip(session.get(f"{ALARM}/{leaf}"), session.get(f"{ALARM}/is-cleared"))
        return [value for value, cleared in values if cleared == "false"]

    def past(name):
        return known(session, metric="virtual-server-servers-up",
                     more=f"<resource>{name}</resource>")

    listener = Listener()
    listener.close()
    session.set(history())
    configure(daemon, "set virtual-server old address 192.0.2.1:80 health delay-loop 100ms retry 0",
              "set virtual-server old health check tcp",
              f"set virtual-server old real-server 127.0.0.1:{listener.port}", "commit")
    down = wait_state(session, listener, "down", "old")
    wait_for(lambda: len(active("resource")) == 2, "the alarms of the server and the quorum")
    raised, values = sorted(active("last-raised")), wait_for(lambda: past("old")[2:], "values")
    session.edit(do(daemon, "config --xml virtual-server old").replace(">old<", ">new<"))
    session.set(servers(server("old", operation="delete")))
    now = status(session, "new")
    assert now[""]["quorum-state"] == "lost"
    assert [now[f"127.0.0.1:{listener.port}"][leaf] for leaf in ("since", "changes")] == [
        down["since"], down["changes"]]
    assert all("'new'" in resource for resource in active("resource"))
    assert sorted(active("last-raised")) == raised
    assert session.get(f"{ALARM}/alarm-text").count("It was renamed to new.") == 2
    assert len(wait_for(lambda: past("new"), "the history")) > len(values)
