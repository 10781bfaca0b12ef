"""The pages that are generated from the models, and the manual's comparison with keepalived."""

import re
import shutil
import subprocess

import pytest

import manual
from cli import noria
from daemon import BUILD, SOURCE
from kit.importer import run as run_import

REFERENCE = SOURCE / "docs" / "reference"

# Advice is a sentence that begins with one of these verbs, or has one after a condition.
VERBS = ("add ask bring call cancel change check choose clean commit configure connect correct "
         "create decide delete enable end enlarge find fix free give have install let look make "
         "mend mount move provide put raise read remove renew repair replace restart restore "
         "resume route run set start stop synchronise turn unmount upgrade use wait widen").split()
ADVICE = re.compile(rf"\. (?:{'|'.join(map(str.title, VERBS))}) |"
                    rf"(?:[;:]|\. (?:If|To|When) [^.]*,) (?:{'|'.join(VERBS)}) ")


def read_page(name):
    return (BUILD / name).read_text().replace("\\&", "").replace("\\-", "-")


@pytest.fixture(name="node")
def fixture_node(daemon_factory):
    node = daemon_factory(null="all")
    yield node
    noria(node, "delete", "vrrp")  # keepalived would outlive the agent
    assert noria(node, "commit").status == 0


def commit(node, text):
    """Returns the configuration of load balancing."""
    done = noria(node, "load", "-", text=text)
    assert (done.status, done.err) == (0, "")
    assert noria(node, "commit").status == 0
    return [line for line in noria(node, "config").lines
            if re.match("(set )?(director|virtual-server|vrrp) ", line)]


def test_the_reference_of_alarms_says_what_to_do_about_each_type(session):
    subprocess.run(["mandoc", "-T", "lint", "-W", "warning", BUILD / "noria-alarms.7"], check=True)
    entries = dict(re.findall(r"^\\fB(\S+)\\fR\n(.*?)^\.(?:TP|SH)", read_page("noria-alarms.7"),
                              re.M | re.S))
    types = session.get("alarms/alarm-inventory/alarm-type/alarm-type-id")
    assert "quorum-lost" in entries
    assert list(entries) == sorted(name.split(":")[1] for name in types)
    assert [name for name, text in entries.items()
            if not ADVICE.search(text.replace("\n.sp\n", " "))] == []


def check_reference(tree):
    return subprocess.run([tree / "tools" / "reference", "--check", BUILD], capture_output=True,
                          text=True, check=False)


def test_the_generated_reference_is_not_stale():
    done = check_reference(SOURCE)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout


@pytest.mark.parametrize("model, words", [("yang/noria-agent.yang", "UDP port of the trap"),
                                          ("mibs/NORIA-MIB.txt", "A planned move of services")])
def test_a_changed_model_makes_the_reference_stale(tmp_path, model, words):
    for folder in ("yang", "mibs", "tools", "docs/reference"):
        shutil.copytree(SOURCE / folder, tmp_path / folder)
    (tmp_path / model).write_text((SOURCE / model).read_text().replace(words, "<b> | *_ip_vs"))
    done = check_reference(tmp_path)
    assert done.returncode == 1 and r"\<b> \| \*\_ip_vs" in done.stdout


def test_the_generated_reference_has_each_operation_alarm_and_object():
    def headings(name):
        return re.findall(r"^##+ (?:.*/)?(.*)", (REFERENCE / name).read_text(), re.M)

    index = (REFERENCE / "README.md").read_text()
    for module in (SOURCE / "yang").glob("*.yang"):
        assert f"]({module.stem}.md)" in index
        for name in re.findall(r"^ +(?:rpc|action|notification) (\S+) {", module.read_text(), re.M):
            assert name in headings(f"{module.stem}.md") and f"{name}]({module.stem}.md#" in index
    assert headings("alarms.md") == re.findall(r"^\\fB(\S+)\\fR", read_page("noria-alarms.7"), re.M)
    objects = re.findall(r"^(noria\w+)(?<!Entry) (?:OBJECT|NOTIFICATION)-TYPE",
                         (SOURCE / "mibs" / "NORIA-MIB.txt").read_text(), re.M)
    rows = re.findall(r"^\| \d+ \| `(\w+)`", (REFERENCE / "mib.md").read_text(), re.M)
    assert len(objects) > 400 and set(objects) - {*rows, *headings("mib.md")} == set()


def test_the_reference_of_settings_has_contents_and_paragraphs():
    page = read_page("noria.conf.5")
    headings = re.findall(r"^\.SH (.*)", page, re.M)
    contents = re.findall(r"^\\fB(\S+)\\fR", page.split(".SH CONTENTS")[1].split(".SH")[0], re.M)
    assert contents[:2] == ["virtual-servers", "vrrp"]
    assert headings == ["NAME", "DESCRIPTION", "EXAMPLES", "CONTENTS", "SYNTAX", *contents,
                        "SEE ALSO"]
    assert "\n.sp\nPrefer mh" in page


def test_the_reference_has_the_examples_and_the_usual_settings_of_each_part(node):
    page = read_page("noria.conf.5").replace("\\(aq", "'")
    examples = list((SOURCE / "examples").glob("*.conf"))
    assert len(examples) == 7 and all(file.read_text() in page for file in examples)
    parts = re.split(r"^\.SH ", page.split(".SH SYNTAX")[1], flags=re.M)[1:-1]
    assert all("Most users need" in part.split(".TP")[0] for part in parts)
    usual = "".join(re.findall(r"^set .*\n", "".join(parts), re.M))
    done = noria(node, "load", "-", text=usual.replace(" password\n", " password 'long enough'\n"))
    assert (done.status, done.err) == (0, "") and "keep-connections" in usual
    assert noria(node, "discard").status == 0


def test_the_recipes_of_the_manual_are_the_examples_and_are_short():
    """The twin plays the examples. A recipe also has an invitation, a join and a commit."""
    def settings(text):
        return re.findall(r"^(?:(?:alpha# )?noria )?(set .*)", text, re.M)
    proxy, *others = (settings(block.text) for block in manual.blocks("docs/getting-started.md")
                      if settings(block.text) and "commit-policy" not in block.text)
    assert [proxy, *others] == [settings((SOURCE / "examples" / f"{name}.conf").read_text())
                                for name in ("proxy", "proxies", "directors-nat", "directors-dr")]
    assert [settings(block.text) for block in manual.blocks("README.md")][-1] == proxy
    for_one_port = [[line for line in recipe if " https " not in line] for recipe in others]
    assert len(proxy) + 3 <= 6 and all(len(recipe) + 3 <= 8 for recipe in for_one_port)


def test_both_sides_of_the_comparison_with_keepalived_are_the_same(node, tmp_path):
    lines = manual.blocks("docs/from-keepalived.md")[0].text.splitlines()
    column = lines[1].index("set ")
    (tmp_path / "keepalived.conf").write_text("".join(f"{line[:column]}\n" for line in lines))
    imported = run_import("keepalived", tmp_path / "keepalived.conf")
    assert (imported.returncode, imported.stderr) == (0, "")
    left = commit(node, imported.stdout)
    right = commit(node, "delete vrrp\n" + "".join(f"{line[column:]}\n" for line in lines))
    assert left and left == right
