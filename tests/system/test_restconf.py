"""RESTCONF's resources and methods (RFC 8040, 8072, 8527), and its refusals."""

import concurrent.futures
import json
import re
import subprocess
import xml.etree.ElementTree as ElementTree

import jsonschema
import pytest

from netconf import SERVERS, item, items, servers
from restconf import ALL, DATA, JSON, PATCH_JSON, PATCH_XML, REAL, RUNNING, VS, WEB, XML, Server

pytestmark = pytest.mark.threads

OPERATIONAL = "/restconf/ds/ietf-datastores:operational"
OPERATIONS = "/restconf/operations"
NACM = "/ietf-netconf-acm:nacm"
WEIGHT = f"{VS}:weight"
DELETE = 'xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" nc:operation="delete"'
MAIL = {"name": "mail", "address": "192.0.2.2", "port": 25}


@pytest.fixture(name="shared", scope="module")
def fixture_shared(tmp_path_factory):
    agent = Server(tmp_path_factory.mktemp("restconf")).start()
    yield agent
    agent.stop()


@pytest.fixture(name="agent")
def fixture_agent(shared):
    shared.reset()
    return shared


@pytest.fixture(name="admin")
def fixture_admin(agent):
    with agent.client() as client:
        yield client


def entry(**leaves):
    return {f"{VS}:virtual-server": [leaves]}


def test_the_server_tells_of_itself(agent, admin):
    with agent.client(None) as stranger:
        link = ElementTree.fromstring(stranger.ask("GET", "/.well-known/host-meta").text)[0]
    assert link.attrib == {"rel": "restconf", "href": "/restconf"}
    assert admin.get("/restconf") == {"ietf-restconf:restconf": {
        "data": {}, "operations": {}, "yang-library-version": "2019-01-04"}}
    assert admin.get("/restconf/yang-library-version") == {
        "ietf-restconf:yang-library-version": "2019-01-04"}
    listed = admin.get(OPERATIONS)["ietf-restconf:operations"]
    assert listed["noria-history:rollback"] == [None] and "ietf-netconf:lock" not in listed
    assert len(ElementTree.fromstring(admin.ask("GET", OPERATIONS, Accept=XML).text)) == len(listed)
    capabilities = admin.get(
        f"{DATA}/ietf-restconf-monitoring:restconf-state/capabilities/capability").popitem()[1]
    assert "urn:ietf:params:restconf:capability:yang-patch:1.0" in capabilities
    assert "urn:noria:restconf:capability:preview:1.0" in capabilities
    for path in ("yang-library/module-set=complete/module=ietf-restconf-monitoring",
                 "modules-state/module=ietf-restconf,2017-01-26"):
        assert admin.get(f"{DATA}/ietf-yang-library:{path}/namespace")
    options = admin.ask("OPTIONS", DATA + WEB)
    assert options.headers["Allow"] == "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"
    assert PATCH_JSON in options.headers["Accept-Patch"]


@pytest.mark.loopback
@pytest.mark.smoke
def test_the_whole_datastore_is_what_netconf_reads(agent, admin):
    def tops(text):
        return sorted(map(ElementTree.tostring, ElementTree.fromstring(text)))
    assert tops(admin.ask("GET", RUNNING, Accept=XML).text) == tops(f"<a>{agent.running()}</a>")
    whole = admin.get(DATA)["ietf-restconf:data"]
    assert {"ietf-netconf-monitoring:netconf-state", "ietf-restconf-monitoring:restconf-state",
            "noria-agent:agent", ALL[1:]} <= set(whole)
    before = agent.running()
    for accept in (JSON, XML):
        text = admin.ask("GET", RUNNING, Accept=accept).text
        assert admin.ask("POST", DATA + ALL, entry(**MAIL)).status == 201
        assert admin.ask("PUT", DATA, text, Content_Type=accept).status == 204
        assert agent.running() == before


