//! Gathers the pieces of a line on their way to people. Each that leaves costs a frame for everybody who reads along,
//! and perhaps a call to another process, so their number goes by the clock and not by how finely a model cuts.

use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// The least time between two showings: quicker than an eye follows a text.
const SHOWN_APART: Duration = Duration::from_millis(50);
/// Most pieces that wait to be shown. A dialect holds back what doesn't fit until it has more, so there is room for
/// the longest reply, sent at once. Only the pieces that wait take memory.
const PIECES_MAX: usize = 1 << 18;

/// Runs `speak`, and shows what it sends: at once after a pause and at the end, and otherwise together with what
/// follows within a moment. Everything has been shown when this returns.
pub(super) async fn show_gathered<Said, Speaking, Showing>(
    speak: impl FnOnce(mpsc::Sender<String>) -> Speaking,
    mut show: impl FnMut(String) -> Showing,
) -> Said
where
    Speaking: Future<Output = Said>,
    Showing: Future<Output = ()>,
{
    let (pieces, mut waiting) = mpsc::channel(PIECES_MAX);
    let ended = CancellationToken::new();
    let speaking = async {
        let said = speak(pieces).await;
        ended.cancel();
        said
    };
    let showing = async {
        while let Some(mut text) = waiting.recv().await {
            while let Ok(more) = waiting.try_recv() {
                text.push_str(&more);
            }
            show(text).await;
            let _ = timeout(SHOWN_APART, ended.cancelled()).await;
        }
    };
    tokio::join!(speaking, showing).0
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::ready;
    use tokio::sync::Notify;

    #[tokio::test]
    async fn a_long_answer_that_comes_at_once_leaves_whole_and_at_once() {
        let speak = |pieces: mpsc::Sender<String>| async move {
            for _ in 0..40_000 {
                pieces.try_send("x".to_owned()).unwrap();
            }
        };
        let mut shown = Vec::new();
        let show = |text| {
            shown.push(text);
            ready(())
        };
        show_gathered(speak, show).await;
        assert_eq!(shown, ["x".repeat(40_000)]);
    }

    #[tokio::test]
    async fn what_has_come_is_shown_although_the_model_pauses() {
        let seen = &Notify::new();
        let speak = |pieces: mpsc::Sender<String>| async move {
            for burst in ["a", "bc", "def"] {
                for letter in burst.chars() {
                    pieces.try_send(letter.into()).unwrap();
                }
                seen.notified().await;
            }
        };
        let mut shown = Vec::new();
        let show = |text| {
            shown.push(text);
            seen.notify_one();
            ready(())
        };
        show_gathered(speak, show).await;
        assert_eq!(shown, ["a", "bc", "def"]);
    }
}
