//! Checks, before any call, that the parts of a prompt that are never shortened fit even in the worst case.

use super::prompt::CrowdPrompt;
use super::wording::tokens_of;
use parlor_check::LocatedFile;
use parlor_experiments::{Experiment, Study};
use parlor_model::files::file_problem::FileProblems;

const SETTING: &str = "thinking.prompt_tokens_max";

/// The question whose smallest possible prompt is the largest, and that prompt's tokens.
fn largest(plan: &Experiment, prompt_tokens_max: u32) -> Option<(String, u32)> {
    let questions = plan.largest_questions(prompt_tokens_max, tokens_of);
    questions
        .into_iter()
        .map(|(description, question)| {
            let tokens = CrowdPrompt::smallest(&question, &plan.thinking).tokens_in();
            (description, u32::try_from(tokens).unwrap_or(u32::MAX))
        })
        .max_by_key(|(_, tokens)| *tokens)
}

/// The question that exceeds an experiment's size of a prompt by the most, and the tokens that it needs.
pub(crate) fn too_large(plan: &Experiment) -> Option<(String, u32)> {
    let allowed = plan.thinking.prompt_tokens_max;
    largest(plan, allowed).filter(|(_, needed)| *needed > allowed)
}

/// The first size from `size` on that is enough under every condition. A larger prompt may show more posts, and so
/// need more tokens again.
fn sufficient_size(study: &Study, mut size: u32) -> u32 {
    loop {
        let needs = study.plans().filter_map(|plan| largest(plan, size));
        match needs.map(|(_, tokens)| tokens).max() {
            Some(needed) if needed > size => size = needed,
            _ => return size,
        }
    }
}

/// Refuses a study if a prompt may not fit under one of its conditions. `source` is the text of `file`.
pub(crate) fn check(study: &Study, source: &str, file: &str) -> Result<(), FileProblems> {
    // Only the condition that needs the most tokens is reported.
    let failing = study
        .plans()
        .enumerate()
        .filter_map(|(condition, plan)| Some((condition, too_large(plan)?)));
    let Some((condition, (description, needed))) = failing.max_by_key(|(_, (_, needed))| *needed)
    else {
        return Ok(());
    };

    let are_all_alike = study
        .plans()
        .all(|plan| too_large(plan).is_some_and(|(_, tokens)| tokens == needed));
    let condition_prefix = if are_all_alike {
        String::new()
    } else {
        format!("with {}: ", study.label_of(condition))
    };
    let allowed = study.conditions[condition]
        .experiment
        .thinking
        .prompt_tokens_max;
    let message = format!(
        "{condition_prefix}{description} may need {needed} tokens, and a prompt has {allowed}; tracked posts and questions are never shortened"
    );

    let (pointer, remedy) = remedy_for(study, needed);
    let help = format!("{remedy}, or more to leave room for personas and other posts");

    let mut form = LocatedFile::read(source, &parlor_experiments::schema());
    form.blame(&pointer, message, Some(help));
    Err(form.into_problems(file))
}

/// The JSON pointer of the setting to raise so that prompts of `needed` tokens fit, and advice on what to write there.
fn remedy_for(study: &Study, needed: u32) -> (String, String) {
    let size = sufficient_size(study, needed);
    if study.swept.iter().any(|path| path == SETTING) {
        let remedy = format!("sweep prompt_tokens_max from {size}");
        (format!("/sweep/{SETTING}"), remedy)
    } else {
        let remedy = format!("write prompt_tokens_max = {size} under [thinking]");
        ("/thinking/prompt_tokens_max".to_owned(), remedy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::asking::edition::StudyEdition;
    use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion, CrowdTask, Respondents};
    use std::cell::Cell;

    fn load(source: &str) -> Result<Study, String> {
        let study = parlor_experiments::load(source, "x.toml", &|_| Err(String::new())).unwrap();
        check(&study, source, "x.toml").map_err(|problems| problems.to_string())?;
        Ok(study)
    }

    /// A busy crowd that sees five tracked posts again and again. `rest` continues `[thinking]`.
    fn file(text: &str, rest: &str) -> String {
        let posts = (0..5).map(|n| format!("{{ name = 'p{n}', text = '{text}{n}', seeds = 5 }}"));
        format!(
            "experiment = {{ name = 'x', hours = 6 }}\npopulation.accounts = 30\nbehaviour.exposures = 3\n\
             feed = {{ by = 'time', posts_per_hour = 3, sees = 40, follow = 0.1 }}\n\
             groups = [{{ name = 'all', persona = '{}' }}]\nposts = [{}]\n\
             survey = [{{ name = 's', at = ['6h'], questions = [{{ name = 'q', text = '{text}?' }}] }}]\n\
             [thinking]\nshare = 0.5\n{rest}",
            text.repeat(4),
            Vec::from_iter(posts).join(", ")
        )
    }

    /// Checks every prompt of a run, and notes the most tracked posts that one of them showed.
    struct Inspector<'a>(&'a Experiment, Cell<usize>);

    impl Respondents for Inspector<'_> {
        fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
            let plan = self.0;
            for question in questions {
                let prompt = CrowdPrompt::of(question, &plan.thinking, StudyEdition::default());
                assert!(prompt.tokens_in() <= plan.thinking.prompt_tokens_max.into());
                let posts = plan.posts.iter();
                let whole = posts
                    .filter(|post| prompt.user.contains(&post.text))
                    .count();
                assert!(whole >= question.portrait.seen.len(), "{}", prompt.user);
                self.1.set(self.1.get().max(whole));
            }
            let answer = |question: &CrowdQuestion| match question.task {
                CrowdTask::Read { .. } => CrowdAnswer::Actions(Vec::new()),
                _ => CrowdAnswer::Words("Many words. ".repeat(50)),
            };
            Some(questions.iter().map(answer).collect())
        }
    }

    #[test]
    fn the_size_that_a_refusal_names_is_enough_for_every_prompt_of_a_run() {
        for text in [
            "The water is safe. ".repeat(20),
            "自来水是安全的。".repeat(20),
        ] {
            let refusal = load(&file(&text, "")).unwrap_err();
            let (_, remedy) = refusal.split_once("prompt_tokens_max = ").unwrap();
            let size: u32 = remedy.split(' ').next().unwrap().parse().unwrap();
            let with_size = |size| load(&file(&text, &format!("prompt_tokens_max = {size}")));
            assert!(with_size(size - 1).is_err());

            let study = with_size(size).unwrap();
            let plan = &study.conditions[0].experiment;
            let inspector = Inspector(plan, Cell::new(0));
            plan.run(7, &inspector).unwrap();
            assert_eq!(inspector.1.get(), 5);
        }
    }

    #[test]
    fn a_post_that_is_shown_once_needs_fewer_tokens_than_one_that_comes_again() {
        let needed = |source: &str| {
            let study = parlor_experiments::load(source, "x.toml", &|_| Err(String::new()));
            largest(&study.unwrap().conditions[0].experiment, 800)
                .unwrap()
                .1
        };
        let again = file(&"Safe ".repeat(90), "");
        let once = again.replace("exposures = 3", "exposures = 1");
        assert!(needed(&once) + 5 * 80 < needed(&again));
    }

    #[test]
    fn a_sweep_is_refused_if_one_conditions_prompt_size_is_too_small() {
        let sweep = "[sweep]\n'thinking.prompt_tokens_max' = [5000, 300]";
        let refusal = load(&file("Safe.", sweep)).unwrap_err();
        assert!(
            refusal.contains("with thinking.prompt_tokens_max = 300: a reading"),
            "{refusal}"
        );
    }
}
