//! Decides whether somebody is shown where to get help. Every entry point uses this module, and so does the code that
//! counts how often help was shown.

use crate::{Crisis, CrisisHelp, CrisisLanguage, Danger};
use parlor_model::SpeakerRole;
use parlor_model::talks::talk::{SeatNumber, TalkLine};

/// Where to get help, as shown to one reader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShownHelp {
    /// The tag of its language.
    pub language: String,
    pub text: String,
    /// True in a medical emergency, which lasts until the person ends it.
    pub is_emergency: bool,
}

impl ShownHelp {
    pub fn new(language: &CrisisLanguage, danger: Danger) -> Self {
        Self {
            language: language.tag.clone(),
            text: language.help_for(danger).to_owned(),
            is_emergency: danger == Danger::Medical,
        }
    }

    /// The help that goes with a line of a stored talk: with the reader's own line if it speaks of a danger or follows
    /// an emergency, and with an answer to them if a model has noticed a danger. `help` is `None` in a world that shows
    /// none.
    pub fn with_line(
        help: Option<&CrisisHelp>,
        reader: SeatNumber,
        line: &TalkLine,
    ) -> Option<Self> {
        let help = help?;
        if line.changes.false_alarm || line.changes.deleted {
            return None;
        }

        let emergency = line.emergency();
        let mark = line.crisis_care().filter(|care| care.parts > 0);
        // The mark has the language of the whole talk.
        let marked_language = mark.map(|care| help.language(&care.language));

        if line.role == SpeakerRole::Ai {
            if !line.to.contains(&reader) {
                return None;
            }
            return Some(Self::new(
                marked_language?,
                Danger::Unknown.during(emergency),
            ));
        }
        if line.seat != reader {
            return None;
        }
        if let Some(alarm) = help.for_line(line).alarm(&line.text, &[]) {
            return Some(Self::new(
                marked_language.unwrap_or(alarm.language),
                alarm.danger.during(emergency),
            ));
        }

        // No phrase matches, but the line may have been marked for another reason, or be said during an emergency.
        let mark = line
            .implicit_alarm()
            .or(emergency.and(line.care.as_ref()))?;
        let language = help.language(&mark.language);
        Some(Self::new(language, Danger::Unknown.during(emergency)))
    }

    /// The help that goes with the answer to a talk that the client sends in full.
    pub fn with_answer(crisis: &Crisis) -> Option<Self> {
        match crisis {
            Crisis::Spoken(language, danger) => Some(Self::new(language, *danger)),
            Crisis::Earlier(language, Some(emergency)) => {
                Some(Self::new(language, (*emergency).into()))
            }
            _ => None,
        }
    }
}
