"""Configure, part and observe the members of a device group."""

import socket

from group_sync import SYNC, in_sync, sync_status
from netconf import wait_for

FIRST, SECOND = ["192.0.2.1", "192.0.2.2"], ["198.51.100.1", "198.51.100.2"]


def apart(pair, on_alpha, on_bravo):
    """Each member commits while the other is down. Returns what 'conflicts' then prints."""
    alpha, bravo = pair
    in_sync(*pair)
    bravo.stop()
    alpha.commit(*on_alpha)
    alpha.stop()
    bravo.start().commit(*on_bravo)
    alpha.start()
    for member in pair:
        wait_for(lambda member=member: sync_status(member).findtext("conflicts") != "0",
                 "conflicts", pause=0.2)
    return alpha.noria("group", "conflicts").out


def links(member):
    """The addresses of each link by its number, as one member knows them."""
    found = {}
    for link in member.status().iterfind("member/link"):
        found.setdefault(int(link.findtext("number")), []).append(link.findtext("address"))
    return found


def value(path, text, member=None):
    return f"""<group-sync xmlns="{SYNC}"><member-value><path>{path}</path>
      <member>{member or socket.gethostname()}</member><value>{text}</value>
    </member-value></group-sync>"""


def alarm(member, kind):
    """The text of an active alarm."""
    return wait_for(lambda: member.alarms().get(kind), f"{kind} on {member.name}", 90, 0.2)


def no_alarm(member, kind):
    wait_for(lambda: kind not in member.alarms(), f"{kind} to clear on {member.name}", pause=0.2)
