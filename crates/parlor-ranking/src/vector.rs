//! Embeddings of texts, quantised for storage and comparison.

/// A direction vector, with one byte for each dimension.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Embedding {
    values: Box<[i8]>,
    /// The square of its length.
    square: i32,
}

impl Embedding {
    /// With more dimensions, a dot product could overflow.
    pub const DIMENSIONS_MAX: usize = 16_384;

    /// Returns `None` if the vector has no direction, or too many dimensions.
    pub fn of(values: &[f32]) -> Option<Self> {
        let largest = values.iter().fold(0.0, |max, value| value.abs().max(max));
        if values.len() > Self::DIMENSIONS_MAX || !largest.is_normal() {
            return None;
        }

        // The largest value is scaled to the limit of a byte.
        let quantised = values
            .iter()
            .map(|value| (value / largest * f32::from(i8::MAX)).round() as i8)
            .collect();
        Some(Self::of_values(quantised))
    }

    fn of_values(values: Box<[i8]>) -> Self {
        let square = dot(&values, &values);
        Self { values, square }
    }

    pub fn dimensions(&self) -> usize {
        self.values.len()
    }

    /// Encodes the embeddings of a line's passages for storage: two bytes for the number of
    /// dimensions, then the values of each embedding.
    pub fn pack(embeddings: &[Self]) -> Vec<u8> {
        let head = embeddings
            .first()
            .map(|first| first.dimensions() as u16)
            .into_iter()
            .flat_map(u16::to_le_bytes);
        let values = embeddings.iter().flat_map(|embedding| &embedding.values);
        head.chain(values.map(|value| value.cast_unsigned()))
            .collect()
    }

    pub fn unpack(bytes: &[u8]) -> Vec<Self> {
        let Some((dimensions, values)) = bytes.split_first_chunk() else {
            return Vec::new();
        };
        values
            .chunks_exact(usize::from(u16::from_le_bytes(*dimensions)).max(1))
            .map(|bytes| bytes.iter().map(|byte| byte.cast_signed()).collect())
            .map(Self::of_values)
            .collect()
    }

    /// The cosine of the angle between the two.
    pub(super) fn similarity(&self, other: &Self) -> f32 {
        let lengths = (self.square as f32 * other.square as f32).sqrt();
        dot(&self.values, &other.values) as f32 / lengths.max(1.0)
    }
}

fn dot(one: &[i8], other: &[i8]) -> i32 {
    one.iter()
        .zip(other)
        .map(|(a, b)| i32::from(*a) * i32::from(*b))
        .sum()
}
