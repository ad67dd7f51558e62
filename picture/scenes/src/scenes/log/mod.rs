//! The Log scene: one replica, large, with its segments, their sizes and ages, and what a reader of it ends up with.

mod clients;
mod grid;
mod heading;
mod layout;
mod records;
mod segments;
mod table;
mod tracks;

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::{self, tier};
use crate::picture::place::Replica;
use crate::state::partitions;
use grid::Grid;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::view::{PartitionView, ReplicaView};
use layout::Layout;
use std::rc::Rc;
use tracks::LogTracks;

/// The replica that the scene shows.
#[derive(Clone, Copy)]
struct Log<'v> {
    row: &'v PartitionView,
    copy: &'v ReplicaView,
}

impl Log<'_> {
    const fn replica(self) -> Replica {
        Replica { partition: self.row.partition, broker: self.copy.broker }
    }

    fn has_sizes(self) -> bool {
        self.copy.log.cells.iter().any(|cell| cell.record.is_some_and(|record| record.size.is_some()))
    }

    /// The last stable offset, while there are records beyond it.
    fn last_stable(self) -> Option<Offset> {
        self.copy.log.last_stable.filter(|stable| *stable < self.copy.log.end)
    }
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>, partition: TopicPartition) -> Canvas<'a> {
    let row = scene.view.partitions.iter().find(|row| row.partition == partition);
    let Some(log) = row.and_then(|row| Some(Log { row, copy: row.shown()? })) else {
        return parts::absent(scene);
    };
    let layout = Layout::choose(scene, log);
    let mut canvas = Canvas::new(scene, layout.height());
    canvas.by_key = true;
    let areas = layout.arrange(canvas.area);
    let framed = partitions::framed(scene.framing, log.row).shown().unwrap_or(log.copy);
    let grid = Grid::fitting(&framed.log, areas.log.records, layout.lines());
    let mut tracks = LogTracks::new(scene, log, grid, &areas);

    heading::draw(scene, &mut canvas, log, grid, &areas.log);
    segments::shelves(scene, &mut canvas, log, grid);
    if layout.has_segments {
        segments::draw(scene, &mut canvas, log, grid);
    }
    records::draw(scene, &mut canvas, log, grid, layout.has_segments);
    if let Some(area) = areas.tier {
        tier::draw(scene, &mut canvas, log.row, area);
        tracks.connect_store(tier::segment_row(&canvas, area), tier::next_box(scene, &canvas, log.row, area));
    }
    if let Some(area) = areas.table {
        table::draw(&mut canvas, &log.copy.log, area);
    }
    clients::draw(scene, &mut canvas, log, &layout, &areas, &mut tracks);
    canvas.tracks = Rc::new(tracks);
    canvas
}
