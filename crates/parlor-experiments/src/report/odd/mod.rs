//! Describes a study's model under the seven elements of the ODD protocol (Overview, Design concepts, Details; Grimm
//! and others, 2020). The text is generated from the effective settings, so it describes what was run.

mod phrases;
mod submodels;

use super::model_use::ConditionModelUse;
use crate::file::GraphKind;
use crate::plan::{Experiment, Intervention, InterventionAction, Study, TrackedPost, text_of};
use crate::timeline::{READ_MAX, UNREAD_MAX};
use parlor_model::text::with_thousands_separators;
use phrases::{question_in_words, selection_in_words, timing_in_words};
pub(super) use phrases::{sample_in_words, time_in_words};
use quick_xml::escape::escape;
pub(super) use submodels::{behaviour, first_with, recommender};
use submodels::{reading, thinking, words};

/// A description of a study's model: titled elements, each a list of statements.
#[derive(Debug, Clone)]
pub struct ModelDescription {
    name: String,
    elements: Vec<(&'static str, Vec<String>)>,
}

impl ModelDescription {
    /// `uses` says what language models were sent under each condition.
    pub fn of(study: &Study, uses: &[ConditionModelUse]) -> Self {
        let plan = &study.conditions[0].experiment;
        Self {
            name: study.name.to_string(),
            elements: vec![
                ("1. Purpose and patterns", purpose(study)),
                ("2. Entities, state variables and scales", entities(plan)),
                ("3. Process overview and scheduling", schedule(study, plan)),
                ("4. Design concepts", concepts(study, plan)),
                ("5. Initialisation", initialisation(plan)),
                ("6. Input data", inputs(plan)),
                (
                    "7. Submodels",
                    [
                        reading(plan),
                        behaviour(study),
                        words(plan),
                        thinking(study, uses),
                    ]
                    .concat(),
                ),
            ],
        }
    }

    pub fn markdown(&self) -> String {
        let mut text = format!("# The model of {}, by the ODD protocol\n", self.name);
        for (title, statements) in &self.elements {
            text += &format!("\n## {title}\n\n");
            for statement in statements {
                let statement: String = statement
                    .chars()
                    .map(|c| match c {
                        '\\' | '<' | '[' | '*' | '`' => format!("\\{c}"),
                        _ if c.is_control() => " ".to_owned(),
                        _ => c.to_string(),
                    })
                    .collect();
                text += &format!("- {statement}\n");
            }
        }
        text
    }

