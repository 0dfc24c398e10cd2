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

        self.topics = self.topics();
        let follows = self.follows();
        let accounts = follows
            .edges
            .as_ref()
            .map(|edges| edges.names.len() as u32)
            .unwrap_or(self.accounts());
        let groups = self.groups();

        let mut experiment = Experiment {
            length_ms: u64::from(self.file.experiment.hours) * 3_600_000,
            every_ms: self.every(),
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

        let opinion = self.file.behaviour.opinion.as_ref();
        if let Some(topic) = opinion.and_then(|rules| rules.topic.as_ref()) {
            self.topic("/behaviour/opinion/topic".to_owned(), topic);
        }

        let default_rule = if self.names_thresholds() {
            SharingRule::Threshold
        } else {
            SharingRule::Chance
        };
        experiment.behaviour.rule.get_or_insert(default_rule);

        self.posts(&mut experiment);
        self.interventions(&mut experiment);
        self.questions(&mut experiment);
        self.words(&mut experiment);
        self.check_limits(&experiment);

        if self.mistakes.is_empty() {
            Ok(experiment)
        } else {
            Err(self.mistakes)
        }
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

    fn unusable(&mut self, pointer: &str, file: &str, reason: &str) {
        let message = format!("'{file}' can't be used: {reason}");
        self.mistakes.push(Mistake::without_help(pointer, message));
    }

    fn every(&mut self) -> u64 {
        let every = self.span("/experiment/every", &self.file.experiment.every);
        let length = u64::from(self.file.experiment.hours) * 3_600_000;
        if every.is_some_and(|every| every == 0 || length / every > MEASURED_MAX) {
            let message = format!("that is more than {MEASURED_MAX} measurements");
            self.report("/experiment/every", message, "measure less often");
        }
        every.unwrap_or(1).max(1)
    }

    fn posts(&mut self, experiment: &mut Experiment) {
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
            let post = self.post(experiment, table, &format!("/posts/{index}"));
            experiment.posts.push(post);
        }
    }

    fn post(&mut self, experiment: &Experiment, table: &PostTable, at: &str) -> TrackedPost {
        let group = table.group.as_deref();
        TrackedPost {
            name: table.name.clone(),
            at_ms: self.moment(&format!("{at}/at"), &table.at),
            who: self.who(experiment, Some(&table.who), group, None, at),
            when: None,
            topic: self.topic(format!("{at}/topic"), &table.topic),
            stance: self.stance(table.stance, at),
            seeds: self.seeds(experiment, table, at),
            seeds_follow: table.seeds_follow,
            text: table.text.clone(),
            appeal: table.appeal,
            corrects: None,
        }
    }

    fn seeds(&mut self, experiment: &Experiment, table: &PostTable, at: &str) -> u32 {
        if table.seeds >= experiment.accounts {
            let others = experiment.accounts - 1;
            let message = format!("there are only {others} accounts besides the author");
            self.report(format!("{at}/seeds"), message, "write a lower number");
        }
        table.seeds
    }

    fn stance(&mut self, stance: Option<f64>, at: &str) -> Option<f64> {
        if stance.is_some() {
            self.needs_opinions(format!("{at}/stance"));
        }
        stance
    }

    fn needs_opinions(&mut self, pointer: String) {
        if self.file.behaviour.opinion.is_none() {
            let message = "nobody has an opinion in this experiment";
            self.report(pointer, message, "add the table [behaviour.opinion]");
        }
    }

    /// The index in [[posts]] of the post that the table at `at` names.
    fn post_named(&mut self, name: &str, at: &str) -> Option<usize> {
        let names = self.file.posts.iter().map(|post| post.name.as_str());
        self.look_up(at, "post", name, names, str::eq)
    }

    /// The index of the group that the table at `at` names.
    fn group_named(
        &mut self,
        experiment: &Experiment,
        name: Option<&str>,
        at: &str,
    ) -> Option<usize> {
        let names = experiment.groups.iter().map(|group| group.name.as_str());
        self.look_up(at, "group", name?, names, is_same_name)
    }

    /// Looks up an account by name. `others` are further words to suggest besides account names.
    fn account_named(
        &mut self,
        experiment: &Experiment,
        pointer: String,
        name: &str,
        others: &[&str],
    ) -> Option<u32> {
        let account = experiment.account_named(name);
        if account.is_none() {
            let names: Vec<String> = (0..experiment.accounts.min(10_000))
                .map(|account| experiment.name_of(account))
                .collect();
            let names = names.iter().map(String::as_str);
            let candidates = others.iter().copied().chain(names);
            let like =
                suggest(name, "", candidates).filter(|like| like.starts_with("did you mean"));
            let others: String = others.iter().map(|one| format!("\"{one}\", ")).collect();
            let example = format!("write {others}a name such as \"{}\"", experiment.name_of(0));
            let message = format!("there is no account '{name:.60}'");
            self.report(pointer, message, like.unwrap_or(example));
        }
        account
    }

    fn who(
        &mut self,
        experiment: &Experiment,
        who: Option<&str>,
        group: Option<&str>,
        count: Option<u32>,
        at: &str,
    ) -> AccountSelection {
        let pick = match who.unwrap_or("random") {
            "random" => Pick::Random,
            "most-followed" => Pick::MostFollowed,
            "least-followed" => Pick::LeastFollowed,
            name => {
                let rules = ["random", "most-followed", "least-followed"];
                self.account_named(experiment, format!("{at}/who"), name, &rules)
                    .map_or(Pick::Random, Pick::Account)
            }
        };

        let index = self.group_named(experiment, group, at);
        if index.is_some() && matches!(pick, Pick::Account(_)) {
            let message = "a named account can't be combined with a group";
            let help = "take out 'group', or write a rule";
            self.report(format!("{at}/group"), message, help);
        }
        AccountSelection {
            pick,
            group: index,
            count: count.unwrap_or(1).min(experiment.accounts),
        }
    }

    /// Checks that the expected posts, reads and interests fit the limits.
    fn check_limits(&mut self, experiment: &Experiment) {
        let total_share: f64 = experiment.groups.iter().map(|group| group.share).sum();
        let total_activity: f64 = experiment
            .groups
            .iter()
            .map(|group| group.share * group.activity)
            .sum();
        let mean_activity = total_activity / total_share.max(f64::MIN_POSITIVE);
        let extra_activity: f64 = self
            .profiles
            .iter()
            .flat_map(|profiles| &profiles.accounts)
            .filter_map(|profile| Some(profile.activity? - mean_activity))
            .sum();
        let hours = experiment.length_ms as f64 / 3_600_000.0;
        let active_hours =
            hours * (f64::from(experiment.accounts) * mean_activity + extra_activity);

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

    /// Parses a time within the experiment. Returns `None` for "never".
    fn moment(&mut self, pointer: &str, text: &str) -> Option<u64> {
        if text == "never" {
            return None;
        }
        let moment = self.span(pointer, text);
        let hours = self.file.experiment.hours;
        if moment.is_some_and(|ms| ms >= u64::from(hours) * 3_600_000) {
            let message = format!("the experiment is over after {hours} hours");
            self.report(pointer, message, "write an earlier time, or more 'hours'");
        }
        moment
    }

    fn span(&mut self, pointer: &str, text: &str) -> Option<u64> {
        let span = millis(text);
        if span.is_none() {
            let message = format!("'{text:.40}' is not a time");
            self.report(pointer, message, "write 90s, 30m, 12h or 2d");
        }
        span
    }

    /// Checks that a key required by this kind of intervention is present.
    fn required<T>(&mut self, value: Option<T>, key: &str, sample: &str, at: &str) -> Option<T> {
        if value.is_none() {
            let message = format!("this intervention has no '{key}'");
            self.report(at, message, format!("add the line {key} = {sample}"));
        }
        value
    }

    /// The index among `names` of the value of the key `kind` in the table at `at`.
    fn look_up<'n>(
        &mut self,
        at: &str,
        kind: &str,
        name: &str,
        names: impl Iterator<Item = &'n str> + Clone,
        is_same: fn(&str, &str) -> bool,
    ) -> Option<usize> {
        let index = names.clone().position(|candidate| is_same(candidate, name));
        if index.is_none() {
            self.mistakes.push(Mistake {
                pointer: format!("{at}/{kind}"),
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
