//! The body of a page: headings, prose, questions and figures, in the order in which they are added.

use crate::document::{ROOT, text};
use crate::figure::Figure;
use crate::prose::{Prose, anchor};
use kraftscope_core::beats::Position;
use kraftscope_core::compare::Variant;
use kraftscope_core::compare::target::here;
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::MAX_EVENTS_PER_LINE;
use kraftscope_core::time::Time;
use kraftscope_scenes::clip::ClipSource;
use kraftscope_tutorials::{Block, CardText, Lesson, Predict, html_line, html_text};
use kraftscope_words::Lang;

/// A page's body.
#[derive(Debug)]
pub(crate) struct Body {
    pub(crate) lang: Lang,
    pub(crate) html: String,
    /// The anchor and the HTML of each heading.
    pub(crate) headings: Vec<(String, String)>,
    pub(crate) figures: Vec<Figure>,
    pub(crate) prose: Prose,
}

impl Body {
    pub(crate) fn new(lang: Lang) -> Result<Body, String> {
        Ok(Body {
            lang,
            html: String::new(),
            headings: Vec::new(),
            figures: Vec::new(),
            prose: Prose::new(lang)?,
        })
    }

    pub(crate) fn heading(&mut self, html: String, english: &str) {
        let mut id = anchor(english);
        if self.headings.iter().any(|(known, _)| *known == id) {
            id = format!("{id}-{}", self.headings.len() + 1);
        }
        self.html += &format!("<h2 id=\"{id}\"><a href=\"#{id}\">{html}</a></h2>\n");
        self.headings.push((id, html));
    }

    pub(crate) fn text(&mut self, blocks: &[Block]) {
        self.html += &self.prose.blocks(blocks);
    }

    /// Adds a figure. `title` is HTML.
    pub(crate) fn figure(&mut self, source: ClipSource, title: &str, is_asked: bool) -> Result<(), String> {
        let figure = Figure::new(source, self.lang)?;
        self.html += &figure.html(self.figures.len() + 1, title, is_asked);
        self.figures.push(figure);
        Ok(())
    }

    /// Adds every card of a lesson. `name` is the lesson in which the reader can try its goals.
    pub(crate) fn cards(&mut self, lesson: &Lesson, english: &Lesson, name: &str) -> Result<(), String> {
        for (number, card) in lesson.card_texts()?.iter().enumerate() {
            self.heading(html_text(&card.title), &english.steps[number].title);
            self.text(&card.before);
            if let Some(asked) = &card.asked {
                self.html += &question(asked, self.lang);
            }
            self.card_figures(lesson, number)?;
            if let Some(asked) = &card.asked {
                self.html += &format!("<div class=\"outcome\">{}", reasons(asked, self.lang));
            }
            self.text(&card.after);
            self.details(card, &format!("{ROOT}#lesson={name}&amp;card={}", number + 1));
            if card.asked.is_some() {
                self.html += "</div></div>\n";
            }
        }
        Ok(())
    }

    /// Adds a figure if the card shows anything new, and a second one if it compares two clusters.
    fn card_figures(&mut self, lesson: &Lesson, number: usize) -> Result<(), String> {
        let step = &lesson.steps[number];
        let is_same = step.script.is_empty() && step.genesis.is_empty() && step.staging.is_empty();
        if step.sums_up() || (is_same && number > 0 && step.predict.is_none()) {
            return Ok(());
        }
        let mut history = lesson.history(number)?;
        let from = Position::of(&history);
        Lesson::play(&mut history, &step.script)?;
        let (subject, hidden) = lesson.scene(number, &history.names())?;
        let other =
            lesson.compared(number).map(|variant| repeat(&history, &variant, from.time)).transpose()?;
        let other_mode = other.as_ref().map(|(other, _)| other.genesis().mode);
        for (history, from) in [(history, from)].into_iter().chain(other) {
            // "KRaft" above "kafkaraft" does not tell a beginner which one is real.
            let key = other_mode.map(|other| match (history.genesis().mode, other) {
                (Mode::KafkaRaft, _) => "compare.side.raft".to_owned(),
                (_, Mode::KafkaRaft) => "compare.side.kafka".to_owned(),
                (own, _) => format!("mode.{}", own.name()),
            });
            let title = key.map(|key| format!("<p class=\"figure-title\">{}</p>", text(self.lang, &key)));
            let title = title.unwrap_or_default();
            self.figure(ClipSource::new(&history, from, subject, &hidden), &title, step.predict.is_some())?;
        }
        Ok(())
    }

    /// Adds what a card shows under *More*, and its goal without the solution.
    fn details(&mut self, card: &CardText, link: &str) {
        let (lang, more) = (self.lang, card.more.concat());
        if !more.is_empty() {
            self.html += &format!("<div class=\"more\">{}</div>\n", self.prose.blocks(&more));
        }
        if !card.goal.is_empty() {
            let parts: String =
                card.parts.iter().map(|part| format!("<li>{}</li>", html_line(part))).collect();
            self.html += &format!(
                "<div class=\"goal\"><p><b>{}</b> {}</p><ul>{parts}</ul><a href=\"{link}&amp;lang={}\">{}</a></div>\n",
                text(lang, "lesson.goal"),
                html_line(&card.goal),
                lang.tag(),
                text(lang, "article.try"),
            );
        }
    }
}

/// A run of another cluster with the same actions at the same times, and its position at `start`.
fn repeat(own: &History, variant: &Variant, start: Time) -> Result<(History, Position), String> {
    let mut other = History::new(variant.of(own.genesis())?).map_err(|error| error.0)?;
    let mut from = None;
    let actions = own.interventions().iter().map(|done| (done.time, Some(done.action)));
    for (time, action) in actions.chain([(own.now(), None)]) {
        if from.is_none() && time >= start {
            other.seek_time(start, MAX_EVENTS_PER_LINE);
            from = Some(Position { event: other.event(), time: start });
        }
        other.seek_time(time, MAX_EVENTS_PER_LINE);
        // As in a comparison, an action that means nothing in the other cluster is left out.
        if let Some(action) = action.and_then(|action| here(action, other.sim().world()).ok()) {
            let _ = other.act(time, action);
        }
    }
    Ok((other, from.unwrap_or_default()))
}

/// Opens the element that holds a question, its figures and its outcome.
fn question(asked: &Predict, lang: Lang) -> String {
    let option =
        |it: &kraftscope_tutorials::Answer| format!("<li><button>{}</button></li>", html_line(&it.text));
    format!(
        "<div class=\"predict\"><div class=\"question\"><p><b>{}</b> {}</p><ol>{}</ol>\
         <button class=\"reveal\">{}</button></div>\n",
        text(lang, "article.predict"),
        html_line(&asked.question),
        asked.answers.iter().map(option).collect::<String>(),
        text(lang, "article.reveal"),
    )
}

fn reasons(asked: &Predict, lang: Lang) -> String {
    let reason = |it: &kraftscope_tutorials::Answer| {
        let verdict = if it.right { "right" } else { "wrong" };
        let (label, why) = (text(lang, &format!("lesson.{verdict}")), html_line(&it.explanation));
        format!("<li class=\"is-{verdict}\"><b>{label}</b> {why}</li>")
    };
    format!("<ol class=\"reasons\">{}</ol>\n", asked.answers.iter().map(reason).collect::<String>())
}
