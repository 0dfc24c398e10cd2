"""Each Compose file, taken through the steps of its world: a service is stopped, and then all are replaced."""

import json
import os
import re
import sys
import unittest

from engine import ROOT, docker, image, until
from host_model import NAME, REPLY, host_model
from stack import deployment

sys.path.append(str(ROOT / "examples/bots"))
import tiny_ws

HOGWARTS_CAST = 42
SCENE = re.compile(r"From: .+\nCharacter: .+\nScene: .+\n=+\nSent To: [a-z-]+-messages\n")


def setUpModule():
    image()


def file_of(world):
    return f"deploy/compose/{world}/compose.yaml"


def lines_of(api, conversation):
    items = api.get(f"/api/conversations/{conversation}/messages?limit=100")["items"]
    return [line for line in items if line["kind"] != "aside"]


def all_ten_lines(api, conversation):
    """Waits for the end of a conversation of Friends, and checks that no line is missing or repeated."""
    until("the conversation ends", lambda: api.get(f"/api/conversations/{conversation}")["status"] == "CLOSED")
    lines = lines_of(api, conversation)
    assert [line["order"] for line in lines] == list(range(1, 11)), lines
    return lines


class World(unittest.TestCase):
    def assert_healthy(self, stack, service, world, *flags):
        findings = stack.doctor(service, *flags)
        self.assertEqual([finding for finding in findings if not finding["ok"]], [])
        self.assertIn(f"running: {world}", [finding["detail"] for finding in findings])

    def assert_doctor_misses(self, stack, service, role):
        def has_noticed():
            return any(role in found["detail"] for found in stack.doctor(service) if not found["ok"])

        until(f"the doctor reports that {role} is missing", has_noticed)


class Friends(World):
    def test_friends_finish_their_conversations(self):
        with deployment(file_of("friends")) as stack:
            stack.up()
            api = stack.api("gateway")
            self.assert_healthy(stack, "gateway", "friends")

            first = api.get("/start-convo-bro")["conversationId"]
            opening = all_ten_lines(api, first)[0]
            until("the terminal shows the opening line", lambda: opening["text"][:20] in stack.log("transcript"))

            stack.compose("kill", "rachel")
            waiting = api.post("/api/worlds/friends/conversations", {"from": "Ross", "to": "Rachel"})["conversationId"]
            self.assert_doctor_misses(stack, "gateway", "rachel")
            self.assertEqual(len(lines_of(api, waiting)), 1)
            stack.up()
            before = all_ten_lines(api, waiting)

            interrupted = api.get("/start-convo-bro")["conversationId"]
            stack.down_and_up()
            all_ten_lines(api, interrupted)
            self.assertEqual(lines_of(api, waiting), before)

            self.back_up_and_restore(stack)
            self.assertEqual(lines_of(api, waiting), before)
            all_ten_lines(api, api.get("/start-convo-bro")["conversationId"])

    def back_up_and_restore(self, stack):
        backup = str(stack.checkout / "today.backup")
        stack.run_in("postgres", "pg_dump", "--username=parlor", "--format=custom", "--file=/tmp/today.backup")
        stack.compose("cp", "postgres:/tmp/today.backup", backup)

        stack.compose("down", "--volumes")
        stack.up("postgres")
        stack.compose("cp", backup, "postgres:/tmp/today.backup")
        stack.run_in("postgres", "pg_restore", "--username=parlor", "--dbname=parlor", "/tmp/today.backup")
        stack.up()
        stack.run_in("gateway", "parlor", "restore", "--rouse")

    def test_friends_lose_nothing_when_two_of_three_broker_nodes_are_killed_in_turn(self):
        nodes = ["rabbitmq", "rabbitmq-2", "rabbitmq-3"]
        with deployment(file_of("friends"), dotenv="PARLOR_PACE=3s\n") as stack:
            stack.add_file("cluster.yaml", cluster_of(stack, nodes))
            stack.up(*nodes)
            until("the nodes form a cluster", lambda: running_nodes(stack) == len(nodes))
            stack.up()
            api = stack.api("gateway")

            conversations = []
            for node in nodes[:2]:
                conversations += [api.get("/start-convo-bro")["conversationId"] for _ in range(15)]
                stack.compose("kill", node)
                self.assertTrue(api.get("/api/conversations?status=ACTIVE")["items"])
                stack.up(node)
                until("the node rejoins", lambda: running_nodes(stack) == len(nodes))

            for conversation in conversations:
                all_ten_lines(api, conversation)


