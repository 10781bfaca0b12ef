"""Slips in lines of configuration: the command does what was meant, or shows the right line."""

import re

import pytest

from cli import noria

CONFIGURATION = """\
set virtual-server web address 192.0.2.80:80 real-server 198.51.100.11:80
set virtual-server shop address 192.0.2.81:80 real-server 198.51.100.11:80
set vrrp shop enabled false interface lo vrid 1 virtual-address 192.0.2.1/24
commit
"""
CHECK = "virtual-server web health check"


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    daemon = daemon_factory(null="all")
    do(daemon, "configure", CONFIGURATION)
    return daemon


def do(daemon, line, text=None):
    done = noria(daemon, *line.split(), text=text)
    assert done.status == 0 and "warning" not in done.err, done.err
    return done.out


def test_cli_takes_the_type_from_the_name_only_for_a_check_without_one(daemon):
    for line in ("tcp port 8080", "HTTP_GET", "udp ping", "udp timeout 3s"):
        do(daemon, f"set {CHECK} {line}")
    do(daemon, "load -", f"{CHECK} udp retry 2\n{CHECK} ping retry 3\n")
    do(daemon, "commit")
    shown = do(daemon, "config virtual-server web health").replace(f"{CHECK} ", "")
    assert sorted(shown.splitlines()) == [
        "HTTP_GET http", "ping ping", "ping retry 3", "tcp connect-port 8080", "tcp tcp",
        "udp ping", "udp timeout 3s retry 2"]
    whole = do(daemon, "config")
    for line, text in (("load -", whole),
                       ("load --replace -", whole.replace(f"{CHECK} tcp tcp\n", ""))):
        do(daemon, line, text)
        assert not do(daemon, "compare")


def test_cli_says_that_a_name_is_missing(daemon):
    refused = noria(daemon, *"set director sync-daemon master interface lo".split())
    assert refused.status == 1
    do(daemon, "set " + refused.err.split("Write: ")[1])
    do(daemon, "discard")
    taken = noria(daemon, *"set virtual-server address 192.0.2.9:80".split())
    assert taken.status == 0 and "'virtual-server NAME address 192.0.2.9:80'" in taken.err
    do(daemon, "commit")
    do(daemon, "load --replace -", do(daemon, "config"))
    assert not do(daemon, "compare")


def test_cli_prints_an_entry_that_is_named_without_its_list(daemon):
    for short, whole in (("web", "virtual-server web"), ("web port", "virtual-server web port"),
                         ("192.0.2.81:80", "virtual-server shop"),
                         ("192.0.2.1", "vrrp instance shop")):
        assert do(daemon, f"config {short}") == do(daemon, f"config {whole}")
    for line, said in (("config shop", "'virtual-server shop' or 'vrrp instance shop'"),
                       ("conf t", "'noria configure'"), ("config nothing", "there can be")):
        refused = noria(daemon, *line.split())
        assert refused.status and said in refused.err and "is named" not in refused.err
    assert "'noria config'" in noria(daemon, "show", "running-config").err


def test_cli_completes_the_names_that_the_agent_knows(daemon):
    def offered(line):
        return [each.split("\t")[0] for each in noria(daemon, "complete", *line.split(), "").lines]

    do(daemon, f"set {CHECK} tcp")
    do(daemon, "set vrrp instance shop track-virtual-server web")
    do(daemon, "set vrrp script alive command /bin/true")
    assert "rpc-error" not in offered("set") + offered("show")  # libyang 3 adds that container
    types = offered(f"set {CHECK}")
    assert types.count("tcp") == types.count("https") == 1
    for line, words in (("set director", ["main"]), ("drain --host", ["198.51.100.11"]),
                        ("set vrrp instance shop track-virtual-server", ["shop", "web"]),
                        ("set vrrp instance shop track-script", ["alive"]),
                        ("set virtual-server 192.0.2.80:80 real-server", ["198.51.100.11"])):
        assert sorted(offered(line)) == words, line


def test_cli_shows_an_entry_that_is_named_without_its_list(daemon):
    for word in ("web", "192.0.2.80:80"):
        shown = do(daemon, f"show {word}")
        assert "name web" in shown and "shop" not in shown
    assert "is named" not in noria(daemon, "show", "version").err


def test_cli_warns_of_a_port_that_became_part_of_an_ipv6_address(daemon):
    do(daemon, "set virtual-server web real-server 2001:db8::80")
    do(daemon, "set virtual-server web real-server 2001:db8::9:81")
    taken = noria(daemon, *"set virtual-server web real-server 2001:db8:1::9:80".split())
    assert taken.status == 0 and "'[2001:db8:1::9]:80'" in taken.err


def test_cli_names_the_setting_for_ports_and_addresses_of_source_nat(daemon):
    for slip, setting in [("port 80,443", "extra-port"), ("port 80-90", "extra-port"),
                          ("source-nat 192.0.2.9", "source-nat-address"),
                          ("source-nat-address 192.0.2.9-192.0.2.11", "source-nat-last-address")]:
        said = " ".join(noria(daemon, *f"set virtual-server web {slip}".split()).err.split())
        advice = re.search(rf"'([^']*{setting} [^']*)'\.$", said)[1]
        do(daemon, f"set virtual-server web {advice.replace('ADDRESS', '192.0.2.11')}")
