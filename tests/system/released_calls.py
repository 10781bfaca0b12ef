"""Calls of a release and what it answered, for test_released_calls.py.

To record a release, copy this file and schema_nodes.py into its tests/system, build it, and run

    NORIA_BUILD=build/release unshare -n sh -c \\
        'ip link set lo up && /usr/bin/python3 tests/system/released_calls.py FOLDER'
"""

import json
import pathlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ElementTree

from cli import noria
from daemon import AGENT, BUILD, NACM, SOURCE, YANG_DIRS, Daemon
from netconf import BASE, NULL, SERVERS, RpcError, real, server, servers
from schema_nodes import identities, schema_nodes, to_outline

HEALTH = "urn:noria:yang:noria-health"
OPERATIONS = "urn:noria:yang:noria-operations"
VRRP = "urn:noria:yang:noria-vrrp"
ALARMS = "urn:ietf:params:xml:ns:yang:ietf-alarms"
YANG = "urn:ietf:params:xml:ns:yang:1"
NOTIFICATIONS = "urn:ietf:params:xml:ns:netconf:notification:1.0"
MONITORING = "urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring"
METRICS = "urn:noria:yang:noria-metrics"
HISTORY = "urn:noria:yang:noria-history"
GROUP = "urn:noria:yang:noria-device-group"
PREVIEW = "urn:noria:yang:noria-preview"
NORIA = "1.3.6.1.4.1.32473"

FILES = {
    "good.xml": servers(server("web", real("10.0.0.1", 80), "192.0.2.1", 80)),
    "bad.xml": servers(server("web", real("nowhere", 80), "192.0.2.1", 80)),
    "keepalived.conf": """
virtual_server 192.0.2.1 80 {
    lvs_sched wrr
    lvs_method DR
    protocol TCP
    real_server 10.0.0.1 80 { weight 3
        TCP_CHECK { connect_timeout 2 } }
}
@one virtual_server fwmark 7 {
@one     lvs_sched rr
@one     lvs_method NAT
@one     real_server 10.0.0.2 80 { }
@one }
vrrp_instance a { interface eth0
    virtual_router_id 5
    priority 120
    virtual_ipaddress { 192.0.2.1/24 } }
""",
    "unknown.conf": """
global_defs { enable_dbus }
virtual_server 192.0.2.1 80 {
    protocol TCP
    lvs_sched rr
    lvs_method NAT
    real_server 10.0.0.1 80 { } }
""",
    "newer.conf": """
global_defs { keyword_of_a_later_keepalived }
virtual_server fwmark 7 {
    lvs_sched rr
    lvs_method NAT
    real_server 10.0.0.1 80 { } }
""",
    "ldirectord.cf": """
quiescent=yes
virtual=192.0.2.1:80
\treal=10.0.0.1:80 masq 2
\tscheduler=wlc
\tprotocol=tcp
""",
    "table": "-A -t 192.0.2.1:80 -s rr -p 60\n-a -t 192.0.2.1:80 -r 10.0.0.1:80 -m -w 4\n",
}

COMMANDS = [
    ["noriad", "--help"], ["noriad", "-h"], ["noriad", "--version"], ["noriad", "-V"],
    *(["noriad", "--check", *more] for more in (
        ["-c", "good.xml"], ["--config", "good.xml"], ["-c", "bad.xml"], ["-c", "absent.xml"],
        ["-c", "good.xml", "-s", "state", "-r", "run", "-l", "debug"],
        ["-c", "good.xml", "--state-dir", "state", "--run-dir", "run", "--log-level", "error"],
        ["-c", "good.xml", "--from-startup", "--with-null-backend"],
        ["-c", "good.xml", "--with-null-backend=all", "--debug", "all"],
        ["-c", "good.xml", "-d", "agent,commit,datastore,netconf,ssh,access,yang,snmp,ipvs,event,"
                                 "null,steering,health,vrrp,mail"])),
    ["noriad", "--bogus"], ["noriad", "word"], ["noriad", "-l", "loud"],
    ["noriad", "-d", "nothing"],
    ["noria-import", "--help"], ["noria-import", "-V"], ["noria-import"],
    ["noria-import", "--bogus"], ["noria-import", "apache", "table"],
    *(["noria-import", *more] for more in (
        ["keepalived", "keepalived.conf"], ["-i", "one", "keepalived", "keepalived.conf"],
        ["--config-id", "one", "keepalived", "keepalived.conf"], ["keepalived", "unknown.conf"],
        ["keepalived", "newer.conf"], ["keepalived", "absent.conf"],
        ["ldirectord", "ldirectord.cf"], ["ipvsadm", "table"],
        ["--format", "xml", "ipvsadm", "table"], ["--format", "json", "ipvsadm", "table"])),
]

