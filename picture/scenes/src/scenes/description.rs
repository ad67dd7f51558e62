//! A scene in words, for readers who cannot see it.
//!
//! The words come from a layout of the scene: the names of its buttons, the meanings of its marks, and its remaining
//! texts. So they omit whatever a lesson or a point of view hides. The code that draws a text says what it is
//! about (see `parts::meaning`); its position does not matter.

use crate::motion::lapse;
use crate::parts::canvas::{Canvas, Cues};
use crate::parts::meaning::{self, Attribution};
use crate::parts::{countdown, handles};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Target};
use crate::script::{self, Phase, Script};
use crate::{Snapshot, Stage, motion};
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::id::Offset;
use kraftscope_core::short::ShortMap;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;
use kraftscope_words::capital;

/// A smaller stage abbreviates its texts, so it is described as if it had this size.
const MIN_ROOM: (f64, f64) = (1366.0, 640.0);

/// What a scene shows about one thing, such as a broker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// The name of that thing.
    pub title: String,
    /// Its facts, followed by its log in the order of the offsets.
    pub lines: Vec<String>,
}

impl Stage<'_> {
    /// Describes [`Self::still`], or a wait that has reached `time`.
    pub fn describe(&self, wait: Option<&Beat>, snapshot: &Snapshot, time: Time) -> Vec<Section> {
        let stage = self.with_ample_room();
        let wait = wait.map(|beat| snapshot.witnessed(beat));
        let beat = wait.as_deref();
        let script = stage.script_at_rest(beat);
        let cues = Cues { beat, script: &script, answers: &[], is_after: true, is_described: true };
        let mut canvas = stage.lay_out(snapshot, &snapshot.view, time, cues);
        match beat {
            Some(beat) => lapse::draw_clock(&mut canvas, beat, time),
            None => countdown::draw(&mut canvas, snapshot.overdue(time), time),
        }
        Outline::of(&canvas).sections()
    }

    /// Describes the last frame of a beat.
    pub fn describe_beat(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Vec<Section> {
        let stage = self.with_ample_room();
        let beat = &*after.witnessed(beat);
        let script = Script::of(&stage, beat, before, after);
        let answers = if stage.conventions().has_tallies { &script.ballots[..] } else { &[] };
        let cues = Cues { beat: Some(beat), script: &script, answers, is_after: true, is_described: true };
        let mut canvas = stage.lay_out(after, &motion::framing(beat, before, after).view, beat.to.time, cues);
        let timer = before.overdue(beat.from.time).filter(|timer| {
            after.countdowns.contains(timer) && canvas.tracks.timer_area(&canvas, *timer).is_some()
        });
        countdown::draw(&mut canvas, timer, beat.to.time);
        let mut outline = Outline::of(&canvas);
        outline.add_removed_records(&script);
        let step = outline.section(stage.text("say.step"), outline.events(&script));
        let mut sections = outline.sections();
        if !step.lines.is_empty() {
            sections.push(step);
        }
        sections
    }

    fn with_ample_room(&self) -> Self {
        let room = (self.room.0.max(MIN_ROOM.0), self.room.1.max(MIN_ROOM.1));
        Stage { room, ..*self }
    }
}

struct Line {
    offset: Option<Offset>,
    text: String,
}

/// The facts of a canvas, by the place that they are about.
struct Outline<'c> {
    canvas: &'c Canvas<'c>,
    lines: ShortMap<Place, Vec<Line>>,
}

