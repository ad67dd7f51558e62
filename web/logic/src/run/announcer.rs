//! Chooses what a screen reader announces: the paragraphs that have appeared beside the picture since it last spoke.

use kraftscope_core::id::StepId;

/// The time allowed for a sentence while events play without beats, in milliseconds.
const SENTENCE_MS: f64 = 4_000.0;

/// The role of a paragraph.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// What happens in the picture.
    Caption,
    /// The reason below a caption. There is no time for it during playback.
    Reason,
    /// A card's text, a verdict or a notice.
    Prose,
}

/// A paragraph as plain text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Paragraph {
    /// Its role.
    pub role: Role,
    /// Its words.
    pub text: String,
}

/// How the run moves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Playback {
    /// Only when the user steps.
    #[default]
    Paused,
    /// With time to read each caption.
    Beats,
    /// Faster than captions can be read.
    Events,
}

/// What the page shows after a render.
#[derive(Clone, Debug, Default)]
pub struct Reading {
    /// The paragraphs, in their order.
    pub paragraphs: Vec<Paragraph>,
    /// The name of the page's section.
    pub section: &'static str,
    /// The lesson's title and card.
    pub card: Option<(String, usize)>,
    /// The event with which the step ends.
    pub step: StepId,
    /// The number of actions in the run.
    pub action_count: usize,
    /// How the run moves.
    pub playback: Playback,
    /// Whether a step of the user is being animated.
    pub is_stepping: bool,
    /// Whether the user has yet to press a key or click.
    pub is_untouched: bool,
}

/// Remembers what has been announced.
#[derive(Debug, Default)]
pub struct Announcer {
    last: Reading,
    /// The paragraphs with which the card opened. They can return after its beats.
    premise: Vec<Paragraph>,
    /// Whether the user has taken over from the playback with which a section opens.
    is_following: bool,
    announced_at: f64,
    announced_step: StepId,
}

impl Announcer {
    /// Whether another card has opened.
    pub fn is_new_card(&self, reading: &Reading) -> bool {
        reading.card.is_some() && reading.card != self.last.card
    }

    /// The announcement for a reading at this time, in milliseconds.
    pub fn listen(&mut self, reading: Reading, wall: f64) -> Option<String> {
        let is_paused = reading.playback == Playback::Paused;
        let has_acted = reading.action_count != self.last.action_count;
        let is_same_section = reading.section == self.last.section;
        self.is_following =
            is_paused || reading.card.is_some() || (is_same_section && (self.is_following || has_acted));
        let has_time =
            reading.playback != Playback::Events || has_acted || wall - self.announced_at >= SENTENCE_MS;
        let is_new_card = self.is_new_card(&reading);
        let has_moved = is_paused && self.last.playback == Playback::Paused && reading.step != self.last.step;
        // A step can also finish a beat that began in silence.
        let has_stepped = has_moved || (reading.is_stepping && reading.step != self.announced_step);
        let is_wanted = |paragraph: &&Paragraph| {
            let is_new = is_new_card || !self.last.paragraphs.contains(paragraph);
            match paragraph.role {
                Role::Caption => self.is_following && has_time && (is_new || has_stepped),
                Role::Reason => is_paused && is_new,
                Role::Prose => is_new_card || (is_new && !self.premise.contains(paragraph)),
            }
        };
        let texts: Vec<&str> =
            reading.paragraphs.iter().filter(is_wanted).map(|it| it.text.as_str()).collect();
        let text = texts.join("\n");
        if reading.card != self.last.card {
            self.premise = if is_new_card { reading.paragraphs.clone() } else { Vec::new() };
        }
        let earlier = std::mem::replace(&mut self.last, reading).paragraphs;
        if !has_time {
            // The caption is announced later, unless another has replaced it by then.
            self.last.paragraphs.retain(|it| it.role != Role::Caption || earlier.contains(it));
        }
        if text.is_empty() || self.last.is_untouched {
            return None;
        }
        self.announced_at = wall;
        self.announced_step = self.last.step;
        Some(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reading(playback: Playback, step: u64, paragraphs: &[(Role, &str)]) -> Reading {
        let paragraphs =
            paragraphs.iter().map(|&(role, text)| Paragraph { role, text: text.into() }).collect();
        Reading { paragraphs, playback, step: StepId(step), section: "sandbox", ..Reading::default() }
    }

    #[test]
    fn playback_is_silent_until_the_user_acts() {
        let mut announcer = Announcer::default();
        let playing =
            |step, text| reading(Playback::Beats, step, &[(Role::Caption, text), (Role::Reason, "Why.")]);
        assert_eq!(announcer.listen(playing(1, "A write."), 0.0), None);
        assert_eq!(announcer.listen(playing(2, "A commit."), 0.0), None);
        let crash = Reading { action_count: 1, ..playing(3, "A crash.") };
        assert_eq!(announcer.listen(crash, 0.0).as_deref(), Some("A crash."));
        assert_eq!(announcer.listen(Reading { section: "", ..playing(1, "A write.") }, 0.0), None);
    }

    #[test]
    fn each_step_is_announced_once_even_if_its_caption_repeats() {
        let mut announcer = Announcer::default();
        let step =
            |step| reading(Playback::Paused, step, &[(Role::Caption, "Heartbeats."), (Role::Reason, "Why.")]);
        assert_eq!(announcer.listen(step(1), 0.0).as_deref(), Some("Heartbeats.\nWhy."));
        assert_eq!(announcer.listen(step(1), 0.0), None);
        assert_eq!(announcer.listen(step(2), 0.0).as_deref(), Some("Heartbeats."));
    }

    #[test]
    fn a_card_is_read_once_and_in_order() {
        let mut announcer = Announcer::default();
        let mut show = |card, texts: &[&str]| {
            let paragraphs: Vec<_> = texts.iter().map(|text| (Role::Prose, *text)).collect();
            announcer.listen(
                Reading { card: Some(("ISR".into(), card)), ..reading(Playback::Paused, 0, &paragraphs) },
                0.0,
            )
        };
        assert_eq!(show(0, &["Premise.", "Question?"]).as_deref(), Some("Premise.\nQuestion?"));
        assert_eq!(show(0, &[]), None);
        assert_eq!(show(0, &["Right.", "Premise."]).as_deref(), Some("Right."));
        assert_eq!(show(1, &["Premise."]).as_deref(), Some("Premise."));
    }

    #[test]
    fn fast_playback_announces_its_latest_caption_when_there_is_time() {
        let mut announcer = Announcer::default();
        let caption = |playback, text| reading(playback, 0, &[(Role::Caption, text)]);
        assert!(announcer.listen(caption(Playback::Paused, "A crash."), 0.0).is_some());
        assert_eq!(announcer.listen(caption(Playback::Events, "A fence."), 100.0), None);
        assert_eq!(announcer.listen(caption(Playback::Events, "A leader."), 200.0), None);
        assert_eq!(
            announcer.listen(caption(Playback::Events, "A leader."), SENTENCE_MS).as_deref(),
            Some("A leader.")
        );
    }
}
