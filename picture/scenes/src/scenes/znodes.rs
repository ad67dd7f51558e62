//! ZooKeeper's znodes, as facts in the heading of its ring.

use crate::parts::canvas::Scene;
use crate::parts::facts::Fact;
use crate::parts::second_hand;
use crate::picture::Paint;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_core::znode::Path;

/// The controller's znode, the brokers', and with details those that ask for work.
pub(super) fn facts(scene: &Scene<'_, '_>) -> Vec<Fact> {
    let stage = scene.stage;
    let Some(ensemble) = &scene.view.ensemble else { return Vec::new() };
    if scene.is_seen_by_client() {
        return Vec::new();
    }
    let named = |path: Path, (value, paint): (String, Paint)| {
        Fact::new(stage.fill("named", &[("node", path.to_string()), ("label", value)]), paint)
    };
    let is_unaware = |owner: NodeId| {
        let broker = scene.view.brokers.iter().find(|broker| broker.id == owner);
        broker.is_some_and(|it| it.health == Health::Up && !it.fenced && it.controller_epoch.is_none())
    };
    let owner = match ensemble.controller() {
        // The race for the znode is shown when its winner learns of it.
        Some(owner) if is_unaware(owner) => (stage.text("cluster.contested"), Paint::Warning),
        Some(owner) => (stage.words.node(owner), Paint::Heart),
        None if scene.belief.is_some() => (second_hand::UNKNOWN.to_owned(), Paint::Heart),
        None => (stage.text("vacant"), Paint::Bad),
    };
    let paths = || ensemble.znodes.iter().map(|znode| znode.path);
    let registered = paths().filter(|path| matches!(path, Path::Broker(_))).count();
    let count = scene.view.brokers.len();
    let share = stage.fill("cluster.n-of", &[("n", registered.to_string()), ("of", count.to_string())]);
    let paint = if registered < count { Paint::Bad } else { Paint::Quiet };
    let mut facts = vec![named(Path::Controller, owner), named(Path::BrokerIds, (share, paint))];
    if stage.viewer.details {
        let requests = paths()
            .filter(|path| matches!(path, Path::IsrChange(_) | Path::Reassignment | Path::PreferredElection));
        facts.extend(requests.map(|path| Fact::new(path.to_string(), Paint::Quiet)));
    }
    facts
}
