use super::*;
use crate::references::apply_with_consequences;
use crate::{load_from, located, text_changes};
use parlor_cards::Card;
use parlor_model::FactId;
use parlor_services::world_editor::FormChange;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

const HEAD: &str =
    "[world]\nname = \"inn\"\n[dialects.a]\nkind = \"gibberish\"\n[[characters]]\nname = \"Bo\"\n";
const ODDA: &str = "[[characters]]\nname = \"Odda\"\npersona = \"Odda keeps the inn.\"\n";
const OTHER_ODDA: &str = "[[characters]]\nname = \"Odda\"\npersona = \"A pirate.\"\n";
const CY: &str = "[[characters]]\nname = \"Cy\"\n";
const BRIDGE: &str = "[[facts]]\ntext = \"The bridge was washed away on Monday.\"\n";
const MILL: &str = "[[facts]]\nid = \"mill\"\ntext = \"The mill is for sale.\"\n";

/// A world that is edited and saved, as the editor does it.
struct EditedWorld {
    text: String,
    world: Arc<World>,
    outline: WorldOutline,
}

fn load(text: &str) -> Arc<World> {
    load_from("inn.toml", text, &BTreeMap::new()).unwrap().0
}

impl EditedWorld {
    fn of(parts: &[&str]) -> Self {
        let text = HEAD.to_owned() + &parts.concat();
        let world = load(&text);
        let outline = outline_of(&world, &WorldOutline::default(), DateTime::UNIX_EPOCH);
        Self {
            text,
            world,
            outline,
        }
    }

    fn save(&mut self, text: &str) {
        let (world, document) = (load(text), located::document_of(text).unwrap());
        let identities =
            WorldIdentities::matched(&world, &document, &self.outline, &BTreeSet::new());
        let pins = pins::for_edit(&world, &document, &identities, &self.outline);
        self.text = text_changes::apply(text, &pins).unwrap();
        self.world = load(&self.text);
        assert_eq!(WorldIdentities::as_written(&self.world), identities);
        self.outline = outline_of(&self.world, &self.outline, DateTime::UNIX_EPOCH);
    }

    fn save_parts(&mut self, parts: &[&str]) {
        self.save(&(HEAD.to_owned() + &parts.concat()));
    }

    fn save_form(&mut self, changes: Vec<FormChange>) {
        let saved = || Some(self.world.clone());
        let former = Vec::from_iter(self.outline.cast.iter().map(|who| who.slug.clone()));
        let text = apply_with_consequences(self.text.clone(), changes, &saved, &former).unwrap();
        self.save(&text);
    }

    fn facts(&self) -> Vec<FactId> {
        WorldIdentities::as_written(&self.world).facts
    }

    fn slug_of(&self, name: &str) -> &str {
        self.world.character_named(name).unwrap().slug.as_str()
    }
}

fn set(pointer: &str, value: &str) -> FormChange {
    FormChange::Set(pointer.to_owned(), json!(value))
}

#[test]
fn what_an_edit_does_not_touch_is_not_pinned() {
    let mut inn = EditedWorld::of(&[ODDA, BRIDGE, MILL]);
    let text = inn
        .text
        .replace("keeps", "owns")
        .replace("for sale", "sold");
    inn.save(&text);
    assert_eq!(inn.text, text);
}

#[test]
fn a_fact_keeps_its_identity_whatever_a_form_does_to_its_text_and_id() {
    let mut inn = EditedWorld::of(&[ODDA, BRIDGE, MILL]);
    let before = inn.facts();
    inn.save_form(vec![
        set("/facts/0/text", ""),
        set("/facts/0/text", "Nobody can cross."),
    ]);
    inn.save_form(vec![
        set("/facts/0/id", "crossing"),
        set("/facts/1/id", "sale"),
    ]);
    inn.save_form(vec![FormChange::Remove("/facts/1/id".to_owned())]);
    assert_eq!(inn.facts(), before);
    assert_eq!(
        inn.world.plot.fact_id(&inn.world.name, "crossing"),
        before[0]
    );
}

#[test]
fn a_fact_keeps_its_identity_when_its_text_or_its_id_is_typed_anew() {
    let mut inn = EditedWorld::of(&[ODDA, BRIDGE, MILL]);
    let before = inn.facts();
    let night = BRIDGE.replace("Monday", "Monday night");
    inn.save_parts(&[ODDA, &MILL.replace("\"mill\"", "\"sale\""), &night]);
    assert_eq!(inn.facts(), [before[1], before[0]]);

    inn.save_parts(&[ODDA]);
    inn.save_parts(&[ODDA, &night]);
    assert_eq!(inn.facts(), before[..1]);
}

#[test]
fn a_secret_never_gets_the_identity_of_a_fact_whose_id_it_takes() {
    let secret = "[[facts]]\nid = \"mill\"\ntext = \"Bo has drowned the miller.\"\nsecret = true\n";
    for is_removed_first in [true, false] {
        let mut inn = EditedWorld::of(&[ODDA, MILL]);
        let before = inn.facts();
        if is_removed_first {
            inn.save_parts(&[ODDA]);
        }
        inn.save_parts(&[ODDA, secret]);
        assert_ne!(inn.facts(), before);
    }

    let mut inn = EditedWorld::of(&[ODDA, MILL]);
    let before = inn.facts();
    inn.save_form(vec![
        FormChange::Remove("/facts/0".to_owned()),
        FormChange::Append("/facts".to_owned(), json!({ "text": "" })),
        set("/facts/0/text", "The mill is not for sale."),
        set("/facts/0/id", "mill"),
    ]);
    assert_ne!(inn.facts(), before);
}

