//! Parses topics from external text: a feed (RSS, Atom or JSON Feed), or TOML with `[[topics]]`.

use anyhow::{Context, ensure};
use html_escape::decode_html_entities;
use parlor_import::markup::{self, attribute, without_tags};
use parlor_model::conversations::topic::Topic;
use quick_xml::NsReader;
use quick_xml::events::{BytesStart, Event};
use quick_xml::name::ResolveResult;

pub const TOPICS_MAX: usize = 1_000;
/// Longest topic, in characters.
const TOPIC_CHARS_MAX: usize = 200;

/// Parses a feed, or TOML with `[[topics]]` as in a world file. An entry's first category takes precedence over
/// `category`.
pub fn topics_of(bytes: &[u8], category: Option<&str>) -> anyhow::Result<Vec<Topic>> {
    let decoded = markup::decode(bytes)?;
    let text = decoded.trim_start();
    let entries = match text.as_bytes().first() {
        Some(b'<') => entries_of_xml(text)?,
        Some(b'{') => entries_of_json(text)?,
        _ => return topics_of_toml(text),
    };
    Ok(entries
        .into_iter()
        .filter_map(|entry| entry.topic(category))
        .take(TOPICS_MAX)
        .collect())
}

fn topics_of_toml(text: &str) -> anyhow::Result<Vec<Topic>> {
    #[derive(serde::Deserialize)]
    struct TopicFile {
        topics: Vec<Topic>,
    }
    let file: TopicFile =
        toml::from_str(text).context("neither a feed nor TOML with [[topics]]")?;
    Ok(file
        .topics
        .into_iter()
        .filter_map(|mut topic| {
            topic.text = tidy(&topic.text)?;
            topic.sentiment = topic.sentiment.clamp(-1.0, 1.0);
            Some(topic)
        })
        .take(TOPICS_MAX)
        .collect())
}

#[derive(Debug, Default)]
struct TopicEntry {
    title: String,
    category: String,
}

impl TopicEntry {
    fn topic(self, default_category: Option<&str>) -> Option<Topic> {
        let entry_category = tidy(&self.category).map(|category| category.to_lowercase());
        Some(Topic {
            text: tidy(&self.title)?,
            category: entry_category.or_else(|| default_category.map(str::to_owned)),
            sentiment: 0.0,
            season: None,
            until: None,
        })
    }
}

