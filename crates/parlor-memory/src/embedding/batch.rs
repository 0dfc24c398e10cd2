//! Reads the lines that lack embeddings, asks the model for them in batches, and stores them.

use crate::parts::MemoryParts;
use crate::turn::chat_model;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::TalkLine;
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, Name, Slug, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::past_lines::{LineEmbeddings, LineRange};
use parlor_ports::talks::fill_in_owner_name;
use parlor_ranking::recallable::is_recallable;
use parlor_ranking::{Embedding, passages, text_to_embed};
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::Embedder;
use parlor_world::Character;
use std::sync::Arc;

/// Maximum number of texts in one request. Gemini accepts 100.
const BATCH_TEXTS: usize = 64;
/// Maximum number of passages embedded per line. The rest of a longer line can be found only by its words.
const PASSAGES_MAX: usize = 32;

/// The embedding model of one world.
pub(super) struct WorldEmbedding<'a> {
    parts: &'a MemoryParts,
    runtime: Arc<WorldRuntime>,
    embedder: Arc<dyn Embedder>,
}

struct LineToEmbed {
    talk: ConversationId,
    order: u32,
    revision: u32,
    /// Empty if the line must not be sent to a model.
    texts: Vec<String>,
}

impl<'a> WorldEmbedding<'a> {
    /// Returns `None` if there is no embedding model, or if no character in the world speaks through a language model.
    pub(super) fn of(parts: &'a MemoryParts, world: &Slug) -> Option<Self> {
        let runtime = parts.process.runtime(world)?;
        let world = runtime.engine.world();
        // A placeholder for the characters that people create, which speak the world's default dialect.
        let own_character = world.has_chat().then(|| Character {
            dialect: world.default_dialect().to_owned(),
            ..Character::new(world.name.clone(), "")
        });
        let embedder = world
            .cast
            .iter()
            .map(Arc::as_ref)
            .chain(&own_character)
            .find_map(|character| chat_model(&runtime, character))?
            .embedder()?;
        Some(Self {
            parts,
            runtime,
            embedder,
        })
    }

    pub(super) fn world(&self) -> &Slug {
        &self.runtime.engine.world().name
    }

    pub(super) fn model(&self) -> &str {
        self.embedder.name()
    }

    /// Embeds the lines in `ranges` that lack embeddings. Calls `report_stored` with the number of lines stored by each
    /// batch.
    pub(super) async fn embed(
        &self,
        kind: TalkKind,
        ranges: &[LineRange],
        mut report_stored: impl FnMut(u32),
    ) -> PortResult<()> {
        let store = self.parts.store();
        let mut batch: Vec<LineToEmbed> = Vec::new();
        let mut batch_texts = 0;
        for mut range in ranges.iter().copied() {
            let names = self.names(kind, range.talk).await?;
            loop {
                let orders = store
                    .orders_to_embed(kind, range, self.model(), BATCH_TEXTS as u32)
                    .await?;
                let Some(oldest) = orders.last() else {
                    break;
                };
                // The orders come latest first, so the next round reads the lines before these.
                range.through = oldest - 1;

                let wanted = single_line_ranges(range.talk, &orders);
                for (talk, line) in store.past_lines(kind, &wanted).await? {
                    let line = self.to_embed(talk, &line, &names);
                    // A line without texts counts as one, so that a batch of such lines is bounded too.
                    let text_count = line.texts.len().max(1);
                    if batch_texts + text_count > BATCH_TEXTS {
                        report_stored(self.store_batch(kind, std::mem::take(&mut batch)).await?);
                        batch_texts = 0;
                    }
                    batch_texts += text_count;
                    batch.push(line);
                }
            }
        }

        if !batch.is_empty() {
            report_stored(self.store_batch(kind, batch).await?);
        }
        Ok(())
    }

    /// Returns the names of the participants in a talk.
    async fn names(&self, kind: TalkKind, talk: ConversationId) -> PortResult<Vec<Name>> {
        let store = self.parts.store();
        let Some(mut talk) = store.talk(talk, Some(kind)).await? else {
            return Ok(Vec::new());
        };

        RoomRules::follow_cast(&mut talk, self.runtime.engine.world());
        fill_in_owner_name(&**store, &mut talk).await?;
        Ok(talk
            .members
            .into_iter()
            .map(|member| member.name)
            .filter(|name| *name != NAMELESS)
            .collect())
    }

    fn to_embed(&self, talk: ConversationId, line: &TalkLine, names: &[Name]) -> LineToEmbed {
        let phrases = &self.runtime.engine.world().crisis_phrases;
        let is_wanted =
            !line.fallback && !line.is_of_crisis() && is_recallable(phrases, &line.text);
        let passages = passages(&line.text).take(if is_wanted { PASSAGES_MAX } else { 0 });
        LineToEmbed {
            talk,
            order: line.order,
            revision: line.changes.revision,
            texts: passages
                .map(|passage| text_to_embed(passage, names))
                .collect(),
        }
    }

    /// Embeds the lines and stores the result. Returns how many lines were stored.
    async fn store_batch(&self, kind: TalkKind, lines: Vec<LineToEmbed>) -> PortResult<u32> {
        let embeddings = self.request_embeddings(&lines).await?;
        let packed = lines.iter().zip(embeddings).map(|(line, bytes)| {
            (
                LineEmbeddings {
                    talk: line.talk,
                    order: line.order,
                    bytes,
                },
                line.revision,
            )
        });
        self.parts
            .store()
            .save_embeddings(kind, self.model(), &packed.collect::<Vec<_>>())
            .await
    }

    /// Requests embeddings from the model, and returns the packed embeddings of each line. A line keeps those before the
    /// first of its passages that the model refuses.
    async fn request_embeddings(&self, lines: &[LineToEmbed]) -> PortResult<Vec<Vec<u8>>> {
        let texts: Vec<_> = lines.iter().flat_map(|line| line.texts.clone()).collect();
        let limits = &self.parts.embedding_limits;
        let mut embeddings = limits.embed(&*self.embedder, &texts).await?.into_iter();

        let packed = lines.iter().map(|line| {
            let line_embeddings: Vec<_> = embeddings.by_ref().take(line.texts.len()).collect();
            let accepted = line_embeddings.into_iter().map_while(|embedding| embedding);
            Embedding::pack(&Vec::from_iter(accepted))
        });
        Ok(packed.collect())
    }
}

/// A range for each line of `talk` that has one of these `orders`.
fn single_line_ranges(talk: ConversationId, orders: &[u32]) -> Vec<LineRange> {
    orders
        .iter()
        .map(|&order| LineRange {
            talk,
            after: order - 1,
            through: order,
        })
        .collect()
}
