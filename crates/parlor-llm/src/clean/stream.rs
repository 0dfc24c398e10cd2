//! Cleans a reply as it streams in, and decides how much of it can be shown.

use super::answer::AnswerText;
use super::doubt::{Doubt, is_plain_speech};
use super::shape::CUT;
use super::spoken::SpokenLine;
use super::thoughts::Splitter;
use super::{Speakers, broken_off};
use crate::model::ThinksAloud;

/// A reply that may be reasoning without a marker is not ended before it has this many bytes. Reasoning often drafts other
/// speakers' lines, which would otherwise end it.
const DOUBT_BYTES: usize = 4 << 10;

/// The form into which the answer is cleaned.
#[derive(Debug)]
enum Form<'s> {
    /// An answer to a person, which keeps its formatting.
    Answer(AnswerText<'s>),
    /// One line of speech among characters.
    Line(SpokenLine<'s>),
}

impl<'s> Form<'s> {
    fn new(speakers: &'s Speakers, chars_max: usize) -> Self {
        if speakers.is_with_person() {
            Self::Answer(AnswerText::new(speakers, chars_max))
        } else {
            Self::Line(SpokenLine::new(speakers, chars_max))
        }
    }

    fn is_over(&self) -> bool {
        match self {
            Self::Answer(answer) => answer.is_over(),
            Self::Line(line) => line.whole().is_some(),
        }
    }

    fn bytes_reread(&self) -> usize {
        match self {
            Self::Answer(answer) => answer.bytes_reread,
            Self::Line(line) => line.bytes_reread,
        }
    }
}

/// Cleans a reply incrementally. Text that has been shown is only ever appended to. If that is impossible, because it
/// has turned out to be reasoning, nothing more is shown, and the final text replaces it at the end.
#[derive(Debug)]
pub struct Stream<'s> {
    speakers: &'s Speakers,
    chars_max: usize,
    thinks: ThinksAloud,
    /// How long the reply is still held back, because it may be reasoning.
    doubt: Doubt,
    splitter: Splitter,
    form: Form<'s>,
    /// The splitter's count of discarded answers when `form` was created.
    discarded: usize,
    /// How many bytes of the answer have been passed to `form`.
    given_bytes: usize,
    /// How many bytes of the reply have been read.
    fed_bytes: usize,
    shown: String,
    /// The text that was shown has turned out not to be the answer.
    is_shown_discarded: bool,
    /// The reply has ended without any usable text.
    is_void: bool,
}

impl<'s> Stream<'s> {
    /// Creates a stream for a reply by this speaker, from a model of this kind.
    pub fn new(speakers: &'s Speakers, chars_max: usize, thinks: ThinksAloud) -> Self {
        Self {
            speakers,
            chars_max,
            thinks,
            doubt: Doubt::of(thinks),
            splitter: Splitter::of(speakers),
            form: Form::new(speakers, chars_max),
            discarded: 0,
            given_bytes: 0,
            fed_bytes: 0,
            shown: String::new(),
            is_shown_discarded: false,
            is_void: false,
        }
    }

    /// Forgets the reply so far, because it is requested again.
    pub(crate) fn restart(&mut self) {
        *self = Self::new(self.speakers, self.chars_max, self.thinks);
    }

    /// Adds the next piece of the reply and returns any new text that can be shown.
    pub fn feed(&mut self, piece: &str) -> Option<String> {
        self.read(piece);
        let answer = self.splitter.answer_so_far();
        let has_markers = self.splitter.has_markers();
        self.doubt = if has_markers {
            Doubt::Over
        } else {
            self.doubt.after(answer)
        };

        let more = match &mut self.form {
            Form::Answer(text) => text.showable().get(self.shown.len()..),
            Form::Line(line) => {
                line.catch_up(answer, has_markers);
                line.showable().strip_prefix(&self.shown)
            }
        };

        let may_show = self.doubt == Doubt::Over && !self.is_shown_discarded;
        let more = more.filter(|more| may_show && !more.is_empty())?;
        self.shown.push_str(more);
        Some(more.to_owned())
    }