@pytest.mark.sanitized
@pytest.mark.parametrize("path, expected", [
    (RUNNING + REAL, {f"{VS}:real-server": [{"address": "10.0.0.1", "port": 80, "weight": 3}]}),
    (DATA + REAL + "?content=config&", {
        f"{VS}:real-server": [{"address": "10.0.0.1", "port": 80, "weight": 3}]}),
    (DATA + REAL + "/port", {f"{VS}:port": 80}),
    (RUNNING + WEB + "/scheduler", {f"{VS}:scheduler": f"{VS}:wlc"}),
    (RUNNING + WEB + "?depth=1", entry(name="web")),
    (RUNNING + WEB + "?content=nonconfig", entry(name="web")),
    (DATA + WEB + "?fields=port;real-server(weight)", entry(name="web", port=80, **{
        "real-server": [{"address": "10.0.0.1", "port": 80, "weight": 3}]})),
    (RUNNING + ALL + "/virtual-server?fields=port", entry(name="web", port=80)),
    (RUNNING + "/noria-mail:mail", {"noria-mail:mail": {}}),
    (RUNNING + "/noria-restconf:restconf/tls/", {"noria-restconf:tls": {}}),
    (RUNNING + "?fields=noria-null:null/item/value", {"ietf-restconf:data": {
        "noria-null:null": {"item": [{"name": "a", "value": "x"}]}}}),
    ("/restconf/ds/ietf-datastores%3Aintended" + REAL + "/weight", {WEIGHT: 3}),
    ("/restconf/ds/ietf-datastores:candidate" + REAL + "/weight", {WEIGHT: 3}),
    (OPERATIONAL + REAL + "/weight?with-origin", {
        WEIGHT: 3, f"@{WEIGHT}": {"ietf-origin:origin": "ietf-origin:intended"}}),
])
def test_get_gives_what_is_asked_for(admin, path, expected):
    assert admin.get(path) == expected


def test_defaults_and_state_are_shown_where_they_belong(admin):
    def leaves(path):
        return set(admin.get(path).popitem()[1][0])
    assert "scheduler" in leaves(
        f"{RUNNING}{WEB}?with-defaults=report-all") & leaves(OPERATIONAL + WEB)
    assert "scheduler" not in leaves(DATA + WEB)
    assert admin.ask("PATCH", DATA + WEB, entry(scheduler="wlc")).status == 204
    assert "scheduler" in leaves(RUNNING + WEB) - leaves(f"{RUNNING}{WEB}?with-defaults=trim")
    assert admin.get(f"{DATA}/noria-agent:agent/revision")["noria-agent:revision"].isdecimal()
    head, get = (admin.ask(method, RUNNING + WEB) for method in ("HEAD", "GET"))
    assert (head.status, head.text, int(head.headers["Content-Length"])) == (200, "", len(get.text))
    assert "no-cache" in head.headers["Cache-Control"]


@pytest.mark.sanitized
@pytest.mark.parametrize("accept, expected", [
    ("*/*", JSON), ("application/xml", XML), (f"{JSON};q=0.5, {XML}; charset=utf-8", XML),
    (f"{JSON};q=0, */*", XML), ("text/html," * 500 + "application/*;q=0.1", JSON)],
    ids=lambda value: value[:30])
def test_accept_chooses_the_format_of_data_and_errors(admin, accept, expected):
    for path in (WEB, WEB + "x"):
        assert admin.ask("GET", DATA + path, Accept=accept, Content_Type=JSON).headers[
            "Content-Type"] == expected


@pytest.mark.loopback
@pytest.mark.smoke
def test_each_method_edits_running(agent, admin):
    made = admin.ask("POST", DATA + ALL, entry(**MAIL))
    assert (made.status, made.headers["Location"]) == (201, f"{DATA}{ALL}/virtual-server=mail")
    mail = made.headers["Location"]
    assert admin.ask("GET", f"{DATA}{ALL}/virtual-server", Accept=XML).refusal == (400,
                                                                                   "invalid-value")
    assert len(admin.get(f"{DATA}{ALL}/virtual-server").popitem()[1]) == 2
    assert admin.ask("PUT", f"{mail}/description", {f"{VS}:description": ""}).status == 201
    assert admin.get(f"{mail}/description") == {f"{VS}:description": ""}
    assert admin.ask("PATCH", mail, f'<virtual-server xmlns="{SERVERS}" xmlns:x="{SERVERS}">'
                     "<!-- no key --><scheduler>x:rr</scheduler></virtual-server>").status == 204
    assert admin.get(f"{mail}/scheduler") == {f"{VS}:scheduler": f"{VS}:rr"}
    assert admin.ask("DELETE", f"{mail}/scheduler").status == 204
    assert admin.ask("PUT", mail, entry(**MAIL)).status == 204
    assert admin.get(f"{mail}?content=config") == entry(**MAIL)
    assert admin.ask("DELETE", mail).status == 204
    assert admin.ask("POST", mail, entry(**MAIL)).status == 201  # as Debian 12's Ansible does
    assert "<name>mail</name>" in agent.running()


