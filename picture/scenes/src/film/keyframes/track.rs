//! The keyframes of one item.

use super::channel::{Channel, keyframes};
use super::template::{self, HOLE};
use crate::Item;
use crate::clip::{Items, visible};
use crate::geometry::Point;
use crate::svg;
use serde::Serialize;
use std::rc::Rc;

/// The first and the last sample in which an item is shown, the number of its markup in an [`Items`] table, and a
/// channel for each hole in that markup.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Track(pub usize, pub usize, pub usize, pub Vec<Channel>);

/// Collects the consecutive samples of an item.
#[derive(Debug)]
pub(super) struct Recorder {
    first: usize,
    /// The item in the latest sample, neither moved nor faded.
    item: Item,
    /// Never empty.
    samples: Vec<Sample>,
}

/// An item in one frame. Most items only move or fade as a whole, so their shapes are written once.
#[derive(Debug)]
struct Sample {
    shift: Point,
    opacity: f64,
    /// The markup of the item without its shift and its opacity.
    markup: Rc<str>,
}

impl Recorder {
    pub(super) fn new(first: usize, item: Item) -> Recorder {
        let Item { shift, opacity, .. } = item;
        let item = at_rest(item);
        let markup = svg::markup(&visible(&item)).into();
        Recorder { first, item, samples: vec![Sample { shift, opacity, markup }] }
    }

    /// Whether it has this item in the previous sample.
    pub(super) fn awaits(&self, sample: usize, item: &Item) -> bool {
        self.first + self.samples.len() == sample && self.item.key == item.key
    }

    /// Adds the next sample, or returns the item if more than its numbers has changed.
    pub(super) fn push(&mut self, item: Item) -> Result<(), Box<Item>> {
        let Item { shift, opacity, .. } = item;
        let mut markup = Rc::clone(&self.samples[self.samples.len() - 1].markup);
        if item.shapes != self.item.shapes || item.title != self.item.title {
            let item = at_rest(item);
            let changed = svg::markup(&visible(&item));
            if !template::is_alike(&markup, &changed) {
                return Err(Box::new(Item { shift, opacity, ..item }));
            }
            markup = changed.into();
            self.item = item;
        }
        self.samples.push(Sample { shift, opacity, markup });
        Ok(())
    }

    /// The track, unless the item is never seen. It has one transparent sample at each end of a fade.
    pub(super) fn track(&self, items: &mut Items) -> Option<Track> {
        let is_seen = |sample: &Sample| sample.opacity > 0.0 && &*sample.markup != "<g></g>";
        let from = self.samples.iter().position(is_seen)?.saturating_sub(1);
        let to = (self.samples.iter().rposition(is_seen)? + 1).min(self.samples.len() - 1);
        let mut writer = Writer { first: self.first + from, markup: String::new(), channels: Vec::new() };
        writer.group(&self.samples[from..=to]);
        writer.shapes(&self.samples[from..=to]);
        Some(Track(self.first + from, self.first + to, items.number(writer.markup), writer.channels))
    }
}

fn at_rest(item: Item) -> Item {
    Item { shift: Point::default(), opacity: 1.0, ..item }
}

/// Writes a track's markup and channels.
struct Writer {
    first: usize,
    markup: String,
    channels: Vec<Channel>,
}

impl Writer {
    /// The start of the item's group, with its shift and its opacity.
    fn group(&mut self, samples: &[Sample]) {
        self.markup += "<g";
        if samples.iter().any(|sample| sample.shift != Point::default()) {
            self.markup += " transform=\"translate(";
            self.number(samples.iter().map(|sample| sample.shift.x));
            self.markup += " ";
            self.number(samples.iter().map(|sample| sample.shift.y));
            self.markup += ")\"";
        }
        if samples.iter().any(|sample| sample.opacity < 1.0) {
            self.markup += " opacity=\"";
            self.number(samples.iter().map(|sample| sample.opacity));
            self.markup += "\"";
        }
    }

    /// The rest of the group.
    fn shapes(&mut self, samples: &[Sample]) {
        let contents = samples.iter().map(|sample| &sample.markup["<g".len()..]);
        if samples.iter().all(|sample| sample.markup == samples[0].markup) {
            self.markup.extend(contents.take(1));
            return;
        }
        let parts: Vec<Vec<&str>> = contents.map(template::split).collect();
        for (index, part) in parts[0].iter().enumerate() {
            if parts.iter().all(|other| other[index] == *part) {
                self.markup += part;
            } else {
                let parse =
                    |other: &Vec<&str>| other[index].parse().expect("the samples differ only in numbers");
                self.number(parts.iter().map(parse));
            }
        }
    }

    /// A number that has these values in consecutive samples.
    fn number(&mut self, values: impl Iterator<Item = f64>) {
        let values: Vec<i32> = values.map(|value| (value * 100.0).round() as i32).collect();
        if values.iter().all(|value| *value == values[0]) {
            self.markup += &(f64::from(values[0]) / 100.0).to_string();
        } else {
            self.markup += HOLE;
            self.channels.push(keyframes(self.first, &values));
        }
    }
}