/// The items of a JSON Feed. An item's first tag is its category.
fn entries_of_json(text: &str) -> anyhow::Result<Vec<TopicEntry>> {
    #[derive(serde::Deserialize)]
    struct JsonFeed {
        version: String,
        items: Vec<JsonFeedItem>,
    }
    #[derive(serde::Deserialize, Default)]
    #[serde(default)]
    struct JsonFeedItem {
        title: Option<String>,
        summary: Option<String>,
        content_text: Option<String>,
        tags: Option<Vec<String>>,
    }

    let feed: JsonFeed = serde_json::from_str(text).context("this is not a JSON Feed")?;
    let is_feed = feed.version.contains("jsonfeed.org");
    ensure!(is_feed, "this is JSON, but not a JSON Feed");

    let entries = feed.items.into_iter().map(|item| {
        let title = item.title.or(item.summary).or(item.content_text);
        TopicEntry {
            title: title.unwrap_or_default(),
            category: item.tags.into_iter().flatten().next().unwrap_or_default(),
        }
    });
    Ok(entries.collect())
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Field {
    Title,
    Category,
}

/// An entry being read. Elements that extensions such as Media RSS add to it have another namespace.
#[derive(Default)]
struct OpenEntry {
    entry: TopicEntry,
    namespace: Option<String>,
    /// How deep inside the entry the reader is.
    depth: usize,
    field: Option<Field>,
    /// The feed says that the title is not HTML.
    is_plain_text: bool,
}

impl OpenEntry {
    /// Handles the start of an element inside the entry. Only its direct children in its own namespace are read.
    fn begin(&mut self, tag: &BytesStart<'_>, namespace: &Option<String>) {
        self.depth += 1;
        if self.depth > 1 || *namespace != self.namespace {
            return;
        }
        self.field = match tag.local_name().as_ref() {
            "title" if self.entry.title.is_empty() => Some(Field::Title),
            "category" if self.entry.category.is_empty() => Some(Field::Category),
            _ => None,
        };
        if self.field == Some(Field::Category) {
            // Atom puts the category in an attribute.
            self.entry.category = attribute(tag, "term").unwrap_or_default();
        } else if self.field == Some(Field::Title) {
            self.is_plain_text = attribute(tag, "type").is_some_and(|kind| kind == "text");
        }
    }

    fn finish(mut self) -> TopicEntry {
        if !self.is_plain_text {
            self.entry.title = without_tags(&self.entry.title);
        }
        self.entry
    }

    fn add(&mut self, words: &str) {
        match self.field {
            Some(Field::Title) => self.entry.title.push_str(words),
            Some(Field::Category) => self.entry.category.push_str(words),
            None => {}
        }
    }

    /// Handles the end of an element inside the entry.
    fn end(&mut self) {
        self.depth -= 1;
        if self.depth == 0 {
            self.field = None;
        }
    }
}

/// The first [`TOPICS_MAX`] entries of an RSS or Atom feed.
fn entries_of_xml(text: &str) -> anyhow::Result<Vec<TopicEntry>> {
    let mut reader = NsReader::from_str(text);
    reader.config_mut().allow_dangling_amp = true;

    let mut entries = Vec::new();
    // The entry whose elements are being read, if any.
    let mut open = None::<OpenEntry>;
    let mut is_feed = false;

    loop {
        let (namespace, event) = reader
            .read_resolved_event()
            .context("the feed is not valid XML")?;
        let namespace = match namespace {
            ResolveResult::Bound(namespace) => Some(namespace.0.to_owned()),
            ResolveResult::Unknown(prefix) => Some(format!("{prefix:?}")),
            ResolveResult::Unbound => None,
        };
        match (event, &mut open) {
            (Event::Start(tag), None) => match tag.local_name().as_ref() {
                "rss" | "feed" | "RDF" => is_feed = true,
                "item" | "entry" => {
                    open = Some(OpenEntry {
                        namespace,
                        ..OpenEntry::default()
                    });
                }
                _ => {}
            },
            (Event::Start(tag), Some(open)) => open.begin(&tag, &namespace),
            (Event::Empty(tag), Some(open)) => {
                open.begin(&tag, &namespace);
                open.end();
            }
            (Event::End(_), Some(open)) if open.depth > 0 => open.end(),
            // This is the end of the entry itself.
            (Event::End(_), Some(_)) => {
                entries.extend(open.take().map(OpenEntry::finish));
                if entries.len() >= TOPICS_MAX {
                    break;
                }
            }
            (Event::Text(words), Some(open)) => open.add(&words),
            (Event::CData(words), Some(open)) => open.add(&words),
            (Event::GeneralRef(name), Some(open)) => {
                open.add(&decode_html_entities(&format!("&{};", &*name)))
            }
            (Event::Eof, _) => break,
            _ => {}
        }
    }

    ensure!(is_feed, "this is neither RSS nor Atom");
    Ok(entries)
}

/// Reduces a text to one line of bounded length without control characters; `None` if nothing is left. It also
/// unescapes the text, because many feeds have titles that are escaped twice.
pub fn tidy(text: &str) -> Option<String> {
    let text = decode_html_entities(text);
    let words: Vec<&str> = text
        .split(|c: char| c.is_whitespace() || c.is_control())
        .filter(|word| !word.is_empty())
        .collect();
    let line: String = words.join(" ").chars().take(TOPIC_CHARS_MAX).collect();
    (!line.is_empty()).then_some(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(bytes: &[u8], category: Option<&str>) -> Vec<(String, Option<String>)> {
        let topics = topics_of(bytes, category).unwrap();
        topics
            .into_iter()
            .map(|topic| (topic.text, topic.category))
            .collect()
    }

    fn topic(text: &str, category: Option<&str>) -> (String, Option<String>) {
        (text.to_owned(), category.map(str::to_owned))
    }

    #[test]
    fn html_in_a_title_becomes_plain_words() {
        for (kind, title, right) in [
            (
                "html",
                "&lt;em>Ferry&lt;/em> &amp;mdash; it&amp;rsquo;s",
                "Ferry — it’s",
            ),
            ("html", "&amp;odd; &amp;amp; Vec&lt;T>", "&odd; & Vec<T>"),
            ("text", "The &lt;em> tag", "The <em> tag"),
        ] {
            let feed = format!("<feed><entry><title type='{kind}'>{title}</title></entry></feed>");
            assert_eq!(texts(feed.as_bytes(), None), [topic(right, None)]);
        }
    }

    #[test]
    fn titles_of_rss_and_atom_are_topics() {
        let rss = "<?xml version='1.0'?><rss><channel><title>News</title>\
            <item><title>Tea &amp; cake</title><category>Food</category></item>\
            <item><title><![CDATA[ A  <b>new</b>\n moon ]]></title></item>\
            <item><title>Ann&amp;#8217;s boat</title><source><title>Others</title></source></item>\
            <item><title> </title></item></channel></rss>";
        assert_eq!(
            texts(rss.as_bytes(), Some("news")),
            [
                topic("Tea & cake", Some("food")),
                topic("A new moon", Some("news")),
                topic("Ann’s boat", Some("news")),
            ]
        );
        let atom = "<feed xmlns='http://www.w3.org/2005/Atom'><title>All</title>\
            <entry><title type='xhtml'><div>Snails <b>and</b> slugs</div></title><category term='Animals'/></entry></feed>";
        assert_eq!(
            texts(atom.as_bytes(), None),
            [topic("Snails and slugs", Some("animals"))]
        );
    }

    #[test]
    fn media_rss_elements_are_ignored() {
        let feed = "<feed xmlns='http://www.w3.org/2005/Atom' xmlns:media='http://search.yahoo.com/mrss/'>\
            <entry><title>How to mend a boat</title><category term='boats'/><media:title>Mending</media:title>\
            <media:group><media:title>How to mend a boat</media:title><media:category>x</media:category></media:group>\
            </entry></feed>";
        assert_eq!(
            texts(feed.as_bytes(), None),
            [topic("How to mend a boat", Some("boats"))]
        );
        let rdf = "<rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#' xmlns='http://purl.org/rss/1.0/'>\
            <item><title>Snow</title></item></rdf:RDF>";
        assert_eq!(texts(rdf.as_bytes(), None), [topic("Snow", None)]);
    }

    #[test]
    fn a_feed_is_read_in_the_encoding_that_it_declares() {
        let feed = b"<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?><rss><item><title>Caf\xe9 am See</title></item></rss>";
        assert_eq!(texts(feed, None), [topic("Café am See", None)]);
        let feed = "<?xml version='1.0' encoding='UTF-16'?><rss><item><title>Café am See</title></item></rss>";
        let bytes: Vec<u8> = "\u{feff}"
            .encode_utf16()
            .chain(feed.encode_utf16())
            .flat_map(u16::to_be_bytes)
            .collect();
        assert_eq!(texts(&bytes, None), [topic("Café am See", None)]);
    }

    #[test]
    fn json_feeds_are_read() {
        let feed = br#"{"version": "https://jsonfeed.org/version/1.1", "title": "All", "items": [
            {"id": "1", "title": "Mud", "tags": ["Nature", "wet"]}, {"id": "2", "content_text": "Rain again"}]}"#;
        assert_eq!(
            texts(feed, Some("news")),
            [
                topic("Mud", Some("nature")),
                topic("Rain again", Some("news"))
            ]
        );
    }

    #[test]
    fn a_toml_file_lists_topics_as_a_world_file_does() {
        let file = b"[[topics]]\ntext = \"mud\"\ncategory = \"nature\"\nsentiment = 0.5";
        assert_eq!(texts(file, None), [topic("mud", Some("nature"))]);
    }

    #[test]
    fn text_that_is_neither_a_feed_nor_a_topic_file_is_rejected() {
        for bad in [
            "<html><item><title>x</title></item></html>",
            "<rss><item",
            "{\"items\": []}",
            "{\"version\": \"2\", \"items\": []}",
            "words",
            "",
        ] {
            assert!(topics_of(bad.as_bytes(), None).is_err(), "{bad}");
        }
    }
}
