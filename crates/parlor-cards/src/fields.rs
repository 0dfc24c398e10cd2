//! The fields of a card that Parlor uses.

use super::limits::GREETINGS_MAX;
use super::lore::LoreRole;
use super::members::Members;
use super::nickname_in;

/// Maximum number of tags and assets that are read.
const LIST_MAX: usize = 2_000;

/// The fields of a card, named as in the format. Macros in the texts are not yet expanded.
#[derive(Debug, Clone, Default)]
pub struct CardFields {
    /// The character's name; never empty.
    pub name: String,
    /// Replaces the name as the value of `{{char}}`. Limited to the length of a name in a world, because a text may
    /// repeat it many times.
    pub nickname: Option<String>,
    pub description: String,
    /// A short version of the description.
    pub personality: String,
    pub scenario: String,
    /// The greeting.
    pub first_mes: String,
    pub alternate_greetings: Vec<String>,
    pub group_only_greetings: Vec<String>,
    /// Example dialogues, each after a line `<START>`.
    pub mes_example: String,
    /// Instructions for a model, in place of the program's own.
    pub system_prompt: String,
    /// Instructions for a model, placed after the conversation history.
    pub post_history_instructions: String,
    /// Notes for the card's users; a model never sees them.
    pub creator_notes: String,
    /// Who made it; a model never sees it.
    pub creator: String,
    /// The card's own version; a model never sees it.
    pub character_version: String,
    /// For sorting; a model never sees them.
    pub tags: Vec<String>,
    /// Pictures, sounds and the like that the card names.
    pub assets: Vec<Asset>,
    /// A prompt inserted into the conversation history (`extensions.depth_prompt`).
    pub depth_prompt: Option<DepthPrompt>,
}

/// A note from the card's author that is inserted into the conversation history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DepthPrompt {
    pub text: String,
    /// Inserted this many lines before the end.
    pub depth: u32,
    /// The role that the note is attributed to.
    pub role: LoreRole,
}

impl DepthPrompt {
    const DEFAULT_DEPTH: u32 = 4;

    fn read(data: &Members) -> Option<Self> {
        let prompt = data.object("extensions")?.object("depth_prompt")?;
        let text = prompt.text("prompt");
        (!text.trim().is_empty()).then(|| Self {
            text,
            depth: prompt.count("depth").unwrap_or(Self::DEFAULT_DEPTH),
            role: LoreRole::read(&prompt.text("role")).unwrap_or_default(),
        })
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Asset {
    /// `icon`, `background`, `emotion`, ..
    pub kind: String,
    /// Where it is: inside the archive, in the text itself, or on the network (never fetched).
    pub uri: String,
    /// Distinguishes assets of the same kind.
    pub name: String,
}

impl CardFields {
    pub(super) fn read(data: &Members) -> Self {
        let assets = data.objects("assets").take(LIST_MAX);
        Self {
            name: data.text("name").trim().to_owned(),
            nickname: nickname_in(data),
            description: data.text("description"),
            personality: data.text("personality"),
            scenario: data.text("scenario"),
            first_mes: data.text("first_mes"),
            alternate_greetings: data.texts("alternate_greetings", GREETINGS_MAX),
            group_only_greetings: data.texts("group_only_greetings", GREETINGS_MAX),
            mes_example: data.text("mes_example"),
            system_prompt: data.text("system_prompt"),
            post_history_instructions: data.text("post_history_instructions"),
            creator_notes: data.text("creator_notes"),
            creator: data.text("creator"),
            character_version: data.text("character_version"),
            tags: data.texts("tags", LIST_MAX),
            assets: assets.map(|asset| Asset::read(&asset)).collect(),
            depth_prompt: DepthPrompt::read(data),
        }
    }

    /// The greetings for a talk between two: the first message (0) and the alternate greetings (from 1).
    pub fn chat_greetings(&self) -> impl Iterator<Item = (usize, &str)> {
        self.all_greetings()
            .take_while(|(index, _)| *index <= self.alternate_greetings.len())
    }

    /// The greetings for a talk between two, followed by those for groups only. Skips empty ones; each comes with its
    /// index in the format.
    pub fn all_greetings(&self) -> impl Iterator<Item = (usize, &str)> {
        std::iter::once(&self.first_mes)
            .chain(&self.alternate_greetings)
            .chain(&self.group_only_greetings)
            .map(String::as_str)
            .enumerate()
            .filter(|(_, text)| !text.trim().is_empty())
    }

    /// Every text that is spoken or sent to a model, except for lore.
    pub fn spoken_texts(&self) -> impl Iterator<Item = &str> {
        let single_texts = [
            &self.description,
            &self.personality,
            &self.scenario,
            &self.first_mes,
            &self.mes_example,
            &self.system_prompt,
            &self.post_history_instructions,
        ];
        single_texts
            .into_iter()
            .chain(&self.alternate_greetings)
            .chain(&self.group_only_greetings)
            .chain(self.depth_prompt.iter().map(|note| &note.text))
            .map(String::as_str)
    }

    /// An estimate of the memory that the fields take, in bytes.
    pub(super) fn memory_bytes(&self) -> usize {
        const STRING_BYTES: usize = 2 * size_of::<String>();
        let assets = self.assets.iter();
        let others = [
            &self.name,
            &self.creator_notes,
            &self.creator,
            &self.character_version,
        ]
        .into_iter()
        .chain(&self.tags)
        .chain(assets.flat_map(|asset| [&asset.kind, &asset.uri, &asset.name]));
        self.spoken_texts()
            .chain(others.map(String::as_str))
            .map(|text| STRING_BYTES + text.len())
            .sum()
    }

    pub(super) fn warning_of_remote_assets(&self) -> Option<String> {
        let remote = self.assets.iter().filter(|asset| asset.is_remote()).count();
        (remote > 0).then(|| {
            format!(
                "{remote} of the card's assets {} not in the file; nothing is fetched from the network",
                if remote == 1 { "is" } else { "are" }
            )
        })
    }

    /// What `{{char}}` stands for.
    pub fn short_name(&self) -> &str {
        self.nickname.as_deref().unwrap_or(&self.name)
    }

    /// The asset that is the character's picture: the main icon, or the only one.
    pub fn icon(&self) -> Option<&Asset> {
        let mut icons = self.assets.iter().filter(|asset| asset.kind == "icon");
        icons
            .clone()
            .find(|asset| asset.name == "main")
            .or_else(|| icons.next())
    }
}

impl Asset {
    fn read(object: &Members) -> Self {
        Self {
            kind: object.text("type"),
            uri: object.text("uri"),
            name: object.text("name"),
        }
    }

    /// The path inside a CHARX archive, if the asset is there. Both spellings of the scheme are
    /// in use.
    pub fn embedded_path(&self) -> Option<&str> {
        ["embeded://", "embedded://"]
            .iter()
            .find_map(|scheme| self.uri.strip_prefix(scheme))
    }

    /// True when the asset would have to be fetched from somewhere.
    fn is_remote(&self) -> bool {
        self.embedded_path().is_none()
            && !["data:", "ccdefault:", "__asset:"]
                .iter()
                .any(|scheme| self.uri.starts_with(scheme))
    }
}
