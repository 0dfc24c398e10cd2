//! A chat in the terminal with a character who remembers you, also in a new chat after a restart.

use parlor_server::{NewTalk, Parlor};
use std::io::stdin;

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let parlor = Parlor::builder("parlor-data")
        .world("companions")
        .start()
        .await?;
    let me = parlor.talks().person("player-1", "Ann").await?;
    let chat = me
        .begin_chat("companions", "ines-okafor", NewTalk::default())
        .await?;

    println!("Say \"My dog is called Biscuit.\" Then restart, and ask what your dog is called.");
    for line in stdin().lines() {
        match chat.say(&line?).await {
            Ok(answers) => {
                for answer in answers {
                    println!("{}: {}", answer.from, answer.text);
                    answer.help.iter().for_each(|help| println!("{help}"));
                }
            }
            Err(error) => eprintln!("{error}"),
        }
    }

    parlor.stop().await
}
