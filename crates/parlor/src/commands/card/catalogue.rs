//! `parlor card import|list|remove`: manages the characters in a world's catalogue. Works alongside
//! running servers, which update their cast within a second or two.

use super::folders::{FoundCardFile, card_files};
use super::{CardImportArgs, ListArgs, RemoveArgs, printable_note, read_cards, read_with};
use crate::commands::{open_store, read_store};
use crate::known_world;
use anyhow::{anyhow, bail};
use chrono::{DateTime, Utc};
use parlor_cards::{Card, CardError, Lorebook};
use parlor_characters::Requester;
use parlor_characters::importer::{CardImportError, CardImporter, ImportOptions, SlugChoice};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::{minute, timestamp};
use parlor_import::card::read_lorebook;
use parlor_model::talks::session::character_id;
use parlor_model::text::spelling::suggest;
use parlor_model::{Clock, Slug, SystemClock};
use parlor_ports::catalogue::CatalogueListing;
use parlor_ports::store::Store;
use parlor_runtime::ids::random_id;
use parlor_server::config::Config;
use parlor_server::process::catalogue::close_conversations_of;
use parlor_world::{Objection, World};
use serde_json::json;

/// Imports each file's character. A file that fails is reported, and the others are still imported.
pub(super) async fn import(config: &Config, args: &CardImportArgs) -> anyhow::Result<ExitStatus> {
    let files = card_files(&args.files)?;
    if args.slug.is_some() && files.len() > 1 {
        bail!("--as names one character: give one file");
    }

    let world = parlor_world_files::load(&args.world)?;
    let books = args.lorebooks.iter();
    let books = books.map(|path| read_with(path, read_lorebook));
    let books: Vec<Lorebook> = books.collect::<anyhow::Result<_>>()?;

    let store = open_store(config).await?;
    let mut importer = CardImporter::new(&*store, &world);
    let mut status = ExitStatus::Success;
    let mut report = |error: anyhow::Error| {
        eprintln!("parlor: {error:#}");
        status = ExitStatus::FoundProblems;
    };

    let mut plain_pictures = 0;
    for FoundCardFile {
        path,
        is_from_folder,
    } in &files
    {
        let cards = read_cards(path).unwrap_or_else(|error| {
            match error.downcast_ref() {
                Some(CardError::PngWithoutCard) if *is_from_folder => plain_pictures += 1,
                _ => report(error),
            }
            Vec::new()
        });
        if args.slug.is_some() && cards.len() > 1 {
            let shown = path.display();
            let count = cards.len();
            report(anyhow!(
                "'{shown}' has {count} characters, and --as names one"
            ));
            continue;
        }

        for (shown, card) in cards {
            let joined = card.and_then(|card| {
                let mut books = books.iter();
                books.try_fold(card, |card, book| card.with_lorebook(book))
            });
            let imported = match joined {
                Ok(card) => import_one(&mut importer, args, &world, &shown, &card).await,
                Err(error) => Err(anyhow!("{shown}: {error}")),
            };
            imported.unwrap_or_else(&mut report);
        }
    }

    if plain_pictures > 0 {
        eprintln!("note: pictures without a card were skipped: {plain_pictures}");
    }
    store.close().await;
    Ok(status)
}

async fn import_one(
    importer: &mut CardImporter<'_, dyn Store>,
    args: &CardImportArgs,
    world: &World,
    shown: &str,
    card: &Card,
) -> anyhow::Result<()> {
    let slug = args.slug.clone();
    let options = ImportOptions {
        slug: slug.map_or(SlugChoice::FromName, SlugChoice::Given),
        replace: args.replace,
        requester: Requester::Operator,
        id: random_id(),
    };
    let imported = importer.import(card, &options, SystemClock.now()).await;
    let imported =
        imported.map_err(|error| anyhow!("{shown} can't be imported: {}", with_remedy(&error)))?;

    let outcome = if imported.replaced {
        "has been replaced in the catalogue of"
    } else {
        "is in the catalogue of"
    };
    say(&format!(
        "{} ({}) {outcome} {}; running servers add it to the cast",
        imported.name, imported.address, world.name
    ))?;

    if imported.name != card.name() {
        eprintln!("  note: there is another '{}' already", card.name());
    }
    if imported.was_owned {
        eprintln!("  {}", for_everybody(&imported.name));
    }
    for note in card.left_out(world.llm.context_tokens()) {
        eprintln!("  note: {}", printable_note(&note));
    }
    Ok(())
}

/// The note for a character that became public because its owner has no account here.
pub(crate) fn for_everybody(name: &str) -> String {
    format!(
        "note: {name} belonged to somebody who has no account here: now everybody can meet them"
    )
}

