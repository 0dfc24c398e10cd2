"""A small client for Parlor's HTTP API."""

import json
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

PASSWORD = "a long walk by the sea"
JSON = {"content-type": "application/json"}
FORM = {"content-type": "application/x-www-form-urlencoded"}
# The containers' ports are on this machine, so a proxy from the environment must not be used.
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass(frozen=True)
class Api:
    address: Callable[[], str]
    """Returns the host and port. A container gets another port each time it starts."""
    token: str = ""

    def get(self, path: str) -> Any:
        return self.send("GET", path, None, {})

    def post(self, path: str, body: object) -> Any:
        return self.send("POST", path, json.dumps(body).encode(), JSON)

    def put(self, path: str, body: object) -> Any:
        return self.send("PUT", path, json.dumps(body).encode(), JSON)

    def send(self, method: str, path: str, data: bytes | None, headers: dict[str, str]) -> Any:
        if self.token:
            headers = headers | {"authorization": f"Bearer {self.token}"}
        request = urllib.request.Request(f"http://{self.address()}{path}", data, headers, method=method)
        try:
            with OPENER.open(request, timeout=60) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise OSError(f"{path}: {error.code} {error.read().decode()}") from None

    def sign_up(self, username: str) -> Api:
        self.post("/register", {"username": username, "name": username.title(), "password": PASSWORD})
        return self.sign_in(username)

    def sign_in(self, username: str) -> Api:
        form = urllib.parse.urlencode({"username": username, "password": PASSWORD})
        tokens = self.send("POST", "/login", form.encode(), FORM)
        return replace(self, token=tokens["access_token"])
