//! What the doors to talks share. A [`seat`] translates for the service of one shape of talk; a [`client`] is a seat
//! with its updates, and is served over a [`socket`] or for one [`request`].

mod actions;
pub(crate) mod answer;
pub(crate) mod awaited;
pub(crate) mod client;
pub(crate) mod encoder;
pub(crate) mod options;
pub(crate) mod request;
pub(crate) mod seat;
pub(crate) mod socket;
pub(crate) mod stream;
