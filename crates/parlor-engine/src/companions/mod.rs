//! Conversations among a person's companions. Each is decided as a whole: who takes part, the topic, what each of them
//! thinks, who says what kind of line, and how it changes moods and bonds.
//!
//! ```text
//! household + agenda + dice ──▶ Generator::turn ──▶ HouseholdTurn { conversation, changes, runaways, ties }
//! ```
//!
//! A pure function, as [`crate::Engine::decide`] is: the same household, topics, dice and time give the
//! same turn, whoever asks and however often. Words are found afterwards ([`parlor_model::Cue`]).
//!
//! The rules are mechanics of the world: a world has companions where it names
//! [`crate::settings::group`].

mod agenda;
pub mod newcomers;
mod script;
mod turn;

pub use agenda::Agenda;
pub use turn::{About, CompanionUpdate, HouseholdTurn, Participant, PlannedConversation, Skip};

use crate::settings::absence::Absence;
use crate::settings::friendship::Friendship;
use crate::settings::group::Group;
use crate::settings::meditation::Meditation;
use crate::settings::moods::Moods;
use crate::settings::newcomers::Newcomers;
use crate::settings::nuance::Nuance;
use crate::settings::opinion::{Opinion, TRAITS, Traits};
use crate::settings::pool::Pool;
use crate::settings::rare_events::RareEvents;
use crate::settings::runaway::Runaway;
use crate::settings::seasons::Seasons;
use crate::settings::synergy::Synergy;
use crate::settings::tastes::Tastes;
use crate::{EngineError, settings};
use parlor_model::{Companion, Slug};
use parlor_world::{Character, World};
use std::collections::HashMap;
use std::sync::Arc;

/// The mechanics of a world with companions. `None` means switched off.
#[derive(Debug, Clone, Default)]
pub struct CompanionRules {
    pub group: Group,
    pub opinion: Opinion,
    pub moods: Moods,
    pub pool: Pool,
    pub runaway: Option<Runaway>,
    pub newcomers: Option<Newcomers>,
    pub nuance: Option<Nuance>,
    pub tastes: Option<Tastes>,
    pub friendship: Option<Friendship>,
    pub synergy: Option<Synergy>,
    pub meditation: Option<Meditation>,
    pub seasons: Option<Seasons>,
    pub absence: Option<Absence>,
    pub rare_events: Option<RareEvents>,
}

impl CompanionRules {
    /// A world's rules, or `None` if it has no companions.
    ///
    /// # Errors
    /// Fails if a mechanic's settings can't be parsed, which can't happen in a checked world.
    pub fn of(world: &World) -> Result<Option<Self>, EngineError> {
        let Some(group) = settings::of::<Group>(world)? else {
            return Ok(None);
        };
        Ok(Some(Self {
            group,
            opinion: settings::of(world)?.unwrap_or_default(),
            moods: settings::of(world)?.unwrap_or_default(),
            pool: settings::of(world)?.unwrap_or_default(),
            runaway: settings::of(world)?,
            newcomers: settings::of(world)?,
            nuance: settings::of(world)?,
            tastes: settings::of(world)?,
            friendship: settings::of(world)?,
            synergy: settings::of(world)?,
            meditation: settings::of(world)?,
            seasons: settings::of(world)?,
            absence: settings::of(world)?,
            rare_events: settings::of(world)?,
        }))
    }
}

/// Decides conversations of a world's companions.
#[derive(Debug, Clone)]
pub struct Generator {
    rules: CompanionRules,
    cast: Vec<CastMember>,
    /// The index in `cast` of each character.
    cast_index_by_slug: HashMap<Slug, usize>,
}

#[derive(Debug, Clone)]
struct CastMember {
    character: Arc<Character>,
    traits: Traits,
}

impl Generator {
    /// A world's generator, or `None` if it has no companions. Fails as [`CompanionRules::of`] does.
    pub fn new(world: &World) -> Result<Option<Self>, EngineError> {
        let Some(rules) = CompanionRules::of(world)? else {
            return Ok(None);
        };
        let indexed = world.cast.iter().enumerate();
        Ok(Some(Self {
            rules,
            cast: world
                .cast
                .iter()
                .map(|character| CastMember {
                    // A trait that the character does not set is average.
                    traits: TRAITS.map(|name| character.traits.get(name).copied().unwrap_or(0.5)),
                    character: Arc::clone(character),
                })
                .collect(),
            cast_index_by_slug: indexed
                .map(|(index, character)| (character.slug.clone(), index))
                .collect(),
        }))
    }

    pub fn rules(&self) -> &CompanionRules {
        &self.rules
    }

    /// The character that a companion is a copy of; `None` when it has left the cast.
    pub fn character(&self, companion: &Companion) -> Option<&Character> {
        self.member(companion).map(|member| &*member.character)
    }

    fn member(&self, companion: &Companion) -> Option<&CastMember> {
        self.cast
            .get(*self.cast_index_by_slug.get(&companion.character)?)
    }

    /// The companion's traits. They default to average if its character has left the cast.
    fn traits(&self, companion: &Companion) -> Traits {
        let traits = self
            .member(companion)
            .map_or([0.5; 5], |member| member.traits);
        match &self.rules.nuance {
            Some(nuance) => nuance.of(&traits, companion.id),
            None => traits,
        }
    }
}