@pytest.mark.sanitized
def test_keys_are_split_first_and_compared_by_value(admin):
    six = {"name": "six", "address": "2001:db8::9", "port": 80}
    assert admin.ask("POST", DATA + ALL, entry(**six)).status == 201
    parent = f"{DATA}{ALL}/virtual-server=six"
    made = admin.ask("PUT", f"{parent}/real-server=2001%3Adb8%3A%3A1,80",
                     {f"{VS}:real-server": [{"address": "2001:DB8:0::1", "port": 80}]})
    assert made.status == 201, made.text
    assert admin.get(
        f"{parent}/real-server=2001:0db8::1,80/address") == {f"{VS}:address": "2001:db8::1"}
    for name in ("a/b,c=d", "%2F+ ü", "'\"]"):
        made = admin.ask("POST", f"{DATA}{NACM}/groups/group=admin",
                         {"ietf-netconf-acm:user-name": [name]})
        assert admin.get(made.headers["Location"]) == {"ietf-netconf-acm:user-name": [name]}
        made = admin.ask("POST", DATA + NACM, {"ietf-netconf-acm:rule-list": [{"name": name}]})
        assert admin.get(
            made.headers["Location"]) == {"ietf-netconf-acm:rule-list": [{"name": name}]}
        assert admin.ask("DELETE", made.headers["Location"]).status == 204


def test_insert_and_move_order_a_list(admin):
    def post(name, query):
        return admin.ask("POST", f"{DATA}{NACM}?{query}",
                         {"ietf-netconf-acm:rule-list": [{"name": name}]})
    assert post("one", "insert=first").status == 201
    assert post("two",
                "insert=after&point=%2Fietf-netconf-acm%3Anacm%2Frule-list%3Done").status == 201
    assert post("lost", f"insert=after&point={NACM}/rule-list=none").status == 400
    assert admin.patch(
        DATA + NACM, ("move", "/rule-list=one", {}),
        ("insert", "/rule-list=three", {"where": "before", "point": "/rule-list=weights",
                                        "value": {"rule-list": [{"name": "three"}]}})).status == 200
    assert [each["name"] for each in admin.get(f"{DATA}{NACM}/rule-list").popitem()[1]] == [
        "two", "admin", "three", "weights", "one"]


def test_a_rule_written_in_json_holds(agent, admin):
    rule = {"name": "hide", "path": f"{ALL}/virtual-server[name='web']", "action": "deny"}
    assert admin.ask("POST", f"{DATA}{NACM}/rule-list=weights?insert=first",
                     {"ietf-netconf-acm:rule": [rule]}).status == 201
    assert admin.get(f"{RUNNING}{NACM}/rule-list=weights/rule=hide").popitem()[1] == [rule]
    with agent.client("olga") as olga:
        assert olga.ask("GET", DATA + WEB).refusal == (403, "access-denied")
        assert olga.get(RUNNING + ALL) == {ALL[1:]: {}}


