"""What was read, written back, changes nothing. With one value changed, that value alone changes.

The configurations are random, from the schema that openapi.json describes. NORIA_SEED chooses them.
The defaults of volumes and of Slurm are written back in the tests that run those engines.
"""

import os
import random
import re
import urllib.parse

import pytest

from daemon import NACM
from group_sync import SYNC, edit, running
from kit.datastores import mode
from kit.vrrp_mibs import INSTANCE, walked
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import SERVERS, RpcError, real, server, servers
from restconf import ALL, DATA, REAL, RUNNING, VS, WEB
from restconf_group import wired_pair
from vrrp import instance
from write_back import copy, holds_with_defaults

SEED = os.environ.get("NORIA_SEED", "1")
ATTEMPTS = 500
TEXTS = ["", "::", "::/0", "a b", " edge ", "<&>\"", "it's", "ü/,=%2F+", "#x", "yes", "010", "a:b",
         "{}", "back\\slash", "payroll", "plain", "x", "/path", "1", "81", "10.0.0.2", "10.0.0.3"]
MARK = "mark-0000"
LOGIN = ('<health xmlns="urn:noria:yang:noria-health"><check><name>login</name><imap>'
         "<username>probe</username><password>unseen</password></imap></check></health>")
FIRST = servers(
    server("web", f"<description>{MARK}</description>{LOGIN}"
           + real("10.0.0.1", 80, "<weight>4</weight><description>unseen</description>")
           + real("10.0.0.1", 81) + real("10.0.0.9", 80), "192.0.2.80", 80)
    + server("payroll", real("10.0.0.1", 80), "192.0.2.81", 80)
    + server("a:b.c", real("10.0.0.1", 80), "192.0.2.82", 80))
PATH = (f"/{VS}:virtual-servers/virtual-server[name='web']"
        "/real-server[address='10.0.0.%d'][port='80']")
ROWS = (f'<group-sync xmlns="{SYNC}"><member-value><path>{PATH % 1}/weight</path>'
        "<member>bravo</member><value>9</value></member-value>"
        f"<placement><path>{PATH % 9}</path><member>alpha</member></placement></group-sync>")


class Dice(random.Random):
    """Makes small edits from the schemas of openapi.json."""

    def __init__(self, schemas):
        super().__init__(SEED)
        self.schemas = schemas

    def resolve(self, schema):
        return self.schemas[schema["$ref"].rpartition("/")[2]] if "$ref" in schema else schema

    def value(self, schema, held=None):
        """A value that sets one leaf, mostly in the entries that are held already."""
        schema = self.resolve(self.choice(schema.get("anyOf", [schema])))
        if "enum" in schema:
            return self.choice(schema["enum"])
        if schema["type"] == "array":
            return [self.value(schema["items"], self.choice([None, *(held or []) * 3]))]
        if schema["type"] == "object":
            return self.members(schema, held or {})
        if schema["type"] == "integer":
            return min(schema["maximum"], schema["minimum"] + self.choice([0, 1, 5, 80, 81]))
        return self.choice([True, False] if schema["type"] == "boolean" else TEXTS)

    def members(self, schema, held):
        keys, all_ = schema.get("required", []), schema["properties"]
        settings = [name for name in all_ if name not in keys
                    and not self.resolve(all_[name].get("items", all_[name])).get("readOnly")
                    and not all_[name].get("readOnly")]
        inner = [name for name in settings if isinstance(held.get(name), (dict, list))]
        made = {key: held[key] if key in held else self.value(all_[key]) for key in keys}
        for name in self.sample(settings + inner * 5, 1) if settings else []:
            made[name] = self.value(all_[name], held.get(name))
        return made


