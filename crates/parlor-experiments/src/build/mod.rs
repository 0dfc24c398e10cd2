//! Builds the [`Experiment`] and checks what a schema can't: that names refer to something, and that the requested
//! sizes fit the limits.

mod follows;
mod interventions;
mod people;
mod questions;
mod words;

use crate::file::{ExperimentFile, PostTable, SharingRule, What};
use crate::inputs::profiles::Profiles;
use crate::named_files::NamedFiles;
use crate::plan::{AccountSelection, Experiment, InterventionAction, Pick, TrackedPost};
use crate::questions::Thinking;
use crate::span::millis;
use crate::words::CrowdWords;
use parlor_model::text::spelling::suggest;
use people::is_same_name;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of posts in a run.
const POSTS_MAX: f64 = 10e6;
/// Maximum number of feed reads in a run.
const READS_MAX: f64 = 2e9;
/// Maximum number of measurements in a run.
const MEASURED_MAX: u64 = 10_000;
/// Maximum number of interests across all accounts. Memory use grows with it.
const INTERESTS_MAX: usize = 50_000_000;

/// A mistake, located by a JSON pointer into the file.
pub(super) struct Mistake {
    pub(super) pointer: String,
    pub(super) message: String,
    pub(super) help: Option<String>,
}

impl Mistake {
    pub(super) fn without_help(pointer: &str, message: String) -> Self {
        Self {
            pointer: pointer.to_owned(),
            message,
            help: None,
        }
    }
}

/// Builds one experiment, collecting mistakes along the way.
///
/// A method that finds a mistake records it and returns `None` or a placeholder, so that later mistakes are found too.
/// Mistakes are located by JSON pointers into the file, such as `/posts/0`.
pub(super) struct Builder<'a> {
    file: &'a ExperimentFile,
    files: &'a NamedFiles<'a>,
    profiles: Option<Arc<Profiles>>,
    /// The topics that groups and profiles are interested in, and that posts are about.
    topics: Vec<String>,
    mistakes: Vec<Mistake>,
}

impl<'a> Builder<'a> {
    pub(super) fn new(file: &'a ExperimentFile, files: &'a NamedFiles<'a>) -> Self {
        Self {
            file,
            files,
            profiles: None,
            topics: Vec::new(),
            mistakes: Vec::new(),
        }
    }

    /// Returns the experiment, or all its mistakes. Mistakes in referenced files are recorded in `files`.
    pub(super) fn experiment(mut self) -> Result<Experiment, Vec<Mistake>> {
        if !self.read_profiles() {
            return Err(self.mistakes);
        }

        self.topics = self.collect_topics();
        let follows = self.graph_plan();
        let accounts = follows
            .edges
            .as_ref()
            .map(|edges| edges.names.len() as u32)
            .unwrap_or(self.account_count());
        let groups = self.build_groups();

        let mut experiment = Experiment {
            length_ms: u64::from(self.file.experiment.hours) * 3_600_000,
            every_ms: self.measurement_interval_ms(),
            accounts,
            spread: self.file.population.spread,
            roster: self.roster(&groups),
            groups,
            topics: self.topics.clone(),
            follows,
            feed: self.file.feed.clone(),
            posts: Vec::new(),
            interventions: Vec::new(),
            record_exposure: self.file.experiment.record_exposure,
            behaviour: self.file.behaviour.clone(),
            words: CrowdWords::default(),
            thinking: Thinking::default(),
            participants: None,
            surveys: Vec::new(),
            ends_with_survey: false,
        };

        self.complete_behaviour(&mut experiment);

        self.add_posts(&mut experiment);
        self.add_interventions(&mut experiment);
        self.add_questions(&mut experiment);
        self.add_words(&mut experiment);
        self.check_limits(&experiment);

        if self.mistakes.is_empty() {
            Ok(experiment)
        } else {
            Err(self.mistakes)
        }
    }

