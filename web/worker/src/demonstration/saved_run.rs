//! The demonstration of a run that nobody has rehearsed: its actions, the records that they affect, and its result.

use crate::draft::recording::{Recording, too_long};
use kraftscope_core::account::Story;
use kraftscope_core::beats::{Beat, Finder, Kind, Position, Progress, Stretch, Subject};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::time::{Span, Time};
use kraftscope_messages::demonstration::{
    ActionRange, BeatSearch, CaptionPhrase, Demonstration, Frame, View,
};
use kraftscope_tutorials::drawing::{SCENE, start_of};
use kraftscope_words::Lang;
use kraftscope_words::caption::Caption;
use kraftscope_words::outcome::{self, Run};
use kraftscope_words::story;
use kraftscope_words::words::Words;

/// How long it continues after the last action: enough for a failover in every mode.
const AFTERMATH: Span = Span::secs(22);
/// How long before the first action the record that it endangers can have been written.
const LEAD_IN: Span = Span::millis(500);

pub(crate) fn of_run(run: &str, title: &str, scene: &str, lang: Lang) -> Result<Demonstration, String> {
    let mut recording = Recording::read(run, AFTERMATH)?;
    if recording.is_cut {
        return Err(too_long());
    }
    let start = recording.position(recording.start);
    let end = recording.position(recording.end);
    let history = &mut recording.history;
    let is_drawn = start_of(history).is_some();
    let mut first = start;
    if !is_drawn && history.genesis().producers.iter().any(|producer| producer.interval > Span::ZERO) {
        history.seek_time(Time(start.time.0.saturating_sub(LEAD_IN.0)), 0);
        first = Position::of(history).min(start);
        history.seek(end.event);
    }
    let topics = history.names();
    let words = Words { lang, mode: history.genesis().mode, topics: &topics };
    let scene = if scene == "cluster" && is_drawn { SCENE } else { scene };
    let subject = Subject::parse(scene.lines().next().unwrap_or_default(), &topics)?;
    let still = |at: Position, text: &str| Frame {
        phrases: vec![CaptionPhrase::plain(text.to_owned())],
        ..blank_frame(history, subject, at)
    };
    let mut frames = vec![still(first, title)];
    let mut from = first;
    let mut story = Story::default();
    while let Some((beat, frame)) = next_frame(history, subject, from, end) {
        from = beat.to;
        let passage = story.passage(history, beat.from, beat.to);
        let caption = |beat: &Beat| {
            let usual =
                kraftscope_scenes::caption(&words, subject, &[], history.genesis().settings.rule, beat);
            story::tell(&words, subject, beat, usual, &passage).caption
        };
        if beat.kind != Kind::Idle || story::has_news(&words, subject, &passage) {
            frames.push(captioned(frame.clone(), caption(&beat)));
        }
        if let Some(loss) = story::loss_after(words.mode, subject, &beat, &passage) {
            let search = BeatSearch::of(&loss, Finder::new(subject), Stretch::default(), None);
            frames.push(captioned(Frame { beat: Some(search), ..frame }, caption(&loss)));
        }
    }
    let outcome = outcome::of_run(&words, subject, Run::new(history, start));
    let result = still(end, &outcome.headline);
    frames.push(Frame { reason: outcome.reasons.concat(), verdict: outcome.headline, ..result });
    Ok(Demonstration { title: title.to_owned(), runs: vec![history.to_text()], frames })
}

/// Its key records are those of the actions so far, and of the next one.
fn blank_frame(history: &History, subject: Subject, at: Position) -> Frame {
    let actions = history.interventions();
    let next = actions.iter().find(|done| done.event > at.event);
    let count = actions.partition_point(|done| next.is_none_or(|next| done.time <= next.time));
    let view = View { scene: subject.show(&history.names()), ..View::default() };
    Frame { at: at.into(), view, key_actions: Some(ActionRange { first: 0, end: count }), ..Frame::default() }
}

fn next_frame(
    history: &History,
    subject: Subject,
    from: Position,
    end: Position,
) -> Option<(Box<Beat>, Frame)> {
    let mut frame = blank_frame(history, subject, from);
    let records = frame.key_records(history)?;
    let finder = Finder::new(subject)
        .with_late_messages()
        .without_repeats()
        .without_routine()
        .with_key_records(records);
    let stretch = Stretch { until: Some(end), workload: false };
    let mut search = finder.search(Replay::after(history, from.event).into_sim(), from.time, stretch);
    let Progress::Found(beat, _) = search.advance(history, u64::MAX) else { return None };
    frame.at = beat.to.into();
    frame.beat = Some(BeatSearch::of(&beat, finder, stretch, Some(records)));
    Some((beat, frame))
}

fn captioned(frame: Frame, caption: Caption) -> Frame {
    let phrases = caption.phrases.into_iter().map(|phrase| CaptionPhrase {
        text: phrase.text,
        is_strong: phrase.strong,
        node: phrase.node.map(|node| node.to_string()),
    });
    Frame { phrases: phrases.collect(), reason: caption.why, ..frame }
}
