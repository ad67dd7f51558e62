//! Decodes the names in a ZIP archive.
//!
//! Many writers use UTF-8 without setting its flag, and Windows Explorer uses the system's code page without naming it.
//! One name is too short to identify a code page, so all names of an archive are examined together.
//!
//! Left out: code pages other than those for Simplified Chinese and Western European languages.

use encoding_rs::{GB18030, WINDOWS_1252};

/// Bytes 128 to 255 of code page 850, which `encoding_rs` lacks. It includes the accented letters of code page 437.
const CP850: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐\
    └┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}";

#[derive(Clone, Copy, PartialEq, Eq)]
enum CodePage {
    Gbk,
    Cp850,
    Windows1252,
}

/// Decodes all names of one archive.
pub(super) fn decode(names: &[&[u8]]) -> Vec<String> {
    let legacy: Vec<&[u8]> = names.iter().copied().filter(|name| str::from_utf8(name).is_err()).collect();
    let code_page = CodePage::guess(&legacy.join(&b'/'));
    let decode = |name: &&[u8]| match str::from_utf8(name) {
        Ok(text) if code_page != CodePage::Gbk || !is_misread_gbk(text) => text.to_owned(),
        _ => code_page.decode(name),
    };
    names.iter().map(decode).collect()
}

/// Some names in GBK, such as 郑伟, are also valid UTF-8. They then read as Greek, Cyrillic, Hebrew or Arabic letters.
fn is_misread_gbk(name: &str) -> bool {
    matches!(name.chars().max(), Some('\u{180}'..='\u{7ff}'))
}

impl CodePage {
    fn guess(bytes: &[u8]) -> CodePage {
        // Two Chinese characters take three or four high bytes, while accented letters rarely come three in a row.
        let has_chinese_word = bytes.split(u8::is_ascii).any(|run| run.len() >= 3);
        if has_chinese_word && GB18030.decode_without_bom_handling_and_without_replacement(bytes).is_some() {
            return CodePage::Gbk;
        }
        // The wrong Western code page turns small letters into capitals and symbols.
        let small_letters =
            |page: CodePage| page.decode(bytes).matches(|sign| ('ß'..='ý').contains(&sign)).count();
        if small_letters(CodePage::Windows1252) > small_letters(CodePage::Cp850) {
            CodePage::Windows1252
        } else {
            CodePage::Cp850
        }
    }

    fn decode(self, bytes: &[u8]) -> String {
        match self {
            CodePage::Gbk => GB18030.decode_without_bom_handling(bytes).0.into_owned(),
            CodePage::Windows1252 => WINDOWS_1252.decode_without_bom_handling(bytes).0.into_owned(),
            CodePage::Cp850 => bytes.iter().copied().filter_map(from_cp850).collect(),
        }
    }
}

fn from_cp850(byte: u8) -> Option<char> {
    byte.checked_sub(128).map_or(Some(byte.into()), |index| CP850.chars().nth(index.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_from_chinese_windows_are_readable_even_if_some_are_valid_utf8() {
        assert_eq!(
            decode(&[b"\xcd\xf5\xb7\xbc/\xd7\xf7\xd2\xb5.txt", b"\xd6\xa3\xce\xb0/a.txt"]),
            ["王芳/作业.txt", "郑伟/a.txt"]
        );
        assert_eq!(decode(&[b"\xcd\xf5\xabh.txt"]), ["王玥.txt"]);
    }

    #[test]
    fn names_from_western_windows_are_readable() {
        assert_eq!(decode(&[b"Jo\xc6o Concei\x87\xc6o", b"Wei\xe1"]), ["João Conceição", "Weiß"]);
        assert_eq!(decode(&[b"M\x81ller", b"Pe\xa4a"]), ["Müller", "Peña"]);
        assert_eq!(decode(&[b"Jo\xe3o Concei\xe7\xe3o", b"M\xfcller"]), ["João Conceição", "Müller"]);
    }

    #[test]
    fn utf8_names_are_kept_beside_names_in_a_code_page() {
        assert_eq!(
            decode(&[b"\xcd\xf5\xb7\xbc", "李娜".as_bytes(), "Zoë".as_bytes()]),
            ["王芳", "李娜", "Zoë"]
        );
        assert_eq!(decode(&["Иван".as_bytes()]), ["Иван"]);
    }
}
