//! Reads the files of `[crisis]`.

use super::context::CheckContext;
use parlor_crisis::CrisisHelp;
use parlor_model::text::spelling::shorten;
use parlor_world::file::WorldFile;
use parlor_world::plot::{Quotations, derived_question};
use std::sync::Arc;

/// The maximum size of a file, in bytes.
const BYTES_MAX: usize = 1 << 20;

/// Returns Parlor's phrases and help, extended by the world's own files.
pub(super) fn check(context: &CheckContext<'_>, file: &WorldFile) -> Arc<CrisisHelp> {
    let table = &file.crisis;
    let mut help = if table.story.unwrap_or(file.mystery.is_some()) {
        CrisisHelp::for_story()
    } else {
        CrisisHelp::default()
    };

    for (index, path) in table.files.iter().enumerate() {
        let at = &format!("/crisis/files/{index}");
        let Some(path) = &context.path_inside(path, at) else {
            continue;
        };
        if context.is_full() {
            break;
        }
        if let Err(problems) = add_file(context, path, &mut help) {
            for sentence in problems {
                context.report(at, format!("'{}': {sentence}", shorten(path)));
            }
        }
    }
    Arc::new(help.ignoring(quotations(file)))
}

/// The notes and questions of a mystery. Other worlds have none.
fn quotations(file: &WorldFile) -> Quotations {
    let Some(mystery) = &file.mystery else {
        return Quotations::default();
    };
    let fact_texts = file.facts.iter().flat_map(|fact| {
        let derived = derived_question(&fact.text, &fact.asked_by);
        [Some(fact.text.clone()), fact.question.clone(), derived]
    });
    Quotations::new(
        fact_texts
            .flatten()
            .chain(mystery.questions.iter().cloned()),
    )
}

/// Reads a file and adds its contents to `help`. Fails with a sentence for each problem.
fn add_file(
    context: &CheckContext<'_>,
    path: &str,
    help: &mut CrisisHelp,
) -> Result<(), Vec<String>> {
    let bytes = (context.read)(path).map_err(|problem| vec![problem])?;
    if bytes.len() > BYTES_MAX {
        return Err(vec!["it is too large: the limit is 1 MiB".to_owned()]);
    }
    let text =
        parlor_model::files::encoding::decode(&bytes).map_err(|error| vec![error.to_string()])?;
    help.add(&text)
}
