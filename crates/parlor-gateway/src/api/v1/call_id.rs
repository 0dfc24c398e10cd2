//! Encodes and decodes the id of a tool call. Nothing is stored, and the id is the only field that
//! every client sends back, so it also carries the reasoning or signature that the provider needs
//! to see again.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use parlor_model::generation::client::ToolCall;
use uuid::Uuid;

const SIGNATURE_SEPARATOR: &str = "__signed__";

/// The id of `call`, which is number `index` in the answer `answer`.
pub(super) fn encode(call: &ToolCall, answer: Uuid, index: usize) -> String {
    let mut id = match call.id.as_str() {
        "" => format!("call_{}{index}", answer.simple()),
        given => given.to_owned(),
    };
    if let Some(signature) = &call.signature {
        id.push_str(SIGNATURE_SEPARATOR);
        BASE64_URL_SAFE_NO_PAD.encode_string(signature, &mut id);
    }
    id
}

/// Parses an id into the provider's id and the signature.
pub(super) fn decode(sent: &str) -> ToolCall {
    let (id, signature) = match split_signature(sent) {
        Some((id, signature)) => (id, Some(signature)),
        None => (sent, None),
    };
    ToolCall {
        id: id.to_owned(),
        signature,
        ..ToolCall::default()
    }
}

fn split_signature(sent: &str) -> Option<(&str, String)> {
    let (id, signature) = sent.split_once(SIGNATURE_SEPARATOR)?;
    let signature = BASE64_URL_SAFE_NO_PAD.decode(signature).ok()?;
    Some((id, String::from_utf8(signature).ok()?))
}
