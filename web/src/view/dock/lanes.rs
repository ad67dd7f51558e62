//! The timeline figure, with one lane per event category. Marks are painted as one column per pixel.

use super::figure::{Figure, HitInfo, Name};
use super::strip::{self, Strip};
use crate::i18n::{sentence, t, tr};
use crate::model::Model;
use crate::platform::paper::{LocalPoint, Paper};
use crate::run::marks::{LANES, Scale, lane_name};
use kraftscope_core::explain;
use kraftscope_core::id::StepId;
use kraftscope_core::note::NoteLane;

/// The lanes at the current scale.
#[derive(Debug, Default)]
pub(super) struct Lanes {
    strip: Strip,
    scale: Option<Scale>,
}

impl Figure for Lanes {
    fn update(&mut self, model: &Model, scale: Scale) -> bool {
        self.scale = Some(scale);
        self.strip.update(model.session.marks(), scale, model.session.past())
    }

    /// A notable column fills its lane's height; other columns grow with their number of marks.
    fn paint(&self, _: &Model, paper: &mut Paper, size: (f64, f64)) {
        let row = size.1 / LANES.len() as f64;
        paper.ink("--line");
        for place in 1..LANES.len() {
            paper.fill(0.0, (row * place as f64).round() - 0.5, size.0, 0.5);
        }
        for (place, lane) in LANES.into_iter().enumerate() {
            let bottom = (row * (place + 1) as f64).round() - 2.0;
            let height = row - 5.0;
            let columns = self.strip.lane(place);
            paper.ink("--line-2");
            for column in columns.iter().filter(|column| !column.notable) {
                let part = height * (0.35 + 0.1 * f64::from(column.count.min(4) - 1));
                paper.fill(f64::from(column.x), bottom - part, 1.0, part);
            }
            paper.ink(ink_of(lane));
            for column in columns.iter().filter(|column| column.notable) {
                paper.fill(f64::from(column.x), bottom - height, 1.5, height);
            }
        }
    }

    fn names(&self, model: &Model) -> Vec<Name> {
        let name = |lane| {
            let class = lane_name(lane);
            Name { class, text: tr(model.lang, &format!("dock.lane.{class}")), ..Name::default() }
        };
        LANES.into_iter().map(name).collect()
    }

    fn find(&self, model: &Model, at: LocalPoint) -> Option<HitInfo> {
        let place = (at.y / at.height.max(1.0) * LANES.len() as f64).floor();
        let lane = *LANES.get((place >= 0.0).then_some(place as usize)?)?;
        let hit = strip::hit(model.session.marks(), lane, &self.scale?, at.x)?;
        let more = if hit.others == 0 {
            String::new()
        } else {
            t(model.lang, "dock.timeline.more", &[("n", hit.others.to_string())])
        };
        let when = hit.mark.time.to_string();
        let sentence = description(model, hit.mark.event, lane);
        Some(HitInfo { when, sentence, more, event: Some(hit.mark.event) })
    }
}

/// The colour of a lane's notable marks.
const fn ink_of(lane: NoteLane) -> &'static str {
    match lane {
        NoteLane::Elections => "--lead",
        NoteLane::Isr => "--ok",
        NoteLane::Commits | NoteLane::Clients => "--ink-2",
        NoteLane::Faults => "--bad",
    }
}

/// The sentence for an event's note in this lane, preferring a notable one.
fn description(model: &Model, event: StepId, lane: NoteLane) -> String {
    let history = model.session.history();
    let node = history.step_log(event).and_then(|log| log.node);
    let notes = || history.notes_of(event).filter(|note| explain::lane(note) == Some(lane));
    let note = notes().find(|note| explain::is_notable(note)).or_else(|| notes().next());
    let described = note.map(|note| model.words(|words| sentence::note(words, node, note)));
    described.unwrap_or_else(|| tr(model.lang, "dock.outline"))
}
