//! Shortens the SVG that is part of a page. A figure repeats much of the previous one, but gzip looks back only 32 kB.

/// The attributes that `article.css` has a class for, from the last in a tag to the first.
const CLASSES: [(&str, &str); 2] = [(r#"font-weight="650""#, "bold"), (r#"text-anchor="middle""#, "mid")];

/// The attributes that say nothing, or that `article.css` sets for every picture.
const DEFAULTS: [&str; 4] = [" rotate(0)", r#" x="0" y="0""#, r#" stroke-width="1.5""#, r#" font-size="15""#];
/// The start of a group that is moved into place, and the least length at which its shapes are worth sharing.
const PLACED_GROUP: &str = "<g transform=\"translate(";
const MIN_SHARED: usize = 100;

/// The same shapes with classes for common attributes, and without the quotes that HTML does not need.
pub fn compact(markup: &str) -> String {
    let mut markup = markup.to_owned();
    for attribute in DEFAULTS {
        markup = without(&markup, attribute);
    }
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

/// The markup without this part of its tags.
fn without(markup: &str, part: &str) -> String {
    let clean = |piece: &str| match piece.split_once('<') {
        Some((text, tag)) => format!("{text}<{}", tag.replace(part, "")),
        None => piece.to_owned(),
    };
    markup.split_inclusive('>').map(clean).collect()
}

/// Defines the shapes that a page repeats, such as a figure, once in its `defs`. Words stay where they are.
pub(crate) fn share_shapes(html: &str) -> String {
    let mut pieces = html.split(PLACED_GROUP);
    let start = pieces.next().unwrap_or_default();
    let groups: Vec<Option<[&str; 3]>> = pieces.clone().map(parts_of_group).collect();
    let all = groups.iter().flatten().map(|[_, shapes, _]| *shapes);
    let is_repeated = |shapes: &str| all.clone().filter(|other| *other == shapes).nth(1).is_some();
    let mut shared: Vec<&str> = Vec::new();
    let mut page = start.to_owned();
    for (piece, group) in pieces.zip(&groups) {
        page += PLACED_GROUP;
        match *group {
            Some([tag, shapes, rest])
                if shapes.len() >= MIN_SHARED && !has_words(shapes) && is_repeated(shapes) =>
            {
                let number = shared.iter().position(|known| *known == shapes).unwrap_or_else(|| {
                    shared.push(shapes);
                    shared.len() - 1
                });
                page += &format!("{tag}><use href=#s{number} /></g>{rest}");
            }
            _ => page += piece,
        }
    }
    let definitions: Vec<String> =
        shared.iter().enumerate().map(|(number, shapes)| format!("<g id=s{number}>{shapes}</g>")).collect();
    page.replacen("</defs>", &format!("{}</defs>", definitions.concat()), 1)
}

/// The rest of a group's tag, its shapes, and what follows it.
fn parts_of_group(piece: &str) -> Option<[&str; 3]> {
    let (tag, rest) = piece.split_once('>')?;
    let (shapes, rest) = rest.split_once("</g>")?;
    Some([tag, shapes, rest])
}

fn has_words(shapes: &str) -> bool {
    let mut texts = shapes.split('<').filter_map(|piece| Some(piece.split_once('>')?.1));
    texts.any(|text| text.contains(char::is_alphabetic))
}
