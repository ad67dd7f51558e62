//! Shortens long sequences.

use super::marks::{DraftMark, MarkKind};
use super::wording::Wording;
use super::{Row, captions};

/// The most rows of a cycle.
const MAX_PERIOD: usize = 8;

/// Replaces the repeats of consecutive rows, such as elections that keep failing, by one row that counts them.
pub(super) fn cycles(wording: Wording<'_>, rows: Vec<Row>) -> Vec<Row> {
    let outline =
        |row: &Row| row.lines.iter().map(|line| (line.label(true), line.nodes())).collect::<Vec<_>>();
    let outlines: Vec<_> = rows.iter().map(outline).collect();
    let mut folded = Vec::new();
    let mut start = 0;
    while start < rows.len() {
        let repeats = |period: usize| {
            let mut rounds = outlines[start..].chunks_exact(period);
            let first = rounds.next();
            rounds.take_while(|round| Some(*round) == first).count()
        };
        let cycle = (1..=MAX_PERIOD).map(|period| (period, repeats(period))).find(|(_, count)| *count > 1);
        let (period, count) = cycle.unwrap_or((1, 0));
        folded.extend_from_slice(&rows[start..start + period]);
        start += period * (count + 1);
        if count > 0 {
            let label = wording.fill("fold.cycle", &[("rows", period.to_string()), ("n", count.to_string())]);
            folded.push(summary(&rows[start - 1], label));
        }
    }
    folded
}

/// Keeps the cause and the outcome of a sequence with too many rows, and folds what is between them.
pub(super) fn middle(wording: Wording<'_>, rows: &mut Vec<Row>, max_rows: usize) {
    if rows.len() <= max_rows {
        return;
    }
    let hidden = max_rows / 2..max_rows / 2 + rows.len() - max_rows + 1;
    let fold = summary(&rows[hidden.end - 1], wording.with("fold.rows", hidden.len()));
    rows.splice(hidden, [Row { is_fold: true, ..fold }]);
}

/// A row that stands for several, of which this is the last.
fn summary(last: &Row, label: String) -> Row {
    let caption = captions::plain(label.clone(), String::new());
    Row { lines: vec![DraftMark::plain(None, label, MarkKind::Fold).into_line()], caption, ..last.clone() }
}