impl<'c> Outline<'c> {
    fn of(canvas: &'c Canvas<'c>) -> Outline<'c> {
        let mut outline = Outline { canvas, lines: ShortMap::new() };
        let Some(meanings) = &canvas.meanings else { return outline };
        for (index, target) in canvas.picture.targets.iter().enumerate() {
            outline.add_target(target, meanings.roles.get(&index).copied());
        }
        for meaning in &meanings.facts {
            outline.add(meaning.place, meaning.offset, meaning.text.clone());
        }
        for item in canvas.picture.items.iter().filter(|item| item.opacity > 0.0) {
            let texts: Vec<String> = item.texts().map(|(text, _)| text.to_owned()).collect();
            let by_owner = Attribution::Place(item.owner.map_or(Place::Scene, Place::Node));
            match meanings.items.get(&item.key).copied().unwrap_or(by_owner) {
                _ if texts.is_empty() => {}
                Attribution::Place(place) => outline.add_texts(place, texts),
                Attribution::Record(replica, offset) => outline.add_small_print(replica, offset, texts),
                Attribution::Nothing => {}
            }
        }
        outline
    }

    /// The records that a beat has removed are drawn by its highlights, not by the layout.
    fn add_removed_records(&mut self, script: &Script) {
        for highlight in &script.highlights {
            if let script::Target::Removed(replica, cell) = &highlight.target
                && self.canvas.cell(*replica, cell.offset).is_some()
            {
                self.add(
                    (*replica).into(),
                    Some(cell.offset),
                    meaning::removed_record(self.canvas.stage, cell),
                );
            }
        }
    }

    fn add_target(&mut self, target: &Target, role: Option<Place>) {
        let place = match target.hit {
            Hit::Node(node) => role.unwrap_or(node.into()),
            Hit::Replica(partition, broker) => Place::replica(partition, broker),
            Hit::Partition(partition) => Place::Partition(partition),
            Hit::Znode(_) => Place::ZooKeeper,
            Hit::Store => Place::Store,
            // Their marks say more than their buttons.
            Hit::Link(..) | Hit::Timer(..) => return,
            Hit::Record(..) if target.hit.partition().is_some() => return,
            Hit::Record(..) => Place::Controllers,
            Hit::Group(_) | Hit::Rack(_) | Hit::Site(_) | Hit::Flight(_) => Place::Scene,
        };
        let text = match target.label.strip_prefix(&self.title(self.section_of(place))) {
            Some(facts) => facts.trim_start_matches([',', ':', '：', '，', ' ']),
            None => &target.label,
        };
        // In the Logs scene, the lane of a partition is also the button of a broker that may be hidden.
        if !(self.canvas.stage.subject == Subject::Logs && place.partition().is_some()) {
            self.add(place, None, text.to_owned());
        }
    }

    /// Adds the texts of an item, unless a button or a mark of the same place has said them.
    fn add_texts(&mut self, place: Place, texts: Vec<String>) {
        let place = self.section_of(place);
        let mut said = self.title(place);
        for line in self.lines.get(&place).into_iter().flatten() {
            said += &format!("\n{}", line.text);
        }
        let said = said.to_lowercase();
        if !texts.iter().all(|text| said.contains(text.to_lowercase().trim_end_matches('…'))) {
            self.add(place, None, self.canvas.stage.listed(texts));
        }
    }

    /// Adds texts to the line of a record.
    fn add_small_print(&mut self, replica: Replica, offset: Offset, texts: Vec<String>) {
        let stage = self.canvas.stage;
        let lines = self.lines.entry(self.section_of(replica.into())).or_default();
        let name = stage.count("offset-n", offset);
        match lines.iter_mut().find(|line| line.offset == Some(offset) && line.text.starts_with(&name)) {
            Some(line) => line.text = stage.listed([line.text.clone()].into_iter().chain(texts)),
            None => lines.push(Line { offset: Some(offset), text: stage.at_offset(offset, texts) }),
        }
    }

    fn add(&mut self, place: Place, offset: Option<Offset>, text: String) {
        let lines = self.lines.entry(self.section_of(place)).or_default();
        if !text.is_empty() && lines.iter().all(|line| line.text != text) {
            lines.push(Line { offset, text });
        }
    }

    /// A replica has its own section only where a broker can have several.
    fn section_of(&self, place: Place) -> Place {
        match (place, self.canvas.stage.subject) {
            (Place::Replica(replica), Subject::Group(_) | Subject::Logs) => {
                Place::Partition(replica.partition)
            }
            (_, Subject::Cluster) if self.canvas.partition.is_none() => place,
            (_, Subject::Logs | Subject::Group(_)) => place,
            (Place::Replica(replica), _) => replica.broker.into(),
            (Place::Partition(_) | Place::Cleaner, _) => Place::Scene,
            _ => place,
        }
    }

    fn title(&self, place: Place) -> String {
        let stage = self.canvas.stage;
        match place {
            Place::Node(node) => self.canvas.name(node),
            Place::Replica(replica) => {
                let names = [
                    ("name", stage.words.partition(replica.partition)),
                    ("node", stage.words.node(replica.broker)),
                ];
                stage.fill("say.replica", &names)
            }
            Place::Partition(partition) => stage.words.partition(partition),
            Place::ControllerRole(node) => stage.count("say.controller", self.canvas.name(node)),
            Place::Controllers if stage.subject == Subject::Metadata => stage.text("say.metadata-log"),
            Place::Controllers => stage.text("controllers"),
            Place::ZooKeeper => "ZooKeeper".to_owned(),
            Place::Store => stage.text("tier"),
            Place::Cleaner => capital(&stage.text("cleaner")),
            Place::Scene => stage.text("say.overview"),
        }
    }

    /// The messages and labels of a beat.
    fn events(&self, script: &Script) -> Vec<String> {
        let stage = self.canvas.stage;
        let mut lines = Vec::new();
        for message in &script.messages {
            let name = message
                .arrow
                .map_or_else(|| self.title(message.trip.from), |arrow| handles::name(stage, &arrow));
            let mut facts = Vec::from_iter(message.label.as_ref().map(|label| label.text.clone()));
            if message.is_lost {
                facts.push(stage.text("say.lost"));
            }
            if !facts.is_empty() {
                lines.push(stage.titled(name, facts));
            } else if message.arrow.is_some() {
                lines.push(name);
            }
        }
        for label in script.callouts.iter().filter(|label| label.phase != Phase::Warning) {
            lines.push(match label.subject {
                Place::Scene => label.text.clone(),
                place => stage.titled(self.title(place), [label.text.clone()]),
            });
        }
        lines
    }

    /// The overview, the logs by partition, and then the other processes.
    fn sections(mut self) -> Vec<Section> {
        let mut places = Vec::from_iter(std::mem::take(&mut self.lines));
        places.retain(|(_, lines)| !lines.is_empty());
        places.order_by(|(place, _)| {
            (*place != Place::Scene, place.partition().is_none(), place.partition(), place.node())
        });
        let section = |(place, mut lines): (Place, Vec<Line>)| {
            lines.order_by(|line| line.offset);
            self.section(self.title(place), lines.into_iter().map(|line| line.text).collect())
        };
        places.into_iter().map(section).collect()
    }

    fn section(&self, title: String, lines: Vec<String>) -> Section {
        let stage = self.canvas.stage;
        let plain = |line: String| stage.viewer.rename(&stage.words, &without_signs(stage, &line));
        Section { title, lines: lines.into_iter().map(plain).collect() }
    }
}

/// A screen reader would spell out the names of signs that only repeat their words.
fn without_signs(stage: &Stage<'_>, text: &str) -> String {
    let text = text.replace(" · ", &stage.text("say.comma"));
    ["▸▸ ", "▼ ", "◂ ", "← ", "✓ ", "✕ "].into_iter().fold(text, |text, sign| text.replace(sign, ""))
}
