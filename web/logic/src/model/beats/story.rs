//! Which turning points the page tells, and where: in a beat's caption, or in a beat of their own.

use crate::i18n::caption::Caption;
use crate::i18n::story;
use crate::model::Model;
use crate::model::experiment::Scope;
use crate::run::reel::Timing;
use kraftscope_core::account::{Passage, Story};
use kraftscope_core::beats::Beat;
use kraftscope_core::beats::{KeyRecords, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_messages::demonstration::BeatSearch;
use std::rc::Rc;

/// How long the last frame of a wait stays if its caption has news.
const NEWS_HOLD_MILLIS: f64 = 1900.0;

impl Model {
    /// Adds what a beat's own caption leaves out. A lesson gets no sentence with a term that it has not taught.
    pub(super) fn with_turning_points(&self, beat: &Beat, usual: Caption) -> Caption {
        let Some(mut passage) = self.passage(beat) else { return usual };
        // The user can still prevent what the rest of a wait would bring.
        let is_moving = self.reel.is_moving() && self.reel.shot().is_some_and(|shot| shot.beat.to == beat.to);
        if is_moving && beat.is_lapse() {
            passage = Rc::new(passage.until(self.position()));
        }
        let tell = if self.has_loss_beats() { story::tell } else { story::tell_all };
        let mut told = self.words(|words| tell(words, self.subject(), beat, usual.clone(), &passage)).caption;
        if let Some(syllabus) = self.profile().syllabus {
            if syllabus.untaught(&told.sentence()).is_some() {
                return usual;
            }
            if told.why != usual.why {
                told.why.clear();
            }
        }
        told
    }

    /// Whether a beat has a turning point to tell.
    pub(in crate::model) fn has_news(&self, beat: &Beat) -> bool {
        self.passage(beat).is_some_and(|it| self.words(|words| story::has_news(words, self.subject(), &it)))
    }

    /// Whether a client is stopped at the end of a beat.
    pub(super) fn has_stops(&self, beat: &Beat) -> bool {
        self.passage(beat).is_some_and(|it| story::has_stops(self.subject(), &it))
    }

    /// Leaves time to read what the wait that has just started brings.
    pub(super) fn hold_for_news(&mut self) {
        let Some(beat) = self.reel.shot().map(|shot| &*shot.beat) else { return };
        if self.reel.timing.is_none() && beat.is_lapse() && self.has_news(beat) {
            self.reel.timing = Some(Timing { hold: NEWS_HOLD_MILLIS, ..Timing::of(beat) });
        }
    }

    /// Starts the beat that tells what was lost in the beat on the screen, if that has ended and has lost something.
    pub(in crate::model) fn maybe_start_loss(&mut self) -> bool {
        if !self.has_loss_beats() || self.reel.is_moving() || self.reel.is_searching() {
            return false;
        }
        let Some(cause) = self.reel.shot().map(|shot| &*shot.beat) else { return false };
        if cause.to.event != self.session.event() {
            return false;
        }
        let mode = self.session.genesis().mode;
        let loss = self.passage(cause).and_then(|it| story::loss_after(mode, self.subject(), cause, &it));
        let Some(loss) = loss else { return false };
        self.context.stage.reel.start_known(&mut self.context.stage.session, loss);
        true
    }

    /// A lesson and a comparison count their beats, so they get no more.
    fn has_loss_beats(&self) -> bool {
        !self.is_comparing() && self.profile().card.is_none()
    }

    /// The turning points that a beat may tell. The first screen has words of its own, and a point of view has only what
    /// its node knows.
    fn passage(&self, beat: &Beat) -> Option<Rc<Passage>> {
        if self.welcome || self.viewpoint.is_some() || self.could_give_answer_away() {
            return None;
        }
        self.session.passage(beat)
    }

    /// A turning point can be the answer to any question that the lesson or the exercise has yet to ask. Where the author
    /// has written a card's beats, those tell its story.
    fn could_give_answer_away(&self) -> bool {
        let is_challenge = matches!(self.activity.scope(), Some(Scope::Challenge(_) | Scope::Solved));
        if !self.has_prepared_run() || is_challenge {
            return false;
        }
        let Some((lesson, card)) = self.profile().card else { return true };
        self.profile().has_open_question || !lesson.cards[card].beats.is_empty()
    }
}

/// Finds a stored beat. A loss is no event of its own, so it is derived from the run's story.
pub fn find_beat(
    search: &BeatSearch,
    history: &History,
    subject: Subject,
    records: Option<KeyRecords>,
) -> Option<Beat> {
    if search.kind != Kind::Loss.name() {
        return search.find(history, subject, records);
    }
    let end = search.to.position();
    let passage = Story::default().passage(history, search.from.position(), end);
    story::loss_beat(history.genesis().mode, subject, end, &passage)
}