REFUSED = [
    ("GET", f"{DATA}{ALL}/virtual-server=none", None, 404, "no such virtual-server"),
    ("GET", f"{DATA}{ALL}/virtual-server=", None, 400, "length"),
    ("GET", f"{DATA}{WEB}/firewall-mark", None, 404, "no such firewall-mark"),
    ("GET", f"{DATA}/virtual-servers", None, 404, f"write {VS}:virtual-servers"),
    ("GET", f"{DATA}{WEB}/real-server=10.0.0.1", None, 400, "real-server=address,port"),
    ("GET", f"{DATA}{ALL}/virtual-server/port", None, 400, "virtual-server=name"),
    ("GET", f"{DATA}{ALL}/virtual-server=a%2", None, 400, "hexadecimal"),
    ("GET", f"{DATA}{ALL}/virtual-server=web%00", None, 400, "hexadecimal"),
    ("GET", f"{DATA}{WEB}?depth=0", None, 400, "1 to 65535"),
    ("GET", f"{DATA}{WEB}?depth=1&depth=1", None, 400, "twice"),
    ("GET", f"{DATA}{WEB}?colour=red", None, 400, "no parameter"),
    ("GET", f"{DATA}{WEB}?with-origin", None, 400, "not for this"),
    ("GET", f"{DATA}{WEB}?fields=real-server(", None, 400, "malformed"),
    ("GET", f"{DATA}{WEB}?with-defaults=report-all-tagged", None, 400, "or trim"),
    ("GET", f"{RUNNING}/noria-agent:agent", None, 404, "is state"),
    ("GET", "/restconf/ds/running", None, 404, "no such datastore"),
    ("GET", f"{OPERATIONS}/noria-history:rollback", None, 405, "only POST"),
    ("GET", f"{DATA}/{'x' * 9000}", None, 414, "longer than"),
    ("TRACE", DATA, None, 405, "takes only"),
    ("DELETE", DATA, None, 405, "takes only"),
    ("DELETE", f"{DATA}{ALL}/virtual-server=none", None, 404, "no such"),
    ("DELETE", f"{DATA}{ALL}/virtual-server", None, 400, "one entry"),
    ("DELETE", f"{DATA}{WEB}/", None, 400, "ends with a slash"),
    ("PUT", f"{DATA}{ALL}/", {ALL[1:]: {}}, 400, "ends with a slash"),
    ("PATCH", DATA + WEB, {"ietf-yang-patch:yang-patch": {}}, 400, "application/yang-patch+json"),
    ("DELETE", f"{DATA}{WEB}/name", None, 400, "key"),
    ("DELETE", f"{DATA}{WEB}?content=config", None, 400, "not for this"),
    ("DELETE", f"{DATA}/noria-agent:agent", None, 405, "state"),
    ("DELETE", OPERATIONAL + WEB, None, 405, "Only the datastore running"),
    ("POST", DATA + ALL, entry(name="web"), 409, "exists"),
    ("POST", DATA + ALL, {f"{VS}:virtual-server": [MAIL, MAIL]}, 400, "exactly one"),
    ("POST", DATA + ALL, {"virtual-server": [MAIL]}, 400, f"write {VS}:virtual-server"),
    ("POST", DATA + ALL, entry(port=1), 400, "lacks its key"),
    ("POST", DATA + ALL, entry(name="twin", address="192.0.2.1", port=80), 412, "web"),
    ("POST", f"{DATA}{ALL}?insert=first", entry(**MAIL), 400, "ordered by the user"),
    ("PUT", DATA + WEB, None, 400, "needs a body"),
    ("PUT", DATA + WEB, entry(**MAIL), 400, "another name"),
    ("PUT", f"{DATA}{ALL}/virtual-server=none/port", {f"{VS}:port": 1}, 404, "no such"),
    ("PUT", f"{DATA}{REAL}/weight", {WEIGHT: "5"}, 400, "a number"),
    ("PUT", f"{DATA}{REAL}/weight", {WEIGHT: -1}, 400, "-1"),
    ("PUT", f"{DATA}{REAL}/weight", {WEIGHT: None}, 400, "null"),
    ("PUT", f"{DATA}{REAL}/weight", {f"{VS}:port": 1}, 400, WEIGHT),
    ("PATCH", f"{DATA}{ALL}/virtual-server=mail", entry(**MAIL), 404, "create it first"),
    ("PATCH", DATA + WEB, entry(colour="red"), 400, "colour"),
    ("PATCH", DATA + WEB, entry(description="\x01"), 400, "control character"),
    ("PATCH", DATA + WEB, f'<virtual-server xmlns="{SERVERS}"><port', 400, "well-formed"),
    ("PATCH", DATA + WEB, f'<virtual-server xmlns="{SERVERS}"/>\0', 400, "NUL"),
    ("PATCH", DATA + WEB, f'<virtual-server xmlns="{SERVERS}" operation="delete"/>', 400,
     "attributes"),
    ("PATCH", DATA + WEB, "<a>" * 300, 413, "deeper"),
    ("POST", f"{DATA}{ALL}/virtual-server=none/real-server=10.0.0.1,80/noria-operations:drain",
     None,
     404, "not in the running"),
    ("POST", f"{DATA}{REAL}/drain", None, 404, "write noria-operations:drain"),
    ("POST", f"{RUNNING}{REAL}/noria-operations:drain", None, 405, "below /restconf/data"),
    ("POST", f"{OPERATIONS}/ietf-netconf:commit", None, 405, "use NETCONF"),
    ("POST", f"{OPERATIONS}/noria-history:rollback", {"noria-history:input": {"number": "1"}}, 400,
     "add the element commit"),
    ("POST", f"{OPERATIONS}/noria-restconf:create-token", None, 400, "name"),
]


