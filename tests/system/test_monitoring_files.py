"""What the build makes for monitoring systems: the template for Zabbix, and the enterprise arc."""

import glob
import os
import re
import subprocess

import pytest
import yaml

from daemon import BUILD, SOURCE


def identifiers(mib):
    """{OID: name} of a MIB's text, as smidump reads it."""
    done = subprocess.run(["smidump", "-k", "-f", "identifiers", mib], capture_output=True,
                          text=True, check=True, env={**os.environ, "SMIPATH": ":".join(
                              glob.glob("/usr/lib/erlang/lib/snmp-*/mibs"))})
    return {words[3]: words[1] for words in map(str.split, done.stdout.splitlines())
            if len(words) == 4 and words[0] == "NORIA-MIB"}


def test_zabbix_template_asks_for_objects_of_the_mib_and_names_their_values():
    mib = BUILD / "mibs" / "NORIA-MIB.txt"
    names, text = identifiers(mib), mib.read_text()
    template = yaml.safe_load((BUILD / "zabbix" / "noria.yaml").read_text())
    template = template["zabbix_export"]["templates"][0]
    maps = {each["name"]: {pair["value"]: pair["newvalue"].replace(" ", "")
                           for pair in each["mappings"] if pair["newvalue"] != "no value"}
            for each in template["valuemaps"]}
    items = [item for item in template["items"] if "snmp_oid" in item]
    for rule in template["discovery_rules"]:
        assert set(re.findall(r",([\d.]+)", rule["snmp_oid"])) <= names.keys(), rule["name"]
        items += rule["item_prototypes"]
    assert len(items) > 30
    for item in items:
        name = names[item["snmp_oid"].rpartition(".")[0]]
        if "valuemap" not in item:
            continue
        syntax = re.search(rf"^{name} OBJECT-TYPE\s+SYNTAX\s+(\w+)(\s*{{.*?}})?", text, re.S | re.M)
        if syntax[1] == "TruthValue":
            values = "true(1) false(2)"
        else:
            values = syntax[2] or re.search(rf"^{syntax[1]} ::=.*?SYNTAX(.*?}})", text,
                                            re.S | re.M)[1]
        assert maps[item["valuemap"]["name"]] == {
            number: word.lower() for word, number in re.findall(r"(\w+)\((\d+)\)", values)}, name


def choose_arc(folder, arc):
    return subprocess.run(["cmake", f"-DNORIA_ENTERPRISE={arc}", "-P", SOURCE / "mibs/arc.cmake"],
                          cwd=folder, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("arc, whole, number", [
    ("99999", "1.3.6.1.4.1.99999", 99999), ("99999.7.0.12", "1.3.6.1.4.1.99999.7.0.12", 99999),
    (".1.3.6.1.4.1.99999.7", "1.3.6.1.4.1.99999.7", 99999),
    ("1.3.6.1.3.4294967295", "1.3.6.1.3.4294967295", 32473), (".2.999.5", "2.999.5", 32473)])
def test_enterprise_arc_is_any_oid(tmp_path, arc, whole, number):
    assert choose_arc(tmp_path, arc).returncode == 0
    assert identifiers(tmp_path / "mibs" / "NORIA-MIB.txt")[f"{whole}.1.1.1.11"] == (
        "noriaAgentVerdict")
    header = (tmp_path / "arc" / "arc.h").read_text()
    assert f"NORIA_ARC {whole.replace('.', ', ')}\n" in header
    assert f"NORIA_ENTERPRISE_NUMBER {number}\n" in header


@pytest.mark.parametrize("arc", ["", "x", "7.", "7..1", "07", "7,1", "7.4294967296", "2147483648",
                                 ".3.1.1", "7" + ".1" * 60])
def test_enterprise_arc_that_is_no_oid_is_refused(tmp_path, arc):
    done = choose_arc(tmp_path, arc)
    assert done.returncode and "NORIA_ENTERPRISE" in done.stderr
    assert not (tmp_path / "arc").exists()
