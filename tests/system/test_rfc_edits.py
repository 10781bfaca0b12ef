"""Edits to the letter of RFC 7950 and 6241: choices, order, numbers, and what errors tell."""

import re
import xml.etree.ElementTree as ElementTree

import pytest

from daemon import NACM
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from netconf import AGENT, BASE, SERVERS, RpcError, item, items, real, server, servers
from shared_daemon import fixture_lender, fixture_sharing  # noqa: F401 (fixtures)

YANG = "urn:ietf:params:xml:ns:yang:1"
MAIL = "urn:noria:yang:noria-mail"
HEALTH = '<health xmlns="urn:noria:yang:noria-health">{}</health>'


def mail(content):
    return f'<mail xmlns="{MAIL}" xmlns:nc="{BASE}">{content}</mail>'


def reply_to(session, operation):
    """The whole reply, also if it is an error."""
    session.send(f'<rpc xmlns="{BASE}" message-id="1">{operation}</rpc>')
    return session.receive()


# What comes to exist alone removes the other cases of a choice (RFC 7950, 7.9).

SMTP = "<smtp><server>mx.example</server></smtp>"
NOTHING_NEW = {
    "none, of which a leaf is removed": (
        "none", '<sendmail><program nc:operation="remove"/></sendmail>'),
    "merge, of which a leaf is removed": (
        "merge", '<sendmail><program nc:operation="remove"/></sendmail>'),
    "an empty container": ("merge", "<sendmail/>"),
    "an empty container, by none": ("none", "<sendmail/>"),
    "a container replaced by nothing": ("merge", '<sendmail nc:operation="replace"/>'),
    "a container that is not there": ("merge", '<sendmail nc:operation="remove"/>'),
    "the same beside the other case": ("merge", f"<sendmail/>{SMTP}"),
    "a leaf tagged as default": ("merge", (
        '<sendmail><program xmlns:wd="urn:ietf:params:xml:ns:netconf:default:1.0" '
        'wd:default="true">/usr/sbin/sendmail</program></sendmail>')),
}


@pytest.mark.parametrize("case", NOTHING_NEW)
def test_an_edit_that_creates_nothing_leaves_the_other_case(session, case):
    operation, edit = NOTHING_NEW[case]
    session.set(mail(SMTP))
    before = session.data("running")
    session.edit(mail(edit), operation=operation)
    assert session.data("candidate") == before
    session.commit()
    assert session.data("running") == before


def test_a_case_that_comes_to_exist_removes_the_other(session):
    session.set(mail(SMTP))
    session.edit(mail('<sendmail><program nc:operation="create">/bin/true</program></sendmail>'),
                 operation="none")
    assert "smtp" not in session.data("candidate") and "/bin/true" in session.data("candidate")
    session.edit(mail(f'{SMTP}<sendmail><program nc:operation="remove"/></sendmail>'))
    assert "mx.example" in session.data("candidate") and "sendmail" not in session.data("candidate")
    with pytest.raises(RpcError) as refused:
        session.edit(mail(f"{SMTP}<sendmail><program>/bin/true</program></sendmail>"))
    assert refused.value.tag == "bad-element"


# Order (RFC 7950, 8.3.1)

ORDERED = {
    "a list that is a unit": ('<virtual-server y:insert="first"><name>a</name></virtual-server>',
                              "insert", "virtual-server"),
    "a list in it": ('<virtual-server><name>a</name><real-server y:insert="after" y:key="[x=1]">'
                     "<address>10.0.0.1</address><port>1</port></real-server></virtual-server>",
                     "insert", "real-server"),
    "a leaf": ('<virtual-server><name>a</name><enabled y:value="x">true</enabled></virtual-server>',
               "value", "enabled"),
}


@pytest.mark.parametrize("case", ORDERED)
def test_what_has_no_order_takes_no_insert(session, case):
    content, attribute, element = ORDERED[case]
    with pytest.raises(RpcError) as refused:
        session.edit(f'<virtual-servers xmlns="{SERVERS}" xmlns:y="{YANG}">{content}'
                     "</virtual-servers>")
    error = refused.value
    assert (error.tag, error.attribute, error.element) == ("unknown-attribute", attribute, element)


