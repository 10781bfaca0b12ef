"""What the scenes of pacemaker and of Heartbeat have in common."""

import base64

from commits import WAYS

PLACES = {"web": "cluster resource web", "extra": "cluster resource extra",
          "first": "cluster group shop member first", "second": "cluster group shop member second",
          "third": "cluster group shop member third", "copy": "cluster clone all member copy"}
COMMIT_WAYS = tuple(way for way in WAYS if way != "spoiled")
KEY = "cluster totem key"
PATIENCE = 150  # seconds in which the cluster has to come to rest


def make_key(number: int) -> str:
    return base64.b64encode(f"{number:4}".encode() * 32).decode()
