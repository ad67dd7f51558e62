//! The open round: prepares each question, and takes its answer.

use super::bookmark::{Bookmark, Section};
use super::lessons::CardQuestion;
use super::listed::ListedQuestion;
use super::round::{Answer, Reply, Round, Source};
use super::story::{Stop, Story};
use crate::activities::exercise::excerpt;
use crate::address::round::RoundKind;
use crate::i18n::tr;
use crate::model::{Effect, TimeMsg};
use crate::screens::{Command, Context};
use kraftscope_tutorials::drill::{Drill, Question, Series};
use std::rc::Rc;

/// The id of the button that continues the round.
pub const MAIN_BUTTON: &str = "drill-main";

/// What the screen shows.
#[derive(Debug)]
pub enum Content {
    /// The question has yet to be prepared, or its lesson is being fetched.
    Pending,
    /// A story on the way to its next stop.
    Playback,
    Figure(Rc<Question>),
    Listed(Rc<ListedQuestion>),
    Card(Box<CardQuestion>),
    Summary,
    Failed(String),
}

#[derive(Debug)]
pub struct ActiveRound {
    pub round: Round,
    /// The homework stores the answers.
    pub is_homework: bool,
    pub content: Content,
    pub story: Option<Story>,
    /// The open sections of this question.
    pub unfolded: Vec<Section>,
    /// The student has already watched the story up to this question.
    pub skips_playback: bool,
    series: Series,
    /// A story plays by itself after an answer, but not when it opens.
    has_continued: bool,
}

impl ActiveRound {
    pub(super) fn new(round: Round, is_homework: bool) -> ActiveRound {
        let series = if is_homework { Series::of_homework(round.seed) } else { Series::new(round.seed) };
        let mut active_round = ActiveRound {
            round,
            is_homework,
            content: Content::Pending,
            story: None,
            unfolded: Vec::new(),
            skips_playback: false,
            series,
            has_continued: false,
        };
        let Round { kind, seed, .. } = active_round.round;
        if let RoundKind::Story(role) = kind {
            match Story::run(role) {
                Ok(story) => {
                    if active_round.round.sources.len() != story.stops.len() {
                        active_round.round = Round::new(kind, seed, vec![Source::Story; story.stops.len()]);
                    }
                    active_round.story = Some(story);
                }
                Err(why) => active_round.content = Content::Failed(why),
            }
        }
        active_round
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if matches!(&self.content, Content::Card(card) if card.lang != cx.model.lang) {
            self.content = Content::Pending;
        }
        if let Content::Pending = self.content {
            let content = self.prepare(cx).unwrap_or_else(Content::Failed);
            self.show(content, cx);
        }
        if matches!(self.content, Content::Playback) && has_arrived(cx) {
            self.show(self.stop(), cx);
        }
    }

    fn prepare(&mut self, cx: &mut Context<'_>) -> Result<Content, String> {
        if let Some(story) = &self.story {
            story.stage(self.round.position, cx.model);
            if self.has_continued && !has_arrived(cx) {
                cx.send(TimeMsg::Play);
            } else if self.skips_playback || self.round.answer().is_some() || self.round.is_complete() {
                cx.send(TimeMsg::ToEnd);
            }
            if self.round.answer().is_some() {
                story.reveal(self.round.position, cx.model);
            }
            return Ok(if has_arrived(cx) { self.stop() } else { Content::Playback });
        }
        Ok(match self.round.source() {
            Some(Source::Drill(drill, index)) => {
                let question = self.question(drill, index)?;
                // Another release may have asked another question. Its result counts, but is no verdict on this one.
                if self.round.answer().is_some_and(|answer| !answer.fits(&question)) {
                    self.next();
                    return self.prepare(cx);
                }
                Content::Figure(Rc::new(question))
            }
            Some(Source::Card(id)) => {
                let Some(text) = cx.text(&id.chapter.file(cx.model.lang)) else {
                    return Ok(Content::Pending);
                };
                let card = CardQuestion::stage(id, &text, cx.model)?;
                if self.round.answer().is_some() {
                    excerpt::continue_excerpt(cx.model, &card.script);
                    cx.send(TimeMsg::ToEnd);
                }
                Content::Card(Box::new(card))
            }
            Some(Source::Story) => return Err(tr(cx.model.lang, "round.gone")),
            None => Content::Summary,
        })
    }

    /// A question avoids the logs of the earlier ones, so after a reload those are generated first.
    fn question(&mut self, drill: Drill, index: u32) -> Result<Question, String> {
        for source in &self.round.sources[..self.round.position] {
            if let Source::Drill(drill, index) = *source {
                self.series.question(drill, index)?;
            }
        }
        self.series.question(drill, index)
    }

    /// What the story's playback leads to.
    fn stop(&self) -> Content {
        match self.story.as_ref().and_then(|story| story.stops.get(self.round.position)).cloned() {
            Some(Stop::Figure(question)) => Content::Figure(question),
            Some(Stop::Listed(question)) => Content::Listed(question),
            None => Content::Summary,
        }
    }

    fn show(&mut self, content: Content, cx: &mut Context<'_>) {
        self.content = content;
        if !matches!(self.content, Content::Playback | Content::Listed(_) | Content::Card(_)) {
            excerpt::hide_excerpt(cx.model);
        }
        if let Content::Pending = self.content {
            return;
        }
        Bookmark::save(self);
        cx.run(Command::Render);
        if matches!(self.content, Content::Playback) || self.round.answer().is_some() {
            cx.focus(MAIN_BUTTON);
        } else if cx.model.overlay.is_none() {
            cx.run(Command::Effect(Effect::ShowHeading));
        }
    }

    /// `None` if no question is waiting for such a reply.
    pub(super) fn answer(&mut self, reply: Reply, cx: &mut Context<'_>) -> Option<Answer> {
        let is_right = match (&self.content, reply) {
            _ if self.round.answer().is_some() => return None,
            (Content::Figure(question), Reply::Choice(choice)) => choice == question.key,
            (Content::Listed(question), Reply::Option(option)) => option == question.key,
            (Content::Card(card), Reply::Option(option)) => {
                let is_right = card.predict.answers.get(option)?.right;
                excerpt::continue_excerpt(cx.model, &card.script);
                is_right
            }
            _ => return None,
        };
        if let Some(story) = &self.story {
            story.reveal(self.round.position, cx.model);
        }
        if let Reply::Option(_) = reply {
            cx.focus(MAIN_BUTTON);
        }
        self.round.answers.push(Answer { reply, is_right });
        self.round.answer()
    }

    pub(super) fn next(&mut self) {
        if self.round.answer().is_some() {
            self.round.position += 1;
            self.content = Content::Pending;
            self.has_continued = true;
            self.skips_playback = false;
            self.unfolded.clear();
        }
    }

    pub(super) fn toggle(&mut self, section: Section) {
        match self.unfolded.iter().position(|open| *open == section) {
            Some(index) => _ = self.unfolded.remove(index),
            None => self.unfolded.push(section),
        }
    }

    /// Whether the open question cannot be shown, and the round can do without it.
    pub fn may_skip(&self) -> bool {
        matches!(self.content, Content::Pending | Content::Failed(_))
            && !self.is_homework
            && self.round.source().is_some()
    }

    pub(super) fn skip(&mut self) {
        if self.may_skip() {
            self.round.sources.remove(self.round.position);
            self.round.answers.truncate(self.round.position);
            self.content = Content::Pending;
        }
    }
}

fn has_arrived(cx: &Context<'_>) -> bool {
    cx.model.shows_ending()
}
