"""The outage clock, with real keepalived and pacemaker."""

import re
import time

from cluster import Cluster, order
from group_engines import group_on
from kit.clusters import ADDRESSES, nodes, stop_cluster, wait_for_online
from kit.nodes import ADDRESS
from kit.pairs import directors, instance
from netconf import stays, wait_for
from verdict import Verdict


def status_of(member, kind):
    with member.session() as session:
        found = Verdict(session).find(kind)
    return found and found.status


def wait_until(member, kind, status, seconds=60):
    wait_for(lambda: status_of(member, kind) == status, f"{kind} to be {status}", seconds,
             pause=0.2)


def test_an_outage_by_a_fault_on_all_members_is_critical_at_once(tmp_path):
    with directors(tmp_path) as (alpha, bravo):
        alpha.commit(*instance("web", 51, ADDRESS))
        alpha.wait_until("ready")
        bravo.wait_until("ready")
        alpha.commit("set vrrp script proxy command /usr/bin/false",
                     "set vrrp instance web track-script proxy")
        wait_for(lambda: all(status_of(one, "vrrp-fault") for one in (alpha, bravo)), "the faults")
        for member in (alpha, bravo):
            wait_until(member, "group-no-master", "critical", 4)
        before = len(bravo.log())
        bravo.restart()
        bravo.wait_until("not-ready", alpha)
        assert "group-no-master" in bravo.alarms()
        assert not re.search("alarm group-no-master .*cleared", bravo.log()[before:])
        alpha.commit("set vrrp script proxy command /usr/bin/true")
        wait_until(bravo, "group-no-master", None)


def test_a_master_without_its_agent_is_no_outage_while_it_advertises(tmp_path):
    with directors(tmp_path) as (alpha, bravo):
        alpha.commit(*instance("web", 51, ADDRESS), "set vrrp instance web track-script proxy",
                     "set vrrp script proxy command /usr/bin/false",
                     "set --member alpha vrrp script proxy command /usr/bin/true")
        wait_for(lambda: alpha.holds() and status_of(bravo, "vrrp-fault"), "the roles")
        alpha.stop()
        stays(lambda: not status_of(bravo, "service-unserved"), "no outage", 10, 0.5)
        alpha.node.ip("link set eth0 down")
        wait_until(bravo, "service-unserved", "warning", 20)


def test_an_outage_of_a_node_outside_a_group_is_critical(tmp_path):
    with directors(tmp_path) as (_, bravo):
        bravo.do("group", "leave")
        bravo.commit(instance("web", 51, ADDRESS)[0])
        wait_for(bravo.holds, "the address")
        bravo.commit("set vrrp script proxy command /usr/bin/false",
                     "set vrrp instance web track-script proxy")
        wait_until(bravo, "service-unserved", "critical", 20)
        bravo.commit("delete vrrp instance web")
        wait_until(bravo, "service-unserved", None, 5)


def test_an_outage_of_a_cluster_resource_has_one_clock(tmp_path):
    kind = "cluster-interrupted"
    with (Cluster(tmp_path, 2, start=False) as made,
          group_on(tmp_path, made.nodes, ADDRESSES) as (first, second)):
        with first.session(timeout=150) as session:
            session.set(nodes(2, "<without-fencing>true</without-fencing>"
                                 "<quorum><two-node>true</two-node></quorum>"
                                 "<option><name>stonith-enabled</name><value>false</value></option>"
                                 "<option><name>dc-deadtime</name><value>2s</value></option>"))
        wait_for_online(first, second)
        first.commit("set cluster resource db provider heartbeat type Delay",
                     *(f"set cluster resource db parameter {name}delay value {seconds}"
                       for name, seconds in (("start", 15), ("stop", 0), ("mon", 0))),
                     "set cluster location near resource db node node-2 score 500")

        def shows(row):
            wait_for(lambda: f"db cluster-resource {row}" in " ".join(
                first.noria("group").out.split()), row, pause=0.5)
        shows("redundant node-2 node-1, node-2")
        wait_until(second, kind, None)
        before = len(second.log())
        order(first, "standby", node="node-2")
        shows("no standby node-1 node-1")
        assert "Something does not serve" not in second.log()[before:]
        began = time.monotonic()
        second.node.run("crm_standby", "-v", "off")
        wait_until(first, kind, "critical")
        assert time.monotonic() - began > 10
        wait_until(second, kind, "critical")
        wait_until(second, kind, None)
        stop_cluster(first)
        shows("no standby node-2 node-2")
        reason = second.status().findtext("service[name='db']/member[name='node-1']/reason")
        assert "manager does not run" in reason
        order(second, "stop", resource="db")
        stop_cluster(second)
        stays(lambda: not status_of(first, kind), "no outage after the order", 8, 0.5)
