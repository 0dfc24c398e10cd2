"""agentscope 1: rooms of ten at a message hub. Each speaker repeats the previous line."""

import asyncio

from agentscope.agent import AgentBase
from agentscope.message import Msg
from agentscope.pipeline import MsgHub

from measure import LINE, Count

ROOMS = 5
SEATS = 10


class Guest(AgentBase):
    def __init__(self, name, count):
        super().__init__()
        self.name = name
        self.count = count
        self.latest = Msg(name, LINE, "assistant")

    async def observe(self, msg):
        self.latest = msg
        self.count.heard += 1

    async def reply(self):
        return Msg(self.name, self.latest.content, "assistant")


async def room(count):
    guests = [Guest(f"guest{seat}", count) for seat in range(SEATS)]
    async with MsgHub(participants=guests):
        while True:
            for guest in guests:
                await guest()
                if not count.goes_on():
                    return


async def main():
    count = Count()
    await asyncio.gather(*(room(count) for _ in range(ROOMS)))
    count.tell()


asyncio.run(main())
