//! The menus of the drawings, of a broker, and of the two settings.

use crate::i18n::{Lang, tr};
use crate::model::{BoardMenu, Overlay, PageMsg, Popup};
use crate::platform::dom;
use crate::run::select::WindowPoint;
use crate::screens::drafts::{self, DraftMsg};
use crate::screens::whiteboard::edit::{Edit, RowEdit};
use crate::screens::whiteboard::{BoardMsg, Whiteboard};
use crate::view::screens::Link;
use crate::view::screens::drafts::shorten;
use crate::widgets::text;
use kraftscope_whiteboard::{Cell, Drawing, EXAMPLES, Example, Kind, Row};
use yew::prelude::*;

/// An entry of a menu.
#[derive(Debug)]
pub(crate) struct Entry {
    /// Its test id.
    pub id: String,
    /// Its label.
    pub content: Html,
    /// Whether it is ticked, if it is a choice.
    pub is_chosen: Option<bool>,
    /// What a click sends.
    pub msg: BoardMsg,
}

fn entry(name: &str, label: String, is_chosen: Option<bool>, msg: BoardMsg) -> Entry {
    Entry { id: format!("board-{name}"), content: label.into(), is_chosen, msg }
}

/// A button that opens a menu below itself.
pub(super) fn opener(menu: BoardMenu, class: &'static str, content: Html, link: &Link) -> Html {
    let id = match menu {
        BoardMenu::Examples => "board-examples".to_owned(),
        BoardMenu::Row(row) => format!("board-broker-{}", row + 1),
        BoardMenu::HighWatermark => "board-hw".to_owned(),
        BoardMenu::MinIsr => "board-min-isr".to_owned(),
    };
    let onclick = link.0.reform(move |event: MouseEvent| {
        let (x, y) = dom::below_button(&event);
        PageMsg::Open(Overlay::Popup(Popup::Board(menu), WindowPoint { x, y })).into()
    });
    html! { <button type="button" {class} data-testid={id} aria-haspopup="dialog" {onclick}>{ content }</button> }
}

/// The key of a menu's name, and its entries.
pub(crate) fn menu(menu: BoardMenu, board: &Whiteboard, lang: Lang) -> (&'static str, Vec<Entry>) {
    let drawing = &board.contents.drawing;
    let choice =
        |label: String, is_chosen, edit| entry("value", label, Some(is_chosen), BoardMsg::Edit(edit));
    match menu {
        BoardMenu::Examples => {
            let mut entries = own_drawings(board, lang);
            entries.extend(examples(drawing.kind, lang));
            (list_key(board), entries)
        }
        BoardMenu::Row(row) => ("board.role", roles(&board.state(), row, lang)),
        BoardMenu::HighWatermark => {
            let longest = drawing.rows.iter().map(Row::end).max().unwrap_or(0);
            let values = [None].into_iter().chain((0..=longest).map(Some));
            let entry = |value| {
                choice(
                    watermark_label(value, lang),
                    value == drawing.high_watermark,
                    Edit::HighWatermark(value),
                )
            };
            ("scene.hw.name", values.map(entry).collect())
        }
        BoardMenu::MinIsr => {
            let current = drawing.min_insync_replicas.unwrap_or(1);
            let entry = |value: usize| choice(value.to_string(), value == current, Edit::MinIsr(value));
            ("board.min-isr", (1..=drawing.rows.len()).map(entry).collect())
        }
    }
}

pub(super) fn watermark_label(stated: Option<usize>, lang: Lang) -> String {
    stated.map_or_else(|| tr(lang, "board.automatic"), |offset| offset.to_string())
}

pub(super) fn example_title(example: &Example, lang: Lang) -> String {
    tr(lang, &format!("board.example.{}", example.id))
}

/// The key of the name of the menu with the examples, which says whether the user's other drawings are there too.
pub(super) fn list_key(board: &Whiteboard) -> &'static str {
    let has_others = drafts::Kind::Drawing.drafts().iter().any(|text| *text != board.address);
    if has_others { "board.drawings" } else { "board.examples" }
}

/// A drawing's text in one line.
pub(super) fn summary(address: &str) -> String {
    let rows = address.lines().skip(1).map(|line| Vec::from_iter(line.split_whitespace()).join(" "));
    shorten(&Vec::from_iter(rows).join(" / "))
}

fn own_drawings(board: &Whiteboard, lang: Lang) -> Vec<Entry> {
    let drawing = |address: String| {
        if address == board.address {
            return entry("delete", tr(lang, "board.delete"), None, BoardMsg::Drafts(DraftMsg::Delete));
        }
        let content = [text("b", "", tr(lang, "board.own")), text("span", "note", summary(&address))];
        Entry {
            id: "board-own".to_owned(),
            content: content.into_iter().collect(),
            is_chosen: None,
            msg: BoardMsg::Load(address),
        }
    };
    let (open, others): (Vec<_>, Vec<_>) =
        drafts::Kind::Drawing.drafts().into_iter().partition(|address| *address == board.address);
    others.into_iter().chain(open).map(drawing).collect()
}

fn examples(kind: Kind, lang: Lang) -> Vec<Entry> {
    let example = |example: &Example| {
        let credit = example.credit.map(|credit| text("span", "note", credit.authors));
        Entry {
            id: format!("board-{}", example.id),
            content: [text("b", "", example_title(example, lang))].into_iter().chain(credit).collect(),
            is_chosen: None,
            msg: BoardMsg::Load(example.id.to_owned()),
        }
    };
    let blank = BoardMsg::Load(Drawing::new(kind, vec![Row::default(); 3]).to_stored_text());
    EXAMPLES.iter().map(example).chain([entry("blank", tr(lang, "board.blank"), None, blank)]).collect()
}

fn roles(state: &Drawing, index: usize, lang: Lang) -> Vec<Entry> {
    let Some(row) = state.rows.get(index) else { return Vec::new() };
    let mut entries = Vec::new();
    let mut add = |name: &str, is_chosen, edit| {
        entries.push(entry(name, tr(lang, &format!("board.row.{name}")), is_chosen, BoardMsg::Edit(edit)));
    };
    add("leader", Some(state.leader == Some(index)), Edit::Row(index, RowEdit::ToggleLeader));
    if state.kind == Kind::Partition {
        add("isr", Some(!row.out), Edit::Row(index, RowEdit::ToggleIsr));
    }
    add("down", Some(row.down), Edit::Row(index, RowEdit::ToggleDown));
    if index > 0 {
        add("up", None, Edit::Row(index, RowEdit::MoveUp));
    }
    add("clear", None, Edit::Cut(Cell { row: index, offset: 0 }));
    if state.rows.len() > *state.kind.rows().start() {
        add("remove", None, Edit::Row(index, RowEdit::Remove));
    }
    entries
}
