//! The syntax of `java.util.Properties.load`: comments, continued lines, three separators, and escapes.

use super::server::Config;

const SPACE: [char; 3] = [' ', '\t', '\u{c}'];

/// A comment never continues on the next line.
pub(super) fn is_comment(line: &str) -> bool {
    line.trim_start_matches(SPACE).starts_with(['#', '!'])
}

/// The logical line that starts with `first`: an odd number of backslashes at the end continues it.
pub(super) fn join<'a>(first: &str, mut next: impl FnMut() -> Option<&'a str>) -> String {
    let continues = |line: &str| line.bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 1;
    let mut line = first.to_owned();
    while continues(&line) {
        line.pop();
        line.push_str(next().unwrap_or_default().trim_start_matches(SPACE));
    }
    line
}

/// Key and value of a logical line, and whether `=` separates them.
pub(super) fn entry(line: &str) -> (String, String, bool) {
    let line = line.trim_start_matches(SPACE);
    let mut is_escaped = false;
    let end = line.find(|c: char| {
        let ends = !is_escaped && (c == '=' || c == ':' || SPACE.contains(&c));
        is_escaped = !is_escaped && c == '\\';
        ends
    });
    let (key, rest) = line.split_at(end.unwrap_or(line.len()));
    let rest = rest.trim_start_matches(SPACE);
    let value = rest.strip_prefix(['=', ':']).unwrap_or(rest);
    // Kafka trims values (`ConfigDef.parseType`).
    (unescape(key), unescape(value).trim().to_owned(), rest.starts_with('='))
}

fn unescape(text: &str) -> String {
    let mut plain = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        plain.extend(match if c == '\\' { chars.next() } else { None } {
            None => Some(c),
            Some('t') => Some('\t'),
            Some('n') => Some('\n'),
            Some('r') => Some('\r'),
            Some('f') => Some('\u{c}'),
            Some('u') => {
                let digits: String = chars.by_ref().take(4).collect();
                u32::from_str_radix(&digits, 16).ok().and_then(char::from_u32).or(Some('\u{fffd}'))
            }
            other => other,
        });
    }
    plain
}

/// All entries of a text that is known to be a properties file. The last value of a key wins.
pub(super) fn parse(text: &str) -> Config {
    let mut config = Config::new();
    let mut lines = text.lines();
    while let Some(first) = lines.next() {
        if !first.trim().is_empty() && !is_comment(first) {
            let (key, value, _) = entry(&join(first, || lines.next()));
            config.insert(key, value);
        }
    }
    config
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: the examples in the Javadoc of `Properties.load(Reader)`.
    #[test]
    fn lines_are_parsed_like_java_properties() {
        let text = "a = 1\n b:2\nc   :3\nd 4\n! e=5 \\\nf=x, \\\n   y\ng=C:\\\\k\\\\\nh\\:\\==\\u0036\ni\n";
        let pairs: Vec<String> = parse(text).iter().map(|(key, value)| format!("{key}→{value}")).collect();
        assert_eq!(pairs, ["a→1", "b→2", "c→3", "d→4", "f→x, y", "g→C:\\k\\", "h:=→6", "i→"]);
    }
}
