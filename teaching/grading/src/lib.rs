//! Homework, from the task that an instructor sets to the grades in a course system.
//!
//! Start with [`Task`], [`Answer`] and [`Grader`]. An answer records what the student did, and the grader replays it.
//! [`gather`] finds answers in files, and a [`Gradebook`] takes their points. [`Quiz`] exports a lesson's questions, and
//! [`scorm`] packages a task for a course system.

mod answer;
mod archive;
mod cells;
#[cfg(test)]
mod drill_tests;
mod encoding;
mod gather;
mod grade;
mod gradebook;
mod headings;
#[cfg(test)]
mod homework_tests;
#[cfg(test)]
mod incident_tests;
mod lesson_rubric;
mod missed;
mod moments;
mod moodle;
mod name;
mod origin;
mod questions;
mod quiz;
mod replay;
mod round;
mod rubric;
pub mod scorm;
mod sheet;
mod similarity;
mod task;
#[cfg(test)]
mod tests;
mod text;
mod work;
mod zip_writer;

pub use answer::{Answer, Reply};
pub use archive::{MAX_ARCHIVE_BYTES, MAX_FILE_BYTES, is_archive};
pub use gather::{Found, Submission, gather};
pub use grade::{GradedReply, Grader, ItemMark, JudgeRule, Mark, Replay, Verdict};
pub use gradebook::{
    Column, FillOptions, Filled, Gradebook, GradebookError, Note, Recipients, Remark, Target, UnknownColumn,
    UnknownMaximum,
};
pub use lesson_rubric::LessonRubric;
pub use missed::missed;
pub use origin::Origin;
pub use round::{DRILL_QUESTIONS, DRILL_SEEDS, seed_without_repeats};
pub(crate) use rubric::ITEM_POINTS;
pub use rubric::{Rubric, Score};
pub use sheet::{Say, cell, csv, max_points, table, table_with_titles, with_maximum};
pub use similarity::Sign;
pub(crate) use similarity::resembles;
pub use work::Work;

pub use questions::{Format, Quiz};
pub use task::{Choice, Enter, Question, Task};
