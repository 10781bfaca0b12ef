"""The events of a first year. Each gets a recipe at rest, its active node and its other node.

The rig boots each node that an event leaves off.
"""

import time

from cluster_nodes import BAD_FILE
from waiting import need
from year_volumes import POSTGRES, VERSION

CUT = 15  # seconds
HEAD_START = 20  # seconds by which one node returns before the other
EVENTS, COMMON = {}, []
PLANNED = ("agent-restart", "patch")


def own_event(function):
    """An event of the recipes that name it."""
    EVENTS[function.__name__.replace("_", "-")] = function
    return function


def event(function):
    COMMON.append(function.__name__.replace("_", "-"))
    return own_event(function)


def go_without(recipe, node):
    time.sleep(recipe.writer.noticed)
    if recipe.redundant:
        recipe.await_takeover(node)


@event
def active_reboots(recipe, active, _other):
    active.shut_down()
    go_without(recipe, active)


@event
def other_reboots(recipe, _active, other):
    other.shut_down()
    go_without(recipe, other)


@event
def active_loses_power(recipe, active, _other):
    recipe.cut_power(active)
    go_without(recipe, active)


@event
def other_loses_power(recipe, _active, other):
    recipe.cut_power(other)
    go_without(recipe, other)


def black_out(recipe, first):
    def come_back(node):
        """The first node's boot may wait for the second node."""
        time.sleep(0 if node is first else HEAD_START)
        node.switch_on()

    recipe.on_both(recipe.cut_power)
    recipe.on_both(come_back)


@event
def blackout_active_first(recipe, active, _other):
    black_out(recipe, active)


@event
def blackout_other_first(recipe, _active, other):
    black_out(recipe, other)


@event
def agent_restart(recipe, _active, _other):
    for node in recipe.members:
        node.sh("systemctl restart noriad")
        recipe.rest()


@event
def patch(recipe, active, _other):
    """This precedes the cuts. Within a minute of them, it could rightly raise group-unstable."""
    recipe.patch(active)


def cut_off(recipe, node):
    with recipe.switch.port_blocked(node, "outside"):
        time.sleep(CUT)
    time.sleep(3)  # the nodes meet again


@event
def active_cut_off(recipe, active, other):
    cut_off(recipe, active)
    if recipe.tracks_gateway:
        recipe.wait(lambda: recipe.active() is other, "the service to leave that node")


@event
def other_cut_off(recipe, active, other):
    cut_off(recipe, other)
    need(recipe.active() is active, "the service has left a healthy node")


@event
def units_restart(recipe, active, other):
    for node in (other, active):
        recipe.restart_units(node)


@own_event
def nodes_apart(recipe, active, other):
    """Both nodes reach the clients and the gateway, but hear no advertisement of each other."""
    recipe.switch.separate_nodes(True, ["outside"])
    time.sleep(CUT)
    need(recipe.writer.is_served(3), "the clients do not reach the primary")
    need("hears no advertisements" in " ".join(other.noria().text.split()),
         "the standby does not name the fault")
    recipe.switch.separate_nodes(False, ["outside"])
    time.sleep(6)  # an election
    need(recipe.active() is active, "the service has left a healthy node")


@own_event
def frozen(recipe, active, _other):
    show_start = f"systemctl show --property=InvocationID {POSTGRES}"
    before = active.sh(f"{show_start}; systemctl kill --signal=STOP {POSTGRES}")
    time.sleep(22)
    need(all(node.noria().status == 2 for node in recipe.nodes), "a member is not critical")
    after = active.sh(f"{show_start}; systemctl kill --signal=CONT {POSTGRES}")
    need(after == before, "the database was restarted")


@own_event
def starts_nowhere(recipe, active, other):
    """A bad file on the volume stops the database. After one move, the volume has to stay."""
    file = f"/var/lib/postgresql/{VERSION}/main/postgresql.auto.conf"
    active.sh(f"echo mistake >>{file}; systemctl stop {POSTGRES}")
    recipe.wait(lambda: recipe.active() is other, "the other node to try")
    for _ in range(40):
        time.sleep(1)
        need(recipe.active() is other, "the volume does not stay for its repair")
    need(all(node.noria().status == 2 for node in recipe.nodes), "a member is not critical")
    other.sh(f"sed -i /mistake/d {file}")


@own_event
def minor_starts_nowhere(recipe, active, other):
    """A further member of the group cannot start. After one move, the database has to stay."""
    recipe.on_both(lambda node: node.sh(f"touch {BAD_FILE}"))
    with recipe.at_risk():
        active.commit(["set cluster group db member minor class systemd type minor"])
        recipe.await_service(other)
        for _ in range(40):
            time.sleep(1)
            need(recipe.active() is other, "the database does not stay")
        active.commit(["delete cluster group db member minor"])


@own_event
def duplicate_job(recipe, active, other):
    """After a loss of power, Slurm drains a node for this reason only by chance."""
    recipe.cut_power(active)
    active.switch_on()
    recipe.wait(lambda: active.succeeds(
        f"scontrol update nodename={other.name} state=drain reason='Duplicate jobid'"), "the drain")
