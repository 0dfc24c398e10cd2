//! Decides which speakers of a SillyTavern chat are its characters. The lines of the others become narration.
//!
//! No field says that a file is a group chat, but SillyTavern leaves marks. In a group, every character's message names
//! an avatar, while in a chat with one character only those of visitors do. Files from other programs lack these marks,
//! and are judged by who speaks when. The notes report every decision.

use super::{SPEAKERS_MAX, TranscriptError};
use std::cmp::Reverse;

/// In a file without marks, a speaker is a stray if the main one has this many times as many lines.
const STRAY_RATIO: usize = 5;

/// What one message reveals about its speaker.
pub(super) struct Appearance {
    pub(super) avatar: Option<String>,
    /// True if the person wrote it under the speaker's name, as with `/sendas`.
    pub(super) is_typed: bool,
    pub(super) is_hidden: bool,
}

/// What is known apart from the messages. An unknown name is empty.
#[derive(Clone, Copy)]
pub(super) struct CastHints<'a> {
    pub(super) has_header: bool,
    /// The character whom the header names.
    pub(super) in_header: &'a str,
    /// The character for whom the file is imported.
    pub(super) partner: &'a str,
}

pub(super) struct TranscriptCast {
    /// The latest name of each character. There is at least one.
    pub(super) characters: Vec<String>,
    /// For each speaker, their index in `characters`, or `None` for a stray.
    pub(super) character_of: Vec<Option<usize>>,
    pub(super) notes: Vec<String>,
}

/// Counts the messages under each name other than the person's.
#[derive(Default)]
pub(super) struct SpeakerTally {
    speakers: Vec<Speaker>,
    /// The number of the person's lines so far.
    round: usize,
}

#[derive(Default, PartialEq)]
struct Speaker {
    name: String,
    lines: usize,
    /// How many of the lines the person wrote under this name.
    typed: usize,
    hidden: usize,
    /// How many of the lines that were not typed name an avatar.
    with_avatar: usize,
    avatar: Option<String>,
    has_several_avatars: bool,
    first_round: usize,
    last_round: usize,
}

/// The speakers who are one character, with the earliest name first.
type SpeakerAliases<'a> = Vec<&'a Speaker>;

impl SpeakerTally {
    pub(super) fn begin_round(&mut self) {
        self.round += 1;
    }

    /// Counts a message, and returns the index of its speaker.
    pub(super) fn count(
        &mut self,
        name: String,
        appearance: Appearance,
    ) -> Result<usize, TranscriptError> {
        let known = self
            .speakers
            .iter()
            .position(|speaker| speaker.name == name);
        let index = known.unwrap_or(self.speakers.len());
        if index == SPEAKERS_MAX {
            return Err(TranscriptError::TooManySpeakers);
        }
        if known.is_none() {
            self.speakers.push(Speaker {
                name,
                first_round: self.round,
                ..Speaker::default()
            });
        }

        let speaker = &mut self.speakers[index];
        speaker.lines += 1;
        speaker.hidden += usize::from(appearance.is_hidden);
        speaker.last_round = self.round;
        if appearance.is_typed {
            speaker.typed += 1;
        } else if appearance.avatar.is_some() {
            speaker.has_several_avatars |=
                speaker.avatar.is_some() && speaker.avatar != appearance.avatar;
            speaker.with_avatar += 1;
            speaker.avatar = appearance.avatar;
        }
        Ok(index)
    }

    /// Decides who the characters are, and which of them each speaker is. If none is found, the header's is used.
    pub(super) fn cast(&self, hints: CastHints<'_>) -> TranscriptCast {
        let found = self.characters(hints);
        let mut characters: Vec<_> = found
            .iter()
            .filter_map(|aliases| aliases.last())
            .map(|speaker| speaker.name.clone())
            .collect();
        if characters.is_empty() {
            characters.push(hints.in_header.to_owned());
        }

        let mut character_of = Vec::new();
        let mut notes = Vec::new();
        for speaker in &self.speakers {
            let index = if speaker.name.is_empty() && characters.len() == 1 {
                Some(0)
            } else {
                found.iter().position(|aliases| aliases.contains(&speaker))
            };
            character_of.push(index);
            notes.extend(speaker.note(index.map(|index| characters[index].as_str())));
        }
        TranscriptCast {
            characters,
            character_of,
            notes,
        }
    }

