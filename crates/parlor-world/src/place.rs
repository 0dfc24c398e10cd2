//! Places: where characters of a world can be.

use super::{Character, InboxKind, World};
use parlor_model::conversations::travel::NameAndSlug;
use parlor_model::text::name::Slug;
use serde::Serialize;
use std::sync::Arc;

/// A validated place of a world.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Place {
    /// For URLs, rows and queue names.
    pub slug: Slug,
    pub name: String,
    pub about: String,
    /// Name of its queue or topic, if it overrides the world's routing.
    pub queue: Option<String>,
    /// How many characters it holds; `None`: any number.
    pub capacity: Option<u32>,
    /// TCP port of its own listener.
    pub port: Option<u16>,
    /// What there is to do: characters who like it are drawn here.
    pub draws: Vec<String>,
    /// A dialect for what happens here; `None`: the world's.
    pub dialect: Option<String>,
    /// The slug of the place passed on the way here and back; `None`: the route is direct.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub via: Option<Slug>,
    /// True if routes to other places pass through here ([`Place::via`]).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_passage: bool,
}

impl Place {
    pub fn new(slug: Slug, name: impl Into<String>) -> Self {
        Self {
            slug,
            name: name.into(),
            about: String::new(),
            queue: None,
            capacity: None,
            port: None,
            draws: Vec::new(),
            dialect: None,
            via: None,
            is_passage: false,
        }
    }

    pub fn name_and_slug(&self) -> NameAndSlug {
        NameAndSlug::new(self.slug.clone(), self.name.clone())
    }
}

impl Character {
    pub fn name_and_slug(&self) -> NameAndSlug {
        NameAndSlug::new(self.slug.clone(), self.name.clone())
    }
}

impl World {
    /// True when its characters go from place to place.
    pub fn has_travel(&self) -> bool {
        self.mechanics.contains_key("travel")
    }

    pub fn place(&self, slug: &Slug) -> Option<&Arc<Place>> {
        self.places.iter().find(|place| place.slug == *slug)
    }

    /// The first stop on the way from `from` to `to`: the destination itself, or a place in between
    /// ([`Place::via`]).
    pub fn next_stop<'a>(&'a self, from: &'a Place, to: &'a Arc<Place>) -> &'a Arc<Place> {
        // Walk back from `to` to the start of its route; a validated world has no cycles.
        let mut stop = to;
        for _ in &self.places {
            if stop.via.as_ref() == Some(&from.slug) {
                return stop;
            }
            match stop.via.as_ref().and_then(|via| self.place(via)) {
                Some(previous) => stop = previous,
                None => break,
            }
        }
        // `from` is not on that route, so leave it through its own passage, or else go to the start of the route.
        from.via
            .as_ref()
            .and_then(|via| self.place(via))
            .unwrap_or(stop)
    }

    /// Finds a place by slug, or by display name ignoring case.
    pub fn find_place(&self, text: &str) -> Option<&Arc<Place>> {
        let lower = text.to_lowercase();
        self.places
            .iter()
            .find(|place| place.slug.as_str() == text || place.name.to_lowercase() == lower)
    }

    /// Where a character is at home: their place, else the world's first; `None` in a world without
    /// places.
    pub fn home_of(&self, character: &Character) -> Option<&Arc<Place>> {
        character
            .place
            .as_ref()
            .and_then(|slug| self.place(slug))
            .or_else(|| self.places.first())
    }

    pub fn inbox_of_place(&self, place: &Place) -> String {
        match &place.queue {
            Some(queue) => format!("{}{queue}", self.routing.prefix),
            None => {
                let (inbox, _key) = self.routing.inbox_and_key_of_place(&self.name, place);
                inbox
            }
        }
    }
}

impl super::Routing {
    /// The inbox and key of a place that does not name its own queue.
    pub fn inbox_and_key_of_place(&self, world: &Slug, place: &Place) -> (String, String) {
        if self.inbox == InboxKind::Place {
            let values = [("place", place.slug.as_str()), ("world", world.as_str())];
            (self.queue.fill(&values), self.key.fill(&values))
        } else {
            let key = format!("{world}.at.{}", place.slug);
            (format!("{}{key}", self.prefix), key)
        }
    }
}
