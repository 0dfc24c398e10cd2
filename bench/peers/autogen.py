"""autogen-core: bots that say again what they hear.

autogen.py pairs    fifty pairs in one process
autogen.py rooms    five rooms of ten in one process; whoever has the word says it to the nine others
autogen.py across   pairs whose two bots are in two processes, by the gRPC runtime and its host
"""

import asyncio
import multiprocessing
import socket
import sys
from dataclasses import dataclass

from autogen_core import (
    AgentId,
    DefaultTopicId,
    MessageContext,
    RoutedAgent,
    SingleThreadedAgentRuntime,
    TypeSubscription,
    message_handler,
    try_get_known_serializers_for_type,
)

from measure import LINE, Count

PAIRS = 50
ROOMS = 5
SEATS = 10


@dataclass
class Line:
    text: str


@dataclass
class Said:
    text: str
    turn: int


class Echo(RoutedAgent):
    def __init__(self):
        super().__init__("says again what it hears")

    @message_handler
    async def hear(self, message: Line, ctx: MessageContext) -> Line:
        return Line(message.text)


class Guest(RoutedAgent):
    """One of ten in a room; they speak in turn."""

    def __init__(self, seat, count):
        super().__init__("has a seat in a room")
        self.seat = seat
        self.count = count

    @message_handler
    async def hear(self, message: Said, ctx: MessageContext) -> None:
        if self.count.hear() and message.turn % SEATS == self.seat:
            topic = DefaultTopicId(type="room", source=self.id.key)
            await self.publish_message(Said(message.text, message.turn + 1), topic)


async def talk(runtime, count, key):
    """One bot of a pair: says a line, then repeats whatever comes back."""
    line = Line(LINE)
    while count.goes_on():
        line = await runtime.send_message(line, AgentId("echo", key))
        count.heard += 2


async def pairs():
    runtime = SingleThreadedAgentRuntime()
    await Echo.register(runtime, "echo", Echo)
    runtime.start()
    count = Count()
    await asyncio.gather(*(talk(runtime, count, str(n)) for n in range(PAIRS)))
    count.tell()
    await runtime.stop()


async def rooms():
    runtime = SingleThreadedAgentRuntime()
    count = Count()
    for seat in range(SEATS):
        name = f"guest{seat}"
        await Guest.register(runtime, name, lambda seat=seat: Guest(seat, count))
        await runtime.add_subscription(TypeSubscription("room", name))
    runtime.start()
    for room in range(ROOMS):
        await runtime.publish_message(Said(LINE, 0), DefaultTopicId("room", str(room)))
    await runtime.stop_when_idle()
    count.tell()


async def worker(address):
    from autogen_ext.runtimes.grpc import GrpcWorkerAgentRuntime

    runtime = GrpcWorkerAgentRuntime(host_address=address)
    runtime.add_message_serializer(try_get_known_serializers_for_type(Line))
    await runtime.start()
    return runtime


async def echo_elsewhere(address, ready):
    runtime = await worker(address)
    await Echo.register(runtime, "echo", Echo)
    ready.set()
    await asyncio.Event().wait()


async def host_elsewhere(address, ready):
    from autogen_ext.runtimes.grpc import GrpcWorkerAgentRuntimeHost

    GrpcWorkerAgentRuntimeHost(address=address).start()
    ready.set()
    await asyncio.Event().wait()


def run_elsewhere(role, address, ready):
    asyncio.run(role(address, ready))


async def across():
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{free.getsockname()[1]}"
    spawn = multiprocessing.get_context("spawn")
    processes = []
    for role in (host_elsewhere, echo_elsewhere):
        ready = spawn.Event()
        process = spawn.Process(target=run_elsewhere, args=(role, address, ready), daemon=True)
        process.start()
        processes.append(process)
        if not ready.wait(60):
            sys.exit("a process of the gRPC runtime does not start")
    runtime = await worker(address)
    count = Count()
    await asyncio.gather(*(talk(runtime, count, str(n)) for n in range(PAIRS)))
    count.tell()
    for process in processes:
        process.kill()


if __name__ == "__main__":
    asyncio.run({"pairs": pairs, "rooms": rooms, "across": across}[sys.argv[1]]())
