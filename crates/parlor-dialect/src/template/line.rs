//! One template: its text with placeholders, and the values that fill them.

use crate::phrases;
use parlor_model::process::dice::Roll;
use parlor_model::text::shorten;
use parlor_model::text::words::ends_sentence;
use parlor_world::{Prompt, Purpose};
use std::borrow::Cow;

/// A variable that can appear in brackets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Variable {
    Topic,
    Other,
    Me,
    Like,
    Who,
    Quote,
}

/// Each variable's name, and its default if the prompt has no value for it.
pub(super) const VARIABLES: [(&str, Variable, &str); 6] = [
    ("topic", Variable::Topic, "this"),
    ("other", Variable::Other, "everybody"),
    ("me", Variable::Me, "me"),
    ("like", Variable::Like, "something nice"),
    ("who", Variable::Who, "somebody"),
    ("quote", Variable::Quote, "something"),
];

#[derive(Debug, Clone, PartialEq, Eq)]
enum TemplatePiece {
    Text(Box<str>),
    Variable(Variable),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LineTemplate(Box<[TemplatePiece]>);

impl LineTemplate {
    /// Parses a template. An error is one sentence that says what is wrong and how to fix it.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let mut pieces = Vec::new();
        let mut words = String::new();
        let mut rest = text;
        while let Some(at) = rest.find('[') {
            words.push_str(&rest[..at]);
            rest = &rest[at + 1..];
            if let Some(behind) = rest.strip_prefix('[') {
                words.push('[');
                rest = behind;
                continue;
            }
            let end = rest
                .find(']')
                .ok_or("a '[' is not closed: write [topic], or [[ for the bracket")?;
            if !words.is_empty() {
                pieces.push(TemplatePiece::Text(std::mem::take(&mut words).into()));
            }
            pieces.push(TemplatePiece::Variable(variable(&rest[..end])?));
            rest = &rest[end + 1..];
        }
        words.push_str(rest);
        if !words.is_empty() {
            pieces.push(TemplatePiece::Text(words.into()));
        }
        if text.trim().is_empty() {
            return Err("a line is empty: write something, or take it out".to_owned());
        }
        Ok(Self(pieces.into()))
    }

    /// True if every placeholder has a value.
    pub(super) fn has_all_values(&self, words: &VariableValues<'_>) -> bool {
        self.0.iter().all(|piece| match piece {
            TemplatePiece::Text(_) => true,
            TemplatePiece::Variable(variable) => words.get(*variable).is_some(),
        })
    }

    /// The text that comes directly before each `[topic]`.
    pub(super) fn texts_before_topic(&self) -> impl Iterator<Item = &str> {
        self.0.windows(2).filter_map(|pair| match pair {
            [
                TemplatePiece::Text(text),
                TemplatePiece::Variable(Variable::Topic),
            ] => Some(&**text),
            _ => None,
        })
    }

    /// The line about a topic, with everyday words in its other placeholders.
    pub(super) fn about(&self, topic: &str) -> String {
        self.fill(&VariableValues::given(topic, "you", "me", None))
    }

    /// The text with its placeholders filled in.
    pub(super) fn fill(&self, words: &VariableValues<'_>) -> String {
        let mut text = String::with_capacity(96);
        for piece in &self.0 {
            match piece {
                TemplatePiece::Text(piece) => text.push_str(piece),
                TemplatePiece::Variable(variable) => {
                    let default = VARIABLES
                        .iter()
                        .find(|(_, known, _)| known == variable)
                        .map_or("", |(.., words)| words);
                    let words = words.get(*variable).unwrap_or(default);
                    if starts_sentence(&text) {
                        push_capital(&mut text, words);
                    } else {
                        text.push_str(words);
                    }
                }
            }
        }
        text
    }
}

fn starts_sentence(text: &str) -> bool {
    let before = text.trim_end();
    before.is_empty() || (before.len() < text.len() && before.ends_with(ends_sentence))
}

fn push_capital(text: &mut String, words: &str) {
    let mut letters = words.chars();
    if let Some(first) = letters.next() {
        text.extend(first.to_uppercase());
    }
    text.push_str(letters.as_str());
}

fn variable(name: &str) -> Result<Variable, String> {
    let known = VARIABLES.iter().find(|(known, ..)| *known == name);
    known.map(|(_, variable, _)| *variable).ok_or_else(|| {
        let near = VARIABLES
            .iter()
            .map(|(known, ..)| *known)
            // A name of two letters would be within this distance of any other short one.
            .find(|known| strsim::damerau_levenshtein(known, name) <= 2 && known.len() > 2);
        let help = near.map_or_else(
            || "there are [topic], [other], [me] and [like], in gossip also [who] and [quote]; [[ is a bracket".to_owned(),
            |near| format!("is it [{near}]?"),
        );
        format!("there is no variable [{}] ({help})", shorten(name, 40))
    })
}

/// A prompt's values for the placeholders.
pub(super) struct VariableValues<'a> {
    topic: Option<Cow<'a, str>>,
    other: Option<Cow<'a, str>>,
    me: &'a str,
    like: Option<Cow<'a, str>>,
    /// For gossip: who is quoted, and what they said.
    gossip: Option<(&'a str, Cow<'a, str>)>,
}

impl<'a> VariableValues<'a> {
    pub(super) fn of(prompt: &'a Prompt, roll: &mut Roll) -> Self {
        Self {
            topic: prompt.topic.as_deref().and_then(in_a_sentence),
            other: phrases::addressees(prompt),
            me: &prompt.speaker.name,
            like: roll
                .pick(&prompt.speaker.likes)
                .and_then(|like| in_a_sentence(like)),
            gossip: match &prompt.purpose {
                Purpose::Gossip(quote) => {
                    in_a_sentence(&quote.text).map(|text| (quote.speaker.as_str(), text))
                }
                _ => None,
            },
        }
    }

    /// The values for a line whose content is already decided.
    pub(super) fn given(
        topic: &'a str,
        other: &'a str,
        speaker_name: &'a str,
        like: Option<&'a str>,
    ) -> Self {
        Self {
            topic: in_a_sentence(topic).map(quoted_if_headline),
            other: Some(Cow::Borrowed(other)),
            me: speaker_name,
            like: like.and_then(in_a_sentence),
            gossip: None,
        }
    }

    fn get(&self, variable: Variable) -> Option<&str> {
        match variable {
            Variable::Topic => self.topic.as_deref(),
            Variable::Other => self.other.as_deref(),
            Variable::Me => Some(self.me),
            Variable::Like => self.like.as_deref(),
            Variable::Who => self.gossip.as_ref().map(|(who, _)| *who),
            Variable::Quote => self.gossip.as_ref().map(|(_, text)| &**text),
        }
    }
}

/// Puts a headline in quotation marks, so that it can stand where a noun would. A headline has several words, and the
/// first has a capital or a digit.
fn quoted_if_headline(topic: Cow<'_, str>) -> Cow<'_, str> {
    let Some((first, _)) = topic.split_once(' ') else {
        return topic;
    };
    let is_quoted = topic.starts_with(['"', '“']) && topic.ends_with(['"', '”']);
    if is_quoted || !first.chars().any(|c| c.is_uppercase() || c.is_numeric()) {
        return topic;
    }
    Cow::Owned(format!("“{topic}”"))
}

/// Strips trailing punctuation. `None` if nothing is left.
fn in_a_sentence(text: &str) -> Option<Cow<'_, str>> {
    Some(phrases::in_a_sentence(text)).filter(|bare| !bare.is_empty())
}
