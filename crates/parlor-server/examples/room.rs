//! A room with two people and two characters. Each person hears only what is said in their presence.

use parlor_server::{NewTalk, Parlor, TalkEvent};

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let parlor = Parlor::builder("parlor-data")
        .world("friends")
        .start()
        .await?;
    let ann = parlor.talks().person("player-1", "Ann").await?;
    let bob = parlor.talks().person("player-2", "Bob").await?;

    let anns_room = ann
        .begin_room("friends", &["Ross", "Rachel"], NewTalk::default())
        .await?;
    let bobs_room = bob.accept(&anns_room.invite().await?).await?;
    // Bob is at the table for as long as he is subscribed.
    let mut events = bobs_room.events(None).await?;

    anns_room
        .whisper(&["Ross"], "Bob must not hear this.")
        .await?;
    anns_room.say("Rachel, how was your day?").await?;
    anns_room.delete().await?;

    while let Some(event) = events.next().await {
        if let TalkEvent::Line(line) = event {
            println!("Bob hears {}: {}", line.from, line.text);
        }
    }

    parlor.stop().await
}
