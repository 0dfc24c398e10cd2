//! Rules of the catalogue.

use super::accounts::made;
use super::fixture::slug;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_characters::{CatalogueQuota, DEFAULT_ACCOUNT_QUOTA, Requester};
use parlor_model::{AccountId, Slug};
use parlor_ports::catalogue::{
    CatalogueEntry, CatalogueSize, EarlierCard, KeptCard, OwnedCharacter, PutResult, ReplacePolicy,
};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

const QUOTA: CatalogueSize = CatalogueSize {
    card_bytes: 1 << 20,
    ..DEFAULT_ACCOUNT_QUOTA
};

fn at(minutes: i64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH + TimeDelta::days(20_000) + TimeDelta::minutes(minutes)
}

fn entry(world: &str, name: &str) -> CatalogueEntry {
    CatalogueEntry {
        world: slug(world),
        slug: slug(&name.to_lowercase()),
        address: slug(&name.to_lowercase()),
        name: name.to_owned(),
        owner: None,
        is_owner_scoped: false,
        card: format!(r#"{{"spec":"chara_card_v3","data":{{"name":"{name} \u0000 \"😀\""}}}}"#),
        picture: Some(vec![0, 255, 0, 39, 92]),
    }
}

/// A character owned by a person.
fn own(owner: Uuid, name: &str) -> CatalogueEntry {
    CatalogueEntry {
        owner: Some(owner),
        ..entry("friends", name)
    }
}

/// Adds a character as an operator.
async fn put(store: &Arc<dyn Store>, entry: &CatalogueEntry, minute: i64) -> PutResult {
    let over = ReplacePolicy::Nobody;
    let operator = Requester::Operator;
    let done = store.put_character(entry, over, Arc::new(operator), at(minute));
    done.await.expect("a character can be kept")
}

/// Adds or changes a character as its owner.
async fn put_over(
    store: &Arc<dyn Store>,
    entry: &CatalogueEntry,
    over: ReplacePolicy,
    minute: i64,
) -> PutResult {
    let done = store.put_character(
        entry,
        over,
        Arc::new(Requester::Owner(CatalogueQuota::of(QUOTA))),
        at(minute),
    );
    done.await.expect("a character can be kept")
}

async fn version(store: &Arc<dyn Store>, world: &str) -> u64 {
    let versions = store.catalogue_versions().await;
    let versions = versions.expect("versions can be read");
    let found = versions.into_iter().find(|(name, _)| *name == slug(world));
    found.map_or(0, |(_, version)| version)
}

async fn card(store: &Arc<dyn Store>, entry: &CatalogueEntry) -> Option<KeptCard> {
    let kept = store.kept_card(&entry.world, &entry.slug).await;
    kept.expect("a card can be read")
}

/// Card and picture come back byte for byte, and only in their own world.
pub async fn a_character_is_kept_as_it_came(store: Arc<dyn Store>) {
    let marla = entry("friends", "Marla");
    assert_eq!(
        put(&store, &marla, 1).await,
        PutResult::Added { dropped: 0 }
    );
    let kept = card(&store, &marla).await.expect("it is there");
    assert_eq!((kept.card, kept.has_picture), (marla.card.clone(), true));
    let picture = store.kept_picture(&marla.world, &marla.slug).await;
    assert_eq!(picture, Ok(marla.picture.clone()));
    let elsewhere = CatalogueEntry {
        world: slug("tea-house"),
        ..marla
    };
    assert_eq!(card(&store, &elsewhere).await, None);
    assert_eq!(
        put(&store, &elsewhere, 1).await,
        PutResult::Added { dropped: 0 }
    );
}

/// Replacing a character also drops its picture, and requires the version that was last seen.
pub async fn a_character_is_replaced(store: Arc<dyn Store>) {
    let first = entry("friends", "Marla");
    assert_eq!(
        put(&store, &first, 1).await,
        PutResult::Added { dropped: 0 }
    );
    let second = CatalogueEntry {
        card: "{}".to_owned(),
        picture: None,
        ..first
    };
    let taken = PutResult::NameTaken(second.slug.clone());
    assert_eq!(put(&store, &second, 4).await, taken);
    let namesake = CatalogueEntry {
        name: "Marlá".to_owned(),
        ..second.clone()
    };
    assert_eq!(put(&store, &namesake, 4).await, PutResult::SlugTaken);
    let seen = card(&store, &second).await.expect("it is there").version;
    let over = ReplacePolicy::Version(seen);
    assert_eq!(
        put_over(&store, &second, over, 5).await,
        PutResult::Replaced { dropped: 0 }
    );
    let kept = card(&store, &second).await.expect("it is there");
    assert_eq!((kept.card.as_str(), kept.has_picture), ("{}", false));
    let picture = store.kept_picture(&second.world, &second.slug).await;
    assert_eq!(picture, Ok(None));
    let listed = store.catalogue(&second.world).await.expect("it is listed");
    assert_eq!(listed.len(), 1);
    assert_eq!((listed[0].added_at, listed[0].changed_at), (at(1), at(5)));
}

/// Two characters of a world never share a name, regardless of letter case or concurrent requests.
pub async fn a_name_of_the_catalogue_is_taken_once(store: Arc<dyn Store>) {
    let tries = (0..8).map(|n| {
        let store = Arc::clone(&store);
        let name = if n % 2 == 0 {
            "Наташа"
        } else {
            "наТАША"
        };
        let entry = CatalogueEntry {
            slug: slug(&format!("natasha-{n}")),
            address: slug(&format!("natasha-{n}")),
            name: name.to_owned(),
            ..entry("friends", "Natasha")
        };
        tokio::spawn(async move { put(&store, &entry, 1).await })
    });
    let done = futures::future::join_all(tries).await;
    let added = done
        .iter()
        .filter(|done| matches!(done, Ok(PutResult::Added { dropped: 0 })));
    assert_eq!(added.count(), 1);
    let listed = store.catalogue(&slug("friends")).await;
    let listed = listed.expect("it is listed");
    assert_eq!(listed.len(), 1);
    let owner = PutResult::NameTaken(listed[0].slug.clone());
    let refused = done
        .into_iter()
        .filter(|done| done.as_ref().ok() == Some(&owner));
    assert_eq!(refused.count(), 7);
}

/// Every change makes a new version, in its own world only, and the listing shows who changed.
pub async fn a_change_of_the_catalogue_is_a_new_version(store: Arc<dyn Store>) {
    assert_eq!(version(&store, "friends").await, 0);
    put(&store, &entry("friends", "Bo"), 1).await;
    let first = version(&store, "friends").await;
    put(&store, &entry("friends", "Al"), 2).await;
    let second = version(&store, "friends").await;
    assert!(0 < first && first < second);
    assert_eq!(version(&store, "tea-house").await, 0);
    let listed = store.catalogue(&slug("friends")).await;
    let listed = listed.expect("it is listed");
    let told: Vec<_> = listed
        .iter()
        .map(|l| (l.slug.as_str(), l.version))
        .collect();
    assert_eq!(told, [("al", second), ("bo", first)]);
    let removed = store
        .remove_character(&slug("friends"), &slug("bo"), None)
        .await;
    assert_eq!(removed, Ok(true));
    assert!(version(&store, "friends").await > second);
}

/// A removed character is gone, and removing it again returns false.
pub async fn a_character_is_taken_out_once(store: Arc<dyn Store>) {
    let marla = entry("friends", "Marla");
    put(&store, &marla, 1).await;
    for expected in [true, false] {
        let removed = store
            .remove_character(&marla.world, &marla.slug, None)
            .await;
        assert_eq!(removed, Ok(expected));
    }
    assert_eq!(card(&store, &marla).await, None);
    let picture = store.kept_picture(&marla.world, &marla.slug).await;
    assert_eq!(picture, Ok(None));
    assert_eq!(store.catalogue(&marla.world).await, Ok(Vec::new()));
    assert_eq!(
        put(&store, &marla, 9).await,
        PutResult::Added { dropped: 0 }
    );
}

/// Nobody can replace another person's character, or one that has changed meanwhile.
pub async fn a_character_is_its_owners(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    let ben = Uuid::from_u128(2);
    let marla = own(ann, "Marla");
    assert_eq!(
        put_over(&store, &marla, ReplacePolicy::Nobody, 1).await,
        PutResult::StaleOrNoAccount
    );
    made(&store, 1, "ann").await;
    made(&store, 2, "ben").await;
    assert_eq!(
        put_over(&store, &marla, ReplacePolicy::Nobody, 1).await,
        PutResult::Added { dropped: 0 }
    );
    let taken = PutResult::NameTaken(marla.slug.clone());
    let seen = card(&store, &marla).await.expect("it is there").version;
    let over = ReplacePolicy::Version(seen);
    let of_nobody = entry("friends", "Marla");
    for theirs in [&own(ben, "Marla"), &marla, &of_nobody] {
        assert_eq!(
            put_over(&store, theirs, ReplacePolicy::Nobody, 2).await,
            taken
        );
    }
    for theirs in [&own(ben, "Marla"), &of_nobody] {
        assert_eq!(
            put_over(&store, theirs, over, 2).await,
            PutResult::NotTheirs
        );
    }
    assert_eq!(
        put_over(&store, &marla, over, 3).await,
        PutResult::Replaced { dropped: 0 }
    );
    assert_eq!(
        put_over(&store, &marla, over, 4).await,
        PutResult::StaleOrNoAccount
    );
    for (owner, expected) in [(ben, false), (ann, true)] {
        let removed = store
            .remove_character(&marla.world, &marla.slug, Some(owner))
            .await;
        assert_eq!(removed, Ok(expected));
    }
    let seen = version(&store, "friends").await;
    let over = ReplacePolicy::Version(seen);
    assert_eq!(
        put_over(&store, &marla, over, 5).await,
        PutResult::StaleOrNoAccount
    );
}

/// Each person may have several private characters with one name, but only one at an address. A public character needs
/// both to be unique.
pub async fn names_apart_are_the_owners_alone(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    let ben = Uuid::from_u128(2);
    made(&store, 1, "ann").await;
    made(&store, 2, "ben").await;
    let apart = |owner, n: u128| CatalogueEntry {
        slug: Slug::from(Uuid::from_u128(n)),
        is_owner_scoped: true,
        ..own(owner, "Luna")
    };
    let anns = apart(ann, 1);
    let bens = apart(ben, 2);
    for luna in [&anns, &bens] {
        assert_eq!(
            put_over(&store, luna, ReplacePolicy::Nobody, 1).await,
            PutResult::Added { dropped: 0 }
        );
    }
    let namesake = CatalogueEntry {
        address: slug("luna-2"),
        ..apart(ann, 3)
    };
    assert_eq!(
        put_over(&store, &namesake, ReplacePolicy::Nobody, 2).await,
        PutResult::Added { dropped: 0 }
    );
    assert_eq!(
        store
            .remove_character(&namesake.world, &namesake.slug, None)
            .await,
        Ok(true)
    );
    let other_name = CatalogueEntry {
        name: "Lúna".to_owned(),
        ..apart(ann, 3)
    };
    let neighbour = put_over(&store, &other_name, ReplacePolicy::Nobody, 2).await;
    assert_eq!(neighbour, PutResult::SlugTaken);

    let public = |luna: &CatalogueEntry| CatalogueEntry {
        is_owner_scoped: false,
        ..luna.clone()
    };
    let change = async |luna: &CatalogueEntry| {
        let seen = card(&store, luna).await.expect("it is there").version;
        put_over(&store, luna, ReplacePolicy::Version(seen), 3).await
    };
    assert_eq!(
        change(&public(&bens)).await,
        PutResult::Replaced { dropped: 0 }
    );
    let taken = PutResult::NameTaken(bens.slug.clone());
    assert_eq!(change(&public(&anns)).await, taken);
    assert_eq!(change(&anns).await, PutResult::Replaced { dropped: 0 });
    let operators = CatalogueEntry {
        owner: None,
        ..public(&apart(ann, 4))
    };
    assert_eq!(put(&store, &operators, 4).await, taken);
    assert_eq!(change(&bens).await, PutResult::Replaced { dropped: 0 });
    assert_eq!(
        put(&store, &operators, 5).await,
        PutResult::Added { dropped: 0 }
    );
    let listed = store.catalogue(&slug("friends")).await;
    let listed = listed.expect("it is listed");
    let told: Vec<_> = listed
        .iter()
        .map(|one| (one.owner, one.is_owner_scoped))
        .collect();
    let expected = [(Some(ann), true), (Some(ben), true), (None, false)];
    assert_eq!(told, expected);
    assert!(listed.iter().all(|one| one.address == slug("luna")));
}

/// Deleting an account deletes its characters, even those being created at that moment.
pub async fn characters_go_with_the_account(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    let ben = Uuid::from_u128(2);
    made(&store, 1, "ann").await;
    made(&store, 2, "ben").await;
    let marla = own(ann, "Marla");
    let bo = own(ben, "Bo");
    put_over(&store, &marla, ReplacePolicy::Nobody, 1).await;
    put_over(&store, &bo, ReplacePolicy::Nobody, 1).await;
    let owned = |entry: &CatalogueEntry| OwnedCharacter {
        world: entry.world.clone(),
        slug: entry.slug.clone(),
        address: entry.address.clone(),
        name: entry.name.clone(),
        has_picture: true,
    };
    assert_eq!(store.characters_of(ann).await, Ok(vec![owned(&marla)]));
    let before = version(&store, "friends").await;
    let making = (0..20).map(|n| {
        let store = store.clone();
        let entry = own(ann, &format!("Al{n}"));
        tokio::spawn(async move { put_over(&store, &entry, ReplacePolicy::Nobody, 2).await })
    });
    let making: Vec<_> = making.collect();
    assert_eq!(store.delete_account(AccountId(ann)).await, Ok(true));
    for made in making {
        made.await.expect("nothing panics");
    }
    assert_eq!(store.characters_of(ann).await, Ok(Vec::new()));
    assert_eq!(store.characters_of(ben).await, Ok(vec![owned(&bo)]));
    assert!(version(&store, "friends").await > before);
    let picture = store.kept_picture(&marla.world, &marla.slug).await;
    assert_eq!(picture, Ok(None));
}

/// An account has a storage quota. Hiding a character always fits, and what an operator stores doesn't count.
pub async fn an_account_has_a_quota_of_characters(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    made(&store, 1, "ann").await;
    let sized = |name: &str, kib: usize| CatalogueEntry {
        card: format!("\"{}\"", "x".repeat(kib << 10)),
        ..own(ann, name)
    };
    let large = sized("Marla", 800);
    let more = sized("Bo", 400);
    assert_eq!(
        put_over(&store, &large, ReplacePolicy::Nobody, 1).await,
        PutResult::Added { dropped: 0 }
    );
    let full = put_over(&store, &more, ReplacePolicy::Nobody, 2).await;
    let PutResult::Full(why) = full else {
        panic!("{full:?}")
    };
    assert!(
        why.starts_with("an account has room for 1 MiB of cards, and this needs ")
            && why.contains("KiB more: shorten or delete a card"),
        "{why}"
    );

    let exempt = store.put_character(
        &more,
        ReplacePolicy::Nobody,
        Arc::new(Requester::OperatingOwner),
        at(3),
    );
    assert_eq!(exempt.await, Ok(PutResult::Added { dropped: 0 }));
    let mut hidden = more.clone();
    hidden.card.push_str("  ");
    for (changed, fits) in [
        (sized("Marla", 1_000), true),
        (sized("Bo", 401), false),
        (hidden, true),
        (sized("Marla", 990), true),
    ] {
        let seen = card(&store, &changed).await.expect("it is there").version;
        let done = put_over(&store, &changed, ReplacePolicy::Version(seen), 4).await;
        assert_eq!(matches!(done, PutResult::Replaced { .. }), fits, "{done:?}");
    }
}

/// A thumbnail belongs to one version of a card, and goes with its character.
pub async fn a_thumbnail_is_kept_until_its_card_changes(store: Arc<dyn Store>) {
    let marla = entry("friends", "Marla");
    let CatalogueEntry { world, slug, .. } = &marla;
    put(&store, &marla, 1).await;
    let first = version(&store, "friends").await;
    assert_eq!(
        store.save_thumbnail(world, slug, first, vec![1]).await,
        Ok(())
    );
    assert_eq!(store.kept_thumbnail(world, slug).await, Ok(Some(vec![1])));

    put_over(&store, &marla, ReplacePolicy::Version(first), 2).await;
    assert_eq!(store.kept_thumbnail(world, slug).await, Ok(None));
    let second = version(&store, "friends").await;
    assert_eq!(
        store.save_thumbnail(world, slug, second, vec![2]).await,
        Ok(())
    );
    assert_eq!(
        store.save_thumbnail(world, slug, first, vec![1]).await,
        Ok(())
    );
    assert_eq!(store.kept_thumbnail(world, slug).await, Ok(Some(vec![2])));

    assert_eq!(store.remove_character(world, slug, None).await, Ok(true));
    assert_eq!(store.kept_thumbnail(world, slug).await, Ok(None));
}

/// The latest earlier versions of a person's character are kept with their pictures, until the account is deleted.
pub async fn the_latest_earlier_versions_of_a_card_are_kept(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    made(&store, 1, "ann").await;
    let marla = own(ann, "Marla");
    let CatalogueEntry { world, slug, .. } = &marla;
    put(&store, &marla, 0).await;
    for number in 1..=7 {
        let next = CatalogueEntry {
            card: number.to_string(),
            picture: Some(vec![number]),
            ..marla.clone()
        };
        let over = ReplacePolicy::Version(version(&store, "friends").await);
        assert_eq!(
            put_over(&store, &next, over, number.into()).await,
            PutResult::Replaced { dropped: 0 }
        );
    }

    let versions = store
        .earlier_card_versions(world, slug)
        .await
        .expect("they are listed");
    assert_eq!(
        Vec::from_iter(versions.iter().map(|(_, saved_at)| *saved_at)),
        [6, 5, 4, 3, 2].map(at)
    );
    let previous = EarlierCard {
        card: "6".to_owned(),
        picture: Some(vec![6]),
    };
    assert_eq!(
        store.earlier_card(world, slug, versions[0].0).await,
        Ok(Some(previous))
    );

    assert_eq!(store.delete_account(AccountId(ann)).await, Ok(true));
    assert_eq!(
        store.earlier_card_versions(world, slug).await,
        Ok(Vec::new())
    );
}

/// Earlier versions count against the quota. A save drops its owner's oldest ones, in any world, unless it fails.
pub async fn the_oldest_versions_make_space_for_a_save(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    let ben = Uuid::from_u128(2);
    made(&store, 1, "ann").await;
    made(&store, 2, "ben").await;

    let sized = |owner, world: &str, name: &str, kib: usize| CatalogueEntry {
        card: "x".repeat(kib << 10),
        owner: Some(owner),
        ..entry(world, name)
    };
    let save = async |entry: CatalogueEntry, minute| {
        let before = card(&store, &entry).await;
        let over = before.map_or(ReplacePolicy::Nobody, |it| {
            ReplacePolicy::Version(it.version)
        });
        put_over(&store, &entry, over, minute).await
    };
    let saved_at = async |world: &str, name: &str| {
        let versions = store.earlier_card_versions(&slug(world), &slug(name)).await;
        Vec::from_iter(
            versions
                .expect("they are listed")
                .into_iter()
                .map(|(_, at)| at),
        )
    };

    for minute in 0..3 {
        save(sized(ben, "inn", "Cy", 200), minute).await;
        save(sized(ann, "inn", "Marla", 200), minute).await;
    }

    let too_large = save(sized(ann, "mill", "Bo", 900), 3).await;
    assert!(matches!(too_large, PutResult::Full(_)), "{too_large:?}");
    assert_eq!(saved_at("inn", "marla").await, [at(1), at(0)]);

    let fitting = save(sized(ann, "mill", "Bo", 400), 4).await;
    assert_eq!(fitting, PutResult::Added { dropped: 0 });
    let needing_space = save(sized(ann, "mill", "Bo", 200), 5).await;
    assert_eq!(needing_space, PutResult::Replaced { dropped: 1 });
    assert_eq!(saved_at("inn", "marla").await, [at(1)]);
    assert_eq!(saved_at("mill", "bo").await, [at(4)]);
    assert_eq!(saved_at("inn", "cy").await, [at(1), at(0)]);
}

/// A process can tell from the number of changed characters whether it has to list the whole catalogue.
pub async fn only_saves_are_listed_as_changes(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    made(&store, 1, "ann").await;
    let marla = own(ann, "Marla");
    let world = &marla.world;
    put(&store, &entry("friends", "Al"), 1).await;
    let first = version(&store, "friends").await;
    put_over(&store, &marla, ReplacePolicy::Nobody, 2).await;

    let changes = store.catalogue_changes(world, first, first + 1).await;
    let changes = changes.expect("they are listed");
    assert_eq!(
        Vec::from_iter(changes.iter().map(|one| &one.name)),
        ["Marla"]
    );
    assert!(!changes[0].is_from_operator && !changes[0].is_owner_suspended);

    let suspended = store.set_suspended(AccountId(ann), Some(at(3))).await;
    assert_eq!(suspended, Ok(true));
    assert_eq!(version(&store, "friends").await, first + 2);
    let changes = store.catalogue_changes(world, first + 1, first + 2).await;
    assert_eq!(changes, Ok(Vec::new()));
    let listed = store.catalogue(world).await.expect("it is listed");
    let states = listed
        .iter()
        .map(|one| (one.is_from_operator, one.is_owner_suspended));
    assert_eq!(Vec::from_iter(states), [(true, false), (false, true)]);

    let wanted = [slug("al"), slug("marla"), slug("bo")];
    let taken = store.own_addresses(world, ann, &wanted).await;
    assert_eq!(taken, Ok(vec![(marla.slug.clone(), marla.address.clone())]));
}

/// Unlisting frees the name, keeps no earlier version, and never overwrites a newer card.
pub async fn an_unlisted_character_is_apart(store: Arc<dyn Store>) {
    let ann = Uuid::from_u128(1);
    made(&store, 1, "ann").await;
    let marla = own(ann, "Marla");
    let CatalogueEntry { world, slug, .. } = &marla;
    put_over(&store, &marla, ReplacePolicy::Nobody, 1).await;
    let seen = version(&store, "friends").await;

    let unlist = |card: &str| store.unlist_character(world, slug, seen, card.to_owned());
    assert_eq!(unlist("unlisted").await, Ok(true));
    assert_eq!(unlist("outdated").await, Ok(false));

    assert_eq!(
        card(&store, &marla).await.expect("it is there").card,
        "unlisted"
    );
    assert!(store.catalogue(world).await.expect("it is listed")[0].is_owner_scoped);
    assert_eq!(
        store.earlier_card_versions(world, slug).await,
        Ok(Vec::new())
    );
}