@pytest.fixture(name="pair", scope="module")
def fixture_pair(tmp_path_factory):
    with wired_pair(tmp_path_factory.mktemp("pair")) as pair, pair[0].client() as admin:
        assert "<ok/>" in edit(pair[0], FIRST + ROWS)
        dice = Dice(admin.get("/restconf/openapi.json")["components"]["schemas"])
        schema, taken = dice.schemas[f"{VS}.virtual-servers"], 0
        for _ in range(ATTEMPTS):
            held = admin.get(RUNNING + ALL)[ALL[1:]]
            held["virtual-server"] = [one for one in held["virtual-server"] if one["name"] != "web"]
            taken += admin.ask("PATCH", RUNNING + ALL,
                               {ALL[1:]: dice.value(schema, held)}).status == 204
        assert taken > ATTEMPTS / 10
        lists = "".join(f"<rule-list><name>{name}</name></rule-list>"
                        for name in dice.sample(["z", "a", "m/n", "::"], 4))
        assert "<ok/>" in edit(pair[0], f'<nacm xmlns="{NACM}">{lists}</nacm>')
        yield pair


# Each way reads as a user, lets `change` alter the text, and writes it back.

def by_netconf(write):
    def way(member, user, change):
        with member.user_session(user) as session:
            write(session, change(session.data("running")))
    return way


def replace_servers(session, text):
    text = re.search(r"<virtual-servers .*</virtual-servers>", text, re.S)[0]
    session.set(text.replace("<virtual-servers ", '<virtual-servers nc:operation="replace" ', 1))


def by_candidate(session, text):
    session.edit(text, operation="replace")
    session.rpc("<copy-config><target><running/></target><source><candidate/></source>"
                "</copy-config>")
    session.rpc("<discard-changes/>")


def by_restconf(method, path, kind="json"):
    def way(member, user, change):
        kind_ = f"application/yang-data+{kind}"
        with member.client(user) as client:
            text = client.ask("GET", path + "?content=config", Accept=kind_).text
            answer = client.ask(method, path, change(text), Content_Type=kind_)
            assert answer.status == 204, answer.text
    return way


def by_load(member, user, change):
    file = member.folder / "loaded"
    file.write_text(change(member.as_user(user, "config").out))
    done = member.as_user(user, "configure", text=f"load --replace {file}\ncommit\n")
    assert done.status == 0, done.err


def by_editor(member, user, change):
    done = member.as_user(user, "edit", text="c\n",
                          EDITOR=f"sed -i -e '1i# edited' -e s/{MARK}/{change(MARK)}/")
    assert done.status == 0, done.err


WAYS = {
    "replace": by_netconf(lambda session, text: session.edit(text, "running", "replace")),
    "replace-servers": by_netconf(replace_servers),
    "copy-config": by_netconf(copy),
    "copy-candidate": by_netconf(by_candidate),
    "put": by_restconf("PUT", DATA),
    "put-servers-xml": by_restconf("PUT", DATA + ALL, "xml"),
    "put-entry": by_restconf("PUT", RUNNING + WEB),
    "patch": by_restconf("PATCH", DATA + ALL),
    "load": by_load,
    "edit": by_editor,
}


@pytest.mark.parametrize("user", ["admin", "ops"])
@pytest.mark.parametrize("way", WAYS)
def test_write_back_changes_only_what_was_changed(pair, way, user):
    before = [running(member) for member in pair]
    for member in pair:
        WAYS[way](member, user, lambda text: text)
        assert [running(each) for each in pair] == before
        WAYS[way](member, user, lambda text: text.replace(MARK, "other"))
        assert [running(each) for each in pair] == [text.replace(MARK, "other") for text in before]
        assert "<ok/>" in edit(member, servers(server("web", f"<description>{MARK}</description>")))


def test_write_back_of_defaults_changes_no_value(pair):
    with pair[0].session() as alpha, pair[1].session() as bravo:
        holds_with_defaults(alpha, lambda: [
            sorted(each.data("running", mode("report-all")).split("<")) for each in (alpha, bravo)])


