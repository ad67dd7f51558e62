//! Shortcuts for the tests of this screen and of its view.

use crate::screens::exam::{ExamMsg, Field};

pub fn typed(field: Field, text: &str) -> [ExamMsg; 1] {
    [ExamMsg::Type(field, text.into())]
}
