//! The picture: a lane for each broker, with the colours, marks and labels of the Partition scene.
//!
//! A scene needs a running cluster, which an impossible drawing does not have, so this is a grid of buttons.

use super::menus;
use crate::i18n::{Lang, t, tr};
use crate::model::BoardMenu;
use crate::platform::{dom, focus};
use crate::screens::whiteboard::cells::{MIN_COLUMNS, cell_id, columns};
use crate::screens::whiteboard::pen::PenMsg;
use crate::screens::whiteboard::{BoardMsg, keys};
use crate::view::screens::Link;
use crate::widgets::{count, emblem, parent, text};
use kraftscope_core::id::NodeId;
use kraftscope_core::normalise::fold;
use kraftscope_core::view::Health;
use kraftscope_scenes::Palette;
use kraftscope_scenes::emblem::Emblem;
use kraftscope_whiteboard::{Cell, Drawing, Epoch, Kind, Row};
use yew::prelude::*;

/// What the picture shows.
pub(super) struct Figure<'a> {
    pub(super) lang: Lang,
    /// Without a high watermark, the picture does not say what is committed.
    pub(super) state: &'a Drawing,
    pub(super) columns: usize,
    pub(super) colours: Palette,
    /// The cells that break a rule, or that a follower discards.
    pub(super) marked: &'a [Cell],
    /// In a history, the state before this step.
    pub(super) before: Option<&'a Drawing>,
    /// The rows that vote in this step.
    pub(super) voters: &'a [usize],
    /// `None` for a picture that cannot be changed.
    pub(super) editor: Option<Editor<'a>>,
}

#[derive(Clone, Copy)]
pub(super) struct Editor<'a> {
    pub(super) link: &'a Link,
    pub(super) cursor: Cell,
    /// A click leaves the arrow keys to the remote.
    pub(super) is_presented: bool,
}

fn cell_of(event: &Event) -> Option<Cell> {
    let id = dom::target_id(event);
    let (broker, offset) = id.strip_prefix("board-cell-")?.split_once('-')?;
    Some(Cell { row: broker.parse::<usize>().ok()? - 1, offset: offset.parse().ok()? })
}

/// The CSS value of an epoch's colour.
pub(super) fn colour(colours: &Palette, epoch: Epoch) -> String {
    format!("var(--record-{})", colours.colour(epoch))
}

fn epoch_at(drawing: &Drawing, cell: Cell) -> Option<Epoch> {
    *drawing.rows.get(cell.row)?.cells.get(cell.offset)?
}

