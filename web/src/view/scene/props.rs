//! What the page tells a scene.

use super::Fit;
use crate::i18n::Lang;
use crate::platform::frame::Frames;
use crate::run::select::{Ask, Selection};
use kraftscope_core::beats::Subject;
use kraftscope_core::decision::Decision;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::note::Note;
use kraftscope_core::time::Time;
use kraftscope_core::wire::Api;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::controls::Setting;
use kraftscope_scenes::guess::{Guess, MarkStyle};
use kraftscope_scenes::{Hit, RecordLabel, Reply, Snapshot, welcome};
use kraftscope_words::Sign;
use std::borrow::Cow;
use std::rc::Rc;
use yew::prelude::*;

/// Props of [`Scene`](super::Scene).
#[derive(Clone, Debug, PartialEq, Properties)]
pub(crate) struct SceneProps {
    /// The scene.
    pub subject: Subject,
    /// The elements that a lesson hides.
    #[prop_or_default]
    pub hidden: Rc<Vec<Sign>>,
    /// The 0-based card of the lesson that is shown.
    #[prop_or_default]
    pub card: Option<usize>,
    /// The question of that card. A picture that is too tall opens at the processes that it names.
    #[prop_or_default]
    pub question: String,
    /// The names of topics.
    pub names: Rc<Names>,
    /// The language.
    pub lang: Lang,
    /// The frame loop.
    pub frames: Frames,
    /// Whether a change of the scene is shown as a zoom.
    #[prop_or_default]
    pub zoomed: bool,
    /// How the scene uses the stage.
    #[prop_or_default]
    pub fit: Fit,
    /// The selection.
    #[prop_or_default]
    pub selected: Option<Selection>,
    /// Whether a menu or a panel is about the selection, which then has a frame.
    #[prop_or_default]
    pub frames_selection: bool,
    /// What a debrief frames as its cause.
    #[prop_or_default]
    pub causes: Vec<Hit>,
    /// Whether the Cluster scene shows high watermarks, timers and internal partitions.
    #[prop_or_default]
    pub details: bool,
    /// The note that the page explains while no beat is shown.
    #[prop_or_default]
    pub note: Option<Note>,
    /// The latest replies to real clients.
    #[prop_or_default]
    pub replies: Vec<Reply>,
    /// The names that clients have instead of their numbers.
    #[prop_or_default]
    pub applications: Vec<(NodeId, String)>,
    /// The lag of the Group scene's group over time.
    #[prop_or_default]
    pub lag: Vec<(Time, u64)>,
    /// Whether the scene is one of several that are compared.
    #[prop_or_default]
    pub is_pane: bool,
    /// Whether it takes no clicks and no focus. A screen reader still gets its description.
    #[prop_or_default]
    pub is_inert: bool,
    /// The number that a lesson shows on each record.
    #[prop_or_default]
    pub record_label: Option<RecordLabel>,
    /// Whether messages can be clicked.
    #[prop_or_default]
    pub opens_messages: bool,
    /// Whether timers can be clicked.
    #[prop_or_default]
    pub opens_timers: bool,
    /// The decision whose inputs are highlighted.
    #[prop_or_default]
    pub decision: Option<Decision>,
    /// Whether a click on a landmark or a record asks why.
    #[prop_or_default]
    pub explains: bool,
    /// The settings that are controls.
    #[prop_or_default]
    pub settings: Vec<Setting>,
    /// Whether records are drawn without their keys.
    #[prop_or_default]
    pub hides_keys: bool,
    /// Whether a record counts as lost only once its last copy is gone.
    #[prop_or_default]
    pub withholds_losses: bool,
    /// Whether routine and undeliverable messages are left out, because they would distract from a stop or a question.
    #[prop_or_default]
    pub hides_routine: bool,
    /// Whether the timers of waits are left out, because they could be taken for a knob's own limit.
    #[prop_or_default]
    pub hides_countdowns: bool,
    /// The options of a lesson's question that are marked.
    #[prop_or_default]
    pub guesses: Vec<Guess>,
    /// How they look.
    #[prop_or_default]
    pub mark_style: MarkStyle,
    /// Receives the option whose mark was clicked, while the question is open.
    #[prop_or_default]
    pub on_guess: Option<Callback<usize>>,
    /// Receives clicks.
    #[prop_or_default]
    pub on: Callback<Ask>,
}

impl SceneProps {
    pub(super) const fn opens(&self, hit: Hit) -> bool {
        match hit {
            Hit::Flight(_) => self.opens_messages,
            Hit::Timer(..) => self.opens_timers,
            _ => true,
        }
    }

    /// What is drawn of a snapshot.
    pub(super) fn visible<'s>(&self, snapshot: &'s Snapshot) -> Cow<'s, Snapshot> {
        let lasting = if *self.hidden == welcome::HIDDEN { snapshot.with_lasting_commits() } else { None };
        let mut snapshot = lasting.map_or(Cow::Borrowed(snapshot), Cow::Owned);
        for setting in &self.settings {
            if let Setting::Sending(producer) = setting {
                snapshot.to_mut().add_send_button(*producer);
            }
        }
        if self.withholds_losses {
            snapshot.to_mut().withhold_losses();
        }
        // An incident's applications have supposedly been running for long, and its debrief counts from the alert.
        if !self.applications.is_empty() {
            snapshot.to_mut().omit_initial_skips();
        }
        if self.hides_routine {
            let flights = &mut Rc::make_mut(&mut snapshot.to_mut().view).flights;
            flights.retain(|it| !(it.routine || it.blocked || it.lost || it.api == Api::Disconnect.name()));
        }
        if self.hides_countdowns {
            snapshot.to_mut().countdowns.clear();
        }
        if self.hides_keys {
            let rows = &mut Rc::make_mut(&mut snapshot.to_mut().view).partitions;
            let cells = rows.iter_mut().flat_map(|row| &mut row.copies).flat_map(|copy| &mut copy.log.cells);
            for record in cells.filter_map(|cell| cell.record.as_mut()).filter(|it| it.producer.is_client()) {
                record.key = Text::default();
            }
        }
        snapshot
    }
}
