//! Says what a new version of a world does to the talks and memories of its characters.

use super::{ComparedVersions, plain};
use crate::identity::matching::{former_owner_of_description, is_described_like};
use crate::identity::pins::slug_pointer;
use crate::identity::{counted, file_cast, has_conversations};
use crate::references::numbered_slug;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::store::WorldFileStore;
use parlor_ports::world_records::{CharacterStakes, OutlinedCharacter};
use parlor_services::world_editor::{ConsequenceChoice, EditConsequence};
use parlor_world::Character;
use std::collections::{BTreeMap, HashMap, HashSet};

/// A character of the new version.
#[derive(Clone, Copy)]
struct ComparedMember<'a> {
    index: usize,
    slug: &'a Slug,
    who: &'a Character,
}

impl ComparedVersions<'_> {
    pub(super) async fn of_cast(
        &self,
        store: &dyn WorldFileStore,
    ) -> PortResult<Vec<EditConsequence>> {
        let name = &self.world.name;
        let slugs: HashSet<_> = self.identities.cast.iter().collect();
        let current: HashMap<_, _> = self
            .before
            .cast
            .iter()
            .filter(|old| !old.has_left)
            .map(|old| (&old.slug, old))
            .collect();
        let (staying, arriving): (Vec<_>, Vec<_>) = file_cast(self.world)
            .zip(&self.identities.cast)
            .enumerate()
            .map(|(index, (who, slug))| ComparedMember { index, slug, who })
            .partition(|member| current.contains_key(member.slug));
        let leaving: Vec<_> = self
            .before
            .cast
            .iter()
            .filter(|old| !slugs.contains(&old.slug))
            .filter(|old| self.is_reported(old.has_left))
            .collect();

        let rewritten: Vec<_> = (staying.iter())
            .filter(|member| self.may_be_another(member.who, current[member.slug]))
            .collect();

        let mut found = Vec::new();
        if !arriving.is_empty() || !leaving.is_empty() || !rewritten.is_empty() {
            let stakes = store.character_stakes(name).await?;
            found.extend(leaving.iter().filter_map(|old| {
                Some(departure(
                    old,
                    &self.told_apart(old),
                    *stakes.get(&old.slug)?,
                    &arriving,
                ))
            }));
            let arrivals = arriving.iter();
            found.extend(
                rewritten
                    .iter()
                    .filter_map(|member| self.inheritance(**member, &stakes)),
            );
            found.extend(arrivals.filter_map(|new| self.arrival(*new, &leaving, &stakes)));
        }

        found.extend(staying.iter().filter_map(|member| {
            let other = former_owner_of_description(member.who, current[member.slug], self.before)?;
            Some(plain(format!(
                "{} keeps the talks and memories of the slug \"{}\", but has the description that belonged to \"{}\". If \
                 that is not what you mean, swap the two slugs in the text",
                member.who.name, member.slug, other.slug
            )))
        }));

        let renamed: Vec<_> = staying
            .into_iter()
            .filter(|member| current[member.slug].name != member.who.name)
            .collect();
        if !renamed.is_empty() && has_conversations(store, name).await? {
            found.extend(renamed.iter().map(|member| {
                plain(format!(
                    "{} keeps all talks with people, but no longer recalls the conversations that they had with other \
                     characters as {}",
                    member.who.name, current[member.slug].name
                ))
            }));
        }

        let named: Vec<_> = arriving.into_iter().chain(renamed).collect();
        if !named.is_empty() {
            found.extend(self.of_namesakes(store, &named).await?);
        }
        Ok(found)
    }

    /// Names the characters of the catalogue that get a number, because one of these `members` now has their name.
    async fn of_namesakes(
        &self,
        store: &dyn WorldFileStore,
        members: &[ComparedMember<'_>],
    ) -> PortResult<Vec<EditConsequence>> {
        let names: HashSet<_> = members
            .iter()
            .map(|member| member.who.name.to_lowercase())
            .collect();
        let catalogue = store.catalogue(&self.world.name).await?;

        Ok(catalogue
            .into_iter()
            .filter(|listed| !listed.is_apart && names.contains(listed.name.to_lowercase().as_str()))
            .filter(|listed| !self.identities.cast.contains(&listed.slug))
            .map(|listed| {
                let origin = listed.owner.map_or("was imported", |_| "a person has made");
                plain(format!(
                    "the world already has a {} that {origin}. Both stay, and that one is shown with a number",
                    listed.name
                ))
            })
            .collect())
    }

    /// True if little but the slug is left of `old`: the description is new, and so is the name or the world.
    fn may_be_another(&self, who: &Character, old: &OutlinedCharacter) -> bool {
        (who.name != old.name || self.world.uid != self.before.uid)
            && old.description.is_some()
            && !is_described_like(who, old)
            && former_owner_of_description(who, old, self.before).is_none()
    }

    /// A character's name, with its slug if another has or had that name.
    fn told_apart(&self, old: &OutlinedCharacter) -> String {
        let mut cast = self.before.cast.iter();
        if cast.any(|other| other.name == old.name && other.slug != old.slug) {
            format!("{} ({})", old.name, old.slug)
        } else {
            old.name.to_string()
        }
    }

    fn outlined(&self, slug: &Slug) -> Option<&OutlinedCharacter> {
        self.before.cast.iter().find(|old| old.slug == *slug)
    }

    /// Says what a character gets because of its slug, and offers a free one.
    fn inheritance(
        &self,
        new: ComparedMember<'_>,
        stakes: &BTreeMap<Slug, CharacterStakes>,
    ) -> Option<EditConsequence> {
        let inherited = held(*stakes.get(new.slug)?);
        let earlier = self
            .outlined(new.slug)
            .map_or_else(|| "character".to_owned(), |old| self.told_apart(old));
        let free = numbered_slug(new.slug, |slug| {
            !stakes.contains_key(slug)
                && !self.identities.cast.contains(slug)
                && self.outlined(slug).is_none()
        });

        Some(EditConsequence {
            message: format!(
                "{} gets what the earlier {earlier} had: {inherited}",
                new.who.name
            ),
            choice: Some(ConsequenceChoice {
                label: "It is another character".to_owned(),
                advice: format!("if it is another character, write slug = \"{free}\""),
                pointer: slug_pointer(new.index),
                value: free.to_string(),
            }),
        })
    }

    /// Says whether a character who is new to the file gets the talks of an earlier one.
    fn arrival(
        &self,
        new: ComparedMember<'_>,
        leaving: &[&OutlinedCharacter],
        stakes: &BTreeMap<Slug, CharacterStakes>,
    ) -> Option<EditConsequence> {
        let name = &new.who.name;
        if stakes.contains_key(new.slug) {
            return self.inheritance(new, stakes);
        }

        let (slug, earlier) = self
            .before
            .cast
            .iter()
            .filter(|old| old.name == *name)
            .map(|old| old.slug.clone())
            .chain(Slug::of_name(name))
            .filter(|slug| !self.identities.cast.contains(slug))
            .filter(|slug| leaving.iter().all(|old| old.slug != *slug))
            .find_map(|slug| stakes.get_key_value(&slug))?;
        Some(EditConsequence {
            message: format!(
                "{name} is a new character, and gets nothing of what an earlier one of that name had: {}",
                held(*earlier)
            ),
            choice: Some(same_character(new, name, slug)),
        })
    }
}

