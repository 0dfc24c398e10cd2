//! The width and height of a picture, read from its header.

use super::limits::PICTURE_SIDE_MAX;

/// Rejects dimensions that would cost a viewer too much memory.
pub(super) fn check([width, height]: [u32; 2]) -> Result<(), String> {
    if width == 0 || height == 0 || width > PICTURE_SIDE_MAX || height > PICTURE_SIDE_MAX {
        return Err(format!(
            "is {width} x {height} pixels; 1 to {PICTURE_SIDE_MAX} each way are kept"
        ));
    }
    Ok(())
}

/// The width and height of a PNG picture, from its first chunk, `IHDR`.
pub(super) fn of_png(bytes: &[u8]) -> Option<[u32; 2]> {
    Some([bytes_at(bytes, 16)?, bytes_at(bytes, 20)?].map(u32::from_be_bytes))
}

/// The width and height of a JPEG picture, from its frame header (ITU T.81, B.2.2). Stray bytes between segments are
/// skipped, as viewers skip them.
pub(super) fn of_jpeg(bytes: &[u8]) -> Option<[u32; 2]> {
    let mut offset = 2;
    loop {
        offset += match bytes_at::<2>(bytes, offset)? {
            // A start-of-frame marker. Its segment has the height before the width.
            [0xff, 0xc0..=0xc3 | 0xc5..=0xc7 | 0xc9..=0xcb | 0xcd..=0xcf] => {
                return Some(
                    [u16_at(bytes, offset + 7)?, u16_at(bytes, offset + 5)?].map(u32::from),
                );
            }
            // Padding, and markers without a segment.
            [0xff, 0x00 | 0x01 | 0xd0..=0xd9 | 0xff] => 1,
            [0xff, _] => 2 + usize::from(u16_at(bytes, offset + 2)?),
            _ => 1,
        };
    }
}

/// Reads a big-endian number.
fn u16_at(bytes: &[u8], offset: usize) -> Option<u16> {
    bytes_at(bytes, offset).map(u16::from_be_bytes)
}

/// The width and height of a WebP picture, from its first chunk, which is a canvas, a lossless picture or a lossy one
/// (RFC 9649).
pub(super) fn of_webp(bytes: &[u8]) -> Option<[u32; 2]> {
    const FOURTEEN_BITS: u32 = 0x3fff;
    match &bytes_at::<4>(bytes, 12)? {
        b"VP8X" => {
            let sides = [bytes_at::<3>(bytes, 24)?, bytes_at::<3>(bytes, 27)?];
            Some(sides.map(|[low, middle, high]| u32::from_le_bytes([low, middle, high, 0]) + 1))
        }
        b"VP8L" => {
            let bits = u32::from_le_bytes(bytes_at(bytes, 21)?);
            Some([bits, bits >> 14].map(|side| (side & FOURTEEN_BITS) + 1))
        }
        b"VP8 " => {
            let bits = u32::from_le_bytes(bytes_at(bytes, 26)?);
            Some([bits, bits >> 16].map(|side| side & FOURTEEN_BITS))
        }
        _ => None,
    }
}

fn bytes_at<const N: usize>(bytes: &[u8], offset: usize) -> Option<[u8; N]> {
    bytes.get(offset..)?.first_chunk().copied()
}
