//! Symbols that the prompt provides. Their words are data: they are never parsed.

use super::Grammar;
use super::words::{keyword_of, noun_of};
use crate::phrases::{addressees, heard, in_a_sentence, in_quotes};
use parlor_model::Name;
use parlor_model::conversations::quarrel::Grudge;
use parlor_model::process::dice::Roll;
use parlor_world::{Prompt, PromptLine, Purpose};
use std::borrow::Cow;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PromptSymbol {
    Me,
    You,
    Topic,
    Heard,
    Keyword,
    Before,
    Who,
    Quote,
    Catchphrase,
    Like,
    Other,
    Recalled,
    RecalledWho,
}

/// Each symbol's name, and its default words if neither the prompt nor the grammar has any.
pub(super) const ALL: [(&str, PromptSymbol, &str); 13] = [
    ("me", PromptSymbol::Me, "me"),
    ("you", PromptSymbol::You, "everybody"),
    ("topic", PromptSymbol::Topic, "this"),
    ("heard", PromptSymbol::Heard, "that"),
    ("keyword", PromptSymbol::Keyword, "that"),
    ("before", PromptSymbol::Before, "that"),
    ("who", PromptSymbol::Who, "somebody"),
    ("quote", PromptSymbol::Quote, "something"),
    ("catchphrase", PromptSymbol::Catchphrase, "well"),
    ("like", PromptSymbol::Like, "things"),
    ("other", PromptSymbol::Other, "somebody"),
    ("recalled", PromptSymbol::Recalled, "what was said"),
    ("recalled_who", PromptSymbol::RecalledWho, "somebody"),
];

impl PromptSymbol {
    pub(super) fn named(name: &str) -> Option<Self> {
        ALL.iter()
            .find(|(known, ..)| *known == name)
            .map(|(_, given, _)| *given)
    }

    /// The fallback if neither the prompt nor the grammar has words for this symbol.
    pub(super) fn default_words(self) -> &'static str {
        ALL.iter()
            .find(|(_, given, _)| *given == self)
            .map_or("", |(.., words)| words)
    }
}

/// The values that a prompt provides to a grammar.
#[derive(Debug, Clone, Copy)]
pub(super) struct Facts<'a> {
    pub(super) prompt: &'a Prompt,
    pub(super) grammar: &'a Grammar,
}

