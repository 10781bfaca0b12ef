"""Alarms: raised, cleared, told, kept over a restart, and tidied up by operators (RFC 8632)."""

import re

import pytest

from kit.alarms import ALARMS, LIST, TYPES, agentx, alarm, is_active, on_alarm
from kit.notifications import Subscriber
from netconf import AGENT, RpcError, wait_for

MASTER = f'<snmp-agent xmlns="{AGENT}"><mode>master</mode></snmp-agent>'


def history(session):
    return session.get(f"{LIST}/status-change/perceived-severity")


def is_cleared(session):
    found = alarm(session)
    return found and found["is-cleared"] == "true"


def on_list(operation):
    return (f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><alarms xmlns="{ALARMS}"><alarm-list>'
            f"{operation}</alarm-list></alarms></action>")


@pytest.fixture(name="fallen")
def fixture_fallen(daemon_factory, tmp_path):
    """A daemon whose SNMP agent misses its master, so that an alarm is active."""
    daemon = daemon_factory(null="all")
    with daemon.session() as session:
        assert alarm(session) is None
        session.set(agentx(tmp_path / "absent"))
        wait_for(lambda: is_active(session), "the alarm")
        yield daemon, session


def test_a_backend_that_is_down_is_an_alarm(fallen):
    daemon, session = fallen
    active = alarm(session)
    assert active["perceived-severity"] == "major" and "absent" in active["alarm-text"]
    with Subscriber(daemon.socket) as subscriber:
        subscriber.subscribe()
        session.set(MASTER)
        wait_for(lambda: is_cleared(session), "the alarm to clear")
        told = subscriber.next("alarm-notification")
        assert told.findtext("perceived-severity") == "cleared"
        assert "snmp-agent" in told.findtext("resource")
        assert told.findtext("alarm-type-id").endswith("backend-down")
    changes = history(session)
    assert changes[0] == "cleared" and changes[-1] == "major"
    total = dict(zip(session.get("alarms/summary/alarm-summary/severity"),
                     session.get("alarms/summary/alarm-summary/cleared")))
    assert total["major"] == "1"


def test_alarms_survive_a_restart_and_a_crash(fallen):
    daemon, _ = fallen
    daemon.stop()
    daemon.start()
    with daemon.session() as session:
        assert is_active(session)
        session.set(MASTER)
        wait_for(lambda: is_cleared(session), "the alarm to clear")
        wait_for(lambda: b"is-cleared>true" in (daemon.state / "alarms").read_bytes(), "it to be stored")
    daemon.kill()
    daemon.start()
    with daemon.session() as session:
        assert is_cleared(session)
        assert session.get("alarms/alarm-list/number-of-alarms") == ["1"]


def test_an_alarm_keeps_its_number_over_a_restart(fallen):
    """The number is the index of the alarm's row in SNMP."""
    daemon, _ = fallen
    daemon.stop()
    stored = daemon.state / "alarms"
    before = stored.read_text().partition("\n")[2]  # without the checksum, as in earlier releases
    after, count = re.subn(r"(<number [^>]*>)\d+<", r"\g<1>41<", before)
    assert count == 1
    stored.write_text(after)
    daemon.start()
    with daemon.session() as session:
        assert session.get(f"{LIST}/number") == ["41"]


def test_an_alarm_of_what_is_not_configured_any_more_is_over_at_the_start(fallen):
    """A crash came after the commit that deleted it, and before that could be stored here."""
    daemon, _ = fallen
    daemon.stop()
    stored = daemon.state / "alarms"
    before = stored.read_text().partition("\n")[2]  # without the checksum, as in earlier releases
    after = re.sub(r"<resource [^<]*<", '<resource xmlns:v="urn:noria:yang:noria-vrrp">'
                   "/v:vrrp/v:instance[v:name='gone']<", before)
    after = after.replace("backend-down", "vrrp-fault")
    assert after != before
    stored.write_text(after)
    daemon.start()
    with daemon.session() as session:
        assert alarm(session, "gone")["is-cleared"] == "true"
        wait_for(lambda: is_active(session), "the alarm that was stored as another one")


def test_an_alarm_of_a_newer_release_costs_no_other_alarm(fallen):
    daemon, _ = fallen
    daemon.stop()
    stored = daemon.state / "alarms"
    before = stored.read_text().partition("\n")[2]
    own = re.search(r"<alarm>.*</alarm>", before)[0]
    newer = own.replace("backend-down", "not-invented-yet")
    marked = re.sub(r"(<number [^>]*>)\d+<", r"\g<1>41<", own)
    stored.write_text(before.replace(own, newer + marked))
    daemon.start()
    with daemon.session() as session:
        assert session.get(f"{LIST}/number") == ["41"]


def test_of_a_long_stored_list_the_active_and_the_latest_cleared_alarms_stay(fallen):
    """Earlier releases kept up to 4,096 cleared alarms."""
    daemon, _ = fallen
    daemon.stop()
    stored = daemon.state / "alarms"
    before = stored.read_text().partition("\n")[2]
    own = re.search(r"<alarm>.*</alarm>", before)[0]

    def cleared(number):
        time = f"2026-01-01T00:00:{number // 1000:02}.{number % 1000:03}Z"
        return (f'<alarm><resource>gone-{number}</resource><alarm-type-id xmlns:t="{TYPES}">'
                "t:backend-down</alarm-type-id><alarm-type-qualifier/><is-cleared>true</is-cleared>"
                f"<perceived-severity>major</perceived-severity><status-change><time>{time}</time>"
                "<perceived-severity>cleared</perceived-severity></status-change></alarm>")
    stored.write_text(before.replace(own, own + "".join(map(cleared, range(4000)))))
    daemon.start()
    with daemon.session() as session:
        assert is_active(session)
        assert session.get(f"{LIST}/resource")[1:] == [f"gone-{n}" for n in range(3744, 4000)]
    assert "cannot be read" not in daemon.log()


