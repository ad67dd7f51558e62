//! A record in a partition's row. Its colour shows whether the group has read it, and not its epoch.

use super::state::Row;
use crate::geometry::Rect;
use crate::parts::Look;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::{Paint, Shape};
use crate::state::partitions::record_name;
use crate::text::{fit_number, width_of};
use kraftscope_core::id::Offset;
use kraftscope_core::view::CellView;
use kraftscope_words::Sign;

/// A record that was read is paler, but not grey: grey is dead.
const READ_OPACITY: f64 = 0.45;

pub(super) struct Record<'r> {
    pub(super) offset: Offset,
    /// Its content, if the view has it.
    pub(super) cell: Option<&'r CellView>,
    pub(super) look: Look,
    pub(super) status: Status,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Unread,
    Read,
    Skipped,
}

impl Status {
    pub(super) fn of(row: &Row<'_>, offset: Offset) -> Status {
        if offset >= row.position {
            Status::Unread
        } else if row.skipped.contains(&offset) {
            Status::Skipped
        } else {
            Status::Read
        }
    }
}

impl Record<'_> {
    /// Below a ruler, it needs no offset of its own.
    pub(super) fn shapes(&self, canvas: &Canvas<'_>, area: Rect, has_ruler: bool) -> Vec<Shape> {
        let layer = |paint| Shape::rect(area, radius::RECORD, paint);
        let colour = if self.look.offline { Paint::Line } else { Paint::Record(0) };
        let (ground, ink) = match self.status {
            Status::Unread => (layer(colour), Paint::Ink),
            Status::Read => (layer(colour).faded(READ_OPACITY), Paint::Quiet),
            Status::Skipped => (layer(Paint::WarningBed), Paint::Warning),
        };
        let is_unread = self.status == Status::Unread;
        let outline = layer(Paint::Hatch).edged(Paint::Blue, stroke::THIN);
        let hatch = outline.faded(f64::from(u8::from(self.is_hatched(canvas))));
        let [first, second] =
            if has_ruler { self.name(canvas, area, ink) } else { self.texts(canvas, area, ink) };
        let is_bold = is_unread && first.clone().bold().text_area().is_some_and(|text| text.w < area.w);
        vec![ground, hatch, if is_bold { first.bold() } else { first }, second]
    }

    pub(super) fn describe(&self, canvas: &Canvas<'_>) -> String {
        let stage = canvas.stage;
        let status = match self.status {
            Status::Unread if self.is_hatched(canvas) => "uncommitted",
            Status::Unread => "say.unread",
            Status::Read => "say.read",
            Status::Skipped => "say.skipped",
        };
        let name = self.cell.map(|cell| record_name(stage, cell));
        stage.at_offset(self.offset, name.into_iter().chain([stage.text(status)]))
    }

    fn is_hatched(&self, canvas: &Canvas<'_>) -> bool {
        self.status == Status::Unread
            && !self.look.committed
            && !canvas.stage.hidden.contains(&Sign::HighWatermark)
    }

    /// Its name in other scenes, and an empty text in place of a second line.
    fn name(&self, canvas: &Canvas<'_>, area: Rect, ink: Paint) -> [Shape; 2] {
        let fonts = canvas.fonts;
        let name = self.cell.map(|cell| record_name(canvas.stage, cell)).unwrap_or_default();
        let size =
            if width_of(&name, fonts.text) + space::TIGHT <= area.w { fonts.text } else { fonts.small };
        [fit_number(&name, area.w, size), String::new()]
            .map(|text| Shape::text(area.middle(), text, size, ink).centred().fitted(area.w))
    }

    /// The offset, which is what a group commits, and below it the record's name in other scenes, if that fits.
    fn texts(&self, canvas: &Canvas<'_>, area: Rect, ink: Paint) -> [Shape; 2] {
        let fonts = canvas.fonts;
        let has_two_lines = area.h >= 2.0 * line_height(fonts.small);
        let name = self.cell.map(|cell| record_name(canvas.stage, cell));
        let name =
            name.filter(|name| has_two_lines && width_of(name, fonts.small) <= area.w).unwrap_or_default();
        let apart = if has_two_lines { fonts.text / 2.0 } else { 0.0 };
        let number = fit_number(&self.offset.to_string(), area.w - space::HAIR, fonts.text);
        [
            Shape::text(area.middle().by(0.0, -apart), number, fonts.text, ink).centred(),
            Shape::text(area.middle().by(0.0, apart), name, fonts.small, ink).centred(),
        ]
    }
}
