"""tools/demo status-page: a director with traffic, its page for browsers, and its history."""

import html.parser
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import urllib.request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from cli import noria  # noqa: E402
from daemon import Daemon, free_port  # noqa: E402
from health import QUICK, Listener, check, checked  # noqa: E402
from netconf import real, wait_for  # noqa: E402

ADDRESS, TOKEN = "127.0.0.80", "correct-horse"
METRICS = "urn:noria:yang:noria-metrics"
HISTORY = "urn:noria:yang:noria-metrics-history"


def say(text):
    print(f"\n== {text}", flush=True)


class Reader(html.parser.HTMLParser):
    """Prints what a page says, a line for each part of it."""

    def __init__(self):
        super().__init__()
        self.hidden, self.line = False, []

    def handle_starttag(self, tag, attrs):
        self.hidden = tag in ("style", "script", "title", "nav")
        if tag in ("h1", "h2", "li", "tr", "dt", "footer"):
            print("  " + " ".join(self.line))
            self.line = []

    def handle_endtag(self, tag):
        self.hidden = self.hidden and tag not in ("style", "script", "title", "nav")

    def handle_data(self, data):
        if data.strip() and not self.hidden:
            self.line.append(data.strip())


def fetch(port):
    request = urllib.request.Request(f"http://127.0.0.1:{port}/",
                                     headers={"Authorization": f"Bearer {TOKEN}"})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return answer.read().decode()


def ask(stop):
    """A client that comes again and again."""
    while not stop.wait(0.05):
        subprocess.run(["curl", "-s", "-m", "5", f"http://{ADDRESS}/"], check=False,
                       capture_output=True)


def half_full(graph):
    """The graph, once its lowest row has values on the right half."""
    return graph if any(line.count("\u2588") > 35 for line in graph.splitlines()) else ""


def main():
    os.environ["COLUMNS"] = "100"
    with tempfile.TemporaryDirectory() as name:
        port, up, stop = free_port(), Listener(), threading.Event()
        client = threading.Thread(target=ask, args=(stop,))
        daemon = Daemon(pathlib.Path(name)).start()
        try:
            say("a virtual server with two real servers, one of which is down, and clients")
            with daemon.session() as session:
                session.set(checked(QUICK + check("tcp"), real("127.0.0.1", up.port),
                                    real("127.0.0.1", free_port()), address=ADDRESS))
                say("the page is served, and a history is kept, each second for once")
                session.set(f'<metrics xmlns="{METRICS}"><openmetrics><enabled>true</enabled>'
                            f"<port>{port}</port><token>{TOKEN}</token></openmetrics><sampling>"
                            "<interval>1</interval></sampling></metrics>"
                            f'<metrics-history xmlns="{HISTORY}"><enabled>true</enabled><archive>'
                            "<resolution>1</resolution><period>3600</period></archive>"
                            "</metrics-history>")
            client.start()
            wait_for(lambda: "/s</span></figcaption>" in fetch(port), "a graph", 120)
            say("what the page says; a browser shows it with graphs: docs/status-page.md")
            Reader().feed(fetch(port))
            say("noria graph web --last 1m")
            print(wait_for(lambda: half_full(noria(daemon, "graph", "web", "--last", "1m").out),
                           "half a minute of history", 120))
        finally:
            stop.set()
            client.join()
            daemon.stop()


if __name__ == "__main__":
    main()
