//! Writes a contact sheet: a few frames of every beat of a lesson or a scenario, as one HTML file.
//!
//! ```text
//! cargo run -p kraftscope-scenes --example sheet -- FILE [--scene SCENE] [--size 1366x520] [--lang zh] [--frames 3] [--blind] > sheet.html
//! ```
//!
//! `--blind` leaves out all captions and lesson text, for a reader who has to say what the pictures show.

use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_scenes::svg::html_text;
use kraftscope_scenes::{Snapshot, Stage, Viewer, lag_history, svg};
use kraftscope_tutorials::{Lesson, html, html_line};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};

const STYLE: [&str; 3] = [
    include_str!("../../../static/css/font.css"),
    include_str!("../../../static/css/tokens.css"),
    include_str!("../../../static/css/scene.css"),
];

struct ContactSheet {
    size: (f64, f64),
    lang: Lang,
    frames: u32,
    blind: bool,
    beats: u32,
}

fn main() -> Result<(), String> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let option = |name: &str| {
        args.iter().position(|arg| arg == name).and_then(|place| args.get(place + 1)).map(String::as_str)
    };
    let file = args.first().ok_or("name a lesson or a scenario file")?;
    let text = std::fs::read_to_string(file).map_err(|error| format!("{file}: {error}"))?;
    let size = option("--size").unwrap_or("1366x520").split_once('x');
    let size =
        size.and_then(|(w, h)| Some((w.parse().ok()?, h.parse().ok()?))).ok_or("--size: write 1366x520")?;
    let frames = option("--frames").unwrap_or("3").parse().map_err(|_| "--frames: write a number")?;
    let lang = Lang::of_tag(option("--lang").unwrap_or("en"));
    let mut sheet =
        ContactSheet { size, lang, frames, blind: args.iter().any(|arg| arg == "--blind"), beats: 0 };
    println!("<!doctype html><meta charset=utf-8><html lang={}><style>{}", lang.tag(), STYLE.concat());
    println!(
        "body {{ font: 20px Inter, system-ui, sans-serif; margin: 8px; background: var(--paper); color: var(--ink) }}"
    );
    println!(
        "section {{ min-width: 0 }} h2, h3, p {{ margin: 4px 0 }} div {{ display: flex; gap: 8px }} svg {{ flex: 1; min-width: 0; height: auto; border: 1px solid }}</style>"
    );
    if Lesson::is_lesson(&text) {
        return sheet.lesson(&Lesson::read(&text).map_err(|error| format!("{file}: {error}"))?);
    }
    let mut history = History::from_text(&text).map_err(|error| format!("{file}: {error}"))?;
    let subject = Subject::parse(option("--scene").ok_or("a scenario needs --scene")?, &history.names())?;
    let end = Position::of(&history);
    let first = history.interventions().first().map_or(0, |done| done.event.0 - 1);
    history.seek(kraftscope_core::id::StepId(first));
    sheet.stretch(&mut history, subject, &[], end);
    Ok(())
}

impl ContactSheet {
    fn lesson(&mut self, lesson: &Lesson) -> Result<(), String> {
        for (number, card) in lesson.cards.iter().enumerate().filter(|(_, card)| !card.sums_up()) {
            let mut history = lesson.opening(number)?;
            let began = history.event();
            let solution = card.goal.iter().flat_map(|goal| goal.solution.iter().cloned());
            Lesson::play(
                &mut history,
                &card.played_lines().iter().cloned().chain(solution).collect::<Vec<_>>(),
            )?;
            let end = Position::of(&history);
            let names = history.names();
            let (subject, hidden) = lesson.scene(number, &names)?;
            history.seek(began);
            println!("<section><h2>Card {}</h2>", number + 1);
            if !self.blind {
                let question =
                    card.predict.iter().map(|predict| html_line(&predict.question)).collect::<String>();
                println!(
                    "<h3>{}</h3>{}<p><i>{question}</i></p>",
                    html_text(&card.title),
                    html(&card.before.text)
                );
            }
            let stage = Stage {
                marks: Default::default(),
                words: Words { lang: self.lang, mode: history.genesis().mode, topics: &names },
                subject,
                room: self.size,
                hidden: &hidden,
                viewer: Viewer::default(),
            };
            let still = svg::document(&stage.still(&Snapshot::of(history.sim(), subject), history.now()));
            println!(
                "<div>{still}{}</div></section>",
                "<svg style=border:0></svg>".repeat(self.frames as usize - 1)
            );
            self.stretch(&mut history, subject, &hidden, end);
            if !self.blind {
                println!("<section>{}</section>", html(&card.after.text));
            }
        }
        Ok(())
    }

    /// The beats from the cursor to `end`.
    fn stretch(&mut self, history: &mut History, subject: Subject, hidden: &[Sign], end: Position) {
        let start = Position::of(history);
        history.seek(end.event);
        for beat in beats::between(history, subject, (start, end), false) {
            history.seek(beat.to.event);
            let names = history.names();
            let lag =
                if let Subject::Group(group) = subject { lag_history(history, group) } else { Vec::new() };
            let stage = Stage {
                marks: Default::default(),
                words: Words { lang: self.lang, mode: history.genesis().mode, topics: &names },
                subject,
                room: self.size,
                hidden,
                viewer: Viewer { lag: &lag, ..Viewer::default() },
            };
            self.beats += 1;
            let said = stage.caption(&beat);
            let text = if self.blind {
                String::new()
            } else {
                html_text(&format!("{} ({})", said.sentence(), said.why))
            };
            println!("<section><p><b>Beat {}</b> {text}</p><div>", self.beats);
            let progress = (1..=self.frames).map(|frame| {
                if frame == self.frames { 1.0 } else { f64::from(frame) / f64::from(self.frames) }
            });
            for picture in stage.sample(history, &beat, progress) {
                println!("{}", svg::document(&picture));
            }
            println!("</div></section>");
        }
    }
}
