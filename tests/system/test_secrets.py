"""Every secret that can be configured is kept from all who have no rule for it."""

import base64
import contextlib
import os
import pathlib
import re
import signal
import tarfile
import threading
import urllib.error
import urllib.request
import xml.etree.ElementTree as ElementTree

import pytest
from ncclient import manager
from ncclient.operations import RPCError
from ncclient.xml_ import to_ele

from cli import noria
from cluster import CLUSTER
from daemon import AGENT, SOURCE, free_port, nacm
from health import check, health
from kit.snmp import snmp, wait_for_snmp
from kit.ssh import hash_of
from netconf import RpcError, real, server, servers, wait_for
from processes import children
from restconf import settings
from schema_nodes import schema_secrets
from shared_storage import storage
from volume import resource, volumes
from vrrp import instance, vrrp

METRICS = "urn:noria:yang:noria-metrics"
HISTORY = "urn:noria:yang:noria-history"
NOTIFICATIONS = "urn:ietf:params:xml:ns:netconf:notification:1.0"
DATASTORES = "urn:ietf:params:xml:ns:yang:ietf-datastores"
GET_DATA = "urn:ietf:params:xml:ns:yang:ietf-netconf-nmda"
COMPANIONS = ("noria-ssh", "noria-snmp", "noria-http", "noria-checks")

# All words begin with this. Keys cannot: they have octets that nothing else has.
WORD = "hush"
LOGIN = f"{WORD}-login"
HASH = hash_of(LOGIN)
AUTHENTICATION, PRIVACY = ":".join(["a7"] * 32), ":".join(["5e"] * 16)
TOTEM = base64.b64encode(b"\xd3" * 128).decode()
SECRETS = re.compile("|".join([f"{WORD}[\\w-]*", re.escape(HASH), "a7:a7:a7", "a7a7a7", "5e:5e:5e",
                               "5e5e5e", re.escape(TOTEM[:40])]), re.I)


def secret_of(name="secret"):
    """A parameter of the cluster that is a secret."""
    return f"<secret><name>{name}</name><value>{WORD}-{name}</value></secret>"


def login(kind):
    """The type of a check that logs in."""
    more = f"<secret>{WORD}-radius</secret>" if kind == "radius" else ""
    if kind.startswith("http"):
        more = f"<secret-header><name>X-Key</name><value>{WORD}-header</value></secret-header>"
    if kind == "https":
        more += f"<key-password>{WORD}-key</key-password>"
    return f"<{kind}>{more}<username>olga</username><password>{WORD}-{kind}</password></{kind}>"


def cluster():
    """A resource of each kind, with secrets."""
    operation = (f"<operation><name>monitor</name><interval>10</interval>{secret_of('operation')}"
                 "</operation>")
    operation += ("<role-operation><name>monitor</name><interval>10</interval><role>Stopped</role>"
                  f"{secret_of('operation')}</role-operation>")
    type_ = "<provider>pacemaker</provider><type>Dummy</type>"

    def named(name):
        return (f"<name>{name}</name>{secret_of()}"
                f"<rule-set><name>{name}-set</name>{secret_of()}</rule-set>")

    def member(name):
        return f"<member>{named(name)}{type_}{secret_of('member')}{operation}</member>"
    return (f'<cluster xmlns="{CLUSTER}"><totem><key>{TOTEM}</key></totem>'
            f"<template>{named('t')}{type_}{operation}</template>"
            f"<resource>{named('r')}{type_}{operation}</resource>"
            f"<group>{named('g')}{member('gm')}</group>"
            f"<clone>{named('c')}<group-settings>{secret_of()}</group-settings>{member('cm')}"
            f"</clone><bundle>{named('b')}<podman><image>i</image></podman>{member('bm')}</bundle>"
            f"<alert><name>a</name><path>/bin/true</path>{secret_of()}<recipient><name>r</name>"
            f"<value>r</value>{secret_of()}</recipient></alert></cluster>")


