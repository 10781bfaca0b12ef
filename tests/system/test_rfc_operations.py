"""Operations to the letter of their RFCs, as ncclient and Ansible ask for them."""

import re
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest
from ncclient import manager
from ncclient.operations import RPCError

from daemon import AGENT, nacm
from netconf import BASE, NULL, RpcError, real, server, servers, stays, wait_for
from shared_daemon import fixture_lender, fixture_sharing, own_daemon  # noqa: F401 (fixtures)

PASSWORD = "correct horse"
WITH_DEFAULTS = "urn:ietf:params:xml:ns:yang:ietf-netconf-with-defaults"
EVENTS = "urn:ietf:params:xml:ns:netconf:notification:1.0"
MARK = "\ufeff"
OPERATOR = """<rule-list><name>operator</name><group>operator</group><rule><name>write</name>
<module-name>{}</module-name><access-operations>create update delete exec</access-operations>
<action>permit</action></rule></rule-list>"""


@pytest.fixture(name="password_hash", scope="module")
def fixture_password_hash():
    return subprocess.run(["openssl", "passwd", "-5", PASSWORD], check=True, capture_output=True,
                          text=True).stdout.strip()


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory, password_hash):
    """With an administrator, and an operator who may write virtual servers."""
    daemon = daemon_factory(start=False, null="all")
    users = "".join(f"<user><name>{name}</name><password>{password_hash}</password></user>"
                    for name in ("admin", "olga"))
    groups = "<group><name>operator</name><user-name>olga</user-name></group>"
    daemon.config.write_text(daemon.default_configuration(users)
                             + nacm(groups, OPERATOR.format("noria-virtual-server")))
    return daemon.start()


def connect(daemon, user="olga"):
    return manager.connect(host="127.0.0.1", port=daemon.ssh_port, username=user,
                           password=PASSWORD, hostkey_verify=False, allow_agent=False,
                           look_for_keys=False, timeout=120)


def mode(name):
    return f'<with-defaults xmlns="{WITH_DEFAULTS}">{name}</with-defaults>'


WEB = servers(server("web", real("10.0.0.1", 80), "192.0.2.1", 80)
              + server("set", "<enabled>true</enabled>", "192.0.2.2", 80))


# Filters (RFC 6241, 6.2.1; RFC 6243)

def test_elements_of_a_filter_need_no_namespace(daemon, session):
    """ncclient declares no default namespace."""
    session.set(WEB)
    one = "<virtual-servers><virtual-server><name>web</name></virtual-server></virtual-servers>"
    with connect(daemon) as client:
        for filter_, count in (("<virtual-servers/>", 2), (one, 1)):
            for reply in (client.get(filter=("subtree", filter_)),
                          client.get_config("running", filter=("subtree", filter_))):
                assert reply.data_xml.count("<virtual-server>") == count
        assert "<virtual-server>" not in client.get(filter=("subtree", "<vrrp/>")).data_xml
    nmda = ('<nc:rpc xmlns:nc="{}" message-id="1"><get-data xmlns:d="urn:ietf:params:xml:ns:yang:'
            'ietf-datastores" xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-nmda"><datastore>'
            'd:running</datastore><subtree-filter>{}</subtree-filter></get-data></nc:rpc>')
    session.send(nmda.format(BASE, one.replace("<virtual-servers>", '<virtual-servers xmlns="">')))
    assert session.receive().count("<virtual-server>") == 1
    session.send(f'<nc:rpc xmlns:nc="{BASE}" xmlns:e="{EVENTS}" message-id="1">'
                 "<e:create-subscription>"
                 "<e:filter><self-test/></e:filter></e:create-subscription></nc:rpc>")
    assert "<ok/>" in session.receive() or "ok/>" in session.receive()
    session.rpc(f'<emit-self-test xmlns="{AGENT}"/>')
    assert "<self-test" in session.receive()


@pytest.mark.parametrize("count", [1, 2000])
def test_ncclient_writes_back_the_identities_that_it_has_read(daemon, session, count):
    """lxml drops the declaration of a prefix whose namespace is the default one, too."""
    session.set(servers("".join(
        server(f"web{n}", "<scheduler>mh</scheduler>", "192.0.2.80", n + 1) for n in range(count))))
    with connect(daemon) as client:
        before = client.get_config("running")
        config = client.get_config("running").data_ele
        config.tag = f"{{{BASE}}}config"
        client.edit_config(config, target="running", default_operation="replace")
        assert client.get_config("running").data_xml == before.data_xml
    assert before.data_xml.count(":mh<") == count


