//! A plan on paper: each step's deciding picture and its point, and links for before and after the class.
//!
//! It is written here and not in the worker, because only the page has the code that draws scenes. It has none of the
//! speaker's notes, and no answers to the questions for the room.

use super::class::material;
use super::own_question::OwnQuestion;
use super::{link_to, outline, pictures};
use crate::activities::compare::{self, CompareMsg};
use crate::activities::demonstration;
use crate::address::{Address, Place};
use crate::i18n::{Lang, cluster_caveat, tr};
use crate::model::export::Still;
use crate::model::{Model, Theme, TimeMsg};
use kraftscope_core::account::Account;
use kraftscope_core::beats::{Kind, RecordCopy};
use kraftscope_core::history::History;
use kraftscope_messages::demonstration::{Demonstration, Frame};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_scenes::svg::html_text;
use kraftscope_scenes::{Hit, Picture, svg};
use kraftscope_tutorials::plan::{Field, PlanStep, StepKind};
use kraftscope_tutorials::{Chapter, Lesson, html_line};
use std::ops::RangeInclusive;
use std::rc::Rc;

/// The stage of a picture, in CSS pixels.
const SIZE: (f64, f64) = (900.0, 380.0);
/// A chart has larger text than a scene.
const CHART_WIDTH: f64 = 1300.0;

/// Nobody would type a longer link, so it is only a link, which works in a PDF.
const MAX_PRINTED_URL_CHARS: usize = 300;

#[derive(Debug)]
pub struct Figure {
    picture: Picture,
    /// HTML.
    pub caption: String,
}

/// A frame that shows the record which a demonstration is about.
#[derive(Debug)]
pub struct Evidence {
    pub index: usize,
    /// The record's copies.
    pub marks: Vec<Hit>,
}

/// The handout as HTML, with all text escaped.
pub fn write(open: &OpenPlan, lang: Lang) -> String {
    let plan = outline::of(open, lang);
    let mut html = format!("<div class=\"printed-plan\"><h1>{}</h1>", html_text(&plan.title));
    html += &links("plan.before", preparation(open, lang), lang);
    let mut later = Vec::new();
    for step in plan.steps.iter().filter(|step| !step.skipped) {
        html += &section(open, step, lang);
        let link = match &step.kind {
            StepKind::Lesson(name, _) if name.is_empty() => {
                own_text(open, step).map(|text| (step.title.clone(), Place::Run(text)))
            }
            StepKind::Lesson(..) => {
                outline::course_lesson(open, step).and_then(|name| lesson_link(name, lang))
            }
            StepKind::Challenge(name) => Some((step.title.clone(), Place::Challenge(name.clone()))),
            StepKind::Incident(name) => Some((step.title.clone(), Place::Incident(name.clone(), None))),
            StepKind::Homework if !plan.homework.is_empty() => {
                Some((step.title.clone(), Place::Task(plan.homework.clone())))
            }
            _ if let Some(text) = compare::text_of_step(&step.name) => {
                Some((step.title.clone(), Place::Run(text)))
            }
            _ => step.drill().map(|drill| (step.title.clone(), Place::Drill(drill.to_string(), None))),
        };
        later.extend(link.filter(|link| !later.contains(link)));
    }
    html + &links("plan.after", later, lang) + "</div>"
}

/// The text of a lecturer's own lesson, or of the run that makes a demonstration's point.
fn own_text(open: &OpenPlan, step: &PlanStep) -> Option<String> {
    match pictures::kept(open, step) {
        Some(shown) => shown.runs.get(shown.frames[shown.deciding_frame()].run).cloned(),
        None => Some(material(open, step)?.text.clone()),
    }
}

/// What students open before the class. Without a prerequisite, it is the first screen, which answers no vote.
pub fn preparation(open: &OpenPlan, lang: Lang) -> Vec<(String, Place)> {
    if open.preparation.is_empty() {
        return vec![(tr(lang, "plan.before.home"), Place::Home)];
    }
    open.preparation.iter().filter_map(|name| lesson_link(name, lang)).collect()
}

