//! What a built-in script is meant to teach. Its file declares that in comments, of which the first true one is shown:
//!
//! ```text
//! # lesson sessions if all:timeouts zookeeper:session kraft:session
//! # rows notices chooses learns if modes kafka:new-leader
//! ```
//!
//! A lesson is the text `compare.verdict.NAME`, and a row is `compare.design.NAME`. A term `RUNS:FACT` holds if there
//! are such runs, and each has the fact. `RUNS` is a mode, `kafka` for the two real ones, or `all`.

use super::findings::Findings;
use super::{Compare, result};
use crate::i18n::Lang;
use crate::i18n::caption::{Caption, from_key};
use crate::run::variant::script;
use kraftscope_core::mode::Mode;

/// The lesson that the runs bear out.
pub(super) fn caption(compare: &Compare, lang: Lang) -> Option<Caption> {
    let name = declared(compare, "# lesson ")?;
    let findings = &compare.runs.first()?.findings;
    let words = findings.words(lang);
    let settings = &findings.genesis.settings;
    let args = [
        ("zookeeper", words.span(settings.zookeeper_session_timeout)),
        ("fetch", words.span(settings.controller_quorum_fetch_timeout)),
        ("raft", words.span(settings.kafkaraft_election_timeout)),
        ("kraft", words.span(settings.broker_session_timeout)),
    ];
    Some(from_key(&words, &format!("compare.verdict.{name}"), &args, &[]))
}

/// The properties of the designs that the runs have shown.
pub(super) fn rows(compare: &Compare) -> impl Iterator<Item = &'static str> {
    declared(compare, "# rows ").unwrap_or_default().split_whitespace()
}

/// The first declaration with this prefix whose condition holds.
pub(super) fn declared(compare: &Compare, prefix: &str) -> Option<&'static str> {
    let lines = script::find(&compare.setup.name)?.lines();
    let mut declarations = lines.filter_map(|line| line.strip_prefix(prefix)?.split_once(" if "));
    let (content, _) = declarations.find(|(_, terms)| terms.split(' ').all(|term| holds(compare, term)))?;
    Some(content)
}

fn holds(compare: &Compare, term: &str) -> bool {
    let (runs, fact) = term.split_once(':').unwrap_or(("all", term));
    let is_meant =
        |mode: Mode| runs == "all" || runs == mode.name() || (runs == "kafka" && mode != Mode::KafkaRaft);
    let meant =
        Vec::from_iter(compare.runs.iter().map(|run| &run.findings).filter(|it| is_meant(it.genesis.mode)));
    let length = |it: &Findings| it.wait.as_ref().map_or(0, |wait| wait.span().0);
    let is_faster = |own: &Findings| {
        let mut kafka =
            compare.runs.iter().map(|run| &run.findings).filter(|it| it.genesis.mode != Mode::KafkaRaft);
        kafka.any(|other| 3 * length(own) < 2 * length(other))
    };
    let has_fact = |it: &&Findings| match fact {
        "modes" => compare.compares_modes(),
        "equal-sessions" => compare.compares_modes() && compare.setup.has_equal_sessions(),
        "faster" => is_faster(it),
        "alike" => !is_faster(it),
        "timeouts" => result::timed(it).is_some_and(|timed| 2 * timed.0 > length(it)),
        "acknowledged" => it.write.iter().flat_map(|wait| &wait.write).any(|write| write.is_acknowledged()),
        "no-wait" => it.phases().is_empty(),
        "isr-wait" => it.phases().iter().any(|phase| it.waits_for_follower(phase)),
        "new-leader" => match &it.timeline.leader[..] {
            [first, .., last] => !last.nodes.is_empty() && last.nodes != first.nodes,
            _ => false,
        },
        phase => it.phases().iter().any(|own| own.kind.name() == phase),
    };
    !meant.is_empty() && meant.iter().all(has_fact)
}
