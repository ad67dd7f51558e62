//! The sequence as a second view of the run: whether it is shown, how much it may reveal, and what a click in it does.
//!
//! The current row follows the run's cursor. `cache` keeps the episode at that cursor, and `rows` makes the playback
//! controls move by rows.
//!
//! It takes those controls before the activity does. An activity limits it with `Permissions::horizon`, and has no
//! sequence while it forbids explanations.

mod cache;
mod rows;

pub use cache::EarlierEpisode;
pub(super) use cache::SavedEpisodes;

pub use rows::ROW_MS;

use super::{Context, Effect, Model, Notice};
use crate::i18n::caption::Caption;
use cache::Cache;
use kraftscope_core::id::StepId;
use kraftscope_scenes::Query;
use kraftscope_scenes::sequence::{Horizon, Options, Sequence, Spot, Transfer};
use std::rc::Rc;

/// The element id of the rows.
pub const ROWS_ID: &str = "sequence-rows";
/// The word before a scene's name that asks for its sequence.
pub const KEYWORD: &str = "sequence";

/// Messages for the sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SequenceMsg {
    /// Show the sequence, or else the picture.
    Show(bool),
    /// Show the other view.
    Toggle,
    /// Hide the values below the current row, or show them.
    HideValues(bool),
    /// Go to a row, and open its message or explain its value.
    Click(Spot),
    /// Go to the episode that starts with this event.
    Episode(StepId),
}

/// The state of the view.
#[derive(Debug, Default)]
pub struct SequenceView {
    /// It was chosen instead of the picture. See [`Model::shows_sequence`].
    pub is_open: bool,
    /// The values below the current row are hidden.
    pub hides_values: bool,
    /// How long the run has played since the rows last changed, in milliseconds.
    held_ms: f64,
    cache: Cache,
}

/// Whether the name of a view asks for the sequence, and the name of its scene.
pub fn split_view_name(name: &str) -> (bool, &str) {
    match name.trim().split_once([' ', ':']).unwrap_or((name.trim(), "cluster")) {
        (KEYWORD, scene) => (true, scene),
        _ => (false, name),
    }
}

impl Model {
    /// Whether the run has a sequence. It has none while that could answer a question or reveal an incident's cause.
    pub fn offers_sequence(&self) -> bool {
        self.may_explain() && !self.is_comparing() && !self.shows_slide()
    }

    /// Whether the sequence takes the place of the picture.
    pub fn shows_sequence(&self) -> bool {
        self.sequence_view.is_open && self.offers_sequence() && self.shown_viewpoint().is_none()
    }

    /// The episode at the cursor, whichever view is shown.
    pub fn sequence(&self) -> Option<Rc<Sequence>> {
        self.episodes()?.current
    }

    /// The recent episodes before it, from the oldest.
    pub fn earlier_episodes(&self) -> Rc<[EarlierEpisode]> {
        self.episodes().map(|episodes| episodes.earlier).unwrap_or_default()
    }

    /// The row that a presented summary has reached. Its rows appear one by one, while the run stays at their end.
    pub fn summary_row(&self) -> Option<usize> {
        let is_summary = self.profile().card.is_some_and(|(lesson, card)| lesson.cards[card].sums_up());
        let is_presented = is_summary && self.presentation.is_on && self.shows_sequence();
        // Hiding the values, or a click on a row, moves the cursor instead.
        if !is_presented || self.sequence_view.hides_values || self.next_row().is_some() {
            return None;
        }
        Some(self.presentation.lecture.row.min(self.sequence()?.rows.len().checked_sub(1)?))
    }

    fn current_row(&self) -> Option<usize> {
        self.summary_row().or_else(|| self.sequence()?.row_at(self.session.event()))
    }

    /// The current row, and the rows whose values are hidden.
    pub fn sequence_options(&self) -> Options {
        let current = self.current_row();
        let is_hiding = self.sequence_view.hides_values && self.shows_sequence();
        let hidden_from = is_hiding.then(|| current.map_or(0, |row| row + 1));
        Options { current, hidden_from, ..Options::default() }
    }

