"""What the scenes of pacemaker and of Heartbeat have in common."""

import base64
import re
import time

from checks import SLACK
from commits import WAYS
from world import STUCK, Failure, Node

PLACES = {"web": "cluster resource web", "extra": "cluster resource extra",
          "first": "cluster group shop member first", "second": "cluster group shop member second",
          "third": "cluster group shop member third", "copy": "cluster clone all member copy"}
COMMIT_WAYS = tuple(way for way in WAYS if way != "spoiled")
KEY = "cluster totem key"
PATIENCE = 150  # seconds in which the cluster has to come to rest


def make_key(number: int) -> str:
    return base64.b64encode(f"{number:4}".encode() * 32).decode()


def wait_for_agent(node: Node, target: str = "manager") -> None:
    """An agent refuses commits and orders until it has seen the cluster, and the order's target."""
    deadline = time.monotonic() + SLACK
    while True:
        status = node.machine.noria("show", "cluster/status").text
        if re.search(r"manager +running", status) and re.search(rf"\b{target}\b", status):
            return
        if time.monotonic() > deadline:
            raise Failure(STUCK, "manager", f"the agent of {node.name} does not see {target}")
        time.sleep(0.5)
