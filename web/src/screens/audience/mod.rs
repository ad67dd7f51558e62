//! How an audience takes part in a presentation without a server: a QR code for what is on the screen, and a show of
//! hands that the lecturer counts. Both are overlays, so neither moves the presentation.

mod ballot;
mod code;
mod hands;
mod keys;
mod tally;
#[cfg(test)]
mod tests;

pub(crate) use code::view as code_view;
pub(crate) use hands::view as hands_view;
pub(crate) use keys::key_message;

use super::drill::OpenQuestion;
use super::{Context, Screens};
use crate::model::Model;
use ballot::Ballot;
use code::Invitation;
use tally::{Tally, TallyMsg};

/// Messages for the QR code and the show of hands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AudienceMsg {
    /// Show the QR code.
    ShowCode,
    /// Show the code of the link with this index.
    SelectLink(usize),
    /// Use this address of a hosted copy in links. An empty one is forgotten.
    SetAddress(String),
    /// Show the counts for the current question.
    ShowHands,
    /// Change the counts.
    Count(TallyMsg),
    /// Close the counts, and continue with the most popular answer.
    Continue,
}

/// The state of both overlays.
#[derive(Debug, Default)]
pub struct Audience {
    pub(super) invitation: Invitation,
    /// The counts of this class, by [`Ballot::id`]. The question that was opened last comes last.
    tallies: Vec<(String, Tally)>,
    ballot: Option<Ballot>,
}

pub(super) fn update(screens: &mut Screens, msg: AudienceMsg, cx: &mut Context<'_>) {
    match msg {
        AudienceMsg::ShowCode => code::open(screens, cx),
        AudienceMsg::SelectLink(index) => screens.audience.invitation.selected = index,
        AudienceMsg::SetAddress(address) => code::set_address(screens, &address, cx),
        AudienceMsg::ShowHands => hands::open(screens, cx),
        AudienceMsg::Count(msg) => hands::count(screens, msg, cx),
        AudienceMsg::Continue => hands::finish(screens, cx),
    }
}

/// The drill's question on the screen, in a plan or in a round.
fn open_question(screens: &Screens, model: &Model) -> Option<OpenQuestion> {
    if model.shows_slide() { screens.plan.open_question(model) } else { screens.drill.open_question() }
}
