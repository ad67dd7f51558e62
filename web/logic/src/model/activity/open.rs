//! The list of all activities.

use super::{Activity, Sandbox};
use crate::activities::answer_story::StoryState;
use crate::activities::challenge::ChallengeState;
use crate::activities::claim::ClaimState;
use crate::activities::compare::Compare;
use crate::activities::consequence::ConsequenceState;
use crate::activities::demonstration::DemonstrationState;
use crate::activities::drawn::DrawnState;
use crate::activities::exercise::ExerciseState;
use crate::activities::lesson::LessonState;
use crate::activities::live::Live;
use crate::activities::visit::VisitState;
use crate::activities::what_if::WhatIfState;
use crate::model::navigation::Home;
use std::ops::{Deref, DerefMut};

/// Defines the enum. A name after a variant becomes a method that returns its state.
macro_rules! activities {
    ($($variant:ident($state:ty) $(as $name:ident)?,)*) => {
        /// The activity of a frame. It dereferences to what all [activities](Activity) have in common.
        #[derive(Debug)]
        pub enum OpenActivity {
            $($variant(Box<$state>),)*
        }

        impl OpenActivity {
            $($(
                /// Its state, if it is that activity.
                pub fn $name(&self) -> Option<&$state> {
                    if let OpenActivity::$variant(state) = self { Some(state) } else { None }
                }
            )?)*
        }

        $(impl From<$state> for OpenActivity {
            fn from(state: $state) -> OpenActivity {
                OpenActivity::$variant(Box::new(state))
            }
        })*

        impl Deref for OpenActivity {
            type Target = dyn Activity;

            fn deref(&self) -> &Self::Target {
                match self {
                    $(OpenActivity::$variant(state) => &**state,)*
                }
            }
        }

        impl DerefMut for OpenActivity {
            fn deref_mut(&mut self) -> &mut Self::Target {
                match self {
                    $(OpenActivity::$variant(state) => &mut **state,)*
                }
            }
        }
    };
}

activities! {
    Sandbox(Sandbox),
    Home(Home),
    Live(Live) as live,
    Lesson(LessonState) as lesson,
    Challenge(ChallengeState) as challenge,
    Claim(ClaimState) as claim,
    Drawn(DrawnState) as drawn,
    Exercise(ExerciseState) as exercise,
    Demonstration(DemonstrationState) as demonstration,
    Comparison(Compare) as comparison,
    WhatIf(WhatIfState) as what_if,
    AnswerStory(StoryState) as answer_story,
    Consequence(ConsequenceState) as consequence,
    Visit(VisitState) as visit,
}