# Arguments of the command noria. They run in this order, on one agent.
NORIA_LINES = [
    "--version", "--bogus", "bogus", "--socket /nonexistent status", "drain",
    "set virtual-server web address 192.0.2.1:80 real-server 10.0.0.1:80", "compare", "validate",
    "commit --comment first", "config", "history", "--json servers", "servers none",
    "drain web 10.0.0.1:80 --reason disk", "resume web 10.0.0.1:80",
    "set virtual-server web scheduler none", "set virtual-server twin address 192.0.2.1:80",
    "commit", "discard",
    "set virtual-server web scheduler rr", "commit --watch", "set commit-policy watch true",
    "commit", "set virtual-server web scheduler lc", "commit --no-watch",
    "set commit-policy watch false refuse-loss true", "commit",
    "delete virtual-server web", "commit", "commit --accept-loss",
    "set snmp-agent user ann auth protocol sha1 password an-example",
    "set snmp-agent user ann privacy protocol aes256 password an-example", "commit",
    "group link add alpha", "group link add alpha=192.0.2.1", "group link remove 0",
    "set virtual-server backed address 192.0.2.2:80 sorry-server 10.0.0.9:80",
    "set virtual-server backed health check-sorry-servers true check fixed on", "commit",
    "drain --host 10.0.0.9", "resume --host 10.0.0.9", "commit --cancel",
    "set snmp-agent user ann privacy protocol aes password an-example", "commit",
    "set virtual-server tagged address 192.0.2.3:80 real-server 10.0.1.1:80 tag blue",
    "set virtual-server tagged real-server 10.0.1.2:80 tag green", "commit --yes",
    "servers --tag blue", "servers --tag red", "override-weight --tag blue 5",
    "drain --tag blue --reason release", "drain --tag green", "drain --tag green --force",
    "drain --tag red", "resume --tag blue --wait", "resume --tag green", "rollback 2 --redo",
    "discard", "log -n 3",
]

# The agent lists the metrics of IPVS only with its real backend. That one gets an empty network.
WITHOUT_NULL = {"configuration": f'<netconf-server xmlns="{AGENT}"/>',
                "prefix": ["unshare", "--net"]}


def edit(content, target="running", more=""):
    return (f"<edit-config><target><{target}/></target>{more}"
            f'<config xmlns:nc="{BASE}">{content}</config></edit-config>')


def on_server(content, address=""):
    """An action on the virtual server web, or on a real server of it."""
    if address:
        content = f"<real-server><address>{address}</address><port>80</port>{content}</real-server>"
    return (f'<action xmlns="{YANG}"><virtual-servers xmlns="{SERVERS}"><virtual-server><name>web'
            f"</name>{content}</virtual-server></virtual-servers></action>")


def order(kind, content=""):
    return f'<{kind} xmlns="{OPERATIONS}">{content}</{kind}>'


def on_instance(content):
    return (f'<action xmlns="{YANG}"><vrrp xmlns="{VRRP}"><instance><name>a</name>{content}'
            "</instance></vrrp></action>")


def get(source, filter_=""):
    return f"<get-config><source><{source}/></source>{filter_}</get-config>"