def configuration(daemon, http_port, target_port):
    """Every leaf that holds a secret."""
    keys = (f"<auth><protocol>sha256</protocol><key>{AUTHENTICATION}</key></auth>"
            f"<privacy><key>{PRIVACY}</key></privacy>")
    to = f"<address>127.0.0.1</address><port>{target_port}</port>"
    kinds = sorted({found[1] for path in schema_secrets(SOURCE / "yang")
                    if (found := re.search(r"noria-health:check/noria-health:([\w-]+)", path))})
    checks = health("".join(check(kind, login(kind), "<delay-loop>0.5</delay-loop>")
                            for kind in kinds))
    sorry = f"<sorry-server><address>127.0.0.2</address><port>9</port>{checks}</sorry-server>"
    services = "".join(f"<service><name>{kind}</name><unit>{kind}</unit><check><port>9</port>"
                       f"{login(kind)}</check></service>" for kind in kinds)
    users = "".join(f"<user><name>{name}</name><password>{HASH}</password></user>"
                    for name in ("admin", "eve"))
    managers = (f"<community><name>{WORD}-community</name></community><user><name>ann</name>{keys}"
                f"</user><target><name>one</name>{to}<community>{WORD}-target</community></target>"
                f"<target><name>two</name>{to}<remote-user><name>bob</name><engine-id>"
                f"80:00:1f:88:04:61:62</engine-id>{keys}</remote-user><type>inform</type></target>")
    shared = f"<cram-hmac-alg>sha256</cram-hmac-alg><shared-secret>{WORD}-volume</shared-secret>"
    authentication = ("<version>vrrp-v2</version><authentication><type>password</type><password>"
                      f"{WORD}vrrp</password></authentication>")
    return (daemon.default_configuration(users).replace("</snmp-agent>", managers + "</snmp-agent>")
            + f'<metrics xmlns="{METRICS}"><openmetrics><enabled>true</enabled><port>{http_port}'
            f"</port><token>{WORD}-token</token></openmetrics></metrics>"
            + servers(server("web", checks + real("127.0.0.1", 9, checks) + sorry, "192.0.2.1", 80))
            + volumes(resource(net=shared, more=services))
            + vrrp(instance(more=authentication, interface="lo", interval=100))
            + storage("<lock-manager><fencing>agent</fencing><fence-agent>/bin/true</fence-agent>"
                      f"<fence-secret><name>passwd</name><value>{WORD}-fence</value></fence-secret>"
                      "</lock-manager>")
            + settings(f"<token><name>t</name><user>eve</user><hash>{'a7' * 32}</hash></token>")
            + cluster() + nacm())


def paths_of(element, above=""):
    """The paths of all elements, as schema_secrets() has them."""
    for child in element:
        namespace, _, name = child.tag[1:].partition("}")
        path = f"{above}/{namespace.rpartition(':')[2]}:{name}"
        yield path
        yield from paths_of(child, path)


class Watch:
    """What everybody can see of the agent's processes and programs while it works."""

    def __init__(self, daemon):
        self.agent = daemon.process.pid
        self.seen = set()
        self.over = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def run(self):
        while not self.over.wait(0.005):
            for pid in (self.agent, *self.below()):
                for name in ("cmdline", "environ"):
                    with contextlib.suppress(OSError):
                        self.seen.add(pathlib.Path(f"/proc/{pid}/{name}").read_bytes())

    def below(self):
        """The processes that the agent has started, and theirs."""
        found = [self.agent]
        for one in found:
            with contextlib.suppress(OSError):  # the process has ended
                for thread in os.listdir(f"/proc/{one}/task"):
                    with (contextlib.suppress(OSError),
                          open(f"/proc/{one}/task/{thread}/children", "rb", 0) as file):
                        found += map(int, file.read().split())
        return found[1:]

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *exc):
        self.over.set()
        self.thread.join()

    def text(self):
        return b"\n".join(self.seen).replace(b"\0", b" ").decode(errors="replace")


