"""Subscribe to NETCONF notifications."""

import datetime
import re
import xml.etree.ElementTree as ElementTree

from netconf import AGENT, Session

EVENT = "urn:ietf:params:xml:ns:netconf:notification:1.0"


def when(seconds):
    """A time so many seconds from now."""
    time_ = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=seconds)
    return time_.strftime("%Y-%m-%dT%H:%M:%S.%f")[:-3] + "Z"


class Subscriber(Session):
    """A session that keeps notifications and replies apart."""

    def __init__(self, *arguments, **options):
        self.kept = []
        super().__init__(*arguments, **options)

    def receive(self):
        """The next message that is no notification."""
        while True:
            message = super().receive()
            if not re.match(r"\s*<(\w+:)?notification[ >]", message):
                return message
            self.kept.append(message)

    def subscribe(self, content=""):
        return self.rpc(f'<create-subscription xmlns="{EVENT}">{content}</create-subscription>')

    def notification(self):
        """The next notification: its event's element, without name spaces."""
        while not self.kept:
            message = super().receive()
            assert re.match(r"\s*<notification[ >]", message), message
            self.kept.append(message)
        root = ElementTree.fromstring(self.kept.pop(0))
        assert root.tag == f"{{{EVENT}}}notification" and len(root) == 2
        assert root[0].tag == f"{{{EVENT}}}eventTime"
        event = root[1]
        event.set("time", root[0].text)
        for element in event.iter():
            element.tag = element.tag.split("}")[-1]
        return event

    def until(self, name):
        """Notifications up to the first with a name, which is the last of the list."""
        events = [self.notification()]
        while events[-1].tag != name:
            events.append(self.notification())
        return events

    def next(self, name="self-test", **wanted):
        """The next notification with a name, and with leaves that hold what is wanted."""
        while True:
            event = self.until(name)[-1]
            if all(event.findtext(leaf.replace("_", "-")) == value
                   for leaf, value in wanted.items()):
                return event

    def message(self):
        """What the next self-test says."""
        return self.next().findtext("message")

    def messages(self, name):
        """What self-tests say, up to a notification with a name."""
        return [e.findtext("message") for e in self.until(name) if e.tag == "self-test"]


def self_test(session, message):
    session.rpc(f'<emit-self-test xmlns="{AGENT}"><message>{message}</message></emit-self-test>')
