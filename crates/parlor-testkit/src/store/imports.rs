//! Rules for importing cards into a catalogue.

use super::accounts::made;
use chrono::{DateTime, Utc};
use parlor_cards::{Card, Visibility};
use parlor_characters::importer::{
    CardImportError, CardImporter, ImportOptions, ImportedCharacter, SlugChoice,
};
use parlor_characters::{Requester, entry_of};
use parlor_check::load;
use parlor_model::Slug;
use parlor_ports::catalogue::{PutResult, ReplacePolicy};
use parlor_ports::store::Store;
use parlor_world::World;
use parlor_world::vocabulary::Vocabulary;
use serde_json::{Value, json};
use std::collections::HashSet;
use std::sync::Arc;
use uuid::Uuid;

const NOW: DateTime<Utc> = DateTime::UNIX_EPOCH;

/// A world in which each character has a queue named after it.
fn tea() -> World {
    let file = "[world]\nname = \"tea\"\n[routing]\nqueue = \"q-{Name}\"\n\
        [[characters]]\nname = \"Ada\"\n[[characters]]\nname = \"Eda\"\n";
    let no_files = |_: &str| Err("there are none".to_owned());
    load(file, "tea.toml", &Vocabulary::default(), &no_files).expect("it is a world")
}

/// A world in which people chat with the characters.
fn lounge() -> World {
    let file = "[world]\nname = \"lounge\"\n[routing]\ninbox = \"shared\"\nanswers = \"answers\"\n\
        [[characters]]\nname = \"Ada\"\n[[characters]]\nname = \"Eda\"\n";
    let no_files = |_: &str| Err("there are none".to_owned());
    load(file, "lounge.toml", &Vocabulary::default(), &no_files).expect("it is a world")
}

fn card(name: &str) -> Card {
    card_of(name, &json!({}))
}

/// A card with Parlor's own extension fields.
fn card_of(name: &str, own: &Value) -> Card {
    let data = json!({ "name": name, "extensions": { "parlor": own } });
    let json = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": data });
    Card::from_json(json.to_string().as_bytes()).expect("it is a card")
}

fn slug(text: &str) -> Slug {
    Slug::new(text).expect("it is a slug")
}

/// Imports a card as an operator.
async fn import(
    store: &Arc<dyn Store>,
    name: &str,
    choice: SlugChoice,
    may_replace: bool,
) -> Result<ImportedCharacter, CardImportError> {
    let options = ImportOptions {
        slug: choice,
        may_replace,
        requester: Requester::Operator,
        id: Uuid::nil(),
    };
    let world = tea();
    let mut importer = CardImporter::new(&**store, &world);
    importer.import(&card(name), &options, NOW).await
}

async fn slugs(store: &Arc<dyn Store>) -> Vec<String> {
    let listed = store.catalogue(&slug("tea")).await.expect("it is listed");
    listed.iter().map(|one| one.slug.to_string()).collect()
}

/// A card replaces a character only on request. A character keeps its slug, even when replaced.
pub async fn a_card_replaces_nobody_unasked(store: Arc<dyn Store>) {
    // A slug of the old kind, which dropped accented letters.
    let zo = entry_of(&tea(), slug("zo"), slug("zo"), &card("Zoé"));
    let zo = zo.expect("it is small");
    let put = store.put_character(
        &zo,
        ReplacePolicy::Nobody,
        Arc::new(Requester::Operator),
        NOW,
    );
    assert_eq!(put.await, Ok(PutResult::Added { dropped: 0 }));
    let own = || SlugChoice::FromName;
    let zoe = import(&store, "Zoë", own(), false).await;
    assert_eq!(zoe.expect("she is somebody else").slug, slug("zoe"));
    // With that exact name, she would share Zoë's queue.
    let other = import(&store, "zoe", own(), false).await;
    let other = other.expect("she is somebody else, too").slug;
    assert!(other.as_str().starts_with("zoe-"), "{other}");

    // An accent may be a separate, combining character.
    for again in ["Zoé", "ZOÉ", "Zoe\u{301}"] {
        let refused = import(&store, again, own(), false).await;
        let by = |slug: &Slug| slug.as_str() == "zo";
        assert!(
            matches!(&refused, Err(CardImportError::NameTaken { slug, .. }) if by(slug)),
            "{again}: {refused:?}"
        );
    }
    let replaced = import(&store, "Zoé", own(), true).await;
    let replaced = replaced.expect("it was asked for");
    assert_eq!((replaced.slug, replaced.has_replaced), (slug("zo"), true));
    for (name, choice) in [("Ada", own()), ("Bo", SlugChoice::Given(slug("ada")))] {
        let refused = import(&store, name, choice, true).await;
        assert!(matches!(refused, Err(CardImportError::Objection(_))));
    }
    assert_eq!(slugs(&store).await, ["zo", "zoe", other.as_str()]);
}

