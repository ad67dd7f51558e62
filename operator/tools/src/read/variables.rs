//! Compose's interpolation: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}` and `$$`.

use super::limits::Budget;
use super::server::Config;

/// The maximum nesting depth of defaults.
const MAX_DEPTH: usize = 8;
/// Once a text has grown by this many bytes, its other variables stay unresolved.
const MAX_GROWTH_BYTES: usize = 100_000;

/// Fills in variables. One that has neither a value nor a default stays as `${NAME}`, to be reported later.
pub(super) fn fill(text: &str, variables: &Config) -> String {
    fill_nested(text, variables, MAX_DEPTH)
}

fn fill_nested(text: &str, variables: &Config, depth: usize) -> String {
    let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let mut filled = String::new();
    let mut rest = text;
    while depth > 0
        && filled.len() < text.len() + MAX_GROWTH_BYTES
        && let Some((before, after)) = rest.split_once('$')
    {
        filled.push_str(before);
        let (expression, next) = match after.strip_prefix('{') {
            Some(inside) => braces(inside),
            None => after.split_at(after.find(|c| !is_name(c)).unwrap_or(after.len())),
        };
        let (name, modifier) =
            expression.split_at(expression.find(|c| !is_name(c)).unwrap_or(expression.len()));
        if name.is_empty() {
            filled.push('$');
            rest = after.strip_prefix('$').unwrap_or(after);
            continue;
        }
        let value = variables.get(name).filter(|value| !(value.is_empty() && modifier.starts_with(':')));
        let modifier = modifier.trim_start_matches(':');
        filled += &match (value, modifier.strip_prefix('-'), modifier.strip_prefix('+')) {
            (Some(_), _, Some(other)) | (None, Some(other), _) => fill_nested(other, variables, depth - 1),
            (None, _, Some(_)) => String::new(),
            (Some(value), ..) => value.clone(),
            (None, ..) => format!("${{{name}}}"),
        };
        rest = next;
    }
    filled + rest
}

/// The text up to the matching brace, and the text after it.
fn braces(text: &str) -> (&str, &str) {
    let mut depth = 1;
    let end = text.find(|c| {
        depth += i32::from(c == '{') - i32::from(c == '}');
        depth == 0
    });
    end.map_or((text, ""), |end| (&text[..end], &text[end + 1..]))
}

/// The variables of a `.env` file or an `env_file`.
pub(super) fn parse(text: &str, budget: &Budget) -> Config {
    /// Longer values are truncated, since each line can double an earlier value.
    const MAX_VALUE: usize = 4096;
    let mut variables = Config::new();
    for line in text.lines().map(str::trim).filter(|line| !line.starts_with('#')) {
        let Some((name, value)) = line.trim_start_matches("export ").split_once(['=', ':']) else { continue };
        let value = value.trim();
        let value = match value.chars().next() {
            Some(quote @ ('"' | '\'')) => value[1..].split(quote).next(),
            _ => value.split(" #").next(),
        };
        let value = fill(value.unwrap_or_default().trim(), &variables);
        if !budget.spend(value.len()) || !budget.spend_on_settings(1) {
            break;
        }
        variables.insert(name.trim().to_owned(), value.chars().take(MAX_VALUE).collect());
    }
    variables
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: "Interpolation" in the Compose specification.
    #[test]
    fn variables_are_interpolated_as_in_compose() {
        let variables = parse("A=1 # one\nexport EMPTY=\nB=\"${A}2\"\n", &Budget::default());
        let filled =
            fill("$A ${B} ${EMPTY:-x}${EMPTY-y} ${C:-${D:-z}} ${A:+on} $$A $C ${C:?why}", &variables);
        assert_eq!(filled, "1 12 x z on $A ${C} ${C}");
    }
}
