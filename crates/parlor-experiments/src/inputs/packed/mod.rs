//! The text of a file that may be compressed with gzip, or be an Excel workbook.

mod xlsx;

use flate2::read::MultiGzDecoder;
use std::borrow::Cow;
use std::io::Read;

const UNPACKED_BYTES_MAX: usize = 256 << 20;
/// Unsupported formats that are recognised by their first bytes.
const UNSUPPORTED: [(&[u8], &str); 12] = [
    (b"\xd0\xcf\x11\xe0", "an old or encrypted Excel file"),
    (b"PAR1\x15", "Parquet"),
    (b"\x93NUMPY", "an array of NumPy"),
    (b"\x80\x04\x95", "a pickle of Python"),
    (b"\x80\x05\x95", "a pickle of Python"),
    (b"X\n\0\0\0", "an RDS file of R"),
    (b"<stata_dta>", "a file of Stata"),
    (b"$FL2@", "a file of SPSS"),
    (b"ARROW1\0", "Feather or Arrow"),
    (b"MATLAB 5", "a file of MATLAB"),
    (b"BZh91AY", "compressed with bzip2"),
    (b"\xfd7zXZ", "compressed with xz"),
];

#[derive(Debug)]
pub struct FileText<'a> {
    pub text: Cow<'a, str>,
    /// What was assumed while reading the file, and what to do if the assumption is wrong.
    pub note: Option<(String, &'static str)>,
}

impl<'a> FileText<'a> {
    /// Unpacks and decodes a file. For a workbook, returns the first sheet as CSV.
    pub fn of(bytes: &'a [u8]) -> Result<Self, String> {
        // A workbook is a zip archive, and begins with zip's signature.
        if bytes.starts_with(b"PK\x03\x04") {
            return xlsx::first_sheet(bytes);
        }
        // This is the signature of gzip.
        if !bytes.starts_with(b"\x1f\x8b") {
            return Self::decoded(bytes);
        }
        let bytes = unpack(MultiGzDecoder::new(bytes))?;
        let FileText { text, note } = FileText::decoded(&bytes)?;
        Ok(Self {
            text: text.into_owned().into(),
            note,
        })
    }

    fn decoded(bytes: &'a [u8]) -> Result<Self, String> {
        if let Some((_, format_name)) = UNSUPPORTED
            .iter()
            .find(|(signature, _)| bytes.starts_with(signature))
        {
            return Err(format!(
                "this is {format_name}, which is not read: save it as CSV"
            ));
        }
        if bytes.get(257..262) == Some(b"ustar") && bytes[..257].contains(&0) {
            return Err("this is a tar archive: unpack it, and name the file inside".to_owned());
        }
        let text = parlor_import::markup::decode(bytes).map_err(|error| error.to_string())?;
        Ok(Self { text, note: None })
    }
}

fn unpack(packed: impl Read) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    // One byte beyond the limit is enough to tell that the file exceeds it.
    packed
        .take(UNPACKED_BYTES_MAX as u64 + 1)
        .read_to_end(&mut bytes)
        .map_err(damaged)?;
    check_size(bytes.len())?;
    Ok(bytes)
}

fn check_size(bytes: usize) -> Result<(), String> {
    if bytes > UNPACKED_BYTES_MAX {
        let max = UNPACKED_BYTES_MAX >> 20;
        return Err(format!(
            "unpacked, it has more than {max} MiB, which is the limit"
        ));
    }
    Ok(())
}

fn damaged(error: impl std::fmt::Display) -> String {
    format!("it is damaged ({error}): save or download it again")
}
