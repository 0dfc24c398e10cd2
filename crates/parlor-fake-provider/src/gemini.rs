//! Gemini's `generateContent`.

use serde_json::{Value, json};

use crate::tools;
use crate::wire::{FakeReply, Question, Wire, content, event};

pub(crate) struct Gemini;

impl Wire for Gemini {
    /// The model and streaming mode are in the path, so the server fills them in.
    fn question(&self, body: &Value) -> Question {
        let turns = body["contents"].as_array();
        let last = turns.and_then(|turns| turns.iter().rfind(|turn| turn["role"] == "user"));
        Question {
            model: String::new(),
            system: content(body.pointer("/systemInstruction/parts")),
            user: content(last.and_then(|turn| turn.get("parts"))),
            schema: body
                .pointer("/generationConfig/responseJsonSchema")
                .cloned(),
            streamed: false,
        }
    }

    fn whole(&self, said: &FakeReply) -> Value {
        if said.refused {
            return json!({
                "promptFeedback": {"blockReason": "SAFETY"}, "usageMetadata": usage(said),
            });
        }
        candidate(said, &said.text, Some(stop(said)))
    }

    fn frames(&self, said: &FakeReply) -> Vec<String> {
        if said.refused {
            let mut last = candidate(said, "", Some("SAFETY"));
            last["candidates"][0]["content"] = json!({});
            return vec![event(&last)];
        }
        let mut pieces: Vec<&str> = said.pieces().collect();
        let last = pieces.pop().unwrap_or_default();
        pieces
            .into_iter()
            .map(|piece| event(&candidate(said, piece, None)))
            .chain([event(&candidate(said, last, Some(stop(said))))])
            .collect()
    }

    fn error(&self, status: u16) -> Value {
        let (code, word, reason) = match status {
            400 | 401 => (400, "INVALID_ARGUMENT", Some("API_KEY_INVALID")),
            404 => (404, "NOT_FOUND", None),
            429 => (429, "RESOURCE_EXHAUSTED", None),
            503 => (503, "UNAVAILABLE", None),
            other => (other, "INTERNAL", None),
        };
        let details = reason.map(|reason| {
            json!([{
                "@type": "type.googleapis.com/google.rpc.ErrorInfo", "reason": reason,
                "domain": "googleapis.com",
            }])
        });
        json!({"error": {
            "code": code, "message": "It failed.", "status": word,
            "details": details.unwrap_or_else(|| json!([])),
        }})
    }
}

fn candidate(said: &FakeReply, text: &str, finish: Option<&str>) -> Value {
    let text = (!text.is_empty()).then(|| json!({"text": text}));
    let calls = tools::gemini_parts(said).filter(|_| finish.is_some());
    let parts = Vec::from_iter(text.into_iter().chain(calls));
    let mut candidate = json!({"content": {"role": "model", "parts": parts}, "index": 0});
    if let Some(finish) = finish {
        candidate["finishReason"] = json!(finish);
    }
    json!({
        "candidates": [candidate], "usageMetadata": usage(said), "modelVersion": said.model,
    })
}

fn stop(said: &FakeReply) -> &'static str {
    if said.out_of_tokens {
        "MAX_TOKENS"
    } else {
        "STOP"
    }
}

fn usage(said: &FakeReply) -> Value {
    json!({
        "promptTokenCount": said.tokens_in, "candidatesTokenCount": said.tokens_out,
        "thoughtsTokenCount": said.thought,
        "totalTokenCount": said.tokens_in + said.tokens_out + said.thought,
    })
}
