"""camel-oasis: groups of ten whose members say lines through the channel of the platform, which writes them to
SQLite. A thousand members wait for their replies at the same time, since the channel is polled ten times a second."""

import asyncio
import os

from oasis.social_platform.channel import Channel
from oasis.social_platform.platform import Platform
from oasis.social_platform.typing import ActionType

from measure import LINE, Count

MEMBERS = 1_000
SEATS = 10


async def ask(channel, member, message, action):
    ticket = await channel.write_to_receive_queue((member, message, action))
    _, _, reply = await channel.read_from_send_queue(ticket)
    if not reply["success"]:
        raise RuntimeError(reply["error"])
    return reply


async def join(channel, member, group):
    await ask(channel, member, (f"bot{member}", f"bot{member}", "a bot"), ActionType.SIGNUP)
    if member % SEATS == 0:
        reply = await ask(channel, member, f"room {member}", ActionType.CREATE_GROUP)
        group.set_result(reply["group_id"])
    else:
        await ask(channel, member, await group, ActionType.JOIN_GROUP)


async def talk(channel, member, group, count):
    while count.goes_on():
        await ask(channel, member, (group, LINE), ActionType.SEND_TO_GROUP)
        count.heard += 1


async def main():
    channel = Channel()
    platform = Platform(os.path.abspath("oasis.db"), channel, recsys_type="reddit")
    running = asyncio.create_task(platform.running())
    groups = [asyncio.get_running_loop().create_future() for _ in range(MEMBERS // SEATS)]
    members = range(MEMBERS)
    await asyncio.gather(*(join(channel, n, groups[n // SEATS]) for n in members))
    count = Count()
    talking = (talk(channel, n, groups[n // SEATS].result(), count) for n in members)
    await asyncio.gather(*talking)
    count.tell()
    await channel.write_to_receive_queue((None, None, ActionType.EXIT))
    await running


asyncio.run(main())
