"""agentscope 2: pairs of bots in two processes, talking over the Redis message bus. They use its transient
broadcast, which is its fastest mode and stores nothing."""

import asyncio
import multiprocessing
import os
import sys
from urllib.parse import urlsplit

from agentscope.app.message_bus import RedisMessageBus

from measure import LINE, Count

PAIRS = 50
HERE = f"bench-{os.getpid()}"


def bus():
    redis = urlsplit(os.environ.get("PARLOR_TEST_REDIS_URL", "redis://127.0.0.1:6379"))
    return RedisMessageBus(host=redis.hostname, port=redis.port or 6379, password=redis.password)


async def echo(here, there, ready):
    async with bus() as messages:
        async for said in messages.subscribe(there, on_ready=ready.set):
            await messages.publish(here, said)


def run_echo(here, there, ready):
    asyncio.run(echo(here, there, ready))


async def main():
    spawn = multiprocessing.get_context("spawn")
    ready = spawn.Event()
    there = f"{HERE}-there"
    other = spawn.Process(target=run_echo, args=(HERE, there, ready), daemon=True)
    other.start()
    if not ready.wait(60):
        sys.exit("the other process does not start")
    count = Count()
    async with bus() as messages:
        listening = asyncio.Event()

        async def hear():
            async for said in messages.subscribe(HERE, on_ready=listening.set):
                count.heard += 2
                if not count.goes_on():
                    return
                await messages.publish(there, said)

        hearing = asyncio.create_task(hear())
        await listening.wait()
        for pair in range(PAIRS):
            await messages.publish(there, {"pair": pair, "text": LINE})
        await hearing
    count.tell()
    other.kill()


if __name__ == "__main__":
    asyncio.run(main())
