//! Decodes text files as editors save them: with a byte order mark, in UTF-16, or with other line endings.

use alloc::string::String;
use alloc::vec::Vec;

/// The byte order mark that some editors add to UTF-8 files.
pub(super) const BOM: char = '\u{feff}';

/// Decodes the contents of a file.
///
/// # Errors
/// Fails if the bytes are not valid text.
pub fn decode(bytes: &[u8]) -> Result<String, String> {
    let pairs = |order: fn([u8; 2]) -> u16| {
        let (pairs, _) = bytes[2..].as_chunks::<2>();
        let units: Vec<u16> = pairs.iter().map(|&pair| order(pair)).collect();
        String::from_utf16(&units).ok()
    };
    let text = match bytes {
        [0xff, 0xfe, ..] => pairs(u16::from_le_bytes),
        [0xfe, 0xff, ..] => pairs(u16::from_be_bytes),
        _ => core::str::from_utf8(bytes).ok().map(|text| String::from(text.trim_start_matches(BOM))),
    };
    let text = text.ok_or("this is not a text file; save it as UTF-8")?;
    Ok(if text.contains('\n') { text } else { text.replace('\r', "\n") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_parses_the_same_however_an_editor_saved_it() {
        let clean = "brokers 3\n----\nrun 5s\n";
        let units: Vec<u16> = clean.encode_utf16().collect();
        let utf16 = |mark: [u8; 2], bytes: fn(u16) -> [u8; 2]| {
            mark.into_iter().chain(units.iter().flat_map(|&unit| bytes(unit))).collect::<Vec<u8>>()
        };
        let saved = [
            clean.as_bytes().to_vec(),
            [&[0xef, 0xbb, 0xbf], clean.as_bytes()].concat(),
            utf16([0xff, 0xfe], u16::to_le_bytes),
            utf16([0xfe, 0xff], u16::to_be_bytes),
            clean.replace('\n', "\r").into_bytes(),
        ];
        for bytes in saved {
            assert_eq!(decode(&bytes).as_deref(), Ok(clean), "{bytes:?}");
        }
        assert!(decode(&[0xc3, 0x28, 0x00]).is_err());
    }
}
