"""camel-oasis: the accounts of a file of profiles each decide some times, by the model at an address.

oasis_crowd.py PROFILES URL STEPS
"""

import asyncio
import importlib
import logging
import os
import sys


async def main(profiles: str, url: str, steps: int) -> None:
    # Imported by name, since they exist only in the peer's own environment.
    oasis, models, types = map(importlib.import_module, ("oasis", "camel.models", "camel.types"))
    utils = importlib.import_module("camel.utils")

    def count(_: object, messages: list[object]) -> int:
        return len(str(messages)) // 4

    # Its own counter would fetch a vocabulary from the network.
    methods = {"count_tokens_from_messages": count, "encode": lambda _, text: [0] * (len(text) // 4), "decode": str}
    counter = type("Counter", (utils.BaseTokenCounter,), methods)()
    model = models.ModelFactory.create(
        types.ModelPlatformType.OPENAI_COMPATIBLE_MODEL, "mock", url=url, api_key="none", token_counter=counter
    )
    logging.disable(logging.INFO)
    kinds = oasis.ActionType
    actions = [kinds.LIKE_POST, kinds.CREATE_COMMENT, kinds.REPOST, kinds.CREATE_POST, kinds.DO_NOTHING]
    graph = await oasis.generate_reddit_agent_graph(profiles, model, actions)
    database = os.environ["OASIS_DB_PATH"] = os.path.abspath("oasis.db")
    world = oasis.make(agent_graph=graph, platform=oasis.DefaultPlatformType.REDDIT, database_path=database)
    await world.reset()
    agents = [agent for _, agent in graph.get_agents()]
    post = oasis.ManualAction(kinds.CREATE_POST, {"content": "They say the water in the old town makes you forget."})
    await world.step({agent: post for agent in agents[:10]})
    for _ in range(steps):
        await world.step({agent: oasis.LLMAction() for agent in agents})
    await world.close()


asyncio.run(main(sys.argv[1], sys.argv[2], int(sys.argv[3])))
