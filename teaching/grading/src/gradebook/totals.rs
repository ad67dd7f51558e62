//! Recognises the rows with totals and averages that instructors add to a sheet.
//!
//! A label that is also a name, such as *Max*, needs a formula in its row or a totals row directly above.

use super::numbers::is_number;
use super::roster::Student;
use crate::headings::normalize;

/// The labels of such rows, separated by `|`.
const LABELS: &str = "total|totals|subtotal|grand total|average|averages|avg|class average|overall average|\
    group average|median|maximum|minimum|highest|lowest|count|standard deviation|std dev|stdev|\
    合计|总计|小计|总分|平均|平均分|平均值|平均成绩|班级平均分|中位数|最高分|最低分|标准差|人数|\
    total geral|média|média da turma|mediana|promedio|moyenne|médiane|summe|gesamt|durchschnitt|mittelwert";
/// Labels that are also people's names.
const NAME_LIKE_LABELS: &str = "max|min|sum|mean|soma|suma|somme|media";

/// Whether a row that reads as this student is a totals row. A label that could be a name counts only if the row has no
/// id and `is_calculated`: it has a formula where the first student has none, or follows another totals row.
pub(super) fn is_totals_row(row: &Student, is_calculated: bool) -> bool {
    let is_label = |text: &str| {
        let text = normalize(text.trim_end_matches([':', '：', '.']));
        let is_in = |labels: &str| labels.split('|').any(|label| label == text);
        let is_no_name = row.name.is_empty() || is_calculated && row.ids.is_empty();
        is_in(LABELS) || is_no_name && is_in(NAME_LIKE_LABELS)
    };
    let cells = || row.ids.iter().chain([&row.name]).filter(|text| !text.is_empty());
    cells().any(|text| is_label(text))
        && cells().all(|text| is_label(text) || is_number(text) || is_formula(text))
}

/// Whether a cell has a formula, or a formula's error such as `#DIV/0!`.
pub(super) fn is_formula(text: &str) -> bool {
    text.starts_with(['=', '#'])
}
