//! A run's events as a table, with one row per note and one per event without notes.

use super::{Table, at};
use kraftscope_core::explain;
use kraftscope_core::history::{History, NoteLog, StepLog};
use kraftscope_core::id::StepId;
use kraftscope_grading::cell;
use kraftscope_words::keys::lane_name;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, actions, sentence};
use serde::Serialize;

/// A row of the table.
#[derive(Serialize)]
struct Row {
    event: u64,
    time_ms: f64,
    node: String,
    note: &'static str,
    lane: &'static str,
    text: String,
}

/// The header row, which matches the field names.
const COLUMNS: &str = "event,time_ms,node,note,lane,text\r\n";
/// The byte order mark, which makes Excel read the file as UTF-8.
const BOM: char = '\u{feff}';

pub(super) fn table(
    run: &str,
    end: u64,
    lang: Lang,
    table: Table,
    shown: Option<&[i64]>,
) -> Result<String, String> {
    let history = at(run, end)?;
    let names = history.names();
    let mode = history.genesis().mode;
    let words = Words { lang, mode, topics: &names };
    let rows = match shown {
        Some(shown) => some(&history, &words, shown),
        None => all(&history, &words),
    };
    match table {
        Table::Json => serde_json::to_string_pretty(&rows).map_err(|error| error.to_string()),
        Table::Csv => {
            Ok([BOM.to_string(), COLUMNS.to_owned()].into_iter().chain(rows.iter().map(line)).collect())
        }
    }
}

fn all(history: &History, words: &Words<'_>) -> Vec<Row> {
    let mut rows = Vec::new();
    for (event, log) in history.steps(StepId(1)..history.end().next()) {
        let notes = history.first_note(event)..history.first_note(event.next());
        if notes.is_empty() {
            rows.push(of_event(words, event, log));
        }
        rows.extend(history.notes(notes).map(|note| of_note(words, note)));
    }
    rows
}

/// The rows that the page selected.
fn some(history: &History, words: &Words<'_>, shown: &[i64]) -> Vec<Row> {
    let row = |pair: &[i64]| {
        let event = StepId(u64::try_from(*pair.first()?).ok()?);
        match u64::try_from(*pair.get(1)?) {
            Ok(number) => history.notes(number..number + 1).next().map(|note| of_note(words, note)),
            Err(_) => history.step_log(event).map(|log| of_event(words, event, log)),
        }
    };
    shown.chunks(2).filter_map(row).collect()
}

fn of_note(words: &Words<'_>, log: &NoteLog) -> Row {
    Row {
        event: log.event.0,
        time_ms: log.time.0 as f64 / 1000.0,
        node: log.node.map(|node| node.to_string()).unwrap_or_default(),
        note: explain::key(&log.note),
        lane: explain::lane(&log.note).map_or("other", lane_name),
        text: sentence::note(words, log.node, &log.note),
    }
}

fn of_event(words: &Words<'_>, event: StepId, log: &StepLog) -> Row {
    Row {
        event: event.0,
        time_ms: log.time.0 as f64 / 1000.0,
        node: log.node.map(|node| node.to_string()).unwrap_or_default(),
        note: "",
        lane: "",
        text: actions::event(words, log),
    }
}

fn line(row: &Row) -> String {
    let Row { event, time_ms, node, note, lane, text } = row;
    format!("{event},{time_ms},{},{},{lane},{}\r\n", cell(node), cell(note), cell(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = "topic orders partitions 1 replicas 3\nproducer topics orders interval 400ms\n----\nuntil ready\nrun 1s\n";

    #[test]
    fn a_table_has_every_event_of_the_run() {
        let text = RUN.to_owned();
        let end = History::from_text(RUN).expect("a run").end().0;
        let json = table(&text, end, Lang::English, Table::Json, None).expect("a table");
        let rows: Vec<serde_json::Value> = serde_json::from_str(&json).expect("JSON");
        let mut events: Vec<u64> = rows.iter().filter_map(|row| row["event"].as_u64()).collect();
        events.dedup();
        assert_eq!(events, (1..=end).collect::<Vec<_>>());
        let csv = table(&text, end, Lang::English, Table::Csv, None).expect("a table");
        assert_eq!(csv.lines().count(), rows.len() + 1);
        assert!(csv.contains(",BrokerRegistered,"), "{}", &csv[..900]);
    }

    #[test]
    fn no_cell_can_be_mistaken_for_a_formula() {
        let all = ["=1+1", " @SUM(A1)", "-2", "a, \"b\"", "plain"].map(cell);
        assert_eq!(all, ["'=1+1", "' @SUM(A1)", "'-2", "\"a, \"\"b\"\"\"", "plain"]);
    }
}
