"""The client, and what it suffers.

README.md describes the sorts of its connections.
"""

import asyncio
import collections
import dataclasses
import socket
import time

from farm import reset
from kinds import WEB
from switch import Host
from waiting import need

PAUSE = 0.1  # seconds between new connections
LATE = 0.95  # seconds; TCP repeats a SYN after one
SLOW = 0.1  # seconds
RECOVERED = 0.55  # seconds without a failure that end an outage
EACH = 8  # connections of each sort
LAST_ANSWER = 20  # seconds for the last request of a kept connection; TCP may have backed off


@dataclasses.dataclass
class Kept:
    """A connection that stays open through an event."""

    sort: str
    real: str
    task: asyncio.Task


class Client(Host):
    def __init__(self, switch, kind):
        super().__init__(switch, "client", "outside", [kind.client, kind.other_client], kind)
        self.port = WEB
        self.failures = []  # when the failed new connections began
        self.slow = []  # when the slow ones began and ended
        self.last_served = 0
        self.pausing = False  # while True, the client opens no new connections
        self.kept, self.ending, self.tasks = [], asyncio.Event(), set()
        self.loop.call_soon_threadsafe(self.launch, self.keep_trying())

    def launch(self, coroutine):
        task = self.loop.create_task(coroutine)
        self.tasks.add(task)  # the loop has only a weak reference
        task.add_done_callback(self.tasks.discard)
        return task

    async def ask(self, connection):
        """The name of the real server that answers."""
        await self.loop.sock_sendall(connection, b"?")
        if not (answer := await self.loop.sock_recv(connection, 16)):
            raise ConnectionResetError
        return answer.decode()

    async def connect(self, source, port, seconds):
        """A connection that has had its first answer, and its real server; or None."""
        connection = socket.socket(self.family)
        connection.setblocking(False)
        connection.bind((source, 0))
        try:
            async with asyncio.timeout(seconds):
                await self.loop.sock_connect(connection, (self.kind.virtual, port))
                return connection, await self.ask(connection)
        except OSError:
            reset(connection)
            return None

    async def try_once(self):
        began = time.monotonic()
        if opened := await self.connect(self.kind.client, self.port, LATE):
            reset(opened[0])
            self.last_served = max(self.last_served, began)
            if time.monotonic() > began + SLOW:
                self.slow.append((began, time.monotonic()))
        else:
            self.failures.append(began)

    async def keep_trying(self):
        while True:
            if not self.pausing:
                self.launch(self.try_once())
            await asyncio.sleep(PAUSE)

    async def use(self, connection, sort):
        """Keep a connection until the event's end; whether it has lasted."""
        try:
            if sort == "idle":
                await self.ending.wait()
            while not self.ending.is_set():
                await asyncio.sleep(0.5)
                await self.ask(connection)
            return bool(await self.ask(connection))
        except OSError:
            return False
        finally:
            reset(connection)

    async def renew(self, delay):
        """Keep one connection after the other for a second each; whether all have lasted."""
        await asyncio.sleep(delay)
        while not self.ending.is_set():
            opened = await self.connect(self.kind.client, self.port, LATE)
            await asyncio.sleep(1)
            if opened:
                try:
                    await self.ask(opened[0])
                except OSError:
                    return False
                finally:
                    reset(opened[0])
        return True

    def keep_renewing(self):
        """Have young connections at each moment of an event."""
        async def begin():
            self.kept += [Kept("renewed", "", self.launch(self.renew(number / EACH)))
                          for number in range(EACH)]
        self.call(begin())

    def open(self, sort):
        async def open_all():
            opened = await asyncio.gather(*(self.connect(self.kind.client, self.port, 30)
                                            for _ in range(EACH)))
            self.kept += [Kept(sort, real, self.launch(self.use(connection, sort)))
                          for connection, real in filter(None, opened)]
            return all(opened)
        need(self.call(open_all()), f"the client cannot open its {sort} connections")

    def close_all(self, stopped):
        """How many connections of each sort were lost, except those of stopped real servers."""
        async def close():
            self.ending.set()
            lasted, hanging = await asyncio.wait([one.task for one in self.kept],
                                                 timeout=LAST_ANSWER)
            lost = collections.Counter(
                one.sort for one in self.kept
                if one.real not in stopped and not (one.task in lasted and one.task.result()))
            for task in hanging:
                task.cancel()
            self.kept, self.ending = [], asyncio.Event()
            return dict(lost)
        return self.call(close())

    def other_is_answered(self, port, seconds):
        """Try once from the second address."""
        opened = self.call(self.connect(self.kind.other_client, port, seconds))
        if opened:
            reset(opened[0])
        return bool(opened)

    def is_served(self, seconds=1):
        """Whether all new connections of the last seconds were answered."""
        return self.last_served > max([time.monotonic() - LATE,
                                       *(one + LATE + seconds for one in self.failures[-20:])])

    def find_outages(self, since, moves):
        """The beginnings and ends of the times in which new connections failed, all or a share.

        While nobody has the address, the former master may queue a SYN, and pass it on after the
        move. Whether the answer then arrives is chance, so such a wait counts as a failure, too.
        """
        waited = [began for began, ended in list(self.slow)
                  if any(began < move < ended + SLOW for move in moves)]
        found = []
        for moment in sorted(one for one in [*self.failures, *waited] if one > since):
            if found and moment - found[-1][1] < RECOVERED:
                found[-1][1] = moment + PAUSE
            else:
                found.append([moment, moment + PAUSE])
        return found
