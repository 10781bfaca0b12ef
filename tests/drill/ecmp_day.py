"""One day of the scene 'ecmp': three active directors behind a router with bird.

main.py runs this program in place of day.py, in one guest. Each machine is a network namespace.
"""

import contextlib
import json
import os
import shutil
import signal
import socket
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Iterator, Sequence

from checks import SLACK
from local_day import LocalDay
from machines import SOURCE
from plan import Step
from world import HELD, SERVED, STUCK, TOLD, Failure, need, step

sys.path.append(str(SOURCE / "tests" / "system"))

from ecmp import ADDRESS, ADDRESS_SIX, Site, talking  # noqa: E402
from kit.nodes import wait_until_whole  # noqa: E402

NAMES = ("alpha", "bravo", "charlie")
ADDRESSES = (ADDRESS, ADDRESS_SIX)
PATIENCE = 95 + SLACK  # all machines share one processor, on which corosync starts slowly
VERDICT = '<verdict xmlns="urn:noria:yang:noria-alarms"/>'
# The command of each order, and the one that ends it.
ORDERS = {"drain": ("drain --director", "resume --director"),
          "hand-over": ("group hand-over", "group take-back"),
          "maintenance": ("group maintenance", "group take-back")}


class Director:
    """A member of the group, and what the steps have done to it."""

    def __init__(self, member: Any) -> None:
        self.member = member
        self.order = ""
        self.faults: dict[str, str] = {}  # 'agent', 'bird' or 'machine': 'killed' or 'hung'

    @property
    def answers(self) -> bool:
        return not self.faults.keys() & {"agent", "machine"}

    def signal_all(self, number: int) -> None:
        """Signal the processes in the director's network namespace, except its holder."""
        holder = self.member.node.holder.pid
        network = os.readlink(f"/proc/{holder}/ns/net")
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with contextlib.suppress(OSError):
                if pid != holder and os.readlink(f"/proc/{pid}/ns/net") == network:
                    os.kill(pid, number)