def make_programs(folder):
    """In place of the engines' programs: each notes how it was called. @return Their folder."""
    folder.mkdir()
    for name in ("keepalived", "drbdadm", "drbdsetup", "cibadmin", "crm_attribute", "crm_resource",
                 "crm_simulate", "crm_verify", "corosync", "service", "lvm", "scontrol"):
        program = folder / name
        program.write_text(f'#!/bin/sh\n{{ echo "$0 $*"; /usr/bin/env; }} >>{folder}/called\n')
        program.chmod(0o755)
    return folder


def said(action):
    """An answer or an error. The path of an error is left out: it is what was asked for."""
    try:
        return str(action())
    except RPCError as error:
        return f"{error} {vars(error)}"
    except RpcError as error:
        return f"{error.message}"


def wrong_values(data):
    """For each secret of a configuration, an edit that gives it a value that is wrong."""
    for found in re.finditer(r"<(\w[\w-]*)>([^<]+)</\1>", data):
        if SECRETS.search(found[2]):
            yield data[:found.start(2)] + found[2] + " \u00e9~" * 100 + data[found.end(2):]


def ask_as_stranger(daemon, numbers):
    """All that a user without a rule can read: {what: the answer}."""
    everything = {
        "get": "<get/>", "subscription": f'<create-subscription xmlns="{NOTIFICATIONS}"><startTime>'
        "2020-01-01T00:00:00Z</startTime></create-subscription>"}
    for name in ("running", "candidate", "startup"):
        everything[name] = f"<get-config><source><{name}/></source></get-config>"
    for name in ("running", "candidate", "startup", "intended", "operational"):
        everything[f"get-data {name}"] = (f'<get-data xmlns="{GET_DATA}"><datastore xmlns:ds='
                                          f'"{DATASTORES}">ds:{name}</datastore></get-data>')
    for number in numbers:
        for operation in ("get-revision", "compare-revision"):
            everything[f"{operation} {number}"] = (
                f'<{operation} xmlns="{HISTORY}"><number>{number}</number></{operation}>')
    with manager.connect(host="127.0.0.1", port=daemon.ssh_port, hostkey_verify=False, timeout=120,
                         username="eve", password=LOGIN, allow_agent=False,
                         look_for_keys=False) as eve:
        subscription = everything.pop("subscription")
        answers = {name: said(lambda one=request: eve.dispatch(to_ele(one)).xml)
                   for name, request in everything.items()}
        eve.dispatch(to_ele(subscription))
        told = ""
        while "replayComplete" not in told:
            told += eve.take_notification(timeout=60).notification_xml
        return {**answers, "notifications": told}


def ask_by_http(port):
    """Metrics by the token, the page by a password, and both without."""
    basic = base64.b64encode(f"eve:{LOGIN}".encode()).decode()
    for path, way in (("/metrics", f"Bearer {WORD}-token"), ("/metrics", f"Bearer {WORD}-wrong"),
                      ("/", f"Basic {basic}"), ("/", ""), (f"/{WORD}-path", "")):
        request = urllib.request.Request(f"http://127.0.0.1:{port}{path}",
                                         headers={"Authorization": way})
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                yield answer.read().decode()
        except urllib.error.HTTPError as error:
            yield error.read().decode()


def change_all(daemon):
    """Changes that are accepted, and such that are refused. @return What was said of them."""
    community = (f'<snmp-agent xmlns="{AGENT}"><community nc:operation="{{}}"><name>{WORD}-new'
                 "</name></community></snmp-agent>")
    with daemon.session() as session:
        data = session.data("running")
        answers = [said(lambda one=edit: session.edit(one)) for edit in wrong_values(data)]
        answers += [said(lambda: session.rpc("<commit/>")), said(
            lambda: session.rpc("<discard-changes/>"))]
        for operation in ("create", "create", "delete", "delete"):
            answers.append(said(lambda one=operation: session.set(community.format(one))))
            session.rpc("<discard-changes/>")
        session.rpc(f'<localize-snmp-password xmlns="{AGENT}"><protocol>sha256</protocol><password>'
                    f"{WORD}-password</password></localize-snmp-password>")
        session.edit(community.format("create"))
    return "\n".join(answers)


