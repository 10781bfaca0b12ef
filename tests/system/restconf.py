"""An agent with RESTCONF, and a client small enough to send what a good one would not."""

import base64
import dataclasses
import http.client
import json
import ssl
import xml.etree.ElementTree as ElementTree

from daemon import Daemon, free_port, nacm
from netconf import SERVERS, item, items, real, server, servers

RESTCONF = "urn:noria:yang:noria-restconf"
JSON, XML = "application/yang-data+json", "application/yang-data+xml"
PATCH_JSON, PATCH_XML = "application/yang-patch+json", "application/yang-patch+xml"
DATA, RUNNING = "/restconf/data", "/restconf/ds/ietf-datastores:running"
VS = "noria-virtual-server"
ALL = f"/{VS}:virtual-servers"
WEB = f"{ALL}/virtual-server=web"
REAL = f"{WEB}/real-server=10.0.0.1,80"
PASSWORD = "secret"
HASH = "$5$noria$I2sEcjh.j.1jExG2vuGGixuXnELeCrygK.GNVSimgiB"
CONFIGURATION = (servers(server("web", real("10.0.0.1", 80, "<weight>3</weight>"), "192.0.2.1", 80))
                 + items(item("a", "<value>x</value>")))
WEIGHTS = ("<rule-list><name>weights</name><group>operator</group><rule><name>weights</name>"
           f'<path xmlns:v="{SERVERS}">/v:virtual-servers/v:virtual-server/v:real-server/v:weight'
           "</path><action>permit</action></rule></rule-list>")
RULES = nacm("<group><name>operator</name><user-name>olga</user-name></group>", WEIGHTS)


def settings(content):
    return f'<restconf xmlns="{RESTCONF}">{content}</restconf>'


def basic(user, password=PASSWORD):
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


@dataclasses.dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    text: str

    @property
    def json(self):
        return json.loads(self.text)

    @property
    def error(self):
        """The leaves of the first error, in either format, also in a yang-patch-status."""
        if self.headers["Content-Type"] == XML:
            found = ElementTree.fromstring(self.text).find(".//{*}error")
            return {child.tag.partition("}")[2]: child.text for child in found}
        found = []
        json.loads(self.text, object_hook=lambda one: found.extend(one.get("error", [])) or one)
        return found[0]

    @property
    def refusal(self):
        return self.status, self.error["error-tag"] if self.status >= 400 else None


class Client:
    """One connection, which is opened again where the server has closed it."""

    def __init__(self, port, certificate, authorization, own=None):
        context = ssl.create_default_context(cafile=certificate)
        if own:
            context.load_cert_chain(*own)
        self.connection = http.client.HTTPSConnection("localhost", port, context=context,
                                                      timeout=120)
        self.authorization = authorization

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.connection.close()

    def ask(self, method, path, body=None, **headers):
        """A dictionary is sent as JSON, and a text as XML, unless Content_Type says otherwise."""
        sent = {"Authorization": self.authorization} if self.authorization else {}
        if body is not None:
            sent["Content-Type"] = JSON if isinstance(body, dict) else XML
        sent.update({name.replace("_", "-"): value for name, value in headers.items()})
        body = json.dumps(body) if isinstance(body, dict) else body
        self.connection.request(method, path, body.encode() if isinstance(body, str) else body,
                                sent)
        response = self.connection.getresponse()
        return Answer(response.status, response.headers, response.read().decode())

    def get(self, path, **headers):
        answer = self.ask("GET", path, **headers)
        assert answer.status == 200, answer.text
        return answer.json

    def patch(self, path, *edits, **more):
        """A YANG Patch of (operation, target, other leaves)."""
        listed = [{"edit-id": f"e{number}", "operation": operation, "target": target, **others}
                  for number, (operation, target, others) in enumerate(edits)]
        body = {"ietf-yang-patch:yang-patch": {"patch-id": "p", **more, "edit": listed}}
        return self.ask("PATCH", path, body, Content_Type=PATCH_JSON)


class Server(Daemon):
    """admin may do all, olga may set weights, and eve has no rule."""

    def __init__(self, folder, enabled=True, more=""):
        super().__init__(folder, null="all")
        self.port = free_port()
        self.certificate = self.state / "restconf.crt"
        users = "".join(f"<user><name>{name}</name><password>{HASH}</password></user>"
                        for name in ("admin", "olga", "eve"))
        self.initial = self.default_configuration(users) + RULES + CONFIGURATION + settings(
            f"<enabled>{str(enabled).lower()}</enabled><address>127.0.0.1</address>"
            f"<port>{self.port}</port>{more}")
        self.config.write_text(self.initial)

    def answers(self):
        """NETCONF greets before RESTCONF has started; a lock is granted after that."""
        if not super().answers():
            return False
        with self.session() as session:
            return session.rpc("<lock><target><running/></target></lock>") and session.rpc(
                "<unlock><target><running/></target></unlock>")

    def client(self, user="admin", authorization=None, own=None):
        return Client(self.port, self.certificate, authorization or (user and basic(user)), own)

    def running(self):
        with self.session() as session:
            return session.data("running")

    def reset(self):
        with self.session() as session:
            session.edit(self.initial, "running", "replace")
