//! Checks the places and the characters' homes.

use super::cast::{self, CheckedCast};
use super::context::CheckContext;
use super::slugs;
use parlor_model::text::name::{Name, Slug};
use parlor_model::text::spelling::{list, shorten, suggest};
use parlor_world::file::{CharacterTable, PlaceTable, WorldFile};
use parlor_world::vocabulary::DialectRequirement;
use parlor_world::{DialectKind, DialectSpec, InboxKind, Place};
use std::collections::{BTreeMap, HashMap};

/// The places that passed the check.
pub(super) struct Places {
    pub(super) list: Vec<Place>,
    /// False if a place could not be read, in which case an unknown name may refer to it.
    is_complete: bool,
    /// Maps slugs and names to indexes in `list`.
    by_word: HashMap<String, usize>,
}

impl Places {
    /// Looks up a place by slug or name.
    fn find(&self, word: &str) -> Option<&Slug> {
        let place = self.list.get(*self.by_word.get(word)?)?;
        Some(&place.slug)
    }

    fn slugs(&self) -> impl Iterator<Item = &str> + Clone {
        self.list.iter().map(|place| place.slug.as_str())
    }
}

/// Checks `[[places]]`. A place is left out if its slug is invalid, or if an earlier one has its name or slug.
pub(super) fn check(
    context: &CheckContext<'_>,
    tables: &[PlaceTable],
    dialects: &BTreeMap<String, DialectSpec>,
) -> Places {
    let mut places = Places {
        list: Vec::with_capacity(tables.len()),
        is_complete: true,
        by_word: HashMap::with_capacity(2 * tables.len()),
    };

    let mut ports: HashMap<u16, &str> = HashMap::new();
    // A `via` may name a later place, so each is resolved after the loop. An entry holds the place's index, the name
    // in its `via`, and the pointer to that key.
    let mut vias = Vec::new();
    let names_and_slugs = tables
        .iter()
        .map(|table| (table.name.as_str(), table.slug.as_deref()));
    let derived_slugs = slugs::derive(names_and_slugs);
    for ((index, table), derived_slug) in tables.iter().enumerate().zip(derived_slugs) {
        let name_and_slug = (table.name.as_str(), table.slug.as_deref());
        let at = |key: &str| format!("/places/{index}/{key}");
        let Some(slug) = cast::checked_slug(context, "a place", name_and_slug, derived_slug, at)
        else {
            places.is_complete = false;
            continue;
        };

        if report_clash(context, &places, table, &slug, at) {
            continue;
        }
        if let Some(port) = table.port {
            let previous_owner = ports.insert(port, &table.name);
            if let Some(other) = previous_owner {
                let message = format!("'{}' already listens on this port", shorten(other));
                context.report_with_help(&at("port"), message, "give one of them another port");
            }
        }
        if let Some(name) = table.dialect.as_deref() {
            check_dialect(
                context,
                dialects,
                name,
                DialectRequirement::Script,
                &at("dialect"),
            );
        }
        if let Some(via) = &table.via {
            vias.push((places.list.len(), via.as_str(), at("via")));
        }

        places.by_word.insert(table.name.clone(), places.list.len());
        places.by_word.insert(slug.to_string(), places.list.len());
        places.list.push(Place {
            about: table.about.clone(),
            queue: table.queue.clone(),
            capacity: table.capacity,
            port: table.port,
            draws: table.draws.clone(),
            dialect: table.dialect.clone(),
            ..Place::new(slug, table.name.clone())
        });
    }

    for (index, via, at) in vias {
        route_via(context, &mut places, index, via, &at);
    }
    places
}

/// Reports it, and returns true, if one of `places` already has the name of `table` or this slug. `at` gives the
/// pointer to a key of `table`.
fn report_clash(
    context: &CheckContext<'_>,
    places: &Places,
    table: &PlaceTable,
    slug: &Slug,
    at: impl Fn(&str) -> String,
) -> bool {
    if places.by_word.contains_key(&table.name) {
        let message = format!("there are two places '{}'", shorten(&table.name));
        context.report_with_help(&at("name"), message, "give one of them another name");
        return true;
    }
    if places.by_word.contains_key(slug.as_str()) {
        context.report_lazily(&at("slug"), || {
            let message = format!("there are two places with the slug '{slug}'");
            let help = cast::slug_conflict_advice(&table.name, |slug| {
                !places.by_word.contains_key(slug.as_str())
            });
            (message, help)
        });
        return true;
    }
    false
}

