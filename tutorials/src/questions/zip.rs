//! Writes a zip file of texts. Left out: dates.

use miniz_oxide::deflate::compress_to_vec;

/// A file with more bytes is compressed. Learning management systems limit the size of uploads.
const MAX_STORED_BYTES: usize = 100_000;
/// The number of the DEFLATE method.
const DEFLATE: u16 = 8;

/// The ZIP version (2.0) written to each local header and central directory entry.
const VERSION: u16 = 20;
/// The flag that marks file names as UTF-8.
const UTF8: u16 = 1 << 11;
/// The earliest date that a zip file can represent.
const DATE: u16 = 1 << 5 | 1;

/// Builds a zip file from pairs of name and text.
pub(crate) fn zip(files: &[(String, String)]) -> Vec<u8> {
    let mut out = Vec::new();
    let mut directory = Vec::new();
    for (name, text) in files {
        let begins = out.len() as u32;
        let mut common = Vec::new();
        let (method, data) = if text.len() > MAX_STORED_BYTES {
            (DEFLATE, compress_to_vec(text.as_bytes(), 1))
        } else {
            (0, text.as_bytes().to_vec())
        };
        [VERSION, UTF8, method, 0, DATE].iter().for_each(|number| common.extend(number.to_le_bytes()));
        let size = text.len() as u32;
        [checksum(text.as_bytes()), data.len() as u32, size]
            .iter()
            .for_each(|number| common.extend(number.to_le_bytes()));
        common.extend((name.len() as u16).to_le_bytes());
        common.extend([0, 0]);
        out.extend(b"PK\x03\x04".iter().chain(&common).chain(name.as_bytes()).chain(&data));
        directory.extend(b"PK\x01\x02".iter().copied().chain(VERSION.to_le_bytes()).chain(common));
        // No comment, first disk, no attributes.
        directory.extend([0; 10]);
        directory.extend(begins.to_le_bytes().iter().chain(name.as_bytes()));
    }
    let begins = out.len() as u32;
    let size = directory.len() as u32;
    let count = files.len() as u16;
    out.extend(directory);
    out.extend(b"PK\x05\x06\0\0\0\0");
    out.extend(count.to_le_bytes().into_iter().chain(count.to_le_bytes()));
    out.extend(size.to_le_bytes().into_iter().chain(begins.to_le_bytes()).chain([0, 0]));
    out
}

/// The CRC-32 variant used by zip.
fn checksum(bytes: &[u8]) -> u32 {
    let step = |sum: u32, _| if sum & 1 == 1 { (sum >> 1) ^ 0xedb8_8320 } else { sum >> 1 };
    !bytes.iter().fold(!0, |sum, byte| (0..8).fold(sum ^ u32::from(*byte), step))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_checksum_matches_the_standard_check_value() {
        assert_eq!(super::checksum(b"123456789"), 0xcbf4_3926);
    }
}
