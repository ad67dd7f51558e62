//! Reads the numbers in a sheet, whose locale is not known.

/// The highest maximum that Moodle can be configured to allow for an assignment.
const MAX_MOODLE_GRADE: f64 = 10_000.0;

/// Parses a number with a decimal point or a decimal comma. `1,000` is ambiguous, so it is not a number.
pub(super) fn number(text: &str) -> Option<f64> {
    let decimals = text.rsplit_once(['.', ',']).filter(|(whole, _)| !whole.contains(['.', ',']));
    let is_ambiguous = decimals.is_some_and(|(_, decimals)| decimals.len() == 3);
    if is_ambiguous { None } else { decimal(text) }
}

/// Whether the text is a number, even if its value is ambiguous.
pub(super) fn is_number(text: &str) -> bool {
    decimal(text).is_some()
}

/// Parses a grade in a column with this maximum. `85.000` out of 100 is 85, because 85,000 is not a possible grade.
pub(super) fn number_up_to(text: &str, max: f64) -> Option<f64> {
    number(text).or_else(|| decimal(text).filter(|value| *value == 0.0 || value * 1000.0 > max))
}

/// Parses *Maximum grade* in Moodle's worksheet, which has as many decimals as the course displays. `100.000` is 100,
/// because a hundred thousand is not a possible maximum; `1.000` is still ambiguous.
pub(super) fn moodle_maximum(text: &str) -> Option<f64> {
    number_up_to(text, MAX_MOODLE_GRADE).filter(|value| *value <= MAX_MOODLE_GRADE)
}

/// The value if the last point or comma is the decimal separator. The other sign may separate thousands.
fn decimal(text: &str) -> Option<f64> {
    let (whole, decimals) = text.rsplit_once(['.', ',']).unwrap_or((text, "0"));
    let thousands = if text[whole.len()..].starts_with(',') { '.' } else { ',' };
    let is_digits = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    let is_grouped = whole.split(thousands).enumerate().all(|(place, group)| {
        is_digits(group) && if place == 0 { !group.is_empty() } else { group.len() == 3 }
    });
    let value = format!("{}.{decimals}", whole.replace(thousands, "")).parse().ok();
    value.filter(|value: &f64| is_grouped && is_digits(decimals) && value.is_finite())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_read_only_if_every_locale_agrees() {
        for (text, value) in [("7", 7.0), ("7,5", 7.5), ("1,000.00", 1000.0), ("1.000,5", 1000.5)] {
            assert_eq!(number(text), Some(value), "{text}");
        }
        for text in ["", "-", "1,000", "1.000.000", "1.2.3", "12,34.5", "1.0000E+02", "100%", "1 000"] {
            assert_eq!(number(text), None, "{text}");
        }
    }
}
