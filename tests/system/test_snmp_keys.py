"""SNMPv3's longer ciphers, and keys that were made for another node."""


from pysnmp import hlapi

from cli import noria
from kit.commands import do, refused
from kit.snmp import AGENT_VERSION, NORIA, patiently, run, wait_for_snmp
from kit.snmp_manager import Manager
from kit.snmp_traps import SELF_TEST, fixture_receivers, self_test  # noqa: F401 (a fixture)
from kit.snmp_users import AUTH, PRIVACY, agent, fixture_daemon, reads  # noqa: F401 (a fixture)
from netconf import wait_for

CIPHERS = {"AES-192": hlapi.usmAesBlumenthalCfb192Protocol,
           "AES-256": hlapi.usmAesBlumenthalCfb256Protocol,
           "AES-192-C": hlapi.usmAesCfb192Protocol, "AES-256-C": hlapi.usmAesCfb256Protocol}
HASHES = {"SHA": hlapi.usmHMACSHAAuthProtocol, "SHA-256": hlapi.usmHMAC192SHA256AuthProtocol}


def set_keys(daemon, user, hash_name="SHA-256", cipher="AES"):
    do(daemon, f"set snmp-agent {user} auth protocol {hash_name} password", AUTH)
    do(daemon, f"set snmp-agent {user} privacy protocol {cipher} password", PRIVACY)


def polls(daemon, name, hash_name, cipher):
    return run("snmpget", "-v3", "-u", name, "-l", "authPriv", "-a", hash_name, "-A", AUTH, "-x",
               cipher, "-X", PRIVACY, *patiently(3), f"127.0.0.1:{daemon.snmp_port}",
               AGENT_VERSION).returncode == 0


def test_both_clients_poll_with_each_cipher(daemon):
    """Only a hash that is shorter than the key tells the two key extensions apart."""
    users = {f"{hash_name}.{cipher}": (hash_name, cipher)
             for hash_name, cipher in [("SHA-256", "AES-256"), *(("SHA", one) for one in CIPHERS)]}
    for name, protocols in users.items():
        set_keys(daemon, f"user {name}", *protocols)
    do(daemon, "commit")
    for name, (hash_name, cipher) in users.items():
        assert polls(daemon, name, hash_name, cipher), name
        assert Manager(daemon.snmp_port, hlapi.UsmUserData(
            name, AUTH, PRIVACY, HASHES[hash_name], CIPHERS[cipher])).walk(f"{NORIA}.1"), name
    for cipher, refusal in (("aes256-cisco", "another privacy protocol"), ("aes192", "fits")):
        do(daemon, f"set snmp-agent user SHA.AES-256 privacy protocol {cipher}")
        assert refusal in refused(daemon, "commit")


def test_the_command_takes_aes_for_aes128(daemon):
    for words in ("privacy protocol aes", "priv AES"):
        do(daemon, f"set snmp-agent user ann {words}")
        assert "protocol aes128" in do(daemon, "compare"), words
        do(daemon, "discard")
    for cipher in ("AES-256", "AES"):
        set_keys(daemon, "user ann", cipher=cipher)
        do(daemon, "commit")
    assert reads(daemon)


def test_traps_and_informs_use_a_longer_cipher(daemon, receivers):
    with daemon.session() as session:
        own = session.get("snmp-agent/engine-id")[0].replace(":", "")
        receiver = receivers(
            f'createUser -e 0x{own} ann SHA "{AUTH}" AES-256 "{PRIVACY}"\nauthUser log ann priv\n'
            f'createUser nms SHA "{AUTH}" AES-192 "{PRIVACY}"\nauthUser log nms priv\n'
            "exactEngineID 0x8000000001020304\n").start()
        set_keys(daemon, "user ann", "SHA", "AES-256")
        do(daemon, f"set snmp-agent target trap address 127.0.0.1 port {receiver.port} user ann")
        do(daemon, f"set snmp-agent target inform address 127.0.0.1 port {receiver.port} type "
           "inform remote-user name nms engine-id 80:00:00:00:01:02:03:04")
        set_keys(daemon, "target inform remote-user", "SHA", "AES-192")
        do(daemon, "commit")
        self_test(session, "twice")
        receiver.wait(SELF_TEST, 2)


def commit(daemon):
    return " ".join(do(daemon, "commit").split())


def test_a_rebuilt_node_names_the_passwords_that_it_needs(daemon, daemon_factory, tmp_path):
    set_keys(daemon, "user ann")
    do(daemon, "commit")
    saved = tmp_path / "saved"
    saved.write_text(do(daemon, "config --show-secrets snmp-agent user"))
    rebuilt = daemon_factory(null="all")
    wait_for_snmp(rebuilt)
    do(rebuilt, f"load {saved}")
    assert "Set its 'auth password' and 'privacy password' again" in commit(rebuilt)
    assert "ann cannot log in" in noria(rebuilt, "status").out
    do(rebuilt, "set snmp-agent user ann auth password", AUTH)
    assert "Set its 'privacy password' again" in commit(rebuilt)
    do(rebuilt, "set snmp-agent user ann privacy password", PRIVACY)
    assert "cannot log in" not in commit(rebuilt)
    assert reads(rebuilt)


KEY = ":".join(["ab"] * 32)


def bob(engine=""):
    return (f"<user><name>bob</name><auth><protocol>sha256</protocol><key>{KEY}</key>{engine}"
            "</auth><security-level>auth-no-priv</security-level></user>")


def test_keys_of_another_node_stop_no_commit_and_no_start(daemon, daemon_factory):
    foreign = bob("<engine-id>80:00:00:00:01:02</engine-id>")
    with daemon.session() as session:
        session.edit(agent(foreign), target="running")
        wait_for(lambda: "bob cannot log in" in noria(daemon, "status").out, "the warning")
        do(daemon, "delete snmp-agent user bob")
        do(daemon, "commit")
        session.edit(agent(bob()))
    assert "work only on the node that has made them" in do(daemon, "commit")
    started = daemon_factory(start=False, null="all")
    started.config.write_text(
        started.default_configuration().replace("</snmp-agent>", f"{foreign}</snmp-agent>"))
    started.start()
    wait_for(lambda: "bob cannot log in" in noria(started, "status").out, "the warning")
