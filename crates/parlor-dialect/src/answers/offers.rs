//! The questions that a person is offered as buttons.
//!
//! As in a mystery, the exact text of an offered question can't be misread: it gets the answers of its key, whatever
//! the patterns would make of its words.

use super::english::ENGLISH;
use super::points::{HeardLine, LinePoint, QUARREL_QUESTION};
use super::{AnswerBook, times_said};
use foldhash::HashMap;
use parlor_crisis::Tact;
use parlor_model::text::searchable;
use parlor_world::Prompt;
use parlor_world::answers::ABOUT_PREFIX;

/// How many questions are offered at a time.
const OFFERS_MAX: usize = 3;
/// A talk's first questions are drawn from this many at the top of the list. Each line of the person adds as many.
const CHOICE_PER_LINE: usize = 5;
/// How many of the usual questions come before the world's own.
const LEADING_USUAL_OFFERS: usize = 8;

pub(super) struct Offer {
    text: String,
    /// What it asks. For a question about another character, this has their name.
    pub(super) point: LinePoint,
}

/// Every question that a world can offer, those that suit a stranger first.
pub(super) struct OfferList {
    all: Vec<Offer>,
    by_text: HashMap<String, usize>,
}

impl OfferList {
    /// A phrase of the world's `[questions]` is offered if it ends with a question mark. It replaces the usual wording.
    pub(super) fn of(book: &AnswerBook) -> Self {
        let mut world_offers: Vec<_> = book
            .answers
            .questions
            .iter()
            .filter_map(|(question, phrases)| {
                let text = phrases
                    .iter()
                    .find(|phrase| phrase.trim_end().ends_with(['?', '？', '؟']))?;
                Some(Offer::new(text, LinePoint::of(question)))
            })
            .collect();

        let mut all = Vec::new();
        if book.is_english() {
            all.extend(
                english_offers()
                    .filter(|offer| world_offers.iter().all(|other| other.point != offer.point)),
            );

            let mut cast: Vec<_> = book.cast.values().collect();
            cast.sort_by_key(|other| &other.slug);
            all.extend(cast.iter().map(|other| {
                let point = LinePoint::with(QUARREL_QUESTION, "other", other.name.to_string());
                Offer::new(&format!("Why are you cross with {}?", other.name), point)
            }));
            world_offers.extend(cast.into_iter().map(|other| {
                let question = format!("{ABOUT_PREFIX}{}", other.slug);
                let point = LinePoint::with(&question, "other", other.name.to_string());
                Offer::new(&format!("What do you think of {}?", other.name), point)
            }));
        }

        // What is particular to this world comes right after the first few usual questions.
        let insert_at = LEADING_USUAL_OFFERS.min(all.len());
        all.splice(insert_at..insert_at, world_offers);

        let texts = all.iter().map(|offer| offer.text.clone());
        Self {
            by_text: texts.zip(0..).collect(),
            all,
        }
    }
}

/// The questions that every English world offers: first the plain ones, then those that ask further.
fn english_offers() -> impl Iterator<Item = Offer> {
    let plain = ENGLISH
        .offers
        .iter()
        .map(|(question, text)| Offer::new(text, LinePoint::of(question)));
    let further = ENGLISH.further_offers.iter().map(|(question, text)| {
        let point = LinePoint {
            is_further: true,
            ..LinePoint::of(question)
        };
        Offer::new(text, point)
    });
    plain.chain(further)
}

impl Offer {
    fn new(text: &str, point: LinePoint) -> Self {
        Self {
            text: text.trim().to_owned(),
            point,
        }
    }

    /// True if it names somebody with whom the speaker is cross.
    fn is_about_grudge(&self, prompt: &Prompt) -> bool {
        self.point.given.as_ref().is_some_and(|(_, other)| {
            *other != *prompt.speaker.name && prompt.quarrels.grudge_against(other).is_some()
        })
    }

    /// True if `point`, from one of the person's lines, already covers this offer. Any question about a character
    /// covers all offers about that character.
    fn is_asked_by(&self, point: &LinePoint) -> bool {
        match &self.point.given {
            Some(other) => point.given.as_ref() == Some(other),
            None => {
                point.question == self.point.question && point.is_further == self.point.is_further
            }
        }
    }
}

impl AnswerBook {
    fn offer_list(&self) -> &OfferList {
        self.offer_list.get_or_init(|| OfferList::of(self))
    }

    /// The offer whose exact text is this line, if the speaker can answer it.
    pub(super) fn offer_in(&self, line: &str, prompt: &Prompt) -> Option<&Offer> {
        let list = self.offer_list();
        let offer = &list.all[*list.by_text.get(line.trim())?];
        self.can_answer(offer, prompt).then_some(offer)
    }

    fn can_answer(&self, offer: &Offer, prompt: &Prompt) -> bool {
        let question = offer.point.question.as_str();
        let speaker = &prompt.speaker;
        match question {
            "talking-about" if prompt.topic.is_none() => false,
            QUARREL_QUESTION if !offer.is_about_grudge(prompt) => false,
            _ if question.strip_prefix(ABOUT_PREFIX) == Some(speaker.slug.as_str()) => false,
            // A further question needs an answer beyond the first, plain one.
            _ if offer.point.is_further => self.own_answers(question, speaker).len() > 1,
            _ => self.has_answer(question, speaker),
        }
    }

