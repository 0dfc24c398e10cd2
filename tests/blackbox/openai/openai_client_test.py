"""Tools and structured answers through the official client. Arguments: the base URL, and the model."""

import json
import sys

from openai import OpenAI
from pydantic import BaseModel

client = OpenAI(base_url=sys.argv[1], api_key="none", max_retries=0)
MODEL = sys.argv[2]
PARAMETERS = {"type": "object", "properties": {"door": {"type": "string"}}}
TOOL = {"name": "open_door", "parameters": PARAMETERS}


class Mood(BaseModel):
    line: str
    anger: int


def chat(streamed, **request):
    if not streamed:
        return client.chat.completions.create(model=MODEL, **request).choices[0]
    with client.chat.completions.stream(model=MODEL, **request) as stream:
        return stream.get_final_completion().choices[0]


def respond(streamed, **request):
    if not streamed:
        return client.responses.parse(model=MODEL, **request)
    with client.responses.stream(model=MODEL, **request) as stream:
        return stream.get_final_response()


def opened(arguments):
    return json.loads(arguments)["door"] + " is open"


for streamed in (False, True):
    tools = [{"type": "function", "function": TOOL}]
    talk = [{"role": "user", "content": "Open up!"}]
    first = chat(streamed, messages=talk, tools=tools)
    talk.append(first.message)
    for call in first.message.tool_calls:
        talk.append({"role": "tool", "tool_call_id": call.id, "content": opened(call.function.arguments)})
    print(first.finish_reason, chat(streamed, messages=talk, tools=tools).message.content)

    tools = [{"type": "function", **TOOL}]
    talk = [{"role": "user", "content": "Open up!"}]
    first = respond(streamed, input=talk, tools=tools)
    talk += first.output
    for call in first.output:
        talk.append({"type": "function_call_output", "call_id": call.call_id, "output": opened(call.arguments)})
    print(first.status, respond(streamed, input=talk, tools=tools).output_text)

    print(respond(streamed, input="Well?", text_format=Mood).output_parsed)

talk = [{"role": "user", "content": "Well?"}]
print(client.chat.completions.parse(model=MODEL, messages=talk, response_format=Mood).choices[0].message.parsed)
print(chat(True, messages=talk, response_format=Mood).message.parsed)
