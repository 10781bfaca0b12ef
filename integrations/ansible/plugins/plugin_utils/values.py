"""Values in the spellings of 'noria set', as cli/grammar reads them.

The words and units are those of vocabulary.json, which tools/ansible-vocabulary makes of the C
source. A word that has no reading is left to the agent, whose error is precise.
"""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import json
import pathlib
import re
import socket
from decimal import Decimal
from fractions import Fraction

from .yang import Node, Type

VOCABULARY = json.loads(pathlib.Path(__file__).with_name("vocabulary.json").read_text("utf-8"))
NUMBER = r"(?:\d+\.?\d*|\.\d+)"


@functools.lru_cache(maxsize=4096)
def fold(word: str) -> str:
    """What is left of a word without letter case, '-' and '_'. A sign stays."""
    return re.sub(r"_|(?<=.)-|-(?!\d)", "", word).lower()


def synonyms(table: str, word: str, place: str) -> list[tuple[str, str | None]]:
    """The meanings of a word at a place, each with the unit of a bare number."""
    return [(means, unit) for words, means, places, unit in VOCABULARY[table]
            if fold(word) in map(fold, words.split())
            and (not places or fold(place) in map(fold, places.split()))]


def is_number(type_: Type) -> bool:
    return bool(re.fullmatch(r"u?int\d+|decimal64", type_["base"]))


def has_typedef(type_: Type, part: str) -> bool:
    return any(re.fullmatch(f"ipv[46]-{part}(-no-zone)?", name) for name in type_["typedefs"])


@functools.lru_cache(maxsize=None)
def compile_pattern(pattern: str) -> re.Pattern[str] | None:
    """None: Python cannot read this expression of XML Schema."""
    pattern = pattern.replace(r"\p{N}", r"\d").replace(r"\p{L}", "a-zA-Z")
    pattern = re.sub(r"(\\.|\[(?:\\.|[^]])*\])|[$^]", lambda found: found[1] or "\\" + found[0],
                     pattern)
    try:
        return None if re.search(r"-\[|\[\[", pattern) else re.compile(pattern)
    except re.error:
        return None


def plain_number(type_: Type, word: str) -> str | None:
    digits = int(type_.get("digits", 0))
    if not re.fullmatch(r"[-+]?[0-9]+" + (rf"(\.[0-9]{{1,{digits}}}0*)?" if digits else ""), word):
        return None
    number = Decimal(word)
    for part in type_.get("range", "min..max").split("|"):
        ends = [end.strip() for end in part.split("..")]
        if ((ends[0] == "min" or ends[0] != "max" and number >= Decimal(ends[0]))
                and (ends[-1] == "max" or ends[-1] != "min" and number <= Decimal(ends[-1]))):
            text = f"{number.normalize():f}"
            return f"{text}.0" if digits and "." not in text else text
    return None


def plain(type_: Type, word: str) -> str | None:
    """The canonical form of a word that is a value as it stands."""
    base, names = type_["base"], type_.get("names", [])
    if base == "union":
        found = (plain(member, word) for member in type_["members"])
        return next((value for value in found if value is not None), None)
    if is_number(type_):
        return plain_number(type_, word)
    if base == "identityref":
        named = {name for name in names if word in (name, name.partition(":")[2])}
        return str(named.pop()) if len(named) == 1 else None
    if base in ("boolean", "enumeration"):
        return word if word in (names or ("true", "false")) else None
    if base == "bits":
        return word if set(word.split()) <= set(names) else None
    if not all(not pattern or pattern.fullmatch(word)
               for pattern in map(compile_pattern, type_["patterns"])):
        return None
    with contextlib.suppress(ValueError):
        if has_typedef(type_, "prefix"):
            return str(ipaddress.ip_network(word, strict=False))
        if has_typedef(type_, "address") and ":" in word:
            return socket.inet_ntop(socket.AF_INET6, ipaddress.IPv6Address(word).packed)
    return word


def quantity(word: str, units: str) -> str | None:
    """A time, size or rate as a number of the leaf's units."""
    kind, size = VOCABULARY["units"].get(units, ("", 0))
    clock = re.fullmatch(rf"(?:(\d+)-)?(\d+):(\d+):({NUMBER})", word)
    if clock:
        word = "{}d{}h{}m{}s".format(*clock.groups("0"))
    term = rf"({NUMBER}) *([^\d. ]+) *"
    if not size or not re.fullmatch(f"(?:{term}){'+' if kind == 'TIME' else ''}", word):
        return None
    total = Fraction(0)
    for number, suffix in re.findall(term, word):
        name = suffix.lower().removesuffix("/s" if kind == "RATE" else "")
        factors = [factor for words, kinds, factor in VOCABULARY["suffixes"]
                   if kind in kinds and name in words.lower().split()]
        if not factors or (kind, suffix) == ("TIME", "M"):  # a month for systemd
            return None
        total += Fraction(number) * factors[0] / size
    return f"{Decimal(total.numerator) / total.denominator:f}"


