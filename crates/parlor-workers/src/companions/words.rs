//! Puts decided lines into words.

use parlor_engine::companions::{Generator, PlannedConversation};
use parlor_engine::sentiment;
use parlor_model::{Dice, Household, Slug, World};
use parlor_ports::companions::BulkLine;
use parlor_ports::dialect::{PhraseRequest, Phrasing};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

/// Phrasings by the name of their dialect.
type Phrasings = BTreeMap<String, Arc<dyn Phrasing>>;

/// The phrasing that each character uses.
pub(super) struct Wording {
    phrasings: Vec<SpeakerPhrasing>,
    /// Each character's index into `phrasings`.
    of: HashMap<Slug, usize>,
}

struct SpeakerPhrasing {
    phrasing: Arc<dyn Phrasing>,
    /// The sentiment of each template, by number; the words filled into it hardly change that.
    sentiments: Vec<f64>,
}

impl Wording {
    /// The wording for a world's cast, or the name of a character that has no phrasing.
    pub(super) fn new(world: &World, given: &Phrasings) -> Result<Self, String> {
        let mut indexes: BTreeMap<&str, usize> = BTreeMap::new();
        let mut phrasings = Vec::new();
        let mut of = HashMap::new();
        for character in &world.cast {
            let phrasing = given
                .get(&character.dialect)
                .ok_or_else(|| character.name.clone())?;
            let index = *indexes.entry(&character.dialect).or_insert_with(|| {
                let samples = phrasing.samples();
                phrasings.push(SpeakerPhrasing {
                    phrasing: Arc::clone(phrasing),
                    sentiments: samples.iter().map(|text| sentiment::score(text)).collect(),
                });
                phrasings.len() - 1
            });
            of.insert(character.slug.clone(), index);
        }
        Ok(Self { phrasings, of })
    }

    /// The lines of a conversation. No template is repeated while unused ones remain.
    pub(super) fn lines(
        &self,
        generator: &Generator,
        household: &Household,
        conversation: &PlannedConversation,
        dice: Dice,
    ) -> Vec<BulkLine> {
        let mut roll = dice.roll("words");
        let mut used: Vec<Vec<u32>> = vec![Vec::new(); self.phrasings.len()];
        let companion =
            |index: usize| &household.companions[conversation.participants[index].companion];
        let line = |cue: &parlor_model::Cue| {
            let me = companion(cue.speaker);
            let other = companion(cue.to);
            let likes = generator.character(me).map(|character| &character.likes);
            let phrase = PhraseRequest {
                act: cue.act,
                tone: cue.tone,
                topic: &conversation.topic,
                me: &me.name,
                other: &other.name,
                like: likes.and_then(|likes| roll.pick(likes)).map(String::as_str),
            };

            // A companion whose character has left the cast speaks like the cast's first member.
            let index = self.of.get(&me.character).copied().unwrap_or(0);
            let speaker = &self.phrasings[index];
            let (number, text) = speaker.phrasing.say(&phrase, &used[index], &mut roll);
            used[index].push(number);
            let sentiment = speaker.sentiments.get(number as usize).copied();
            BulkLine {
                speaker: cue.speaker,
                to: cue.to,
                text,
                sentiment: sentiment.unwrap_or(0.0),
            }
        };
        conversation.cues.iter().map(line).collect()
    }
}
