//! A printable lesson: its cards with one picture each, its sequence as a worksheet, and a key to both.
//!
//! The page draws the scenes and divides the cards among sheets (`static/later/print.js`). A question ends its sheet,
//! so its outcome is overleaf. `<figure data-card="2" data-beats="3">` requests card 2 (0-based) after three of its
//! beats. A figure of the class `repeat` is left out if the one before it is on the same sheet.

use kraftscope_core::beats::Kind;
use kraftscope_core::id::NodeId;
use kraftscope_scenes::Stage;
use kraftscope_scenes::sequence::{self, Horizon, Sequence};
use kraftscope_scenes::storyboard::BeatStep;
use kraftscope_scenes::svg::html_text;
use kraftscope_tutorials::{
    Block, CardRun, CardText, Chapter, Lesson, Predict, Syllabus, glossary, html, html_line,
};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, caption, cluster_caveat, t, tr};

/// The lesson as HTML. In a chapter of the course, captions use only the terms that it has taught.
pub(super) fn write(lesson: &Lesson, chapter: Option<&Chapter>, lang: Lang) -> Result<String, String> {
    let texts = lesson.card_texts()?;
    let terms = glossary(lang).map_err(|error| error.to_string())?;
    let mut handout = Handout::default();
    lesson.for_each_card_run(|index, run| {
        let syllabus = lesson.syllabus(index, chapter, &terms);
        handout.add(&Card { lesson, index, text: &texts[index], run, syllabus, lang });
    })?;
    let Handout { cards, answers, summary, sequences, .. } = handout;
    let header = format!("<header><h1>{}</h1>{}</header>", html_text(&lesson.title), html(&lesson.summary));
    let worksheets: String = sequences.iter().map(Sequence::worksheet).collect();
    let keys: String = sequences.iter().map(Sequence::answer_key).collect();
    let title = if answers.is_empty() {
        String::new()
    } else {
        format!("<h1>{}</h1>", html_text(&tr(lang, "print.answers")))
    };
    Ok(format!(
        "<div class=\"printed-cards\">{header}{cards}</div>{worksheets}<div class=\"printed-key\">{title}{answers}{summary}</div>{keys}"
    ))
}

/// The parts of a handout so far.
#[derive(Default)]
struct Handout {
    cards: String,
    answers: String,
    /// It would answer the worksheet, so it follows the key.
    summary: String,
    sequences: Vec<Sequence>,
    /// Whether the last figure shows the whole scene as the next card finds it.
    is_figure_current: bool,
}

struct Card<'a> {
    lesson: &'a Lesson,
    index: usize,
    text: &'a CardText,
    run: &'a CardRun,
    syllabus: Syllabus,
    lang: Lang,
}

impl Handout {
    fn add(&mut self, card: &Card<'_>) {
        let Card { lesson, index, text, run, lang, .. } = *card;
        let step = &lesson.cards[index];
        let heading = card.heading(&text.title);
        let before = prose(&text.before, &text.more[0]);
        self.sequences.extend(card.sequence());
        if step.sums_up() {
            self.summary += &format!("<section>{heading}{before}</section>");
            return;
        }
        let storyboard = run.storyboard(step).unwrap_or_default();
        let played = storyboard.played();
        let (script, solution) =
            played.split_at(played.partition_point(|it| *it.covers.end() < run.script_beats));
        let beats = script.last().map_or(run.script_beats, |last| last.covers.end() + 1);
        self.is_figure_current &= step.knob.is_none();
        let is_unchanged = self.is_figure_current && card.keeps_scene() && step.premise().is_empty();
        let figure = match lesson.viewpoint(index) {
            Some(node) => card.viewpoint(node) + &card.figure(beats, false),
            None => card.figure(beats, is_unchanged && !text.moves),
        };
        let outcome =
            [figure, card.captions(script), prose(&text.after, &text.more[1]), goal(text, lang)].concat();
        if let Some(asked) = &text.asked {
            // The card's own heading could give the answer away.
            let opening = card.heading(&tr(lang, "lesson.predict")) + &before + &card.figure(0, is_unchanged);
            let reason = format!("<p class=\"blank optional\">{}</p>", html_text(&tr(lang, "print.reason")));
            self.cards += &format!("<section>{opening}{}{reason}</section>", question(asked));
            self.cards += &format!("<section>{heading}{outcome}</section>");
            self.answers += &format!("<section>{heading}{}</section>", reasons(asked));
        } else {
            self.cards += &format!("<section>{heading}{before}{outcome}</section>");
        }
        if !solution.is_empty() {
            let task = html_line(&text.goal);
            self.answers += &format!("<section>{heading}<p>{task}</p>{}</section>", card.captions(solution));
        }
        self.is_figure_current =
            beats == run.beats.len() && lesson.viewpoint(index).is_none() && step.knob.is_none();
    }
}

