//! Migrates what 0.1 stored instead of frames: the displayed run, and a *bookmark* of the open activity.

use crate::activities::challenge::saved::SavedChallenge;
use crate::activities::challenge::task::SavedTask;
use crate::activities::compare::SavedComparison;
use crate::activities::drawn::SavedDrawn;
use crate::activities::exercise::SavedExercise;
use crate::activities::lesson::Progress;
use crate::activities::lesson::saved::SavedLesson;
use crate::activities::{challenge, claim, compare, consequence, drawn, exercise, lesson};
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::navigation::HOME;
use crate::model::saved::{SavedActivity, SavedFrame, SavedPage, SavedStage, place_of};
use crate::model::{Model, Theme};
use kraftscope_core::compare::Dimension;
use kraftscope_grading::Answer;
use kraftscope_tutorials::Chapter;
use kraftscope_tutorials::card_names::CardNames;

/// The values that 0.1 stored for a tab.
#[derive(Debug, Default)]
pub struct OldPage {
    /// The displayed run, or the text of a comparison.
    pub session: String,
    /// `v1`, and the name of its scene.
    pub scene: Option<String>,
    /// The user's own run, if another was displayed.
    pub own: Option<String>,
    pub bookmark: Option<String>,
    pub homework: Option<String>,
}

impl From<OldPage> for SavedPage {
    fn from(OldPage { session, scene, own, bookmark, homework }: OldPage) -> SavedPage {
        let scene = scene.and_then(|scene| scene.strip_prefix("v1 ").map(str::to_owned));
        let own = own.map(|text| SavedStage::of_run(text, None));
        let mut page = SavedPage { homework, ..SavedPage::default() };
        if Dimension::of_text(&session).is_some() {
            let saved = SavedComparison { text: session, ..SavedComparison::default() };
            let stage = SavedStage::of_run(String::new(), scene);
            page.place.frames.push(SavedFrame { activity: SavedActivity::of(compare::KIND, &saved), stage });
        } else if let Some(bookmark) = bookmark {
            page.place.page = list_of(&bookmark);
            let origin = bookmark.strip_prefix("what-if ").and_then(|rest| origin_of(rest.lines().next()?));
            page.place.frames.extend(origin.into_iter().chain(frame(session, scene, &bookmark)));
        } else {
            page.own = SavedStage::of_run(session, scene);
            page.shelf.previous = own;
            return page;
        }
        let fresh = || Model::for_newcomer(Lang::English, Theme::Auto).text();
        page.own = own.unwrap_or_else(|| SavedStage::of_run(fresh(), None));
        page
    }
}

/// The frame of a run and its bookmark.
pub fn frame(run: String, scene: Option<String>, bookmark: &str) -> Option<SavedFrame> {
    let (kind, rest) = bookmark.split_once(' ').unwrap_or((bookmark, ""));
    let mut stage = SavedStage::of_run(run, scene);
    let activity = match kind {
        "home" => SavedActivity::of(HOME, &()),
        "claim" => SavedActivity::of(claim::KIND, &rest),
        "drawn" => SavedActivity::of(drawn::KIND, &SavedDrawn { link: rest.to_owned(), answer: None }),
        "level" => SavedActivity::of(challenge::saved::KIND, &challenge(rest)),
        "task" => SavedActivity::of(challenge::saved::KIND, &task(rest)?),
        "incident" if list_of(bookmark).is_some() => return None,
        "incident" => SavedActivity::of(
            exercise::KIND,
            &SavedExercise { link: rest.to_owned(), ..SavedExercise::default() },
        ),
        "what-if" => {
            stage = SavedStage::default();
            SavedActivity::of(consequence::KIND, &rest.split_once('\n')?.1)
        }
        "passage" => SavedActivity::of(lesson::saved::KIND, &passage(rest)),
        chapter => SavedActivity::of(lesson::saved::KIND, &lesson(chapter, rest)),
    };
    Some(SavedFrame { activity, stage })
}

/// The first releases also had a bookmark for the lists of incidents and labs.
fn list_of(bookmark: &str) -> Option<String> {
    let link = bookmark.strip_prefix("incident ")?;
    matches!(place_of(link)?, Place::Page(_)).then(|| link.to_owned())
}

/// The frame beneath a consequence, of which only the link was stored.
fn origin_of(link: &str) -> Option<SavedFrame> {
    let Place::Lesson(chapter, card) = place_of(link)? else { return None };
    let card = card.map(|card| CardNames::of(&chapter).label(card.saturating_sub(1)));
    let saved = SavedLesson { chapter, card, ..SavedLesson::default() };
    Some(SavedFrame {
        activity: SavedActivity::of(lesson::saved::KIND, &saved),
        stage: SavedStage::default(),
    })
}

/// `HINTS,SHOWN,SOLVED`, and then the challenge's name or text. The first releases had only the latter.
fn challenge(bookmark: &str) -> SavedChallenge {
    let has_hints = |progress: &str| progress.split(',').next().is_some_and(|it| it.parse::<u32>().is_ok());
    let split = bookmark.split_once(' ').filter(|(progress, _)| has_hints(progress));
    let (progress, challenge) = split.unwrap_or(("", bookmark));
    let mut numbers = progress.split(',').map(|number| number.parse::<u32>().ok());
    let hints = numbers.next().flatten().unwrap_or_default() as usize;
    let shown = numbers.next().flatten() == Some(1);
    SavedChallenge {
        challenge: challenge.to_owned(),
        task: None,
        hints,
        shown,
        solved: numbers.next().flatten(),
    }
}

/// The number of the question, and then the texts of an answer and of the task.
fn task(bookmark: &str) -> Option<SavedChallenge> {
    let (step, rest) = bookmark.split_once('\n')?;
    let (answer, checksum) = rest.split_once("\nend ")?;
    let (_, task) = checksum.split_once('\n')?;
    let script = Answer::read(answer).ok()?.script;
    let solved =
        (!script.is_empty()).then(|| script.iter().filter(|line| line.starts_with('@')).count() as u32);
    let task =
        SavedTask { task: task.to_owned(), answer: answer.to_owned(), step: step.parse().ok()?, link: None };
    Some(SavedChallenge { task: Some(task), solved, ..SavedChallenge::default() })
}

/// The name of a lesson or an article, and the name or number of its card.
fn passage(bookmark: &str) -> SavedLesson {
    let (name, card) = bookmark.split_once(' ').unwrap_or_default();
    let card = CardNames::of(name).find(card).map_or(0, |index| index + 1);
    let passage = Some(Place::Passage(name.to_owned(), card).to_string());
    SavedLesson { passage, progress: Progress { ran: true, ..Progress::default() }, ..SavedLesson::default() }
}

/// `open`, `watched`, `ran` or `reached`, and then the text of a lesson that a user has written.
fn lesson(chapter: &str, bookmark: &str) -> SavedLesson {
    let (state, text) = bookmark.split_once(' ').unwrap_or((bookmark, ""));
    SavedLesson {
        chapter: chapter.to_owned(),
        own: (chapter == Chapter::OWN.name).then(|| text.to_owned()),
        progress: Progress { ran: state != "open", reached: state == "reached", ..Progress::default() },
        ..SavedLesson::default()
    }
}
