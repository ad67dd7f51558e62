//! Quotes untrusted text for a POSIX shell script so that it is never executed.

/// An option with its value, such as `--group 'a;b'`. A value that begins with `-` is attached with `=`, so that no
/// argument parser mistakes it for another option.
pub(super) fn option(name: &str, value: &str) -> String {
    let separator = if value.starts_with('-') { '=' } else { ' ' };
    format!("--{name}{separator}{}", quote(value))
}

/// Quotes a word so that the shell passes it on unchanged.
pub(super) fn quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-:,=".contains(c);
    // zsh expands a leading `=`.
    if !word.is_empty() && word.chars().all(is_plain) && !word.starts_with('=') {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// The file of the last [`write_json`], as an argument.
pub(super) const JSON_FILE: &str = r#""$json""#;

/// Commands that write a new temporary file. The quoted delimiter turns off expansion, and compact JSON is a single line
/// that cannot equal the delimiter.
pub(super) fn write_json(json: impl std::fmt::Display) -> String {
    format!("json=$(mktemp)\ncat > {JSON_FILE} <<'END'\n{json}\nEND")
}

/// Comments out every line, and escapes characters that could disguise the text in a terminal or an editor.
pub(super) fn comment(text: &str) -> String {
    let mut comment = String::from("# ");
    for c in text.chars() {
        match c {
            '\n' => comment += "\n# ",
            c if is_unprintable(c) => comment.extend(c.escape_default()),
            c => comment.push(c),
        }
    }
    comment
}

/// Control characters, zero-width characters, line separators and bidirectional overrides.
pub(super) fn is_unprintable(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}
