//! Plays the harm that another answer than Kafka's does, from just before the decision. In class, it also
//! plays the answer that Kafka gives.
//!
//! The recording suspends the current activity, even a guided one, and leaving it restores the beat and
//! the Why card.

use crate::address::Place;
use crate::i18n::caption::Caption;
use crate::i18n::{capital, overrides, tr};
use crate::model::activity::{Act, Activity, Handled, Permissions, Profile, Rank};
use crate::model::beats::plain;
use crate::model::excursion::{Ending, Excursion};
use crate::model::job::Job;
use crate::model::saved::SavedActivity;
use crate::model::why::CARD;
use crate::model::{Context, Effect, Model, Msg, PresentMsg, RunMsg};
use crate::run::session::Session;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Span;
use kraftscope_words::consequence::{Consequence, Harm};

/// The kind under which it is stored.
pub(crate) const KIND: &str = "consequence";
/// The element id of the strip with the caption.
pub const STRIP: &str = "override-strip";
/// How long Kafka's own decision plays on, so that the other nodes learn of it.
const AFTERMATH: Span = Span::millis(10);

/// A consequence on the stage.
#[derive(Debug)]
pub struct ConsequenceState {
    /// The text of the run, which ends with the harm, or else with Kafka's own decision.
    pub run: String,
    /// The harm that the other answer does.
    pub harm: Option<Harm>,
}

impl Activity for ConsequenceState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        let act = Act::Never(Some("override.recording"));
        Permissions { act, vary: false, ..Permissions::without_excursions(model) }
    }

    fn profile(&self) -> Profile<'_> {
        Profile { rank: Rank::Excursion, has_header_clock: true, ..Profile::default() }
    }

    fn intercept(&mut self, cx: &mut Context, msg: &Msg) -> Handled {
        match msg {
            _ if cx.origin().is_none() => return Handled::No,
            Msg::Run(RunMsg::Stop) => cx.request_effects(Model::leave_excursion),
            Msg::Present(PresentMsg::Toggle) if cx.shows_slide() => {
                cx.request_effects(Model::leave_excursion);
                cx.request_effects(Model::end_lecture);
            }
            _ => return Handled::No,
        }
        Handled::Yes
    }

    fn on_loaded(&mut self, cx: &mut Context, is_loaded: bool) {
        if is_loaded { self.start(cx) } else { cx.request_effects(Model::leave_excursion) }
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(Place::Run(self.run.clone()))
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(KIND, &self.run)
    }

    fn derives_run(&self) -> bool {
        true
    }
}

pub fn open(model: &mut Model, run: String, harm: Option<Harm>) -> Vec<Effect> {
    let (session, reading) = match Session::begin(&run) {
        Ok(begun) => begun,
        Err(what) => return model.not_loaded(what),
    };
    model.leave_excursion();
    let focus = model.why.is_some().then_some(CARD);
    let origin = model.as_origin(focus);
    model.enter(ConsequenceState { run: run.clone(), harm }, session);
    model.excursion =
        Some(Excursion { origin: Some(origin), ending: Ending::Verdict, ..Excursion::default() });
    model.dismiss_notice();
    model.playback.pause();
    model.begin_job(Job::Read(Box::new(reading), run));
    vec![Effect::Focus(STRIP), Effect::Save]
}

/// Opens a stored consequence.
pub(crate) fn restore(model: &mut Model, run: String) {
    let harm = Consequence::read(&run).map(|it| it.harm);
    open(model, run, harm);
}

impl ConsequenceState {
    /// Plays the run that has just loaded.
    fn start(&self, cx: &mut Context) {
        cx.session.arrive();
        let Some((event, subject)) = self.played_decision(cx) else {
            return cx.request(|model| {
                model.leave_excursion();
                let what = tr(model.lang, "override.missing");
                model.not_loaded(what);
            });
        };
        if cx.session.history().rule_override().is_none() {
            cx.stage.session.seek_time(cx.stage.session.now() + AFTERMATH);
        }
        let end = cx.session.event();
        let start = Position {
            event: StepId(event.0 - 1),
            time: cx.session.history().time_of(event).unwrap_or_default(),
        };
        cx.start_excursion(subject, start, end);
        cx.playback.play();
        cx.report_unplayed();
    }

    /// The event of the decision that the loaded run is about, and the scene that shows it.
    fn played_decision(&self, cx: &Context) -> Option<(StepId, Subject)> {
        let history = cx.session.history();
        let (event, partition) = if self.harm.is_some() {
            history.rule_override().map(|(event, rule_override)| (event, rule_override.case.partition()))?
        } else {
            let event = history.event();
            let decisions: Vec<_> = history.decisions(event..event.next()).collect();
            let partition = decisions.iter().find_map(|decision| decision.partition);
            (decisions.first()?.event, partition)
        };
        Some((event, partition.map_or(Subject::Quorum, Subject::Partition)))
    }
}

/// Whether leaving returns to a Why card.
pub fn is_from_card(model: &Model) -> bool {
    model.origin().is_some_and(|origin| origin.focus == Some(CARD))
}

/// Whether a consequence has been played, and its last beat has been read.
pub fn shows_harm(model: &Model) -> bool {
    let has_harm = model.activity.consequence().is_some_and(|state| state.harm.is_some());
    has_harm && model.shows_ending()
}

/// The text below a consequence: who is about to decide, then each beat's caption, and finally the harm.
pub fn narration(model: &Model) -> Option<Caption> {
    let Some(harm) = model.activity.consequence()?.harm else { return model.shown_caption() };
    if shows_harm(model) {
        return Some(model.words(|words| overrides::harm(words, harm)));
    }
    let (event, rule_override) = model.session.history().rule_override()?;
    let before =
        model.words(|words| words.tell("override.before", &[("node", words.node(rule_override.node))]));
    model
        .shown_caption()
        .or_else(|| (model.session.event() < event).then(|| plain(capital(&before), String::new())))
}
