//! How wide text is in the bundled typeface, and how to shorten it.
//!
//! The typeface has no kerning, so a text is exactly as wide as its characters. Any other character, such as a Chinese
//! one, comes from a system font and is taken to be one em wide.

mod widths;

/// The width of regular text of this size.
pub(crate) fn width_of(text: &str, size: f64) -> f64 {
    measure(text, size, false)
}

/// The width of bold text of this size.
pub fn bold_width_of(text: &str, size: f64) -> f64 {
    measure(text, size, true)
}

fn measure(text: &str, size: f64, is_bold: bool) -> f64 {
    text.chars().map(|c| advance(c, is_bold)).sum::<f64>() * size
}

/// Regular `text`, shortened with an ellipsis to fit into `max_width`.
pub(crate) fn fit(text: &str, max_width: f64, size: f64) -> String {
    shorten(text, max_width, size, false)
}

/// The same for bold text.
pub(crate) fn fit_bold(text: &str, max_width: f64, size: f64) -> String {
    shorten(text, max_width, size, true)
}

fn shorten(text: &str, max_width: f64, size: f64, is_bold: bool) -> String {
    if measure(text, size, is_bold) <= max_width {
        return text.to_owned();
    }
    let mut left = max_width - advance('…', is_bold) * size;
    let fits = |c: &char| {
        left -= advance(*c, is_bold) * size;
        left >= 0.0
    };
    let kept: String = text.chars().take_while(fits).collect();
    if kept.is_empty() { kept } else { format!("{}…", kept.trim_end()) }
}

/// A number that is too wide for `max_width` keeps its last digits, which distinguish it from its neighbours. It may have a
/// one-letter prefix. Other text is unchanged.
pub(crate) fn fit_number(text: &str, max_width: f64, size: f64) -> String {
    let is_number =
        text.is_ascii() && text.len() > 3 && text.bytes().skip(1).all(|byte| byte.is_ascii_digit());
    if !is_number || width_of(text, size) <= max_width {
        return text.to_owned();
    }
    let digits = ((max_width / size - advance('…', true)) / advance('0', true)) as usize;
    format!("…{}", &text[text.len() - digits.clamp(1, text.len())..])
}

/// A partition's name in bold type: its number stays when its topic's name has to be shortened.
pub(crate) fn fit_partition(name: &str, max_width: f64, size: f64) -> String {
    match name.rfind('-').map(|at| name.split_at(at)) {
        Some((topic, number)) if bold_width_of(name, size) > max_width => {
            format!("{}{number}", fit_bold(topic, max_width - bold_width_of(number, size), size))
        }
        _ => fit_bold(name, max_width, size),
    }
}

/// The width of one character in ems.
fn advance(c: char, is_bold: bool) -> f64 {
    // The table starts with all printable ASCII characters, which need no search.
    let ascii = (' '..='~').contains(&c).then(|| c as usize - ' ' as usize);
    let place = ascii.or_else(|| widths::WIDTHS.binary_search_by_key(&c, |(known, _)| *known).ok());
    place.map_or(1.0, |place| f64::from(widths::WIDTHS[place].1[usize::from(is_bold)]) / 1000.0)
}

/// A bold text in lines of at most this width. A word that is wider has a line of its own.
pub(crate) fn wrap_bold(text: &str, width: f64, size: f64) -> Vec<String> {
    let lines = break_lines(text, width, size);
    // Lines of similar length read better than a full line and a single word.
    let even_width = bold_width_of(text, size) / lines.len() as f64 + size;
    let balanced = break_lines(text, even_width.min(width), size);
    if balanced.len() == lines.len() { balanced } else { lines }
}

fn break_lines(text: &str, width: f64, size: f64) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    // Chinese has no spaces, and a line may end after any of its characters.
    for word in text.split_inclusive(|c: char| c == ' ' || c == '=' || c > '\u{2e80}') {
        if !line.is_empty() && bold_width_of(&line, size) + bold_width_of(word.trim_end(), size) > width {
            lines.push(std::mem::take(&mut line).trim().to_owned());
        }
        line.push_str(word);
    }
    lines.push(line.trim().to_owned());
    lines
}
