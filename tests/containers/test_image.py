"""The image by itself, started as docs/start/install.md describes."""

import unittest
import uuid
from contextlib import contextmanager

from api import PASSWORD, Api
from engine import docker, image, until
from host_model import NAME, host_model


def setUpModule():
    image()


@contextmanager
def container(*flags):
    name = f"parlor-test-{uuid.uuid4().hex[:8]}"
    docker(
        *("run", "--detach", "--name", name, "--read-only", "-p", "127.0.0.1::8000", "-v", f"{name}:/data"),
        *("--add-host", "host.docker.internal:host-gateway", *flags, image()),
    )
    try:
        api = Api(lambda: docker("port", name, "8000").stdout.strip())
        until("the server is ready", lambda: api.get("/ready"))
        yield name, api
    finally:
        docker("rm", "--force", name)
        docker("volume", "rm", name)


class Image(unittest.TestCase):
    def test_a_new_volume_causes_no_warning_and_keeps_accounts_across_a_restart(self):
        with container() as (name, api):
            api.sign_up("marla")

            docker("restart", name)

            until("Marla can sign in again", lambda: api.sign_in("marla"))
            docker("exec", name, "parlor", "backup", "/data/today.backup")
            log = docker("logs", name)
            self.assertNotIn("WARN", log.stdout + log.stderr)

    def test_an_administrator_finds_and_connects_a_model_on_the_host(self):
        with host_model() as model:
            loopback = f"http://127.0.0.1:{model.server_port}/v1"
            local = {"OLLAMA": "none", "LLAMA_CPP": "none", "LM_STUDIO": loopback}
            with container(*(f"--env=PARLOR_LLM_LOCAL__{key}={value}" for key, value in local.items())) as (name, api):
                docker("exec", "-i", name, "parlor", "account", "create", "marla", "--admin", stdin=PASSWORD)
                operator = api.sign_in("marla")

                with self.assertRaisesRegex(OSError, "the container itself.*host.docker.internal"):
                    operator.post("/api/model/test", {"provider": "openai", "address": loopback, "model": NAME})

                (found,) = operator.post("/api/model/discover", {})["items"]
                self.assertEqual(found["address"], loopback.replace("127.0.0.1", "host.docker.internal"))
                operator.put("/api/model", {"provider": "openai", "address": found["address"], "model": NAME})
                self.assertEqual(api.get("/api/worlds/friends")["model"], f"openai:{NAME}")