    /// The speakers who are characters, grouped so that each entry has all the names of one character.
    fn characters(&self, hints: CastHints<'_>) -> Vec<SpeakerAliases<'_>> {
        let (marked, mut unmarked): (Vec<_>, Vec<_>) = self
            .speakers
            .iter()
            .filter(|speaker| {
                !speaker.name.is_empty()
                    && (speaker.typed < speaker.lines || speaker.is_expected(hints))
            })
            // A speaker is marked if most of their lines that were not typed name an avatar.
            .partition(|speaker| 2 * speaker.with_avatar > speaker.lines - speaker.typed);

        // A card may be called Narrator too, but then it has most of the lines.
        let all_lines = lines_of(&marked) + lines_of(&unmarked);
        unmarked.retain(|speaker| {
            !is_narrator(&speaker.name)
                || speaker.is_called(hints.partner)
                || 2 * speaker.lines > all_lines
        });

        // An expected character who speaks without an avatar shows that the marked speakers are only visitors.
        let has_host = unmarked
            .iter()
            .any(|speaker| speaker.typed < speaker.lines && speaker.is_expected(hints));
        if !has_host && lines_of(&marked) > lines_of(&unmarked) {
            return by_avatar(&marked);
        }
        match only_character(&unmarked, hints) {
            Some(aliases) if hints.has_header => vec![aliases],
            _ => unmarked.into_iter().map(|speaker| vec![speaker]).collect(),
        }
    }
}

impl Speaker {
    fn is_called(&self, name: &str) -> bool {
        self.name.to_lowercase() == name.to_lowercase()
    }

    /// True if the speaker has the name of the import's partner, or the name in the header.
    fn is_expected(&self, hints: CastHints<'_>) -> bool {
        self.is_called(hints.partner) || self.is_called(hints.in_header)
    }

    /// True if this speaker never takes turns with any of the others, so that all of them can be one character.
    fn is_apart_from(&self, others: &[&Self]) -> bool {
        others
            .iter()
            .all(|other| self.last_round < other.first_round || other.last_round < self.first_round)
    }

    /// True if this speaker says too little to make a group with a character who has `main_lines`.
    fn is_stray(&self, main_lines: usize, hints: CastHints<'_>) -> bool {
        let is_one_off = self.lines == 1 && (main_lines > 2 || !hints.in_header.is_empty());
        let says_little =
            is_one_off || self.hidden == self.lines || self.lines * STRAY_RATIO <= main_lines;
        says_little && !self.is_called(hints.partner)
    }

    /// Says what was assumed, given the name of the character who gets this speaker's lines.
    fn note(&self, character: Option<&str>) -> Option<String> {
        let Self { name, lines, .. } = self;
        let what = match character {
            None if name.is_empty() => "without a name, which become narration".to_owned(),
            None => format!("by {name}, which become narration"),
            Some(_) if name.is_empty() => {
                "without a name, which are taken as the character's".to_owned()
            }
            Some(latest) if latest != name => {
                format!("by {name}, which is taken as an earlier name of {latest}")
            }
            Some(_) if self.has_several_avatars => {
                format!("by {name}, who has several avatars, but is taken as one character")
            }
            Some(_) => return None,
        };
        Some(format!("Messages {what}: {lines}."))
    }
}

/// True for the names that programs give to the narrator.
pub(super) fn is_narrator(name: &str) -> bool {
    name.eq_ignore_ascii_case("narrator") || name.eq_ignore_ascii_case("system")
}

fn lines_of(speakers: &[&Speaker]) -> usize {
    speakers.iter().map(|speaker| speaker.lines).sum()
}

/// The characters of a group. A speaker who takes over another's avatar is the same character under a new name.
fn by_avatar<'a>(speakers: &[&'a Speaker]) -> Vec<SpeakerAliases<'a>> {
    let mut characters: Vec<SpeakerAliases<'a>> = Vec::new();
    for &speaker in speakers {
        let earlier = characters
            .iter_mut()
            .find(|aliases| aliases[0].avatar == speaker.avatar && speaker.is_apart_from(aliases));
        match earlier {
            Some(aliases) => aliases.push(speaker),
            None => characters.push(vec![speaker]),
        }
    }
    characters
}

/// The one who speaks most, if each of the other speakers is either a stray or the same one under another name.
fn only_character<'a>(
    speakers: &[&'a Speaker],
    hints: CastHints<'_>,
) -> Option<SpeakerAliases<'a>> {
    let mut ranked = speakers.to_vec();
    ranked.sort_by_key(|speaker| {
        Reverse((
            speaker.lines,
            speaker.is_called(hints.partner),
            speaker.is_expected(hints),
        ))
    });
    let (&main, others) = ranked.split_first()?;

    let mut aliases = vec![main];
    for &other in others {
        let may_be_alias = other.first_round < other.last_round || other.is_expected(hints);
        if may_be_alias && other.is_apart_from(&aliases) {
            aliases.push(other);
        } else if !other.is_stray(lines_of(&aliases), hints) {
            return None;
        }
    }

    aliases.sort_by_key(|speaker| speaker.first_round);
    Some(aliases)
}
