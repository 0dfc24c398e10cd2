//! **Tastes** (`[mechanics.tastes]`): companions like some categories of topics and can't stand others. A liked
//! category comes up more often and is viewed more favorably; a disliked one is viewed less favorably. They come
//! from the character's `likes` and `dislikes`.

use super::MechanicSettings;
use parlor_world::Character;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Liked and disliked categories of topics.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Tastes {
    /// The amount added to a companion's opinion if it likes the topic's category.
    #[schemars(range(min = 0.0, max = 2.0))]
    pub liked: f64,
    /// The amount subtracted from a companion's opinion if it dislikes the topic's category.
    #[schemars(range(min = 0.0, max = 2.0))]
    pub disliked: f64,
    /// How many times likelier a topic is for each participant who likes its category.
    #[schemars(range(min = 1.0, max = 100.0))]
    pub draw: f64,
}

impl Default for Tastes {
    fn default() -> Self {
        Self {
            liked: 0.8,
            disliked: 1.0,
            draw: 1.5,
        }
    }
}

impl MechanicSettings for Tastes {
    const NAME: &'static str = "tastes";
}

/// How someone feels about a category.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Taste {
    Liked,
    #[default]
    Indifferent,
    Disliked,
}

impl Taste {
    pub fn of(character: &Character, category: Option<&str>) -> Self {
        let Some(category) = category else {
            return Self::Indifferent;
        };
        let is_listed = |list: &[String]| {
            list.iter()
                .any(|listed| listed.eq_ignore_ascii_case(category))
        };
        if is_listed(&character.dislikes) {
            Self::Disliked
        } else if is_listed(&character.likes) {
            Self::Liked
        } else {
            Self::Indifferent
        }
    }
}

impl Tastes {
    /// The amount that a taste adds to an opinion.
    pub fn lean(&self, taste: Taste) -> f64 {
        match taste {
            Taste::Liked => self.liked,
            Taste::Indifferent => 0.0,
            Taste::Disliked => -self.disliked,
        }
    }

    /// How many times likelier a topic is if `likers` participants like its category.
    pub fn pull(&self, likers: usize) -> f64 {
        libm::pow(self.draw, likers as f64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Slug;

    #[test]
    fn likes_and_dislikes_move_an_opinion() {
        let mut character = Character::new(Slug::new("ember").unwrap(), "Ember");
        character.likes = vec!["Food".to_owned()];
        character.dislikes = vec!["sport".to_owned()];
        let tastes = Tastes::default();
        let lean = |category| tastes.lean(Taste::of(&character, category));
        assert!((lean(Some("food")) - 0.8).abs() < 1e-9);
        assert!((lean(Some("sport")) + 1.0).abs() < 1e-9);
        assert_eq!((lean(Some("art")), lean(None)), (0.0, 0.0));
    }

    #[test]
    fn each_participant_who_likes_a_topic_makes_it_likelier() {
        let tastes = Tastes::default();
        assert_eq!(tastes.pull(0), 1.0);
        assert_eq!(tastes.pull(2), 2.25);
    }
}
