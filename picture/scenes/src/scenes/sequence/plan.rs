//! Measures a sequence, and places its columns and rows. Hiding values or choosing a row moves nothing.

use super::legend::Legend;
use super::{Column, Sequence};
use crate::geometry::Rect;
use crate::parts::figure::CROWN_RISE;
use crate::picture::layout::{Fonts, space};
use crate::text::{bold_width_of, width_of, wrap_bold};

pub(super) const FONT: f64 = Fonts::WIDE.small;
pub(super) const TEXT_HEIGHT: f64 = 18.0;
/// The height of an arrow with its label, or of a mark.
pub(super) const LINE_HEIGHT: f64 = 26.0;
pub(super) const MARGIN: f64 = space::LOOSE;
/// The width of a row's number.
pub(super) const BADGE: f64 = 26.0;
/// The space on either side of the text in a mark or a cell.
pub(super) const PADDING: f64 = 9.0;
/// The least and the most space that a row has around its lines.
const ROW_PADDING: (f64, f64) = (2.0, 44.0);
/// The least and the greatest size of the figure at the head of a lifeline.
const FIGURE: (f64, f64) = (24.0, 44.0);
/// The most figures that a shared column shows.
pub(super) const MAX_FIGURES: usize = 3;
/// The most by which a column of the diagram, and one of the table, grows on a wide stage.
const MAX_COLUMN_GROWTH: f64 = 220.0;
const MAX_CELL_GROWTH: f64 = 30.0;
/// A longer label is shortened. Only users' names can be that long.
pub(super) const MAX_LABEL_WIDTH: f64 = 640.0;

/// Lines of text that are centred in a part of the picture's width.
#[derive(Clone, Debug)]
pub(super) struct Title {
    pub(super) lines: Vec<String>,
    pub(super) left: f64,
    pub(super) width: f64,
}

#[derive(Debug, Default)]
pub(super) struct Plan {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) premise: Vec<String>,
    pub(super) legend: Legend,
    pub(super) footnote: Vec<String>,
    /// The figures and names of the nodes. Labels stay between its left and right edges.
    pub(super) header: Rect,
    /// The size of those figures.
    pub(super) figure: f64,
    pub(super) columns: Vec<Title>,
    pub(super) groups: Vec<Title>,
    pub(super) headings: Vec<Title>,
    pub(super) rows: Vec<Rect>,
}

impl Title {
    /// A compact title has two lines.
    fn new(text: &str, is_compact: bool, padding: f64) -> Title {
        let halves =
            text.match_indices(' ').map(|(at, _)| vec![text[..at].to_owned(), text[at + 1..].to_owned()]);
        // A number stays with its name if there is another place to break.
        let narrowest = halves
            .min_by_key(|lines| (lines[1].starts_with(|c: char| c.is_ascii_digit()), widest(lines) as u32));
        let lines = match narrowest {
            Some(lines) if is_compact => lines,
            _ => vec![text.to_owned()],
        };
        Title { left: 0.0, width: widest(&lines) + 2.0 * padding, lines }
    }

    pub(super) fn centre(&self) -> f64 {
        self.left + self.width / 2.0
    }
}

pub(super) fn widest(lines: &[String]) -> f64 {
    lines.iter().map(|line| bold_width_of(line, FONT)).fold(0.0, f64::max)
}

fn total(titles: &[Title]) -> f64 {
    titles.iter().map(|title| title.width).sum()
}

/// Shares some width among titles.
fn widen(titles: &mut [Title], by: f64) {
    let share = by.max(0.0) / titles.len() as f64;
    for title in titles {
        title.width += share;
    }
}

fn line_up(titles: &mut [Title], mut left: f64) {
    for title in titles {
        title.left = left;
        left += title.width;
    }
}

pub(super) fn height_of(titles: &[Title]) -> f64 {
    titles.iter().map(|title| title.lines.len()).max().unwrap_or(0) as f64 * TEXT_HEIGHT
}

impl Plan {
    pub(super) fn new(sequence: &Sequence, (width, height): (f64, f64)) -> Plan {
        let mut plan = Plan::across(sequence, width, false, false);
        for is_table_compact in [false, true] {
            if plan.width > width {
                plan = Plan::across(sequence, width, true, is_table_compact);
            }
        }
        plan.place_rows(sequence, height);
        plan
    }

