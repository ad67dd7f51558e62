//! What a lesson permits, and how it changes the page and the player.

use super::{LessonState, Progress, pacing, saved};
use crate::address::Place;
use crate::i18n::Lang;
use crate::i18n::caption::Caption;
use crate::model::activity::{Act, Activity, Attempt, Explain, Handled, Permissions, Profile, Status};
use crate::model::coursework::glossary_file;
use crate::model::experiment::Scope;
use crate::model::navigation::Section;
use crate::model::saved::SavedActivity;
use crate::model::{ActMsg, Context, Effect, Model, PresentMsg, TimeMsg};
use crate::run::playback::Report;
use kraftscope_core::beats::Beat;
use kraftscope_core::world::words::fold_line;
use kraftscope_scenes::sequence::Horizon;

/// What a reached goal adds to the progress of an attempt: more than any number of moves.
const REACHED: usize = 1_000_000;

/// The lines that have led to a lesson's run.
#[derive(Debug)]
pub(crate) struct CardScript<'a> {
    /// Each line, and whether it opens a card.
    pub lines: Vec<(&'a str, bool)>,
    /// The number that the page shows for the last of these cards.
    pub card: usize,
}

impl Activity for LessonState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        let is_presented = model.presentation.is_on;
        let has_goal = self.now().goal.is_some();
        let is_solving = self.is_acting() && !self.progress().reached;
        let acts_freely = if is_presented {
            is_solving && model.playback.end().is_none()
        } else {
            has_goal || model.panels.has_tools
        };
        let explain = if is_solving { Explain::OnRequest } else { Explain::OnClick };
        // A what-if repeats the lesson's script, which a knob's run is no part of.
        let has_knob = self.now().knob.is_some();
        let act = match (acts_freely, has_knob) {
            (true, _) => Act::Freely,
            (false, true) => Act::Never(None),
            (false, false) => Act::AsWhatIf,
        };
        Permissions {
            act,
            look_ahead: !self.is_concluded(model) || model.panels.has_tools,
            floor: Some(self.start),
            horizon: horizon(self),
            explain: if self.open_question().is_some() { Explain::Never } else { explain },
            // A student gets none that could answer a question or solve a task.
            what_if: !has_knob && (is_presented || (!has_goal && !awaits_answer(model, self))),
            ..Permissions::usual(model)
        }
    }

    fn profile(&self) -> Profile<'_> {
        Profile {
            is_narrated: true,
            card: Some((&self.lesson, self.index)),
            goal: self.now().goal.as_ref(),
            hidden: Some(&self.hidden),
            has_open_question: self.lesson.cards.iter().zip(&self.cards).skip(self.index).any(
                |(card, progress)| card.predict.is_some() && progress.answer.is_none() && !progress.is_waived,
            ),
            syllabus: Some(&self.syllabus),
            ..Profile::guided(Section::Learn)
        }
    }

    fn on_time(&mut self, cx: &mut Context, msg: TimeMsg) {
        if self.control_playback(cx, &msg) == Handled::No {
            cx.request_effects(|model| model.on_time(msg));
        }
    }

    /// Outside a presentation, a script line starts no what-if: programs rely on it changing the lesson's own run.
    fn on_act(&mut self, cx: &mut Context, msg: ActMsg) {
        if let (ActMsg::Line(line), false) = (&msg, cx.presentation.is_on)
            && let Ok(actions) = cx.session.read(line)
        {
            cx.request(move |model| model.act_on_run(&actions));
            cx.emit(Effect::Save);
        } else {
            cx.request_effects(|model| model.on_act(msg));
        }
    }

    fn on_present(&mut self, cx: &mut Context, msg: PresentMsg) {
        self.follow_remote(cx, msg);
    }

    fn on_report(&mut self, cx: &mut Context, report: Report) {
        match report {
            Report::Finished => self.conclude_card(cx),
            Report::Moved => {
                self.check_goal(cx);
                cx.request(pacing::time_shown_beat);
            }
            Report::BeatFound => cx.request(pacing::time_found_beat),
            Report::Held => self.limit_hold(cx),
            Report::Recalled if self.is_concluded(cx) && self.ends_with_idle_wait(cx) => {
                cx.stage.reel.clear(&mut cx.stage.playback);
            }
            _ => {}
        }
    }

    fn files(&self, lang: Lang) -> Vec<String> {
        match self.passage {
            Some(origin) => origin.files(lang),
            None if self.own.is_some() => vec![glossary_file(lang)],
            None => vec![self.chapter.file(lang), glossary_file(lang)],
        }
    }

    fn translate(&mut self, cx: &mut Context) {
        if let Some(text) = self.passage.and_then(|origin| origin.text(cx)) {
            self.take_translation(&text, cx.terms());
            self.own = Some(text.into());
        } else if self.own.is_none()
            && let Some(text) = cx.assets.text(&self.chapter.file(cx.lang))
        {
            self.take_translation(&text, cx.terms());
        } else {
            return;
        }
        if cx.reel.playlist.is_some() {
            self.load_storyboard(cx);
        }
    }

    fn scope(&self) -> Option<Scope> {
        let goal = self.now().goal.as_ref()?;
        if !self.is_acting() || self.progress().reached {
            return None;
        }
        Some(Scope::Task(goal.parts.iter().map(|part| part.condition.clone()).collect()))
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(match &self.own {
            _ if let Some(origin) = self.passage => origin.place(),
            Some(text) => Place::Run(text.to_string()),
            None => Place::Lesson(self.chapter.name.to_owned(), Some(self.index + 1)),
        })
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(saved::KIND, &saved::SavedLesson::of(self))
    }

    fn attempt(&self, model: &Model) -> Option<Attempt> {
        if self.passage.is_some() {
            return None;
        }
        if self.now().goal.is_none() {
            return saved::written_attempt(self, model);
        }
        let lesson = self.own.as_deref().map_or_else(|| self.chapter.name.to_owned(), Attempt::name_of_text);
        let start = if self.now().script.is_empty() { self.start.event } else { self.ends };
        let moves = model.session.interventions().iter().filter(|done| done.event > start).count();
        let Progress { hints, reached, shown, .. } = *self.progress();
        let progress =
            if shown || !self.is_acting() { 0 } else { moves + hints + usize::from(reached) * REACHED };
        Attempt::at(&format!("lesson {lesson} {}", self.card_label()), progress as u32, model)
    }

    fn status(&self) -> Status {
        vec![
            ("lesson", self.chapter.name.into()),
            ("card", (self.index + 1).into()),
            ("cardName", self.card_label().into()),
            ("reached", self.progress().reached.into()),
        ]
    }

    fn caption(&self, model: &Model, beat: &Beat, usual: Caption) -> Caption {
        self.reword(model, beat, usual)
    }
}

