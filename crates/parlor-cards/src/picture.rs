//! Pictures of characters: stored as they are, and identified by their first bytes.

use super::Card;
use super::limits::PICTURE_BYTES_MAX;
use super::png::{self, BASE64};
use super::sides;
use base64::Engine as _;
use std::fmt;
use std::sync::Arc;

/// The kinds of picture that are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Media {
    Png,
    Jpeg,
    Webp,
}

impl Media {
    /// Detects the format from the first bytes; `None` if it is not supported.
    pub fn of(bytes: &[u8]) -> Option<Self> {
        if png::is_png(bytes) {
            Some(Self::Png)
        } else if bytes.starts_with(&[0xff, 0xd8, 0xff]) {
            Some(Self::Jpeg)
        } else if bytes.starts_with(b"RIFF") && bytes.get(8..12) == Some(b"WEBP") {
            Some(Self::Webp)
        } else {
            None
        }
    }

    /// Rejects a picture that is too wide or too high. One whose header gives no size can't be drawn, and passes.
    pub fn check_sides(self, bytes: &[u8]) -> Result<(), String> {
        let size = match self {
            Self::Png => sides::of_png(bytes),
            Self::Jpeg => sides::of_jpeg(bytes),
            Self::Webp => sides::of_webp(bytes),
        };
        size.map_or(Ok(()), sides::check)
    }

    /// The media type.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Png => "image/png",
            Self::Jpeg => "image/jpeg",
            Self::Webp => "image/webp",
        }
    }
}

#[derive(Clone, PartialEq, Eq)]
pub struct Picture {
    media: Media,
    bytes: Vec<u8>,
}

impl fmt::Debug for Picture {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} bytes", self.media.as_str(), self.bytes.len())
    }
}

impl Picture {
    /// Builds a picture from untrusted bytes. A PNG is stripped of the card and of anything after its end.
    ///
    /// # Errors
    /// The reason it was rejected, worded to complete the sentence "the picture ..".
    pub fn new(bytes: &[u8]) -> Result<Self, String> {
        let picture = Self::stored(bytes)?;
        picture.media.check_sides(&picture.bytes)?;
        Ok(picture)
    }

    /// Like [`Self::new`], for a picture that is already in the store. Its dimensions are not checked.
    ///
    /// # Errors
    /// As for [`Self::new`].
    pub fn stored(bytes: &[u8]) -> Result<Self, String> {
        if bytes.len() > PICTURE_BYTES_MAX {
            return Err(format!("has more than {} MiB", PICTURE_BYTES_MAX >> 20));
        }
        let media = Media::of(bytes).ok_or("is neither PNG nor JPEG nor WebP")?;
        let bytes = match media {
            Media::Png => png::picture(bytes)?,
            Media::Jpeg | Media::Webp => bytes.to_vec(),
        };
        Ok(Self { media, bytes })
    }

    pub fn media(&self) -> Media {
        self.media
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

impl Card {
    /// Uses these bytes as the picture, or adds a warning that says why they can't be used.
    pub fn take_picture(&mut self, bytes: &[u8]) {
        match Picture::new(bytes) {
            Ok(picture) => self.picture = Some(Arc::new(picture)),
            Err(reason) => self.warn(format!("the picture {reason}; it is left out")),
        }
    }

    /// Uses the picture embedded in the card itself as a `data:` URI.
    pub(super) fn take_inline_picture(&mut self) {
        let fields = self.fields();
        let uri = fields.icon().map(|icon| &icon.uri);
        let inline = uri.and_then(|uri| uri.strip_prefix("data:")?.split_once(";base64,"));
        let Some((_, encoded)) = inline else {
            return;
        };
        match BASE64.decode(encoded.trim()) {
            Ok(bytes) => self.take_picture(&bytes),
            Err(_) => {
                self.warn("the picture in the card's text is not base64; it is left out".to_owned())
            }
        }
    }
}
