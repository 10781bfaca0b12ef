"""noria-import drbd: volumes as drbdadm understands the same files."""

import os
import platform
import re
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from kit.importer import check, left, run

pytestmark = pytest.mark.engine("DRBD")

SPACE = "{urn:noria:yang:noria-volume}"

# Written as its users write it. The import has to find in it what `drbdadm dump-xml` finds.
FILES = {
    "one volume": """
global { usage-count no; }
common { net { protocol C; cram-hmac-alg sha256; shared-secret "a # {secret};"; } }
resource r0 {
    device /dev/drbd0;  # a comment; with { marks
    disk "/dev/vg0/data";
    meta-disk internal;
    on alpha { address 10.0.0.1:7788; }
    on bravo { address 10.0.0.2:7788; }
}
""",
    "a disk for each node": """
resource data {
    protocol B;
    on alpha {
        device minor 4; disk /dev/sda7; meta-disk internal;
        address ipv4 10.0.0.1:7790;
    }
    on bravo {
        device minor 4; disk /dev/sdb1; meta-disk /dev/sdc1 [2];
        address ipv4 10.0.0.2 : 7790;
    }
}
""",
    "several volumes": """
common { disk { on-io-error detach; resync-rate 10M; } net { timeout 50; } }
resource web {
    net { timeout 40; no-tcp-cork; after-sb-0pri discard-zero-changes; allow-two-primaries; }
    disk { c-max-rate 2G; c-fill-target 1M; }
    options { on-no-data-accessible suspend-io; }
    volume 0 { device /dev/drbd10 minor 10; disk /dev/vg0/web; meta-disk /dev/vg0/meta; }
    volume 7 { device minor 11; disk /dev/vg0/log; flexible-meta-disk internal; }
    on alpha { address ipv6 [fd00::1]:7789; node-id 0; }
    on bravo { address ipv6 [fd00::2]:7789; node-id 1; volume 7 { disk /dev/vg1/log; } }
}
""",
    "three nodes": """
resource mesh {
    device minor 30; disk /dev/vg0/mesh; meta-disk internal;
    options { quorum majority; on-no-quorum io-error; }
    on alpha { address 10.0.0.1:7000; node-id 0; }
    on bravo { address 10.0.0.2:7000; node-id 1; }
    on charlie { disk none; address 10.0.0.3:7000; node-id 2; }
    connection-mesh { hosts alpha bravo charlie; }
}
""",
    "names and disks in quotes": """
resource "r0" {
    device "/dev/drbd0"; disk "/dev/disk/by-path/pci-0000:00:1f.2-ata-1"; meta-disk "/dev/a+b" [1];
    on "alpha" { address 10.0.0.1:7788; } on "bravo" { address 10.0.0.2:7788; }
}
""",
    "skipped": """
skip resource gone { on alpha { what is here counts not; } }
resource r1 {
    device minor 1; disk /dev/sda1; meta-disk internal;
    on alpha { address 10.0.0.1:7001; } on bravo { address 10.0.0.2:7001; }
}
""",
}

UNITS = {"K": 1 << 10, "M": 1 << 20, "G": 1 << 30, "s": 512}
SCALES = {"resync-rate": 1 << 10, "c-max-rate": 1 << 10, "c-fill-target": 512}


