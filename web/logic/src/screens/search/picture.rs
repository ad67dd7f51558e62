//! The picture of an answer: its run at the key beat.

use crate::i18n::Lang;
use crate::i18n::words::Words;
use crate::screens::{Command, Context};
use kraftscope_core::beats::Position;
use kraftscope_messages::catalog::PassageRun;
use kraftscope_scenes::{CELLS, Picture, Snapshot, Stage, choice, svg};
use kraftscope_tutorials::open_run;
use kraftscope_tutorials::passage::{self, Source};
use std::rc::Rc;

/// The area that the scene is laid out for.
const SIZE: (f64, f64) = (520.0, 400.0);

/// The pictures that have been drawn, as SVG.
#[derive(Debug, Default)]
pub struct Pictures(Vec<(PassageRun, Lang, Rc<str>)>);

impl Pictures {
    pub fn get(&self, run: &PassageRun, lang: Lang) -> Option<Rc<str>> {
        self.0.iter().find(|(of, language, _)| of == run && *language == lang).map(|(.., svg)| Rc::clone(svg))
    }

    /// Draws a missing picture, or requests the file with its run.
    pub(super) fn draw(&mut self, run: &PassageRun, cx: &mut Context<'_>) {
        let lang = cx.model.lang;
        if self.get(run, lang).is_some() {
            return;
        }
        let file = match run {
            PassageRun::Card(name, _) => Source::named(name).map(|source| source.file(lang)),
            PassageRun::Claim(name) => Some(format!("claims/{name}.txt")),
        };
        let Some(text) = file.and_then(|file| cx.text(&file)) else { return };
        let picture = match run {
            PassageRun::Card(_, card) => of_card(&text, *card, lang),
            PassageRun::Claim(_) => of_claim(&text, lang),
        };
        self.0.push((run.clone(), lang, picture.as_ref().map(svg::document).unwrap_or_default().into()));
        cx.run(Command::Render);
    }
}

fn of_card(file: &str, card: usize, lang: Lang) -> Result<Picture, String> {
    let lesson = passage::parse(file)?;
    let index = passage::played_card(&lesson, card);
    let mut run = lesson.card_run(index)?;
    let key = run.storyboard(&lesson.cards[index])?.key_step().map(|step| step.beat.to);
    let end = key.unwrap_or_else(|| Position::of(&run.history));
    run.history.seek(end.event);
    let history = &run.history;
    let seen =
        lesson.viewpoint(index).and_then(|node| Snapshot::seen_by(history, end.event, node, run.subject));
    let words = Words { lang, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage { hidden: &run.hidden, ..Stage::new(words, run.subject, SIZE) };
    Ok(stage.still(&seen.unwrap_or_else(|| Snapshot::of(history.sim(), run.subject)), end.time))
}

fn of_claim(case: &str, lang: Lang) -> Result<Picture, String> {
    let history = open_run(case)?;
    let subject = choice::for_claim(&history, &history.sim().view(CELLS));
    let words = Words { lang, mode: history.genesis().mode, topics: &history.names() };
    Ok(Stage::new(words, subject, SIZE).still(&Snapshot::of(history.sim(), subject), history.now()))
}