/// Routes the way to the place at `index` through the place `via`, and reports cycles.
fn route_via(context: &CheckContext<'_>, places: &mut Places, index: usize, via: &str, at: &str) {
    let Some(via_slug) = resolve_place(context, via, places, at) else {
        return;
    };

    let destination = places.list[index].slug.clone();
    let mut previous_place = Some(&via_slug);
    while let Some(passed) = previous_place {
        if *passed == destination {
            let message =
                format!("the way to '{destination}' passes through '{destination}' itself");
            let help = "remove one 'via': a route must begin somewhere";
            context.report_with_help(at, message, help);
            return;
        }
        previous_place = places
            .by_word
            .get(passed.as_str())
            .and_then(|passed_index| places.list[*passed_index].via.as_ref());
    }

    if let Some(passage) = places.by_word.get(via_slug.as_str()) {
        places.list[*passage].is_passage = true;
    }
    places.list[index].via = Some(via_slug);
}

/// Checks that the dialect exists and is of the required kind.
pub(super) fn check_dialect(
    context: &CheckContext<'_>,
    dialects: &BTreeMap<String, DialectSpec>,
    name: &str,
    needs: DialectRequirement,
    at: &str,
) {
    if !context.check_dialect_exists(name, at, "it") {
        return;
    }
    let is_model = dialects.get(name).map(|spec| spec.kind == DialectKind::Llm);
    let (problem, help) = match (is_model, needs) {
        (Some(true), DialectRequirement::Script) => (
            "is a language model, which is too slow for this",
            "name a dialect of another kind, for example \"grammar\"",
        ),
        (Some(false), DialectRequirement::Model) => {
            ("is not a language model", "name a dialect of kind \"llm\"")
        }
        _ => return,
    };
    context.report_with_help(at, format!("'{}' {problem}", shorten(name)), help);
}

/// Assigns each character its home, haunts and friends. If a mechanic needs places, every character must have a
/// home.
pub(super) fn assign(
    context: &CheckContext<'_>,
    file: &WorldFile,
    places: &Places,
    cast: &mut CheckedCast,
) {
    let needing_mechanic = mechanic_needing_places(context, file);
    if let Some(mechanic) = needing_mechanic
        && places.list.is_empty()
        && places.is_complete
    {
        let at = &format!("/mechanics/{mechanic}");
        let message = format!("[mechanics.{mechanic}] needs places, but there are none");
        let help = "add [[places]], each with a name, and to each character place = \"..\"";
        context.report_with_help(at, message, help);
        return;
    }
    if file.routing.inbox == InboxKind::Place && places.list.is_empty() && places.is_complete {
        let message = "the inboxes belong to places, but there are none";
        let help = "add [[places]], or use \"character\"";
        context.report_with_help("/routing/inbox", message, help);
    }

    let friends = friends_of_each(context, file, cast);

    // A faulty character is missing from the cast, so tables are matched to it by name.
    let index_by_name: HashMap<Name, usize> = cast
        .characters
        .iter()
        .map(|who| who.name.clone())
        .zip(0..)
        .collect();
    for ((index, table), friends) in file.characters.iter().enumerate().zip(friends) {
        let home = resolve_home(context, index, table, places, needing_mechanic);
        let haunts = table
            .haunts
            .iter()
            .enumerate()
            .filter_map(|(n, word)| {
                let at = &format!("/characters/{index}/haunts/{n}");
                resolve_place(context, word, places, at)
            })
            .collect();
        if let Some(cast_index) = index_by_name.get(table.name.as_str()) {
            let character = &mut cast.characters[*cast_index];
            character.place = home;
            character.haunts = haunts;
            character.friends = friends;
        }
    }

    if needing_mechanic.is_some() && places.is_complete {
        check_capacity(context, places, cast.characters.len());
    }
}

