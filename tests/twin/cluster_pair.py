"""One rig of the cluster's twin."""

from cluster_nodes import DISKS, ClusterNode
from cluster_sides import SIDES
from machines import Rack
from service_rig import ServiceRig
from writer import Writer


class Cluster(ServiceRig):
    """At rest, one node serves, and the other has current data and could take over."""

    def __init__(self, folder, side):
        super().__init__(Rack(folder, DISKS, 2, ClusterNode))
        self.side = SIDES[side](self)

    def build(self):
        self.side.set_up()
        return Writer(self.switch)

    def is_ready(self):
        return "UpToDate/UpToDate" in self.alpha.read_drbd() and self.side.is_ready()
