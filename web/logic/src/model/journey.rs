//! Following a record: its journey is traced incrementally across frames, and can be replayed as beats.

use super::{Context, Effect, Model, Notice};
use crate::i18n::words::Words;
use crate::i18n::{capital, sentence};
use kraftscope_core::account::journey::{Journey, Moment, Trace, Track, next_value};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, StepId, Text, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::world::action::Action;
use std::rc::Rc;

/// The record being followed.
#[derive(Debug)]
pub struct Followed {
    trace: Trace,
    /// The version of the run's past that was traced.
    past: u64,
    /// Whether the dock was open before. It is closed while following, to make space.
    pub(super) dock: bool,
}

impl Followed {
    /// The journey traced so far.
    pub const fn journey(&self) -> &Rc<Journey> {
        self.trace.journey()
    }
}

/// A moment as a sentence.
pub fn describe_moment(words: &Words<'_>, moment: &Moment) -> String {
    let mut note_args = sentence::said(words, &moment.note);
    note_args.args.push(("at", words.node(moment.node)));
    note_args.args.push(("offset", moment.offset.unwrap_or_default().to_string()));
    let again = if moment.again { ".again" } else { "" };
    capital(&words.tell(&format!("journey.{}{again}", note_args.name), &note_args.args))
}

impl Model {
    /// Makes this producer send a record to this partition, and follows the record.
    pub(super) fn send_and_follow(&mut self, producer: NodeId, partition: TopicPartition) -> Vec<Effect> {
        let value = next_value(self.session.history().sim(), producer);
        let TopicPartition { topic, partition: number } = partition;
        let send = Command::Send { topic, partition: Some(number), key: Text::default(), count: 1 };
        let effects = self.update(super::ActMsg::Do(vec![Action::Call(producer, send)]).into());
        // The record was sent on a copy of the run.
        if self.origin().is_some() && !self.is_recording() {
            return effects;
        }
        if next_value(self.session.history().sim(), producer) > value {
            self.follow_record(Track { producer, value, partition });
            self.playback.play();
        } else if self.refusal().is_none() {
            self.notify(Notice::good("notice.journey.later", Vec::new()));
        }
        effects
    }
}

impl Context {
    /// Stops following the record.
    pub(super) fn unfollow(&mut self) {
        if let Some(followed) = self.followed.take() {
            self.panels.dock_open |= followed.dock;
        }
    }

    /// Starts following this record.
    pub fn follow_record(&mut self, track: Track) {
        self.close_menu();
        self.welcome = false;
        self.unfollow();
        let trace = Trace::new(track, self.session.history());
        let dock = std::mem::replace(&mut self.panels.dock_open, false);
        self.followed = Some(Followed { trace, past: self.session.past(), dock });
    }

    /// Traces the followed record through more of the run. Returns whether there was anything left to trace.
    pub(super) fn trace(&mut self, has_time: impl Fn() -> bool) -> bool {
        let history = self.stage.session.history();
        let slice_events = self.session.slice_events();
        let Some(followed) = &mut self.stage.followed else { return false };
        if followed.past != self.stage.session.past() {
            let known = followed.past + 1 == self.stage.session.past()
                && followed.trace.event() <= self.stage.session.same_until();
            if !known {
                followed.trace = Trace::new(followed.journey().track, history);
            }
            followed.past = self.stage.session.past();
        }
        let mut moved = false;
        while followed.trace.go_on(history, slice_events) {
            moved = true;
            if self.stage.playback.is_playing() || !has_time() {
                break;
            }
        }
        moved
    }

    /// Starts or stops playing the beats of the record's partition, from the start of its journey to the end.
    pub(super) fn toggle_replay(&mut self) {
        let Some(journey) = self.followed.as_ref().map(|followed| Rc::clone(followed.journey())) else {
            return;
        };
        self.playback.pause();
        let Some((first, last)) = journey.moments.first().zip(journey.moments.last()) else { return };
        if self.playback.end().is_some() {
            self.playback.lift_limit();
        } else {
            self.show_scene(Subject::Partition(journey.track.partition));
            self.session.seek(StepId(first.event.0.saturating_sub(1)));
            self.follow();
            self.player.loop_range = None;
            self.playback.play_until(last.event);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{ActMsg, PageMsg, TimeMsg};
    use crate::run::select::Ask;
    use kraftscope_core::account::journey::Picture;

    /// The opening cluster, just after its producer was asked to send a record to follow.
    fn followed() -> Model {
        let mut model = Model::sample();
        let partition = model.session.names().partition("orders-0").expect("the entry exists");
        model.update(PageMsg::Ask(Ask::Send(NodeId::producer(1), partition)).into());
        model
    }

    fn read(model: &Model) -> bool {
        let journey = model.followed.as_ref().map(|followed| Rc::clone(followed.journey()));
        journey.is_some_and(|journey| journey.moments.iter().any(|moment| moment.picture == Picture::Read))
    }

    /// Runs frames for up to a minute of wall time. Returns the milliseconds that elapsed until `done`.
    fn play(model: &mut Model, done: impl Fn(&Model) -> bool) -> u32 {
        for frame in 0..3750 {
            if done(model) {
                return frame * 16;
            }
            model.work(|| true);
            model.pass(16.0, || true);
        }
        panic!("the expected state was never reached");
    }

    #[test]
    fn a_sent_record_is_followed_to_its_consumer_and_then_replayed_as_beats() {
        let mut model = followed();
        assert!(model.playback.is_playing() && !model.panels.dock_open);
        play(&mut model, read);
        model.update(TimeMsg::Replay.into());
        assert!(matches!(model.subject(), Subject::Partition(_)));
        let wall = play(&mut model, |model| !model.playback.is_playing());
        assert!((8_000..15_100).contains(&wall) && model.playback.end().is_none(), "{wall} ms");
        model.update(PageMsg::Unfollow.into());
        assert!(model.followed.is_none());
    }

    #[test]
    fn changing_the_past_changes_the_journey() {
        let mut model = followed();
        play(&mut model, read);
        model.update(ActMsg::Undo.into());
        model.work(|| true);
        assert!(!read(&model), "the record was never sent");
    }
}
