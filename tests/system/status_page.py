"""Fetches the status page, and reads its text."""

import base64
import contextlib
import html.parser
import http.client
import re
import subprocess


TOKEN = "correct-horse"
EVIL = "<script>alert(1)</script>\"'&amp;"


def basic(user, password):
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


BEARER = {"Authorization": f"Bearer {TOKEN}"}


def fetch(port, path="/", context=None, host="127.0.0.1", **headers):
    """Status, headers and text of one request."""
    connection = (http.client.HTTPSConnection(host, port, context=context, timeout=60)
                  if context else http.client.HTTPConnection(host, port, timeout=60))
    with contextlib.closing(connection):
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        return response.status, response.headers, response.read()


class Words(html.parser.HTMLParser):
    """The text of a page, and its elements."""

    def __init__(self, page):
        super().__init__()
        self.text, self.elements = "", []
        self.feed(page)

    def handle_starttag(self, tag, attrs):
        self.elements.append(tag)

    def handle_data(self, data):
        self.text += data


def page(port, **headers):
    status, _, text = fetch(port, **(headers or BEARER))
    assert status == 200
    return text.decode()


def text_of(port, part="main", **headers):
    """The words of the page, or of one section or virtual server by its id."""
    tag = "tbody" if part.startswith("server-") else "(?:section|header)"
    pattern = "<main>.*</main>" if part == "main" else f'<{tag}[^>]* id="{part}".*?</{tag}>'
    found = re.search(pattern, page(port, **headers), re.S)
    return " ".join(Words(found[0].replace("><", "> <")).text.split()) if found else ""


def add_olga(password="secret"):
    """The lines that make olga a user in the group operator."""
    hashed = subprocess.check_output(["openssl", "passwd", "-6", password], text=True).strip()
    return [f"set netconf-server user olga password '{hashed}'",
            "set nacm groups group operator user-name olga",
            "set nacm rule-list operators group operator"]


OLGA = basic("olga", "secret")
