"""The monitoring server of a rig. It polls each member's status by SNMP, and receives the traps.

It is on the inside link, so it also reaches a member that the clients do not reach.
"""

import asyncio
import contextlib
import os
import socket
import time
from pathlib import Path

import snmp_packet
from status_law import RECOVERY, SILENCE, STATUSES
from switch import Host

NORIA = ".1.3.6.1.4.1.32473.1"
POLL = snmp_packet.message(snmp_packet.GET, [  # noriaAgentVerdict, and its summary
    (f"{NORIA}.1.1.{scalar}.0", snmp_packet.NOTHING) for scalar in (11, 12)])
ALARM_RAISED, STATUS_CHANGE = f"{NORIA}.0.9", f"{NORIA}.0.14"
PERIOD = 1  # seconds between two polls


class Watcher(Host):
    """All times are those of time.monotonic()."""

    def __init__(self, switch, kind, members):
        self.address = kind.address("inside", 9)
        super().__init__(switch, "watcher", "inside", [self.address], kind)
        self.names = {kind.node(node.number, "inside"): node.name for node in members}
        # The answers of each member: the first and the last time, the status and the summary.
        self.spans = {node.name: [] for node in members}
        self.alarms = []  # the traps that report a fault: the time, the member and the text
        self.polls = []  # the time of each, and the tasks that wanted a processor of the host
        self.answers = []  # the time and the member
        self.poller, self.receiver = self.call(self.open(0)), self.call(self.open(162))
        self.loop.call_soon_threadsafe(self.poll)
        self.loop.call_soon_threadsafe(self.loop.add_reader, self.poller, self.take_answer)
        self.loop.call_soon_threadsafe(self.loop.add_reader, self.receiver, self.take_trap)
        for node in members:
            self.admit(node)

    def admit(self, node):
        """Let a member answer, and send its traps. A new machine needs this, too."""
        anywhere, length = ("::", 128) if self.kind.ipv6 else ("0.0.0.0", 32)
        node.commit([f"set snmp-agent listen local address {anywhere}",
                     f"set snmp-agent community public source {self.address}/{length}",
                     f"set snmp-agent target nms address {self.address} community public"])

    async def open(self, port):
        """This is a coroutine, since only the loop's thread is in the host's namespace."""
        opened = socket.socket(self.family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        opened.bind(("", port))
        return opened

    def poll(self):
        tasks = Path("/proc/loadavg").read_text().split()[3].partition("/")[0]
        self.polls.append((time.monotonic(), int(tasks) - 1))
        for address in self.names:
            with contextlib.suppress(OSError):
                self.poller.sendto(POLL, (address, 161))
        asyncio.get_running_loop().call_later(PERIOD, self.poll)

    def take_answer(self):
        packet, (address, *_) = self.poller.recvfrom(1 << 16)
        (_, tag, status), (_, _, summary) = snmp_packet.answer_of(packet)[2]
        if tag != snmp_packet.INTEGER:
            return
        now, spans = time.monotonic(), self.spans[self.names[address]]
        self.answers.append((now, self.names[address]))
        answer = [STATUSES[status[0]], summary.decode()]
        if spans and spans[-1][2:] == answer and now - spans[-1][1] < SILENCE:
            spans[-1][1] = now
        else:
            spans.append([now, now, *answer])

    def take_trap(self):
        packet, (address, *_) = self.receiver.recvfrom(1 << 16)
        _, (_, _, trap), *objects = snmp_packet.answer_of(packet)[2]
        name = snmp_packet.oid_text(trap)
        is_critical = name == STATUS_CHANGE and STATUSES[objects[0][2][0]] == "critical"
        if name == ALARM_RAISED or is_critical:
            texts = [value.decode(errors="replace") for _, tag, value in objects
                     if tag == snmp_packet.STRING and value]
            self.alarms.append((time.monotonic(), self.names.get(address, address),
                                " ".join(texts)))

    def is_well(self, since):
        return all(spans and spans[-1][2] == "well" and
                   spans[-1][1] > max(since, time.monotonic() - SILENCE)
                   for spans in self.spans.values())

    def await_well(self, since):
        """Wait until all members are well, or a little longer than the law allows."""
        while not self.is_well(since) and time.monotonic() < since + RECOVERY + SILENCE:
            time.sleep(PERIOD / 4)

    def describe_load(self, first, last):
        """What tells a starved host from a wrong status. The clients share this process."""
        polls = [poll for poll in list(self.polls) if first <= poll[0] <= last]
        moments = [first, *(moment for moment, _ in polls), last]
        late = max(0, *(after - before - PERIOD for before, after in zip(moments, moments[1:])))
        tasks = sum(count for _, count in polls) / max(len(polls), 1)
        answers = [name for moment, name in list(self.answers) if first <= moment <= last]
        return (f"{tasks:.1f} tasks wanted {len(os.sched_getaffinity(0))} processors, the rig was "
                f"up to {late:.1f} s late, and of {len(polls)} polls "
                + ", ".join(f"{name} answered {answers.count(name)}" for name in self.spans))

    def report(self, began, repaired, outages, risks):
        """What status_law.py needs of an event, with the times in seconds from its beginning.

        In the outages, clients were unserved. In the risks, a member may be critical as well.
        """
        def relative(*moments):
            return [round(moment - began, 1) for moment in moments]

        self.await_well(repaired)
        return {
            "statuses": {name: [[*relative(max(first, began), last), *answer]
                                for first, last, *answer in list(spans) if last > began]
                         for name, spans in self.spans.items()},
            "alarms": [[*relative(moment), *rest] for moment, *rest in list(self.alarms)
                       if moment > began],
            "outages": [relative(*one) for one in outages],
            "load": [[*relative(*one), self.describe_load(*one)]
                     for one in [(began, time.monotonic()), *outages]],
            "risks": [relative(*one) for one in risks],
            "repaired": relative(repaired)[0]}
