//! How an audience takes part in a presentation without a server: a QR code for what is on the screen, and a show of
//! hands that the lecturer counts. Both are overlays, so neither moves the presentation.

mod ballot;
pub mod code;
mod hands;
mod keys;
pub mod tally;
#[cfg(test)]
mod tests;

pub use keys::key_message;

use super::drill::OpenQuestion;
use super::view_state::{View, ViewState};
use super::{Context, Screens};
use crate::model::{Model, Overlay};
use ballot::Ballot;
use code::Invitation;
use serde::{Deserialize, Serialize};
use tally::{Tally, TallyMsg};

/// Messages for the QR code and the show of hands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AudienceMsg {
    /// Show the QR code.
    ShowCode,
    /// Show the code of the link with this index.
    SelectLink(usize),
    /// The address of a hosted copy so far.
    TypeAddress(String),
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
    pub invitation: Invitation,
    ballot: Option<Ballot>,
    pub room: ViewState<Room>,
}

/// What the lecturer has entered.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Room {
    /// The counts of this class, by [`Ballot::id`]. The question that was opened last comes last.
    tallies: Vec<(String, Tally)>,
    /// The index of the link that the lecturer has chosen for the code.
    link: Option<usize>,
    /// The address of a hosted copy as it has been typed, until it is accepted.
    pub address: Option<String>,
    pub is_address_rejected: bool,
}

impl View for Room {
    const KEY: &str = "view.audience";
}

impl Audience {
    /// Forgets the previous class.
    pub(super) fn reset(&mut self) {
        *self.room = Room::default();
        self.ballot = None;
    }
}

/// Fills an overlay that was open before a reload, once the screen below it is back.
pub(super) fn sync(screens: &mut Screens, cx: &mut Context<'_>) {
    let is_ready = cx.model.job.is_none() && !screens.plan.is_resuming(cx.model);
    match cx.model.overlay {
        Some(Overlay::Hands) if is_ready && screens.audience.ballot.is_none() => {
            let counted = screens.audience.room.tallies.last().map(|(id, _)| id);
            let ballot = Ballot::on_screen(screens, cx.model).filter(|ballot| Some(&ballot.id) == counted);
            screens.audience.ballot = ballot;
        }
        Some(Overlay::Code) if is_ready && screens.audience.invitation.links.is_empty() => {
            code::invite(screens, cx)
        }
        _ => {}
    }
    screens.audience.room.save();
}

pub(super) fn update(screens: &mut Screens, msg: AudienceMsg, cx: &mut Context<'_>) {
    match msg {
        AudienceMsg::ShowCode => code::open(screens, cx),
        AudienceMsg::SelectLink(index) => {
            screens.audience.invitation.selected = index;
            screens.audience.room.link = Some(index);
        }
        AudienceMsg::TypeAddress(address) => screens.audience.room.address = Some(address),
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