def test_elements_of_a_filter_may_have_the_namespace_of_the_request(session):
    """That is what is typed by hand, and no data has it."""
    session.set(WEB)
    one = "<virtual-servers><virtual-server><name>web</name></virtual-server></virtual-servers>"
    assert session.data("running", f"<filter>{one}</filter>").count("<virtual-server>") == 1
    assert "web" in session.data("get", f"<filter>{one}</filter>")
    other = one.replace("<virtual-servers>", '<virtual-servers xmlns="urn:x">')
    assert session.data("running", f"<filter>{other}</filter>") == ""
    session.rpc(f'<create-subscription xmlns="{EVENTS}"><filter><self-test/></filter>'
                "</create-subscription>")
    session.rpc(f'<emit-self-test xmlns="{AGENT}"/>')
    assert "<self-test" in session.receive()


def test_texts_of_users_need_no_namespace(daemon, session):
    """ncclient puts them into its request as they are."""
    with connect(daemon) as client:
        client.edit_config(target="candidate", config=f"<config>{WEB}</config>")
        client.commit()
        assert session.data("running").count("<virtual-server>") == 2
        for name, count in (("virtual-servers", 2), ("vrrp", 0)):
            found = client.get_config("running", filter=f"<filter><{name}/></filter>").data_xml
            assert found.count("<virtual-server>") == count
        with pytest.raises(RPCError) as refused:
            client.edit_config(target="candidate", config="<config><virtual-servers/></config>")
        assert refused.value.tag == "unknown-element" and "xmlns" in refused.value.message


@pytest.mark.parametrize("content, name", [
    ("<get/>", "get"),
    ("<nc:get-config><nc:source><running/></nc:source></nc:get-config>", "running")])
def test_what_needs_a_namespace_is_named(session, content, name):
    session.send(f'<nc:rpc xmlns:nc="{BASE}" message-id="1">{content}</nc:rpc>')
    error = RpcError(ElementTree.fromstring(session.receive()))
    assert (error.tag, error.element) == ("unknown-element", name)
    assert f'add xmlns="{BASE}"' in error.message


@pytest.mark.parametrize("kind", ["subtree", "xpath"])
@pytest.mark.parametrize("datastore", ["running", "candidate", "get"])
def test_a_filter_finds_the_defaults_that_its_mode_shows(session, datastore, kind):
    session.set(WEB)
    session.edit(servers(server("new", address="192.0.2.3", port=80)))
    if datastore != "candidate":
        session.commit()
    enabled = servers("<virtual-server><enabled>true</enabled></virtual-server>")
    filter_ = f"<filter>{enabled}</filter>"
    if kind == "xpath":
        filter_ = ('<filter type="xpath" xmlns:v="urn:noria:yang:noria-virtual-server" '
                   "select=\"/v:virtual-servers/v:virtual-server[v:enabled='true']\"/>")
    for name, found in (("", ["set"]), ("explicit", ["set"]), ("trim", []),
                        ("report-all", ["new", "set", "web"])):
        data = session.data(datastore, filter_ + (mode(name) if name else ""))
        assert re.findall("<name>(.*?)</name>", data) == found, name


# Copies (RFC 8341, 3.2.6; RFC 6243, 4.5.1; RFC 6470, 2.1)

SAVE = "<copy-config><target><startup/></target><source><running/></source></copy-config>"


@own_daemon
def test_who_may_run_copy_config_saves_all_of_running(daemon, session):
    """Also what he can neither read nor write: a start from it must let administrators in."""
    with connect(daemon) as client:
        client.edit_config(f'<config xmlns="{BASE}">{WEB}</config>', target="running")
        client.copy_config("running", "startup")
        client.copy_config("startup", "candidate")  # these two keep what he cannot read
        client.copy_config("candidate", "startup")
    assert session.data("startup") == session.data("candidate") == session.data("running")
    assert "<password>" in session.data("startup") and "rule-list" in session.data("startup")
    daemon.stop()
    daemon.more = ["--from-startup"]
    daemon.start()
    with connect(daemon, "admin") as client:
        assert "rule-list" in client.get_config("running").data_xml


@own_daemon
def test_a_file_has_the_defaults_that_are_asked_for(daemon, session):
    session.set(WEB + f'<netconf-server xmlns="{AGENT}"><url-directory>{daemon.folder}/url'
                      "</url-directory></netconf-server>")
    copy = "<copy-config><target><{}</target><source><{}</source>{}</copy-config>"
    for name, shown in (("report-all", 2), ("report-all-tagged", 1), ("trim", 0), ("explicit", 1)):
        session.rpc(copy.format("url>file:///a</url>", "running/>", mode(name)))
        text = (daemon.folder / "url" / "a").read_text()
        assert text.count("<enabled>true</enabled></virtual-server>") + text.count(
            "<enabled>true</enabled><") >= shown and ("wd:default" in text) == ("tagged" in name)
        assert ("<enabled>" in text) == (name != "trim")
        if name != "report-all":  # there, all is set when it is read
            session.rpc(copy.format("candidate/>", "url>file:///a</url>", ""))
            same = session.data("candidate", mode("trim")) == session.data("running", mode("trim"))
            assert same, name
            session.rpc("<discard-changes/>")


