"""The agent's alarms, as a session reads them."""

import re

from netconf import AGENT

ALARMS = "urn:ietf:params:xml:ns:yang:ietf-alarms"
TYPES = "urn:noria:yang:noria-alarms"
SNMP = "/noria-agent:agent/backend[name='snmp-agent']"
LIST = "alarms/alarm-list/alarm"

AGES = ('<filter type="subtree"><metrics xmlns="urn:noria:yang:noria-metrics"><metric>'
        "<name>order-age-seconds</name></metric></metrics></filter>")


def agentx(socket):
    return (f'<snmp-agent xmlns="{AGENT}"><mode>agentx</mode><agentx-socket>{socket}'
            "</agentx-socket></snmp-agent>")


def alarm(session, resource_word="snmp-agent"):
    """Return the leaves of the alarm whose resource contains a word, or None."""
    names = ["resource", "is-cleared", "perceived-severity", "alarm-text"]
    rows = zip(*[session.get(f"{LIST}/{name}") for name in names])
    found = [dict(zip(names, row)) for row in rows if resource_word in row[0]]
    assert len(found) <= 1
    return found[0] if found else None


def is_active(session):
    found = alarm(session)
    return found and found["is-cleared"] == "false"


def on_alarm(operation):
    """An operation on the alarm of SNMP's backend."""
    return (f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><alarms xmlns="{ALARMS}"><alarm-list>'
            f'<alarm><resource xmlns:noria-agent="{AGENT}">{SNMP}</resource>'
            f'<alarm-type-id xmlns:t="{TYPES}">t:backend-down</alarm-type-id>'
            f"<alarm-type-qualifier/>{operation}</alarm></alarm-list></alarms></action>")


def alarms(session):
    """[(type, is cleared, all texts)]"""
    found = re.findall(r"<alarm>(.*?)</alarm>", session.data("get"), re.S)
    return [(re.search(r"<alarm-type-id[^>]*>(?:\w|-)+:([^<]*)<", alarm).group(1),
             "<is-cleared>true" in alarm, " ".join(re.findall(r"text>([^<]*)<", alarm)))
            for alarm in found]