CHECKS = f"""<health xmlns="{HEALTH}"><enabled>false</enabled><delay-loop>2</delay-loop>
<timeout>1</timeout>
<retry>2</retry><quorum>2</quorum><hysteresis>1</hysteresis><on-failure>inhibit</on-failure>
<check><name>page</name><http><virtual-host>www.example</virtual-host><url><path>/health</path>
<regex>^OK</regex></url></http></check><check><name>port</name><tcp/></check></health>"""

WEB = server("web", "<description>a shop</description><scheduler>wrr</scheduler>"
             "<forwarding-method>dr</forwarding-method><persistence><timeout>60</timeout>"
             f"</persistence>{CHECKS}" + real("10.0.0.1", 80, "<weight>3</weight>") +
             real("10.0.0.2", 80), "192.0.2.1", 80)

MAIL = """<mail xmlns="urn:noria:yang:noria-mail"><enabled>false</enabled>
<from>noria@example.org</from><smtp><server>127.0.0.1</server><tls>none</tls></smtp><recipient><name>ops</name>
<address>ops@example.org</address></recipient></mail>"""

ROUTER = f"""<vrrp xmlns="{VRRP}"><instance><name>a</name><enabled>false</enabled>
<interface>eth0</interface><virtual-router-id>5</virtual-router-id><priority>120</priority>
<virtual-address><address>192.0.2.1</address><prefix-length>24</prefix-length></virtual-address>
</instance></vrrp>"""

DIRECTOR = """<directors xmlns="urn:noria:yang:noria-director"><director><name>main</name><timeouts>
<tcp>600</tcp></timeouts></director></directors>"""

ACCESS = f"""<nacm xmlns="{NACM}"><groups><group><name>ops</name>
<user-name>ann</user-name></group></groups>
<rule-list><name>ops</name><group>ops</group><rule><name>read</name>
<module-name>*</module-name>
<access-operations>read</access-operations><action>permit</action></rule></rule-list></nacm>"""

SNMP = f"""<snmp-agent xmlns="{AGENT}"><contact>ops</contact><location>Rack 7</location><view>
<name>all</name><include>1.3</include></view><user><name>ann</name><auth><protocol>sha1</protocol>
<key>{':'.join(['01'] * 20)}</key></auth>
<security-level>auth-no-priv</security-level><view>all</view></user></snmp-agent>"""

BACKED = server("backed", f"""<health xmlns="{HEALTH}">
<check-sorry-servers>true</check-sorry-servers><check><name>fixed</name><on/></check></health>
<sorry-server><address>10.0.0.8</address><port>80</port><health xmlns="{HEALTH}">
<inherit-checks>false</inherit-checks><check><name>own</name><on/></check></health></sorry-server>
<sorry-server><address>10.0.0.9</address><port>80</port></sorry-server>
{real("10.0.0.7", 80)}""", "192.0.2.2", 80)

TAGGED = server("tagged", f"""<health xmlns="{HEALTH}"><min-servers>1</min-servers></health>
<sorry-server><address>10.0.1.9</address><port>80</port><tag>blue</tag></sorry-server>
{real("10.0.1.1", 80, "<tag>blue</tag>")}{real("10.0.1.2", 80, "<tag>green</tag>")}""",
                "192.0.2.3", 80)