class Day(LocalDay):
    """One director is always sound, so no connection may end."""

    scene = "ecmp"

    def __init__(self, folder: Path, logs: Path, without: Sequence[str]) -> None:
        super().__init__(logs, without)
        self.site = Site(folder, len(NAMES), bfd=True)
        self.directors: dict[str, Director] = {}
        self.connections: list[socket.socket] = []

    @property
    def sound(self) -> set[str]:
        return {name for name, one in self.directors.items() if not one.order and not one.faults}

    def begin(self) -> None:
        first, *others = members = self.site.__enter__().directors
        self.directors = {member.name: Director(member) for member in members}
        for member in others:
            member.join(first)
        wait_until_whole(*members)
        timers = "delay-loop 5 timeout 120"
        first.do("configure",
                 text=self.site.configuration(timers) + self.site.configuration_six(timers))
        self.check()
        self.connections = [one for address in ADDRESSES for one in self.site.connect(12, address)]

    def end(self) -> None:
        """The processes end with the guest."""
        for one in self.directors.values():
            shutil.copy(one.member.log_file, self.logs / f"agent.{one.member.number}")
            if one.answers:
                (self.logs / f"state.{one.member.number}").write_text(
                    one.member.noria().out + one.member.noria("group").out)

    def take(self, step: Step) -> None:
        with talking(self.connections, 2, PATIENCE) as losses:
            if self.carry_out(step, dict(step.arguments)):
                self.trace(f"{len(self.taken)}. {step}")
                self.check()
        if max(losses):
            raise Failure(SERVED, "broken", f"{max(losses)} long connections have ended")

    def command(self, name: str, words: str, text: str = "") -> None:
        self.taken[-1][1].append(f"{name}: noria {words} {text!r}".removesuffix(" ''"))
        done = self.directors[name].member.noria(*words.split(), text=text or None)
        if done.status:
            raise Failure(STUCK, words, f"{name}: noria {words}: {done.out}{done.err}")

    def has_hung_agent(self) -> bool:
        """Commands of the group wait for such an agent, and fail."""
        return any(one.faults.get("agent") == "hung" for one in self.directors.values())

    # Steps.

    @step(4, name=NAMES, how=tuple(ORDERS))
    def drain(self, name: str, how: str) -> None:
        need(name in self.sound and len(self.sound) > 1)
        need(how == "drain" or not self.has_hung_agent())
        self.command(name, ORDERS[how][0])
        self.directors[name].order = how

    @step(2, name=NAMES)
    def drain_last(self, name: str) -> None:
        """It has to be refused while all others say that they are not ready."""
        need(self.sound == {name} and all(one.answers for one in self.directors.values()))
        if not self.directors[name].member.noria("drain", "--director").status:
            raise Failure(SERVED, "last", f"{name} drains, and no other director serves")

    @step(6, name=NAMES)
    def resume(self, name: str) -> None:
        own = self.directors[name]
        need(own.order and not own.faults and (own.order == "drain" or not self.has_hung_agent()))
        self.command(name, ORDERS[own.order][1])
        own.order = ""

    @step(1.5, name=NAMES)
    def commit(self, name: str) -> None:
        """Members that are away have to catch up before they announce."""
        need(self.directors[name].answers and not self.has_hung_agent())
        need(sum(one.answers for one in self.directors.values()) * 2 >= len(NAMES))
        self.command(name, "configure",
                     f"set virtual-server web description step-{len(self.taken)}\ncommit\n")

    @step(8, name=NAMES, part=("agent", "bird", "machine"), how=("killed", "hung"))
    def fail(self, name: str, part: str, how: str) -> None:
        own = self.directors[name]
        need(self.sound - {name} and not own.faults.keys() & {part, "machine"})
        need(part != "machine" or not own.faults)
        own.faults[part] = how
        if part == "machine":
            own.member.cut()
        if how == "hung":
            self.send(own, part, signal.SIGSTOP)
            return
        if part != "bird":
            own.member.forget_crashes()
            own.member.kill()
        if part != "agent":
            self.site.kill_daemons(name)
        if part == "machine":
            own.signal_all(signal.SIGKILL)
            own.member.node.shell("ipvsadm -C; ip address flush dev lo scope global; "
                                  "ip route flush table all proto 110; "
                                  "ip -6 route flush table all proto 110; "
                                  "sysctl -w net.ipv4.vs.sloppy_tcp=0 net.ipv4.vs.schedule_icmp=0")

    def send(self, own: Director, part: str, number: int) -> None:
        if part == "machine":
            own.signal_all(number)
        elif part == "agent":
            own.member.process.send_signal(number)
        else:
            self.site.daemons[own.member.name][0].send_signal(number)

    @step(12, name=NAMES)
    def mend(self, name: str) -> None:
        """End the director's oldest fault."""
        own = self.directors[name]
        need(own.faults)
        part = next(iter(own.faults))
        if part == "machine":
            own.member.mend()
        if own.faults.pop(part) == "hung":
            self.send(own, part, signal.SIGCONT)
            return
        if part != "agent":
            self.site.start_director_bird(own.member)
        if part != "bird":
            own.member.start()

    @step(0)
    def all_well(self) -> None:
        for name, own in self.directors.items():
            while own.faults:
                self.mend(name)
        self.check()
        for name, own in self.directors.items():
            if own.order:
                self.resume(name)

    # Checks. Each yields the check, a topic, and what is wrong.

    def check_member(self, name: str) -> Iterator[tuple[str, str, str]]:
        member = self.directors[name].member
        status = member.read(VERDICT).findtext("verdict/status")
        faulty = [one for one in self.directors.values() if one.faults]
        if status != "well" and not faulty:
            yield TOLD, "false alarm", f"nothing has failed, and the verdict of {name} is {status}"
        if status == "well" and any(not one.order and (one.member is member or not one.answers)
                                    for one in faulty):
            yield TOLD, "well", f"a director has failed, and the verdict of {name} is well"
        for service in member.status().findall("service"):
            ready = {one.findtext("name") for one in service.findall("member[readiness='ready']")}
            if ready != self.sound:
                yield TOLD, "ready", f"{name} calls {sorted(ready)} ready, not {sorted(self.sound)}"

    def check_sessions(self, name: str) -> Iterator[tuple[str, str, str]]:
        """A drained director has no route that would show its sessions."""
        data = self.directors[name].member.read(
            '<directors xmlns="urn:noria:yang:noria-director"/>')
        if len(data.findall(".//session[established='true']")) != len(ADDRESSES):
            yield TOLD, "sessions", f"bird runs on {name}, and the agent lacks its sessions"

    def find_wrong(self) -> Iterator[tuple[str, str, str]]:
        for address in ADDRESSES:
            if (hops := self.site.hops(address)) != self.sound:
                yield HELD, "hops", (f"the router sends {address} to {sorted(hops)}, not to "
                                     f"{sorted(self.sound)}")
        for name, own in self.directors.items():
            if own.answers:
                yield from self.check_member(name)
            if own.order and not own.faults:
                yield from self.check_sessions(name)

    def check(self) -> None:
        deadline = time.monotonic() + PATIENCE
        while wrong := next(self.find_wrong(), None):
            if time.monotonic() > deadline:
                raise Failure(*wrong)
            time.sleep(3)
        for address in ADDRESSES:
            if stalled := self.site.count_stalled(6, address):
                raise Failure(SERVED, "large", f"{stalled} large replies of {address} stall")


ODDS = Day.find_odds()


def main() -> None:
    folder = Path(sys.argv[1])
    order = json.loads((folder / "order.json").read_text())
    day = Day(Path(tempfile.mkdtemp()), folder / "logs", order["without"])
    (folder / "outcome.json").write_text(json.dumps(day.run(order)))


if __name__ == "__main__":
    main()
