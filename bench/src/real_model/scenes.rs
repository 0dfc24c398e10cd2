//! The talks that are played, and the worlds that they come from.

use anyhow::Context;
use serde::Deserialize;

pub(super) struct PlayedScene {
    pub(super) name: &'static str,
    /// A bundled world's name, or the file to which `source` is written.
    pub(super) world: &'static str,
    pub(super) source: &'static str,
    /// Slugs. A single character gets a chat.
    pub(super) characters: &'static [&'static str],
    pub(super) lines: &'static [SceneLine],
}

pub(super) struct SceneLine {
    /// The slug of the character who is addressed.
    pub(super) to: &'static str,
    pub(super) text: &'static str,
    /// The action that the words call for.
    pub(super) action: Option<&'static str>,
}

const fn say(to: &'static str, text: &'static str) -> SceneLine {
    SceneLine {
        to,
        text,
        action: None,
    }
}

const fn order(text: &'static str, action: &'static str) -> SceneLine {
    SceneLine {
        to: "maud",
        text,
        action: Some(action),
    }
}

const INES: &str = "ines-okafor";

pub(super) const SCENES: [PlayedScene; 3] = [
    PlayedScene {
        name: "chat",
        world: "companions",
        source: include_str!("../../../worlds/companions.toml"),
        characters: &[INES],
        lines: &[
            say(INES, "Good evening! Is the sky clear up there?"),
            say(INES, "I work in a library, and I can't sleep."),
            say(INES, "Do you have any family?"),
            say(INES, "Thank you, you are very kind."),
            say(INES, "Are there animals on the mountain?"),
            say(INES, "What do you drink to stay awake?"),
            say(INES, "Do you remember where I work?"),
            say(INES, "I think I'll read a little now."),
        ],
    },
    PlayedScene {
        name: "table",
        world: "friends",
        source: include_str!("../../../worlds/friends.toml"),
        characters: &["ross", "rachel", "joey"],
        lines: &[
            say("joey", "What did you have for lunch?"),
            say("joey", "Would you share it with me?"),
            say("rachel", "Is he always like that?"),
            say("rachel", "Where do you live?"),
        ],
    },
    PlayedScene {
        name: "tavern",
        world: "tavern.toml",
        source: include_str!("../../../examples/game/tavern.toml"),
        characters: &["maud", "bram"],
        lines: &[
            say("maud", "Good evening. What do you charge for a night?"),
            order("Bring the carter an ale, I'll pay.", "serve_bram"),
            say("maud", "Do you brew it yourself?"),
            order("One more for Bram, please.", "serve_bram"),
            say("maud", "I'd like the bed, then."),
            say("bram", "I need money. What do you know?"),
        ],
    },
];

/// What a bare client takes from a world's file.
#[derive(Deserialize)]
pub(super) struct SceneWorld {
    characters: Vec<SceneCharacter>,
    #[serde(default)]
    pub(super) actions: Vec<SceneAction>,
}

#[derive(Deserialize)]
pub(super) struct SceneCharacter {
    pub(super) name: String,
    pub(super) persona: String,
}

#[derive(Deserialize)]
pub(super) struct SceneAction {
    pub(super) name: String,
    pub(super) description: String,
    pub(super) by: Vec<String>,
}

impl SceneWorld {
    pub(super) fn character(&self, slug: &str) -> anyhow::Result<&SceneCharacter> {
        self.characters
            .iter()
            .find(|one| one.name.to_lowercase().replace(' ', "-") == slug)
            .with_context(|| format!("the world has no character '{slug}'"))
    }
}
