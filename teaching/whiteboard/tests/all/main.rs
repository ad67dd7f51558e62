//! Tests of the whiteboard through its public interface. Drawings are written on one line, with `/` between rows.

mod answers;
mod grammar;
mod histories;
mod models;
mod notations;
mod published;
mod random;
mod text;
mod verdicts;

use kraftscope_core::history::History;
use kraftscope_core::id::TopicPartition;
use kraftscope_whiteboard::{Answers, Drawing, Kind, ParseError, Solution, Verdict, solve};

fn drawing(text: &str) -> Drawing {
    Drawing::parse(&text.replace('/', "\n")).expect(text)
}

fn verdict(text: &str) -> Verdict {
    solve(&drawing(text), &|| false).expect("within the limits")
}

fn solution(text: &str) -> Solution {
    match verdict(text) {
        Verdict::Possible(solution) => solution,
        other => panic!("{text}: {other:?}"),
    }
}

fn answers(text: &str) -> Answers {
    solution(text).answers().expect(text)
}

/// Runs a solution's scenario with more lines.
fn replay(solution: &Solution, more: &str) -> History {
    History::from_text(&format!("{}{more}", solution.scenario)).expect("the scenario runs")
}

fn state_of(history: &History) -> Drawing {
    Drawing::of_run(history.sim(), TopicPartition::default()).expect("it fits")
}

/// Reads a drawing whose text may not name its kind.
fn parse_as(text: &str, kind: Kind) -> Result<Drawing, ParseError> {
    Drawing::parse_with_warnings(text, Some(kind)).map(|(drawing, _)| drawing)
}
