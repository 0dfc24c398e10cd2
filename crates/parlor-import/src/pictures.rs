//! Decodes pictures, to make thumbnails and to put a card into a PNG file.

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::metadata::Orientation;
use image::{DynamicImage, ImageDecoder, ImageReader, Limits, Rgb, RgbImage, Rgba};
use std::io::Cursor;

/// The side of a thumbnail in pixels, which is sharp on the page's largest face.
const THUMBNAIL_SIDE: u32 = 256;
/// A thumbnail gets the first of these JPEG qualities at which it fits [`SMALL_PICTURE_BYTES_MAX`].
const THUMBNAIL_QUALITIES: [u8; 5] = [78, 60, 40, 20, 8];
/// A file up to this size serves as its own thumbnail.
pub const SMALL_PICTURE_BYTES_MAX: usize = 24 << 10;
/// The most memory that a picture's pixels may take: 16 megapixels with transparency.
const PIXEL_BYTES_MAX: u64 = 64 << 20;
/// What shows through the transparent parts of a thumbnail.
const BACKGROUND: [u8; 3] = [0xe8, 0xdf, 0xc8];

/// A small square JPEG of a picture. `None` if the picture is damaged or has too many pixels.
pub fn thumbnail(file: &[u8]) -> Option<Vec<u8>> {
    let (picture, orientation) = decode(file)?;
    let shortest = picture.width().min(picture.height());
    let side = shortest.min(THUMBNAIL_SIDE);
    let scaled = |length: u32| (u64::from(length) * u64::from(side) / u64::from(shortest)) as u32;
    // It is scaled first, because turning and cropping each copy it.
    let mut small = picture.thumbnail_exact(scaled(picture.width()), scaled(picture.height()));
    drop(picture);
    small.apply_orientation(orientation);

    // Cards are in portrait format, with the face near the top.
    let (left, top) = ((small.width() - side) / 2, (small.height() - side) / 5);
    let small = small.crop_imm(left, top, side, side).into_rgba8();
    let opaque = RgbImage::from_fn(side, side, |x, y| over_background(*small.get_pixel(x, y)));

    let mut jpeg = Vec::new();
    for quality in THUMBNAIL_QUALITIES {
        jpeg.clear();
        JpegEncoder::new_with_quality(&mut jpeg, quality)
            .encode_image(&opaque)
            .ok()?;
        if jpeg.len() <= SMALL_PICTURE_BYTES_MAX {
            break;
        }
    }
    Some(jpeg)
}

/// A picture as a PNG file. `None` if it is damaged or has too many pixels.
pub fn as_png(file: &[u8]) -> Option<Vec<u8>> {
    let mut png = Vec::new();
    let (mut picture, orientation) = decode(file)?;
    picture.apply_orientation(orientation);
    picture.write_with_encoder(PngEncoder::new(&mut png)).ok()?;
    Some(png)
}

/// About the most memory that a conversion of this picture takes, in bytes. A decoder may hold its pixels three times.
pub fn decoding_bytes(file: &[u8]) -> usize {
    decoder_of(file).map_or(0, |decoder| 3 * decoder.total_bytes() as usize)
}

/// Decodes a picture. Also returns how a browser would turn it.
fn decode(file: &[u8]) -> Option<(DynamicImage, Orientation)> {
    let mut decoder = decoder_of(file)?;
    let orientation = decoder.orientation().ok()?;
    Some((DynamicImage::from_decoder(decoder).ok()?, orientation))
}

/// `None` if the picture's header is damaged, or declares too many pixels.
fn decoder_of(file: &[u8]) -> Option<impl ImageDecoder> {
    let mut limits = Limits::default();
    limits.max_alloc = Some(PIXEL_BYTES_MAX);
    let mut reader = ImageReader::new(Cursor::new(file))
        .with_guessed_format()
        .ok()?;
    reader.limits(limits);

    let decoder = reader.into_decoder().ok()?;
    (1..=PIXEL_BYTES_MAX)
        .contains(&decoder.total_bytes())
        .then_some(decoder)
}

/// Blends a pixel with [`BACKGROUND`] by its alpha.
fn over_background(Rgba(pixel): Rgba<u8>) -> Rgb<u8> {
    let alpha = u16::from(pixel[3]);
    Rgb([0, 1, 2].map(|channel| {
        ((u16::from(pixel[channel]) * alpha + u16::from(BACKGROUND[channel]) * (255 - alpha)) / 255)
            as u8
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use image::RgbaImage;

    fn png(picture: &RgbaImage) -> Vec<u8> {
        let mut file = Vec::new();
        picture
            .write_with_encoder(PngEncoder::new(&mut file))
            .unwrap();
        file
    }

    #[test]
    fn a_thumbnail_shows_the_upper_part_of_a_portrait_on_a_light_background() {
        let portrait = RgbaImage::from_fn(400, 900, |_, y| {
            Rgba([0, 0, 0, if y < 300 { 255 } else { 0 }])
        });
        let small = decode(&thumbnail(&png(&portrait)).unwrap())
            .unwrap()
            .0
            .into_rgb8();

        assert_eq!(small.dimensions(), (THUMBNAIL_SIDE, THUMBNAIL_SIDE));
        assert!(small.get_pixel(128, 110)[0] < 20);
        assert!(small.get_pixel(128, 150)[0] > 200);
    }

    #[test]
    fn a_damaged_or_huge_picture_has_no_thumbnail() {
        let file = png(&RgbaImage::new(300, 300));
        assert_eq!(thumbnail(&file[..file.len() / 2]), None);
        assert_eq!(thumbnail(&png(&RgbaImage::new(4_097, 4_096))), None);
    }
}
