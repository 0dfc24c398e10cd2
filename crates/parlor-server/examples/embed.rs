//! Starts a world, gives its characters a dialect of this program, says a line and prints the answer.

use parlor_server::{DialectRequest, Parlor};

/// Finds the words for one line. It could as well ask a model or a game's state.
async fn pirate(request: DialectRequest) -> anyhow::Result<String> {
    let name = &request.speaker;
    Ok(match request.heard() {
        Some(line) => format!("Arr! \"{line}\", ye ask? Cap'n {name} never tells."),
        None => format!("Ahoy, Cap'n {name} here!"),
    })
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let parlor = Parlor::builder("parlor-data")
        // A bundled world, or the path of a world file.
        .world("friends")
        // Its characters have `dialect = "voice"`.
        .dialect("voice", pirate)
        .start()
        .await?;
    println!("The page and the API are at http://{}", parlor.address());

    let answer = parlor.say("friends", "Ross", "Where is the gold?").await?;
    println!("Ross: {answer}");

    parlor.stop().await
}
