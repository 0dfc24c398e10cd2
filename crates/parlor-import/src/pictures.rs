//! Decodes pictures, to make thumbnails and to put a card into a PNG file.

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::{DynamicImage, ImageDecoder, ImageReader, Limits, Rgb, RgbImage, Rgba};
use std::io::Cursor;

/// The side of a thumbnail in pixels, which is sharp on the page's largest face.
const THUMBNAIL_SIDE: u32 = 256;
/// A thumbnail gets the first of these JPEG qualities with which it is small.
const THUMBNAIL_QUALITIES: [u8; 5] = [78, 60, 40, 20, 8];
/// A file up to this size serves as its own thumbnail.
pub const SMALL_PICTURE_BYTES_MAX: usize = 24 << 10;
/// The most memory that a picture's pixels may take: 16 megapixels with transparency.
const PIXEL_BYTES_MAX: u64 = 64 << 20;
/// What shows through the transparent parts of a thumbnail.
const BACKGROUND: [u8; 3] = [0xe8, 0xdf, 0xc8];

/// A small square JPEG of a picture. `None` if the picture is damaged or has too many pixels.
pub fn thumbnail(file: &[u8]) -> Option<Vec<u8>> {
    let picture = decode(file)?;
    let side = picture.width().min(picture.height());
    // Cards are in portrait format, with the face near the top.
    let square = picture.crop_imm(
        (picture.width() - side) / 2,
        (picture.height() - side) / 5,
        side,
        side,
    );
    drop(picture);

    let side = side.min(THUMBNAIL_SIDE);
    let small = square.thumbnail_exact(side, side).into_rgba8();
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
    decode(file)?
        .write_with_encoder(PngEncoder::new(&mut png))
        .ok()?;
    Some(png)
}

/// Decodes a picture, and turns it upright as a browser does.
fn decode(file: &[u8]) -> Option<DynamicImage> {
    let mut limits = Limits::default();
    limits.max_alloc = Some(PIXEL_BYTES_MAX);
    let mut reader = ImageReader::new(Cursor::new(file))
        .with_guessed_format()
        .ok()?;
    reader.limits(limits);

    let mut decoder = reader.into_decoder().ok()?;
    if !(1..=PIXEL_BYTES_MAX).contains(&decoder.total_bytes()) {
        return None;
    }
    let orientation = decoder.orientation().ok()?;
    let mut picture = DynamicImage::from_decoder(decoder).ok()?;
    picture.apply_orientation(orientation);
    Some(picture)
}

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