@pytest.mark.loopback
@pytest.mark.smoke
@pytest.mark.parametrize("accept", [JSON, XML])
def test_a_refusal_says_why_and_changes_nothing(agent, admin, accept):
    before, wrong = agent.running(), []
    for method, path, body, status, words in REFUSED:
        answer = admin.ask(method, path, body, Accept=accept)
        if answer.status != status or words not in answer.error["error-message"]:
            wrong.append(f"{method} {path[:120]} {str(body)[:80]}: {answer.status} {answer.text}")
    assert not wrong, "\n".join(wrong)
    assert agent.running() == before


@pytest.mark.sanitized
def test_media_types_and_malformed_json_are_refused(admin):
    assert admin.ask("GET", DATA + WEB, Accept="text/html").status == 406
    form = admin.ask("PUT", DATA + WEB, "a=b", Content_Type="application/x-www-form-urlencoded")
    assert form.status == 415 and JSON in form.error["error-message"]
    for text, status in (('{"a": hush}', 400), ('{"a": 1, "a": 2}', 400), ("[" * 300, 413),
                         ("[]", 400)):
        answer = admin.ask("PUT", DATA + WEB, text, Content_Type=JSON)
        assert answer.status == status and "hush" not in answer.text


@pytest.mark.loopback
@pytest.mark.smoke
def test_a_patch_is_one_commit_or_none(agent, admin):
    edits = [("create", "/virtual-server=mail", {"value": entry(**MAIL)}),
             ("merge", "/virtual-server=mail", {"value": entry(description="d")}),
             ("remove", "/virtual-server=none", {}), ("delete", "/virtual-server=web", {})]
    before = agent.running()
    refused = admin.patch(DATA + ALL, *edits, edits[3])
    status = refused.json["ietf-yang-patch:yang-patch-status"]
    assert (refused.status, status["edit-status"]["edit"][0]["edit-id"]) == (404, "e4")
    invalid = admin.patch(DATA + ALL, edits[0], ("replace", "/virtual-server=mail", {
        "value": entry(address="192.0.2.1", port=80)}))
    assert invalid.status == 412 and "errors" in invalid.json["ietf-yang-patch:yang-patch-status"]
    assert admin.patch(f"{DATA}{ALL}/virtual-server=none", ("remove", "/", {})).status == 404
    assert admin.patch(DATA + ALL, *[edits[2]] * 1001).status == 413
    assert agent.running() == before
    revision = int(admin.get(f"{DATA}/noria-agent:agent/revision").popitem()[1])
    assert admin.patch(DATA + ALL, *edits, comment="swap").json == {
        "ietf-yang-patch:yang-patch-status": {"patch-id": "p", "ok": [None]}}
    assert admin.get(RUNNING + ALL) == {ALL[1:]: {"virtual-server": [{**MAIL, "description": "d"}]}}
    told = admin.ask("GET", f"{DATA}/noria-history:history/revision={revision + 1}").text
    assert all(f'"{word}"' in told for word in ("admin", "restconf", "127.0.0.1", "swap")), told


@pytest.mark.sanitized
def test_a_patch_in_xml(admin):
    text = ('<yang-patch xmlns="urn:ietf:params:xml:ns:yang:ietf-yang-patch"><patch-id>a&amp;b'
            "</patch-id><edit><edit-id>1</edit-id><operation>create</operation>"
            f'<target>{WEB}/scheduler</target><value><scheduler xmlns="{SERVERS}">rr</scheduler>'
            "</value></edit></yang-patch>")
    done, again = (admin.ask("PATCH", DATA, text, Content_Type=PATCH_XML) for _ in range(2))
    assert [(each.tag.partition("}")[2], each.text)
            for each in ElementTree.fromstring(done.text)] == [
        ("patch-id", "a&b"), ("ok", None)]
    assert again.refusal == (409, "data-exists")
    assert again.error["error-path"].endswith(f"[{VS}:name='web']/{VS}:scheduler")


def test_preconditions_let_one_of_several_writers_win(agent, admin):
    first = admin.ask("GET", RUNNING + WEB).headers
    assert admin.ask("GET", RUNNING + WEB, If_None_Match=first["ETag"]).status == 304
    assert admin.ask("GET", RUNNING + WEB, If_Modified_Since=first["Last-Modified"]).status == 304
    assert admin.ask("PUT", DATA + WEB, entry(address="192.0.2.1", port=1),
                     If_None_Match="*").status == 412
    assert admin.ask("DELETE", DATA + WEB,
                     If_Unmodified_Since="Thu, 26 Jan 2017 20:56:30 GMT").status == 412

    def write(weight):
        with agent.client() as client:
            return client.ask("PUT", f"{DATA}{REAL}/weight", {WEIGHT: weight},
                              If_Match=first["ETag"])
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        answers = sorted(pool.map(write, range(10, 16)), key=lambda answer: answer.status)
    assert [answer.status for answer in answers] == [204] + [412] * 5
    now = admin.ask("GET", RUNNING + WEB, If_None_Match=first["ETag"])
    assert (now.status, now.headers["ETag"]) == (200, answers[0].headers["ETag"])


