//! Recognises the actions that together are one fault or repair: of a whole site, or a split of the network.

use super::Session;
use crate::i18n::capital;
use crate::i18n::caption::{Sides, distinct};
use crate::i18n::words::Words;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::time::Time;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::Action;
use std::mem::discriminant;

impl Session {
    /// One sentence for actions that were performed together at `time`, if they are one fault or repair.
    pub fn joint_sentence(&self, words: &Words<'_>, time: Time, actions: &[Action]) -> Option<String> {
        let split = || Sides::of_actions(actions).map(|_| words.tell("did.split-network", &[]));
        self.site_sentence(words, time, actions).or_else(split)
    }

    /// The sentence for actions that apply to a whole site or its links.
    fn site_sentence(&self, words: &Words<'_>, time: Time, actions: &[Action]) -> Option<String> {
        let [first, _, ..] = actions else { return None };
        if self.view.borrow().sites.is_empty()
            || actions.iter().any(|it| discriminant(it) != discriminant(first))
        {
            return None;
        }
        let view = self.view();
        let nodes = distinct(actions.iter().flat_map(Action::nodes));
        let (key, sites) = match first {
            Action::Crash(node, _) | Action::Start(node) => {
                let site = view.site_of(*node)?;
                let is_crash = matches!(first, Action::Crash(..));
                let is_covered =
                    |node: &NodeId| nodes.contains(node) || (is_crash && self.had_crashed(*node, time));
                if !site.nodes.iter().all(is_covered) || !nodes.iter().all(|it| site.nodes.contains(it)) {
                    return None;
                }
                (if is_crash { "crash" } else { "start" }, vec![site.name])
            }
            Action::Cut(_) | Action::Heal(_) => {
                let sites = ends(&view, actions, &nodes)?;
                let key = match (first, sites.len()) {
                    (Action::Cut(_), 1) => "isolate",
                    (Action::Cut(_), _) => "link.cut",
                    (_, 1) => "rejoin",
                    _ => "link.heal",
                };
                (key, sites)
            }
            _ => return None,
        };
        let names: Vec<String> = sites.iter().map(ToString::to_string).collect();
        let args = [("sites", words.join(&names)), ("n", names.len().to_string())];
        Some(capital(&words.tell(&format!("beat.site.{key}"), &args).replace('*', "")))
    }

    fn had_crashed(&self, node: NodeId, time: Time) -> bool {
        let last =
            self.interventions().iter().rfind(|done| done.time <= time && done.action.nodes() == [node]);
        last.is_some_and(|done| matches!(done.action, Action::Crash(..)))
    }
}

/// The sites that have one end of each of these links, provided that every server of the sites involved has an end.
fn ends(view: &ClusterView, links: &[Action], nodes: &[NodeId]) -> Option<Vec<Text>> {
    let mut ends = Vec::new();
    for site in view.sites.iter().filter(|site| site.nodes.iter().any(|it| nodes.contains(it))) {
        if !site.nodes.iter().all(|it| it.is_client() || nodes.contains(it)) {
            return None;
        }
        if links.iter().all(|link| link.nodes().iter().filter(|it| site.nodes.contains(it)).count() == 1) {
            ends.push(site.name);
        }
    }
    (!ends.is_empty()).then_some(ends)
}