@pytest.mark.kernel
def test_write_back_of_defaults_changes_nothing_in_ipvs(ipvs, daemon_factory):
    tun = "<forwarding-method>tun</forwarding-method>"
    reals = "".join(real(f"10.0.0.{number}", 80, own) for number, own in enumerate(
        ["", tun, "<tunnel><type>ipip</type></tunnel>",
         "<tunnel><checksum>none</checksum></tunnel>"], 1))
    with daemon_factory(null=True).session() as session:
        session.set(servers(server(
            "web", f"{tun}<tunnel><type>gue</type><port>6080</port></tunnel>{reals}",
            "192.0.2.80", 80)))
        assert ipvs("-Sn").count("gue") == 1
        holds_with_defaults(session, lambda: ipvs("-Sn"))


def test_write_back_of_defaults_changes_nothing_in_keepalived(nodes):
    node = nodes(1)
    node.set(instance(more="<strict>true</strict>") + instance(
        "other", vrid=52, address="10.9.0.2",
        more="<gratuitous-arp><delay>5</delay></gratuitous-arp>"))
    for minimal, delay in (("false", 5), ("true", 0)):
        node.set(f"<announcements><minimal>{minimal}</minimal></announcements>")
        with node.daemon.session() as session:
            holds_with_defaults(session, (node.daemon.run / "vrrp" / "keepalived.conf").read_text)
        delays = walked(node.name, node.daemon.snmp_port, f"{INSTANCE}.19")
        assert sorted(delays.values()) == [f"Gauge32: {delay}", "Gauge32: 5"]


def test_write_back_drops_a_secret_by_its_name_or_with_its_parent(pair):
    def secrets():
        return running(pair[0]).count("unseen")
    mail = servers(server("mail", LOGIN + real("10.0.0.1", 80, "<description>unseen</description>"),
                          "192.0.2.83", 143))
    others = secrets()
    assert "<ok/>" in edit(pair[0], mail)
    with pair[1].user_session("ops") as session:
        session.edit(servers(server("mail", LOGIN.replace("<password>unseen</password>", "") + real(
            "10.0.0.1", 80, '<description nc:operation="delete"/>'), "192.0.2.83", 143,
            operation="replace")).replace('"delete"', '"remove"'), "running")
        assert secrets() == others + 1
        session.edit(servers(server("mail", "", "192.0.2.83", 143, operation="replace")), "running")
        assert secrets() == others
        with pytest.raises(RpcError):
            session.edit(f'<nacm xmlns="{NACM}" nc:operation="delete"/>', "running")
        session.edit(servers(server("mail", operation="delete")), "running")
    assert f'xmlns="{SERVERS}"' in running(pair[0])


def test_write_back_of_one_members_view_is_refused(pair):
    view = pair[0].do("config", "--member", "bravo")
    assert "weight 9" in view
    for options in ([], ["--replace"]):
        done = pair[0].noria("load", *options, "-", text=view)
        assert done.status == 1 and "--member" in done.err
    assert "weight" not in pair[0].do("compare")


def test_write_back_restconf_reads_the_settings_that_it_writes(pair):
    weight, leaf = f"{REAL}/weight", f"{VS}:weight"
    with pair[1].client() as bravo:
        assert bravo.get(DATA + weight) == bravo.get(f"{DATA}{weight}?content=config") == {leaf: 4}
        assert bravo.get(f"/restconf/ds/ietf-datastores:operational{weight}") == {leaf: 9}
        web, = bravo.get(DATA + WEB)[f"{VS}:virtual-server"]
        assert "10.0.0.9" in [one["address"] for one in web["real-server"]]
        assert "status" in web["noria-health:health"]
        assert "bravo" in bravo.ask("PUT", DATA + weight, {leaf: 4}).headers["Warning"]
        odd = urllib.parse.quote("a:b.c", "")
        assert bravo.get(f"{DATA}{ALL}/virtual-server={odd}/name") == {f"{VS}:name": "a:b.c"}
    with pair[0].client() as alpha:
        assert "Warning" not in alpha.ask("PUT", DATA + weight, {leaf: 4}).headers
