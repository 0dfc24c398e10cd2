//! `parlor new`: writes a world to start from.

use super::draft::DraftArgs;
use super::slug_of;
use super::world::unpack;
use parlor_cards::limits;
use parlor_console::ExitStatus;
use parlor_console::output::{create, say};
use parlor_model::Slug;
use parlor_world_files::WorldLocation;
use parlor_world_files::starters::{self, StartedWorld};
use std::io::Write;
use std::path::{Path, PathBuf};

#[derive(Debug, clap::Args)]
pub(crate) struct NewArgs {
    /// Name of the world; the file is NAME.toml. With --from, it can be left out
    #[arg(required_unless_present = "from")]
    pub(crate) name: Option<String>,
    /// Write a chat world with one character, instead of two who talk to each other
    #[arg(long)]
    chat: bool,
    /// Take the cast from these character cards; the world gets a directory NAME
    #[arg(long, value_name = "FILE", num_args = 1.., conflicts_with = "chat")]
    cards: Vec<PathBuf>,
    /// Copy this bundled world or world file, so that both can run at once; the world gets a directory NAME
    #[arg(long, value_name = "WORLD", conflicts_with_all = ["chat", "cards"])]
    copy: Option<String>,
    /// Replace the file if it exists
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) draft: DraftArgs,
}

/// Writes a new world, and says what to do next. A copy or a world of cards gets a directory, and a template one file.
pub(crate) fn run(args: &NewArgs) -> anyhow::Result<ExitStatus> {
    let name = args.name.as_deref().unwrap_or_default();
    let slug = slug_of(name)?;
    let title = if slug.as_str() == name {
        title_of(name)
    } else {
        name.to_owned()
    };

    let (path, is_chat_world) = match world_from_copy_or_cards(args, &slug, &title)? {
        Some(StartedWorld { bundle, notes }) => {
            let (world, _) = parlor_world_files::load_from(
                &format!("{slug}.toml"),
                &bundle.text,
                &bundle.files,
            )?;
            let path = unpack::write(Path::new(""), &world, &bundle, args.force)?;
            for note in notes {
                eprintln!("note: {note}");
            }
            (path, world.has_chat())
        }
        None => {
            let started = starters::from_template(&slug, &title, args.chat)?;
            let path = PathBuf::from(format!("{slug}.toml"));
            create(&path, args.force)?.write_all(started.bundle.text.as_bytes())?;
            (path, args.chat)
        }
    };

    let file = path.display();
    let next_steps = if is_chat_world {
        format!("  run it:     parlor up {file}, and open the address that it prints")
    } else {
        format!("  listen in:  parlor play {file}\n  run it:     parlor up {file}")
    };
    say(&format!(
        "wrote {file}\n  check it:   parlor check {file}\n{next_steps}\n  a model:    add --llm ollama:MODEL, \
         --llm gemini:MODEL or --llm openai:MODEL@http://HOST/v1"
    ))?;
    Ok(ExitStatus::Success)
}

/// The world made from cards or from a copy, if the arguments ask for one.
fn world_from_copy_or_cards(
    args: &NewArgs,
    slug: &Slug,
    title: &str,
) -> anyhow::Result<Option<StartedWorld>> {
    if let Some(original) = &args.copy {
        return starters::from_copy(slug, title, &WorldLocation::of(original)).map(Some);
    }
    if args.cards.is_empty() {
        return Ok(None);
    }

    let cards = args
        .cards
        .iter()
        .map(|path| {
            let bytes = parlor_world_files::read_at_most(path, limits::FILE_BYTES_MAX as u64)?;
            Ok((path.display().to_string(), bytes))
        })
        .collect::<anyhow::Result<_>>()?;
    starters::from_cards(slug, title, cards).map(Some)
}

/// Turns a slug such as `old-inn` into the title `Old inn`.
fn title_of(slug: &str) -> String {
    let words = slug.replace('-', " ");
    let mut chars = words.chars();
    chars.next().map_or_else(String::new, |first| {
        first.to_uppercase().chain(chars).collect()
    })
}
