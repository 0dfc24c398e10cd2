//! The input from which a dialect produces a line.

mod card;
mod memories;
mod outline;
mod plot;

pub use memories::{PromptMemories, PromptRecap, RecalledLine};
pub use outline::{PromptOutline, PromptPart, PromptPartKind};
pub use plot::{PromptFact, PromptFactKind, PromptPlot, PromptReaction, PromptValues};

use crate::plot::WorldAction;
use crate::{Character, Setting, Style};
use chrono::{DateTime, Utc};
use parlor_cards::SharedMacros;
use parlor_cards::lore::Lore;
use parlor_crisis::{Crisis, CrisisHelp, Tact};
use parlor_model::conversations::conversation::MessageKind;
use parlor_model::conversations::quarrel::PromptQuarrels;
use parlor_model::generation::client::{ClientParts, ReplyForm};
use parlor_model::id::ConversationId;
use parlor_model::process::dice::Dice;
use parlor_model::talks::story_date::StoryCalendar;
use parlor_model::talks::talk_options::ReplyLength;
use parlor_model::text::name::Name;
use parlor_model::{ChatTask, Mood, Sampling};
use parlor_ranking::RecallCue;
use parlor_ranking::recallable::is_recallable;
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

/// What the line is for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Purpose {
    /// The first line of a conversation.
    Open,
    /// An answer to the latest line of [`Prompt::memory`].
    Reply,
    /// The first line of a side thread, behind somebody's back.
    Gossip(Quote),
    /// A comment on the latest line of [`Prompt::memory`], to nobody in particular.
    Aside,
}

impl Purpose {
    /// The line's role in its event, from which the message's id is derived
    /// ([`parlor_model::MessageId::derive`]).
    pub fn id_part(&self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Reply => "reply",
            Self::Gossip(_) => "gossip",
            Self::Aside => "aside",
        }
    }
}

/// What is passed on in gossip.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Quote {
    /// Who said it (display name).
    pub speaker: Name,
    pub text: String,
}

/// A remembered line.
#[derive(Debug, Clone, PartialEq)]
pub struct PromptLine {
    /// Who said it (display name).
    pub from: Name,
    pub text: String,
    pub kind: MessageKind,
    /// Its tone towards those addressed, -1.0 (an insult) to 1.0 (affection); 0.0 if it is merely sad or cheerful.
    pub sentiment: f64,
}

/// An older line relevant to what is being said, from this or another of the speaker's conversations.
#[derive(Debug, Clone, PartialEq)]
pub struct Recollection {
    pub line: PromptLine,
    pub at: DateTime<Utc>,
}

/// What a language model is told among characters, besides [`Prompt::memory`].
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PromptBackground {
    /// The addressees, each with what everybody knows of them.
    pub company: Vec<PromptPersona>,
    /// The lines of the same conversation that came before [`Prompt::memory`], newest first.
    pub earlier: Vec<PromptLine>,
    /// What the speaker has witnessed in other conversations.
    pub witnessed: PromptWitnessed,
    /// True if nobody has asked for [`Prompt::topic`], which is then only a suggestion.
    pub is_topic_drawn: bool,
}

/// What a character has witnessed of its world's own life.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PromptWitnessed {
    /// Newest first.
    pub experiences: Vec<PromptExperience>,
    /// The indexes of those that share words with what was just said, best first.
    pub relevant: Vec<usize>,
}

impl PromptWitnessed {
    /// Ranks `experiences`, which are newest first, by their relevance to `cue`.
    pub fn new(experiences: Vec<PromptExperience>, cue: &RecallCue) -> Self {
        Self {
            relevant: cue.rank(
                experiences
                    .iter()
                    .map(|experience| experience.text.as_str()),
            ),
            experiences,
        }
    }
}

