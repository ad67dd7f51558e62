//! Makes a playlist of a card's `beats` block: folded steps, which play only as far as the key beat.
//!
//! The steps apply while the stage shows the card's own run in its own scene. Otherwise, and on a card without such a
//! block, the reel finds the beats as it does in the sandbox.

use super::LessonState;
use crate::model::{Context, Notice};
use crate::run::reel::playlist::{Playlist, Script, Step};

impl LessonState {
    /// Computes the steps of the open card. If its `beats` block is wrong, the page reports it, and every beat plays.
    pub(super) fn load_storyboard(&self, cx: &mut Context) {
        cx.reel.playlist = None;
        if self.now().beats.is_empty() {
            return;
        }
        match playlist(self) {
            Ok(playlist) => cx.reel.playlist = Some(playlist),
            Err(what) => cx.notify(Notice::refusal(what)),
        }
    }
}

fn playlist(state: &LessonState) -> Result<Playlist, String> {
    let run = state.lesson.card_run(state.index)?;
    let storyboard = run.storyboard(state.now())?;
    let script = Script {
        subject: run.subject,
        interventions: run.history.interventions().to_vec(),
        end: state.ends,
        precedes_attempt: state.now().goal.is_some() && !state.progress().shown,
    };
    Ok(Playlist {
        start: state.start,
        steps: storyboard.steps.into_iter().map(Step::from).collect(),
        key: storyboard.key,
        script: Some(script),
        ..Playlist::default()
    })
}
