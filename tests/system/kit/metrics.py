"""Configure and scrape the agent's metrics."""

import contextlib
import http.client
import re

from netconf import wait_for

METRICS = "urn:noria:yang:noria-metrics"


def settings(port, more="", enabled="true"):
    return (f'<metrics xmlns="{METRICS}"><openmetrics><enabled>{enabled}</enabled>'
            f"<port>{port}</port>{more}</openmetrics></metrics>")


def fetch(port, path="/metrics", method="GET", **headers):
    """Status, type and text of one request."""
    connection = http.client.HTTPConnection("127.0.0.1", port)
    with contextlib.closing(connection):
        connection.request(method, path, headers=headers)
        response = connection.getresponse()
        return response.status, response.getheader("Content-Type"), response.read().decode()


def values(text):
    """The values by their names with labels."""
    lines = [line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#")]
    return {name: float(value) for name, value in lines}


def scrape(port):
    """The values, once they were read for the first time."""
    def read():
        status, _, text = fetch(port)
        assert status in (200, 503), text
        return status == 200 and text
    return values(wait_for(read, "the first sampling"))


def own(folder, **contents):
    """Own metrics, each a file with such a content."""
    for name, text in contents.items():
        (folder / name).write_text(text)
    return "".join(f"<own-metric><name>{name}</name><file>{folder}/{name}</file></own-metric>"
                   for name in contents)


def threshold(content, metric="own-value"):
    return f"<threshold><name>hot</name><metric>{metric}</metric>{content}</threshold>"


def alarms(session):
    """Qualifier, whether it is cleared, text and impacted resources of each threshold's alarm."""
    found = session.data("get", '<filter><alarms xmlns="urn:ietf:params:xml:ns:yang:ietf-alarms">'
                         "<alarm-list/></alarms></filter>")
    return [(re.search("<alarm-type-qualifier>(.*?)</", alarm)[1] if "qualifier>" in alarm else "",
             re.search("<is-cleared>(.*?)</", alarm)[1] == "true",
             re.search("<alarm-text>(.*?)</", alarm)[1],
             re.findall("<impacted-resource>(.*?)</", alarm))
            for alarm in re.findall("<alarm>.*?</alarm>", found) if "threshold-crossed" in alarm]
