//! The fake store's catalogue.

use crate::house::{House, noon};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::catalogue::{
    Catalogue, CatalogueEntry, CatalogueListing, CatalogueSize, KeptCard, OwnedCharacter,
    PutContext, PutResult, ReplacePolicy, Requester, SlugHolder,
};
use std::hash::{DefaultHasher, Hash, Hasher};
use uuid::Uuid;

#[async_trait]
impl Catalogue for House {
    async fn put_character(
        &self,
        entry: &CatalogueEntry,
        over: ReplacePolicy,
        requester: Requester,
        _: DateTime<Utc>,
    ) -> PortResult<PutResult> {
        self.ask()?;
        let mut catalogue = self.catalogue.lock();
        let is_same =
            |kept: &CatalogueEntry| (&kept.world, &kept.slug) == (&entry.world, &entry.slug);
        let before = catalogue.iter().find(|kept| is_same(kept));
        let other = |is_called: &dyn Fn(&CatalogueEntry) -> bool| {
            let is_bound = |kept: &&CatalogueEntry| {
                let is_owners = entry.owner.is_some() && kept.owner == entry.owner;
                !is_same(kept) && (is_owners || !(kept.is_apart || entry.is_apart))
            };
            let mut bound = catalogue.iter().filter(is_bound);
            let found = bound.find(|kept| is_called(kept));
            found.map(|kept| kept.slug.clone())
        };
        let name = entry.name.to_lowercase();
        let around = PutContext {
            before: before.map(|before| SlugHolder {
                name: before.name.clone(),
                address: before.address.clone(),
                is_apart: before.is_apart,
                version: version(before),
                owner: before.owner,
                amount: CatalogueSize::default(),
            }),
            namesake: other(&|kept| kept.name.to_lowercase() == name),
            neighbour: other(&|kept| kept.address == entry.address),
            others: CatalogueSize::default(),
            theirs: CatalogueSize::default(),
        };
        let put = around.decide(entry, over, requester);
        if matches!(put, PutResult::Added | PutResult::Replaced) {
            catalogue.retain(|kept| !is_same(kept));
            catalogue.push(entry.clone());
        }
        Ok(put)
    }

    async fn remove_character(
        &self,
        world: &Slug,
        slug: &Slug,
        owner: Option<Uuid>,
    ) -> PortResult<bool> {
        self.ask()?;
        let mut catalogue = self.catalogue.lock();
        let before = catalogue.len();
        catalogue.retain(|kept| {
            (&kept.world, &kept.slug) != (world, slug) || (owner.is_some() && owner != kept.owner)
        });
        Ok(before > catalogue.len())
    }

    async fn characters_of(&self, owner: Uuid) -> PortResult<Vec<OwnedCharacter>> {
        self.ask()?;
        let catalogue = self.catalogue.lock();
        let theirs = catalogue.iter().filter(|kept| kept.owner == Some(owner));
        let owned = theirs.map(|kept| OwnedCharacter {
            world: kept.world.clone(),
            slug: kept.slug.clone(),
            address: kept.address.clone(),
            name: kept.name.clone(),
            card: kept.card.clone(),
            picture: kept.picture.is_some(),
        });
        Ok(owned.collect())
    }

    async fn catalogue_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        self.ask()?;
        Ok(Vec::new())
    }

    async fn catalogue(&self, world: &Slug) -> PortResult<Vec<CatalogueListing>> {
        self.ask()?;
        let catalogue = self.catalogue.lock();
        let of_world = catalogue.iter().filter(|kept| kept.world == *world);
        let listed = of_world.map(|kept| CatalogueListing {
            slug: kept.slug.clone(),
            address: kept.address.clone(),
            name: kept.name.clone(),
            owner: kept.owner,
            is_apart: kept.is_apart,
            version: 1,
            picture: kept.picture.is_some(),
            added_at: noon(),
            changed_at: noon(),
        });
        Ok(listed.collect())
    }

    async fn kept_card(&self, world: &Slug, slug: &Slug) -> PortResult<Option<KeptCard>> {
        self.ask()?;
        Ok(self.kept(world, slug).map(|kept| KeptCard {
            version: version(&kept),
            address: kept.address,
            card: kept.card,
            picture: kept.picture.is_some(),
        }))
    }

    async fn kept_picture(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>> {
        self.ask()?;
        Ok(self.kept(world, slug).and_then(|kept| kept.picture))
    }
}

/// Differs whenever the card or the picture does.
fn version(kept: &CatalogueEntry) -> u64 {
    let mut hasher = DefaultHasher::new();
    (&kept.card, &kept.picture).hash(&mut hasher);
    hasher.finish()
}

impl House {
    fn kept(&self, world: &Slug, slug: &Slug) -> Option<CatalogueEntry> {
        let catalogue = self.catalogue.lock();
        let mut kept = catalogue.iter();
        kept.find(|kept| (&kept.world, &kept.slug) == (world, slug))
            .cloned()
    }
}
