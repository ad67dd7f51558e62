//! `--score`: the instructor's score for a free-text reply.

use kraftscope_grading::{GradedReply, Mark};
use std::str::FromStr;

/// One `NAME:QUESTION=POINTS`.
#[derive(Clone, Debug)]
pub(super) struct Score {
    /// The answer's name or file, as the table shows it.
    name: String,
    /// The question's number, from 1.
    question: usize,
    percent: u8,
}

impl FromStr for Score {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Score, &'static str> {
        let parse = || {
            let (reply, points) = text.rsplit_once('=')?;
            let (name, question) = reply.rsplit_once(':')?;
            let points: f64 = points.trim().parse().ok().filter(|points| (0.0..=1.0).contains(points))?;
            let question = question.trim().parse().ok().filter(|number| *number > 0)?;
            Some(Score { name: name.to_owned(), question, percent: (points * 100.0).round() as u8 })
        };
        parse().ok_or("expected a name, a question's number and points from 0 to 1, as in 'Anna:2=0.5'")
    }
}

impl Score {
    /// Scores the reply in every answer under this name. They must all have the same text.
    pub(super) fn apply(&self, marks: &mut [Mark]) -> Result<(), String> {
        let Score { name, question, percent } = self;
        let named = marks.iter_mut().filter(|mark| mark.who == *name || mark.from == *name);
        let mut replies: Vec<&mut GradedReply> =
            named.filter_map(|mark| mark.replies.get_mut(question - 1)).collect();
        replies.retain(|reply| reply.right.is_none() && !reply.text.is_empty());
        let Some(first) = replies.first() else {
            return Err(format!(
                "'{name}' has no free-text reply to question {question}: run without --score and --sheet to list the \
                 names and replies"
            ));
        };
        if replies.iter().any(|reply| reply.text != first.text) {
            return Err(format!(
                "'{name}' has different replies to question {question}: score each under its name in the column From"
            ));
        }
        for reply in replies {
            reply.percent = Some(*percent);
        }
        Ok(())
    }
}
