"""The events of the cluster's twin. Each gets the cluster at rest, its primary and its standby."""

import re
import time

from cluster_nodes import CANNOT_START, DISKS, ENDS_AT_ONCE, KIND, MOUNT_POINT

EVENTS = {}


def event(function):
    EVENTS[function.__name__.replace("_", "-")] = function
    return function


@event
def power_loss(cluster, primary, standby):
    primary.switch_off()
    cluster.await_service(standby)


@event
def primary_reboots(cluster, primary, standby):
    primary.shut_down()
    cluster.await_service(standby)


@event
def standby_reboots(cluster, primary, standby):
    standby.shut_down()
    time.sleep(15)  # DRBD would have missed its peer by then
    cluster.await_service(primary)


def kill_service(cluster, node):
    """The time until pacemaker knows depends on its last monitor. So the fault follows one."""
    cluster.side.await_monitor(node)
    node.sh("systemctl kill --signal=KILL records")
    cluster.await_outage()


@event
def service_dies(cluster, primary, _standby):
    kill_service(cluster, primary)
    cluster.await_service(primary)


def break_service(cluster, primary, standby, file):
    primary.sh(f"touch {file}")
    kill_service(cluster, primary)
    cluster.await_service(standby)
    primary.sh(f"rm {file}")
    cluster.side.clean_up(primary)


@event
def service_cannot_start(cluster, primary, standby):
    break_service(cluster, primary, standby, CANNOT_START)


@event
def service_ends_at_once(cluster, primary, standby):
    break_service(cluster, primary, standby, ENDS_AT_ONCE)


@event
def busy_move(cluster, primary, standby):
    primary.sh(f"systemd-run --working-directory={MOUNT_POINT} sleep 1000")
    cluster.side.move_away(primary)
    cluster.await_service(standby)
    if primary.on:
        cluster.side.take_back(primary)


@event
def link_cut(cluster, primary, _standby):
    cluster.switch.separate_nodes(True, ["inside"])
    cluster.await_outage()
    cluster.await_service(primary)
    cluster.switch.separate_nodes(False, ["inside"])


def ask_for_move(cluster, primary):
    time.sleep(5)
    cluster.side.ask_for_move(primary)
    time.sleep(5)


@event
def move_to_stopped(cluster, primary, standby):
    cluster.side.stop_cluster(standby)
    ask_for_move(cluster, primary)
    cluster.side.start_cluster(standby)


@event
def move_to_standby(cluster, primary, standby):
    cluster.side.order_standby(standby)
    ask_for_move(cluster, primary)
    cluster.side.end_standby(standby)


@event
def move_to_banned(cluster, primary, standby):
    cluster.side.ban(standby)
    ask_for_move(cluster, primary)
    cluster.side.clear(standby)


@event
def one_returns(cluster, primary, standby):
    """After a forced promotion, DRBD 8.4 mostly finds a split brain when the other node returns."""
    def read_links():
        return primary.read_drbd() + standby.read_drbd()

    cluster.on_both(lambda node: node.switch_off())
    primary.switch_on()
    cluster.side.go_on_alone(primary)
    cluster.await_service(primary)
    standby.switch_on()
    cluster.wait(lambda: cluster.side.has_instance(standby) and
                 re.search("StandAlone|Connected", read_links()), "the disks to meet")
    if "StandAlone" in read_links():
        cluster.side.end_split_brain(primary, standby)


@event
def replacement(cluster, primary, standby):
    standby.switch_off()
    cluster.await_outage()
    cluster.await_service(primary)
    for disk in DISKS:
        standby.blank(disk.name)
    standby.install(KIND, standby.installation)
    standby.switch_on()
    cluster.side.replace(standby)
