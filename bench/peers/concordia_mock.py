"""gdm-concordia with a mock model: two people and a game master that lets them talk in turn. A message is a line
that one of them says and the other observes."""

import contextlib
import os

import numpy as np
from concordia.environment.engines.sequential import Sequential
from concordia.language_model.no_language_model import NoLanguageModel
from concordia.prefabs.entity import minimal
from concordia.prefabs.game_master import dialogic
from concordia.prefabs.simulation.generic import Simulation
from concordia.typing import prefab

from measure import LINE, Count

STEPS = 1


class Mock(NoLanguageModel):
    """Always gives the same reply, and never ends the game."""

    def sample_text(self, prompt, **_):
        return LINE

    def sample_choice(self, prompt, responses, **_):
        asked = prompt.rpartition("Question:")[2]
        answers = (n for n, letter in enumerate(responses) if f"({letter}) No" in asked)
        choice = next(answers, 0)
        return choice, responses[choice], {}


def person(name):
    return prefab.InstanceConfig("person", prefab.Role.ENTITY, {"name": name})


def main():
    master = {"name": "rules", "next_game_master_name": "rules", "acting_order": "fixed"}
    config = prefab.Config(
        prefabs={"person": minimal.Entity(), "master": dialogic.GameMaster()},
        instances=[
            person("Alice"),
            person("Bob"),
            prefab.InstanceConfig("master", prefab.Role.GAME_MASTER, master),
        ],
    )
    simulation = Simulation(config, Mock(), lambda _: np.ones(3))
    count = Count()
    while count.goes_on():
        Sequential().run_loop(
            simulation.get_game_masters(), simulation.get_entities(), max_steps=STEPS
        )
        count.heard += STEPS
    return count


with open(os.devnull, "w") as nowhere, contextlib.redirect_stdout(nowhere):
    counted = main()
counted.tell()