    /// Checks the topic of the opinions, and chooses the rule for sharing if the file names none.
    fn complete_behaviour(&mut self, experiment: &mut Experiment) {
        let opinion = self.file.behaviour.opinion.as_ref();
        if let Some(topic) = opinion.and_then(|rules| rules.topic.as_ref()) {
            // The lookup reports an unknown topic. Its result is not needed.
            self.topic_index("/behaviour/opinion/topic".to_owned(), topic);
        }

        let default_rule = if self.specifies_thresholds() {
            SharingRule::Threshold
        } else {
            SharingRule::Chance
        };
        experiment.behaviour.rule.get_or_insert(default_rule);
    }

    fn report(
        &mut self,
        pointer: impl Into<String>,
        message: impl Into<String>,
        help: impl Into<String>,
    ) {
        self.mistakes.push(Mistake {
            pointer: pointer.into(),
            message: message.into(),
            help: Some(help.into()),
        });
    }

    fn report_unusable_file(&mut self, pointer: &str, file: &str, reason: &str) {
        let message = format!("'{file}' can't be used: {reason}");
        self.mistakes.push(Mistake::without_help(pointer, message));
    }

    fn measurement_interval_ms(&mut self) -> u64 {
        let interval_ms = self.parse_duration("/experiment/every", &self.file.experiment.every);
        let length_ms = u64::from(self.file.experiment.hours) * 3_600_000;
        if interval_ms
            .is_some_and(|interval_ms| interval_ms == 0 || length_ms / interval_ms > MEASURED_MAX)
        {
            let message = format!("that is more than {MEASURED_MAX} measurements");
            self.report("/experiment/every", message, "measure less often");
        }
        // The placeholder after a mistake is never zero.
        interval_ms.unwrap_or(1).max(1)
    }

    fn add_posts(&mut self, experiment: &mut Experiment) {
        let file = self.file;
        let corrections = file
            .interventions
            .iter()
            .filter(|table| table.what == What::Correct);
        let names = file
            .posts
            .iter()
            .map(|post| post.name.as_str())
            .chain(corrections.map(|table| table.name.as_str()));
        self.check_unique("posts", names);
        for (index, table) in file.posts.iter().enumerate() {
            let post = self.build_post(experiment, table, &format!("/posts/{index}"));
            experiment.posts.push(post);
        }
    }

    fn build_post(
        &mut self,
        experiment: &Experiment,
        table: &PostTable,
        pointer: &str,
    ) -> TrackedPost {
        let group = table.group.as_deref();
        TrackedPost {
            name: table.name.clone(),
            at_ms: self.parse_time(&format!("{pointer}/at"), &table.at),
            who: self.account_selection(experiment, Some(&table.who), group, None, pointer),
            when: None,
            topic: self.topic_index(format!("{pointer}/topic"), &table.topic),
            stance: self.checked_stance(table.stance, pointer),
            seeds: self.checked_seeds(experiment, table, pointer),
            seeds_follow: table.seeds_follow,
            text: table.text.clone(),
            appeal: table.appeal,
            corrects: None,
        }
    }

    fn checked_seeds(&mut self, experiment: &Experiment, table: &PostTable, pointer: &str) -> u32 {
        if table.seeds >= experiment.accounts {
            let others = experiment.accounts - 1;
            let message = format!("there are only {others} accounts besides the author");
            self.report(format!("{pointer}/seeds"), message, "write a lower number");
        }
        table.seeds
    }

    fn checked_stance(&mut self, stance: Option<f64>, pointer: &str) -> Option<f64> {
        if stance.is_some() {
            self.require_opinions(format!("{pointer}/stance"));
        }
        stance
    }

    fn require_opinions(&mut self, pointer: String) {
        if self.file.behaviour.opinion.is_none() {
            let message = "nobody has an opinion in this experiment";
            self.report(pointer, message, "add the table [behaviour.opinion]");
        }
    }

