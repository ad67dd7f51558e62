//! The conditions of the scene's captions, and of the labels that have an offset or a version. The explanations are
//! general rules, except for those that name a version.

use super::values::committed;
use kraftscope_core::beats::Beat;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::view::records::MetadataLog;
use kraftscope_core::view::show_path;
use kraftscope_core::wire::Api;
use kraftscope_core::znode::Stat;
use kraftscope_scenes::{Snapshot, Stage};
use kraftscope_words::transcript;
use test_support::sentences::{Audit, Sentence};

const OTHERS: [&str; 5] = [
    "beat.meta.write.if.why",
    "beat.meta.refuse.version.why",
    "scene.meta.appends",
    "scene.meta.commits",
    "scene.meta.fetch",
];

pub(super) fn audit() -> Audit {
    let is_caption =
        |key: &&str| key.starts_with("beat.meta.") && !key.ends_with(".why") && *key != "beat.meta.many";
    Audit::new(transcript::keys().filter(is_caption).chain(OTHERS))
}

/// The cursor of `history` is at the end of the beat.
pub(super) fn check(
    audit: &mut Audit,
    stage: &Stage<'_>,
    beat: &Beat,
    before: &Sim,
    history: &History,
    place: impl Fn() -> String,
) {
    let [first, last] = [before, history.sim()].map(|sim| Snapshot::of(sim, stage.subject));
    let (_, texts) = transcript::record(|| (stage.caption(beat), stage.animate(beat, &first, &last)));
    audit.check(texts, place, |sentence| holds(sentence, before, history));
}

fn holds(sentence: &Sentence, before: &Sim, history: &History) -> Option<bool> {
    let after = history.sim();
    let events = before.event().next()..after.event().next();
    let notes = history.notes(history.first_note(events.start)..history.first_note(events.end));
    let notes: Vec<(Option<NodeId>, Note)> = notes.map(|log| (log.node, log.note)).collect();
    let noted = |key: &str| {
        notes.iter().any(|(node, note)| {
            note.row().key == key && (!sentence.has("at") || *node == Some(sentence.node("at")))
        })
    };
    let everyone = |holds: &dyn Fn(NodeId) -> bool| sentence.nodes("who").into_iter().all(holds);
    let anyone = |holds: &dyn Fn(NodeId) -> bool| after.world().slots.iter().any(|slot| holds(slot.id));
    let exchanged = |api: &str, is_sender: bool| {
        everyone(&|node| {
            history.steps(events.clone()).any(|(_, step)| {
                step.delivered.is_some_and(|via| {
                    via.api == api && if is_sender { via.from == node } else { step.node == Some(node) }
                })
            })
        })
    };
    let passes = |name: &str, mark: &dyn Fn(&Sim) -> Offset| {
        sentence.numbers(name).iter().all(|n| (mark(before).0..mark(after).0).contains(n))
    };
    let end = |sim: &Sim, node| MetadataLog::of(sim, node).map(|log| log.disk.log.end()).unwrap_or_default();
    let applied =
        |sim: &Sim, node| MetadataLog::of(sim, node).and_then(|log| log.applied).unwrap_or_default();
    let stat = |sim: &Sim| -> Option<Stat> {
        let mut znodes = sim.world().zookeeper_database()?.tree().iter();
        znodes
            .find(|(path, _)| show_path(*path, &after.world().names()) == sentence.text("path"))
            .map(|(_, znode)| znode.stat)
    };

    Some(match sentence.key.trim_start_matches("beat.meta.") {
        "append" | "fetch" => everyone(&|node| passes("offsets", &|sim| end(sim, node))),
        "apply" | "catch-up" => everyone(&|node| passes("offsets", &|sim| applied(sim, node))),
        "commit" => passes("offsets", &committed),
        "scene.meta.commits" => passes("n", &committed),
        "scene.meta.appends" => anyone(&|node| passes("n", &|sim| end(sim, node))),
        "scene.meta.fetch" => {
            anyone(&|node| (end(before, node).0..=end(after, node).0).contains(&sentence.number("n")))
        }
        "snapshot" => {
            MetadataLog::of(after, sentence.node("at"))?.disk.snapshots.latest_id()?.end.0
                == sentence.number("last") + 1
        }
        "download" => noted("SnapshotDownloaded"),
        "renounce" => noted("ControllerRenounced") || noted("ControllerResigned"),
        "raft-leader" => noted("RaftLeaderElected"),
        "register" => noted("BrokerRegistered"),
        key @ ("fence" | "unfence") => {
            let image = after.world().process(sentence.node("at"))?.control()?.image();
            everyone(&|node| image.brokers.get(&node).is_some_and(|broker| broker.fenced == (key == "fence")))
        }
        "shutdown" => noted("ControlledShutdownBegan"),
        "close" => noted("SessionClosed"),
        "topic" => noted("TopicCreated"),
        "elect" => noted("LeaderElected"),
        "create" | "create.broker" | "create.controller" => stat(before).is_none() && stat(after).is_some(),
        "delete" => stat(before).is_some() && stat(after).is_none(),
        "write" | "write.if" | "write.states" => stat(before) != stat(after),
        "write.if.why" => u64::from(stat(before)?.version) == sentence.number("version"),
        "refuse.version.why" => u64::from(stat(after)?.version) != sentence.number("version"),
        "refuse.session" => stat(before) == stat(after),
        "refuse" | "refuse.version" => noted("ZnodeWriteRefused"),
        "read" | "read.state" | "read.states" => exchanged(Api::ZkRequest.name(), true),
        "settings" => exchanged(Api::ZkRequest.name(), false),
        "watch" => exchanged(Api::ZkWatch.name(), false),
        "push" => exchanged(Api::LeaderAndIsr.name(), false),
        "stop" => exchanged(Api::StopReplica.name(), false),
        "cache" => exchanged(Api::UpdateMetadata.name(), false),
        _ => return None,
    })
}