@own_daemon
def test_changes_of_startup_are_told(daemon, session):
    with daemon.session() as listener:
        listener.rpc(f'<create-subscription xmlns="{EVENTS}"><filter><netconf-config-change '
                     'xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-notifications"/></filter>'
                     "</create-subscription>")
        for operation in (SAVE, SAVE, "<delete-config><target><startup/></target></delete-config>"):
            session.rpc(operation)
        session.set(WEB)
        told = [listener.receive() for _ in range(3)]  # the second copy has changed nothing
    assert ["<datastore>startup<" in text for text in told] == [True, True, False]
    assert "<operation>create<" in told[0] and "<operation>delete<" in told[1]
    assert all("<username>root<" in text for text in told)


# Confirmed commits (RFC 6241, 8.4)

def test_an_extended_commit_keeps_its_token(daemon, session):
    session.edit(WEB)
    session.rpc("<commit><confirmed/><persist>tok</persist></commit>")
    with daemon.session() as other:
        other.rpc("<commit><confirmed/><persist-id>tok</persist-id></commit>")
    with daemon.session() as other:
        stays(lambda: "192.0.2.1" in other.data("running"), "the change is there", 1)
        other.rpc("<commit><confirmed/><persist-id>tok</persist-id><persist>new</persist></commit>")
        with pytest.raises(RpcError) as refused:
            other.rpc("<commit><persist-id>tok</persist-id></commit>")
        assert refused.value.tag == "invalid-value"
        other.rpc("<commit><persist-id>new</persist-id></commit>")
    assert "192.0.2.1" in session.data("running")


# Limits and messages

BIG = {
    "a start tag": '<get><filter type="xpath" select="' + " | ".join(
        f"/v:virtual-servers/v:virtual-server[v:name='s{n}']" for n in range(400)) + '"/></get>',
    "depth": "<get>" * 300 + "</get>" * 300,
    "an XPath": ('<get-data xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-nmda" '
                 'xmlns:d="urn:ietf:params:xml:ns:yang:ietf-datastores">'
                 "<datastore>d:running</datastore><xpath-filter>"
                 + " | ".join(f"/d:a[b='{n}']" for n in range(10000))
                 + "</xpath-filter></get-data>"),
}


@pytest.mark.parametrize("versions", [("1.0",), ("1.1",)])
@pytest.mark.parametrize("case", BIG)
def test_what_is_beyond_a_limit_is_told(daemon, case, versions):
    with daemon.session(versions=versions) as client:
        with pytest.raises(RpcError) as refused:
            client.rpc(BIG[case])
        assert refused.value.tag == "too-big"
        assert client.data("running"), "the session goes on"


def test_a_request_with_a_nul_byte_is_answered(session):
    with pytest.raises(RpcError) as refused:
        session.rpc("<get>\0</get>")
    assert refused.value.tag == "malformed-message" and session.data("running")


@pytest.mark.parametrize("tag", [f'<null xmlns="{NULL}">', "<rpc>"], ids=["data", "no namespace"])
def test_a_message_with_a_nul_byte_that_is_no_rpc_is_answered(session, tag):
    session.send(tag + "\0")
    reply = session.receive()
    assert "<error-tag>malformed-message<" in reply and f'<rpc-reply xmlns="{BASE}">' in reply
    assert session.data("running")


@pytest.mark.parametrize("versions", [("1.0",), ("1.1",)])
def test_a_byte_order_mark_is_skipped(daemon, versions):
    class Marked(type(daemon.session())):
        def send(self, text):
            super().send(MARK + text)
    with Marked(daemon.socket, versions=versions) as client:
        client.set(WEB)
        assert "192.0.2.1" in client.data("running")


@own_daemon
def test_the_log_says_what_it_has_dropped(daemon, session):
    """RFC 5277, 3.4."""
    def aged():
        data = session.data("get", '<filter><netconf xmlns="urn:ietf:params:xml:ns:netmod:'
                                   'notification"/></filter>')
        return re.findall("<replayLogAgedTime[^>]*>(.*?)<", data)
    assert aged() == []
    test = f'<emit-self-test xmlns="{AGENT}"><message>{"x" * 255}</message></emit-self-test>'
    request = f'<rpc xmlns="{BASE}" message-id="1">{test}</rpc>'.encode()
    for _ in range(500):
        session.send_bytes(b"\n#%d\n%s\n##\n" % (len(request), request) * 100)
        for _ in range(100):
            session.receive()
    times = [wait_for(aged, "the oldest events to be dropped")]
    for _ in range(3):
        daemon.stop()
        daemon.start()
        with daemon.session() as session:  # pylint: disable=redefined-argument-from-local
            times.append(aged())
    # The first stop may still write many events. The later restarts fill at most one file.
    assert times == sorted(times) and times[2] in (times[1], times[3])
