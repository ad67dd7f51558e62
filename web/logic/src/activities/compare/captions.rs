//! The captions of a variant's opening and of its steps.

use super::findings::{Findings, Role, Victim};
use super::story::{Step, Topic, moment};
use super::{Compare, VariantRun};
use crate::i18n::caption::{Caption, distinct, from_key};
use crate::i18n::outcome::state_reason;
use crate::i18n::words::Words;
use crate::model::Model;
use crate::model::beats::plain;
use kraftscope_core::account::{Phase, PhaseKind};
use kraftscope_core::beats::Kind;
use kraftscope_core::config::Acks;
use kraftscope_core::id::NodeKind;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::chart::duration;

pub(super) fn opening(model: &Model, compare: &Compare, run: &VariantRun) -> Caption {
    let key = if compare.compares_modes() { "compare.opening.mode" } else { "compare.opening" };
    model.words(|words| from_key(words, key, &[("name", compare.name(model.lang, run))], &[]))
}

pub(super) fn of_step(words: &Words<'_>, findings: &Findings, step: &Step, usual: Caption) -> Caption {
    match step.topic {
        Topic::Action => {
            let hit: Vec<Victim> =
                findings.victims.iter().copied().filter(|it| it.time == moment(&step.beat)).collect();
            let is_undrawn = words.mode == Mode::KafkaRaft && step.beat.subject.partition().is_some();
            if is_undrawn && has_hit_only_metadata(findings, step) {
                return Caption { why: words.tell("compare.hit.undrawn", &[]), ..usual };
            }
            if hit.iter().all(|victim| victim.role == Role::Other) {
                return usual;
            }
            let key = if hit.iter().any(|victim| victim.role.is_double()) {
                "compare.hit.double"
            } else {
                "compare.hit"
            };
            Caption { why: words.tell(key, &[("who", victims(words, &hit))]), ..usual }
        }
        Topic::Phase(phase) => of_phase(words, findings, phase),
        Topic::Ending => ending(words, findings).unwrap_or(usual),
        Topic::Consequence
            if step.beat.kind == Kind::Acknowledge && has_hit_only_metadata(findings, step) =>
        {
            from_key(words, "compare.unaffected", &[], &[])
        }
        Topic::Consequence => usual,
    }
}

fn has_hit_only_metadata(findings: &Findings, step: &Step) -> bool {
    let mut hit = findings.victims.iter().filter(|victim| victim.time <= step.beat.to.time).peekable();
    hit.peek().is_some()
        && hit.all(|victim| matches!(victim.node.kind(), NodeKind::Controller | NodeKind::ZooKeeper))
}

/// The processes with their roles.
pub(super) fn victims(words: &Words<'_>, victims: &[Victim]) -> String {
    let describe = |group: &[Victim]| {
        let who = words.list(&distinct(group.iter().map(|victim| victim.node)));
        let key = match group[0].role {
            Role::Leader => "compare.role.leader",
            Role::Follower => "compare.role.follower",
            Role::Active => "compare.role.active",
            Role::Controller => "compare.role.controller",
            Role::ControllerAndLeader => "compare.role.controller-leader",
            Role::ControllerAndFollower => "compare.role.controller-follower",
            Role::Other => return who,
        };
        words.tell(key, &[("who", who)])
    };
    words.join(&victims.chunk_by(|one, next| one.role == next.role).map(describe).collect::<Vec<_>>())
}

fn of_phase(words: &Words<'_>, findings: &Findings, phase: Phase) -> Caption {
    let node = phase.kind.node();
    let write = findings.wait.as_ref().and_then(|wait| wait.write.as_ref());
    let name = match phase.kind {
        PhaseKind::Other(state) => {
            return plain(state_reason(words, state, None, write.map(|it| it.producer)), String::new());
        }
        PhaseKind::Session(_) if findings.waits_for_follower(&phase) => "follower-session",
        kind => kind.name(),
    };
    let args = [
        ("node", node.map(|node| words.node(node)).unwrap_or_default()),
        ("span", duration(phase.span())),
        ("limit", words.span(phase.kind.timeout(&findings.genesis).unwrap_or_default())),
    ];
    from_key(words, &format!("compare.phase.{name}"), &args, node.as_slice())
}

fn ending(words: &Words<'_>, findings: &Findings) -> Option<Caption> {
    let wait = findings.wait.as_ref()?;
    let last = findings.phases().iter().rfind(|phase| phase.kind != PhaseKind::Write);
    let key = match last.map(|phase| phase.kind) {
        _ if !wait.write.as_ref()?.is_acknowledged() => "compare.ending.failed",
        None if words.mode == Mode::KafkaRaft && wait.write.as_ref()?.acks == Acks::All => {
            "compare.ending.majority"
        }
        None => "compare.ending.prompt",
        Some(PhaseKind::Discovery) => "compare.ending.found",
        Some(_) => "compare.ending",
    };
    Some(from_key(words, key, &[("span", duration(wait.span()))], &[]))
}
