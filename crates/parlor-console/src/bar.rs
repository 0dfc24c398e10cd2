//! A progress bar for the terminal: progress, rate and time remaining.

pub use indicatif::ProgressBar;
use indicatif::{ProgressDrawTarget, ProgressStyle};
use std::ops::Range;

const TEMPLATE: &str = "{bar:30} {percent:>3}%  {pos} of {len} {msg}  {per_sec:0}  {eta} left";

/// A bar on standard error, if that is a terminal. It is erased when it is dropped unfinished. `work` ranges from the
/// number of items already done to the total number planned, and `item_name` is what the items are called.
pub fn progress_bar(item_name: &'static str, work: Range<u64>, is_wanted: bool) -> ProgressBar {
    let target = if is_wanted && crate::render::can_draw_on(&std::io::stderr()) {
        ProgressDrawTarget::stderr_with_hz(10)
    } else {
        ProgressDrawTarget::hidden()
    };
    let bar = ProgressBar::with_draw_target(Some(work.end), target)
        .with_style(ProgressStyle::with_template(TEMPLATE).expect("the template is valid"))
        .with_message(item_name)
        .with_position(work.start);
    // What was done before doesn't count towards the rate.
    bar.reset_eta();
    bar
}
