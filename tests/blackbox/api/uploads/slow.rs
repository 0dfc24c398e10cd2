//! One person's slow connections hold up nobody else.

use super::{CARD, card_of_size, post, up};
use futures::future::join_all;
use parlor_blackbox::{Api, Signed};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

async fn begin(api: &Api, person: &Signed, bytes: usize) -> TcpStream {
    let mut socket = TcpStream::connect(api.base.trim_start_matches("http://"))
        .await
        .unwrap();
    let head = format!(
        "POST {CARD} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {}\r\nConnection: close\r\n\
         Content-Length: {bytes}\r\n\r\n",
        person.token
    );
    socket.write_all(head.as_bytes()).await.unwrap();
    socket
}

#[tokio::test]
async fn another_persons_upload_overtakes_unfinished_ones() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, api) = up(dir.path()).await;
    let ann = Signed::up(&api, "ann").await;
    let bob = Signed::up(&api, "bob").await;
    let card = card_of_size(200_000);
    let unfinished = join_all((0..8).map(|_| begin(&api, &ann, card.len()))).await;

    post(&api, &bob, CARD, card.clone()).await.expect(200);

    // If he had waited for her uploads, they would have timed out by now.
    let card = card.as_bytes();
    join_all(unfinished.into_iter().map(|mut socket| async move {
        socket.write_all(card).await.unwrap();
        let mut response = String::new();
        socket.read_to_string(&mut response).await.unwrap();
        assert!(response.starts_with("HTTP/1.1 200"), "{response:.400}");
    }))
    .await;
}