def test_a_damaged_file_costs_the_list_alone(fallen):
    daemon, _ = fallen
    daemon.stop()
    (daemon.state / "alarms").write_text("<alarms xmlns='")
    daemon.start()
    with daemon.session() as session:
        wait_for(lambda: is_active(session), "the alarm anew")
    assert "the stored alarms cannot be read" in daemon.log()


def test_the_inventory_says_what_to_do(session):
    types = session.get("alarms/alarm-inventory/alarm-type/alarm-type-id")
    assert any(t.endswith("drift") for t in types)
    assert not any(t.endswith("noria-alarm") for t in types)
    assert all(session.get("alarms/alarm-inventory/alarm-type/description"))


def test_an_operator_acknowledges_and_it_is_told(fallen):
    daemon, session = fallen
    with Subscriber(daemon.socket) as subscriber:
        subscriber.subscribe()
        session.rpc(on_alarm("<set-operator-state><state>ack</state><text>mine</text>"
                             "</set-operator-state>"))
        event = subscriber.next("alarms")
        assert event.findtext(".//operator-action/state") == "ack"
    assert session.get(f"{LIST}/operator-state-change/state") == ["ack"]
    assert session.get(f"{LIST}/operator-state-change/text") == ["mine"]


def test_an_absent_alarm_cannot_be_acknowledged(fallen):
    _, session = fallen
    with pytest.raises(RpcError) as refused:
        session.rpc(on_alarm("<set-operator-state><state>ack</state></set-operator-state>")
                    .replace("snmp-agent", "nobody"))
    assert refused.value.tag == "data-missing"


def test_purging_takes_what_the_filter_says(fallen):
    _, session = fallen
    purge = "<purge-alarms><alarm-clearance-status>{}</alarm-clearance-status>{}</purge-alarms>"
    assert ">0</" in session.rpc(on_list(purge.format("cleared", "")))
    session.set(MASTER)
    wait_for(lambda: is_cleared(session), "the alarm to clear")
    for other in ["<older-than><hours>1</hours></older-than>",
                  "<severity><above>major</above></severity>",
                  "<operator-state-filter><state>closed</state></operator-state-filter>"]:
        assert ">0</" in session.rpc(on_list(purge.format("cleared", other)))
    reply = session.rpc(on_list(purge.format("cleared", "<severity><is>major</is></severity>")))
    assert "purged-alarms" in reply and ">1</" in reply
    assert alarm(session) is None


def test_compressing_leaves_the_last_change(fallen):
    _, session = fallen
    session.set(MASTER)
    wait_for(lambda: is_cleared(session), "the alarm to clear")
    assert len(history(session)) >= 2
    assert ">1</" in session.rpc(on_list("<compress-alarms/>"))
    assert history(session) == ["cleared"]


def test_a_compressed_alarm_changes_again(fallen, tmp_path):
    _, session = fallen
    number = session.get(f"{LIST}/number")
    session.set(MASTER)
    wait_for(lambda: is_cleared(session), "the alarm to clear")
    assert ">1</" in session.rpc(on_list("<compress-alarms/>"))
    session.set(agentx(tmp_path / "absent"))
    wait_for(lambda: is_active(session), "the alarm anew")
    changes = history(session)
    assert changes[0] == "major" and changes[-1] == "cleared"
    assert session.get(f"{LIST}/number") == number


def test_the_configuration_bounds_history_and_notifications(fallen, tmp_path):
    daemon, session = fallen
    session.set(f'<alarms xmlns="{ALARMS}"><control>'
                "<max-alarm-status-changes>2</max-alarm-status-changes>"
                "<notify-status-changes>severity-level</notify-status-changes>"
                "<notify-severity-level>critical</notify-severity-level></control></alarms>")
    with Subscriber(daemon.socket) as subscriber:
        subscriber.subscribe()
        session.set(MASTER)
        wait_for(lambda: is_cleared(session), "the alarm to clear")
        session.set(agentx(tmp_path / "absent"))
        wait_for(lambda: is_active(session), "the alarm")
        session.set(MASTER)
        wait_for(lambda: is_cleared(session), "the alarm to clear")
        session.rpc(f'<emit-self-test xmlns="{AGENT}"><message>end</message></emit-self-test>')
        told = [e for e in subscriber.until("self-test") if e.tag == "alarm-notification"]
    assert [e.findtext("perceived-severity") for e in told] == ["cleared", "cleared"]
    assert history(session) == ["cleared", "major"]


def test_a_level_without_its_severity_is_refused(session):
    with pytest.raises(RpcError) as refused:
        session.set(f'<alarms xmlns="{ALARMS}"><control><notify-status-changes>severity-level'
                    "</notify-status-changes></control></alarms>")
    assert "notify-severity-level" in refused.value.message
