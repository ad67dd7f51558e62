//! Chooses the text for a fault or a repair that applies to whole sites.

use super::Draft;
use crate::words::Words;
use crate::{actions, t};
use kraftscope_core::beats::{Beat, Fact, Kind};
use kraftscope_core::world::action::{Action, Change};

/// A short scene label for a beat that is about whole sites.
pub fn site_label(words: &Words<'_>, beat: &Beat) -> Option<String> {
    let mut draft = Draft { words, beat, lab: None, args: Vec::new(), named: Vec::new() };
    let key = draft.sites()?;
    Some(t(words.lang, &format!("scene.{key}"), &draft.args))
}

impl Draft<'_> {
    pub(super) fn sites(&mut self) -> Option<&'static str> {
        let names: Vec<String> = self.beat.sites.iter().map(ToString::to_string).collect();
        let key = match (self.beat.kind, self.beat.main().next()?.fact, names.len()) {
            (_, _, 0) | (_, Fact::Action(Action::Isolate(_) | Action::Rejoin(_) | Action::HealAll), _) => {
                return None;
            }
            (Kind::Crash, ..) => "site.crash",
            (Kind::Start, ..) => "site.start",
            (Kind::Cut, _, 1) => "site.isolate",
            (Kind::Heal, _, 1) => "site.rejoin",
            (Kind::Cut, ..) => "site.link.cut",
            (_, Fact::Action(Action::Configure(Change::LinkDelay(_, by))), _) if by.0 > 0 => {
                self.set("by", &by);
                "site.link.slow"
            }
            (_, Fact::Action(Action::Configure(Change::LinkLoss(_, parts @ 1..))), _) => {
                self.args.push(("percent", actions::percent(parts)));
                "site.link.lossy"
            }
            // The link can still have another fault.
            (_, Fact::Action(Action::Configure(Change::LinkDelay(..))), _) => "site.link.undelayed",
            (_, Fact::Action(Action::Configure(Change::LinkLoss(..))), _) => "site.link.lossless",
            _ => "site.link.heal",
        };
        self.args.extend([("sites", self.words.join(&names)), ("n", names.len().to_string())]);
        Some(key)
    }
}
