//! Link previews: a title, a description and a picture, using only what an anonymous visitor may see.

use crate::access::Viewer;
use crate::api::chat::characters::picture_of;
use crate::extract::header_text;
use crate::json;
use crate::middleware::request_span::scheme;
use crate::state::AppState;
use axum::http::HeaderMap;
use parlor_model::talks::session::character_id;
use parlor_model::text::shorten;
use parlor_world::{Character, World};

const DESCRIPTION_CHARS_MAX: usize = 200;

/// Overrides for the page's own metadata; `None` keeps the default.
#[derive(Debug, Default)]
pub(super) struct Preview {
    title: Option<String>,
    description: Option<String>,
    /// A path.
    image: Option<String>,
}

/// The scheme and host that the client used. The host has already passed the guard.
pub(super) fn origin(headers: &HeaderMap) -> String {
    header_text(headers, "host")
        .map_or_else(String::new, |host| format!("{}://{host}", scheme(headers)))
}

/// The preview for one of the page's paths; `None` if it has none of its own.
pub(super) async fn for_path(app: &AppState, path: &str) -> Option<Preview> {
    let stranger = Viewer::from(None);
    let parts: Vec<_> = path.split('/').filter(|part| !part.is_empty()).collect();
    match parts[..] {
        ["worlds", name, ref rest @ ..] => {
            let world = app.world(name).ok()?;
            let character = match rest {
                ["people" | "feed", slug] => stranger.find(&world, slug),
                _ => None,
            };
            let may_meet = stranger.may_meet_cast(&world);
            let preview = match character {
                Some(character) if character.is_public() || may_meet => {
                    of_character(&world, character)
                }
                _ => Preview::new(&world.title, &world.about),
            };
            Some(preview)
        }
        ["chat", id, ..] => {
            let (world, character) = stranger.cast_view().find_partner(&app.worlds, None, id)?;
            Some(of_character(&world, &character))
        }
        ["conversations", id] => {
            let conversation = app.conversation(&stranger, id.parse().ok()?).await.ok()?;
            let world = app.worlds.get(&conversation.world)?;
            let title = format!(
                "{} · {}",
                conversation.participants.join(" and "),
                world.title
            );
            let topic = conversation
                .topic
                .map(|topic| format!("A conversation about {topic}."));
            Some(Preview::new(&title, &topic.unwrap_or_default()))
        }
        ["invite", _] => Some(Preview::new(
            "A seat at a table",
            "Somebody has kept you a seat in a talk with characters.",
        )),
        _ => None,
    }
}

/// A character's preview, with its picture if an anonymous visitor may see that.
fn of_character(world: &World, character: &Character) -> Preview {
    let stranger = Viewer::from(None);
    let about = json::Character::about(&stranger, world, character);
    // Apps that show previews don't render SVG.
    let has_usable_picture = match world.visiting.faces.get(&character.slug) {
        Some(face) => !face.media_type.contains("svg"),
        None => character.picture && stranger.may_meet_cast(world),
    };
    let image = has_usable_picture.then(|| {
        if character.is_public() {
            format!(
                "/api/worlds/{}/characters/{}/picture",
                world.name,
                character.address()
            )
        } else {
            picture_of(character_id(&world.name, &character.slug))
        }
    });
    let title = format!("{} · {}", character.name, world.title);
    Preview {
        image,
        ..Preview::new(&title, about.as_ref().unwrap_or(&world.about))
    }
}

impl Preview {
    fn new(title: &str, description: &str) -> Self {
        let description = description.split_whitespace().collect::<Vec<_>>().join(" ");
        Self {
            title: Some(format!("{title} · Parlor")),
            description: (!description.is_empty())
                .then(|| shorten(&description, DESCRIPTION_CHARS_MAX)),
            image: None,
        }
    }

    /// The page with this preview written into it, using an absolute URL for the picture.
    pub(super) fn written_into(self, page: &str, origin: &str) -> String {
        let mut page = page.to_owned();
        if let Some(title) = &self.title {
            replace_between(&mut page, ["<title", ">", "<"], |_| escaped(title));
        }
        let title = &self.title;
        let description = &self.description;
        for (name, text) in [
            ("\"og:title\"", title),
            ("\"description\"", description),
            ("\"og:description\"", description),
        ] {
            if let Some(text) = text {
                replace_between(&mut page, [name, "content=\"", "\""], |_| escaped(text));
            }
        }
        replace_between(
            &mut page,
            ["\"og:image\"", "content=\"", "\""],
            |default_path| {
                escaped(&format!(
                    "{origin}{}",
                    self.image.as_deref().unwrap_or(default_path)
                ))
            },
        );
        page
    }
}

/// Replaces the text between the first `open` after `mark` and the next `close`. Returns `None`, and changes nothing,
/// if one of the three is missing.
fn replace_between(
    page: &mut String,
    [mark, open, close]: [&str; 3],
    replacement: impl FnOnce(&str) -> String,
) -> Option<()> {
    let mark_at = page.find(mark)?;
    let start = mark_at + page[mark_at..].find(open)? + open.len();
    let end = start + page[start..].find(close)?;
    let text = replacement(&page[start..end]);
    page.replace_range(start..end, &text);
    Some(())
}

fn escaped(text: &str) -> String {
    html_escape::encode_double_quoted_attribute(text).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_chosen_by_people_are_escaped_in_the_html_head() {
        let page = r#"<meta name="description" content="a"><meta property="og:title" content="b">
<meta property="og:image" content="/parlor.png"><title>Parlor</title>"#;
        let written =
            Preview::new("\"><script>", "Tea &\n cake").written_into(page, "https://here");
        let expected = r#"<meta name="description" content="Tea &amp; cake"><meta property="og:title" content="&quot;&gt;&lt;script&gt; · Parlor">
<meta property="og:image" content="https://here/parlor.png"><title>&quot;&gt;&lt;script&gt; · Parlor</title>"#;
        assert_eq!(written, expected);
    }
}