    /// The caption of the current row, while the sequence is shown.
    pub fn row_caption(&self) -> Option<Caption> {
        if !self.shows_sequence() {
            return None;
        }
        let sequence = self.sequence()?;
        let mut caption = sequence.rows[self.current_row()?].caption.clone();
        if self.profile().syllabus.is_some_and(|syllabus| syllabus.untaught(&caption.why).is_some()) {
            caption.why.clear();
        }
        Some(caption)
    }

    /// Like [`Model::scene_name`], with the choice between the picture and the sequence.
    pub fn view_name(&self) -> Option<String> {
        if !self.shows_sequence() {
            return self.scene_name();
        }
        Some(self.scene_name().map_or_else(|| KEYWORD.to_owned(), |scene| format!("{KEYWORD}:{scene}")))
    }

    /// How much of the run the sequence may show.
    fn horizon(&self) -> Horizon {
        let is_complete = self.session.is_fed() || self.is_recording();
        let last = match self.permissions().horizon {
            Horizon::Event(last) => Some(last),
            Horizon::Future => is_complete.then(|| self.session.end()),
        };
        let last = self.playback.end().or(self.bounds().end).or(last);
        last.map_or(Horizon::Future, |last| Horizon::Event(last.max(self.session.event())))
    }

    pub(super) fn update_sequence(&mut self, msg: SequenceMsg) -> Vec<Effect> {
        let mut effects = vec![Effect::Save];
        match msg {
            SequenceMsg::Toggle => return self.update_sequence(SequenceMsg::Show(!self.shows_sequence())),
            SequenceMsg::Show(true) => effects.extend(self.open_sequence()),
            SequenceMsg::Show(false) => self.close_sequence(),
            SequenceMsg::HideValues(is_hidden) => {
                self.sequence_view.hides_values = is_hidden;
                // The last row has nothing ahead to predict.
                if is_hidden && self.next_row().is_none() {
                    self.go_to_row(0);
                }
            }
            SequenceMsg::Click(spot) => effects.extend(self.on_spot(spot).unwrap_or_default()),
            SequenceMsg::Episode(start) => {
                self.go_to_episode(start);
                effects.push(Effect::Focus(ROWS_ID));
            }
        }
        effects
    }

    fn open_sequence(&mut self) -> Option<Effect> {
        if !self.offers_sequence() {
            let key =
                if self.is_comparing() || self.welcome { "sequence.elsewhere" } else { "sequence.later" };
            self.notify(Notice::good(key, Vec::new()));
            return None;
        }
        self.unfollow();
        self.freeze();
        self.context.stage.reel.clear(&mut self.context.stage.playback);
        self.viewpoint = None;
        self.overlay = None;
        self.panels.phone_panel = None;
        // The subject is chosen before the view opens, which then keeps it.
        self.episodes();
        self.sequence_view.is_open = true;
        Some(Effect::Focus(ROWS_ID))
    }

    pub(super) fn close_sequence(&mut self) {
        if std::mem::take(&mut self.sequence_view.is_open) {
            self.recall_beat(true);
        }
    }

    fn on_spot(&mut self, spot: Spot) -> Option<Vec<Effect>> {
        let sequence = self.sequence()?;
        match spot {
            Spot::Row(row) => {
                if sequence.rows.get(row)?.is_fold {
                    self.unfold_episode();
                }
                self.go_to_row(row);
                self.presentation.lecture.row = row;
                None
            }
            Spot::Message { row, index } => {
                self.go_to_row(row);
                Some(self.open_transfer(&sequence, sequence.message(row, index)?))
            }
            Spot::Value { row, index } => {
                let step = sequence.rows.get(row)?;
                let reason = step.cells.get(index)?.reason;
                let owner = sequence.headings[index].variable.node;
                let received = step.messages().filter(|it| Some(it.packet.flight.to) == owner).last();
                self.go_to_row(row);
                // A value that no node has decided is explained by the message that brought it.
                if let (None, Some(message)) = (reason, received) {
                    return Some(self.open_transfer(&sequence, message));
                }
                self.message = None;
                self.choose_note(reason);
                Some(self.ask_why(Query::STEP))
            }
        }
    }
}

impl Context {
    fn open_transfer(&mut self, sequence: &Sequence, transfer: &Transfer) -> Vec<Effect> {
        self.why = None;
        self.show_message(transfer.packet.clone(), sequence.episode.subject.partition())
    }
}
