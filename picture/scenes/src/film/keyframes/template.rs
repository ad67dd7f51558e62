//! Finds the numbers in an item's markup that can be interpolated.

/// The place of a number in a track's markup. No markup contains it, because its text is escaped.
pub(crate) const HOLE: &str = "<>";

/// Splits markup into a fixed part, a number, a fixed part and so on. Digits in text and in class names are fixed.
pub(super) fn split(markup: &str) -> Vec<&str> {
    let bytes = markup.as_bytes();
    let mut parts = Vec::new();
    let mut start = 0;
    let mut is_in_tag = false;
    let mut is_in_class = false;
    let mut at = 0;
    while at < bytes.len() {
        match bytes[at] {
            b'<' => is_in_tag = true,
            b'>' => is_in_tag = false,
            b'"' => is_in_class = bytes[..at].ends_with(b"class="),
            b'-' | b'0'..=b'9' if is_in_tag && !is_in_class => {
                if let Some(end) = end_of_number(bytes, at) {
                    parts.extend([&markup[start..at], &markup[at..end]]);
                    start = end;
                    at = end;
                    continue;
                }
            }
            _ => {}
        }
        at += 1;
    }
    parts.push(&markup[start..]);
    parts
}

/// Whether two pieces of markup differ only in their numbers.
pub(super) fn is_alike(one: &str, other: &str) -> bool {
    split(one).into_iter().step_by(2).eq(split(other).into_iter().step_by(2))
}

fn end_of_number(bytes: &[u8], start: usize) -> Option<usize> {
    let end_of_digits = |from: usize| {
        let count = bytes[from..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        (count > 0).then_some(from + count)
    };
    let end = end_of_digits(start + usize::from(bytes[start] == b'-'))?;
    let fraction = if bytes.get(end) == Some(&b'.') { end_of_digits(end + 1) } else { None };
    Some(fraction.unwrap_or(end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_numbers_of_attributes_are_split_off() {
        let markup = r#"<text x="-1.5" class="f-r3" font-size="13">broker 2</text>"#;
        let fixed = [r#"<text x=""#, r#"" class="f-r3" font-size=""#, r#"">broker 2</text>"#];
        assert_eq!(split(markup), [fixed[0], "-1.5", fixed[1], "13", fixed[2]]);
    }
}
