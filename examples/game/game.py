"""A text game on Parlor: get a bed at the Drowned Goose. docs/program/game.md explains it step by step.

Parlor keeps the purse and the story. The game keeps only the bag, which it fills from the characters' actions.
"""

import json
import os
import sys
import urllib.error
import urllib.parse
import urllib.request
import uuid
from typing import Any

ADDRESS = sys.argv[1] if len(sys.argv) > 1 else "http://127.0.0.1:8000"
KEY = os.environ.get("PARLOR_KEY", "").strip()
USER = os.environ.get("PLAYER", "traveller")
PLAYER = f"/api/worlds/tavern/players/{urllib.parse.quote(USER, safe='')}"
HELP = """You need a bed for the night. Type one of these words, or anything else to say it:
  maud, bram    turn to the innkeeper, or to the old man by the fire
  search        look around
  sleep         go upstairs
  again, undo   have the last answer written again, or delete it
  save, load    keep this moment, or go back to it"""


class Refused(Exception):
    """Parlor has refused a request. The message says why."""


def send(method: str, path: str, bearer: str, body: Any = None) -> Any:
    headers = {"Content-Type": "application/json", "Authorization": f"Bearer {bearer}"}
    data = None if body is None else json.dumps(body).encode()

    try:
        with urllib.request.urlopen(urllib.request.Request(ADDRESS + path, data, headers, method=method)) as answer:
            return json.loads(answer.read() or "null")
    except urllib.error.HTTPError as refusal:
        raise Refused(json.load(refusal)["detail"]) from None
    except urllib.error.URLError:
        sys.exit(f"nobody answers at {ADDRESS}: run parlor up examples/game/tavern.toml")


class Game:
    def __init__(self) -> None:
        self.token = send("POST", "/api/tokens", KEY, {"user": USER})["access_token"]
        self.editor = send("POST", "/api/tokens", KEY, {"user": USER, "may_edit": True})["access_token"]
        send("DELETE", "/me/playthroughs/tavern", self.editor)
        room = send("POST", "/me/rooms", self.token, {"world": "tavern", "characters": ["maud", "bram"]})
        self.lines = f"/me/rooms/{room['id']}/messages"

        self.facing = "maud"
        self.bag: dict[str, str] = {}  # What the player carries, by the id of the action that gave it.
        self.last_answer: Any = None
        self.is_asleep = False

    def say(self, words: str, is_event: bool = False) -> None:
        line = {"id": str(uuid.uuid4()), "content": words, "to": self.facing, "narration": is_event}
        token = self.editor if is_event else self.token
        reply = send("POST", self.lines, token, line)
        while reply.get("state") in ("writing", "slow"):
            reply = send("POST", self.lines, token, line)  # With the same id, this only waits.
        self.show(reply)

    def show(self, reply: Any) -> None:
        for answer in reply["answers"]:
            print(f"{answer['from']}: {answer['content']}")
            self.carry_out(answer)
            self.last_answer = answer
        if "message" in reply:
            print(f"({reply['message']})")

    def carry_out(self, line: Any) -> None:
        for action in line.get("actions", []):
            if action["name"] == "rent_bed":
                self.bag[action["id"]] = "key"
        for withdrawn in line.get("withdrawn", []):
            self.bag.pop(withdrawn, None)

    def again(self) -> None:
        self.show(send("POST", f"{self.lines}/{self.last_answer['id']}/regenerate", self.editor, {"wait": True}))

    def undo(self) -> None:
        send("DELETE", f"{self.lines}/{self.last_answer['id']}", self.editor)
        page = send("GET", f"{self.lines}?after={self.last_answer['order'] - 1}&limit=1", self.token)
        self.carry_out(page["items"][0])
        self.last_answer = None

    def search(self) -> None:
        values = send("GET", f"{PLAYER}/values", KEY)["values"]
        if values["found_purse"] or "purse" not in send("GET", f"{PLAYER}/facts", KEY)["known"]:
            print("You find nothing.")
            return

        change = {"values": {"coins": values["coins"] + 5, "found_purse": True}, "expected": values}
        send("PATCH", f"{PLAYER}/values", KEY, change)
        print("You find a purse with five coins.")
        self.say("The traveller lifts the hearthstone, and pockets a purse.", is_event=True)

    def sleep(self) -> None:
        self.is_asleep = "key" in self.bag.values()
        print("You sleep like a stone." if self.is_asleep else "Every door upstairs is locked.")

    def save(self) -> None:
        send("PUT", f"{PLAYER}/saves/quick", KEY, {"data": self.bag})
        print("Saved.")

    def load(self) -> None:
        loaded = send("POST", f"{PLAYER}/saves/quick/load", KEY)
        self.bag = loaded["data"]
        self.lines = f"/me/rooms/{loaded['talks'][0]['id']}/messages"
        self.last_answer = None
        print("Loaded.")

    def status(self) -> str:
        values = send("GET", "/me/playthroughs/tavern", self.token)["values"]
        return ", ".join([self.facing, f"{values['coins']} coins", *self.bag.values()])

    def play(self, words: str) -> None:
        commands = {command.__name__: command for command in (self.search, self.sleep, self.save, self.load)}
        revisions = {"again": self.again, "undo": self.undo}
        if words in ("maud", "bram"):
            self.facing = words
        elif words in commands:
            commands[words]()
        elif words in revisions and self.last_answer is None:
            print("There is no answer to change.")
        elif words in revisions:
            revisions[words]()
        elif words:
            self.say(words)


def main() -> None:
    if not KEY:
        sys.exit("the game needs its key: export PARLOR_KEY=$(parlor key create --people --name tavern)")
    try:
        game = Game()
    except Refused as refusal:
        sys.exit(str(refusal))

    print(HELP)
    while not game.is_asleep:
        try:
            game.play(input(f"[{game.status()}] ").strip())
        except Refused as refusal:
            print(refusal)
        except EOFError:
            return


if __name__ == "__main__":
    main()
