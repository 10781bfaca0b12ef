"""A real Heartbeat pair whose agents are a device group."""

import pytest

from cluster import look
from group_engines import group_on
from group_sync import edit
from heartbeat import HeartbeatCluster
from netconf import wait_for
from test_cluster_heartbeat_files import configuration

pytestmark = pytest.mark.once  # the cluster's own programs take the time


def test_a_group_configures_both_nodes_of_heartbeat_by_one_commit(tmp_path):
    with (HeartbeatCluster(tmp_path, start=False) as cluster,
          group_on(tmp_path, cluster.nodes, ["10.98.0.1", "10.98.0.2"]) as (first, second)):
        assert "<ok/>" in edit(second, configuration())
        wait_for(lambda: look(first, "resource", "web", "state") == "started", "the resources", 90,
                 pause=0.3)
        second.commit("set cluster group shop member web parameter state value /run/moved")
        assert "moved" in first.node.run("ls", "/run")
        assert "moved" not in second.node.run("ls", "/run")
