//! The keys of both overlays. Counts are typed as messages, so they can be entered in the speaker window too.

use super::{AudienceMsg, TallyMsg};
use crate::input::keys::Press;
use crate::model::{Model, Overlay, PageMsg};
use crate::screens::AppMsg;

/// The message for a key that means something else than in the rest of a presentation.
pub fn key_message(press: Press<'_>, model: &Model) -> Option<AppMsg> {
    let presses_button = press.on_button && matches!(press.key, " " | "Enter");
    if !model.presentation.is_on || model.page.is_some() || press.control || press.alt || presses_button {
        return None;
    }
    let shows_code = model.overlay == Some(Overlay::Code);
    Some(match press.key {
        key if model.overlay == Some(Overlay::Hands) => return while_counting(key),
        "PageDown" | "PageUp" if shows_code => PageMsg::Close.into(),
        _ if press.typing => return None,
        "q" | "Q" | " " | "Home" | "Backspace" if shows_code => PageMsg::Close.into(),
        key if shows_code && key.starts_with("Arrow") => PageMsg::Close.into(),
        "q" | "Q" => AudienceMsg::ShowCode.into(),
        "h" | "H" => AudienceMsg::ShowHands.into(),
        _ => return None,
    })
}

fn while_counting(key: &str) -> Option<AppMsg> {
    let msg = match key {
        "h" | "H" | "PageUp" | "ArrowLeft" | "Home" => return Some(PageMsg::Close.into()),
        "q" | "Q" => return Some(AudienceMsg::ShowCode.into()),
        "PageDown" | "ArrowRight" => return Some(AudienceMsg::Continue.into()),
        "Enter" | " " | "ArrowDown" => TallyMsg::Next,
        "ArrowUp" => TallyMsg::Previous,
        "Backspace" => TallyMsg::Erase,
        "v" | "V" => TallyMsg::VoteAgain,
        digit => TallyMsg::Digit(digit.parse().ok()?),
    };
    Some(AudienceMsg::Count(msg).into())
}