@pytest.mark.parametrize("path, status", [
    (DATA, 200), (DATA + WEB, 200), (f"{DATA}{WEB}?content=all", 200), (OPERATIONAL + WEB, 200),
    (f"{DATA}{WEB}?content=config", 304), (RUNNING + WEB, 304)])
def test_only_configuration_is_not_modified(admin, path, status):
    known = admin.ask("GET", DATA + WEB).headers
    for header in ({"If_None_Match": known["ETag"]}, {"If_None_Match": f'"a", W/{known["ETag"]}'},
                   {"If_None_Match": "*"}, {"If_Modified_Since": known["Last-Modified"]}):
        assert admin.ask("GET", path, **header).status == status, header


@pytest.mark.parametrize("method, path, body", [
    ("GET", DATA + WEB, None), ("PUT", f"{DATA}{REAL}/weight", {WEIGHT: 5}),
    ("DELETE", DATA + REAL, None), ("POST", f"{DATA}{REAL}/noria-operations:force-down", None)])
@pytest.mark.parametrize("good", ["*", "{}", '"a,b", W/"c",{} , "d"'])
def test_if_match_compares_strongly(agent, admin, method, path, body, good):
    before, tag = agent.running(), admin.ask("GET", DATA + WEB).headers["ETag"]
    for bad in (f"W/{tag}", f'"a", W/{tag}', tag.strip('"'), f"{tag}x", '"*"', ""):
        assert admin.ask(method, path, body, If_Match=bad).refusal == (412, "operation-failed"), bad
    assert agent.running() == before and "order" not in admin.ask("GET", DATA + REAL).text
    assert admin.ask(method, path, body, If_Match=good.format(tag)).status in (200, 204)
    admin.ask("POST", f"{DATA}{REAL}/noria-operations:resume")


def test_if_match_has_several_lines_and_needs_a_resource(admin):
    tag = admin.ask("GET", DATA + WEB).headers["ETag"]
    assert admin.ask("DELETE", DATA + WEB, If_Match='"a"', if_match=tag).status == 204
    assert admin.ask("DELETE", DATA + WEB, If_Match=tag).status == 404
    assert admin.ask("PUT", DATA + WEB, entry(address="192.0.2.1", port=1),
                     If_Match="*").status == 412
    assert [admin.ask("GET", OPERATIONAL + ALL, If_Match=one).status
            for one in ("*", tag)] == [200, 412]


def test_an_edit_can_be_previewed(agent, admin):
    before = agent.running()
    with agent.session() as session:
        session.edit(servers(f"<virtual-server {DELETE}><name>web</name></virtual-server>"))
        expected = session.rpc('<preview-commit xmlns="urn:noria:yang:noria-preview"/>')
        session.rpc("<discard-changes/>")
        session.rpc("<lock><target><running/></target></lock>")
        for answer in (admin.ask("DELETE", f"{DATA}{WEB}?preview=true"),
                       admin.patch(f"{DATA}?preview=true", ("delete", WEB, {}))):
            effect, = answer.json["noria-preview:output"]["effect"]
            assert (answer.status, effect["loss"]) == (200, True) and effect["text"] in expected
        session.rpc("<unlock><target><running/></target></unlock>")
    assert ElementTree.fromstring(admin.ask("DELETE", f"{DATA}{WEB}?preview=true", Accept=XML).text
                                  ).findtext("{*}effect/{*}loss") == "true"
    added = admin.ask("POST", f"{DATA}{ALL}?preview=true", entry(**MAIL))
    assert added.status in (200, 204) and "Location" not in added.headers
    assert admin.ask("POST", f"{DATA}{ALL}?preview=true", entry(name="bare")).status >= 400
    assert admin.ask("DELETE", f"{DATA}{WEB}x?preview=true").status == 404
    with agent.client("olga") as olga:
        assert olga.ask("DELETE", f"{DATA}{WEB}?preview=true").status == 403
    for query in ("preview", "preview=yes", "watch=0", "accept-loss=true&accept-loss=true"):
        assert admin.ask("DELETE", f"{DATA}{WEB}?{query}").refusal == (400, "invalid-value")
    assert agent.running() == before
    assert admin.ask("DELETE", f"{DATA}{WEB}?preview=false").status == 204
    assert agent.running() != before


