"""Commits, orders and alarms of a pool under Slurm."""

from compute import action


def order(agent, kind, name, verb, content=""):
    with agent.session() as session:
        return session.rpc(action(kind, name, verb, content))


def alarms(agent):
    """Types of the pool's active alarms, with the names of what they are of."""
    leaves = ("alarm-type-id", "resource", "is-cleared")
    with agent.session() as session:
        found = zip(*[session.get(f"alarms/alarm-list/alarm/{leaf}") for leaf in leaves])
    return {(kind.split(":compute-")[-1], (resource.split("'") + ["", ""])[1])
            for kind, resource, cleared in found if cleared == "false" and ":compute-" in kind}


def commit(agent, configuration):
    with agent.session() as session:
        try:
            session.set(configuration)
        finally:
            session.rpc("<discard-changes/>")
