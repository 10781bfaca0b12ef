"""Access rules and secrets in the lists of 'conflicts', 'sync' and 'join'."""

from daemon import AGENT, nacm
from group_sync import SERVERS, SYNC, edit, obey, server
from kit.device_groups import apart
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)

SECRET = "s3cret" * 5
RULES = nacm("<group><name>staff</name><user-name>lab</user-name></group>", f"""
  <rule-list><name>staff</name><group>staff</group>
    <rule><name>one</name><access-operations>read</access-operations><action>deny</action>
      <path xmlns:s="{SERVERS}">/s:virtual-servers/s:virtual-server[s:name='payroll']</path></rule>
    <rule><name>rest</name><action>permit</action></rule></rule-list>""")


def reply_to(member, user, operation):
    return member.node.run("/usr/bin/python3", "-c", f"""
from ncclient import manager, xml_
with manager.connect(host="127.0.0.1", username="{user}", password="apple", hostkey_verify=False,
                     look_for_keys=False, allow_agent=False) as session:
    print(session.dispatch(xml_.to_ele({operation!r})).xml)""")


def changes(number):
    return [f"set virtual-server payroll port {number}", f"set virtual-server shop port {number}",
            f"set metrics openmetrics token {SECRET}{number}"]


def test_group_lists_keep_secrets_and_follow_access_rules(group_factory):
    alpha, bravo = pair = group_factory(2, joined=False)
    hashed = alpha.node.run("openssl", "passwd", "-6", "apple").strip()
    users = "".join(f"<user><name>{name}</name><password>{hashed}</password></user>"
                    for name in ("admin", "lab"))
    for member in pair:
        assert "<ok/>" in edit(member, server("payroll", 1) + server("shop", 2) + RULES +
                               f'<netconf-server xmlns="{AGENT}">{users}</netconf-server>')
        member.commit(*changes(member.number))
    joined = bravo.join(alpha, "--take-group")
    conflicts = apart(pair, changes(3), changes(4))
    sync = f'<sync-from xmlns="{SYNC}"><member>bravo</member><dry-run>true</dry-run></sync-from>'
    for shown in (joined, conflicts, reply_to(alpha, "admin", sync)):
        assert "payroll" in shown and "token" in shown and SECRET not in shown

    shown = reply_to(alpha, "lab", f"""<get xmlns="urn:ietf:params:xml:ns:netconf:base:1.0">
      <filter><group-sync xmlns="{SYNC}"/></filter></get>""")
    assert "shop" in shown and "payroll" not in shown and SECRET not in shown
    shown = reply_to(alpha, "lab", sync)
    assert "There are differences" in shown and "payroll" not in shown


def test_group_commands_tell_a_single_node_how_to_found_a_group(group_factory):
    alpha = group_factory.add().start()
    refusal = alpha.noria("group", "sync", "--from", "bravo", "--yes").err
    assert "noria group join" in obey(alpha, refusal)