    pub(super) fn html(&self) -> String {
        self.elements
            .iter()
            .map(|(title, statements)| {
                let items: String = statements
                    .iter()
                    .map(|statement| format!("<li>{}</li>\n", escape(statement)))
                    .collect();
                format!("<h3>{title}</h3>\n<ul>{items}</ul>\n")
            })
            .collect()
    }
}

fn purpose(study: &Study) -> Vec<String> {
    let mut statements = Vec::new();
    if !study.about.is_empty() {
        statements.push(study.about.clone());
    }
    statements.push(format!(
        "The model (Parlor {}) shows how posts spread in a network of accounts that follow each other. It is judged by \
         how many a post reaches and by the size, depth, breadth and structural virality of its cascade. Its settings are \
         assumptions of the experiment's author; the program fits none of them to data.",
        env!("CARGO_PKG_VERSION")
    ));

    statements.extend(varied(study));
    if !study.swept.is_empty() {
        statements.push(format!(
            "Every combination is run. The figures below are those of the first: {}.",
            study.label_of(0)
        ));
    }
    statements
}

/// A statement for each swept setting.
pub(super) fn varied(study: &Study) -> Vec<String> {
    study
        .swept
        .iter()
        .enumerate()
        .map(|(index, path)| {
            let values: indexmap::IndexSet<_> = study
                .conditions
                .iter()
                .map(|condition| text_of(&condition.values[index]))
                .collect();
            let values = Vec::from_iter(values).join(", ");
            format!("Varied: {path} over {values}.")
        })
        .collect()
}

fn entities(plan: &Experiment) -> Vec<String> {
    vec![
        format!(
            "Accounts ({}) have a group, an activity, an interest from -1 to 1 in each topic, those whom they follow, a \
             timeline of at most {UNREAD_MAX} unread posts (older ones are never seen), and a memory of the last {READ_MAX} \
             ordinary posts and of all tracked posts that they saw.{}",
            with_thousands_separators(plan.accounts as usize),
            if plan.behaviour.opinion.is_some() { " Each has an opinion from -1 to 1." } else { "" }
        ),
        "Posts have an author, a topic, and counts of likes, replies and reposts. Tracked posts are set by the experiment; \
         all others are the accounts' own.".to_owned(),
        format!("Time is continuous, kept to the millisecond, and lasts {}. There is no space but the network.", time_in_words(plan.length_ms)),
    ]
}

/// Says when a tracked post is made, by whom, and what it is like. Returns `None` for a post that is never made.
fn describe_post(plan: &Experiment, post: &TrackedPost) -> Option<String> {
    let correction_clause = post.corrects.map(|correction| {
        let corrected = &plan.posts[correction.post].name;
        let readers = if plan.thinking.who.is_nobody() && plan.participants.is_none() {
            "its readers"
        } else {
            "those of its readers who follow the rules"
        };
        format!(
            ", a correction of {corrected} by somebody other than its author, which a share of {} of {readers} take to heart",
            correction.chance
        )
    });
    let others = if post.seeds_follow {
        "of its followers, if it has that many,"
    } else {
        "others"
    };
    let seeds = if post.seeds > 0 {
        format!(" {} {others} pass it on at once.", post.seeds)
    } else {
        String::new()
    };
    let stance = post
        .stance
        .map(|stance| format!(", stance {stance}"))
        .unwrap_or_default();

    let when = timing_in_words(plan, post.at_ms?, post.when.as_ref());
    let who = selection_in_words(plan, &post.who);
    let name = &post.name;
    let topic = match plan.topics[post.topic].as_str() {
        "" => String::new(),
        topic => format!("topic '{topic}', "),
    };
    let appeal = post.appeal;
    let text = match post.text.as_str() {
        "" => String::new(),
        text => format!(" It reads: \"{text}\""),
    };
    Some(format!(
        "{when}, {who} posts {name} ({topic}appeal {appeal}{stance}){}.{text}{seeds}",
        correction_clause.unwrap_or_default()
    ))
}

/// A sentence that says when an intervention happens, and what it does.
fn describe_intervention(plan: &Experiment, intervention: &Intervention) -> String {
    let effect = match &intervention.act {
        InterventionAction::Hide(post) => format!("{} is hidden", plan.posts[*post].name),
        InterventionAction::Slow(post, chance) => {
            let post = post.map_or("any post", |post| &plan.posts[post].name);
            format!("a repost of {post} goes through only with probability {chance}")
        }
        InterventionAction::Mute(whom) => format!(
            "nothing more is shown of {}",
            selection_in_words(plan, whom)
        ),
        InterventionAction::Follow(whom, count) => {
            format!(
                "{count} followers are added to {}",
                selection_in_words(plan, whom)
            )
        }
        InterventionAction::Unfollow(whom, count) => {
            format!(
                "{count} followers are taken from {}",
                selection_in_words(plan, whom)
            )
        }
        InterventionAction::Feed(changes) => format!("the feed changes to {changes}"),
    };
    let when = timing_in_words(plan, intervention.at_ms, intervention.when.as_ref());
    format!("{when}, {effect} ({}).", intervention.name)
}

/// Describes each tracked post and intervention as in the first condition that has it.
pub(super) fn treatment(study: &Study) -> Vec<String> {
    // The key says whether an item is a post, because a post and an intervention may have the same name.
    let mut descriptions = indexmap::IndexMap::new();
    for (index, plan) in study.plans().enumerate() {
        let posts = plan
            .posts
            .iter()
            .filter_map(|post| Some(((true, &post.name), describe_post(plan, post)?)));
        let interventions = plan.interventions.iter().map(|intervention| {
            (
                (false, &intervention.name),
                describe_intervention(plan, intervention),
            )
        });
        for (key, text) in posts.chain(interventions) {
            descriptions.entry(key).or_insert_with(|| match index {
                0 => text,
                _ => format!("With {}: {text}", study.label_of(index)),
            });
        }
    }
    descriptions.into_values().collect()
}

fn schedule(study: &Study, first_plan: &Experiment) -> Vec<String> {
    let acting = format!(
        "Each account posts {} and reads {} times an hour, multiplied by its activity, as independent Poisson processes. \
         One acts at a time, and what it does holds at once.",
        first_plan.feed.posts_per_hour, first_plan.feed.reads_per_hour
    );
    let measuring = format!(
        "The state is measured every {}. At the same moment posts come first, then interventions, surveys and the measurement.",
        time_in_words(first_plan.every_ms)
    );
    std::iter::once(acting)
        .chain(treatment(study))
        .chain([measuring])
        .collect()
}

fn concepts(study: &Study, plan: &Experiment) -> Vec<String> {
    let mut statements = vec![
        "Basic principles: contagion in a directed network under limited attention.".to_owned(),
        "Emergence: the reach and shape of cascades, what each group is shown, and the distribution of opinions if there are any.".to_owned(),
        "Adaptation, objectives, learning, prediction: accounts that follow the rules react by fixed rules, pursue no goal and predict nothing.".to_owned(),
        "Sensing and interaction: an account knows only its timeline, and acts on others by posting, passing on, and the counts that a recommender reads.".to_owned(),
        "Collectives: groups are given and never change; they act only through their members.".to_owned(),
        format!(
            "Stochasticity: the population, the network, the moments of acting and the reactions are drawn. Each of the {} repetitions has \
             a seed derived from {}, the same under every condition (common random numbers).",
            study.repeats, study.seed
        ),
        "Observation: every exposure to and reaction on a tracked post, totals for all others. Intervals are 95% by Student's t over repetitions; conditions are compared in pairs of the same repetition.".to_owned(),
    ];
    statements.extend(surveys(plan));
    statements
}

/// A statement for each survey: whom it asks, when, and what.
pub(super) fn surveys(plan: &Experiment) -> Vec<String> {
    let mut statements = Vec::new();
    for survey in &plan.surveys {
        let times: Vec<_> = survey
            .at_ms
            .iter()
            .map(|at_ms| time_in_words(*at_ms))
            .collect();
        let questions: Vec<_> = survey.questions.iter().map(question_in_words).collect();
        statements.push(format!(
            "Survey {}: the same panel ({}{}) at {}, without effect on it: {}.",
            survey.name,
            sample_in_words(plan, &survey.who),
            if survey.only_thinking {
                ", only of those who think or take part"
            } else {
                ""
            },
            times.join(", "),
            questions.join("; ")
        ));
    }
    statements
}

/// Says whether the follow graph is read from a file or generated, and how.
pub(super) fn network(plan: &Experiment) -> String {
    let graph = &plan.follows;
    let model = match graph.kind {
        GraphKind::Edges => None,
        GraphKind::Random => Some("a random graph (Erdős and Rényi)".to_owned()),
        GraphKind::ScaleFree => Some("a scale-free graph (Barabási and Albert)".to_owned()),
        GraphKind::SmallWorld => Some(format!(
            "a small world (Watts and Strogatz, rewiring {})",
            graph.rewire
        )),
    };
    match &graph.edges {
        Some(edges) => format!(
            "The network is read from a file ({} follows; {}), and is the same in every repetition.{}",
            with_thousands_separators(edges.follows.len()),
            edges.direction(),
            edges
                .join
                .as_ref()
                .map(|join| format!(" {join}"))
                .unwrap_or_default()
        ),
        None => format!(
            "The network is {} of mean degree {}, drawn anew for each repetition; a tie is mutual with probability {}.",
            model.unwrap_or_default(),
            graph.degree,
            graph.mutual
        ),
    }
}

/// The ODD element "Initialisation": the network, and the starting values of each group.
fn initialisation(plan: &Experiment) -> Vec<String> {
    let mut statements = vec![
        network(plan),
        format!(
            "Timelines begin empty. Where no profile says otherwise, an account's group is drawn by the groups' shares, and its \
             interests lie uniformly within {} of its group's.",
            plan.spread
        ),
    ];
    statements.extend(plan.groups.iter().map(|group| {
        let mut figures: String = plan
            .topics
            .iter()
            .zip(&group.interests)
            .filter(|(_, interest)| **interest != 0.0)
            .map(|(topic, interest)| format!(", interest in {topic} {interest}"))
            .collect();
        if plan.behaviour.opinion.is_some() {
            figures += &format!(", opinion {}", group.opinion);
        }
        if plan.behaviour.has_thresholds() {
            figures += &format!(", threshold {}", group.threshold);
        }
        let members = match &plan.roster {
            Some(roster) if !roster.groups.is_empty() => "members by the profiles".to_owned(),
            _ => format!("share {}", group.share),
        };
        let name = &group.name;
        let activity = group.activity;
        format!("Group {name}: {members}, activity {activity}{figures}.")
    }));
    statements
}

/// The ODD element "Input data": the files of profiles and of the network, if there are any.
fn inputs(plan: &Experiment) -> Vec<String> {
    let mut statements = Vec::new();
    if let Some(roster) = &plan.roster {
        statements.push(format!("Profiles: {}.", roster.profiles.summary()));
    }
    if let Some(edges) = &plan.follows.edges {
        statements.push(format!(
            "Network: {}; {}.",
            edges.summary(),
            edges.direction()
        ));
        statements.extend(
            edges
                .notes
                .iter()
                .map(|note| format!("Note on reading the network: {note}.")),
        );
    }
    let closing = "No time series drives the model. manifest.json has every setting, and the SHA-256 of each file that was read.";
    statements.push(closing.to_owned());
    statements
}
