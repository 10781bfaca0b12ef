"""The node's verdict and conditions, as tests read them by NETCONF."""

import collections
import xml.etree.ElementTree as ElementTree

from netconf import wait_for

FILTER = ('<filter type="subtree"><verdict xmlns="urn:noria:yang:noria-alarms"/>'
          '<conditions xmlns="urn:noria:yang:noria-alarms"/></filter>')
Condition = collections.namedtuple("Condition", "kind status nature state resource text is_alarm")


class Verdict:
    """One reading."""

    def __init__(self, session):
        data = ElementTree.fromstring(f"<x>{session.data('get', FILTER)}</x>")
        self.status = data.findtext("{*}verdict/{*}status")
        self.summary = data.findtext("{*}verdict/{*}summary")
        self.conditions = [
            Condition(*(row.findtext("{*}" + name) for name in Condition._fields[:-1]),
                      row.findtext("{*}is-alarm") == "true")
            for row in data.iterfind("{*}conditions/{*}condition")]

    def kinds(self, *natures):
        """The kinds of all conditions, or of those with one of some natures."""
        return [each.kind for each in self.conditions if not natures or each.nature in natures]

    def find(self, kind):
        """The heaviest condition of a kind, or None."""
        return next((each for each in self.conditions if each.kind == kind), None)

    def is_settled(self):
        """Whether all has been seen to be well, or as ordered."""
        return self.status == "well" and not self.kinds("pending")

    def __repr__(self):
        return f"{self.summary} {self.conditions}"


def wait_until_well(session, **limits):
    """Wait until all has been seen to be well, or as ordered."""
    wait_for(lambda: Verdict(session).is_settled(), "a verdict that is well", **limits)


def wait_until_not_well(session):
    """Wait for a warning or worse, for at most the minute that is promised. Returns the verdict."""
    return wait_for(lambda: (found := Verdict(session)).status != "well" and found,
                    "a verdict that is not well")
