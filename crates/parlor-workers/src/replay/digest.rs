//! The digest of a prompt.

use parlor_world::{Prompt, Purpose};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

/// The hexadecimal SHA-256 of a dialect's prompt: the world, who speaks to whom and why, the topic, the memory and
/// the lore. It omits everything that depends on how far the word index had got at that moment: recalled lines, mood
/// and bond.
pub fn digest(prompt: &Prompt) -> String {
    let hash = Sha256::digest(canonical(prompt).to_string());
    hex::encode(hash)
}

/// The input of the digest, as JSON whose keys keep this order.
fn canonical(prompt: &Prompt) -> Value {
    let speaker = &*prompt.speaker;
    let purpose = match &prompt.purpose {
        Purpose::Gossip(quote) => json!(["gossip", quote.speaker, quote.text]),
        other => json!([other.id_part()]),
    };
    let memory: Vec<_> = prompt
        .memory
        .iter()
        .map(|line| json!([line.from, line.kind, line.text]))
        .collect();
    json!({
        "world": [prompt.setting.world, prompt.setting.title, prompt.setting.about],
        "speaker": {
            "slug": speaker.slug, "name": speaker.name, "persona": speaker.description(),
            "traits": speaker.traits, "likes": speaker.likes,
            "catchphrases": speaker.catchphrases,
        },
        "conversation": prompt.conversation,
        "to": prompt.to,
        "present": prompt.present,
        "topic": prompt.topic,
        "place": prompt.place,
        "purpose": purpose,
        "memory": memory,
        "lore": prompt.lore.iter().map(|lore| lore.text.as_str()).collect::<Vec<_>>(),
        "order": prompt.order,
        "last": prompt.is_last,
    })
}