def cluster_of(stack, nodes):
    """A Compose file for a broker with the Kubernetes manifests' settings, whose nodes find each other from a list."""
    settings = (ROOT / "deploy/kubernetes/components/rabbitmq/rabbitmq.conf").read_text()
    settings = re.sub(r"^(cluster_formation|total_memory).*\n", "", settings, flags=re.MULTILINE)
    settings += "cluster_formation.peer_discovery_backend = classic_config\n"
    for number, node in enumerate(nodes, 1):
        settings += f"cluster_formation.classic_config.nodes.{number} = rabbit@node-{number}\n"
    (stack.checkout / "deploy/compose/rabbitmq/rabbitmq.conf").write_text(settings)

    # Clients reach any live node under the name `rabbitmq`, as they do through a Kubernetes service.
    services = {
        node: {
            "image": json.loads(stack.compose("config", "--format=json").stdout)["services"]["rabbitmq"]["image"],
            "hostname": f"node-{number}",
            "user": "rabbitmq",
            "environment": {
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-setcookie test",
                "RABBITMQ_CTL_ERL_ARGS": "-setcookie test",
            },
            "volumes": ["../rabbitmq/rabbitmq.conf:/etc/rabbitmq/conf.d/30-parlor.conf:ro"],
            "secrets": [{"source": "rabbitmq-user.conf", "target": "/etc/rabbitmq/conf.d/40-user.conf"}],
            "networks": {"inside": {"aliases": ["rabbitmq", f"node-{number}"]}},
        }
        for number, node in enumerate(nodes, 1)
    }
    return json.dumps({"services": services})


def running_nodes(stack):
    status = stack.compose("exec", "-T", "rabbitmq-3", "rabbitmqctl", "cluster_status", "--formatter=json", check=False)
    return len(json.loads(status.stdout)["running_nodes"]) if status.returncode == 0 else 0


class Hogwarts(World):
    def test_hogwarts_from_the_top_of_the_checkout_loses_nobody(self):
        with deployment("compose.yaml") as stack:
            self.travel(stack)

    @unittest.skipUnless(os.environ.get("PARLOR_TEST_LONG"), "pulls two more images: set PARLOR_TEST_LONG=1")
    def test_hogwarts_with_zookeeper_loses_nobody(self):
        with deployment(file_of("hogwarts"), flags=("--profile", "zookeeper")) as stack:
            self.travel(stack)

    def test_hogwarts_places_ask_the_model_that_dotenv_names(self):
        with host_model() as model, deployment(file_of("hogwarts"), dotenv=f"PARLOR_LLM={model.setting}\n") as stack:
            stack.up()
            master = stack.api("master", 3008)
            self.assertEqual(master.get("/api/worlds/hogwarts")["model"], f"openai:{NAME}")

            master.get("/initate")

            until("a place asks the model where to go", lambda: model.prompts)
            self.lose_a_place_and_restart(stack)

    def travel(self, stack):
        stack.up()
        stack.api("master", 3008).get("/initate")
        self.lose_a_place_and_restart(stack)

    def lose_a_place_and_restart(self, stack):
        master = stack.api("master", 3008)
        self.await_more_scenes(stack)
        self.assert_healthy(stack, "master", "hogwarts")
        self.assertEqual(SCENE.findall(stack.log("library", "hut", "platform", "master")), [], "scenes appear once")

        stack.compose("kill", "hut")
        self.assert_doctor_misses(stack, "master", "place hut")
        stack.up()
        self.await_more_scenes(stack)

        before = self.journeys(master)
        stack.down_and_up()
        self.await_more_scenes(stack)
        after = self.journeys(master)
        for character, moves in before.items():
            self.assertEqual(after[character][: len(moves)], moves, character)

    def await_more_scenes(self, stack):
        def scenes():
            return len(SCENE.findall(stack.log("owl-post")))

        before = scenes()
        until("the terminal shows eight more scenes", lambda: scenes() >= before + 8)

    def journeys(self, master):
        """The ids of everybody's moves, once all places are up. Each character is in exactly one place."""
        until("all places are up", lambda: all(place["up"] for place in master.get("/states")["places"]))
        everybody = [name for place in master.get("/states")["places"] for name in place["characters"]]
        self.assertEqual((len(everybody), len(set(everybody))), (HOGWARTS_CAST, HOGWARTS_CAST))

        slugs = [character["slug"] for character in master.get("/api/worlds/hogwarts/characters?limit=200")["items"]]
        journeys = {slug: master.get(f"/api/characters/{slug}/journey?limit=200")["items"] for slug in slugs}
        return {slug: [move["id"] for move in moves] for slug, moves in journeys.items()}


