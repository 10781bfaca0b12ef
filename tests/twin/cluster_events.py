"""The events of the cluster's twin. Each gets the cluster at rest, its primary and its standby."""

import re
import time

from cluster_nodes import BAD_FILE, CANNOT_START, DISKS, ENDS_AT_ONCE, KIND, MOUNT_POINT

EVENTS = {}
PLANNED = ("move", "busy-move", "move-to-standby", "move-to-banned")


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
    time.sleep(8)  # DRBD would have missed its peer by then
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
def minor_starts_nowhere(cluster, primary, _standby):
    """A bad file on the volume stops another service. The client's service has to run on."""
    def has_given_up():
        text = primary.sh("crm_mon -1 --inactive")
        return re.search(r"minor.*Stopped", text) and "minor" in text.partition("Failed Res")[2]

    with cluster.at_risk():
        primary.sh(f"touch {BAD_FILE}; systemctl kill --signal=KILL minor")
        cluster.wait(has_given_up, "pacemaker to give the minor service up", 3)
        primary.sh("crm_resource --wait")
        cluster.await_service(cluster.wait(cluster.primary, "a primary"))
        cluster.primary().sh(f"rm {BAD_FILE}")
        cluster.side.clean_up(primary)


@event
def move(cluster, primary, standby):
    cluster.side.move(primary)
    cluster.await_service(standby)


@event
def busy_move(cluster, primary, standby):
    primary.sh(f"systemd-run --working-directory={MOUNT_POINT} sleep 1000")
    cluster.side.move_away(primary)
    cluster.await_service(standby)
    cluster.await_resets()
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


def return_alone(cluster, first, second):
    """After a forced promotion, DRBD 8.4 mostly finds a split brain when the other node returns."""
    def read_links():
        return first.read_drbd() + second.read_drbd()

    cluster.on_both(lambda node: node.switch_off())
    first.switch_on()
    cluster.side.go_on_alone(first)
    cluster.await_service(first)
    with cluster.at_risk():
        second.switch_on()
        cluster.wait(lambda: cluster.side.has_instance(second) and
                     re.search("StandAlone|Connected", read_links()), "the disks to meet")
        if "StandAlone" in read_links():
            cluster.side.end_split_brain(first, second)


@event
def primary_returns(cluster, primary, standby):
    return_alone(cluster, primary, standby)


@event
def standby_returns(cluster, primary, standby):
    return_alone(cluster, standby, primary)


@event
def replacement(cluster, primary, standby):
    primary.switch_off()
    cluster.await_service(standby)
    for disk in DISKS:
        primary.blank(disk.name)
    primary.install(KIND, primary.installation)
    primary.switch_on()
    cluster.side.replace(primary)
    cluster.await_sync()
