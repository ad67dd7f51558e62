//! Carries the messages that activities define.

use crate::activities::answer_story::OpenStory;
use crate::activities::challenge::ChallengeMsg;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::compare::ShowBeside;
use crate::activities::drawn::DrawnMsg;
use crate::activities::exercise::ExerciseMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::lesson::passage::OpenPassage;
use crate::activities::live::LiveMsg;
use crate::activities::open::OpenMsg;
use crate::activities::present::plan::PlanMsg;
use crate::activities::restore::RestoreMsg;
use crate::activities::visit::Visit;
use crate::activities::what_if::WhatIfMsg;
use crate::address::Place;
use crate::model::saved::SavedPlace;
use crate::model::{Effect, Model, Msg};
use std::rc::Rc;

/// A message that brings its own handler.
pub trait ActivityMsg {
    /// Applies the message, and returns the effects for the browser to perform.
    fn apply(self, model: &mut Model) -> Vec<Effect>;

    /// What it means to the activity that is open.
    fn intent(&self) -> Intent<'_> {
        Intent::Use
    }

    /// Whether it is refused while a job runs.
    fn waits_for_job(&self, _: &Model) -> bool {
        self.intent() != Intent::Stay
    }
}

/// What a message means to the activity that is open.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Intent<'a> {
    /// It opens or uses an activity.
    Use,
    /// It follows a link to this place.
    Visit(&'a Place),
    /// It restores these frames.
    Restore(&'a SavedPlace),
    /// It runs variants of the cluster.
    Vary,
    /// It ends no excursion and waits for no job.
    Stay,
}

impl Msg {
    /// Whether the browser's Back or Forward button has sent it.
    pub fn is_from_history(&self) -> bool {
        matches!(self, Msg::Activity(msg) if matches!(**msg, Envelope::Restore(RestoreMsg::Entry(..))))
    }

    /// What it means to the open activity, if it is an activity's message.
    pub fn intent(&self) -> Option<Intent<'_>> {
        if let Msg::Activity(msg) = self { Some(msg.intent()) } else { None }
    }
}

/// Defines the enum, and passes each method on to the message in it.
macro_rules! envelope {
    ($($variant:ident($msg:ty),)*) => {
        /// The message of any activity.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Envelope {
            $($variant($msg),)*
        }

        impl ActivityMsg for Envelope {
            fn apply(self, model: &mut Model) -> Vec<Effect> {
                match self {
                    $(Envelope::$variant(msg) => msg.apply(model),)*
                }
            }

            fn intent(&self) -> Intent<'_> {
                match self {
                    $(Envelope::$variant(msg) => msg.intent(),)*
                }
            }

            fn waits_for_job(&self, model: &Model) -> bool {
                match self {
                    $(Envelope::$variant(msg) => msg.waits_for_job(model),)*
                }
            }
        }

        $(impl From<$msg> for Msg {
            fn from(msg: $msg) -> Msg {
                Msg::Activity(Rc::new(Envelope::$variant(msg)))
            }
        })*
    };
}

envelope! {
    Open(OpenMsg),
    Restore(RestoreMsg),
    Plan(PlanMsg),
    Live(LiveMsg),
    Lesson(LessonMsg),
    Passage(OpenPassage),
    Challenge(ChallengeMsg),
    Task(TaskMsg),
    Claim(ClaimMsg),
    Drawn(DrawnMsg),
    Exercise(ExerciseMsg),
    Compare(CompareMsg),
    Beside(ShowBeside),
    WhatIf(WhatIfMsg),
    AnswerStory(OpenStory),
    Visit(Visit),
}