    /// Starts showing the reply with the next piece, unless something in it hints at reasoning.
    pub fn hurry(&mut self) {
        self.doubt = self.doubt.hurried(self.splitter.answer_so_far());
    }

    pub fn shown(&self) -> &str {
        &self.shown
    }

    /// Returns the text once no continuation can change it: it has reached the length limit, someone else speaks, or
    /// the turn has ended. `None` while it may still grow.
    #[must_use]
    pub fn ended(&mut self) -> Option<String> {
        if self.splitter.is_over() {
            return self.final_text(false);
        }

        if !self.form.is_over() || self.may_be_reasoning() {
            return None;
        }

        match &mut self.form {
            // While the text may be reasoning, the reply must go on, because the person is waiting for what follows it.
            Form::Answer(answer) if self.doubt == Doubt::Over => answer.finish(false),
            Form::Answer(_) => None,
            Form::Line(line) => line.whole().map(str::to_owned),
        }
    }

    /// True while a reply that seems to be over may still turn out to be reasoning. Unless something in it hints at that,
    /// nobody waits for the rest to find out.
    fn may_be_reasoning(&mut self) -> bool {
        self.hurry();
        let answer = self.splitter.answer_so_far();
        let has_hint = self.doubt != Doubt::Over
            || (self.thinks != ThinksAloud::No && !is_plain_speech(answer));
        !self.splitter.has_markers() && answer.len() < DOUBT_BYTES && has_hint
    }

    /// Returns the text of the complete `reply`. The stream must have been fed either all of it or none of it. With
    /// `is_cut`, a spoken line is given an ending, while an answer is left as it is so that it can be continued.
    pub fn finish(&mut self, reply: &str, is_cut: bool) -> Option<String> {
        if self.fed_bytes != reply.len() {
            let shown = std::mem::take(&mut self.shown);
            self.restart();
            self.read(reply);
            self.shown = shown;
        }
        self.final_text(is_cut)
    }

    /// Returns the text shown so far, marked as broken off.
    pub(crate) fn broken_off(&self) -> String {
        match self.form {
            Form::Line(_) => broken_off(&self.shown, &self.shown, self.chars_max),
            Form::Answer(_) if self.shown.ends_with(char::is_alphanumeric) => {
                format!("{}{CUT}", self.shown)
            }
            Form::Answer(_) => self.shown.clone(),
        }
    }

    /// Returns the number of bytes read, counting a byte each time it was read. This measures the work done.
    pub fn bytes_read(&self) -> usize {
        self.fed_bytes + self.given_bytes + self.splitter.bytes_reread + self.form.bytes_reread()
    }

    fn read(&mut self, piece: &str) {
        self.fed_bytes += piece.len();
        self.splitter.feed(piece);
        self.pass_on();
    }

    /// Passes any text that the splitter has added to the answer on to `form`.
    fn pass_on(&mut self) {
        // What was passed on so far has turned out to be reasoning, so cleaning starts again.
        if self.discarded != self.splitter.discarded {
            self.discarded = self.splitter.discarded;
            self.form = Form::new(self.speakers, self.chars_max);
            self.given_bytes = 0;
            self.is_shown_discarded = !self.shown.is_empty();
        }

        let answer = self.splitter.answer_so_far();
        if let Form::Answer(text) = &mut self.form {
            text.feed(&answer[self.given_bytes..]);
            self.given_bytes = answer.len();
        }
    }

    /// Ends the reply, and returns its cleaned text.
    fn final_text(&mut self, is_cut: bool) -> Option<String> {
        if self.is_void {
            return None;
        }

        self.splitter.finish();
        self.pass_on();
        let text = match &mut self.form {
            Form::Answer(answer) => answer.finish(is_cut),
            Form::Line(line) => line.clean(self.splitter.answer_so_far()).map(|line| {
                if is_cut {
                    broken_off(&line, &self.shown, self.chars_max)
                } else {
                    line
                }
            }),
        };

        self.is_void = text.is_none();
        text
    }
}
