//! Exports graded answers as a table for a spreadsheet or a learning management system.

use crate::grade::TOO_LARGE;
use crate::name::is_same_name;
use crate::{Mark, Sign, Task, Verdict, resembles};

/// Translates a key, filling in its placeholders.
pub type Say<'a> = dyn Fn(&str, &[(&str, String)]) -> String + 'a;

/// The most points that any answer could earn.
pub fn max_points(marks: &[Mark]) -> u32 {
    marks.iter().filter(|mark| mark.is_graded()).map(Mark::max_points).max().unwrap_or_default()
}

/// Builds the table: a header row, then one row per answer. Homework has a column with the points for each item. An
/// answer that is not graded, or still awaits a score, has no total.
pub fn table(task: &Task, marks: &[Mark], translate: &Say<'_>) -> Vec<Vec<String>> {
    table_with_titles(task, marks, &[], translate)
}

/// Like [`table`], but the remarks call the task's items by these titles. The header keeps their names, which
/// programs read.
pub fn table_with_titles(
    task: &Task,
    marks: &[Mark],
    titles: &[String],
    translate: &Say<'_>,
) -> Vec<Vec<String>> {
    let word = |key: &str| translate(key, &[]);
    let questions = (1..=task.questions.len()).map(|n| translate("grade.question", &[("n", n.to_string())]));
    let mut head: Vec<String> =
        ["name", "solved", "points", "actions"].map(|key| word(&format!("grade.{key}"))).into();
    head.extend(questions);
    head.extend(task.items.iter().map(ToString::to_string));
    head.extend(["remark", "from"].map(|key| word(&format!("grade.{key}"))));
    let like = resembles(marks);
    let row = |(mark, like): (&Mark, &Option<(usize, Sign)>)| {
        let solved = mark.verdict == Verdict::Solved;
        let mut cells = vec![
            mark.who.clone(),
            word(if solved { "grade.yes" } else { "grade.no" }),
            if mark.is_graded() && !mark.awaits_score() { mark.points().to_string() } else { String::new() },
            if mark.is_graded() { mark.actions.to_string() } else { String::new() },
        ];
        let replies = mark.replies.iter().map(|reply| match reply.right {
            Some(right) if !reply.text.is_empty() => {
                format!("{} {}", if right { "✓" } else { "✗" }, reply.text)
            }
            _ => reply.text.clone(),
        });
        cells.extend(replies.chain(std::iter::repeat_with(String::new)).take(task.questions.len()));
        let items = mark.items.iter().map(|item| item.points.to_string());
        cells.extend(items.chain(std::iter::repeat_with(String::new)).take(task.items.len()));
        cells.push(remark(mark, like.map(|(like, sign)| (&marks[like], sign)), titles, translate));
        cells.push(mark.from.clone());
        cells
    };
    [head].into_iter().chain(marks.iter().zip(&like).map(row)).collect()
}

