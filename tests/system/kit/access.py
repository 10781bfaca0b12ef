"""Users, groups and rules for the tests of access control."""

import subprocess

HASH = subprocess.run(["openssl", "passwd", "-6", "secret"], check=True, capture_output=True,
                      text=True).stdout.strip()
USERS = "".join(f"<user><name>{name}</name><password>{HASH}</password></user>"
                for name in ("admin", "operator", "reader", "stranger"))
GROUPS = "".join(f"<group><name>{name}</name><user-name>{name}</user-name></group>"
                 for name in ("operator", "reader"))
RULES = """
<rule-list><name>operators</name><group>operator</group>
  <rule><name>items</name><path xmlns:nn="urn:noria:yang:noria-null">/nn:null/nn:item[nn:name='mine']</path>
    <action>permit</action></rule>
  <rule><name>values</name><path xmlns:nn="urn:noria:yang:noria-null">/nn:null/nn:item/nn:value</path>
    <access-operations>update</access-operations><action>permit</action></rule>
  <rule><name>lock</name><rpc-name>lock</rpc-name><action>deny</action></rule>
</rule-list>
<rule-list><name>readers</name><group>reader</group>
  <rule><name>hidden</name><path xmlns:nn="urn:noria:yang:noria-null">/nn:null/nn:item[nn:name='hidden']</path>
    <action>deny</action></rule>
  <rule><name>values</name><path xmlns:nn="urn:noria:yang:noria-null">/nn:null/nn:item/nn:value</path>
    <access-operations>read</access-operations><action>deny</action></rule>
  <rule><name>no-edits</name><module-name>ietf-netconf</module-name><rpc-name>edit-config</rpc-name>
    <action>deny</action></rule>
</rule-list>"""  # noqa: E501 (a path is one line)
