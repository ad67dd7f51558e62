//! Turns the bytes of a submission, a sheet or a name in an archive into text.
//!
//! Excel and Windows Explorer use the system's code page without naming it. It is detected by `chardetng`, which needs
//! about three names to tell the East Asian encodings apart. Scenario files do not come here; they must be Unicode.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, GB18030, GBK, UTF_16BE, UTF_16LE};

/// The number of bytes that the detector sees, from the first one that is not ASCII. It is slow on large PDF files.
const SAMPLE_BYTES: usize = 65_536;

/// A file's text, with what is needed to write it back in the same form.
#[derive(Clone, Debug)]
pub(crate) struct Decoded {
    /// The text after the byte order mark. Invalid bytes are replaced, so links are found even in a PDF file.
    pub(crate) text: String,
    pub(crate) encoding: &'static Encoding,
    byte_order_mark: Vec<u8>,
}

/// Decodes bytes by their byte order mark, or else in the detected encoding.
pub(crate) fn decode(bytes: &[u8]) -> Decoded {
    let (encoding, length) = Encoding::for_bom(bytes).unwrap_or_else(|| (detect(bytes), 0));
    let (byte_order_mark, content) = bytes.split_at(length);
    let text = encoding.decode_without_bom_handling(content).0.into_owned();
    Decoded { text, encoding, byte_order_mark: byte_order_mark.to_vec() }
}

fn detect(bytes: &[u8]) -> &'static Encoding {
    let end = bytes.len().min(Encoding::ascii_valid_up_to(bytes) + SAMPLE_BYTES);
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&bytes[..end], end == bytes.len());
    detector.guess(None, Utf8Detection::Allow)
}

impl Decoded {
    /// Another text in this file's encoding.
    pub(crate) fn encode(&self, text: &str) -> Vec<u8> {
        let mut bytes = self.byte_order_mark.clone();
        match self.encoding {
            // `encoding_rs` has no encoder for UTF-16.
            encoding if encoding == UTF_16LE => bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes)),
            encoding if encoding == UTF_16BE => bytes.extend(text.encode_utf16().flat_map(u16::to_be_bytes)),
            // The decoder for GBK also reads the rare characters that only its superset can write.
            encoding if encoding == GBK => bytes.extend_from_slice(&GB18030.encode(text).0),
            encoding => bytes.extend_from_slice(&encoding.encode(text).0),
        }
        bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use encoding_rs::{SHIFT_JIS, UTF_8, WINDOWS_1251, WINDOWS_1252};

    #[test]
    fn a_list_of_names_is_read_and_written_back_in_its_code_page() {
        for (text, encoding) in [
            ("Name\n王芳\n张伟\n李娜\n", GBK),
            ("姓名\n王芳\n张伟\n刘𠮷\n", GB18030),
            ("Name\nZoë Müller\nJoão Conceição\n", WINDOWS_1252),
            ("Name\nИван Петров\nАнна Смирнова\n", WINDOWS_1251),
            ("Name\n佐藤さくら\n鈴木ひろし\n", SHIFT_JIS),
            ("Name\nZoë\n", UTF_8),
        ] {
            let bytes = encoding.encode(text).0;
            let decoded = decode(&bytes);
            assert_eq!((decoded.text.as_str(), decoded.encode(text)), (text, bytes.to_vec()));
        }
    }

    #[test]
    fn a_long_file_stays_utf8_if_the_sample_ends_within_a_character() {
        let text = "王".repeat(SAMPLE_BYTES);
        assert!(decode(text.as_bytes()).text == text);
    }
}
