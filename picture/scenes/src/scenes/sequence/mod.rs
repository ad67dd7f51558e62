//! The sequence: one episode of a run as a diagram with a row for each step, beside the values that change.
//!
//! ```
//! use kraftscope_core::{beats::Subject, history::History};
//! use kraftscope_scenes::sequence::{self, Horizon, Options, Sequence};
//! use kraftscope_scenes::{Stage, svg};
//! use kraftscope_words::{Lang, words::Words};
//!
//! let history = History::from_text("controllers 3\nbrokers 3\n----\nuntil ready").expect("a valid scenario");
//! let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
//! let stage = Stage::new(words, Subject::Quorum, (1366.0, 558.0));
//!
//! let episodes = sequence::episodes_until(&history, stage.subject, history.event(), Horizon::Future);
//! let sequence = Sequence::new(&history, &stage, episodes.last().expect("the cluster has started"));
//! let options = Options { current: sequence.row_at(history.event()), ..Options::default() };
//! assert!(svg::document(&sequence.draw(stage.room, options).picture).contains("Vote for me"));
//! ```
//!
//! | To | Use |
//! |---|---|
//! | Choose the subject for a scene | [`subject_for`] or [`subject_at_cursor`] |
//! | Find the current episode and those before it | [`episodes_until`], then [`Episode::title`]; for a whole run, [`episodes`] |
//! | Keep an answer secret | [`Horizon::Event`] |
//! | Build the rows | [`Sequence::new`]; [`Sequence::with_max_rows`] after a click on a [folded row](Row::is_fold) |
//! | Draw them | [`Sequence::draw`], with [`Options`] for the current row, hidden values and worksheets |
//! | Handle a click | [`Diagram::hit`] gives a [`Spot`]: seek to [`Row::at`], open [`Sequence::message`], or explain [`Cell::reason`] |
//! | Show a list or a table | [`Sequence::entries`], [`Sequence::headings`], [`Sequence::premise`] and [`Sequence::footnote`] |
//! | Export text | [`mermaid`] and [`Sequence::markdown`] |
//! | Print | [`Sequence::worksheet`] and [`Sequence::answer_key`] |
//!
//! Finding episodes and building rows replay the run, so keep a [`Sequence`] while its episode
//! [contains](Episode::contains) the cursor and the script and the language are the same. Drawing is cheap.
//!
//! Inside, `episodes` splits the run by the notes that `scope` accepts. `recording` replays one episode and reads the
//! `values`, `table` chooses among them, and `selection` keeps the events that change them, with their causes. `arrows`
//! and `marks` word those events, `rows` groups them, and `folding` shortens the result. `evidence` adds what each
//! decision rests on. The run's `account` follows the records, and finds the actions and `harms` of the `title`.
//!
//! A sequence does not use beats, because they omit the messages between two notes. A row's events are consecutive,
//! so its values are those of a real moment. The current episode is found in a window around the cursor, so that cost
//! does not grow with the run.

mod arrows;
mod captions;
mod columns;
mod drawing;
mod episodes;
mod evidence;
mod folding;
mod harms;
mod legend;
mod marks;
mod model;
mod paper;
mod pipeline;
mod plan;
mod recap;
mod recording;
mod remarks;
mod rows;
mod scope;
mod selection;
mod signs;
mod subject;
mod table;
mod text;
mod title;
mod traffic;
mod values;
mod wording;

pub use drawing::{Diagram, Options, Spot};
pub use episodes::{Cause, Episode, Horizon, episodes, episodes_until, next_start};
pub(crate) use model::Lifeline;
pub use model::{Arrow, Cell, Column, Heading, Line, Mark, Row, Sequence, Transfer};
pub use subject::{subject_at_cursor, subject_for, subjects_for};
pub use text::{Entry, mermaid};
pub use values::{Quantity, Role, Value, Values, Variable};

use crate::Stage;
use kraftscope_core::history::History;
use recap::Omission;
use recording::Recording;
use table::Table;
use wording::Wording;

/// The most rows of an episode that is not unfolded.
pub const MAX_ROWS: usize = 36;

impl Sequence {
    /// Replays an episode. The stage gives the language and the names of applications, and may hide the high watermark.
    pub fn new(history: &History, stage: &Stage<'_>, episode: &Episode) -> Sequence {
        Sequence::build(history, stage, episode, Some(MAX_ROWS), Omission::Nothing)
    }

    /// Like [`Sequence::new`], with a higher limit than [`MAX_ROWS`].
    pub fn with_max_rows(
        history: &History,
        stage: &Stage<'_>,
        episode: &Episode,
        max_rows: usize,
    ) -> Sequence {
        Sequence::build(history, stage, episode, Some(max_rows.max(MAX_ROWS)), Omission::Nothing)
    }

    /// Like [`Sequence::new`], with every row.
    pub fn unfolded(history: &History, stage: &Stage<'_>, episode: &Episode) -> Sequence {
        Sequence::build(history, stage, episode, None, Omission::Nothing)
    }

    /// Like [`Sequence::new`], without the details that would make a partition's episode longer than a screen.
    pub fn recap(history: &History, stage: &Stage<'_>, episode: &Episode) -> Sequence {
        let mut sequence = Sequence::new(history, stage, episode);
        for omission in [Omission::Background, Omission::Routine, Omission::Causes] {
            let lines: usize = sequence.rows.iter().map(|row| row.lines.len()).sum();
            if lines > recap::MAX_LINES && episode.subject.partition().is_some() && !episode.is_write() {
                sequence = Sequence::build(history, stage, episode, Some(MAX_ROWS), omission);
            }
        }
        sequence
    }

    fn build(
        history: &History,
        stage: &Stage<'_>,
        episode: &Episode,
        max_rows: Option<usize>,
        omission: Omission,
    ) -> Sequence {
        let wording = Wording::new(stage);
        let recording = Recording::new(history, episode);
        let mut table = Table::choose(wording, &recording);
        let mut steps = selection::steps(wording, &recording, &table);
        omission.trim_table(&recording, &mut table);
        omission.trim_steps(wording, &recording, &table, &mut steps);
        let mut rows = rows::group(wording, &recording, &table, steps);
        if let Some(max_rows) = max_rows {
            rows = folding::cycles(wording, rows);
            folding::middle(wording, &mut rows, max_rows);
        }
        rows::label_times(wording, &mut rows, episode.start);
        table.fill(wording, &recording, &mut rows);
        let columns = columns::choose(wording, &recording, &rows);
        Sequence {
            episode: *episode,
            title: remarks::title(wording, &recording),
            cause: Episode { outcome: None, harms: harms::Harms::default(), ..*episode }.title(stage),
            caveat: kraftscope_words::cluster_caveat(stage.words.lang, history.genesis()),
            first_number: 1,
            premise: remarks::premise(wording, &recording),
            footnote: remarks::footnote(wording, &recording, &table, &rows, omission),
            headings: table.headings(wording, &recording),
            names: columns
                .iter()
                .flat_map(|column| &column.nodes)
                .map(|&id| (id, wording.name(id)))
                .collect(),
            lang: stage.words.lang,
            initial: recording.initial,
            columns,
            rows,
        }
    }
}
