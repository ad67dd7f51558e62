//! Evaluates the placeholders and claims in a card's text at one moment of a run.

use crate::focus::Thing;
use crate::prose::{Block, Inline};
use kraftscope_core::history::History;
use kraftscope_core::scenario::{Condition, figure, leader_of};
use kraftscope_core::time::Time;

/// The cursor of a history, and the time at which the card's script started.
#[derive(Clone, Copy, Debug)]
pub struct Moment<'a> {
    history: &'a History,
    began: Time,
}

/// A placeholder in a card's text, and its value.
pub type Figure = (String, String);

impl<'a> Moment<'a> {
    /// The moment at the cursor of `history`, for a script that started at `began`.
    pub fn of(history: &'a History, began: Time) -> Moment<'a> {
        Moment { history, began }
    }

    /// Whether this condition, as scenario text, is true now.
    pub fn holds(&self, condition: &str) -> bool {
        Condition::parse(condition, &self.history.names()).is_ok_and(|read| self.history.holds(&read))
    }

    /// Whether this thing exists yet; the text may mention a partition that is created later.
    pub(crate) fn knows(&self, thing: &Thing) -> bool {
        match thing {
            Thing::Partition(partition) => leader_of(self.history.sim(), *partition).is_some(),
            Thing::Node(_) | Thing::Records(..) | Thing::Message(_) | Thing::Sign(_) => true,
        }
    }

    /// Evaluates a placeholder: `hw orders-0`, `leader orders-0`, or `passed`, the time since the card's script
    /// started.
    pub(crate) fn figure(&self, ask: &str) -> Result<String, String> {
        let sim = self.history.sim();
        if ask != "passed" {
            return figure(ask, &self.history.names(), sim);
        }
        let passed = sim.now().since(self.began).0 as f64 / 1000.0;
        Ok(if passed < 1000.0 { format!("{passed:.0} ms") } else { format!("{:.1} s", passed / 1000.0) })
    }

    /// The same as a number. `passed` is in seconds.
    pub(crate) fn amount(&self, ask: &str) -> Result<f64, String> {
        if ask == "passed" {
            return Ok(self.history.sim().now().since(self.began).0 as f64 / 1e6);
        }
        let figure = self.figure(ask)?.parse::<u32>();
        figure.map(f64::from).map_err(|_| format!("'{ask}' is not a number: use a count, such as 'acked'"))
    }

    /// Evaluates each distinct placeholder in this text. The error identifies the invalid placeholder.
    pub fn figures(&self, text: &[Block]) -> Result<Vec<Figure>, String> {
        let mut found = Vec::new();
        for run in text.iter().flat_map(Block::runs) {
            self.ask(run.text(), &mut found)?;
        }
        Ok(found)
    }

    /// `text` with its placeholders filled in.
    pub fn tell(&self, text: &str) -> Result<String, String> {
        let mut found = Vec::new();
        self.ask(text, &mut found)?;
        Ok(fill(text, &found))
    }

    fn ask(&self, text: &str, found: &mut Vec<Figure>) -> Result<(), String> {
        for part in text.split('{').skip(1) {
            let (ask, _) = part.split_once('}').ok_or_else(|| format!("unclosed '{{' in '{text}'"))?;
            if found.iter().all(|(known, _)| known != ask) {
                found.push((ask.to_owned(), self.figure(ask)?));
            }
        }
        Ok(())
    }
}

/// Replaces the placeholders in `text` with these values.
pub(crate) fn fill(text: &str, figures: &[Figure]) -> String {
    figures.iter().fold(text.to_owned(), |text, (ask, value)| text.replace(&format!("{{{ask}}}"), value))
}

impl Inline {
    /// This run of text with its placeholders filled in.
    #[must_use]
    pub fn filled(&self, figures: &[Figure]) -> Inline {
        let text = fill(self.text(), figures);
        match self {
            Inline::Text(_) => Inline::Text(text),
            Inline::Strong(_) => Inline::Strong(text),
            Inline::Emphasis(_) => Inline::Emphasis(text),
            Inline::Code(_) => Inline::Code(text),
        }
    }
}
