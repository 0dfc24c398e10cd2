//! Says what a new version of a world does to the talks and memories of its characters.

use super::{ComparedVersions, without_choice};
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
    /// Compares the cast with the previous version's, and says what happens to the data of those who leave, arrive, are
    /// rewritten or are renamed.
    pub(super) async fn consequences_for_cast(
        &self,
        store: &dyn WorldFileStore,
    ) -> PortResult<Vec<EditConsequence>> {
        let name = &self.world.name;
        let slugs: HashSet<_> = self.identities.cast.iter().collect();
        let previous: HashMap<_, _> = self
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
            .partition(|member| previous.contains_key(member.slug));
        let leaving: Vec<_> = self
            .before
            .cast
            .iter()
            .filter(|old| !slugs.contains(&old.slug))
            .filter(|old| !old.has_left || self.reports_earlier_losses())
            .collect();

        // These keep their slug, but have changed so much that they may be somebody else.
        let rewritten: Vec<_> = staying
            .iter()
            .filter(|member| self.may_be_another(member.who, previous[member.slug]))
            .collect();

        let mut consequences = Vec::new();
        if !arriving.is_empty() || !leaving.is_empty() || !rewritten.is_empty() {
            let stakes = store.character_stakes(name).await?;
            consequences = self.consequences_for_data(&leaving, &rewritten, &arriving, &stakes);
        }

        // This finds characters whose names have been swapped.
        consequences.extend(staying.iter().filter_map(|member| {
            let other =
                former_owner_of_description(member.who, previous[member.slug], self.before)?;
            Some(swapped_description(member, other))
        }));

        let renamed: Vec<_> = staying
            .into_iter()
            .filter(|member| previous[member.slug].name != member.who.name)
            .collect();
        if !renamed.is_empty() && has_conversations(store, name).await? {
            consequences.extend(
                renamed
                    .iter()
                    .map(|member| lost_recall(member, &previous[member.slug].name)),
            );
        }

        let newly_named: Vec<_> = arriving.into_iter().chain(renamed).collect();
        if !newly_named.is_empty() {
            consequences.extend(self.consequences_for_namesakes(store, &newly_named).await?);
        }
        Ok(consequences)
    }

    /// Says who loses or gets the talks and memories in `stakes`, which are stored by slug.
    fn consequences_for_data(
        &self,
        leaving: &[&OutlinedCharacter],
        rewritten: &[&ComparedMember<'_>],
        arriving: &[ComparedMember<'_>],
        stakes: &BTreeMap<Slug, CharacterStakes>,
    ) -> Vec<EditConsequence> {
        let mut consequences = Vec::new();
        for old in leaving {
            if let Some(own_stakes) = stakes.get(&old.slug) {
                consequences.push(departure(
                    old,
                    &self.unambiguous_name(old),
                    *own_stakes,
                    arriving,
                ));
            }
        }
        for member in rewritten {
            consequences.extend(self.inheritance(**member, stakes));
        }
        for new in arriving {
            consequences.extend(self.arrival(*new, leaving, stakes));
        }
        consequences
    }

    /// Names the characters of the catalogue that get a number, because one of these `members` now has their name.
    async fn consequences_for_namesakes(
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
            .filter(|listed| !listed.is_owner_scoped && names.contains(listed.name.to_lowercase().as_str()))
            .filter(|listed| !self.identities.cast.contains(&listed.slug))
            .map(|listed| {
                let origin = listed.owner.map_or("was imported", |_| "a person has made");
                without_choice(format!(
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
    fn unambiguous_name(&self, old: &OutlinedCharacter) -> String {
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
        let inherited = describe_stakes(*stakes.get(new.slug)?);
        let earlier = self
            .outlined(new.slug)
            .map_or_else(|| "character".to_owned(), |old| self.unambiguous_name(old));
        let free_slug = numbered_slug(new.slug, |slug| {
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
                advice: format!("if it is another character, write slug = \"{free_slug}\""),
                pointer: slug_pointer(new.index),
                value: free_slug.to_string(),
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

        // This looks for data under a slug that an earlier character of this name had, or that follows from the name. A
        // character who leaves in this very version is reported by `departure` instead.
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
                describe_stakes(*earlier)
            ),
            choice: Some(same_character(new, name, slug)),
        })
    }
}

/// The talks and memories that a character has, in words.
fn describe_stakes(stakes: CharacterStakes) -> String {
    let memories = format!("memories of {}", counted(stakes.people, "person", "people"));
    match stakes.talks {
        0 => memories,
        talks => format!("{}, and {memories}", counted(talks, "talk", "talks")),
    }
}

/// Says what becomes of the data of a character who is not in the new version, and offers to give it to an arriving
/// one.
fn departure(
    old: &OutlinedCharacter,
    called: &str,
    stakes: CharacterStakes,
    arriving: &[ComparedMember<'_>],
) -> EditConsequence {
    let name = &old.name;
    let mut message = match stakes.talks {
        0 => format!(
            "{called} has {}, and is not in this version",
            describe_stakes(stakes)
        ),
        talks => format!(
            "{} with {called}, who is not in this version and no longer answers. What was said stays stored",
            counted(talks, "talk is", "talks are")
        ),
    };

    let namesake = arriving.iter().find(|new| new.who.name == *name);
    let only_arrival = arriving
        .first()
        .filter(|_| arriving.len() == 1 && !old.has_left);
    let successor = namesake.or(only_arrival);
    if namesake.is_some() {
        message += ". Facts and bonds with that name now mean the new character";
    }
    EditConsequence {
        message,
        choice: successor.map(|new| same_character(*new, name, &old.slug)),
    }
}

/// Warns that `member` keeps their own slug, but now has the description of `other`.
fn swapped_description(member: &ComparedMember<'_>, other: &OutlinedCharacter) -> EditConsequence {
    without_choice(format!(
        "{} keeps the talks and memories of the slug \"{}\", but has the description that belonged to \"{}\". If \
         that is not what you mean, swap the two slugs in the text",
        member.who.name, member.slug, other.slug
    ))
}

/// Warns that a renamed character no longer recalls the conversations that they had under `previous_name`.
fn lost_recall(member: &ComparedMember<'_>, previous_name: &str) -> EditConsequence {
    without_choice(format!(
        "{} keeps all talks with people, but no longer recalls the conversations that they had with other \
         characters as {}",
        member.who.name, previous_name
    ))
}

/// The choice that gives a new character the `slug`, and so the data, of an earlier one.
fn same_character(new: ComparedMember<'_>, old_name: &str, slug: &Slug) -> ConsequenceChoice {
    let name = &new.who.name;
    let claim = if *name == old_name {
        format!("the new {name} is the same character")
    } else {
        format!("the new character {name} is {old_name}")
    };
    ConsequenceChoice {
        // The label is the claim with a capital letter.
        label: format!("T{}", &claim[1..]),
        advice: format!("if {claim}, write slug = \"{slug}\" for them"),
        pointer: slug_pointer(new.index),
        value: slug.to_string(),
    }
}
