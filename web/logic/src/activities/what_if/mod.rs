//! What-ifs: the answer to a "what if?" in a lesson or a presentation.
//!
//! A what-if suspends the activity and plays a changed copy of its run, beat by beat, up to an outcome. A further
//! assumption adds to the same what-if. Invariant: nothing beneath a what-if changes, and the page keeps the
//! suspended activity's address.

mod assumption;
mod choices;
mod offers;
mod outcome;
mod route;
mod saved;
mod script;
mod script_run;
mod seed_search;
#[cfg(test)]
mod tests;
mod variation;

pub use assumption::Assumption;
pub(crate) use saved::{KIND, restore};

use crate::activities::lesson::CardScript;
use crate::address::Place;
use crate::i18n::caption::Caption;
use crate::i18n::{capital, t, tr};
use crate::model::activity::{
    Act, Activity, Explain, Handled, Intent, MAIN_BUTTON, Permissions, Profile, Rank, Status,
};
use crate::model::beats::plain;
use crate::model::excursion::{Ending, Excursion};
use crate::model::navigation::Section;
use crate::model::presentation::Cue;
use crate::model::saved::SavedActivity;
use crate::model::{ActMsg, ActivityMsg, Context, Effect, Model, Msg, Overlay, PageMsg, PresentMsg, RunMsg};
use crate::run::report::Report;
use crate::run::session::Session;
use assumption::Change;
use choices::Choices;
use kraftscope_core::beats::{Beat, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::Action;
use kraftscope_tutorials::Syllabus;
use kraftscope_words::Sign;
use offers::Situation;
use outcome::Comparison;
use route::Route;
use script::Script;
use std::cell::OnceCell;
use std::rc::Rc;

/// The element id of a what-if's caption.
pub const CAPTION: &str = "what-if-caption";
/// The longest run, in events, that is repeated on another cluster while the user waits.
const MAX_REPEATED_EVENTS: u64 = 50_000;
/// What a what-if shows even if the card hides it, because faults and writes make no sense without it.
const REVEALED: [Sign; 5] = [Sign::Brokers, Sign::Acks, Sign::Isr, Sign::Sessions, Sign::Controller];

/// Messages for what-ifs.
#[derive(Clone, Debug, PartialEq)]
pub enum WhatIfMsg {
    /// Pause, and list every what-if.
    List,
    /// Start a what-if with this assumption, or add it to the current one.
    Suppose(Box<Assumption>),
}

/// The what-ifs of a moment.
#[derive(Clone, Debug, Default)]
pub struct Offers {
    /// The two or three that fit best.
    pub suggested: Vec<Assumption>,
    /// All of them.
    pub all: Vec<Assumption>,
}

/// A what-if on the stage.
#[derive(Debug)]
pub struct WhatIfState {
    /// The assumptions as the user chose them.
    steps: Vec<saved::Step>,
    route: Route,
    /// What follows the last beat.
    pub comparison: OnceCell<Comparison>,
    /// The offers that were tied to a message or a timeout when the choices were made.
    timed_offers: Vec<Assumption>,
    /// The offers at that moment, with all of the choices in effect.
    offers: OnceCell<Offers>,
    status: Status,
    syllabus: Rc<Syllabus>,
    /// The number that the page showed for the card.
    pub card: Option<usize>,
    /// It interrupts a demonstration, whose later actions happen in neither of the compared runs.
    pub interrupts_demonstration: bool,
}

impl WhatIfState {
    /// Whether a further assumption happens together with the others, and not at the cursor. A setting rewinds the run, so
    /// "now" would otherwise depend on which was chosen first.
    fn is_choosing(&self, model: &Model) -> bool {
        if model.shows_ending() {
            return self.route.run.script.first_assumption().is_none();
        }
        self.progress(model).map_or_else(|| model.is_at_start(), |(number, _)| number <= 1)
    }

    fn offers(&self, model: &Model) -> &Offers {
        self.offers.get_or_init(|| {
            let choices = &self.route.choices;
            let Ok(run) = choices.perform(&choices.plan(true), &choices.variations) else {
                return Offers::default();
            };
            let mut timed = self.timed_offers.clone();
            timed.retain(|assumption| !choices.events.contains(assumption));
            timed.retain(|assumption| !assumption.nodes.iter().any(|node| run.lacks(*node)));
            offers_in(model, &run.history, &run.history.sim().view(0), choices.subject, Some(timed))
        })
    }

    pub fn comparison(&self, model: &Model) -> &Comparison {
        self.comparison.get_or_init(|| model.words(|words| outcome::compare(&self.route, words)))
    }

    fn progress(&self, cx: &Context) -> Option<(usize, usize)> {
        let starts = &self.route.beat_starts;
        let shown = cx.reel.shot()?.beat.to;
        Some((starts.partition_point(|start| *start < shown), starts.len()))
    }
}

impl Activity for WhatIfState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions { act: Act::AsWhatIf, what_if: true, consequence: false, ..Permissions::usual(model) }
    }

    fn profile(&self) -> Profile<'_> {
        Profile {
            rank: Rank::Excursion,
            section: Some(Section::Learn),
            is_narrated: true,
            syllabus: Some(&self.syllabus),
            ..Profile::default()
        }
    }

    fn intercept(&mut self, cx: &mut Context, msg: &Msg) -> Handled {
        match msg {
            Msg::Act(ActMsg::Undo) => {
                cx.request_effects(Model::leave_excursion);
                return Handled::Yes;
            }
            Msg::Present(_) if cx.presentation.lecture.black => {}
            _ if concerns_origin(msg) => cx.request_effects(Model::leave_excursion),
            _ => {}
        }
        Handled::No
    }

    fn report(&self, model: &Model) -> Option<Rc<Report>> {
        model.shows_ending().then(|| Rc::clone(&self.comparison(model).report))
    }

    fn reported_run(&self, model: &Model, index: usize) -> Option<History> {
        self.comparison(model).run(&self.route, index)
    }

    fn place(&self, model: &Model) -> Option<Place> {
        model.origin()?.place.clone()
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(KIND, &self.steps)
    }

    fn derives_run(&self) -> bool {
        true
    }

    fn status(&self) -> Status {
        self.status.clone()
    }

    fn caption(&self, model: &Model, beat: &Beat, usual: Caption) -> Caption {
        model.words(|words| self.syllabus.caption(words, beat, usual, true))
    }
}