    /// The index in [[posts]] of the post that the table at `pointer` names.
    fn post_named(&mut self, name: &str, pointer: &str) -> Option<usize> {
        let names = self.file.posts.iter().map(|post| post.name.as_str());
        self.look_up(pointer, "post", name, names, str::eq)
    }

    /// The index of the group that the table at `pointer` names.
    fn group_named(
        &mut self,
        experiment: &Experiment,
        name: Option<&str>,
        pointer: &str,
    ) -> Option<usize> {
        let names = experiment.groups.iter().map(|group| group.name.as_str());
        self.look_up(pointer, "group", name?, names, is_same_name)
    }

    /// Looks up an account by name. `keywords` are further words to suggest besides account names.
    fn account_named(
        &mut self,
        experiment: &Experiment,
        pointer: String,
        name: &str,
        keywords: &[&str],
    ) -> Option<u32> {
        let account = experiment.account_named(name);
        if account.is_none() {
            let names: Vec<String> = (0..experiment.accounts.min(10_000))
                .map(|account| experiment.name_of(account))
                .collect();
            let names = names.iter().map(String::as_str);
            let candidates = keywords.iter().copied().chain(names);
            let suggestion = suggest(name, "", candidates)
                .filter(|suggestion| suggestion.starts_with("did you mean"));
            let quoted_keywords: String = keywords
                .iter()
                .map(|keyword| format!("\"{keyword}\", "))
                .collect();
            let example = format!(
                "write {quoted_keywords}a name such as \"{}\"",
                experiment.name_of(0)
            );
            let message = format!("there is no account '{name:.60}'");
            self.report(pointer, message, suggestion.unwrap_or(example));
        }
        account
    }

    /// Builds a selection from the keys `who` (a rule or an account's name), `group` and `count` of a table.
    fn account_selection(
        &mut self,
        experiment: &Experiment,
        who: Option<&str>,
        group: Option<&str>,
        count: Option<u32>,
        pointer: &str,
    ) -> AccountSelection {
        let pick = match who.unwrap_or("random") {
            "random" => Pick::Random,
            "most-followed" => Pick::MostFollowed,
            "least-followed" => Pick::LeastFollowed,
            name => {
                let rules = ["random", "most-followed", "least-followed"];
                self.account_named(experiment, format!("{pointer}/who"), name, &rules)
                    .map_or(Pick::Random, Pick::Account)
            }
        };

        let group_index = self.group_named(experiment, group, pointer);
        if group_index.is_some() && matches!(pick, Pick::Account(_)) {
            let message = "a named account can't be combined with a group";
            let help = "take out 'group', or write a rule";
            self.report(format!("{pointer}/group"), message, help);
        }
        AccountSelection {
            pick,
            group: group_index,
            count: count.unwrap_or(1).min(experiment.accounts),
        }
    }

    /// Checks that the expected posts, reads and interests fit the limits.
    fn check_limits(&mut self, experiment: &Experiment) {
        let active_hours = self.active_hours(experiment);
        let feed = &experiment.feed;
        let posts = highest_rate(experiment, "posts_per_hour", feed.posts_per_hour) * active_hours;
        let reads = highest_rate(experiment, "reads_per_hour", feed.reads_per_hour) * active_hours;
        for (key, count, max) in [("posts", posts, POSTS_MAX), ("reads", reads, READS_MAX)] {
            if count > max {
                let message = format!("these accounts would make {count:.0} {key} in this time");
                let help = format!("at most {max:.0} fit: lower '{key}_per_hour'");
                self.report(format!("/feed/{key}_per_hour"), message, help);
            }
        }

        if experiment.accounts as usize * experiment.topics.len() > INTERESTS_MAX {
            let accounts = experiment.accounts as usize;
            let topics = experiment.topics.len();
            let message = format!("{topics} topics are too many for {accounts} accounts");
            let help = format!(
                "use at most {}: accounts times topics may be {INTERESTS_MAX}",
                INTERESTS_MAX / accounts
            );
            self.report("/groups", message, help);
        }
    }