class Chatter(World):
    def test_chatter_bots_take_their_queues_with_them(self):
        with deployment(file_of("chatter")) as stack:
            stack.up()
            api = stack.api("gateway")
            self.await_a_queue_for_each(stack, 25)
            self.assert_healthy(stack, "gateway", "chatter")
            names = [bot["name"] for bot in api.get("/api/directory")["items"]]
            until("the terminal shows what they say", lambda: any(name in stack.log("transcript") for name in names))

            stack.up("--scale", "bots=3", "--no-recreate")
            self.await_a_queue_for_each(stack, 65)
            _, stopped, killed = stack.containers("bots")
            docker("stop", stopped)
            docker("kill", killed)
            self.await_a_queue_for_each(stack, 25)
            docker("rm", stopped, killed)

            closed = until("a conversation ends", lambda: api.get("/api/conversations?status=CLOSED")["items"])
            before = {conversation["id"]: lines_of(api, conversation["id"]) for conversation in closed}
            stack.down_and_up()
            self.await_a_queue_for_each(stack, 25)
            self.assertEqual({conversation: lines_of(api, conversation) for conversation in before}, before)

    def await_a_queue_for_each(self, stack, count):
        def queues_match():
            bots = {bot["name"] for bot in stack.api("gateway").get("/api/directory?limit=200")["items"]}
            queues = stack.run_in("rabbitmq", "rabbitmqctl", "list_queues", "--silent", "name").split()
            of_bots = {queue.removeprefix("chatter.") for queue in queues if queue.startswith("chatter.")}
            return len(bots) == count and of_bots - {"directory"} == bots

        until(f"there are {count} bots, and only their queues", queues_match)


class Companions(World):
    def test_companions_answer_every_line_with_the_model_that_dotenv_names(self):
        # A .env that is also used outside of containers has addresses that must not reach them.
        local = "PARLOR_LISTEN=127.0.0.1:8001\nPARLOR_STORE_PASSWORD=other\nREDIS_URL=redis://localhost\n"
        with host_model() as model, deployment(file_of("companions"), f"{local}PARLOR_LLM={model.setting}\n") as stack:
            stack.up()
            self.chat(stack)

    def chat(self, stack):
        marla = stack.api("gateway").sign_up("marla")
        self.assertEqual(marla.get("/api/worlds/companions")["model"], f"openai:{NAME}")
        self.assert_healthy(stack, "gateway", "companions", "--token", marla.token)
        lamp = marla.post("/api/characters", {"name": "Mr. Lamp", "system_prompt": "A lamp with a secret."})
        self.assertIn(lamp["id"], [character["id"] for character in marla.get("/characters")["items"]])

        with connect(marla.address(), lamp["id"], marla.token) as socket:
            socket.send(json.dumps({"content": "Hello!"}))
            self.assertEqual(next_frame(socket, "ai_response")["content"], REPLY)

        with connect(stack.api("chat-ws").address(), "tony-stark", marla.token) as socket:
            session = next_frame(socket, "connection")["session_id"]
            stack.compose("kill", "ai-consumer")
            socket.send(json.dumps({"content": "What are you building?"}))
            next_frame(socket, "echo")
            self.assert_doctor_misses(stack, "gateway", "mind")
            stack.up()
            self.assertEqual(next_frame(socket, "ai_response")["content"], REPLY)

        stack.down_and_up()
        lines = stack.api("gateway").sign_in("marla").get(f"/me/sessions/{session}/messages")["items"]
        self.assertEqual([line["content"] for line in lines], ["What are you building?", REPLY])


def connect(address, character, token):
    socket = tiny_ws.connect(f"ws://{address}/ws/{character}?token={token}")
    socket.socket.settimeout(180)
    return socket


def next_frame(socket, kind):
    return next(frame for frame in map(json.loads, socket) if frame["type"] == kind)


class Chatlings(World):
    def test_chatlings_talk_and_keep_their_conversations(self):
        with deployment(file_of("chatlings")) as stack:
            stack.up()
            self.assert_healthy(stack, "gateway", "chatlings")
            marla = stack.api("gateway").sign_up("marla")
            offered = marla.get("/api/chatroom/companions")["items"]
            marla.post("/api/chatroom/companions", {"character": offered[0]["character"]})

            def conversations():
                return [one["id"] for one in marla.get("/api/chatroom/conversations")["items"]]

            first = until("the companions talk at once", conversations)

            stack.compose("kill", "jobs")
            stack.run_in("gateway", "parlor", "account", "promote", "marla")
            marla = stack.api("gateway").sign_in("marla")
            marla.post("/api/chatroom/generate", {})
            self.assertEqual(conversations(), first)
            stack.up()
            until("the run that waited is carried out", lambda: len(conversations()) > len(first))

            before = conversations()
            stack.down_and_up()
            marla = stack.api("gateway").sign_in("marla")
            self.assertEqual(conversations()[-len(before) :], before)
