//! Grades answers and archives that earlier releases and other programs have written.

mod answers;
mod archives;
mod named_answers;
