//! The Group scene: partitions with their committed offset and lag, the members, and their coordinator.
//!
//! ```text
//! producer  ──┐    coordinator <─┐
//! partition <─┘ ╭─ member ───────┤
//! partition ────╯  member ───────┘
//! ```

pub(crate) mod lag;
mod layout;
mod members;
mod partitions;
mod record;
mod state;
mod tracks;

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::clients;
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
    let mut tracks = GroupTracks::new(areas.assignments, areas.gutter);

    if let Some(producer) = group.producer {
        let card = clients::producer(scene, &canvas, producer);
        layout.draw_card(scene, &mut canvas, card, areas.producer);
        tracks.connect_producer(producer.id, areas.producer);
    }
    members::draw(scene, &mut canvas, &group, &layout, areas.members, &mut tracks);
    for (row, area) in group.rows.iter().zip(layout.rows(areas.partitions)) {
        partitions::draw(scene, &mut canvas, row, area);
        tracks.connect_partition(&canvas, row, area.port());
        // The arrow of a partition that is given up takes the place of its line.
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