def test_an_ordered_list_is_named_by_its_key(session):
    lists = '<rule-list y:insert="first" y:value="a"><name>a</name></rule-list>'
    with pytest.raises(RpcError) as refused:
        session.edit(f'<nacm xmlns="{NACM}" xmlns:y="{YANG}">{lists}</nacm>')
    assert (refused.value.tag, refused.value.attribute) == ("unknown-attribute", "value")


def test_what_has_no_place_is_unknown(session):
    """Its condition, "when", is false (8.3.1)."""
    with pytest.raises(RpcError) as refused:
        session.set('<alarms xmlns="urn:ietf:params:xml:ns:yang:ietf-alarms"><control>'
                    "<notify-severity-level>major</notify-severity-level></control></alarms>")
    error = refused.value
    assert (error.tag, error.element) == ("unknown-element", "notify-severity-level")
    assert error.path == "/ietf-alarms:alarms/control/notify-severity-level"


# Numbers (RFC 7950, 9.2.1 and 9.3.1)

@pytest.mark.parametrize("written, value", [("0080", "80"), ("0010", "10"), ("+7", "7"),
                                            ("-0", "0"), ("000", "0"), ("0x50", None),
                                            ("8.0", None)])
def test_whole_numbers_are_decimal(session, written, value):
    edit = servers(server("a", real("10.0.0.1", written, f"<weight>{written}</weight>"),
                          "192.0.2.1", 80))
    if value is None:
        with pytest.raises(RpcError) as refused:
            session.set(edit)
        assert refused.value.tag == "invalid-value"
        return
    session.set(edit)
    data = session.data("running")
    assert f"<port>{value}</port><weight>{value}</weight>" in data
    found = servers(server("a", real("10.0.0.1", written)))
    assert "<weight>" in session.data("running", f"<filter>{found}</filter>")
    session.set(servers(server("a", real("10.0.0.1", written, operation="delete"))))
    assert "real-server" not in session.data("running")


def test_numbers_of_other_types(session):
    health = HEALTH.format("<delay-loop>007.50</delay-loop><retry>010</retry>")
    session.set(servers(server("a", health, "192.0.2.1", 80)))
    data = session.data("running")
    assert "<delay-loop>7.5</delay-loop>" in data and "<retry>10</retry>" in data
    session.edit(mail("<delay>0010</delay>"), target="running")
    assert "<delay>10</delay>" in session.data("running")
    assert "<ok/>" in session.rpc("<commit><confirmed/>"
                                  "<confirm-timeout>0090</confirm-timeout></commit>")
    session.rpc("<cancel-commit/>")


# Errors (RFC 6241, 4.3 and appendix B; RFC 7950, 15)

def places(error, name, space=YANG):
    """Elements of error-info that hold paths."""
    return [element.text for element in error.iter(f"{{{space}}}{name}")]


def test_what_is_not_unique_is_named(session):
    session.edit(servers(server("a", address="192.0.2.1", port=80)
                         + server("b", address="192.0.2.1", port=80)))
    reply = reply_to(session, "<commit/>")
    error = ElementTree.fromstring(reply)[0]
    named = places(error, "non-unique")
    entry = "/v:virtual-servers/v:virtual-server[v:name='b']/v:"
    assert len(named) == 4 and all(place.startswith(entry)
                                   for place in (re.sub("noria-virtual-server:", "v:", p)
                                                 for p in named))
    assert reply.count('xmlns:noria-virtual-server="urn:noria:yang:noria-virtual-server"') == 5


def test_a_missing_choice_is_named(session):
    health = HEALTH.format("<check><name>c</name></check>")
    session.edit(servers(server("a", health, "192.0.2.1", 80)))
    reply = reply_to(session, "<commit/>")
    error = ElementTree.fromstring(reply)[0]
    assert places(error, "missing-choice") == ["type"]
    assert error.find(f"{{{BASE}}}error-path").text.endswith("/noria-health:health/check[name='c']")


ERRORS = {
    "a value": servers(server("a", real("10.0.0.1", 80, "<weight>x</weight>"), "192.0.2.1", 80)),
    "a node of another module": servers(
        server("a", HEALTH.format("<retry>x</retry>"), "192.0.2.1", 80)),
    "an element": servers(server("a", "<colour/>", "192.0.2.1", 80)),
    "a namespace": '<x xmlns="urn:nobody"/>',
    "a key": servers(server("a", operation="delete")),
}


