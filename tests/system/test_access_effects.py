"""A reader can only read, and root can end anybody's trial or lock."""

import re

import pytest
from ncclient.operations import RPCError

from kit.logins import fixture_users  # noqa: F401 (a fixture)
from netconf import BASE

WEIGHT = "set virtual-server web real-server 10.0.0.1 80 weight 9"


def test_a_reader_cannot_block_or_undo_the_work_of_others(users):
    users.do("root", WEIGHT)
    for line in ("discard", "commit --confirm 86400",
                 "call alarms alarm-list purge-alarms alarm-clearance-status any"):
        assert "may not execute" in users.refused("eve", line)
    users.do("root", "commit --confirm 600")
    with users.connect("eve") as eve:
        for attempt in (lambda: eve.lock("candidate"), lambda: eve.lock("startup"),
                        lambda: eve.cancel_commit(persist_id="noria root"),
                        lambda: eve.copy_config("running", "startup")):
            with pytest.raises(RPCError, match="may not execute"):
                attempt()
    assert users.do("root", "commit") == "Confirmed.\n"
    assert "weight 9" in users.do("eve", "config")


def test_a_writer_cannot_touch_the_trial_or_the_files_of_another(users):
    users.do("root", WEIGHT, "commit --confirm 600")
    assert "Root on the node can take it back" in users.refused("olga", "commit --cancel")
    with users.connect("olga") as olga:
        with pytest.raises(RPCError, match="No confirmed commit with this persist-id"):
            olga.cancel_commit(persist_id="noria root")
        with pytest.raises(RPCError, match="may not write files"):
            olga.copy_config(f'<source xmlns="{BASE}"><config/></source>', "file:///backup.xml")
    assert "weight 9" in users.do("olga", "config")


def test_root_takes_back_the_trial_of_another(users):
    users.do("olga", WEIGHT, "commit --confirm 86400")
    users.do("root", "set virtual-server web description x")
    assert "noria commit --cancel" in users.refused("root", "commit")
    running = users.do("root", "commit --cancel", "commit", "config")
    assert "weight 3" in running and "description x" in running


def test_root_ends_the_lock_of_another_as_the_refusal_advises(users):
    olga = users.connect("olga")
    olga.lock("candidate")
    advice = re.search(r"'noria (call .*?)'", users.refused("root", WEIGHT))[1]
    users.do("root", advice, WEIGHT, "commit")


def test_write_default_does_not_permit_programs(users):
    users.do("root", "set nacm write-default permit", "commit")
    users.do("eve", "set virtual-server web description x")
    for line in ("vrrp script-user root", "cluster alert a path /bin/sh",
                 "netconf-server url-directory /etc", "snmp-agent user u write-as admin"):
        assert "may not create" in users.refused("eve", f"set {line}")


def test_no_answer_confirms_a_guess_of_a_secret(users):
    password = "virtual-server web health check mail enabled false imap username probe password"
    users.do("root", "set snmp-agent community right", f"set {password} right", "commit")
    for user in ("eve", "olga"):
        for line in ("set snmp-agent community", f"set {password}"):
            right, wrong = (users.refused(user, f"{line} {guess}") for guess in ("right", "wrong"))
            assert "may not" in right and right == wrong.replace("wrong", "right")
    removal = ('<config xmlns="{}" xmlns:nc="{}"><snmp-agent xmlns="urn:noria:yang:noria-agent">'
               '<community nc:operation="remove"><name>wrong</name></community></snmp-agent>'
               "</config>").format(BASE, BASE)
    with users.connect("eve") as eve, pytest.raises(RPCError, match="may not delete"):
        eve.edit_config(removal, target="running")


def test_a_writer_discards_only_what_the_writer_may_change(users):
    users.do("root", "set virtual-server web scheduler rr")
    assert "may not discard" in users.refused("olga", "discard")
    assert "scheduler rr" in users.do("root", "commit", "config")
    users.do("root", WEIGHT)
    users.do("olga", "discard")
    assert users.do("root", "compare").count("weight") == 0


def test_root_can_review_a_change_of_a_community_and_is_told_what_is_missing(users):
    users.do("root", "set snmp-agent community writer source 192.0.2.0/24")
    assert "192.0.2.0" not in users.do("root", "compare")
    assert "community writer source 192.0.2.0/24" in users.do("root", "compare --show-secrets")
    assert "There is no listen 'nope'" in users.refused("root", "delete snmp-agent listen nope")
