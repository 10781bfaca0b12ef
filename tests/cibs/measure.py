#!/usr/bin/python3
"""Hold noria-import and the plan of a commit against a folder of CIBs.

    NORIA_BUILD=build/release tests/cibs/measure.py FOLDER

Each CIB is imported. The result is committed twice, without a cluster:

- to the CIB itself, where crm_simulate has to decide as before;
- to a CIB that has nothing but the nodes. That one has to say all that the first one does, apart
  from what the import has listed. If it has listed nothing, crm_simulate has to plan the same
  actions for both, with the same status.

These commits add no operations that resource agents advise.

It fails if a commit is refused, a decision changes, or something is lost without a word.
"""

import collections
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ElementTree

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import BUILD, YANG_DIRS  # noqa: E402

PLANNER = BUILD / "tests" / "unit" / "unit_cluster_plan"
SETS = ("cluster_property_set", "instance_attributes", "meta_attributes", "utilization")
# Elements whose identifiers nothing refers to.
UNNAMED = (*SETS, "nvpair", "op", "operations", "date_spec", "duration", "recipient")
PACEMAKERS = ("dc-version", "cluster-infrastructure", "cluster-name", "have-watchdog",
              "last-lrm-refresh")
UNITS = {"ms": 0.001, "": 1, "s": 1, "m": 60, "h": 3600}
ROLES = {"master": "promoted", "slave": "unpromoted"}
FLAGS = {**dict.fromkeys(("true", "on", "yes", "y", "1"), "true"),
         **dict.fromkeys(("false", "off", "no", "n", "0"), "false")}
# What the import reads as a flag. Any other value has to stay as it is, letter by letter.
FLAG_NAMES = ("promotable", "enabled", "record-pending", "sequential", "require-all", "symmetrical",
              "influence", "add-host")


def meaning(name, value):
    """One spelling for all that pacemaker takes for the same."""
    time = re.fullmatch(r"(?:pt?)?(\d+)(ms|s|m|h|)[a-z]*", value.lower())
    if name in ("interval", "timeout", "start-delay") and time:
        return str(round(int(time[1]) * UNITS[time[2]]))
    if name == "score":
        return re.sub(r"\d{7,}", "INFINITY", value.lstrip("+"))
    if name.endswith("role"):
        return ROLES.get(value.lower(), value.lower())
    return FLAGS.get(value.lower(), value) if name in FLAG_NAMES else value


def facts(element, named, place=()):
    """All that a part of a CIB says, each with the place where it says so."""
    own, element = element, named.get(element.get("id-ref"), element)
    if element.tag == "nvpair":
        name, value = own.get("name", element.get("name")), element.get("value")
        if value is not None and name not in PACEMAKERS:
            is_parameter = place[-1][0] == "instance_attributes"
            yield (*place, name, value if is_parameter else meaning(name, value))
        return
    said = {name: meaning(name, value) for name, value in element.items() if name != "id"}
    if element.tag == "node" or element.tag in SETS and element.find("rule") is None:
        said = {}
    if (element.tag == "rule" and place[-1][0] != "rsc_location"
            or element.tag == "rsc_colocation" and said.get("score") == "0"):
        said.pop("score", None)
    key = "" if element.tag in UNNAMED else element.get("id")
    place += ((element.tag, key, *sorted(said.items())),)
    if said or element.tag.endswith("_ref"):
        yield place
    yield from ((*place, tag, *(child.get("id") for child in element.findall(tag)))
                for tag in ("primitive", "resource_set", "resource_ref")
                if element.tag != "resources" and element.find(tag) is not None)
    for child in element:
        yield from facts(child, named, place)


def drop_listed(configuration, listed):
    """Remove the attributes and elements that the messages of an import name."""
    for tag, name, text in re.findall(r"^.*?:\d+: ([\w-]+)(?: (\S+))?: (.*)", listed, re.M):
        word = re.match(r"(?:Noria has no |its )?([\w-]*)", text)[1]
        for parent in configuration.findall(f".//{tag}/.."):
            for element in parent.findall(tag):
                if element.get("id", element.get("id-ref", "")) != name:
                    continue
                if word in element.attrib and word != "interval":
                    del element.attrib[word]
                else:
                    parent.remove(element)