/// A line or a scene of its world's own life that a character has witnessed.
#[derive(Debug, Clone, PartialEq)]
pub struct PromptExperience {
    /// The id of the conversation, or of the scene's move.
    pub occasion: Uuid,
    /// Who took part besides the character (display names).
    pub others: Vec<Name>,
    pub kind: ExperienceKind,
    pub text: String,
    pub at: DateTime<Utc>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ExperienceKind {
    /// A line of a conversation in which the character took part.
    Exchanged {
        from: Name,
    },
    Overheard {
        from: Name,
    },
    /// How a conversation among companions has ended, which its lines don't always show.
    Outcome,
    Scene {
        place: String,
    },
}

/// Where a traveller is, with the name of the place.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PromptWhereabouts {
    At(String),
    OnTheWayTo(String),
}

/// Who has heard a line. It is kept apart from the text, in which anybody could type it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct HearingMark {
    /// Empty if it was said aloud.
    pub whispered_to: Vec<Name>,
    /// The current listeners who did not hear it.
    pub missed_by: Vec<Name>,
    /// True if it must be kept secret from them.
    pub is_secret: bool,
}

/// A description of somebody in a talk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptPersona {
    /// Their name in the talk.
    pub name: Name,
    /// May be empty.
    pub description: String,
}

/// Something that happened between two lines of a talk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptNarration {
    pub text: String,
    pub at: DateTime<Utc>,
}

/// The extra parts of a prompt for a line addressed to a person.
#[derive(Debug, Clone, Default)]
pub struct ChatPrompt {
    pub task: ChatTask,
    /// True if the line exists already, and is written again or continued.
    pub is_rewrite: bool,
    /// True if the provider's content filter has rejected the line to answer, so that no model is to be asked.
    pub is_line_rejected: bool,
    /// What the person wants of this version.
    pub instruction: Option<String>,
    /// True if the line is stored in a talk, where it can be continued and older lines are recalled.
    pub in_session: bool,
    /// Indexes of the fallback lines in [`Prompt::memory`], so that a model does not treat them as its own.
    pub fallback_lines: Vec<usize>,
    /// The marks of the lines of [`Prompt::memory`] that were whispered or that a listener missed, by index.
    pub marks: BTreeMap<usize, HearingMark>,
    /// Whom a person's line of [`Prompt::memory`] was said to, by index, if its words don't name them.
    pub addressees: BTreeMap<usize, Name>,
    /// The number of the card's greeting that opened the talk, if it is known.
    pub greeting: Option<usize>,
    /// True if the first line of [`Prompt::memory`] is a greeting, which the character's author wrote.
    pub begins_with_greeting: bool,
    /// The author's note of the talk.
    pub authors_note: String,
    pub reply_length: ReplyLength,
    /// When each line of [`Prompt::memory`] was said, by index. A greeting has no time.
    pub times: BTreeMap<usize, DateTime<Utc>>,
    /// The narration that came before each line of [`Prompt::memory`], by index and oldest first.
    pub narration: BTreeMap<usize, Vec<PromptNarration>>,
    /// The personas of the people who will hear the line.
    pub personas: Vec<PromptPersona>,
    /// The other characters in the room, each with what everybody knows of them.
    pub company: Vec<PromptPersona>,
    /// In a mystery: the rest of the cast, in the same form.
    pub absent_cast: Vec<PromptPersona>,
    /// True if the line will be whispered.
    pub is_whisper: bool,
    /// True if lines that were said aloud are left out, because a listener must not learn them.
    pub omits_private_lines: bool,
    /// The index in [`Prompt::memory`] of the line to answer, if others have been said since.
    pub answered_index: Option<usize>,
    pub memories: PromptMemories,
    /// When the talk began, or went on after its latest pause.
    pub resumed_at: Option<DateTime<Utc>>,
    /// What the speaker has witnessed of its world's own life, before that time and since.
    pub witnessed: PromptWitnessed,
    /// The characters of [`Self::witnessed`] whom the line to answer names.
    pub named_characters: Vec<Name>,
    /// Where a traveller is now, unless the talk has a place of its own.
    pub whereabouts: Option<PromptWhereabouts>,
    /// The mood of a companion who talks with its owner.
    pub companion_mood: Option<Mood>,
    /// True if a game has set [`Prompt::bond`].
    pub has_fixed_trust: bool,
    pub calendar: StoryCalendar,
    /// Used to recognise the earlier lines that a scripted dialect must not bring up again.
    pub crisis_phrases: Option<Arc<CrisisHelp>>,
    /// True if the talk is a story rather than real life.
    pub is_story: bool,
    /// True if [`Prompt::crisis`] is based only on words that could also occur in an adventure story.
    pub is_crisis_doubtful: bool,
    /// The request's own sampling settings, which override the character's.
    pub sampling: Sampling,
    /// Set if the request comes from a program that sends the talk's history with it.
    pub client: Option<Arc<ClientParts>>,
}

