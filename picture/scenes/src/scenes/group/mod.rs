//! The Group scene: partitions with their committed offset and lag, the members, and their coordinator.
//!
//! ```text
//!     producer ●       coordinator ■─╮
//! partition <──╯                     │
//! partition ─────> ● member        ♥─╯
//! ```

pub(crate) mod lag;
mod layout;
mod members;
mod partitions;
mod record;
mod state;
mod tracks;

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::Card;
use crate::parts::slots::Align;
use crate::parts::{clients, portrait};
use crate::picture::place::Place;
use kraftscope_core::id::Text;
use layout::Layout;
use state::Group;
use std::rc::Rc;
use tracks::GroupTracks;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>, name: Text) -> Canvas<'a> {
    let group = Group::of(scene, name);
    let layout = Layout::choose(scene, &group);
    let mut canvas = Canvas::new(scene, layout.height());
    let areas = layout.arrange(canvas.area);
    let mut tracks = GroupTracks::new(areas.gutter, layout.has_ruler());

    if let Some(producer) = group.producer {
        let card = clients::producer(scene, &canvas, producer);
        tracks.connect_producer(producer.id, header(scene, &mut canvas, &layout, card, areas.producer));
    }
    members::draw(scene, &mut canvas, &group, &layout, &areas, &mut tracks);
    for (row, area) in group.rows.iter().zip(layout.rows(areas.partitions)) {
        partitions::draw(scene, &mut canvas, row, area);
        tracks.connect_partition(&canvas, row, area.shelf);
        // The arrow of a partition that is given up takes the place of its wire.
        let place = Place::Partition(row.view.partition);
        if !scene.is_after || scene.script.messages.iter().all(|message| message.trip.to != place) {
            tracks.draw_assignment(&mut canvas, row);
        }
    }
    // A group has no lag until it has a position.
    let has_started = group.rows.iter().any(|row| row.owner.is_some() || row.committed.is_some());
    if has_started && let Some(area) = areas.curve {
        lag::draw(&mut canvas, area, scene.time, group.rows.iter().map(|row| row.lag).sum());
    }
    canvas.tracks = Rc::new(tracks);
    canvas
}

/// Draws the producer or the coordinator, and returns the square of its figure.
fn header(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, layout: &Layout, card: Card, body: Rect) -> Rect {
    let areas = layout.header(body, portrait::title_width(scene, canvas, &card));
    let figure = areas.figure;
    portrait::draw(scene, canvas, card, body, areas, Align::Right);
    figure
}