def mask_length(word: str) -> str | None:
    with contextlib.suppress(ValueError):
        bits = "".join(f"{octet:08b}" for octet in ipaddress.ip_address(word).packed)
        return None if "01" in bits else str(bits.count("1"))
    return None


def spell_number(name: str, type_: Type, units: str, word: str) -> str | None:
    if re.fullmatch("0x[0-9a-f]+", word, re.I):
        return str(int(word, 16))
    if units:
        own = re.escape(units) + ("|/s" if units == "connections per second" else "")
        found = re.fullmatch(rf"(\d+) *(?:{own})", word, re.I)
        return found[1] if found else quantity(word, units)
    if type_["base"] == "decimal64" and not re.fullmatch(r"[\d. ]*[mk]", word):
        return quantity(word, "bytes") or quantity(word, "seconds")
    if name.endswith(("prefix-length", "netmask")):
        return word[1:] if word.startswith("/") else mask_length(word)
    with contextlib.suppress(OSError, ValueError):
        if f"-{name}".endswith("-port"):
            return str(socket.getservbyname(word.lower()))
    return None


def spell_name(type_: Type, word: str) -> str | None:
    for meant in (word, *(means for means, _ in synonyms("values", word, ""))):
        names = {name for name in type_.get("names", ("true", "false"))
                 if fold(name.rpartition(":")[2]) == fold(meant)}
        if len(names) == 1:
            return str(names.pop())
    return None


def spell_text(type_: Type, word: str) -> str | None:
    form = "".join(type_["patterns"][:1])
    if has_typedef(type_, "prefix"):
        address, _, length = word.partition("/")
        length = mask_length(length) or length or ("128" if ":" in address else "32")
        return f"{address.strip('[]')}/{length}"
    if has_typedef(type_, "address"):
        return word[1:-1] if re.fullmatch(r"\[.+\]", word) else None
    if "[0-9a-fA-F]{2}" in form:
        found = re.fullmatch("(?:0x)?((?:[0-9a-f]{2}[-: ]?)+)", word, re.I)
        joint = ":" if ":" in form else ""
        return joint.join(re.findall(r"\w\w", found[1])) if found else None
    if word.startswith(".") and r"(\.(0|" in form:  # an OID, as Net-SNMP prints it
        return word[1:]
    return re.sub("inf(inity)?$", "INFINITY", word.lower()) if "INFINITY" in form else None


def spell(name: str, type_: Type, units: str, word: str) -> str | None:
    base, spelt = type_["base"], None
    if base == "union":
        found = (spell(name, member, units, word) for member in type_["members"])
        return next((value for value in found if value is not None), None)
    if base in ("boolean", "enumeration", "identityref"):
        spelt = spell_name(type_, word)
    elif base == "bits":
        spelt = " ".join(spell_name(type_, one) or one for one in word.replace(",", " ").split())
    elif base == "string":
        spelt = spell_text(type_, word)
    elif is_number(type_):
        spelt = spell_number(name, type_, units, word)
    return None if spelt is None else plain(type_, spelt)


def read(leaf: Node, word: str) -> str | None:
    """The value that a word stands for, with identities as 'MODULE:NAME'; None if there is none."""
    type_, name = leaf["type"], leaf["name"]
    value = plain(type_, word)
    if value is not None or len(word) > 255:
        return value
    value = spell(name, type_, type_.get("units", ""), word)
    for means, _ in synonyms("values", word, "port" if name.endswith("-port") else name):
        if value is None and (means, None) not in synonyms("values", word, ""):
            value = plain(type_, means)
    return value


def split_endpoint(parent: Node, leaf: Node, word: str) -> list[tuple[Node, str]] | None:
    """The leaves and values in '192.0.2.80:53/udp', '192.0.2.1/24' or '192.0.2.1-192.0.2.9'."""
    siblings = {node["name"]: node for node in parent["children"]
                if node["kind"] == "leaf" and node is not leaf}
    name = leaf["name"]
    found = re.fullmatch(r"(?:(tcp|udp|sctp)6?:(?://)?)?(?:\[(.+)\](?::(\w[\w-]*))?"
                         r"|([^:/]+):([^:/]+)|([^/]+))(?:/([^/]+))?", word, re.I)
    if not found:
        return None
    protocol, length, last = found[1], found[7], None
    host, port = found[2] or found[4] or found[6], found[3] or found[5]
    if length and length[0].isalpha() and not protocol:
        protocol, length = length, None
    if "last-address" in siblings and "-" in host:
        host, last = host.split("-", 1)
    main = siblings if name == "address" else {}
    if "prefix-length" not in main and length == ("128" if ":" in host else "32"):
        length = None
    is_host = name in ("address", "server", "host", "multicast-group")
    carrier = siblings if name in ("address", "port") else {}
    parts = [(siblings.get("port" if is_host else re.sub("-address$", "-port", name)), port),
             (main.get("prefix-length"), length), (main.get("last-address"), last),
             (carrier.get("protocol") or carrier.get("transport"), protocol)]
    if read(leaf, host) is None or any(value and not node for node, value in parts):
        return None
    return [(leaf, host), *((node, value) for node, value in parts if node and value)]
