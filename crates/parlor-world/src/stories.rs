//! Whether a talk is a story or real life. In a story, knives, deaths and "I" belong to the fiction.

use super::{Character, Style, World};
use parlor_model::talks::talk::Talk;
use std::borrow::Borrow;
use std::sync::Arc;

impl Character {
    /// True if it comes from a card and writes role-play, as an imported one does.
    pub fn is_roleplay_card(&self) -> bool {
        self.card.is_some() && self.style == Style::Roleplay
    }
}

impl World {
    /// Whether a talk with these characters is a story. That is what its owner has `chosen`. Otherwise it is one if the
    /// world is, or if one of the characters is a role-play card.
    pub fn is_story_with(&self, cast: &[impl Borrow<Character>], chosen: Option<bool>) -> bool {
        chosen.unwrap_or_else(|| self.crisis_phrases.is_story() || self.may_confide_in(cast))
    }

    /// True if a story with these characters is not the world's own, but a card's. People also confide in cards, so a
    /// doubtful line counts as a danger there unless a model says that it isn't one.
    pub fn may_confide_in(&self, cast: &[impl Borrow<Character>]) -> bool {
        !self.crisis_phrases.is_story()
            && cast
                .iter()
                .any(|character| character.borrow().is_roleplay_card())
    }

    /// What is stored with a person's line, as [`parlor_model::LineChanges::in_story`]: `None` if it is the world's
    /// default.
    pub fn story_mark(&self, is_story: bool) -> Option<bool> {
        (is_story != self.crisis_phrases.is_story()).then_some(is_story)
    }

    /// The characters who have a seat in a talk, as far as the world still has them.
    pub fn cast_in(&self, talk: &Talk) -> Vec<Arc<Character>> {
        talk.seated()
            .filter_map(|member| member.character.as_ref())
            .filter_map(|character| self.character(&character.slug).cloned())
            .collect()
    }

    pub fn is_story(&self, talk: &Talk) -> bool {
        self.is_story_with(&self.cast_in(talk), talk.state.options.is_story)
    }

    /// True for a story that one person plays alone. Nobody else's words are in it, and theirs are fiction.
    pub fn is_solo_story(&self, talk: &Talk) -> bool {
        talk.has_had_only_person(talk.owner) && self.is_story(talk)
    }
}
