//! A passage is one card of a lesson or an article, shown on its own as the answer to a question.
//!
//! It plays as a lesson of one card, which states the answer instead of asking for a prediction. Cards count from 1, and
//! card 0 is an article's introduction with its first figure.

use crate::{ARTICLES, ArticleText, Block, Card, Chapter, Inline, Lesson, course, files};
use kraftscope_words::Lang;

/// A built-in lesson or article.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Source {
    /// Its directory.
    pub name: &'static str,
    /// The lesson itself, or the lesson on an article's subject.
    pub lesson: &'static str,
}

/// Unlike [`ARTICLES`], this adds no text to a program.
const ARTICLE_SOURCES: [Source; ARTICLES.len()] = {
    let mut all = [Source { name: "", lesson: "" }; ARTICLES.len()];
    let mut index = 0;
    while index < all.len() {
        all[index] = Source { name: ARTICLES[index].name, lesson: ARTICLES[index].lesson };
        index += 1;
    }
    all
};

impl Source {
    /// The articles, and then the lessons in the order of the course.
    pub fn all() -> impl Iterator<Item = Source> {
        ARTICLE_SOURCES
            .into_iter()
            .chain(course().map(|chapter| Source { name: chapter.name, lesson: chapter.name }))
    }

    /// Looks up a lesson or an article by name.
    pub fn named(name: &str) -> Option<Source> {
        Source::all().find(|source| source.name == name)
    }

    /// Whether it is a lesson.
    pub fn is_lesson(self) -> bool {
        self.name == self.lesson
    }

    /// The path of its file: `articles/questions/en.md`.
    pub fn file(self, language: Lang) -> String {
        let folder = if self.is_lesson() { "chapters" } else { "articles" };
        format!("{folder}/{}/{}.md", self.name, language.of_lessons().tag())
    }

    /// Parses it. The page fetches [`Source::file`] instead.
    pub fn read(self, language: Lang) -> Result<Lesson, String> {
        if files::ARE_LESSONS_FETCHED {
            return parse(files::fetch(&self.file(language)));
        }
        match ARTICLES.iter().find(|article| article.name == self.name) {
            Some(article) => article.read(language).map_err(|error| error.to_string()),
            None => parse(Chapter::named(self.name).map_or("", |chapter| chapter.source(language))),
        }
    }
}

/// Parses the file of a [`Source`].
pub fn parse(file: &str) -> Result<Lesson, String> {
    Ok(ArticleText::read(file).map_err(|error| error.to_string())?.lesson)
}

/// The text of the lesson that plays this card. `None` if there is no such card, or if it sets a task.
pub fn lesson_text(lesson: &Lesson, card: usize) -> Option<String> {
    let index = card.saturating_sub(1);
    let step = lesson.cards.get(index).filter(|step| step.goal.is_none())?;
    let title = if card == 0 || step.sums_up() || tests_claim(step) { &lesson.title } else { &step.title };
    let introduction = if card == 0 { &lesson.summary[..] } else { &[] };
    let played = played_card(lesson, card);
    let setup = match &lesson.cards[played].knob {
        Some(knob) => knob.scenario(lesson, played, knob.start),
        None => [lesson.scenario_before(played).as_slice(), lesson.cards[played].premise()].concat(),
    };
    let mut text = format!("# {}\n\n{}\n\n", lesson.title, Lesson::FORMAT_BLOCK);
    text += &format!("{}## {title}\n\n", fence("genesis", &setup));
    text += &fence("scene", lesson.scene_block(played));
    let played = &lesson.cards[played];
    if !played.script.is_empty() {
        text += &markdown(&played.before.text);
        text += &fence("scenario", played.played_lines());
        text += &fence("beats", &played.beats);
    }
    let answer = Vec::from_iter(answer(step));
    let parts: [&[Block]; 6] =
        [introduction, &step.before.text, &answer, &step.after.text, &step.before.more, &step.after.more];
    Some(text + &markdown(&parts.concat()))
}

/// The index of the card whose run this card shows. A closing list without a run of its own shows the first one.
pub fn played_card(lesson: &Lesson, card: usize) -> usize {
    let index = card.saturating_sub(1);
    let is_closing = |step: &Card| {
        let has_list = step.before.text.iter().any(|block| matches!(block, Block::List(_)));
        has_list && step.script.is_empty() && step.genesis.is_empty()
    };
    let first = lesson.cards.iter().position(|step| !step.script.is_empty() && step.goal.is_none());
    if lesson.cards.get(index).is_some_and(is_closing) { first.unwrap_or(index) } else { index }
}

/// Whether the card's heading is a claim in quotation marks, which must not appear without its verdict.
pub fn tests_claim(card: &Card) -> bool {
    card.title.starts_with(['"', '“'])
}

/// A card's question, followed by the correct option and its explanation.
pub fn answer(card: &Card) -> Option<Block> {
    let predict = card.predict.as_ref()?;
    let right = predict.answers.iter().find(|answer| answer.right)?;
    let parts = [&predict.question[..], &right.text, &right.explanation];
    let is_chinese = predict.question.last().is_some_and(|run| run.text().ends_with('？'));
    Some(Block::Paragraph(if is_chinese {
        parts.concat()
    } else {
        parts.join(&Inline::Text(" ".to_owned()))
    }))
}

/// A line as Markdown, with only the label of each link.
pub fn markdown_line(runs: &[Inline]) -> String {
    let marked = |run: &Inline| match run {
        Inline::Text(text) => without_targets(text),
        Inline::Strong(text) => format!("**{text}**"),
        Inline::Emphasis(text) => format!("*{text}*"),
        Inline::Code(text) => format!("`{text}`"),
    };
    runs.iter().map(marked).collect()
}

fn without_targets(mut text: &str) -> String {
    let mut plain = String::new();
    while let Some((start, end)) = text.split_once("](")
        && let Some((before, label)) = start.rsplit_once('[')
        && let Some((_, after)) = end.split_once(')')
    {
        plain.extend([before, label]);
        text = after;
    }
    plain + text
}

fn fence(kind: &str, lines: &[String]) -> String {
    if lines.is_empty() { String::new() } else { format!("```{kind}\n{}\n```\n\n", lines.join("\n")) }
}

fn markdown(blocks: &[Block]) -> String {
    let mut text = String::new();
    for block in blocks {
        match block {
            Block::Paragraph(runs) => text += &format!("{}\n", markdown_line(runs)),
            Block::List(items) => {
                text.extend(items.iter().map(|item| format!("- {}\n", markdown_line(item))))
            }
        }
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_passage_starts_where_its_card_does_and_asks_nothing() {
        let mut failures = Vec::new();
        for source in Source::all() {
            let lesson = source.read(Lang::English).expect("a built-in text");
            for (index, step) in lesson.cards.iter().enumerate() {
                let check = |text: String| {
                    let passage = parse(&text)?;
                    let card = &passage.cards[0];
                    let played = played_card(&lesson, index + 1);
                    assert_eq!(
                        (&card.script[..], &card.predict),
                        (lesson.cards[played].played_lines(), &None)
                    );
                    Ok::<_, String>(passage.history(0)?.digest() == lesson.opening(played)?.digest())
                };
                let is_same = lesson_text(&lesson, index + 1).map(check);
                if is_same != step.goal.is_none().then_some(Ok(true)) {
                    failures.push(format!("{} {}: {is_same:?}", source.name, index + 1));
                }
            }
        }
        assert!(failures.is_empty(), "{failures:#?}");
    }
}
