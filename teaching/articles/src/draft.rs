//! Checks an article's file while it is being written, without compiling it into the program.

use kraftscope_scenes::caption;
use kraftscope_scenes::storyboard::BeatName;
use kraftscope_tutorials::{ArticleText, Lesson};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

/// What [`check_draft`] found.
#[derive(Debug, Default)]
pub struct Report {
    /// The title of each figure and variant, followed by the name and the caption of each of its beats.
    pub outline: Vec<String>,
    /// False statements, scripts that fail, and missing key beats.
    pub problems: Vec<String>,
}

/// Runs every figure of an article, and every option of its controls.
pub fn check_draft(text: &ArticleText) -> Report {
    let mut report = Report { outline: Vec::new(), problems: text.lesson.check_run() };
    for (index, card) in text.lesson.cards.iter().enumerate() {
        report.add_figure(&card.title, &text.lesson, index);
        let Some(control) = text.controls.get(&index) else { continue };
        for option in &control.options[1..] {
            let title = format!("{} [{}]", card.title, option.lesson.title);
            report
                .problems
                .extend(option.lesson.check_run().iter().map(|problem| format!("{title}: {problem}")));
            report.add_figure(&title, &option.lesson, 0);
        }
    }
    report
}

impl Report {
    fn add_figure(&mut self, title: &str, lesson: &Lesson, card: usize) {
        self.outline.push(title.to_owned());
        if let Err(problem) = self.add_beats(lesson, card) {
            self.problems.push(format!("{title}: {problem}"));
        }
    }

    fn add_beats(&mut self, lesson: &Lesson, card: usize) -> Result<(), String> {
        let run = lesson.card_run(card)?;
        let words =
            Words { lang: Lang::English, mode: run.history.genesis().mode, topics: &run.history.names() };
        for (index, beat) in run.beats.iter().enumerate() {
            let sentence = caption(&words, run.subject, &run.hidden, None, beat).sentence();
            self.outline.push(format!("  {}: {sentence}", BeatName::of(&run.beats, index)));
        }
        if run.storyboard(&lesson.cards[card])?.key.is_none() && !run.beats.is_empty() {
            return Err("name the key beat in a 'beats' block".into());
        }
        Ok(())
    }
}
