//! What the user does on the stage. Each activity has one folder with its state, messages, logic, view and tests.
//!
//! Its state implements [`Activity`](crate::model::activity::Activity), and its functions drive the model's run and
//! player. Its `view` module belongs to the view layer and its `menu` module to the input layer; the rest needs no
//! browser. [`open`], [`restore`] and [`present`] are not activities: they lead to them.

pub mod answer_story;
pub mod challenge;
pub mod claim;
pub mod compare;
pub mod consequence;
pub mod demonstration;
pub mod drawn;
pub mod exercise;
pub mod lesson;
pub mod live;
pub mod open;
pub mod present;
pub mod restore;
pub mod visit;
pub mod what_if;

/// Short names for the states that tests look at.
macro_rules! test_accessors {
    ($($name:ident: $state:ty,)*) => {
        #[cfg(any(test, feature = "testing"))]
        pub trait States {
            $(fn $name(&self) -> Option<&$state>;)*
        }

        #[cfg(any(test, feature = "testing"))]
        impl States for dyn crate::model::activity::Activity {
            $(fn $name(&self) -> Option<&$state> {
                self.get()
            })*
        }
    };
}

test_accessors! {
    lesson: lesson::LessonState,
    challenge: challenge::ChallengeState,
    claim: claim::ClaimState,
    comparison: compare::Compare,
    exercise: exercise::ExerciseState,
    what_if: what_if::WhatIfState,
}