@pytest.mark.parametrize("query, operation", [
    ("preview=true", "preview-commit"), ("accept-loss=true", "commit"), ("watch=false", "commit")])
def test_a_term_needs_the_right_that_it_needs_by_netconf(agent, admin, query, operation):
    with agent.client("olga") as olga:
        def write():
            return olga.ask("PUT", f"{DATA}{REAL}/weight?{query}", {WEIGHT: 7}).status
        assert write() in (200, 204)
        assert admin.ask("POST", f"{DATA}{NACM}/rule-list=weights", {"ietf-netconf-acm:rule": [
            {"name": "no", "rpc-name": operation, "action": "deny"}]}).status == 201
        assert write() == 403


def test_the_servers_of_a_tag_take_orders(admin):
    assert admin.ask("PATCH", DATA + WEB, entry(**{"real-server": [
        {"address": "10.0.0.2", "port": 80, "tag": ["blue"]}]})).status == 204

    def order(name, **more):
        """Return the order of each server that has the tag."""
        answer = admin.ask("POST", f"{OPERATIONS}/noria-operations:{name}",
                           {"noria-operations:input": {"tag": "blue", **more}})
        assert answer.status == 200, answer.text
        found = admin.get(f"{DATA}{WEB}/real-server?fields=tag;noria-operations:order").popitem()[1]
        assert not any("noria-operations:order" in one for one in found if "tag" not in one)
        return [one.get("noria-operations:order") for one in found if "blue" in one.get("tag", [])]
    assert order("override-weight-tag", weight=7)[0]["weight"] == 7
    assert "drain" in order("drain-tag")[0].values()
    assert order("resume-tag") == [None]


def test_edits_respect_locks_trials_and_the_candidate(agent, admin):
    def write():
        return admin.ask("PUT", f"{DATA}{REAL}/weight", {WEIGHT: 7}).refusal
    with agent.session() as session:
        session.rpc("<lock><target><running/></target></lock>")
        assert write() == (409, "in-use")
        session.rpc("<unlock><target><running/></target></unlock>")
        session.edit(items(item("trial")))
        session.rpc("<commit><confirmed/></commit>")
        assert write() == (409, "in-use")
        session.commit()
        session.edit(items(item("draft")))
        assert write() == (204, None)
        assert "draft" in session.data("candidate") and "draft" not in session.data("running")
        session.rpc("<discard-changes/>")


def test_an_edit_is_notified(agent, admin):
    with agent.session() as subscriber:
        subscriber.rpc(
            '<create-subscription xmlns="urn:ietf:params:xml:ns:netconf:notification:1.0"/>')
        assert admin.ask("PUT", f"{DATA}{REAL}/weight", {WEIGHT: 7}).status == 204
        while "netconf-config-change" not in (told := subscriber.receive()):
            pass
    assert "<username>admin</username>" in told and "<source-host>127.0.0.1<" in told


@pytest.mark.loopback
@pytest.mark.smoke
def test_operations_and_actions(admin):
    drain = admin.ask("POST", f"{DATA}{REAL}/noria-operations:drain",
                      {"noria-operations:input": {"reason": "deploy"}})
    assert drain.status in (200, 204), drain.text
    assert "deploy" in admin.ask("GET", DATA + REAL).text
    assert admin.ask("POST", f"{OPERATIONAL}{REAL}/noria-operations:resume").status in (200, 204)
    assert "deploy" not in admin.ask("GET", DATA + REAL).text
    test = admin.ask("POST", f"{OPERATIONS}/noria-agent:emit-self-test")
    assert (test.status, test.text) == (204, "")
    number = admin.get(f"{DATA}/noria-agent:agent/revision").popitem()[1]
    asked = {"noria-history:input": {"number": number}}
    assert admin.ask("DELETE", DATA + REAL).status == 204
    for name, side in (("get-revision", "data"), ("compare-revision", "revision")):
        output = admin.ask("POST", f"{OPERATIONS}/noria-history:{name}",
                           asked).json["noria-history:output"]
        assert output[side][ALL[1:]]["virtual-server"][0]["real-server"][0]["weight"] == 3
    output = ElementTree.fromstring(admin.ask(
        "POST", f"{OPERATIONS}/noria-history:get-revision",
        f'<input xmlns="urn:noria:yang:noria-history"><number>{number}</number></input>').text)
    assert (output.tag, output.findtext(".//{*}weight")) == ("{urn:noria:yang:noria-history}output",
                                                             "3")
    assert admin.ask("POST", f"{OPERATIONS}/noria-history:rollback", {
        "noria-history:input": {"number": number, "commit": [None]}}).status == 204
    assert admin.get(f"{DATA}{REAL}/weight") == {WEIGHT: 3}