impl ActivityMsg for WhatIfMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        model.presentation.lecture.black = false;
        match self {
            WhatIfMsg::List if model.offers_what_ifs() => {
                model.finish_beat();
                model.freeze();
                model.update_page(PageMsg::Open(Overlay::WhatIfs))
            }
            WhatIfMsg::List => Vec::new(),
            WhatIfMsg::Suppose(assumption) => suppose(model, *assumption),
        }
    }

    fn intent(&self) -> Intent<'_> {
        Intent::Stay
    }
}

/// The what-ifs of this moment. A student gets only those whose words the course has taught.
pub fn what_if_offers(model: &Model) -> Offers {
    if !model.offers_what_ifs() {
        return Offers::default();
    }
    match model.activity.what_if().filter(|what_if| what_if.is_choosing(model)) {
        Some(what_if) => what_if.offers(model).clone(),
        None => offers_in(model, model.session.history(), &model.session.view(), model.subject(), None),
    }
}

/// The what-ifs at a run's cursor. If the run is not the one on the stage, `timed` has those with their own moment.
fn offers_in(
    model: &Model,
    history: &History,
    view: &ClusterView,
    subject: Subject,
    timed: Option<Vec<Assumption>>,
) -> Offers {
    let situation = Situation {
        history,
        view,
        subject,
        beat: if timed.is_some() { None } else { model.reel.shot().map(|shot| &*shot.beat) },
        is_repeatable: history.event().0 < MAX_REPEATED_EVENTS && model.session.drawn_start().is_none(),
        shows_consumers: !model.hidden().contains(&Sign::Readers),
        is_what_if: model.activity.what_if().is_some(),
    };
    let mut all = situation.assumptions();
    if let Some(timed) = timed {
        all = timed.into_iter().chain(all.into_iter().filter(|assumption| assumption.at.is_none())).collect();
    }
    if !model.presentation.is_on {
        let syllabus = model.profile().syllabus.cloned().unwrap_or_default();
        all.retain(|assumption| syllabus.untaught(&model.words(|words| assumption.label(words))).is_none());
        // The glossary has no term for `acks=0`.
        all.retain(|assumption| assumption.name != "acks" || syllabus.untaught("acks=1").is_none());
    }
    Offers { suggested: situation.suggest(&all), all }
}

