//! Batches the pieces of a line on their way to people. Each piece that is sent costs a frame for every reader, and
//! perhaps a call to another process, so their number depends on time and not on how finely a model splits its output.

use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// The minimum time between two batches, which is shorter than a reader can notice.
const SHOWN_APART: Duration = Duration::from_millis(50);
/// Maximum number of pieces waiting to be shown. A dialect holds back what doesn't fit until it has more to send, so
/// this is large enough for the longest reply to arrive at once. Only waiting pieces take memory.
const PIECES_MAX: usize = 1 << 18;

/// Runs `speak`, and shows what it sends. A piece is shown immediately after a pause and at the end; otherwise it is
/// batched with those that follow shortly. Everything has been shown when this returns.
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
            // Pause so that more pieces gather, unless the speaker has finished.
            let _ = timeout(SHOWN_APART, ended.cancelled()).await;
        }
    };
    let (said, ()) = tokio::join!(speaking, showing);
    said
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::ready;
    use tokio::sync::Notify;

    #[tokio::test]
    async fn a_long_answer_that_arrives_at_once_is_shown_in_one_piece() {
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
    async fn received_pieces_are_shown_while_the_model_pauses() {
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
