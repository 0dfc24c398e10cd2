//! The fake store keeps no acquaintances. They are tested with the binary, on real stores.

use crate::house::House;
use crate::usage::not_here;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::account::Account;
use parlor_model::care::CareStretch;
use parlor_model::room::{RoomCharacter, RoomLine};
use parlor_model::{AccountId, ConversationId, LineKey, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::care::{CareContext, CareStretches};
use parlor_ports::chat::ChatError;
use parlor_ports::check_ins::{CheckIns, KeptCheckIn};
use parlor_ports::guests::{GuestSpending, Guests};
use parlor_ports::invitations::Invitations;
use parlor_ports::keys::KeyDigest;
use parlor_ports::memories::{Acquaintance, HeardLineFilter, Memories, PersonMemory};
use parlor_ports::notebook::{AnswerRecall, NotebookMark, Notebooks};
use parlor_ports::past_lines::{
    ChatProgress, ChatTotals, LineEmbeddings, LineRange, PastLines, TalkTablesKind,
};
use parlor_ports::person_usage::{
    PersonLimits, PersonReservation, PersonUsage, PersonUsageStore, ReserveResult,
};
use parlor_ports::quota::RequestQuota;
use parlor_ports::session_edits::{LineReplacement, SessionBranch, SessionEdits, SessionState};
use parlor_ports::webhooks::{Webhook, WebhookDelivery, Webhooks};
use uuid::Uuid;

#[async_trait]
impl SessionEdits for House {
    async fn session_state(&self, _: ConversationId) -> PortResult<Option<SessionState>> {
        not_here()
    }

    async fn stop_session(&self, _: ConversationId) -> PortResult<()> {
        not_here()
    }

    async fn replace_line(&self, _: &LineReplacement) -> PortResult<Option<Vec<LineReplacement>>> {
        not_here()
    }

    async fn branch_bytes(&self, _: ConversationId, _: u32) -> PortResult<u64> {
        not_here()
    }

    async fn branch_session(&self, _: &SessionBranch) -> PortResult<()> {
        not_here()
    }
}

#[async_trait]
impl Memories for House {
    async fn memories(
        &self,
        _: Uuid,
        _: Option<(&Slug, &Slug)>,
    ) -> PortResult<Vec<(Acquaintance, PersonMemory)>> {
        self.ask().map(|()| Vec::new())
    }

    async fn keep_memory(&self, _: &Acquaintance, _: &PersonMemory, _: bool) -> PortResult<bool> {
        not_here()
    }

    async fn zone(&self, _: Uuid) -> PortResult<Option<String>> {
        Ok(None)
    }

    async fn set_zone(&self, _: Uuid, _: Option<&str>) -> PortResult<()> {
        not_here()
    }

    async fn forgotten_until(
        &self,
        _: &Slug,
        _: &Slug,
        _: &[Uuid],
    ) -> PortResult<Vec<(Uuid, DateTime<Utc>)>> {
        not_here()
    }

    async fn shared_rooms(
        &self,
        _: &Acquaintance,
        _: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        not_here()
    }

    async fn room_characters(&self, _: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>> {
        self.ask().map(|()| Vec::new())
    }

    async fn heard_lines(&self, _: &HeardLineFilter) -> PortResult<Vec<RoomLine>> {
        not_here()
    }
}

#[async_trait]
impl PastLines for House {
    async fn chat_progress(
        &self,
        _: &Acquaintance,
        _: u32,
        _: Option<ConversationId>,
    ) -> PortResult<Vec<ChatProgress>> {
        not_here()
    }

    async fn chat_totals(&self, _: &Acquaintance) -> PortResult<ChatTotals> {
        not_here()
    }

    async fn past_lines(
        &self,
        _: TalkTablesKind,
        _: &[LineRange],
    ) -> PortResult<Vec<(ConversationId, RoomLine)>> {
        not_here()
    }

    async fn line_embeddings(&self, _: &str, _: &[LineRange]) -> PortResult<Vec<LineEmbeddings>> {
        not_here()
    }

    async fn talks_to_embed(
        &self,
        _: TalkTablesKind,
        _: &Slug,
        _: &str,
        _: ConversationId,
        _: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        not_here()
    }

    async fn orders_to_embed(
        &self,
        _: TalkTablesKind,
        _: LineRange,
        _: &str,
        _: u32,
    ) -> PortResult<Vec<u32>> {
        not_here()
    }

    async fn keep_embeddings(
        &self,
        _: TalkTablesKind,
        _: &str,
        _: &[(LineEmbeddings, u32)],
    ) -> PortResult<u32> {
        not_here()
    }

    async fn lease_embedding(
        &self,
        _: &Slug,
        _: Uuid,
        _: DateTime<Utc>,
        _: DateTime<Utc>,
    ) -> PortResult<bool> {
        not_here()
    }
}

#[async_trait]
impl Notebooks for House {
    async fn notebook_marks(
        &self,
        _: &Slug,
        _: &Slug,
        _: &[Uuid],
    ) -> PortResult<Vec<(Uuid, NotebookMark)>> {
        not_here()
    }

    async fn change_notebook(
        &self,
        _: &Acquaintance,
        _: &[NotebookMark],
        _: &[LineKey],
    ) -> PortResult<()> {
        not_here()
    }

    async fn keep_recall(
        &self,
        _: ConversationId,
        _: MessageId,
        _: DateTime<Utc>,
        _: &AnswerRecall,
    ) -> PortResult<()> {
        not_here()
    }

    async fn answer_recall(
        &self,
        _: ConversationId,
        _: MessageId,
    ) -> PortResult<Option<AnswerRecall>> {
        self.ask().map(|()| None)
    }
}

#[async_trait]
impl CheckIns for House {
    async fn keep_check_in(&self, _: &KeptCheckIn, _: Option<DateTime<Utc>>) -> PortResult<bool> {
        not_here()
    }

    async fn end_check_in(&self, _: &Acquaintance) -> PortResult<()> {
        not_here()
    }

    async fn check_ins(&self, _: Uuid) -> PortResult<Vec<KeptCheckIn>> {
        self.ask().map(|()| Vec::new())
    }

    async fn due_check_ins(
        &self,
        _: &Slug,
        _: DateTime<Utc>,
        _: u32,
    ) -> PortResult<Vec<KeptCheckIn>> {
        not_here()
    }
}

#[async_trait]
impl RequestQuota for House {
    async fn count_request(&self, _: Uuid, _: &str) -> Result<(), ChatError> {
        Ok(())
    }
}

#[async_trait]
impl PersonUsageStore for House {
    async fn reserve_for_person(
        &self,
        _: PersonReservation,
        _: PersonLimits,
        _: DateTime<Utc>,
    ) -> PortResult<ReserveResult> {
        not_here()
    }

    async fn renew_reservation(&self, _: Uuid, _: DateTime<Utc>) -> PortResult<()> {
        not_here()
    }

    async fn release_reservation(&self, _: Uuid) -> PortResult<()> {
        not_here()
    }

    async fn add_person_usage(&self, _: &PersonUsage) -> PortResult<()> {
        not_here()
    }

    async fn person_usage(&self, _: Option<Uuid>, _: NaiveDate) -> PortResult<Vec<PersonUsage>> {
        self.ask().map(|()| Vec::new())
    }

    async fn set_payer(&self, _: parlor_model::ConversationId, _: Uuid) -> PortResult<()> {
        not_here()
    }

    async fn payer(&self, _: parlor_model::ConversationId) -> PortResult<Option<Uuid>> {
        not_here()
    }
}

#[async_trait]
impl Invitations for House {
    async fn add_invitation(&self, _: &KeyDigest, _: DateTime<Utc>) -> PortResult<()> {
        not_here()
    }

    async fn take_invitation(&self, _: &KeyDigest) -> PortResult<Option<DateTime<Utc>>> {
        not_here()
    }
}

#[async_trait]
impl Guests for House {
    async fn predates_guests(&self) -> PortResult<bool> {
        not_here()
    }

    async fn add_guest(&self, _: &Account, _: u32) -> PortResult<bool> {
        not_here()
    }

    async fn guest_lines(&self, _: AccountId) -> PortResult<Option<u32>> {
        not_here()
    }

    async fn spend_as_guest(
        &self,
        _: AccountId,
        _: GuestSpending,
        _: DateTime<Utc>,
    ) -> PortResult<bool> {
        not_here()
    }

    async fn register_guest(&self, _: &Account, _: &PasswordHash) -> PortResult<CreateResult> {
        not_here()
    }

    async fn hand_over_guest(&self, _: AccountId, _: &Account) -> PortResult<()> {
        not_here()
    }

    async fn silent_guests(&self, _: DateTime<Utc>, _: u32) -> PortResult<Vec<AccountId>> {
        not_here()
    }
}

#[async_trait]
impl Webhooks for House {
    async fn add_webhook(&self, _: &Webhook) -> PortResult<()> {
        not_here()
    }

    async fn webhooks(&self) -> PortResult<Vec<Webhook>> {
        not_here()
    }

    async fn remove_webhook(&self, _: Uuid) -> PortResult<bool> {
        not_here()
    }

    async fn take_deliveries(
        &self,
        _: Uuid,
        _: DateTime<Utc>,
        _: DateTime<Utc>,
        _: u32,
    ) -> PortResult<Vec<WebhookDelivery>> {
        not_here()
    }

    async fn settle_deliveries(&self, _: &[(i64, Option<DateTime<Utc>>)]) -> PortResult<()> {
        not_here()
    }
}

#[async_trait]
impl CareStretches for House {
    async fn care_context(&self, _: Uuid, _: ConversationId) -> PortResult<CareContext> {
        not_here()
    }

    async fn keep_stretch(
        &self,
        _: Uuid,
        _: Option<&CareStretch>,
        _: DateTime<Utc>,
    ) -> PortResult<()> {
        not_here()
    }
}
