//! Extracts a chapter's title at compile time, so that the rest of the file is not embedded.

/// The text after `# ` on the first line of a file.
macro_rules! title {
    ($file:expr) => {{
        const FILE: &str = include_str!($file);
        const TITLE: [u8; $crate::title::length(FILE)] = $crate::title::cut(FILE);
        match core::str::from_utf8(&TITLE) {
            Ok(title) => title,
            Err(_) => panic!("the title must be valid UTF-8"),
        }
    }};
}
pub(crate) use title;

const MARK: &[u8; 2] = b"# ";

/// The length of the title in bytes.
pub(crate) const fn length(file: &str) -> usize {
    let bytes = file.as_bytes();
    assert!(
        bytes.len() > MARK.len() && bytes[0] == MARK[0] && bytes[1] == MARK[1],
        "the first line must be '# ' followed by the title"
    );
    let mut end = MARK.len();
    while end < bytes.len() && !matches!(bytes[end], b'\r' | b'\n') {
        end += 1;
    }
    end - MARK.len()
}

/// The bytes of the title.
pub(crate) const fn cut<const LENGTH: usize>(file: &str) -> [u8; LENGTH] {
    let mut title = [0; LENGTH];
    let mut i = 0;
    while i < LENGTH {
        title[i] = file.as_bytes()[MARK.len() + i];
        i += 1;
    }
    title
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_title_ends_before_either_line_ending() {
        assert_eq!(["# Logs\nText", "# Logs\r\nText"].map(super::length), [4, 4]);
    }
}
