//! A run in which one answer that is not Kafka's does harm, and its text form.
//!
//! The text is a recorded run, so every command can replay it. Its first line is a comment that names the harm, such as
//! `# consequence 1: acknowledged-loss broker-2 4 0ms`, and its cursor is where the harm is evident.
//! With another version in that comment, or after an edit, it opens as an ordinary run.

use kraftscope_core::history::{History, is_whole, seal};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::time::Span;
use kraftscope_core::world::words;

/// The start of the first line, with the format's version. A text of another version is an ordinary run.
pub(crate) const HEADER: &str = "# consequence 1: ";

/// What goes wrong, the most tangible first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HarmKind {
    /// A new leader lacks a record that was acknowledged with `acks=all`.
    AcknowledgedLoss,
    /// A new leader lacks a committed record.
    CommittedLoss,
    /// Two replicas have different committed records at one offset.
    Divergence,
    /// The quorum has two leaders in one epoch.
    TwoLeaders,
    /// The quorum's new leader lacks a committed record.
    MetadataLoss,
    /// The quorum stays without a leader.
    NoController,
    /// The partition stays without a working leader.
    NoLeader,
    /// The high watermark stays behind.
    NoCommit,
    /// A producer keeps waiting for its acknowledgement.
    NoAcknowledgement,
}

/// The damage that an answer has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Harm {
    /// What went wrong.
    pub kind: HarmKind,
    /// The leader or replica at fault. If there is no leader, the one that Kafka's answer leads to.
    pub node: NodeId,
    /// The first record that is affected; 0 if the harm is not about records.
    pub offset: Offset,
    /// How long a stall has lasted; zero for other harm.
    pub span: Span,
}

/// A run with a what-if, up to the harm that it does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consequence {
    /// The harm at the run's cursor.
    pub harm: Harm,
    /// The text, including its first line.
    pub run: String,
}

impl HarmKind {
    /// Every kind, with its name in runs and text keys.
    pub(crate) const ALL: &[(HarmKind, &str)] = &[
        (HarmKind::AcknowledgedLoss, "acknowledged-loss"),
        (HarmKind::CommittedLoss, "committed-loss"),
        (HarmKind::Divergence, "divergence"),
        (HarmKind::TwoLeaders, "two-leaders"),
        (HarmKind::MetadataLoss, "metadata-loss"),
        (HarmKind::NoController, "no-controller"),
        (HarmKind::NoLeader, "no-leader"),
        (HarmKind::NoCommit, "no-commit"),
        (HarmKind::NoAcknowledgement, "no-acknowledgement"),
    ];

    /// The name in runs and text keys.
    pub const fn name(self) -> &'static str {
        HarmKind::ALL[self as usize].1
    }

    /// Whether the cluster only fails to make progress.
    pub fn is_stall(self) -> bool {
        self >= HarmKind::NoController
    }
}

impl Harm {
    /// Harm without a duration.
    pub const fn new(kind: HarmKind, node: NodeId, offset: Offset) -> Harm {
        Harm { kind, node, offset, span: Span::ZERO }
    }
}

impl Consequence {
    /// Records a run whose cursor is at this harm.
    pub fn new(harm: Harm, history: &History) -> Consequence {
        let text = history.to_text();
        let unsealed = text.rsplit_once("\nend ").map_or(&*text, |(before, _)| before);
        let Harm { kind, node, offset, span } = harm;
        let header = format!("{HEADER}{} {node} {} {}", kind.name(), offset.0, words::show_span(span));
        Consequence { harm, run: seal(format!("{header}\n{unsealed}\n")) }
    }

    /// Reads the first line. `None` for any other run, and for one that was edited, whose harm may be gone.
    pub fn read(text: &str) -> Option<Consequence> {
        let header: Vec<&str> = text.strip_prefix(HEADER)?.lines().next()?.split(' ').collect();
        let [name, node, offset, span] = header[..] else { return None };
        let harm = Harm {
            kind: HarmKind::ALL.iter().find(|(_, known)| *known == name)?.0,
            node: NodeId::parse(node).ok()?,
            offset: Offset(offset.parse().ok()?),
            span: words::span(span).ok()?,
        };
        is_whole(text)?.then(|| Consequence { harm, run: text.to_owned() })
    }
}