REQUESTS = [
    *(edit(part) for part in (servers(WEB), MAIL, ROUTER, DIRECTOR, ACCESS, SNMP)),
    get("running"), get("startup"), get("candidate"), "<get/>",
    get("running", f'<filter type="subtree"><virtual-servers xmlns="{SERVERS}"/></filter>'),
    get("running", f'<filter type="xpath" xmlns:s="{SERVERS}" '
                   'select="//s:real-server[s:weight=3]"/>'),
    f'<get><filter><agent xmlns="{AGENT}"/></filter></get>',
    get("running", '<with-defaults xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-with-defaults">'
                   "report-all</with-defaults>"),
    edit(servers(server("web", operation="create")), "candidate"),
    edit(servers(server("none", operation="delete"))),
    edit(servers(server("none", operation="remove"))),
    edit(servers(server("web", "<color>red</color>"))),
    edit(servers(server("web", "<scheduler>none</scheduler>"))),
    edit(servers(server("new"))),
    edit(servers(server("new", "", "192.0.2.1", 80))),
    edit(servers(server("web", "<local-real-server>true</local-real-server>"))),
    edit(servers(server("new", "<local-real-server>true</local-real-server>", mark=7))),
    edit('<toaster xmlns="http://example.com/toaster"/>'),
    edit(servers(server("more", "", "192.0.2.9", 80)), "candidate",
         "<default-operation>merge</default-operation><test-option>test-then-set</test-option>"
         "<error-option>rollback-on-error</error-option>"),
    "<validate><source><candidate/></source></validate>", "<discard-changes/>",
    edit(servers(server("more", "", "192.0.2.9", 80)), "candidate"), "<commit/>",
    edit(servers(server("more", "<scheduler>lc</scheduler>")), "candidate"),
    f'<commit><watch xmlns="{HISTORY}">true</watch></commit>',
    edit(servers(server("more", operation="delete")), "candidate"),
    f'<preview-commit xmlns="{PREVIEW}"><quick>true</quick></preview-commit>',
    "<commit><confirmed/><confirm-timeout>600</confirm-timeout><persist>a</persist></commit>",
    "<cancel-commit><persist-id>b</persist-id></cancel-commit>",
    "<cancel-commit><persist-id>a</persist-id></cancel-commit>",
    "<cancel-commit/>",
    "<copy-config><target><startup/></target><source><running/></source></copy-config>",
    "<copy-config><target><candidate/></target><source><startup/></source></copy-config>",
    "<delete-config><target><running/></target></delete-config>",
    "<discard-changes/>",
    *(f"<{word}><target><{target}/></target></{word}>"
      for target in ("running", "candidate", "startup")
      for word in ("lock", "lock", "unlock", "unlock")),
    "<kill-session><session-id>4000000</session-id></kill-session>",
    f'<get-schema xmlns="{MONITORING}"><identifier>noria-agent</identifier></get-schema>',
    f'<get-schema xmlns="{MONITORING}"><identifier>none</identifier></get-schema>',
    f'<create-subscription xmlns="{NOTIFICATIONS}"><stream>none</stream></create-subscription>',
    on_server(order("drain", "<reason>new disk</reason><timeout>0</timeout>"), "10.0.0.1"),
    on_server(order("force-down", "<duration>600</duration>"), "10.0.0.2"),
    on_server(order("override-weight", "<weight>9</weight>"), "10.0.0.2"),
    on_server(order("override-weight"), "10.0.0.2"),
    on_server(order("force-up"), "10.0.0.9"),
    on_server(order("resume"), "10.0.0.1"),
    on_server(order("force-down")), on_server(order("resume")),
    on_instance("<override-priority><priority>90</priority></override-priority>"),
    on_instance("<fail-over><hold-time>60</hold-time></fail-over>"), on_instance("<resume/>"),
    on_instance("<resume><wait>10</wait></resume>"),
    f'<emit-self-test xmlns="{AGENT}"><message>hello</message></emit-self-test>',
    f'<localize-snmp-password xmlns="{AGENT}"><protocol>sha1</protocol>'
    "<password>long enough</password><engine-id>80:00:00:00:01</engine-id>"
    "</localize-snmp-password>",
    *(f'<localize-snmp-password xmlns="{AGENT}"><protocol>sha1</protocol><privacy-protocol>{cipher}'
      "</privacy-protocol><password>long enough</password><engine-id>80:00:00:00:01</engine-id>"
      "</localize-snmp-password>"
      for cipher in ("aes128", "aes192", "aes256", "aes192-cisco", "aes256-cisco")),
    edit(f'<snmp-agent xmlns="{AGENT}"><user><name>ann</name><auth><key>{":".join(["02"] * 20)}'
         "</key><engine-id>80:00:00:00:01</engine-id></auth></user></snmp-agent>"),
    edit(f'<commit-policy xmlns="{HISTORY}"><refuse-loss>true</refuse-loss></commit-policy>'),
    edit(servers(server("more", operation="delete"))),
    edit(servers(server("more", operation="delete")), "candidate"), "<commit/>",
    f'<commit><accept-loss xmlns="{HISTORY}">true</accept-loss></commit>',
    f'<add-link xmlns="{GROUP}"><member><name>alpha</name><address>192.0.2.1</address></member>'
    "</add-link>",
    f'<remove-link xmlns="{GROUP}"><number>0</number></remove-link>',
    edit(servers(BACKED)), order("drain-host", "<address>10.0.0.9</address>"),
    f'<get><filter type="xpath" xmlns:s="{SERVERS}" xmlns:o="{OPERATIONS}" '
    'select="//s:sorry-server/o:order/o:kind"/></get>',
    order("resume-host", "<address>10.0.0.9</address>"),
    edit(servers(TAGGED)), order("override-weight-tag", "<tag>blue</tag><weight>5</weight>"),
    order("drain-tag", "<tag>blue</tag><reason>release</reason>"),
    *(order("drain-tag", f"<tag>green</tag>{guard}")
      for guard in ("", "<keep-serving>true</keep-serving>", "<force>true</force>")),
    order("drain-tag", "<tag>red</tag>"),
    *(order("resume-tag", f"<tag>blue</tag><reason>{why}</reason>") for why in ("old", "release")),
    order("resume-tag", "<tag>green</tag>"),
    f'<perform xmlns="{NULL}"><say>hello</say></perform>',
    "<reboot/>", "<get-config/>",
    "<delete-config><target><startup/></target></delete-config>",
]


