"""Read the history of the agent's metrics."""

import contextlib
import re

from kit.metrics import METRICS
from netconf import RpcError

HISTORY = "urn:noria:yang:noria-metrics-history"


def history(content="", enabled="true"):
    return (f'<metrics xmlns="{METRICS}"><sampling><interval>1</interval></sampling></metrics>'
            f'<metrics-history xmlns="{HISTORY}"><enabled>{enabled}</enabled>{content}'
            "<archive><resolution>1</resolution><period>3600</period></archive></metrics-history>")


def values(session, metric="node-memory-available-bytes", more=""):
    reply = session.rpc(f'<read-metrics-history xmlns="{HISTORY}"><metric>{metric}</metric>{more}'
                        "</read-metrics-history>")
    return re.findall(r"<number>(.*?)</number>", reply)


def known(session, **more):
    """Values, or none as long as nothing is kept."""
    with contextlib.suppress(RpcError):
        return values(session, **more)
    return []