fn held(stakes: CharacterStakes) -> String {
    let memories = format!("memories of {}", counted(stakes.people, "person", "people"));
    match stakes.talks {
        0 => memories,
        talks => format!("{}, and {memories}", counted(talks, "talk", "talks")),
    }
}

fn departure(
    old: &OutlinedCharacter,
    called: &str,
    stakes: CharacterStakes,
    arriving: &[ComparedMember<'_>],
) -> EditConsequence {
    let name = &old.name;
    let mut message = match stakes.talks {
        0 => format!("{called} has {}, and is not in this version", held(stakes)),
        talks => format!(
            "{} with {called}, who is not in this version and no longer answers. What was said stays stored",
            counted(talks, "talk is", "talks are")
        ),
    };

    let namesake = arriving.iter().find(|new| new.who.name == *name);
    let only = arriving
        .first()
        .filter(|_| arriving.len() == 1 && !old.has_left);
    let heir = namesake.or(only);
    if namesake.is_some() {
        message += ". Facts and bonds with that name now mean the new character";
    }
    EditConsequence {
        message,
        choice: heir.map(|new| same_character(*new, name, &old.slug)),
    }
}

fn same_character(new: ComparedMember<'_>, old_name: &str, slug: &Slug) -> ConsequenceChoice {
    let name = &new.who.name;
    let claim = if *name == old_name {
        format!("the new {name} is the same character")
    } else {
        format!("the new character {name} is {old_name}")
    };
    ConsequenceChoice {
        label: format!("T{}", &claim[1..]),
        advice: format!("if {claim}, write slug = \"{slug}\" for them"),
        pointer: slug_pointer(new.index),
        value: slug.to_string(),
    }
}
