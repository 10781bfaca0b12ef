"""The client of the kind 'production'. It adds a second port, sticky clients and UDP senders."""

import asyncio
import collections
import contextlib
import socket
import sys
import time

from client import EACH, LATE, MESSAGE, Client, Kept
from farm import reset
from kinds import DATAGRAMS, SECURE

VISIT = 2  # seconds between two connections of a sticky client
SENDING = 0.5  # seconds between two datagrams of a sender


def note(text):
    print(time.strftime("%T"), text, file=sys.stderr, flush=True)


class ProductionClient(Client):
    def __init__(self, switch, kind):
        super().__init__(switch, kind)
        self.steady = False  # while True, the sticky clients and the senders go on
        self.sources = collections.deque(kind.sticky_clients)  # an event uses the first ones

    def choose_way(self, number):
        if number % 2:
            return self.sources[number], SECURE
        return super().choose_way(number)

    def visit(self):
        """Each event has new clients, since the last may have left them all on one proxy."""
        async def begin():
            self.steady = True
            self.sources.rotate(EACH)
            for number in range(EACH):
                source, phase = self.sources[number], number / EACH
                self.kept += [Kept("sticky", "", self.launch(self.stick(source, phase))),
                              Kept("sender", "", self.launch(self.send(source, phase)))]
        self.call(begin())

    def close_all(self, stopped):
        self.steady = False
        return super().close_all(stopped)

    async def finish(self, connection):
        """Whether a connection still answers when the client's next one is open."""
        await asyncio.sleep(1.5 * VISIT)
        try:
            return bool(await self.ask(connection))
        except OSError as error:
            note(f"a sticky client's connection is lost: {error!r}")
            return False
        finally:
            reset(connection)

    async def stick(self, source, phase):
        """Whether all connections have lasted, and only a drain has changed the client's proxy."""
        await asyncio.sleep(phase * VISIT)
        proxy, stayed, connections = None, True, []
        while self.steady:
            began = time.monotonic()
            if opened := await self.connect(source, SECURE, LATE):
                if proxy not in (None, opened[1], self.draining):
                    note(f"the sticky client {source} has changed from {proxy} to {opened[1]}")
                    stayed = False
                proxy = opened[1]
                connections.append(self.launch(self.finish(opened[0])))
            else:
                note(f"the sticky client {source} cannot connect")
                self.failures.append(began)
            await asyncio.sleep(VISIT)
        return all(await asyncio.gather(*connections)) and stayed

    async def receive(self, sender, unanswered):
        while True:
            unanswered.pop(await self.loop.sock_recv(sender, 64), None)

    async def send(self, source, phase):
        """Send datagrams from one port; whether each has had its answer."""
        await asyncio.sleep(phase * SENDING)
        unanswered = {}  # when each datagram was sent
        with socket.socket(type=socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as sender:
            sender.bind((source, 0))
            receiver = self.launch(self.receive(sender, unanswered))
            while self.steady:
                datagram = str(time.monotonic()).encode()
                unanswered[datagram] = time.strftime("%T")
                with contextlib.suppress(OSError):
                    sender.sendto(datagram, (self.kind.virtual, DATAGRAMS))
                await asyncio.sleep(SENDING)
            end = time.monotonic() + MESSAGE
            while unanswered and time.monotonic() < end:
                await asyncio.sleep(SENDING)
            receiver.cancel()
            await asyncio.wait([receiver])
        if unanswered:
            note(f"{source} has lost its datagrams of {' '.join(unanswered.values())}")
        return not unanswered