fn lesson_link(name: &str, lang: Lang) -> Option<(String, Place)> {
    Some((Chapter::named(name)?.title(lang).to_owned(), Place::Lesson(name.to_owned(), None)))
}

fn links(key: &str, links: Vec<(String, Place)>, lang: Lang) -> String {
    if links.is_empty() {
        return String::new();
    }
    let mut html = format!("<section><h2>{}</h2><ul>", html_text(&tr(lang, key)));
    for (title, place) in links {
        let url = html_text(&link_to(&place));
        let title = html_text(&title);
        html += &if url.len() > MAX_PRINTED_URL_CHARS {
            format!("<li><a href=\"{url}\">{title}</a></li>")
        } else {
            format!("<li>{title} <a href=\"{url}\">{url}</a></li>")
        };
    }
    html + "</ul></section>"
}

fn section(open: &OpenPlan, step: &PlanStep, lang: Lang) -> String {
    let mut body = outline::point(open, step)
        .map(|point| format!("<p><b>{}</b></p>", html_line(&point)))
        .unwrap_or_default();
    for line in outline::own_lines(open, step, Field::Lines) {
        body += &format!("<p>{}</p>", html_text(line));
    }
    if let Some(Figure { picture, caption }) = figure(open, step, lang) {
        body += &format!("<figure>{}</figure><p class=\"captions\">{caption}</p>", svg::document(&picture));
    }
    let places = pictures::indexes(open, step).into_iter().map(Some).chain([None]);
    for asked in places.filter_map(|picture| OwnQuestion::of(open, step, picture)) {
        let choices = (1..)
            .zip(&asked.choices)
            .map(|(number, it): (u32, _)| format!("<br>{number}. {}", html_text(it)));
        body += &format!("<aside>{}{}</aside>", html_text(&asked.question), String::from_iter(choices));
    }
    if body.is_empty() {
        body
    } else if outline::is_named_by_question(open, step) {
        format!("<section>{body}</section>")
    } else {
        format!("<section><h2>{}</h2>{body}</section>", html_text(&step.title))
    }
}

fn figure(open: &OpenPlan, step: &PlanStep, lang: Lang) -> Option<Figure> {
    let material = material(open, step)?;
    match (pictures::kept(open, step), &step.kind) {
        (Some(shown), _) => Some(of_demonstration(&shown, lang)),
        (None, StepKind::Lesson(name, cards)) => {
            let read = if name.is_empty() { Lesson::read_custom } else { Lesson::read };
            of_lesson(&read(&material.text).ok()?, cards, lang)
        }
        _ => of_comparison(compare::text_of_step(&step.name)?, lang),
    }
}

/// The key beat of the last card that the class votes on, unless that needs a second cluster beside it.
fn of_lesson(lesson: &Lesson, cards: &RangeInclusive<usize>, lang: Lang) -> Option<Figure> {
    let planned = lesson.cards.iter().enumerate().filter(|(index, _)| cards.contains(&(index + 1)));
    let (index, card) = planned.max_by_key(|(index, card)| {
        (
            !card.is_optional,
            lesson.compared(*index).is_none(),
            card.predict.is_some(),
            !card.script.is_empty(),
        )
    })?;
    let mut run = lesson.card_run(index).ok()?;
    let storyboard = run.storyboard(card).unwrap_or_default();
    let beats = storyboard.key_step().map_or(run.script_beats, |key| key.covers.end() + 1);
    let mut caption = match &card.predict {
        Some(asked) => {
            let answer = asked.answers.iter().find(|answer| answer.right)?;
            [&asked.question, &answer.text, &answer.explanation].map(|line| html_line(line)).join(" ")
        }
        None => html_text(&card.title),
    };
    if let Some(caveat) = cluster_caveat(lang, run.history.genesis()) {
        caption += &format!("<mark>{}</mark>", html_text(&caveat));
    }
    Some(Figure { picture: Still::of_card(&mut run, beats, None)?.draw(lang, SIZE), caption })
}