/// A sequence ends with its card, because the rest of the episode can answer the next card's question.
fn horizon(lesson: &LessonState) -> Horizon {
    if lesson.is_acting() {
        return Horizon::Future;
    }
    Horizon::Event(if lesson.progress().ran { lesson.ends } else { lesson.start.event })
}

/// A what-if runs on beyond its card, so in homework the later questions count too.
fn awaits_answer(model: &Model, lesson: &LessonState) -> bool {
    let mut cards = lesson.lesson.cards.iter().zip(&lesson.cards);
    let has_open_question = cards.any(|(card, progress)| card.predict.is_some() && progress.answer.is_none());
    lesson.open_question().is_some() || (has_open_question && model.homework_item().is_some())
}

impl LessonState {
    /// The lesson up to the end of the open card. A solution is included only if it has been shown.
    pub(crate) fn script(&self, cx: &Context) -> CardScript<'_> {
        let cards = &self.lesson.cards[..=self.index];
        let (first, genesis) = self.lesson.cluster_of(self.index);
        let setup = genesis.lines().skip_while(|line| fold_line(line.trim()) != "----").skip(1);
        let mut lines: Vec<_> = setup.map(|line| (line, false)).collect();
        for (index, card) in cards.iter().enumerate().skip(first) {
            let goal = if index < self.index || self.progress().shown { card.goal.as_ref() } else { None };
            let solution = goal.into_iter().flat_map(|goal| &goal.solution);
            lines.extend(card.premise().iter().map(|line| (line.as_str(), false)));
            lines.push(("", true));
            lines.extend(card.played_lines().iter().chain(solution).map(|line| (line.as_str(), false)));
        }
        CardScript { lines, card: (self.index + 1).saturating_sub(self.first_card(cx)) }
    }
}
