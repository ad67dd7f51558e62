//! What a `scene` block can add to its picture: a number on each record, or a chart in its place.

use crate::Lesson;
use kraftscope_scenes::RecordLabel;

/// A chart that takes the place of the picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CardChart {
    /// `chart failover`: recorded controller failovers, with a slider for the number of partitions.
    Failover,
    /// `chart designs`: a table of the three designs.
    Designs,
}

/// One such line.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Extra {
    Label(RecordLabel),
    Chart(CardChart),
}

impl Extra {
    /// `None` for any other line of a `scene` block.
    pub(crate) fn parse(line: &str) -> Option<Result<Extra, String>> {
        let mut words = line.split_whitespace();
        Some(match (words.next()?, words.next(), words.next()) {
            ("label", Some("epochs"), None) => Ok(Extra::Label(RecordLabel::Epoch)),
            ("label", Some("sequences"), None) => Ok(Extra::Label(RecordLabel::Sequence)),
            ("label", Some("log-ends"), None) => Ok(Extra::Label(RecordLabel::LogEnds)),
            ("label", ..) => Err(format!(
                "'{line}' names no label: write 'label epochs', 'label sequences' or 'label log-ends'"
            )),
            ("chart", Some("failover"), None) => Ok(Extra::Chart(CardChart::Failover)),
            ("chart", Some("designs"), None) => Ok(Extra::Chart(CardChart::Designs)),
            ("chart", ..) => {
                Err(format!("'{line}' names no chart: write 'chart failover' or 'chart designs'"))
            }
            _ => return None,
        })
    }
}

fn extras(lines: &[String]) -> impl Iterator<Item = Extra> {
    lines.iter().rev().filter_map(|line| Extra::parse(line)?.ok())
}

impl Lesson {
    /// The number that this card shows on its records.
    pub fn record_label(&self, card: usize) -> Option<RecordLabel> {
        extras(self.scene_block(card)).find_map(|extra| match extra {
            Extra::Label(label) => Some(label),
            Extra::Chart(_) => None,
        })
    }

    /// The chart of this card. Unlike the rest of a `scene` block, it does not carry over to later cards.
    pub fn chart(&self, card: usize) -> Option<CardChart> {
        extras(&self.cards.get(card)?.scene).find_map(|extra| match extra {
            Extra::Chart(chart) => Some(chart),
            Extra::Label(_) => None,
        })
    }
}
