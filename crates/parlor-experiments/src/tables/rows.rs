//! The rows that a run adds to each table.

use super::{Cell, Take, hours, real, seconds, whole, with_settings};
use crate::outcome::{CrowdEventKind, FinishedRun};
use crate::plan::Condition;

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
    pub fn condition(&self) -> &Condition {
        &self.study.conditions[self.condition]
    }

    pub(super) fn total<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let outcome = self.outcome;
        let seed = self.study.seed_of(self.repeat).to_string();
        let sum = |of: fn(&crate::Diet) -> u64| whole(outcome.diet.iter().map(of).sum::<u64>());
        let launched = outcome.posts.iter().filter(|post| post.author.is_some());
        let row = [
            whole(self.number),
            whole(u64::from(self.repeat) + 1),
            Cell::Text(&seed),
            whole(outcome.groups.len()),
            whole(outcome.graph.count()),
            whole(outcome.chatter + launched.count() as u64),
            whole(outcome.reads),
            sum(|diet| diet.seen),
            sum(|diet| diet.liked),
            sum(|diet| diet.replied),
            sum(|diet| diet.reposted),
        ];
        let after = [whole(self.condition + 1), hours(outcome.ended_ms)];
        with_settings(self.study, self.condition, &row, &after, take)
    }

    pub(super) fn posts<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        for (post, result) in plan.posts.iter().zip(&self.outcome.posts) {
            let Some(author) = result.author else {
                continue;
            };
            let corrects = post.corrects.and_then(|one| plan.posts.get(one.post));
            take(&[
                whole(self.number),
                Cell::Text(&post.name),
                name_or_empty(corrects.map(|post| &post.name)),
                Cell::Text(&plan.name_of(author)),
                hours(result.at_ms),
                Cell::Text(&plan.topics[post.topic]),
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

    pub(super) fn spread<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        for one in &self.outcome.spread {
            take(&[
                whole(self.number),
                Cell::Text(&plan.posts[one.post].name),
                hours(one.at_ms),
                whole(one.reached),
                whole(one.corrected),
                whole(one.likes),
                whole(one.replies),
                whole(one.scale),
                whole(one.depth),
                whole(one.breadth),
                Cell::Real(one.virality),
            ])?;
        }
        Ok(())
    }

    pub(super) fn levels<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        for one in &self.outcome.spread {
            for (depth, accounts) in one.levels.iter().enumerate() {
                take(&[
                    whole(self.number),
                    Cell::Text(&plan.posts[one.post].name),
                    hours(one.at_ms),
                    whole(depth),
                    whole(*accounts),
                ])?;
            }
        }
        Ok(())
    }

    pub(super) fn accounts<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let (plan, outcome) = (&self.condition().experiment, self.outcome);
        for account in 0..plan.accounts {
            let index = account as usize;
            let deeds = outcome.deeds[index];
            let (follows_end, followers_end) = outcome.standing[index];
            let opinions = outcome.opinions.get(index);
            take(&[
                whole(self.number),
                Cell::Text(&plan.name_of(account)),
                Cell::Text(&plan.groups[usize::from(outcome.groups[index])].name),
                whole(outcome.graph.followed(account).len()),
                whole(outcome.graph.followers(account).len()),
                whole(follows_end),
                whole(followers_end),
                whole(deeds.posted),
                whole(deeds.reposted),
                whole(deeds.seen),
                Cell::Text(outcome.kinds[index].name()),
                opinions.map_or(Cell::Empty, |(first, _)| rounded(*first)),
                opinions.map_or(Cell::Empty, |(_, last)| rounded(*last)),
            ])?;
        }
        Ok(())
    }

    pub(super) fn events<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        let name = |account: Option<u32>| account.map(|account| plan.name_of(account));
        for event in &self.outcome.events {
            let about = event.about.map(|about| about as usize);
            let about = about.and_then(|about| match event.kind {
                CrowdEventKind::Intervention => plan.interventions.get(about).map(|one| &one.name),
                _ => plan.posts.get(about).map(|post| &post.name),
            });
            take(&[
                whole(self.number),
                Cell::Real(seconds(event.at_ms)),
                Cell::Text(event.kind.name()),
                name_or_empty(name(event.account).as_ref()),
                name_or_empty(name(event.other).as_ref()),
                name_or_empty(about),
            ])?;
        }
        Ok(())
    }

    pub(super) fn diet<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        let mut diets = self.outcome.diet.iter();
        for group in &plan.groups {
            for (topic, diet) in plan.topics.iter().zip(diets.by_ref()) {
                take(&[
                    whole(self.number),
                    Cell::Text(&group.name),
                    Cell::Text(topic),
                    whole(diet.seen),
                    whole(diet.own_group),
                    whole(diet.liked),
                    whole(diet.replied),
                    whole(diet.reposted),
                ])?;
            }
        }
        Ok(())
    }

    pub(super) fn opinions<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        for one in &self.outcome.climate {
            take(&[
                whole(self.number),
                hours(one.at_ms),
                name_or_empty(one.group.map(|group| &plan.groups[group].name)),
                whole(one.accounts),
                Cell::Real(one.mean),
                Cell::Real(one.sd),
                whole(one.against),
                whole(one.in_favour),
            ])?;
        }
        Ok(())
    }

    pub(super) fn decisions<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        for one in &self.outcome.decisions {
            let author = one.author.map(|author| plan.name_of(author));
            take(&[
                whole(self.number),
                whole(one.number),
                Cell::Real(seconds(one.at_ms)),
                Cell::Text(&plan.name_of(one.account)),
                Cell::Text(self.outcome.kinds[one.account as usize].name()),
                Cell::Text(one.action),
                text(&author.unwrap_or_default()),
                name_or_empty(one.tracked.map(|post| &plan.posts[post].name)),
                text(one.topic.map_or("", |topic| &plan.topics[topic])),
                text(&one.text),
            ])?;
        }
        Ok(())
    }

    pub(super) fn answers<E>(&self, take: &mut Take<'_, E>) -> Result<(), E> {
        let plan = &self.condition().experiment;
        for one in &self.outcome.answers {
            let survey = &plan.surveys[one.survey];
            let group = self.outcome.groups[one.account as usize];
            take(&[
                whole(self.number),
                Cell::Text(&survey.name),
                hours(one.at_ms),
                Cell::Text(&plan.name_of(one.account)),
                Cell::Text(&plan.groups[usize::from(group)].name),
                Cell::Text(&survey.questions[one.question].name),
                Cell::Text(one.by),
                Cell::Text(one.status),
                text(&one.text),
                real(one.value),
            ])?;
        }
        Ok(())
    }
}