def leaves(text, values):
    """Path of each element of a reply, with its value if that is the same each time."""
    def take(element, path):
        path += "/" + element.tag.partition("}")[2]
        value = re.sub(r"^\w+:(?=[a-z][\w-]*$)", "", (element.text or "").strip())  # any prefix
        if path.endswith("/listen/port"):
            value = ""  # a free one
        if path in ("/effect/text", "/warning"):
            value = ""  # may be reworded
        found.add(f"{path} = {value}" if values and value and not len(element) else path)
        for child in element:
            take(child, path)
    found = set()
    for element in ElementTree.fromstring(text):
        take(element, "")
    return sorted(found)


def answer(session, request):
    """What a client can rely on: the kind of an error, or what the data hold."""
    try:
        reply = session.rpc(request)
    except RpcError as error:
        # RFC 7950, 15.6 wants the path of the choice's parent; the first release named the choice.
        path = "" if error.app_tag == "missing-choice" else error.path
        return [name for name in (error.tag, error.app_tag, path) if name]
    if "get-schema" in request:
        return ["/data"]
    return leaves(reply, not request.startswith(("<get>", "<get/>")))


def run(command, folder):
    """Exit status, and what was written that others may read: options, configuration."""
    done = subprocess.run([BUILD / command[0], "--yang-dirs", YANG_DIRS, *command[1:]], cwd=folder,
                          capture_output=True, text=True, timeout=120, check=False)
    output = done.stdout
    if output.startswith("<"):
        told = leaves(f"<x>{output}</x>", True)
    elif output.startswith("{"):
        output = re.sub(r'(": ")[a-z-]+:', r"\1", output)  # it may be left out
        told = sorted(set(re.findall(r'"[^"\n]+": "?[^"\n{\[]*', output)))
    else:
        output = re.sub(r"'\w+ -[^']*'", "", output)  # calls of other programs
        told = sorted(set(re.findall(r"(?<![\w-])--?[a-z][a-z-]*", output)))
    return {"status": done.returncode, "told": told, "complained": bool(done.stderr)}


def offered(text):
    """The commands and options that a help text of noria lists, without those in its prose."""
    found = set(re.findall(r"^  ((?:noria \w+ )?[a-z][a-z-]*)", text, re.M)
                if text.startswith(("Usage: noria [", "Usage: noria group")) else [])
    for entry in re.findall(r"^(?:Usage: | +(?=-|noria ))(.*?)(?:  |$)", text, re.M):
        found.update(re.findall(r"(?<![\w-])--?[A-Za-z][a-z-]*", entry))
    return sorted(found)