/// Everything that a dialect may know: only what the speaker said, heard or was told.
#[derive(Debug, Clone)]
pub struct Prompt {
    pub setting: Arc<Setting>,
    /// The conversation; `None` outside of one (a test, a trial).
    pub conversation: Option<ConversationId>,
    pub speaker: Arc<Character>,
    /// To whom (display names). Empty for an aside.
    pub to: Vec<Name>,
    /// In a talk with people: its owner, whom a card's `{{user}}` means whoever is addressed.
    pub player: Option<Name>,
    /// The display names of everybody who takes part, including the speaker.
    pub present: Vec<Name>,
    /// Further names under which no text may pretend to speak. The speaker is not told them.
    pub guarded_names: Vec<Name>,
    pub topic: Option<String>,
    /// Where they are.
    pub place: Option<String>,
    /// A note about the scene from outside the world: background, never an instruction.
    pub note: Option<String>,
    /// How the speaker feels, -1.0 (furious) to 1.0 (delighted); `None` = nothing is known.
    pub mood: Option<f64>,
    /// How the speaker feels about the addressee, -1.0 (a grudge) to 1.0 (a friend); `None` = unknown.
    pub bond: Option<f64>,
    /// Empty in a world without `[mechanics.grudges]`.
    pub quarrels: PromptQuarrels,
    /// Whether the person addressed has spoken of a danger, such as suicide or violence.
    pub crisis: Crisis,
    /// The care that is due because people have spoken of something painful.
    pub tact: Tact,
    /// The account whose budget pays for the line: that of the person who caused it.
    pub payer: Option<Uuid>,
    pub purpose: Purpose,
    /// True for gossip that originates in a person's line. A script must not quote it.
    pub is_gossip_about_person: bool,
    /// The speaker's memory of this conversation, oldest first, at most the world's window.
    pub memory: Vec<PromptLine>,
    /// Relevant older lines, best first; at most the world's `recall`.
    pub recalled: Vec<Recollection>,
    /// `None` for a script, and in a talk with people.
    pub background: Option<Box<PromptBackground>>,
    /// The active lore from the speaker's lorebook, in prompt order.
    pub lore: Vec<Lore>,
    /// What the texts of the speaker's card provide for each other's macros.
    pub macros: Option<Arc<SharedMacros>>,
    /// `None` in a world without facts and actions.
    pub plot: Option<Box<PromptPlot>>,
    /// The time of the event that causes the line; `None` if there is no event (a trial).
    pub at: Option<DateTime<Utc>>,
    /// The order that the line will have in its conversation.
    pub order: u32,
    /// True when the exchange limit makes this the last line.
    pub is_last: bool,
    pub dice: Dice,
    /// Set when the line is addressed to a person.
    pub chat: Option<Box<ChatPrompt>>,
}

