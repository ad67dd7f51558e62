//! The menu of the open card: a challenge, a task or a claim.

use super::{Item, page};
use crate::address::Place;
use crate::model::{LinkMsg, TaskMsg};

/// The items in the card's menu.
pub fn of_card(place: &Place) -> Vec<Item> {
    match place {
        // Lessons, incidents, labs and plans have no card with a menu.
        Place::Lesson(..) | Place::Incident(..) | Place::Lab(..) | Place::Plan(_) => Vec::new(),
        Place::Claim(_) | Place::Claims => vec![page("link-claim", LinkMsg::Share)],
        Place::Run(_) | Place::Challenge(_) => {
            vec![page("link-challenge", LinkMsg::Share), page("set-task", TaskMsg::Set)]
        }
        Place::Task(_) | Place::Answer(_) => {
            vec![page("link-task", LinkMsg::Share), page("check-answers", TaskMsg::Check(String::new()))]
        }
    }
}
