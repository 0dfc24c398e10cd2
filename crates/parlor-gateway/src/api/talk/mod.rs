//! What the routes of chats and rooms share, above the service [`parlor_talks::Talks`]. A [`client`] is a subscription
//! whose updates become frames, and is served over a [`socket`] or for one [`request`].

mod actions;
pub(crate) mod answer;
pub(crate) mod client;
pub(crate) mod download;
pub(crate) mod encoder;
pub(crate) mod handlers;
pub(crate) mod lines;
pub(crate) mod options;
pub(crate) mod prompt;
pub(crate) mod request;
pub(crate) mod requests;
pub(crate) mod room_frames;
pub(crate) mod session_shapes;
pub(crate) mod shapes;
pub(crate) mod socket;
pub(crate) mod state;
pub(crate) mod stream;
mod value_watch;