/// Resolves the friends of each `[[characters]]` table, in the order of the file.
fn friends_of_each(
    context: &CheckContext<'_>,
    file: &WorldFile,
    cast: &CheckedCast,
) -> Vec<Vec<Slug>> {
    let slugs_by_word: HashMap<&str, &Slug> = cast
        .characters
        .iter()
        .flat_map(|c| [(c.name.as_str(), &c.slug), (c.slug.as_str(), &c.slug)])
        .collect();
    file.characters
        .iter()
        .enumerate()
        .map(|(index, table)| resolve_friends(context, index, table, cast, &slugs_by_word))
        .collect()
}

/// If every place has a capacity, their total must exceed the size of the cast, or nobody could ever move.
fn check_capacity(context: &CheckContext<'_>, places: &Places, cast_size: usize) {
    let capacities = places.list.iter().map(|place| place.capacity);
    // The sum is `None` if any place has no capacity.
    let Some(capacity) = capacities.map(|c| c.map(u64::from)).sum::<Option<u64>>() else {
        return;
    };
    if usize::try_from(capacity).is_ok_and(|capacity| capacity <= cast_size) {
        let message = format!(
            "the places hold {capacity} characters, and there are {cast_size}: nobody could move"
        );
        let help = "give the places more capacity, or leave it out for one of them";
        context.report_with_help("/places/0/capacity", message, help);
    }
}

/// A mechanic that is switched on and needs to know where everybody is.
fn mechanic_needing_places<'f>(context: &CheckContext<'_>, file: &'f WorldFile) -> Option<&'f str> {
    let entries = &context.vocabulary.mechanics;
    file.mechanics.keys().map(String::as_str).find(|name| {
        entries
            .iter()
            .any(|entry| entry.name == *name && entry.needs_places)
    })
}

/// Resolves a character's home. It is required if there is a `needing_mechanic`, which needs places.
fn resolve_home(
    context: &CheckContext<'_>,
    index: usize,
    table: &CharacterTable,
    places: &Places,
    needing_mechanic: Option<&str>,
) -> Option<Slug> {
    match (&table.place, needing_mechanic) {
        (Some(word), _) => {
            let at = &format!("/characters/{index}/place");
            resolve_place(context, word, places, at)
        }
        (None, Some(mechanic)) if !table.name.is_empty() => {
            let message = format!(
                "'{}' has no place, but [mechanics.{mechanic}] needs to know where everybody is at home",
                shorten(&table.name)
            );
            context.report_lazily(&format!("/characters/{index}"), || {
                let help = format!("add place = \"..\", one of: {}", list(places.slugs()));
                (message, help)
            });
            None
        }
        (None, _) => None,
    }
}

/// Finds a place by its slug or name, and reports an unknown one.
fn resolve_place(
    context: &CheckContext<'_>,
    word: &str,
    places: &Places,
    at: &str,
) -> Option<Slug> {
    let found = places.find(word).cloned();
    if found.is_none() && places.is_complete {
        context.report_lazily(at, || {
            let help = suggest(word, "the places", places.slugs())
                .unwrap_or_else(|| "add it under [[places]]".to_owned());
            (format!("there is no place '{}'", shorten(word)), help)
        });
    }
    found
}

/// Resolves the slugs or names of a character's friends, and reports unknown ones.
fn resolve_friends(
    context: &CheckContext<'_>,
    index: usize,
    table: &CharacterTable,
    cast: &CheckedCast,
    slugs_by_word: &HashMap<&str, &Slug>,
) -> Vec<Slug> {
    let mut found = Vec::with_capacity(table.friends.len());
    for (n, word) in table.friends.iter().enumerate() {
        match slugs_by_word.get(word.as_str()) {
            Some(slug) => found.push((*slug).clone()),
            None if cast.is_complete => {
                let at = &format!("/characters/{index}/friends/{n}");
                context.report_lazily(at, || {
                    let help = suggest(word, "the cast", cast.slugs());
                    let message = format!("'{}', a friend, is not in the cast", shorten(word));
                    (message, help)
                });
            }
            None => {}
        }
    }
    found
}
