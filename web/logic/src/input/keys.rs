//! Keyboard shortcuts, including the keys that a presentation remote sends.

use crate::activities::compare::CompareMsg;
use crate::activities::what_if::WhatIfMsg;
use crate::model::{ActMsg, Msg, Overlay, PageMsg, PresentMsg, SequenceMsg, TimeMsg, WhyMsg};

/// A key press, using the browser's key names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Press<'a> {
    /// The key: `a`, `ArrowLeft`, ` `.
    pub key: &'a str,
    /// Shift is held.
    pub shift: bool,
    /// Control or Command is held.
    pub control: bool,
    /// Alt is held.
    pub alt: bool,
    /// The focus is in a text field.
    pub typing: bool,
    /// The focus is on a button or link, which Space and Enter activate.
    pub on_button: bool,
}

impl Press<'_> {
    /// Whether it is a letter, a digit or punctuation, without a modifier other than Shift.
    pub fn is_character(&self) -> bool {
        self.key.chars().count() == 1 && self.key != " " && !self.control && !self.alt
    }
}

/// The shortcuts listed in the help, in order, each with the translation key of its description.
pub const HELP: &[(&str, &str)] = &[
    ("Space", "keys.play"),
    ("→", "keys.forward"),
    ("←", "keys.back"),
    ("Shift →", "keys.notable"),
    ("Shift ←", "keys.back-notable"),
    ("PgDn PgUp .", "keys.remote"),
    ("Home End", "keys.ends"),
    ("+ −", "keys.speed"),
    ("U", "keys.until"),
    ("1 … 9", "keys.select"),
    ("M", "keys.menu"),
    ("K", "keys.kill"),
    ("R", "keys.restart"),
    ("P", "keys.pause"),
    ("C", "keys.cut"),
    ("Ctrl Z", "keys.undo"),
    ("S", "keys.sequence"),
    ("W", "keys.why"),
    ("I", "keys.what-if"),
    ("Backspace", "keys.return"),
    ("V", "keys.compare"),
    ("/ Ctrl K", "keys.search"),
    ("F", "keys.present"),
    ("?", "keys.help"),
    ("Esc", "keys.close"),
];

/// The shortcuts for presentation mode, where they take precedence.
pub const LECTURE: &[(&str, &str)] = &[
    ("PgDn PgUp → ←", "keys.lecture"),
    ("Home", "keys.lecture-begin"),
    ("0 … 9", "keys.vote"),
    ("H", "keys.hands"),
    ("Q", "keys.code"),
    ("B .", "keys.black"),
    ("N", "keys.notes"),
    ("T", "keys.text"),
];

/// Maps a key press to a message. `None` leaves the key to the browser. In presentation mode the remote's keys take
/// precedence.
pub fn message(press: Press<'_>, presenting: bool) -> Option<Msg> {
    let lecture = if presenting { of_lecture(press) } else { None };
    lecture.map(Msg::from).or_else(|| anywhere(press))
}

/// Like [`message`] on a page without a stage, where most keys belong to the browser.
pub fn message_on_page(press: Press<'_>) -> Option<Msg> {
    let is_general =
        |msg: &Msg| matches!(msg, Msg::Page(PageMsg::Close | PageMsg::Open(Overlay::Search | Overlay::Help)));
    anywhere(press).filter(is_general)
}

/// Maps the remote's keys and other presentation shortcuts. Remotes send F5 to start, which otherwise reloads the page.
fn of_lecture(press: Press<'_>) -> Option<PresentMsg> {
    // The remote also works while an incident's terminal has the focus.
    let typing = press.typing && !press.key.starts_with("Page") && press.key != "F5";
    if press.control || press.alt || typing || (press.on_button && matches!(press.key, " " | "Enter")) {
        return None;
    }
    Some(match (press.key, press.shift) {
        ("PageDown", _) | ("ArrowRight" | "ArrowDown", false) => PresentMsg::Advance(TimeMsg::Forward),
        ("PageUp", _) | ("ArrowLeft" | "ArrowUp", false) => PresentMsg::Back(TimeMsg::Back),
        (" ", _) => PresentMsg::Advance(TimeMsg::Toggle),
        ("Home", _) => PresentMsg::Begin,
        ("b" | "B" | ".", _) => PresentMsg::Black,
        ("F5", _) => PresentMsg::Light,
        ("t" | "T", _) => PresentMsg::Text,
        ("n" | "N", _) => PresentMsg::Notes,
        (digit, _) => PresentMsg::Vote(digit.parse().ok().filter(|number| *number <= 9)?),
    })
}

fn anywhere(press: Press<'_>) -> Option<Msg> {
    if press.key == "Escape" {
        return Some(PageMsg::Close.into());
    }
    if press.alt {
        return None;
    }
    if press.control {
        return match press.key {
            "k" | "K" => Some(PageMsg::Open(Overlay::Search).into()),
            "z" | "Z" if !press.typing => Some(ActMsg::Undo.into()),
            _ => None,
        };
    }
    if press.typing || (press.on_button && matches!(press.key, " " | "Enter")) {
        return None;
    }
    time(press).or_else(|| other(press.key))
}