/// Why a card was not imported, and what to do about it.
fn with_remedy(error: &CardImportError) -> String {
    let remedy = match error {
        CardImportError::NameTaken { .. } => {
            "use --replace to replace that one with this card, or --as SLUG to have both"
        }
        CardImportError::SlugTaken(_) => {
            "use --replace to replace that one with this card, or choose another slug"
        }
        CardImportError::Objection(Objection::Name { .. }) => "use --as SLUG to have both",
        CardImportError::Objection(_) => "choose another slug with --as SLUG",
        CardImportError::NotTheirs(_) => "take that one out first with 'parlor card remove'",
        CardImportError::Full(_) => "take some out with 'parlor card remove'",
        CardImportError::TooLarge(_)
        | CardImportError::NoAccount
        | CardImportError::Busy
        | CardImportError::Store(_) => return error.to_string(),
    };
    format!("{error}: {remedy}")
}

pub(super) async fn list(config: &Config, args: &ListArgs) -> anyhow::Result<ExitStatus> {
    let store = read_store(config).await?;
    let world = known_world::find(&*store, &args.world).await?.name;
    let listed = store.catalogue(&world).await;
    store.close().await;
    let listed = listed?;
    if listed.is_empty() && !args.json {
        say(&format!(
            "nobody is in the catalogue of {world}: 'parlor card import FILE' adds a character"
        ))?;
    }
    for one in &listed {
        say(&line(&world, one, args.json))?;
    }
    Ok(ExitStatus::Success)
}

fn line(world: &Slug, one: &CatalogueListing, as_json: bool) -> String {
    let id = character_id(world, &one.slug);
    if as_json {
        return json!({
            "id": id,
            "slug": one.address,
            "name": one.name,
            "own": one.owner.is_some(),
            "picture": one.picture,
            "addedAt": timestamp(one.added_at),
            "changedAt": timestamp(one.changed_at),
        })
        .to_string();
    }

    let changed = minute(one.changed_at);
    let picture = if one.picture { "  with a picture" } else { "" };
    let own = match one.owner {
        // Other people may own a character with the same name.
        Some(_) if one.is_apart => format!("  somebody's own: {id}"),
        Some(_) => "  somebody's own".to_owned(),
        None => String::new(),
    };
    format!("{}  {}  {changed}{picture}{own}", one.address, one.name)
}

pub(super) async fn remove(config: &Config, args: &RemoveArgs) -> anyhow::Result<ExitStatus> {
    let store = open_store(config).await?;
    let world = known_world::find(&*store, &args.world).await?.name;
    let listed = store.catalogue(&world).await?;
    let removed = match pick(&world, &listed, &args.who)? {
        Some(one) if store.remove_character(&world, &one.slug, None).await? => {
            // Running servers, if there are any, do this too.
            let who = (&world, &*one.name);
            let now = SystemClock.now();
            close_conversations_of(&*store, who, DateTime::<Utc>::MAX_UTC, now).await?;
            Some(&one.address)
        }
        _ => None,
    };
    store.close().await;

    let Some(slug) = removed else {
        let who = &args.who;
        let slugs = listed.iter().map(|one| one.address.as_str());
        let help = suggest(who, "there are", slugs).unwrap_or_else(|| "it is empty".to_owned());
        bail!("there is no '{who}' in the catalogue of '{world}' ({help})");
    };

    say(&format!(
        "{slug} is out of the catalogue of {world}; running servers remove it from the cast"
    ))?;
    Ok(ExitStatus::Success)
}

/// Finds a character by id, by slug, or else by case-insensitive name.
///
/// # Errors
/// Fails if several people own a matching character.
pub(super) fn pick<'a>(
    world: &Slug,
    listed: &'a [CatalogueListing],
    who: &str,
) -> anyhow::Result<Option<&'a CatalogueListing>> {
    let name = who.to_lowercase();
    let id = |one: &CatalogueListing| character_id(world, &one.slug).to_string();
    let matchers: [&dyn Fn(&CatalogueListing) -> bool; 3] = [
        &|one| id(one) == who,
        &|one| one.address.as_str() == who,
        &|one| one.name.to_lowercase() == name,
    ];

    for is_match in matchers {
        let matching: Vec<_> = listed.iter().filter(|one| is_match(one)).collect();
        if let Some(known) = matching.iter().find(|one| !one.is_apart) {
            return Ok(Some(known));
        }
        match matching[..] {
            [] => {}
            [one] => return Ok(Some(one)),
            _ => {
                let ids: Vec<_> = matching.iter().map(|one| id(one)).collect();
                bail!(
                    "several people have a '{who}' of their own: choose one by its id ({})",
                    ids.join(", ")
                );
            }
        }
    }
    Ok(None)
}
