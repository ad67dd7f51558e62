//! A visit to a moment of a result, or to the story of one of its records.
//!
//! It is an excursion on a copy of the reported run, so it can show any variant, and the result stays as it is.

mod saved;
mod story;
#[cfg(test)]
mod tests;

use crate::model::activity::{Act, Activity, Handled, Intent, Permissions, Profile, Rank, Status};
use crate::model::saved::SavedActivity;
use crate::model::{ActivityMsg, Context, Effect, Model, Msg};
pub(crate) use saved::{KIND, restore};

use super::what_if::concerns_origin;
use crate::address::Place;
use crate::i18n::capital;
use crate::i18n::caption::Caption;
use crate::model::beats::plain;
use crate::model::excursion::{Ending, Excursion};
use crate::model::result::FORM;
use crate::run::report::{Destination, Sight};
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::history::MAX_EVENTS_PER_LINE;
use saved::SavedVisit;

/// The element id of the caption.
pub const CAPTION: &str = "visit-caption";

/// Goes to a part of the result on the screen.
#[derive(Clone, Debug, PartialEq)]
pub struct Visit(pub Destination);

/// A visit on the stage.
#[derive(Debug)]
pub struct VisitState {
    destination: Destination,
    saved: SavedVisit,
    /// The name of the variant, if the result has several.
    pub variant: Option<String>,
    status: Status,
}

impl Activity for VisitState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        let act = Act::Never(Some("result.recording"));
        Permissions { act, close_up: false, ..Permissions::without_excursions(model) }
    }

    fn profile(&self) -> Profile<'_> {
        Profile { rank: Rank::Excursion, has_header_clock: true, ..Profile::default() }
    }

    /// Passes on the messages that are meant for the activity beneath.
    fn intercept(&mut self, cx: &mut Context, msg: &Msg) -> Handled {
        if cx.origin().is_none() || !concerns_origin(msg) {
            return Handled::No;
        }
        let msg = msg.clone();
        cx.request_effects(|model| {
            model.leave_excursion();
            model.update(msg)
        });
        Handled::Yes
    }

    fn place(&self, model: &Model) -> Option<Place> {
        model.origin()?.place.clone()
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(KIND, &self.saved)
    }

    fn derives_run(&self) -> bool {
        true
    }

    fn status(&self) -> Status {
        self.status.clone()
    }
}

impl ActivityMsg for Visit {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        Vec::from_iter(start(model, self.0).map(|()| Effect::Focus(CAPTION)))
    }

    fn intent(&self) -> Intent<'_> {
        Intent::Stay
    }
}

fn start(model: &mut Model, destination: Destination) -> Option<()> {
    let report = model.report()?;
    let run = report.runs.get(destination.run)?;
    let mut history = model.activity.reported_run(model, destination.run)?;
    history.run_to(run.sheet.end, MAX_EVENTS_PER_LINE);
    let playlist = model.words(|words| story::playlist(words, &history, &run.sheet, &destination));
    let subject = scene(model.subject(), &destination.sight);
    let subject = if subject.exists(&history.sim().view(0)) { subject } else { Subject::Cluster };
    let start = playlist.as_ref().map_or(run.sheet.start, |playlist| playlist.start);
    let last = playlist.as_ref().and_then(|playlist| playlist.steps.last());
    let end = last.map_or(history.event(), |last| last.end().event);
    let state = VisitState {
        destination: destination.clone(),
        saved: SavedVisit::of(&destination, &model.session.names()),
        variant: (report.runs.len() > 1).then(|| run.name.clone()),
        status: model.activity.status(),
    };
    let hidden = model.hidden();
    let origin = Some(model.as_origin(Some(FORM)));
    model.enter(state, Session::of(history));
    model.excursion = Some(Excursion { origin, ending: Ending::Verdict, hidden, ..Excursion::default() });
    model.reel.playlist = playlist;
    model.dismiss_notice();
    model.start_excursion(subject, start, end);
    if let Sight::Record(_, track) = destination.sight {
        model.follow_record(track);
        if model.presentation.is_on { model.playback.pause() } else { model.playback.play() }
    } else {
        model.hold(|model| {
            model.session.seek(destination.at.event);
            model.session.wait(destination.at.time);
        });
    }
    Some(())
}

/// The Cluster scene shows every state, and a group's scene those of its partitions.
const fn scene(current: Subject, sight: &Sight) -> Subject {
    match (sight, current) {
        (Sight::State(_), Subject::Cluster)
        | (Sight::State(Some(Subject::Partition(_))), Subject::Group(_))
        | (Sight::Action | Sight::State(None), _) => current,
        (Sight::State(Some(subject)), _) => *subject,
        (Sight::Record(_, track), _) => Subject::Partition(track.partition),
    }
}

pub fn caption(model: &Model, state: &VisitState) -> Caption {
    let Destination { at, label, .. } = &state.destination;
    match model.current_step().and_then(|step| step.caption.clone()) {
        Some(caption) => caption,
        None if model.session.event() == at.event && model.reel.shot().is_none() => {
            plain(capital(label), String::new())
        }
        None => model.shown_caption().unwrap_or_else(|| model.still_caption()),
    }
}
