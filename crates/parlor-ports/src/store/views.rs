//! The parts of a store that one service uses.
//!
//! A service that needs one trait names that trait. One that needs several names a view, because a trait object can have
//! only one trait. A `dyn Store` coerces to each of them.

use super::Changes;
use super::ConversationStore;
use super::StepStore;
use super::StoreAdmin;
use crate::accounts::AccountStore;
use crate::archive::Archive;
use crate::care::CareStore;
use crate::catalogue::Catalogue;
use crate::check_ins::CheckIns;
use crate::companions::CompanionRunStore;
use crate::companions::Companions;
use crate::companions::TopicStore;
use crate::directory::BotActivity;
use crate::directory::Directory;
use crate::facts::FactStore;
use crate::guests::Guests;
use crate::imports::ImportRecords;
use crate::inspect::Inspection;
use crate::memories::Memories;
use crate::notebook::Notebooks;
use crate::past_lines::PastLines;
use crate::personas::PersonaStore;
use crate::playthroughs::Playthroughs;
use crate::recall::Recall;
use crate::recaps::RecapStore;
use crate::retention::RetentionStore;
use crate::room_store::RoomStore;
use crate::session_edits::SessionEdits;
use crate::sessions::SessionAppends;
use crate::sessions::Sessions;
use crate::talks::TalkReader;
use crate::travel::TravelReports;
use crate::usage::UsageStore;
use crate::value_writes::ValueWrites;
use crate::world_records::WorldRecords;

macro_rules! store_views {
    ($($(#[$doc:meta])* $view:ident: $($part:ident),+;)+) => {$(
        $(#[$doc])*
        pub trait $view: $($part +)+ {}

        impl<T: $($part +)+> $view for T {}
    )+};
}

store_views! {
    /// The lines and the state of both kinds of talk.
    TalkRecords: TalkReader, Sessions, SessionEdits, RoomStore, ValueWrites;
    /// Posted facts, and each player's playthrough.
    PlotStore: FactStore, Playthroughs;
    /// What characters need in order to remember people.
    PersonMemoryStore: TalkRecords, PlotStore, AccountStore, Memories, Notebooks, PastLines, PersonaStore, RecapStore,
        StoreAdmin;
    /// What people's talks need. They read the characters' own life too, which a person can join.
    TalkStore: PersonMemoryStore, SessionAppends, CareStore, CheckIns, Guests, UsageStore, Companions,
        ConversationStore, ImportRecords, Recall, StepStore, TravelReports;
    /// What retention counts, archives and deletes.
    ExpiryStore: TalkRecords, Archive, RetentionStore, StoreAdmin;
    /// What depends on a world's file.
    WorldFileStore: ExpiryStore, Catalogue, ConversationStore, Inspection, WorldRecords;
    /// What a run of companions reads and writes.
    CompanionWorkStore: CompanionRunStore, TopicStore;
    /// What is needed to clean up after bots that are gone.
    BotDirectoryStore: BotActivity, ConversationStore, Directory, StoreAdmin;
    /// The lines of conversations, their index, and the log that announces new ones.
    LineLogStore: Changes, ConversationStore, Recall;
}