@pytest.mark.parametrize("case", ERRORS)
def test_the_parts_of_an_error_are_in_their_order(session, case):
    """And each prefix of the path is declared."""
    reply = reply_to(session, "<edit-config><target><candidate/></target><config "
                              f'xmlns:nc="{BASE}">{ERRORS[case]}</config></edit-config>')
    names = [element.tag.split("}")[1] for element in ElementTree.fromstring(reply)[0]]
    order = ["error-type", "error-tag", "error-severity", "error-app-tag", "error-path",
             "error-message", "error-info"]
    assert names == [name for name in order if name in names]
    path = re.search("<error-path([^>]*)>([^<]*)<", reply)
    for prefix in re.findall(r"/([\w-]+):", path[2]) if path else []:
        assert f'xmlns:{prefix}="urn:' in path[1]


def edit_of(content):
    return ("<edit-config><target><candidate/></target>"
            f'<config xmlns:nc="{BASE}">{content}</config></edit-config>')


def rule_of(path):
    return edit_of(f'<nacm xmlns="{NACM}"><rule-list><name>a</name><rule><name>b</name>'
                   f"<path>{path}</path></rule></rule-list></nacm>")


PREFIXES = {
    "an identity": edit_of(
        servers(server("a", "<scheduler>noria-virtual-server:rr</scheduler>"))),
    "a path": rule_of("/noria-virtual-server:virtual-servers"),
    "a filter": '<get><filter type="xpath" select="/noria-virtual-server:virtual-servers"/></get>',
}


@pytest.mark.parametrize("case", PREFIXES)
def test_a_prefix_that_nothing_declares_is_named_as_the_cause(session, case):
    with pytest.raises(RpcError) as refused:
        session.rpc(PREFIXES[case])
    assert refused.value.tag == "invalid-value" and "xmlns" in refused.value.message


LONG = "x" * 200000


LONG_TEXTS = {
    "a value": edit_of(servers(server("a", f"<scheduler>{LONG}</scheduler>"))),
    "words in a value": edit_of(
        servers(server("a", "<enabled>" + "yes no " * 30000 + "</enabled>"))),
    "a key": edit_of(servers(server(LONG))),
    "a key that is right": edit_of(items(item(LONG, operation="delete"))),
    "a path": rule_of("/a" * 100000),
    "a stream": ('<create-subscription xmlns="urn:ietf:params:xml:ns:netconf:notification:1.0">'
                 f"<stream>{LONG}</stream></create-subscription>"),
    "a token": f"<commit><persist-id>{LONG}</persist-id></commit>",
    "a file": f"<validate><source><url>{LONG}</url></source></validate>",
    "a schema": ('<get-schema xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring">'
                 f"<identifier>{LONG}</identifier></get-schema>"),
    "a name": f"<{LONG[:16000]}/>",
    "a name in an edit": edit_of(servers(f"<{LONG[:16000]}/>")),
    "an attribute": f"<get {LONG[:16000]}='1'/>",
    "an expression": f'<get><filter type="xpath" select="/{LONG[:9000]}["/></get>',
}


@pytest.mark.parametrize("case", LONG_TEXTS)
def test_what_a_client_sent_does_not_come_back_whole(session, case):
    reply = reply_to(session, LONG_TEXTS[case])
    assert "rpc-error" in reply and len(reply) < 5000
    ElementTree.fromstring(reply)


def test_texts_of_the_system_may_have_any_characters(session):
    def agent(leaf, text):
        return f'<snmp-agent xmlns="{AGENT}"><{leaf}>{text}</{leaf}></snmp-agent>'
    for leaf in ("contact", "location"):
        session.set(agent(leaf, "José Muñoz, 東京"))
        assert f"<{leaf}>José Muñoz, 東京</{leaf}>" in session.data("running")
        for wrong in ("ñ" * 128, "a&#10;b"):
            with pytest.raises(RpcError) as refused:
                session.set(agent(leaf, wrong))
            assert refused.value.tag == "invalid-value"
            session.rpc("<discard-changes/>")