    fn across(sequence: &Sequence, width: f64, are_names_compact: bool, is_table_compact: bool) -> Plan {
        let times = sequence.rows.iter().map(|row| width_of(&row.time, FONT)).fold(0.0, f64::max);
        let gutter = MARGIN + BADGE + times + 2.0 * space::NORMAL;
        // A second line would cost more height than it saves width, if it had only a number.
        let name = |column: &Column| {
            let is_long = column.nodes.len() > 1 || !column.title.ends_with(|c: char| c.is_ascii_digit());
            let mut title = Title::new(&column.title, are_names_compact && is_long, space::SNUG);
            title.width = title.width.max(column.nodes.len().min(MAX_FIGURES) as f64 * FIGURE.1);
            title
        };
        let mut columns: Vec<Title> = sequence.columns.iter().map(name).collect();
        let lines = sequence.rows.iter().flat_map(|row| &row.lines);
        let labels: Vec<String> = lines
            .flat_map(|line| [false, true].map(|is_masked| sequence.drawn_label(line, is_masked)))
            .collect();
        let mut diagram = total(&columns).max(widest(&labels).min(MAX_LABEL_WIDTH) + 2.0 * PADDING + 1.0);
        let (mut groups, mut headings) = measure_table(sequence, is_table_compact);

        let least = gutter + diagram + space::NORMAL + total(&headings) + MARGIN;
        let spare = (width - least).max(0.0);
        let table_growth = (spare / 5.0).min(MAX_CELL_GROWTH * headings.len() as f64);
        widen(&mut headings, table_growth);
        diagram += (spare - table_growth).min(MAX_COLUMN_GROWTH * columns.len() as f64);
        let growth = diagram - total(&columns);
        widen(&mut columns, growth);
        line_up(&mut columns, gutter);
        line_up(&mut headings, gutter + diagram + space::NORMAL);
        for (group, members) in groups.iter_mut().zip(group_ranges(sequence)) {
            group.left = headings[members.start].left;
            group.width = total(&headings[members]);
        }
        let header = Rect::new(gutter, 0.0, diagram, 0.0);
        Plan { width: width.max(least), header, columns, groups, headings, ..Plan::default() }
    }

    fn place_rows(&mut self, sequence: &Sequence, height: f64) {
        let text_width = self.width - 2.0 * MARGIN;
        let wrap = |text: &str| match text {
            "" => Vec::new(),
            _ if width_of(text, FONT) <= text_width => vec![text.to_owned()],
            _ => wrap_bold(text, text_width, FONT),
        };
        self.premise = wrap(&sequence.premise);
        self.legend = Legend::new(sequence, text_width);
        self.footnote = wrap(&sequence.footnote);
        self.header.y = space::HAIR + self.premise.len() as f64 * (TEXT_HEIGHT + space::TIGHT);
        let footer = self.legend.end.y + self.footnote.len() as f64 * TEXT_HEIGHT + space::LOOSE;
        let lines: usize = sequence.rows.iter().map(|row| row.lines.len()).sum();
        let count = sequence.rows.len().max(1) as f64;
        let free = height - self.header.y - space::HAIR - footer - lines as f64 * LINE_HEIGHT;
        let table = height_of(&self.groups) + height_of(&self.headings) + space::HAIR;
        // The figures take the table's height, and what the rows can spare.
        let names = height_of(&self.columns);
        let heads = table.max(free - count * (ROW_PADDING.0 + space::SNUG)) - names;
        self.figure = (heads / (1.0 + CROWN_RISE)).floor().clamp(FIGURE.0, FIGURE.1);
        self.header.h = table.max((self.figure * (1.0 + CROWN_RISE)).floor() + names);
        let mut top = self.header.bottom() + space::HAIR;
        let spare = (free - self.header.h) / count;
        // A sequence that must scroll anyway need not be cramped.
        let padding = if spare < ROW_PADDING.0 { space::LOOSE } else { spare.min(ROW_PADDING.1).floor() };
        for row in &sequence.rows {
            let area = Rect::new(
                space::TIGHT,
                top,
                self.width - space::NORMAL,
                row.lines.len() as f64 * LINE_HEIGHT + padding,
            );
            top = area.bottom();
            self.rows.push(area);
        }
        self.height = top + footer;
    }

    /// The lower edge of the last row.
    pub(super) fn bottom(&self) -> f64 {
        self.rows.last().unwrap_or(&self.header).bottom()
    }
}

/// The indexes of the headings under each shared title.
fn group_ranges(sequence: &Sequence) -> impl Iterator<Item = std::ops::Range<usize>> {
    sequence.headings.chunk_by(|a, b| a.group == b.group).scan(0, |end, members| {
        *end += members.len();
        Some(*end - members.len()..*end)
    })
}

/// The shared titles and the headings, at their least widths.
fn measure_table(sequence: &Sequence, is_compact: bool) -> (Vec<Title>, Vec<Title>) {
    let mut headings = Vec::new();
    for (index, heading) in sequence.headings.iter().enumerate() {
        let mut title = Title::new(&heading.title, is_compact, space::SNUG);
        let cells = sequence.rows.iter().map(|row| bold_width_of(&row.cells[index].text, FONT));
        title.width = title.width.max(cells.fold(0.0, f64::max) + 2.0 * PADDING + space::NORMAL);
        headings.push(title);
    }
    let mut groups = Vec::new();
    for range in group_ranges(sequence) {
        let text = &sequence.headings[range.start].group;
        let members = &mut headings[range];
        let available = total(members);
        let group = Title::new(text, is_compact && bold_width_of(text, FONT) > available, space::NORMAL);
        widen(members, group.width - available);
        groups.push(group);
    }
    (groups, headings)
}