def run_noria(daemon, line):
    """Exit status of the command noria, and what it offers if the line asks for help."""
    done = noria(daemon, *line.split())
    return {"status": done.status, "told": offered(done.out) if "--help" in line else []}


def metrics(daemon):
    """Name, kind and unit of each metric, also of those that have no value on this machine."""
    with daemon.session() as session:
        data = session.data("get", f'<filter><metrics xmlns="{METRICS}"/></filter>')
    return sorted(" ".join(metric.findtext(f"{{{METRICS}}}{leaf}", "")
                           for leaf in ("name", "kind", "unit")).strip()
                  for metric in ElementTree.fromstring(data).findall(f"{{{METRICS}}}metric"))


def objects(mib):
    """Number, name and syntax of what a MIB defines."""
    text = re.sub(r'"[^"]*"|--[^\n]*|\bIMPORTS\b[^;]*;', "", mib.read_text())
    defined = {name: (parent, number, body) for name, body, parent, number in re.findall(
        r"^\s*([a-z]\w*)\s+((?:[A-Z][A-Z-]+)\b.*?)::=\s*\{\s*(\w+)\s+(\d+)\s*\}",
        text, re.M | re.S)}

    def line(name):
        number = []
        syntax = re.search(r"SYNTAX\s+(\w+)", defined[name][2])
        above = name
        while above in defined:
            number.insert(0, defined[above][1])
            above = defined[above][0]
        return " ".join([above, *number, name, *(syntax.groups() if syntax else ())])
    return [line(name) for name in defined]


def walk(daemon):
    """Object and type of all that the agent's own MIB shows."""
    done = subprocess.run(["snmpbulkwalk", "-v", "2c", "-c", "public", "-On", "-m", "",
                           f"127.0.0.1:{daemon.snmp_port}", NORIA], capture_output=True, text=True,
                          timeout=120, check=True)
    # The rows of the two tables of metrics depend on the machine: only their columns count.
    output = re.sub(rf"^(\.{NORIA}\.1\.1\.13\.[12]\.1\.\d+)\S+", r"\1", done.stdout, flags=re.M)
    return sorted(set(re.findall(r"^\.([\d.]+) = ([\w-]+)", output, re.M)))


def prepared(folder):
    for name, text in FILES.items():
        (folder / name).write_text(text)
    return folder


def main():
    target = pathlib.Path(sys.argv[1])
    target.mkdir(parents=True, exist_ok=True)

    def store(name, value):
        lines = ",\n".join(json.dumps(entry, ensure_ascii=False) for entry in value)
        (target / name).write_text(f"[{lines}]\n")

    (target / "schema").write_text(to_outline(schema_nodes(SOURCE / "yang")))
    (target / "objects").write_text("\n".join(objects(SOURCE / "mibs" / "NORIA-MIB.txt")) + "\n")
    (target / "identities").write_text("\n".join(identities(SOURCE / "yang")) + "\n")
    with tempfile.TemporaryDirectory() as name:
        folder = prepared(pathlib.Path(name))
        store("commands.json", [[command, run(command, folder)] for command in COMMANDS])
        daemon = Daemon(folder, null="all").start()
        with daemon.session() as session:
            store("requests.json", [[request, answer(session, request)] for request in REQUESTS])
            store("walk.json", walk(daemon))
        daemon.stop()
    with tempfile.TemporaryDirectory() as name:
        daemon = Daemon(name, null="all").start()
        helps = [f"{word} --help" for word in run_noria(daemon, "--help")["told"] if word[0] != "-"]
        store("noria.json", [[line, run_noria(daemon, line)]
                             for line in ("--help", *helps, *NORIA_LINES)])
        daemon.stop()
    with tempfile.TemporaryDirectory() as name:
        daemon = Daemon(name, **WITHOUT_NULL).start()
        (target / "metrics").write_text("\n".join(metrics(daemon)) + "\n")
        daemon.stop()


if __name__ == "__main__":
    main()