/// Starts a what-if with these actions, if the open activity permits no others. Returns whether that is so.
pub(crate) fn maybe_divert_actions(model: &mut Model, actions: &[Action]) -> bool {
    let is_diverted = model.permissions().act == Act::AsWhatIf;
    if is_diverted {
        suppose(model, Assumption::of_actions(actions));
    }
    is_diverted
}

fn suppose(model: &mut Model, assumption: Assumption) -> Vec<Effect> {
    model.overlay = None;
    if !model.offers_what_ifs() {
        let key = if model.permissions().explain == Explain::Never {
            "what-if.answer-first"
        } else if model.homework_item().is_some() {
            "what-if.homework"
        } else {
            "what-if.impossible"
        };
        return model.context.refuse(tr(model.context.lang, key));
    }
    match start_what_if(model, assumption) {
        Ok(()) => vec![Effect::Focus(CAPTION)],
        Err(key) => model.context.refuse(tr(model.context.lang, key)),
    }
}

/// The choices with one more, and the timed offers of their moment.
fn choices_with(model: &Model, assumption: Assumption) -> (Choices, Vec<Assumption>) {
    let timed_offers = || what_if_offers(model).all.into_iter().filter(|offer| offer.at.is_some()).collect();
    let is_simultaneous = |what_if: &WhatIfState, assumption: &Assumption| {
        what_if.is_choosing(model)
            && (assumption.at.is_none() || what_if.offers(model).all.contains(assumption))
    };
    let (mut choices, timed) = match model.activity.what_if() {
        Some(what_if)
            if matches!(assumption.change, Change::Setup(_)) || is_simultaneous(what_if, &assumption) =>
        {
            (what_if.route.choices.clone(), what_if.timed_offers.clone())
        }
        Some(what_if) => {
            let Route { choices, run, .. } = &what_if.route;
            let timed = if what_if.is_choosing(model) { Vec::new() } else { timed_offers() };
            (choices.continued(Rc::clone(run), model.position(), model.subject()), timed)
        }
        None => {
            let shown = model.session.history();
            let cards = card_script(model).and_then(|cards| Script::of_cards(&cards, shown));
            let script = cards.unwrap_or_else(|| Script::of_history(shown));
            (Choices::new(shown.clone(), script, model.position(), model.subject()), timed_offers())
        }
    };
    choices.add(assumption);
    (choices, timed)
}

/// The lines that have led to the run of the open lesson.
fn card_script(model: &Model) -> Option<CardScript<'_>> {
    Some(model.activity.lesson()?.script(model))
}

/// The error is the key of a text.
fn start_what_if(model: &mut Model, assumption: Assumption) -> Result<(), &'static str> {
    if model.activity.what_if().is_some_and(|it| assumption.undoes(&it.route.choices.variations)) {
        return Err(script_run::IMPOSSIBLE);
    }
    let steps = saved::steps_with(model, &assumption);
    let (choices, timed_offers) = choices_with(model, assumption);
    let subject = choices.scene();
    let route = Route::of(choices)?;
    let Route { start, story_end, end, .. } = route;
    let skips_from = (story_end.event < end).then_some(story_end);
    let mut history = route.run.history.clone();
    history.seek(end);
    model.leave_excursion();
    let state = WhatIfState {
        steps,
        route,
        comparison: OnceCell::new(),
        timed_offers,
        offers: OnceCell::new(),
        status: model.activity.status(),
        syllabus: model.profile().syllabus.cloned().unwrap_or_default(),
        card: card_script(model).map(|script| script.card),
        interrupts_demonstration: matches!(model.cue(), Some(Cue::Demonstration(_))),
    };
    // A scene with neither readers nor a high watermark may omit the consumers, which a what-if's captions name.
    let needs_readers = model.hidden().contains(&Sign::HighWatermark);
    let is_revealed = |sign: &Sign| REVEALED.contains(sign) || (needs_readers && *sign == Sign::Readers);
    let hidden = Rc::new(model.hidden().iter().copied().filter(|sign| !is_revealed(sign)).collect());
    let origin = Some(model.as_origin(Some(MAIN_BUTTON)));
    model.enter(state, Session::of(history));
    model.excursion =
        Some(Excursion { origin, skips_from, ending: Ending::Outcome, hidden, ..Excursion::default() });
    model.dismiss_notice();
    model.start_excursion(subject, start, end);
    model.next_beat();
    Ok(())
}