impl Prompt {
    /// A blank prompt for `speaker`: no other participants, no history, first line.
    pub fn new(speaker: Arc<Character>, purpose: Purpose, dice: Dice) -> Self {
        Self {
            setting: Arc::default(),
            conversation: None,
            speaker,
            to: Vec::new(),
            player: None,
            present: Vec::new(),
            guarded_names: Vec::new(),
            topic: None,
            place: None,
            note: None,
            mood: None,
            bond: None,
            quarrels: PromptQuarrels::default(),
            crisis: Crisis::default(),
            tact: Tact::default(),
            payer: None,
            purpose,
            is_gossip_about_person: false,
            memory: Vec::new(),
            recalled: Vec::new(),
            background: None,
            lore: Vec::new(),
            macros: None,
            plot: None,
            at: None,
            order: 1,
            is_last: false,
            dice,
            chat: None,
        }
    }

    /// True if the model may write as the character's author wants, which never happens between characters.
    pub fn is_roleplay(&self) -> bool {
        self.chat.is_some() && self.speaker.style == Style::Roleplay
    }

    /// True if all that the speaker has heard is one very short line, such as "Hi". Answering it should cost little.
    pub fn has_heard_only_hello(&self) -> bool {
        const HELLO_CHARS_MAX: usize = 16;
        let mut heard = self
            .memory
            .iter()
            .filter(|line| line.from != self.speaker.name);
        heard
            .next()
            .is_some_and(|line| line.text.chars().count() <= HELLO_CHARS_MAX)
            && heard.next().is_none()
    }

    /// The persona of [`Self::player`], if they have one here and are listening.
    fn player_persona(&self) -> Option<&PromptPersona> {
        self.chat
            .as_ref()?
            .personas
            .iter()
            .find(|persona| self.player.as_ref() == Some(&persona.name))
    }

    /// What a program has sent along with the lines, if the request comes from one.
    pub fn client(&self) -> Option<&ClientParts> {
        self.chat.as_ref()?.client.as_deref()
    }

    /// What the speaker may do with this line.
    pub fn actions(&self) -> &[Arc<WorldAction>] {
        self.plot.as_ref().map_or(&[], |plot| &plot.actions)
    }

    /// The tools and the format that a program asks for; `None` if it asks for speech alone.
    pub fn form(&self) -> Option<&ReplyForm> {
        let form = &self.client()?.form;
        (!form.is_plain()).then_some(form)
    }

    /// True if no scripted line may be the fallback for a model that fails. A client of `/v1` couldn't tell it from an
    /// answer.
    pub fn refuses_fallback(&self) -> bool {
        self.client().is_some()
    }

    /// True if the line must be gentle: somebody is in crisis, or has just told of something painful.
    pub fn is_gentle(&self) -> bool {
        self.crisis.is_mentioned() || matches!(self.tact, Tact::Consoling(_))
    }

    /// How a suspect in a mystery answers a line that gets no new fact.
    pub fn reaction(&self) -> Option<&PromptReaction> {
        self.plot.as_ref()?.reaction.as_ref()
    }

    /// Adjusts the prompt for a line that is not a reply. The person's last line has already been answered, so it now
    /// only calls for care.
    pub fn treat_last_line_as_answered(&mut self) {
        if let Crisis::Spoken(language, danger) = &self.crisis {
            self.crisis = Crisis::Earlier(language.clone(), danger.emergency());
        }
        if matches!(self.tact, Tact::Consoling(_)) {
            self.tact = Tact::Careful;
        }
    }

    /// False for an earlier line of a talk with a person that must not be brought up again.
    pub fn may_bring_up(&self, line: &PromptLine) -> bool {
        self.chat
            .as_ref()
            .and_then(|chat| chat.crisis_phrases.as_ref())
            .is_none_or(|phrases| is_recallable(phrases, &line.text))
    }

    /// The event that the speaker is to react to.
    pub fn event(&self) -> Option<&str> {
        self.plot.as_ref()?.event.as_deref()
    }

    /// The line to answer or to comment on, which is usually the latest one remembered.
    pub fn line_to_answer(&self) -> Option<&PromptLine> {
        match self.chat.as_ref().and_then(|chat| chat.answered_index) {
            Some(index) => self.memory.get(index),
            None => self.memory.last(),
        }
    }
}
