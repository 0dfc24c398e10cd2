"""A text game on Parlor: buy something from the shopkeeper, and get past the guard.

    parlor up examples/game/keep.toml --no-start
    python3 examples/game/game.py [ADDRESS]

The characters only say what they do. The game keeps the purse, decides what comes of it, and tells them.
"""

import json
import sys
import urllib.error
import urllib.request
import uuid
from typing import Any

ADDRESS = sys.argv[1] if len(sys.argv) > 1 else "http://127.0.0.1:8000"
PRICES = {"pie": 2, "lantern": 5}
PLACES = {"shop": "odda", "door": "bram"}


def post(path: str, body: dict[str, Any], token: str = "", key: str = "") -> Any:
    headers = {"Content-Type": "application/json"}
    if token:
        headers["Authorization"] = f"Bearer {token}"
    if key:
        headers["Idempotency-Key"] = key
    request = urllib.request.Request(ADDRESS + path, json.dumps(body).encode(), headers)
    try:
        with urllib.request.urlopen(request) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as refusal:
        sys.exit(json.load(refusal)["detail"])
    except urllib.error.URLError:
        sys.exit(f"nobody answers at {ADDRESS}: run parlor up examples/game/keep.toml --no-start")


class Game:
    def __init__(self) -> None:
        account = {"username": f"traveller-{uuid.uuid4().hex[:8]}", "password": uuid.uuid4().hex}
        post("/register", account)
        self.token: str = post("/login", account)["access_token"]
        self.talks: dict[str, str] = {
            place: post("/me/sessions", {"world": "keep", "character": who}, self.token)["id"]
            for place, who in PLACES.items()
        }
        self.place = "shop"
        self.coins = 3
        self.bag: set[str] = set()
        self.is_inside = False

    def say(self, words: str) -> None:
        # Without a pie, no words make the guard open the door: he isn't offered that action.
        possible = ["sell", "open_door"] if "pie" in self.bag else ["sell"]
        line = {"id": str(uuid.uuid4()), "content": words, "actions": possible}
        path = f"/me/sessions/{self.talks[self.place]}/messages"
        reply = post(path, line, self.token)
        while "answer" not in reply and reply.get("state") in ("writing", "slow"):
            reply = post(path, line, self.token)  # with the same id, this only waits
        answer = reply.get("answer") or {"content": reply["message"]}
        print(f"{PLACES[self.place].title()}: {answer['content']}")
        for action in answer.get("actions", []):
            outcome = self.carry_out(action["name"], action["arguments"])
            print(f"  * {outcome}")
            fact = {"text": outcome, "talk": self.talks[self.place]}
            post("/api/worlds/keep/facts", fact, self.token, key=action["id"])

    def carry_out(self, name: str, arguments: dict[str, str]) -> str:
        if name == "open_door":
            self.is_inside = True
            return "Bram takes the pie, and the door swings open."
        item = arguments["item"]
        if self.coins < PRICES[item]:
            return f"The traveller can't pay for the {item}."
        self.coins -= PRICES[item]
        self.bag.add(item)
        return f"The traveller has paid for the {item}."


def main() -> None:
    game = Game()
    print("You want to get into the castle. Type 'shop' or 'door' to go there, or anything else to say it.")
    while not game.is_inside:
        try:
            words = input(f"[{game.place}, {game.coins} coins] ").strip()
        except EOFError:
            return
        if words in PLACES:
            game.place = words
        elif words:
            game.say(words)
    print("You are in.")


if __name__ == "__main__":
    main()
