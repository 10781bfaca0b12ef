"""How `noria`, `noria volumes` and the status page judge a volume.

The resource is real, and its peer is away. States that need a peer or DRBD 9 are lines that the
tests add to the output of `drbdsetup events2`.
"""

import json
import os
import platform
import re

import pytest

from cli import noria
from daemon import free_port
from kit.metrics import METRICS, fetch, values
from kit.snmp import NORIA, wait_for_snmp, walk
from netconf import wait_for
from status_page import BEARER, TOKEN, page
from verdict import Verdict
from volume import REMOVAL, VolumeNode, confirmed, resource, run, volumes

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

STYLES = {"well": "unknown", "warning": "worse", "critical": "bad"}
HOSTS = ((platform.node(), "127.0.0.1"), ("away", "127.0.0.2"))
RESOURCE, DEVICE = "change resource name:r0", "change device name:r0 volume:0"
CONNECTION, PEER = "change connection name:r0", "change peer-device name:r0 volume:0"
WELL = (f"{RESOURCE} role:Secondary suspended:no force-io-failures:no",
        f"{DEVICE} disk:UpToDate client:no quorum:yes",
        f"{CONNECTION} connection:Connected role:Secondary",
        f"{PEER} replication:Established peer-disk:UpToDate peer-client:no resync-suspended:no")


class Watched(VolumeNode):
    """A node whose `drbdsetup events2` also prints what say() is given."""

    def __init__(self, folder):
        super().__init__(folder)
        self.lines, self.tools, self.port = folder / "lines", folder / "tools", free_port()
        self.lines.touch()
        self.tools.mkdir()
        (self.tools / "drbdsetup").write_text(f"""#!/bin/sh
case "$*" in "events2 --statistics") tail --pid=$$ -s 0.05 -n 0 -f {self.lines} & ;; esac
exec /usr/sbin/drbdsetup "$@"
""")
        (self.tools / "drbdsetup").chmod(0o755)

    def say(self, *lines):
        with self.lines.open("a") as file:
            file.write("".join(f"{line}\n" for line in lines))

    def shows(self, status, text):
        """Wait until `noria volumes` ends with a status and prints a text; the others agree."""
        def has_come():
            found = noria(self.daemon, "volumes")
            print(found.status, found.out, found.err)
            return found.status == status and text in " ".join(found.out.split())
        wait_for(has_come, f"status {status} and '{text}'")
        assert noria(self.daemon).status == status

    def page_agrees(self):
        """Wait until the page has the mark and the word of the heaviest condition of volumes."""
        def has_come():
            with self.daemon.session() as session:
                found = next(each for each in Verdict(session).conditions
                             if each.resource.startswith("/noria-volume:volumes"))
            style, word = self.page_state()
            print(found, style, word)
            return style == STYLES[found.status] and (not found.state or word == found.state)
        wait_for(has_come, "the condition on the status page")

    def page_state(self):
        section = re.search('id="volumes".*?</section>', page(self.port), re.S)[0]
        return re.search('class="state ([^"]*)">([^<]*)<', section).groups()


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    node = Watched(tmp_path_factory.mktemp("node"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", f"{node.tools}:{os.environ['PATH']}")
        with node.at_work():
            late = "<connection-alarm-delay>3600</connection-alarm-delay>"
            assert node.set(volumes(resource(disk=node.disk("disk", 8), nodes=HOSTS,
                                             more=late))) == ""
            assert node.call("<create-metadata/>", "r0", 0) == ""
            assert node.call(confirmed("primary", "use-local-data")) == ""
            assert node.call("<secondary/>") == ""
            assert node.set(f'<metrics xmlns="{METRICS}"><openmetrics><enabled>true</enabled><port>'
                            f"{node.port}</port><token>{TOKEN}</token></openmetrics><sampling>"
                            "<interval>1</interval></sampling></metrics>") == ""
            yield node
            assert node.set(REMOVAL) == ""


@pytest.fixture(name="well")
def fixture_well(node):
    node.say(*WELL)
    node.shows(0, "away Connected UpToDate")
    yield node
    node.say(*WELL)
    node.shows(0, "away Connected UpToDate")


@pytest.mark.parametrize("line, status, text", [
    (f"{DEVICE} quorum:no", 2, "critical r0"),
    (f"{RESOURCE} suspended:user", 2, "volume-io-frozen"),
    (f"{RESOURCE} suspended:bored", 2, "volume-io-frozen"),
    (f"{RESOURCE} force-io-failures:yes", 2, "demoted by force"),
    (f"{RESOURCE} role:Emperor", 1, "Unknown UpToDate"),
    (f"{DEVICE} disk:Shiny client:yes", 1, "Secondary unknown"),
    (f"{CONNECTION} connection:Entangled", 1, "away unknown"),
    (f"{PEER} peer-disk:Shiny", 1, "away Connected unknown"),
    (f"{PEER} replication:Telepathic", 1, "away Connected"),
    ("destroy peer-device name:r0 volume:0", 1, "away Connected unknown"),
])
def test_a_volume_in_a_bad_or_unknown_state_is_not_well(well, line, status, text):
    well.say(line)
    well.shows(status, text)
    well.page_agrees()
    assert "read anew" not in well.log()


def test_unknown_words_of_a_volume_cost_their_fields_alone(well):
    well.say("exists tunnel name:r0", f"{DEVICE} client:unknown novalue",
             f"{PEER} resync-suspended:peer,max-parallel peer-client:unknown")
    wait_for(lambda: "peer" in well.get("volume/peer/resync-suspended"), "the known reason")
    assert well.get("volume/client") == [] and well.get("volume/peer/client") == []
    well.shows(0, "away Connected UpToDate")
    well.say(f"{DEVICE} disk:Shiny")
    wait_for(lambda: well.get("volume/disk-state") == [], "the state to be left out")
    wait_for_snmp(well.daemon)
    row = {key.split(".")[0] for key in walk(well.daemon.snmp_port, f"{NORIA}.6.1.1")}
    assert "8" not in row and {"7", "10", "13"} <= row
    state = 'drbd_device_state{name="r0",volume="0",minor="0",drbd_device_state="UpToDate"}'
    wait_for(lambda: values(fetch(well.port, **BEARER)[2])[state] == 0, "the metric")
    assert "read anew" not in well.log()


def test_a_volume_with_an_alarm_is_not_well(well):
    well.say(f"{CONNECTION} connection:StandAlone", "call helper name:r0 helper:split-brain")
    well.shows(2, "volume-split-brain")
    well.page_agrees()
    as_json = noria(well.daemon, "volumes", "--json")
    assert as_json.status == 2 and list(json.loads(as_json.out)) == ["noria-volume:volumes"]


def test_a_volume_that_is_stand_alone_down_or_disabled(node):
    node.stop()  # the next agent knows the real state
    node.start()
    node.shows(1, "away Connecting")
    run("drbdsetup", "disconnect", "ipv4:127.0.0.1:7800", "ipv4:127.0.0.2:7800")
    node.shows(1, "away StandAlone")
    node.page_agrees()
    assert node.call("<down><reason>a new disk</reason></down>") == ""
    node.shows(0, "r0 0 down away none")
    wait_for(lambda: "a new disk" in page(node.port), "the order on the page")
    node.page_agrees()
    assert node.call("<up/>") == ""
    assert node.set(volumes("<resource><name>r0</name><enabled>false</enabled></resource>")) == ""
    node.shows(0, "r0 0 disabled")
    wait_for(lambda: node.page_state()[1] == "disabled", "the next sample on the page")
