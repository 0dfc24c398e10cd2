"""A text game on Parlor: buy something from the shopkeeper, and get past the guard. README.md says how to run it.

The characters only say what they do. The game keeps the purse, decides what comes of it, and tells them.
"""

import json
import os
import sys
import urllib.error
import urllib.parse
import urllib.request
import uuid
from dataclasses import asdict, dataclass, field
from typing import Any

ADDRESS = sys.argv[1] if len(sys.argv) > 1 else "http://127.0.0.1:8000"
KEY = os.environ.get("PARLOR_KEY", "").strip()
PLAYER = os.environ.get("PLAYER", "traveller")
PLAYTHROUGH = "/me/playthroughs/keep"
PRICES = {"pie": 2, "lantern": 5}
PLACES = {"shop": "odda", "door": "bram"}
HELP = """You want to get into the castle. Type one of these words, or anything else to say it:
  shop, door    go there
  search        look around
  knock         hammer on the door
  save, load    keep this moment, or go back to it"""


class Refused(Exception):
    """Parlor has refused a request. The message says why."""


def send(method: str, path: str, body: Any = None, bearer: str = "", once: str = "") -> Any:
    headers = {"Content-Type": "application/json"}
    if bearer:
        headers["Authorization"] = f"Bearer {bearer}"
    if once:
        headers["Idempotency-Key"] = once
    data = None if body is None else json.dumps(body).encode()

    try:
        with urllib.request.urlopen(urllib.request.Request(ADDRESS + path, data, headers, method=method)) as answer:
            return json.loads(answer.read() or "null")
    except urllib.error.HTTPError as refusal:
        raise Refused(json.load(refusal)["detail"]) from None
    except urllib.error.URLError:
        sys.exit(f"nobody answers at {ADDRESS}: run parlor up examples/game/keep.toml --no-start")


def sign_in() -> str:
    """Returns the player's token. Without a key, the player gets a new account each time."""
    if KEY:
        return str(send("POST", "/api/tokens", {"user": PLAYER}, KEY)["access_token"])
    account = {"username": f"traveller-{uuid.uuid4().hex[:8]}", "password": uuid.uuid4().hex}
    send("POST", "/register", account)
    return str(send("POST", "/login", account)["access_token"])


@dataclass
class State:
    """What the game keeps itself. It goes into a save together with what Parlor keeps."""

    place: str = "shop"
    coins: int = 3
    bag: list[str] = field(default_factory=list)


class Game:
    def __init__(self) -> None:
        self.token = sign_in()
        self.state = State()
        self.is_inside = False

        send("DELETE", PLAYTHROUGH, bearer=self.token)
        self.talks: dict[str, str] = {
            who: send("POST", "/me/sessions", {"world": "keep", "character": who}, self.token)["id"]
            for who in PLACES.values()
        }

    def say(self, words: str) -> None:
        # Without a pie, no words make the guard open the door: he isn't offered that action.
        possible = ["sell", "open_door"] if "pie" in self.state.bag else ["sell"]
        self.exchange({"content": words, "actions": possible})

    def knock(self) -> None:
        self.state.place = "door"
        self.exchange({"content": "The traveller hammers on the door.", "narration": True, "actions": ["fine"]})

    def exchange(self, line: dict[str, Any]) -> None:
        """Sends a line or an event to the character who is here, and carries out what they do."""
        who = PLACES[self.state.place]
        path = f"/me/sessions/{self.talks[who]}/messages"
        line["id"] = str(uuid.uuid4())
        reply = send("POST", path, line, self.token)
        while "answer" not in reply and reply.get("state") in ("writing", "slow"):
            reply = send("POST", path, line, self.token)  # With the same id, this only waits.

        answer = reply.get("answer") or {"content": reply["message"]}
        print(f"{who.title()}: {answer['content']}")
        for action in answer.get("actions", []):
            outcome = self.carry_out(action["name"], action["arguments"])
            print(f"  * {outcome}")
            fact = {"text": outcome, "talk": self.talks[who]}
            send("POST", "/api/worlds/keep/facts", fact, KEY or self.token, once=action["id"])

    def carry_out(self, name: str, arguments: dict[str, str]) -> str:
        state = self.state
        if name == "open_door":
            self.is_inside = True
            return "Bram takes the pie, and the door swings open."
        if name == "fine":
            state.coins = max(0, state.coins - 2)
            return "Bram has fined the traveller for the noise."

        item = arguments["item"]
        if state.coins < PRICES[item]:
            return f"The traveller can't pay for the {item}."
        state.coins -= PRICES[item]
        state.bag.append(item)
        return f"The traveller has paid for the {item}."

    def search(self) -> None:
        if self.state.place != "door" or "letter" in self.state.bag:
            print("You find nothing.")
            return
        # Only the game can give a fact. From now on, Bram tells his secret when he is asked.
        player = urllib.parse.quote(PLAYER, safe="")
        letter = send("POST", f"/api/worlds/keep/players/{player}/facts", {"id": "letter"}, KEY)
        self.state.bag.append("letter")
        print(f"You find a letter. {letter['text']}")

    def save(self) -> None:
        send("PUT", f"{PLAYTHROUGH}/saves/quick", {"data": asdict(self.state)}, self.token)
        print("Saved.")

    def load(self) -> None:
        loaded = send("POST", f"{PLAYTHROUGH}/saves/quick/load", bearer=self.token)
        self.state = State(**loaded["data"])
        self.talks = {talk["characters"][0]: talk["id"] for talk in loaded["talks"]}
        print("Loaded.")

    def play(self, words: str) -> None:
        commands = {"search": self.search, "knock": self.knock, "save": self.save, "load": self.load}
        if words in PLACES:
            self.state.place = words
        elif words in commands:
            commands[words]()
        elif words:
            self.say(words)


def main() -> None:
    try:
        game = Game()
    except Refused as refusal:
        sys.exit(str(refusal))

    print(HELP)
    while not game.is_inside:
        try:
            game.play(input(f"[{game.state.place}, {game.state.coins} coins] ").strip())
        except Refused as refusal:
            print(refusal)
        except EOFError:
            return
    print("You are in.")


if __name__ == "__main__":
    main()
