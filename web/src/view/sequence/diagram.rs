//! The diagram, with an element over everything that can be clicked. Its header stays in view while the rows scroll.

use super::fit;
use super::spot::{self, Button};
use crate::model::PageMsg;
use crate::platform::dom;
use crate::run::select::{Ask, WindowPoint};
use crate::view::props::Dispatcher;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::sequence::{Entry, Options, Sequence, Spot};
use kraftscope_scenes::{Picture, Target, svg};
use yew::prelude::*;

/// The diagram at this scale, in a room of this size.
pub(super) fn diagram(
    sequence: &Sequence,
    options: Options,
    is_projected: bool,
    size: (f64, f64),
    scale: f64,
    send: &Dispatcher,
) -> Html {
    // A projector shows the rows one by one, unless the class predicts the values in those ahead.
    let is_growing = is_projected && options.hidden_from.is_none();
    let rows = if is_growing { options.current.map_or(0, |row| row + 1) } else { sequence.rows.len() };
    let diagram = fit::draw(sequence, rows, size, scale, options);
    let mut body = diagram.picture;
    let items = body.items.extract_if(.., |item| item.key.starts_with("header")).collect();
    let header =
        Picture { width: body.width, height: diagram.header_height, scale, items, targets: Vec::new() };
    let entries = sequence.entries(options);
    let spots = diagram.spots.iter().map(|&(spot, area)| {
        // A label and its arrow are the same spot, and share a tab stop.
        let is_last = || diagram.spots.iter().rfind(|it| it.0 == spot).is_some_and(|it| it.1 == area);
        let is_current = options.current == Some(spot::row_of(spot)) && is_last();
        let button = Button {
            label: label(sequence, &entries, spot),
            style: Some(place(area, scale)),
            ..Button::of(spot, is_current, send)
        };
        spot::button(button, Html::default())
    });
    let style = format!("width:{:.1}px;--header:{:.1}px", body.width * scale, header.height * scale);
    html! {
        <div class="seq-diagram" data-testid="sequence-diagram" {style}>
            <div class="seq-header">{ picture(&header) }{ for body.targets.iter().map(|target| node(target, scale, send)) }</div>
            { picture(&body) }
            { for spots }
        </div>
    }
}

fn picture(picture: &Picture) -> Html {
    html! { <div aria-hidden="true">{ Html::from_html_unchecked(svg::document(picture).into()) }</div> }
}

fn place(area: Rect, scale: f64) -> String {
    let [left, top, width, height] = [area.x, area.y, area.w, area.h].map(|length| length * scale);
    format!("left:{left:.0}px;top:{top:.0}px;width:{width:.0}px;height:{height:.0}px")
}

/// A node's card opens its menu, as in the picture.
fn node(target: &Target, scale: f64, send: &Dispatcher) -> Html {
    let hit = target.hit;
    let send = send.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        let (x, y) = dom::below_button(&event);
        send.now(PageMsg::Ask(Ask::Click(hit.into(), WindowPoint { x, y })));
    });
    let label = Some(target.label.clone());
    let style = Some(place(target.area, scale));
    let button = Button { class: "seq-node", id: None, label, style, is_current: true, onclick };
    spot::button(button, Html::default())
}

/// The tooltip of a spot. An arrow's starts with Kafka's name for the message.
fn label(sequence: &Sequence, entries: &[Entry], spot: Spot) -> Option<String> {
    match spot {
        Spot::Row(row) => sequence.rows[row].is_fold.then(|| entries[row].lines.concat()),
        Spot::Value { row, index } => Some(sequence.describe_value(&entries[row], index)),
        Spot::Message { row, index } => {
            let lines = sequence.rows[row].lines.iter().zip(&entries[row].lines);
            let mut messages =
                lines.flat_map(|(line, text)| line.messages().iter().map(move |it| (it, text)));
            messages.nth(index).map(|(message, text)| format!("{} · {text}", message.packet.api()))
        }
    }
}
