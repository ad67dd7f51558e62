//! Former names of public items, grouped by the top-level module that defines them.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

pub(crate) mod cards {
    /// The former name of [`CardText`](crate::cards::CardText).
    #[deprecated(note = "renamed to CardText")]
    pub type Told = crate::cards::CardText;
}

pub(crate) mod glossary {
    /// The former name of [`TermMatch`](crate::glossary::TermMatch).
    #[deprecated(note = "renamed to TermMatch")]
    pub type Place = crate::glossary::TermMatch;
}

pub(crate) mod task {
    /// The former name of [`Submission`](crate::task::Submission).
    #[deprecated(note = "renamed to Submission")]
    pub type Handed = crate::task::Submission;

    /// The former name of [`GradedReply`](crate::task::GradedReply).
    #[deprecated(note = "renamed to GradedReply")]
    pub type Replied = crate::task::GradedReply;
}

impl crate::Lesson {
    /// The former name of [`Lesson::card_texts`](crate::Lesson::card_texts).
    #[deprecated(note = "renamed to card_texts")]
    pub fn told(&self) -> Result<Vec<crate::CardText>, String> {
        self.card_texts()
    }
}