@pytest.fixture(name="http_port")
def fixture_http_port():
    return free_port()


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory, http_port, tmp_path):
    """It has all secrets, and says all that it can say."""
    daemon = daemon_factory(start=False, null="all")
    daemon.config.write_text(configuration(daemon, http_port, free_port()))
    daemon.prefix = ["env", f"PATH={make_programs(tmp_path / 'programs')}"]
    daemon.more = ["-d", "all"]
    daemon.start()
    wait_for_snmp(daemon)
    return daemon


def test_each_secret_is_configured_here(daemon):
    """So that a new one is looked for, too."""
    with daemon.session() as session:
        data = ElementTree.fromstring(f"<data>{session.data('running')}</data>")
    assert set(schema_secrets(SOURCE / "yang")) <= set(paths_of(data))


def test_secrets_are_shown_to_root_who_asks_for_them(daemon):
    for line in ("config", "config --json", "show", "show --json"):
        shown = noria(daemon, *line.split(), "--show-secrets").out
        assert all(f"{WORD}-{name}" in shown for name in ("token", "community", "header", "fence"))
    assert "--show-secrets" in noria(daemon, "show", "metrics/openmetrics").err


def test_secrets_are_nowhere(daemon, http_port, tmp_path):
    with Watch(daemon) as watch:
        places = {"errors": change_all(daemon)}
        with daemon.session() as session:
            numbers = re.findall(r"<number>(\d+)</number>", session.rpc(
                f'<get><filter><history xmlns="{HISTORY}"/></filter></get>'))
        places.update(ask_as_stranger(daemon, numbers))
        places["http"] = "\n".join(ask_by_http(http_port))
        for community in ("public", f"{WORD}-community", f"{WORD}-wrong"):
            places[f"SNMP {community[:6]}"] = snmp("snmpwalk", daemon.snmp_port, ".1.3.6.1",
                                                   community=community).stdout
        for line in ("status", "config", "config --candidate", "compare", "compare 1", "alarms",
                     "history", "log", "show", "show snmp-agent/community", "show /noria-metrics:*",
                     "servers web", "volumes", "vrrp", "storage", "diagnose web"):
            for form in ("", " --json"):
                done = noria(daemon, *(line + form).split())
                places[f"noria {line}{form}"] = done.out + done.err
        archive = tmp_path / "support.tar.gz"
        assert noria(daemon, "support", str(archive)).status == 0
        daemon.process.send_signal(signal.SIGUSR1)
        wait_for(lambda: len(children(daemon.process.pid, "noria-checks")) == 1, "noria-checks")
        limits = [pathlib.Path(f"/proc/{pid}/limits").read_text()
                  for name in COMPANIONS for pid in children(daemon.process.pid, name)]
    with tarfile.open(archive) as packed:
        for entry in packed:
            places[f"support {entry.name}"] = packed.extractfile(entry).read().decode()
    places["processes"] = watch.text()
    assert "noria-checks" in places["processes"], "the watch has missed the agent's children"
    places["programs"] = (tmp_path / "programs" / "called").read_text()
    daemon.stop()
    places["log"] = daemon.log()
    assert all(re.search(r"Max core file size +0 +0 ", limit) for limit in limits) and limits
    found = {name: sorted({one[0] for one in SECRETS.finditer(text)})
             for name, text in places.items()}
    assert not {name: words for name, words in found.items() if words}


def test_a_secret_of_the_fence_agent_is_no_open_parameter_too(daemon_factory):
    daemon = daemon_factory(null="all")
    begin = "set storage lock-manager "
    lines = [begin + "fencing agent fence-agent /bin/true",
             begin + f"fence-secret passwd value {WORD}",
             begin + "fence-parameter login value root", "commit"]
    assert noria(daemon, "configure", text="\n".join(lines)).status == 0
    assert noria(daemon, *(begin + "fence-parameter passwd value x").split()).status == 0
    done = noria(daemon, "commit")
    assert done.status == 1 and "name of a fence-secret" in done.err and WORD not in done.err