def facts_of(file, listed=""):
    configuration = ElementTree.parse(file).find("configuration")
    named = {one.get("id"): one for one in configuration.iter()
             if one.get("id") and not one.tag.endswith("_ref")}
    drop_listed(configuration, listed)
    return set(facts(configuration, named))


def write_empty(file, target):
    tree = ElementTree.parse(file)
    for section in tree.find("configuration"):
        for holder in section if section.tag == "nodes" else [section]:
            holder[:] = []
    tree.write(target)


def decisions(file, *options):
    output = subprocess.run(["crm_simulate", "--run", *options, "--xml-file", file],
                            capture_output=True, text=True, check=False).stdout
    if "Transition Summary:" not in output:
        raise ValueError(f"crm_simulate does not take {file.name}")
    return output


def actions(file):
    """The planned actions, without their reasons."""
    summary = decisions(file).partition("Transition Summary:")[2]
    return sorted(line.partition(" due to ")[0].split() for line in summary.splitlines())


def put_in_order(file, like):
    """Sort each section as in another CIB: the scheduler breaks ties by that order."""
    tree = ElementTree.parse(file)
    ranks = {one.get("id"): rank for rank, one
             in enumerate(ElementTree.parse(like).findall("configuration/*/*"))}
    for name in ("resources", "constraints"):
        section = tree.find(f"configuration/{name}")
        section[:] = sorted(section, key=lambda one: ranks.get(one.get("id"), 0))
    tree.write(file)


class Planner:
    """The program that plans commits; it reads the YANG modules once."""

    def __init__(self):
        self.program = subprocess.Popen([PLANNER, "files"], text=True, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE)

    def commit(self, configuration, cib):
        """Change the file of a CIB. Returns whether there was a patch."""
        print(configuration, cib, sep="\t", file=self.program.stdin, flush=True)
        patch = self.program.stdout.readline()
        if patch == "\n":
            return False
        if not patch.startswith("<diff"):
            raise ValueError(patch.strip() or "the planner has ended")
        done = subprocess.run(["cibadmin", "--patch", "--xml-pipe"], input=patch, text=True,
                              env={**os.environ, "CIB_file": str(cib)}, capture_output=True,
                              check=False)
        if done.returncode:
            raise ValueError(done.stderr.strip())
        return True


def measure(file, folder, planner):
    """Yields what is so of a file, each with its details."""
    configuration, cib = folder / "noria.xml", folder / "cib.xml"
    done = subprocess.run([BUILD / "noria-import", "--yang-dirs", YANG_DIRS, "cib", file],
                          capture_output=True, text=True, check=False)
    if done.returncode not in (0, 3):
        raise ValueError(done.stderr.strip())
    yield ("imported in part", done.stderr.strip()) if done.returncode else ("imported whole", "")
    configuration.write_text(done.stdout)
    cib.write_bytes(file.read_bytes())
    if planner.commit(configuration, cib):
        yield "changed by the commit", ""
        if decisions(cib, "--show-scores") != decisions(file, "--show-scores"):
            yield "decided otherwise", "crm_simulate differs"
    write_empty(file, cib)
    planner.commit(configuration, cib)
    if lost := facts_of(file, done.stderr) ^ facts_of(cib):
        yield "with a loss that is not listed", min(map(str, lost))
    if done.returncode:
        return
    yield "built anew and simulated", ""
    if actions(cib) != (wanted := actions(file)):
        put_in_order(cib, file)
        yield ("with ties broken otherwise" if actions(cib) == wanted else "decided otherwise",
               "crm_simulate differs for the new CIB")


def main(source):
    counts = collections.Counter()
    files = sorted(pathlib.Path(source).glob("*.xml"))
    planner = Planner()
    with tempfile.TemporaryDirectory() as folder:
        for file in files:
            try:
                for what, details in measure(file, pathlib.Path(folder), planner):
                    counts[what] += 1
                    if what not in ("imported whole", "built anew and simulated"):
                        print(f"{file.name}: {what}: {details}", flush=True)
            except ValueError as error:
                counts["refused"] += 1
                print(f"{file.name}: refused: {error}", flush=True)
    faults = ("refused", "decided otherwise", "with a loss that is not listed")
    for what in ("imported whole", "imported in part", "changed by the commit",
                 "built anew and simulated", "with ties broken otherwise", *faults):
        print(f"{counts[what]:5} of {len(files)} {what}")
    return not files or any(counts[what] for what in faults)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
