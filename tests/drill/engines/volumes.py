"""Replicated volumes: their steps and their checks. replicas.py describes the resources."""

import time
from typing import Iterator, Optional

import drbd
from checks import SLACK
from commits import TAKEN_BACK, WAYS, Change, commit
from ledger import Ledger, fill, listed
from lvm import describe_mounts, wanted_mount
from machines import DRBD9
from replicas import ADDRESS, INSTANCE, MINORS, RESOURCES, SERVICE, Replicas, path_of
from world import (HELD, NODES, SERVED, STUCK, Complaint, Configuration, Fact, Failure, Node,
                   Outage, need, step)

FORCE = "primary confirm use-local-data"


class Volumes(Replicas):
    """Where a node cannot know that its peer went on, it may be promoted: that is a split brain."""

    name = "volume"
    backends = ("volume",)
    scenes = ("pair",)
    evening = ("volume-mend-link", *(f"volume-resume node={number}" for number in NODES),
               *(f"volume-repair node=1 resource={resource}" for resource in RESOURCES))

    def set_up(self) -> None:
        first = self.world.nodes[0]
        for node in self.world.nodes:
            commit(node, Change({
                **self.describe(node, "hand"), **self.describe(node, "web"),
                f"{path_of('hand', '0')} meta-disk": node.machine.device("hand-meta")},
                accepted=True))
            self.world.wait_for_group()
            for resource in RESOURCES:
                self.initialise(node, resource, "0")
        for resource in RESOURCES:
            first.must_call(f"{path_of(resource)} {FORCE}")
        self.world.check()
        service = {} if "service" in self.world.without else {
            f"{path_of('web')} service shop {verb}-command": f"{SERVICE} {verb}"
            for verb in ("start", "stop", "status")}
        for node in self.world.nodes:
            node.excuse("volume web")  # until VRRP has chosen its master
            commit(node, Change({
                f"{INSTANCE} interface": "eth0", f"{INSTANCE} virtual-router-id": "51",
                f"{INSTANCE} priority": "150" if node is first else "100",
                f"{INSTANCE} virtual-address {ADDRESS} prefix-length": "24",
                f"{path_of('web')} vrrp-instance": "web", **service}, accepted=True))
            self.world.wait_for_group()
            node.excused.clear()
        self.world.check()
        for resource in RESOURCES:
            self.write(self.primary_of(resource), resource)

    # The checks

    def unsettled(self) -> Iterator[str]:
        nodes = self.world.nodes
        for resource in RESOURCES:
            states = [self.state(node, resource) for node in nodes]
            meet = not (self.cut or self.world.separated or any(state.alone for state in states))
            if any(state.connected != meet or any(
                    device.connection not in drbd.AT_REST for device in state.devices.values())
                    for state in states):
                yield f"the connection of {resource}"
        able = [node for node in nodes if node.on and node not in self.yielded
                and not node.off_duty and f"{INSTANCE} interface" in node.configuration]
        masters = [node for node in nodes if self.is_master(node)]
        if self.world.separated or len(able) < 2:
            if masters != able:
                yield "VRRP"
        elif len(masters) != 1 or (self.is_redundant("web") and masters != nodes[:1]):
            yield "VRRP"

    def losses(self) -> Iterator[str]:
        for (resource, volume), ledger in self.files.items():
            name, required = f"{resource}/{volume}", ledger.required
            held = {node: self.held(node, resource, volume) for node in self.world.nodes}
            if lost := required.difference(*held.values()):
                yield f"neither disk of {name} has {listed(lost)}"
            for node in held:
                replica = self.replicas[node, resource]
                device = replica.state.devices.get(volume)
                if not device:
                    continue
                if device.disk == "UpToDate" and (lost := required - held[node]):
                    if device.connection == "Connected" and device.peer_disk == "UpToDate":
                        yield f"{node.name}: {name} counts as current, and lacks {listed(lost)}"
                    elif replica.behind and replica.state.primary:
                        yield (f"{node.name}: {name} is primary though it was known to be behind, "
                               f"and lacks {listed(lost)}")
                source = held[node if device.disk == "UpToDate" else node.peer]
                for mount in self.mounts(node, resource, volume):
                    if not replica.starved and (lost := required & source - ledger.in_mount(mount)):
                        yield f"{node.name}: {mount.point} lacks {listed(lost)} {mount.error}"

    def facts(self, node: Node) -> dict[str, Fact]:
        facts, settings = {}, node.configuration
        for resource in MINORS:
            replica, key = self.replicas[node, resource], f"volume {resource}"
            state, volumes = replica.state, self.volumes(node, resource)
            facts[f"{key} up"] = Fact(str(bool(volumes) and replica.order != "down"), str(state.up))
            if not state.up or not volumes:
                continue
            facts[f"{key} volumes"] = Fact(" ".join(volumes), " ".join(sorted(state.devices)))
            if replica.order == "disconnect":
                facts[f"{key} disconnected"] = Fact("True", str(state.alone))
            for option in ("max-buffers", "cram-hmac-alg") * (not state.alone):
                facts[f"{key} {option}"] = Fact(
                    settings.get(f"{path_of(resource)} net-options {option}", "default"),
                    state.options.get(option, "default"))
            in_use = state.primary and not replica.starved
            # A primary that has lost the address stops its service, also if it cannot step down.
            if self.has_service(node, resource) and (
                    in_use and self.is_master(node) or not state.primary):
                facts[f"{key} service"] = Fact(str(state.primary), str(self.serves(node)))
            for volume in set(volumes) & set(state.devices):
                path, device = path_of(resource, volume), state.devices[volume]
                facts[f"{key} {volume} minor"] = Fact(settings[f"{path} minor"], device.minor)
                if (node, disk := self.disk(node, resource, volume)) not in self.new_disks:
                    facts[f"{key} {volume} disk"] = Fact(disk, device.backing)
                if in_use:
                    facts[f"{key} {volume} mount"] = Fact(
                        wanted_mount(settings[f"{path} file-system mount-point"],
                                     settings.get(f"{path} file-system mount-options")),
                        describe_mounts(self.mounts(node, resource, volume)))
        return facts

    def outages(self, node: Node) -> Iterator[Outage]:
        for resource in RESOURCES:
            if self.volumes(node, resource):
                for text, *alarms in self.troubles(node, resource):
                    if not alarms and self.is_planned(node, resource):
                        continue  # what was ordered is no warning
                    yield Outage(resource, text, tuple(f"volume-{alarm}" for alarm in alarms),
                                 15 if {"nearly-full", "service-down"} & set(alarms) else 6)

    def troubles(self, node: Node, resource: str) -> Iterator[tuple[str, ...]]:
        """What is wrong, each with the alarms that may tell it. An order is no alarm."""
        replica = self.replicas[node, resource]
        state, ordered = replica.state, bool(replica.order)
        if not state.up:
            yield ("is down",) if ordered else ("is down", "down")
            return
        disks = {device.disk for device in state.devices.values()}
        if not state.connected:
            alarms = ("not-connected", "split-brain", "refused")
            yield "is not connected", *(() if self.is_planned(node, resource) else alarms)
        elif "Diskless" in disks:
            yield ("has no disk",) + ("diskless",) * (node not in self.reinstalled)
        elif any(device.peer_disk == "Diskless" for device in state.devices.values()):
            yield "has a peer without a disk", "not-redundant"
        elif not state.in_sync:
            yield ("is not synchronised",)
        if resource == "web" and f"{path_of('web')} vrrp-instance" in node.configuration \
                and self.is_master(node) != state.primary:
            yield "has another role than VRRP", "wrong-role"
        elif state.primary and state.has_data:
            mounts = [self.mounts(node, resource, volume) for volume in state.devices]
            if not all(mounts) or not all(found[0].works for found in mounts):
                yield "is not mounted", "not-mounted"
            elif any(found[0].used > 95 for found in mounts):
                yield "is full", "nearly-full"
            elif self.has_service(node, resource) and not self.serves(node):
                yield "has no service", "service-down"

    def complaints(self) -> Iterator[Complaint]:
        for node in self.world.nodes:
            if node.off_duty and self.is_master(node):
                yield Complaint(SERVED, "master", f"{node.name} is off duty, and has the address",
                                SLACK)
            for resource in RESOURCES * (node.off_duty == "maintenance"):
                if node.managed and not node.holders and self.state(node, resource).primary:
                    yield Complaint(SERVED, "primary", f"{node.name} is in maintenance, and is "
                                    f"primary of {resource}", 15 + SLACK)

    def is_fit(self, node: Node) -> Optional[bool]:
        if node in self.yielded or f"{path_of('web')} vrrp-instance" not in node.configuration:
            return None
        if not self.state(node, "web").has_data:
            return False
        return None if any(self.troubles(node, "web")) else self.if_calm(node, "web")

    def unserved(self, ready: Node) -> Iterator[str]:
        """Clients need the address, the file system and the service on one node.

        A primary cannot step down without its agent, or while its file system is busy.
        """
        peer = ready.peer
        if self.state(peer, "web").primary and (not peer.managed or peer.holders):
            return
        if not any(self.is_master(node) and any(one.works for one in self.mounts(node, "web", "0"))
                   and (self.serves(node) or not self.has_service(node, "web"))
                   for node in self.world.nodes):
            yield "no node has the address together with the data and the service"
        elif self.has_service(ready, "web") and not self.is_client_served():
            yield "a client's request is not stored"

    def spoil(self, node: Node) -> Configuration:
        """An algorithm that the kernel lacks."""
        return {} if self.state(node, "hand").alone or not node.may_share else {
            f"{path_of('hand')} net-options cram-hmac-alg": "sha-1",
            f"{path_of('hand')} net-options shared-secret": "abc"}

    def allows(self, fault: str, node: Node) -> bool:
        if fault in ("hand-over", "maintenance"):
            return all(self.if_calm(node, resource) for resource in RESOURCES)
        return fault != "reinstall" or all(map(self.is_redundant, RESOURCES))

    def end_own_orders(self, node: Node) -> None:
        self.yielded.discard(node)

    def lose_system(self, node: Node, blank: bool) -> None:
        self.yielded.discard(node)
        node.excuse("volume web service")  # it waits for VRRP
        for resource in RESOURCES * blank:
            self.reinstalled.add(node)
            for volume in self.volumes(node, resource):
                self.blank(node, self.disk(node, resource, volume))
            node.machine.blank("hand-meta")

    def blank(self, node: Node, device: str) -> None:
        node.note(f"({device} is a new, empty disk)")
        node.machine.blank(device)
        if node.on:
            node.machine.run("blockdev", "--flushbufs", device)
        self.new_disks.add((node, device))

    def demote_for_attach(self, node: Node, resource: str) -> None:
        """With DRBD 9, a connected primary attaches no disk. Do what its refusal advises."""
        state = self.state(node, resource)
        if not (DRBD9 and state.primary and state.connected):
            return
        if resource == "hand":
            node.call(f"{path_of(resource)} secondary")
        elif node.peer in self.yielded:
            self.resume(node.peer)
        if resource == "web" and node.call(f"{INSTANCE} fail-over hold-time 3600").ok:
            self.yielded.add(node)
        self.world.check()

    def create_metadata(self, node: Node, resource: str, volume: str) -> None:
        node.must_call(f"{path_of(resource, volume)} create-metadata")
        self.new_disks.discard((node, self.disk(node, resource, volume)))

    def initialise(self, node: Node, resource: str, volume: str) -> None:
        """A member of a group writes the metadata of a new volume by itself."""
        if self.world.grouped:
            self.new_disks.discard((node, self.disk(node, resource, volume)))
        else:
            self.create_metadata(node, resource, volume)

    def if_unused(self, node: Node, resource: str) -> Optional[bool]:
        """Whether a commit that a primary refuses is accepted. A group has to be whole for it."""
        need(self.world.in_sync or not self.world.grouped)
        return self.if_calm(node, resource) and not any(
            self.state(at, resource).primary for at in node.reach)

    def give_up(self, node: Node, resource: str, volumes: str = "01") -> None:
        """A word has named a node's data: files that the peer lacks may go."""
        for volume in volumes:
            ledger = self.files[resource, volume]
            ledger.excused |= ledger.names - self.held(node.peer, resource, volume)

    # Commits

    @step(5, node=NODES, resource=RESOURCES, way=WAYS,
          what=("max-buffers", "mount-point", "mount-point", "mount-options"))
    def change(self, node: Node, resource: str, way: str, what: str) -> None:
        path, one, other = {
            "max-buffers": (f"{path_of(resource)} net-options", "1000", "3000"),
            "mount-point": (f"{path_of(resource, '0')} file-system", f"/srv/{resource}-0",
                            f"/srv/{resource}-moved"),
            "mount-options": (f"{path_of(resource, '0')} file-system", "noatime", "relatime")}[what]
        # A member with a busy file system could not catch up.
        need(self.world.in_sync or not self.world.grouped or not node.peer.holders)
        value = other if node.configuration.get(f"{path} {what}") == one else one
        commit(node, Change({f"{path} {what}": value}, accepted=self.if_calm(node, resource)), way)

    @step(2, node=NODES, resource=RESOURCES, way=WAYS)
    def change_minor(self, node: Node, resource: str, way: str) -> None:
        """DRBD cannot do that below a primary."""
        path = f"{path_of(resource, '0')} minor"
        commit(node, Change({path: str((int(node.configuration[path]) + 10) % 20)},
                            accepted=self.if_unused(node, resource)), way)

    @step(1, node=NODES, resource=RESOURCES, way=TAKEN_BACK)
    def try_removal(self, node: Node, resource: str, way: str) -> None:
        need(self.state(node, resource).up)
        commit(node, Change(deletes=[path_of(resource)],
                            accepted=self.if_unused(node, resource)), way)

    @step(0.8)
    def add_volume(self) -> None:
        """Give a resource that is in use a second volume."""
        primary = self.primary_of("hand")
        need(self.if_calm(primary, "hand") and self.volumes(primary, "hand") == ["0"])
        for node in self.world.nodes:
            node.excuse("volume hand 1")
            commit(node, Change(self.describe_volume(node, "hand", "1"), accepted=True))
            self.world.wait_for_group()
        for node in (primary, primary.peer):  # DRBD 9 needs this order
            self.initialise(node, "hand", "1")
        primary.must_call(f"{path_of('hand')} {FORCE}")
        primary.excused.clear()

    @step(1.2, node=NODES, way=TAKEN_BACK, busy=("no", "no", "yes"))
    def try_resource(self, node: Node, way: str, busy: str) -> None:
        """A new resource with two volumes is put to use, and then its commit is taken back."""
        need(node.managed and not node.off_duty and not node.holders)
        need(self.world.in_sync or not self.world.grouped)
        need(not any(self.state(at, "new").up for at in node.reach))

        def use() -> None:
            for volume in "01":
                self.initialise(node, "new", volume)
            node.must_call(f"{path_of('new')} {FORCE}")
            self.world.look()
            self.write(node, "new")
            if busy == "yes":
                node.hold("/srv/new-0")
        for volume in "01":  # the disks of an earlier attempt are thrown away
            self.files["new", volume] = Ledger()
            for at in node.reach:
                self.blank(at, self.disk(at, "new", volume))
        commit(node, Change(self.describe(node, "new", "01"), meanwhile=use,
                            accepted=self.if_calm(node, "hand")), way)

    # Orders and actions

    @step(7, node=NODES, role=("primary", "primary", "secondary", "forced"))
    def set_role(self, node: Node, role: str) -> None:
        need(node.managed)
        if role == "forced":
            need(not self.state(node, "hand").connected and not self.state(node, "hand").primary)
            self.force(node, "hand")
        elif node.call(f"{path_of('hand')} {role}").ok:
            self.world.look()
            if self.state(node, "hand").primary != (role == "primary"):
                raise Failure(HELD, "role", f"after 'ok', {node.name} is not {role} of hand")

    def force(self, node: Node, resource: str) -> None:
        if node.call(f"{path_of(resource)} {FORCE}").ok:
            self.give_up(node.peer, resource)

    @step(4, resource=RESOURCES)
    def hand_over(self, resource: str) -> None:
        node = self.primary_of(resource)
        need(node.managed and node.peer.managed and node not in self.yielded)
        need(not node.off_duty and not node.peer.off_duty)
        calm = self.if_calm(node, resource)
        if resource == "hand":
            for at, role in ((node, "secondary"), (node.peer, "primary")):
                (at.must_call if calm else at.call)(f"{path_of(resource)} {role}")
            return
        need(node.peer not in self.yielded)
        if node.call(f"{INSTANCE} fail-over hold-time 3600").ok:
            self.yielded.add(node)
            self.replicas[node.peer, "web"].behind |= not (
                self.state(node, "web").connected or self.state(node.peer, "web").primary)
        elif calm:
            raise Failure(STUCK, "fail-over", f"{node.name} refuses a fail-over to a current peer")

    @step(6, node=NODES)
    def resume(self, node: Node) -> None:
        need(node.managed and node in self.yielded and not node.off_duty)
        if self.is_redundant("web"):
            node.must_call(f"{INSTANCE} resume")
        elif not node.call(f"{INSTANCE} resume").ok:  # a node that is not ready may refuse
            node.must_call(f"{INSTANCE} resume force true")
        self.yielded.discard(node)

    @step(3, node=NODES, resource=RESOURCES, by=("order", "order", "hand"),
          what=("disconnect", "disconnect", "down", "pause-sync"))
    def interrupt(self, node: Node, resource: str, by: str, what: str) -> None:
        replica = self.replicas[node, resource]
        need(node.managed and replica.state.up and not replica.order)
        redundant = self.is_redundant(resource)
        if by == "hand":
            node.excuse(f"volume {resource}")
            done = node.run(f"drbdadm -c /run/noria/volumes/drbd.conf {what} {resource}").ok
        elif done := node.call(f"{path_of(resource)} {what}").ok:
            replica.order = what
        if done and redundant and what == "disconnect":
            for at in self.world.nodes:
                self.replicas[at, resource].behind |= self.state(at.peer, resource).primary
        if done and by == "hand" and what == "pause-sync":
            self.world.check()
            node.run(f"drbdadm -c /run/noria/volumes/drbd.conf resume-sync {resource}")

    @step(4, node=NODES, resource=RESOURCES, what=(
        "discard-my-data", "volume_0_invalidate", "volume_0_create-metadata",
        "volume_0_attach", "volume_0_resize"))
    def call_without_word(self, node: Node, resource: str, what: str) -> None:
        """Whatever the answer is, no file may go."""
        need(node.managed and (node, self.disk(node, resource, "0")) not in self.new_disks)
        node.call(f"{path_of(resource)} {what.replace('_', ' ')}")

    @step(1, node=NODES, resource=RESOURCES)
    def invalidate(self, node: Node, resource: str) -> None:
        need(node.managed and self.state(node, resource).up)
        only_here = self.files[resource, "0"].names - self.held(node.peer, resource, "0")
        if node.call(f"{path_of(resource, '0')} invalidate confirm discard-local-data").ok:
            self.files[resource, "0"].excused |= only_here

    @step(14, node=NODES, resource=RESOURCES)
    def repair(self, node: Node, resource: str) -> None:
        """Do what docs/volumes.md says until all is well. After a split brain, node's data stay."""
        def is_well() -> bool:
            return self.is_redundant(resource) and any(
                self.state(at, resource).primary for at in self.world.nodes) and not any(
                    any(self.troubles(at, resource)) or any(
                        fact.differs and key.startswith(f"volume {resource}")
                        for key, fact in self.facts(at).items()) for at in self.world.nodes)
        need(node.managed and node.peer.managed and not self.cut and not self.world.separated
             and not node.off_duty and not node.peer.off_duty and not is_well())
        for attempt in range(10):
            for at in (node, node.peer):
                self.restore(at, resource)
            self.world.check()
            if not self.state(node, resource).connected:
                if attempt:  # connect alone has not helped
                    self.end_split_brain(node, resource)
            elif not is_well():
                self.promote(node, resource)
            if is_well():
                return
            time.sleep(attempt)
        raise Failure(STUCK, f"repair {resource}", f"the documented steps do not mend {resource}: "
                      + self.summary())

    def restore(self, node: Node, resource: str) -> None:
        """End orders, and bring the resource, its disks and its connection up."""
        replica, path = self.replicas[node, resource], path_of(resource)
        node.release()
        if node in self.yielded and resource == "web":
            self.resume(node)
        if not replica.state.up or replica.order == "down":
            node.call(f"{path} up")
        elif replica.order == "pause-sync":
            node.must_call(f"{path} resume-sync")
        elif replica.state.alone or replica.order:
            node.call(f"{path} connect")
        replica.order = ""
        if any(device.disk == "Diskless" for device in replica.state.devices.values()):
            self.demote_for_attach(node, resource)
        for volume, device in replica.state.devices.items():
            if self.world.grouped and node in self.reinstalled and device.disk != "Diskless":
                self.initialise(node, resource, volume)
            elif (node, self.disk(node, resource, volume)) in self.new_disks:
                self.create_metadata(node, resource, volume)
            elif device.disk == "Diskless":
                node.call(f"{path_of(resource, volume)} attach")
            for mount in self.mounts(node, resource, volume):
                if mount.used > 80:
                    node.run(f"rm -f {mount.point}/ballast")
        if not any(at is node for at, device in self.new_disks):
            self.reinstalled.discard(node)

    def end_split_brain(self, winner: Node, resource: str) -> None:
        if resource == "web" and self.is_master(winner.peer):
            winner = winner.peer  # the master cannot be made secondary
        elif resource == "hand" and not self.held(winner, resource, "0"):
            winner = winner.peer  # nobody would choose the node with the empty disk
        loser, path = winner.peer, path_of(resource)
        if self.state(loser, resource).primary:
            loser.call(f"{path} secondary")
        only_there = {volume: self.files[resource, volume].names
                      - self.held(winner, resource, volume) for volume in "01"}
        if loser.call(f"{path} discard-my-data confirm discard-local-changes").ok:
            for volume, names in only_there.items():
                self.files[resource, volume].excused |= names
        winner.call(f"{path} connect")
        self.world.check()

    def promote(self, node: Node, resource: str) -> None:
        """Have a primary with its file systems and its service."""
        nodes = (node, node.peer)
        node = next((at for at in nodes if (self.is_master(at) if resource == "web" else
                                            self.state(at, resource).primary)), node)
        if self.state(node, resource).has_data:
            node.call(f"{path_of(resource)} primary")
        else:
            self.force(min(nodes, key=lambda at: len(self.lacks(at, resource))), resource)
        self.world.check()

    # Faults

    @step(22, node=NODES, resource=RESOURCES)
    def write(self, node: Node, resource: str) -> None:
        self.mount(node, resource)
        for volume in "01":
            for mount in self.mounts(node, resource, volume)[:1]:
                self.files[resource, volume].write(node, mount)

    @step(0.7, node=NODES, resource=RESOURCES)
    def fill(self, node: Node, resource: str) -> None:
        fill(node, self.mount(node, resource))

    @step(2, resource=RESOURCES, then=("stay", "hand-over"))
    def keep_busy(self, resource: str, then: str) -> None:
        node = self.primary_of(resource)
        node.hold(self.mount(node, resource).point)
        if then == "hand-over":
            self.world.check()
            self.hand_over(resource)

    @step(1, node=NODES, what=("unmount", "detach", "kill-service"))
    def break_by_hand(self, node: Node, what: str) -> None:
        if what == "kill-service":
            need(self.serves(node))
            node.excuse("volume web service")
            node.run(f"{SERVICE} stop")
        elif what == "unmount":
            point = self.mount(node, "hand").point
            node.excuse("volume hand 0 mount")
            node.run(f"umount {point}")
        else:
            need(self.is_redundant("web"))
            self.detach(node, "web")

    def detach(self, node: Node, resource: str) -> None:
        node.excuse(f"volume {resource} 0 disk")
        need(node.run(f"drbdsetup detach {self.state(node, resource).devices['0'].minor}").ok)
        self.world.check()

    @step(3, node=NODES, resource=("hand", "hand", "web"), how=(
        "in-use", "switched-off", "plain", "plain", "expired", "spoiled", "killed-300"))
    def replace_disk(self, node: Node, resource: str, how: str) -> None:
        """Under the same name, or in one of the ways of a commit under another name."""
        need(self.is_redundant(resource))
        old = self.disk(node, resource, "0")
        if how == "in-use":
            self.detach(node, resource)
            self.blank(node, old)
            node.call(f"{path_of(resource, '0')} attach")
        elif how == "switched-off":
            self.world.power_off(node)
            self.blank(node, old)
            self.world.boot(node)
        else:
            [new] = {node.machine.device(f"{resource}-{end}") for end in ("0", "spare")} - {old}
            self.blank(node, new)
            path = path_of(resource, "0")
            sets = {f"{path} on-node {node.name} disk": new}
            if meta := node.configuration.get(f"{path} meta-disk"):
                sets[f"{path} on-node {node.name} meta-disk"] = meta
            self.new_disks.discard((node, old if commit(node, Change(sets), how) else new))

    def set_link(self, cut: bool) -> None:
        self.world.note(f"(the replication link is {'cut' if cut else 'back'})")
        self.cut = cut
        for node in self.world.nodes:
            node.touched = True
            if node.on:
                self.route(node)

    @step(2, resource=RESOURCES, then=("nothing", "hand-over", "hand-over"))
    def cut_link(self, resource: str, then: str) -> None:
        """Cut the replication alone; perhaps the primary writes, and is told to hand over."""
        need(not self.cut)
        self.set_link(True)
        if then == "hand-over":
            self.world.check()
            self.write(self.primary_of(resource), resource)
            self.hand_over(resource)

    @step(10)
    def mend_link(self) -> None:
        need(self.cut)
        self.set_link(False)

    @step(1, node=NODES)
    def stale_returns_first(self, node: Node) -> None:
        """A node fails; its peer writes and fails, too; the first node boots and is to serve."""
        need(all(map(self.is_redundant, RESOURCES)) and node.peer not in self.yielded)
        self.world.power_off(node)
        self.world.check()
        node.peer.call(f"{path_of('hand')} primary")
        self.world.check()
        for resource in RESOURCES:
            self.write(node.peer, resource)
        self.world.power_off(node.peer)
        self.world.boot(node)
        node.call(f"{path_of('hand')} primary")

    @step(1, node=NODES)
    def start_anew_alone(self, node: Node) -> None:
        """A node with new disks is made primary while the link is cut: unrelated data."""
        need(self.is_redundant("hand") and not self.state(node, "hand").primary)
        self.set_link(True)
        self.world.power_off(node)
        for volume in self.volumes(node, "hand"):
            self.blank(node, self.disk(node, "hand", volume))
        node.machine.blank("hand-meta")
        self.world.boot(node)
        self.world.check()
        for volume in self.volumes(node, "hand"):
            self.create_metadata(node, "hand", volume)
        node.excuse("volume hand")  # a file system is made only once in the life of a volume
        self.force(node, "hand")
        self.set_link(False)