#[test]
fn a_character_who_is_renamed_in_the_text_keeps_its_slug_and_frees_its_name() {
    let mut inn = EditedWorld::of(&[ODDA]);
    inn.save_parts(&[&ODDA.replace("Odda", "Hedda")]);
    assert_eq!(inn.slug_of("Hedda"), "odda");

    let known = "[[facts]]\ntext = \"It rains.\"\nknown_by = [\"odda\"]\n";
    inn.save(&format!(
        "{}{OTHER_ODDA}slug = \"pirate\"\n{known}",
        inn.text
    ));
    let world = with_arrivals(inn.world.clone(), &inn.outline);
    assert_eq!(
        Vec::from_iter(world.cast.iter().map(|who| who.named_at.is_some())),
        [false, false, true]
    );
    assert_eq!(world.plot.facts.witnessed_by(&world.cast[1]).len(), 1);
}

#[test]
fn a_namesake_of_a_removed_character_gets_another_slug_and_the_original_gets_its_own_back() {
    let mut inn = EditedWorld::of(&[ODDA, CY]);
    inn.save_parts(&[CY]);
    inn.save_parts(&[
        "friends = [\"odda\"]\nanswers = { about-odda = [\"Loud.\"] }\n",
        OTHER_ODDA,
    ]);
    assert_eq!(inn.slug_of("Odda"), "odda-2");
    assert_eq!(inn.world.cast[0].friends, [inn.world.cast[1].slug.clone()]);
    assert!(inn.text.contains("about-odda-2"));

    inn.save_parts(&[CY]);
    inn.save_parts(&[ODDA]);
    assert_eq!(inn.slug_of("Odda"), "odda");
}

#[test]
fn a_character_that_a_form_adds_is_new_even_if_its_namesake_is_removed_in_the_same_edit() {
    let added = |name: &str| FormChange::Append("/characters".to_owned(), json!({ "name": name }));
    for adding in [
        vec![added("Odda")],
        vec![added("New"), set("/characters/1/name", "Odda")],
    ] {
        let mut inn = EditedWorld::of(&[ODDA]);
        let removal = FormChange::Remove("/characters/1".to_owned());
        inn.save_form(std::iter::once(removal).chain(adding).collect());
        assert_eq!(inn.slug_of("Odda"), "odda-2");
    }
}

#[test]
fn a_character_of_the_catalogue_stays_beside_a_namesake_in_the_file() {
    let chat = "[routing]\ninbox = \"shared\"\nanswers = \"inn.answers\"\n";
    let world = load(
        &format!("{HEAD}{ODDA}{chat}")
            .replace("name = \"inn\"", "name = \"inn\"\naccess = \"session\""),
    );
    let card = Arc::new(Card::from_json(br#"{"name": "Odda", "description": "Mine."}"#).unwrap());
    let slug = Slug::from(Uuid::max());
    let theirs = world.newcomer(slug.clone(), Slug::new("odda").unwrap(), &card);

    let (grown, refused) = world.with_newcomers([Arc::new(theirs)]);
    let joined = grown.character(&slug).unwrap();
    assert_eq!(
        (joined.name.as_str(), joined.address().as_str()),
        ("Odda 2", "odda-2")
    );
    assert!(refused.is_empty());
}

#[test]
fn characters_whose_names_are_swapped_in_the_text_keep_their_slugs() {
    let bram = "[[characters]]\nname = \"Bram\"\npersona = \"A coachman.\"\n";
    let mut inn = EditedWorld::of(&[ODDA, bram]);
    inn.save_parts(&[&ODDA.replace("Odda", "Bram"), &bram.replace("Bram", "Odda")]);
    assert_eq!((inn.slug_of("Bram"), inn.slug_of("Odda")), ("odda", "bram"));

    let known = |name: &str| {
        format!("[[facts]]\ntext = \"Of {name}.\"\nid = \"{name}\"\nknown_by = [\"{name}\"]\n")
    };
    inn.save(&(inn.text.clone() + &known("Odda") + &known("bram")));
    assert_eq!(
        inn.world.plot.facts.witnessed_by(&inn.world.cast[2]).len(),
        2
    );
}

#[test]
fn a_character_who_is_given_anothers_former_name_gets_none_of_their_conversations() {
    let mut inn = EditedWorld::of(&[CY, ODDA]);
    inn.save_parts(&[CY]);

    for (name, was_anothers) in [("Odda", true), ("Cy", false)] {
        inn.save_form(vec![set("/characters/1/name", name)]);
        let world = with_arrivals(inn.world.clone(), &inn.outline);
        let cy = world.character_named(name).unwrap();
        assert_eq!(
            (cy.slug.as_str(), cy.named_at.is_some(), cy.since),
            ("cy", was_anothers, None)
        );
    }
}

#[test]
fn a_form_never_gives_a_slug_twice() {
    let added = || FormChange::Append("/characters".to_owned(), json!({ "name": "Odda" }));
    let mut inn = EditedWorld::of(&[ODDA]);
    for slug in ["odda-2", "odda-3"] {
        inn.save_form(vec![
            FormChange::Remove("/characters/1".to_owned()),
            added(),
        ]);
        assert_eq!(inn.slug_of("Odda"), slug);
        inn.save_parts(&[ODDA, "slug = \"odda\"\n"]);
    }

    inn.save_form(vec![set("/characters/1/name", "Olga")]);
    inn.save_form(vec![added()]);
    assert_eq!(
        (inn.slug_of("Olga"), inn.slug_of("Odda")),
        ("odda", "odda-4")
    );
}
