//! `parlor card import`: adds characters to a world's catalogue. Works alongside
//! running servers, which update their cast within a second or two.

use super::folders::{FoundCardFile, card_files};
use super::{CardImportArgs, printable_note, read_cards, read_with};
use crate::commands::open_or_create_store;
use anyhow::{anyhow, bail};
use parlor_cards::{Card, CardError, Lorebook};
use parlor_characters::Requester;
use parlor_characters::importer::{CardImportError, CardImporter, ImportOptions, SlugChoice};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_import::card::read_lorebook;
use parlor_model::{Clock, SystemClock};
use parlor_ports::store::Store;
use parlor_runtime::ids::random_id;
use parlor_server::config::Config;
use parlor_world::{Objection, World};

/// Imports each file's character. A file that fails is reported, and the others are still imported.
pub(super) async fn import(config: &Config, args: &CardImportArgs) -> anyhow::Result<ExitStatus> {
    let files = card_files(&args.files)?;
    if args.slug.is_some() && files.len() > 1 {
        bail!("--as names one character: give one file");
    }

    let world = parlor_world_files::load(&args.world)?;
    let books: Vec<Lorebook> = args
        .lorebooks
        .iter()
        .map(|path| read_with(path, read_lorebook))
        .collect::<anyhow::Result<_>>()?;

    let store = open_or_create_store(config).await?;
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
        let cards = match read_cards(path) {
            Ok(cards) => cards,
            // A folder of cards may also hold ordinary pictures, which are no mistake.
            Err(error)
                if *is_from_folder
                    && matches!(error.downcast_ref(), Some(CardError::PngWithoutCard)) =>
            {
                plain_pictures += 1;
                continue;
            }
            Err(error) => {
                report(error);
                continue;
            }
        };
        if args.slug.is_some() && cards.len() > 1 {
            let path_text = path.display();
            let count = cards.len();
            report(anyhow!(
                "'{path_text}' has {count} characters, and --as names one"
            ));
            continue;
        }

        for (label, card) in cards {
            let imported = match card.and_then(|card| with_lorebooks(card, &books)) {
                Ok(card) => import_one(&mut importer, args, &world, &label, &card).await,
                Err(error) => Err(anyhow!("{label}: {error}")),
            };
            if let Err(error) = imported {
                report(error);
            }
        }
    }

    if plain_pictures > 0 {
        eprintln!("note: pictures without a card were skipped: {plain_pictures}");
    }
    store.close().await;
    Ok(status)
}

/// Adds the entries of all `books` to a card.
fn with_lorebooks(card: Card, books: &[Lorebook]) -> Result<Card, CardError> {
    books
        .iter()
        .try_fold(card, |card, book| card.with_lorebook(book))
}

/// Imports one character, and prints the outcome with any notes. `label` names the card in an error.
async fn import_one(
    importer: &mut CardImporter<'_, dyn Store>,
    args: &CardImportArgs,
    world: &World,
    label: &str,
    card: &Card,
) -> anyhow::Result<()> {
    let slug = args.slug.clone();
    let options = ImportOptions {
        slug: slug.map_or(SlugChoice::FromName, SlugChoice::Given),
        may_replace: args.replace,
        requester: Requester::Operator,
        id: random_id(),
    };
    let imported = importer
        .import(card, &options, SystemClock.now())
        .await
        .map_err(|error| anyhow!("{label} can't be imported: {}", with_remedy(&error)))?;

    let outcome = if imported.has_replaced {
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
        eprintln!("  {}", made_public_note(&imported.name));
    }
    for note in card.left_out(world.llm.context_tokens()) {
        eprintln!("  note: {}", printable_note(&note));
    }
    Ok(())
}

/// The note for a character that became public because its owner has no account here.
pub(crate) fn made_public_note(name: &str) -> String {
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
