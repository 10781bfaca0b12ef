"""What managers and scripts rely on holds: calls of each release are answered as they were then."""

import json

import pytest

from daemon import SOURCE
from released_calls import (WITHOUT_NULL, answer, metrics, objects, prepared, run,
                            run_noria, walk)
from schema_nodes import from_outline, identities, schema_nodes

pytestmark = pytest.mark.smoke

RELEASES = sorted((SOURCE / "tests" / "released").glob("*.calls"))
# The wrong results of releases that NEWS.md names as corrected.
CORRECTED = ["/data/vrrp/instance/higher-priority-advertise = false"]
# 0.6.0 refused a request with another node's key, which 0.5.0 had taken.
FOREIGN_KEY = "</key><engine-id>80:00:00:00:01</engine-id></auth>"
# NEWS.md names the removal of the cipher name aes.
REMOVED_VALUE, REMOVED_INPUT = "enum=aes", "<privacy-protocol>aes<"
# NEWS.md names these changes of orders. A part of each request, with its old and its new answer.
CHANGED = [("<weight>9</weight></override-weight>", "/ok", "/still-holds"),
           ("<tag>red</tag></drain-tag>", "data-missing", "/warning"),
           ("<reason>old</reason></resume-tag>", "/real-servers = 0", "in-use")]
UPGRADED_COMMANDS = {"drain --tag red": "drain --tag red --wait"}


@pytest.fixture(name="release", params=RELEASES, ids=lambda folder: folder.stem)
def fixture_release(request):
    """The folder with the calls of a release."""
    return request.param


def releases_with(name):
    """Run a test for the releases whose recording has this file. Equal files need one run."""
    distinct = {(each / name).read_text(): each for each in RELEASES if (each / name).exists()}
    return pytest.mark.parametrize("release", distinct.values(), ids=lambda folder: folder.stem)


def recorded(release, name):
    return json.loads((release / name).read_text())


def missing(then, now):
    return [entry for entry in then if entry not in now]


def test_all_nodes_and_values_of_a_release_are_in_the_yang_modules(release):
    now = set(schema_nodes(SOURCE / "yang"))
    outline = (release / "schema").read_text().replace(f" {REMOVED_VALUE} ", " ")
    assert missing(from_outline(outline), now) == []


def test_all_objects_of_a_release_keep_number_and_syntax(release):
    now = set(objects(SOURCE / "mibs" / "NORIA-MIB.txt"))
    assert missing((release / "objects").read_text().splitlines(), now) == []


def test_commands_of_a_release_take_their_options_and_end_with_the_same_status(release, tmp_path):
    prepared(tmp_path)
    earlier = [entry for each in RELEASES if each < release
               for entry in recorded(each, "commands.json")]  # their own tests run these
    for command, then in missing(recorded(release, "commands.json"), earlier):
        now = run(command, tmp_path)
        assert (now["status"], now["complained"]) == (then["status"], then["complained"]), command
        assert missing(then["told"], now["told"]) == [], command


@releases_with("identities")
def test_alarm_types_and_other_identities_of_a_release_keep_name_and_base(release):
    then = (release / "identities").read_text().splitlines()
    assert missing(then, identities(SOURCE / "yang")) == []


@releases_with("metrics")
def test_metrics_of_a_release_keep_name_kind_and_unit(daemon_factory, release):
    then = (release / "metrics").read_text().splitlines()
    assert missing(then, metrics(daemon_factory(**WITHOUT_NULL))) == []


@releases_with("noria.json")
def test_noria_keeps_the_commands_options_and_exit_statuses_of_a_release(daemon_factory, release):
    daemon = daemon_factory(null="all")
    for line, then in recorded(release, "noria.json"):
        now = run_noria(daemon, UPGRADED_COMMANDS.get(line, line))
        assert (now["status"], missing(then["told"], now["told"])) == (then["status"], []), line


def is_corrected(request, line):
    """get-config omits the derived defaults, because writing them back changed the node."""
    return line in CORRECTED or ("<get>" not in request and (
        "/real-server/tunnel" in line or "/gratuitous-arp/" in line) and "report-all" in request)


def test_requests_of_a_release_get_the_same_answers(daemon_factory, release):
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        for request, then in recorded(release, "requests.json"):
            if FOREIGN_KEY in request and release.stem == "2027-01-04":
                session.rpc(request)  # raises an error if it is refused
                continue
            if REMOVED_INPUT in request:
                continue
            now = answer(session, request)
            now += [old for part, old, new in CHANGED
                    if part in request and any(line.startswith(new) for line in now)]
            assert [line for line in missing(then, now) if not is_corrected(request, line)] == []
        assert missing(recorded(release, "walk.json"), [list(row) for row in walk(daemon)]) == []