fn time(press: Press<'_>) -> Option<Msg> {
    let msg = match (press.key, press.shift) {
        (" ", _) => TimeMsg::Toggle,
        ("ArrowRight", false) | ("PageDown", _) => TimeMsg::Forward,
        ("ArrowLeft", false) | ("PageUp", _) => TimeMsg::Back,
        ("ArrowRight", true) => TimeMsg::ForwardNotable,
        ("ArrowLeft", true) => TimeMsg::BackNotable,
        (".", _) => TimeMsg::Toggle,
        ("Home", _) => TimeMsg::ToStart,
        ("End", _) => TimeMsg::ToEnd,
        ("+" | "=", _) => TimeMsg::Faster,
        ("-" | "_", _) => TimeMsg::Slower,
        _ => return None,
    };
    Some(msg.into())
}

fn other(key: &str) -> Option<Msg> {
    Some(match key {
        "u" | "U" => PageMsg::Open(Overlay::Until).into(),
        "/" => PageMsg::Open(Overlay::Search).into(),
        "?" => PageMsg::Open(Overlay::Help).into(),
        "f" | "F" => PresentMsg::Toggle.into(),
        "s" | "S" => SequenceMsg::Toggle.into(),
        "w" | "W" => WhyMsg::Toggle.into(),
        "i" | "I" => WhatIfMsg::List.into(),
        "Backspace" => PageMsg::Return.into(),
        "v" | "V" => CompareMsg::Toggle.into(),
        "m" | "M" | "ContextMenu" => PageMsg::MenuOfSelected.into(),
        "k" | "K" => ActMsg::Kill.into(),
        "r" | "R" => ActMsg::Restart.into(),
        "p" | "P" => ActMsg::Pause.into(),
        "c" | "C" => ActMsg::Cut.into(),
        digit => {
            let number = digit.parse::<u8>().ok().filter(|number| (1..=9).contains(number))?;
            PageMsg::SelectBroker(number).into()
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pressed(key: &str) -> Option<Msg> {
        message(Press { key, ..Press::default() }, false)
    }

    #[test]
    fn a_presentation_remote_controls_playback() {
        assert_eq!(pressed("PageDown"), Some(TimeMsg::Forward.into()));
        assert_eq!(pressed("PageUp"), Some(TimeMsg::Back.into()));
        assert_eq!(pressed("."), Some(TimeMsg::Toggle.into()));
    }

    #[test]
    fn in_a_presentation_a_remote_advances_and_blanks_the_screen() {
        let pressed = |key| message(Press { key, ..Press::default() }, true);
        assert_eq!(pressed("PageDown"), Some(PresentMsg::Advance(TimeMsg::Forward).into()));
        assert_eq!(pressed("PageUp"), Some(PresentMsg::Back(TimeMsg::Back).into()));
        assert_eq!(
            [pressed("b"), pressed(".")],
            [Some(PresentMsg::Black.into()), Some(PresentMsg::Black.into())]
        );
        assert_eq!(pressed("2"), Some(PresentMsg::Vote(2).into()));
        assert_eq!(
            (pressed("F5"), super::message(Press { key: "F5", ..Press::default() }, false)),
            (Some(PresentMsg::Light.into()), None)
        );
        assert_eq!(pressed("k"), Some(ActMsg::Kill.into()));
    }

    #[test]
    fn shift_steps_to_the_next_notable_event() {
        assert_eq!(pressed("ArrowRight"), Some(TimeMsg::Forward.into()));
        let leap = Press { key: "ArrowRight", shift: true, ..Press::default() };
        assert_eq!(message(leap, false), Some(TimeMsg::ForwardNotable.into()));
    }

    #[test]
    fn only_escape_is_a_shortcut_while_typing() {
        let typed = |key| message(Press { key, typing: true, ..Press::default() }, false);
        assert_eq!([typed("k"), typed(" "), typed("ArrowLeft")], [None, None, None]);
        assert_eq!(typed("Escape"), Some(PageMsg::Close.into()));
    }

    #[test]
    fn space_on_a_button_presses_the_button() {
        let press = |key| message(Press { key, on_button: true, ..Press::default() }, false);
        assert_eq!(press(" "), None);
        assert_eq!(press("ArrowRight"), Some(TimeMsg::Forward.into()));
    }

    #[test]
    fn control_keys_are_left_to_the_browser_except_two() {
        let press = |key| message(Press { key, control: true, ..Press::default() }, false);
        assert_eq!(press("k"), Some(PageMsg::Open(Overlay::Search).into()));
        assert_eq!(press("z"), Some(ActMsg::Undo.into()));
        assert_eq!([press("r"), press("p"), press("f")], [None, None, None]);
    }

    #[test]
    fn digits_select_brokers() {
        assert_eq!(pressed("3"), Some(PageMsg::SelectBroker(3).into()));
        assert_eq!([pressed("0"), pressed("10"), pressed("x")], [None, None, None]);
    }
}