@pytest.mark.loopback
@pytest.mark.smoke
def test_access_rules_hold(agent, admin):
    password = f"{DATA}/noria-agent:netconf-server/user=admin/password"
    with agent.client("olga") as olga, agent.client("eve") as eve:
        assert olga.ask("PUT", f"{DATA}{REAL}/weight", {WEIGHT: 7}).status == 204
        assert olga.ask("DELETE", DATA + WEB).refusal == (403, "access-denied")
        assert olga.patch(DATA + ALL, ("create", "/virtual-server=mail", {"value": entry(**MAIL)}),
                          ("delete", "/virtual-server=mail", {})).refusal == (403, "access-denied")
        assert eve.ask("PUT", f"{DATA}{REAL}/weight", {WEIGHT: 8}).refusal == (403, "access-denied")
        assert eve.ask("GET", password).status == 403 and "$5$" not in eve.ask("GET", DATA).text
        for method in ("GET", "DELETE"):  # no answer confirms a guess of a secret
            assert {eve.ask(method, f"{DATA}/noria-agent:snmp-agent/community={guess}").status
                    for guess in ("public", "wrong")} == {403}
        assert admin.ask("PUT", f"{DATA}{NACM}/exec-default",
                         {"ietf-netconf-acm:exec-default": "deny"}).status == 201
        assert olga.ask("PUT", f"{DATA}{REAL}/weight", {WEIGHT: 9}).status == 403
    assert "public" not in agent.log()


def test_a_stock_validator_accepts_the_description_and_the_data_fit_it(admin, tmp_path):
    text = admin.ask("GET", "/restconf/openapi.json").text
    state = admin.get(OPERATIONAL)  # the validator may take longer than an idle connection lasts
    (tmp_path / "openapi.json").write_text(text)
    judged = subprocess.run(
        ["perl", "-MJSON::Validator::Schema::OpenAPIv3", "-e",
         'print "$_\\n" for @{JSON::Validator::Schema::OpenAPIv3->new($ARGV[0], specification =>'
         '"/usr/share/openapi-specification/schemas/v3.0/schema.yaml")->errors};'
         'print "judged"',
         tmp_path / "openapi.json"], capture_output=True, text=True, check=False)
    assert judged.stdout == "judged", judged.stdout[:2000] + judged.stderr
    description = json.loads(text)
    paths = description["paths"]
    assert "/data/ietf-netconf:rpc-error" not in paths  # libyang 3 adds that container
    names = [re.sub("[-_]", "", operation["operationId"]) for path in paths.values()
             for method, operation in path.items() if method != "parameters"]
    assert len(set(names)) == len(names)
    assert "post" in paths[f"/data{ALL}/virtual-server={{virtual-server-name}}/real-server="
                           "{real-server-address},{real-server-port}/noria-operations:drain"]
    assert [description["components"]["parameters"][one["$ref"].rpartition("/")[2]]["name"]
            for one in paths[f"/data{ALL}"]["delete"]["parameters"]] == [
        "preview", "accept-loss", "watch"]
    for path, found in paths.items():
        names = re.findall("{(.*?)}", path)
        assert names == list({one["name"]: 0 for one in found.get("parameters", [])}), path
    for name, data in state["ietf-restconf:data"].items():
        schema = paths[f"/data/{name}"]["get"]["responses"]["200"]["content"][JSON]["schema"]
        jsonschema.Draft4Validator({**schema,
                                    "components": description["components"]}).validate({name: data})


def test_a_named_loss_is_refused(admin):
    web = f"/restconf/data/{VS}:virtual-servers/virtual-server=web"
    policy = "/restconf/data/noria-history:commit-policy"
    admin.ask("PUT", policy, {"noria-history:commit-policy": {"refuse-loss": True}})
    try:
        assert "will no longer be served" in admin.ask("DELETE", web).text
        assert admin.ask("GET", web).status == 200
    finally:
        admin.ask("DELETE", policy)
