//! Shortens the SVG that is part of a page. A figure repeats much of the previous one, but gzip looks back only 32 kB.

/// The attributes that `article.css` has a class for, from the last in a tag to the first.
const CLASSES: [(&str, &str); 2] = [(r#"font-weight="650""#, "bold"), (r#"text-anchor="middle""#, "mid")];

/// The same shapes with classes for common attributes, and without the quotes that HTML does not need.
#[doc(hidden)]
pub fn compact(markup: &str) -> String {
    let mut markup = markup.to_owned();
    for (attribute, class) in CLASSES {
        markup = markup.replace(&format!("{attribute} class=\""), &format!("class=\"{class} "));
    }
    // Text has its quotes escaped, so every second part is an attribute's value.
    let mut parts = markup.split('"');
    let mut short = parts.next().unwrap_or_default().to_owned();
    while let Some((value, rest)) = parts.next().zip(parts.next()) {
        let is_word = !value.is_empty()
            && value.chars().all(|letter| letter.is_ascii_alphanumeric() || ".-".contains(letter));
        let quote = if is_word && !rest.starts_with('/') { "" } else { "\"" };
        short.extend([quote, value, quote, rest]);
    }
    short
}