impl Card<'_> {
    fn heading(&self, title: &str) -> String {
        // A summary has no picture, and covers all of the lesson's clusters.
        let is_summary = self.lesson.cards[self.index].sums_up();
        let caveat = match cluster_caveat(self.lang, self.run.history.genesis()) {
            Some(label) if !is_summary => format!(" <mark>{}</mark>", html_text(&label)),
            _ => String::new(),
        };
        format!("<h2><span>{}</span> {}{caveat}</h2>", self.index + 1, html_text(title))
    }

    fn figure(&self, beats: usize, is_repeat: bool) -> String {
        let class = if is_repeat { " class=\"repeat\"" } else { "" };
        format!("<figure{class} data-card=\"{}\" data-beats=\"{beats}\"></figure>", self.index)
    }

    /// The title of a figure that shows only what one node knows.
    fn viewpoint(&self, node: NodeId) -> String {
        let history = &self.run.history;
        let words = Words { lang: self.lang, mode: history.genesis().mode, topics: &history.names() };
        format!("<p><b>{}</b></p>", html_text(&t(self.lang, "belief.title", &[("node", words.node(node))])))
    }

    /// Whether it has the previous card's cluster and scene.
    fn keeps_scene(&self) -> bool {
        let names = self.run.history.names();
        let scene = |index| self.lesson.scene(index, &names);
        self.lesson.cards[self.index].genesis.is_empty()
            && scene(self.index.saturating_sub(1)) == scene(self.index)
    }

    /// The steps have no numbers, because a caption can start with one.
    fn captions(&self, steps: &[BeatStep]) -> String {
        let CardRun { history, subject, hidden, .. } = self.run;
        let words = Words { lang: self.lang, mode: history.genesis().mode, topics: &history.names() };
        let mut items = String::new();
        for BeatStep { beat, caption, .. } in steps {
            let caption = match caption {
                Some(text) => caption::authored(text),
                None if beat.kind == Kind::Idle => continue,
                None => {
                    let rule = history.genesis().settings.rule;
                    let usual = kraftscope_scenes::caption(&words, *subject, hidden, rule, beat);
                    self.syllabus.caption(&words, beat, usual, true)
                }
            };
            items += &format!("<li>{}</li>", html_text(&caption.sentence()));
        }
        format!("<ul class=\"captions\">{items}</ul>")
    }

    fn sequence(&self) -> Option<Sequence> {
        if !self.lesson.shows_sequence(self.index) {
            return None;
        }
        let CardRun { history, subject, hidden, script_end, .. } = self.run;
        let words = Words { lang: self.lang, mode: history.genesis().mode, topics: &history.names() };
        // The rows do not depend on the size of the stage.
        let stage = Stage { hidden, ..Stage::new(words, *subject, (0.0, 0.0)) };
        let episodes = sequence::episodes_until(history, *subject, *script_end, Horizon::Event(*script_end));
        let build = if self.lesson.has_recap(self.index) { Sequence::recap } else { Sequence::new };
        Some(build(history, &stage, episodes.last()?))
    }
}

/// A card's text, followed by its details in small type.
fn prose(text: &[Block], more: &[Block]) -> String {
    if more.is_empty() { html(text) } else { format!("{}<aside>{}</aside>", html(text), html(more)) }
}

fn goal(card: &CardText, lang: Lang) -> String {
    if card.goal.is_empty() {
        return String::new();
    }
    let task = html_line(&card.goal);
    format!("<p><b>{task}</b></p><p class=\"blank\">{}</p>", html_text(&tr(lang, "print.task")))
}

fn question(asked: &Predict) -> String {
    let answers: String = ('A'..='Z')
        .zip(&asked.answers)
        .map(|(letter, answer)| format!("<li>☐ {letter}. {}</li>", html_line(&answer.text)))
        .collect();
    format!(
        "<div class=\"asked\"><p><b>{}</b></p><ul class=\"ticks\">{answers}</ul></div>",
        html_line(&asked.question)
    )
}

