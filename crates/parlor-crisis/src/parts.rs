//! A sentence that is sent in several lines: "I don't want to", "live anymore".

use super::{CrisisHelp, Danger, Pain};

/// How many of a person's earlier lines may belong to the sentence that a line ends.
pub const EARLIER_PARTS_MAX: usize = 3;
/// How much of each line is read on either side of a break. No phrase is longer.
const PART_BYTES_MAX: usize = 160;

/// What is painful about a line, alone or as the end of a sentence.
#[derive(Debug, Clone)]
pub struct SentencePain {
    pub pain: Pain,
    /// How many of the earlier lines were needed to detect it.
    pub earlier_parts: usize,
    /// True for a crisis in words that could not be part of an adventure story.
    pub is_outright: bool,
    /// The kind of a crisis.
    pub danger: Danger,
}

impl CrisisHelp {
    /// Like [`Self::pain`], for a line that may continue the person's `earlier` ones, which are newest first.
    pub fn pain_of_sentence(&self, text: &str, earlier: &[&str]) -> Option<SentencePain> {
        let mut gravest = self.pain_in_parts(text, 0, earlier);
        let head = &text[..text.floor_char_boundary(PART_BYTES_MAX)];
        let mut earlier_text = String::new();
        let unfinished = earlier.iter().take_while(|part| !ends_sentence(part));
        for (parts, part) in (1..=EARLIER_PARTS_MAX).zip(unfinished) {
            let tail = &part[part.ceil_char_boundary(part.len().saturating_sub(PART_BYTES_MAX))..];
            earlier_text = format!("{tail} {earlier_text}");
            let joined_pain = self.pain_in_parts(&format!("{earlier_text}{head}"), parts, earlier);
            // The joined sentence counts only if it is graver than the earlier parts without this line, too.
            let is_graver_than =
                |other: Option<&SentencePain>| weight(joined_pain.as_ref()) > weight(other);
            if is_graver_than(gravest.as_ref())
                && is_graver_than(self.pain_in_parts(&earlier_text, 0, &[]).as_ref())
            {
                gravest = joined_pain;
            }
        }
        gravest
    }

    /// The pain in `text`, which was joined from a line and `earlier_parts` lines before it. `talk` helps to detect the
    /// language.
    fn pain_in_parts(
        &self,
        text: &str,
        earlier_parts: usize,
        talk: &[&str],
    ) -> Option<SentencePain> {
        let Some(alarm) = self.alarm(text, talk) else {
            return Some(SentencePain {
                pain: self.lesser_pain(text)?,
                earlier_parts,
                is_outright: false,
                danger: Danger::Unknown,
            });
        };

        let language = self
            .sets()
            .into_iter()
            .flat_map(|set| &set.pain)
            .find(|language| language.tag == alarm.language.tag)?;
        Some(SentencePain {
            pain: Pain::Crisis(language.clone()),
            earlier_parts,
            is_outright: alarm.is_outright,
            danger: alarm.danger,
        })
    }
}

/// Ranks a finding. A hint counts as nothing, because it is too vague to be matched across lines.
fn weight(found: Option<&SentencePain>) -> u8 {
    match found.map(|found| &found.pain) {
        None | Some(Pain::Hinted) => 0,
        Some(Pain::Told(_)) => 1,
        Some(Pain::Crisis(_)) => 2,
    }
}

fn ends_sentence(text: &str) -> bool {
    let text = text.trim_end();
    text.ends_with(parlor_model::text::words::ends_sentence)
        && !text.ends_with("..")
        && !text.ends_with('…')
}
