"""A stand-in for a language model that runs on the host and speaks OpenAI's API."""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from engine import docker

NAME = "on-the-host"
REPLY = "The kettle is on, and the host is answering."


class ModelServer(ThreadingHTTPServer):
    def __init__(self, address: str) -> None:
        super().__init__((address, 0), ModelHandler)
        self.prompts: list[str] = []

    @property
    def setting(self) -> str:
        """The value of PARLOR_LLM with which a container reaches this server."""
        return f"openai:{NAME}@http://host.docker.internal:{self.server_port}/v1"


class ModelHandler(BaseHTTPRequestHandler):
    server: ModelServer

    def do_GET(self) -> None:
        self.respond("application/json", json.dumps({"data": [{"id": NAME}]}))

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        self.server.prompts.append(json.dumps(request.get("messages")))

        message = {"role": "assistant", "content": REPLY}
        if request.get("stream"):
            chunk = {"choices": [{"index": 0, "delta": message, "finish_reason": "stop"}]}
            self.respond("text/event-stream", f"data: {json.dumps(chunk)}\n\ndata: [DONE]\n\n")
        else:
            whole = {"choices": [{"index": 0, "message": message, "finish_reason": "stop"}]}
            self.respond("application/json", json.dumps(whole))

    def respond(self, content_type: str, body: str) -> None:
        self.send_response(200)
        self.send_header("content-type", content_type)
        self.send_header("content-length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, format: str, *args: object) -> None:
        """Keeps requests out of the tests' output."""


@contextmanager
def host_model() -> Iterator[ModelServer]:
    """Serves on a free port, at the address that `host.docker.internal` leads to and at no other."""
    bridge = docker("network", "inspect", "bridge", "--format={{(index .IPAM.Config 0).Gateway}}").stdout.strip()
    try:
        server = ModelServer(bridge)
    except OSError:
        # The engine runs in a virtual machine, which forwards that name to this machine's loopback.
        server = ModelServer("127.0.0.1")

    with server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