impl<'a> Figure<'a> {
    /// A picture without marks, which cannot be changed.
    pub(super) fn of(state: &'a Drawing, lang: Lang) -> Figure<'a> {
        Figure {
            lang,
            state,
            columns: columns(state),
            colours: Palette::default().with(state.epochs()),
            marked: &[],
            before: None,
            voters: &[],
            editor: None,
        }
    }

    pub(super) fn view(&self) -> Html {
        let rows = self.state.rows.len();
        let style = format!("--rows: {rows}; --columns: {}", self.columns);
        let lanes: Html = (0..rows).map(|row| self.lane(row)).collect();
        let mut ruler = vec![text("span", "board-unit", tr(self.lang, "scene.offset"))];
        ruler.extend((0..self.columns).map(|offset| text("span", "", offset.to_string())));
        html! {
            <div class="board-figure" {style} data-kind={self.state.kind.name()} data-dense={(self.columns > MIN_COLUMNS).to_string()}>
                <div class="board-ruler" aria-hidden="true">{ for ruler }</div>
                { self.surface(lanes) }
                { self.watermark().unwrap_or_default() }
            </div>
        }
    }

    /// The element around the lanes, which handles the events of all cells.
    fn surface(&self, lanes: Html) -> Html {
        let Some(Editor { link, is_presented, .. }) = self.editor else {
            return parent("div", "board-lanes", vec![lanes]);
        };
        let pen = link.0.reform(|msg| BoardMsg::Pen(msg).into());
        let onpointerdown = pen.reform(|event: PointerEvent| PenMsg::Press(cell_of(&event)));
        let onpointerleave = pen.reform(|_: PointerEvent| PenMsg::Press(None));
        let onpointerover = pen.filter_reform(|event: PointerEvent| {
            if event.buttons() != 1 || event.pointer_type() == "touch" {
                return None;
            }
            cell_of(&event).map(PenMsg::Drag)
        });
        let ends: Vec<usize> = self.state.rows.iter().map(Row::end).collect();
        let onkeydown = pen.filter_reform(move |event: KeyboardEvent| {
            if event.ctrl_key() || event.meta_key() || event.alt_key() {
                return None;
            }
            let cell = cell_of(&event)?;
            let msg = keys::in_cell(&fold(&event.key()), cell, *ends.get(cell.row)?);
            // Any other key ends a stroke, so that Enter counts as a click.
            Some(msg.inspect(|_| event.prevent_default()).unwrap_or(PenMsg::Press(None)))
        });
        let onclick = pen.filter_reform(|event: MouseEvent| cell_of(&event).map(PenMsg::Click));
        let onmousedown = is_presented.then(|| Callback::from(|event: MouseEvent| focus::decline(&event)));
        html! {
            <div class="board-lanes" role="group" aria-label={tr(self.lang, "board.keys")} {onpointerdown} {onpointerleave} {onmousedown}
                onpointerover={move |event| { onpointerover.emit(event); }}
                onkeydown={move |event| { onkeydown.emit(event); }}
                onclick={move |event| { onclick.emit(event); }}>{ lanes }</div>
        }
    }

    fn lane(&self, index: usize) -> Html {
        let rows = &self.state.rows;
        let is_member = self.state.kind == Kind::Partition && !rows[index].out;
        let opens_isr = is_member && rows[..index].iter().all(|row| row.out);
        let label = match self.state.min_insync_replicas {
            Some(minimum @ 2..) => count(self.lang, "scene.isr.minimum", minimum),
            _ => tr(self.lang, "scene.isr.brief"),
        };
        let committed = self.committed(&rows[index]);
        html! {
            <div class={classes!("board-band", is_member.then_some("is-isr"))}>
                if opens_isr { { text("p", "board-isr", label) } }
                <div class={classes!("board-lane", rows[index].down.then_some("is-down"))}>
                    { self.heading(index) }
                    { for (0..self.columns).map(|offset| self.cell(Cell { row: index, offset }, committed)) }
                </div>
            </div>
        }
    }

    /// How many of a row's records are committed. Those on an abandoned branch are not, even below the high watermark.
    fn committed(&self, row: &Row) -> Option<usize> {
        let rows = &self.state.rows;
        let most_recent = || rows.iter().max_by_key(|row| (row.cells.last(), row.cells.len()));
        let reference = self.state.leader.map(|leader| &rows[leader]).or_else(most_recent)?;
        let fork = row.cells.iter().zip(&reference.cells).position(|(own, other)| own != other);
        Some(self.state.high_watermark?.min(fork.unwrap_or(usize::MAX)))
    }

    fn heading(&self, index: usize) -> Html {
        let row = &self.state.rows[index];
        let leads = self.state.leader == Some(index);
        let (class, key) = match (row.down, row.out) {
            (true, true) => ("is-down", "board.role.gone"),
            (true, false) => ("is-down", "scene.down"),
            (false, true) => ("", "scene.outside"),
            _ if leads => ("is-leader", "scene.leader"),
            _ if self.voters.contains(&index) => ("is-voter", "board.role.voter"),
            _ => ("", "scene.follower"),
        };
        let health = if row.down { Health::Down } else { Health::Up };
        let figure = Emblem::of(NodeId::broker(index as u16 + 1)).with_health(health);
        let content = html! {
            <>
                { emblem::large(if leads { figure.leader() } else { figure }) }
                { text("b", "", count(self.lang, "board.broker", index + 1)) }
                { text("span", class, tr(self.lang, key)) }
            </>
        };
        match self.editor {
            Some(editor) => menus::opener(BoardMenu::Row(index), "board-name", content, editor.link),
            None => parent("p", "board-name", vec![content]),
        }
    }

    fn cell(&self, cell: Cell, committed: Option<usize>) -> Html {
        let epoch = epoch_at(self.state, cell);
        let earlier = self.before.map_or(epoch, |before| epoch_at(before, cell));
        let is_open = epoch.is_some() && committed.is_some_and(|end| cell.offset >= end);
        let is_marked = self.marked.contains(&cell);
        let look = match (earlier, epoch) {
            (None, None) if cell.offset == self.state.rows[cell.row].end() => "is-empty is-next",
            (None, None) => "is-empty",
            (Some(_), None) => "is-gone",
            _ if earlier == epoch => "is-record",
            _ => "is-record is-new",
        };
        let class =
            classes!("board-cell", look, is_open.then_some("is-open"), is_marked.then_some("is-marked"));
        // A new record comes from the leader's lane.
        let lanes_to_leader = self.state.leader.unwrap_or(cell.row) as isize - cell.row as isize;
        let style =
            epoch.map(|epoch| format!("--fill: {}; --from: {lanes_to_leader}", colour(&self.colours, epoch)));
        let name = epoch.or(earlier).map(|epoch| format!("e{epoch}")).unwrap_or_default();
        let length = name.len().to_string();
        let Some(editor) = self.editor else {
            return html! { <span {class} {style} data-length={length}>{ name }</span> };
        };
        let key = match epoch {
            None => "board.cell.empty",
            Some(_) if is_open => "board.cell.open",
            Some(_) => "board.cell",
        };
        let args = [
            ("broker", (cell.row + 1).to_string()),
            ("offset", cell.offset.to_string()),
            ("epoch", name.clone()),
        ];
        html! {
            <button type="button" {class} {style} id={cell_id(cell)} data-length={length} aria-label={t(self.lang, key, &args)}
                tabindex={if cell == editor.cursor { "0" } else { "-1" }}>{ name }</button>
        }
    }

    /// The line and its label. An invisible slider above the label lets every kind of input move it.
    fn watermark(&self) -> Option<Html> {
        let offset = self.state.high_watermark?;
        let key = if self.state.kind == Kind::Raft { "scene.commit-index" } else { "scene.hw" };
        let column = offset.min(self.columns);
        Some(html! {
            <div class="board-watermark" style={format!("--at: {column}")}>
                if let Some(Editor { link, .. }) = self.editor {
                    <input type="range" data-testid="board-slider" min="0" max={self.columns.to_string()} value={column.to_string()}
                        aria-label={tr(self.lang, "scene.hw.name")} onchange={link.on::<Event>(BoardMsg::EndGesture.into())}
                        oninput={link.on_input(|value| BoardMsg::Slide(value.parse().unwrap_or(0)))} />
                }
                <p data-testid="board-watermark">{ count(self.lang, key, offset) }</p>
            </div>
        })
    }
}