/// Starts the what-if of a touched message or timer, if the open activity asks for that. Returns its effects.
pub(crate) fn divert_touch(model: &mut Model, msg: &Msg) -> Option<Vec<Effect>> {
    if !matches!(msg, Msg::Act(_)) || model.permissions().act != Act::AsWhatIf {
        return None;
    }
    let assumption = assumption_of(model, msg)?;
    Some(suppose(model, assumption))
}

/// The what-if of a touched message or timer.
fn assumption_of(model: &Model, msg: &Msg) -> Option<Assumption> {
    match msg {
        Msg::Act(ActMsg::SkipUntil(condition)) => {
            Some(Assumption::new("wait", &[], Change::Lines(vec![format!("until {condition}")])))
        }
        Msg::Act(ActMsg::Intercept(action)) => {
            let packet = &model.message_card()?.packet;
            let event = model.interception_point(packet, *action)?;
            let time = model.session.history().time_of(event).unwrap_or(packet.flight.sent_at);
            let name = match action {
                Action::Drop(_) => "lose",
                Action::Delay(..) => "delay",
                Action::Duplicate(_) => "duplicate",
                _ => "deliver",
            };
            let change =
                Change::Message { action: *action, api: packet.api(), is_request: packet.is_request() };
            let assumption = Assumption::new(name, &[packet.flight.from, packet.flight.to], change);
            Some(Assumption { at: Some(Position { event, time }), ..assumption })
        }
        _ => None,
    }
}

/// The number of the beat on the screen, and of all beats of the what-if. `None` before the first one.
pub fn what_if_progress(model: &Model) -> Option<(usize, usize)> {
    model.activity.what_if()?.progress(model)
}

/// The question that the what-if answers.
pub fn what_if_title(model: &Model, what_if: &WhatIfState) -> String {
    let run = &what_if.route.run;
    let and = tr(model.lang, "what-if.and");
    let label = |assumption: &Assumption| model.words(|words| assumption.label(words));
    let moments =
        run.script.lines.iter().map(|line| line.assumptions()).filter(|assumptions| !assumptions.is_empty());
    let events =
        Vec::from_iter(moments.map(|assumptions| Vec::from_iter(assumptions.iter().map(label)).join(&and)));
    let mut clauses =
        Vec::from_iter(run.variations.iter().map(|variation| label(&Assumption::of_setup(*variation))));
    if !events.is_empty() {
        clauses.push(events.join(&tr(model.lang, "what-if.then")));
    }
    capital(&t(model.lang, "what-if.title", &[("premise", clauses.join(&and))]))
}

/// The beat's caption.
pub fn what_if_text(model: &Model) -> Caption {
    model.shown_caption().unwrap_or_else(|| plain(tr(model.lang, "what-if.start"), String::new()))
}

/// Whether the message is meant for the suspended activity, or leaves it.
pub(super) fn concerns_origin(msg: &Msg) -> bool {
    match msg {
        Msg::Run(msg) => !matches!(msg, RunMsg::Share | RunMsg::Export | RunMsg::ExportAs(_) | RunMsg::Stop),
        Msg::Page(msg) => matches!(
            msg,
            PageMsg::Show(_) | PageMsg::Home | PageMsg::Sandbox | PageMsg::SetLang(_) | PageMsg::ToggleTools
        ),
        Msg::Present(PresentMsg::Toggle) => true,
        Msg::Activity(msg) => msg.intent() != Intent::Stay,
        _ => false,
    }
}