    /// Questions that the speaker can answer and has not been asked. A quarrel of theirs comes first, and
    /// then a question that takes up their latest answer. Answers that they share with others come last.
    pub(super) fn offers(&self, prompt: &Prompt) -> Vec<String> {
        let heard: Vec<_> = prompt
            .memory
            .iter()
            .filter(|line| prompt.to.contains(&line.from))
            .map(|line| HeardLine::alone(self, prompt, line))
            .collect();
        let mut candidates = self.unasked_offers(&heard, prompt);
        let latest_answer = latest_answer(prompt).map_or_else(String::new, searchable);
        candidates.sort_by_key(|offer| self.has_shared_answer(offer, prompt));

        // While they have a quarrel with somebody, every question about that one gets the same answer.
        let quarrel = candidates
            .iter()
            .copied()
            .find(|offer| offer.point.question == QUARREL_QUESTION);
        candidates.retain(|offer| quarrel.is_none() || !offer.is_about_grudge(prompt));
        let follow_up = candidates
            .iter()
            .position(|offer| {
                self.takes_up(offer, &latest_answer) && self.has_new_answer(offer, prompt)
            })
            .map(|index| candidates.remove(index));

        // Only the top of the list is shuffled, and that part grows with each line of the person.
        let shuffled_count = (CHOICE_PER_LINE * (heard.len() + 1)).min(candidates.len());
        let mut roll = prompt.dice.roll(&format!("offers/{}", prompt.speaker.slug));
        candidates[..shuffled_count]
            .sort_by_cached_key(|offer| (self.has_shared_answer(offer, prompt), roll.bits()));

        quarrel
            .into_iter()
            .chain(follow_up)
            .chain(
                candidates
                    .into_iter()
                    .filter(|offer| self.has_new_answer(offer, prompt)),
            )
            .take(OFFERS_MAX)
            .map(|offer| offer.text.clone())
            .collect()
    }

    /// The offers that the speaker can answer, that suit the moment, and that none of the `heard` lines has asked.
    fn unasked_offers(&self, heard: &[HeardLine<'_>], prompt: &Prompt) -> Vec<&Offer> {
        let points_by_line: Vec<_> = heard.iter().map(HeardLine::own_points).collect();
        let latest_points = points_by_line.last().copied().unwrap_or_default();
        // A line that the script did not understand may have been grave, so no joke is offered after one.
        let may_joke =
            matches!(prompt.tact, Tact::Usual) && !heard.iter().any(HeardLine::is_guessed);

        let mut offers = Vec::new();
        for offer in &self.offer_list().all {
            // A further question is offered only right after its plain one.
            let is_due = !offer.point.is_further
                || latest_points.contains(&LinePoint::of(&offer.point.question));
            let mut asked_points = points_by_line.iter().copied().flatten();
            if is_due
                && (may_joke || offer.point.question != "joke")
                && self.can_answer(offer, prompt)
                && !asked_points.any(|point| offer.is_asked_by(point))
            {
                offers.push(offer);
            }
        }
        offers
    }

    /// True if the speaker has an answer to the offer that they have not given yet.
    fn has_new_answer(&self, offer: &Offer, prompt: &Prompt) -> bool {
        self.answer(&offer.point, prompt, None)
            .is_some_and(|text| times_said(&text, prompt) == 0)
    }

    /// True if the speaker has no answer of their own to the offer.
    fn has_shared_answer(&self, offer: &Offer, prompt: &Prompt) -> bool {
        let question = &offer.point.question;
        question != "talking-about" && self.own_answers(question, &prompt.speaker).is_empty()
    }

    /// True if an offer goes on from the latest answer, or asks about somebody or something that it mentions.
    fn takes_up(&self, offer: &Offer, answer: &str) -> bool {
        let is_first_question = offer.point.question == "talking-about" && answer.is_empty();
        if offer.point.is_further || is_first_question {
            return true;
        }

        let words: Vec<_> = answer.split([' ', '\'']).collect();
        let names = offer.point.given.iter().map(|(_, name)| name);
        let phrases = self.answers.questions.get(&offer.point.question);
        names.chain(phrases.into_iter().flatten()).any(|phrase| {
            let phrase = searchable(phrase);
            let wanted: Vec<_> = phrase.split(' ').collect();
            words.windows(wanted.len()).any(|run| run == wanted)
        })
    }
}

/// What the speaker said first after the person's latest line.
fn latest_answer(prompt: &Prompt) -> Option<&str> {
    let question_index = prompt
        .memory
        .iter()
        .rposition(|line| prompt.to.contains(&line.from))?;
    let answer = prompt.memory[question_index..]
        .iter()
        .find(|line| line.from == prompt.speaker.name)?;
    Some(&answer.text)
}
