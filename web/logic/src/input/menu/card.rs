//! The menu of the open card: a challenge, a task or a claim.

use super::{Menu, page};
use crate::activities::challenge::task::TaskMsg;
use crate::address::Place;
use crate::i18n::tr;
use crate::model::{LinkMsg, Model};

/// The card's menu.
pub fn of_card(model: &Model) -> Menu {
    let first = match model.place() {
        Some(Place::Claim(_)) => vec![page("link-claim", LinkMsg::Share)],
        Some(Place::Run(_) | Place::Challenge(_)) => {
            vec![page("link-challenge", LinkMsg::Share), page("set-task", TaskMsg::Set)]
        }
        Some(Place::Task(_)) => {
            vec![page("link-task", LinkMsg::Share), page("check-answers", TaskMsg::Check(String::new()))]
        }
        _ => Vec::new(),
    };
    Menu { subject: tr(model.lang, "left.card"), fields: Vec::new(), writer: None, first, rest: Vec::new() }
}
