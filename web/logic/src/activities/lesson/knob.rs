//! A card's knob. Each position replaces the card's run with a run of its own, which is shown at its end.

use super::LessonState;
use crate::model::{Context, Notice};
use crate::run::session::Session;
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;
use kraftscope_tutorials::KnobResult;
use std::ops::Range;
use std::rc::Rc;

/// One bar of a knob.
#[derive(Clone, Debug, PartialEq)]
pub struct GaugeReading {
    /// The name of its figure.
    pub label: String,
    /// The figure at the knob's position.
    pub text: String,
    /// Where its bar starts and ends, as shares of the largest figure at any position.
    pub bar: Range<f64>,
}

impl LessonState {
    /// The index of the knob's position, if the card has a knob.
    pub fn knob_position(&self) -> Option<usize> {
        let knob = self.now().knob.as_ref()?;
        Some(self.progress().knob.filter(|position| *position < knob.positions.len()).unwrap_or(knob.start))
    }

    /// Whether the student has turned the knob to the position that the card asks for, now or earlier.
    pub fn is_knob_found(&self) -> bool {
        self.progress().is_knob_found
    }

    /// The result at that position.
    pub fn knob_result(&self) -> Option<&KnobResult> {
        self.knob_results.get(self.knob_position()?)
    }

    /// The bars at that position.
    pub fn gauges(&self) -> Vec<GaugeReading> {
        let Some((knob, result)) = self.now().knob.as_ref().zip(self.knob_result()) else {
            return Vec::new();
        };
        let mut readings = Vec::new();
        for (index, (gauge, reading)) in knob.gauges.iter().zip(&result.readings).enumerate() {
            let largest = self.timeline_seconds().unwrap_or_else(|| self.largest_reading(index..index + 1));
            readings.push(GaugeReading {
                label: gauge.label.clone(),
                text: reading.text.clone(),
                bar: reading.bar.start / largest..reading.bar.end / largest,
            });
        }
        readings
    }

    /// The length of the knob's timeline, if it has one. It is the same at every position.
    pub fn timeline_seconds(&self) -> Option<f64> {
        let knob = self.now().knob.as_ref().filter(|knob| knob.is_timeline)?;
        Some(self.largest_reading(0..knob.gauges.len()).ceil())
    }

    fn largest_reading(&self, gauges: Range<usize>) -> f64 {
        let readings = self.knob_results.iter().flat_map(|result| &result.readings[gauges.clone()]);
        readings.map(|reading| reading.bar.end).fold(f64::MIN_POSITIVE, f64::max)
    }

    /// The run with which the card opens.
    pub(super) fn opening(&self) -> Result<History, String> {
        match self.now().knob.as_ref().zip(self.knob_position()) {
            Some((knob, position)) => Ok(knob.run(&self.lesson, self.index, position)?.0),
            None => self.lesson.opening(self.index),
        }
    }

    /// Runs every position, because the largest figure sets the scale of a bar.
    pub(super) fn measure_knob(&mut self) {
        let results = self.now().knob.iter().flat_map(|knob| {
            (0..knob.positions.len())
                .map_while(|position| knob.result(&self.lesson, self.index, position).ok())
        });
        self.knob_results = Rc::new(results.collect());
    }

    pub(super) fn turn_knob(&mut self, cx: &mut Context, position: usize) {
        let Some(knob) = self.now().knob.as_ref().filter(|knob| position < knob.positions.len()) else {
            return;
        };
        let is_goal = position == knob.goal;
        let progress = self.progress_mut();
        progress.knob = Some(position);
        progress.is_knob_found |= is_goal;
        match self.opening() {
            Ok(history) => cx.session = Session::of(history),
            Err(what) => return cx.notify(Notice::refusal(what)),
        }
        cx.reset_view();
        self.start = Position::of(cx.session.history());
        self.stage_card(cx);
        cx.follow();
    }
}

#[cfg(test)]
mod tests {
    use crate::activities::lesson::LessonMsg;
    use crate::activities::lesson::pacing_tests::{open, state};
    use crate::i18n::Lang;
    use crate::model::{Model, PresentMsg};
    use kraftscope_tutorials::card_names::CardNames;

    fn at_knob() -> Model {
        open(Lang::English, "04-isr", CardNames::of("04-isr").find("lag-time").expect("the knob's card"))
    }

    #[test]
    fn a_position_changes_the_picture_and_the_gauges_but_not_the_next_card() {
        let mut model = at_knob();
        let before = state(&model).gauges();
        assert!(model.session.holds("isr orders-0 = 1,2"));
        model.send(LessonMsg::Turn(0));
        let after = state(&model).gauges();
        assert!(model.session.holds("isr orders-0 = 1") && !model.playback.is_playing());
        assert!(after[0].bar.end < before[0].bar.end && after[1].bar == before[1].bar, "{after:?}");
        assert!(before[2].bar.is_empty() && !after[2].bar.is_empty(), "{after:?}");
        let mut untouched = at_knob();
        for model in [&mut model, &mut untouched] {
            model.send(LessonMsg::Next);
        }
        assert_eq!(model.session.history().digest(), untouched.session.history().digest());
        model.send(LessonMsg::Previous);
        assert_eq!(state(&model).gauges(), after);
    }

    #[test]
    fn the_position_to_find_stays_found_and_earns_no_point() {
        let mut model = at_knob();
        let record = state(&model).record();
        let goal = state(&model).now().knob.as_ref().expect("a knob").goal;
        assert!(!state(&model).is_knob_found());
        for (position, is_found) in [(0, false), (goal, true), (0, true), (99, true)] {
            model.send(LessonMsg::Turn(position));
            assert_eq!(state(&model).is_knob_found(), is_found);
        }
        assert_eq!((state(&model).knob_position(), state(&model).record()), (Some(0), record));
    }

    #[test]
    fn a_number_key_turns_it_in_a_presentation() {
        let mut model = at_knob();
        model.send(PresentMsg::Toggle);
        model.send(PresentMsg::Vote(1));
        assert!(model.session.holds("isr orders-0 = 1"));
    }
}
