//! Brokers as rows, with a column of shelves for each partition.
//!
//! ```text
//! heading      orders-0   orders-1    producers
//!  ring ─ ♡ ■  [▢ ▢ ▢]╮   [▢ ▢  ]╮  ╭─
//!       ╰ ♡ ■  [▢ ▢  ]╯   [▢ ▢ ▢]╯  ╰─ consumers
//! ```
//!
//! `plan` chooses the sizes. A record travels in the gutter at the open end of its column's logs, so it passes no other
//! replica. `tracks` has the paths.

mod groups;
mod head;
mod heading;
mod plan;
mod tracks;

pub(super) use plan::Rows;

use super::clients::{self, Placement};
use super::state::State;
use super::{Drawing, replica, slot, spacious};
use crate::geometry::{Point, Rect};
use crate::parts::canvas::Scene;
use crate::parts::card::CardForm;
use crate::parts::{ground, split};
use crate::picture::layout::space;
use crate::scenes::control::DrawnRing;
use kraftscope_core::view::BrokerView;
use std::rc::Rc;
use tracks::Gutters;

impl Rows {
    pub(super) fn draw<'a>(&self, scene: &Scene<'a, '_>, state: &State<'_>) -> Drawing<'a> {
        let mut drawing = Drawing::new(scene, self.frame);
        let areas = self.arrange(state);
        let ring = self.draw_ring(state, &mut drawing, &areas);
        let mut gutters = Gutters {
            port: ring.as_ref().map(|ring| ring.port),
            trunk: self.frame.is_narrow.then_some(self.frame.content().x + space::NORMAL + space::HAIR),
            lanes: areas.lanes,
            bus: self.table.right() + self.bus / 2.0,
            gutter: self.gutter,
            brokers: Vec::new(),
            replicas: Vec::new(),
            clients: Vec::new(),
        };
        for (index, row) in state.rows.iter().enumerate() {
            let column = self.column(index, areas.headings);
            let area = Rect { w: column.w + self.gutter - space::TIGHT, ..column };
            let bottom = areas.rows.last().map_or(area.bottom(), |(_, row)| row.bottom());
            heading::draw(state, &mut drawing, row, area, bottom);
        }
        groups::draw(self, state, &mut drawing, &areas);
        for (broker, row) in &areas.rows {
            self.draw_row(state, &mut drawing, &mut gutters, broker, *row);
        }
        let stack: Vec<_> = areas.rows.iter().map(|(broker, row)| (broker.id, *row)).collect();
        split::tear_stack(&mut drawing.canvas, state.view, &stack, plan::ROW_GAP);
        match self.clients {
            Placement::Beside => clients::draw_right(state, &mut drawing, gutters.bus),
            Placement::Below => clients::draw_below(state, &mut drawing, areas.table, gutters.bus),
        }
        gutters.clients = std::mem::take(&mut drawing.grid.clients);
        drawing.canvas.tracks = Rc::new(gutters);
        if let Some(ring) = ring {
            ring.wires.join(&mut drawing.canvas);
        }
        drawing
    }

    fn draw_ring(
        &self,
        state: &State<'_>,
        drawing: &mut Drawing<'_>,
        areas: &plan::Areas<'_>,
    ) -> Option<DrawnRing> {
        let scene = state.scene;
        let plane = self.control?;
        let canvas = &mut drawing.canvas;
        if self.frame.is_narrow {
            return Some(plane.draw_block(scene, canvas, areas.block, 0.0));
        }
        let content = self.frame.content();
        let room = areas.table.y - space::HAIR - content.y;
        let lines = (1..=3).rfind(|lines| CardForm::Low(*lines).height(canvas.fonts) <= room).unwrap_or(1);
        let heading = (CardForm::Low(lines), self.table.x + self.head_width - space::NORMAL - content.x);
        let mut column = Rect { w: self.ring_width, ..content };
        if self.clients == Placement::Below {
            column.h = areas.table.bottom() - column.y;
        }
        groups::draw_round_trips(self, state, canvas, &mut column);
        Some(plane.draw_column(scene, canvas, column, heading))
    }

    fn draw_row(
        &self,
        state: &State<'_>,
        drawing: &mut Drawing<'_>,
        gutters: &mut Gutters,
        broker: &BrokerView,
        row: Rect,
    ) {
        let id = broker.id;
        let is_on_area = state.has_sites() || broker.rack.is_some();
        ground::band(&mut drawing.canvas, id, row, is_on_area);
        let line = self.shelf_line(row);
        let left = head::draw(self, state, drawing, broker, row);
        gutters.brokers.push((id, [left, Point::new(row.right(), line.middle().y)]));
        for (index, partition) in state.rows.iter().enumerate() {
            let Some(copy) = partition.view.copies.iter().find(|copy| copy.broker == id) else { continue };
            let area = self.column(index, line);
            let (own, records) = if self.frame.is_spacious {
                spacious::replica(state, drawing, partition, copy, area)
            } else {
                let own = replica::open(state, drawing, partition, copy, area, 0.0);
                slot::hang(drawing, own, area, self.replica_slot);
                (own, area)
            };
            gutters.replicas.push((own, Point::new(area.right(), records.middle().y)));
        }
    }
}
