"""What a CIB says, read without Noria. Pacemaker's own scheduler tells what is left to do."""

import functools
import re
import subprocess
import xml.etree.ElementTree as ElementTree
from typing import Optional


@functools.lru_cache(maxsize=1)
def simulate(text: str) -> list[str]:
    """The actions that the cluster has yet to take. It runs on the host, where it costs less."""
    output = subprocess.run(["crm_simulate", "--run", "--xml-pipe"], input=text, text=True,
                            capture_output=True, check=False).stdout
    _, found, summary = output.partition("Transition Summary:")
    return [" ".join(line.split()) for line in re.findall(r"^ *\* (.*)", summary, re.M)
            if "blocked" not in line] if found else ["crm_simulate fails"]


class Cib:
    """One output of 'cibadmin --query'. It is empty if pacemaker has not answered."""

    def __init__(self, output: str = "") -> None:
        self.answers = output.startswith("<cib ")
        self.text = output if self.answers else "<cib/>"
        self.root = ElementTree.fromstring(self.text)

    def find(self, name: str) -> Optional[ElementTree.Element]:
        """A resource or a constraint."""
        return self.root.find(f"configuration//*[@id='{name}']")

    def attribute(self, name: str, attribute: str) -> str:
        element = self.find(name)
        return "none" if element is None else element.get(attribute, "none")

    def value(self, resource: str, name: str) -> str:
        """Of a parameter or an option. A name that is there twice has two values."""
        element = self.find(resource)
        pairs = [] if element is None else element.findall(f"*/nvpair[@name='{name}']")
        return " ".join(pair.get("value", "") for pair in pairs) or "none"

    def bans(self) -> set[str]:
        names = (element.get("id", "") for element in self.root.iter("rsc_location"))
        return {name for name in names if name.startswith("cli-ban-")}

    def members(self) -> set[str]:
        return {state.get("uname", "") for state in self.root.iter("node_state")
                if state.get("join") == "member" and state.get("crmd") not in ("offline", "0")}

    def work(self) -> list[str]:
        """What is under way, or has yet to begin."""
        return [operation.get("operation_key", "") for operation in self.root.iter("lrm_rsc_op")
                if operation.get("op-status") == "-1"] or simulate(self.text)
