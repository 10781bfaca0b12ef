"""The YANG modules that get-schema serves, judged by libxml2 beside libyang."""

import ctypes
import ctypes.util
import re
from xml.sax.saxutils import quoteattr

import pytest
from lxml import etree

from daemon import Daemon

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]

MONITORING = "urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring"
YIN = {"y": "urn:ietf:params:xml:ns:yang:yin:1"}

# Each pattern of ours must refuse one of these, or, if it is inverted, its own shortest match.
SAMPLES = ["", "a", "Ab-1", "0", "12", "200", "a b", "a\tb", "a\nb", "/a/b", "/dev/a", "a$", "a$b",
           "^a", "a\\", 'a"', "a#", "[a]", "a:b", "é"]


@pytest.fixture(name="served", scope="module")
def fixture_served(tmp_path_factory):
    """{name: YIN} of all modules, and the YANG text of the module 'yang'."""
    daemon = Daemon(tmp_path_factory.mktemp("agent"), null="all").start()
    try:
        with daemon.session() as session:
            def schema(name, version, form):
                reply = session.rpc(
                    f'<get-schema xmlns="{MONITORING}"><identifier>{name}</identifier><version>'
                    f"{version}</version><format>{form}</format></get-schema>")
                return etree.fromstring(reply.encode())[0].text
            listed = session.data("get", f'<filter><netconf-state xmlns="{MONITORING}"><schemas/>'
                                  "</netconf-state></filter>")
            versions = dict(re.findall("<identifier>(.*?)</identifier><version>(.*?)<", listed))
            return ({name: etree.fromstring(schema(name, version, "yin").encode())
                     for name, version in versions.items()}, schema("yang", "", "yang"))
    finally:
        daemon.stop()


def patterns(module):
    """{(pattern, whether it is inverted)}"""
    return {(found.get("value"), found.find("y:modifier", YIN) is not None)
            for found in module.iterfind(".//y:pattern", YIN)}


def xml_schema(pattern):
    """Whether XML Schema finds a text to match; raises if the pattern is not valid."""
    schema = etree.XMLSchema(etree.fromstring(
        '<schema xmlns="http://www.w3.org/2001/XMLSchema"><element name="a"><simpleType>'
        f'<restriction base="string"><pattern value={quoteattr(pattern)}/></restriction>'
        "</simpleType></element></schema>"))

    def matches(text):
        element = etree.Element("a")
        element.text = text
        return schema.validate(element)
    return matches


def shortest_match(parsed):
    """Of a pattern that Python has parsed."""
    def part(kind, value):
        return {"LITERAL": lambda: chr(value), "RANGE": lambda: chr(value[0]),
                "IN": lambda: shortest_match(value[:1]),
                "BRANCH": lambda: shortest_match(value[1][0]),
                "SUBPATTERN": lambda: shortest_match(value[3]),
                "MAX_REPEAT": lambda: value[0] * shortest_match(value[2])}.get(kind, lambda: "a")()
    return "".join(part(str(kind), value) for kind, value in parsed)


def libyang_matches(all_patterns, samples):
    """For each pattern, the samples that libyang finds to match."""
    library, context = ctypes.CDLL(ctypes.util.find_library("yang")), ctypes.c_void_p()
    library.ly_log_options(0)
    leaves = "".join(f'<leaf name="l{i}"><type name="string"><pattern value={quoteattr(pattern)}/>'
                     "</type></leaf>" for i, pattern in enumerate(all_patterns))
    module = (f'<module name="p" xmlns="{YIN["y"]}"><namespace uri="urn:p"/><prefix value="p"/>'
              f"{leaves}</module>")
    format_yin = 3
    assert not library.ly_ctx_new(None, 0, ctypes.byref(context))
    assert not library.lys_parse_mem(context, module.encode(), format_yin, None)
    return [{sample for sample in samples
             if not library.lyd_new_path(None, context, f"/p:l{i}".encode(), sample.encode(), 0,
                                         ctypes.byref(ctypes.c_void_p()))}
            for i in range(len(all_patterns))]


def test_served_patterns_are_valid_xml_schema(served):
    found = {pattern for module in served[0].values() for pattern, _ in patterns(module)}
    assert len(found) > 80
    for pattern in found:
        xml_schema(pattern)
    with pytest.raises(etree.XMLSchemaParseError):
        xml_schema(r"a\$")


def test_served_patterns_refuse_something_and_the_same_as_in_xml_schema(served):
    ours = sorted({found for name, module in served[0].items() if name.startswith("noria-")
                   for found in patterns(module)})
    samples = {*SAMPLES, *(shortest_match(re._parser.parse(pattern))
                           for pattern, inverted in ours if inverted and "\\p" not in pattern)}
    matches = libyang_matches([pattern for pattern, _ in ours], samples)
    for (pattern, inverted), matched in zip(ours, matches):
        if r"\]-~" not in pattern:  # libxml2 2.9 misreads a range that begins with an escape
            assert matched == set(filter(xml_schema(pattern), samples)), pattern
        assert matched if inverted else matched != samples, f"{pattern} refuses no sample"


def test_served_modules_of_yang_1_have_no_union_of_yang_1_1(served):
    """RFC 6020, 9.12, which libyang does not hold its own module 'yang' to."""
    for name, module in served[0].items():
        if not module.xpath("y:yang-version[@value='1.1']", namespaces=YIN):
            assert not module.xpath("//y:type[@name='union']/y:type[@name='empty' or "
                                    "@name='leafref']", namespaces=YIN), name
    assert served[1].count("yang-version 1.1;") == 1