pub fn of_demonstration(shown: &Demonstration, lang: Lang) -> Figure {
    let result = shown.deciding_frame();
    let shown = &Rc::new(shown.clone());
    let mut model = Model::opening(lang, Theme::Auto);
    demonstration::show(&mut model, shown, result);
    let Evidence { index, marks } = evidence(&shown.frames[..=result], model.session.history())
        .unwrap_or_else(|| Evidence { index: result, marks: model.causes() });
    demonstration::show(&mut model, shown, index);
    let mut picture = model.still().draw(lang, SIZE);
    for record in marks {
        picture.select(record);
    }
    let frame = &shown.frames[index];
    let address = Address { scene: model.scene_name(), ..Place::Run(model.session.text()).into() };
    let url = html_text(&crate::links::shared_link(&address.to_string()));
    let words = html_text(&format!("{} {} {}", frame.what_if, frame.sentence(), frame.reason));
    let mut caption = format!("<a href=\"{url}\">{words}</a>");
    let results = shown.results();
    for earlier in results.iter().rev().skip(1) {
        caption = format!("{}<br>{caption}", html_text(&earlier.sentence()));
    }
    // A rehearsal that stopped before its result ends with any beat, whose caption would not fit this picture.
    if index != result && !shown.frames[result].verdict.is_empty() {
        let result = &shown.frames[result];
        caption += &format!("<br>{}", html_text(&format!("{} {}", result.sentence(), result.reason)));
    }
    for other in shown.frames.iter().filter(|it| it.timeline.is_some() && it.what_if != frame.what_if) {
        caption += &format!("<br><b>{}</b> {}", html_text(&other.what_if), html_text(&other.verdict));
    }
    Figure { picture, caption }
}

/// The last frame in which a log has the first harmed record, or else in which a leader rejects a record that has failed
/// or is still waiting. By the time of the result, a lost record may have been truncated everywhere. `frames` end with
/// the result, and `history` is its run, with the cursor there.
pub fn evidence(frames: &[Frame], history: &History) -> Option<Evidence> {
    let result = frames.last()?;
    let start = frames.iter().find(|frame| frame.what_if == result.what_if && frame.at <= result.at)?;
    let start = start.beat.as_ref().map_or(start.at, |beat| beat.from);
    let account = Account::new(history, start.position());
    let ledger = account.ledger();
    let mut candidates = frames.iter().enumerate().rev().filter(|(_, frame)| {
        frame.what_if == result.what_if && frame.view.scene == result.view.scene && frame.at <= result.at
    });
    if let Some(record) = ledger.harms.first().and_then(|harm| harm.records.first()) {
        let mut history = history.clone();
        for (index, frame) in candidates.clone() {
            history.seek(frame.at.position().event);
            let copies = RecordCopy::all(history.sim(), *record);
            if !copies.is_empty() {
                let marks = copies.iter().map(|copy| Hit::Record(copy.partition, copy.broker, copy.offset));
                return Some(Evidence { index, marks: marks.collect() });
            }
        }
    }
    if ledger.waiting == 0 && ledger.failed == 0 {
        return None;
    }
    let is_rejection =
        |frame: &Frame| frame.beat.as_ref().is_some_and(|beat| beat.kind == Kind::Reject.name());
    let (index, _) = candidates.find(|(_, frame)| is_rejection(frame))?;
    Some(Evidence { index, marks: Vec::new() })
}

fn of_comparison(text: String, lang: Lang) -> Option<Figure> {
    let mut model = Model::opening(lang, Theme::Auto);
    model.update(CompareMsg::Load(text).into());
    model.update(TimeMsg::ToEnd.into());
    let (chart, caption) = compare::slide(&model)?;
    Some(Figure {
        picture: chart.draw(CHART_WIDTH).0,
        caption: html_text(&format!("{} {}", caption.sentence(), caption.why)),
    })
}