/// A tick or a cross judges the option beside it. The explanation is true either way, so it has a line of its own.
fn reasons(asked: &Predict) -> String {
    let mut items = String::new();
    for (letter, answer) in ('A'..='Z').zip(&asked.answers) {
        let option = format!("{letter}. {}", html_line(&answer.text));
        let verdict = if answer.right { format!("<b>✓ {option}</b>") } else { format!("✕ {option}") };
        items += &format!("<li>{verdict}<small>{}</small></li>", html_line(&answer.explanation));
    }
    format!("<p>{}</p><ul class=\"ticks\">{items}</ul>", html_line(&asked.question))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_tutorials::CHAPTERS;

    const KEY: &str = "<div class=\"printed-key\">";

    #[test]
    fn an_outcome_follows_its_question_and_only_the_key_judges_the_options() {
        for chapter in CHAPTERS {
            let lesson = chapter.lesson(Lang::English).expect("a lesson");
            let text = write(&lesson, Some(chapter), Lang::English).expect("the lesson runs");
            let (cards, key) = text.split_once(KEY).expect("a key");
            // The lesson's own title may name every possible answer.
            let cards = cards.split_once("</h1>").expect("a title").1;
            let mut sheets = cards.match_indices("<div class=\"asked\">").map(|(at, _)| at);
            for (index, card) in lesson.card_texts().expect("the lesson runs").iter().enumerate() {
                let Some(asked) = &card.asked else { continue };
                let start = sheets.next().expect("the question");
                let (read, later) =
                    cards.split_at(start + cards[start..].find("</section>").expect("its end"));
                let title = html_text(&card.title);
                assert!(!read.contains(&title) && later.contains(&title), "{}: {title}", chapter.name);
                let figure = format!("data-card=\"{index}\" data-beats=\"");
                assert!(read.split(&figure).skip(1).all(|rest| rest.starts_with('0')), "{title}");
                let has_own_picture = read.contains(&format!("<figure {figure}0"));
                assert!(has_own_picture || lesson.cards[index].premise().is_empty(), "{title}: its premise");
                for (letter, answer) in ('A'..='Z').zip(&asked.answers) {
                    let verdict = format!(
                        "{} {letter}. {}",
                        if answer.right { '✓' } else { '✕' },
                        html_line(&answer.text)
                    );
                    assert!(key.contains(&verdict) && !cards.contains(&verdict), "{verdict}");
                }
            }
            assert_eq!(text.matches("<section>").count(), text.matches("</section>").count());
            let pictures = text.matches("<figure").count();
            assert!(pictures <= 45, "{}: {pictures} pictures", chapter.name);
        }
    }

    #[test]
    fn a_core_lesson_has_its_own_captions_and_its_sequence_with_and_without_the_values() {
        let lesson =
            Chapter::named("03-leader-dies").expect("a chapter").lesson(Lang::English).expect("a lesson");
        let text = write(&lesson, None, Lang::English).expect("the lesson runs");
        let lines = lesson.cards.iter().flat_map(|step| &step.beats);
        for (_, own) in lines.filter_map(|line| line.split_once(" :: ")) {
            assert!(text.contains(&html_text(&own.replace('*', ""))), "{own}");
        }
        let (cards, key) = text.split_once(KEY).expect("a key");
        assert!(cards.contains(">elects ?<") && key.contains(">elects broker 2<"));
        assert!(
            key.contains("Produce figs + salt") && key.contains(">1, 2, 3<"),
            "it is the lesson's own run"
        );
    }

    #[test]
    fn a_shortened_sequence_keeps_the_reason_why_no_leader_is_elected() {
        let lesson = Chapter::named("08-unclean-election")
            .expect("a chapter")
            .lesson(Lang::English)
            .expect("a lesson");
        let text = write(&lesson, None, Lang::English).expect("the lesson runs");
        assert!(text.contains("cannot elect brokers 2 and 3") && !text.contains("this change is committed"));
        assert!(!text.contains("this change is not committed"), "the card merely ends before the commit");
    }

    #[test]
    fn cards_and_worksheets_say_when_they_do_not_show_kafka_today() {
        for (name, label) in [
            ("10-zookeeper", "<mark>Old release: Kafka 3.9</mark>"),
            ("12-why-not-raft-per-partition", "<mark>kafkaraft (not in Kafka)</mark>"),
        ] {
            let lesson = Chapter::named(name).expect("a chapter").lesson(Lang::English).expect("a lesson");
            let text = write(&lesson, None, Lang::English).expect("the lesson runs");
            assert!(text.split_once("</h2>").expect("a card").0.ends_with(label), "{name}");
            assert_eq!(
                text.matches(&format!("{label}</h1>")).count(),
                2,
                "the worksheet of {name} and its key"
            );
        }
    }

    #[test]
    fn markup_in_a_custom_lesson_is_escaped() {
        let text = "# <img src=x>\n\nB\n\n```genesis\nbrokers 3\n----\nuntil ready\n```\n\n## <script>\n\n**<b onclick=\"1\">** and `</p>`\n";
        let written =
            write(&Lesson::read(text).expect("a lesson"), None, Lang::English).expect("the lesson runs");
        assert!(
            !written.contains("<img") && !written.contains("<script") && !written.contains("<b onclick"),
            "{written}"
        );
        assert!(written.contains("<code>&lt;/p&gt;</code>"), "{written}");
    }
}
