//! Which stories of wrong answers a card plays or offers.

use super::LessonState;
use crate::activities::answer_story::OpenStory;

impl LessonState {
    /// The story that follows the answer that has just been given, unless it waits for the ending.
    pub(super) fn story_of_answer(&self) -> Option<OpenStory> {
        let story = self.now().story(self.progress().answer?)?;
        (!story.is_deferred).then_some(OpenStory(self.index, story.option?))
    }
}

/// The stories of a card whose script has run, the run of its knob, or the stories that have waited for the summary.
pub fn offered(state: &LessonState, is_homework: bool) -> Vec<OpenStory> {
    if let Some((knob, position)) = state.now().knob.as_ref().zip(state.knob_position()) {
        return Vec::from_iter(knob.has_story().then_some(OpenStory(state.index, position)));
    }
    let is_ending = !state.has_next();
    let mut cards = state.lesson.cards.iter().zip(&state.cards);
    if is_ending && is_homework && cards.any(|(card, it)| card.predict.is_some() && it.answer.is_none()) {
        return Vec::new();
    }
    let mut offers = Vec::new();
    for (card, step) in state.lesson.cards.iter().enumerate() {
        let is_concluded = card == state.index && state.progress().ran;
        let stories = step.stories.iter();
        let due = stories.filter(|story| if story.is_deferred { is_ending } else { is_concluded });
        offers.extend(due.filter_map(|story| Some(OpenStory(card, story.option?))));
    }
    // A summary has little room, so the student's own mistakes come first.
    let is_chosen = |&OpenStory(card, option): &OpenStory| state.cards[card].answer == Some(option);
    let first = offers.iter().copied().find(|offer| offer.0 != state.index);
    let has_chosen = offers.iter().any(|offer| offer.0 != state.index && is_chosen(offer));
    offers
        .retain(|offer| offer.0 == state.index || is_chosen(offer) || (!has_chosen && Some(*offer) == first));
    offers
}