def value_of(name, value):
    """A value of drbdadm's as the modules have it."""
    if name in SCALES:
        return str(int(value[:-1]) * UNITS[value[-1]] // SCALES[name])
    return {"yes": "true", "no": "false"}.get(value, value)


def options_of(node):
    return {option.get("name"): value_of(option.get("name"), option.get("value"))
            for section in node.findall("section") for option in section.findall("option")}


def of_drbdadm(file):
    """{resource: (options, {(node, address, port, node-id)}, {(node, volume): disk...})}"""
    done = subprocess.run(["drbdadm", "-c", file, "dump-xml"], capture_output=True, text=True,
                          timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    config = ElementTree.fromstring(done.stdout)
    common = config.find("common")
    found = {}
    for resource in config.findall("resource"):
        nodes, disks = set(), {}
        for host in resource.findall("host"):
            address = host.find("address")
            nodes.add((host.get("name"), address.text, address.get("port")))
            for volume in host.findall("volume"):
                disk, meta = volume.find("disk"), volume.find("meta-disk")
                if disk is not None and disk.text == "none":
                    disk = meta = None
                disks[host.get("name"), volume.get("vnr")] = (
                    volume.find("device").get("minor"),
                    None if disk is None else disk.text,
                    None if meta is None else meta.text,
                    None if meta is None else meta.get("index"))
        options = {**(options_of(common) if common is not None else {}), **options_of(resource)}
        found[resource.get("name")] = (options, nodes, disks)
    return found


def text(node, name, default=None):
    return node.findtext(SPACE + name, default)


def of_import(output):
    """The same of what was imported."""
    found = {}
    for resource in ElementTree.fromstring(output).findall(f"{SPACE}resource"):
        options = {option.tag.removeprefix(SPACE): option.text for option in resource.findall("*/*")
                   if any(option in resource.find(f"{SPACE}{kind}-options")
                          for kind in ("net", "disk", "resync", "resource")
                          if resource.find(f"{SPACE}{kind}-options") is not None)}
        nodes = {(text(node, "name"), text(node, "address"), text(node, "port"))
                 for node in resource.findall(f"{SPACE}node")}
        disks = {}
        for volume in resource.findall(f"{SPACE}volume"):
            own = {text(node, "name"): node for node in volume.findall(f"{SPACE}on-node")}
            for name, _, _ in nodes:
                at = own.get(name, volume)
                disk = text(at, "disk")
                disks[name, text(volume, "number")] = (
                    text(volume, "minor"), disk,
                    text(at, "meta-disk", "internal") if disk else None,
                    text(at, "meta-disk-index"))
        found[text(resource, "name")] = (options, nodes, disks)
    return found


@pytest.mark.parametrize("name", FILES)
def test_volumes_are_those_that_drbdadm_finds(name, tmp_path):
    file = tmp_path / "drbd.conf"
    file.write_text(FILES[name])
    done = run("drbd", file)
    assert (done.returncode, done.stderr) == (0, "")
    assert of_import(done.stdout) == of_drbdadm(file)
    checked = check(done.stdout, tmp_path)
    assert checked.returncode == 0, checked.stderr


NODES = """
on alpha { address 10.0.0.1:7788; }
on bravo { address 10.0.0.2:7788; }
"""
VOLUME = """device /dev/drbd0;
disk /dev/sda1;
meta-disk internal;
"""


def resource(text, nodes=NODES, volume=VOLUME):
    """The text begins in line 5."""
    return f"resource r0 {{\n{volume}{text}{nodes}}}\n"


# What drbdadm refuses: what is listed, and what is written all the same; "!" in front: what is not.
WRONG = {
    "a ; is missing": (resource("net { timeout 50 }"), ["5 timeout"], "<timeout>50<"),
    "a ; is missing at the end of a line": (
        resource("net {\ntimeout 50\nping-int 7;\n}"), ["6 timeout"], "<ping-int>7<"),
    "a ; is missing in front of a section": (
        resource("protocol C\nnet { timeout 50; }"), ["5 protocol"], "<timeout>50<"),
    "a { is missing": (resource("net\ntimeout 50;\n}"), ["5 net"], "<timeout>50<"),
    "a } is missing": (
        resource("", NODES.replace(":7788; }", ":7788;", 1)), ["6 on"], "<name>bravo<"),
    "a } too many": (resource("") + "}", ["9 a"], "<name>bravo<"),
    "a quotation mark is missing": (
        resource('net { cram-hmac-alg "sha1; }'), ["5 a"], "<cram-hmac-alg>sha1<"),
    "no-break spaces of a web page": (
        resource("net\u00a0{ timeout\u00a050; }"), ["5 a"], "<timeout>50<"),
    "an unknown option": (resource("net { time-out 50; }"), ["5 time-out"], "!time-out"),
    "an unknown section": (resource("network { timeout 50; }"), ["5 network"], "!<timeout>"),
    "a wrong value": (resource("net { after-sb-0pri dicard; }"), ["5 after-sb-0pri"], "!dicard"),
    "a number that is none": (resource("net { timeout 5x; }"), ["5 timeout"], "!<timeout>"),
    "a number that is too large": (resource("net { timeout 5000; }"), ["5 timeout"], "!<timeout>"),
    "a secret without quotes": (
        resource("net { cram-hmac-alg sha1; shared-secret a!b; }"), ["5 shared-secret"], "!a!b"),
    "a text that is too long": (
        resource(f'net {{ cram-hmac-alg "{"x" * 256}"; }}'), ["5 a"], "!xxx"),
    "no address": (resource("", "on alpha { }\non bravo { address 10.0.0.2:7788; }\n"),
                   ["5 resource"], "!<resource>"),
    "a name for an address": (resource("", NODES.replace("10.0.0.2", "bravo")), ["7 resource"],
                              "!<resource>"),
    "a secret that is too long": (
        resource(f"net {{ cram-hmac-alg sha1; shared-secret {'x' * 64}; }}"), ["5 shared-secret"],
        "!xxx"),
    "a disk that needs quotes": (resource("", volume=VOLUME.replace("sda1", "a:1")),
                                 ["3 resource"], "!<resource>"),
    "a device with another minor": (resource("", volume=VOLUME.replace("0;", "0 minor 4;")),
                                    ["2 resource"], "!<resource>"),
    "two sections common": ("common { protocol A; }\ncommon { protocol C; }\n" + resource(""),
                            ["2 common"], "<protocol>A<"),
    "the same name twice": (resource("") + resource("").replace("7788", "7789"), ["9 resource"],
                            "<name>r0<"),
    "an include that is not there": ('include "gone.res";\n' + resource(""), ["1 include"],
                                     "<name>r0<"),
}


@pytest.mark.parametrize("name", WRONG)
def test_volumes_of_a_file_that_drbdadm_refuses(name, tmp_path):
    text, listed, written = WRONG[name]
    file = tmp_path / "drbd.conf"
    file.write_text(text)
    refused = subprocess.run(["drbdadm", "-c", file, "dump"], capture_output=True, text=True,
                             errors="replace", timeout=60, check=False)
    assert refused.returncode != 0, refused.stdout
    done = run("drbd", file)
    assert left(done) == listed, done.stderr
    assert (written.removeprefix("!") in done.stdout) != written.startswith("!")
    checked = check(done.stdout, tmp_path)
    assert checked.returncode == 0, checked.stderr


DISK = ("volume 0 {{ device minor 0; disk /dev/sda1; meta-disk internal;\n"
        "disk {{ rs-discard-granularity {}; }} }}")


def linstor(*granularities):
    """A resource as LINSTOR writes it: all is in the nodes, also options of disks."""
    nodes = "".join(f"on n{i} {{ address 10.0.0.{i}:7000; node-id {i}; {DISK.format(value)} }}\n"
                    for i, value in enumerate(granularities, 1))
    return f"resource r0 {{\n{nodes}}}\n"


# What Noria has no place for, or another one.
OTHER = {
    "options of all disks": (linstor(65536, 65536), [],
                             "<rs-discard-granularity>65536<"),
    "options of a connection's volume": (
        "require-drbd-module-version-ge 9.0.16;\n" + resource(
            "connection { host alpha; host bravo; volume 0 { disk { c-max-rate 7M; } } }"), [],
        "<c-max-rate>7168<"),
    "options of one disk": (linstor(65536, 4096), ["3 disk"], "!rs-discard"),
    "stacked": (resource("") + "resource up { stacked-on-top-of r0 { device minor 9; "
                "address 10.0.0.9:7789; } }", ["9 resource"], "!<name>up<"),
    "floating": (resource("", "floating 10.0.0.1:7788 { }\nfloating 10.0.0.2:7788 { }\n"),
                 ["5 floating", "6 floating"], "<name>10.0.0.1<"),
    "handlers": (resource('handlers { split-brain "/bin/true"; }'), ["5 split-brain"],
                 "!/bin/true"),
    "startup": (resource("startup { wfc-timeout 30; degr-wfc-timeout 60; }"), ["5 startup"],
                "!wfc"),
    "a name for the device": (resource("", volume="device drbd_data minor 3;\ndisk /dev/sda1;\n"
                                       "meta-disk internal;\n"), ["2 device"], "<minor>3<"),
    "a syncer of DRBD 8": (resource("syncer { rate 10M; after other; al-extents 257; }"), [],
                           "<resync-after>other/0<"),
    "fencing of DRBD 8": (resource("disk { fencing resource-only; }"), ["5 fencing"], "!fencing"),
    "fencing with its handler": (
        resource('net { fencing resource-and-stonith; }\nhandlers { fence-peer "/bin/true"; }'),
        ["5 fencing", "6 fence-peer"], "!fencing"),
    "an option with two values": (resource("net { timeout 50;\ntimeout 40; }"), ["6 timeout"],
                                  "<timeout>40<"),
    "no fencing": (resource("net { fencing dont-care; }"), [], "<fencing>dont-care<"),
    "a disk with a long name": (resource("", volume=VOLUME.replace("sda1", "x" * 123)),
                                ["2 resource"], "!<resource>"),
    "metadata on a disk that Noria refuses": (
        resource("", volume=VOLUME.replace("internal", '"/dev/a b"')),
        ["2 meta-disk", "2 resource"], "!<resource>"),
    "global settings": ("global { usage-count no; disable-ip-verification; }\n" + resource(""),
                        ["1 disable-ip-verification"], "<name>r0<"),
    "empty sections": (resource("startup { } handlers { }"), [], "<name>r0<"),
    "options of all nodes": (resource("", NODES.replace("; }", "; options { cpu-mask 3; } }")), [],
                             "<cpu-mask>3<"),
    "options of a connection and of its volume": (
        resource("connection { host alpha; host bravo; disk { c-min-rate 1M; }\n"
                 "volume 0 { disk { c-max-rate 7M; } } }"), [], "<c-min-rate>1024<"),
    "options of a volume in the resource and in the nodes": (
        resource("", NODES.replace("; }", "; volume 0 { disk { c-min-rate 1M; } } }"),
                 f"volume 0 {{ {VOLUME} disk {{ al-extents 257; }} }}"), [], "<al-extents>257<"),
    "this node by another name": (
        resource("", NODES.replace("alpha", platform.node().split(".")[0].upper() + ".x")),
        [] if "." in platform.node() else ["6 on"], "<name>r0<"),
    "options of one volume": (
        "resource r0 {\nvolume 0 { device minor 0; disk /dev/sda1; meta-disk internal;\n"
        "disk { al-extents 257; } }\nvolume 1 { device minor 1; disk /dev/sda2; "
        f"meta-disk internal; }}{NODES}}}", ["3 disk"], "!al-extents"),
    "no device": (resource("", volume="\n\n\n"), ["1 resource"], "!<resource>"),
    "no disk for metadata": (resource("", volume="device minor 1;\ndisk /dev/sda1;\n\n"), [],
                             "<disk>/dev/sda1<"),
    "nothing": ("", ["1 nothing"], "!<resource>"),
}


@pytest.mark.parametrize("name", OTHER)
def test_volumes_that_noria_has_otherwise(name, tmp_path):
    text, listed, written = OTHER[name]
    file = tmp_path / "drbd.conf"
    file.write_text(text)
    done = run("drbd", file)
    assert left(done) == listed, done.stderr
    assert (written.removeprefix("!") in done.stdout) != written.startswith("!")
    checked = check(done.stdout, tmp_path)
    assert checked.returncode == 0, checked.stderr


THREE = "".join(f"on {name}.example.org {{ node-id {i}; address 10.0.0.{i}:7788; }}\n"
                for i, name in enumerate(("alpha", "bravo", "charlie"), 1))
TWO = THREE[:THREE.index("on charlie")]


def connections(*pairs):
    return "".join(f"connection {{ host {one}; host {other}; }}\n" for one, other in pairs)


def paths_of_drbdadm(file, node):
    """The addresses between which drbdadm would connect a node."""
    done = subprocess.run(["drbdadm", "-d", "-c", file, "up", "all"], capture_output=True,
                          text=True, env={**os.environ, "__DRBD_NODE__": node}, timeout=60,
                          check=True)
    return set(re.findall(r"ipv4:(\S+) ipv4:(\S+)", done.stdout))


@pytest.mark.parametrize("text, nodes", [
    (connections(("alpha", "BRAVO.example.org")), TWO),
    (connections(("alpha port 7000", "bravo address 10.1.0.2:7001")), TWO),
    ("connection { address 10.0.0.1:7788; address 10.0.0.2:7788; }", TWO),
    ("connection-mesh { hosts alpha Bravo; }"
     + connections(("alpha", "charlie"), ("bravo", "charlie")), THREE),
])
def test_volumes_have_the_connections_that_drbdadm_makes(text, nodes, tmp_path):
    file = tmp_path / "drbd.conf"
    file.write_text(resource(text, nodes))
    done = run("drbd", file)
    assert (done.returncode, done.stderr) == (0, "")
    ends = {name: f"{address}:{port}" for name, address, port in of_import(done.stdout)["r0"][1]}
    for name, own in ends.items():
        assert paths_of_drbdadm(file, name) == {(own, end) for end in ends.values() if end != own}


PROXY = "via proxy on alpha { inside 127.0.0.1:7789; outside 10.0.0.1:7790; }"


@pytest.mark.parametrize("text, nodes, reason", [
    (connections(("alpha", "bravo"), ("bravo", "charlie")), THREE,
     "alpha.example.org and charlie.example.org have no connection"),
    ("connection-mesh { hosts alpha bravo; }", THREE, "have no connection"),
    ("", THREE, "have no connection"),
    (connections(("alpha address 10.1.0.1:7788", "bravo"), ("alpha", "charlie"),
                 ("bravo", "charlie")), THREE, "has the addresses 10.1.0.1 and 10.0.0.1"),
    (f"connection {{ host alpha {PROXY} host bravo; }}", TWO, "does not manage DRBD Proxy"),
    (connections(("alpha.example.com", "bravo")), TWO, "there is no 'on alpha.example.com'"),
])
def test_volumes_with_other_connections_than_a_mesh_are_left_out(text, nodes, reason):
    done = run("drbd", "-", text=resource(text, nodes))
    assert done.returncode == 3 and "<resource>" not in done.stdout
    assert "resource r0 is left out" in done.stderr and reason in done.stderr


@pytest.mark.parametrize("text", [
    resource('net { shared-secret "hush"; }'),
    'common { net { shared-secret hush; } }\n' + resource(""),
    resource('connection { host alpha; host bravo; net { shared-secret hush; } }'),
    resource('net { cram-hmac-alg "sha 1"; shared-secret hush; }'),
    resource("net { shared-secret hush;hush}hush}hush; }"),
    resource('net { shared-secret "hush;\nhush;\nhush"; }'),
    resource("net { shared-secrethush; }"),
    resource("net { shared-secret;\nhush; }"),
    resource('net { cram-hmac-alg sha1; "hush"; }'),
    resource('net { verify-alg "md5; shared-secret hush; csums-alg md5"; }'),
    resource("handlers { fence-peer /bin/fence -p hush;hush}hush; }"),
    'common { proxy { plugin { tls "hush"; } hush; } }\n' + resource(""),
])
def test_secrets_of_volumes_are_not_listed(text):
    done = run("drbd", "-", text=text)
    assert left(done) and "hush" not in done.stderr, done.stderr


def test_a_mistake_behind_a_secret_of_a_volume_is_named():
    text = resource('net { cram-hmac-alg sha1; shared-secret "a";\ntime-out 5; }')
    done = run("drbd", "-", text=text)
    assert left(done) == ["6 time-out"]


def test_volumes_list_a_role_at_the_boot():
    done = run("drbd", "-", text=resource("startup { become-primary-on alpha; }", NODES))
    assert "become-primary-on: no node becomes primary" in done.stderr