    /// The experiment's length in hours, multiplied by the expected sum of all accounts' activity.
    fn active_hours(&self, experiment: &Experiment) -> f64 {
        let total_share: f64 = experiment.groups.iter().map(|group| group.share).sum();
        let total_activity: f64 = experiment
            .groups
            .iter()
            .map(|group| group.share * group.activity)
            .sum();
        let mean_activity = total_activity / total_share.max(f64::MIN_POSITIVE);

        // A profile's own activity replaces the mean activity that is assumed for each account below.
        let extra_activity: f64 = self
            .profiles
            .iter()
            .flat_map(|profiles| &profiles.accounts)
            .filter_map(|profile| Some(profile.activity? - mean_activity))
            .sum();
        let hours = experiment.length_ms as f64 / 3_600_000.0;
        hours * (f64::from(experiment.accounts) * mean_activity + extra_activity)
    }

    /// Parses a time within the experiment. Returns `None` for "never".
    fn parse_time(&mut self, pointer: &str, text: &str) -> Option<u64> {
        if text == "never" {
            return None;
        }
        let moment = self.parse_duration(pointer, text);
        let hours = self.file.experiment.hours;
        if moment.is_some_and(|ms| ms >= u64::from(hours) * 3_600_000) {
            let message = format!("the experiment is over after {hours} hours");
            self.report(pointer, message, "write an earlier time, or more 'hours'");
        }
        moment
    }

    /// Parses a duration into milliseconds, or reports that it is invalid.
    fn parse_duration(&mut self, pointer: &str, text: &str) -> Option<u64> {
        let duration_ms = millis(text);
        if duration_ms.is_none() {
            let message = format!("'{text:.40}' is not a time");
            self.report(pointer, message, "write 90s, 30m, 12h or 2d");
        }
        duration_ms
    }

    /// Checks that a key required by this kind of intervention is present.
    fn required<T>(
        &mut self,
        value: Option<T>,
        key: &str,
        example: &str,
        pointer: &str,
    ) -> Option<T> {
        if value.is_none() {
            let message = format!("this intervention has no '{key}'");
            self.report(pointer, message, format!("add the line {key} = {example}"));
        }
        value
    }

    /// The index among `names` of `name`, which is the value of the key `kind` in the table at `pointer`.
    fn look_up<'n>(
        &mut self,
        pointer: &str,
        kind: &str,
        name: &str,
        names: impl Iterator<Item = &'n str> + Clone,
        is_same: fn(&str, &str) -> bool,
    ) -> Option<usize> {
        let index = names.clone().position(|candidate| is_same(candidate, name));
        if index.is_none() {
            self.mistakes.push(Mistake {
                pointer: format!("{pointer}/{kind}"),
                message: format!("there is no {kind} '{name:.60}'"),
                help: suggest(name, &format!("the {kind}s"), names),
            });
        }
        index
    }

    /// Checks that names are unique, because entries are referenced by name.
    fn check_unique<'n>(&mut self, list: &str, names: impl Iterator<Item = &'n str>) {
        let mut seen = BTreeSet::new();
        for (index, name) in names.enumerate() {
            if !seen.insert(name) {
                // A correction is listed among the interventions, not the posts.
                let pointer = if list == "posts" && index >= self.file.posts.len() {
                    "/interventions".to_owned()
                } else {
                    format!("/{list}/{index}/name")
                };
                let message = format!("'{name}' is there twice");
                self.report(pointer, message, "give each a name of its own");
            }
        }
    }
}

/// The highest value that the feed's setting `key` has at the start or after any intervention.
fn highest_rate(experiment: &Experiment, key: &str, initial: f64) -> f64 {
    experiment
        .interventions
        .iter()
        .filter_map(|intervention| match &intervention.act {
            InterventionAction::Feed(changes) => changes[key].as_f64(),
            _ => None,
        })
        .fold(initial, f64::max)
}
