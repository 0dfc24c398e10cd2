//! The words of posts, and replies that become posts.

use super::Crowd;
use crate::file::ReplyReach;
use parlor_model::Dice;
use std::sync::Arc;
use uuid::Uuid;

/// How many of its own texts an account remembers.
const LATEST_TEXTS_MAX: usize = 2;
/// Keeps the numbers of replies apart from those of other posts.
const REPLY_BIT: u32 = 1 << 31;

impl Crowd<'_> {
    /// Sets the text of a new post. If `text` is empty and the post is not tracked, a text is drawn from the
    /// experiment's words.
    pub(super) fn give_words(&mut self, index: u32, text: &str) {
        let post = self.posts[index as usize];
        let text = if !text.is_empty() {
            Some(text.into())
        } else if post.tracked.is_none() {
            let author_texts = self
                .plan
                .profile(post.author)
                .map_or(&[][..], |profile| &profile.texts);
            let stance = self
                .opinions
                .as_ref()
                .and_then(|opinions| opinions.stance(index));
            self.plan
                .words
                .draw(author_texts, post.topic.into(), stance, || {
                    Dice::new(self.seed, Uuid::from_u128(post.number.into()))
                        .roll("experiment.words")
                })
        } else {
            None
        };

        if let Some(text) = text {
            self.remember_text(post.author, Arc::clone(&text));
            self.words.insert(index, text);
        }
    }

    fn remember_text(&mut self, account: u32, text: Arc<str>) {
        let texts = self.latest_texts.entry(account).or_default();
        if texts.len() == LATEST_TEXTS_MAX {
            texts.remove(0);
        }
        texts.push(text);
    }

    /// Delivers a reply to its writer's followers and to the author of the parent post, if the experiment lets such
    /// replies reach timelines.
    pub(super) fn reply(&mut self, writer: u32, parent: u32, text: &str, at_ms: u64) {
        match self.plan.words.settings.replies {
            ReplyReach::None | ReplyReach::Written if text.is_empty() => return,
            ReplyReach::None => return self.remember_text(writer, text.into()),
            ReplyReach::Written | ReplyReach::All => {}
        }

        let parent_post = self.posts[parent as usize];
        // Numbering replies with a counter would give them different numbers, and so different dice, in each condition.
        let number = self
            .dice(writer, &parent_post, 1)
            .roll("experiment.reply")
            .bits() as u32
            | REPLY_BIT;
        let post = self.create_post(writer, parent_post.topic.into(), None, number, text);
        self.parents.insert(post, parent);

        // This is the index that the delivery on the next line gives to the act, unless the writer is muted.
        let act = self.acts.len() as u32;
        self.deliver_to_followers(writer, post, at_ms);
        if !self.is_muted(writer) && !self.graph.follows(parent_post.author, writer) {
            self.timelines.notify(parent_post.author, act);
        }
    }
}
