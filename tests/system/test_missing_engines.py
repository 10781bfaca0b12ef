"""An engine that is missing is a finding only while something is configured for it."""

import os
import platform

import pytest

from cli import noria
from cluster import COROSYNC, Cluster, look
from daemon import free_port
from kit.alarms import alarm
from kit.ipvs import DIRECTOR
from kit.metrics import scrape, settings
from netconf import real, server, servers, wait_for
from verdict import wait_until_not_well, wait_until_well
from volume import resource, volumes
from vrrp import instance, vrrp

WITHOUT_MODULES = pytest.mark.skipif(os.path.isdir(f"/lib/modules/{platform.release()}")
                                     or os.path.exists("/proc/net/ip_vs"),
                                     reason="this kernel may have ip_vs and drbd")
WITHOUT_PROGRAMS = ["env", "PATH=/nonexistent"]
# A volume group or a cluster's resource may still be active, so only its engine can delete it.
USES = {
    "ipvs": servers(server("web", real("10.0.0.1", 80), "192.0.2.80", 80)),
    "vrrp": vrrp(instance(interface="lo")),
    "volume": volumes(resource(disk="/dev/nonexistent",
                               nodes=((platform.node(), "127.0.0.1"), ("away", "127.0.0.2")))),
    "compute": '<compute-pool xmlns="urn:noria:yang:noria-compute"><cluster-name>lab</cluster-name>'
               "<configuration-file>FOLDER/slurm.conf</configuration-file><controller>"
               f"<name>{platform.node()}</name><address>127.0.0.1</address></controller>"
               "</compute-pool>",
}


def removal(content):
    """The edit that removes the outer element."""
    return (content.partition(">")[0]
            + ' xmlns:x="urn:ietf:params:xml:ns:netconf:base:1.0" x:operation="remove"/>')


@WITHOUT_MODULES
def test_without_any_engine_all_is_well_until_one_is_needed(daemon_factory):
    daemon, port = daemon_factory(prefix=WITHOUT_PROGRAMS), free_port()
    with daemon.session() as session:
        session.set(settings(port))
        wait_until_well(session)
        assert not alarm(session, "ipvs")
        metrics = scrape(port)
        assert metrics['noria_backend_up{backend="ipvs"}'] == 1
        assert 'noria_director_up{director="main"}' not in metrics
        assert noria(daemon, "status").status == 0
        for use in DIRECTOR, vrrp(instance(interface="lo", more=(
                "<enabled>false</enabled><keep-connections>lo</keep-connections>"))):
            session.set(use)
            assert alarm(session, "ipvs")["is-cleared"] == "false"
            session.set(removal(use))
            assert alarm(session, "ipvs")["is-cleared"] == "true"


@WITHOUT_MODULES
@pytest.mark.parametrize("engine", USES)
def test_the_finding_of_a_missing_engine_goes_with_its_settings(daemon_factory, tmp_path, engine):
    use = USES[engine].replace("FOLDER", str(tmp_path))
    daemon = daemon_factory(prefix=WITHOUT_PROGRAMS, configuration=use)
    with daemon.session() as session:
        wait_until_not_well(session)
        session.set(removal(use))
        wait_until_well(session)


@WITHOUT_MODULES
def test_a_stored_alarm_of_an_unused_engine_clears(daemon_factory):
    """Release 0.3.0 has raised this alarm without any setting."""
    daemon = daemon_factory(configuration=DIRECTOR)
    daemon.stop()
    stored = (daemon.state / "alarms").read_bytes()
    with daemon.start().session() as session:
        session.set(removal(DIRECTOR))
    daemon.stop()
    (daemon.state / "alarms").write_bytes(stored)
    with daemon.start().session() as session:
        assert alarm(session, "ipvs")["is-cleared"] == "true"


def test_corosync_may_come_later_and_without_pacemaker(tmp_path, daemon_factory):
    with Cluster(tmp_path, 1, start=False) as cluster:
        node = cluster.nodes[0]
        (node.folder / "etc" / "corosync.conf").write_text(COROSYNC.format(
            name="locks", two=0, nodes="node {\nname: node-1\nnodeid: 1\nring0_addr: 10.98.0.1\n}"))
        broken = tmp_path / "libcmap.so.4"
        broken.touch()
        agent = daemon_factory(
            prefix=[*node.prefix, *WITHOUT_PROGRAMS, f"LD_LIBRARY_PATH={tmp_path}"])
        node.run("corosync")
        broken.unlink()
        wait_for(lambda: "crm_mon" in (look(agent, "reason") or ""), "corosync to be seen", 30)
        with agent.session() as session:
            wait_until_well(session)
            assert not alarm(session, "backend")
        agent.stop()
