//! Puts decided lines into words.

use parlor_engine::companions::{Generator, PlannedConversation};
use parlor_engine::sentiment;
use parlor_model::{Dice, Household, Slug, SpeechAct};
use parlor_ports::companions::BulkLine;
use parlor_services::dialect::{PhraseRequest, Phrasing};
use parlor_world::World;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

/// Phrasings by the name of their dialect.
type Phrasings = BTreeMap<String, Arc<dyn Phrasing>>;

/// The phrasing that each character uses.
pub(super) struct Wording {
    phrasings: Vec<SpeakerPhrasing>,
    /// Each character's index into `phrasings`.
    index_by_character: HashMap<Slug, usize>,
}

struct SpeakerPhrasing {
    phrasing: Arc<dyn Phrasing>,
    /// The sentiment of each template, by number; the words filled into it hardly change that.
    sentiments: Vec<f64>,
}

impl Wording {
    /// The wording for a world's cast, or the name of a character that has no phrasing.
    pub(super) fn new(world: &World, by_dialect: &Phrasings) -> Result<Self, String> {
        let mut index_by_dialect: BTreeMap<&str, usize> = BTreeMap::new();
        let mut phrasings = Vec::new();
        let mut index_by_character = HashMap::new();
        for character in &world.cast {
            let phrasing = by_dialect
                .get(&character.dialect)
                .ok_or_else(|| character.name.clone())?;
            let index = *index_by_dialect
                .entry(&character.dialect)
                .or_insert_with(|| {
                    let samples = phrasing.samples();
                    phrasings.push(SpeakerPhrasing {
                        phrasing: Arc::clone(phrasing),
                        sentiments: samples.iter().map(|text| sentiment::score(text)).collect(),
                    });
                    phrasings.len() - 1
                });
            index_by_character.insert(character.slug.clone(), index);
        }
        Ok(Self {
            phrasings,
            index_by_character,
        })
    }

    /// The lines of a conversation, and the numbers of their templates. A template of this conversation or of a
    /// remembered one is not repeated while others remain.
    pub(super) fn lines(
        &self,
        generator: &Generator,
        household: &Household,
        conversation: &PlannedConversation,
        dice: Dice,
    ) -> (Vec<BulkLine>, Vec<u16>) {
        let mut roll = dice.roll("words");
        // The numbers of different dialects are not kept apart. At worst, a fresh line is passed over.
        let mut used_templates: Vec<u32> = household
            .past_conversations
            .iter()
            .flat_map(|past| &past.used_templates)
            .map(|number| u32::from(*number))
            .collect();
        let remembered_count = used_templates.len();

        let mut lines = Vec::with_capacity(conversation.cues.len());
        for cue in &conversation.cues {
            let participant = &conversation.participants[cue.speaker];
            let companion = &household.companions[participant.companion];
            let other = &household.companions[conversation.participants[cue.to].companion];
            let likes = generator
                .character(companion)
                .map(|character| &character.likes);
            let phrase = PhraseRequest {
                act: cue.act,
                tone: cue.tone,
                mood: match cue.act {
                    SpeechAct::Closing => participant.after,
                    _ => participant.before,
                },
                character: companion.character.as_str(),
                topic: &conversation.topic,
                speaker_name: &companion.name,
                other: &other.name,
                like: likes.and_then(|likes| roll.pick(likes)).map(String::as_str),
            };

            // A companion whose character has left the cast uses the dialect of the cast's first member.
            let phrasing_index = self.index_by_character.get(&companion.character).copied();
            let speaker = &self.phrasings[phrasing_index.unwrap_or(0)];
            let (number, text) = speaker.phrasing.say(&phrase, &used_templates, &mut roll);
            used_templates.push(number);
            let sentiment = speaker.sentiments.get(number as usize).copied();
            lines.push(BulkLine {
                speaker: cue.speaker,
                to: cue.to,
                text,
                sentiment: sentiment.unwrap_or(0.0),
            });
        }

        let new_templates = used_templates[remembered_count..]
            .iter()
            .filter_map(|number| u16::try_from(*number).ok())
            .collect();
        (lines, new_templates)
    }
}
