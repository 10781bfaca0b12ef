"""XPath filters select what lxml selects in the same data (RFC 6241, 8.9.1)."""

import re
from xml.sax.saxutils import quoteattr

import pytest
from lxml import etree

from daemon import NACM, PERMIT_ADMIN, Daemon
from netconf import SERVERS, RpcError, real, server, servers

pytestmark = [pytest.mark.smoke, pytest.mark.confined, pytest.mark.loopback]

DEFAULTS = "urn:ietf:params:xml:ns:yang:ietf-netconf-with-defaults"
SPACES = {"n": NACM, "v": SERVERS, "m": "urn:noria:yang:noria-mail"}
KEYS = {"rule-list": ["name"], "rule": ["name"], "group": ["name"], "virtual-server": ["name"],
        "real-server": ["address", "port"]}
WEB = "/v:virtual-servers/v:virtual-server[v:name='web']"
DATA = PERMIT_ADMIN + servers(
    server("web", "<description>shop</description>" + real("10.0.0.1", 80, "<weight>3</weight>"),
           "192.0.2.1", 80) + server("mail", "", "192.0.2.2", 25))
ROOTS = ["/", ".", "/.", "/*", "*", "/v:virtual-servers/..", "/ | /n:nacm", "self::node()",
         f"{WEB}/ancestor::node()"]
PATHS = ["/n:nacm/n:rule-list[n:name='admin']/n:rule[n:module-name='*']/n:action",
         "/n:nacm/n:rule-list/n:rule[n:name='x' or n:module-name and n:action]/n:action",
         "//n:rule[2 * 1 = 2 and n:module-name]/n:module-name",
         f"{WEB}/v:description/text()", f"{WEB}/v:description/text()[. = 'shop']",
         f"{WEB}/v:description/text()[. = 'other']", "/v:virtual-servers/./v:virtual-server",
         f"{WEB}/v:description/text() | //n:action", f"{WEB}/v:real-server//text()",
         f"({WEB}/v:real-server)[1]", f"{WEB}/v:description/..",
         "v:virtual-servers/v:virtual-server[v:name='mail']", "./n:nacm/n:groups",
         "n:nacm/n:groups | v:virtual-servers/v:virtual-server/v:description",
         "//v:virtual-server[not(v:tunnel)]/v:name", f"{WEB}/v:tunnel | //n:action",
         f"{WEB}/v:real-server[count(*) = 3]", "/n:nacm[count(/*) = 2]/n:groups"]


@pytest.fixture(name="session", scope="module")
def fixture_session(tmp_path_factory):
    daemon = Daemon(tmp_path_factory.mktemp("agent"), null="all", configuration=DATA).start()
    try:
        with daemon.session() as session:
            yield session
    finally:
        daemon.stop()


def read(session, select=None, mode=None, source="running"):
    spaces = "".join(f' xmlns:{prefix}="{space}"' for prefix, space in SPACES.items())
    asked = f'<filter type="xpath"{spaces} select={quoteattr(select)}/>' if select else ""
    if mode:
        asked += f'<with-defaults xmlns="{DEFAULTS}">{mode}</with-defaults>'
    return etree.fromstring(f"<data>{session.data(source, asked)}</data>")


def name_of(element):
    return etree.QName(element).localname


def leaves(elements):
    """The leaves at and below some elements, and the keys above them, each with its path."""
    found = set()
    for element in elements:
        keys = [key for above in element.iterancestors() for key in above
                if name_of(key) in KEYS.get(name_of(above), [])]
        found |= {(*map(name_of, leaf.iterancestors()), name_of(leaf), leaf.text)
                  for leaf in (*element.iter(), *keys) if leaf.text}
    return found


@pytest.mark.parametrize("select", ROOTS)
def test_the_root_selects_everything(session, select):
    assert leaves(read(session, select)) == leaves(read(session)) != set()


@pytest.mark.parametrize("select", PATHS)
def test_a_filter_selects_what_lxml_does(session, select):
    below_data = re.sub(r"(^|\(|\| )/", r"\1./", select)
    found = read(session).xpath(below_data, namespaces=SPACES)
    assert found or "other" in select
    assert leaves(read(session, select)) == leaves(
        node.getparent() if isinstance(node, str) else node for node in found)


@pytest.mark.parametrize("source", ["running", "get"])
@pytest.mark.parametrize("mode", ["explicit", "trim", "report-all"])
def test_a_container_of_defaults_matches_only_if_the_mode_shows_it(session, mode, source):
    assert bool(leaves(read(session, f"{WEB}[v:tunnel]/v:name", mode, source))) == (
        mode == "report-all")


def test_a_container_with_only_state_matches(session):
    select = f"{WEB}[/m:mail]/v:name"
    assert leaves(read(session, select, source="get")) and not leaves(read(session, select))


@pytest.mark.parametrize("select", [
    "deref(//v:name)", "/*[deref (.)]", "/*[enum-value(..)]", "/*[bit-is-set(/ | v:name, 'a')]",
    "/*[enum-value(v:name/../..)]", "/*[enum-value(parent::node())]"])
def test_functions_that_would_end_the_agent_are_refused(session, select):
    with pytest.raises(RpcError) as refused:
        read(session, select)
    assert refused.value.tag == "invalid-value" and "filter" in refused.value.message
    assert leaves(read(session, "//n:rule[enum-value(n:action) = 0]/n:name"))