/// A second character with the same name gets the given slug, and a number after its name.
pub async fn a_namesake_is_told_apart(store: Arc<dyn Store>) {
    let given = |text: &str| SlugChoice::Given(slug(text));
    for (name, by, called) in [
        ("Anna", "anna-of-the-sea", "Anna"),
        ("Anna", "anna", "Anna 2"),
        ("Ada", "another-ada", "Ada 2"),
        ("anna", "third", "anna 3"),
    ] {
        let imported = import(&store, name, given(by), false).await;
        assert_eq!(imported.expect("the slug is free").name, called);
        let refused = import(&store, name, given(by), false).await;
        assert!(matches!(refused, Err(CardImportError::SlugTaken(_))));
        let again = import(&store, name, given(by), true).await;
        assert_eq!(again.expect("it was asked for").name, called);
    }
    let kept = store.kept_card(&slug("tea"), &slug("anna")).await;
    let kept = kept.expect("it can be read").expect("it is there");
    let kept = Card::from_json(kept.card.as_bytes()).expect("it is a card");
    assert_eq!(
        (kept.name().as_str(), kept.fields().short_name()),
        ("Anna 2", "Anna")
    );
    let elsewhere = import(&store, "Bo", SlugChoice::Preferred(slug("anna")), false).await;
    assert_eq!(elsewhere.expect("Bo is new").slug, slug("bo"));
}

/// In a chat world every new character gets its own id, even under a name that was used before; people find it by
/// name. A private character may have the same name as any other.
pub async fn who_comes_where_people_talk_is_somebody_new(store: Arc<dyn Store>) {
    let world = lounge();
    let ann = Uuid::from_u128(1);
    made(&store, 1, "ann").await;
    let import = async |card: &Card, id: u128, replace: bool| {
        let options = ImportOptions {
            slug: SlugChoice::FromName,
            may_replace: replace,
            requester: Requester::Operator,
            id: Uuid::from_u128(id),
        };
        let mut importer = CardImporter::new(&*store, &world);
        importer.import(card, &options, NOW).await
    };
    let id = |n: u128| Slug::from(Uuid::from_u128(n));
    let first = import(&card("Luna"), 1, false).await.expect("she is new");
    assert_eq!((&first.slug, &first.address), (&id(1), &slug("luna")));
    let again = import(&card("Luna"), 2, true)
        .await
        .expect("it was asked for");
    assert_eq!((again.slug, again.has_replaced), (id(1), true));
    let removed = store.remove_character(&world.name, &id(1), None).await;
    assert_eq!(removed, Ok(true));
    let next = import(&card("Luna"), 3, false).await.expect("she is new");
    assert_eq!((next.slug, next.address), (id(3), slug("luna")));

    let own = |visibility: &str| json!({ "owner": ann, "visibility": visibility });
    for (n, name) in [(4, "Luna"), (5, "Ada")] {
        let private = import(&card_of(name, &own("private")), n, false).await;
        let private = private.expect("she is Ann's alone");
        assert_eq!((private.slug, private.name.as_str()), (id(n), name));
        let again = import(&card_of(name, &own("unlisted")), 6, false).await;
        assert!(matches!(again, Err(CardImportError::NameTaken { .. })));
        let public = import(&card_of(name, &own("public")), 6, false).await;
        assert!(public.is_err(), "{public:?}");
    }
    // A character that becomes public needs a free name, and gets a free address.
    let importer = CardImporter::new(&*store, &world);
    let becomes = async |name: &str, visibility: &str| {
        let card = card_of(name, &own(visibility));
        importer.address_of(&id(4), &slug("luna"), &card).await
    };
    assert_eq!(becomes("Luna", "private").await.ok(), Some(slug("luna")));
    let taken = becomes("Luna", "public").await;
    assert!(matches!(taken, Err(CardImportError::Objection(_))));
    let address = becomes("Lúna", "public").await.expect("the name is free");
    assert!(address.as_str().starts_with("luna-"), "{address}");
}

/// A character whose owner has no account here becomes public, whatever its card says.
pub async fn a_character_without_an_owner_is_everybodys(store: Arc<dyn Store>) {
    let world = lounge();
    let gone = Uuid::from_u128(9);
    let own = json!({ "owner": gone, "visibility": "private", "likes": ["tea"] });
    let options = ImportOptions {
        slug: SlugChoice::FromName,
        may_replace: false,
        requester: Requester::Operator,
        id: Uuid::from_u128(1),
    };
    let mut importer = CardImporter::new(&*store, &world);
    let imported = importer.import(&card_of("Luna", &own), &options, NOW).await;
    let imported = imported.expect("she comes in");
    assert!(imported.was_owned);
    let kept = store.kept_card(&world.name, &imported.slug).await;
    let kept = kept.expect("it can be read").expect("it is there").card;
    assert!(!kept.contains(&gone.to_string()), "{kept}");
    let card = Card::from_json(kept.as_bytes())
        .expect("it is a card")
        .parlor_extension();
    assert_eq!(
        (card.visibility, card.likes),
        (Visibility::Public, vec!["tea".to_owned()])
    );
    let options = ImportOptions {
        requester: Requester::OperatingOwner,
        ..options
    };
    let refused = importer.import(&card_of("Bo", &own), &options, NOW).await;
    assert!(matches!(refused, Err(CardImportError::NoAccount)));
}

/// Concurrent imports add each name once, each with its own slug.
pub async fn cards_that_come_at_once_are_all_there(store: Arc<dyn Store>) {
    let names = [
        "Zoé",
        "Zoë",
        "zoe",
        "李白 v2",
        "杜甫 v2",
        "Иван",
        "Іван",
        "Zoé",
    ];
    let coming = names.map(|name| {
        let store = Arc::clone(&store);
        tokio::spawn(async move { import(&store, name, SlugChoice::FromName, false).await })
    });
    let came = futures::future::join_all(coming).await;
    let came = came
        .into_iter()
        .filter_map(|came| came.expect("no panic").ok());
    let slugs: HashSet<_> = came.map(|came| came.slug).collect();
    assert_eq!(slugs.len(), names.len() - 1, "{slugs:?}");
}