impl<'a> Facts<'a> {
    /// The words of a provided symbol, if the prompt has any.
    pub(super) fn words(&self, given: PromptSymbol, roll: &mut Roll) -> Option<Cow<'a, str>> {
        let speaker = &self.prompt.speaker;
        match given {
            PromptSymbol::Me => Some(Cow::Borrowed(&speaker.name)),
            PromptSymbol::You => addressees(self.prompt),
            PromptSymbol::Topic => self.prompt.topic.as_deref().map(in_a_sentence),
            PromptSymbol::Heard => heard(self.prompt).map(in_quotes),
            PromptSymbol::Keyword => self.keyword().map(Cow::Owned),
            PromptSymbol::Before => self.before().map(Cow::Owned),
            PromptSymbol::Who => self
                .quote()
                .map(|quote| Cow::Borrowed(quote.speaker.as_str())),
            PromptSymbol::Quote => self.quote().map(|quote| in_quotes(&quote.text)),
            PromptSymbol::Catchphrase => roll
                .pick(&speaker.catchphrases)
                .map(|words| in_a_sentence(words)),
            PromptSymbol::Like => roll.pick(&speaker.likes).map(|words| in_a_sentence(words)),
            PromptSymbol::Other => self.other().map(Cow::Borrowed),
            PromptSymbol::Recalled => {
                let text = self
                    .grudge()
                    .map(|grudge| &grudge.cause.text)
                    .or_else(|| Some(&self.recalled()?.text))?;
                Some(in_quotes(text))
            }
            PromptSymbol::RecalledWho => {
                let name = self
                    .grudge()
                    .map(|grudge| &grudge.offender)
                    .or_else(|| Some(&self.recalled()?.from))?;
                Some(Cow::Borrowed(name.as_str()))
            }
        }
    }

    /// A distinctive word from one of the other speaker's earlier lines. Lines about grief or a crisis are
    /// skipped.
    pub(super) fn before(&self) -> Option<String> {
        let (last, earlier) = self.prompt.memory.split_last()?;
        let current_keyword = self.keyword();
        earlier
            .iter()
            .filter(|line| {
                line.from == last.from && !self.grammar.is_about_grief(self.prompt, &line.text)
            })
            .filter(|line| self.prompt.may_bring_up(line))
            .filter_map(|line| self.keyword_in(&line.text))
            .find(|word| Some(word) != current_keyword.as_ref())
    }

    /// The grudge that the line is about, if it is part of a quarrel.
    fn grudge(&self) -> Option<&'a Grudge> {
        let quarrels = &self.prompt.quarrels;
        quarrels.grudges.first().filter(|_| quarrels.turn.is_some())
    }

    /// The most relevant older line.
    fn recalled(&self) -> Option<&'a PromptLine> {
        self.prompt.recalled.first().map(|recalled| &recalled.line)
    }

    /// True if the recalled line was angry and came from the addressee.
    pub(super) fn has_grudge(&self, angry_sentiment: f64) -> bool {
        self.recalled().is_some_and(|line| {
            line.sentiment <= angry_sentiment && self.prompt.to.contains(&line.from)
        })
    }

    fn keyword(&self) -> Option<String> {
        self.keyword_in(heard(self.prompt)?)
    }

    /// The most distinctive word of a line. In a talk with a person, it must look like a noun.
    fn keyword_in(&self, line: &str) -> Option<String> {
        if self.prompt.chat.is_some() {
            noun_of(line, &self.names())
        } else {
            keyword_of(line, &self.names())
        }
    }

    fn quote(&self) -> Option<&'a parlor_world::Quote> {
        match &self.prompt.purpose {
            Purpose::Gossip(quote) => Some(quote),
            _ => None,
        }
    }

    /// A third person: someone who is present, is gossiped about, or was mentioned.
    fn other(&self) -> Option<&'a str> {
        let here = self.prompt.present.iter().map(Name::as_str);
        let quoted = self.quote().map(|quote| quote.speaker.as_str());
        here.chain(quoted)
            .find(|name| self.is_third_person(name))
            .or_else(|| self.mentioned())
    }

    /// The third person of the latest line that has one: somebody whom it names, or else its speaker.
    fn mentioned(&self) -> Option<&'a str> {
        self.prompt.memory.iter().rev().find_map(|line| {
            let named = self.grammar.cast.iter().map(Name::as_str).find(|name| {
                self.is_third_person(name)
                    && super::words::words(&line.text).any(|word| word.text == *name)
            });
            named.or_else(|| Some(line.from.as_str()).filter(|from| self.is_third_person(from)))
        })
    }

    /// True if `name` is neither the speaker nor an addressee.
    fn is_third_person(&self, name: &str) -> bool {
        let addressed = match self.prompt.to.as_slice() {
            [] => self
                .prompt
                .line_to_answer()
                .is_some_and(|line| line.from == name),
            to => to.iter().any(|you| you == name),
        };
        name != self.prompt.speaker.name && !addressed
    }

    /// All the names that may occur in a line, which are never keywords.
    fn names(&self) -> Vec<&'a str> {
        let prompt = self.prompt;
        let here = prompt.to.iter().chain(&prompt.present);
        let spoke = prompt.memory.iter().map(|line| &line.from);
        let others = here.chain(&self.grammar.cast).chain(spoke);
        std::iter::once(&prompt.speaker.name)
            .chain(others)
            .map(Name::as_str)
            .collect()
    }
}