/// Reports a name that differs from the roster, a similar answer, unconfirmed drills, missing scores, and why the answer failed.
fn remark(mark: &Mark, like: Option<(&Mark, Sign)>, titles: &[String], translate: &Say<'_>) -> String {
    let items =
        mark.items.iter().enumerate().map(|(index, item)| (titles.get(index).unwrap_or(&item.item), item));
    let verdict = match mark.verdict {
        Verdict::Solved => String::new(),
        Verdict::Open if !mark.items.is_empty() => {
            let open = items.clone().filter(|(_, item)| item.verdict != Verdict::Solved);
            let open: Vec<&str> = open.map(|(title, _)| title.as_str()).collect();
            translate("grade.unfinished", &[("detail", open.join(", "))])
        }
        Verdict::Unreadable if mark.detail == TOO_LARGE => translate("grade.too-large", &[]),
        verdict => translate(&format!("grade.{}", verdict.name()), &[("detail", mark.detail.clone())]),
    };
    let like = like.map(|(other, sign)| {
        let who = if other.who.is_empty() { &other.from } else { &other.who };
        let who = ("who", who.clone());
        match sign {
            Sign::Twice => translate("grade.twice", &[]),
            Sign::Deeds if share_a_drill(mark, other) => translate("grade.same-drill", &[who]),
            Sign::Deeds => translate("grade.same", &[who]),
            Sign::Perhaps => translate("grade.perhaps", &[who]),
            Sign::Words(n) => translate("grade.words", &[who, ("n", n.to_string())]),
        }
    });
    // Students who share a name have their participant number appended.
    let unnumbered = mark.who.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let agrees =
        mark.typed.is_empty() || [&mark.who, unnumbered].iter().any(|who| is_same_name(who, &mark.typed));
    let typed = (!agrees).then(|| translate("grade.typed", &[("typed", mark.typed.clone())]));
    let unconfirmed = items.filter(|(_, item)| item.unconfirmed() > 0).map(|(title, item)| {
        translate("grade.unconfirmed", &[("item", title.clone()), ("n", item.unconfirmed().to_string())])
    });
    let unscored =
        mark.awaits_score().then(|| translate("grade.unscored", &[("points", mark.points().to_string())]));
    typed
        .into_iter()
        .chain(like)
        .chain(unconfirmed)
        .chain(Some(verdict).filter(|text| !text.is_empty()))
        .chain(unscored)
        .collect::<Vec<_>>()
        .join("; ")
}

fn share_a_drill(one: &Mark, other: &Mark) -> bool {
    let mut pairs = one.items.iter().zip(&other.items);
    pairs.any(|(one, other)| one.drill_seed().is_some() && one.drill_seed() == other.drill_seed())
}

/// The characters that start a formula in a spreadsheet.
const FORMULA: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// Writes a table as CSV for Excel, with a UTF-8 byte order mark and with formulas escaped.
pub fn csv<'a>(rows: impl IntoIterator<Item = &'a Vec<String>>) -> String {
    let mut text = String::from('\u{feff}');
    for row in rows {
        let cells: Vec<String> = row.iter().map(|text| cell(text.trim())).collect();
        text += &cells.join(",");
        text += "\r\n";
    }
    text
}

/// The result of [`table`], with the points available to each answer in a last column.
pub fn with_maximum(table: &[Vec<String>], marks: &[Mark], translate: &Say<'_>) -> Vec<Vec<String>> {
    let mut rows = table.to_vec();
    let maximum = |mark: &Mark| if mark.is_graded() { mark.max_points().to_string() } else { String::new() };
    let column = [translate("grade.max", &[])].into_iter().chain(marks.iter().map(maximum));
    for (row, cell) in rows.iter_mut().zip(column) {
        row.push(cell);
    }
    rows
}

/// Escapes text as a CSV cell that no spreadsheet evaluates as a formula.
pub fn cell(text: &str) -> String {
    let text = escape_formulas(text);
    let is_plain = !text.contains([',', ';', '"', '\n', '\r', '\t']);
    if is_plain { text } else { format!("\"{}\"", text.replace('"', "\"\"")) }
}

/// Inserts an apostrophe wherever a formula could start, including after the cell delimiters of other locales.
pub(crate) fn escape_formulas(cell: &str) -> String {
    let mut text = String::from(if cell.starts_with(['\t', '\r', '\n']) { "'" } else { "" });
    // The start of the current segment, as long as it contains only whitespace.
    let mut begin = Some(text.len());
    for letter in cell.chars() {
        if FORMULA.contains(&letter)
            && let Some(place) = begin
        {
            text.insert(place, '\'');
        }
        text.push(letter);
        begin = match letter {
            ';' | '\t' | '\n' | '\r' => Some(text.len()),
            _ if letter.is_whitespace() => begin,
            _ => None,
        };
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_calculated_and_every_cell_stays_one() {
        let row = ["Schmidt, Anna", "=1+1", " @SUM(A1)", "a;-2", "say \"hi\"", "张伟", "5-3"];
        let text = csv([&row.map(str::to_owned).to_vec()]);
        let line = "\u{feff}\"Schmidt, Anna\",'=1+1,'@SUM(A1),\"a;'-2\",\"say \"\"hi\"\"\",张伟,5-3\r\n";
        assert_eq!(text, line);
    }
}
