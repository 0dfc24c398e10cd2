//! The rows that a run adds to each table.

use super::{Cell, RowSink, hours, real, seconds, whole, with_settings};
use crate::outcome::{CrowdEventKind, FinishedRun};

/// Opinions are stored with seven digits of precision, so no more are written.
fn rounded(opinion: f32) -> Cell<'static> {
    Cell::Real((f64::from(opinion) * 1e7).round() / 1e7)
}

fn text(text: &str) -> Cell<'_> {
    if text.is_empty() {
        Cell::Empty
    } else {
        Cell::Text(text)
    }
}

fn name_or_empty(name: Option<&String>) -> Cell<'_> {
    name.map_or(Cell::Empty, |name| Cell::Text(name))
}

impl FinishedRun<'_> {
    pub(super) fn total<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        let outcome = self.outcome;
        let seed = self.study.seed_of(self.repeat).to_string();
        let launched = outcome.posts.iter().filter(|post| post.author.is_some());
        let row = [
            whole(self.number),
            whole(u64::from(self.repeat) + 1),
            Cell::Text(&seed),
            whole(outcome.groups.len()),
            whole(outcome.graph.count()),
            whole(outcome.chatter + launched.count() as u64),
            whole(outcome.reads),
            whole(outcome.total(|exposure| exposure.seen)),
            whole(outcome.total(|exposure| exposure.liked)),
            whole(outcome.total(|exposure| exposure.replied)),
            whole(outcome.total(|exposure| exposure.reposted)),
        ];
        let after = [whole(self.condition + 1), hours(outcome.ended_ms)];
        with_settings(self.study, self.condition, &row, &after, emit_row)
    }

    pub(super) fn posts<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for (post, result) in self.plan.posts.iter().zip(&self.outcome.posts) {
            let Some(author) = result.author else {
                continue;
            };
            let corrects = post
                .corrects
                .and_then(|correction| self.plan.posts.get(correction.post));
            emit_row(&[
                whole(self.number),
                Cell::Text(&post.name),
                name_or_empty(corrects.map(|post| &post.name)),
                Cell::Text(&self.plan.name_of(author)),
                hours(result.at_ms),
                Cell::Text(&self.plan.topics[post.topic]),
                whole(result.reached),
                whole(result.corrected),
                whole(result.likes),
                whole(result.replies),
                whole(result.cascade.scale()),
                whole(result.cascade.depth()),
                whole(result.cascade.breadth()),
                Cell::Real(result.cascade.virality()),
            ])?;
        }
        Ok(())
    }

    pub(super) fn spread<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for sample in &self.outcome.spread {
            emit_row(&[
                whole(self.number),
                Cell::Text(&self.plan.posts[sample.post].name),
                hours(sample.at_ms),
                whole(sample.reached),
                whole(sample.corrected),
                whole(sample.likes),
                whole(sample.replies),
                whole(sample.scale),
                whole(sample.depth),
                whole(sample.breadth),
                Cell::Real(sample.virality),
            ])?;
        }
        Ok(())
    }

    pub(super) fn levels<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for sample in &self.outcome.spread {
            for (depth, accounts) in sample.levels.iter().enumerate() {
                emit_row(&[
                    whole(self.number),
                    Cell::Text(&self.plan.posts[sample.post].name),
                    hours(sample.at_ms),
                    whole(depth),
                    whole(*accounts),
                ])?;
            }
        }
        Ok(())
    }

    pub(super) fn accounts<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        let outcome = self.outcome;
        for account in 0..self.plan.accounts {
            let index = account as usize;
            let activity = outcome.activity[index];
            let (follows_end, followers_end) = outcome.standing[index];
            let opinions = outcome.opinions.get(index);
            emit_row(&[
                whole(self.number),
                Cell::Text(&self.plan.name_of(account)),
                Cell::Text(&self.plan.groups[usize::from(outcome.groups[index])].name),
                whole(outcome.graph.followed(account).len()),
                whole(outcome.graph.followers(account).len()),
                whole(follows_end),
                whole(followers_end),
                whole(activity.posted),
                whole(activity.reposted),
                whole(activity.seen),
                Cell::Text(outcome.kinds[index].name()),
                opinions.map_or(Cell::Empty, |(first, _)| rounded(*first)),
                opinions.map_or(Cell::Empty, |(_, last)| rounded(*last)),
            ])?;
        }
        Ok(())
    }

    pub(super) fn events<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for event in &self.outcome.events {
            let account = event.account.map(|account| self.plan.name_of(account));
            let other = event.other.map(|other| self.plan.name_of(other));
            let about = event.about.and_then(|index| match event.kind {
                CrowdEventKind::Intervention => {
                    Some(&self.plan.interventions.get(index as usize)?.name)
                }
                _ => Some(&self.plan.posts.get(index as usize)?.name),
            });
            emit_row(&[
                whole(self.number),
                seconds(event.at_ms),
                Cell::Text(event.kind.name()),
                name_or_empty(account.as_ref()),
                name_or_empty(other.as_ref()),
                name_or_empty(about),
            ])?;
        }
        Ok(())
    }

    pub(super) fn diet<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        // The exposures are ordered by group and then topic, so each group consumes its part.
        let mut exposures = self.outcome.exposure.iter();
        for group in &self.plan.groups {
            for (topic, exposure) in self.plan.topics.iter().zip(exposures.by_ref()) {
                emit_row(&[
                    whole(self.number),
                    Cell::Text(&group.name),
                    Cell::Text(topic),
                    whole(exposure.seen),
                    whole(exposure.own_group),
                    whole(exposure.liked),
                    whole(exposure.replied),
                    whole(exposure.reposted),
                ])?;
            }
        }
        Ok(())
    }

    pub(super) fn opinions<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for sample in &self.outcome.climate {
            emit_row(&[
                whole(self.number),
                hours(sample.at_ms),
                name_or_empty(sample.group.map(|group| &self.plan.groups[group].name)),
                whole(sample.accounts),
                Cell::Real(sample.mean),
                Cell::Real(sample.sd),
                whole(sample.against),
                whole(sample.in_favour),
            ])?;
        }
        Ok(())
    }

    pub(super) fn decisions<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for decision in &self.outcome.decisions {
            let author = decision.author.map(|author| self.plan.name_of(author));
            emit_row(&[
                whole(self.number),
                whole(decision.number),
                seconds(decision.at_ms),
                Cell::Text(&self.plan.name_of(decision.account)),
                Cell::Text(self.outcome.kinds[decision.account as usize].name()),
                Cell::Text(decision.action),
                text(&author.unwrap_or_default()),
                name_or_empty(decision.tracked.map(|post| &self.plan.posts[post].name)),
                text(decision.topic.map_or("", |topic| &self.plan.topics[topic])),
                text(&decision.text),
            ])?;
        }
        Ok(())
    }

    pub(super) fn answers<E>(&self, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        for answer in &self.outcome.answers {
            let survey = &self.plan.surveys[answer.survey];
            let group = self.outcome.groups[answer.account as usize];
            emit_row(&[
                whole(self.number),
                Cell::Text(&survey.name),
                hours(answer.at_ms),
                Cell::Text(&self.plan.name_of(answer.account)),
                Cell::Text(&self.plan.groups[usize::from(group)].name),
                Cell::Text(&survey.questions[answer.question].name),
                Cell::Text(answer.by),
                Cell::Text(answer.status),
                text(&answer.text),
                real(answer.value),
            ])?;
        }
        Ok(())
    }
}
